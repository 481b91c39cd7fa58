//! How many histories a simulation runs.

use sealpost_testkit::tier::{by_tier, number_from};

/// The number of histories in each tier. The gate runs the first few of the full tier's seeds.
pub(crate) struct Histories {
    pub(crate) gate: u64,
    pub(crate) full: u64,
}

impl Histories {
    /// The number for the current tier, unless the environment variable `variable` sets another.
    pub(crate) fn count(&self, variable: &str) -> u64 {
        let default = by_tier(self.gate, self.full);
        number_from(variable).unwrap_or(default).max(1)
    }
}
