//! The client side of Magic Wormhole: its frames, codes, keys and file transfers.
//!
//! This module defines the bytes exchanged with the mailbox server and the peer
//! (`docs/wire/wormhole.md`). The state machines that use them are in the engine.
//!
//! `Debug` output redacts codes, keys, side ids and texts. Untrusted input never causes a panic.

pub mod application;
pub mod body;
pub mod code;
pub mod files;
pub mod frame;
pub mod hints;
pub mod key;
pub mod lasting;
pub mod phase;
pub mod side;
pub mod transit;
pub mod uri;

pub use application::Application;
pub use code::readings::CodeReadings;
pub use code::{Nameplate, WormholeCode};
pub use key::{PakeSecret, WormholeKey};
pub use lasting::Lasting;
pub use phase::Phase;
pub use side::Side;
