//! Creates outgoing transfers, from this device's files or on behalf of its phone.
//!
//! A transfer's data is made durable before its offer, so a crash never leaves an offer without it.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::extension::RelayInfo;
use sealpost_protocol::limit::{CAPTION_BYTES_MAX, THUMBNAIL_BYTES_MAX, TRANSFER_LIFE_MS};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::transfer::{EntrySet, FileOffer, Thumbnail, TransferAccess, TransferSeed};
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout};

use super::handle::Live;
use super::parallel::for_each_index;
use super::reading::Sealing;
use super::records::Record;
use super::source::Source;
use super::storage::{self, Reserve, Storage};
use super::{Group, Item, SMALL_BYTES_MAX, TransferError, Transfers, blocking, caller, joined};
use crate::core::error::EngineError;
use crate::core::group::message::AppMessageId;
use crate::core::status::Status;
use crate::core::transfer::{Failure, Fault, RESERVED_BYTES, UploadState};
use crate::group::store::Store;
use crate::net::timing::probe_timeout;
use crate::os::mutex::lock;
use crate::os::system_rng;

/// While a transfer is sealed into the profile, its chunks are synced after every this many.
const CHUNKS_PER_SYNC: u32 = 32;

/// By how many places a phone's chunk may be early. A phone sends three at once on a fast line.
const EARLY_CHUNKS_MAX: u32 = 2;

/// How long an early chunk waits for those before it.
const EARLY_CHUNK_TIMEOUT: Duration = Duration::from_secs(5);

/// Files to send.
pub struct Outgoing {
    /// The id of the message. Repeating a send with the same id has no further effect.
    pub id: AppMessageId,
    /// The top-level items.
    pub items: Vec<Item>,
    /// The text shown with the files: at most [`CAPTION_BYTES_MAX`] bytes, or empty for none.
    pub caption: String,
    /// A preview of the first item. It is dropped if it exceeds [`THUMBNAIL_BYTES_MAX`].
    pub thumbnail: Option<Thumbnail>,
}

redacted_debug!(Outgoing(..));

/// How files are sent.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct SendOptions {
    /// The position of the message that the offer replies to.
    pub reply_to: Option<u64>,
    /// Whether to leave out what can't be read or has no Unicode name, instead of failing.
    pub skips_unreadable: bool,
    /// Whether all files are marked as private, also those from a spool.
    pub is_private: bool,
    /// Whether the only item is a spool that holds [`caller::Packed`] files.
    pub(super) is_packed: bool,
    /// Whether the files are only for this computer's phones, and so aren't uploaded.
    pub(super) is_local: bool,
}

impl SendOptions {
    /// The default options, as a reply if `reply_to` is set.
    #[must_use]
    pub const fn new(reply_to: Option<u64>) -> Self {
        Self {
            reply_to,
            skips_unreadable: false,
            is_private: false,
            is_packed: false,
            is_local: false,
        }
    }

    /// Sets [`Self::skips_unreadable`].
    #[must_use]
    pub const fn skipping_unreadable(self, skips_unreadable: bool) -> Self {
        Self {
            skips_unreadable,
            ..self
        }
    }
}

/// The result of a send. The offer is durable, but the upload may still be running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sent {
    /// The offer's position in the history, which identifies the transfer.
    pub position: u64,
    /// The offer's Message ID.
    pub id: MessageId,
    /// How many things were left out; 0 for a repeated call. [`Transfers::changes`] names them.
    pub skipped: u64,
}

impl Transfers {
    /// Checks that the group's relay accepts files. Succeeds if the relay is unreachable, because a
    /// transfer then waits for it, as a text message does.
    ///
    /// # Errors
    ///
    /// [`Failure::RelayTooOld`] or [`Failure::FilesDisabled`].
    pub async fn check_relay(&self) -> Result<(), TransferError> {
        self.group.relay_limits().await.map(drop)
    }

    /// Checks that the relay can carry a history to a new member. Unlike [`Self::check_relay`],
    /// this contacts the relay even if the group has no other member yet.
    ///
    /// # Errors
    ///
    /// As [`Self::check_relay`].
    pub async fn check_history(&self) -> Result<(), TransferError> {
        self.group.ask_relay().await.map(drop)
    }

