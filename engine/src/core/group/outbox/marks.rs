//! The stored record of which relays hold one recipient's unconfirmed copies.
//!
//! A relay gets those copies oldest first and none is skipped, so its marks always form a prefix of
//! the queue. One cursor per relay describes them, however many copies there are.

use sealpost_protocol::key::NoisePublic;

use crate::core::group::contact::Contact;

/// The marks of one recipient's copies. They are stored as one protobuf value.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct Marks {
    /// The recipient's signing key.
    #[prost(bytes = "vec", tag = "1")]
    pub(in crate::core) member: Vec<u8>,
    /// The copies that no longer count as waiting.
    #[prost(message, required, tag = "2")]
    pub(in crate::core) kept: Cursor,
    #[prost(message, repeated, tag = "3")]
    pub(in crate::core) relays: Vec<RelayMarks>,
    #[prost(message, optional, tag = "4")]
    pub(in crate::core) sole: Option<SoleRelay>,
    /// The waiting copies whose message the user has deleted.
    #[prost(uint64, repeated, tag = "5")]
    pub(in crate::core) deleted: Vec<u64>,
    #[prost(message, optional, tag = "6")]
    pub(in crate::core) parked: Option<Parked>,
    /// The last `Sync` copy that may be shown as refused by the recipient's clock.
    #[prost(uint64, tag = "9")]
    pub(in crate::core) refused_through: u64,
    #[prost(message, required, tag = "15")]
    pub(in crate::core) contact: Contact,
}

redacted_debug!(Marks(..));

/// The range of the `Sync` copies that wait for the recipient's update.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Parked {
    #[prost(uint64, tag = "1")]
    pub(in crate::core) first: u64,
    #[prost(uint64, tag = "2")]
    pub(in crate::core) last: u64,
    /// The copies in between that don't wait.
    #[prost(uint64, repeated, tag = "3")]
    pub(in crate::core) except: Vec<u64>,
}

/// The marks of one relay.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct RelayMarks {
    #[prost(bytes = "vec", tag = "1")]
    pub(in crate::core) relay: Vec<u8>,
    #[prost(message, required, tag = "2")]
    pub(in crate::core) stored: Cursor,
    #[prost(uint64, tag = "3")]
    pub(in crate::core) removal: u64,
    #[prost(message, required, tag = "4")]
    pub(in crate::core) queries: Queries,
}

/// The last sequence numbers of a prefix of a queue. There are two, because control messages
/// overtake `Sync` messages that are held.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Cursor {
    #[prost(uint64, tag = "1")]
    pub(in crate::core) control: u64,
    #[prost(uint64, tag = "2")]
    pub(in crate::core) sync: u64,
}

impl Cursor {
    pub(in crate::core) const START: Self = Self::at(0);
    pub(in crate::core) const END: Self = Self::at(u64::MAX);

    pub(in crate::core) const fn at(sequence: u64) -> Self {
        Self {
            control: sequence,
            sync: sequence,
        }
    }

    pub(in crate::core) fn min(self, other: Self) -> Self {
        Self {
            control: self.control.min(other.control),
            sync: self.sync.min(other.sync),
        }
    }

    pub(in crate::core) fn max(self, other: Self) -> Self {
        Self {
            control: self.control.max(other.control),
            sync: self.sync.max(other.sync),
        }
    }
}

/// The backoff of the queries on one relay. It is stored, so that a series of short-lived programs
/// doesn't fill the inbox of a member that is off.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Queries {
    /// How many of the latest copies on the relay no query has listed.
    #[prost(uint32, tag = "1")]
    pub(in crate::core) unlisted: u32,
    /// How many timed queries in a row have gone unanswered.
    #[prost(uint32, tag = "2")]
    pub(in crate::core) unanswered: u32,
    /// How many answers in a row have shown that the relay lost copies.
    #[prost(uint32, tag = "3")]
    pub(in crate::core) losses: u32,
    /// When the last timed query was pushed.
    #[prost(uint64, tag = "4")]
    pub(in crate::core) last_ms: u64,
}

/// Confines a queue to one relay, which may hold copies that an earlier release didn't keep. On
/// another relay, later copies could overtake those.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct SoleRelay {
    /// The relay's key, or nothing for home.
    #[prost(bytes = "vec", tag = "1")]
    pub(in crate::core) relay: Vec<u8>,
    /// Since when copies have been kept, or `None` before this release has first run.
    #[prost(uint64, optional, tag = "2")]
    pub(in crate::core) kept_since_ms: Option<u64>,
}

/// Reads a stored relay key.
pub(crate) fn relay_key(bytes: &[u8]) -> Option<NoisePublic> {
    bytes.try_into().ok().map(NoisePublic::from_bytes)
}
