//! Sealpost's wire formats, identifiers, limits and cryptography, including the Noise channel.
//!
//! # Start here
//!
//! A program that uses `sealpost-engine` (see `docs/sdk.md`) needs only a few of these types:
//!
//! | To | Use |
//! |---|---|
//! | name a relay | [`address::RelayAddress`] |
//! | pass an invitation to another device | [`token::PairingToken`] |
//! | read a received message | [`body::Body`] and its [`body::BodyKind`] |
//! | write a message with an id of your own | [`app_message::AppMessage`] |
//! | identify a member or a message | [`key::MemberId`], [`message_id::MessageId`] |
//!
//! Another implementation of the protocol starts at [`envelope`], as in the [example](#examples),
//! and at [`channel`]. The byte formats are described in `docs/wire/`, one page each.
//!
//! # Design
//!
//! This crate performs no I/O. It never opens a socket or a file, reads a clock or uses the system
//! RNG. The time and the RNG are passed in as arguments, so every result is reproducible. The one
//! exception is the ECDSA signature in [`web_push`], whose nonce AWS-LC draws itself.
//!
//! These invariants hold throughout the crate:
//!
//! - Untrusted input never causes a panic. Decoders return a typed error or `None`.
//! - The `Debug` output of keys, names, addresses, tokens and texts is redacted, and error messages
//!   contain only numbers and fixed strings.
//! - Secrets are zeroized on drop.
//! - Validated data has its own type, which only the validating function returns
//!   ([`manifest::SignedManifest`], [`envelope::OpenedEnvelope`], [`name::DeviceName`]).
//!
//! # Examples
//!
//! ```
//! use sealpost_protocol::envelope::{MessageTag, Received, Sealing, seal};
//! use sealpost_protocol::key::DeviceSecrets;
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let mut rng = rand_core::UnwrapErr(getrandom::SysRng);
//! let (alice, bob) = (DeviceSecrets::generate(&mut rng), DeviceSecrets::generate(&mut rng));
//! let sealing = Sealing {
//!     author: &alice.signing,
//!     recipient: &bob.keys().noise,
//!     sequence: 1,
//!     timestamp_ms: 1_790_812_800_000,
//!     tag: MessageTag::Sync,
//!     body: b"hello",
//! };
//! let bytes = seal(&sealing, &mut rng)?;
//!
//! let Received::Current(envelope) = Received::decode(&bytes)? else {
//!     return Err("another version".into());
//! };
//! let opened = envelope.open(&bob.noise)?;
//! assert_eq!(opened.author, alice.keys().signing);
//! assert_eq!(opened.body, b"hello");
//! # Ok(())
//! # }
//! ```

#![cfg_attr(
    not(test),
    deny(
        clippy::arithmetic_side_effects,
        clippy::expect_used,
        clippy::indexing_slicing,
        clippy::panic,
        clippy::unreachable
    )
)]

#[macro_use]
mod redact;
#[macro_use]
mod opaque_bytes;

mod base64url;
mod field_reader;
mod json_string;
mod kdf;
mod secret;
#[cfg(test)]
mod vectors;
mod word_list;

pub mod access;
pub mod address;
pub mod addressing;
pub mod announcement;
pub mod app_message;
pub mod body;
pub mod channel;
pub mod control_message;
pub mod conversation;
pub mod copy_control;
pub mod envelope;
pub mod extension;
pub mod frame;
pub mod interface;
pub mod invitation;
pub mod key;
pub mod label;
pub mod limit;
pub mod link;
pub mod manifest;
pub mod message_id;
pub mod name;
pub mod pair;
pub mod pairing_words;
pub mod relay_statement;
pub mod repair;
pub mod signed_record;
pub mod token;
pub mod transfer;
pub mod version;
pub mod web_push;
pub mod wormhole;
pub mod wrapper;
