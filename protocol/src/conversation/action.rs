//! Messages that change the conversation instead of adding to it.

use prost::Message as _;
use unicode_properties::UnicodeEmoji as _;
use unicode_segmentation::UnicodeSegmentation as _;

use super::{AppMessageId, MessageRef, WireRef, hidden_body, lifetime};
use crate::addressing::Addressing;
use crate::app_message::{AppMessage, AppMessageKind};
use crate::body::{Body, BodyKind};
use crate::key::SigningPublic;
use crate::limit::{BODY_BYTES_MAX, REACTION_BYTES_MAX};

/// A change to the conversation. Edits and deletions have no author field, so a member can only
/// apply them to its own messages.
#[derive(Clone, PartialEq, Eq)]
pub enum Action {
    /// Sets or removes the sender's reaction to a message. Each member has at most one per message.
    React {
        /// The message that the sender reacts to.
        target: MessageRef,
        /// A single [emoji](is_emoji), or `None` to remove the reaction.
        emoji: Option<String>,
    },
    /// Replaces the text of one of the sender's messages.
    Edit {
        /// The app message id of the message to edit.
        id: AppMessageId,
        /// The new text.
        text: String,
    },
    /// Deletes one of the sender's messages for everyone.
    Delete {
        /// The app message id of the message to delete.
        id: AppMessageId,
    },
    /// Shortens the life of one of the sender's messages to the lifetime in the attributes.
    Expire {
        /// The app message id of the message.
        id: AppMessageId,
    },
    /// Sets the lifetime of the group's future messages.
    SetTimer {
        /// The lifetime in seconds, or `None` to turn disappearing messages off.
        lifetime_s: Option<u32>,
    },
}

redacted_debug!(Action);

impl Action {
    /// Encodes the action as a message body, without attributes.
    #[must_use]
    pub fn to_body(&self, id: AppMessageId) -> Vec<u8> {
        let kind = match self.clone() {
            Self::React { target, emoji } => WireKind::Reaction(WireReaction {
                target: Some(target.into()),
                emoji: emoji.unwrap_or_default(),
            }),
            Self::Edit { id, text } => WireKind::Edit(WireEdit {
                id: id.to_vec(),
                text,
            }),
            Self::Delete { id } => WireKind::Deletion(id.to_vec()),
            Self::Expire { id } => WireKind::Expiry(id.to_vec()),
            Self::SetTimer { lifetime_s } => WireKind::Timer(lifetime_s.unwrap_or(0)),
        };
        hidden_body(id, &WireAction { kind: Some(kind) }.encode_to_vec())
    }

    /// Extracts the action from a message body. Returns `None` if it is absent or malformed.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        match Body::decode(body).kind {
            BodyKind::Action(action) => Some(action),
            _ => None,
        }
    }

    pub(crate) fn read_field(body: &[u8]) -> Option<Self> {
        Some(match WireAction::decode(body).ok()?.kind? {
            WireKind::Reaction(WireReaction { target, emoji }) => Self::React {
                target: target?.decoded()?,
                emoji: match emoji.is_empty() {
                    true => None,
                    false => Some(Some(emoji).filter(|emoji| is_emoji(emoji))?),
                },
            },
            WireKind::Edit(WireEdit { id, text }) => Self::Edit {
                id: id.try_into().ok()?,
                text,
            },
            WireKind::Deletion(id) => Self::Delete {
                id: id.try_into().ok()?,
            },
            WireKind::Expiry(id) => Self::Expire {
                id: id.try_into().ok()?,
            },
            WireKind::Timer(seconds) => Self::SetTimer {
                lifetime_s: lifetime(seconds),
            },
        })
    }

    /// Returns the message that the action applies to, if any. `sender` is the action's author.
    #[must_use]
    pub const fn target(&self, sender: SigningPublic) -> Option<MessageRef> {
        match self {
            Self::React { target, .. } => Some(*target),
            Self::Edit { id, .. } | Self::Delete { id } | Self::Expire { id } => Some(MessageRef {
                author: sender,
                id: *id,
            }),
            Self::SetTimer { .. } => None,
        }
    }
}

/// Whether `text` is one emoji, including those that a later Unicode version adds.
#[must_use]
pub fn is_emoji(text: &str) -> bool {
    let is_future = |c: char| ('\u{1f900}'..='\u{1faff}').contains(&c);
    let is_part = |c: char| c.is_emoji_char_or_emoji_component() || is_future(c);
    // Unicode classes digits as emoji, so accept an ASCII character only in a keycap sequence.
    let is_base = |c: char| match c.is_ascii() {
        true => text.ends_with('\u{20e3}'),
        false => c.is_emoji_char() || is_future(c),
    };
    text.len() <= REACTION_BYTES_MAX
        && text.chars().all(is_part)
        && text.starts_with(is_base)
        && text.graphemes(true).count() == 1
}

/// Applies an edit by returning `body` with its text and version replaced. Returns `None` if the
/// message isn't a text, or if the result would exceed the size limit.
#[must_use]
pub fn with_text(body: &[u8], text: &str, version: u64) -> Option<Vec<u8>> {
    let addressing = Addressing::of_body(body);
    let mut body = Body::decode(body);
    let message = AppMessage {
        id: body.id.filter(|_| matches!(body.kind, BodyKind::Text(_)))?,
        kind: AppMessageKind::Text(text.to_owned()),
        via: body.via,
    };
    body.attributes.version = version;
    let mut edited = message.encode();
    if let Some(addressing) = addressing {
        edited = addressing.add_to(&edited);
    }
    Some(body.attributes.add_to(&edited)).filter(|edited| edited.len() <= BODY_BYTES_MAX)
}

/// Returns `body` with another lifetime, or `None` if that would exceed the size limit. The field
/// is appended, because a reader takes the last one.
#[must_use]
pub fn with_lifetime(body: &[u8], lifetime_s: u32) -> Option<Vec<u8>> {
    let seconds = vec![lifetime_s];
    let timed = [body, &WireLifetimes { seconds }.encode_to_vec()].concat();
    (timed.len() <= BODY_BYTES_MAX).then_some(timed)
}

/// Whether two bodies are equal, apart from what [`with_lifetime`] has added to one of them.
#[must_use]
pub fn is_same_but_for_lifetime(one: &[u8], other: &[u8]) -> bool {
    let added = one.strip_prefix(other).or_else(|| other.strip_prefix(one));
    added.is_some_and(|added| {
        WireLifetimes::decode(added).is_ok_and(|wire| wire.encode_to_vec() == added)
    })
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireLifetimes {
    #[prost(uint32, repeated, packed = "false", tag = "15")]
    seconds: Vec<u32>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAction {
    #[prost(oneof = "WireKind", tags = "7, 17, 18, 19, 34")]
    kind: Option<WireKind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireKind {
    #[prost(message, tag = "7")]
    Reaction(WireReaction),
    #[prost(message, tag = "17")]
    Edit(WireEdit),
    #[prost(bytes = "vec", tag = "18")]
    Deletion(Vec<u8>),
    #[prost(uint32, tag = "19")]
    Timer(u32),
    #[prost(bytes = "vec", tag = "34")]
    Expiry(Vec<u8>),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireReaction {
    #[prost(message, optional, tag = "1")]
    target: Option<WireRef>,
    #[prost(string, tag = "2")]
    emoji: String,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireEdit {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(string, tag = "2")]
    text: String,
}
