//! A moving average of a transfer's speed, which keeps the estimated time left steady.

use std::collections::VecDeque;

use crate::core::timing::{TRANSFER_PROGRESS_MS, TRANSFER_SPEED_WINDOW_MS};

/// The recent progress of one attempt, as times and byte counts.
#[derive(Debug, Default)]
pub(crate) struct Speed(VecDeque<(u64, u64)>);

impl Speed {
    /// Records that `bytes` are done in total. Returns whether a progress report is due.
    pub(crate) fn handle_progress(&mut self, now_ms: u64, bytes: u64) -> bool {
        let is_recent = |(at_ms, _): &(u64, u64), span_ms| now_ms.abs_diff(*at_ms) < span_ms;
        if self
            .0
            .back()
            .is_some_and(|last| is_recent(last, TRANSFER_PROGRESS_MS))
        {
            return false;
        }
        self.0.push_back((now_ms, bytes));
        while self.0.len() > 2 && !is_recent(&self.0[0], TRANSFER_SPEED_WINDOW_MS) {
            self.0.pop_front();
        }
        true
    }

    pub(crate) fn bytes_per_second(&self) -> Option<u64> {
        let ((first_ms, first), (last_ms, last)) = (self.0.front()?, self.0.back()?);
        (last.checked_sub(*first)? * 1_000).checked_div(last_ms.checked_sub(*first_ms)?)
    }
}
