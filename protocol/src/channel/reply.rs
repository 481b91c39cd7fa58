//! Classifies a relay's first bytes as a handshake reply or an "unsupported version" line.
//!
//! Every handshake reply starts with a zero byte, the high byte of its length; the other reply
//! starts with a letter. See `docs/wire/transport.md`.

use thiserror::Error;

use crate::version::{UNSUPPORTED_BYTES_MAX, Unsupported};

/// The kind of reply that a relay sent to the first handshake message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// More bytes are needed. Read more, then call [`parse`] again with all bytes received so far.
    Incomplete,
    /// The bytes start a handshake reply, and should all be pushed into a `RecordBuffer`.
    Handshake,
    /// The relay doesn't support the requested protocol version.
    Unsupported(Unsupported),
}

/// Classifies the bytes that have been received from the relay so far.
///
/// # Errors
///
/// Fails if the connection closed without a reply, or if the reply is in an unknown protocol.
pub fn parse(bytes: &[u8], is_end_of_stream: bool) -> Result<Reply, ReplyError> {
    match bytes.first() {
        None if is_end_of_stream => Err(ReplyError::Closed),
        None => Ok(Reply::Incomplete),
        Some(0) => Ok(Reply::Handshake),
        Some(b'u') => parse_unsupported(bytes, is_end_of_stream),
        Some(_) => Err(ReplyError::Foreign),
    }
}

/// Parses an `unsupported MIN..MAX` line, which ends at a line feed or at the end of the stream.
fn parse_unsupported(bytes: &[u8], is_end_of_stream: bool) -> Result<Reply, ReplyError> {
    let line = bytes
        .split_inclusive(|byte| *byte == b'\n')
        .next()
        .unwrap_or(bytes);
    if line.len() > UNSUPPORTED_BYTES_MAX {
        return Err(ReplyError::Foreign);
    }
    let is_whole = line.ends_with(b"\n") || is_end_of_stream;
    if !is_whole {
        return Ok(Reply::Incomplete);
    }
    Unsupported::parse(line)
        .map(Reply::Unsupported)
        .ok_or(ReplyError::Foreign)
}

/// The reason why the peer's first bytes are not a valid [`Reply`].
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ReplyError {
    /// The connection closed before any byte arrived.
    #[error("the connection ended before an answer")]
    Closed,
    /// The bytes belong to an unknown protocol, so the peer is probably not a relay.
    #[error("the answer isn't a relay's")]
    Foreign,
}
