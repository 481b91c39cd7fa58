//! The rules of Magic Wormhole mailboxes (`docs/wire/wormhole.md`).
//!
//! They cover nameplates, two-sided mailboxes, acknowledgement, pruning and usage records, and run
//! on a store transaction, which is the trait [`Shelf`]. `Connection` decides which commands a
//! client may send when. The database writer runs the rules in its transaction; the model test and
//! the fuzz target use a [`MemoryShelf`]. The rules use no clock, socket or system randomness.
//!
//! To *retire* a message is to delete it from the relay. Copies already in flight may still arrive.
//!
//! Invariants:
//! - a mailbox has at most two sides, and once a third has tried to join, no side can open it;
//! - a message is delivered to every client that opens the mailbox until the message is retired,
//!   and a numbered message that was retired is never stored again;
//! - the two forms of acknowledgement never touch each other's data.

mod ack;
mod connection;
mod frame;
mod memory;
mod memory_server;
mod nameplate;
mod reply;
mod rules;
mod transaction;
mod usage;

#[cfg(test)]
mod edge_tests;
#[cfg(test)]
mod model_tests;

use std::sync::Arc;

pub use ack::ABILITIES;
pub(crate) use ack::Retire;
pub(crate) use connection::{Connection, Outcome, Request, Then};
pub(crate) use frame::Frame;
pub use memory::MemoryShelf;
pub use memory_server::MemoryServer;
pub use nameplate::Nameplate;
pub use reply::Welcome;
pub(crate) use reply::{Address, Reply, error_text, message_text};
#[cfg(test)]
pub(crate) use rules::Refusal;
pub use rules::Rules;
pub(crate) use rules::{Added, Answer, Audience, Notice, Opening, SIDES_MAX};
pub use transaction::{MailboxRow, MailboxSide, NameplateRow, NameplateSide, Shelf};
pub use usage::{Client, Times, Usage, UsageResult};

/// Bytes of the texts that name something: app, side, mailbox, phase, and the id of a message.
pub(crate) const NAME_BYTES_MAX: usize = 256;

/// Defines texts that clients choose, whose `Debug` prints a fixed word.
macro_rules! client_text {
    ($($(#[$doc:meta])* $name:ident),+ $(,)?) => {$(
        $(#[$doc])*
        #[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
        pub struct $name(Arc<str>);

        impl $name {
            /// The text as a client gave it.
            pub(crate) fn new(text: impl Into<Arc<str>>) -> Self {
                Self(text.into())
            }

            /// The text, letter for letter.
            pub(crate) fn as_str(&self) -> &str {
                &self.0
            }
        }

        redacted_debug!($name(..));
    )+};
}

client_text! {
    /// The application that a connection belongs to. Nothing is shared between two of them.
    AppId,
    /// One of a mailbox's two clients; the same over all its connections.
    Side,
    /// A mailbox within its application.
    MailboxName,
    /// What a message is, to the clients.
    Phase,
    /// What a message says. Opaque.
    Body,
    /// The `id` of the command that added a message, as JSON.
    CommandId,
    /// How a client says it has fared.
    Mood,
}

/// The number that a client assigns to a message.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Seqnum(u64);

impl Seqnum {
    /// The largest that JavaScript counts exactly.
    pub(crate) const MAX: Self = Self((1 << 53) - 1);

    /// A number that isn't above [`Self::MAX`].
    pub(crate) fn new(number: u64) -> Option<Self> {
        (number <= Self::MAX.0).then_some(Self(number))
    }

    /// The number.
    pub(crate) const fn as_u64(self) -> u64 {
        self.0
    }
}

/// A message of a mailbox.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Message {
    /// Who has added it.
    pub side: Side,
    /// What it is.
    pub phase: Phase,
    /// What it says.
    pub body: Body,
    /// The `id` of the command that has added it.
    pub id: CommandId,
    /// When that came, in Unix milliseconds.
    pub received_ms: u64,
    /// Its number, if its author counts.
    pub seqnum: Option<Seqnum>,
}

impl Message {
    /// Bytes of its texts, as counted against the bounds.
    pub(crate) fn bytes(&self) -> u64 {
        let texts = [
            self.side.as_str(),
            self.phase.as_str(),
            self.body.as_str(),
            self.id.as_str(),
        ];
        let lengths = texts.iter().map(|text| text.len() as u64);
        lengths.fold(0, u64::saturating_add)
    }
}
