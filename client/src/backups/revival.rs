//! Lets the restored groups that had one computer go on, and brings their phones back.
//!
//! The histories are restored already, so a failure here loses nothing: the group stays read-only or
//! without a relay, and its view says so.

use std::collections::BTreeMap;

use sealpost_engine::backup::{Restored, RestoredGroup};
use sealpost_protocol::address::RelayAddress;

use crate::context::Unlocked;
use crate::error::{Error, ErrorCode};
use crate::groups::Groups;
use crate::phones::Phones;
use crate::relay::{EmbeddedRelay, IfBusy, replace_key};

/// Its caller holds the lifecycle lock.
pub(super) struct Revival<'a> {
    pub(super) unlocked: &'a Unlocked,
    pub(super) groups: &'a Groups,
    pub(super) relay: &'a EmbeddedRelay,
    pub(super) phones: &'a Phones,
    pub(super) is_resident: bool,
}

impl Revival<'_> {
    /// Returns the ids of the groups that go on, and the names of the phones to pair again.
    pub(super) async fn run(&self, restored: &Restored) -> (Vec<String>, Vec<String>) {
        let groups = || restored.groups.iter().zip(&restored.origins);
        // Before the groups open, or a phone that sees new groups would get one that is hidden from it.
        let ids = groups().map(|(namespace, origin)| (origin.id.as_str(), namespace.as_str()));
        if self.phones.inherit_sharing(&Vec::from_iter(ids)).is_err() {
            return Default::default();
        }
        // A group that doesn't open says why in the view.
        let _ = self.groups.load_all().await;
        let (mut continued, mut ids) = (Vec::new(), BTreeMap::new());
        for (namespace, origin) in groups() {
            let _ = self.groups.load(self.unlocked, namespace.clone()).await;
            let group = namespace.as_str().to_owned();
            let Ok(original) = self.groups.original_going_on(&group).await else {
                continue;
            };
            if origin.was_alone && original.is_none() {
                match self.go_on(&group, origin).await {
                    Ok(()) => continued.push(group.clone()),
                    Err(error) => {
                        tracing::warn!(code = %error.code, "a restored group can't go on")
                    }
                }
            }
            ids.insert(origin.id.clone(), original.unwrap_or(group));
        }
        if restored.phones.is_empty() {
            return (continued, Vec::new());
        }
        let phones = self.phones.restore(restored.phones.clone(), &ids).await;
        (continued, phones.unwrap_or_default())
    }

    async fn go_on(&self, group: &str, origin: &RestoredGroup) -> Result<(), Error> {
        self.groups
            .continue_restored(group, origin.lifetime_s)
            .await?;
        let relay = match origin.server.clone() {
            Some(server) => Ok(server),
            None => self.own_relay().await,
        };
        // Without a relay, such as without a network, the group asks for one when it needs it.
        match relay {
            Ok(relay) => {
                self.groups
                    .set_relay(group, relay, origin.server.is_none())
                    .await
            }
            Err(_) => Ok(()),
        }
    }

    /// Starts the embedded relay. In a command, it runs only long enough to get its key and ports.
    async fn own_relay(&self) -> Result<RelayAddress, Error> {
        // The keys that made the restore necessary may have taken the relay's with them.
        let damage = self.relay.find_damage(self.unlocked).await;
        if damage.is_some_and(|error| error.code == ErrorCode::KeychainUnusable)
            && self.relay.users(self.groups).is_empty()
        {
            replace_key(self.unlocked).await?;
        }
        self.relay.start(self.unlocked, IfBusy::MayMove).await?;
        self.relay.wait_for_address().await;
        let address = self.relay.address();
        match self.is_resident {
            true => self.phones.let_phones_in().await,
            false => self.relay.stop().await,
        }
        address.ok_or_else(|| ErrorCode::RelayAddressInvalid.into())
    }
}
