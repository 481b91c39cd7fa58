//! Unlocking and locking the profile, and moving its keys to another store.

use std::sync::{Arc, Weak};

use sealpost_engine::keys::{PassphraseFileStore, key_file};
use sealpost_engine::profile::{KeyStoreKind, Profile, ProfileKeys, RootStore};
use tokio::time::sleep;

use super::Client;
use crate::context::Stage;
use crate::error::{Error, ErrorCode};
use crate::profile::keychain_wait::{KEYCHAIN_POLL_INTERVAL, KeychainWait};
use crate::profile::keys::{self, may_choose_passphrase};
use crate::profile::passphrase;
use crate::runtime::blocking;
use crate::view::{AppView, ChangePassphrase, KeychainTrouble, Passphrase};

/// Opens the profile once its keychain answers, and again if a missing secret comes back.
pub(super) async fn follow_keychain(this: Weak<Client>) {
    let mut wait = KeychainWait::default();
    loop {
        sleep(KEYCHAIN_POLL_INTERVAL).await;
        let Some(client) = this.upgrade() else { return };
        if client.context.access().awaits_keychain {
            client.poll_keychain(&mut wait).await;
        } else {
            wait = KeychainWait::default();
            client.review_keys().await;
        }
    }
}

impl Client {
    /// Asks the user to unlock the keychain, and opens the profile.
    pub(crate) async fn try_keychain_again(&self) -> Result<(), Error> {
        if self.context.opened().is_ok() {
            return Ok(());
        }
        self.waiting_profile(|stage| matches!(stage, Stage::Keychain(_)))?;
        // Without the lock, because the user may unlock the keychain elsewhere and leave the prompt.
        let keychain = Arc::clone(&self.context.setup.keychain);
        let checked = blocking(move || keychain.check()).await?;
        let _lifecycle = self.context.lifecycle.lock().await;
        if let Ok(profile) = self.waiting_profile(|stage| matches!(stage, Stage::Keychain(_))) {
            match checked {
                Ok(()) => self.open_key_store(profile).await,
                Err(error) => self.await_keychain(error.into()),
            }
        }
        Ok(())
    }

    async fn poll_keychain(&self, wait: &mut KeychainWait) {
        let state = wait.poll(&self.context.setup.keychain).await;
        let _lifecycle = self.context.lifecycle.lock().await;
        let (Stage::Keychain(shown), Some(profile)) =
            (self.context.stage(), self.context.profile())
        else {
            return;
        };
        match state.map_err(KeychainTrouble::from) {
            _ if !self.context.access().awaits_keychain => {}
            Ok(()) => self.open_key_store(profile).await,
            Err(trouble) if trouble != shown => self.await_keychain(trouble),
            Err(_) => {}
        }
    }

    pub(super) fn await_keychain(&self, trouble: KeychainTrouble) {
        self.context.access().awaits_keychain = true;
        self.context.set_stage(Stage::Keychain(trouble));
    }

    async fn review_keys(&self) {
        let unlocked = self.context.opened();
        let Some((_, keys)) = unlocked.ok().filter(|(_, keys)| keys.needs_review()) else {
            return;
        };
        if blocking(move || keys.review()).await == Ok(true) {
            let _lifecycle = self.context.lifecycle.lock().await;
            if let Ok(unlocked) = self.context.opened() {
                self.close_stores().await;
                self.open(unlocked).await;
            }
        }
    }

