//! Links: pairings of two devices without a group, such as a computer and a phone.
//!
//! This module does the I/O for the state machines of `core::link`, which hold the rules
//! of delivery and pairing (`docs/wire/link.md`). One thread owns the encrypted store, its key and
//! the relay connections of all of a profile's links.
//!
//! - [`Links`] is the handle that an application calls.
//! - [`LinkTransport`] reaches a relay over HTTP ([`HttpTransport`]) or within the process.
//!
//! Names, ids, keys, tokens, addresses and mailbox names are never logged.

mod actor;
mod error;
mod event;
mod http;
mod info;
mod links;
mod store;
mod transport;

pub use error::LinksError;
pub use event::{LinksEvent, LinksEvents};
pub use http::HttpTransport;
pub use info::{
    Arrived, LinkContent, LinkEnd, LinkInfo, LinkPlace, LinkProgress, LinkState, LinkTrouble,
    PairingInfo, PairingStarted, PairingUrl, SentRow,
};
pub use links::{Links, LinksOptions, PairingOptions};
pub use transport::{LinkAddress, LinkTransport, WatchSink};

pub use crate::core::discovery::relay_url::{RelayUrl, RelayUrlError};
pub use crate::core::link::pairing::{PairingFailure, PairingPhase};
pub use crate::core::link::timing::{ACK_DELAY_MS, OUTBOX_ROWS_MAX, WATCH_SILENCE_MS};
pub use crate::core::link::{
    Answer, Done, LinkName, LinkRequest, PageEnvelope, Refused, RefusedError, RelayHeaders,
    RowFailure, WatchClose, WatchEvent, phone_feed,
};
pub use crate::net::LinkFailure;
