//! Detects from the timestamps of received messages that this computer's clock is behind.
//!
//! A timestamp in the future shows that the author's clock is ahead of this one. One author may be
//! wrong, so the newest messages of all authors, and of at least two, must agree. A local clock
//! that is ahead can't be detected, because messages may wait on the relay for days.
//!
//! A message counts as evidence only while its timestamp is still in the future.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;

use super::CLOCK_OFF_MS;

/// How many authors have to agree.
const WITNESSES_MIN: usize = 2;

/// What the newest message of each author says.
#[derive(Clone, Debug, Default)]
pub struct ClockWitnesses {
    newest: BTreeMap<MemberId, Newest>,
}

/// The newest message of an author.
#[derive(Clone, Copy, Debug)]
struct Newest {
    /// When it was written, by its author's clock.
    sent_at_ms: u64,
    /// When it arrived, by this computer's.
    stored_at_ms: u64,
}

impl Newest {
    /// By how much its author is ahead at least.
    fn ahead_ms(self, now_ms: u64) -> u64 {
        self.sent_at_ms
            .saturating_sub(now_ms.max(self.stored_at_ms))
    }
}

impl ClockWitnesses {
    /// Takes over a message that has just arrived.
    pub fn handle(&mut self, author: &MemberId, sent_at_ms: u64, stored_at_ms: u64) {
        let newest = Newest {
            sent_at_ms,
            stored_at_ms,
        };
        self.newest.insert(author.clone(), newest);
    }

    /// By how much this computer's clock is ahead of the others', where they agree that it is
    /// off: a negative number, because only that can be known.
    #[must_use]
    pub fn off_ms(&self, now_ms: u64) -> Option<i64> {
        let ahead_ms = self.newest.values().map(|newest| newest.ahead_ms(now_ms));
        let least = ahead_ms.min()?;
        let is_off = least >= CLOCK_OFF_MS && self.newest.len() >= WITNESSES_MIN;
        let behind = i64::try_from(least).ok()?;
        is_off.then(|| behind.saturating_neg())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sealpost_protocol::key::SigningSecret;

    fn author(seed: u8) -> MemberId {
        SigningSecret::from_bytes([seed; 32]).public().member_id()
    }

    #[test]
    fn one_device_alone_blames_nobody() {
        let mut witnesses = ClockWitnesses::default();
        assert_eq!(witnesses.off_ms(1_000_000), None);
        witnesses.handle(&author(1), 10_000_000, 1_000_000);
        assert_eq!(witnesses.off_ms(1_000_000), None);
        witnesses.handle(&author(1), 20_000_000, 2_000_000);
        assert_eq!(witnesses.off_ms(2_000_000), None, "the same device twice");
    }

    #[test]
    fn two_that_agree_are_believed_until_one_says_otherwise() {
        let mut witnesses = ClockWitnesses::default();
        witnesses.handle(&author(1), 1_300_000, 1_000_000);
        witnesses.handle(&author(2), 1_200_000, 1_000_000);
        assert_eq!(
            witnesses.off_ms(1_000_000),
            Some(-200_000),
            "as far as both go"
        );
        // A message that waited says nothing against it by itself, but it is no witness.
        witnesses.handle(&author(2), 500_000, 1_000_000);
        assert_eq!(witnesses.off_ms(1_000_000), None);
    }

    #[test]
    fn a_clock_that_was_set_is_blamed_no_more_whatever_was_stored_before() {
        const NOW_MS: u64 = 1_800_000_000_000;
        const YEAR_MS: u64 = 365 * 86_400_000;
        let mut witnesses = ClockWitnesses::default();
        for seed in 1..=3 {
            witnesses.handle(&author(seed), NOW_MS, NOW_MS - YEAR_MS);
        }
        let behind = |ms: u64| i64::try_from(ms).unwrap().checked_neg();
        for (now_ms, expected) in [
            (NOW_MS - YEAR_MS, behind(YEAR_MS)),
            // Set by a half.
            (NOW_MS - YEAR_MS / 2, behind(YEAR_MS / 2)),
            (NOW_MS - CLOCK_OFF_MS, behind(CLOCK_OFF_MS)),
            (NOW_MS - CLOCK_OFF_MS + 1, None),
            (NOW_MS, None),
            (NOW_MS + YEAR_MS, None),
            // Set back further: no more is known than what they said when they arrived.
            (NOW_MS - 2 * YEAR_MS, behind(YEAR_MS)),
        ] {
            assert_eq!(witnesses.off_ms(now_ms), expected, "{now_ms}");
        }
    }

    #[test]
    fn a_drift_of_seconds_is_nothing() {
        let mut witnesses = ClockWitnesses::default();
        for seed in 1..=5 {
            witnesses.handle(&author(seed), 1_000_000 + CLOCK_OFF_MS - 1, 1_000_000);
        }
        assert_eq!(witnesses.off_ms(1_000_000), None);
        for seed in 1..=5 {
            witnesses.handle(&author(seed), u64::MAX, 0);
        }
        assert_eq!(witnesses.off_ms(0), None, "no clock is off by so much");
    }
}