    /// Offers files to the group and starts their upload. Durable on return.
    ///
    /// The files are sealed into the profile first. Large ones whose upload can begin at once are
    /// copied beside it instead, and must stay unchanged until [`Status::is_kept`](super::Status).
    /// If that copy doesn't fit, they are read where they are.
    ///
    /// # Errors
    ///
    /// As [`Self::check_relay`], before any file is read. Also fails if an item can't be sent, a
    /// limit is exceeded, the disk is full, the group refuses the message, or the message to reply
    /// to is [unknown](TransferError::RepliedMessageUnknown).
    pub async fn send_with(
        &self,
        outgoing: Outgoing,
        options: SendOptions,
    ) -> Result<Sent, TransferError> {
        self.send_to(outgoing, options, Addressing::default()).await
    }

    /// Stores a sealed chunk from the phone, unless `index` is not the next one expected. A chunk
    /// that is slightly early waits a few seconds for its turn. Returns how many chunks are durable.
    ///
    /// # Errors
    ///
    /// Fails if the chunk's signature is invalid, the disk is full, or the transfer has failed.
    pub async fn put_chunk(
        &self,
        position: u64,
        index: u32,
        sealed: Vec<u8>,
    ) -> Result<u32, TransferError> {
        let transfer = self.load(position).await?;
        let expected = |live: &Live| {
            live.plan()
                .awaits_phone(live.held)
                .then_some(live.held.kept)
        };
        let is_early = |next: u32| (1..=EARLY_CHUNKS_MAX).contains(&index.saturating_sub(next));
        let turn = transfer.wait_for_chunks(|live| expected(live).is_some_and(is_early));
        let _ = timeout(EARLY_CHUNK_TIMEOUT, turn).await;
        let is_next = || expected(&transfer.live()) == Some(index);
        if is_next()
            && let _stopped = transfer.stop().await?
            && is_next()
        {
            let store = transfer.on_disk(move |transfer| {
                transfer.offer.access.verify(index, &sealed)?;
                transfer.storage.write_chunk(index, &sealed)?;
                transfer.storage.keep(index + 1)?;
                transfer.advance(|live| live.held.kept = index + 1);
                transfer.chunk_stored.notify_waiters();
                Ok::<(), TransferError>(())
            });
            store.await?;
            let (plan, held) = transfer.plan();
            if held.is_kept() {
                if plan.is_finished(held) {
                    transfer.start_timer().await;
                }
                transfer.report();
            }
        }
        match transfer.plan() {
            (plan, held) if plan.awaits_phone(held) || held.is_kept() => Ok(held.kept),
            (plan, held) => plan
                .failure
                .map_or(Ok(held.chunks), |failure| Err(failure.into())),
        }
    }

    /// Prepares and commits a transfer, unless a message with `id` exists. The work is spawned, so
    /// it completes even if the caller is cancelled, and a repeated call finds its result.
    async fn create<F: Future<Output = Result<Prepared, TransferError>> + Send>(
        &self,
        header: Header,
        prepare: impl FnOnce(Arc<Group>, String) -> F + Send + 'static,
    ) -> Result<Sent, TransferError> {
        let (this, id) = (self.clone(), header.id);
        joined(self.group.background.spawn(async move {
            let (group, mut skipped) = (&this.group, 0);
            let _creating = group.creating.lock().await;
            group.check_open()?;
            if group.find(id).await?.is_none() {
                let status = group.engine.status();
                if status != Status::Member && !group.engine.is_group_of_one() {
                    return Err(EngineError::NotMember { status }.into());
                }
                let label = storage::label(&group.engine.me().id, &id);
                group.begin_creating().await?;
                let created = async {
                    let prepared = prepare(Arc::clone(group), label.clone()).await?;
                    skipped = prepared.offer.attributes.omitted_count.into();
                    group.commit(header, prepared).await
                };
                let created = created.await;
                let folder = group.folder.clone();
                if created.is_ok() || !blocking(move || storage::has_files(&folder, &label)).await {
                    group.end_creating().await;
                }
                created?;
            }
            let (position, id) = group.find(id).await?.ok_or(TransferError::Unknown)?;
            this.load(position).await?.ensure_running().await;
            Ok(Sent {
                position,
                id,
                skipped,
            })
        }))
        .await
    }
}

