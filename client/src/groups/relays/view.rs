//! Converts the engine's list of relays, and its changes, to the API's types.

use sealpost_engine::core::event::Member;
use sealpost_engine::core::status::{ConnectFailure, Connection};
use sealpost_engine::group::{
    GroupRelay, GroupRelays, ListedState, MemberChange, MemberChangeKind, RelayKind, RemovalImpact,
};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::MemberId;

use crate::error::{Error, connection_error};
use crate::groups::fingerprint;
use crate::view::{
    GroupRelayKind, GroupRelayState, GroupRelayView, GroupRelaysView, RelayChangeKind,
    RelayChangeView, RemovalOutcome, StandInState,
};

pub(crate) fn relays_view(list: &GroupRelays, stand_in: StandInState) -> GroupRelaysView {
    GroupRelaysView {
        relays: list.relays.iter().map(relay_view).collect(),
        old_members: list.old_members.iter().map(member_name).collect(),
        unannounced_members: list.unannounced_members.iter().map(member_name).collect(),
        stand_in,
    }
}

pub(crate) fn relay_view(relay: &GroupRelay) -> GroupRelayView {
    let kind = match relay.kind {
        _ if relay.is_own => GroupRelayKind::ThisComputer,
        RelayKind::Hosted => GroupRelayKind::Member,
        _ => GroupRelayKind::Server,
    };
    let adder = relay
        .member
        .as_ref()
        .filter(|_| kind == GroupRelayKind::Server);
    GroupRelayView {
        key: hex::encode(relay.key.as_bytes()),
        name: relay_name(relay),
        kind,
        state: match relay.state {
            ListedState::Preferred => GroupRelayState::Preferred,
            ListedState::Standby => GroupRelayState::Spare,
            ListedState::Retired => GroupRelayState::Retired,
            ListedState::Dropped => GroupRelayState::Dropped,
            _ => GroupRelayState::Active,
        },
        address: relay.address.as_ref().map(RelayAddress::to_text),
        added_by: adder.map(member_name),
        is_home: relay.is_home,
        needs_approval: relay.needs_approval,
        unapproved: relay.unapproved.iter().map(RelayAddress::to_text).collect(),
        suggests_approval: relay.suggests_approval,
        connection: relay.connection.into(),
        error: relay_error(
            relay.connection,
            relay.address.as_ref(),
            relay.kind == RelayKind::Hosted,
        ),
        rejection: relay.rejection.map(Into::into),
    }
}

/// Why a relay isn't connected. `is_hosted` if it runs in a member's app.
pub(in crate::groups) fn relay_error(
    connection: Connection,
    address: Option<&RelayAddress>,
    is_hosted: bool,
) -> Option<Error> {
    let error = connection_error(connection, address)?;
    // Computers swap addresses and ports all the time, so another key there is no sign of an attack.
    let other_key = Connection::Disconnected(Some(ConnectFailure::WrongKey));
    Some(match is_hosted && connection == other_key {
        true => error
            .with_reason("addressTaken")
            .with_word("hosted", "member"),
        false => error,
    })
}

pub(super) fn relay_name(relay: &GroupRelay) -> String {
    match (relay.kind, &relay.member, &relay.address) {
        (RelayKind::Hosted, Some(host), _) => member_name(host),
        (_, _, Some(address)) => address.host().to_owned(),
        _ => fingerprint(relay.key.as_bytes()),
    }
}

pub(super) fn removal_outcome(impact: &RemovalImpact) -> RemovalOutcome {
    RemovalOutcome {
        stranded: impact.stranded.iter().map(member_name).collect(),
        leaves_no_relay: impact.leaves_no_relay,
    }
}

/// Returns `None` for a change that isn't about a relay.
pub(crate) fn change_view(change: &MemberChange, me: &MemberId) -> Option<RelayChangeView> {
    let kind = match change.kind {
        MemberChangeKind::ServerAdded(_) | MemberChangeKind::StandInStarted => {
            RelayChangeKind::Added
        }
        MemberChangeKind::ServerPreferred(_) => RelayChangeKind::Preferred,
        MemberChangeKind::ServerRetired(_) | MemberChangeKind::StandInStopped => {
            RelayChangeKind::Retired
        }
        _ => return None,
    };
    Some(RelayChangeView {
        at_ms: change.seen_ms,
        kind,
        by: change.name.as_str().to_owned(),
        by_is_me: change.member.member_id() == *me,
        server: change.kind.server().map(|server| server.host().to_owned()),
    })
}

fn member_name(member: &Member) -> String {
    member.name.as_str().to_owned()
}
