//! What a relay knows about one transfer, and its encoding on disk.
//!
//! Every field has a fixed offset, and all that change together are in the first 512 bytes. A
//! record can therefore be overwritten in place: a torn write leaves each field old or new, and
//! a release needs no free space.

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::limit::CHUNKS_IN_FLIGHT_MAX;
use sealpost_protocol::transfer::Layout;

/// Identifies the encoding and its version.
const MAGIC: [u8; 4] = *b"SPF1";

/// How long an incomplete upload is kept after its last chunk.
pub(crate) const ABANDONED_AFTER_MS: u64 = 24 * 3_600_000;

/// The least that a transfer counts against a quota, so that a quota also bounds their number.
pub(crate) const CHARGE_BYTES_MIN: u64 = 1 << 20;

/// How many leading chunks an upload may have written while `stored` are durable.
pub(crate) const fn writable_chunks(stored: u32) -> u32 {
    match stored {
        0 => 1,
        _ => stored.saturating_add(CHUNKS_IN_FLIGHT_MAX),
    }
}

/// One transfer, or its tombstone.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Record {
    pub(crate) state: State,
    pub(crate) layout: Layout,
    /// How many leading chunks are durable.
    pub(crate) chunks: u32,
    pub(crate) expires_at_ms: u64,
    /// When it was created or last gained a chunk.
    pub(crate) active_at_ms: u64,
    /// The access token that it counts against, on a private relay.
    pub(crate) account: Option<TokenHash>,
    /// The hash of each recipient's release token, and whether it was used.
    pub(crate) recipients: Vec<(TokenHash, bool)>,
}

/// Whether a transfer has chunks, and why not.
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

    /// The count of durable chunks, or the reason that a tombstone gives.
    pub(crate) fn stored(&self) -> Result<u32, Rejection> {
        match self.state {
            State::Live => Ok(self.chunks),
            State::Cancelled => Err(Rejection::TransferCancelled),
            State::Released => Err(Rejection::TransferReleased),
        }
    }

    /// What it counts against quotas: the chunks that it has or may be writing. The size that
    /// its sender has merely declared takes nothing from others.
    pub(crate) fn charge(&self) -> u64 {
        match self.is_live() {
            true => (self.layout.sealed_bytes() - self.unreserved_bytes()).max(CHARGE_BYTES_MIN),
            false => 0,
        }
    }

    /// The bytes that its charge doesn't cover yet.
    pub(crate) fn unreserved_bytes(&self) -> u64 {
        let reserved = Layout::offset(writable_chunks(self.chunks));
        self.layout.sealed_bytes().saturating_sub(reserved)
    }

    /// The bytes of its durable chunks.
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

    /// Whether its lifetime is over or its upload is abandoned.
    pub(crate) fn is_due(&self, now_ms: u64) -> bool {
        now_ms >= self.due_ms()
    }

    /// When it is due, unless it gains a chunk.
    pub(crate) fn due_ms(&self) -> u64 {
        let abandoned_ms = self.active_at_ms.saturating_add(ABANDONED_AFTER_MS);
        match self.missing_bytes() {
            0 => self.expires_at_ms,
            _ => self.expires_at_ms.min(abandoned_ms),
        }
    }

    /// Notes that a recipient is done. The last one turns the transfer into a tombstone.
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

    /// Ends the transfer for its sender. It can't fail, and has the shape of [`Self::release`].
    pub(crate) fn cancel(&mut self) -> Result<(), Rejection> {
        self.end(State::Cancelled);
        Ok(())
    }

    /// Turns a live transfer into a tombstone. A tombstone keeps its first reason.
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

    /// Ignores trailing bytes, which a tombstone leaves of the record that it overwrote.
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
