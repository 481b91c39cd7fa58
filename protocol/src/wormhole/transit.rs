//! Magic Wormhole's transit protocol: the handshakes and encrypted records of the connection that
//! carries files (`docs/wire/wormhole-files.md`).

use bytes::{Buf as _, BytesMut};
use dryoc::classic::crypto_secretbox::{crypto_secretbox_easy, crypto_secretbox_open_easy};
use thiserror::Error;

use super::key::WormholeKey;
use crate::label;
use crate::limit::{KEY_BYTES, TRANSIT_RECORD_BYTES_MAX, WORMHOLE_NONCE_BYTES};
use crate::secret::secret_bytes;

/// What a transit relay writes once it has paired two connections.
pub const PAIRED: &[u8] = b"ok\n";

/// What the sender writes on the one connection that it chooses.
pub const CHOSEN: &[u8] = b"go\n";

const LENGTH_BYTES: usize = 4;
const TAG_BYTES: usize = 16;

/// What a record's length counts besides the plaintext.
const OVERHEAD_BYTES: usize = WORMHOLE_NONCE_BYTES + TAG_BYTES;

/// A side of a transit connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It has the files, and chooses the connection.
    Sender,
    /// It gets the files.
    Receiver,
}

impl Role {
    /// The role of the other side.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Sender => Self::Receiver,
            Self::Receiver => Self::Sender,
        }
    }
}

/// The key from which a transfer's handshakes and record keys are derived.
#[derive(Clone)]
pub struct TransitKey([u8; KEY_BYTES]);

secret_bytes!(TransitKey);

impl TransitKey {
    /// Derives it from the result of a wormhole's key exchange.
    #[must_use]
    pub fn of(key: &WormholeKey) -> Self {
        Self(*key.derive(label::WORMHOLE_TRANSIT).as_bytes())
    }

    /// What `author` writes first to the other side.
    #[must_use]
    pub fn handshake(&self, author: Role) -> Vec<u8> {
        let (name, purpose) = match author {
            Role::Sender => ("sender", label::TRANSIT_SENDER),
            Role::Receiver => ("receiver", label::TRANSIT_RECEIVER),
        };
        let proof = hex::encode(self.derive(purpose).as_bytes());
        format!("transit {name} {proof} ready\n\n").into_bytes()
    }

    /// What a side writes first to a transit relay. `side` is random, and the same on all of its
    /// connections, so that the relay doesn't pair two of them.
    #[must_use]
    pub fn relay_handshake(&self, side: u64) -> Vec<u8> {
        let token = hex::encode(self.derive(label::TRANSIT_RELAY_TOKEN).as_bytes());
        format!("please relay {token} for side {side:016x}\n").into_bytes()
    }

    /// The cipher of the chosen connection. Its nonces start at zero, so a key must serve only one.
    #[must_use]
    pub fn into_cipher(self, own: Role) -> RecordCipher {
        let direction = |author| Direction {
            key: self.derive(match author {
                Role::Sender => label::TRANSIT_SENDER_RECORDS,
                Role::Receiver => label::TRANSIT_RECEIVER_RECORDS,
            }),
            records: 0,
        };
        RecordCipher {
            outgoing: direction(own),
            incoming: direction(own.other()),
        }
    }

    fn derive(&self, purpose: &[u8]) -> WormholeKey {
        WormholeKey::from_bytes(self.0).derive(purpose)
    }
}

/// A record is too long, out of order or not authentic. The connection must be closed.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("the transit record is invalid")]
pub struct RecordError;

#[derive(Debug)]
struct Direction {
    key: WormholeKey,
    records: u64,
}

impl Direction {
    /// Every client counts in big-endian order, although the specification says little-endian.
    fn next_nonce(&mut self) -> Result<[u8; WORMHOLE_NONCE_BYTES], RecordError> {
        let mut nonce = [0; WORMHOLE_NONCE_BYTES];
        *nonce.last_chunk_mut().ok_or(RecordError)? = self.records.to_be_bytes();
        self.records = self.records.checked_add(1).ok_or(RecordError)?;
        Ok(nonce)
    }
}

/// Seals one side's records and opens those of the other, each in order.
#[derive(Debug)]
pub struct RecordCipher {
    outgoing: Direction,
    incoming: Direction,
}

impl RecordCipher {
    /// Replaces the contents of `record` with the next record, including its length.
    ///
    /// # Errors
    ///
    /// The plaintext is longer than a record's length can express.
    pub fn seal(&mut self, plaintext: &[u8], record: &mut Vec<u8>) -> Result<(), RecordError> {
        let length = plaintext.len().saturating_add(OVERHEAD_BYTES);
        let encoded = u32::try_from(length).map_err(|_| RecordError)?;
        record.resize(length.saturating_add(LENGTH_BYTES), 0);
        let (prefix, body) = record.split_first_chunk_mut().ok_or(RecordError)?;
        let (nonce, sealed) = body.split_first_chunk_mut().ok_or(RecordError)?;
        *prefix = encoded.to_be_bytes();
        *nonce = self.outgoing.next_nonce()?;
        crypto_secretbox_easy(sealed, plaintext, nonce, self.outgoing.key.as_bytes())
            .map_err(|_| RecordError)
    }

    /// Removes the first record from `received` and returns its plaintext, or `None` while the
    /// record is incomplete.
    ///
    /// # Errors
    ///
    /// The record is invalid. One that is too long fails as soon as its length has arrived.
    pub fn open(&mut self, received: &mut BytesMut) -> Result<Option<Vec<u8>>, RecordError> {
        let Some((prefix, rest)) = received.split_first_chunk() else {
            return Ok(None);
        };
        let length = usize::try_from(u32::from_be_bytes(*prefix)).map_err(|_| RecordError)?;
        let plaintext_bytes = length
            .checked_sub(OVERHEAD_BYTES)
            .filter(|bytes| *bytes <= TRANSIT_RECORD_BYTES_MAX)
            .ok_or(RecordError)?;
        let Some(body) = rest.get(..length) else {
            return Ok(None);
        };
        let nonce = self.incoming.next_nonce()?;
        let sealed = body.strip_prefix(&nonce).ok_or(RecordError)?;
        let mut plaintext = vec![0; plaintext_bytes];
        crypto_secretbox_open_easy(&mut plaintext, sealed, &nonce, self.incoming.key.as_bytes())
            .map_err(|_| RecordError)?;
        received.advance(length.saturating_add(LENGTH_BYTES));
        Ok(Some(plaintext))
    }
}

#[cfg(test)]
mod tests;
