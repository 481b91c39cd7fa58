//! One transfer in memory: its offer, its record and its progress.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use rand_core::Rng as _;
use sealpost_protocol::conversation::MessageRef;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;
use sealpost_protocol::transfer::{FileOffer, TransferSeed};
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio_util::task::TaskTracker;

use super::job::Job;
use super::reading::Sealing;
use super::rebuilding::SavedCopy;
use super::records::{Durability, Record};
use super::storage::{Count, Storage};
use super::{Group, Status, TransferError, joined, label_of, save_drive};
use crate::core::error::StorageFault;
use crate::core::group::conversation::addressed::Addressed;
use crate::core::transfer::{
    Failure, Holdings, Plan, Search, Speed, Stage, State, UploadState, Wait,
};
use crate::group::store::Store;
use crate::group::store::offers::{Departure, OfferRow};
use crate::group::store::transfers::RecordKind;
use crate::os::mutex::lock;
use crate::os::system_rng;

pub(super) struct Transfer {
    pub(super) group: Arc<Group>,
    pub(super) position: u64,
    pub(super) author: MemberId,
    /// How other members name the offer; `None` for a history.
    pub(super) message: Option<MessageRef>,
    /// Set if the offer isn't for the whole group. It is kept here, because a job can outlive its
    /// message for a moment.
    pub(super) addressed: Option<Addressed>,
    pub(super) stored_at_ms: u64,
    pub(super) is_history: bool,
    /// For an outgoing history, the store's deletion count when its file was last updated.
    pub(super) erased_deletions: Arc<tokio::sync::Mutex<u64>>,
    /// The offer, with its caption and thumbnail dropped to save memory.
    pub(super) offer: FileOffer,
    pub(super) storage: Storage,
    /// The background job. To change the transfer, hold this lock and stop the job.
    pub(super) job: tokio::sync::Mutex<Option<Job>>,
    /// Tracks blocking disk tasks. They outlive a cancelled job, so `stop` waits for them.
    pub(super) disk_work: TaskTracker,
    /// How many [`save_drive::Hurry`] guards exist.
    pub(super) hurries: AtomicU32,
    pub(super) sealing: Mutex<Option<Arc<Sealing>>>,
    pub(super) saved_copy: Mutex<Option<Arc<SavedCopy>>>,
    /// Notified when a member answers a request for this transfer.
    pub(super) answered: Notify,
    /// Notified when chunks from the phone or the source have been stored.
    pub(super) chunk_stored: Notify,
    /// Serialises record updates between the running job and a command that doesn't stop it.
    pub(super) updating: Mutex<()>,
    live: Mutex<Live>,
}

/// A transfer's mutable state. Its lock is never held during disk I/O.
pub(super) struct Live {
    /// The cached record; `None` for an offer that nothing has been done with yet.
    pub(super) record: Option<Record>,
    /// Whether `record` has changes that aren't stored.
    is_record_dirty: bool,
    pub(super) held: Holdings,
    /// How many chunks the running save has made durable.
    pub(super) saved: u32,
    /// How many chunks the relay is known to have.
    pub(super) uploaded: u32,
    /// The last chunk that the source and the saved files failed to supply.
    pub(super) failed_chunk: u32,
    /// Whether the source is being copied beside the running upload.
    pub(super) is_copying: bool,
    pub(super) is_deleted: bool,
    /// Whether the offer came from the member that admitted this device, which could forge it.
    pub(super) is_passed_on: bool,
    /// Set if the offer's author is no longer a member.
    pub(super) departure: Option<Departure>,
    /// Whether the author has told this device that it cancelled the transfer.
    pub(super) is_cancelled: bool,
    pub(super) search: Search,
    wait: Option<Wait>,
    /// The member that was last waited for. It counts only while `wait` is [`Wait::Sender`].
    awaited_member: Option<MemberId>,
    speed: Speed,
}

impl Live {
    pub(super) fn plan(&self) -> Plan {
        self.record
            .as_ref()
            .map(|record| record.plan)
            .unwrap_or_default()
    }

    pub(super) fn is_author_removed(&self) -> bool {
        self.departure == Some(Departure::Removed)
    }

    /// Returns how many chunks the current upload, download or save has completed.
    fn done_chunks(&self) -> u32 {
        match self.plan() {
            plan if plan.awaits_phone(self.held) => self.held.kept,
            plan if plan.wants_copy && !plan.is_readable(self.held) => self.held.kept,
            plan if plan.wants_save => self.saved,
            plan if plan.upload == UploadState::Pending => self.uploaded,
            _ => self.held.kept,
        }
    }
}

