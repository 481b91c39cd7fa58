//! Tells the outbox about the group's relays, and learns where the members are heard.
//!
//! The rules are in `docs/wire/several-relays.md`.

use rand_core::CryptoRng;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::Relays;
use super::relay_list::{ListedState, RelayRole, RelayRoute};
use crate::core::group::context::Context;
use crate::core::group::outbox::{Recipient, Relay, Stage, Topology};
use crate::core::group::step::OutboxKind;
use crate::core::status::Phase;

impl Relays {
    /// Whether some member answers on no active relay.
    pub(crate) fn wants_fallback(&self, cx: &Context) -> bool {
        let is_up = |route: &&RelayRoute| cx.inbox.is_connected_to(route.key);
        let active = self.routes.iter().filter(|of| of.role == RelayRole::Active);
        let active = Vec::from_iter(active.filter(is_up).map(|route| route.key));
        !cx.outbox.is_everybody_heard_on(&active)
    }

    /// Records that an envelope by `author` has arrived through `relay`, if that is another member.
    /// The relay is then retained. Those whose time is over are released, once the active relays
    /// have shown that they reach everybody.
    pub(crate) fn note_heard(
        &mut self,
        cx: &mut Context,
        author: &SigningPublic,
        relay: NoisePublic,
        now_ms: u64,
    ) {
        let Some(member) = cx.members.get(author).filter(|_| *author != cx.own_key()) else {
            return;
        };
        cx.outbox.note_heard(member.keys, relay, now_ms);
        if self.home() != Some(relay) && self.list.can_retain(relay, now_ms) {
            self.change(cx, now_ms, |list| list.set_retained(relay, true));
        }
        while let Some(overdue) = self.list.overdue_relay(now_ms)
            && !self.wants_fallback(cx)
        {
            self.change(cx, now_ms, |list| list.set_retained(overdue, false));
        }
    }

    /// Directs the queues to their relays, and applies the marks and answers since the last call.
    pub(crate) fn route_copies(&mut self, cx: &mut Context, is_closing: bool, now_ms: u64) {
        // Without any relay, the copies and their marks stay as they are.
        if self.routes.is_empty() {
            return;
        }
        let recipient = |keys: DeviceKeys| {
            let is_current = cx.members.is_current(&keys.signing);
            (keys.noise, Recipient { keys, is_current })
        };
        let topology = Topology {
            relays: Vec::from_iter(self.routes.iter().map(|of| self.outbox_relay(cx, of))),
            members: cx.members.other_keys().into_iter().map(recipient).collect(),
            stage: match cx.phase() {
                Phase::NotJoined | Phase::PendingJoin => Stage::Joining,
                Phase::Member if is_closing => Stage::Closing,
                Phase::Member => Stage::Running,
                Phase::Ending(_) => Stage::Ending,
            },
            last_sequence: cx.identity.last_sequence(),
        };
        for (recipient, sequence) in cx.outbox.copies_before_control() {
            if topology.members.contains_key(&recipient) && self.accompanies_removal(sequence) {
                cx.outbox.treat_as_control(&recipient, sequence);
            }
        }
        cx.outbox.route(topology, now_ms);
        cx.outbox.apply_marks(now_ms, &mut cx.step);
        if self.forward_removals(cx, now_ms) {
            self.route_copies(cx, is_closing, now_ms);
        }
    }

    /// Pushes a `Sync` once, without the outbox, to where `recipient` can be expected. A device
    /// that isn't a member may listen on any relay.
    pub(crate) fn push_untracked(
        &self,
        cx: &mut Context,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let is_usable = |route: &&RelayRoute| {
            route.role != RelayRole::Dropped
                && (route.is_home || cx.inbox.is_connected_to(route.key))
        };
        let relays = if cx.members.all().any(|of| of.keys.noise == recipient) {
            Vec::from_iter(cx.outbox.primary_of(&recipient))
        } else {
            Vec::from_iter(self.routes.iter().filter(is_usable).map(|of| of.key))
        };
        for relay in relays {
            cx.push_untracked(relay, recipient, body, now_ms, rng);
        }
    }

    fn outbox_relay(&self, cx: &Context, route: &RelayRoute) -> Relay {
        let is_up = cx.inbox.is_connected_to(route.key);
        // A relay that was retired long ago is probably gone, and would be retried for ever.
        let is_gone = route.role == RelayRole::Fallback && self.has_lapsed(route.key) && !is_up;
        Relay {
            key: route.key,
            role: route.role,
            may_dial: route.address.is_some() && !is_gone,
            is_up,
            is_home: route.is_home,
            counts: route.is_home || !route.is_own,
        }
    }

    /// Whether the outbox message `sequence` is a statement that belongs to a removal. It goes
    /// wherever the removal goes, and ahead of it.
    fn accompanies_removal(&self, sequence: u64) -> bool {
        let mut records = self.list.members.values();
        records.any(|record| record.removal_sequence == Some(sequence))
    }

    /// Queues the removals that this step has learned of, and returns whether there were any. Where
    /// all relays are hosted, a removal may be stored only on computers that are off, while the
    /// members that are on go on writing to the removed device.
    ///
    /// Call it after the outbox has seen the new routes. It would otherwise take these manifests
    /// for this device's own removals, and push them to the dropped relays.
    fn forward_removals(&mut self, cx: &mut Context, now_ms: u64) -> bool {
        let removed = std::mem::take(&mut self.newly_removed);
        let is_needed = !removed.is_empty() && cx.is_member() && self.depends_on_hosts();
        let Some(membership) = cx.members.membership().filter(|_| is_needed) else {
            return false;
        };
        let members = cx.members.other_keys();
        for manifest in membership.removals_to_forward(&removed) {
            let mut recipients = members.clone();
            recipients.retain(|to| to.signing != *manifest.issuer() && manifest.lists(&to.signing));
            let body = manifest.encode();
            cx.send_as(OutboxKind::GroupManifest, None, body, &recipients, now_ms);
        }
        true
    }

    /// Whether several hosts serve the group, and no server does. A server has the removal anyway,
    /// and a forwarded one could overtake the statement with which the remover keeps that server.
    fn depends_on_hosts(&self) -> bool {
        let relays = self.selected.iter();
        let mut active = relays.filter(|relay| relay.state <= ListedState::Active);
        active.clone().count() > 1 && active.all(|relay| relay.is_owned)
    }
}
