//! Links under faults: the engine's state machine and the relay's mailbox logic, in one thread.
//!
//! Two devices send each other messages and states through one mailbox. A tenth of all requests and
//! a tenth of all responses are lost, devices crash between any write and any effect, the mailbox
//! vanishes, and the relay and the devices are restored from older copies. Then the faults stop:
//! everything queued must have arrived exactly once, and no slot may stay occupied.
//!
//! A phone's link ([`Rules::MovingKeys`]) also moves its keys forward. All its envelopes are
//! recorded, and copies of a device's keys are tried on them at random moments and at the end. A
//! [`Mutation`] shows that this check can fail.
//!
//! A naive baseline client ([`Rules::Seed`]) runs through the same faults, to show that they are
//! severe enough to lose messages.
//!
//! A history is determined by its [`Row`], its rules and its seed.

mod account;
mod device;
mod line;
mod literal;
mod mutation;
mod program;
mod recording;
mod store;
mod tests;
mod world;

pub(crate) use account::{Account, History, Secrecy};
pub(crate) use line::SeededRng;
pub(crate) use mutation::Mutation;
use world::World;

/// Which events a history has besides lost requests, lost answers and crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Row {
    /// None.
    Plain,
    /// The mailbox vanishes, as when it expires.
    Vanishing,
    /// The relay is set back to an older copy of itself.
    RelayRestored,
    /// Both.
    Both,
    /// Both, and a device is set back to an older copy of itself.
    ClientsRestored,
    /// Always the same device is set back, and the relay loses nothing.
    OneClientRestored,
}

impl Row {
    /// Every combination of faults.
    pub(crate) const ALL: [Self; 6] = [
        Self::Plain,
        Self::Vanishing,
        Self::RelayRestored,
        Self::Both,
        Self::ClientsRestored,
        Self::OneClientRestored,
    ];

    /// What the row is called.
    #[must_use]
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Plain => "none",
            Self::Vanishing => "mailbox vanishes",
            Self::RelayRestored => "relay restored",
            Self::Both => "both",
            Self::ClientsRestored => "both, and clients restored",
            Self::OneClientRestored => "one client restored",
        }
    }

    const fn vanishes(self) -> bool {
        matches!(self, Self::Vanishing | Self::Both | Self::ClientsRestored)
    }

    const fn restores_relay(self) -> bool {
        matches!(
            self,
            Self::RelayRestored | Self::Both | Self::ClientsRestored
        )
    }

    const fn restores_clients(self) -> bool {
        matches!(self, Self::ClientsRestored | Self::OneClientRestored)
    }
}

/// The rules that both devices follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rules {
    /// The engine's machine at both ends, as between two shells. The keys are fixed.
    Product,
    /// The engine's machine as a computer and its phone. Either may begin as an old release, which
    /// is updated in mid-conversation.
    MovingKeys,
    /// [`Rules::MovingKeys`] with a deliberate fault.
    Mutated(Mutation),
    /// The naive baseline: a client that doesn't recover from a lost or restored mailbox.
    Seed,
}

/// Runs one history.
#[must_use]
pub(crate) fn run(row: Row, rules: Rules, seed: u64) -> History {
    match rules {
        Rules::Product => World::new(row, seed).run(),
        Rules::MovingKeys => World::with_phone(row, seed, None).run(),
        Rules::Mutated(mutation) => World::with_phone(row, seed, Some(mutation)).run(),
        Rules::Seed => literal::run(row, seed),
    }
}

/// Runs the histories of so many seeds from the first on.
#[must_use]
pub(crate) fn run_many(row: Row, rules: Rules, first: u64, histories: u64) -> Account {
    let mut account = Account::default();
    for seed in first..first.saturating_add(histories) {
        account.count(seed, &run(row, rules, seed));
    }
    account
}
