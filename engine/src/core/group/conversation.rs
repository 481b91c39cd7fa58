//! The rows and events behind replies, reactions, edits, deletions, timers and receipts.
//!
//! The machine checks who sent an [`Action`] and hands it to the store, which merges it with the
//! history. The rules are in `docs/wire/conversation.md`.
//!
//! [`Action`]: sealpost_protocol::conversation::Action

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use sealpost_protocol::body::Body;
use sealpost_protocol::conversation::{FileNotice, checksum};
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::message_id::MessageId;

pub(in crate::core) use self::options::GroupOptions;
use super::event::Member;
use super::message::AppMessageId;
use super::receipts::Peer;
use crate::core::error::EngineError;

pub(crate) mod addressed;
pub(crate) mod edit;
mod options;

/// The conversation state that the state machine keeps in memory.
#[derive(Clone, Debug, Default)]
pub(crate) struct Conversation {
    /// The settings, saved by
    /// [`Change::ConversationSaved`](super::step::Change::ConversationSaved).
    pub options: Options,
    /// The counter and checksum of the last message that this device sent with a receipt serial.
    pub last_counted: (u64, u32),
    /// The receipts exchanged with each other member.
    pub peers: BTreeMap<SigningPublic, Peer>,
}

/// A group's settings for the conversation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// Which receipts this device sends.
    pub receipts: Receipts,
    /// The lifetime of new messages in seconds, or `None` if they don't disappear.
    pub lifetime_s: Option<u32>,
    /// The version of `lifetime_s`. When members disagree, the higher version wins.
    pub timer_version: u64,
    /// The only member allowed to offer earlier messages: the admitter, until it has done so once.
    pub history_from: Option<SigningPublic>,
}

impl Options {}

/// Which receipts a device sends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Receipts {
    /// Sends no receipts.
    Off,
    /// Confirms that a message was stored.
    #[default]
    Delivery,
    /// Confirms that a message was stored, and later that it was read.
    Read,
}

impl Receipts {
    /// The stable name, for the store.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Delivery => "delivery",
            Self::Read => "read",
        }
    }

    pub(crate) fn from_code(code: &str) -> Option<Self> {
        let all = [Self::Off, Self::Delivery, Self::Read];
        all.into_iter().find(|receipts| receipts.code() == code)
    }
}

/// A message that has no row in the history: an action, or the offer of a history.
#[derive(Clone)]
pub(crate) struct HiddenMessage {
    /// The author or, for a history offer that this device sent, the recipient.
    pub member: Member,
    /// Whether this device sent it.
    pub is_own: bool,
    /// The body as it was sent.
    pub body: Vec<u8>,
    /// When this device stored it.
    pub stored_at_ms: u64,
}

redacted_debug!(HiddenMessage(..));

/// A notice about offered files that this device has sent or received.
#[derive(Clone, Debug)]
pub(crate) struct StoredFileNotice {
    /// The other member or, for this device's own cancellation, this device.
    pub(crate) member: MemberId,
    pub(crate) notice: FileNotice,
    /// When it was sent, by the sender's clock but not in the future.
    pub(crate) sent_at_ms: u64,
}

/// A member's receipt for some of this device's messages.
#[derive(Clone, Debug)]
pub(crate) struct Confirmation {
    /// The member.
    pub member: MemberId,
    /// The messages' counters.
    pub counters: RangeInclusive<u64>,
    /// Whether this is a read receipt. It applies only to messages already confirmed as delivered.
    pub is_read: bool,
    /// When the receipt arrived.
    pub at_ms: u64,
}

/// A sent message or action that can be resent if a receipt shows that it was lost.
#[derive(Clone)]
pub(crate) struct Resendable {
    /// The position in the history, or `None` for a hidden message such as an action.
    pub position: Option<u64>,
    /// Its body, with all edits.
    pub body: Vec<u8>,
}

redacted_debug!(Resendable(..));

