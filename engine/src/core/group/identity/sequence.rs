//! Chooses sequence numbers that a restored store doesn't repeat. See `docs/wire/clocks.md`.

use sealpost_protocol::limit::SEQUENCE_MAX;

/// How far a burst of messages may carry the counter ahead of the clock that it follows.
const BURST_MAX: u64 = 90_000;

/// A counter that is further ahead follows the clock at a multiple of this distance (4.7 hours).
const LEAD_STEP: u64 = 1 << 24;

/// A member's report counts up to this multiple of the clock. The limit grows faster than any
/// counter, so that a false report neither exhausts the numbers nor blocks later true reports.
const REPORT_FACTOR_MAX: u64 = 1_024;

/// Returns the number after `last`, or `None` if there is none. It depends on the time even if
/// `last` is ahead of the clock, because merely counting on would repeat itself after a restore.
pub(in crate::core) fn next(last: u64, now_ms: u64) -> Option<u64> {
    let least = last.checked_add(1)?.max(now_ms);
    let ahead = last.saturating_sub(now_ms).saturating_sub(BURST_MAX);
    let timed = now_ms.saturating_add(ahead.checked_next_multiple_of(LEAD_STEP)?);
    [timed.max(least), least]
        .into_iter()
        .find(|next| *next <= SEQUENCE_MAX)
}

/// Returns the number to skip to, if a member has `seen` one that the counter has yet to reach. It
/// leaves room for the numbers that only other members have seen.
pub(in crate::core) fn after_report(last: u64, seen: u64, now_ms: u64) -> Option<u64> {
    let seen = seen.min(now_ms.saturating_mul(REPORT_FACTOR_MAX));
    let target = next(seen.saturating_add(LEAD_STEP), now_ms)?;
    (seen > last.max(now_ms)).then_some(target)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW_MS: u64 = 1_800_000_000_000;

    #[test]
    fn counter_that_is_ahead_advances_like_the_clock() {
        let first = next(2 * NOW_MS, NOW_MS).unwrap();
        assert_eq!(next(first, NOW_MS), Some(first + 1));
        assert_eq!(next(first + 1, NOW_MS + 5_000), Some(first + 5_000));
    }

    #[test]
    fn only_a_report_above_the_counter_and_the_clock_moves_the_counter() {
        assert_eq!(after_report(NOW_MS + 5, NOW_MS + 5, NOW_MS), None);
        assert_eq!(after_report(5, NOW_MS, NOW_MS), None);
        let highest = after_report(5, u64::MAX, NOW_MS).unwrap();
        assert_eq!(after_report(highest, u64::MAX, NOW_MS), None);
    }
}
