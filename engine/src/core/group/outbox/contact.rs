//! Keeps each recipient's [`Contact`] in step with its copies.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};

use super::Outbox;
use super::marks::Cursor;
use super::queue::Queue;
use crate::core::group::contact::{Contact, Observation};
use crate::core::group::step::{Change, Step};

impl Outbox {
    pub(in crate::core) fn contact(&self, member: &NoisePublic) -> Contact {
        self.queues
            .get(member)
            .map(|queue| queue.contact)
            .unwrap_or_default()
    }

    /// Records that the member was running at `at_ms`.
    pub(in crate::core) fn note_active(&mut self, member: &NoisePublic, at_ms: u64) {
        if let Some(queue) = self.queues.get_mut(member) {
            queue.contact.note_active(at_ms);
            queue.active_ms = Some(at_ms);
        }
    }

    pub(in crate::core) fn dismiss_issue(&mut self, member: &NoisePublic, has_clock_issue: bool) {
        if let Some(queue) = self.queues.get_mut(member) {
            queue.contact.dismiss(has_clock_issue);
        }
    }

    /// Judges who has failed to answer. A dismissed difference between the clocks is forgotten once
    /// it has ended.
    pub(in crate::core) fn check_contacts(
        &mut self,
        has_read_own_inbox: bool,
        clock_differs: impl Fn(&DeviceKeys) -> bool,
        now_ms: u64,
    ) {
        for queue in self.queues.values_mut() {
            let is_full = queue.is_inbox_full();
            let seen = Observation {
                expects_answers: queue.expects_answers && !queue.is_outdated,
                has_unconfirmed: queue.copies.first(Cursor::START, queue.marked()).is_some(),
                is_inbox_full: (is_full || !queue.has_waiting()).then_some(is_full),
                has_read_own_inbox,
            };
            queue.contact.check(seen, now_ms);
            queue.contact.is_clock_dismissed &= clock_differs(&queue.recipient);
        }
    }

    /// Counts the waiting copies of the [stalled](Queue::is_stalled) queues.
    pub(in crate::core) fn stalled_copies(&self, counts: impl Fn(&DeviceKeys) -> bool) -> usize {
        self.waiting_copies(|to| {
            counts(to) && self.queues.get(&to.noise).is_some_and(Queue::is_stalled)
        })
    }

    /// A new confirmation can't be a replay, so it counts whatever the member's clock shows.
    pub(super) fn note_confirmations(&mut self, recipient: &NoisePublic, now_ms: u64) {
        if let Some(queue) = self.queues.get_mut(recipient)
            && !queue.confirmed.is_empty()
        {
            queue.contact.note_active(now_ms);
        }
    }

    /// Attributes the issue of an expired copy to its recipient. A message has only one such issue,
    /// which stays separate if a member that does answer misses the message too.
    pub(super) fn attribute_expiry(&self, recipient: &NoisePublic, sequence: u64, step: &mut Step) {
        let mut others = self
            .queues
            .values()
            .filter(|queue| queue.is_waiting(sequence));
        if let Some(queue) = self.queues.get(recipient)
            && queue.explains_expiry()
            && others.all(Queue::explains_expiry)
        {
            step.changes.push(Change::ExpiryAttributed(
                queue.recipient.signing.member_id(),
            ));
        }
    }
}

impl Queue {
    fn explains_expiry(&self) -> bool {
        self.is_outdated || self.contact.explains_expiry()
    }

    /// Whether copies wait, and a relay that counts has refused the last for lack of room in the inbox.
    pub(super) fn is_inbox_full(&self) -> bool {
        let mut lanes = self.lanes.values();
        let is_refused =
            lanes.any(|lane| lane.counts && lane.rejection == Some(Rejection::InboxFull));
        is_refused && self.has_waiting()
    }

    /// Whether the inbox is full, and no earlier manifest waits. That one might be a removal.
    pub(super) fn lacks_room_for_leave(&self) -> bool {
        let control = Cursor {
            sync: 0,
            ..Cursor::END
        };
        self.is_inbox_full() && self.copies.between(self.kept, control).count() <= 1
    }

    /// Whether the recipient's inbox is full, and nothing suggests that it will be read soon.
    fn is_stalled(&self) -> bool {
        self.contact.unheard_since_ms().is_some() && self.is_inbox_full()
    }
}
