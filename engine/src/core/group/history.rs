//! The results of queries for a group's messages, membership history and delivery issues.

use std::ops::Range;

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::message_id::MessageId;

use super::issue::{DeliveryIssue, SendFailure};
use super::message::{AppMessageId, DeliveryState};
use super::step::MembershipNote;

pub(crate) mod folding;

/// The maximum number of rows that one query returns.
pub const PAGE_ROWS_MAX: usize = 1_000;

/// The maximum size of a saved draft, in bytes. It is twice the message limit, so that the user can
/// save an oversized draft and shorten it later.
pub const DRAFT_BYTES_MAX: usize = 2 * BODY_BYTES_MAX;

/// A message that a search found.
#[derive(Clone, PartialEq, Eq)]
pub struct SearchHit {
    /// The message.
    pub message: StoredMessage,
    /// The byte ranges of the matches in the message's text, sorted and non-overlapping.
    pub places: Vec<Range<usize>>,
}

redacted_debug!(SearchHit(..));

/// One message of a group's history.
#[derive(Clone, PartialEq, Eq)]
pub struct StoredMessage {
    /// The position in the history. Positions increase in storage order and are never reused.
    pub position: u64,
    /// The Message ID.
    pub id: MessageId,
    /// Whether this device sent it.
    pub own: bool,
    /// The author.
    pub author: MemberId,
    /// The author's name when the message was stored.
    pub author_name: String,
    /// The id inside the body, which all copies share, or `None` if the body can't be decoded.
    pub app_id: Option<AppMessageId>,
    /// The name of the author's linked phone, if the message was written on one.
    pub via: Option<String>,
    /// The decoded content.
    pub content: Content,
    /// When the message was sent, in Unix ms by the author's clock.
    pub sent_at_ms: u64,
    /// When this device stored it.
    pub stored_at_ms: u64,
    /// For an outgoing message, the delivery state for each recipient.
    pub deliveries: Vec<Delivery>,
}

/// Further data about a [`StoredMessage`]. Edits are already applied to that message's text.
#[derive(Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Details {
    /// Whether the message is a reply.
    pub is_reply: bool,
    /// The message that was replied to, without its deliveries, if this device has it.
    pub quoted: Option<StoredMessage>,
    /// Whether its author has changed the text.
    pub is_edited: bool,
    /// The reactions, oldest first. Each member has at most one.
    pub reactions: Vec<Reaction>,
    /// When this device will delete the message, in Unix ms, if it is a disappearing one.
    pub expires_at_ms: Option<u64>,
    /// If the message came with the history that this device received on joining, the name of the
    /// admitting device. Only that device vouches for the message's authenticity.
    pub passed_on_by: Option<String>,
    /// Whether the message requests receipts. A text at the size limit has no room for the request.
    pub wants_receipt: bool,
    /// For an outgoing message, the receipts that have arrived.
    pub receipts: Vec<Receipt>,
    /// For outgoing files, the recipients that have reported their download, with its Unix ms.
    pub downloads: Vec<(MemberId, u64)>,
}

redacted_debug!(Details(..));

/// The messages from this device's linked phones that haven't been read on this device.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnreadFromPhones {
    /// How many there are.
    pub count: u64,
    /// The position of the oldest.
    pub first: Option<u64>,
}

/// A member's reaction to a message.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reaction {
    /// The member.
    pub member: MemberId,
    /// The member's name when it reacted.
    pub name: String,
    /// One emoji.
    pub emoji: String,
}

redacted_debug!(Reaction(..));

/// A recipient's confirmation that it has stored an outgoing message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Receipt {
    /// The recipient.
    pub member: MemberId,
    /// When the delivery receipt arrived, in Unix ms.
    pub delivered_at_ms: u64,
    /// When the read receipt arrived, in Unix ms, if there was one.
    pub read_at_ms: Option<u64>,
}

/// The content of a stored message.
#[derive(Clone, PartialEq, Eq)]
pub enum Content {
    /// A text.
    Text(String),
    /// Content that this release can't show. The body stays in the store.
    Unknown,
}

impl Content {
    /// Decodes a message body. A file offer becomes a text with its file names, sizes and caption.
    #[must_use]
    pub fn of(body: &[u8]) -> Self {
        Self::of_kind(Body::decode(body).kind)
    }

    pub(crate) fn of_kind(kind: BodyKind) -> Self {
        match kind {
            BodyKind::Text(text) => Self::Text(text),
            BodyKind::Files(offer) => Self::Text(offer.summary()),
            _ => Self::Unknown,
        }
    }

    /// Returns the text, or `None` for unknown content.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            Self::Unknown => None,
        }
    }
}

impl From<AppMessage> for Content {
    fn from(message: AppMessage) -> Self {
        match message.kind {
            AppMessageKind::Text(text) => Self::Text(text),
            AppMessageKind::GroupName { .. } | AppMessageKind::Unknown { .. } => Self::Unknown,
        }
    }
}

