//! Delivery issues: the named exceptions to the delivery promise (`docs/delivery-issues.md`).
//!
//! An issue is committed in the same transaction as the rejection that it reports. Only then is the
//! blob acknowledged or the issue shown, so a crash loses none. An issue holds no message text.

use std::borrow::Cow;

use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;
use sealpost_protocol::message_id::MessageId;

/// An exception to the promise that every message arrives, in order, once.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DeliveryIssue {
    /// A blob couldn't be used.
    Unreadable(Unreadable),
    /// A message came from a device that isn't allowed to send it.
    Unauthorized,
    /// A blob of a newer End-to-End Version waits on the relay for an upgrade.
    HeldForUpgrade {
        /// The version that the blob claims to have. It isn't authenticated.
        version: u32,
    },
    /// The message handler failed at every attempt.
    HandlerGaveUp {
        /// The message.
        message: MessageId,
        /// The error that the handler returned on its last attempt.
        error: HandlerError,
    },
    /// A message won't reach at least one of its recipients.
    SendFailed {
        /// The message.
        message: MessageId,
        /// Why sending failed.
        failure: SendFailure,
    },
    /// Two different messages from one author have the same id, which means that the author's
    /// device was cloned. The second message can't be shown.
    IdReused {
        /// The id of the second message.
        message: MessageId,
    },
    /// Another program uses the keys of this device: its profile was copied.
    DeviceCopied,
    /// The store is out of date: it is a restored backup or a copy, and the same keys have since
    /// been used with another store.
    StoreRestored,
    /// The store was corrupt, and its readable data was copied into a new one.
    StoreRepaired,
    /// The store's format was too old to read, so the store was reset. This device is no longer in
    /// the group, and its history is lost.
    StoreReset,
    /// The device was disconnected for longer than a relay keeps messages, so messages that were
    /// sent to it in that time may have expired.
    AwayTooLong {
        /// When the device was last connected to its relay, in Unix ms.
        since_ms: u64,
    },
    /// The disk has no room for a copy of files that no other device is known to keep. The issue
    /// ends when that changes.
    NoRoomForFiles {
        /// The message that offers the files.
        message: MessageId,
        /// Whether this device has sent them.
        is_own: bool,
    },
}

impl DeliveryIssue {
    /// The stable names of all issues, in the order in which they are explained.
    pub const CODES: [&str; 19] = [
        "unreadable.malformed",
        "unreadable.senderOutdated",
        "unreadable.expired",
        "unreadable.droppedWhileHeld",
        "unauthorized",
        "heldForUpgrade",
        "handlerGaveUp",
        "sendFailed.tooLarge",
        "sendFailed.malformed",
        "sendFailed.expired",
        "sendFailed.lost",
        "idReused",
        "deviceCopied",
        "storeRestored",
        "storeRepaired",
        "storeReset",
        "awayTooLong",
        "noRoomForFiles.sent",
        "noRoomForFiles.received",
    ];

