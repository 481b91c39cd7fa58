//! Tells a new message from a repeated one, and from one that reuses another's id.

use sealpost_protocol::envelope::OpenedEnvelope;

use super::Inbox;
use crate::core::group::conversation::edit::is_same_message;
use crate::core::group::message::{AppMessageId, NewMessage};
use crate::core::group::step::{Change, Lookup, LookupError, Step, StoredContent};

/// The result of checking an incoming message against those already received.
pub(in crate::core) enum Novelty {
    New,
    /// The same Message ID was already handled: the network or the relay repeated the message.
    Redelivered,
    /// The author resent an already received message under a new Message ID.
    Resent,
    /// The envelope's Message ID, or the id in its body, already belongs to different content.
    ConflictingId,
}

impl Inbox {
    /// Checks whether a message was already received, first by Message ID and then by body id.
    pub(in crate::core) fn check_novelty(
        &self,
        opened: &OpenedEnvelope,
        body_id: Option<AppMessageId>,
        step: &Step,
        lookup: &impl Lookup,
    ) -> Result<Novelty, LookupError> {
        let (id, author) = (opened.message_id(), opened.author.member_id());
        if self.is_handled(&id, lookup)? {
            let stored = match stored_in(step, |row| row.id == id) {
                Some(stored) => Some(stored),
                None => lookup.stored_message(&id)?,
            };
            // With no stored row to compare, as when the handler gave up, assume a duplicate.
            let is_other = stored.is_some_and(|stored| {
                !is_same_message(&stored.body, &opened.body)
                    || stored.sent_at_ms != opened.timestamp_ms
            });
            return Ok(if is_other {
                Novelty::ConflictingId
            } else {
                Novelty::Redelivered
            });
        }
        let Some(app_id) = body_id else {
            return Ok(Novelty::New);
        };
        let stored = match stored_in(step, |row| row.author == author && row.app_id == body_id) {
            Some(stored) => Some(stored),
            None => lookup.stored_app_message(&author, &app_id)?,
        };
        Ok(match stored {
            // A resend must not bring back a message that was deleted.
            None if lookup.is_deleted(&author, &app_id)? => Novelty::Resent,
            None => Novelty::New,
            Some(stored) if is_same_message(&stored.body, &opened.body) => Novelty::Resent,
            Some(_) => Novelty::ConflictingId,
        })
    }
}

/// Finds a message that the pending step will store, and that `Lookup` therefore can't see yet.
fn stored_in(step: &Step, is_match: impl Fn(&NewMessage) -> bool) -> Option<StoredContent> {
    step.changes.iter().find_map(|change| match change {
        Change::MessageStored(row) if is_match(row) => Some(StoredContent {
            sent_at_ms: row.sent_at_ms,
            body: row.body.clone(),
        }),
        _ => None,
    })
}
