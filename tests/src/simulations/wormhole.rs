//! Lasting wormholes (`docs/wire/wormhole.md`) under faults: the engine's state machine against the
//! relay's own rules, in one thread.
//!
//! Two sides send each other messages through one mailbox. Connections are lost in the middle of
//! what is under way, messages are doubled and overtake each other, a process ends between any
//! two things that it does, the server is restarted, prunes the mailbox, has no room, is set back
//! to an older copy of itself, and so are sides. Afterwards it is quiet.
//!
//! Watched all the time: the server is told to forget nothing before its effects are saved; it
//! stores nothing that it was told to forget; a number is never sent with two bodies; an own
//! message goes only once the other side has it saved. At the end: each message was handled
//! exactly once, and in order.
//!
//! One history is one [`Row`] and one seed, and the same seed gives the same history.

mod account;
mod side;
mod world;

pub use account::{Account, History};
use world::World;

/// Which events a history has besides lost connections, crashes and restarts of the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Row {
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
    /// Every combination of faults.
    pub const ALL: [Self; 6] = [
        Self::Plain,
        Self::Pruned,
        Self::RelayRestored,
        Self::Both,
        Self::SideRestored,
        Self::Full,
    ];

    /// What the row is called.
    #[must_use]
    pub const fn name(self) -> &'static str {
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
pub fn run_many(row: Row, first: u64, histories: u64) -> Account {
    let mut account = Account::default();
    for seed in first..first.saturating_add(histories) {
        account.count(seed, &World::new(row, seed).run());
    }
    account
}
