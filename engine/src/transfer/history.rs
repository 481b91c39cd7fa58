//! Passes a group's history on to a new device, as a transfer that only that device can open.
//!
//! The transfer is one file of length-delimited [`MessagePart`]s, oldest first. Both devices delete
//! that file when they are done, so that it can't preserve a message that is deleted later.

use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use rand_core::Rng as _;
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::name::DeviceName;

use super::sending::{Prepared, SendOptions};
use super::{Item, Spool, State, Status, TransferError, Transfers, blocking, joined, storage};
use crate::core::backup_record::MessagePart;
use crate::core::error::EngineError;
use crate::core::group::conversation::PassedMessages;
use crate::core::group::members::roster::MemberChangeKind;
use crate::core::transfer::Failure;
use crate::group::store::{HistoryOffer, Store};
use crate::os::system_rng;
use crate::os::tasks::{idle, sleep};

/// The size of each read from the history file, which also limits the size of a record.
pub(super) const READ_BYTES: u64 = 1 << 20;

/// The most messages imported per transaction. UI queries wait while a transaction runs.
const MESSAGES_AT_ONCE: usize = 500;

/// The largest history that is accepted. It is downloaded without asking the user.
const HISTORY_BYTES_MAX: u64 = 2 << 30;

/// The delay before a history transfer is retried after a storage error or a full disk.
const STORAGE_RETRY: Duration = Duration::from_secs(10);

const _: () = assert!(READ_BYTES > 2 * BODY_BYTES_MAX as u64);

/// The status of a message history that this device is sending or receiving.
#[derive(Clone, PartialEq, Eq)]
pub struct HistoryStatus {
    /// The position that identifies the transfer. No visible message has this position.
    pub position: u64,
    /// The other device's name.
    pub name: DeviceName,
    /// The number of messages in the history.
    pub messages: u32,
    /// The progress of the underlying file transfer.
    pub transfer: Status,
}

redacted_debug!(HistoryStatus { transfer });

impl Transfers {
    /// Offers the messages stored since `since_ms` to a device that this one has admitted, and
    /// returns their number. The offer is durable on return, and uploads in the background.
    ///
    /// Messages that are addressed to some devices are left out.
    ///
    /// The member accepts one history, and only from its admitter.
    ///
    /// # Errors
    ///
    /// As [`Self::send`].
    pub async fn send_history(&self, to: MemberId, since_ms: u64) -> Result<u32, TransferError> {
        let (this, group) = (self.clone(), Arc::clone(&self.group));
        let send = self.group.background.spawn(async move {
            let limits = group.relay_limits().await?;
            let actor = group.engine.actor();
            let deletions = group.store(Store::deletion_count).await?;
            let (spool, messages, passed) = this.export(since_ms).await?;
            if messages == 0 {
                return Ok(0);
            }
            let mut id = [0; _];
            system_rng().fill_bytes(&mut id);
            let creating = group.creating.lock().await;
            group.begin_creating().await?;
            let (label, name) = (storage::label(&to, &id), "history".to_owned());
            let (items, owner) = (vec![Item::Spooled { name, spool }], Arc::clone(&group));
            let Prepared {
                offer,
                storage,
                mut record,
            } = blocking(move || owner.prepare(label, items, limits, SendOptions::default()))
                .await?;
            record.deletions = deletions;
            group.add_record(&storage, &record).await?;
            let body = offer.to_hidden_body(id);
            actor
                .call(move |device, now_ms, _| {
                    device.handle_offer_history(&to, &body, messages, now_ms)?;
                    device.handle_passed_on(&to, &passed, now_ms)
                })
                .await?;
            group.end_creating().await;
            drop(creating);
            this.refresh().await;
            Ok(messages)
        });
        joined(send).await
    }

    /// Returns the histories that are being sent or received.
    ///
    /// # Errors
    ///
    /// The group is closed, or its store can't be read.
    pub async fn histories(&self) -> Result<Vec<HistoryStatus>, TransferError> {
        let mut found = Vec::new();
        for HistoryOffer {
            position,
            name,
            messages,
            ..
        } in self.history_offers().await?
        {
            if let Ok(transfer) = self.status(position).await {
                found.push(HistoryStatus {
                    position,
                    name,
                    messages,
                    transfer,
                });
            }
        }
        Ok(found)
    }

    pub(super) async fn history_offers(&self) -> Result<Vec<HistoryOffer>, TransferError> {
        self.group.store(Store::history_offers).await
    }

    /// Spawns a task for each pending history that has none, to drive it to completion.
    pub(super) async fn spawn_history_tasks(&self) -> Result<(), TransferError> {
        for offer in self.history_offers().await? {
            if crate::os::mutex::lock(&self.group.history_tasks).insert(offer.position) {
                let (this, closing) = (self.clone(), self.group.closing.clone());
                self.group.tasks().spawn(async move {
                    if let Some(Err(error)) = closing.run_until_cancelled(this.drive(&offer)).await
                    {
                        tracing::debug!(%error, "a history continues after the next start");
                    }
                });
            }
        }
        Ok(())
    }

