//! Starts a group's file transfers and publishes their progress.
//!
//! Transfers resume and new files are downloaded only while the group is receiving. Otherwise, a
//! transfer runs only if a command asks for it, so that sending a text never starts a download.

mod reading;
mod sending;
pub(crate) mod spools;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::profile::{Profile, files_path};
use sealpost_engine::tasks::{idle, pause, timeout};
use sealpost_engine::transfer::{Custodian, Destination, ForCaller, State, Transfers};
use sealpost_protocol::limit::TRANSFER_BYTES_MAX;
use tokio::sync::{mpsc, watch};

pub(crate) use self::reading::count_file_messages;
use self::reading::file_positions;
pub(super) use self::reading::file_rows_after;
pub(crate) use self::sending::{read_sources, thumbnail_of};
use self::view::transfer_view;
pub(super) use self::view::upload_state;
use super::Groups;
use super::conversation::message_at;
use super::issues::Issues;
use super::scope::Scope;
use crate::error::{Error, ErrorCode, destination_not_unicode, invalid};
use crate::profile::settings::{FETCH_ALL_GROUPS, KEEP_ONCE};
use crate::view::event::Event;
use crate::view::{SaveFile, TransferChanged, TransferView};

/// The maximum number of transfer change notifications that are coalesced into one batch.
const CHANGES_PER_ROUND: usize = 1_024;

/// How often a refresh or a cleanup is repeated without a reason, in case the last one has failed.
const RETRY_INTERVAL: Duration = Duration::from_secs(300);

/// The minimum time between two reviews, each of which lists all transfers that are due.
const REVIEW_INTERVAL: Duration = Duration::from_millis(250);

pub(super) fn files_folder(profile: &Profile, group: &str) -> PathBuf {
    files_path(profile.directory(), group)
}

/// One group's file transfers, and the tasks that run them.
pub(crate) struct Files {
    scope: Arc<Scope>,
    transfers: Transfers,
    /// Whether incoming files are downloaded automatically regardless of their size.
    fetches_all: AtomicBool,
    /// Wakes the task that checks for new files to download.
    fetches_due: watch::Sender<()>,
    /// Wakes the task that cleans up transfers after a message is deleted or a member is removed.
    cleanup_due: watch::Sender<()>,
    /// Wakes automatic saving.
    saves_due: watch::Sender<()>,
    /// Wakes the task that decides which transfers need a copy in the profile.
    reviews_due: watch::Sender<()>,
}

impl Files {
    /// Creates the group's [`Transfers`] and a task that publishes changes. No transfer starts yet.
    pub(super) fn open(
        scope: Arc<Scope>,
        profile: &Profile,
        saves_due: watch::Sender<()>,
    ) -> Arc<Self> {
        let (sender, changes) = mpsc::unbounded_channel();
        let folder = files_folder(profile, &scope.id);
        let transfers = Transfers::new(scope.engine.clone(), folder, move |position| {
            // Fails only when the client is gone.
            let _ = sender.send(position);
        });
        transfers.follow_home(crate::profile::home::moved(profile));
        let files = Arc::new(Self {
            fetches_all: FETCH_ALL_GROUPS.get(profile).contains(&scope.id).into(),
            fetches_due: watch::Sender::new(()),
            cleanup_due: watch::Sender::new(()),
            reviews_due: watch::Sender::new(()),
            saves_due,
            transfers,
            scope,
        });
        let tasks = &files.scope.context.tasks;
        tasks.spawn(publish_changes(Arc::downgrade(&files), changes));
        files
    }

    pub(crate) const fn transfers(&self) -> &Transfers {
        &self.transfers
    }

    /// Spawns a task that resumes unfinished transfers and fetches new files as the settings allow.
    /// Spawns another that takes the copies without which a file could be lost.
    pub(super) fn start_fetching(self: &Arc<Self>, issues: Arc<Issues>) {
        self.run_on(&self.fetches_due, |this| async move {
            this.with_fetch_limit().refresh().await;
            this.reviews_due.send_replace(());
        });
        self.run_on(&self.reviews_due, move |this| {
            this.review(Arc::clone(&issues))
        });
    }

    async fn review(self: Arc<Self>, issues: Arc<Issues>) {
        let context = &self.scope.context;
        let (profile, keeps_once) = (context.setup.directory(), context.setting(KEEP_ONCE));
        let custodian = Custodian::new(self.with_fetch_limit(), profile, keeps_once == Some(true));
        if custodian.run().await {
            issues.invalidate();
            context.changed();
        }
        drop(self);
        pause(REVIEW_INTERVAL).await;
    }

    /// Spawns a task that cleans up transfers now and after each [`Self::clean_up`] call.
    pub(super) fn start_cleanup(self: &Arc<Self>) {
        self.run_on(&self.cleanup_due, |this| async move {
            this.transfers.clean_up().await;
            this.reviews_due.send_replace(());
        });
    }

