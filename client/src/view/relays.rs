//! The API types for a group's relays: the list, its changes, and standing in for other members.

use serde::{Deserialize, Serialize};
use ts_rs::TS;
use zeroize::{Zeroize, ZeroizeOnDrop};

use super::{ConnectionView, RelayRejection};
use crate::error::Error;

/// The relays of a group.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct GroupRelaysView {
    /// The relays, in order of preference.
    pub relays: Vec<GroupRelayView>,
    /// The names of the members whose release uses only one relay.
    pub old_members: Vec<String>,
    /// The names of the members that may be that old: they have announced nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[ts(as = "Option<Vec<String>>", optional)]
    pub unannounced_members: Vec<String>,
    /// Whether the relay on this computer serves the group.
    pub stand_in: StandInState,
}

/// One relay of a group.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct GroupRelayView {
    /// Its public key in hexadecimal.
    pub key: String,
    /// The name of the member that hosts it, or else its host name, or else its key's fingerprint.
    pub name: String,
    /// Where it runs.
    pub kind: GroupRelayKind,
    /// How the group uses it.
    pub state: GroupRelayState,
    /// Its address, if this device knows one.
    pub address: Option<String>,
    /// The name of the member that added this server.
    pub added_by: Option<String>,
    /// Whether it is this device's configured relay, which `set_group_relay` changes.
    pub is_home: bool,
    /// Whether this device uses it only after `approve_relay`.
    pub needs_approval: bool,
    /// The addresses that its host states, and that this device tries only after `set_approval`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[ts(as = "Option<Vec<String>>", optional)]
    pub unapproved: Vec<String>,
    /// True if it is missing, and approving those addresses would probably reach it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[ts(as = "Option<bool>", optional)]
    pub suggests_approval: bool,
    /// Whether this device reaches it.
    pub connection: ConnectionView,
    /// Why it doesn't.
    pub error: Option<Error>,
    /// Why it doesn't serve this device, if it is private.
    pub rejection: Option<RelayRejection>,
}

/// Where a relay runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum GroupRelayKind {
    /// In this profile's app or daemon.
    ThisComputer,
    /// In another member's app or daemon.
    Member,
    /// Anywhere else.
    Server,
}

/// How a group uses a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum GroupRelayState {
    /// It is tried first.
    Preferred,
    /// It is in use.
    Active,
    /// It isn't needed, because enough other members' relays serve the group.
    Spare,
    /// It is only a fallback.
    Retired,
    /// It was dropped when its member was removed.
    Dropped,
}

/// Whether the relay on this computer serves a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum StandInState {
    /// It does, while the app or the daemon runs.
    On,
    /// It doesn't, and `set_stand_in` can change that.
    #[default]
    Off,
    /// It can't, because a proxy is set.
    Proxied,
    /// It can't, because it isn't private.
    NotPrivate,
}

/// The suggestion that this computer keeps a group working while another one is off.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct StandInOffer {
    /// The other computer's name, if it is known. Before joining, it is unverified.
    pub host: Option<String>,
}

/// The arguments of `set_stand_in`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetStandIn {
    /// The group to include or exclude; null leaves each group's choice as it is.
    pub group: Option<String>,
    /// Whether this computer stands in.
    pub on: bool,
}

/// The arguments of `add_relay`. Erased from memory when dropped.
#[derive(Serialize, Deserialize, TS, Zeroize, ZeroizeOnDrop)]
#[serde(rename_all = "camelCase")]
pub struct AddRelay {
    /// The group.
    pub group: String,
    /// The server's address.
    pub address: String,
    /// The access token, if the server is private. It stays on this device.
    pub access_token: Option<String>,
    /// Whether it becomes the preferred relay.
    #[serde(default)]
    pub prefer: bool,
}

/// The arguments of the commands that act on one relay of a group.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct RelayIn {
    /// The group.
    pub group: String,
    /// The relay's name or address, or at least eight digits from the start of its key.
    pub relay: String,
}

/// The arguments of `set_approval`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetApproval {
    /// The group.
    pub group: String,
    /// The addresses that the user has seen, from `unapproved`.
    pub addresses: Vec<String>,
    /// Whether this device may try them. If not, it stops suggesting them.
    pub approved: bool,
}

/// What removing a member would do to a group's relays.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RemovalPreview {
    /// Whether the member hosts a relay, which is dropped in any case.
    pub hosts_relay: bool,
    /// The names of the servers that it added.
    pub servers: Vec<String>,
    /// The outcome if those servers are dropped.
    pub dropping: RemovalOutcome,
    /// The outcome if they are kept.
    pub keeping: RemovalOutcome,
    /// Whether the relay on this computer could start serving the group.
    pub can_stand_in: bool,
    /// How many messages have files that aren't on this computer, and that only the member may have.
    pub files_not_here: u64,
}

/// Who can still be reached after a removal.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RemovalOutcome {
    /// The names of the members that are too old to follow, and lose their relay.
    pub stranded: Vec<String>,
    /// Whether the group has no relay left.
    pub leaves_no_relay: bool,
}

/// The arguments of `remove_member_with`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RemoveMember {
    /// The group.
    pub group: String,
    /// The Member ID.
    pub member: String,
    /// Whether the servers that it added stay.
    #[serde(default)]
    pub keep_servers: bool,
    /// Whether the relay on this computer starts serving the group first.
    #[serde(default)]
    pub stand_in: bool,
}

/// One change to a group's relays.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayChangeView {
    /// When this device learned of it.
    pub at_ms: u64,
    /// What happened.
    pub kind: RelayChangeKind,
    /// The name of the member that did it.
    pub by: String,
    /// Whether that is this device.
    pub by_is_me: bool,
    /// The server's host name; null for a member's relay.
    pub server: Option<String>,
}

/// What happened to a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum RelayChangeKind {
    /// A server was added, or a member began to stand in.
    Added,
    /// It became the preferred relay.
    Preferred,
    /// A server was retired, or a member stopped standing in.
    Retired,
}
