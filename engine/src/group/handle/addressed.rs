//! Messages for some of the group's devices, and what a phone may see of the history.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::addressing::{Addressing, Endpoint};
use sealpost_protocol::app_message::AppMessage;
use sealpost_protocol::message_id::MessageId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::conversation::ConversationError;
use crate::core::group::conversation::addressed::Addressed;
use crate::core::group::history::StoredMessage;

impl Engine {
    /// Like [`Engine::write_once`] or [`Engine::reply`], for the devices in `chosen`. Without
    /// any, it is for the whole group or, as a reply to an addressed message, for its participants.
    ///
    /// # Errors
    ///
    /// As [`Engine::reply`]. [`EngineError::MemberNotFound`] if an addressee's computer isn't a
    /// member or hasn't announced that it supports this, or if no participant is left for a reply.
    pub async fn write_to(
        &self,
        message: AppMessage,
        reply_to: Option<u64>,
        chosen: Addressing,
    ) -> Result<MessageId, ConversationError> {
        let (id, mut body) = (message.id, message.encode());
        if let Some(addressing) = self.resolve_addressing(reply_to, chosen).await? {
            body = addressing.add_to(&body);
        }
        let Some(position) = reply_to else {
            return Ok(self.write_body_once(id, body).await?);
        };
        let written = self.reply_with_body(position, id, body).await?;
        written.ok_or(ConversationError::MessageUnknown)
    }

    /// Returns the field for a new message, or `None` if that is for the whole group.
    pub(crate) async fn resolve_addressing(
        &self,
        reply_to: Option<u64>,
        chosen: Addressing,
    ) -> Result<Option<Addressing>, EngineError> {
        if !chosen.to.is_empty() {
            return Ok(Some(chosen));
        }
        let Some(position) = reply_to else {
            return Ok(None);
        };
        let original = self.participants(vec![position]).await?.remove(&position);
        let (member, phone) = (self.me().keys.signing, chosen.from_phone);
        let members = self.members();
        let is_member = |key: &_| members.iter().any(|one| one.keys.signing == *key);
        Ok(original.map(|original| original.reply(Endpoint { member, phone }, is_member)))
    }

    /// Returns the participants of those messages at `positions` that are addressed.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn participants(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, Addressed>, EngineError> {
        self.actor
            .query(move |store, _| store.addressed_among(positions))
            .await
    }

    /// Like [`Self::participants`], but also lists each message for the whole group, with `None`.
    /// So a message that has just been deleted can't be taken for one of those.
    ///
    /// # Errors
    ///
    /// As [`Self::participants`].
    pub async fn audiences(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, Option<Addressed>>, EngineError> {
        self.actor
            .query(move |store, _| store.audiences(positions))
            .await
    }

    /// Returns those of `positions` whose messages this computer holds only for a phone, or has
    /// only sent for one.
    ///
    /// # Errors
    ///
    /// As [`Self::participants`].
    pub async fn not_for_this_computer(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeSet<u64>, EngineError> {
        let me = Endpoint::computer(self.me().keys.signing);
        let mut found = self.participants(positions).await?;
        found.retain(|_, message| !message.addressing.is_for(me));
        Ok(found.into_keys().collect())
    }

    /// Like [`Engine::messages_before`], without the messages that `phone` may not see.
    ///
    /// # Errors
    ///
    /// As [`Self::participants`].
    pub async fn messages_for_phone(
        &self,
        phone: u64,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, EngineError> {
        self.read_messages(move |store| store.messages_for_phone(phone, before, limit))
            .await
    }

    /// Returns what to add to [`Engine::unread`] for the number of unread messages on `phone`.
    ///
    /// # Errors
    ///
    /// As [`Self::participants`].
    pub async fn unread_difference(&self, phone: u64) -> Result<i64, EngineError> {
        self.actor
            .query(move |store, _| store.unread_difference(phone))
            .await
    }

    /// Like [`Engine::mark_read`], for `phone`. The messages that it may not see stay unread on this
    /// device, among [`Engine::unread_from_phones`].
    ///
    /// # Errors
    ///
    /// As [`Self::participants`].
    pub async fn mark_read_on_phone(&self, phone: u64, position: u64) -> Result<(), EngineError> {
        self.actor
            .change_store(move |store| store.note_read_on_phone(phone, position))
            .await?;
        self.mark_read(position).await
    }
}
