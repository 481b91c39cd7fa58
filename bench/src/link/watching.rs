//! Latency from a put to a watcher.

use std::time::{Duration, Instant};

use super::Writer;

/// Longer than the interval in which the relay coalesces notifications, so that this measures the
/// latency of a single message.
const PAUSE: Duration = Duration::from_millis(150);

/// Waits for notifications of stored messages.
pub(super) trait Watch {
    /// Returns at the next notification of something stored since the last call.
    async fn told(&mut self) -> anyhow::Result<()>;

    /// Fetches what was stored under a number.
    async fn fetch(&mut self, number: u64) -> anyhow::Result<()>;
}

/// Puts, waits for the notification and fetches, in sequence.
pub(super) async fn follow(
    mut writer: impl Writer,
    mut watch: impl Watch,
    body: &[u8],
    times: usize,
) -> anyhow::Result<Vec<Duration>> {
    let mut taken = Vec::new();
    for number in (1..).take(times) {
        let begin = Instant::now();
        let (put, told) = tokio::join!(writer.put(number, body), watch.told());
        put.and(told)?;
        watch.fetch(number).await?;
        taken.push(begin.elapsed());
        writer.prune(number).await?;
        tokio::time::sleep(PAUSE).await;
    }
    Ok(taken)
}
