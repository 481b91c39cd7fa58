//! A relay in this process, with rate limits and quotas too high to affect a measurement.

#![expect(clippy::unwrap_used, reason = "a benchmark panics on any failure")]

use std::path::Path;
use std::sync::Arc;

use sealpost_protocol::key::NoiseSecret;
use sealpost_relay::{Config, Options, Relay, SystemClock};

use crate::system_rng;

/// Starts it on free ports, with its store in `folder`.
pub async fn start(folder: &Path) -> Relay {
    let free = "127.0.0.1:0".parse().unwrap();
    let mut config = Config {
        store_path: folder.join("inbox.db"),
        listen_receive: free,
        listen_push: free,
        listen_health: None,
        ..Config::default()
    };
    config.sessions.push_rate.per_second = 1_000_000;
    config.sessions.push_rate.burst = 1_000_000;
    config.store.inbox_blobs_max = 1_000_000;
    config.store.inbox_bytes_max = 1 << 40;
    let key = NoiseSecret::generate(&mut system_rng());
    let relay = Relay::start_with(config, Options::default(), key, Arc::new(SystemClock));
    relay.await.unwrap()
}
