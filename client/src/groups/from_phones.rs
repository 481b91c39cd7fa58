//! The messages that this device's phones wrote. They are own messages to the group, and incoming
//! ones to whoever sits at this computer.

use sealpost_engine::core::history::{StoredMessage, UnreadFromPhones};
use sealpost_engine::core::message::AppMessageId;
use sealpost_engine::group::Engine;

use super::Groups;
use crate::error::Error;
use crate::event::Event;
use crate::view::MarkRead;

/// For how many messages the time of writing is remembered.
const WRITTEN_MAX: usize = 64;

impl Groups {
    /// Marks everything up to a position as read, but for what the phones wrote themselves.
    pub(crate) async fn mark_read_on_phone(&self, args: MarkRead) -> Result<(), Error> {
        let MarkRead { group, position } = args;
        let engine = self.engine(&group)?;
        engine.mark_read(position).await?;
        // The event's listeners ask for this count, so an older count must not overwrite it.
        let _counting = self.counting.lock().await;
        let left = engine.unread_from_phones().await?;
        self.with(&group, |group| group.counted.from_phones = left);
        self.recount(&group);
        self.context.publish(&Event::Read { group, position });
        Ok(())
    }

    /// Passes those of `rows` that are still unread on this computer to `handle`. If one of them is
    /// read later, [`Event::Read`] is published only after `handle` has returned.
    pub(crate) async fn with_unread(
        &self,
        engine: &Engine,
        mut rows: Vec<StoredMessage>,
        handle: impl FnOnce(Vec<StoredMessage>),
    ) {
        let _counting = self.counting.lock().await;
        let read_position = engine.read_position().await.unwrap_or_default();
        let from_phones = engine.unread_from_phones().await.unwrap_or_default();
        rows.retain(|row| {
            row.position > read_position
                || (row.own && from_phones.first.is_some_and(|first| row.position >= first))
        });
        handle(rows);
    }

    /// The unread messages from this device's phones, as of the group's last view or read mark.
    pub(crate) fn unread_from_phones(&self, group: &str) -> UnreadFromPhones {
        self.with(group, |group| group.counted.from_phones)
            .unwrap_or_default()
    }

    /// Remembers when a phone wrote the message that is about to be stored under `id`.
    pub(crate) fn note_written_on_phone(&self, id: AppMessageId, at_ms: u64) {
        let written = &mut self.state().written_on_phones;
        written.push_front((id, at_ms));
        written.truncate(WRITTEN_MAX);
    }

    /// When a new message was written, by its author's clock. The row of an own phone's message has
    /// the time of its arrival instead.
    pub(crate) fn written_at_ms(&self, row: &StoredMessage) -> Option<u64> {
        if !row.own {
            return Some(row.sent_at_ms);
        }
        let state = self.state();
        let found = state
            .written_on_phones
            .iter()
            .find(|(id, _)| Some(*id) == row.app_id);
        found.map(|(_, at_ms)| *at_ms)
    }
}
