//! The rules of link mailboxes, in which two paired devices exchange envelopes
//! (`docs/wire/link.md`).
//!
//! Claiming, storing, paging, pruning, erasing and expiry are pure functions, which the database
//! writer, the test store and the fault simulation share. They read no clock, never inspect an
//! envelope, and return their writes as `Change`s.
//!
//! Invariants:
//! - only storing an envelope or claiming extends a mailbox's lifetime, and nothing shortens it,
//!   not even a clock that is set back;
//! - a direction's `last` sequence number never decreases, even when envelopes are pruned;
//! - an expired mailbox is treated as missing, except that where claims are closed, the first claim
//!   to find it learns that it may be recreated. Reads therefore never remove a mailbox;
//! - only the holder of a mailbox's token can access it.

mod direction;
mod index;
mod memory;

pub(crate) use direction::DirectionSlots;
pub use index::MailboxSums;
pub(crate) use index::{Mailbox, MailboxIndex};
pub use memory::MemoryMailboxes;
use sealpost_protocol::limit;
use sealpost_protocol::link::key::{Direction, LinkToken, MailboxId};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;

/// What a relay keeps of a token: its SHA-256.
#[derive(Clone, Copy)]
pub struct TokenDigest([u8; limit::HASH_BYTES]);

impl TokenDigest {
    /// The digest of a token.
    pub(crate) fn of(token: &LinkToken) -> Self {
        Self(token.digest())
    }

    /// A stored digest.
    pub(crate) const fn from_bytes(bytes: [u8; limit::HASH_BYTES]) -> Self {
        Self(bytes)
    }

    /// The digest, for storing it.
    pub(crate) const fn as_bytes(&self) -> &[u8; limit::HASH_BYTES] {
        &self.0
    }

    /// Whether both are of the same token, in constant time.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.0.ct_eq(&other.0).into()
    }
}

redacted_debug!(TokenDigest(..));

/// The mailbox that a request names, and the token that it shows for it.
#[derive(Clone, Copy, Debug)]
pub struct MailboxAccess {
    /// The mailbox.
    pub mailbox: MailboxId,
    /// What is shown for it.
    pub token: TokenDigest,
}

impl MailboxAccess {
    /// Access by a token.
    pub fn new(mailbox: &MailboxId, token: &LinkToken) -> Self {
        Self {
            mailbox: *mailbox,
            token: TokenDigest::of(token),
        }
    }
}

/// What the rules need to know of an Envelope: its length and its SHA-256.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct EnvelopeDigest {
    bytes: u32,
    hash: [u8; limit::HASH_BYTES],
}

impl EnvelopeDigest {
    /// Measures an Envelope.
    ///
    /// # Errors
    ///
    /// Refuses one that is too large or too small to be one.
    pub(crate) fn of(envelope: &[u8]) -> Result<Self, Refusal> {
        if envelope.len() > limit::LINK_ENVELOPE_BYTES_MAX {
            return Err(Refusal::EnvelopeTooLarge);
        }
        if envelope.len() < limit::LINK_ENVELOPE_BYTES_MIN {
            return Err(Refusal::BadEnvelope);
        }
        let bytes = u32::try_from(envelope.len()).map_err(|_| Refusal::EnvelopeTooLarge)?;
        let hash = Sha256::digest(envelope).into();
        Ok(Self { bytes, hash })
    }

    /// A stored digest.
    pub(crate) const fn from_parts(bytes: u32, hash: [u8; limit::HASH_BYTES]) -> Self {
        Self { bytes, hash }
    }

    /// The Envelope's length.
    pub(crate) const fn bytes(&self) -> u32 {
        self.bytes
    }

    /// The Envelope's SHA-256.
    pub(crate) const fn hash(&self) -> &[u8; limit::HASH_BYTES] {
        &self.hash
    }
}

/// Why a mailbox doesn't do what it is asked.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Refusal {
    /// Unclaimed, erased or expired.
    #[error("there is no such mailbox")]
    NoMailbox,
    /// Nobody but this process may make one.
    #[error("mailboxes are claimed in the relay's own process only")]
    ClaimsClosed,
    /// Its time was over, and nobody but this process may make it again.
    #[error("the mailbox has ended, and the relay's own process may make it again")]
    Ended,
    /// Another token owns it.
    #[error("another token owns the mailbox")]
    WrongToken,
    /// The relay has as many mailboxes as it may have.
    #[error("there is no room for another mailbox")]
    RelayFull,
    /// The relay holds as many bytes as it may hold, or its disk does.
    #[error("there is no room for anything more")]
    NoRoom,
    /// Shorter than any envelope.
    #[error("the body is too short for an envelope")]
    BadEnvelope,
    /// Larger than any envelope.
    #[error("the body is too large for an envelope")]
    EnvelopeTooLarge,
    /// Nought, or more than JavaScript counts exactly.
    #[error("the sequence is out of range")]
    BadSequence,
    /// Not above the last one stored.
    #[error("the sequence is not above the last one stored")]
    SequenceTaken(DirectionHead),
    /// Too far above the last one stored.
    #[error("the sequence is too far above the last one stored")]
    SequenceJump,
    /// Every slot is taken.
    #[error("the direction has no free slot")]
    DirectionFull(DirectionHead),
}