    /// The stable name of the issue. A nested reason follows a dot, as in `sendFailed.expired`.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Unreadable(Unreadable::Malformed) => "unreadable.malformed",
            Self::Unreadable(Unreadable::SenderOutdated) => "unreadable.senderOutdated",
            Self::Unreadable(Unreadable::Expired) => "unreadable.expired",
            Self::Unreadable(Unreadable::DroppedWhileHeld) => "unreadable.droppedWhileHeld",
            Self::Unauthorized => "unauthorized",
            Self::HeldForUpgrade { .. } => "heldForUpgrade",
            Self::HandlerGaveUp { .. } => "handlerGaveUp",
            Self::SendFailed { failure, .. } => match failure {
                SendFailure::TooLarge => "sendFailed.tooLarge",
                SendFailure::Malformed => "sendFailed.malformed",
                SendFailure::Expired => "sendFailed.expired",
                SendFailure::Lost => "sendFailed.lost",
            },
            Self::IdReused { .. } => "idReused",
            Self::DeviceCopied => "deviceCopied",
            Self::StoreRestored => "storeRestored",
            Self::StoreRepaired => "storeRepaired",
            Self::StoreReset => "storeReset",
            Self::AwayTooLong { .. } => "awayTooLong",
            Self::NoRoomForFiles { is_own: true, .. } => "noRoomForFiles.sent",
            Self::NoRoomForFiles { is_own: false, .. } => "noRoomForFiles.received",
        }
    }

    /// The id of the affected message, if the issue concerns one.
    #[must_use]
    pub const fn message(&self) -> Option<&MessageId> {
        match self {
            Self::HandlerGaveUp { message, .. }
            | Self::SendFailed { message, .. }
            | Self::NoRoomForFiles { message, .. }
            | Self::IdReused { message } => Some(message),
            Self::Unreadable(_)
            | Self::Unauthorized
            | Self::HeldForUpgrade { .. }
            | Self::DeviceCopied
            | Self::StoreRestored
            | Self::StoreRepaired
            | Self::StoreReset
            | Self::AwayTooLong { .. } => None,
        }
    }

    /// The value of the store's detail column: the handler's error text, or `since_ms`.
    #[must_use]
    pub fn detail(&self) -> Option<Cow<'_, str>> {
        match self {
            Self::HandlerGaveUp { error, .. } => Some(error.as_str().into()),
            Self::AwayTooLong { since_ms } => Some(since_ms.to_string().into()),
            _ => None,
        }
    }

    /// The span from which messages may be missing, in Unix ms, for an issue raised at `at_ms`.
    #[must_use]
    pub const fn missing_span(&self, at_ms: u64) -> Option<(u64, u64)> {
        match self {
            Self::AwayTooLong { since_ms } => {
                Some((*since_ms, at_ms.saturating_sub(RELAY_LIFE_MS_MAX)))
            }
            _ => None,
        }
    }

    /// The version of a [`Self::HeldForUpgrade`] issue, which is stored in its own column.
    #[must_use]
    pub const fn version(&self) -> Option<u32> {
        match self {
            Self::HeldForUpgrade { version } => Some(*version),
            _ => None,
        }
    }

    /// Rebuilds a stored issue. Returns `None` if `code` is unknown or a required value is missing.
    #[must_use]
    pub(crate) fn from_columns(
        code: &str,
        message: Option<MessageId>,
        version: Option<u32>,
        detail: Option<&str>,
    ) -> Option<Self> {
        let failed = |failure| message.map(|message| Self::SendFailed { message, failure });
        let no_room = |is_own| message.map(|message| Self::NoRoomForFiles { message, is_own });
        match code {
            "unreadable.malformed" => Some(Self::Unreadable(Unreadable::Malformed)),
            "unreadable.senderOutdated" => Some(Self::Unreadable(Unreadable::SenderOutdated)),
            "unreadable.expired" => Some(Self::Unreadable(Unreadable::Expired)),
            "unreadable.droppedWhileHeld" => Some(Self::Unreadable(Unreadable::DroppedWhileHeld)),
            "unauthorized" => Some(Self::Unauthorized),
            "heldForUpgrade" => version.map(|version| Self::HeldForUpgrade { version }),
            "handlerGaveUp" => message.map(|message| Self::HandlerGaveUp {
                message,
                error: HandlerError::new(detail.unwrap_or_default()),
            }),
            "sendFailed.tooLarge" => failed(SendFailure::TooLarge),
            "sendFailed.malformed" => failed(SendFailure::Malformed),
            "sendFailed.expired" => failed(SendFailure::Expired),
            "sendFailed.lost" => failed(SendFailure::Lost),
            "idReused" => message.map(|message| Self::IdReused { message }),
            "deviceCopied" => Some(Self::DeviceCopied),
            "storeRestored" => Some(Self::StoreRestored),
            "storeRepaired" => Some(Self::StoreRepaired),
            "storeReset" => Some(Self::StoreReset),
            "awayTooLong" => detail
                .and_then(|since_ms| since_ms.parse().ok())
                .map(|since_ms| Self::AwayTooLong { since_ms }),
            "noRoomForFiles.sent" => no_room(true),
            "noRoomForFiles.received" => no_room(false),
            _ => None,
        }
    }
}

/// Why a blob couldn't be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Unreadable {
    /// The blob isn't a valid envelope for this device.
    Malformed,
    /// The sender uses a protocol version that is no longer supported.
    SenderOutdated,
    /// The message is older than the replay window, in which duplicates can be detected.
    Expired,
    /// The blob was held until an upgrade, but was evicted to make room for later ones.
    DroppedWhileHeld,
}

