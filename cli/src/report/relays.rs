//! The list of a group's relays, as `group relays`, `status` and `doctor` print it.

use sealpost_client::read_address;
use sealpost_client::view::{
    ConnectionState, GroupRelayKind, GroupRelayState, GroupRelayView, GroupRelaysView,
    RelayRejection,
};
use serde::Serialize;
use serde_json::{Value, json};

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct RelayList {
    relays: Vec<RelayReport>,
    /// The members whose release uses only one relay.
    old_members: Vec<String>,
    /// The members that have announced nothing.
    unannounced_members: Vec<String>,
}

#[derive(Clone, PartialEq, Serialize)]
struct RelayReport {
    name: String,
    key: String,
    address: Option<String>,
    kind: GroupRelayKind,
    state: GroupRelayState,
    added_by: Option<String>,
    reachable: bool,
    needs_approval: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unapproved: Vec<Endpoint>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    suggests_approval: bool,
    rejection: Option<RelayRejection>,
}

/// A relay's address without its key.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct Endpoint {
    host: String,
    receive_port: u16,
    push_port: u16,
}

pub(crate) fn endpoints(addresses: &[String]) -> Vec<Endpoint> {
    let addresses = addresses.iter().filter_map(|text| read_address(text).ok());
    Vec::from_iter(addresses.map(|address| Endpoint {
        host: address.host().to_owned(),
        receive_port: address.receive_port(),
        push_port: address.push_port(),
    }))
}

impl RelayList {
    pub(super) fn text_fields(&self) -> Value {
        json!({
            "old_names": super::names(&self.old_members),
            "unannounced_names": super::names(&self.unannounced_members),
        })
    }
}

impl From<GroupRelaysView> for RelayList {
    fn from(view: GroupRelaysView) -> Self {
        Self {
            relays: view.relays.into_iter().map(RelayReport::from).collect(),
            old_members: view.old_members,
            unannounced_members: view.unannounced_members,
        }
    }
}

impl From<GroupRelayView> for RelayReport {
    fn from(relay: GroupRelayView) -> Self {
        Self {
            name: relay.name,
            key: relay.key,
            address: relay.address,
            kind: relay.kind,
            state: relay.state,
            added_by: relay.added_by,
            reachable: relay.connection.state == ConnectionState::Connected,
            needs_approval: relay.needs_approval,
            unapproved: endpoints(&relay.unapproved),
            suggests_approval: relay.suggests_approval,
            rejection: relay.rejection,
        }
    }
}