/// The delivery of an outgoing message to one recipient.
#[derive(Clone, PartialEq, Eq)]
pub struct Delivery {
    /// The recipient.
    pub member: MemberId,
    /// The recipient's name when the message was sent.
    pub name: String,
    /// The state of this recipient's copy.
    pub state: DeliveryState,
}

/// A summary of an outgoing message's delivery states over all recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The state to show: that of a failed copy if there is one, otherwise the least advanced.
    pub state: DeliveryState,
    /// How many copies are on the relay.
    pub on_relay: usize,
    /// The number of copies, excluding those withdrawn because the recipient left the group.
    pub total: usize,
    /// When the first copy got onto the relay.
    pub on_relay_at_ms: Option<u64>,
    /// The reason of the first failed copy, if any has failed.
    pub failure: Option<SendFailure>,
}

impl Progress {
    /// Summarises `deliveries`. Returns `None` if there are none, or all were withdrawn.
    #[must_use]
    pub fn of(deliveries: &[Delivery]) -> Option<Self> {
        let states = || {
            let states = deliveries.iter().map(|delivery| delivery.state);
            states.filter(|state| *state != DeliveryState::Withdrawn)
        };
        let on_relay_at_ms = states().filter_map(|state| match state {
            DeliveryState::OnRelay { at_ms } => Some(at_ms),
            _ => None,
        });
        let failure = states().find_map(|state| match state {
            DeliveryState::Failed(failure) => Some(failure),
            _ => None,
        });
        Some(Self {
            state: states().min_by_key(|state| progress_rank(*state))?,
            on_relay: on_relay_at_ms.clone().count(),
            total: states().count(),
            on_relay_at_ms: on_relay_at_ms.min(),
            failure,
        })
    }
}

/// The lowest-ranked state represents the message. A failure is lowest, as the user must act on it.
const fn progress_rank(state: DeliveryState) -> u8 {
    match state {
        DeliveryState::Failed(_) => 0,
        DeliveryState::Waiting => 1,
        DeliveryState::Sending => 2,
        DeliveryState::OnRelay { .. } | DeliveryState::Withdrawn => 3,
    }
}

/// An entry of the membership history: a device joined or left the group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredNote {
    /// The entry's position. Positions increase in the order of observation and are never reused.
    pub position: u64,
    /// Which device was added or removed, and by which member.
    pub note: MembershipNote,
}

/// The kind of change that an entry of the membership history records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NoteKind {
    /// The device created the group.
    Created,
    /// Another member admitted the device.
    Added,
    /// The device is a member, but this device doesn't know who admitted it.
    Found,
    /// The device left the group.
    Left,
    /// Another member removed the device.
    Removed,
    /// The device's admission is void, because its admitter had already been removed.
    Void,
}

impl NoteKind {
    /// The stable name of the value, for JSON and the message catalogue.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Created => "created",
            Self::Added => "added",
            Self::Found => "found",
            Self::Left => "left",
            Self::Removed => "removed",
            Self::Void => "void",
        }
    }
}

impl MembershipNote {
    /// Returns the kind of change that this entry records.
    #[must_use]
    pub fn kind(&self) -> NoteKind {
        let by = self.by.as_ref();
        let is_by_itself = by.map(|by| by.issuer == self.member.keys.signing);
        match (self.is_added, is_by_itself) {
            (true, Some(true)) => NoteKind::Created,
            (true, Some(false)) => NoteKind::Added,
            (true, None) => NoteKind::Found,
            (false, Some(true)) => NoteKind::Left,
            (false, Some(false)) => NoteKind::Removed,
            (false, None) => NoteKind::Void,
        }
    }
}

/// A delivery issue as recorded in the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredIssue {
    /// The id to pass to [`crate::Engine::dismiss_issue`].
    pub id: u64,
    /// When it happened.
    pub at_ms: u64,
    /// What happened.
    pub issue: DeliveryIssue,
}

/// How many delivery issues of each class there are.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct IssueSummary {
    /// Issues about blobs that can't be attributed to any member.
    pub junk: Option<RepeatedIssue>,
    /// Blobs that wait for an End-to-End Version that a member has announced.
    pub held: Option<RepeatedIssue>,
    /// All other issues.
    pub individual: u64,
    /// How many of those report a message that expired because a member didn't read its inbox.
    /// The client lists only the rest one by one.
    pub attributed: u64,
    /// The attributed issues by member, except for former members and those whose silence is
    /// dismissed.
    pub missed: std::collections::BTreeMap<MemberId, RepeatedIssue>,
    /// The highest End-to-End Version of this device and its members.
    pub announced_version: u32,
}

/// Several issues of one class, which are shown as a single entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RepeatedIssue {
    /// The newest of them.
    pub newest: StoredIssue,
    /// How many there are, including those whose rows were merged.
    pub count: u64,
}

redacted_debug!(StoredMessage(..));

redacted_debug!(Content(..));

redacted_debug!(Delivery(..));
