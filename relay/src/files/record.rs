//! What a relay knows about one transfer, and its encoding on disk.
//!
//! Every field has a fixed offset, and all that change together are in the first 512 bytes. A
//! record can therefore be overwritten in place: a torn write leaves each field old or new, and
//! a release needs no free space.

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::Layout;

/// Identifies the encoding and its version.
const MAGIC: [u8; 4] = *b"SPF1";

/// How long an incomplete upload is kept after its last chunk.
pub(super) const ABANDONED_AFTER_MS: u64 = 24 * 3_600_000;

/// The least that a transfer counts against a quota, so that a quota also bounds their number.
pub(super) const CHARGE_BYTES_MIN: u64 = 1 << 20;

/// One transfer, or its tombstone.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(super) struct Record {
    pub(super) state: State,
    pub(super) layout: Layout,
    /// How many leading chunks are durable.
    pub(super) chunks: u32,
    pub(super) expires_at_ms: u64,
    /// When it was created or last gained a chunk.
    pub(super) active_at_ms: u64,
    /// The access token that it counts against, on a private relay.
    pub(super) account: Option<TokenHash>,
    /// The hash of each recipient's release token, and whether it was used.
    pub(super) recipients: Vec<(TokenHash, bool)>,
}

/// Whether a transfer has chunks, and why not.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) enum State {
    Live = 0,
    Cancelled = 1,
    Released = 2,
}

impl Record {
    pub(super) fn is_live(&self) -> bool {
        self.state == State::Live
    }

    /// The count of durable chunks, or the reason that a tombstone gives.
    pub(super) fn stored(&self) -> Result<u32, Rejection> {
        match self.state {
            State::Live => Ok(self.chunks),
            State::Cancelled => Err(Rejection::TransferCancelled),
            State::Released => Err(Rejection::TransferReleased),
        }
    }

    /// What it counts against quotas: its whole size, from the start.
    pub(super) fn charge(&self) -> u64 {
        match self.is_live() {
            true => self.layout.sealed_bytes().max(CHARGE_BYTES_MIN),
            false => 0,
        }
    }

    /// The bytes of its durable chunks.
    pub(super) fn stored_bytes(&self) -> u64 {
        Layout::offset(self.chunks).min(self.layout.sealed_bytes())
    }

    /// The bytes that are still to be uploaded.
    pub(super) fn missing_bytes(&self) -> u64 {
        match self.is_live() {
            true => self.layout.sealed_bytes() - self.stored_bytes(),
            false => 0,
        }
    }

    /// Whether its lifetime is over or its upload is abandoned.
    pub(super) fn is_due(&self, now_ms: u64) -> bool {
        let is_idle = now_ms.saturating_sub(self.active_at_ms) >= ABANDONED_AFTER_MS;
        now_ms >= self.expires_at_ms || (is_idle && self.missing_bytes() > 0)
    }

    /// Notes that a recipient is done. The last one turns the transfer into a tombstone.
    pub(super) fn release(&mut self, token: TokenHash) -> Result<(), Rejection> {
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

    /// Turns a live transfer into a tombstone. A tombstone keeps its first reason.
    pub(super) fn end(&mut self, state: State) {
        if self.is_live() {
            (self.state, self.account, self.recipients) = (state, None, Vec::new());
        }
    }

    pub(super) fn encode(&self) -> Vec<u8> {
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
    pub(super) fn decode(mut bytes: &[u8]) -> Option<Self> {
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
