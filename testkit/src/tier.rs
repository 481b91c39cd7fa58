//! How much a test does in each tier of `scripts/test`.

/// `full` in the full tier, and `gate` in every other run.
pub fn by_tier<T>(gate: T, full: T) -> T {
    let is_full = std::env::var("SEALPOST_TEST_TIER").is_ok_and(|tier| tier == "full");
    if is_full { full } else { gate }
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
