//! Tells the progress of a transfer from the repetition of work that keeps failing.

use std::collections::BTreeMap;

use sealpost_engine::transfer::State;

/// By position, the most bytes that an unfinished transfer has uploaded, downloaded and saved.
#[derive(Default)]
pub(super) struct Peaks(BTreeMap<u64, [u64; 3]>);

impl Peaks {
    /// Takes a transfer's changed status, and returns whether it got further than ever before.
    pub(super) fn advance(&mut self, position: u64, state: State, done_bytes: u64) -> bool {
        let phase = match state {
            State::Uploading => 0,
            State::Downloading => 1,
            State::Saving => 2,
            // A small file may be seen in no other state.
            State::Done => {
                self.0.remove(&position);
                return true;
            }
            _ => return false,
        };
        let peak = &mut self.0.entry(position).or_default()[phase];
        let is_further = done_bytes > *peak;
        *peak = done_bytes.max(*peak);
        is_further
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_of_a_failing_save_counts_only_once_it_gets_further() {
        let mut peaks = Peaks::default();
        assert!(peaks.advance(1, State::Downloading, 900));
        assert!(peaks.advance(1, State::Saving, 500));
        assert!(!peaks.advance(1, State::Paused, 500));
        assert!(!peaks.advance(1, State::Saving, 100));
        assert!(!peaks.advance(1, State::Saving, 500));
        assert!(peaks.advance(2, State::Saving, 100));
        assert!(peaks.advance(1, State::Saving, 501));
        assert!(peaks.advance(1, State::Done, 900));
        assert!(peaks.advance(1, State::Saving, 100), "a second save");
    }
}
