//! The line on a terminal that shows how long a pairing code is still valid.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::json;

use crate::output::{Output, print_status};
use crate::texts;

pub(crate) struct Countdown {
    output: Output,
    is_shown: bool,
}

impl Countdown {
    pub(crate) const fn new(output: Output) -> Self {
        Self {
            output,
            is_shown: false,
        }
    }

    pub(crate) fn show(&mut self, expires_at_ms: u64) {
        let seconds = seconds_until(expires_at_ms);
        let time = format!("{}:{:02}", seconds / 60, seconds % 60);
        let line = texts::text("countdown", &json!({ "time": time }));
        self.is_shown = self.output.overwrite(&line);
    }

    /// Ends the line. Call it before printing anything else.
    pub(crate) fn end(&mut self) {
        if std::mem::take(&mut self.is_shown) {
            print_status("");
        }
    }
}

impl Drop for Countdown {
    fn drop(&mut self) {
        self.end();
    }
}

/// The seconds until a Unix time, rounded up.
pub(crate) fn seconds_until(at_ms: u64) -> u64 {
    let time = UNIX_EPOCH + Duration::from_millis(at_ms);
    let left = time.duration_since(SystemTime::now()).unwrap_or_default();
    left.as_secs() + u64::from(left.subsec_millis() > 0)
}
