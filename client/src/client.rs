//! A profile with everything in it: the parts, and what concerns more than one of them.
//!
//! Each part owns its state and knows only the parts below it, in the order of the fields of
//! [`Client`]. What a lower part's change means for a higher one is done here, or by an event.
//!
//! Invariants:
//! - a fresh identity is never created over an existing profile: an unreadable key store leads to
//!   a stage that says so;
//! - nothing is reported before the engine has committed it.

mod hosting;
mod joining;
mod relay_key;
mod unlocking;
mod upkeep;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use sealpost_engine::backup::clear_unfinished;
use sealpost_engine::group::OpenError;
use sealpost_engine::keys::{KeyStore, KeyStoreError};
use sealpost_engine::profile::Profile;
use tokio::time::timeout;

use crate::backups::Backups;
use crate::codes::Codes;
use crate::context::{Context, Setup, Stage, Unlocked, blocking};
use crate::error::Error;
use crate::event::Event;
use crate::groups::Groups;
use crate::links::LinkStore;
use crate::phones::Phones;
use crate::relay::EmbeddedRelay;
use crate::rpc::{Acquired, Server, acquire};
use crate::settings::{PREFERENCES, stored_groups};
use crate::view::KeychainTrouble;
use crate::wormholes::WormholeStore;

/// How long closing waits for an operation that opens or closes something.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// One profile. Front ends use it through a [`Session`].
pub(crate) struct Client {
    pub(crate) context: Arc<Context>,
    pub(crate) groups: Arc<Groups>,
    pub(crate) relay: Arc<EmbeddedRelay>,
    pub(crate) links: Arc<LinkStore>,
    pub(crate) wormholes: WormholeStore,
    pub(crate) backups: Backups,
    pub(crate) codes: Arc<Codes>,
    pub(crate) phones: Arc<Phones>,
    pub(crate) server: Server,
    /// The session that reads each link or wormhole.
    pub(crate) readers: Mutex<BTreeMap<String, Weak<()>>>,
    /// Held by [`Self::refresh`].
    refreshing: tokio::sync::Mutex<()>,
}

impl Client {
    /// A client that has opened nothing yet. Must be called inside a tokio runtime.
    pub(crate) fn new(setup: Setup) -> Arc<Self> {
        let context = Context::new(setup);
        let groups = Groups::new(Arc::clone(&context));
        let relay = EmbeddedRelay::new(Arc::clone(&context));
        let links = LinkStore::new(Arc::clone(&context));
        let client = Arc::new_cyclic(|this| Self {
            wormholes: WormholeStore::new(Arc::clone(&context)),
            backups: Backups::new(Arc::clone(&context), Arc::clone(&groups)),
            codes: Codes::new(
                Arc::clone(&context),
                Arc::clone(&groups),
                Arc::clone(&relay),
            ),
            phones: Phones::new(
                &context,
                Arc::clone(&groups),
                Arc::clone(&relay),
                Arc::clone(&links),
            ),
            server: Server::new(this.clone()),
            readers: Mutex::default(),
            refreshing: tokio::sync::Mutex::default(),
            context,
            groups,
            relay,
            links,
        });
        upkeep::spawn(&client);
        client
    }

    /// Takes the profile and opens it, or stops in the stage that says what is missing.
    pub(crate) async fn start(&self) {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = match acquire(&self.context.setup).await {
            Ok(Acquired::Profile(profile)) => self.hold(*profile),
            Ok(Acquired::Held(_, error)) | Err(error) => {
                return self.context.set_stage(Stage::Failed(error));
            }
        };
        if self.server.listen(profile.directory()).is_err() {
            tracing::warn!("the local API is not available");
        }
        self.open_key_store(profile).await;
    }

    /// Opens a profile whose lock and keys the caller has.
    pub(crate) async fn start_unlocked(
        &self,
        profile: Profile,
        keys: Arc<dyn KeyStore>,
    ) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.hold(profile);
        // A command works without the socket: others then wait for the profile.
        let listening = self.server.listen(profile.directory());
        self.open((profile, keys)).await;
        match self.context.stage() {
            Stage::Keychain(trouble) => Err(trouble.into()),
            Stage::Failed(error) => Err(error),
            _ if self.context.is_resident() => listening,
            _ => Ok(()),
        }
    }

    /// Closes everything, so that all of it is on disk, and releases the profile.
    pub(crate) async fn close(&self) {
        self.backups.cancel();
        self.server.shut_down().await;
        // The keychain may be asking for its password just now; nothing is open then.
        let _lifecycle = timeout(CLOSE_TIMEOUT, self.context.lifecycle.lock()).await;
        // What can't be switched off now stays on, and the settings show it.
        let _ = self.switch_off_unused(false).await;
        self.shut(Stage::Closed).await;
        self.stop_relay().await;
        self.groups.save_ends().await;
        self.context.access().profile = None;
    }

    fn hold(&self, profile: Profile) -> Arc<Profile> {
        let profile = Arc::new(profile);
        self.context.access().profile = Some(Arc::clone(&profile));
        crate::proxy::apply(&profile);
        self.context.apply_preferences(PREFERENCES.get(&profile));
        profile
    }

    /// Makes the keys available. A resident client also opens the relay, the groups and the phones.
    pub(crate) async fn open(&self, unlocked: Unlocked) {
        let (profile, keys) = unlocked.clone();
        let namespaces = match stored_groups(&profile) {
            Ok(namespaces) => namespaces,
            Err(error) => return self.context.set_stage(Stage::Failed(error.into())),
        };
        // What an interrupted restore left. What can't be removed now is in nobody's way.
        let _ = blocking(move || clear_unfinished(&profile, &*keys).is_ok()).await;
        self.context.access().keys = Some(Arc::clone(&unlocked.1));
        self.context.publish(&Event::Unlocked);
        if !self.context.is_resident() {
            return self.context.set_stage(Stage::Open);
        }
        self.resume_relay(&unlocked).await;
        for namespace in namespaces {
            let opened = self.groups.load(&unlocked, namespace).await;
            // Without its keys no group is usable, and some of them are worse than none.
            if let Some(trouble) = opened.err().and_then(key_trouble) {
                self.shut(Stage::Keychain(trouble)).await;
                return self.stop_relay().await;
            }
        }
        self.codes.find_lost_code();
        self.context.set_stage(self.groups.stage());
        self.phones.open(&unlocked.0).await;
        self.follow_address().await;
    }

    /// Goes to a stage without keys. The groups are hidden first, because closing takes a while.
    async fn shut(&self, stage: Stage) {
        {
            let mut access = self.context.access();
            (access.stage, access.keys, access.frozen_view) = (stage, None, None);
        }
        self.context.publish(&Event::Locked);
        self.close_stores().await;
    }

    async fn close_stores(&self) {
        self.codes.end_stale_invitation();
        self.codes.lose_codes();
        self.phones.detach().await;
        self.links.close().await;
        self.wormholes.close().await;
        self.groups.close().await;
    }
}

fn key_trouble(error: OpenError) -> Option<KeychainTrouble> {
    match error {
        OpenError::KeyStore(KeyStoreError::TooNew { .. })
        | OpenError::Storage(_)
        | OpenError::StoreTooNew { .. } => None,
        OpenError::KeyStore(error) => Some(error.into()),
        OpenError::KeysMissing => Some(KeychainTrouble::Damaged),
    }
}
