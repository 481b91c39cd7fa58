//! The messages of a group, as the window shows them.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::{AddressedMessage, FileDownload, Quote, ReactionView, RelayRejection};
use crate::error::Error;
use crate::view::timeline::Content;

/// Tells that rows of a group's messages are new or changed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MessagesChanged {
    /// The group.
    pub group: String,
    /// The lowest position that may have changed.
    pub from: u64,
}

/// Some consecutive messages of a group.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MessagePage {
    /// The messages.
    pub messages: Vec<MessageView>,
    /// Whether there are older ones.
    pub more: bool,
}

/// One message.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MessageView {
    /// Its place in the order of arrival on this device.
    pub position: u64,
    /// The Message ID.
    pub id: String,
    /// Whether this device wrote it.
    pub own: bool,
    /// The author's Member ID.
    pub author_id: String,
    /// The author's name when the message was handled.
    pub author_name: String,
    /// The author's phone that it was written on, where it was written on one.
    pub via: Option<String>,
    /// What it says.
    #[serde(flatten)]
    pub content: Content,
    /// The author's clock when it was sent.
    pub sent_at_ms: u64,
    /// This device's clock when it was stored.
    pub stored_at_ms: u64,
    /// What is known about an own message on its way.
    pub delivery: Option<DeliveryView>,
    /// The message that it answers.
    pub reply_to: Option<Quote>,
    /// Whether its author has changed the text.
    pub edited: bool,
    /// The reactions, by emoji, in the order of their first use.
    pub reactions: Vec<ReactionView>,
    /// When this device deletes it.
    pub disappears_at_ms: Option<u64>,
    /// The name of the device that passed it on when this one joined. Only that device vouches for it.
    pub passed_on_by: Option<String>,
    /// The recipients whose copies were taken back, because they or this device left the group.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[ts(as = "Option<Vec<WithdrawnCopy>>", optional)]
    pub withdrawn: Vec<WithdrawnCopy>,
    /// The name of the device that passed the quoted message on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub quote_passed_on_by: Option<String>,
    /// Whether it is one file whose name is that of a type that the window opens.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_openable: bool,
    /// Whether it is a photo that was sent together with the message before it. Only `messages` sets it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub continues_album: bool,
    /// For this device's files, the recipients that have downloaded them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub downloads: Vec<FileDownload>,
    /// Set if it isn't for the whole group. For an export, see `export_addressees`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub addressed: Option<AddressedMessage>,
    /// The ids of the recipients that can get it only while this computer is on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waits_here_for: Vec<String>,
}

/// A group's newest message, as the list of groups shows it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LastMessage {
    /// The device or phone that it was written on; null for this device.
    pub author: Option<String>,
    /// The beginning of its text, on one line; null if this version can't show it.
    pub excerpt: Option<String>,
    /// This device's clock when it was stored.
    pub stored_at_ms: u64,
}

/// What is known about an own message on its way. Never more than that.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DeliveryView {
    /// How far it is on its way to the relay, for the least advanced recipient.
    pub state: DeliveryState,
    /// For how many recipients the relay has stored it.
    pub on_relay: u32,
    /// How many recipients have confirmed that they have stored it.
    pub delivered: u32,
    /// How many have said that it was read.
    pub read: u32,
    /// How many more are expected to confirm it. The others send no receipts, which is no fault.
    pub awaited: u32,
    /// How many recipients there are; who left the group meanwhile isn't counted.
    pub total: u32,
    /// Until when the relay keeps it at most.
    pub kept_until_ms: Option<u64>,
    /// Why it failed.
    pub reason: Option<FailureReason>,
    /// The same for each recipient.
    pub recipients: Vec<RecipientView>,
}

/// How far a message has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum DeliveryState {
    /// Kept on this device: nobody else was in the group, and it goes to nobody.
    Kept,
    /// In the outbox of this device.
    Waiting,
    /// Handed to the connection, not answered yet.
    Sending,
    /// Stored by the relay.
    OnRelay,
    /// Given up.
    Failed,
}

/// Why a message was given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum FailureReason {
    /// The relay takes no message of that size.
    TooLarge,
    /// The relay could not read it.
    Malformed,
    /// It waited for its whole life.
    Expired,
    /// The recipient had it, but was restored from an older copy.
    Lost,
    /// Its files weren't uploaded; the transfer's failure says why.
    Upload,
}

/// How far a message has come on its way to one recipient.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RecipientView {
    /// The recipient's Member ID.
    pub member: String,
    /// The recipient's name.
    pub name: String,
    /// How far it has come.
    pub state: DeliveryState,
    /// Why it failed.
    pub reason: Option<FailureReason>,
    /// Why the relay doesn't take the copy, while it waits.
    pub rejection: Option<RelayRejection>,
    /// When its delivery receipt arrived.
    pub delivered_at_ms: Option<u64>,
    /// When its read receipt arrived.
    pub read_at_ms: Option<u64>,
    /// Whether its delivery receipt is still expected.
    pub is_awaited: bool,
}

/// A recipient whose copy was taken back.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct WithdrawnCopy {
    /// The Member ID.
    pub member: String,
    /// Its name when the message was sent.
    pub name: String,
}

/// The arguments of `messages_after`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct MessagesAfter {
    /// The group.
    pub group: String,
    /// The position to start after; 0 for the first message.
    pub after: u64,
    /// How many at most.
    pub limit: u32,
}

/// The arguments of `outbox`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct ReadOutbox {
    /// The group.
    pub group: String,
    /// The Message ID of an own message to report on.
    pub message: Option<String>,
}

/// What waits for the relay in a group.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct OutboxView {
    /// Copies that the relay doesn't have yet, one per message and recipient.
    pub copies: u64,
    /// Whether the group has no other member, so that texts are only kept here.
    pub is_kept: bool,
    /// Whether texts are held until the words of the join are confirmed.
    pub is_held: bool,
    /// Why the last attempt to send reached no relay, or that the disk is full.
    pub error: Option<Error>,
    /// How far the message is, unless it is unknown or all its copies were taken back.
    pub delivery: Option<DeliveryView>,
}

/// Whether a group has read all that waited on its relay, and so knows its members and timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum Freshness {
    /// It has.
    Current,
    /// The inbox wasn't empty after 30 s. Messages go to the members that are known so far.
    Overdue,
    /// The relay can't be reached, so messages wait in the outbox; or this device is no member.
    Offline,
}
