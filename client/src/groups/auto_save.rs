//! Saves a group's incoming files in a folder, in the app and the daemon.
//!
//! This only decides when to request a save; the transfers do the rest, as for `tail --save-to`.
//!
//! Invariants:
//! - A transfer is saved once. It records that its save was requested and that it finished, and only
//!   one with neither record is requested here. A save that the user cancels stays cancelled.
//! - A message is on the stored list from its discovery until its save has ended, so a restart, a
//!   missing folder or a full disk loses none.
//! - No save is requested while the folder is missing, because it would create the folder, whose
//!   drive may only be disconnected.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::group::Engine;
use sealpost_engine::transfer::{
    Destination, Failure, State, Status, TransferError, Transfers, Wait,
};
use tokio::sync::{Mutex, OwnedMutexGuard, watch};
use tokio::time::{sleep, timeout};

use super::Groups;
use super::files::{absolute, file_rows_after};
use crate::context::blocking;
use crate::error::{Error, ErrorCode, destination_not_unicode, folder_unusable};
use crate::settings::{AUTO_SAVE, AUTO_SAVE_DECLINED_GROUPS, AutoSave};
use crate::timeline::is_from_elsewhere;
use crate::view::AutoSaveView;

/// How much automatic saving leaves free on a disk.
const RESERVED_BYTES: u64 = 1 << 30;

/// The shortest time between two passes over the list.
const PASS_INTERVAL: Duration = Duration::from_millis(100);

/// How often a folder that couldn't be used is tried again.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// What an open group remembers about automatic saving, beside the stored list.
#[derive(Default)]
pub(super) struct Progress {
    /// Wakes the group's task, which ends when this is dropped.
    requests: Option<watch::Sender<()>>,
    /// Held while the list is read, acted on and written back. Each group has its own, because a
    /// folder on a network drive may not answer for minutes.
    list_lock: Arc<Mutex<()>>,
    trouble: Option<Trouble>,
}

impl Progress {
    pub(super) fn wake(&self) {
        if let Some(requests) = &self.requests {
            requests.send_replace(());
        }
    }
}

/// Why files wait.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Trouble {
    Missing,
    Full,
    Unwritable,
}

impl From<Trouble> for Error {
    fn from(trouble: Trouble) -> Self {
        folder_unusable(match trouble {
            Trouble::Missing => "folderMissing",
            Trouble::Full => "folderFull",
            Trouble::Unwritable => "folderUnwritable",
        })
    }
}

/// One pass over a group's list.
struct Pass<'a> {
    transfers: &'a Transfers,
    list: &'a mut AutoSave,
    /// How many more bytes the folder may take; `None` if it is missing.
    room: Option<u64>,
    /// The same for the profile, which keeps what has to wait.
    profile_room: Option<u64>,
    /// Whether saves that couldn't write are requested again. Each failure causes another pass.
    retries: bool,
    trouble: Option<Trouble>,
}

impl Groups {
    pub(crate) fn auto_save(&self, group: &str) -> Option<AutoSaveView> {
        let list = self.auto_save_list(group)?;
        let trouble = self.with(group, |group| group.auto_save.trouble).flatten();
        Some(AutoSaveView {
            folder: list.folder.display().to_string(),
            waiting: list.waiting.len() as u64,
            trouble: trouble.map(Error::from),
        })
    }

    /// Saves in `folder` what waits already, and the files from position `from` on, or else those
    /// that arrive from now on. Without a folder, it turns automatic saving off.
    pub(crate) async fn set_auto_save(
        &self,
        group: &str,
        folder: Option<PathBuf>,
        from: Option<u64>,
    ) -> Result<(), Error> {
        let _saving = self.lock_auto_save_list(group).await?;
        let newest = self.engine(group)?.messages_before(None, 1).await?.pop();
        let list = match folder {
            None => None,
            Some(folder) => {
                let mut list = self.auto_save_list(group).unwrap_or_else(|| AutoSave {
                    seen_to: from.map_or(newest.map_or(0, |row| row.position), |from| {
                        from.saturating_sub(1)
                    }),
                    ..AutoSave::default()
                });
                list.folder = blocking(move || checked(folder)).await??;
                Some(list)
            }
        };
        self.save_switch(AUTO_SAVE_DECLINED_GROUPS, group, list.is_none())
            .await?;
        self.store_auto_save_list(group, list).await?;
        self.with(group, |group| {
            group.auto_save.trouble = None;
            group.auto_save.wake();
        });
        self.context.changed();
        Ok(())
    }

