//! The relay's periodic maintenance tasks, such as deleting expired data.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::{Relay, capacity_log};
use crate::files::Transfers;

/// How often the rate limiter drops its entries for recipients without recent pushes.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// The pause between two batches of expired blobs, so that deleting them doesn't starve pushes.
const REAP_PAUSE: Duration = Duration::from_millis(20);

/// The longest time between health checks of the S3 bucket, whose provider may bill each request.
const PROBE_INTERVAL: Duration = Duration::from_mins(5);

/// Spawns the maintenance tasks, which run until the relay stops.
pub(super) fn spawn(
    relay: &Relay,
    transfers: Arc<dyn Transfers>,
    reap_interval: Duration,
) -> Vec<JoinHandle<()>> {
    let (store, endpoint) = (Arc::clone(&relay.store), Arc::clone(&relay.endpoint));
    let logging = async move { capacity_log::run(store, endpoint.no_room()).await };
    let access = Arc::clone(relay.endpoint.access());
    let saving = async move { access.keep_saving_seen().await };
    let (store, clock) = (Arc::clone(&relay.store), Arc::clone(&relay.clock));
    let sweeping = async move {
        loop {
            sleep(SWEEP_INTERVAL).await;
            store.sweep(clock.now_ms());
        }
    };
    let (clock, timeline) = (Arc::clone(&relay.clock), Arc::clone(&relay.timeline));
    let timekeeping = async move { clock.keep_saving(timeline.as_ref()).await };
    let storage = Arc::clone(&transfers);
    let probing = async move {
        loop {
            sleep(reap_interval.min(PROBE_INTERVAL)).await;
            storage.probe().await;
        }
    };
    // Files expire in their own task, so that deleting a large one doesn't delay `reap`.
    let reaping_files = async move {
        loop {
            transfers.expire().await;
            sleep(reap_interval).await;
        }
    };
    vec![
        until_stop(relay, reap(relay, reap_interval)),
        until_stop(relay, reaping_files),
        until_stop(relay, probing),
        until_stop(relay, logging),
        until_stop(relay, sweeping),
        until_stop(relay, saving),
        until_stop(relay, timekeeping),
    ]
}

pub(super) fn until_stop(
    relay: &Relay,
    work: impl Future<Output = ()> + Send + 'static,
) -> JoinHandle<()> {
    let stop = relay.stop.clone();
    tokio::spawn(async move {
        let _ = stop.run_until_cancelled(work).await;
    })
}

/// Deletes expired mailboxes, blobs and registrations, at startup and then once per `interval`.
fn reap(relay: &Relay, interval: Duration) -> impl Future<Output = ()> + use<> {
    let (store, clock) = (Arc::clone(&relay.store), Arc::clone(&relay.clock));
    let (mailboxes, access) = (relay.mailboxes.clone(), Arc::clone(relay.endpoint.access()));
    let life_ms = relay.life_ms;
    async move {
        loop {
            mailboxes.expire().await;
            while store.expire(clock.due_ms(life_ms)).await {
                sleep(REAP_PAUSE).await;
            }
            access.expire().await;
            sleep(interval).await;
        }
    }
}
