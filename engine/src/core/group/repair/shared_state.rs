//! Describes the state that members share: as a summary, or as what a member lacks of it.

use sealpost_protocol::control_message::{Capabilities, MemberAnnouncement};
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::RELAY_STATEMENT_ENTRIES_MAX;
use sealpost_protocol::relay_statement::RelayStatement;
use sealpost_protocol::repair::{RepairFields, Request, Summary, digest, short_id};
use sealpost_protocol::signed_record::{Record, SignedRecord};

use super::DeviceInfos;
use crate::core::group::context::Context;
use crate::core::group::conversation::{GroupOptions, Receipts};
use crate::core::group::group_name::Naming;
use crate::core::group::relays::Relays;

/// The room for manifests and records in a repair, and in one that fits every relay.
const REPAIR_BYTES: usize = 48_000;
const SMALL_REPAIR_BYTES: usize = 5_000;

/// The parts of a device that hold what the members must agree on.
pub(in crate::core) struct SharedState<'a> {
    pub(crate) cx: &'a Context,
    pub(crate) relays: &'a Relays,
    pub(crate) options: &'a GroupOptions,
    pub(crate) naming: &'a Naming,
    pub(crate) infos: &'a DeviceInfos,
}

impl SharedState<'_> {
    /// Returns the part of this device's announcement that is the same for all members.
    pub(crate) fn own_announcement(&self) -> MemberAnnouncement {
        let cx = self.cx;
        let mut stated = MemberAnnouncement::new(cx.identity.keys().noise, cx.me().name);
        stated.member_token = self.relays.own_member_token(cx);
        if self.options.get().receipts == Receipts::Off {
            stated.capabilities.features &= !Capabilities::RECEIPTS;
        }
        stated
    }

    /// Returns the digests that a member's summary has for this device's announcement and statement
    /// once it is up to date.
    pub(crate) fn own_digests(&self) -> (u64, u64) {
        let statement = statement_digest(self.relays.own_statement(self.cx));
        (announcement_digest(&self.own_announcement()), statement)
    }

    pub(crate) fn summary_for(&self, member: &SigningPublic) -> Option<Summary> {
        let membership = self.cx.members.membership()?;
        let announced = self.cx.members.pin(member)?.announcement.as_ref();
        Some(Summary {
            members: digest(membership.view().keys().map(SigningPublic::as_bytes)),
            manifest: short_id(membership.current().hash().as_bytes()),
            removed: membership.recently_removed(),
            records: digest(self.records().map(SignedRecord::as_bytes)),
            timer: self.options.describe_timer(),
            group_name: self.naming.describe(),
            announcement: announced.map_or(0, |(_, stated)| announcement_digest(stated)),
            statement: statement_digest(self.relays.list().relay_and_tokens_of(*member)),
            device_info: self.infos.digest_of(member),
        })
    }

    /// Returns the fields for a query. With the number of an `attempt` to reach a silent member,
    /// they include an introduction if that member may not know this device.
    pub(crate) fn fields_for_query(
        &self,
        to: &SigningPublic,
        attempt: Option<u32>,
        now_ms: u64,
    ) -> RepairFields {
        let mut fields = RepairFields {
            summary: self.summary_for(to),
            ..RepairFields::default()
        };
        if let Some((attempt, membership)) = attempt.zip(self.cx.members.membership())
            && membership.may_be_unknown_to(to)
        {
            let mut room = room_in_repair(is_small(attempt));
            fields.records = self.records_beyond(&[], &mut room);
            fields.repair = Some(membership.introduction(room, now_ms));
        }
        fields
    }

    /// Returns the fields for an answer to a query that carried `request`.
    pub(crate) fn fields_for_answer(
        &self,
        to: &SigningPublic,
        request: Option<Request>,
        now_ms: u64,
    ) -> RepairFields {
        let mut fields = self.fields_for_query(to, None, now_ms);
        if let Some((request, membership)) = request.zip(self.cx.members.membership()) {
            let mut room = room_in_repair(request.wants_small);
            fields.records = self.records_beyond(&request.records, &mut room);
            fields.repair = Some(membership.repair_for(&request, room, now_ms));
        }
        fields
    }

    /// Returns the records that all members should have.
    fn records(&self) -> impl Iterator<Item = &SignedRecord> {
        let cx = self.cx;
        cx.records.iter().filter(|signed| match signed.record() {
            Record::Name { .. } => cx.members.contains(signed.author()),
            Record::Server(choice) => self.relays.shares_choice(cx, signed.author(), choice),
        })
    }

    /// Returns the records that aren't `known`, and subtracts their size from `room`. They take
    /// half of it at most.
    fn records_beyond(&self, known: &[u64], room: &mut usize) -> Vec<Vec<u8>> {
        let reserved = *room / 2;
        let lacking = self.records().filter(|of| !known.contains(&of.id()));
        let fitting = lacking.map(SignedRecord::as_bytes).map_while(|bytes| {
            *room = room
                .checked_sub(bytes.len())
                .filter(|left| *left >= reserved)?;
            Some(bytes.to_vec())
        });
        fitting.collect()
    }
}

