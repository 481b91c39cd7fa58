//! Looks at where files really are, so that [`Places`] can judge them. All I/O here is blocking.

use std::io;
use std::path::{Path, PathBuf};

use crate::core::transfer::{Mount, Places};
use crate::os::drive::{MountPoint, is_on_same_drive};
use crate::os::mounts;

/// The places of this computer at the start of a pass.
pub(super) struct Locations {
    places: Places,
    /// Whether the system lists its mounts. If not, only the profile's own drive is safe.
    knows_mounts: bool,
}

impl Locations {
    pub(super) fn read(profile: &Path) -> io::Result<Self> {
        let (profile, mounts) = (profile.canonicalize()?, mounts::read());
        let cache = std::env::var_os("XDG_CACHE_HOME").map(PathBuf::from);
        let user = directories::UserDirs::new();
        let downloads = user.and_then(|user| user.download_dir().map(Path::to_owned));
        let temporary = [cache, downloads, Some(std::env::temp_dir())];
        let temporary = temporary.into_iter().flatten();
        let temporary = temporary.filter_map(|folder| folder.canonicalize().ok());
        Ok(Self {
            knows_mounts: mounts.is_some(),
            places: Places {
                temporary: temporary.collect(),
                mounts: mounts.unwrap_or_else(|| assumed_mounts(&profile)),
                drive_folders: mounts::drive_folders(),
                profile,
            },
        })
    }

    /// Whether `path` exists and may be the only copy. It is judged before it is touched, so that a
    /// network share that hangs holds nothing up.
    pub(super) fn is_safe(&self, path: &Path) -> bool {
        let is_safe_target = |target: PathBuf| {
            self.places.is_safe(&target)
                && (self.knows_mounts || is_on_same_drive(&target, &self.places.profile))
        };
        (!self.knows_mounts || self.places.is_safe(path))
            && path.canonicalize().is_ok_and(is_safe_target)
    }
}

/// Without a list of mounts, every path is taken to be on the profile's drive until it is touched.
fn assumed_mounts(profile: &Path) -> Vec<Mount> {
    let mount = |point: &Path| Mount {
        point: point.to_owned(),
        device: String::new(),
        is_built_in: false,
    };
    vec![mount(Path::new("")), mount(MountPoint::of(profile).path())]
}