    /// Runs `work` now and whenever it is `due`, until the group is closed.
    fn run_on<F: Future<Output = ()> + Send + 'static>(
        self: &Arc<Self>,
        due: &watch::Sender<()>,
        work: impl Fn(Arc<Self>) -> F + Send + 'static,
    ) {
        let (this, mut requests) = (Arc::downgrade(self), due.subscribe());
        requests.mark_changed();
        self.scope.context.tasks.spawn(async move {
            while !matches!(
                timeout(RETRY_INTERVAL, requests.changed()).await,
                Some(Err(_))
            ) && let Some(this) = while_open(&this)
            {
                work(this).await;
            }
        });
    }

    /// Wakes the tasks that download and auto-save new files, if they are running.
    pub(super) fn refresh(&self) {
        self.fetches_due.send_replace(());
        self.saves_due.send_replace(());
    }

    pub(super) fn clean_up(&self) {
        self.cleanup_due.send_replace(());
    }

    /// Rescans the file offers from `position` on, after they were imported from another member's
    /// history or replaced by their authors' originals.
    pub(super) fn revisit(&self, position: u64) {
        self.transfers.revisit(position);
        self.clean_up();
        self.refresh();
    }

    pub(super) fn fetches_all(&self) -> bool {
        self.fetches_all.load(Ordering::SeqCst)
    }

    pub(super) async fn set_fetch_all(&self, on: bool) -> Result<(), Error> {
        self.scope.save_switch(FETCH_ALL_GROUPS, on).await?;
        self.fetches_all.store(on, Ordering::SeqCst);
        self.refresh();
        self.scope.context.changed();
        Ok(())
    }

    /// Returns the transfers after updating their size limit for automatic downloads.
    pub(super) fn with_fetch_limit(&self) -> &Transfers {
        self.transfers.set_auto_fetch(match self.fetches_all() {
            _ if self.scope.engine.relay().is_none() => 0,
            true => u64::MAX,
            false => self.scope.context.preferences().auto_fetch_bytes,
        });
        &self.transfers
    }

    pub(crate) async fn status(&self, position: u64) -> Result<TransferView, Error> {
        Ok(transfer_view(self.transfers.status(position).await?))
    }

    pub(crate) async fn fetch(&self, position: u64) -> Result<(), Error> {
        self.check_available(position).await?;
        Ok(self.transfers.fetch(position).await?)
    }

    /// Starts writing a transfer to a folder, and returns once that request is durable.
    pub(crate) async fn save(&self, args: SaveFile) -> Result<(), Error> {
        self.save_to(args.position, destination_of(args)?).await
    }

    /// Like [`Self::save`], for a program whose umask may differ from this one's.
    pub(crate) async fn save_with_umask(&self, args: SaveFile, umask: u32) -> Result<(), Error> {
        let (position, destination) = (args.position, destination_of(args)?);
        self.check_save_to(position, &destination).await?;
        let transfers = ForCaller(self.transfers.clone());
        Ok(transfers.save(position, destination, umask).await?)
    }

    pub(crate) async fn save_to(
        &self,
        position: u64,
        destination: Destination,
    ) -> Result<(), Error> {
        self.check_save_to(position, &destination).await?;
        Ok(self.transfers.save(position, destination).await?)
    }

    /// Saves files in `folder` only so that another program can have them.
    pub(crate) async fn save_for_opening(
        &self,
        position: u64,
        folder: PathBuf,
    ) -> Result<(), Error> {
        let destination = into_folder(folder);
        self.check_save_to(position, &destination).await?;
        Ok(self
            .transfers
            .save_for_opening(position, destination)
            .await?)
    }

    async fn check_save_to(&self, position: u64, destination: &Destination) -> Result<(), Error> {
        if destination.folder.to_str().is_none() {
            return Err(destination_not_unicode());
        }
        self.check_available(position).await
    }

    /// Fails if the files at `position` aren't stored locally and there is no relay to fetch them
    /// from. A group restored from backup has none until rejoined.
    async fn check_available(&self, position: u64) -> Result<(), Error> {
        if self.scope.engine.relay().is_none()
            && !self.transfers.status(position).await?.is_readable
        {
            return Err(ErrorCode::FileUnavailable.of_kind("noRelay"));
        }
        Ok(())
    }

    /// Cancels unfinished saves, to remove the partial files that they wrote outside the profile.
    pub(super) async fn discard_saves(&self) {
        for position in file_positions(&self.scope.engine).await {
            let status = self.transfers.status(position).await;
            if status.is_ok_and(|status| status.saving_to.is_some()) {
                // Failing to remove a partial file must not prevent deleting the group.
                let _ = self.transfers.cancel_download(position).await;
            }
        }
    }
}

impl Groups {
    pub(crate) fn transfers(&self, group: &str) -> Result<Transfers, Error> {
        Ok(self.get(group)?.files.transfers().clone())
    }

