//! A device whose engine runs in this process, with its keys in memory.

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Context as _;
use rand_core::OsRng;
use sealpost_engine::clock::{Clock, SystemClock};
use sealpost_engine::core::event::JoinRequestId;
use sealpost_engine::core::status::Status;
use sealpost_engine::history::Content;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore as _, MemoryStore};
use sealpost_engine::namespace::Namespace;
use sealpost_engine::profile::ProfileId;
use sealpost_engine::{Engine, OpenOptions};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_testkit::wait;
use tempfile::TempDir;

/// A device with one group. Methods that wait panic after the usual timeout.
pub struct EngineDevice {
    /// Its engine. Closing it takes the device offline.
    pub engine: Engine,
    home: Home,
}

/// What outlives an engine.
struct Home {
    name: String,
    directory: TempDir,
    profile_id: ProfileId,
    namespace: Namespace,
    keys: Arc<MemoryStore>,
    clock: Arc<dyn Clock>,
    relay: RelayAddress,
    received: Arc<Mutex<Vec<String>>>,
}

impl Home {
    async fn open(&self) -> anyhow::Result<Engine> {
        let options = OpenOptions {
            directory: self.directory.path().to_owned(),
            namespace: self.namespace.clone(),
            profile_id: self.profile_id,
            relay: Some(self.relay.clone()),
            device_name: self.name.clone(),
            key_store: Arc::<MemoryStore>::clone(&self.keys),
            clock: Arc::clone(&self.clock),
            max_payload_bytes: None,
        };
        let engine = Engine::open(options).await?;
        let received = Arc::clone(&self.received);
        engine.on_message(move |message| {
            let mut received = received.lock().unwrap_or_else(PoisonError::into_inner);
            received.extend(Content::of(&message.body).text().map(str::to_owned));
            Box::pin(async { Ok(()) })
        })?;
        Ok(engine)
    }
}

impl EngineDevice {
    /// Starts a new device on the system's clock.
    ///
    /// # Errors
    ///
    /// When its store can't be created.
    pub async fn start(name: &str, relay: RelayAddress) -> anyhow::Result<Self> {
        Self::start_with_clock(name, relay, Arc::new(SystemClock)).await
    }

    /// Starts a new device on `clock`.
    ///
    /// # Errors
    ///
    /// When its store can't be created.
    pub async fn start_with_clock(
        name: &str,
        relay: RelayAddress,
        clock: Arc<dyn Clock>,
    ) -> anyhow::Result<Self> {
        let home = Home {
            name: name.to_owned(),
            directory: tempfile::tempdir()?,
            profile_id: ProfileId::generate(&mut OsRng),
            namespace: Namespace::parse("group")?,
            keys: Arc::new(MemoryStore::new()),
            clock,
            relay,
            received: Arc::default(),
        };
        let engine = home.open().await?;
        Ok(Self { engine, home })
    }

    /// Opens the closed engine again.
    ///
    /// # Errors
    ///
    /// When its store can't be opened.
    pub async fn reopen(&mut self) -> anyhow::Result<()> {
        self.engine = self.home.open().await?;
        Ok(())
    }

    /// The key of its inbox.
    #[must_use]
    pub fn inbox(&self) -> NoisePublic {
        self.engine.me().keys.noise
    }

    /// Its secret keys, which a member that turns hostile can use as it likes.
    ///
    /// # Errors
    ///
    /// When the key store doesn't have them.
    pub fn secrets(&self) -> anyhow::Result<DeviceSecrets> {
        let home = &self.home;
        let name = KeyItemName::group(&home.profile_id, &home.namespace);
        let item = home.keys.load(&name)?.context("the group has no keys")?;
        let keys = GroupKeys::decode(&item, &home.profile_id)?;
        let identity = keys.identities().first().context("there is no identity")?;
        Ok(identity.secrets.clone())
    }

    /// The texts that its message handler was given, in that order.
    #[must_use]
    pub fn received(&self) -> Vec<String> {
        let received = self.home.received.lock();
        received.unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Waits until the latest text that it has received is `text`.
    pub async fn until_received(&self, text: &str) {
        wait::until(&format!("{} receives {text:?}", self.home.name), || {
            let received = self.home.received.lock();
            let received = received.unwrap_or_else(PoisonError::into_inner);
            received.last().is_some_and(|last| last == text)
        })
        .await;
    }

    /// Waits until the relay has taken everything in its outbox.
    pub async fn until_sent(&self) {
        let what = format!("the outbox of {} is empty", self.home.name);
        wait::until_async(&what, async || self.engine.outbox_copies().await == Ok(0)).await;
    }

    /// Invites `joiner`, and returns its request once that has arrived.
    ///
    /// # Errors
    ///
    /// When either engine refuses.
    pub async fn invite(&self, joiner: &Self) -> anyhow::Result<JoinRequestId> {
        let invitation = self.engine.start_pairing().await?;
        joiner.engine.join(invitation).await?;
        let request = wait::until_some("the join request arrives", async || {
            Some(self.engine.pairing().window?.requests.first()?.id)
        });
        Ok(request.await)
    }

    /// Admits `joiner`, and waits until the two have exchanged their announcements.
    ///
    /// # Errors
    ///
    /// When either engine refuses.
    pub async fn admit(&self, joiner: &Self) -> anyhow::Result<()> {
        self.engine.accept(self.invite(joiner).await?).await?;
        wait::until("the joiner is a member and has its words", || {
            let join = joiner.engine.pairing().join;
            joiner.engine.status() == Status::Member && join.is_none_or(|join| join.words.is_some())
        })
        .await;
        joiner.engine.confirm_words().await?;
        Self::until_acquainted(&[self, joiner]).await;
        Ok(())
    }

    /// Waits until each of `devices` has the announcements of the others, and nothing to send.
    pub async fn until_acquainted(devices: &[&Self]) {
        for device in devices {
            let others = devices
                .iter()
                .filter(|other| other.inbox() != device.inbox());
            let others: Vec<_> = others.map(|other| other.engine.me().id).collect();
            let what = format!("{} has the others' announcements", device.home.name);
            wait::until_async(&what, async || {
                let announced = device.engine.capabilities().await.unwrap_or_default();
                others.iter().all(|other| announced.contains_key(other))
            })
            .await;
        }
        for device in devices {
            device.until_sent().await;
        }
    }
}
