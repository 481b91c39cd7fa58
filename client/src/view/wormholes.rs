//! The API types for lasting wormholes, which are kept for later messages.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::error::Error;

/// A lasting wormhole with what is needed to follow it.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct WormholeView {
    /// Its state.
    #[serde(flatten)]
    pub summary: WormholeSummary,
    /// What keeps it from working.
    pub error: Option<Error>,
    /// The code, until the other side has come with it.
    pub code: Option<String>,
    /// Whether its mailbox is open at the relay.
    pub is_open: bool,
    /// Whether the other side should have been heard from by now.
    pub is_overdue: bool,
}

/// A lasting wormhole's state.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct WormholeSummary {
    /// Its id on this device.
    pub wormhole: String,
    /// The other side's name, or the id until that is known.
    pub name: String,
    /// `byCode`, `unheard`, `active`, `ending`, `stopped` or `ended`.
    pub state: String,
    /// Why it stopped or ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What keeps it from working.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// Its relay's URL.
    pub relay: String,
    /// When the other side was last heard from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heard_ms: Option<u64>,
    /// Messages that wait on this device.
    pub waiting: u64,
    /// Messages that wait at the relay.
    pub on_relay: u64,
    /// Messages that the other side may not have read when it ended.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub untaken: u64,
    /// Messages of the other side that are lost.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub missed: u64,
    /// Messages that arrived and weren't acknowledged.
    pub arrived: u64,
}

/// Names a lasting wormhole.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct OnWormhole {
    /// The wormhole.
    pub wormhole: String,
}

/// The arguments of `open_wormhole`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct OpenWormhole {
    /// The URL of the relay's web port.
    pub relay: String,
    /// The other side's code; null to get one.
    pub code: Option<String>,
}

/// The arguments of `send_wormhole` and `move_wormhole`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct WormholeText {
    /// The wormhole.
    pub wormhole: String,
    /// The text to send, or the relay's new URL.
    pub text: String,
}

/// The arguments of `acknowledge_wormhole`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct AcknowledgeWormhole {
    /// The wormhole.
    pub wormhole: String,
    /// The number of the last message that was handled.
    pub through: Option<u64>,
    /// How many lost messages were reported.
    #[serde(default)]
    pub missed: u64,
}

/// The arguments of `end_wormhole`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct EndWormhole {
    /// The wormhole.
    pub wormhole: String,
    /// Forgets it at once, without telling the other side.
    #[serde(default)]
    pub forget: bool,
}

/// A message that arrived.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct WormholeMessage {
    /// The wormhole.
    pub wormhole: String,
    /// Its number.
    pub number: u64,
    /// Its text.
    pub text: String,
    /// When it arrived.
    pub arrived_at_ms: u64,
}

const fn is_zero(count: &u64) -> bool {
    *count == 0
}
