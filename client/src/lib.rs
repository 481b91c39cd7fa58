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

pub use sealpost_engine::core::timing::PAIRING_WINDOW_MS;
pub use sealpost_engine::net::authority;
pub use sealpost_engine::{settle_cipher, utc};

#[doc(hidden)]
pub use self::api::json::export_bindings;
pub use self::api::session::Session;
pub use self::codes::read_code_link;
pub use self::error::{Error, ErrorArgument, ErrorCode};
pub use self::groups::invitation::parse_invitation;
pub use self::groups::read_address;
pub use self::links::read_link_code;
pub use self::network::{doctor, proxy};
pub use self::profile::keys::Keychain;
pub use self::profile::setup::{Mode, Setup};
pub use self::runtime::log;
pub use self::texts::PRODUCT_NAME;

/// The events that a client sends to subscribers. Each is emitted after its change is committed.
pub mod event {
    pub use crate::view::event::*;
}

/// Normalises passphrases that are typed or read from a file.
pub mod passphrase {
    pub use crate::profile::passphrase::prepare;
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

/// Items that only Sealpost's own crates use. They are outside the promise of compatibility and can
/// change in any release.
#[doc(hidden)]
pub mod internal {
    pub use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
    pub use sealpost_engine::transfer::by_code::Server as CodeServer;

    pub use crate::codes::exchange::{CodeExchange, CodeProgress, CodeRequest};
}
