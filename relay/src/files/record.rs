//! The metadata record of one file transfer, and its encoding on disk.
//!
//! Every field has a fixed offset, and fields that change together are in the first 512 bytes. A
//! record can therefore be overwritten in place: a torn write leaves each field old or new, and
//! releasing a transfer works on a full disk.

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::limit::CHUNKS_IN_FLIGHT_MAX;
use sealpost_protocol::transfer::Layout;

/// Identifies the encoding and its version.
const MAGIC: [u8; 4] = *b"SPF1";

/// How long an incomplete upload is kept after its last chunk.
pub(crate) const ABANDONED_AFTER_MS: u64 = 24 * 3_600_000;

/// The minimum bytes charged per transfer, so that a byte quota also limits how many there can be.
pub(crate) const CHARGE_BYTES_MIN: u64 = 1 << 20;

/// Returns how many chunks an upload may have written in total while only `stored` are committed.
pub(crate) const fn writable_chunks(stored: u32) -> u32 {
    match stored {
        0 => 1,
        _ => stored.saturating_add(CHUNKS_IN_FLIGHT_MAX),
    }
}

/// A transfer's metadata. After the transfer ends, it remains as a *tombstone* that says why.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Record {
    pub(crate) state: State,
    pub(crate) layout: Layout,
    /// How many leading chunks are durable.
    pub(crate) chunks: u32,
    pub(crate) expires_at_ms: u64,
    /// When the transfer was created or last committed a chunk.
    pub(crate) active_at_ms: u64,
    /// The access token whose quota the transfer counts against, on a private relay.
    pub(crate) account: Option<TokenHash>,
    /// The hash of each recipient's release token, and whether it was used.
    pub(crate) recipients: Vec<(TokenHash, bool)>,
}

/// Whether a transfer is live, was cancelled by its sender, or was released by all recipients.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum State {
    Live = 0,
    Cancelled = 1,
    Released = 2,
}

impl Record {
    pub(crate) fn is_live(&self) -> bool {
        self.state == State::Live
    }

    /// Returns the number of durable chunks, or the reason why the transfer has ended.
    pub(crate) fn stored(&self) -> Result<u32, Rejection> {
        match self.state {
            State::Live => Ok(self.chunks),
            State::Cancelled => Err(Rejection::TransferCancelled),
            State::Released => Err(Rejection::TransferReleased),
        }
    }

    /// Returns the bytes that count against quotas: the chunks that are stored or may be in flight.
    /// The declared size isn't charged up front, so an idle upload can't hog the quota.
    pub(crate) fn charge(&self) -> u64 {
        match self.is_live() {
            true => (self.layout.sealed_bytes() - self.unreserved_bytes()).max(CHARGE_BYTES_MIN),
            false => 0,
        }
    }

    /// Returns the bytes of the declared size that don't count against quotas yet.
    pub(crate) fn unreserved_bytes(&self) -> u64 {
        let reserved = Layout::offset(writable_chunks(self.chunks));
        self.layout.sealed_bytes().saturating_sub(reserved)
    }

    pub(crate) fn stored_bytes(&self) -> u64 {
        Layout::offset(self.chunks).min(self.layout.sealed_bytes())
    }

    /// The bytes that are still to be uploaded.
    pub(crate) fn missing_bytes(&self) -> u64 {
        match self.is_live() {
            true => self.layout.sealed_bytes() - self.stored_bytes(),
            false => 0,
        }
    }

    /// Returns whether the transfer should be deleted, because it has expired or was abandoned.
    pub(crate) fn is_due(&self, now_ms: u64) -> bool {
        now_ms >= self.due_ms()
    }

    /// Like [`Self::is_due`], but also if it expires by `due_ms`, which counts the relay's time off.
    /// That time abandons no upload, as its sender couldn't have continued.
    pub(crate) fn is_due_by(&self, now_ms: u64, due_ms: u64) -> bool {
        self.is_due(now_ms) || due_ms >= self.expires_at_ms
    }

    /// Returns when the transfer will expire or, if no more chunks arrive, count as abandoned.
    pub(crate) fn due_ms(&self) -> u64 {
        let abandoned_ms = self.active_at_ms.saturating_add(ABANDONED_AFTER_MS);
        match self.missing_bytes() {
            0 => self.expires_at_ms,
            _ => self.expires_at_ms.min(abandoned_ms),
        }
    }

    /// Records that a recipient no longer needs the transfer. The last release ends the transfer.
    pub(crate) fn release(&mut self, token: TokenHash) -> Result<(), Rejection> {
        let mut is_listed = !self.is_live();
        for (_, released) in self.recipients.iter_mut().filter(|one| one.0 == token) {
            (*released, is_listed) = (true, true);
        }
        if !is_listed {
            return Err(Rejection::TokenUnknown);
        }
        if self.recipients.iter().all(|(_, released)| *released) {
            self.end(State::Released);
        }
        Ok(())
    }

    /// Cancels the transfer. It returns a `Result` only to be usable in place of [`Self::release`].
    pub(crate) fn cancel(&mut self) -> Result<(), Rejection> {
        self.end(State::Cancelled);
        Ok(())
    }

    /// Ends a live transfer with `state`. A transfer that has already ended keeps its state.
    pub(crate) fn end(&mut self, state: State) {
        if self.is_live() {
            (self.state, self.account, self.recipients) = (state, None, Vec::new());
        }
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::from(MAGIC);
        bytes.push(self.state as u8);
        bytes.extend(self.layout.sealed_bytes().to_be_bytes());
        bytes.extend(self.chunks.to_be_bytes());
        bytes.extend(self.expires_at_ms.to_be_bytes());
        bytes.extend(self.active_at_ms.to_be_bytes());
        bytes.extend((self.recipients.len() as u64).to_be_bytes());
        let no_account = (TokenHash::from_bytes([0; 32]), false);
        let account = self.account.map_or(no_account, |hash| (hash, true));
        for (hash, flag) in [&account].into_iter().chain(&self.recipients) {
            bytes.extend(hash.as_bytes());
            bytes.push(u8::from(*flag));
        }
        bytes
    }

    /// Decodes a record. Trailing bytes, left when it overwrote a longer record, are ignored.
    pub(crate) fn decode(mut bytes: &[u8]) -> Option<Self> {
        let bytes = &mut bytes;
        let state = match (take(bytes)?, take(bytes)?) {
            (MAGIC, [0]) => State::Live,
            (MAGIC, [1]) => State::Cancelled,
            (MAGIC, [2]) => State::Released,
            _ => return None,
        };
        let layout = Layout::new(u64::from_be_bytes(take(bytes)?))?;
        let chunks = u32::from_be_bytes(take(bytes)?);
        let expires_at_ms = u64::from_be_bytes(take(bytes)?);
        let active_at_ms = u64::from_be_bytes(take(bytes)?);
        let count = u64::from_be_bytes(take(bytes)?);
        let mut flagged = || Some((TokenHash::from_bytes(take(bytes)?), take(bytes)? == [1]));
        let (account, has_account) = flagged()?;
        let recipients = (0..count).map(|_| flagged()).collect::<Option<_>>()?;
        (chunks <= layout.chunks()).then_some(Self {
            state,
            layout,
            chunks,
            expires_at_ms,
            active_at_ms,
            account: has_account.then_some(account),
            recipients,
        })
    }
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (first, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*first)
}
