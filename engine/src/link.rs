//! The I/O shell around the state machines of [`crate::core::link`].
//!
//! Owns a profile's links: their encrypted store, its key, the connections to their relays and the
//! thread that serialises all work on them. Holds no rule of delivery or pairing. The protocol is
//! described in `docs/wire/link.md`.
//!
//! - [`Links`]: the calls;
//! - [`LinkTransport`]: reaches a relay over HTTP ([`HttpTransport`]) or within the process.
//!
//! Never logs a name, an id, a key, a token, an address or what a mailbox is called.

mod actor;
mod error;
mod event;
mod http;
mod info;
mod links;
mod store;
mod transport;

pub use error::{LinksError, LinksOpenError};
pub use event::{LinksEvent, LinksEvents};
pub use http::HttpTransport;
pub use info::{
    Arrived, LinkContent, LinkEnd, LinkInfo, LinkPlace, LinkProgress, LinkState, LinkTrouble,
    PairingInfo, PairingStarted, PairingUrl, SentRow,
};
pub use links::{Links, LinksOptions, PairingOptions};
pub use transport::{LinkAddress, LinkTransport, WatchSink};

pub use crate::core::link::LinkName;
pub use crate::core::relay_url::{RelayUrl, RelayUrlError};
pub use crate::net::LinkFailure;
