//! Tells from a path whether it lies under an empty mount point. What is stored there is hidden once
//! the drive returns.

use std::path::{Path, PathBuf};

/// The folders in which systems and their users mount further drives.
const USUAL_FOLDERS: [&str; 4] = ["/media", "/mnt", "/run/media", "/Volumes"];

/// Why a path seems to belong on a drive that isn't mounted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingDrive {
    /// The system's table lists a drive for a folder around it.
    Listed,
    /// It is in a folder in which drives are usually mounted.
    Presumed,
}

/// The folders in which drives are expected.
pub(crate) struct DriveFolders {
    listed: Vec<PathBuf>,
}

impl DriveFolders {
    /// Parses an `fstab`. The root and bind mounts are left out, as they need no drive of their own.
    pub(crate) fn parse(table: &str) -> Self {
        let listed = table.lines().filter_map(|line| {
            let mut fields = line.split_whitespace();
            let (source, target) = (fields.next()?, fields.next()?);
            let mut options = fields.nth(1).unwrap_or_default().split(',');
            let is_bind = options.any(|option| matches!(option, "bind" | "rbind"));
            let is_drive = !source.starts_with('#') && !is_bind && target != "/";
            (is_drive && target.starts_with('/')).then(|| target.replace("\\040", " ").into())
        });
        Self {
            listed: listed.collect(),
        }
    }

    /// `mount_point` is that of the drive that `path` is on now.
    pub(crate) fn missing_drive(&self, path: &Path, mount_point: &Path) -> Option<MissingDrive> {
        let lacks_drive = |at: &Path| path.starts_with(at) && !mount_point.starts_with(at);
        if self.listed.iter().any(|folder| lacks_drive(folder)) {
            return Some(MissingDrive::Listed);
        }
        let mut usual = USUAL_FOLDERS.into_iter().map(Path::new);
        usual.any(lacks_drive).then_some(MissingDrive::Presumed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_further_drives_are_read_from_fstab() {
        let table = "# /dev/sdc1 /old ext4 defaults\n\nUUID=1 / ext4 defaults 0 1\n\
            /swapfile none swap sw 0 0\n/home/a /srv/a none ro,bind 0 0\n\
            LABEL=USB\t/srv/My\\040Photos exfat nofail 0 0\nnas:/all /nas nfs\n";
        let found = DriveFolders::parse(table).listed;
        assert_eq!(found, ["/srv/My Photos", "/nas"].map(PathBuf::from));
    }
}
