//! The results of a history.

use std::fmt::Write as _;

/// One history's figures.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// Messages and states that were queued and durable.
    pub(crate) sent: u64,
    /// Of those, how many never arrived, states that a newer one replaced apart.
    pub(crate) lost: u64,
    /// Of the lost ones, those that a device had when it was set back to a copy without them.
    pub(crate) set_back: u64,
    /// Slots that stay taken at the end.
    pub(crate) stuck: u64,
    /// Rows that stay in an outbox at the end.
    pub(crate) waiting: u64,
    /// Deliveries of what had been delivered.
    pub(crate) repeated: u64,
    /// Messages that arrived before an earlier one, where nothing but crashes and lost
    /// requests happened.
    pub(crate) reordered: u64,
    /// Rows that a device reported as failed.
    pub(crate) failed: u64,
    /// Envelopes that a device reported as unreadable, though all are authentic.
    pub(crate) unreadable: u64,
    /// What copies of the devices' keys opened.
    pub(crate) secrecy: Secrecy,
    /// Crashes of devices.
    pub(crate) crashes: u64,
    /// Requests.
    pub(crate) requests: u64,
    /// Whether the quiet end came.
    pub(crate) is_settled: bool,
}

impl History {
    /// Whether something that must never happen happened, where no device is set back.
    #[must_use]
    pub(crate) const fn is_broken(&self) -> bool {
        self.lost > 0
            || self.stuck > 0
            || self.waiting > 0
            || self.reordered > 0
            || self.failed > 0
            || self.unreadable > 0
            || self.secrecy.is_broken()
            || !self.is_settled
    }
}

/// The results of trying copied keys on the recorded envelopes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Secrecy {
    /// Envelopes whose payload names an epoch.
    pub(crate) announcing: u64,
    /// How often a device began to write under a later epoch.
    pub(crate) moves: u64,
    /// Attempts on envelopes of an epoch that the device had left.
    pub(crate) erased: u64,
    /// Those of them that succeeded.
    pub(crate) erased_opened: u64,
    /// Messages that opened because the device hadn't left their epoch in time.
    pub(crate) overdue_opened: u64,
    /// Envelopes that opened with a key that was rightly still there.
    pub(crate) current_opened: u64,
}

impl Secrecy {
    /// Whether a copy opened something that it must not.
    #[must_use]
    pub(crate) const fn is_broken(&self) -> bool {
        self.erased_opened > 0 || self.overdue_opened > 0
    }

    const fn add(&mut self, other: &Self) {
        self.announcing += other.announcing;
        self.moves += other.moves;
        self.erased += other.erased;
        self.erased_opened += other.erased_opened;
        self.overdue_opened += other.overdue_opened;
        self.current_opened += other.current_opened;
    }
}

/// The sums of many histories.
#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    /// Their figures, added.
    pub(crate) sum: History,
    /// How many there were.
    pub(crate) histories: u64,
    /// The seeds of those in which something happened that never may.
    pub(crate) broken: Vec<u64>,
}

impl Account {
    /// Adds one.
    pub(crate) fn count(&mut self, seed: u64, history: &History) {
        self.histories += 1;
        let sum = &mut self.sum;
        sum.sent += history.sent;
        sum.lost += history.lost;
        sum.set_back += history.set_back;
        sum.stuck += history.stuck;
        sum.waiting += history.waiting;
        sum.repeated += history.repeated;
        sum.reordered += history.reordered;
        sum.failed += history.failed;
        sum.unreadable += history.unreadable;
        sum.secrecy.add(&history.secrecy);
        sum.crashes += history.crashes;
        sum.requests += history.requests;
        if history.is_broken() {
            self.broken.push(seed);
        }
    }

    /// One line about them.
    #[must_use]
    pub(crate) fn line(&self) -> String {
        let sum = &self.sum;
        let mut line = format!(
            "{} histories, {} sent, {} lost ({} with a device that was set back), {} stuck, \
             {} waiting, {} repeated, {} out of order, {} failed, {} unreadable; \
             {} crashes, {} requests",
            self.histories,
            sum.sent,
            sum.lost,
            sum.set_back,
            sum.stuck,
            sum.waiting,
            sum.repeated,
            sum.reordered,
            sum.failed,
            sum.unreadable,
            sum.crashes,
            sum.requests
        );
        let secrecy = &sum.secrecy;
        if secrecy.announcing > 0 {
            let _ = write!(
                line,
                "; keys moved {} times, copies opened {} of {} erased, {} overdue, {} current",
                secrecy.moves,
                secrecy.erased_opened,
                secrecy.erased,
                secrecy.overdue_opened,
                secrecy.current_opened
            );
        }
        if !self.broken.is_empty() {
            let first: Vec<_> = self.broken.iter().take(10).collect();
            let _ = write!(line, "; broken seeds {first:?}");
        }
        line
    }
}
