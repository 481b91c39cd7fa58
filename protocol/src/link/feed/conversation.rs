//! Replies, reactions, edits, deletions and timers on a phone; `ui/phone/src/conversation/feed.ts`
//! mirrors these types. The rules are in `docs/wire/phone.md`.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::Device;
use crate::label;
use crate::link::key::MailboxId;

/// What a waiting body is replaced by when its messages must not stay on disk. Phones ignore it.
pub const ERASED_BODY: &[u8] = br#"{"type":"erased"}"#;

/// The state of a group as a whole.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Conversation {
    /// Changes whenever a message that the phone has may be out of date; see
    /// [`ConversationAction::Check`].
    pub revision: u32,
    /// How long new messages are kept, in seconds, if they disappear.
    pub timer: Option<u32>,
    /// The members whose version ignores edits, deletions and timers.
    pub outdated: Vec<String>,
    /// The latest changes of the members and the timer, oldest first.
    pub lines: Vec<Line>,
    /// The devices that the phone can address a message to. An older desktop lists none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub devices: Vec<Device>,
}

/// A change of the members or the timer.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Line {
    /// When the desktop learned of it, in Unix ms.
    pub at: u64,
    /// `added`, `removed`, `left`, `renamed` or `timerSet`.
    pub kind: String,
    /// The member.
    pub who: String,
    /// Who added or removed it, or its earlier name; empty if that isn't known.
    pub other: String,
    /// The seconds of a timer that was switched on.
    pub seconds: Option<u32>,
}

/// What is known of a message beside its [`Message`](super::Message).
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Details {
    /// The position of the message.
    pub position: u64,
    /// A digest of everything about the message that can change.
    pub tag: u32,
    /// The message that it answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quote: Option<Quote>,
    /// Whether its author has changed the text.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub edited: bool,
    /// By emoji, in the order of their first use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reactions: Vec<Reaction>,
    /// When the desktop deletes it, in Unix ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<u64>,
    /// The device that passed it on when the desktop joined.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passed_on_by: Option<String>,
    /// For an own message that a recipient has confirmed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub receipts: Option<Receipts>,
    /// The names of its addressees, if it isn't for the whole group.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Vec<String>>,
    /// With `to`, the names of the devices that get this phone's reply.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub replies_go_to: Vec<String>,
}

/// The message that a reply answers.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Quote {
    /// Its position; `None` if the desktop doesn't have it.
    pub position: Option<u64>,
    /// Its author.
    pub author: String,
    /// The beginning of its text.
    pub text: Option<String>,
    /// When the desktop deletes it, in Unix ms.
    pub expires_at: Option<u64>,
    /// The device that passed it on when the desktop joined.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passed_on_by: Option<String>,
}

/// All who reacted to a message with one emoji.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Reaction {
    /// The emoji.
    pub emoji: String,
    /// How many they are.
    pub count: u32,
    /// The names of the first few.
    pub names: Vec<String>,
    /// Whether the desktop is among them. It shares one reaction with its phones.
    pub own: bool,
}

/// How many recipients have confirmed an own message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Receipts {
    /// How many have stored it.
    pub delivered: u32,
    /// How many have read it.
    pub read: u32,
}

/// A phone's request about the messages of a group.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConversationRequest {
    /// The group.
    pub group: String,
    /// What the phone asks for.
    #[serde(flatten)]
    pub action: ConversationAction,
}

/// What a phone asks for. Doing it twice has the effect of doing it once.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum ConversationAction {
    /// Sends a text that answers a message. The payload's id becomes the id of the app message.
    Reply {
        /// The message that it answers.
        position: u64,
        /// The text.
        text: String,
    },
    /// Sets the desktop's reaction.
    React {
        /// The message.
        position: u64,
        /// One emoji; `None` takes the reaction back.
        emoji: Option<String>,
    },
    /// Replaces the text of a message that [this phone wrote](is_written_on).
    Edit {
        /// The message.
        position: u64,
        /// Its new text.
        text: String,
    },
    /// Deletes a message on the desktop and its phones.
    Delete {
        /// The message.
        position: u64,
    },
    /// Deletes a message that [this phone wrote](is_written_on) on all devices.
    DeleteForEveryone {
        /// The message.
        position: u64,
    },
    /// A `state`: asks which of the phone's messages before the tail are out of date.
    Check {
        /// The revision of the phone's tail. `None` asks for a new tail.
        revision: Option<u32>,
        /// For each message, oldest first: its position minus that of the one before, and its tag.
        held: Vec<(u64, u32)>,
    },
}

/// A `msg` from the desktop that answers a [`ConversationRequest`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum ConversationAnswer {
    /// A reaction, edit or deletion can't be done.
    Declined {
        /// The group.
        group: String,
        /// The `type` of the request.
        request: String,
        /// Why, as in [`FromDesktop::Refused`](super::FromDesktop::Refused).
        code: String,
    },
    /// The result of a [`ConversationAction::Check`].
    Checked {
        /// The group.
        group: String,
        /// The revision in the request.
        revision: u32,
        /// The messages that the phone has wrong, with positions as in the request: their current
        /// tag, or `None` if they are gone.
        differing: Vec<(u64, Option<u32>)>,
        /// The positions of the others whose predecessor the phone lacks, as differences too.
        gaps: Vec<u64>,
    },
}

/// Whether the message with `id` was written on the phone whose link has `mailbox`.
///
/// Phones can have the same name, so a phone marks its ids: the second half is a hash of its
/// mailbox and the first half.
#[must_use]
pub fn is_written_on(id: &[u8; 16], mailbox: &MailboxId) -> bool {
    let (nonce, mark) = id.split_at(8);
    let hash = Sha256::new()
        .chain_update(label::PHONE_MESSAGE_ID)
        .chain_update(mailbox.as_bytes())
        .chain_update(nonce)
        .finalize();
    hash.starts_with(mark)
}

body!(ConversationRequest);
body!(ConversationAnswer);
redacted_debug!(ConversationAction);
redacted_debug!(Conversation);
redacted_debug!(Line);
redacted_debug!(Details);
redacted_debug!(Quote);
redacted_debug!(Reaction);

#[cfg(test)]
mod tests;
