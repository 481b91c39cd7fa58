//! The Sealpost relay: a server that stores encrypted messages until their recipients fetch them. A
//! stored message is a *blob*, and the blobs for one device are its *inbox*. The relay never
//! decrypts a blob.
//!
//! This crate is both the server program `sealpost-relay` and the relay embedded in the app.
//!
//! # Start here
//!
//! | To | Use |
//! |---|---|
//! | choose ports, paths and limits | [`Config`] and [`Options`] |
//! | keep the relay's key | [`key_file::load_or_create`] |
//! | start it on the current tokio runtime | [`Relay::start_with`], with the [`SystemClock`] |
//! | tell devices where it is | [`Relay::address`] |
//! | shut it down | [`Relay::stop`] |
//!
//! `examples/embedded_relay.rs` is a complete program with these steps.
//!
//! # Design
//!
//! A message enters through `endpoints::native`, is checked by `backend::admission` against `limits`, and is
//! committed by [`store`]. File transfers are in `files`. Phones use `endpoints::web` and
//! `endpoints::link`, under the rules in [`mailbox`]. [`cluster`] runs relays on PostgreSQL.
//! Whatever expires takes its time from `expiry`.

#[macro_use(redacted_debug)]
extern crate sealpost_protocol;

mod backend;
pub mod cluster;
mod config;
mod endpoints;
mod expiry;
mod files;
pub mod key_file;
mod limits;
pub mod mailbox;
mod metrics;
mod os;
mod relay;
mod start_error;
pub mod store;
pub mod transit;
pub mod wormhole;

pub use backend::admission::{Admission, Submission};
pub use config::{
    AccessMode, Authority, BucketConfig, Claims, ClusterConfig, Config, ConfigError, Dsn,
    FilesConfig, Hosts, Options, Place, Settings, SuppliedKey, TlsFiles, TransitConfig, WebConfig,
    WormholeConfig, effective_toml, everywhere,
};
pub use endpoints::link::{
    DirectionRequest, MailboxRequest, Route, RouteError, bearer_of_header, bearer_of_protocols,
};
pub use endpoints::listener::is_free;
pub use endpoints::mailboxes::Mailboxes;
pub use endpoints::web::{
    ChunkAnswer, ChunkRequest, PhoneFiles, answer_forwarded, check_certificate,
};
pub use files::FileStats;
pub use limits::{
    BLOB_OVERHEAD_BYTES, InboxUsage, MailboxLimits, PushRate, Rate, SessionLimits, StoreLimits,
    WebLimits, WormholeLimits, WormholeRates, WormholeTimes,
};
pub use os::clock::{Clock, SystemClock, Uptime};
pub use os::interfaces::{OwnAddress, own_addresses, reachable_addresses};
pub use os::text_file;
pub use relay::announcer::AnnounceError;
pub use relay::{Numbers, Ports, Relay};
pub use start_error::{CertificateError, Port, StartError};
pub use store::StoreOpenError;
pub use store::database_error::{DatabaseError, HiddenTables};
