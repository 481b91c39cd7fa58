//! Exchanges the queries and answers that confirm kept copies.
//!
//! The rules are in `docs/wire/several-relays.md`.

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::internal::repair::{RepairFields, Request};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::prekeys::Exchange;
use crate::core::relay_list::RelayRole;
use crate::core::step::{Lookup, LookupError};
use crate::core::timing::HELD_ANSWERS_MAX;

/// An answer that waits for the drain, or until this device may send to the member.
pub(super) struct OwedAnswer {
    relay: NoisePublic,
    message: CopyControl,
    request: Option<Request>,
}

impl Device {
    /// Handles a query or an answer that has arrived through `relay`. If its sender isn't a member,
    /// it is dropped without a delivery issue, because no message is lost.
    pub(super) fn receive_copy_control(
        &mut self,
        from: &SigningPublic,
        relay: NoisePublic,
        message: CopyControl,
        request: Option<Request>,
        lookup: &impl Lookup,
    ) {
        let Some(member) = self.member(from).filter(|_| self.uses_several_relays()) else {
            return;
        };
        match message {
            CopyControl::Query(sequences, status) => {
                // A query that goes unanswered is repeated.
                if self.owed_answers.get(from).map_or(0, Vec::len) < HELD_ANSWERS_MAX
                    && let Ok(message) = self.answer(from, sequences, lookup)
                {
                    if let (Some(status), CopyControl::Answer { missing, .. }) = (status, &message)
                    {
                        self.react_to(from, |exchange, activity| {
                            exchange.handle_query(status, !missing.is_empty(), activity)
                        });
                    }
                    self.owed_answers
                        .entry(*from)
                        .or_default()
                        .push(OwedAnswer {
                            relay,
                            message,
                            request,
                        });
                }
            }
            // The answer to an empty query says nothing about the copies.
            CopyControl::Answer { handled, missing } if handled.len() + missing.len() > 0 => {
                self.outbox
                    .handle_answer(&member.keys.noise, relay, &handled, &missing);
            }
            _ => {}
        }
    }

    /// Pushes the answers and queries that are due.
    pub(super) fn push_copy_controls(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        if !self.uses_several_relays() {
            return;
        }
        for (member, answers) in std::mem::take(&mut self.owed_answers) {
            let Some(to) = self.member(&member).map(|member| member.keys) else {
                continue;
            };
            if self.holds_sync(&to) {
                self.owed_answers.insert(member, answers);
                continue;
            }
            self.change_exchange(&member, |_, activity| activity.opened_ms = None);
            for OwedAnswer {
                relay,
                message,
                request,
            } in answers
            {
                if self
                    .relay_route(relay)
                    .is_some_and(|route| route.role != RelayRole::Dropped)
                {
                    let fields = self.fields_for_answer(&member, request, now_ms);
                    let mut body = fields.add_to(ControlMessage::Copies(message).encode(rng));
                    self.add_highest_sequence(&member, &mut body);
                    self.push_untracked_on(Some(relay), to.noise, &body, now_ms, rng);
                }
            }
        }
        let members = self.view().map(|member| member.keys);
        let reachable = members
            .filter(|to| !self.holds_sync(to))
            .map(|to| to.noise)
            .collect();
        for query in self.outbox.take_queries(&reachable, now_ms) {
            let status = self
                .exchange(&query.recipient.signing)
                .map(Exchange::status);
            let body =
                ControlMessage::Copies(CopyControl::Query(query.sequences, status)).encode(rng);
            // The third query follows 25 s of silence, and the eighth most of a night.
            let attempt = query.attempt.filter(|attempt| matches!(attempt, 3 | 8..));
            let fields = self.fields_for_query(&query.recipient.signing, attempt, now_ms);
            let mut body = fields.add_to(body);
            self.add_highest_sequence(&query.recipient.signing, &mut body);
            self.push_untracked_on(query.relay, query.recipient.noise, &body, now_ms, rng);
        }
    }

    /// Pushes a query that lists no copies, and only carries `fields`.
    pub(super) fn push_empty_query(
        &mut self,
        to: &DeviceKeys,
        relay: NoisePublic,
        fields: &RepairFields,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let query = ControlMessage::Copies(CopyControl::Query(Vec::new(), None));
        let mut body = fields.add_to(query.encode(rng));
        self.add_highest_sequence(&to.signing, &mut body);
        self.push_untracked_on(Some(relay), to.noise, &body, now_ms, rng);
    }

    fn answer(
        &self,
        author: &SigningPublic,
        sequences: Vec<u64>,
        lookup: &impl Lookup,
    ) -> Result<CopyControl, LookupError> {
        let (mut handled, mut missing) = (Vec::new(), Vec::new());
        for sequence in sequences {
            match self
                .inbox
                .has_arrived(&MessageId::derive(author, sequence), lookup)?
            {
                true => handled.push(sequence),
                false => missing.push(sequence),
            }
        }
        Ok(CopyControl::Answer { handled, missing })
    }
}
