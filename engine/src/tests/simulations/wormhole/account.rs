//! The results of a history.

use std::fmt::Write as _;

/// One history's figures.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// Messages that were durable before they went.
    pub(crate) said: u64,
    /// Messages that were handled.
    pub(crate) handled: u64,
    /// Processes that ended between two things they did.
    pub(crate) crashes: u64,
    /// Connections that were lost.
    pub(crate) losses: u64,
    /// How often the server forgot something it shouldn't have had to.
    pub(crate) forgotten: u64,
    /// Messages that the server had no room for.
    pub(crate) refused: u64,
    /// Sides that found out that they were set back, and stopped.
    pub(crate) stopped: u64,
    /// What must never happen, told.
    pub(crate) broken: Option<String>,
}

/// The sums of many histories.
#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    /// Their figures, added.
    pub(crate) sum: History,
    /// How many there were.
    pub(crate) histories: u64,
    /// The seeds of those in which something happened that never may, and what it was.
    pub(crate) broken: Vec<(u64, String)>,
}

impl Account {
    /// Adds one.
    pub(crate) fn count(&mut self, seed: u64, history: &History) {
        self.histories += 1;
        let sum = &mut self.sum;
        sum.said += history.said;
        sum.handled += history.handled;
        sum.crashes += history.crashes;
        sum.losses += history.losses;
        sum.forgotten += history.forgotten;
        sum.refused += history.refused;
        sum.stopped += history.stopped;
        if let Some(broken) = &history.broken {
            self.broken.push((seed, broken.clone()));
        }
    }

    /// One line about them.
    #[must_use]
    pub(crate) fn line(&self) -> String {
        let sum = &self.sum;
        let mut line = format!(
            "{} histories, {} said, {} handled; {} crashes, {} connections lost, {} times \
             forgotten, {} refused, {} sides stopped",
            self.histories,
            sum.said,
            sum.handled,
            sum.crashes,
            sum.losses,
            sum.forgotten,
            sum.refused,
            sum.stopped
        );
        for (seed, broken) in self.broken.iter().take(5) {
            let _ = write!(line, "; seed {seed}: {broken}");
        }
        line
    }
}
