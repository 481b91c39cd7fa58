//! The message types that the core passes to the message handler and to the store.
//!
//! Message bodies never appear in `Debug` output.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::event::Member;
use super::issue::SendFailure;

/// The id inside an application body. Each id is shown once per author.
pub type AppMessageId = [u8; 16];

/// A received message on its way to the message handler.
#[derive(Clone, PartialEq, Eq)]
pub struct Message {
    /// The message's id, which stays the same if the message is delivered again.
    pub id: MessageId,
    /// The author as listed at the time of handling.
    pub from: Member,
    /// When the message was sent, in Unix ms by the author's clock.
    pub sent_at_ms: u64,
    /// The bytes given to `send`.
    pub body: Vec<u8>,
}

redacted_debug!(Message(..));

impl Message {
    /// Returns the message's text, or `None` for any other kind of body, such as a file offer.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        match Body::decode(&self.body).kind {
            BodyKind::Text(text) => Some(text),
            _ => None,
        }
    }
}

/// A new row of the message history. The store gives it its position.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct NewMessage {
    /// The Message ID; unique in the history.
    pub id: MessageId,
    /// Whether this device sent it.
    pub own: bool,
    /// The author.
    pub author: MemberId,
    /// The author's name when the message was stored.
    pub author_name: DeviceName,
    /// The id inside the body, where the body could be decoded; unique per author.
    pub app_id: Option<AppMessageId>,
    /// The unmodified body, so that a later release can show content that this one can't decode.
    pub body: Vec<u8>,
    /// When the message was sent, in Unix ms by the author's clock.
    pub sent_at_ms: u64,
    /// When this device stored it.
    pub stored_at_ms: u64,
    /// The recipients of an outgoing message. Each delivery starts as [`DeliveryState::Waiting`].
    pub recipients: Vec<Member>,
}

redacted_debug!(NewMessage(..));

/// The data needed to delete or resend a stored message.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct MessageHandle {
    /// The message's position in the history.
    pub position: u64,
    /// The original message id, and the ids under which the message was resent.
    pub ids: Vec<MessageId>,
    /// Its body.
    pub body: Vec<u8>,
    /// The recipients for which sending failed.
    pub failed: Vec<MemberId>,
    /// Whether at least one copy has reached the relay.
    pub has_left: bool,
}

redacted_debug!(MessageHandle(..));

/// What the outbox knows of one recipient's copy of a message.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct CopyOutcome {
    /// The recipient.
    pub recipient: SigningPublic,
    /// How far the copy has come.
    pub state: DeliveryState,
    /// Whether the recipient has answered that it has the copy, which it does with receipts off too.
    pub is_confirmed: bool,
}

redacted_debug!(CopyOutcome { state });

/// The progress of an outgoing message towards one recipient, as far as the relay confirms it. The
/// recipient's receipts are in [`super::history::Details`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DeliveryState {
    /// In the outbox, or held back until it is known whether the recipient had joined.
    Waiting,
    /// Pushed, but not yet acknowledged. This isn't stored, so a restart reverts it to `Waiting`.
    Sending,
    /// The relay stored it.
    OnRelay {
        /// When this device committed the relay's acknowledgement, in Unix ms.
        at_ms: u64,
    },
    /// It hasn't reached this recipient, as far as is known. Only a copy that was on a relay and
    /// has [`SendFailure::Expired`] may still be resent automatically.
    Failed(SendFailure),
    /// Sending was cancelled because the recipient or this device left the group.
    Withdrawn,
}

impl DeliveryState {
    /// The stable name of the state, without its details.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Sending => "sending",
            Self::OnRelay { .. } => "onRelay",
            Self::Failed(_) => "failed",
            Self::Withdrawn => "withdrawn",
        }
    }
}