/// Files that a phone has sealed.
pub struct SealedFiles {
    /// The id of the message.
    pub id: AppMessageId,
    /// The phone's name.
    pub phone: Option<DeviceName>,
    /// The seed under which it seals the chunks.
    pub seed: TransferSeed,
    /// The offer, without an expiry.
    pub offer: FileOffer,
}

redacted_debug!(SealedFiles(..));

impl Transfers {
    /// Like [`Self::send_with`], for the devices in `to`.
    ///
    /// # Errors
    ///
    /// As [`Self::send_with`].
    pub async fn send_to(
        &self,
        outgoing: Outgoing,
        options: SendOptions,
        to: Addressing,
    ) -> Result<Sent, TransferError> {
        let header = Header::new(&self.group, outgoing.id, options.reply_to, to).await?;
        let is_uploaded = header.is_uploaded;
        let options = SendOptions {
            is_local: !is_uploaded,
            ..options
        };
        self.create(header, move |group, label| async move {
            if outgoing.caption.len() > CAPTION_BYTES_MAX {
                return Err(TransferError::CaptionTooLong);
            }
            let (items, limits) = (outgoing.items, group.limits_if(is_uploaded).await?);
            let prepare = move || group.prepare(label, items, limits, options);
            let mut prepared = blocking(prepare).await?;
            prepared.offer.caption = outgoing.caption;
            let fits = |thumbnail: &Thumbnail| thumbnail.jpeg.len() <= THUMBNAIL_BYTES_MAX;
            prepared.offer.thumbnail = outgoing.thumbnail.filter(fits);
            Ok(prepared)
        })
        .await
    }

    /// Offers files that `phone` has sealed under `seed`; pass their chunks to [`Self::put_chunk`].
    /// Durable on return. Repeating the call with the same `id` has no further effect.
    ///
    /// # Errors
    ///
    /// As [`Self::send_with`]. [`Failure::Damaged`] if the offer doesn't belong to the seed.
    pub async fn relay_to(
        &self,
        files: SealedFiles,
        to: Addressing,
    ) -> Result<Sent, TransferError> {
        let (seed, mut offer) = (files.seed, files.offer);
        let mut header = Header::new(&self.group, files.id, None, to).await?;
        header.via = files.phone;
        let is_uploaded = header.is_uploaded;
        self.create(header, move |group, label| async move {
            let access = &offer.access;
            let own = TransferAccess::new(&seed, access.listing_bytes(), access.content_bytes());
            if own.as_ref() != Some(access) {
                return Err(Failure::Damaged.into());
            }
            if offer.caption.len() > CAPTION_BYTES_MAX {
                return Err(TransferError::CaptionTooLong);
            }
            let limits = group.limits_if(is_uploaded).await?;
            let expires_at_ms = group.expiry(access, limits).await?;
            let storage = Storage::new(&group.folder, label, access);
            let (room, chunks) = (storage.clone(), access.layout().chunks());
            blocking(move || room.check_room(chunks, Reserve::Asked)).await?;
            let mut record = group.record(&seed);
            (record.plan.is_from_phone, offer.expires_at_ms) = (true, expires_at_ms);
            Ok(Prepared {
                offer,
                storage,
                record,
            })
        })
        .await
    }
}

/// What the message of a new transfer says beside its offer.
struct Header {
    id: AppMessageId,
    via: Option<DeviceName>,
    /// The position of the message that it replies to.
    reply_to: Option<u64>,
    addressing: Option<Addressing>,
    /// False for files between this computer and its own phones, which need no relay.
    is_uploaded: bool,
}

