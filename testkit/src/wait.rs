//! Waiting for a condition or a future, with one timeout.
//!
//! Every function takes `what`, a description of the awaited state such as `"the blob is stored"`,
//! and panics with it after [`TIMEOUT`]. The async functions use tokio's timer: with paused time
//! they time out as soon as the runtime is idle, even if another thread is still working.

use std::time::{Duration, Instant};

/// How long a test waits for something that must happen.
///
/// This detects hangs and says nothing about speed, so it is long enough for a loaded machine.
pub const TIMEOUT: Duration = Duration::from_secs(60);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Awaits `future` and returns its output.
pub async fn within<T>(what: &str, future: impl Future<Output = T>) -> T {
    let output = tokio::time::timeout(TIMEOUT, future).await;
    output.unwrap_or_else(|_| timed_out(what))
}

/// Polls `condition` until it is true.
pub async fn until(what: &str, mut condition: impl FnMut() -> bool) {
    let polling = async {
        while !condition() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    within(what, polling).await;
}

/// Polls an async `condition` until it is true.
pub async fn until_async(what: &str, mut condition: impl AsyncFnMut() -> bool) {
    until_some(what, async || condition().await.then_some(())).await;
}

/// Polls `probe` until it yields a value, and returns that value.
pub async fn until_some<T>(what: &str, mut probe: impl AsyncFnMut() -> Option<T>) -> T {
    let polling = async {
        loop {
            if let Some(value) = probe().await {
                return value;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    };
    within(what, polling).await
}

/// Like [`until`], but blocks the thread.
#[track_caller]
pub fn blocking_until(what: &str, mut condition: impl FnMut() -> bool) {
    blocking_until_some(what, || condition().then_some(()));
}

/// Like [`until_some`], but blocks the thread.
#[track_caller]
pub fn blocking_until_some<T>(what: &str, probe: impl FnMut() -> Option<T>) -> T {
    match blocking_poll(probe) {
        Some(value) => value,
        None => timed_out(what),
    }
}

/// Like [`blocking_until_some`], but returns `None` on timeout, for callers that report errors.
pub fn blocking_poll<T>(mut probe: impl FnMut() -> Option<T>) -> Option<T> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let value = probe();
        if value.is_some() || Instant::now() >= deadline {
            return value;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

#[track_caller]
fn timed_out(what: &str) -> ! {
    panic!("timed out after {TIMEOUT:?} waiting for: {what}")
}
