//! The group's relays: their addresses, access to private ones, and the list that members share.
//!
//! Every change is durable on return.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic};
use tokio::sync::watch;
use tokio::time::timeout;

use super::Engine;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::EngineError;
use crate::core::group::relays::relay_access::RelayState;
use crate::core::group::relays::relay_list::{
    AddedServers, GroupRelays, Hosting, RelayListError, RemovalImpact,
};
use crate::net::timing::probe_timeout;

impl Engine {
    /// Returns the relay address to display and share, if the group has a relay.
    #[must_use]
    pub fn relay(&self) -> Option<RelayAddress> {
        let places = self.relay_places()?;
        Some(places.for_others().clone())
    }

    /// Returns the relay's configured address and, if it has moved, its discovered address.
    #[must_use]
    pub fn relay_places(&self) -> Option<RelayPlaces> {
        self.actor.view().relay.clone()
    }

    /// Changes the relay of the group and connects to it. Durable on return.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_relay(&self, relay: RelayAddress) -> Result<(), EngineError> {
        let places = RelayPlaces {
            given: relay,
            found: None,
        };
        self.actor.set_relay(None, places).await.map(drop)
    }

    /// Returns the relay to name in an invitation: a connected one that a newcomer is likely to
    /// reach, or else [`Self::relay`]. While a pairing window is open, it changes only if that
    /// relay fails.
    ///
    /// The address of this device's own relay is the local one, which others may be unable to dial.
    #[must_use]
    pub fn invitation_relay(&self) -> Option<RelayAddress> {
        self.actor
            .view()
            .invitation_relay
            .clone()
            .or_else(|| self.relay())
    }

    /// Saves an access token for the private relay with the key `relay`, replacing any earlier
    /// token. Durable on return. While the group uses that relay, this device registers the members
    /// there and gives them a token with which they can register more.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_access_token(
        &self,
        relay: NoisePublic,
        token: AccessToken,
    ) -> Result<(), EngineError> {
        self.actor
            .change(move |device, _, _| device.handle_access_token(relay, token))
            .await
    }

    /// Returns why the relay refuses the group or some recipients, if it does, and the inbox state.
    #[must_use]
    pub fn relay_state(&self) -> RelayState {
        self.actor.relay_states().borrow().clone()
    }

    /// Like [`Self::relay_state`], after asking the relay again. Takes a few seconds at most.
    pub async fn refresh_relay_state(&self) -> RelayState {
        let _ = timeout(probe_timeout(), self.actor.register()).await;
        // This empty query waits until the actor has committed the relay's response.
        let _ = self.actor.query(|_, _| Ok(())).await;
        self.relay_state()
    }

    /// Subscribes to changes of [`Self::relay_state`]. The receiver doesn't keep the group open.
    #[must_use]
    pub fn watch_relay_state(&self) -> watch::Receiver<RelayState> {
        self.actor.relay_states()
    }

    /// Returns the group's relays, and the members that are too old to follow them.
    #[must_use]
    pub fn relays(&self) -> GroupRelays {
        self.watch_relays().borrow().clone()
    }

    /// Subscribes to changes of [`Self::relays`]. The receiver doesn't keep the group open.
    #[must_use]
    pub fn watch_relays(&self) -> watch::Receiver<GroupRelays> {
        self.actor.group_relays()
    }

    /// Returns the address at which a listed relay may be tested, unless it is dropped or has none.
    /// An address from another member is [restricted](RelayAddress::public_only) to public hosts.
    #[must_use]
    pub fn dial_address(&self, relay: NoisePublic) -> Option<RelayAddress> {
        let routes = self.actor.routes().borrow().relays.clone();
        let (route, _) = routes.into_iter().find(|(route, _)| route.key == relay)?;
        route.guarded_address()
    }

    /// Offers this program's relay to the group. Call it whenever the relay has started or moved.
    /// `None` withdraws the offer, which isn't necessary when the program merely exits.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_hosting(&self, hosting: Option<Hosting>) -> Result<(), EngineError> {
        self.actor
            .change(move |device, now_ms, _| device.handle_hosting(hosting, now_ms))
            .await
    }

    /// Adds a server for all members. A private one needs `token`, which stays on this device.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Hosted`], [`RelayListError::Full`] or
    /// [`RelayListError::Engine`].
    pub async fn add_server(
        &self,
        address: RelayAddress,
        token: Option<AccessToken>,
    ) -> Result<(), RelayListError> {
        self.actor
            .call(move |device, now_ms, _| Ok(device.handle_add_server(address, token, now_ms)))
            .await?
    }

    /// Makes a server the one that all members try first.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`], or as [`Self::add_server`].
    pub async fn prefer_server(&self, relay: NoisePublic) -> Result<(), RelayListError> {
        self.actor
            .call(move |device, now_ms, _| Ok(device.handle_prefer_server(relay, now_ms)))
            .await?
    }

    /// Retires a server for all members. It remains a fallback for 30 days.
    ///
    /// # Errors
    ///
    /// [`RelayListError::LastRelay`], or as [`Self::prefer_server`].
    pub async fn retire_server(&self, relay: NoisePublic) -> Result<(), RelayListError> {
        self.actor
            .call(move |device, now_ms, _| Ok(device.handle_retire_server(relay, now_ms)))
            .await?
    }

    /// Lets this device dial a listed relay at `address`, even if that is private or can't be
    /// checked. Call it only with an address that the user has seen.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`] or [`RelayListError::Engine`].
    pub async fn approve_relay(&self, address: RelayAddress) -> Result<(), RelayListError> {
        self.actor
            .call(move |device, _, _| Ok(device.handle_approve_relay(address)))
            .await?
    }

    /// Approves exactly these addresses of members' relays, which this device then tries whenever
    /// such a relay is missing. Call it only with addresses that the user has seen. Declining them
    /// instead ends the suggestion to approve them.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`] unless other members host all those relays, or
    /// [`RelayListError::Engine`].
    pub async fn set_approval(
        &self,
        addresses: Vec<RelayAddress>,
        is_approved: bool,
    ) -> Result<(), RelayListError> {
        self.actor
            .call(move |device, _, _| Ok(device.handle_approval(addresses, is_approved)))
            .await?
    }

    /// Returns which relays [`Self::remove_with`] would drop, and which members that would strand.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn removal_impact(
        &self,
        member: MemberId,
        servers: AddedServers,
    ) -> Result<RemovalImpact, EngineError> {
        self.actor
            .query(move |_, device| Ok(device.removal_impact(&member, servers)))
            .await
    }

    /// Removes a member from the group, and drops or keeps the servers that it added. To replace
    /// the member's relay with this program's, call [`Self::set_hosting`] first.
    ///
    /// # Errors
    ///
    /// [`EngineError::MemberNotFound`], [`EngineError::NotMember`],
    /// [`EngineError::NotListed`], [`EngineError::ManifestAwaited`],
    /// [`EngineError::VersionsExhausted`], [`EngineError::Storage`] or
    /// [`EngineError::Closed`].
    pub async fn remove_with(
        &self,
        member: MemberId,
        servers: AddedServers,
    ) -> Result<(), EngineError> {
        self.actor
            .call(move |device, now_ms, _| device.handle_remove(&member, servers, now_ms))
            .await
    }
}
