//! Sends texts that the user wrote on this device or on one of its linked phones.
//!
//! A device that hasn't paired yet only stores its texts, for itself and its phones. They aren't
//! sent when members join later.
//!
//! A link delivers a phone's text at least once, because the program may crash between storing and
//! acknowledging it. The id that the phone chose is used to drop the duplicate.
//!
//! Messages from linked phones count as this device's own, so [`Engine::unread`] excludes them.
//! [`Engine::unread_from_phones`] tracks those that the user hasn't read on this device.
//! [`Engine::mark_read`] leaves them unread, because it is also called when the phone shows them.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::message_id::MessageId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::device::Device;
use crate::core::group::history::UnreadFromPhones;
use crate::core::group::message::AppMessageId;
use crate::group::store::Store;
use crate::os::system_rng;

impl Engine {
    /// Returns whether this device has never been in a group with another, and isn't joining one.
    #[must_use]
    pub fn is_group_of_one(&self) -> bool {
        self.actor().view().is_group_of_one
    }

    /// Sends a text to the group. This is the method to use for texts.
    ///
    /// On return the text is on disk, and the engine pushes it whenever the relay is reachable. The
    /// text requests receipts and disappears if the group has a timer. Before the first pairing
    /// ([`Self::is_group_of_one`]), it is only stored. A text within a few bytes of the size limit
    /// has no room to request receipts.
    ///
    /// # Errors
    ///
    /// As [`Self::send`].
    pub async fn write_text(&self, text: &str) -> Result<MessageId, EngineError> {
        let body =
            AppMessage::new(AppMessageKind::Text(text.to_owned()), &mut system_rng()).encode();
        self.actor()
            .call(move |device, now_ms, _| device.handle_compose(body, None, now_ms))
            .await
    }

    /// Like [`Self::write_text`], with an id that the caller chooses so that it can retry after a
    /// crash. If this device has already written that id, returns the earlier Message ID.
    ///
    /// # Errors
    ///
    /// As [`Self::send`].
    pub async fn write_once(&self, body: AppMessage) -> Result<MessageId, EngineError> {
        self.write_body_once(body.id, body.encode()).await
    }

    /// Like [`Self::write_once`], for an encoded message with the id `id`.
    pub(crate) async fn write_body_once(
        &self,
        id: AppMessageId,
        body: Vec<u8>,
    ) -> Result<MessageId, EngineError> {
        let me = self.me().id;
        self.actor()
            .call_with(
                move |store| store.message_of_app_id(&me, &id),
                move |device, taken, now_ms| match taken {
                    Some(taken) => Ok(taken),
                    None => device.handle_compose(body, None, now_ms),
                },
            )
            .await
    }

    /// The unread messages from this device's phones.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unread_from_phones(&self) -> Result<UnreadFromPhones, EngineError> {
        self.actor
            .query(|store, _| store.unread_from_phones())
            .await
    }

    /// Marks the messages from this device's phones as read, up to `position`.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn mark_read_from_phones(&self, position: u64) -> Result<(), EngineError> {
        self.actor
            .change_store(move |store| store.mark_read_from_phones(position))
            .await
    }
}

impl Engine {
    /// Like [`Self::write_once`] for each message in turn, but with one commit for all of them.
    /// Stops before the first message that is refused, and returns the ids of those before it.
    ///
    /// # Errors
    ///
    /// As [`Self::send`], if the first message is refused or the commit fails.
    pub async fn write_batch(
        &self,
        messages: Vec<AppMessage>,
    ) -> Result<Vec<MessageId>, EngineError> {
        let me = self.me().id;
        let app_ids = Vec::from_iter(messages.iter().map(|message| message.id));
        let find_written = move |store: &Store| {
            let mut written = BTreeMap::new();
            for app_id in app_ids {
                let found = store.message_of_app_id(&me, &app_id)?;
                written.extend(found.map(|id| (app_id, id)));
            }
            Ok(written)
        };
        self.actor()
            .call_with(find_written, move |device, written, now_ms| {
                compose_each(device, messages, written, now_ms)
            })
            .await
    }
}

/// Composes the messages that aren't among those `written` before, until one is refused.
fn compose_each(
    device: &mut Device,
    messages: Vec<AppMessage>,
    mut written: BTreeMap<AppMessageId, MessageId>,
    now_ms: u64,
) -> Result<Vec<MessageId>, EngineError> {
    let mut ids = Vec::new();
    for message in messages {
        ids.push(match written.entry(message.id) {
            Entry::Occupied(earlier) => *earlier.get(),
            Entry::Vacant(place) => match device.handle_compose(message.encode(), None, now_ms) {
                Ok(id) => *place.insert(id),
                Err(error) if ids.is_empty() => return Err(error),
                Err(_) => break,
            },
        });
    }
    Ok(ids)
}
