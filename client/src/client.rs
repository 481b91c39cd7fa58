//! The client's components, and the operations that involve more than one of them.
//!
//! Each component owns its state and depends only on those declared before it in [`Client`].
//! Changes that affect a later component are propagated by this module or through an event.
//!
//! Invariants:
//! - A new identity never replaces an existing profile. If the key store is unreadable, start-up
//!   stops in a [`Stage`] that reports the problem.
//! - A damaged group, relay or store of links stops nothing else.
//! - No change is reported before the engine has committed it.

mod addressing;
mod checking;
mod clipboard_senders;
mod device_states;
mod hosting;
mod joining;
mod relays;
mod separation;
mod settling;
mod standing_in;
mod unlocking;
mod upkeep;
mod views;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use sealpost_engine::backup::clear_unfinished;
use sealpost_engine::group::OpenError;
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::profile::Profile;
use tokio::time::{sleep, timeout};

use crate::backups::Backups;
use crate::codes::Codes;
use crate::context::{Context, Stage, Unlocked};
use crate::error::Error;
use crate::groups::Groups;
use crate::links::LinkStore;
use crate::phones::Phones;
use crate::profile::settings::PREFERENCES;
use crate::profile::setup::Setup;
use crate::profile::{home, stores};
use crate::relay::EmbeddedRelay;
use crate::runtime::blocking;
use crate::view::event::Event;
use crate::view::{DeviceProtection, KeychainTrouble};
use crate::wormholes::WormholeStore;

/// How long [`Client::close`] waits for the lifecycle lock, and for tasks that use the profile.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// How often [`Client::close`] checks whether a task still uses the profile.
const RELEASE_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// One profile. Front ends use it through a [`Session`].
pub(crate) struct Client {
    pub(crate) context: Arc<Context>,
    pub(crate) groups: Arc<Groups>,
    pub(crate) relay: Arc<EmbeddedRelay>,
    pub(crate) links: Arc<LinkStore>,
    pub(crate) wormholes: WormholeStore,
    pub(crate) backups: Arc<Backups>,
    pub(crate) codes: Arc<Codes>,
    pub(crate) phones: Arc<Phones>,
    /// For each link or wormhole, a weak handle to the one session that is reading its messages.
    pub(crate) readers: Mutex<BTreeMap<String, Weak<()>>>,
    /// Serialises calls to [`Self::refresh`] and [`Self::update_hosting`].
    refreshing: tokio::sync::Mutex<()>,
    /// The number of steps at which [`Self::settle`] last looked.
    settled_steps: tokio::sync::Mutex<Option<u64>>,
}

impl Client {
    /// Creates a client without opening the profile. Must be called inside a tokio runtime.
    pub(crate) fn new(setup: Setup) -> Arc<Self> {
        let context = Context::new(setup);
        let groups = Groups::new(Arc::clone(&context));
        let relay = EmbeddedRelay::new(Arc::clone(&context));
        let links = LinkStore::new(Arc::clone(&context));
        let phones = Phones::new(
            &context,
            Arc::clone(&groups),
            Arc::clone(&relay),
            Arc::clone(&links),
        );
        let client = Arc::new(Self {
            wormholes: WormholeStore::new(Arc::clone(&context)),
            backups: Backups::new(
                &context,
                Arc::clone(&groups),
                Arc::clone(&relay),
                Arc::clone(&phones),
            ),
            codes: Codes::new(
                Arc::clone(&context),
                Arc::clone(&groups),
                Arc::clone(&relay),
            ),
            readers: Mutex::default(),
            refreshing: tokio::sync::Mutex::default(),
            settled_steps: tokio::sync::Mutex::default(),
            context,
            groups,
            relay,
            links,
            phones,
        });
        upkeep::spawn(&client);
        client
    }

