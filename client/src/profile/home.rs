//! Lets a profile's stored paths follow its user's home folder when that moves.

use sealpost_engine::drive::MountPoint;
use sealpost_engine::home::MovedHome;
use sealpost_engine::profile::Profile;

use super::settings::{AUTO_SAVE, HOMES};

const HOMES_MAX: usize = 8;

pub(crate) fn moved(profile: &Profile) -> MovedHome {
    let current = std::env::home_dir();
    current.map_or_else(MovedHome::default, |home| {
        MovedHome::new(HOMES.get(profile), home)
    })
}

/// Records the current home, and moves the folders for automatic saving into it. If the profile
/// can't be written, the next start tries again.
pub(crate) fn follow(profile: &Profile) {
    let Some(home) = std::env::home_dir().filter(|home| home.to_str().is_some()) else {
        return;
    };
    let _ = HOMES.update(profile, |homes| {
        if !homes.contains(&home) {
            homes.push(home);
            homes.drain(..homes.len().saturating_sub(HOMES_MAX));
        }
    });
    let moved = moved(profile);
    let _ = AUTO_SAVE.update(profile, |groups| {
        for saving in groups.values_mut() {
            if moved.follow(&mut saving.folder) {
                saving.mount_point = Some(MountPoint::of(&saving.folder));
            }
        }
    });
}
