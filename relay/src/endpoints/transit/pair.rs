//! Copies bytes between two paired connections, within the limits.

use std::future::pending;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::{Ending, Transit};
use crate::os::lock;

/// All that the relay holds of one direction. A slow reader slows its partner down through TCP.
const BUFFER_BYTES: usize = 64 * 1_024;

struct Pair<'a> {
    transit: &'a Transit,
    bytes: AtomicU64,
    progress: Notify,
    has_write_failed: AtomicBool,
}

/// Serves a pair until either side closes or a limit is reached. The protocol has no half-close.
pub(super) async fn serve(transit: &Transit, one: &mut TcpStream, other: &mut TcpStream) -> Ending {
    transit.metrics.pairs.inc();
    let pair = Pair {
        transit,
        bytes: AtomicU64::new(0),
        progress: Notify::new(),
        has_write_failed: AtomicBool::new(false),
    };
    let ((from_one, to_one), (from_other, to_other)) = (one.split(), other.split());
    tokio::select! {
        ending = pair.copy(from_one, to_other) => ending,
        ending = pair.copy(from_other, to_one) => ending,
        () = pair.idle() => Ending::Idle,
    }
}

impl Pair<'_> {
    async fn copy(&self, mut from: ReadHalf<'_>, mut to: WriteHalf<'_>) -> Ending {
        let transit = self.transit;
        let mut buffer = Vec::with_capacity(BUFFER_BYTES);
        buffer.extend_from_slice(b"ok\n");
        while to.write_all(&buffer).await.is_ok() {
            self.progress.notify_one();
            buffer.clear();
            let Ok(count @ 1..) = from.read_buf(&mut buffer).await else {
                return Ending::Closed;
            };
            let count = count as u64;
            let total = self.bytes.fetch_add(count, Ordering::Relaxed) + count;
            if total > transit.config.pair_bytes_max {
                return Ending::TooManyBytes;
            }
            let wait = lock(&transit.pacer).reserve(count, transit.started.elapsed());
            if !wait.is_zero() {
                sleep(wait).await;
            }
            transit.metrics.bytes.inc_by(count);
        }
        if self.has_write_failed.swap(true, Ordering::Relaxed) {
            return Ending::Closed;
        }
        // The other direction ends the pair, once it has forwarded what that client sent last.
        pending().await
    }

    async fn idle(&self) {
        let limit = self.transit.config.idle_timeout;
        while timeout(limit, self.progress.notified()).await.is_ok() {}
    }
}
