//! How much a test does in each tier of `scripts/test`.

/// Whether `make test-full` is running.
#[must_use]
pub fn is_full_tier() -> bool {
    std::env::var("SEALPOST_TEST_TIER").is_ok_and(|tier| tier == "full")
}

/// `full` in the full tier, and `gate` in every other run.
pub fn by_tier<T>(gate: T, full: T) -> T {
    if is_full_tier() { full } else { gate }
}

/// The number in the environment variable `variable`, if that is set.
///
/// # Panics
///
/// When it is set to something else.
#[must_use]
pub fn number_from(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    let number = text.parse();
    Some(number.unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}")))
}