    /// Follows a group until it is closed.
    pub(super) fn start_auto_save(&self, group: &str) {
        let (sender, mut requests) = watch::channel(());
        self.with(group, |group| group.auto_save.requests = Some(sender));
        let (this, group) = (self.this.clone(), group.to_owned());
        tokio::spawn(async move {
            let mut retries = true;
            while let Some(groups) = this.upgrade() {
                let has_trouble = groups.save_due_files(&group, retries).await.unwrap_or(true);
                drop(groups);
                sleep(PASS_INTERVAL).await;
                let wait = if has_trouble {
                    RETRY_INTERVAL
                } else {
                    Duration::MAX
                };
                match timeout(wait, requests.changed()).await {
                    Ok(Err(_)) => return,
                    woken => retries = woken.is_err(),
                }
            }
        });
    }

    /// Wakes the group's task for any change of a transfer but the progress of a download or save.
    pub(super) fn note_transfer_for_auto_save(&self, group: &str, status: &Status) {
        if !matches!(status.state, State::Downloading | State::Saving) {
            self.with(group, |group| group.auto_save.wake());
        }
    }

    /// Requests the saves that are due, and returns whether some have to wait.
    async fn save_due_files(&self, group: &str, retries: bool) -> Result<bool, Error> {
        let _saving = self.lock_auto_save_list(group).await?;
        let (Some(mut list), Some(transfers)) = (self.auto_save_list(group), self.limited(group))
        else {
            return Ok(false);
        };
        let before = list.clone();
        add_arrivals(&self.engine(group)?, &mut list).await?;
        let known = self.with(group, |group| group.auto_save.trouble).flatten();
        let mut trouble = None;
        if !list.waiting.is_empty() || !list.running.is_empty() {
            let folders = [list.folder.clone(), self.context.setup.directory()];
            let [room, profile_room] =
                blocking(move || folders.map(|folder| room_in(&folder))).await?;
            let pass = Pass {
                transfers: &transfers,
                list: &mut list,
                room,
                profile_room,
                retries,
                trouble: None,
            };
            trouble = pass.run().await?;
        }
        // Only a finished save shows that the folder takes files again.
        let is_unproven = known == Some(Trouble::Unwritable) && !list.running.is_empty();
        let trouble = trouble.or(known.filter(|_| is_unproven));
        self.with(group, |group| group.auto_save.trouble = trouble);
        if trouble != known || (trouble.is_some() && list.waiting != before.waiting) {
            self.context.changed();
        }
        if list != before {
            self.store_auto_save_list(group, Some(list)).await?;
        }
        Ok(trouble.is_some())
    }

    async fn lock_auto_save_list(&self, group: &str) -> Result<OwnedMutexGuard<()>, Error> {
        let lock = self.with(group, |group| Arc::clone(&group.auto_save.list_lock));
        Ok(lock.ok_or(ErrorCode::GroupUnknown)?.lock_owned().await)
    }

    fn auto_save_list(&self, group: &str) -> Option<AutoSave> {
        AUTO_SAVE.get(&*self.context.profile()?).remove(group)
    }

    async fn store_auto_save_list(&self, group: &str, list: Option<AutoSave>) -> Result<(), Error> {
        // A group that was deleted meanwhile must not leave a list for the next one with its id.
        self.engine(group)?;
        let profile = self.context.profile().ok_or(ErrorCode::Closed)?;
        let group = group.to_owned();
        blocking(move || {
            AUTO_SAVE.update(&profile, |all| match list {
                Some(list) => all.insert(group, list),
                None => all.remove(&group),
            })
        })
        .await??;
        Ok(())
    }
}

