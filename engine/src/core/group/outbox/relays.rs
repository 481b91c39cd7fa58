//! Reports what the queues need from each relay, and what they have learnt about it.

use sealpost_protocol::key::{DeviceKeys, NoisePublic};

use super::Outbox;
use super::marks::Cursor;
use super::queue::{Lane, Queue, Timeout};
use crate::core::timing;

impl Outbox {
    /// Whether a lane has so many copies for the relay that a batch would pay off.
    pub(in crate::core) fn has_backlog(&self, relay: NoisePublic) -> bool {
        self.lanes_on(relay).any(|(queue, lane)| {
            queue
                .copies
                .between(lane.stored, lane.reach)
                .nth(timing::BACKLOG_COPIES_MIN - 1)
                .is_some()
        })
    }

    pub(in crate::core) fn is_heard_on(&self, relay: NoisePublic) -> bool {
        self.lanes_on(relay)
            .any(|(_, lane)| lane.heard_ms.is_some())
    }

    /// The members that have been heard on `relay` since `since_ms`.
    pub(in crate::core) fn heard_since(
        &self,
        relay: NoisePublic,
        since_ms: u64,
    ) -> impl Iterator<Item = DeviceKeys> {
        self.lanes_on(relay)
            .filter(move |(_, lane)| lane.heard_ms >= Some(since_ms))
            .map(|(queue, _)| queue.recipient)
    }

    /// Whether there are such relays, and each member is heard on one of them.
    pub(in crate::core) fn is_everybody_heard_on(&self, relays: &[NoisePublic]) -> bool {
        let is_heard = |queue: &Queue| {
            let mut lanes = relays.iter().filter_map(|relay| queue.lanes.get(relay));
            lanes.any(|lane| lane.heard_ms.is_some())
        };
        !relays.is_empty()
            && self
                .queues
                .values()
                .filter(|queue| queue.expects_answers)
                .all(is_heard)
    }

    /// Whether the relay is owed a copy, may bring an answer, or is where a member is reached.
    pub(in crate::core) fn needs(&self, relay: NoisePublic) -> bool {
        self.lanes_on(relay).any(|(queue, lane)| {
            let awaits_answer = queue.expects_answers && !queue.copies.is_empty();
            let is_in_use = awaits_answer || queue.primary == Some(relay);
            lane.next(&queue.copies, 0, false).is_some() || (lane.reach == Cursor::END && is_in_use)
        })
    }

    /// Whether a relay that responds still lacks copies that it should get. A connected relay has
    /// [`timing::ENDING_ATTEMPTS_MAX`] tries, and any other has one.
    pub(in crate::core) fn is_spreading(&self, holds_sync: impl Fn(&DeviceKeys) -> bool) -> bool {
        self.lanes().any(|(queue, relay, lane)| {
            let attempts = if lane.is_up {
                timing::ENDING_ATTEMPTS_MAX
            } else {
                1
            };
            lane.failures < attempts
                && lane.stall != Timeout::Expired
                && !self.refused_version_until_ms.contains_key(&relay)
                && lane
                    .next(&queue.copies, 0, holds_sync(&queue.recipient))
                    .is_some()
        })
    }

    fn lanes_on(&self, relay: NoisePublic) -> impl Iterator<Item = (&Queue, &Lane)> {
        self.queues
            .values()
            .filter_map(move |queue| Some((queue, queue.lanes.get(&relay)?)))
    }
}
