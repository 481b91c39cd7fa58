//! Lists the mounted file systems, and finds out which are on drives that are built in.
//!
//! Only Linux tells that without `unsafe` code. Nothing here touches a mounted file system, because
//! a network share may hang.

use std::fs;
use std::path::{Path, PathBuf};

use crate::core::transfer::{DriveFolders, Mount};

/// Desktops mount the drives that a user attaches or opens in these folders.
const MEDIA_FOLDERS: [&str; 2] = ["/media", "/run/media"];

/// How the buses of drives that can be unplugged begin in a device's path under `/sys`. An iSCSI
/// drive is below a `session`.
const EXTERNAL_BUSES: [&str; 5] = ["usb", "mmc", "fw", "session", "nvme-fabrics"];

/// Returns the mounts, or `None` if the system doesn't list them. Blocks.
pub(crate) fn read() -> Option<Vec<Mount>> {
    let table = read_table("/proc/self/mountinfo")?;
    let is_built_in = |source: &Path| {
        let node = source.canonicalize().unwrap_or_default();
        let device = node
            .file_name()
            .map(|name| Path::new("/sys/class/block").join(name));
        device.is_some_and(|device| is_built_in(&device))
    };
    Some(parse(&table, is_built_in))
}

/// Returns the folders in which this system expects drives. Blocks.
pub(crate) fn drive_folders() -> DriveFolders {
    DriveFolders::parse(&read_table("/etc/fstab").unwrap_or_default())
}

/// On Windows, such a path would name a file on the current drive, which any user may have made.
fn read_table(path: &str) -> Option<String> {
    let table = cfg!(unix).then(|| fs::read(path).ok())??;
    Some(String::from_utf8_lossy(&table).into_owned())
}

/// Parses the format of `proc_pid_mountinfo(5)`. `is_built_in` is asked about device nodes.
fn parse(table: &str, is_built_in: impl Fn(&Path) -> bool) -> Vec<Mount> {
    let mount = |line: &str| {
        let mut fields = line.split(' ');
        let (device, point) = (fields.nth(2)?.to_owned(), unescape(fields.nth(1)?));
        let source = unescape(fields.skip_while(|field| *field != "-").nth(2)?);
        let is_media = MEDIA_FOLDERS.iter().any(|folder| point.starts_with(folder));
        Some(Mount {
            is_built_in: !is_media && source.starts_with("/dev") && is_built_in(&source),
            point,
            device,
        })
    };
    table.lines().filter_map(mount).collect()
}

fn unescape(field: &str) -> PathBuf {
    let escapes = [
        ("\\040", " "),
        ("\\011", "\t"),
        ("\\012", "\n"),
        ("\\134", "\\"),
    ];
    let replace = |text: String, (code, character)| text.replace(code, character);
    escapes.into_iter().fold(field.to_owned(), replace).into()
}

/// Whether the block device with this folder under `/sys` is built in. An encrypted volume or an
/// array is if all its members are.
fn is_built_in(device: &Path) -> bool {
    let Ok(device) = device.canonicalize() else {
        return false;
    };
    // The members are listed for the whole device, and not for its partitions.
    let is_partition = device.join("partition").exists();
    let disk = device.parent().filter(|_| is_partition).unwrap_or(&device);
    let members = fs::read_dir(disk.join("slaves")).into_iter().flatten();
    let members = Vec::from_iter(members.flatten().map(|member| member.path()));
    if !members.is_empty() {
        return members.iter().all(|member| is_built_in(member));
    }
    // A loop device or a RAM disk is virtual.
    !disk.ends_with(Path::new("virtual/block").join(disk.file_name().unwrap_or_default()))
        && !disk.ancestors().any(is_detachable)
}

/// Whether a drive, or the controller or bus that leads to it, can be taken away.
fn is_detachable(device: &Path) -> bool {
    let name = device.file_name().unwrap_or_default().to_string_lossy();
    let flag = fs::read_to_string(device.join("removable")).unwrap_or_default();
    EXTERNAL_BUSES.iter().any(|bus| name.starts_with(bus))
        || matches!(flag.trim(), "1" | "removable")
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn only_block_devices_outside_the_media_folders_can_be_built_in() {
        let table = "28 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw\n\
            29 28 8:1 / /my\\040data rw - btrfs /dev/sda1 rw\n\
            30 28 8:17 / /run/media/anna/disk rw - ext4 /dev/sdb1 rw\n\
            31 28 0:26 / /scratch rw - tmpfs tmpfs rw\n\
            32 28 0:27 / /nas rw shared:2 master:3 - nfs4 nas:/photos rw\n\
            33 28 8:33 / /stick rw - vfat /dev/sdc1 rw\n\
            no mount";
        let mounts = parse(table, |source| source != Path::new("/dev/sdc1"));
        let built_in = mounts.iter().filter(|mount| mount.is_built_in);
        let built_in = built_in.map(|one| (one.point.to_str().unwrap(), one.device.as_str()));
        assert_eq!(
            Vec::from_iter(built_in),
            [("/", "254:0"), ("/my data", "8:1")]
        );
        assert_eq!(mounts.len(), 6);
    }

    #[test]
    fn drive_is_judged_by_its_bus_its_flags_and_its_members() {
        let root = tempfile::tempdir().unwrap();
        let device = |path: &str, file: &str, contents: &str| {
            let folder = root.path().join(path);
            fs::create_dir_all(folder.join("slaves")).unwrap();
            fs::write(folder.join(file), contents).unwrap();
            folder
        };
        let internal = device("pci0/ata1/block/sda/sda1", "partition", "1\n");
        let stick = device("pci0/usb2/2-1/block/sdb/sdb1", "partition", "1\n");
        let card = device("pci0/ata2/block/sdc", "removable", "1\n");
        let docked = device("pci0/dock/nvme/nvme1n1", "removable", "0\n");
        device("pci0/dock", "removable", "removable\n");
        let image = device("virtual/block/loop0", "removable", "0\n");
        let encrypted = device("virtual/block/dm-0", "removable", "0\n");
        let array = device("virtual/block/md0", "removable", "0\n");
        symlink(&internal, encrypted.join("slaves/sda1")).unwrap();
        symlink(&internal, array.join("slaves/sda1")).unwrap();
        symlink(&stick, array.join("slaves/sdb1")).unwrap();
        assert!(is_built_in(&internal) && is_built_in(&encrypted));
        for other in [stick, card, docked, image, array, root.path().join("gone")] {
            assert!(!is_built_in(&other), "{other:?}");
        }
    }
}
