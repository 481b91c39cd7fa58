//! The results of a history.

use std::fmt::Write as _;

/// One history's figures.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Messages that were durable before they went.
    pub said: u64,
    /// Messages that were handled.
    pub handled: u64,
    /// Processes that ended between two things they did.
    pub crashes: u64,
    /// Connections that were lost.
    pub losses: u64,
    /// How often the server forgot something it shouldn't have had to.
    pub forgotten: u64,
    /// Messages that the server had no room for.
    pub refused: u64,
    /// Sides that found out that they were set back, and stopped.
    pub stopped: u64,
    /// What must never happen, told.
    pub broken: Option<String>,
}

/// The sums of many histories.
#[derive(Clone, Debug, Default)]
pub struct Account {
    /// Their figures, added.
    pub sum: History,
    /// How many there were.
    pub histories: u64,
    /// The seeds of those in which something happened that never may, and what it was.
    pub broken: Vec<(u64, String)>,
}

impl Account {
    /// Adds one.
    pub fn count(&mut self, seed: u64, history: &History) {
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
    pub fn line(&self) -> String {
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
