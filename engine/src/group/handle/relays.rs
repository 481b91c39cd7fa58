//! The group's list of relays. [`Engine::open`] and [`Engine::open_on_demand`] don't use it.
//!
//! Every change is durable on return.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic};
use tokio::sync::watch;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::relays::relay_list::{
    AddedServers, GroupRelays, Hosting, RelayListError, RemovalImpact,
};

impl Engine {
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
    /// [`RelayListError::Hosted`], [`RelayListError::Full`], [`RelayListError::Disabled`] or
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
            .call(move |device, now_ms, _| device.handle_remove_with(&member, servers, now_ms))
            .await
    }
}
