//! Keeps the computer from falling asleep while files move.
//!
//! Only progress counts. A transfer that is paused, or that waits for a relay, lets it sleep.

use super::session::WindowSession;

/// How long after the last progress the computer is kept awake. It bridges the gap between two
/// files, and a reconnection.
const HOLD_MS: u64 = 60_000;

#[derive(Default)]
pub(super) struct KeepAwake {
    /// The last reading of the counter that grows with all progress.
    progress: u64,
    /// When the counter last grew. `None` while the computer may sleep.
    grown_at_ms: Option<u64>,
}

impl KeepAwake {
    /// Takes a reading. Returns whether to keep the computer awake, if that has changed.
    fn update(&mut self, progress: u64, now_ms: u64) -> Option<bool> {
        let was_held = self.grown_at_ms.is_some();
        // The relay's part of the counter starts again when the relay does.
        if progress > std::mem::replace(&mut self.progress, progress) {
            self.grown_at_ms = Some(now_ms);
        }
        // A clock that is set back must not prolong the hold.
        self.grown_at_ms
            .take_if(|grown_at_ms| grown_at_ms.abs_diff(now_ms) >= HOLD_MS);
        Some(self.grown_at_ms.is_some()).filter(|is_held| *is_held != was_held)
    }
}

impl WindowSession {
    pub(crate) fn keep_awake_if_needed(&self) {
        let progress = self.context.progress() + self.client.relay.file_bytes_moved();
        let now_ms = self.context.now_ms();
        let mut state = self.state();
        if let Some(is_needed) = state.keep_awake.update(progress, now_ms) {
            // Under the lock, so that two changes can't overtake each other.
            self.window.keep_awake(is_needed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hold_lasts_until_a_minute_after_the_last_progress() {
        let mut hold = KeepAwake::default();
        assert_eq!(hold.update(0, 0), None);
        assert_eq!(hold.update(1, 1_000), Some(true));
        assert_eq!(hold.update(2, 50_000), None);
        assert_eq!(hold.update(2, 109_999), None);
        assert_eq!(hold.update(2, 110_000), Some(false));
        assert_eq!(hold.update(2, 111_000), None);
    }

    #[test]
    fn stopped_relay_and_earlier_clock_hold_nothing() {
        let mut hold = KeepAwake::default();
        assert_eq!(hold.update(500, 9_000_000), Some(true));
        assert_eq!(hold.update(500, 1_000), Some(false));
        assert_eq!(hold.update(3, 2_000), None);
        assert_eq!(hold.update(4, 3_000), Some(true));
    }
}