impl Pass<'_> {
    async fn run(mut self) -> Result<Option<Trouble>, TransferError> {
        let running = std::mem::take(&mut self.list.running);
        let waiting = std::mem::take(&mut self.list.waiting);
        // The running ones come first, because they have a claim on the room.
        for &position in running.iter().chain(&waiting) {
            match self.advance(position, running.contains(&position)).await {
                Ok(()) | Err(TransferError::Unknown | TransferError::Failed(_)) => {}
                Err(TransferError::Engine(error)) => return Err(error.into()),
                Err(TransferError::DiskFull) => self.hold(position, Trouble::Full),
                Err(_) => self.hold(position, Trouble::Unwritable),
            }
        }
        Ok(self.trouble)
    }

    /// Puts a message back on the list, unless its save has ended.
    async fn advance(&mut self, position: u64, was_requested: bool) -> Result<(), TransferError> {
        let status = self.transfers.status(position).await?;
        let could_not_write = status.state == State::Failed(Failure::Destination);
        if !status.saved.is_empty() {
            return Ok(());
        }
        // The user may have chosen another folder because of this save's trouble.
        let is_moved = status.saving_to.as_ref() != Some(&self.list.folder);
        match status.saving_to {
            Some(_) if could_not_write => {}
            Some(_) if is_moved && status.state == State::Waiting(Wait::DiskFull) => {}
            Some(_) => {
                self.follow(position, &status);
                return Ok(());
            }
            None if was_requested => return Ok(()),
            None if matches!(status.state, State::Failed(_)) && !status.is_readable => {
                return Ok(());
            }
            // A phone can take minutes, in which the folder may fill up or go away.
            None if status.state == State::Waiting(Wait::Phone) => {
                self.list.waiting.insert(position);
                return Ok(());
            }
            None => {}
        }
        let trouble = match self.room {
            None => Trouble::Missing,
            Some(room) if room < status.total_bytes => Trouble::Full,
            Some(_) if could_not_write && !is_moved && !self.retries => Trouble::Unwritable,
            Some(_) => return self.request(position, &status).await,
        };
        self.hold(position, trouble);
        self.keep_copy(position, &status).await
    }

    async fn request(&mut self, position: u64, status: &Status) -> Result<(), TransferError> {
        let destination = Destination {
            folder: self.list.folder.clone(),
            name: None,
            replace: false,
        };
        self.transfers.save(position, destination).await?;
        self.room = self
            .room
            .map(|room| room.saturating_sub(status.total_bytes));
        self.list.running.insert(position);
        Ok(())
    }

    fn follow(&mut self, position: u64, status: &Status) {
        let left = status.total_bytes.saturating_sub(status.done_bytes);
        self.room = self.room.map(|room| room.saturating_sub(left));
        self.list.running.insert(position);
        if status.state == State::Waiting(Wait::DiskFull) {
            self.trouble.get_or_insert(Trouble::Full);
        }
    }

    fn hold(&mut self, position: u64, trouble: Trouble) {
        self.list.waiting.insert(position);
        self.trouble.get_or_insert(trouble);
    }

    /// Fetches what has to wait into the profile, because the relay won't keep it for ever.
    async fn keep_copy(&mut self, position: u64, status: &Status) -> Result<(), TransferError> {
        let left = self
            .profile_room
            .and_then(|room| room.checked_sub(status.total_bytes));
        if status.state == State::Offered && left.is_some() {
            self.profile_room = left;
            self.transfers.fetch(position).await?;
        }
        Ok(())
    }
}

/// Lists the file messages that have arrived, but for those with a timer and passed-on ones.
async fn add_arrivals(engine: &Engine, list: &mut AutoSave) -> Result<(), Error> {
    let rows = file_rows_after(engine, list.seen_to).await?;
    list.seen_to = rows.first().map_or(list.seen_to, |row| row.position);
    let incoming = rows.iter().filter(|row| is_from_elsewhere(row));
    let incoming = Vec::from_iter(incoming.map(|row| row.position));
    if !incoming.is_empty() {
        let mut details = engine.details(incoming).await?;
        details.retain(|_, one| one.expires_at_ms.is_none() && one.passed_on_by.is_none());
        list.waiting.extend(details.into_keys());
    }
    Ok(())
}

/// How many bytes may be saved in a folder; `None` if it isn't there. Blocks.
fn room_in(folder: &Path) -> Option<u64> {
    // Some network drives don't say how much they have free.
    let free = || fs4::available_space(folder).unwrap_or(u64::MAX);
    folder
        .is_dir()
        .then(|| free().saturating_sub(RESERVED_BYTES))
}

/// Blocks.
fn checked(folder: PathBuf) -> Result<PathBuf, Error> {
    let folder = absolute(folder)?;
    folder.to_str().ok_or_else(destination_not_unicode)?;
    match folder.is_dir() {
        true => Ok(folder),
        false => Err(Trouble::Missing.into()),
    }
}
