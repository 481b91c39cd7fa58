//! Sends and receives a group's files (`docs/wire/files.md`).
//!
//! A *transfer* is a set of files sent together. Its *offer* is the message that carries its key,
//! and the offer's position in the history identifies the transfer. Chunks use separate connections
//! and are stored outside the database, so messages never wait for a transfer.
//! `core::transfer` makes the decisions, and this module does the I/O.
//!
//! Invariants: a count of chunks is recorded only after those chunks are durable, and at most one
//! job works on a transfer.

mod asking;
pub(crate) mod backlog;
pub(crate) mod backup;
pub mod by_code;
mod cache;
pub(crate) mod caller;
mod changes;
mod checking;
mod cleanup;
mod commands;
mod connecting;
mod copying;
mod custodian;
mod download;
pub(crate) mod duplicates;
mod error;
mod file_name;
mod finished_saves;
mod folder;
mod handle;
pub(crate) mod history;
mod history_erasure;
mod job;
mod locating;
mod lookup;
mod notices;
mod parallel;
mod payload;
mod placing;
mod reading;
mod rebuilding;
mod records;
mod relay;
mod removal;
mod requests;
mod room;
mod save_drive;
mod save_fault;
mod saving;
pub(crate) mod sending;
mod serving;
mod slots;
mod source;
mod starting;
mod storage;
mod symlinks;
#[cfg(test)]
mod tests;
mod upload;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64};
use std::sync::{Arc, Mutex, OnceLock, Weak};

use sealpost_protocol::key::MemberId;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::transfer::TransferId;
use tokio::sync::watch;
use tokio::task::JoinError;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub use self::backlog::FinishedUpload;
use self::cache::Cache;
pub use self::caller::{CallerSave, ForCaller, Packed};
pub use self::changes::{Change, Changes};
pub use self::custodian::Custodian;
pub use self::duplicates::{CopyPass, Duplicate, VerifiedDuplicate};
pub use self::error::TransferError;
pub use self::finished_saves::FinishedSave;
pub use self::folder::Destination;
use self::handle::{Stored, Transfer};
pub use self::history::HistoryStatus;
pub use self::payload::{remove_abandoned_saves, unpack_in_memory};
use self::requests::RequestTasks;
pub use self::save_fault::{SaveCause, SaveFault};
pub use self::sending::{Outgoing, SealedFiles, SendOptions, Sent};
use self::slots::Slots;
pub use self::source::{Item, Measure, Patch, SourceError, Spool, measure, survey};
use crate::actor::subscription::Subscription;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::conversation::ConversationEvent;
use crate::core::group::event::Member;
use crate::core::group::history::PAGE_ROWS_MAX;
use crate::core::group::message::AppMessageId;
use crate::core::transfer::Stage;
pub use crate::core::transfer::drive_folders::MissingDrive;
pub use crate::core::transfer::duplicates::CopyCursor;
pub use crate::core::transfer::{Failure, RESERVED_BYTES, State, Wait};
use crate::group::Engine;
use crate::group::store::Store;
use crate::group::store::offers::OfferRow;
use crate::net::timing::{CLEANUP_GRACE, LAST_REQUEST_GRACE};
use crate::os::home::MovedHome;
use crate::os::mutex::lock;
use crate::os::tasks::{Tasks, idle};

/// A transfer up to this size is copied into the profile before it is offered, and never queues
/// behind a larger one.
const SMALL_BYTES_MAX: u64 = 25 << 20;

/// The limit on concurrent transfers per sender. Small and large ones are counted separately.
const RUNNING_MAX: usize = 4;

/// How many more downloads per sender may stay connected to follow an upload that is in progress.
const FOLLOWING_MAX: usize = 8;

