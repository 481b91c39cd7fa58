//! The messages whose copies for one member left the outbox unconfirmed, and are to be resent.
//!
//! Only their receipt counters are stored. The bodies come from the history, so a message that has
//! been deleted since is never resent, and a member that is gone for good costs a few bytes.

use std::collections::BTreeMap;

use crate::core::timing::RESEND_HISTORY_MAX;

/// Beyond this many separate ranges, the oldest is dropped. Its messages stay undelivered.
const RANGES_MAX: usize = 256;

#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Undelivered {
    /// The last counter of each range, by its first.
    #[prost(btree_map = "uint64, uint64", tag = "1")]
    ranges: BTreeMap<u64, u64>,
    /// Whether there is reason to expect that the next batch arrives.
    #[prost(bool, tag = "2")]
    pub(in crate::core) is_due: bool,
}

impl Undelivered {
    pub(in crate::core) fn is_empty(&self) -> bool {
        self.ranges.is_empty()
    }

    pub(in crate::core) fn insert(&mut self, counter: u64) {
        match self.ranges.range_mut(..=counter).next_back() {
            Some((_, last)) if last.saturating_add(1) >= counter => *last = counter.max(*last),
            _ => _ = self.ranges.insert(counter, counter),
        }
        if self.ranges.len() > RANGES_MAX {
            self.ranges.pop_first();
        }
    }

    /// Removes the oldest counter that is among the latest [`RESEND_HISTORY_MAX`].
    pub(in crate::core) fn pop(&mut self, last_counter: u64) -> Option<u64> {
        let oldest = last_counter.saturating_sub(RESEND_HISTORY_MAX - 1);
        let mut ranges = std::iter::from_fn(|| self.ranges.pop_first());
        let (first, last) = ranges.find(|(_, last)| *last >= oldest)?;
        let counter = first.max(oldest);
        if counter < last {
            self.ranges.insert(counter + 1, last);
        }
        Some(counter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_counters_come_back_once_and_in_order() {
        let mut undelivered = Undelivered::default();
        for counter in [9, 1, 3, 4, 5, 4, 8, 9] {
            undelivered.insert(counter);
        }
        let popped = std::iter::from_fn(|| undelivered.pop(RESEND_HISTORY_MAX + 3));
        assert_eq!(Vec::from_iter(popped), [4, 5, 8, 9]);
    }
}