impl Header {
    async fn new(
        group: &Group,
        id: AppMessageId,
        reply_to: Option<u64>,
        to: Addressing,
    ) -> Result<Self, EngineError> {
        let addressing = group.engine.resolve_addressing(reply_to, to).await?;
        let me = group.engine.me().keys.signing;
        Ok(Self {
            id,
            via: None,
            reply_to,
            is_uploaded: !addressing.as_ref().is_some_and(|of| of.stays_with(&me)),
            addressing,
        })
    }
}

/// An outgoing transfer whose data is prepared, but whose record and offer aren't stored yet.
pub(super) struct Prepared {
    pub(super) offer: FileOffer,
    pub(super) storage: Storage,
    pub(super) record: Record,
}

impl Group {
    /// Call this before a transfer's files are written, while holding the lock `creating`. Unless
    /// [`Self::end_creating`] follows, a cleanup will search for files that belong to no offer.
    pub(super) async fn begin_creating(&self) -> Result<(), TransferError> {
        let requested = self.store(Store::request_sweep).await;
        requested.map_err(TransferError::of_record)
    }

    /// Call this once the offer is stored, or its files have been removed again.
    pub(super) async fn end_creating(&self) {
        // A failure only causes a needless search.
        drop(self.store_deferred(|store| store.finish_sweeps(1)).await);
    }

    /// Returns the relay's limits, or `None` if it is unreachable or there is no other member.
    pub(super) async fn relay_limits(&self) -> Result<Option<RelayInfo>, TransferError> {
        let skips_probe = lock(&self.skip_probe_until).is_some_and(|until| Instant::now() < until);
        if self.engine.members().is_empty() || skips_probe {
            return Ok(None);
        }
        self.ask_relay().await
    }

    async fn limits_if(&self, is_uploaded: bool) -> Result<Option<RelayInfo>, TransferError> {
        match is_uploaded {
            true => self.relay_limits().await,
            false => Ok(None),
        }
    }

    async fn ask_relay(&self) -> Result<Option<RelayInfo>, TransferError> {
        match timeout(probe_timeout(), self.probe()).await {
            Ok(Ok(info)) => Ok(Some(info)),
            Ok(Err(Fault::Failed(failure))) => Err(failure.into()),
            Ok(Err(_)) => Ok(None),
            Err(_) => {
                *lock(&self.skip_probe_until) = Some(Instant::now() + probe_timeout());
                Ok(None)
            }
        }
    }

    /// Checks the relays' size limits, and returns when a transfer that starts now will expire.
    async fn expiry(
        &self,
        access: &TransferAccess,
        mut limits: Option<RelayInfo>,
    ) -> Result<u64, Failure> {
        let sealed_bytes = access.layout().sealed_bytes();
        if limits.is_some_and(|info| sealed_bytes > info.transfer_bytes_max) {
            limits = Some(
                self.probe_for(sealed_bytes)
                    .await
                    .ok_or(Failure::TooLarge)?,
            );
        }
        let life_ms = limits.map_or(TRANSFER_LIFE_MS, |info| {
            u64::from(info.transfer_lifetime_s) * 1_000
        });
        Ok(self.engine.now_ms().saturating_add(life_ms))
    }

    fn record(&self, seed: &TransferSeed) -> Record {
        let mut record = Record {
            seed: Some(*seed.as_bytes()),
            ..Record::default()
        };
        if !self.engine.members().is_empty() {
            record.plan.upload = UploadState::Pending;
        }
        record
    }