/// The state and progress of one transfer on this device.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// Whether the transfer is running, waiting, paused or finished.
    pub state: State,
    /// In the state [`Wait::Sender`], the member that was asked to upload the files again, if any.
    pub awaited_member: Option<DeviceName>,
    /// In the state [`Wait::RelayFull`], the members for which the relay is known to hold files.
    pub room_held_for: Vec<DeviceName>,
    /// Whether this device or its phone is the sender.
    pub is_own: bool,
    /// Whether the sender has been removed from the group.
    pub is_author_removed: bool,
    /// The path, for display, of the source file that last couldn't be read.
    pub failed_source: Option<String>,
    /// `false` if this device is the sender and its upload is incomplete or was withdrawn.
    pub is_uploaded: bool,
    /// Whether the sender has withdrawn the transfer. A copy that was complete stays readable.
    pub is_cancelled: bool,
    /// How many bytes the current upload, download or save has completed.
    pub done_bytes: u64,
    /// How many bytes an unfinished save has written to [`Self::saving_to`]. Unlike
    /// [`Self::done_bytes`], this doesn't count a download into the profile that precedes the save.
    pub saved_bytes: u64,
    /// The total size of the files.
    pub total_bytes: u64,
    /// The recent speed, while chunks are moving.
    pub bytes_per_second: Option<u64>,
    /// Whether the profile has a complete copy.
    pub is_kept: bool,
    /// Whether the contents can be read without the relay. For a source or saved files, that is
    /// assumed until a read finds them changed or missing.
    pub is_readable: bool,
    /// The paths from the last completed save, one for each top-level item that the offer names.
    pub saved: Vec<PathBuf>,
    /// The destination folder of an unfinished save.
    pub saving_to: Option<PathBuf>,
    /// Whether a save was ever requested, also if it was cancelled. Release 0.3 didn't record that.
    pub was_save_requested: bool,
    /// Whether the drive of [`Self::saving_to`] has stopped answering. The save continues when it does again.
    pub is_drive_silent: bool,
    /// After [`Failure::Destination`], which file couldn't be written and why, if that is known.
    pub save_fault: Option<SaveFault>,
}

redacted_debug!(Status { state, done_bytes });

/// The transfers of one group. Cheap to clone. Call [`Self::close`] before closing the engine.
#[derive(Clone)]
pub struct Transfers {
    group: Arc<Group>,
    cache: Arc<Cache>,
    /// The first history position that [`Self::refresh`] hasn't scanned for offers yet.
    scan_from: Arc<AtomicU64>,
}

redacted_debug!(Transfers);

/// The state shared by all transfers of a group.
struct Group {
    engine: Engine,
    folder: PathBuf,
    home: OnceLock<MovedHome>,
    /// Weak, because each cached transfer refers to its group.
    cache: Weak<Cache>,
    on_change: Box<dyn Fn(u64) + Send + Sync>,
    /// Notified whenever `on_change` is called, and when a transfer is removed.
    changes: watch::Sender<()>,
    /// The positions of the history transfers for which a background task has been spawned.
    history_tasks: Mutex<BTreeSet<u64>>,
    auto_fetch_bytes: AtomicU64,
    /// After a request for the relay's limits times out, sends skip that request until this time.
    /// Otherwise each photo of an album would wait for the same timeout.
    skip_probe_until: Mutex<Option<Instant>>,
    spare_session: connecting::SpareSession,
    /// The large transfer that was last sealed into the profile, until its first upload attempt.
    /// That attempt doesn't verify the chunks, which would cost almost as much as sealing them.
    just_sealed: Mutex<Option<TransferId>>,
    small_slots: Slots,
    large_slots: Slots,
    following_slots: Slots,
    /// Held during a send and while orphaned files are removed. A send writes its files before its
    /// message, so they would otherwise be mistaken for orphans.
    creating: tokio::sync::Mutex<()>,
    /// Held while a transfer without an upload is copied from ordinary files.
    copying: tokio::sync::Mutex<()>,
    /// Held while the history is searched for offers, so that no two searches overlap.
    refreshing: tokio::sync::Mutex<()>,
    /// Held during a cleanup, so that closing waits for it.
    cleaning: tokio::sync::Mutex<()>,
    closing: CancellationToken,
    requests: RequestTasks,
    room: Arc<room::Room>,
    /// The id of the last request for files that a task has been spawned for.
    last_served_request: AtomicI64,
    has_sent_notices: AtomicBool,
    /// The listener that wakes a download when a member answers it. Closing cancels it.
    answers: Mutex<Option<Subscription>>,
    /// Tracks the sends in progress, so that closing can wait for them.
    background: TaskTracker,
}