/// What the database has about a transfer.
pub(super) struct Stored {
    row: OfferRow,
    /// The offer without its caption and thumbnail.
    offer: FileOffer,
    addressed: Option<Addressed>,
    sealed_record: Option<Vec<u8>>,
    is_finished: bool,
    /// Whether this device has asked a member for the files.
    is_requested: bool,
}

impl Stored {
    /// Returns `None` if the message at `position` is not a valid offer.
    pub(super) fn read(store: &Store, position: u64) -> Result<Option<Self>, StorageFault> {
        let Some((row, mut offer)) = store.offer_row(position)?.zip(store.offer(position)?) else {
            return Ok(None);
        };
        (offer.caption, offer.thumbnail) = (String::new(), None);
        Ok(Some(Self {
            sealed_record: store.transfer_record(&label_of(&row), RecordKind::State)?,
            addressed: store.addressed(position)?,
            is_finished: store.is_transfer_finished(position)?,
            is_requested: !store.sent_requests(position)?.is_empty(),
            row,
            offer,
        }))
    }

    /// Keeps a copy that somebody has deleted from the profile's folder from being fetched again.
    fn forget_copy(&self, plan: &mut Plan, now_ms: u64) {
        // A record from an earlier release has no stage. Those releases resumed no old download.
        let is_old = now_ms.saturating_sub(self.row.stored_at_ms) >= TRANSFER_LIFE_MS_MAX;
        let is_wanted = self.is_requested || plan.wants_save || plan.is_paused;
        if self.is_finished {
            plan.handle_copy_removed();
        } else if self.sealed_record.is_none() && is_old && !is_wanted {
            plan.wants_copy = false;
        }
    }

    /// Returns the offer with an expiry that can be trusted.
    fn capped_offer(&self, now_ms: u64) -> FileOffer {
        let mut offer = self.offer.clone();
        // Cap the expiry that the sender claims. For a passed-on offer, count from now: the
        // admitter chose its timestamp, and the author's own message may still arrive.
        let since_ms = if self.row.is_passed_on {
            now_ms
        } else {
            self.row.stored_at_ms
        };
        let latest_ms = since_ms.saturating_add(TRANSFER_LIFE_MS_MAX);
        offer.expires_at_ms = offer.expires_at_ms.min(latest_ms);
        offer
    }
}

impl Transfer {
    /// Adds a transfer's chunk counts to what is `stored`. Blocks on disk I/O.
    pub(super) fn load(group: Arc<Group>, stored: Stored) -> Result<Self, TransferError> {
        let now_ms = group.engine.now_ms();
        let (offer, row) = (stored.capped_offer(now_ms), stored.row.clone());
        let storage = Storage::new(&group.folder, label_of(&row), &offer.access);
        let mut record = Record::read(&storage, stored.sealed_record.as_deref())?;
        record
            .iter_mut()
            .for_each(|record| record.follow(group.home()));
        if stored.is_finished {
            storage.restore_mark(&offer.access);
        }
        let chunks = offer.access.layout().chunks();
        let held = Holdings {
            is_own: row.is_own,
            chunks,
            listing_chunks: chunks.min(offer.access.chunk_of(0) + 1),
            kept: storage.count(Count::Kept),
        };
        if let Some(record) = record.as_mut().filter(|_| !held.is_kept()) {
            stored.forget_copy(&mut record.plan, now_ms);
        }
        let deletions = record.as_ref().map_or(0, |record| record.deletions);
        let live = Live {
            held,
            saved: storage.count(Count::Saved),
            uploaded: record.as_ref().map_or(0, |record| record.uploaded),
            record,
            is_record_dirty: false,
            failed_chunk: 0,
            is_copying: false,
            is_deleted: false,
            is_passed_on: row.is_passed_on,
            departure: row.departure,
            is_cancelled: row.is_cancelled,
            search: Search::default(),
            wait: None,
            awaited_member: None,
            speed: Speed::default(),
        };
        let disk_work = TaskTracker::new();
        disk_work.close();
        let author = row.author.signing_key().filter(|_| !row.is_history);
        Ok(Self {
            group,
            position: row.position,
            author: row.author,
            message: author.map(|author| MessageRef {
                author,
                id: row.app_id,
            }),
            addressed: stored.addressed,
            stored_at_ms: row.stored_at_ms,
            is_history: row.is_history,
            erased_deletions: Arc::new(deletions.into()),
            offer,
            storage,
            job: tokio::sync::Mutex::default(),
            disk_work,
            hurries: AtomicU32::new(0),
            sealing: Mutex::default(),
            saved_copy: Mutex::default(),
            answered: Notify::new(),
            chunk_stored: Notify::new(),
            updating: Mutex::default(),
            live: Mutex::new(live),
        })
    }

