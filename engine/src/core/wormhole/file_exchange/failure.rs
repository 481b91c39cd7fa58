//! Why files weren't transferred, and how the two sides report that to each other.

use sealpost_protocol::wormhole::files::REJECTED;

use crate::core::wormhole::hand_over::TEXTS_ONLY;

/// The `error` of a side whose user has cancelled.
pub(super) const CANCELLED: &str = "transfer cancelled";

/// The `error` for an offer that got no decision in time.
pub(super) const EXPIRED: &str = "offer expired";

/// The `error` for an offer that is malformed or of an unknown kind.
pub(super) const UNKNOWN_OFFER: &str = "unknown offer type";

/// Why files weren't transferred by a short code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileFailure {
    /// The recipient declined the offer, or takes only texts.
    Declined,
    /// The other side's user cancelled.
    CancelledByPeer,
    /// The other side failed for a reason that has no variant here.
    FailedAtPeer,
    /// Neither a direct nor a relayed connection could be made.
    Unreachable,
    /// The transit connection broke, or was idle for too long.
    ConnectionLost,
    /// The recipient acknowledged a SHA-256 that differs from the sender's.
    WrongDigest,
    /// A record or an archive is invalid, or the content doesn't match the offer.
    Damaged,
    /// The destination's disk on this computer is full.
    DiskFull,
    /// The recipient reported that its disk is full.
    PeerDiskFull,
    /// The offer exceeds the limits of a transfer.
    TooLarge,
    /// A file to be sent has changed, or can't be read.
    Source,
    /// The destination can't be written.
    Destination,
}

impl FileFailure {
    /// All failures.
    pub const ALL: [Self; 12] = [
        Self::Declined,
        Self::CancelledByPeer,
        Self::FailedAtPeer,
        Self::Unreachable,
        Self::ConnectionLost,
        Self::WrongDigest,
        Self::Damaged,
        Self::DiskFull,
        Self::PeerDiskFull,
        Self::TooLarge,
        Self::Source,
        Self::Destination,
    ];

    /// The stable name of the failure.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Declined => "declined",
            Self::CancelledByPeer => "cancelledByPeer",
            Self::FailedAtPeer => "failedAtPeer",
            Self::Unreachable => "unreachable",
            Self::ConnectionLost => "connectionLost",
            Self::WrongDigest => "wrongDigest",
            Self::Damaged => "damaged",
            Self::DiskFull => "diskFull",
            Self::PeerDiskFull => "peerDiskFull",
            Self::TooLarge => "tooLarge",
            Self::Source => "source",
            Self::Destination => "destination",
        }
    }

    /// The text of the `error` message for this failure. These texts are part of the wire format.
    pub(super) const fn reason(self) -> &'static str {
        match self {
            Self::Declined => REJECTED,
            Self::CancelledByPeer => CANCELLED,
            Self::Unreachable => "no transit connection",
            Self::ConnectionLost => "connection lost",
            Self::WrongDigest => "wrong digest",
            Self::Damaged => "transfer damaged",
            Self::DiskFull | Self::PeerDiskFull => "disk full",
            Self::TooLarge => "transfer too large",
            Self::FailedAtPeer | Self::Source | Self::Destination => "transfer failed",
        }
    }

    /// Interprets the peer's `error`. The result never blames this computer's disk or files.
    pub(super) fn of_peer(reason: &str) -> Self {
        match Self::ALL.into_iter().find(|one| one.reason() == reason) {
            None if reason == TEXTS_ONLY => Self::Declined,
            Some(Self::DiskFull) => Self::PeerDiskFull,
            Some(Self::Source | Self::Destination) | None => Self::FailedAtPeer,
            Some(failure) => failure,
        }
    }
}
