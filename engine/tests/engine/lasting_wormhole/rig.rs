//! A relay and two devices with a lasting wormhole in one process, over real sockets.

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_engine::clock::SystemClock;
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::profile::ProfileId;
use sealpost_engine::system_rng;
use sealpost_engine::wormhole::{
    WormholeInfo, WormholeName, WormholeState, Wormholes, WormholesOptions,
};
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until, until_async};
use zeroize::Zeroizing;

/// Starts a relay with a web port.
pub(crate) async fn start_relay() -> TestRelay {
    TestRelay::builder().web(|_| ()).start().await
}

/// Sets the relay's frame size limit from its next start on, and returns the previous one.
pub(crate) fn set_frame_limit(relay: &mut TestRelay, bytes: usize) -> usize {
    let web = relay.config_mut().web.as_mut().unwrap();
    let limits = &mut web.wormhole.as_mut().unwrap().rules.limits;
    std::mem::replace(&mut limits.frame_bytes_max, bytes)
}

/// What of a device survives its process.
pub(crate) struct Home {
    pub(crate) directory: tempfile::TempDir,
    profile_id: ProfileId,
    keys: Arc<MemoryStore>,
}

impl Home {
    pub(crate) fn new() -> Self {
        Self {
            directory: tempfile::tempdir().unwrap(),
            profile_id: ProfileId::generate(&mut system_rng()),
            keys: Arc::new(MemoryStore::default()),
        }
    }

    pub(crate) async fn open(&self) -> Wormholes {
        let options = WormholesOptions {
            directory: self.directory.path().to_owned(),
            profile_id: self.profile_id,
            key_store: Arc::<MemoryStore>::clone(&self.keys),
            clock: Arc::new(SystemClock),
        };
        Wormholes::open(options).await.unwrap()
    }

    pub(crate) fn database(&self) -> PathBuf {
        self.directory.path().join("wormholes.db")
    }
}

/// One of two devices.
pub(crate) struct Device {
    pub(crate) home: Home,
    pub(crate) all: Wormholes,
    pub(crate) name: WormholeName,
}

impl Device {
    pub(crate) fn info(&self) -> WormholeInfo {
        self.all.info(&self.name).unwrap()
    }

    pub(crate) async fn send(&self, text: &str) -> u64 {
        let body = Zeroizing::new(text.as_bytes().to_vec());
        self.all.send(&self.name, body).await.unwrap()
    }

    /// The process ends and another one begins.
    pub(crate) async fn restart(&mut self) {
        self.all.close().await;
        self.all = self.home.open().await;
    }

    /// Everything that has arrived by now, in order, handled.
    pub(crate) async fn take_arrived(&self) -> Vec<String> {
        let mut texts = Vec::new();
        loop {
            let arrived = self.all.arrived(&self.name, None, 256).await.unwrap();
            let Some(last) = arrived.last().map(|message| message.number) else {
                return texts;
            };
            let read = |message: &[u8]| String::from_utf8(message.to_vec()).unwrap();
            texts.extend(arrived.iter().map(|message| read(&message.body)));
            self.all.handled(&self.name, last).await.unwrap();
        }
    }

    /// Waits until so much has arrived, and takes it. Only a standstill fails: how long thousands
    /// of messages take is up to the machine.
    pub(crate) async fn take(&self, count: usize) -> Vec<String> {
        let mut texts = Vec::new();
        while texts.len() < count {
            let before = texts.len();
            let what = format!("more than {before} of {count} messages have arrived");
            until_async(&what, async || {
                texts.extend(self.take_arrived().await);
                texts.len() > before
            })
            .await;
        }
        texts
    }
}

/// The code of a wormhole that is being made.
pub(crate) async fn code_of(all: &Wormholes, name: &WormholeName) -> WormholeCode {
    let mut code = None;
    until("there is a code", || {
        if let Some(WormholeState::ByCode(Some(found))) = all.info(name).map(|info| info.state) {
            code = Some(found);
        }
        code.is_some()
    })
    .await;
    code.unwrap()
}

/// Two devices with a wormhole that both have heard something in.
pub(crate) async fn two(relay: &TestRelay) -> (Device, Device) {
    let (home_a, home_b) = (Home::new(), Home::new());
    let (all_a, all_b) = (home_a.open().await, home_b.open().await);
    let name_a = all_a.make(relay.url(), "Anna").await.unwrap();
    let code = code_of(&all_a, &name_a).await;
    let name_b = all_b.join(relay.url(), code, "Bert").await.unwrap();
    let a = Device {
        home: home_a,
        all: all_a,
        name: name_a,
    };
    let b = Device {
        home: home_b,
        all: all_b,
        name: name_b,
    };
    for device in [&a, &b] {
        until("the wormhole works", || {
            device.info().state == WormholeState::Active
        })
        .await;
    }
    (a, b)
}
