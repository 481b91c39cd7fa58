//! Links to other devices, for callers that exchange their own messages over them.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::PhonePairingStep;
use crate::error::Error;

/// The result of `links`.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
pub struct LinksView {
    /// The links, oldest first.
    pub links: Vec<LinkView>,
    /// How many mailboxes of ended links are yet to be erased at their relays.
    pub erasing: usize,
}

/// A link with what is needed to follow it.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LinkView {
    /// Its state.
    #[serde(flatten)]
    pub summary: LinkSummary,
    /// What keeps it from working.
    pub error: Option<Error>,
    /// Whether nothing can be asked of its relay at the moment.
    pub is_stalled: bool,
    /// Whether its mailbox was fetched once since the links were opened.
    pub has_looked: bool,
    /// The pairing, while it goes on.
    pub pairing: Option<LinkPairingView>,
}

/// A link's state.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LinkSummary {
    /// Its id on this device.
    pub link: String,
    /// The other device's name, or the id until that is known.
    pub name: String,
    /// `a` showed the code, `b` scanned it.
    pub role: String,
    /// `pairing`, `active`, `unconfirmed`, `lost` or `ended`.
    pub state: String,
    /// Why it ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What keeps it from working.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// Its relay's URL; null for the embedded relay.
    pub relay: Option<String>,
    /// When the other device was last heard from.
    pub last_contact_ms: Option<u64>,
    /// How many messages the other device hasn't confirmed.
    pub waiting: u64,
    /// How many messages arrived and weren't acknowledged.
    pub arrived: u64,
    /// How many envelopes couldn't be read.
    pub passed_over: u64,
    /// When the last of those came.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passed_over_at_ms: Option<u64>,
}

/// A link's pairing.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LinkPairingView {
    /// How far it is.
    pub step: PhonePairingStep,
    /// The code, until a device has used it. It holds a key.
    pub url: Option<String>,
    /// The six digits to compare.
    pub digits: Option<String>,
    /// When it expires.
    pub expires_at_ms: u64,
}

/// Names a link.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct OnLink {
    /// The link.
    pub link: String,
}

/// The arguments of `start_link` and `join_link`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct LinkUrl {
    /// The URL of the relay's web port, or the code that another device shows.
    pub url: String,
}

/// The arguments of `send_link`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct SendLink {
    /// The link.
    pub link: String,
    /// The text.
    pub text: String,
    /// Sends a state, which replaces an unsent one with the same key.
    pub key: Option<String>,
    /// An id of 32 hexadecimal digits that the caller chose. A retry with it sends nothing new.
    pub id: Option<String>,
}

/// Names messages of a link.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct LinkMessageIds {
    /// The link.
    pub link: String,
    /// Their ids.
    pub ids: Vec<String>,
}

/// A message that the other device hasn't confirmed.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LinkSent {
    /// The link.
    pub link: String,
    /// Its id.
    pub message_id: String,
    /// `waiting`, `on_relay`, `collected` or `failed`.
    pub state: String,
    /// Why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What it says.
    #[serde(flatten)]
    pub body: LinkBody,
    /// When it was queued.
    pub queued_at_ms: u64,
}

/// A message that arrived.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct LinkArrived {
    /// The link.
    pub link: String,
    /// Its place in the order of arrival.
    pub position: u64,
    /// The id that its sender gave it.
    pub message_id: String,
    /// What it says.
    #[serde(flatten)]
    pub body: LinkBody,
    /// When it was sealed, by its sender's clock.
    pub sealed_at_ms: u64,
}

/// The body of a link's message.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct LinkBody {
    /// The key of a state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The body, if it is UTF-8.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The body in hexadecimal otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<String>,
}