impl Transfers {
    /// Creates the handle without starting any work; [`Self::refresh`] does that.
    ///
    /// `folder` must be exclusive to this group, and is created on demand. `on_change` is called
    /// with the position of a transfer whose [`Status`] has changed, and must not block.
    pub fn new(
        engine: Engine,
        folder: PathBuf,
        on_change: impl Fn(u64) + Send + Sync + 'static,
    ) -> Self {
        let cache = Arc::<Cache>::default();
        let waiting = Arc::downgrade(&cache);
        let room = Arc::<room::Room>::default();
        let wanted = Arc::clone(&room);
        let answers = engine.on_conversation_event(move |event| {
            if let ConversationEvent::RoomWanted(position) = event {
                wanted.want(position);
            }
            if let ConversationEvent::FileRequestAnswered(position) = event
                && let Some(cache) = waiting.upgrade()
                && let Some(transfer) = cache.get(position)
            {
                transfer.answered.notify_one();
            }
        });
        let group = Group {
            engine,
            folder,
            home: OnceLock::new(),
            cache: Arc::downgrade(&cache),
            on_change: Box::new(on_change),
            changes: watch::Sender::default(),
            history_tasks: Mutex::default(),
            auto_fetch_bytes: AtomicU64::new(0),
            skip_probe_until: Mutex::default(),
            spare_session: Arc::default(),
            just_sealed: Mutex::default(),
            small_slots: Slots::new(RUNNING_MAX),
            large_slots: Slots::new(RUNNING_MAX),
            following_slots: Slots::new(FOLLOWING_MAX),
            creating: tokio::sync::Mutex::default(),
            copying: tokio::sync::Mutex::default(),
            refreshing: tokio::sync::Mutex::default(),
            cleaning: tokio::sync::Mutex::default(),
            closing: CancellationToken::new(),
            requests: RequestTasks::default(),
            room,
            last_served_request: AtomicI64::new(0),
            has_sent_notices: AtomicBool::new(false),
            answers: Mutex::new(Some(answers)),
            background: TaskTracker::new(),
        };
        Self {
            group: Arc::new(group),
            cache,
            scan_from: Arc::default(),
        }
    }

    /// Stops all work. Unfinished transfers resume when the group is next opened and refreshed.
    pub async fn close(&self) {
        let _ = timeout(CLEANUP_GRACE, self.clean_up()).await;
        let loaded = self.cache.all();
        let last_requests = loaded.iter().map(|transfer| transfer.finish_last_request());
        self.group.background.close();
        let grace = async {
            futures_util::future::join_all(last_requests).await;
            self.group.background.wait().await;
        };
        let _ = timeout(LAST_REQUEST_GRACE, grace).await;
        tokio::join!(self.group.finish_requests(), self.group.flush_notices());
        if let Some(answers) = lock(&self.group.answers).take() {
            answers.cancel();
        }
        self.group.closing.cancel();
        self.group.background.wait().await;
        let _no_refresh = self.group.refreshing.lock().await;
        for transfer in self.cache.take_all() {
            drop(transfer.stop().await);
        }
    }

    /// Returns the state and progress of the transfer at `position`.
    ///
    /// # Errors
    ///
    /// Fails if the message at `position` is not an offer, or the group is closed.
    pub async fn status(&self, position: u64) -> Result<Status, TransferError> {
        self.group.check_open()?;
        if let Some(transfer) = self.find_current(position).await? {
            return Ok(transfer.status());
        }
        let generation = self.cache.generation();
        let stored = self.group.read_stored(position).await?;
        if stored.stage() == Stage::Active {
            return match self.cache.insert(stored, generation) {
                Some(transfer) => Ok(transfer.status()),
                None => Ok(self.load(position).await?.status()),
            };
        }
        // Don't cache the transfer: scrolling through a history queries thousands of them.
        self.cache.note_ids([(position, *stored.offer.access.id())]);
        let loaded = self.cache.get(position);
        Ok(loaded.as_deref().unwrap_or(&stored).status())
    }

    /// Waits until `is_wanted` accepts the status of the transfer at `position`.
    ///
    /// # Errors
    ///
    /// As [`Self::status`], also if the message is deleted or the group is closed meanwhile.
    pub async fn wait_for(
        &self,
        position: u64,
        is_wanted: impl Fn(&Status) -> bool,
    ) -> Result<Status, TransferError> {
        let mut changes = self.group.changes.subscribe();
        loop {
            let status = self.status(position).await?;
            if is_wanted(&status) {
                return Ok(status);
            }
            let closing = &self.group.closing;
            idle(closing.run_until_cancelled(changes.changed())).await;
        }
    }

