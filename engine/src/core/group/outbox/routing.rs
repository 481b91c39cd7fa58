//! Decides which relays get each recipient's copies. The rules are in
//! `docs/wire/several-relays.md`.

use std::collections::BTreeMap;

use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

use super::Outbox;
use super::marks::{Cursor, SoleRelay, relay_key};
use super::queue::{Lane, Queue, Timeout};
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::timing;

/// What the device knows about its relays and members in one step.
pub(in crate::core) struct Topology {
    /// The relays, in order of preference.
    pub(in crate::core) relays: Vec<Relay>,
    pub(in crate::core) members: BTreeMap<NoisePublic, Recipient>,
    pub(in crate::core) stage: Stage,
    pub(in crate::core) last_sequence: u64,
}

pub(in crate::core) struct Relay {
    pub(in crate::core) key: NoisePublic,
    pub(in crate::core) role: RelayRole,
    /// Whether copies may be pushed to the relay even without a Receive Session.
    pub(in crate::core) may_dial: bool,
    pub(in crate::core) is_up: bool,
    pub(in crate::core) is_home: bool,
    /// Whether reaching the relay says something about reaching others. This device's own relay is
    /// always up, so it counts only as home or for a recipient that is heard there.
    pub(in crate::core) counts: bool,
}

pub(in crate::core) struct Recipient {
    pub(in crate::core) keys: DeviceKeys,
    /// Whether it is known to listen on all relays and to answer queries.
    pub(in crate::core) is_current: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::core) enum Stage {
    /// The device has no group, so it sends only a join request.
    Joining,
    Running,
    /// The program is about to exit.
    Closing,
    /// The group is about to be wiped.
    Ending,
}

impl Topology {
    fn relay(&self, key: NoisePublic) -> Option<&Relay> {
        self.relays.iter().find(|relay| relay.key == key)
    }

    fn home(&self) -> Option<NoisePublic> {
        self.relays
            .iter()
            .find(|relay| relay.is_home)
            .map(|relay| relay.key)
    }

    /// Whether the group has no active relay but this device's own.
    fn has_only_own_relay(&self) -> bool {
        let mut relays = self.relays.iter();
        !relays.any(|relay| relay.role == RelayRole::Active && relay.counts)
    }

    fn preferred(&self) -> Option<NoisePublic> {
        self.relays.first().map(|relay| relay.key)
    }
}

impl Relay {
    /// Returns the first of the `relays` that are up and count, else of those that are up, else of
    /// all that may be dialled.
    pub(in crate::core) fn best(relays: &[Self]) -> Option<&Self> {
        let usable = relays
            .iter()
            .filter(|relay| relay.role != RelayRole::Dropped && relay.may_dial);
        usable.min_by_key(|relay| (!relay.is_up, !relay.counts))
    }
}

impl Outbox {
    /// Directs every queue to its relays. A queue pushes nothing before that.
    pub(in crate::core) fn route(&mut self, topology: Topology, now_ms: u64) {
        for member in topology.members.values() {
            self.queue_for(member.keys);
        }
        for queue in self.queues.values_mut() {
            queue.update_lanes(&topology, now_ms);
            match &self.topology {
                Some(last) => queue.follow_changes(last, &topology),
                // A queue has no marks at start-up only if its earlier copies weren't kept.
                None if queue.saved.is_none() => queue.sole = Some(SoleRelay::default()),
                None => {}
            }
            queue.route(&topology, now_ms);
        }
        self.topology = Some(topology);
    }

    /// Records that a member's envelope has arrived through `relay`.
    pub(in crate::core) fn note_heard(
        &mut self,
        member: DeviceKeys,
        relay: NoisePublic,
        now_ms: u64,
    ) {
        let queue = self
            .queues
            .entry(member.noise)
            .or_insert_with(|| Queue::new(member));
        let topology = self.topology.as_ref();
        // Copies that were spread arrive through several relays at once. The preferred one wins.
        let rank = |key| topology?.relays.iter().position(|relay| relay.key == key);
        let stays = queue.heard_on.is_some_and(|last| {
            let heard_ms = queue.lanes.get(&last).and_then(|lane| lane.heard_ms);
            rank(last) < rank(relay)
                && heard_ms.is_some_and(|at_ms| at_ms.abs_diff(now_ms) <= timing::HEARD_TOGETHER_MS)
        });
        if !stays {
            queue.heard_on = Some(relay);
        }
        let lane = queue.lanes.entry(relay).or_default();
        lane.heard_ms = Some(now_ms);
        let recipient = topology.and_then(|known| known.members.get(&member.noise));
        if recipient.is_some_and(|member| member.is_current) {
            lane.queries.unanswered = lane.queries.unanswered.min(1);
        }
    }
}

