//! Progress on stderr. A transfer has a bar on a terminal, objects with `--json`, else nothing. An
//! upgrade has only the bar.

use std::io::{self, IsTerminal as _};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use indicatif::{MultiProgress, ProgressBar, ProgressFinish, ProgressStyle};
use sealpost_client::view::{TransferState, TransferView, TransferWait};
use serde::Serialize;
use serde_json::json;

use crate::output::{Output, print_status, to_json};
use crate::report::{progress_text, size_text};
use crate::texts;

/// Created with the first bar, so that other commands pay nothing for it.
static BARS: OnceLock<MultiProgress> = OnceLock::new();

/// Runs `print` with the bars off the screen.
pub(crate) fn above_bars<T>(print: impl FnOnce() -> T) -> T {
    match BARS.get() {
        Some(bars) => bars.suspend(print),
        None => print(),
    }
}

#[derive(PartialEq, Serialize)]
#[serde(tag = "type", rename = "transfer_progress")]
struct ProgressEvent {
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<u64>,
    state: TransferState,
    wait: Option<TransferWait>,
    done_bytes: u64,
    total_bytes: u64,
    bytes_per_second: Option<u64>,
}

/// Shows one transfer. Dropping it removes its bar.
pub(crate) struct Progress {
    output: Output,
    position: Option<u64>,
    bar: Option<ProgressBar>,
    last: Option<ProgressEvent>,
}

impl Progress {
    pub(crate) const fn new(output: Output, position: u64) -> Self {
        Self::at(output, Some(position))
    }

    /// A transfer outside a group has no position.
    pub(crate) const fn at(output: Output, position: Option<u64>) -> Self {
        Self {
            output,
            position,
            bar: None,
            last: None,
        }
    }

    /// Never goes backwards, although writing a downloaded copy to its folder counts from zero.
    pub(crate) fn show(&mut self, transfer: &TransferView) {
        let shown_bytes = self.last.as_ref().map_or(0, |last| last.done_bytes);
        let transfer = &TransferView {
            done_bytes: transfer.done_bytes.max(shown_bytes),
            ..transfer.clone()
        };
        let event = ProgressEvent {
            position: self.position,
            state: transfer.state,
            wait: transfer.wait,
            done_bytes: transfer.done_bytes,
            total_bytes: transfer.total_bytes,
            bytes_per_second: transfer.bytes_per_second,
        };
        if self.last.as_ref() == Some(&event) {
            return;
        }
        if self.output.json {
            print_status(&to_json(&event));
        } else if io::stderr().is_terminal() {
            self.draw(transfer);
        }
        self.last = Some(event);
    }

    fn draw(&mut self, transfer: &TransferView) {
        use TransferState::{Done, Failed, Offered, Paused};
        // A transfer that is queued or over takes no line.
        let is_queued = transfer.done_bytes == 0 && self.last.is_none();
        if is_queued || matches!(transfer.state, Offered | Paused | Done | Failed) {
            return self.clear();
        }
        let speed = transfer.bytes_per_second.filter(|speed| *speed > 0);
        let left_bytes = transfer.total_bytes.saturating_sub(transfer.done_bytes);
        let fields = json!({
            "position": self.position,
            "state": transfer.state,
            "progress": progress_text(transfer),
            "speed": speed.map(size_text),
            "left": speed.map(|speed| clock_text(left_bytes.div_ceil(speed))),
        });
        let bar = self.bar.get_or_insert_with(new_bar);
        bar.set_prefix(texts::text("bar-label", &fields));
        bar.set_message(texts::text("bar-figures", &fields));
        bar.update(|state| {
            state.set_len(transfer.total_bytes);
            state.set_pos(transfer.done_bytes);
        });
    }

    fn clear(&mut self) {
        remove_bar(&mut self.bar);
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.clear();
    }
}

/// Returns a listener that shows a bar while a group's database is being upgraded.
pub(crate) fn upgrade_bar(output: Output) -> Arc<dyn Fn(Option<u8>) + Send + Sync> {
    let bar = Mutex::new(None);
    Arc::new(move |percent| {
        let mut bar = bar.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(percent) = percent.filter(|_| !output.json && io::stderr().is_terminal()) else {
            return remove_bar(&mut bar);
        };
        let bar = bar.get_or_insert_with(new_bar);
        bar.set_prefix(texts::text("bar-upgrade", &json!({})));
        bar.set_message(texts::text("bar-percent", &json!({ "percent": percent })));
        bar.update(|state| {
            state.set_len(100);
            state.set_pos(percent.into());
        });
    })
}

fn remove_bar(bar: &mut Option<ProgressBar>) {
    if let Some((bar, bars)) = bar.take().zip(BARS.get()) {
        bar.finish_and_clear();
        bars.remove(&bar);
    }
}

fn new_bar() -> ProgressBar {
    let style = ProgressStyle::with_template("{prefix} {bar:12} {wide_msg}");
    let bar = ProgressBar::hidden()
        .with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
        .with_finish(ProgressFinish::AndClear);
    BARS.get_or_init(MultiProgress::new).add(bar)
}

fn clock_text(seconds: u64) -> String {
    match (seconds / 3_600, seconds / 60 % 60, seconds % 60) {
        (0, minutes, seconds) => format!("{minutes}:{seconds:02}"),
        (hours, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_does_not_go_backwards_from_download_to_save() {
        use TransferState::{Downloading, Saving};
        let mut progress = Progress::new(Output::new(true, false), 1);
        for (state, done_bytes, shown) in [(Downloading, 2, 2), (Saving, 0, 2), (Saving, 3, 3)] {
            progress.show(&TransferView {
                state,
                wait: None,
                failure: None,
                done_bytes,
                total_bytes: 3,
                bytes_per_second: None,
                is_kept: false,
                is_readable: false,
                saved: Vec::new(),
                saving_to: None,
            });
            let last = progress.last.as_ref().unwrap();
            assert_eq!((last.state, last.done_bytes), (state, shown));
        }
    }
}