    async fn load(&self, position: u64) -> Result<Arc<Transfer>, TransferError> {
        loop {
            self.group.check_open()?;
            let generation = self.cache.generation();
            if let Some(transfer) = self.find_current(position).await? {
                return Ok(transfer);
            }
            let stored = self.group.read_stored(position).await?;
            if let Some(transfer) = self.cache.insert(stored, generation) {
                return Ok(transfer);
            }
        }
    }

    /// Returns the cached transfer. If its offer was deleted or replaced, removes the transfer.
    async fn find_current(&self, position: u64) -> Result<Option<Arc<Transfer>>, TransferError> {
        let Some(transfer) = self.cache.get(position) else {
            return Ok(None);
        };
        match transfer.check_current().await {
            Err(TransferError::Unknown) => {
                ignore_unknown(self.remove(transfer).await).map(|()| None)
            }
            checked => checked.map(|()| Some(transfer)),
        }
    }

    async fn rows_from(&self, position: u64) -> Result<Vec<OfferRow>, TransferError> {
        self.group.check_open()?;
        let mut rows: Vec<OfferRow> = Vec::new();
        loop {
            let next = rows.last().map_or(position, |row| row.position + 1);
            let read = move |store: &Store| store.offer_rows(next, PAGE_ROWS_MAX);
            let page = self.group.store(read).await?;
            let is_last = page.len() < PAGE_ROWS_MAX;
            rows.extend(page);
            if is_last {
                return Ok(rows);
            }
        }
    }
}

impl Transfers {
    /// Makes the stored paths of saved and sent files follow a home folder that has moved. Call it
    /// before any transfer is used.
    pub fn follow_home(&self, home: MovedHome) {
        self.group.home.get_or_init(|| home);
    }
}

impl Group {
    fn home(&self) -> &MovedHome {
        self.home.get_or_init(MovedHome::default)
    }

    /// Reads or writes the group's store on its actor. A write is durable on return, and must not
    /// touch rows that the state machine reads.
    async fn store<T: Send + 'static>(
        &self,
        run: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, TransferError> {
        Ok(self.engine.actor().change_store(run).await?)
    }

    /// Like [`Self::store`], for a write that a power failure may lose, together with all later ones.
    async fn store_deferred<T: Send + 'static>(
        &self,
        write: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, TransferError> {
        self.store(move |store| store.without_sync(write)).await
    }

    async fn read_stored(self: &Arc<Self>, position: u64) -> Result<Transfer, TransferError> {
        let stored = self.store(move |store| Stored::read(store, position));
        let stored = stored.await?.ok_or(TransferError::Unknown)?;
        let group = Arc::clone(self);
        blocking(move || Transfer::load(group, stored)).await
    }

    fn tasks(&self) -> &Tasks {
        self.engine.actor().tasks()
    }

    /// Finds a current member other than this device.
    fn member(&self, id: &MemberId) -> Option<Member> {
        self.engine.members().into_iter().find(|one| one.id == *id)
    }

    fn check_open(&self) -> Result<(), TransferError> {
        if self.closing.is_cancelled() {
            return Err(EngineError::Closed.into());
        }
        Ok(())
    }
}

/// Returns the stem of a transfer's file names. If the author's own offer replaces a copy from another
/// member's history, it gets a different stem, so that the copy's files are removed as orphans.
fn label_of(row: &OfferRow) -> String {
    let [first, replacing] = labels_of(&row.author, &row.app_id);
    if row.replaces_offer { replacing } else { first }
}

/// Returns both labels that a message's transfer can have.
fn labels_of(author: &MemberId, app_id: &AppMessageId) -> [String; 2] {
    let label = storage::label(author, app_id);
    [label.clone(), label + "-2"]
}

/// Treats [`TransferError::Unknown`] as success: a concurrent call has removed the transfer.
fn ignore_unknown(result: Result<(), TransferError>) -> Result<(), TransferError> {
    match result {
        Err(TransferError::Unknown) => Ok(()),
        other => other,
    }
}

/// Runs disk I/O on the blocking thread pool.
async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    joined(tokio::task::spawn_blocking(work)).await
}

/// Awaits a spawned task and propagates its panic. Never returns if the task was cancelled, which
/// happens only when the runtime shuts down and drops the caller too.
async fn joined<T>(task: impl Future<Output = Result<T, JoinError>>) -> T {
    match task.await.map_err(JoinError::try_into_panic) {
        Ok(value) => value,
        Err(Ok(panic)) => std::panic::resume_unwind(panic),
        Err(Err(_)) => std::future::pending().await,
    }
}
