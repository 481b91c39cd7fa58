//! Decides whether a path is a safe place for the only copy of a file.
//!
//! A place is safe if it lasts as long as the profile. Whatever the two have in common, such as a
//! drive or a temporary folder, is therefore no objection. In case of doubt, a place is not safe.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use super::DriveFolders;

/// The names of folders that the system or the user empties without looking, in lower case.
const DISPOSABLE_FOLDERS: [&str; 14] = [
    "$recycle.bin",
    ".cache",
    ".trash",
    ".trashes",
    "cache",
    "caches",
    "downloads",
    "inetcache",
    "localcache",
    "temp",
    "temporaryitems",
    "tempstate",
    "tmp",
    "trash",
];

/// The trash of a drive on Linux is this, followed by the user's id.
const DRIVE_TRASH_PREFIX: &str = ".trash-";

/// A mounted file system.
#[derive(Clone)]
pub(crate) struct Mount {
    pub(crate) point: PathBuf,
    /// Identifies the file system, which may be mounted at several points.
    pub(crate) device: String,
    /// Whether it is known to be on a drive that is built into the computer.
    pub(crate) is_built_in: bool,
}

/// What is known about the places on this computer.
pub(crate) struct Places {
    /// The profile's folder, without symlinks.
    pub(crate) profile: PathBuf,
    /// The system's folders for temporary files, caches and downloads.
    pub(crate) temporary: Vec<PathBuf>,
    /// The mounts, of which a later one hides an earlier one at the same point.
    pub(crate) mounts: Vec<Mount>,
    pub(crate) drive_folders: DriveFolders,
}

impl Places {
    /// Whether the file or folder at the absolute `path` may be the only copy. Symlinks aren't
    /// followed, so ask about their target too.
    pub(crate) fn is_safe(&self, path: &Path) -> bool {
        let overlaps_profile = path.starts_with(&self.profile) || self.profile.starts_with(path);
        !overlaps_profile
            && !self.is_temporary(path)
            && !self.is_under_empty_mount_point(path)
            && self.is_on_lasting_drives(path)
    }

    fn is_under_empty_mount_point(&self, path: &Path) -> bool {
        let missing = |mount: &Mount| self.drive_folders.missing_drive(path, &mount.point);
        self.mount_of(path).and_then(missing).is_some()
    }

    fn is_temporary(&self, path: &Path) -> bool {
        let folders = path.ancestors().skip(1);
        let mut unshared = folders.take_while(|folder| !self.profile.starts_with(folder));
        unshared.any(|folder| {
            folder.file_name().is_some_and(is_disposable)
                || self.temporary.iter().any(|one| one == folder)
        })
    }

    /// Also checks what is mounted inside a folder.
    fn is_on_lasting_drives(&self, path: &Path) -> bool {
        let of_profile = self.mount_of(&self.profile).map(|mount| &mount.device);
        let lasts = |mount: &Mount| mount.is_built_in || Some(&mount.device) == of_profile;
        let mut inner = self.mounts.iter().filter(|one| one.point.starts_with(path));
        self.mount_of(path).is_some_and(lasts) && inner.all(lasts)
    }

    fn mount_of(&self, path: &Path) -> Option<&Mount> {
        let around = self
            .mounts
            .iter()
            .filter(|one| path.starts_with(&one.point));
        around.max_by_key(|mount| mount.point.as_os_str().len())
    }
}

fn is_disposable(name: &OsStr) -> bool {
    let name = name.to_string_lossy().to_lowercase();
    DISPOSABLE_FOLDERS.contains(&name.as_str()) || name.starts_with(DRIVE_TRASH_PREFIX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(profile: &str) -> Places {
        let mounts = [
            ("/", "root", true),
            ("/data", "second disk", true),
            ("/data/camera", "card", false),
            ("/media/stick", "stick", false),
            ("/mnt/disk", "fourth disk", true),
            ("/mnt/covered", "third disk", true),
            ("/mnt/covered", "share", false),
        ];
        let mount = |(point, device, is_built_in): (&str, &str, bool)| Mount {
            point: point.into(),
            device: device.to_owned(),
            is_built_in,
        };
        Places {
            profile: profile.into(),
            temporary: vec!["/scratch".into()],
            mounts: mounts.map(mount).into(),
            drive_folders: DriveFolders::parse("/dev/sdb1 /data ext4\nnas:/all /nas nfs"),
        }
    }

    #[test]
    fn only_lasting_folders_on_built_in_drives_are_safe() {
        let places = places("/home/anna/.local/share/sealpost/app");
        for (path, is_safe) in [
            ("/home/anna/Pictures/a.jpg", true),
            ("/home/anna/Pictures/Trash", true),
            ("/data/a.jpg", true),
            ("/data/cameras/a.jpg", true),
            ("/mnt/disk/a.jpg", true),
            ("/mnt/unmounted/a.jpg", false),
            ("/media/sticker/a.jpg", false),
            ("/run/media/anna/unmounted/a.jpg", false),
            ("/Volumes/unmounted/a.jpg", false),
            ("/nas/a.jpg", false),
            ("/home/anna/.var/app/org.example.Mail/cache/a.jpg", false),
            ("/home/anna/Packages/Mail/LocalCache/a.jpg", false),
            ("/home/anna/Packages/Mail/TempState/a.jpg", false),
            ("/home/anna/.local/share/sealpost/app/files/a.jpg", false),
            ("/home/anna/.local", false),
            ("/home/anna/.local/share/Trash/files/a.jpg", false),
            ("/home/anna/.cache/mail/a.jpg", false),
            ("/data/.Trash-1000/files/a.jpg", false),
            ("/home/anna/Downloads/Sealpost/a.jpg", false),
            ("/var/tmp/a.jpg", false),
            ("/scratch/deep/a.jpg", false),
            ("/media/stick/a.jpg", false),
            ("/mnt/covered/a.jpg", false),
            ("/data", false),
            ("relative/a.jpg", false),
        ] {
            assert_eq!(places.is_safe(Path::new(path)), is_safe, "{path}");
        }
    }

    #[test]
    fn folder_or_drive_that_also_holds_the_profile_is_safe() {
        for root in ["/tmp", "/scratch", "/media/stick"] {
            let (places, root) = (places(&format!("{root}/app")), Path::new(root));
            assert!(places.is_safe(&root.join("Pictures/a.jpg")));
            assert!(!places.is_safe(&root.join(".cache/a.jpg")));
        }
    }
}
