//! Automatically saves a group's incoming files to a folder while the app or the daemon runs.
//!
//! This module only decides when to request a save. [`Transfers`] downloads and writes the files.
//!
//! Invariants:
//! - Each transfer is saved once. A save is requested only if the transfer has no record of a
//!   requested or finished save. A save that the user cancels is not restarted.
//! - A message stays on the persistent [`AutoSave`] list, or beyond its end, until its save has
//!   ended. So no file is skipped because of a restart, a missing folder or a full disk.
//! - No save is requested while the folder is missing or its drive is unmounted. The files would
//!   land under the empty mount point, and be hidden once the drive returns.
//! - Choosing another folder never waits for the present one, which may hang.

mod list;
mod parked;
mod probe;
mod problem;
pub(crate) mod room;
mod unrecorded_drive;

use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_engine::drive::MountPoint;
use sealpost_engine::group::Engine;
use sealpost_engine::tasks::{pause, timeout};
use sealpost_engine::transfer::{Failure, State, Status, TransferError, Transfers, Wait};
use tokio::sync::{Notify, watch};

use self::list::List;
use self::parked::Parked;
use self::probe::{Expected, Probe};
use self::problem::FolderProblem;
use self::room::{Room, is_being_saved};
use self::unrecorded_drive::Clues;
use super::files::{Files, absolute, file_rows_after, into_folder};
use super::scope::Scope;
use crate::error::{Error, destination_not_unicode};
use crate::profile::settings::{AUTO_SAVE_DECLINED_GROUPS, AutoSave};
use crate::runtime::{blocking, lock};
use crate::view::AutoSaveView;
use crate::view::timeline::is_from_elsewhere;

/// The minimum time between two passes over a group's list of pending saves.
const PASS_INTERVAL: Duration = Duration::from_millis(100);

/// How often a folder that couldn't be used is tried again, and a running save is checked.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// One group's automatic saving. The persistent state is in [`AutoSave`].
pub(crate) struct AutoSaver {
    scope: Arc<Scope>,
    files: Arc<Files>,
    list: List,
    parked: Mutex<Parked>,
    /// Wakes the auto-save task. [`Files`] does so too, when a transfer changes.
    due: watch::Sender<()>,
    /// Held while the list of pending saves is read, processed and written back. Each group has its
    /// own lock, because a pass may wait for a network drive. It guards the probe of the list's folder.
    list_lock: tokio::sync::Mutex<Probe>,
    /// Asks the pass that holds `list_lock` to give way.
    give_way: Notify,
    trouble: Mutex<Option<FolderProblem>>,
}

/// The state of one pass over a group's list of pending saves.
struct Pass<'a> {
    transfers: &'a Transfers,
    list: &'a mut AutoSave,
    parked: &'a mut Parked,
    /// The space that no transfer has claimed yet.
    room: Room,
    /// Why `room` has no folder, if it has none.
    absence: FolderProblem,
    /// Whether to retry saves that failed to write. This is `false` for a pass that an event
    /// triggered, because each failure is itself an event and retrying would loop.
    retries: bool,
    trouble: Option<FolderProblem>,
}

impl AutoSaver {
    pub(super) fn new(scope: Arc<Scope>, files: Arc<Files>, due: watch::Sender<()>) -> Arc<Self> {
        Arc::new(Self {
            list: List::new(Arc::clone(&scope)),
            parked: Mutex::default(),
            scope,
            files,
            due,
            list_lock: tokio::sync::Mutex::default(),
            give_way: Notify::new(),
            trouble: Mutex::default(),
        })
    }

    pub(crate) fn view(&self) -> Option<AutoSaveView> {
        let list = self.list()?;
        Some(AutoSaveView {
            folder: list.folder.display().to_string(),
            waiting: list.waiting.len() as u64,
            trouble: (lock(&self.trouble).as_ref()).map(|trouble| trouble.to_error(&list.folder)),
        })
    }

    /// Sets the auto-save folder, or turns auto-save off if it is `None`. Pending saves are kept.
    /// When first enabled, saving starts at position `from`, or else with the next message.
    pub(crate) async fn set(
        &self,
        folder: Option<PathBuf>,
        from: Option<u64>,
    ) -> Result<(), Error> {
        let folder = match folder {
            Some(folder) => Some(self.validate(folder).await?),
            None => None,
        };
        self.give_way.notify_one();
        let mut probe = self.list_lock.lock().await;
        *probe = Probe::default();
        self.scope.check_open()?;
        let newest = self.scope.engine.messages_before(None, 1).await?.pop();
        let list = match folder {
            None => None,
            Some((folder, mount_point)) => {
                let mut list = self.list().unwrap_or_else(|| AutoSave {
                    seen_to: from.map_or(newest.map_or(0, |row| row.position), |from| {
                        from.saturating_sub(1)
                    }),
                    ..AutoSave::default()
                });
                (list.folder, list.mount_point) = (folder, Some(mount_point));
                Some(list)
            }
        };
        self.scope
            .save_switch(AUTO_SAVE_DECLINED_GROUPS, list.is_none())
            .await?;
        self.list.store(list).await?;
        *lock(&self.trouble) = None;
        self.due.send_replace(());
        self.scope.context.changed();
        Ok(())
    }

