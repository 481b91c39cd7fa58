//! Tells the outbox about the group's relays, and the shell about what the outbox needs from them.
//!
//! The rules are in `docs/wire/several-relays.md`.

use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::Device;
use crate::core::outbox::{Recipient, Relay, Stage, Support, Topology};
use crate::core::relay_list::{RelayRole, RelayRoute};
use crate::core::status::Phase;
use crate::core::step::PushId;

impl Device {
    /// Reports that a push wasn't answered because an earlier one of its batch wasn't stored.
    pub fn handle_push_skipped(&mut self, push: PushId) {
        self.outbox.handle_skipped(push);
    }

    /// Reports whether a relay takes ordered batches. Until then, it gets one copy at a time.
    pub fn handle_batch_support(&mut self, relay: NoisePublic, is_supported: bool) {
        self.outbox.set_batching(relay, is_supported);
    }

    /// Reports that the program is about to exit. From now on, unconfirmed copies and their queries
    /// go to all reachable relays at once. The shell then drains until its pushes are answered.
    pub fn handle_closing(&mut self, now_ms: u64) {
        self.is_closing = true;
        self.route_copies(now_ms);
    }

    /// Counts the copies that haven't reached a relay where their recipient can be expected.
    /// Those for an old member whose relay is dropped never will, and are left out. So are those
    /// for a member that another one calls removed.
    #[must_use]
    pub fn waiting_copies(&self) -> u64 {
        self.outbox
            .waiting_copies(|to| !self.is_reported_removed(to)) as u64
    }

    /// Whether so many copies are queued for `relay` that the shell should ask it about batches.
    #[must_use]
    pub fn has_backlog(&self, relay: NoisePublic) -> bool {
        self.outbox.has_backlog(relay)
    }

    /// Whether a member was heard on `relay` within about an hour, and hasn't fallen silent since.
    #[must_use]
    pub fn is_answering_on(&self, relay: NoisePublic) -> bool {
        self.outbox.is_heard_on(relay)
    }

    /// Returns the relay on which a member was last heard since this machine started.
    #[must_use]
    pub fn last_heard_on(&self, member: &SigningPublic) -> Option<NoisePublic> {
        self.outbox.heard_on(&self.member(member)?.keys.noise)
    }

    /// Whether some member answers on no active relay, so that even a home that was retired long
    /// ago should be listened on.
    #[must_use]
    pub fn wants_fallback(&self) -> bool {
        let routes = self.relay_routes().iter();
        let active = routes.filter(|route| {
            route.role == RelayRole::Active && self.is_connected_to(Some(route.key))
        });
        !self
            .outbox
            .is_everybody_heard_on(&Vec::from_iter(active.map(|route| route.key)))
    }

    /// Whether `relay` is owed a copy, may bring an answer, or is where a member is reached.
    #[must_use]
    pub fn needs_relay(&self, relay: NoisePublic) -> bool {
        self.outbox.needs(relay)
    }

    /// Moves the stored marks from the roster to the outbox, which owns them from then on.
    pub(super) fn restore_marks(&mut self) {
        if let Some(roster) = &mut self.roster {
            self.outbox.restore_marks(std::mem::take(&mut roster.marks));
        }
    }

    /// Records that an envelope by `author` has arrived through `relay`, if that is a member.
    pub(super) fn note_heard(&mut self, author: &SigningPublic, relay: NoisePublic, now_ms: u64) {
        if self.is_routing()
            && *author != self.keys.signing
            && let Some(member) = self.member(author)
        {
            self.outbox.note_heard(member.keys, relay, now_ms);
            self.update_retained(relay, now_ms);
        }
    }

    /// Clears the backoffs for a relay that is evidently reachable.
    pub(super) fn note_relay_up(&mut self, relay: NoisePublic) {
        self.outbox
            .clear_backoff_on(|key| key.is_none_or(|key| key == relay));
    }

    /// Directs the queues to their relays, and applies the marks and answers since the last call.
    pub(super) fn route_copies(&mut self, now_ms: u64) {
        if !self.is_routing() {
            return;
        }
        let members = self.view().map(|member| member.keys);
        let others = members.filter(|keys| keys.signing != self.keys.signing);
        let topology = Topology {
            relays: self.relays_for_outbox(),
            members: others
                .map(|keys| (keys.noise, self.recipient(keys, now_ms)))
                .collect(),
            stage: match self.phase {
                Phase::NotJoined | Phase::PendingJoin => Stage::Joining,
                Phase::Member if self.is_closing => Stage::Closing,
                Phase::Member => Stage::Running,
                Phase::Ending(_) => Stage::Ending,
            },
            last_sequence: self.last_sequence,
        };
        for (recipient, sequence) in self.outbox.copies_before_control() {
            if topology.members.contains_key(&recipient) && self.accompanies_removal(sequence) {
                self.outbox.treat_as_control(&recipient, sequence);
            }
        }
        self.outbox.route(topology, now_ms);
        self.outbox.apply_marks(now_ms, &mut self.step);
        if self.forward_removals(now_ms) {
            self.route_copies(now_ms);
        }
    }

    /// Returns the relays for a message that bypasses the outbox. A device that isn't a member may
    /// listen on any of them.
    pub(super) fn relays_for(&self, recipient: NoisePublic) -> Vec<Option<NoisePublic>> {
        if !self.is_routing() {
            return vec![None];
        }
        if self.view().any(|member| member.keys.noise == recipient) {
            return Vec::from_iter(self.outbox.primary_of(&recipient).map(Some));
        }
        let routes = self.relay_routes().iter();
        routes
            .filter(|route| {
                route.role != RelayRole::Dropped
                    && (route.is_home || self.is_connected_to(Some(route.key)))
            })
            .map(|route| Some(route.key))
            .collect()
    }

    /// Whether copies are directed to named relays and kept.
    pub(super) fn is_routing(&self) -> bool {
        self.uses_several_relays() && !self.relay_routes().is_empty()
    }

    fn relays_for_outbox(&self) -> Vec<Relay> {
        // A relay that was retired long ago is probably gone, and would be retried for ever.
        let is_gone = |route: &RelayRoute| {
            route.role == RelayRole::Fallback
                && self.has_lapsed(route.key)
                && !self.is_connected_to(Some(route.key))
        };
        let relay = |route: &RelayRoute| Relay {
            key: route.key,
            role: route.role,
            may_dial: route.address.is_some() && !is_gone(route),
            is_up: self.is_connected_to(Some(route.key)),
            is_home: route.is_home,
            counts: route.is_home || !route.is_own,
        };
        self.relay_routes().iter().map(relay).collect()
    }

    fn recipient(&self, keys: DeviceKeys, now_ms: u64) -> Recipient {
        let support = match self.follows_relays(&keys.signing, now_ms) {
            true if self.has_announced(&keys.signing) => Support::Announced,
            true => Support::Assumed,
            false => Support::Missing,
        };
        Recipient { keys, support }
    }
}