    async fn drive(&self, offer: &HistoryOffer) -> Result<(), TransferError> {
        let kind = loop {
            match self.complete(offer).await {
                Ok(kind) => break kind,
                Err(
                    TransferError::DiskFull
                    | TransferError::Failed(Failure::Storage)
                    | TransferError::Engine(EngineError::Storage(_)),
                ) => sleep(STORAGE_RETRY).await,
                Err(TransferError::Failed(_) | TransferError::Unknown) => {
                    break MemberChangeKind::HistoryFailed;
                }
                Err(error) => return Err(error),
            }
        };
        self.finish_history(offer, kind).await
    }

    /// Replaces a history's offer with a membership change of `kind`, and deletes its file.
    pub(super) async fn finish_history(
        &self,
        offer: &HistoryOffer,
        kind: MemberChangeKind,
    ) -> Result<(), TransferError> {
        let transfer = self.load(offer.position).await;
        let (finished, engine) = (offer.clone(), &self.group.engine);
        let now_ms = engine.now_ms();
        let finish = move |store: &Store| store.finish_history(&finished, kind, now_ms);
        self.group.store(finish).await?;
        engine.actor().report_members();
        self.remove(transfer?).await
    }

    async fn complete(&self, offer: &HistoryOffer) -> Result<MemberChangeKind, TransferError> {
        let mut changes = self.group.changes.subscribe();
        if self.status(offer.position).await?.total_bytes > HISTORY_BYTES_MAX && !offer.is_own {
            return Err(Failure::TooLarge.into());
        }
        self.fetch(offer.position).await?;
        loop {
            let status = self.status(offer.position).await?;
            match status.state {
                State::Failed(failure) => return Err(failure.into()),
                _ if offer.is_own && status.is_uploaded => {
                    return Ok(MemberChangeKind::HistorySent(offer.messages));
                }
                _ if !offer.is_own && status.is_kept => {
                    return self
                        .import(offer)
                        .await
                        .map(MemberChangeKind::HistoryReceived);
                }
                // `changed` can't fail, because `self.group` owns the channel's sender.
                _ => drop(idle(changes.changed()).await),
            }
        }
    }

    async fn export(&self, since_ms: u64) -> Result<(Spool, u32, PassedMessages), TransferError> {
        let folder = self.group.folder.clone();
        let range = self.group.store(move |store| store.history_range(since_ms));
        let (mut after, last) = range.await?;
        let mut spool = blocking(move || Spool::new(folder))
            .await
            .map_err(TransferError::storage)?;
        let (mut messages, mut passed) = (0, PassedMessages::default());
        loop {
            self.group.check_open()?;
            let read = move |store: &Store| store.backup_messages(after, last);
            let page = self.group.store(read).await?;
            let Some(newest) = page.last() else {
                return Ok((spool, messages, passed));
            };
            after = newest.position;
            let mut bytes = Vec::new();
            // Check each timestamp, because imported messages can be out of time order.
            let is_chosen = |part: &MessagePart| {
                let is_for_group = Addressing::of_body(&part.body).is_none();
                is_for_group && part.app_id.is_some() && part.stored_at_ms >= since_ms
            };
            for part in page.into_iter().filter(is_chosen) {
                passed.add(&part.author, &part.body);
                bytes.extend(part.for_new_device().encode_length_delimited_to_vec());
                messages += 1;
            }
            let append = blocking(move || spool.append(&bytes).map(|()| spool));
            spool = append.await.map_err(TransferError::storage)?;
        }
    }

    /// Imports a downloaded history in batches. Returns the message count that its offer states.
    async fn import(&self, offer: &HistoryOffer) -> Result<u32, TransferError> {
        let engine = &self.group.engine;
        // Read the inbox first, because it may hold the removal of this device or of the sender.
        engine.catch_up().await;
        if self.group.has_ended() {
            return Err(Failure::Removed.into());
        }
        let (mut offset, mut done) = (0, 0);
        while done < offer.messages {
            let bytes = self
                .read(offer.position, offset..offset + READ_BYTES)
                .await?;
            let (messages, length) = records(&bytes);
            if messages.is_empty() {
                return Err(Failure::Damaged.into());
            }
            let (count, offer) = (messages.len() as u32, offer.clone());
            let (me, now_ms) = (engine.me().id, engine.now_ms());
            let import = move |store: &Store| store.import(&offer, done, &messages, &me, now_ms);
            let applied = self.group.store(import).await?;
            let applied = applied.ok_or(TransferError::Unknown)?;
            engine.actor().events().report(&applied);
            (offset, done) = (offset + length as u64, done.saturating_add(count));
        }
        Ok(offer.messages)
    }
}

/// Decodes one batch of complete records from `bytes`. Also returns the number of bytes consumed.
pub(crate) fn records(bytes: &[u8]) -> (Vec<MessagePart>, usize) {
    let (mut found, mut rest) = (Vec::new(), bytes);
    while found.len() < MESSAGES_AT_ONCE {
        let mut next = rest;
        let Ok(part) = MessagePart::decode_length_delimited(&mut next) else {
            break;
        };
        found.push(part);
        rest = next;
    }
    (found, bytes.len() - rest.len())
}