    /// Checks that `folder` is an existing directory with an absolute Unicode path.
    async fn validate(&self, folder: PathBuf) -> Result<(PathBuf, MountPoint), Error> {
        let folder = absolute(folder)?;
        folder.to_str().ok_or_else(destination_not_unicode)?;
        let (mut probe, profile) = (Probe::default(), self.scope.context.setup.directory());
        match probe.run(folder.clone(), Expected::Any, profile).await? {
            Ok(found) => Ok((folder, found.mount_point)),
            Err(problem) => Err(problem.to_error(&folder)),
        }
    }

    /// Whether the user has turned automatic saving off, or declined the offer of it.
    pub(crate) fn is_declined(&self) -> bool {
        self.scope.is_on(AUTO_SAVE_DECLINED_GROUPS)
    }

    /// Spawns the auto-save task, which runs until the group is closed.
    pub(super) fn start(self: &Arc<Self>) {
        let (this, mut requests) = (Arc::downgrade(self), self.due.subscribe());
        self.scope.context.tasks.spawn(async move {
            let (mut retries, mut is_first) = (true, true);
            while let Some(saver) = this.upgrade() {
                let pass = saver.save_due_files(retries, std::mem::take(&mut is_first));
                let is_unfinished = pass.await.unwrap_or(true);
                drop(saver);
                pause(PASS_INTERVAL).await;
                let wait = if is_unfinished {
                    RETRY_INTERVAL
                } else {
                    Duration::MAX
                };
                match timeout(wait, requests.changed()).await {
                    Some(Err(_)) => return,
                    woken => retries = woken.is_none(),
                }
            }
        });
    }

    /// Requests the pending saves. Returns whether any is running, or is delayed by the folder.
    async fn save_due_files(&self, retries: bool, is_first: bool) -> Result<bool, Error> {
        let mut probe = self.list_lock.lock().await;
        let Some(mut list) = self.list().filter(|_| self.scope.check_open().is_ok()) else {
            return Ok(false);
        };
        let before = list.clone();
        add_arrivals(&self.scope.engine, &mut list).await?;
        let known = lock(&self.trouble).clone();
        // An unfinished pass loses nothing: the next one finds the saves that it has requested.
        let trouble = tokio::select! {
            biased;
            () = self.give_way.notified() => {
                self.due.send_replace(());
                return Ok(true);
            }
            trouble = self.pass_over(&mut list, &mut probe, retries) => trouble?,
        };
        // Keep reporting an unwritable folder during a retry, because the retry may still fail.
        let is_running = !list.running.is_empty();
        let is_unproven = matches!(known, Some(FolderProblem::Unwritable(_))) && is_running;
        let trouble = trouble.or_else(|| known.clone().filter(|_| is_unproven));
        let is_news = trouble != known || (trouble.is_some() && list.waiting != before.waiting);
        // Without a daemon, a command reports the waiting files from the stored list.
        let may_lag = !is_first && trouble.is_none() && known.is_none();
        // The list comes first, so that no view shows a problem without the files that it delays.
        let advanced = self.list.advance(list, may_lag).await;
        lock(&self.trouble).clone_from(&trouble);
        if is_news {
            self.scope.context.changed();
        }
        advanced?;
        Ok(trouble.is_some() || is_running)
    }

    /// Looks at the folder, and advances every save on the list. Returns what delays any.
    async fn pass_over(
        &self,
        list: &mut AutoSave,
        probe: &mut Probe,
        retries: bool,
    ) -> Result<Option<FolderProblem>, Error> {
        let transfers = self.files.with_fetch_limit();
        let expected = match list.mount_point.clone() {
            Some(_) if list.waiting.is_empty() && list.running.is_empty() => return Ok(None),
            Some(mount_point) => Expected::At(mount_point),
            None => {
                Expected::Unrecorded(Clues::collect(&self.scope.engine, transfers, list).await?)
            }
        };
        let (mut absence, mut mount_point) = (FolderProblem::Missing, list.mount_point.clone());
        let on_disk = async {
            let (folder, profile) = (list.folder.clone(), self.scope.context.setup.directory());
            match probe.run(folder, expected, profile.clone()).await? {
                Ok(found) => {
                    mount_point = Some(found.mount_point);
                    Ok(found.room)
                }
                Err(problem) => {
                    absence = problem;
                    blocking(move || Room::without_folder(&profile)).await
                }
            }
        };
        let mut parked = std::mem::take(&mut *lock(&self.parked));
        parked.release_next();
        let unparked = AutoSave {
            waiting: &list.waiting - &parked.positions(),
            ..list.clone()
        };
        let room = Room::unclaimed(transfers, &unparked, on_disk).await?;
        list.mount_point = mount_point;
        let pass = Pass {
            transfers,
            list,
            parked: &mut parked,
            room,
            absence,
            retries,
            trouble: None,
        };
        let trouble = pass.run().await?;
        *lock(&self.parked) = parked;
        Ok(trouble)
    }

