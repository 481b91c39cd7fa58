//! [`Engine`], the public handle of one group.
//!
//! Its methods send inputs to the group's actor (`group/actor.rs`) and return once their changes
//! are durable. The handle never touches the store, a key or a socket itself.
//!
//! Invariants:
//! - one actor per handle's group; clones share it;
//! - after [`Engine::close`] every call fails with [`EngineError::Closed`];
//! - a handler or listener may call the engine without a deadlock.

use std::collections::BTreeSet;
use std::sync::Arc;

use sealpost_protocol::control_message::RefusalReason;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::{END_TO_END_VERSION, TRANSPORT_VERSION};
use sealpost_protocol::manifest::ManifestHash;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::token::PairingToken;

pub use self::builder::EngineBuilder;
use super::actor::{ActorHandle, with_sending};
use super::store::Store;
use crate::actor::BoxFuture;
use crate::actor::subscription::Subscription;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::device::Device;
use crate::core::group::event::{Event, JoinRequestId, Member, PairingState};
use crate::core::group::history::{StoredIssue, StoredMessage, StoredNote};
use crate::core::group::issue::{DeliveryIssue, HandlerError};
use crate::core::group::membership::Cohesion;
use crate::core::group::message::{Message, MessageHandle};
use crate::core::status::{ConnectFailure, Connection, Status};
use crate::core::timing;
use crate::os::clock::Clock;

pub(crate) mod addressed;
pub(crate) mod backlog;
mod builder;
mod catch_up;
mod conversation;
mod issues;
mod offers;
pub(crate) mod outgoing;
mod own_delivery;
mod relays;
mod revival;
mod roll_call;
mod roster;
mod search;
mod text;
mod waiting;

/// The versions of this crate and of its two protocols, which are numbered independently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Versions {
    /// The version of this crate.
    pub package: &'static str,
    /// The version of the protocol between a device and its relay.
    pub transport: u16,
    /// The version of the end-to-end protocol between devices.
    pub end_to_end: u16,
}

/// Returns the versions of this crate and of the protocols that it speaks.
#[must_use]
pub const fn versions() -> Versions {
    Versions {
        package: env!("CARGO_PKG_VERSION"),
        transport: TRANSPORT_VERSION,
        end_to_end: END_TO_END_VERSION,
    }
}

/// A warning that a device was admitted only recently. If two members each admit a device and leave
/// at the same time, the group splits, because the two newcomers never learn of each other.
#[derive(Clone, PartialEq, Eq)]
pub struct LeavingWarning {
    /// The name of the admitted device.
    pub newcomer: String,
    /// Whether the admitted device is this one.
    pub is_me: bool,
    /// When the warning expires, in Unix ms.
    pub until_ms: u64,
}

redacted_debug!(LeavingWarning(..));

/// A handle to one group on this device. It is cheap to clone, and clones share the group.
///
/// Open it with [`Self::open`], and register a handler with [`Self::on_message`]. Pair devices
/// with [`Self::start_pairing`] and [`Self::join`], then send with [`Self::write_text`].
///
/// Each stored message has a *position*, which orders the history on this device only. Methods that
/// list messages cap their `limit` at [`PAGE_ROWS_MAX`](crate::core::group::history::PAGE_ROWS_MAX).
///
/// The group closes when [`Self::close`] is called or the last clone is dropped, which blocks
/// until the store is closed. A message handler that holds a clone keeps it open.
#[derive(Clone)]
pub struct Engine {
    actor: Arc<ActorHandle>,
    clock: Arc<dyn Clock>,
}

impl Engine {
    /// Disconnects and closes the store. Queued messages stay on disk for the next start. A running
    /// handler is cancelled, and its message will be delivered again. Closing twice is harmless.
    pub async fn close(&self) {
        self.actor.close().await;
    }

    pub(crate) fn actor(&self) -> &ActorHandle {
        &self.actor
    }

