//! Exchanges the queries and answers that confirm kept copies.
//!
//! The rules are in `docs/wire/several-relays.md`.

use rand_core::CryptoRng;
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::copy_control;
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic};
use sealpost_protocol::repair::{RepairFields, Request};

use super::Device;
use crate::core::group::outbox::holds::Holds;
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::group::step::Lookup;
use crate::core::timing::HELD_ANSWERS_MAX;

/// An answer that waits for the drain, or until this device may send to the member.
pub(super) struct OwedAnswer {
    relay: NoisePublic,
    message: CopyControl,
    request: Option<Request>,
}

/// A query or an answer, with its destination and the repair fields that it carries.
pub(super) struct Outgoing {
    to: DeviceKeys,
    relay: NoisePublic,
    message: CopyControl,
    fields: RepairFields,
}

impl Outgoing {
    /// A query that lists no copies, and only carries `fields`.
    pub(super) const fn empty_query(
        to: DeviceKeys,
        relay: NoisePublic,
        fields: RepairFields,
    ) -> Self {
        Self {
            to,
            relay,
            message: CopyControl::Query(Vec::new(), None),
            fields,
        }
    }
}

impl Device {
    /// Handles a member's query or answer that has arrived through `relay`.
    pub(super) fn receive_copy_control(
        &mut self,
        from: &DeviceKeys,
        relay: NoisePublic,
        message: CopyControl,
        request: Option<Request>,
        lookup: &impl Lookup,
    ) {
        let (cx, member) = (&mut self.cx, &from.signing);
        match message {
            CopyControl::Query(sequences, status) => {
                let owed = self.owed_answers.entry(*member).or_default();
                // A query that goes unanswered is repeated.
                if owed.len() < HELD_ANSWERS_MAX
                    && let Ok((handled, missing)) = cx.inbox.partition(member, sequences, lookup)
                {
                    if let Some(status) = status {
                        self.exchanges
                            .handle_query(cx, member, status, !missing.is_empty());
                    }
                    owed.push(OwedAnswer {
                        relay,
                        message: CopyControl::Answer { handled, missing },
                        request,
                    });
                }
            }
            // The answer to an empty query says nothing about the copies.
            CopyControl::Answer { handled, missing } if handled.len() + missing.len() > 0 => {
                cx.outbox
                    .handle_answer(&from.noise, relay, &handled, &missing);
            }
            _ => {}
        }
    }

    pub(super) fn push_answers(&mut self, holds: &Holds, now_ms: u64, rng: &mut impl CryptoRng) {
        for (member, answers) in std::mem::take(&mut self.owed_answers) {
            let to = self.cx.members.get(&member).map(|member| member.keys);
            let Some(to) = to.filter(|_| !answers.is_empty()) else {
                continue;
            };
            if holds.holds_sync(&to) {
                self.owed_answers.insert(member, answers);
                continue;
            }
            self.exchanges.handle_answered(&member);
            for answer in answers {
                let route = self.relay_route(answer.relay);
                if route.is_none_or(|route| route.role == RelayRole::Dropped) {
                    continue;
                }
                let is_allowed = |_: &_| self.comparisons.take_repair(&member, now_ms);
                let request = answer.request.filter(is_allowed);
                let outgoing = Outgoing {
                    to,
                    relay: answer.relay,
                    message: answer.message,
                    fields: self
                        .shared_state()
                        .fields_for_answer(&member, request, now_ms),
                };
                self.push_copy_control(outgoing, now_ms, rng);
            }
        }
    }

    pub(super) fn push_queries(&mut self, holds: &Holds, now_ms: u64, rng: &mut impl CryptoRng) {
        let released = holds.released().iter().map(|to| to.noise).collect();
        for query in self.cx.outbox.take_queries(&released, now_ms) {
            let member = &query.recipient.signing;
            // The third query follows 25 s of silence, and the eighth most of a night.
            let attempt = query.attempt.filter(|attempt| matches!(attempt, 3 | 8..));
            let outgoing = Outgoing {
                to: query.recipient,
                relay: query.relay,
                message: CopyControl::Query(query.sequences, self.exchanges.status(member)),
                fields: self
                    .shared_state()
                    .fields_for_query(member, attempt, now_ms),
            };
            self.push_copy_control(outgoing, now_ms, rng);
        }
    }

    /// Pushes an empty query to each member on each of `relays`, and returns their number.
    pub(crate) fn handle_roll_call(
        &mut self,
        now_ms: u64,
        relays: &[NoisePublic],
        rng: &mut impl CryptoRng,
    ) -> usize {
        let holds = self.holds();
        for relay in relays {
            for to in holds.released() {
                let query = Outgoing::empty_query(*to, *relay, RepairFields::default());
                self.push_copy_control(query, now_ms, rng);
            }
        }
        relays.len() * holds.released().len()
    }

    /// Returns the members that have been heard on `relay` since `since_ms`.
    pub(crate) fn heard_since(&self, relay: NoisePublic, since_ms: u64) -> Vec<MemberId> {
        let members = self.cx.outbox.heard_since(relay, since_ms);
        members.map(|keys| keys.signing.member_id()).collect()
    }

    pub(crate) fn relays_being_read(&self) -> Vec<NoisePublic> {
        let mut relays = Vec::from_iter(self.relay_routes().iter().map(|route| route.key));
        relays.retain(|relay| self.is_connected_to(*relay) && self.listens_on(*relay));
        relays
    }

    /// Pushes a query or an answer, with what this device has seen and stored of its recipient.
    pub(super) fn push_copy_control(
        &mut self,
        outgoing: Outgoing,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let (to, message) = (outgoing.to, ControlMessage::Copies(outgoing.message));
        let mut body = outgoing.fields.add_to(message.encode(rng));
        copy_control::add_highest_sequence(&mut body, self.peers.highest_sequence(&to.signing));
        if let Some(holdings) = self.peers.holdings_for(&self.cx, &to.signing) {
            holdings.add_to(&mut body);
        }
        self.cx
            .push_untracked(outgoing.relay, to.noise, &body, now_ms, rng);
    }
}