    pub(super) fn live(&self) -> MutexGuard<'_, Live> {
        lock(&self.live)
    }

    pub(super) fn plan(&self) -> (Plan, Holdings) {
        let live = self.live();
        (live.plan(), live.held)
    }

    pub(super) fn record(&self) -> Record {
        self.live().record.clone().unwrap_or_default()
    }

    pub(super) fn seed(&self) -> Result<TransferSeed, Failure> {
        let seed = self.live().record.as_ref().and_then(|record| record.seed);
        seed.map(TransferSeed::from_bytes).ok_or(Failure::Storage)
    }

    pub(super) fn is_expired(&self) -> bool {
        self.group.engine.now_ms() >= self.offer.expires_at_ms
    }

    /// Whether this computer's copy stands in for the relay's, because the offer is still open and
    /// goes only to this computer's phones.
    pub(super) fn is_offered_to_own_phone(&self) -> bool {
        let local = self.addressed.iter().filter(|offer| offer.is_local());
        let mut addressees = local.flat_map(|offer| &offer.addressing.to);
        addressees.any(|to| to.endpoint.phone.is_some()) && !self.is_expired()
    }

    /// A transfer whose record isn't stored counts as active, so that it is neither unloaded nor
    /// skipped at the next start.
    pub(super) fn stage(&self) -> Stage {
        match self.live() {
            live if live.is_record_dirty => Stage::Active,
            live => live.plan().stage(live.held),
        }
    }

    /// If this is an incoming offer that nothing has been done with, returns the size that decides
    /// about its automatic download.
    pub(super) fn auto_fetch_bytes(&self) -> Option<u64> {
        let is_new = self.live().record.is_none();
        (is_new && self.may_auto_fetch()).then(|| self.fetch_bytes())
    }

    pub(super) fn may_auto_fetch(&self) -> bool {
        let live = self.live();
        !live.held.is_own && !live.is_author_removed() && !self.group.has_ended()
    }

    /// Counts the listing too, because a sender can attach a huge one to tiny contents.
    pub(super) fn fetch_bytes(&self) -> u64 {
        let access = &self.offer.access;
        access.content_bytes().max(access.listing_bytes())
    }

    /// Whether this is a new incoming offer that qualifies for automatic download.
    pub(super) fn should_auto_fetch(&self) -> bool {
        let bytes_max = self.group.auto_fetch_bytes.load(Ordering::Relaxed);
        !self.is_expired()
            && self
                .auto_fetch_bytes()
                .is_some_and(|bytes| bytes <= bytes_max)
    }

    pub(super) fn status(&self) -> Status {
        let live = self.live();
        let (plan, held, record) = (live.plan(), live.held, live.record.as_ref());
        // An offer that has expired on the relay can still be had from other members.
        let is_expired = self.is_expired() && (held.is_own || self.is_history);
        let state = match plan.state(held, live.wait, is_expired) {
            State::Offered if live.is_cancelled => State::Failed(Failure::Cancelled),
            State::Offered if self.is_cut_off(&live) => State::Failed(Failure::Removed),
            state => state,
        };
        let total_bytes = self.offer.access.content_bytes();
        let is_moving = matches!(state, State::Uploading | State::Downloading | State::Saving);
        let destination = record.and_then(|record| record.destination.as_ref());
        let awaited = live.awaited_member.as_ref();
        let awaited = awaited.filter(|_| state == State::Waiting(Wait::Sender));
        Status {
            state,
            awaited_member: awaited.and_then(|id| Some(self.group.member(id)?.name)),
            room_held_for: match state {
                State::Waiting(Wait::RelayFull) => self.group.room_held_for(),
                _ => Vec::new(),
            },
            is_own: held.is_own,
            is_author_removed: live.is_author_removed(),
            failed_source: record.and_then(|record| record.failed_source.clone()),
            is_cancelled: live.is_cancelled || plan.is_withdrawn(),
            is_uploaded: plan.upload == UploadState::Done && !plan.awaits_phone(held),
            done_bytes: if state == State::Done {
                total_bytes
            } else {
                self.done_bytes(&live)
            },
            saved_bytes: self.offer.access.parts(live.saved).content.start,
            total_bytes,
            bytes_per_second: live.speed.bytes_per_second().filter(|_| is_moving),
            is_kept: held.is_kept(),
            is_readable: plan.is_readable(held),
            saved: record
                .map(|record| record.saved.clone())
                .unwrap_or_default(),
            saving_to: destination.map(|destination| destination.folder.clone()),
            was_save_requested: record.is_some_and(|record| record.was_save_requested),
            is_drive_silent: record.is_some_and(Record::is_drive_silent),
            save_fault: record
                .filter(|_| state == State::Failed(Failure::Destination))
                .and_then(|record| record.save_fault.clone()),
        }
    }

    fn done_bytes(&self, live: &Live) -> u64 {
        self.offer.access.parts(live.done_chunks()).content.start
    }

    pub(super) fn report(&self) {
        self.group.changes.send_replace(());
        (self.group.on_change)(self.position);
    }

    /// Applies a progress update and notifies the listeners, at a limited rate.
    pub(super) fn advance(&self, change: impl FnOnce(&mut Live)) {
        let mut live = self.live();
        change(&mut live);
        let bytes = self.done_bytes(&live);
        let is_due = live
            .speed
            .handle_progress(self.group.engine.now_ms(), bytes);
        drop(live);
        if is_due {
            self.report();
        }
    }

    pub(super) fn set_wait(&self, wait: Option<Wait>) {
        let mut live = self.live();
        if live.wait != wait {
            (live.wait, live.speed) = (wait, Speed::default());
            drop(live);
            self.report();
        }
    }

    /// Shows that the transfer waits for a member's upload, or else for the author's first one.
    pub(super) fn wait_for_member(&self, member: Option<&MemberId>) {
        let before = std::mem::replace(&mut self.live().awaited_member, member.cloned());
        self.set_wait(Some(Wait::Sender));
        if before.as_ref() != member {
            self.report();
        }
    }

    /// Waits for further chunks from the phone or the source, for as long as `is_pending`.
    pub(super) async fn wait_for_chunks(&self, is_pending: impl Fn(&Live) -> bool) {
        loop {
            // Created before the check, so that it can't miss a chunk that is stored in between.
            let stored = self.chunk_stored.notified();
            if !is_pending(&self.live()) {
                return;
            }
            stored.await;
        }
    }

    /// Spawns blocking disk I/O, and tracks it so that [`Self::stop`] waits for it.
    pub(super) fn spawn<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> JoinHandle<T> {
        let transfer = Arc::clone(self);
        self.disk_work.spawn_blocking(move || work(&transfer))
    }

    pub(super) async fn on_disk<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> T {
        joined(self.spawn(work)).await
    }

    /// Changes the record durably, and deletes data that is no longer needed. Blocks on disk I/O.
    pub(super) fn update(&self, change: impl FnOnce(&mut Record)) -> Result<(), TransferError> {
        self.update_with(Durability::Synced, change)
    }

    pub(super) fn update_with(
        &self,
        durability: Durability,
        change: impl FnOnce(&mut Record),
    ) -> Result<(), TransferError> {
        let (before, held) = (self.record(), self.live().held);
        let mut record = before.clone();
        change(&mut record);
        record.uploaded = self.live().uploaded;
        if !record.plan.wants_save {
            record.destination = None;
        }
        // Delete obsolete data first, so that a full disk has room for the new record.
        if record.destination != before.destination {
            record.names.clear();
            record.partial_label = format!("{:016x}", system_rng().next_u64());
            self.storage.remove_count(Count::Saved)?;
            self.live().saved = 0;
            if let Some(destination) = &before.destination {
                drop(save_drive::discard(
                    &destination.folder,
                    &before.partial_label,
                ));
            }
        }
        let plan = record.plan;
        if !held.is_kept() && !plan.wants_copy && !plan.needs_copy(held) {
            self.remove_chunks()?;
        }
        self.store_record(&record, durability)?;
        self.replace_record(record, false);
        Ok(())
    }

    /// Stores `record`. If that fails, as on a full disk, it stays in memory for the next write.
    pub(super) fn store_or_cache(&self, durability: Durability, mut record: Record) {
        let stored = self.update_with(durability, |stored| stored.clone_from(&record));
        if stored.is_err() {
            record.destination = record.destination.filter(|_| record.plan.wants_save);
            self.cache_record(record);
        }
    }

    /// Replaces the record in memory, without storing it, and notifies the listeners.
    pub(super) fn cache_record(&self, record: Record) {
        self.replace_record(record, true);
    }

    fn replace_record(&self, record: Record, is_dirty: bool) {
        let mut live = self.live();
        (live.record, live.wait, live.speed) = (Some(record), None, Speed::default());
        live.is_record_dirty = is_dirty;
        drop(live);
        self.report();
    }

    /// Deletes the profile's copy of the chunks. Blocks on disk I/O.
    pub(super) fn remove_chunks(&self) -> Result<(), TransferError> {
        self.live().held.kept = 0;
        self.storage.remove_chunks()
    }
}
