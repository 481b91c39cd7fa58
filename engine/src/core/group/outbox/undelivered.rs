//! The copies that reached a relay, but whose recipient refuses them or never confirmed them.

use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::marks::Cursor;
use super::queue::Queue;
use super::{Outbox, Queued};
use crate::core::group::inbox;
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::message::DeliveryState;
use crate::core::group::receipts::member_clock::MemberClock;
use crate::core::group::step::{Change, OutboxKind, Step};

/// A `Sync` copy that has expired or been released without a confirmation.
pub(in crate::core) struct Unconfirmed {
    pub(in crate::core) member: SigningPublic,
    pub(in crate::core) sequence: u64,
    pub(in crate::core) was_on_relay: bool,
    /// The timestamp of a copy that was shown as refused, unless its expiry has been raised.
    pub(in crate::core) refused_stamp_ms: Option<u64>,
}

impl Queue {
    /// Describes a copy that is about to be removed, if it is an unconfirmed `Sync`.
    pub(super) fn unconfirmed(
        &self,
        sequence: u64,
        queued: &Queued,
        was_on_relay: bool,
    ) -> Option<Unconfirmed> {
        let OutboxKind::Sync { sent_at_ms } = queued.kind else {
            return None;
        };
        let is_raised = queued.reported.contains(&SendFailure::Expired);
        let refused_stamp_ms =
            (sequence <= self.refused_through && !is_raised).then_some(sent_at_ms);
        let member = self.recipient.signing;
        let is_settled = self.confirmed.contains(&sequence) || self.deleted.contains(&sequence);
        (self.copies.is_sync(sequence) && !is_settled).then_some(Unconfirmed {
            member,
            sequence,
            was_on_relay,
            refused_stamp_ms,
        })
    }

    /// Whether the recipient has confirmed a copy that may be shown as refused.
    pub(super) fn is_accepted_after_all(&self, sequence: u64) -> bool {
        sequence <= self.refused_through && self.confirmed.contains(&sequence)
    }
}

impl Outbox {
    pub(in crate::core) fn take_unconfirmed(&mut self) -> Vec<Unconfirmed> {
        std::mem::take(&mut self.unconfirmed)
    }

    /// Raises `SendFailed` once for a message of which this step has removed a kept copy.
    pub(in crate::core) fn raise_expiry(
        &mut self,
        message: MessageId,
        now_ms: u64,
        step: &mut Step,
    ) {
        let failure = SendFailure::Expired;
        let expiry = DeliveryIssue::SendFailed { message, failure };
        let is_same =
            |of: &Change| matches!(of, Change::IssueAdded { issue, .. } if *issue == expiry);
        if step.changes.iter().any(is_same) {
            return;
        }
        inbox::raise(expiry, now_ms, step);
        if let Some(&sequence) = self.sequences.get(&message) {
            self.mute_expiry(sequence, step);
        }
    }

    /// Shows the kept copies that are too old for the recipient's clock as failed. They stay in the
    /// outbox, because that clock may be the wrong one.
    pub(in crate::core) fn show_refused(
        &mut self,
        recipient: &NoisePublic,
        clock: &MemberClock,
        step: &mut Step,
    ) {
        let queue = self.queues.get_mut(recipient);
        let Some(queue) = queue.filter(|queue| queue.expects_answers) else {
            return;
        };
        let checked = Cursor {
            sync: queue.refused_through,
            ..Cursor::END
        };
        let mut refused = Vec::new();
        for sequence in queue.copies.between(checked, queue.kept) {
            match self.messages.get(&sequence).map(|of| (of.id, of.kind)) {
                Some((id, OutboxKind::Sync { sent_at_ms })) if clock.refuses(sent_at_ms) => {
                    refused.push(id);
                }
                // Later copies are older only if this device's clock was set back.
                _ if clock.is_ahead() => {}
                _ => break,
            }
            queue.refused_through = sequence;
        }
        let state = DeliveryState::Failed(SendFailure::Expired);
        for id in refused {
            self.note_delivery(recipient, id, state, step);
        }
    }

    /// Makes the next queries include one on each connected relay, even if it lists no copy.
    pub(in crate::core) fn probe_clock(&mut self, recipient: &NoisePublic) {
        if let Some(queue) = self.queues.get_mut(recipient) {
            queue.wants_query = true;
        }
    }
}
