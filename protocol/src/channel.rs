//! A sans-I/O implementation of the Noise channel between a device and a relay.
//!
//! This module implements both handshakes, frame encryption and length-prefixed framing
//! (`docs/wire/transport.md`). The caller passes in received bytes and writes the returned ones.
//!
//! A device reads its inbox in a Receive Session (`Noise_XX`), using [`receive_start`] and
//! [`ExpectReceiveReply`]; the relay uses [`ExpectReceiveHello`] and [`ExpectReceiveFinish`]. A
//! device sends in a Push Session (`Noise_NK`), using [`push_start`] and [`ExpectPushReply`]; the
//! relay uses [`ExpectPushHello`]. Handling a handshake message consumes the state.
//!
//! Each input is one Noise message without its length prefix. Outputs include the prefix.
//!
//! # Examples
//!
//! A Receive Session, with the bytes handed over in memory:
//!
//! ```
//! use sealpost_protocol::channel::{ExpectReceiveHello, RecordBuffer, receive_start};
//! use sealpost_protocol::frame::Frame;
//! use sealpost_protocol::key::NoiseSecret;
//! use sealpost_protocol::version::Prefix;
//!
//! fn record(bytes: &[u8]) -> Vec<u8> {
//!     let mut buffer = RecordBuffer::new();
//!     buffer.push(bytes);
//!     buffer.next_record().expect("no empty message").expect("a whole message")
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let mut rng = rand_core::UnwrapErr(getrandom::SysRng);
//! let (device, relay) = (NoiseSecret::generate(&mut rng), NoiseSecret::generate(&mut rng));
//! let (at_device, hello) = receive_start(Prefix::SEALPOST, &device, &relay.public(), &mut rng)?;
//! let at_relay = ExpectReceiveHello::with_prefix(Prefix::SEALPOST, &relay, &mut rng)?;
//! let (at_relay, reply) = at_relay.handle_hello(&record(&hello))?;
//! let (at_device, finish) = at_device.handle_reply(&record(&reply))?;
//! let (at_relay, inbox) = at_relay.handle_finish(&record(&finish))?;
//! assert_eq!(inbox, device.public());
//!
//! let (mut sealer, _) = at_device.split();
//! let (_, mut opener) = at_relay.split();
//! let heartbeat = opener.open(&record(&sealer.seal(&Frame::Heartbeat)?))?;
//! assert_eq!(Frame::decode(&heartbeat)?, Frame::Heartbeat);
//! # Ok(())
//! # }
//! ```
//!
//! Invariants:
//!
//! - A device verifies the relay's key before sending its own, so an impostor never learns it.
//! - Each direction has exactly one [`Sealer`], whose output must be written in order.
//! - Once a message fails to decrypt, all later messages are rejected.

mod handshake;
mod noise;
pub mod record;
pub mod reply;
mod transport;

pub use handshake::{
    ExpectPushHello, ExpectPushReply, ExpectReceiveFinish, ExpectReceiveHello, ExpectReceiveReply,
    HandshakeError, PUSH_HELLO_BYTES, PUSH_REPLY_BYTES, RECEIVE_FINISH_BYTES, RECEIVE_HELLO_BYTES,
    RECEIVE_REPLY_BYTES, push_start, receive_start,
};
pub use record::{RecordBuffer, RecordError};
pub use reply::{Reply, ReplyError};
pub use transport::{Channel, ChannelError, Opener, Sealer};

#[cfg(test)]
mod tests;
