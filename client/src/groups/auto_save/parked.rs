//! The files that are safe in the profile, and wait only for room in the folder.
//!
//! Thousands can gather while a drive is away, so a pass looks at only a few of them.

use std::collections::{BTreeSet, VecDeque};

/// How many parked files each pass looks at, to notice those that were deleted or saved by hand.
const RECHECKED_PER_PASS: usize = 32;

/// The position and size of each parked file, in the order in which they are looked at again.
#[derive(Default)]
pub(super) struct Parked(VecDeque<(u64, u64)>);

impl Parked {
    pub(super) fn add(&mut self, position: u64, bytes: u64) {
        self.0.push_back((position, bytes));
    }

    /// Releases the files whose turn it is to be looked at.
    pub(super) fn release_next(&mut self) {
        self.0.drain(..RECHECKED_PER_PASS.min(self.0.len()));
    }

    /// Releases the files that are no larger than `room`.
    pub(super) fn release_fitting(&mut self, room: u64) {
        self.0.retain(|(_, bytes)| *bytes > room);
    }

    pub(super) fn positions(&self) -> BTreeSet<u64> {
        self.0.iter().map(|(position, _)| *position).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pass_looks_at_a_few_and_each_gets_its_turn() {
        let (mut parked, mut seen) = (Parked::default(), Vec::new());
        (0..96).for_each(|position| parked.add(position, position));
        for _ in 0..3 {
            parked.release_next();
            let skipped = parked.positions();
            assert_eq!(skipped.len(), 96 - RECHECKED_PER_PASS);
            for position in (0..96).filter(|position| !skipped.contains(position)) {
                seen.push(position);
                parked.add(position, position);
            }
        }
        assert_eq!(seen, Vec::from_iter(0..96));
        parked.release_fitting(93);
        assert_eq!(parked.positions(), [94, 95].into());
    }
}