    pub(crate) fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }

    /// Returns this device's membership status.
    #[must_use]
    pub fn status(&self) -> Status {
        self.actor.view().status
    }

    /// Returns this device's own id, name and keys.
    #[must_use]
    pub fn me(&self) -> Member {
        self.actor.view().me.clone()
    }

    /// Returns the group's members, excluding this device.
    #[must_use]
    pub fn members(&self) -> Vec<Member> {
        self.actor.view().members.clone()
    }

    /// Returns the version and hash of the current manifest (the signed member list). They are
    /// equal on devices that agree about the membership. Don't log the hash.
    #[must_use]
    pub fn manifest(&self) -> Option<(u64, ManifestHash)> {
        self.actor.view().manifest
    }

    /// Returns the state of the connection on which this device receives from the relay. With
    /// [several relays](Self::relays), one connected relay is enough.
    #[must_use]
    pub fn connection(&self) -> Connection {
        self.actor.view().connection
    }

    /// Returns why the last attempt to send couldn't reach the relay, or `None` if it could.
    #[must_use]
    pub fn push_failure(&self) -> Option<ConnectFailure> {
        self.actor.push_failure()
    }

    /// Returns the open pairing window with its join requests, and this device's own pending join.
    #[must_use]
    pub fn pairing(&self) -> PairingState {
        self.actor.view().pairing.clone()
    }

    /// Why the inviting device refused the pending join, if it did.
    #[must_use]
    pub fn join_refusal(&self) -> Option<RefusalReason> {
        self.actor.view().join_refusal
    }

    /// Returns the size of the largest body that [`Self::send`] accepts.
    #[must_use]
    pub fn max_payload_bytes(&self) -> usize {
        self.actor.view().max_payload_bytes
    }

    /// Connects to the relay now, skipping any backoff, and retries the queued messages.
    pub fn reconnect(&self) {
        self.actor.reconnect();
    }

    /// Makes the engine read its clock and run the timers that are due. Call it after a clock jump.
    pub fn wake(&self) {
        self.actor.wake();
    }

    /// Returns the group's name, if it has one.
    #[must_use]
    pub fn group_name(&self) -> Option<String> {
        self.actor.view().group_name.clone()
    }

    /// Renames the group for all members. The name is sanitized, and is durable on return. If two
    /// members rename the group concurrently, all devices converge on the same name.
    ///
    /// # Errors
    ///
    /// [`EngineError::GroupNameEmpty`], [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn rename_group(&self, name: String) -> Result<(), EngineError> {
        self.actor
            .call(move |device, now_ms, _| device.handle_rename_group(&name, now_ms))
            .await
    }

    /// Registers the handler for incoming messages and starts receiving, which pairing needs too. A
    /// group has at most one handler.
    ///
    /// A message is stored and acknowledged after the handler returns. The handler may be called
    /// again for the same message after a crash or after it returned an error.
    ///
    /// # Errors
    ///
    /// [`EngineError::MessageHandlerAlreadySet`] or [`EngineError::Closed`].
    pub fn on_message<H>(&self, handler: H) -> Result<Subscription, EngineError>
    where
        H: Fn(Message) -> BoxFuture<Result<(), HandlerError>> + Send + Sync + 'static,
    {
        self.actor.set_handler(Arc::new(handler))
    }

    /// Registers a listener of events. The first listener also gets the events emitted since
    /// opening, except those about messages. Listeners run one at a time on a dedicated thread, so
    /// a slow one doesn't delay messages.
    pub fn on_event<L>(&self, listener: L) -> Subscription
    where
        L: Fn(Event) + Send + Sync + 'static,
    {
        self.actor.events().listen(listener)
    }

    /// Registers a listener of delivery issues, such as a failed send or an unreadable blob. It
    /// also gets the stored issues that no listener has seen, even from before a restart.
    pub fn on_delivery_issue<L>(&self, listener: L) -> Subscription
    where
        L: Fn(DeliveryIssue) + Send + Sync + 'static,
    {
        self.actor.listen_to_issues(listener)
    }

    /// Queues raw bytes for every other member, without a request for receipts. They are on disk on
    /// return. This is for a program with its own format; send a text with [`Self::write_text`].
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`], [`EngineError::PayloadTooLarge`],
    /// [`EngineError::NotMember`] or [`EngineError::Storage`].
    pub async fn send(&self, body: Vec<u8>) -> Result<MessageId, EngineError> {
        self.actor
            .call(move |device, now_ms, _| device.handle_send(body, now_ms))
            .await
    }

    /// Opens a pairing window, during which other devices can ask to join, and returns the token
    /// that they pass to [`Self::join`]. [`Self::wait_for_join_request`] returns a request.
    ///
    /// The window replaces any open one. It has no timeout: [`Self::admit`] or
    /// [`Self::cancel_pairing`] closes it.
    ///
    /// # Errors
    ///
    /// [`EngineError::NotMember`] unless the status is [`Status::NotJoined`] or [`Status::Member`],
    /// or [`EngineError::Closed`].
    pub async fn start_pairing(&self) -> Result<PairingToken, EngineError> {
        if self.actor.view().relays.len() > 1 {
            // This exposes a relay that has gone silent, which the invitation must not name.
            self.catch_up().await;
        }
        self.actor
            .call(|device, now_ms, rng| device.handle_start_pairing(now_ms, rng))
            .await
    }

    /// Admits the device that made a join request, and closes the pairing window. The user should
    /// first check that both devices show the same four pairing words.
    ///
    /// Returns the new member, for [`send_history`](crate::transfer::Transfers::send_history), or
    /// `None` if the device was a member already.
    ///
    /// # Errors
    ///
    /// [`EngineError::PairingClosed`], [`EngineError::RemovedBefore`],
    /// [`EngineError::KeysMismatch`], [`EngineError::GroupFull`],
    /// [`EngineError::GroupWornOut`], [`EngineError::NotListed`],
    /// [`EngineError::ManifestAwaited`], [`EngineError::VersionsExhausted`],
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn admit(&self, request: JoinRequestId) -> Result<Option<MemberId>, EngineError> {
        let admitted = self.actor.call(move |device, now_ms, rng| {
            let before = device.members();
            device.handle_accept(request, now_ms, rng)?;
            let mut members = device.members().into_iter().map(|member| member.id);
            Ok(members.find(|id| before.iter().all(|known| known.id != *id)))
        });
        admitted.await
    }

    /// Rejects a join request, and sends the requesting device a refusal.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn dismiss(&self, request: JoinRequestId) -> Result<(), EngineError> {
        self.actor
            .change(move |device, _, _| device.handle_dismiss(request))
            .await
    }

    /// Closes the pairing window.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn cancel_pairing(&self) -> Result<(), EngineError> {
        self.actor
            .change(|device, _, _| device.handle_cancel_pairing())
            .await
    }

    /// Asks to join the group of the device that created `token`, and returns once the request is
    /// queued. Show the user the words from [`Self::wait_for_words`], then call
    /// [`Self::confirm_words`]. The status becomes [`Status::Member`] after the other device accepts.
    ///
    /// # Errors
    ///
    /// [`EngineError::AlreadyInGroup`], [`EngineError::InvalidPairingToken`],
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn join(&self, token: PairingToken) -> Result<(), EngineError> {
        self.actor
            .call(move |device, now_ms, _| device.handle_join(&token, now_ms))
            .await
    }

    /// Cancels this device's pending join.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn cancel_join(&self) -> Result<(), EngineError> {
        self.actor
            .change(|device, _, rng| device.handle_cancel_join(rng))
            .await
    }

    /// Confirms, on the joining device, that both devices show the same four pairing words. Until
    /// then, this device's messages stay in its outbox. The call has no effect before
    /// [`Self::pairing`] shows the words, because nobody can have compared them.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn confirm_words(&self) -> Result<(), EngineError> {
        self.actor
            .change(|device, _, _| device.handle_confirm_words())
            .await
    }

    /// Reports that the pairing words differ. Cancels the join or, if already admitted, leaves.
    ///
    /// # Errors
    ///
    /// As [`Self::leave`].
    pub async fn refuse_words(&self) -> Result<(), EngineError> {
        self.actor
            .call(|device, now_ms, rng| device.handle_refuse_words(now_ms, rng))
            .await
    }

    /// Starts leaving the group, which completes once the relay has the notices for the members.
    /// After [`EngineError::ManifestAwaited`], the device leaves by itself as soon as it can.
    /// What is [unsent](Self::unsent) is dropped, so check that first.
    ///
    /// # Errors
    ///
    /// [`EngineError::NotMember`], [`EngineError::ManifestAwaited`],
    /// [`EngineError::VersionsExhausted`], [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn leave(&self) -> Result<(), EngineError> {
        self.actor
            .call(|device, now_ms, _| device.handle_leave(now_ms))
            .await
    }

    /// Starts ending the group for all members, which completes once the relay has their notices.
    /// What is [unsent](Self::unsent) is dropped.
    ///
    /// # Errors
    ///
    /// [`EngineError::NotMember`], [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn destroy_group(&self) -> Result<(), EngineError> {
        self.actor
            .call(|device, now_ms, _| device.handle_destroy(now_ms))
            .await
    }

    /// Completes [`Self::leave`] or [`Self::destroy_group`] locally, without waiting for the relay.
    ///
    /// # Errors
    ///
    /// [`EngineError::NotMember`] unless the group is ending, [`EngineError::Storage`] or
    /// [`EngineError::Closed`].
    pub async fn forget(&self) -> Result<(), EngineError> {
        self.actor.call(|device, _, _| device.handle_forget()).await
    }

    /// Returns up to `limit` messages after `position`, oldest first. Pass 0 to start at the first.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn messages_after(
        &self,
        position: u64,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, EngineError> {
        self.read_messages(move |store| store.messages_after(position, limit))
            .await
    }

    /// Returns up to `limit` messages just before `position` (`None`: the newest), oldest first.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn messages_before(
        &self,
        position: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, EngineError> {
        self.read_messages(move |store| store.messages_before(position, limit))
            .await
    }

    /// Returns the stored message with this id, including its delivery states.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn message(&self, id: MessageId) -> Result<Option<StoredMessage>, EngineError> {
        self.read_messages(move |store| store.message(&id)).await
    }

    /// Reads stored messages, and marks the deliveries whose push is in flight.
    async fn read_messages<M: Send + 'static>(
        &self,
        read: impl FnOnce(&Store) -> Result<M, StorageFault> + Send + 'static,
    ) -> Result<M, EngineError>
    where
        for<'a> &'a mut M: IntoIterator<Item = &'a mut StoredMessage>,
    {
        self.actor
            .query(|store, device| with_sending::<M>(read(store)?, store, device))
            .await
    }

    /// Returns the number of messages in the history.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn message_count(&self) -> Result<u64, EngineError> {
        self.actor.query(|store, _| store.message_count()).await
    }

    /// Deletes a message on this device only. The copies that haven't reached a relay are still
    /// sent. [`Self::delete_for_everyone`] takes a message back.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn delete_message(&self, position: u64) -> Result<(), EngineError> {
        self.delete_with(position, Device::handle_delete_message)
            .await
    }

    /// Like [`Self::delete_message`], but cancels sending if no copy has reached a relay. This is
    /// for an offer whose upload has been given up.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn discard_message(&self, position: u64) -> Result<(), EngineError> {
        self.delete_with(position, Device::handle_discard_message)
            .await
    }

    async fn delete_with(
        &self,
        position: u64,
        delete: fn(&mut Device, MessageHandle),
    ) -> Result<(), EngineError> {
        self.actor
            .call_with(
                move |store| store.message_handle(position),
                move |device, message, _| {
                    if let Some(message) = message {
                        delete(device, message);
                    }
                    Ok(())
                },
            )
            .await
    }

    /// Queues one of this device's messages again for the members whose delivery failed. A member
    /// that already has the message doesn't see it twice.
    ///
    /// # Errors
    ///
    /// [`EngineError::NotMember`], [`EngineError::MemberNotFound`] if the message is unknown or
    /// failed for no current member, [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn retry(&self, id: MessageId) -> Result<(), EngineError> {
        self.actor
            .call_with(
                move |store| {
                    let found = store.message(&id)?;
                    found.map_or(Ok(None), |found| store.message_handle(found.position))
                },
                |device, message, now_ms| {
                    let message = message.ok_or(EngineError::MemberNotFound)?;
                    device.handle_retry(message, now_ms).map(drop)
                },
            )
            .await
    }

    /// Returns the saved draft, or an empty string if there is none.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn draft(&self) -> Result<String, EngineError> {
        self.actor.query(|store, _| store.draft()).await
    }

    /// Saves a draft, truncated to [`DRAFT_BYTES_MAX`] bytes. It is deleted when the group ends.
    ///
    /// [`DRAFT_BYTES_MAX`]: crate::core::group::history::DRAFT_BYTES_MAX
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_draft(&self, text: String) -> Result<(), EngineError> {
        self.actor
            .change_store(move |store| store.set_draft(&text))
            .await
    }

    /// Returns up to `limit` delivery issues, newest first. They are read in pages, so that a long
    /// list doesn't block the group.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn delivery_issues(&self, limit: usize) -> Result<Vec<StoredIssue>, EngineError> {
        self.read_issues(Store::issues, limit).await
    }

    /// Returns up to `limit` entries before `position` (`None`: the newest) from this device's log
    /// of added and departed members, newest first. The log is kept after the group ends.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn membership_history(
        &self,
        position: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredNote>, EngineError> {
        self.actor
            .query(move |store, _| store.membership_history(position, limit))
            .await
    }

    /// Returns whether the other members appear to know this device, or whether it is cut off and
    /// may have to pair again. Returns `None` outside a group.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn cohesion(&self) -> Result<Option<Cohesion>, EngineError> {
        self.actor
            .query(|store, device| {
                let mut heard = BTreeSet::new();
                for other in device.members() {
                    if store.has_message_of(&other.id)? {
                        heard.insert(other.keys.signing);
                    }
                }
                Ok(device.cohesion(&heard))
            })
            .await
    }

    /// Returns a warning if a device was admitted so recently that leaving could split the group.
    /// Call it before [`Self::leave`], so that the user can decide to wait.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn leaving_warning(&self) -> Result<Option<LeavingWarning>, EngineError> {
        if self.status() != Status::Member || self.members().is_empty() {
            return Ok(None);
        }
        let now_ms = self.actor.call(|_, now_ms, _| Ok(now_ms)).await?;
        let since_ms = now_ms.saturating_sub(timing::LEAVING_WARNING_MS);
        let query = move |store: &Store, _: &Device| store.last_admission_since(since_ms);
        let admission = self.actor.query(query).await?;
        Ok(admission.map(|note| LeavingWarning {
            newcomer: note.member.name.as_str().to_owned(),
            is_me: note.is_me,
            until_ms: note.seen_ms.saturating_add(timing::LEAVING_WARNING_MS),
        }))
    }

    /// Returns the number of stored delivery issues.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn issue_count(&self) -> Result<u64, EngineError> {
        self.actor.query(|store, _| store.issue_count()).await
    }

    /// Deletes one delivery issue, and returns whether it existed.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_issue(&self, id: u64) -> Result<bool, EngineError> {
        self.actor
            .change_store(move |store| store.remove_issue(id))
            .await
    }

    /// Deletes all delivery issues.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_all_issues(&self) -> Result<(), EngineError> {
        self.actor.change_store(Store::remove_all_issues).await
    }

    /// Marks all messages up to `position` as read, and sends read receipts if they are enabled.
    /// The read position never moves back or beyond the last message.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn mark_read(&self, position: u64) -> Result<(), EngineError> {
        self.actor
            .call_with(
                move |store| {
                    let counters = store.unread_counters(position)?;
                    store.mark_read(position).map(|()| counters)
                },
                |device, counters, now_ms| {
                    device.handle_read(counters, now_ms);
                    Ok(())
                },
            )
            .await
    }

    /// Returns the position up to which messages are marked as read.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn read_position(&self) -> Result<u64, EngineError> {
        self.actor.query(|store, _| store.read_position()).await
    }

    /// Returns the number of unread messages from other members.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unread(&self) -> Result<u64, EngineError> {
        self.actor.query(|store, _| store.unread()).await
    }

    /// Returns how many copies (one per message and recipient, including control messages) haven't
    /// reached the relay yet. A program that is about to exit can wait until this is 0.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn outbox_copies(&self) -> Result<u64, EngineError> {
        self.actor
            .query(|_, device| Ok(device.waiting_copies()))
            .await
    }
}

redacted_debug!(Engine);