    /// Shuts down all components, flushes their state to disk and releases the profile's lock.
    pub(crate) async fn close(&self) {
        // A keychain prompt can hold the lock indefinitely. No store is open then, so proceed.
        let lifecycle = timeout(CLOSE_TIMEOUT, self.context.lifecycle.lock()).await;
        // On failure, the unused phone port or relay stays enabled, which the settings show.
        let _ = self.switch_off_unused(false).await;
        self.drop_keys(Stage::Closed).await;
        self.stop_relay().await;
        self.groups.save_ends().await;
        let profile = self.context.access().profile.take();
        // The task that holds the lifecycle lock also holds the profile, so don't wait for it twice.
        if let Some(profile) = profile.filter(|_| lifecycle.is_ok()) {
            let _ = timeout(CLOSE_TIMEOUT, release(profile)).await;
        }
    }

    /// Returns the protection of a group's other members, and of the own phones that see it.
    pub(crate) async fn protection(&self, group: &str) -> Result<Vec<DeviceProtection>, Error> {
        let devices = &self.groups.get(group)?.devices;
        devices.read_protection().await;
        let phones = self.phones.load_protection(group).await?;
        Ok([devices.protection(), phones].concat())
    }

    /// Takes over a profile whose lock this process has acquired, and applies its settings.
    pub(crate) fn hold(&self, profile: Profile) -> Arc<Profile> {
        let profile = Arc::new(profile);
        self.context.access().profile = Some(Arc::clone(&profile));
        crate::network::proxy::apply(&profile);
        self.context.apply_preferences(PREFERENCES.get(&profile));
        profile
    }

    /// Unlocks the client. In the app and the daemon, this also starts relay, groups and phones.
    pub(crate) async fn open(&self, unlocked: Unlocked) {
        let (profile, keys) = unlocked.clone();
        let namespaces = match stores::stored_groups(&profile) {
            Ok(namespaces) => namespaces,
            Err(error) => return self.context.set_stage(Stage::Failed(error.into())),
        };
        // Remove the leftovers of an interrupted restore. They are harmless, so ignore a failure.
        let _ = blocking(move || {
            stores::note_all(&profile);
            home::follow(&profile);
            clear_unfinished(&profile, &*keys).is_ok()
        })
        .await;
        {
            let mut access = self.context.access();
            (access.keys, access.awaits_keychain) = (Some(Arc::clone(&unlocked.1)), false);
        }
        self.context.publish(&Event::Unlocked);
        if !self.context.is_resident() {
            return self.context.set_stage(Stage::Open);
        }
        self.resume_relay(&unlocked).await;
        for namespace in namespaces {
            let opened = self.groups.load(&unlocked, namespace).await;
            // A keychain that has gone away says nothing about this group, so wait for it.
            if let Some(trouble) = opened.err().and_then(key_trouble) {
                self.drop_keys(Stage::Keychain(trouble)).await;
                self.context.access().awaits_keychain = trouble != KeychainTrouble::Dismissed;
                return self.stop_relay().await;
            }
        }
        self.codes.find_lost_code();
        self.context.set_stage(Stage::Open);
        self.phones.open(&unlocked.0).await;
        self.follow_address().await;
    }

    /// Drops the keys, enters `stage` and closes the stores. Subscribers are notified first, so
    /// that they hide the groups without waiting for the stores to close.
    async fn drop_keys(&self, stage: Stage) {
        {
            let mut access = self.context.access();
            (access.stage, access.keys, access.frozen_view) = (stage, None, None);
            access.awaits_keychain = false;
        }
        self.context.publish(&Event::Locked);
        self.close_stores().await;
    }

    async fn close_stores(&self) {
        self.codes.end_stale_invitation();
        self.codes.lose_codes().await;
        self.phones.detach().await;
        self.links.close().await;
        self.wormholes.close().await;
        self.groups.close().await;
    }
}

/// Unlocks the profile once the background tasks that are reading or writing it have finished.
async fn release(profile: Arc<Profile>) {
    while Arc::strong_count(&profile) > 1 {
        sleep(RELEASE_POLL_INTERVAL).await;
    }
}

fn key_trouble(error: OpenError) -> Option<KeychainTrouble> {
    use KeyStoreError::{Dismissed, Failed, Locked, Missing};
    match error {
        OpenError::KeyStore(error @ (Missing | Locked | Dismissed | Failed)) => Some(error.into()),
        _ => None,
    }
}
