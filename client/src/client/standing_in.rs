//! Decides which groups the embedded relay serves, and when to suggest that to the user.
//!
//! A relay that is switched on *stands in* for the other relays of all the profile's groups, unless
//! it is open, a proxy is set, or the user has excluded the group. Only an explicit choice starts
//! it.

use std::time::Duration;

use sealpost_engine::core::status::Status;
use sealpost_engine::discovery::Look;
use sealpost_engine::net;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_local;
use tokio::time::timeout;

use super::Client;
use crate::error::{Error, ErrorCode};
use crate::groups::invitation::parse_invitation;
use crate::profile::settings::{STAND_IN_ASKED, STAND_IN_GROUPS};
use crate::view::{SetStandIn, StandInOffer, StandInState};

/// How long the form for joining waits for mDNS to name the computer that hosts the group.
const NAMING_TIMEOUT: Duration = Duration::from_secs(1);

impl Client {
    /// Stores the user's choice, and starts the relay if it is to stand in. The relay is never
    /// stopped here, because phones and other groups may use it.
    pub(crate) async fn set_stand_in(&self, args: SetStandIn) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let unlocked = self.context.opened()?;
        let group = args.group.as_deref();
        group.map(|group| self.groups.engine(group)).transpose()?;
        if args.on {
            let refusal = |reason| Err(Error::new(ErrorCode::NotAvailable).with_reason(reason));
            match self.stand_in_obstacle(group) {
                Some(StandInState::Proxied) => return refusal("standInProxied"),
                Some(_) => return refusal("standInOpen"),
                None => self.run_relay(&unlocked).await?,
            }
            self.phones.set_relay_provisional(false);
        }
        if let Some(group) = group {
            STAND_IN_GROUPS.update(&unlocked.0, |all| all.insert(group.to_owned(), args.on))?;
            let _refreshing = self.refreshing.lock().await;
            self.update_hosting(group).await?;
        }
        STAND_IN_ASKED.update(&unlocked.0, |is_asked| *is_asked = true)?;
        self.context.changed();
        Ok(())
    }

    /// Brings the embedded relay's entry in a group up to date. The caller holds `refreshing`.
    pub(super) async fn update_hosting(&self, group: &str) -> Result<(), Error> {
        let unlocked = self.context.opened()?;
        // A group's home stays listed while it is off, so that this device's removal drops it.
        let is_listed = self.stand_in_state(group) == StandInState::On
            || (self.hosts_home(group) && self.stand_in_choice(group) != Some(false));
        if !is_listed {
            return self.groups.set_hosting(group, None).await;
        }
        // A relay that doesn't run may have lost its key, so don't keep asking the keychain for it.
        if self.relay.public_key().is_some() {
            self.groups.access.owner_grant(&unlocked).await;
        }
        let keys = self.groups.access.own_relay_keys();
        let (key, secret) = keys.ok_or(ErrorCode::KeychainUnusable)?;
        let relay = self.relay.own_relay(key).ok_or(ErrorCode::RelayNeeded)?;
        self.groups.set_hosting(group, Some((&secret, relay))).await
    }

    pub(super) fn stand_in_state(&self, group: &str) -> StandInState {
        let is_on = self.relay.is_switched_on()
            && !self.phones.is_relay_provisional()
            && self.stand_in_choice(group) != Some(false);
        match self.stand_in_obstacle(Some(group)) {
            Some(obstacle) => obstacle,
            None if is_on => StandInState::On,
            None => StandInState::Off,
        }
    }

    /// The offer for a group that depends on another member's app. A profile is asked only once.
    pub(crate) fn group_stand_in_offer(&self, group: &str) -> Option<StandInOffer> {
        let (engine, profile) = (self.groups.engine(group).ok()?, self.context.profile()?);
        let host = self.groups.relay_owner(group)?;
        let is_due = !STAND_IN_ASKED.get(&profile)
            && engine.status() == Status::Member
            && engine.pairing().join.is_none()
            && self.stand_in_state(group) == StandInState::Off;
        is_due.then_some(StandInOffer { host: Some(host) })
    }

    /// The offer for the group of an invitation. This doesn't contact its relay.
    pub(crate) async fn stand_in_offer(&self, text: &str) -> Result<Option<StandInOffer>, Error> {
        let relay = parse_invitation(text)?.relay;
        let Some(relay) = relay.filter(|relay| self.may_stand_in_for(relay)) else {
            return Ok(None);
        };
        let mut discovery = self.context.setup.discovery.clone();
        let wish = self
            .context
            .preferences()
            .find_relays
            .then(|| discovery.wish(Look::Ask));
        let named = async {
            while wish.is_some() && !discovery.is_blocked() && self.announced_name(&relay).is_none()
            {
                discovery.changed().await;
            }
        };
        // The offer is also made without a name.
        let _ = timeout(NAMING_TIMEOUT, named).await;
        Ok(Some(StandInOffer {
            host: self.announced_name(&relay),
        }))
    }

    /// An invitation doesn't say whether its relay runs in an app, so any on a local network
    /// counts.
    fn may_stand_in_for(&self, relay: &RelayAddress) -> bool {
        let is_nearby =
            relay.ip().is_some_and(is_local) || relay.host().rsplit('.').next() == Some("local");
        is_nearby
            && self.groups.access.own_relay_key() != Some(*relay.public_key())
            && self.stand_in_obstacle(None).is_none()
    }

    fn announced_name(&self, relay: &RelayAddress) -> Option<String> {
        let mut found = self.context.setup.discovery.found().into_iter();
        Some(
            found
                .find(|one| one.relay.public_key() == relay.public_key())?
                .name,
        )
    }

    /// Why the relay can't stand in. Nothing keeps it from serving a group whose home it is.
    fn stand_in_obstacle(&self, group: Option<&str>) -> Option<StandInState> {
        if group.is_some_and(|group| self.hosts_home(group)) {
            None
        } else if net::proxy_in_use().is_some() {
            Some(StandInState::Proxied)
        } else {
            (!self.relay.is_private()).then_some(StandInState::NotPrivate)
        }
    }

    fn stand_in_choice(&self, group: &str) -> Option<bool> {
        self.context.setting(STAND_IN_GROUPS).remove(group)
    }

    fn hosts_home(&self, group: &str) -> bool {
        let home = self
            .groups
            .engine(group)
            .ok()
            .and_then(|engine| engine.relay());
        home.is_some_and(|home| Some(*home.public_key()) == self.groups.access.own_relay_key())
    }
}
