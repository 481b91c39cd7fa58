//! The rules of the Magic Wormhole transit relay (`docs/wire/wormhole.md`), without I/O.
//!
//! Two clients that can't reach each other each send a [`Handshake`] with the same token. The relay
//! answers both with `ok` and from then on copies bytes, which the clients have encrypted.

mod handshake;
mod pacer;
mod pairing;

pub use handshake::{Handshake, HandshakeError};
pub(crate) use pacer::Pacer;
pub(crate) use pairing::{Access, Pairing};
