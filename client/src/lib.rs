//! A whole Sealpost profile (its keys, groups, phones and relay) behind the API that the app and the
//! command line use.
//!
//! # Start here
//!
//! | To | Use |
//! |---|---|
//! | find or create a profile | [`profile::default_data_dir`], [`profile::create`] |
//! | open it, or reach the program that has it open | [`rpc::Connection::open`] with a [`Setup`] |
//! | list groups; send a text or files | [`list_groups`]; [`send_message`], [`send_transfer`] |
//! | follow what arrives | [`next_event`], then [`messages_after`] |
//! | look up arguments and results; handle a failure | [`view`]; [`Error`] and its [`ErrorCode`] |
//! | build a desktop front end | [`window::WindowSession`] and the [`window::Window`] trait |
//!
//! ```no_run
//! use sealpost_client::rpc::Connection;
//! use sealpost_client::view::{FindGroup, SendMessage};
//! use sealpost_client::{Error, Mode, Setup};
//!
//! async fn greet(data_dir: std::path::PathBuf) -> Result<(), Error> {
//!     let setup = Setup::new(data_dir, "default".into(), Mode::Command);
//!     let api = Connection::open(setup, Box::new(|| None)).await?;
//!     let group = api.find_group(FindGroup { name: None }).await?;
//!     let text = "Hello!".into();
//!     api.send_message(SendMessage { group, text, id: None, reply_to: None }).await?;
//!     // The text is on disk now, and goes out while any program has the profile open.
//!     api.close().await;
//!     Ok(())
//! }
//! ```
//!
//! `examples/echo_bot.rs` is a complete program, and `docs/api.md` explains the API. The items that
//! the example uses are stable, and any other can change in a release.
//!
//! The rules for delivery, pairing, membership and storage are in the engine and relay crates. This
//! crate never logs anything that identifies a user or a device.
//!
//! [`list_groups`]: rpc::Connection::list_groups
//! [`send_message`]: rpc::Connection::send_message
//! [`send_transfer`]: rpc::Connection::send_transfer
//! [`next_event`]: rpc::Connection::next_event
//! [`messages_after`]: rpc::Connection::messages_after

mod api;
mod backups;
mod client;
pub mod codes;
mod context;
mod error;
mod groups;
mod links;
mod media;
mod network;
pub mod notification;
mod phones;
pub mod profile;
mod relay;
pub mod rpc;
mod runtime;
#[cfg(test)]
mod tests;
pub mod texts;
pub mod view;
pub mod window;
mod wormholes;

pub use sealpost_engine::group::PAIRING_WINDOW_MS;
pub use sealpost_engine::net::authority;
pub use sealpost_engine::{settle_cipher, utc};

pub use self::error::{Error, ErrorArgument, ErrorCode, ErrorRow, Exit};
pub use self::groups::invitation::parse_invitation;
pub use self::groups::read_address;
pub use self::links::read_link_code;
pub use self::network::{doctor, proxy};
pub use self::profile::keys::Keychain;
pub use self::profile::setup::{Mode, Setup};
pub use self::relay::{KEY_FILE, STORE_FILE};
pub use self::runtime::log;
pub use self::texts::PRODUCT_NAME;

/// The events that a client sends to subscribers. Each is emitted after its change is committed.
pub mod event {
    pub use crate::view::event::*;
}

/// What a message contains, as all front ends display it.
pub mod timeline {
    pub use crate::view::timeline::Content;
}

/// Entry points for the targets in `fuzz/` whose parsers are private. Not part of the API.
#[doc(hidden)]
pub mod fuzzing {
    pub use crate::media::photo::location::patches as location_patches;
    pub use crate::rpc::fuzzing::{answer_without_running, call_answered_by};
}
