//! End-to-end encrypted messages and files between the devices of a small group.
//!
//! An [`Engine`] is one device in one group. It keeps the keys, an encrypted history and an outbox,
//! and exchanges messages through a relay that can't read them.
//!
//! # Start here
//!
//! | To | Use |
//! |---|---|
//! | keep a device's data and keys | [`profile::Profile`], and a store from [`keys`] |
//! | open a group | [`Engine::open`] with [`OpenOptions`] |
//! | receive | [`Engine::on_message`], which pairing and sending need too |
//! | pair two devices | [`Engine::start_pairing`], [`Engine::join`], [`Engine::admit`] |
//! | send a text; read the history | [`Engine::write_text`]; [`Engine::messages_after`] |
//! | send files to the group; by a short code | [`transfer::Transfers`]; [`transfer::by_code`] |
//!
//! ```
//! use sealpost_engine::{Engine, OpenOptions};
//!
//! async fn greet(options: OpenOptions) -> Result<(), Box<dyn std::error::Error>> {
//!     let engine = Engine::open(options).await?;
//!     engine.on_message(|message| {
//!         println!("a message from {}", message.from.name.as_str());
//!         Box::pin(async { Ok(()) })
//!     })?;
//!     engine.write_text("Hello!").await?;
//!     engine.close().await;
//!     Ok(())
//! }
//! ```
//!
//! `examples/two_devices.rs` is a complete program that also pairs, and `docs/sdk.md` explains it.
//! The rest of this page is about how the crate is built.
//!
//! # Layers
//!
//! A module imports only from the rows below it and, without cycles, from its own.
//!
//! | Modules | Purpose |
//! |---|---|
//! | [`transfer`], [`backup`], [`export`], [`discovery`], [`doctor`] | features built on groups |
//! | [`group`], [`link`], [`wormhole`] | conversations, each with a handle, an actor and a store |
//! | [`profile`] | the directory that holds one user's databases |
//! | `actor`, `db`, [`net`], [`keys`] | threads, SQLCipher, connections and key stores |
//! | `os` | the [`clock`], tracked tasks, crash-safe files and locks |
//! | [`core`] | state machines and value types, without I/O |
//!
//! All rules of delivery, pairing and membership are in [`core`]. An actor passes each call or
//! received frame to its state machine, commits the resulting writes in one transaction, and only
//! then pushes, acknowledges or emits anything.
//!
//! The crate never logs a name, key, address, persistent id or text, at any level.

#[macro_use(redacted_debug)]
extern crate sealpost_protocol;

#[macro_use]
mod macros;

mod actor;
pub mod backup;
pub mod core;
mod db;
pub mod discovery;
pub mod doctor;
pub mod export;
#[doc(hidden)]
pub mod fuzzing;
pub mod group;
pub mod keys;
pub mod link;
pub mod net;
mod os;
pub mod profile;
#[cfg(test)]
mod tests;
pub mod transfer;
pub mod wormhole;

pub use self::actor::BoxFuture;
pub use self::actor::listeners::Events;
pub use self::actor::subscription::Subscription;
pub use self::core::error::{EngineError, StorageFault};
pub use self::core::group::prekeys::Protection;
pub use self::db::encrypted::settle_cipher;
pub use self::doctor::test_relay;
pub use self::group::{Engine, EngineBuilder, OpenError, OpenOptions, Versions, versions};
pub use self::net::probe::{probe_relay, probe_web_url};
pub use self::net::relay_info::{RelayInfoError, relay_info};
pub use self::os::{clock, drive, home, system_rng, tasks, utc};
