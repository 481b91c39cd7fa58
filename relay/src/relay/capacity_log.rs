//! Logs when the relay or an inbox fills up, and when it has room again.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use crate::backend::{Inboxes, capacity_of};
use crate::store::Capacity;

/// The shortest time between two reports, and the longest between two checks.
const REPORT_INTERVAL: Duration = Duration::from_secs(60);

/// The shortest time between two checks, however many pushes are refused.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Logs changes of capacity until it is dropped. `refused` signals a push that found no room.
pub(crate) async fn run(store: Arc<dyn Inboxes>, refused: &Notify) {
    let mut reported = Capacity::default();
    loop {
        store.refresh_stats().await;
        let now = capacity_of(&store).await.unwrap_or(reported);
        if report(reported, now) {
            reported = now;
            sleep(REPORT_INTERVAL).await;
        } else {
            sleep(CHECK_INTERVAL).await;
            let _ = timeout(REPORT_INTERVAL - CHECK_INTERVAL, refused.notified()).await;
        }
    }
}

/// Logs the transitions between two states, and returns whether there was one.
fn report(before: Capacity, now: Capacity) -> bool {
    let relay_changed = before.is_full != now.is_full;
    match (relay_changed, now.is_full) {
        (true, true) => tracing::warn!(
            "the relay is full and refuses new messages; check store.max_bytes, \
             relay.max_inboxes and the free disk space"
        ),
        (true, false) => tracing::info!("the relay has room again"),
        (false, _) => {}
    }
    let inboxes_changed = (before.full_inboxes > 0) != (now.full_inboxes > 0);
    match (inboxes_changed, now.full_inboxes) {
        (true, 0) => tracing::info!("no inbox is full any more"),
        (true, count) => tracing::warn!(count, "inboxes are full until their devices connect"),
        (false, _) => {}
    }
    relay_changed || inboxes_changed
}
