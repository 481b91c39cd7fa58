//! The benchmark's fixtures: a relay without limits, a group of two, and its messages.

use futures_util::{StreamExt as _, stream};
use sealpost_bench::{open_relay, system_rng};
use sealpost_engine::Engine;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_relay::Relay;
use sealpost_testkit::devices::{Device, Home, pair};
use tempfile::TempDir;

use crate::BYTES;

/// Concurrent sends share a commit.
const SENDERS_AT_ONCE: usize = 64;

/// A relay that takes what it is given.
pub(crate) struct OpenRelay {
    relay: Relay,
    _folder: TempDir,
}

impl OpenRelay {
    pub(crate) async fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        Self {
            relay: open_relay::start(folder.path()).await,
            _folder: folder,
        }
    }

    pub(crate) fn address(&self) -> RelayAddress {
        let ports = self.relay.ports();
        let key = self.relay.public_key();
        RelayAddress::new(key, "127.0.0.1", ports.receive, ports.push).unwrap()
    }

    pub(crate) async fn stop(self) {
        self.relay.stop().await;
    }
}

/// Two devices in one group.
pub(crate) struct Pair {
    pub(crate) homes: [Home; 2],
    pub(crate) devices: [Device; 2],
}

impl Pair {
    pub(crate) async fn start(relay: &OpenRelay) -> Self {
        let homes = [Home::new("Laptop"), Home::new("Phone")];
        let address = || Some(relay.address());
        let devices = [
            homes[0].start(address()).await,
            homes[1].start(address()).await,
        ];
        pair(&devices[0], &devices[1]).await;
        Self { homes, devices }
    }
}

/// The keys of a device, as its key store holds them.
pub(crate) fn keys_of(home: &Home) -> GroupKeys {
    let options = home.options(None);
    let item = KeyItemName::group(&options.profile_id, &options.namespace);
    let item = home.keys.load(&item).unwrap().unwrap();
    GroupKeys::decode(&item, &options.profile_id).unwrap()
}

/// Queues `count` messages as fast as the engine takes them.
pub(crate) async fn send_many(engine: &Engine, count: u64) {
    let sends = stream::iter(0..count).for_each_concurrent(SENDERS_AT_ONCE, async |_| {
        engine.send(body()).await.unwrap();
    });
    sends.await;
}

/// A text whose body has the size that everything is measured with.
pub(crate) fn body() -> Vec<u8> {
    let text =
        |length| AppMessage::new(AppMessageKind::Text("x".repeat(length)), &mut system_rng());
    let frame = text(BYTES).encode().len() - BYTES;
    text(BYTES - frame).encode()
}