    pub(crate) fn list(&self) -> Option<AutoSave> {
        self.list.get()
    }
}

impl Pass<'_> {
    async fn run(mut self) -> Result<Option<FolderProblem>, TransferError> {
        let running = std::mem::take(&mut self.list.running);
        let waiting = std::mem::take(&mut self.list.waiting);
        if let Some(room) = self.room.folder {
            self.parked.release_fitting(room);
        }
        let parked = self.parked.positions();
        for &position in running.iter().chain(&waiting) {
            if parked.contains(&position) {
                self.hold(position, self.lack_of_room());
                continue;
            }
            match self.advance(position, running.contains(&position)).await {
                Ok(()) | Err(TransferError::Unknown | TransferError::Failed(_)) => {}
                Err(TransferError::Engine(error)) => return Err(error.into()),
                Err(refusal) => self.hold(position, refusal.into()),
            }
        }
        Ok(self.trouble)
    }

    /// Starts or checks one message's save, and puts it back on the list unless the save has ended.
    async fn advance(&mut self, position: u64, was_requested: bool) -> Result<(), TransferError> {
        // The status that `Room` read is too old by now. A slow disk may have blocked for minutes,
        // and a request would then replace a save that the user has started since.
        let status = self.transfers.status(position).await?;
        let could_not_write = status.state == State::Failed(Failure::Destination);
        if !status.saved.is_empty() {
            return Ok(());
        }
        match status.saving_to {
            Some(_) if is_being_saved(&status, &self.list.folder) => {
                self.follow(position, &status);
                return Ok(());
            }
            Some(_) => {}
            None if was_requested || status.was_save_requested => return Ok(()),
            // The device may have been stolen, and its files planted.
            None if status.is_author_removed => return Ok(()),
            None if matches!(status.state, State::Failed(_)) && !status.is_readable => {
                return Ok(());
            }
            // Wait for the phone's upload, during which the folder could fill up or disappear.
            None if status.state == State::Waiting(Wait::Phone) => {
                self.list.waiting.insert(position);
                return Ok(());
            }
            None => {}
        }
        let is_moved = status.saving_to.as_ref() != Some(&self.list.folder);
        if self
            .room
            .folder
            .is_none_or(|room| room < status.total_bytes)
        {
            self.hold(position, self.lack_of_room());
            if status.is_kept {
                self.parked.add(position, status.total_bytes);
            }
        } else if could_not_write && !is_moved && !self.retries {
            self.hold(
                position,
                FolderProblem::Unwritable(status.save_fault.clone()),
            );
        } else {
            return self.request(position, &status).await;
        }
        self.keep_copy(position, &status).await
    }

    fn lack_of_room(&self) -> FolderProblem {
        match self.room.folder {
            None => self.absence.clone(),
            Some(_) => FolderProblem::Full,
        }
    }

    async fn request(&mut self, position: u64, status: &Status) -> Result<(), TransferError> {
        let destination = into_folder(self.list.folder.clone());
        // The drive may have left since this pass looked at it.
        let drive = self.list.mount_point.clone().unwrap_or_default();
        self.transfers
            .save_automatically(position, destination, drive)
            .await?;
        self.room.claim_in_folder(status.total_bytes);
        self.list.running.insert(position);
        Ok(())
    }

    fn follow(&mut self, position: u64, status: &Status) {
        self.list.running.insert(position);
        if status.state == State::Waiting(Wait::DiskFull) {
            self.trouble.get_or_insert(FolderProblem::Full);
        } else if status.is_drive_silent {
            self.trouble.get_or_insert(FolderProblem::Silent);
        }
    }

    fn hold(&mut self, position: u64, trouble: FolderProblem) {
        self.list.waiting.insert(position);
        self.trouble.get_or_insert(trouble);
    }

    /// Downloads files that can't be saved yet into the profile, before they expire on the relay.
    async fn keep_copy(&mut self, position: u64, status: &Status) -> Result<(), TransferError> {
        let fits = |room| status.total_bytes <= room;
        if status.state == State::Offered && self.room.profile.is_some_and(fits) {
            self.room.claim_in_profile(status.total_bytes);
            self.transfers.fetch(position).await?;
        }
        Ok(())
    }
}

/// Adds new incoming file messages to the list, except disappearing ones, imported history and
/// those that are addressed to other devices.
async fn add_arrivals(engine: &Engine, list: &mut AutoSave) -> Result<(), Error> {
    let rows = file_rows_after(engine, list.seen_to).await?;
    list.seen_to = rows.first().map_or(list.seen_to, |row| row.position);
    let incoming = rows.iter().filter(|row| is_from_elsewhere(row));
    let incoming = Vec::from_iter(incoming.map(|row| row.position));
    if !incoming.is_empty() {
        let for_others = engine.not_for_this_computer(incoming.clone()).await?;
        let mut details = engine.details(incoming).await?;
        details.retain(|position, _| !for_others.contains(position));
        details.retain(|_, one| one.expires_at_ms.is_none() && one.passed_on_by.is_none());
        list.waiting.extend(details.into_keys());
    }
    Ok(())
}
