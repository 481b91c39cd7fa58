//! Replies, reactions, edits, timers, receipts and the history for a new device.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::{TransferView, new_client_id};
use crate::error::Error;

/// The message that a reply answers. It is looked up here and never sent, so it follows edits and
/// goes with a deletion.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(
    tag = "kind",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub enum Quote {
    /// This device has the message.
    Message {
        /// Its place in the history.
        position: u64,
        /// Its Message ID.
        id: String,
        /// Whether this device wrote it.
        own: bool,
        /// Its author's name.
        author_name: String,
        /// The beginning of its text, on one line; null if this version can't show it.
        excerpt: Option<String>,
    },
    /// It was deleted, is from before this device joined, or hasn't arrived.
    Missing,
}

/// All who reacted to a message with one emoji.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ReactionView {
    /// The emoji.
    pub emoji: String,
    /// Their names, in the order of their reactions.
    pub names: Vec<String>,
    /// Whether this device is among them.
    pub own: bool,
}

/// The arguments of `react`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct React {
    /// The group.
    pub group: String,
    /// The message.
    pub position: u64,
    /// One emoji, which replaces this device's earlier reaction; null takes that back.
    pub emoji: Option<String>,
}

/// The arguments of `edit_message`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct EditMessage {
    /// The group.
    pub group: String,
    /// An own text message.
    pub position: u64,
    /// Its new text.
    pub text: String,
}

/// The arguments of `find_message`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct FindMessage {
    /// The group.
    pub group: String,
    /// A Message ID, or a position in decimal digits.
    pub id: String,
}

/// The arguments of `queue_messages`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct QueueMessages {
    /// The group.
    pub group: String,
    /// The texts, in the order in which they are sent.
    pub messages: Vec<NewText>,
}

/// A text to send.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct NewText {
    /// What the person wrote.
    pub text: String,
    /// 32 hex digits that the caller chose. A retry with them sends nothing new.
    pub id: String,
}

impl NewText {
    /// Gives `text` a fresh id.
    pub fn new(text: String) -> Self {
        let id = new_client_id();
        Self { text, id }
    }
}

/// Several messages of a group.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct MessagesIn {
    /// The group.
    pub group: String,
    /// Their positions.
    pub positions: Vec<u64>,
}

/// How a message reached this device.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Provenance {
    /// The message.
    pub position: u64,
    /// The name of the device that passed it on; null if it came from its author.
    pub passed_on_by: Option<String>,
}

/// The arguments of `set_timer`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetTimer {
    /// The group.
    pub group: String,
    /// How long each device keeps a new message after storing it; null for ever.
    pub seconds: Option<u32>,
}

/// Which receipts this device sends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum ReceiptChoice {
    /// None.
    Off,
    /// That a message is stored.
    #[default]
    Delivery,
    /// Also that it was read.
    Read,
}

/// The arguments of `set_receipts`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetReceipts {
    /// The choice, for all groups.
    pub receipts: ReceiptChoice,
}

/// Which earlier messages a new device gets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum HistoryChoice {
    /// None.
    #[default]
    None,
    /// Those of the last 30 days.
    Month,
    /// All.
    All,
}

/// The arguments of `accept_request`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct AcceptRequest {
    /// The group.
    pub group: String,
    /// The request's id.
    pub request: String,
    /// Which earlier messages the device gets.
    #[serde(default)]
    pub history: HistoryChoice,
}

/// The answer of `accept_request`.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Accepted {
    /// How many earlier messages are on their way to the device.
    pub history_messages: u32,
    /// Why it gets none. It is a member all the same.
    pub history_error: Option<Error>,
}

/// Earlier messages on their way from or to this device.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct HistoryTransfer {
    /// Whether this device sends them.
    pub own: bool,
    /// The other device's name.
    pub name: String,
    /// How many there are.
    pub messages: u32,
    /// How far they are. A received history that is `done` is being added to the conversation.
    pub transfer: TransferView,
}
