//! The wire format of links: two paired devices that share a secret and a mailbox on a relay.
//!
//! The submodules define the keys and ids ([`key`]), the encrypted envelope ([`envelope`]) and its
//! plaintext ([`payload`]), the QR code that a phone scans ([`code`]), the key exchange that
//! replaces the scanned key ([`rotation`]) and its messages ([`pairing`]), and the application
//! messages between desktop and phone ([`feed`]). The engine's `core::link` decides when a message
//! is sent and whether it is accepted.
//!
//! The format is described in `docs/wire/link.md`. Its name, `paired-mailbox/1`, is an input to the
//! key derivation and so never changes.

/// Implements a body's bytes, and that it prints its type and nothing else.
macro_rules! body {
    ($name:ident) => {
        impl $name {
            /// The body as bytes.
            #[must_use]
            pub fn encode(&self) -> Vec<u8> {
                serde_json::to_vec(self).unwrap_or_default()
            }

            /// Reads a body; `None` where it isn't one.
            #[must_use]
            pub fn decode(body: &[u8]) -> Option<Self> {
                serde_json::from_slice(body).ok()
            }
        }

        redacted_debug!($name);
    };
}

mod chain;
pub mod code;
pub mod envelope;
pub mod feed;
pub mod key;
pub mod pairing;
pub mod payload;
pub mod rotation;
#[cfg(test)]
mod vectors;
