//! The machine of one wormhole: a mailbox that two sides meet in by a code, or keep for weeks.
//!
//! Decides which commands are sent to a mailbox server and when, interprets the responses, numbers
//! the messages and holds those that arrive early. Never opens a connection and never waits:
//! frames, the time and randomness are arguments. The protocol is described in
//! `docs/wire/wormhole.md`.
//!
//! | part | file |
//! |---|---|
//! | inputs, and how a wormhole ends | [`machine`] |
//! | one connection: what is sent on it, in which order | `connection` |
//! | what comes in, one at a time and in order | `receiving` |
//! | the own messages that the peer may not have yet | `kept` |
//! | how a lasting wormhole begins, stops and ends | `lasting` |
//! | what crosses between machine and shell | [`step`] |
//!
//! Invariants: a message of the peer is acknowledged only behind the commit of its effects; an
//! own message is sent again bit for bit until its echo came, and in a lasting wormhole until the
//! peer has it; one attempt at a code.

mod connection;
mod kept;
mod lasting;
pub mod machine;
mod receiving;
pub mod step;
#[cfg(test)]
mod tests;
pub mod timing;

pub use lasting::WormholeTrouble;
pub use machine::{SendError, Wormhole};
pub use step::{
    Start, WormholeChange, WormholeEffect, WormholeEnd, WormholeEvent, WormholeMessage,
    WormholeRow, WormholeSnapshot, WormholeStep,
};