impl Queue {
    /// Gives the queue one lane for each relay, and forgets what no longer applies to them.
    fn update_lanes(&mut self, topology: &Topology, now_ms: u64) {
        self.lanes.retain(|key, lane| {
            (lane.reach, lane.is_up, lane.is_final) = (Cursor::START, false, false);
            topology.relay(*key).is_some() || !lane.pushing.is_empty()
        });
        for relay in &topology.relays {
            let lane = self.lanes.entry(relay.key).or_default();
            lane.is_up = relay.is_up && relay.role != RelayRole::Dropped;
            lane.heard_ms
                .take_if(|at_ms| at_ms.abs_diff(now_ms) > timing::HEARD_LATELY_MS);
            if !lane.pushing.is_empty() {
                lane.stall.run(now_ms);
            }
            lane.refused
                .take_if(|(sequence, _)| !self.copies.contains(*sequence));
            if self.copies.first(lane.stored, Cursor::END).is_none() {
                lane.clear_backoff();
                lane.rejection = None;
            }
        }
    }

    fn follow_changes(&mut self, last: &Topology, next: &Topology) {
        if last.preferred() != next.preferred() || last.home() != next.home() {
            self.heard_on = None;
        }
        // A manifest that is queued in the step in which a relay is dropped is what dropped it.
        let newest = self.copies.control.last();
        let Some(removal) = newest.filter(|sequence| **sequence > last.last_sequence) else {
            return;
        };
        let is_dropped = |relay: &Relay| relay.role == RelayRole::Dropped;
        for relay in last.relays.iter().filter(|relay| !is_dropped(relay)) {
            if next.relay(relay.key).is_some_and(is_dropped) {
                self.lanes.entry(relay.key).or_default().removal = *removal;
            }
        }
    }

    fn route(&mut self, topology: &Topology, now_ms: u64) {
        let member = topology.members.get(&self.recipient.noise);
        self.expects_answers = member.is_some();
        self.check_silence(now_ms);
        let sole = self.update_sole(topology, now_ms);
        let heard = self.heard_on.and_then(|key| topology.relay(key));
        let heard = heard.filter(|relay| relay.is_up && relay.role != RelayRole::Dropped);
        let best = Relay::best(&topology.relays);
        let primary = sole.or(heard).or(best);
        self.primary = primary
            .filter(|relay| relay.role != RelayRole::Dropped)
            .map(|relay| relay.key);
        // Using the active relays beside a retired one lets the recipient be heard there.
        let spreads = !member.is_some_and(|member| member.is_current)
            || topology.stage != Stage::Running
            || self.is_held_up()
            || primary.is_none_or(|relay| !relay.is_up || relay.role != RelayRole::Active);
        let is_offline = best.is_none_or(|relay| !relay.is_up || !relay.counts);
        let dials_all = topology.stage == Stage::Ending || (is_offline && self.has_waiting());
        // A recipient that gets no query is never heard, so its copies would wait for ever.
        let is_queried = self.expects_answers && topology.stage != Stage::Ending;
        let own_relay_counts = !is_queried && topology.has_only_own_relay();
        for relay in &topology.relays {
            let is_primary = primary.is_some_and(|primary| primary.key == relay.key);
            let is_reachable =
                relay.is_up || (relay.may_dial && (dials_all || relay.role == RelayRole::Fallback));
            let is_used = match sole {
                Some(_) => is_primary,
                None => is_reachable && (is_primary || spreads),
            };
            let lane = self.lanes.entry(relay.key).or_default();
            lane.reach = match relay.role {
                RelayRole::Dropped if sole.is_none() => Cursor {
                    control: lane.removal,
                    sync: 0,
                },
                _ if is_used => Cursor::END,
                _ => Cursor::START,
            };
            lane.is_final = is_primary && topology.stage == Stage::Joining;
            lane.counts = match sole {
                Some(_) => is_primary,
                // The removed device may discard its removal, so another relay must have it.
                None if relay.role == RelayRole::Dropped => topology.has_only_own_relay(),
                None => relay.counts || own_relay_counts || lane.heard_ms.is_some(),
            };
        }
    }

    /// Whether the primary relay has failed, or has brought no confirmation in time.
    fn is_held_up(&self) -> bool {
        let has_failed = |lane: &Lane| lane.failures > 0 || lane.refused.is_some();
        self.silence == Timeout::Expired || self.lane(self.primary).is_none_or(has_failed)
    }

    /// Notices when the recipient falls silent, and then forgets where it was heard before.
    fn check_silence(&mut self, now_ms: u64) {
        if self.silence.due_ms().is_none() {
            return;
        }
        self.silence.run(now_ms);
        if self.silence == Timeout::Expired {
            for lane in self.lanes.values_mut() {
                lane.heard_ms
                    .take_if(|at_ms| at_ms.abs_diff(now_ms) >= timing::SPREAD_AFTER_MS);
            }
        }
    }

    /// Updates and returns the one relay that the queue is confined to, if it is.
    fn update_sole<'a>(&mut self, topology: &'a Topology, now_ms: u64) -> Option<&'a Relay> {
        let relay_of = |sole: &SoleRelay| {
            let named = relay_key(&sole.relay).and_then(|key| topology.relay(key));
            named.or_else(|| topology.relay(topology.home()?))
        };
        self.sole.take_if(|sole| {
            let since_ms = *sole.kept_since_ms.get_or_insert(now_ms);
            !self.expects_answers
                || now_ms.saturating_sub(since_ms) >= RELAY_LIFE_MS_MAX
                || relay_of(sole).is_none_or(|relay| relay.role != RelayRole::Active)
        });
        relay_of(self.sole.as_ref()?)
    }
}
