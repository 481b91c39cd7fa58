//! Replies, reactions, edits, deletions for everyone, timers and receipts.
//!
//! A message is named by its position. Every change is durable on return, and reaches the members
//! that [support it](sealpost_protocol::control_message::Capabilities::CONVERSATION).

use std::collections::BTreeMap;
use std::time::Duration;

use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::app_message::AppMessage;
use sealpost_protocol::conversation::MessageRef;
use sealpost_protocol::message_id::MessageId;
use tokio::time::timeout;

use super::Engine;
use crate::actor::subscription::Subscription;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::conversation::{ConversationError, ConversationEvent, Options, Receipts};
use crate::core::group::device::Device;
use crate::core::group::history::Details;
use crate::core::group::message::{AppMessageId, MessageHandle};
use crate::core::group::sessions::catch_up::InboxState;
use crate::group::store::Store;

/// How long [`Engine::flush_receipts`] waits for the relay.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

impl Engine {
    /// Registers a listener of reactions, edits, deletions and receipts. It runs on the same thread
    /// as the listeners of [`Self::on_event`], which get a `MessageChanged` for each such change.
    pub fn on_conversation_event<L>(&self, listener: L) -> Subscription
    where
        L: Fn(ConversationEvent) + Send + Sync + 'static,
    {
        self.actor.events().listen_to_conversation(listener)
    }