/// One of this device's messages or actions, as it concerns one member.
pub(crate) struct Written {
    pub message: Resendable,
    /// The Message ID of a message in the history.
    pub id: Option<MessageId>,
    /// When it was written, by this device's clock.
    pub at_ms: u64,
    /// Whether the member is a recipient of the message, or has it from a passed-on history.
    pub is_in_audience: bool,
    /// Whether the message waits in the outbox, and no relay has taken it for any recipient.
    pub is_unsent: bool,
}

impl Written {
    /// An action's version is its sequence number, which follows the clock.
    pub(crate) fn action(body: Vec<u8>) -> Self {
        let (at_ms, position) = (Body::decode(&body).attributes.version, None);
        Self {
            message: Resendable { position, body },
            id: None,
            at_ms,
            is_in_audience: false,
            is_unsent: false,
        }
    }
}

/// The id and edit version of each message that is passed on to a new member, by author.
#[derive(Default)]
pub(crate) struct PassedMessages(pub(super) BTreeMap<SigningPublic, Vec<(AppMessageId, u64)>>);

impl PassedMessages {
    /// Adds a message by its author's Member ID and its body.
    pub(crate) fn add(&mut self, author: &str, body: &[u8]) {
        let body = Body::decode(body);
        if let Some(author) = MemberId::parse(author).and_then(|id| id.signing_key())
            && let Some(id) = body.id
        {
            let messages = self.0.entry(author).or_default();
            messages.push((id, body.attributes.version));
        }
    }
}

/// An edit or deletion by this device that was missing from the history passed on to `member`.
pub(crate) struct MissedAction {
    pub(crate) member: SigningPublic,
    pub(crate) counter: u64,
    /// The action's body, or `None` if a later edit replaced it or its message is gone.
    pub(crate) body: Option<Vec<u8>>,
}

/// A change to the history other than a new text. It is emitted after the change is committed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConversationEvent {
    /// A message was deleted, by this device's user, by its author or by its timer.
    Deleted {
        /// The position that the message had in the history.
        position: u64,
        /// Its Message ID.
        id: MessageId,
        /// Whether it offered files; see [`crate::transfer::Transfers::clean_up`].
        had_files: bool,
    },
    /// The text of the message at this position changed.
    Edited(u64),
    /// The reactions to the message at this position changed.
    Reacted(u64),
    /// The receipts or the recipients of the sent message at this position changed.
    Confirmed(u64),
    /// Passed-on messages were added from this position on, or the author's original replaced one.
    PassedOn(u64),
    /// A history was offered, by this device or to it.
    HistoryOffered,
    /// A member has asked for files, or may no longer have them. Call
    /// [`Transfers::refresh`](crate::transfer::Transfers::refresh) to answer it.
    FileRequestsChanged,
    /// A member has answered this device's request for the files at this position.
    FileRequestAnswered(u64),
    /// A member's upload of the files at this position finds no room on the relay.
    /// [`Self::FileRequestsChanged`] follows.
    RoomWanted(u64),
    /// The new message at this position offers files. Call
    /// [`Transfers::refresh`](crate::transfer::Transfers::refresh) to download them.
    FilesOffered(u64),
}

/// Why a reply, reaction, edit, deletion or rename was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ConversationError {
    /// The message is gone, or has no id that other devices know.
    #[error("no such message")]
    MessageUnknown,
    /// Only its author can edit a message or delete it for everyone.
    #[error("the message has another author")]
    NotAuthor,
    /// Only a text can be edited.
    #[error("the message is not a text")]
    NotText,
    /// The reaction is not exactly one emoji.
    #[error("the reaction is not one emoji")]
    NotEmoji,
    /// The lifetime is outside the protocol's limits.
    #[error("the lifetime is out of range")]
    LifetimeOutOfRange,
    /// The name looks like another member's.
    #[error("another member has that name")]
    NameTaken,
    /// The engine refused the operation, or the group is closed.
    #[error(transparent)]
    Engine(#[from] EngineError),
}

/// The counter and checksum of a message that carries a serial.
pub(crate) fn counted(body: &[u8]) -> Option<(u64, u32)> {
    let body = Body::decode(body);
    Some((body.attributes.serial?.counter, checksum(&body.id?)))
}
