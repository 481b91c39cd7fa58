//! Measures the engine's latency and disk use, and compares them with its goals.
//!
//! A shared machine's speed changes from minute to minute, so the measurements alternate within one
//! run on one disk (`TMPDIR`). Read each time relative to F, the median time of a 300-byte append
//! with fdatasync in the same rounds.
//!
//! `make bench NAME=engine ONLY=send` runs one of these parts:
//!
//! - `send` times calls that are 5 ms apart.
//! - `catch-up` runs from opening a group until 10,000 waiting messages are in its history.
//!   Meanwhile a page of 50 messages, the unread count and the status are queried every 16 ms.
//! - `log` records the largest WAL while another program tries to read the database, and over a
//!   day on a stepped clock.
//! - `expiry` takes the CPU time of the group's thread while it deletes searchable messages, by
//!   their timer or by clearing the history. It runs on Linux only.

#![expect(
    clippy::unwrap_used,
    reason = "a measurement that can't go on fails where it stands"
)]

mod bystander;
mod catch_up;
mod expiry;
mod log_size;
mod report;
mod sending;

use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use report::Report;

const ROUNDS: usize = 3;

/// The size of a message, and of what F appends.
const BYTES: usize = 300;

fn main() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut report = Report::default();
    runtime.block_on(async {
        if is_wanted("send") {
            sending::measure(&mut report).await;
        }
        if is_wanted("catch-up") {
            catch_up::measure(&mut report).await;
        }
        if is_wanted("log") {
            log_size::measure(&mut report).await;
        }
        if is_wanted("expiry") && cfg!(target_os = "linux") {
            expiry::measure(&mut report).await;
        }
    });
    report.print().unwrap();
    if report.has_missed() {
        std::process::exit(1);
    }
}

/// Whether a part is measured: all are, unless `ONLY` names some.
fn is_wanted(part: &str) -> bool {
    std::env::var("ONLY").map_or(true, |only| only.split(',').any(|name| name == part))
}

/// Says how far the run is.
fn progress(what: &str) {
    let line = writeln!(std::io::stderr().lock(), "  {what}");
    line.unwrap();
}

/// F: what any durable write costs at this moment.
fn append(folder: &Path, times: &mut Vec<Duration>) {
    let mut file = OpenOptions::new()
        .create(true)
        .append(true)
        .open(folder.join("append"))
        .unwrap();
    let begin = Instant::now();
    file.write_all(&[0x5a; BYTES]).unwrap();
    file.sync_data().unwrap();
    times.push(begin.elapsed());
}

fn median(times: &mut [Duration]) -> Duration {
    percentile(times, 50)
}

fn percentile(times: &mut [Duration], percent: usize) -> Duration {
    times.sort_unstable();
    let index = times.len().saturating_sub(1) * percent / 100;
    times.get(index).copied().unwrap_or_default()
}
