//! Replacing the embedded relay's key (`docs/relay/backup-and-upgrade.md`).

use sealpost_protocol::address::RelayAddress;

use super::Client;
use crate::error::{Error, ErrorCode};
use crate::profile::host_name;
use crate::profile::settings::{GROUPS_ON_RELAY_HERE, RELAY};
use crate::relay::replace_key;

impl Client {
    /// Gives the relay a new key, updates this device's groups, and returns the new address. After
    /// an interruption, call it again: it generates another key and finishes the update.
    pub(crate) async fn replace_relay_key(&self) -> Result<String, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let unlocked = self.context.opened()?;
        let never_ran = || Error::new(ErrorCode::RelayNeeded).with_reason("neverRan");
        let ports = RELAY.get(&unlocked.0).ok_or_else(never_ran)?;
        self.groups.load_all().await?;
        // Record the relay's groups first, because they can't be matched once the old key is gone.
        let users = self.relay.users(&self.groups);
        GROUPS_ON_RELAY_HERE.update(&unlocked.0, |groups| groups.extend(users.clone()))?;
        replace_key(&unlocked).await?;
        self.groups.access.forget_owner_grant();
        let was_running = self.relay.public_key().is_some();
        self.stop_relay().await;
        // This also revokes the owner's token, which is derived from the old key.
        let key = self.relay.prepare(&unlocked).await?.public();
        if was_running {
            self.run_relay(&unlocked).await?;
        }
        self.relay.refresh_addresses().await;
        let host = self.relay.host().unwrap_or_else(host_name);
        let address = RelayAddress::new(key, &host, ports.receive_port, ports.push_port)?;
        for group in &users {
            self.groups.set_relay(group, address.clone(), true).await?;
        }
        Ok(address.to_text())
    }
}
