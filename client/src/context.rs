//! The state that all components of the client share: setup, profile, keys and event listeners.
//!
//! Invariants:
//! - No `std` mutex is held across an await, or while an event is published.
//! - Every operation that opens, closes or replaces the profile, the keys, a group or the relay
//!   holds [`Context::lifecycle`], so that two such operations never interleave.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use sealpost_engine::profile::{Profile, ProfileKeys};
use sealpost_engine::tasks::Tasks;
use sealpost_engine::transfer::Spool;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;

use crate::error::{Error, ErrorCode, write_error};
use crate::profile::settings::{Key, PREFERENCES, Preferences};
use crate::profile::setup::{Mode, Setup};
use crate::runtime::{blocking, lock};
use crate::texts::{Catalogue, Language};
use crate::view::event::{Event, Listener};
use crate::view::{AppView, KeychainTrouble, LanguageChoice};

/// The client's lifecycle state, from start-up through unlocking to shutdown.
#[derive(Clone, Default)]
pub(crate) enum Stage {
    #[default]
    Starting,
    /// The keychain can't be used.
    Keychain(KeychainTrouble),
    /// The key file needs its passphrase.
    Passphrase,
    Open,
    /// The profile failed to open.
    Failed(Error),
    /// The program is about to exit.
    Closed,
}

/// The profile, its key store and the lifecycle state, which share one mutex.
#[derive(Default)]
pub(crate) struct Access {
    pub(crate) stage: Stage,
    /// Counts the calls to [`Context::set_stage`], so it changes whenever the groups are reopened.
    pub(crate) stage_changes: u64,
    pub(crate) profile: Option<Arc<Profile>>,
    /// The key store, or `None` while the client is locked.
    pub(crate) keys: Option<Arc<ProfileKeys>>,
    /// Whether the profile opens by itself once the keychain answers. It doesn't if the user has
    /// locked the app.
    pub(crate) awaits_keychain: bool,
    pub(crate) preferences: Preferences,
    /// A snapshot that subscribers see while the groups are closed for a change of key store.
    pub(crate) frozen_view: Option<AppView>,
    /// How far the upgrade of a group's database is, while one runs.
    pub(crate) upgrade_percent: Option<u8>,
}

pub(crate) type Unlocked = (Arc<Profile>, Arc<ProfileKeys>);

pub(crate) struct Context {
    pub(crate) setup: Setup,
    /// The background tasks that the client waits for when it settles.
    pub(crate) tasks: Tasks,
    pub(crate) lifecycle: tokio::sync::Mutex<()>,
    access: Mutex<Access>,
    listeners: Mutex<Vec<Weak<dyn Listener>>>,
    changes: watch::Sender<()>,
    /// How often a file transfer has advanced.
    progress: AtomicU64,
}

impl Context {
    pub(crate) fn new(setup: Setup) -> Arc<Self> {
        Arc::new(Self {
            tasks: Tasks::new(Arc::clone(&setup.clock)),
            setup,
            lifecycle: tokio::sync::Mutex::default(),
            access: Mutex::default(),
            listeners: Mutex::default(),
            changes: watch::Sender::new(()),
            progress: AtomicU64::new(0),
        })
    }

