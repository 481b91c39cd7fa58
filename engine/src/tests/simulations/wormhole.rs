//! Lasting wormholes (`docs/wire/wormhole.md`) under faults: the engine's state machine against the
//! relay's own rules, in one thread.
//!
//! Two sides send each other messages through one mailbox. Connections break with messages in
//! flight, messages are duplicated and reordered, and a process can crash between any two actions.
//! The server restarts, prunes the mailbox or runs out of space. The server and the sides are
//! restored from older copies. Then the faults stop.
//!
//! Four invariants are checked throughout. A side deletes a message from the server only after
//! saving its effects. The server stores no message that was deleted. A sequence number is never
//! sent with two different bodies. A side discards its own message only after the other side has
//! saved it. At the end, each message must have been handled exactly once and in order.
//!
//! A history is determined by its [`Row`] and its seed.

mod account;
mod side;
mod tests;
mod world;

pub(crate) use account::Account;
use world::World;

/// Which events a history has besides lost connections, crashes and restarts of the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Row {
    /// None.
    Plain,
    /// The server prunes the mailbox.
    Pruned,
    /// The server is set back to an older copy of itself.
    RelayRestored,
    /// Both.
    Both,
    /// A side is set back to an older copy of itself.
    SideRestored,
    /// The mailbox, and now and then the server, has no room for what is said.
    Full,
}

impl Row {
    /// What the row is called.
    #[must_use]
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Plain => "none",
            Self::Pruned => "mailbox pruned",
            Self::RelayRestored => "relay restored",
            Self::Both => "both",
            Self::SideRestored => "side restored",
            Self::Full => "no room",
        }
    }

    const fn prunes(self) -> bool {
        matches!(self, Self::Pruned | Self::Both)
    }

    const fn restores_relay(self) -> bool {
        matches!(self, Self::RelayRestored | Self::Both)
    }

    const fn restores_sides(self) -> bool {
        matches!(self, Self::SideRestored)
    }

    const fn is_full(self) -> bool {
        matches!(self, Self::Full)
    }
}

/// Runs so many histories, from a seed on.
#[must_use]
pub(crate) fn run_many(row: Row, first: u64, histories: u64) -> Account {
    let mut account = Account::default();
    for seed in first..first.saturating_add(histories) {
        account.count(seed, &World::new(row, seed).run());
    }
    account
}
