//! A set of receipt counters, stored as ranges.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Counters {
    /// The last counter of each range, by its first. Invariant: no two ranges touch.
    #[prost(btree_map = "uint64, uint64", tag = "1")]
    ranges: BTreeMap<u64, u64>,
}

impl Counters {
    pub(super) fn of(ranges: impl IntoIterator<Item = RangeInclusive<u64>>) -> Self {
        let mut counters = Self::default();
        ranges.into_iter().for_each(|range| counters.insert(range));
        counters
    }

    pub(super) fn insert(&mut self, range: RangeInclusive<u64>) {
        if range.is_empty() {
            return;
        }
        let (start, end) = range.into_inner();
        let touches = |_: &u64, last: &mut u64| last.saturating_add(1) >= start;
        let touching = self.ranges.extract_if(..=end.saturating_add(1), touches);
        let (first, last) = touching.fold((start, end), |all, one| {
            (all.0.min(one.0), all.1.max(one.1))
        });
        self.ranges.insert(first, last);
    }

    /// Removes the counters in `range`, and returns those that were in the set.
    pub(super) fn remove(&mut self, range: RangeInclusive<u64>) -> Vec<RangeInclusive<u64>> {
        let (start, end) = range.into_inner();
        let overlaps = |_: &u64, last: &mut u64| *last >= start && start <= end;
        let overlapping = Vec::from_iter(self.ranges.extract_if(..=end, overlaps));
        let cut = overlapping.into_iter().map(|(first, last)| {
            self.ranges
                .extend((first < start).then(|| (first, start - 1)));
            self.ranges.extend((last > end).then(|| (end + 1, last)));
            first.max(start)..=last.min(end)
        });
        cut.collect()
    }

    /// Fills the lowest gaps until at most `count` ranges are left.
    pub(super) fn fill_to(&mut self, count: usize) {
        while self.ranges.len() > count
            && let Some(((first, _), (_, last))) =
                self.ranges.pop_first().zip(self.ranges.pop_first())
        {
            self.ranges.insert(first, last);
        }
    }

    /// Drops the lowest ranges until at most `count` are left.
    pub(super) fn drop_to(&mut self, count: usize) {
        while self.ranges.len() > count {
            self.ranges.pop_first();
        }
    }

    pub(super) fn ranges(&self) -> impl Iterator<Item = RangeInclusive<u64>> {
        self.ranges.iter().map(|(first, last)| *first..=*last)
    }

    /// Returns the counters from `lowest` on, in ascending order.
    pub(super) fn from(&self, lowest: u64) -> impl Iterator<Item = u64> {
        (self.ranges.iter()).flat_map(move |(first, last)| lowest.max(*first)..=*last)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.ranges.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn behaves_like_a_set(steps in prop::collection::vec((any::<bool>(), 0..30_u64, 0..30_u64), 0..20)) {
            let (mut counters, mut model) = (Counters::default(), BTreeSet::new());
            for (inserts, first, last) in steps {
                if inserts {
                    counters.insert(first..=last);
                    model.extend(first..=last);
                } else {
                    let removed = counters.remove(first..=last).into_iter().flatten();
                    prop_assert!(removed.eq((first..=last).filter(|of| model.remove(of))));
                }
                prop_assert!(counters.from(0).eq(model.iter().copied()));
                prop_assert_eq!(&counters, &Counters::of(model.iter().map(|of| *of..=*of)));
            }
        }
    }

    #[test]
    fn limits_fill_or_drop_the_lowest_ranges() {
        let mut filled = Counters::of([1..=1, 3..=4, 7..=7]);
        let mut dropped = filled.clone();
        filled.fill_to(2);
        dropped.drop_to(2);
        assert_eq!(filled, Counters::of([1..=4, 7..=7]));
        assert_eq!(dropped, Counters::of([3..=4, 7..=7]));
    }
}