    /// Creates a passphrase-protected key file for a profile that has no keys yet.
    pub(crate) async fn choose_passphrase(&self, args: Passphrase) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.waiting_profile(|stage| matches!(stage, Stage::Keychain(_)))?;
        if !may_choose_passphrase(&profile) {
            return Err(ErrorCode::Closed.into());
        }
        let (chosen, context) = (Arc::clone(&profile), Arc::clone(&self.context));
        let keys = blocking(move || {
            let root = keys::create_passphrase_file(&chosen, &args.passphrase)?;
            keys::open_with(&chosen, &context.setup, root)
        });
        self.open((profile, keys.await??)).await;
        Ok(())
    }

    pub(crate) async fn unlock(&self, args: Passphrase) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.waiting_profile(|stage| matches!(stage, Stage::Passphrase))?;
        let (locked, context) = (Arc::clone(&profile), Arc::clone(&self.context));
        let keys = blocking(move || keys::open(&locked, &context.setup, Some(&args.passphrase)));
        self.open((profile, keys.await??)).await;
        Ok(())
    }

    /// Closes the groups and drops their keys. The embedded relay keeps running, because it only
    /// holds ciphertext. Fails for a key file without a passphrase, which locking can't protect.
    pub(crate) async fn lock(&self) -> Result<(), Error> {
        self.backups.cancel();
        let _lifecycle = self.context.lifecycle.lock().await;
        let stage = match self.context.opened()?.0.key_store() {
            Some(KeyStoreKind::KeyFile) => return Err(ErrorCode::NotAvailable.into()),
            Some(KeyStoreKind::PassphraseFile) => Stage::Passphrase,
            None | Some(KeyStoreKind::Keychain) => Stage::Keychain(KeychainTrouble::Locked),
        };
        self.drop_keys(stage).await;
        Ok(())
    }

    /// Protects the keys with another passphrase. Keys in the keychain move into a file.
    pub(crate) async fn change_passphrase(
        &self,
        args: ChangePassphrase,
        shown: AppView,
    ) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, keys) = self.context.opened()?;
        let passphrase = passphrase::prepare(&args.passphrase)?;
        let context = Arc::clone(&self.context);
        self.reopen_after(shown, move || match profile.key_store() {
            Some(KeyStoreKind::PassphraseFile) => {
                let store = keys::open_passphrase_file(&profile, &args.current)?;
                store.change_passphrase(&passphrase)?;
                keys::open_with(&profile, &context.setup, RootStore::File(Arc::new(store)))
            }
            Some(KeyStoreKind::KeyFile) => Err(ErrorCode::NotAvailable.into()),
            None | Some(KeyStoreKind::Keychain) => {
                let path = profile.key_file_path();
                // Remove any key file left by an interrupted attempt. The profile doesn't use it.
                let _ = key_file::remove(&path);
                let store = Arc::new(PassphraseFileStore::create(&path, &passphrase)?);
                move_keys(&profile, &keys, RootStore::File(store))
            }
        })
        .await
    }

    /// Moves the keys back into the keychain.
    pub(crate) async fn remove_passphrase(
        &self,
        args: Passphrase,
        shown: AppView,
    ) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, keys) = self.context.opened()?;
        if profile.key_store() != Some(KeyStoreKind::PassphraseFile) {
            return Err(ErrorCode::NotAvailable.into());
        }
        let keychain = Arc::clone(&self.context.setup.keychain);
        self.reopen_after(shown, move || {
            keychain.check()?;
            keys::open_passphrase_file(&profile, &args.passphrase)?;
            let moved = move_keys(&profile, &keys, RootStore::Keychain(keychain))?;
            // Ignore a failure, because a leftover file is still protected by its passphrase.
            let _ = key_file::remove(&profile.key_file_path());
            Ok(moved)
        })
        .await
    }

    /// Opens the profile if its keys are available without the user's help.
    pub(crate) async fn open_key_store(&self, profile: Arc<Profile>) {
        let (asked, context) = (Arc::clone(&profile), Arc::clone(&self.context));
        if keys::uses_keychain(&profile) {
            let keychain = Arc::clone(&context.setup.keychain);
            if let Ok(Err(error)) = blocking(move || keychain.probe()).await {
                return self.await_keychain(error.into());
            }
        }
        let opened = blocking(move || keys::open(&asked, &context.setup, None));
        match opened.await.flatten() {
            Ok(keys) => self.open((profile, keys)).await,
            Err(error) => match (error.code, error.reason.as_str()) {
                (ErrorCode::PassphraseNeeded, _) => self.context.set_stage(Stage::Passphrase),
                (ErrorCode::KeychainUnusable, "locked") => {
                    self.await_keychain(KeychainTrouble::Locked)
                }
                (ErrorCode::KeychainUnusable, "dismissed") => {
                    // Another attempt would show the same prompt.
                    self.context.access().awaits_keychain = false;
                    self.context
                        .set_stage(Stage::Keychain(KeychainTrouble::Dismissed));
                }
                (ErrorCode::KeychainUnusable, _) => self.await_keychain(KeychainTrouble::Missing),
                _ => self.context.set_stage(Stage::Failed(error)),
            },
        }
    }

    /// Closes the groups, runs `work`, and reopens them with the key store that it returns, or with
    /// the old one if it fails. Meanwhile, subscribers see the snapshot `shown`, because a view
    /// without groups would look like a first start.
    async fn reopen_after(
        &self,
        shown: AppView,
        work: impl FnOnce() -> Result<Arc<ProfileKeys>, Error> + Send + 'static,
    ) -> Result<(), Error> {
        let (profile, before) = self.context.opened()?;
        self.context.access().frozen_view = Some(shown);
        self.close_stores().await;
        let outcome = blocking(work).await.flatten();
        self.open((profile, outcome.clone().unwrap_or(before)))
            .await;
        self.context.access().frozen_view = None;
        self.context.changed();
        outcome.map(drop)
    }

    fn waiting_profile(&self, waits: impl Fn(&Stage) -> bool) -> Result<Arc<Profile>, Error> {
        let profile = self
            .context
            .profile()
            .filter(|_| waits(&self.context.stage()));
        profile.ok_or_else(|| ErrorCode::Closed.into())
    }
}

/// Moves the profile's secret between the keychain and a key file with a passphrase.
fn move_keys(
    profile: &Profile,
    keys: &ProfileKeys,
    to: RootStore,
) -> Result<Arc<ProfileKeys>, Error> {
    let kind = match to {
        RootStore::Keychain(_) => KeyStoreKind::Keychain,
        RootStore::File(_) => KeyStoreKind::PassphraseFile,
    };
    let moved = keys.move_to(to, || profile.set_key_store(kind).map_err(Error::from));
    moved.map(Arc::new)
}