    pub(crate) fn all_transfers(&self) -> Vec<(String, Transfers)> {
        let state = self.state();
        let groups = state.open.iter();
        groups
            .map(|(id, group)| (id.clone(), group.files.transfers().clone()))
            .collect()
    }

    pub(crate) async fn set_auto_fetch(&self, bytes: u64) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let mut chosen = self.context.preferences();
        chosen.auto_fetch_bytes = bytes.min(TRANSFER_BYTES_MAX);
        self.context.save_preferences(chosen).await?;
        for group in self.all() {
            group.files.refresh();
        }
        Ok(())
    }
}

/// Rejects relative paths, because an API caller may have a different working directory.
pub(crate) fn absolute(path: impl Into<PathBuf>) -> Result<PathBuf, Error> {
    Some(path.into())
        .filter(|path| path.is_absolute())
        .ok_or_else(|| invalid("path"))
}

fn destination_of(args: SaveFile) -> Result<Destination, Error> {
    Ok(Destination {
        folder: absolute(args.folder)?,
        name: args.name,
        replace: args.replace,
    })
}

/// Returns a destination at which files keep their names, and replace nothing.
pub(crate) const fn into_folder(folder: PathBuf) -> Destination {
    Destination {
        folder,
        name: None,
        replace: false,
    }
}

fn while_open(files: &Weak<Files>) -> Option<Arc<Files>> {
    files
        .upgrade()
        .filter(|files| files.scope.check_open().is_ok())
}

/// Publishes the status of each transfer that changed, until the group is closed.
async fn publish_changes(this: Weak<Files>, mut changes: mpsc::UnboundedReceiver<u64>) {
    let (mut positions, mut uploads) = (Vec::new(), BTreeMap::new());
    let mut peaks = Peaks::default();
    while idle(changes.recv_many(&mut positions, CHANGES_PER_ROUND)).await > 0
        && let Some(this) = while_open(&this)
    {
        let (context, group) = (&this.scope.context, &this.scope.id);
        let mut changed: BTreeSet<u64> = positions.drain(..).collect();
        // A history transfer has no visible message, so its progress is part of the group's view.
        for history in this.transfers.histories().await.unwrap_or_default() {
            if changed.remove(&history.position)
                && peaks.advance(
                    history.position,
                    history.transfer.state,
                    history.transfer.done_bytes,
                )
            {
                context.note_progress();
            }
            context.changed();
        }
        for position in changed {
            // Skip deleted messages, which have no status and are reported by a separate event.
            let Ok(status) = this.transfers.status(position).await else {
                continue;
            };
            if peaks.advance(position, status.state, status.done_bytes) {
                context.note_progress();
            }
            // Mere progress changes nothing for automatic saving.
            if !matches!(status.state, State::Downloading | State::Saving) {
                this.saves_due.send_replace(());
            }
            if !matches!(
                status.state,
                State::Uploading | State::Downloading | State::Saving
            ) {
                this.reviews_due.send_replace(());
            }
            let upload = upload_state(&status);
            let is_delivery_changed =
                status.is_own && uploads.insert(position, upload) != Some(upload);
            context.notify(&Event::Transfer(TransferChanged {
                group: group.clone(),
                position,
                transfer: transfer_view(status),
            }));
            if is_delivery_changed
                && let Ok(message) = message_at(&this.scope.engine, position).await
            {
                let (group, id) = (group.clone(), message.id.to_text());
                context.publish(&Event::MessageChanged { group, id });
            }
        }
    }
}

/// By position, the most bytes that an unfinished transfer has uploaded, downloaded and saved.
#[derive(Default)]
struct Peaks(BTreeMap<u64, [u64; 3]>);

impl Peaks {
    /// Takes a transfer's changed status, and returns whether it got further than ever before.
    fn advance(&mut self, position: u64, state: State, done_bytes: u64) -> bool {
        let phase = match state {
            State::Uploading => 0,
            State::Downloading => 1,
            State::Saving => 2,
            // A small file may be seen in no other state.
            State::Done => {
                self.0.remove(&position);
                return true;
            }
            _ => return false,
        };
        let peak = &mut self.0.entry(position).or_default()[phase];
        let is_further = done_bytes > *peak;
        *peak = done_bytes.max(*peak);
        is_further
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_of_a_failing_save_counts_only_once_it_gets_further() {
        let mut peaks = Peaks::default();
        assert!(peaks.advance(1, State::Downloading, 900));
        assert!(peaks.advance(1, State::Saving, 500));
        assert!(!peaks.advance(1, State::Paused, 500));
        assert!(!peaks.advance(1, State::Saving, 100));
        assert!(!peaks.advance(1, State::Saving, 500));
        assert!(peaks.advance(2, State::Saving, 100));
        assert!(peaks.advance(1, State::Saving, 501));
        assert!(peaks.advance(1, State::Done, 900));
        assert!(peaks.advance(1, State::Saving, 100), "a second save");
    }
}