/// Every second attempt is small, because a relay's refusal of a large one isn't noticed.
pub(super) const fn is_small(attempt: u32) -> bool {
    attempt.is_multiple_of(2)
}

const fn room_in_repair(is_small: bool) -> usize {
    match is_small {
        true => SMALL_REPAIR_BYTES,
        false => REPAIR_BYTES,
    }
}

fn announcement_digest(stated: &MemberAnnouncement) -> u64 {
    let token = stated.member_token.as_ref();
    digest([
        stated.capabilities.features.to_be_bytes().as_slice(),
        stated.name.as_str().as_bytes(),
        token.map_or(&[][..], |(_, token)| token.as_bytes()),
    ])
}

/// Covers the hosted relay and the tokens. The choices are compared as records.
fn statement_digest(mut statement: RelayStatement) -> u64 {
    let mut parts = Vec::new();
    if let Some(hosted) = statement.hosted {
        let address = hosted.address.as_ref().map(|address| address.to_text());
        parts.push(hosted.key.as_bytes().to_vec());
        parts.push(hosted.since_ms.to_be_bytes().to_vec());
        parts.push(address.unwrap_or_default().into_bytes());
        // A member that has stored the statement without these must get it again.
        let others = hosted.other_addresses().iter();
        parts.extend(others.map(|other| other.address.to_text().into_bytes()));
        parts.extend(
            hosted
                .web_ports()
                .iter()
                .map(|port| port.to_be_bytes().to_vec()),
        );
    }
    statement.tokens.truncate(RELAY_STATEMENT_ENTRIES_MAX);
    statement.tokens.sort_by_key(|(relay, _)| *relay);
    let tokens = statement.tokens.iter();
    parts.extend(tokens.map(|(_, token)| token.as_bytes().to_vec()));
    digest(parts)
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::address::RelayAddress;
    use sealpost_protocol::key::NoisePublic;
    use sealpost_protocol::relay_statement::{HostAddress, HostedRelay};

    use super::*;

    #[test]
    fn digest_shows_that_a_stored_statement_lacks_the_hosts_addresses() {
        let key = NoisePublic::from_bytes([7; 32]);
        let digest_of = |hosted| {
            let mut statement = RelayStatement::default();
            statement.hosted = Some(hosted);
            statement_digest(statement)
        };
        let bare = HostedRelay::new(key, None, 0);
        let address = HostAddress::new(RelayAddress::new(key, "10.0.0.7", 1, 2).unwrap(), false);
        for full in [
            bare.clone().with_other_addresses([address]),
            bare.clone().with_web_ports([3]),
        ] {
            assert_ne!(digest_of(full), digest_of(bare.clone()));
        }
    }
}
