//! How many histories a simulation runs.

/// The number of histories in each tier. The gate runs the first few of the full tier's seeds.
pub(crate) struct Histories {
    pub(crate) gate: u64,
    pub(crate) full: u64,
}

impl Histories {
    /// The number for the current tier, unless the environment variable `variable` sets another.
    pub(crate) fn count(&self, variable: &str) -> u64 {
        let is_full = std::env::var("SEALPOST_TEST_TIER").is_ok_and(|tier| tier == "full");
        let default = if is_full { self.full } else { self.gate };
        number_from(variable).unwrap_or(default).max(1)
    }
}

/// The number in the environment variable `variable`, if that is set.
pub(crate) fn number_from(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    let number = text.parse();
    Some(number.unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}")))
}