/// Why a message won't reach a recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SendFailure {
    /// The relay accepts only smaller messages.
    TooLarge,
    /// The relay rejected the push as malformed.
    Malformed,
    /// The message couldn't be pushed to the relay within 30 days. As a delivery state, it also
    /// means that the recipient didn't confirm it in that time, or refuses it as too old.
    Expired,
    /// The recipient had the message, but was restored from an older copy. Whoever has stolen its
    /// keys could claim the same, so only the user sends the message again.
    Lost,
}

impl SendFailure {
    /// Every failure.
    pub const ALL: [Self; 4] = [Self::TooLarge, Self::Malformed, Self::Expired, Self::Lost];

    /// The stable name of the failure.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::TooLarge => "tooLarge",
            Self::Malformed => "malformed",
            Self::Expired => "expired",
            Self::Lost => "lost",
        }
    }

    /// Parses a name returned by [`Self::code`].
    #[must_use]
    pub(crate) fn from_code(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|failure| failure.code() == code)
    }
}

/// The error that a message handler returns. The app's text may contain private data, so `Debug`
/// and `Display` omit it; read it with [`HandlerError::as_str`].
#[derive(Clone, PartialEq, Eq, Default, thiserror::Error)]
#[error("the message handler failed")]
pub struct HandlerError(String);

impl HandlerError {
    /// The most bytes of a handler's text that are kept.
    pub const BYTES_MAX: usize = 1024;

    /// Creates an error, truncating `text` to [`HandlerError::BYTES_MAX`] at a character boundary.
    #[must_use]
    pub fn new(text: &str) -> Self {
        let (kept, _) = text.split_at(text.floor_char_boundary(Self::BYTES_MAX));
        Self(kept.to_owned())
    }

    /// The text itself.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

redacted_debug!(HandlerError(..));

#[cfg(test)]
mod tests {
    use super::*;

    fn every_issue() -> Vec<DeliveryIssue> {
        let message = MessageId::from_bytes([7; 32]);
        let mut issues = vec![
            DeliveryIssue::Unreadable(Unreadable::Malformed),
            DeliveryIssue::Unreadable(Unreadable::SenderOutdated),
            DeliveryIssue::Unreadable(Unreadable::Expired),
            DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld),
            DeliveryIssue::Unauthorized,
            DeliveryIssue::HeldForUpgrade { version: 9 },
            DeliveryIssue::HandlerGaveUp {
                message,
                error: HandlerError::new("why"),
            },
            DeliveryIssue::IdReused { message },
            DeliveryIssue::DeviceCopied,
            DeliveryIssue::StoreRestored,
            DeliveryIssue::StoreRepaired,
            DeliveryIssue::StoreReset,
            DeliveryIssue::AwayTooLong { since_ms: 1 },
        ];
        issues
            .extend([true, false].map(|is_own| DeliveryIssue::NoRoomForFiles { message, is_own }));
        issues
            .extend(SendFailure::ALL.map(|failure| DeliveryIssue::SendFailed { message, failure }));
        issues
    }

    #[test]
    fn every_issue_is_read_back_from_its_columns() {
        for issue in every_issue() {
            let read = DeliveryIssue::from_columns(
                issue.code(),
                issue.message().copied(),
                issue.version(),
                issue.detail().as_deref(),
            );
            assert_eq!(read, Some(issue));
        }
    }

    #[test]
    fn every_code_is_that_of_an_issue_and_listed_once() {
        let mut codes: Vec<_> = every_issue().iter().map(DeliveryIssue::code).collect();
        let mut listed = DeliveryIssue::CODES.to_vec();
        codes.sort_unstable();
        listed.sort_unstable();
        assert_eq!(codes, listed);
    }

    #[test]
    fn columns_that_lack_their_detail_are_refused() {
        for code in [
            "heldForUpgrade",
            "handlerGaveUp",
            "sendFailed.expired",
            "sent",
        ] {
            assert_eq!(
                DeliveryIssue::from_columns(code, None, None, None),
                None,
                "{code}"
            );
        }
    }

    #[test]
    fn a_handler_text_is_cut_at_a_character_and_never_printed() {
        let error = HandlerError::new(&"é".repeat(HandlerError::BYTES_MAX));
        assert_eq!(error.as_str().len(), HandlerError::BYTES_MAX);
        let shown = format!(
            "{:?} {}",
            HandlerError::new("canary"),
            HandlerError::new("canary")
        );
        assert!(!shown.contains("canary"));
    }
}
