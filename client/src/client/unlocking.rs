//! Unlocking and locking the profile, and moving its keys to another store.

use std::fs;
use std::sync::Arc;

use sealpost_engine::keys::{KeyStore, PassphraseFileStore};
use sealpost_engine::profile::{KeyStoreKind, Profile};

use super::Client;
use crate::context::Stage;
use crate::error::{Error, ErrorCode};
use crate::profile::keys::{self, may_choose_passphrase};
use crate::profile::passphrase;
use crate::runtime::blocking;
use crate::view::{AppView, ChangePassphrase, KeychainTrouble, Passphrase};

impl Client {
    pub(crate) async fn try_keychain_again(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.waiting_profile(|stage| matches!(stage, Stage::Keychain(_)))?;
        self.open_key_store(profile).await;
        Ok(())
    }

    /// Creates a passphrase-protected key file for a profile that has no keys yet.
    pub(crate) async fn choose_passphrase(&self, args: Passphrase) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.waiting_profile(|stage| matches!(stage, Stage::Keychain(_)))?;
        if !may_choose_passphrase(&profile) {
            return Err(ErrorCode::Closed.into());
        }
        let chosen = Arc::clone(&profile);
        let store =
            blocking(move || keys::create_passphrase_file(&chosen, &args.passphrase)).await??;
        self.open((profile, store)).await;
        Ok(())
    }

    pub(crate) async fn unlock(&self, args: Passphrase) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.waiting_profile(|stage| matches!(stage, Stage::Passphrase))?;
        let locked = Arc::clone(&profile);
        let store =
            blocking(move || keys::open_passphrase_file(&locked, &args.passphrase)).await??;
        self.open((profile, Arc::new(store))).await;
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
        let (profile, _) = self.context.opened()?;
        let passphrase = passphrase::prepare(&args.passphrase)?;
        let keychain = Arc::clone(&self.context.setup.keychain);
        self.reopen_after(shown, move || match profile.key_store() {
            Some(KeyStoreKind::PassphraseFile) => {
                let store = keys::open_passphrase_file(&profile, &args.current)?;
                store.change_passphrase(&passphrase)?;
                Ok(Arc::new(store))
            }
            Some(KeyStoreKind::KeyFile) => Err(ErrorCode::NotAvailable.into()),
            None | Some(KeyStoreKind::Keychain) => {
                let path = profile.key_file_path();
                // Remove any key file left by an interrupted attempt. The profile doesn't use it.
                let _ = fs::remove_file(&path);
                let store = PassphraseFileStore::create(&path, &passphrase)?;
                keys::move_keys(&profile, &*keychain, &store, KeyStoreKind::PassphraseFile)?;
                Ok(Arc::new(store))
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
        let (profile, _) = self.context.opened()?;
        if profile.key_store() != Some(KeyStoreKind::PassphraseFile) {
            return Err(ErrorCode::NotAvailable.into());
        }
        let keychain = Arc::clone(&self.context.setup.keychain);
        self.reopen_after(shown, move || {
            keychain.check()?;
            let file = keys::open_passphrase_file(&profile, &args.passphrase)?;
            keys::move_keys(&profile, &file, &*keychain, KeyStoreKind::Keychain)?;
            // Ignore a failure, because a leftover file is still protected by its passphrase.
            let _ = fs::remove_file(profile.key_file_path());
            Ok(keychain as Arc<dyn KeyStore>)
        })
        .await
    }

    pub(crate) async fn open_key_store(&self, profile: Arc<Profile>) {
        let (asked, keychain) = (
            Arc::clone(&profile),
            Arc::clone(&self.context.setup.keychain),
        );
        if matches!(profile.key_store(), None | Some(KeyStoreKind::Keychain)) {
            // Probe the keychain now, to report a problem before any user input or write.
            let checked = Arc::clone(&keychain);
            return match blocking(move || checked.check()).await {
                Ok(Ok(())) => self.open((profile, keychain)).await,
                Ok(Err(error)) => self.context.set_stage(Stage::Keychain(error.into())),
                Err(error) => self.context.set_stage(Stage::Failed(error)),
            };
        }
        match blocking(move || keys::open(&asked, keychain, None))
            .await
            .flatten()
        {
            Ok(keys) => self.open((profile, keys)).await,
            Err(error) if error.code == ErrorCode::PassphraseNeeded => {
                self.context.set_stage(Stage::Passphrase)
            }
            Err(error) => self.context.set_stage(Stage::Failed(error)),
        }
    }

    /// Closes the groups, runs `work`, and reopens them with the key store that it returns, or with
    /// the old one if it fails. Meanwhile, subscribers see the snapshot `shown`, because a view
    /// without groups would look like a first start.
    async fn reopen_after(
        &self,
        shown: AppView,
        work: impl FnOnce() -> Result<Arc<dyn KeyStore>, Error> + Send + 'static,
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
