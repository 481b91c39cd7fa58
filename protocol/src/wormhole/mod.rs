//! The client's side of a magic-wormhole mailbox: its frames, codes and keys.
//!
//! Owns the bytes exchanged between this program, the mailbox server and the peer
//! (`docs/wire/wormhole.md`). What is done with them, and when, is decided elsewhere.
//!
//! Invariants: a code, a key, a side and a text never print themselves; no input from outside
//! makes anything here panic.

pub mod application;
pub mod body;
pub mod code;
pub mod frame;
pub mod key;
pub mod lasting;
pub mod phase;
pub mod side;

pub use application::Application;
pub use code::{Nameplate, WormholeCode};
pub use key::{PakeSecret, WormholeKey};
pub use lasting::Lasting;
pub use phase::Phase;
pub use side::Side;
