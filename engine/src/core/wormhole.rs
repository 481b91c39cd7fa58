//! The state machine of a wormhole: a mailbox opened by a short code, or a *lasting*, stored one.
//!
//! Decides which commands are sent to a mailbox server and when, interprets the responses, numbers
//! the messages and holds those that arrive early. Never opens a connection and never waits:
//! frames, the time and randomness are arguments. The protocol is described in
//! `docs/wire/wormhole.md`.
//!
//! | part | file |
//! |---|---|
//! | inputs, and how a wormhole ends | [`machine`] |
//! | the order of commands on one connection | `connection` |
//! | receiving messages in order | `receiving` |
//! | outgoing messages that the peer may not have yet | `kept` |
//! | how a lasting wormhole begins, stops and ends | `lasting` |
//! | input and output types | [`step`] |
//!
//! Invariants: an incoming message is acknowledged only after its effects are committed; an
//! outgoing message is resent unchanged until the server echoes it or, in a lasting wormhole, until
//! the peer has it; a code allows only one attempt.

mod connection;
pub(crate) mod file_exchange;
pub mod hand_over;
mod kept;
mod lasting;
pub(crate) mod machine;
mod receiving;
pub(crate) mod step;
#[cfg(test)]
mod tests;
pub(crate) mod timing;

pub use lasting::WormholeTrouble;
pub(crate) use machine::{SendError, Wormhole};
pub use step::{Start, WormholeEnd, WormholeEvent};
pub(crate) use step::{
    WormholeChange, WormholeEffect, WormholeMessage, WormholeRow, WormholeSnapshot, WormholeStep,
};
