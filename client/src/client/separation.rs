//! Makes one copy of a copied profile a device of its own.
//!
//! Nothing is sent, because whatever this copy said under the shared keys would count for the other
//! one too. The groups come last, so their issue about the copy stays until all else is done, and an
//! interrupted separation can be repeated.

use std::{fs, io};

use sealpost_engine::keys::{KeyItemName, KeyStore as _};
use sealpost_engine::profile::{LINKS_DATABASE, WORMHOLES_DATABASE};

use super::Client;
use crate::context::{Stage, Unlocked};
use crate::error::{Error, write_error};
use crate::profile::settings::{LINK_RESTORES, PHONES, RELAY};
use crate::profile::stores::{self, RELAY_DATABASE};
use crate::relay::replace_key;
use crate::runtime::blocking;

impl Client {
    pub(crate) async fn separate(&self) -> Result<(), Error> {
        self.backups.cancel();
        let _lifecycle = self.context.lifecycle.lock().await;
        let unlocked = self.context.opened()?;
        let groups = stores::stored_groups(&unlocked.0)?;
        let has_relay = RELAY.get(&unlocked.0).is_some();
        self.stop_relay().await;
        self.context.set_stage(Stage::Starting);
        self.close_stores().await;
        let erase = async {
            let erased = unlocked.clone();
            blocking(move || erase_links_and_relay(&erased)).await??;
            if has_relay {
                replace_key(&unlocked).await?;
            }
            // A group that doesn't open is reported, but keeps no other on the shared keys.
            let mut outcome = Ok(());
            for namespace in groups {
                outcome = outcome.and(self.groups.separate(&unlocked, namespace).await);
            }
            outcome
        };
        let outcome = Box::pin(erase).await;
        self.open(unlocked.clone()).await;
        if has_relay && outcome.is_ok() {
            // This points the groups to the relay's new address.
            self.renew_relay_key().await?;
        }
        outcome
    }
}

fn erase_links_and_relay((profile, keys): &Unlocked) -> Result<(), Error> {
    let absent_is_fine = |removed: io::Result<()>| match removed {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(write_error(error)),
        _ => Ok(()),
    };
    PHONES.update(profile, |settings| settings.phones.clear())?;
    LINK_RESTORES.update(profile, |all| all.clear())?;
    for (file, key) in [
        (LINKS_DATABASE, KeyItemName::links(&profile.id())),
        (WORMHOLES_DATABASE, KeyItemName::wormholes(&profile.id())),
    ] {
        stores::forget(profile, file)?;
        for suffix in ["-wal", ""] {
            absent_is_fine(fs::remove_file(
                profile.directory().join(format!("{file}{suffix}")),
            ))?;
        }
        keys.remove(&key)?;
    }
    keys.renew_secret()?;
    stores::forget(profile, RELAY_DATABASE)?;
    absent_is_fine(fs::remove_dir_all(profile.relay_directory()))
}