    /// Scans the items, and stores their sealed chunks or their paths. Blocks on disk I/O.
    pub(super) fn prepare(
        &self,
        label: String,
        items: Vec<Item>,
        limits: Option<RelayInfo>,
        options: SendOptions,
    ) -> Result<Prepared, TransferError> {
        let seed = TransferSeed::generate(&mut system_rng());
        let (source, findings) = match options.is_packed {
            true => caller::unpack(items)?,
            false => Source::scan_for_sending(items, options.skips_unreadable)?,
        };
        let sealing = Sealing::new(&seed, source)?;
        let (source, access) = (&sealing.source, sealing.sealer.access());
        let expires_at_ms = Handle::current().block_on(self.expiry(access, limits))?;
        let mut offer = FileOffer::new(access.clone(), source.listing(), expires_at_ms);
        let (storage, mut record) = (
            Storage::new(&self.folder, label, access),
            self.record(&seed),
        );
        (offer.attributes, record.changes) = (findings.attributes, Some(findings.changes));
        if options.is_private {
            offer.attributes.private = EntrySet::default();
            for index in 0..source.listing().entries().len() as u32 {
                offer.attributes.private.push(index);
            }
        }
        // An earlier attempt with this id may have left files, sealed under another seed.
        storage.remove_all()?;
        // The source of a small transfer isn't read again unless its copy is dropped one day.
        if let Some(encoded) = source.encode() {
            storage.set_source(&encoded)?;
            let is_uploaded = record.plan.upload == UploadState::Pending && !options.is_local;
            let reserve = Reserve::Unasked(RESERVED_BYTES);
            let fits = || {
                storage
                    .check_room(access.layout().chunks(), reserve)
                    .is_ok()
            };
            // The caller can't wait for an upload while no relay answers, or the words are unconfirmed.
            let is_held = (self.engine.pairing().join).is_some_and(|join| !join.confirmed);
            if access.content_bytes() > SMALL_BYTES_MAX
                && is_uploaded
                && ((limits.is_some() && !is_held) || !fits())
            {
                record.plan.has_source = true;
                record.plan.handle_custody();
            }
        }
        if !record.plan.has_source
            && let Err(error) = self.copy(&sealing, &storage)
        {
            drop(storage.remove_all());
            return Err(error);
        }
        Ok(Prepared {
            offer,
            storage,
            record,
        })
    }

    fn copy(&self, sealing: &Sealing, storage: &Storage) -> Result<(), TransferError> {
        let access = sealing.sealer.access();
        let chunks = access.layout().chunks();
        storage.check_room(chunks, Reserve::Asked)?;
        for_each_index(chunks, |index, chunk| -> Result<(), TransferError> {
            self.check_open()?;
            sealing.seal(index, chunk)?;
            storage.write_chunk(index, chunk)?;
            // The disk then works while the other threads seal, and not only afterwards.
            if (index + 1).is_multiple_of(CHUNKS_PER_SYNC) {
                storage.sync_chunks()?;
            }
            Ok(())
        })?;
        if access.content_bytes() > SMALL_BYTES_MAX {
            *lock(&self.just_sealed) = Some(*access.id());
        }
        storage.keep(chunks)
    }

    async fn commit(&self, header: Header, prepared: Prepared) -> Result<(), TransferError> {
        let (id, storage, mut record) = (header.id, prepared.storage, prepared.record);
        if !header.is_uploaded {
            record.plan.upload = UploadState::Done;
        }
        let written = async {
            self.add_record(&storage, &record).await?;
            let mut body = prepared.offer.to_body(id, header.via);
            if let Some(addressing) = &header.addressing {
                body = addressing.add_to(&body);
            }
            match header.reply_to {
                None => Ok(self.engine.write_body_once(id, body).await?),
                Some(position) => {
                    let written = self.engine.reply_with_body(position, id, body).await?;
                    written.ok_or(TransferError::RepliedMessageUnknown)
                }
            }
        };
        let written = written.await;
        // The message may have been committed despite the error, so check before deleting files.
        if written.is_err() && matches!(self.find(id).await, Ok(None)) {
            let label = storage.label().to_owned();
            drop(blocking(move || storage.remove_all()).await);
            drop(
                self.store(move |store| store.remove_transfer_records(&label))
                    .await,
            );
        }
        written.map(drop)
    }

    /// The position and Message ID of this device's message with `id`.
    async fn find(&self, id: AppMessageId) -> Result<Option<(u64, MessageId)>, TransferError> {
        let me = self.engine.me().id;
        let found = self.store(move |store| match store.message_of_app_id(&me, &id)? {
            Some(id) => store.message(&id),
            None => Ok(None),
        });
        Ok(found.await?.map(|message| (message.position, message.id)))
    }
}
