//! Relays on the local network, as the window shows them.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// What is heard of relays on the local network.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct NetworkView {
    /// Whether anything was heard.
    pub state: NetworkState,
    /// The relays that announce themselves, in the order of their names.
    pub relays: Vec<FoundRelayView>,
}

/// How well the local network is heard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum NetworkState {
    /// Nobody looks.
    Idle,
    /// Somebody looks, and it is too early to say that nothing is there.
    Looking,
    /// Relays were found.
    Found,
    /// Nothing announces itself.
    Quiet,
    /// Nothing can be heard: there is no network, or looking is switched off.
    Blocked,
}

/// A relay that announces itself. Its name is what it says, and proves nothing.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FoundRelayView {
    /// What it calls itself; its address where it says nothing.
    pub name: String,
    /// The host of its best address.
    pub host: String,
    /// Its whole address.
    pub address: String,
    /// The beginning of its key, for comparing by eye.
    pub fingerprint: String,
    /// Whether it is the relay on this computer.
    pub is_here: bool,
}

/// The arguments of `look_for_relays`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LookForRelays {
    /// Whether the window shows the list now.
    pub on: bool,
}
