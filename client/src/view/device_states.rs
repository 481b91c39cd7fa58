//! Which of a group's devices can be reached, and what waits for them. See `docs/devices.md`.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// What this computer knows about the other devices of a group. Empty unless it is a member.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DeviceStates {
    /// The other members, and then this computer's phones that see the group.
    pub devices: Vec<DeviceState>,
    /// How many messages some member can get only while this computer is on.
    pub waiting_here: u64,
}

/// What this computer knows about one device.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DeviceState {
    /// The member's id; null for a phone.
    pub member: Option<String>,
    /// Its name.
    pub name: String,
    /// Whether there is a path to it now.
    pub reach: Reach,
    /// When it was last known to be running. Null if it never was, and while it is reachable.
    pub last_heard_ms: Option<u64>,
    /// How many of this computer's messages it has yet to get. For a phone, every update counts.
    pub waiting: u64,
    /// How many of them it can get only while this computer is on; 0 for a phone.
    pub waiting_here: u64,
    /// The names of the members whose removal by this computer it hasn't confirmed.
    pub unconfirmed_removals: Vec<String>,
}

/// Whether there is a path from this computer to a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum Reach {
    /// It is connected to the relay on this computer, or this computer to the relay on it.
    Reachable,
    /// It isn't connected to this computer, which reaches no other relay either.
    Unreachable,
    /// Only a relay elsewhere could tell, and relays don't.
    Unknown,
}

/// Who is known to have one of this device's messages, by name. It is delivered once `confirmed`
/// isn't empty and the other lists are.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct Confirmation {
    /// The computers that have stored it or, if it has files, have downloaded them.
    pub confirmed: Vec<String>,
    /// The computers that haven't said so yet, and the phones that it is addressed to, which never do.
    pub awaited: Vec<String>,
    /// The computers that no longer can. One that has left counts only if it was an addressee, or if
    /// no recipient remains.
    pub missed: Vec<String>,
}

/// The arguments of `recipients`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ReadRecipients {
    /// The group.
    pub group: String,
    /// The addressees, as for `send_message_to`.
    pub to: Option<Vec<String>>,
    /// The position of the message that is answered.
    pub reply_to: Option<u64>,
}

/// Who would get a new message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Recipients {
    /// Whether another computer gets it, for itself or for its phone.
    pub has_computers: bool,
    /// The names of the phones that it is addressed to.
    pub phones: Vec<String>,
}
