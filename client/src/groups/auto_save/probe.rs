//! Looks at the folder of automatic saving, whose drive may be unmounted or may never answer.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::Instant;

use sealpost_engine::drive::{self, DRIVE_TIMEOUT, MountPoint};

use super::problem::FolderProblem;
use super::room::Room;
use super::unrecorded_drive::Clues;
use crate::error::Error;
use crate::runtime::blocking;

/// What is known about the drive that the folder belongs on.
pub(super) enum Expected {
    /// The user has just chosen the folder, so any drive is right.
    Any,
    At(MountPoint),
    /// Release 0.3 set the folder up.
    Unrecorded(Clues),
}

/// A folder that is there, on the right drive.
pub(super) struct Found {
    pub(super) room: Room,
    /// Where its drive is expected from now on.
    pub(super) mount_point: MountPoint,
}

/// Probes one folder again and again.
#[derive(Default)]
pub(super) struct Probe {
    silence: Option<Silence>,
}

/// A series of probes that got no answer.
struct Silence {
    first: Instant,
    last: Instant,
    /// Alive while the last probe's thread hangs.
    thread: Weak<()>,
}

impl Silence {
    /// A probe that hangs notices when its drive is back, but not when another has been mounted in
    /// its place. Each further one costs a thread, so their distance doubles.
    fn is_probe_due(&self) -> bool {
        self.thread.strong_count() == 0 || self.last.elapsed() >= self.last - self.first
    }
}

impl Probe {
    /// Returns within [`DRIVE_TIMEOUT`]. `profile` is the profile's directory.
    pub(super) async fn run(
        &mut self,
        folder: PathBuf,
        expected: Expected,
        profile: PathBuf,
    ) -> Result<Result<Found, FolderProblem>, Error> {
        if self.silence.as_ref().is_some_and(|one| !one.is_probe_due()) {
            return Ok(Err(FolderProblem::Silent));
        }
        let (alive, started) = (Arc::new(()), Instant::now());
        let thread = Arc::downgrade(&alive);
        let look = move || {
            let _alive = alive;
            Ok(inspect(&folder, expected, &profile))
        };
        let answer = blocking(|| drive::run(|silence| silence >= DRIVE_TIMEOUT, look)).await?;
        let first = self.silence.take().map_or(started, |silence| silence.first);
        Ok(answer.unwrap_or_else(|_| {
            self.silence = Some(Silence {
                first,
                last: started,
                thread,
            });
            Err(FolderProblem::Silent)
        }))
    }
}

/// This blocks.
fn inspect(folder: &Path, expected: Expected, profile: &Path) -> Result<Found, FolderProblem> {
    // The drive is checked last, so that nothing is learnt from an empty mount point.
    let (room, current) = (Room::on_disk(folder, profile), MountPoint::of(folder));
    let known = match expected {
        Expected::At(known) if !known.is_mounted() => return Err(FolderProblem::Unmounted),
        Expected::At(known) => known,
        Expected::Unrecorded(clues) if clues.show_empty_mount_point(folder, &current) => {
            return Err(FolderProblem::Unmounted);
        }
        Expected::Any | Expected::Unrecorded(_) => MountPoint::default(),
    };
    room.folder.ok_or(FolderProblem::Missing)?;
    // The profile's own drive is always there, wherever a later installation mounts it.
    let can_leave = !room.is_shared && current != MountPoint::default();
    let mount_point = if can_leave { current } else { known };
    Ok(Found { room, mount_point })
}
