//! Sending to some of a group's devices.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::{SendMessage, SendTransfer};

/// A computer or phone that a message can be addressed to.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct AddresseeView {
    /// Names it in `to`, also after it was renamed.
    pub id: String,
    /// Its name.
    pub name: String,
    /// The Member ID of the computer, or of the phone's computer.
    pub member: String,
    /// For a phone, the name of its computer, which can read what the phone gets.
    pub computer: Option<String>,
    /// Whether it can't be addressed, because its computer hasn't announced a recent enough release.
    pub is_outdated: bool,
}

/// A message that isn't for the whole group.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct AddressedMessage {
    /// The message.
    pub position: u64,
    /// The names that its addressees had when it was written.
    pub to: Vec<String>,
    /// The names of the devices that get a reply from this computer. Empty if all of them have left.
    pub replies_go_to: Vec<String>,
    /// Whether this computer is an addressee, and doesn't only hold it for a phone or as its author.
    pub is_for_this_computer: bool,
    /// Whether a phone is an addressee. No receipt then shows that the message has arrived.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_for_phone: bool,
}

/// The arguments of `send_message_to`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SendMessageTo {
    /// What to send.
    #[serde(flatten)]
    pub message: SendMessage,
    /// The addressees, each by its id in `addressees`, its Member ID, its name or `COMPUTER/PHONE`.
    pub to: Vec<String>,
}

/// The arguments of `send_transfer_to`.
#[derive(Serialize, Deserialize, TS)]
pub struct SendTransferTo {
    /// What to send.
    #[serde(flatten)]
    pub transfer: SendTransfer,
    /// The addressees, as for `send_message_to`.
    pub to: Vec<String>,
}

/// Some devices of a group.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct DevicesIn {
    /// The group.
    pub group: String,
    /// The devices, as for `send_message_to`.
    pub to: Vec<String>,
}
