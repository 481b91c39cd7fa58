//! Devices whose engines run in this process, for the engine's integration tests and benchmark.

#![expect(
    clippy::unwrap_used,
    reason = "a test can't continue without its fixture"
)]

mod paired;

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use sealpost_engine::clock::{Clock, SystemClock};
use sealpost_engine::core::event::Event;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::Content;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore, MemoryStore};
use sealpost_engine::profile::ProfileId;
use sealpost_engine::{Engine, OpenError, OpenOptions, Protection, system_rng};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::control_message::{ControlMessage, MemberAnnouncement};
use sealpost_protocol::key::DeviceSecrets;

pub use self::paired::paired_group;
use crate::wait::{until, until_async};

/// Returns a text for [`Engine::send`]. It requests no receipts, and so causes no further traffic.
#[must_use]
pub fn text_body(text: &str) -> Vec<u8> {
    AppMessage::new(AppMessageKind::Text(text.to_owned()), &mut system_rng()).encode()
}

/// What of a device survives its process.
pub struct Home {
    directory: tempfile::TempDir,
    name: String,
    profile_id: ProfileId,
    /// Its keys.
    pub keys: Arc<MemoryStore>,
    /// What time it is for it.
    pub clock: Arc<dyn Clock>,
}

impl Home {
    /// A device that was never started.
    pub fn new(name: &str) -> Self {
        Self {
            directory: tempfile::tempdir().unwrap(),
            name: name.to_owned(),
            profile_id: ProfileId::generate(&mut system_rng()),
            keys: Arc::new(MemoryStore::new()),
            clock: Arc::new(SystemClock),
        }
    }

    /// A copy of a closed device's directory, with keys of its own or the same key store.
    pub fn copy(&self, with_keys: bool) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let copy = Self {
            directory,
            name: self.name.clone(),
            profile_id: self.profile_id,
            keys: Arc::clone(&self.keys),
            clock: Arc::clone(&self.clock),
        };
        std::fs::copy(self.database(), copy.database()).unwrap();
        if !with_keys {
            return copy;
        }
        let item = self.key_item();
        let keys = Arc::new(MemoryStore::new());
        keys.save(&item, &self.keys.load(&item).unwrap().unwrap())
            .unwrap();
        Self { keys, ..copy }
    }

    /// The secret keys of a device that has been opened.
    pub fn secrets(&self) -> DeviceSecrets {
        let item = self.keys.load(&self.key_item()).unwrap().unwrap();
        let keys = GroupKeys::decode(&item, &self.profile_id).unwrap();
        keys.identities().first().unwrap().secrets.clone()
    }

    fn key_item(&self) -> KeyItemName {
        KeyItemName::group(&self.profile_id, &Namespace::parse("group").unwrap())
    }

    /// Where its database stands.
    pub fn database(&self) -> PathBuf {
        self.directory.path().join("trueseal_group.db")
    }

    /// What its engine is opened with.
    pub fn options(&self, relay: Option<RelayAddress>) -> OpenOptions {
        let key_store: Arc<dyn KeyStore> = Arc::<MemoryStore>::clone(&self.keys);
        OpenOptions {
            directory: self.directory.path().to_owned(),
            namespace: Namespace::parse("group").unwrap(),
            profile_id: self.profile_id,
            relay,
            device_name: self.name.clone(),
            key_store,
            clock: Arc::clone(&self.clock),
            max_payload_bytes: None,
        }
    }

    /// Opens its engine with the defaults. It needs a handler to receive or push.
    pub async fn try_open(&self, relay: Option<RelayAddress>) -> Result<Engine, OpenError> {
        Engine::open(self.options(relay)).await
    }

    /// Tells the members that this closed device lacks `features`. It reads nothing meanwhile,
    /// because a running engine corrects what the members believe about it.
    pub async fn announce_without(&self, relay: RelayAddress, features: u64) {
        let builder = Engine::builder(self.options(Some(relay)));
        let engine = builder.send_without_handler().open().await.unwrap();
        let me = engine.me();
        let mut stated = MemberAnnouncement::new(me.keys.noise, me.name);
        stated.capabilities.features &= !features;
        let body = ControlMessage::Announcement(stated).encode(&mut system_rng());
        engine.send(body).await.unwrap();
        let is_sent = async || engine.outbox_copies().await == Ok(0);
        until_async("the announcement is on the relay", is_sent).await;
        engine.close().await;
    }

    /// Starts the device: engine, message handler, listener of events.
    pub async fn start(&self, relay: Option<RelayAddress>) -> Device {
        Device::new(self.try_open(relay).await.unwrap())
    }
}