/// The state of a direction, as every answer about it tells.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct DirectionHead {
    /// The highest sequence ever stored in it, pruned or not.
    pub last: Option<u64>,
    /// Envelopes stored now.
    pub count: u32,
    /// The lowest stored sequence.
    pub oldest: Option<u64>,
    /// When the claim came that made this mailbox, in milliseconds of the relay's own time.
    pub created_ms: u64,
    /// When the mailbox expires if nothing more happens, in seconds of the relay's own time.
    pub expires_s: u64,
}

/// A claim that succeeded.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Claimed {
    /// Whether this claim has made the mailbox.
    pub is_new: bool,
    /// When the claim came that made it, in milliseconds of the relay's own time.
    pub created_ms: u64,
    /// When it expires if nothing more happens, in seconds of the relay's own time.
    pub expires_s: u64,
}

/// A put that succeeded.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Stored {
    /// False if the same bytes were stored under this sequence before.
    pub is_new: bool,
    /// The direction afterwards.
    pub head: DirectionHead,
}

/// Which Envelopes a page has.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct PageIndex {
    /// The direction.
    pub(crate) head: DirectionHead,
    /// Envelopes beyond this page.
    pub(crate) more: u32,
    /// The sequences on it, ascending, and the lengths of their Envelopes.
    pub(crate) slots: Vec<(u64, u32)>,
    /// Names the mailbox in the store.
    pub(crate) number: u64,
}

impl PageIndex {
    /// Returns the first and the last sequence on the page, or `None` if it is empty.
    pub(crate) fn range(&self) -> Option<(u64, u64)> {
        Some((self.slots.first()?.0, self.slots.last()?.0))
    }

    pub(crate) fn to_page(&self, envelopes: Vec<(u64, bytes::Bytes)>) -> Page {
        Page {
            head: self.head,
            more: self.more,
            envelopes,
        }
    }
}

/// A page of a direction.
#[derive(Clone, Eq, PartialEq)]
pub struct Page {
    /// The direction.
    pub head: DirectionHead,
    /// Envelopes beyond this page.
    pub more: u32,
    /// Sequences and Envelopes, ascending.
    pub envelopes: Vec<(u64, bytes::Bytes)>,
}

redacted_debug!(Page(..));

/// Whether a claim may make a mailbox.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Making {
    /// It may, while there are fewer than so many.
    Below(u64),
    /// It may not.
    Closed,
    /// It may not, because nothing more can be written. One that is there lives longer all the
    /// same: whoever can't claim can't take away either, and the disk would stay full.
    NoRoom,
}

/// Why a mailbox is gone.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Going {
    /// One of its devices has erased it.
    Erased,
    /// Its time was over.
    Expired,
}

/// What a request has changed, and has to be written.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Change {
    /// A new mailbox.
    Created {
        /// Its name on the wire.
        mailbox: MailboxId,
        /// Its name in the store.
        number: u64,
        /// Who owns it.
        token: TokenDigest,
        /// The moment.
        at_ms: u64,
    },
    /// A mailbox lives longer.
    Touched {
        /// Its name in the store.
        number: u64,
        /// The moment that its life counts from.
        at_ms: u64,
    },
    /// The Envelope of the request takes a slot. The mailbox lives longer, too.
    Stored {
        /// The mailbox.
        mailbox: MailboxId,
        /// Its name in the store.
        number: u64,
        /// Which side.
        direction: Direction,
        /// The slot.
        sequence: u64,
        /// The Envelope.
        digest: EnvelopeDigest,
        /// The moment that its life counts from.
        at_ms: u64,
    },
    /// Slots are free again.
    Pruned {
        /// The mailbox.
        mailbox: MailboxId,
        /// Its name in the store.
        number: u64,
        /// Which side.
        direction: Direction,
        /// The last of them.
        through: u64,
    },
    /// A mailbox is gone with everything in it.
    Gone {
        /// The mailbox.
        mailbox: MailboxId,
        /// Its name in the store.
        number: u64,
        /// Why.
        going: Going,
    },
}