    pub(crate) fn access(&self) -> MutexGuard<'_, Access> {
        lock(&self.access)
    }

    pub(crate) fn is_resident(&self) -> bool {
        self.setup.mode == Mode::Resident
    }

    pub(crate) fn now_ms(&self) -> u64 {
        self.setup.clock.now_ms()
    }

    /// Records that a file transfer of any kind has advanced.
    pub(crate) fn note_progress(&self) {
        self.progress.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn progress(&self) -> u64 {
        self.progress.load(Ordering::Relaxed)
    }

    pub(crate) fn stage(&self) -> Stage {
        self.access().stage.clone()
    }

    pub(crate) fn set_stage(&self, stage: Stage) {
        let mut access = self.access();
        access.stage = stage;
        access.stage_changes += 1;
        drop(access);
        self.changed();
    }

    /// Reports the progress of a group's upgrade, or with `None` that the group has been opened.
    pub(crate) fn report_upgrade(&self, percent: Option<u8>) {
        let mut access = self.access();
        if std::mem::replace(&mut access.upgrade_percent, percent) == percent {
            return;
        }
        // The keys have been unlocked, so the window can leave the screen that asked for them.
        if percent.is_some() && matches!(access.stage, Stage::Passphrase | Stage::Keychain(_)) {
            access.stage = Stage::Starting;
        }
        drop(access);
        (self.setup.on_upgrade)(percent);
        self.changed();
    }

    pub(crate) fn profile(&self) -> Option<Arc<Profile>> {
        self.access().profile.clone()
    }

    /// The name that other devices see.
    pub(crate) fn device_name(&self) -> String {
        let chosen = self.profile().and_then(|profile| profile.device_name());
        chosen.unwrap_or_else(|| self.setup.suggested_device_name.clone())
    }

    /// Returns whether the keys are available. Group contents must not be shown otherwise.
    pub(crate) fn is_unlocked(&self) -> bool {
        self.access().keys.is_some()
    }

    /// Returns the profile and its key store. Fails unless the stage is [`Stage::Open`].
    pub(crate) fn opened(&self) -> Result<Unlocked, Error> {
        let access = self.access();
        let unlocked = access.profile.clone().zip(access.keys.clone());
        let unlocked = unlocked.filter(|_| matches!(access.stage, Stage::Open));
        unlocked.ok_or_else(|| ErrorCode::Closed.into())
    }

    pub(crate) fn preferences(&self) -> Preferences {
        self.access().preferences
    }

    /// Returns a stored setting, or its default while no profile is open.
    pub(crate) fn setting<T>(&self, key: Key<T>) -> T
    where
        T: Default + PartialEq + Serialize + DeserializeOwned,
    {
        let stored = self.profile().map(|profile| key.get(&profile));
        stored.unwrap_or_default()
    }

    /// Returns the texts in the language that is in use.
    pub(crate) fn catalogue(&self) -> &'static Catalogue {
        self.setup.catalogue.get()
    }

    /// Stores preferences in the profile, then applies them.
    pub(crate) async fn save_preferences(&self, chosen: Preferences) -> Result<(), Error> {
        let profile = self.profile().ok_or(ErrorCode::Closed)?;
        blocking(move || PREFERENCES.set(&profile, &chosen)).await??;
        self.apply_preferences(chosen);
        Ok(())
    }

    pub(crate) fn apply_preferences(&self, chosen: Preferences) {
        self.setup.catalogue.set(match chosen.language {
            LanguageChoice::System => Language::of_system(),
            LanguageChoice::English => Language::English,
            LanguageChoice::German => Language::German,
        });
        self.access().preferences = chosen;
        self.publish(&Event::SettingsChanged);
    }

    /// Adds a listener, which is called until it is dropped.
    pub(crate) fn listen(&self, listener: Weak<dyn Listener>) {
        let mut listeners = lock(&self.listeners);
        listeners.retain(|listener| listener.strong_count() > 0);
        listeners.push(listener);
    }

    /// Sends `event` to every listener and marks the subscribers' views as stale.
    pub(crate) fn publish(&self, event: &Event) {
        self.notify(event);
        self.changed();
    }

    /// Sends `event` to every listener without marking the subscribers' views as stale.
    pub(crate) fn notify(&self, event: &Event) {
        let listeners = lock(&self.listeners).clone();
        for listener in listeners.iter().filter_map(Weak::upgrade) {
            listener.handle(event);
        }
    }

    /// Marks every subscriber's view as stale.
    pub(crate) fn changed(&self) {
        self.changes.send_replace(());
    }

    /// Subscribes to [`Self::changed`]. Calls are coalesced, and the channel closes on drop.
    pub(crate) fn watch(&self) -> watch::Receiver<()> {
        self.changes.subscribe()
    }

    /// Creates a spool (an encrypted temporary file) in the profile's directory. Blocks briefly.
    pub(crate) fn new_spool(&self) -> Result<Spool, Error> {
        let (profile, _) = self.opened()?;
        Spool::new(profile.directory()).map_err(write_error)
    }
}