/// A running device.
pub struct Device {
    /// Its engine.
    pub engine: Engine,
    handled: Arc<Mutex<Vec<String>>>,
    events: Arc<Mutex<Vec<Event>>>,
}

impl Device {
    /// Registers a message handler and a listener of events with `engine`.
    pub fn new(engine: Engine) -> Self {
        let handled = Arc::new(Mutex::new(Vec::new()));
        let seen = Arc::clone(&handled);
        let handler = engine.on_message(move |message| {
            // The group's name comes this way, too.
            if let Some(text) = Content::of(&message.body).text() {
                seen.lock().unwrap().push(text.to_owned());
            }
            Box::pin(async { Ok(()) })
        });
        handler.unwrap();
        let events = Arc::new(Mutex::new(Vec::new()));
        let seen = Arc::clone(&events);
        engine.on_event(move |event| seen.lock().unwrap().push(event));
        Self {
            engine,
            handled,
            events,
        }
    }

    /// The texts that the handler was given, in order.
    pub fn handled(&self) -> Vec<String> {
        self.handled.lock().unwrap().clone()
    }

    /// Whether such an event was told.
    pub fn was_told(&self, is_it: impl FnMut(&Event) -> bool) -> bool {
        self.events.lock().unwrap().iter().any(is_it)
    }

    /// The texts of the history, in order: all, and those of others.
    pub async fn history(&self) -> (Vec<String>, Vec<String>) {
        let rows = self.engine.messages_after(0, 1_000).await.unwrap();
        let text =
            |row: &sealpost_engine::group::StoredMessage| row.content.text().unwrap().to_owned();
        let others = rows.iter().filter(|row| !row.own).map(text).collect();
        (rows.iter().map(text).collect(), others)
    }

    /// Waits until the history holds `count` messages of others.
    pub async fn until_received(&self, count: usize) {
        let what = format!("{count} messages have arrived");
        until_async(&what, async || self.history().await.1.len() >= count).await;
    }
}

/// Waits until `engines` have the same member list and each other's announcements and prekeys, have
/// read their inboxes, and have nothing left to push. Other members of their group may be off.
///
/// From then on, their outboxes hold only what a test sends, and it is wrapped if both sides use
/// prekeys. Receipts and the queries for kept copies may still follow, because they wait for the
/// clock, which a test may have frozen.
pub async fn until_quiet(engines: &[&Engine]) {
    until_async(
        "the members have exchanged their announcements and prekeys",
        async || all(engines, async |engine| is_acquainted(engine, engines).await).await,
    )
    .await;
    let has_pushed = async |engine: &Engine| engine.outbox_copies().await == Ok(0);
    until_async("the outboxes and inboxes are empty", async || {
        // Reading an inbox can queue an answer, so the outboxes are checked again.
        all(engines, has_pushed).await
            && all(engines, Engine::catch_up).await
            && all(engines, has_pushed).await
    })
    .await;
}

async fn all(engines: &[&Engine], condition: impl AsyncFn(&Engine) -> bool) -> bool {
    for engine in engines {
        if !condition(engine).await {
            return false;
        }
    }
    true
}

async fn is_acquainted(engine: &Engine, group: &[&Engine]) -> bool {
    let announced = engine.capabilities().await.unwrap();
    let protection = engine.protection().await.unwrap();
    group.iter().all(|other| {
        let id = other.me().id;
        let is_known =
            announced.contains_key(&id) && protection.get(&id) != Some(&Protection::Waiting);
        id == engine.me().id || (is_known && other.manifest() == engine.manifest())
    })
}

/// Pairs two devices, and waits until they are [quiet](until_quiet).
pub async fn pair(admitter: &Device, joiner: &Device) {
    admit(admitter, joiner).await;
    until_quiet(&[&admitter.engine, &joiner.engine]).await;
}

/// Pairs two devices: `admitter` shows a token, `joiner` takes it, both people say yes. They may not
/// have each other's prekeys yet.
pub async fn admit(admitter: &Device, joiner: &Device) {
    let token = admitter.engine.start_pairing().await.unwrap();
    joiner.engine.join(token).await.unwrap();
    let request = || {
        admitter
            .engine
            .pairing()
            .window
            .and_then(|window| window.requests.first().cloned())
    };
    until("a request arrives", || request().is_some()).await;
    let request = request().unwrap();
    let words = || joiner.engine.pairing().join.and_then(|join| join.words);
    until("the joiner knows its words", || words().is_some()).await;
    assert_eq!(Some(request.words), words(), "both screens show the same");
    admitter.engine.admit(request.id).await.unwrap();
    until("the joiner is a member", || {
        joiner.engine.status() == Status::Member
    })
    .await;
    joiner.engine.confirm_words().await.unwrap();
    assert_eq!(admitter.engine.status(), Status::Member);
}
