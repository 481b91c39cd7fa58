//! Reports how far a message's copies are, without the history, which may no longer have it.

use std::collections::BTreeSet;

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::message_id::MessageId;

use super::queue::Queue;
use super::{Outbox, Queued};
use crate::core::group::message::{CopyOutcome, DeliveryState};
use crate::core::group::step::OutboxKind;

/// How many removed copies are remembered, for a caller that polls.
const REMEMBERED_MAX: usize = 4_096;

impl Outbox {
    /// Returns the recently removed and the queued copies of a message.
    pub(in crate::core) fn outcomes(&self, id: &MessageId) -> Vec<CopyOutcome> {
        let removed = self.outcomes.iter().filter(|(of, ..)| of == id);
        let queued = self.queues.values().filter_map(|queue| {
            let sequence = *self.sequences.get(id)?;
            queue.outcome(
                sequence,
                self.messages.get(&sequence)?,
                DeliveryState::Waiting,
            )
        });
        let removed = removed.map(|(_, outcome)| *outcome);
        removed.chain(queued).collect()
    }

    /// Remembers a copy that is about to be removed with `state`.
    pub(super) fn note_outcome(
        &mut self,
        recipient: &NoisePublic,
        sequence: u64,
        state: DeliveryState,
    ) {
        if let Some((queue, queued)) = self.queues.get(recipient).zip(self.messages.get(&sequence))
            && let Some(outcome) = queue.outcome(sequence, queued, state)
        {
            if self.outcomes.len() >= REMEMBERED_MAX {
                self.outcomes.pop_front();
            }
            self.outcomes.push_back((queued.id, outcome));
        }
    }

    /// Returns the `Sync` messages with a copy that no relay has, which ending the group withdraws.
    pub(in crate::core) fn unsent(&self) -> BTreeSet<u64> {
        let copies = self.queues.values().flat_map(|queue| {
            let first = queue.marked().sync.saturating_add(1);
            queue.copies.sync.range(first..).chain(&queue.copies.parked)
        });
        copies.copied().collect()
    }
}

impl Queue {
    /// Describes a `Sync` copy. It has `state`, except that a kept one is on a relay unless it fails.
    fn outcome(&self, sequence: u64, queued: &Queued, state: DeliveryState) -> Option<CopyOutcome> {
        let OutboxKind::Sync { sent_at_ms } = queued.kind else {
            return None;
        };
        let is_kept = !self.is_waiting(sequence) && !matches!(state, DeliveryState::Failed(_));
        self.copies.contains(sequence).then(|| CopyOutcome {
            recipient: self.recipient.signing,
            state: match is_kept {
                true => DeliveryState::OnRelay { at_ms: sent_at_ms },
                false => state,
            },
            is_confirmed: self.confirmed.contains(&sequence),
        })
    }
}
