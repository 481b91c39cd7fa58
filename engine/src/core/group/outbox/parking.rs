//! Sets aside the texts, files and actions for members that need an update.
//!
//! A *parked* copy is on no lane, so announcements and lists of relays overtake it, and the lanes'
//! cursors may pass it. When it returns, they are rewound.

use std::collections::BTreeSet;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Outbox;
use super::marks::Parked;
use super::queue::Queue;
use crate::core::group::step::{Lookup, Step};

impl Outbox {
    /// Parks the unsent copies for the `outdated` members, and returns all others to their lanes.
    pub(in crate::core) fn park(&mut self, outdated: &BTreeSet<NoisePublic>, lookup: &impl Lookup) {
        let must_wait = |sequence: u64| match self.bodies.get(&sequence) {
            Some(body) => is_content(body),
            None => {
                let body = lookup.outbox_body(sequence).ok().flatten();
                body.is_none_or(|body| is_content(&body))
            }
        };
        for (recipient, queue) in &mut self.queues {
            queue.is_outdated = outdated.contains(recipient);
            match queue.is_outdated {
                true => queue.park(must_wait),
                false => queue.unpark(),
            }
        }
    }

    /// Withdraws the parked copies of these messages.
    pub(in crate::core) fn withdraw_parked(&mut self, ids: &[MessageId], step: &mut Step) {
        let is_parked = |queue: &Queue, sequence| queue.copies.parked.contains(&sequence);
        self.withdraw(self.copies_of(ids, is_parked), step);
    }

    /// Whether the last step has found that the member needs an update.
    pub(in crate::core) fn is_outdated(&self, member: &SigningPublic) -> bool {
        let mut queues = self.queues.values();
        queues.any(|queue| queue.is_outdated && queue.recipient.signing == *member)
    }
}

impl Queue {
    fn park(&mut self, must_wait: impl Fn(u64) -> bool) {
        let unsent = self
            .copies
            .sync
            .range(self.marked().sync.saturating_add(1)..);
        let unsent = unsent.copied().filter(|of| !self.is_pushing(*of));
        for sequence in Vec::from_iter(unsent.filter(|of| must_wait(*of))) {
            self.copies.sync.remove(&sequence);
            self.copies.parked.insert(sequence);
        }
    }

    fn unpark(&mut self) {
        let Some(&first) = self.copies.parked.first() else {
            return;
        };
        self.copies.sync.append(&mut self.copies.parked);
        let lanes = self.lanes.values_mut();
        let cursors = lanes.flat_map(|lane| [&mut lane.stored, &mut lane.outdated]);
        for cursor in cursors.chain([&mut self.kept]) {
            self.copies.rewind(cursor, first);
        }
        self.refused_through = self.refused_through.min(first.saturating_sub(1));
    }

    pub(super) fn describe_parked(&self) -> Option<Parked> {
        let (&first, &last) = self.copies.parked.first().zip(self.copies.parked.last())?;
        // A statement that accompanies a removal is among the control messages until a restart.
        let others = [&self.copies.sync, &self.copies.control].map(|of| of.range(first..=last));
        let except = others.into_iter().flatten().copied().collect();
        Some(Parked {
            first,
            last,
            except,
        })
    }

    pub(super) fn restore_parked(&mut self, stored: &Parked) {
        let is_parked = |of: &u64| *of <= stored.last && !stored.except.contains(of);
        let parked = self.copies.sync.extract_if(stored.first.., is_parked);
        self.copies.parked = parked.collect();
    }
}

/// Whether a body belongs to the conversation, as opposed to describing a device or the group.
fn is_content(body: &[u8]) -> bool {
    !matches!(
        Body::decode(body).kind,
        BodyKind::Control(_) | BodyKind::GroupName { .. }
    )
}
