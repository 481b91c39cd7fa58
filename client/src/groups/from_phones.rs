//! Tracks the messages written on this device's paired phones. The group sees them as sent by this
//! device, but on this computer they count as incoming and unread.

use sealpost_engine::group::{AppMessageId, Engine, StoredMessage, UnreadFromPhones};

use super::Groups;
use crate::error::Error;
use crate::view::MarkRead;
use crate::view::event::Event;

/// The number of recent phone messages whose original timestamps are kept in memory.
const WRITTEN_MAX: usize = 64;

impl Groups {
    /// Marks messages up to a position as read, except those written on this device's phones and
    /// those that the phone with the id `phone` may not see.
    pub(crate) async fn mark_read_on_phone(&self, phone: u64, args: MarkRead) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        let marked = engine.mark_read_on_phone(phone, args.position);
        marked.await?;
        self.publish_read(args).await
    }

    async fn publish_read(&self, MarkRead { group, position }: MarkRead) -> Result<(), Error> {
        let open = self.get(&group)?;
        // Listeners of `Event::Read` read the cached unread count. Hold the lock, so that a
        // concurrent reload can't overwrite the count with an older value.
        let _counting = self.counting.lock().await;
        open.conversation.recount_from_phones().await?;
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

    /// Returns the cached count and first position of unread messages from this device's phones.
    pub(crate) fn unread_from_phones(&self, group: &str) -> UnreadFromPhones {
        self.get(group)
            .map(|group| group.conversation.summary().from_phones)
            .unwrap_or_default()
    }

    /// Remembers when a phone wrote the message that is about to be stored under `id`.
    pub(crate) fn note_written_on_phone(&self, id: AppMessageId, at_ms: u64) {
        let written = &mut self.state().written_on_phones;
        written.push_front((id, at_ms));
        written.truncate(WRITTEN_MAX);
    }

    /// Returns when a new message was written, by its author's clock. For a paired phone's message
    /// this comes from memory, because the row holds the time at which it reached this computer.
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

    /// Marks all messages up to a position as read. Fails with `group-unknown` or `storage`.
    pub(crate) async fn mark_read(&self, args: MarkRead) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        engine.mark_read_from_phones(args.position).await?;
        engine.mark_read(args.position).await?;
        self.publish_read(args).await
    }
}