    /// Returns the quotes, reactions, receipts and expiry times of the messages at `positions`.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn details(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, Details>, EngineError> {
        self.actor
            .query(move |store, _| store.details(positions))
            .await
    }

    /// Like [`Self::write_once`], but sends `message` as a reply to the message at `position`. If
    /// that was addressed to some devices, the reply goes only to them and to its author.
    ///
    /// # Errors
    ///
    /// [`ConversationError::MessageUnknown`], or as [`Self::send`].
    pub async fn reply(
        &self,
        position: u64,
        message: AppMessage,
    ) -> Result<MessageId, ConversationError> {
        self.write_to(message, Some(position), Addressing::default())
            .await
    }

    /// Like [`Self::reply`], for an encoded message with the id `id`. `None` if there is no message
    /// at `position`.
    pub(crate) async fn reply_with_body(
        &self,
        position: u64,
        id: AppMessageId,
        body: Vec<u8>,
    ) -> Result<Option<MessageId>, EngineError> {
        let me = self.me().id;
        let written = self.actor.call_with(
            move |store| {
                Ok((
                    store.message_of_app_id(&me, &id)?,
                    store.reference(position)?,
                ))
            },
            move |device, found, now_ms| match found {
                (Some(written), _) => Ok(Some(written)),
                (None, None) => Ok(None),
                (None, target) => device.handle_compose(body, target, now_ms).map(Some),
            },
        );
        written.await
    }

    /// Sets this device's reaction to a message, replacing any earlier one. `None` removes it.
    ///
    /// # Errors
    ///
    /// [`ConversationError::MessageUnknown`], [`ConversationError::NotEmoji`], or as [`Self::send`].
    pub async fn react(
        &self,
        position: u64,
        emoji: Option<String>,
    ) -> Result<(), ConversationError> {
        self.act_on(position, |device, target, message, now_ms| {
            device.handle_react(target, &message.body, emoji, now_ms)
        })
        .await
    }

    /// Edits a text that this device wrote. Only members that were given the original get the edit.
    ///
    /// # Errors
    ///
    /// [`ConversationError::MessageUnknown`], [`ConversationError::NotAuthor`],
    /// [`ConversationError::NotText`], or as [`Self::send`].
    pub async fn edit(&self, position: u64, text: String) -> Result<(), ConversationError> {
        let edited = self.actor.call_with(
            move |store| Ok((find(store, position)?, store.audience(position)?)),
            |device, (found, audience), now_ms| {
                let found = found.ok_or(ConversationError::MessageUnknown);
                Ok(found.and_then(|(target, message)| {
                    device.handle_edit(&audience, target, &message.body, text, now_ms)
                }))
            },
        );
        edited.await?
    }

    /// Deletes a message that this device wrote, both here and on the other members' devices.
    ///
    /// # Errors
    ///
    /// [`ConversationError::MessageUnknown`], [`ConversationError::NotAuthor`], or as [`Self::send`].
    pub async fn delete_for_everyone(&self, position: u64) -> Result<(), ConversationError> {
        self.act_on(position, |device, target, message, now_ms| {
            device.handle_delete_for_everyone(target, message, now_ms)
        })
        .await
    }

    /// Deletes all messages on this device, as [`Self::delete_message`] does. It works in steps,
    /// and keeps the messages that arrive meanwhile.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn clear_history(&self) -> Result<(), EngineError> {
        self.actor
            .call_with(Store::outbox_contents, |device, sequences, _| {
                device.erase_kept_copies(&sequences);
                Ok(())
            })
            .await?;
        let now_ms = self.now_ms();
        let last = self
            .actor
            .change_store(move |store| store.begin_clearing(now_ms))
            .await?;
        loop {
            let step = self.actor.call_with(
                move |store| {
                    let positions = store.positions_through(last)?.into_iter();
                    positions
                        .filter_map(|at| store.message_handle(at).transpose())
                        .collect()
                },
                |device, messages: Vec<MessageHandle>, _| {
                    let is_done = messages.is_empty();
                    messages
                        .into_iter()
                        .for_each(|one| device.handle_delete_message(one));
                    Ok(is_done)
                },
            );
            if step.await? {
                return Ok(());
            }
        }
    }

    /// When the history was last cleared, in Unix ms; 0 if it never was.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn cleared_at_ms(&self) -> Result<u64, EngineError> {
        self.actor.query(|store, _| store.cleared_ms()).await
    }

    /// Returns the group's timer for disappearing messages, and which receipts this device sends.
    #[must_use]
    pub fn options(&self) -> Options {
        self.actor.view().options
    }

    /// Makes future messages disappear on all devices after `lifetime_s` seconds (`None`: never).
    ///
    /// # Errors
    ///
    /// [`ConversationError::LifetimeOutOfRange`], or as [`Self::send`].
    pub async fn set_timer(&self, lifetime_s: Option<u32>) -> Result<(), ConversationError> {
        self.actor
            .call(move |device, now_ms, _| Ok(device.handle_set_timer(lifetime_s, now_ms)))
            .await?
    }

    /// Sets which receipts this device sends.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_receipts(&self, receipts: Receipts) -> Result<(), EngineError> {
        self.actor
            .change(move |device, _, _| device.handle_receipts(receipts))
            .await
    }

    /// Sends the pending receipts now instead of batching them. Call it before the program exits.
    /// It waits at most one second for the relay.
    pub async fn flush_receipts(&self) {
        let flush = async {
            // Receipts aren't sent while the inbox is being fetched. An error here means that the
            // engine is closed, which the next call reports.
            let mut states = self.watch_relay_state();
            let _ = states
                .wait_for(|state| state.inbox != InboxState::Fetching)
                .await;
            let flushed = self
                .actor
                .call(|device, _, _| Ok(device.handle_flush_receipts()));
            if flushed.await? {
                self.wait_until(|device| device.untracked_pushes() == 0)
                    .await?;
            }
            Ok::<(), EngineError>(())
        };
        // A failure is harmless, because an author requests any receipt that doesn't arrive.
        let _ = timeout(FLUSH_TIMEOUT, flush).await;
    }

    /// Checks whether [`Self::rename_device`] would accept `name`, without changing anything.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NameTaken`] or [`EngineError::Closed`].
    pub async fn check_device_name(&self, name: String) -> Result<(), ConversationError> {
        self.actor
            .query(move |_, device| Ok(device.check_name(&name)))
            .await?
    }

    /// Gives this device another name in the group.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NameTaken`], [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn rename_device(&self, name: String) -> Result<(), ConversationError> {
        self.actor
            .call(move |device, now_ms, _| Ok(device.handle_rename(&name, now_ms)))
            .await?
    }

    async fn act_on<A>(&self, position: u64, act: A) -> Result<(), ConversationError>
    where
        A: FnOnce(&mut Device, MessageRef, &MessageHandle, u64) -> Result<(), ConversationError>,
        A: Send + 'static,
    {
        let acted = self.actor.call_with(
            move |store| find(store, position),
            |device, found, now_ms| {
                let found = found.ok_or(ConversationError::MessageUnknown);
                Ok(found.and_then(|(target, message)| act(device, target, &message, now_ms)))
            },
        );
        acted.await?
    }
}

fn find(store: &Store, position: u64) -> Result<Option<(MessageRef, MessageHandle)>, StorageFault> {
    Ok(store
        .reference(position)?
        .zip(store.message_handle(position)?))
}
