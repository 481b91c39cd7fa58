//! The API to a Sealpost profile (its keys, groups, phones and relay) that all front ends share.
//!
//! The desktop app uses a [`window::WindowSession`]. Other programs use an [`rpc::Connection`],
//! which connects to the process that has the profile open, or else opens the profile itself. Both
//! provide the commands in [`api`], which use the types in [`view`] and fail with [`Error`].
//!
//! The rules for delivery, pairing, membership and storage are in the engine and relay crates. This
//! crate never logs anything that identifies a user or a device.

pub mod api;
mod backups;
mod client;
mod codes;
mod context;
pub mod doctor;
mod error;
pub mod event;
#[doc(hidden)]
pub mod fuzzing;
mod groups;
mod invitation;
mod json;
mod keys;
mod links;
pub mod log;
mod network;
pub mod notification;
mod passive_file;
pub mod passphrase;
mod phones;
mod photo;
pub mod profile;
pub mod proxy;
mod qr_code;
mod relay;
pub mod rpc;
mod runtime;
mod session;
mod settings;
mod spools;
mod support;
#[cfg(test)]
mod tests;
pub mod texts;
pub mod timeline;
pub mod view;
pub mod window;
mod wormholes;

pub use sealpost_engine::core::timing::PAIRING_WINDOW_MS;
pub use sealpost_engine::net::authority;
pub use sealpost_engine::{settle_cipher, utc};

pub use self::codes::read_code_link;
pub use self::error::{Error, ErrorArgument, ErrorCode};
pub use self::groups::read_address;
pub use self::invitation::parse_invitation;
#[doc(hidden)]
pub use self::json::export_bindings;
pub use self::keys::Keychain;
pub use self::links::read_link_code;
pub use self::profile::setup::{Mode, Setup};
pub use self::session::Session;
pub use self::texts::PRODUCT_NAME;
