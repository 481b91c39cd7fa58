//! The inputs and queries about the group's relays, and about access to them.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{MemberId, NoisePublic};

use super::Device;
use crate::core::group::relays::relay_access::{AccessPlan, RelayState, WaitingCopies};
use crate::core::group::relays::relay_list::{
    AddedServers, GroupRelays, Hosting, RelayListError, RelayRoute, RemovalImpact,
};
use crate::core::group::relays::{LocalNetworks, Overview};
use crate::core::status::Connection;

/// The list of relays.
impl Device {
    /// Reports the current address of the configured relay, which is called *home*.
    pub(crate) fn handle_home(&mut self, home: Option<&RelayAddress>) {
        self.relays.set_home(&mut self.cx, home);
        self.sessions.update_sources(&self.cx, &self.relays);
    }

    /// Like [`Device::handle_home`]. If the shell has to dial another address, nothing is sent
    /// before the inbox there is read.
    pub(crate) fn handle_home_moved(&mut self, home: &RelayAddress) {
        let key = *home.public_key();
        let address = |device: &Self| device.relay_route(key)?.address.clone();
        let before = address(self);
        self.handle_home(Some(home));
        if address(self) != before {
            self.sessions.handle_moved(key);
        }
    }

    /// Reports the networks that this computer is in.
    pub(crate) fn handle_local_networks(&mut self, local_networks: LocalNetworks) {
        self.relays.set_local_networks(&self.cx, local_networks);
    }

    /// Saves the address at which a listed relay has proven its key. A
    /// [public-only](RelayAddress::public_only) address is saved only if the relay's host states it;
    /// otherwise the device returns to the shared address.
    pub(crate) fn handle_relay_found(&mut self, address: RelayAddress) {
        self.relays.handle_found(&mut self.cx, address);
    }

    /// Reports whether vetting has refused a relay's shared address, which then needs approval.
    pub(crate) fn handle_address_refused(&mut self, relay: NoisePublic, is_refused: bool) {
        self.relays.set_refused(relay, is_refused);
    }

    /// Offers this device's relay to the group, or withdraws it. The offer is stored, but the
    /// relay's key and local address aren't, so call this again whenever the relay has started.
    pub(crate) fn handle_hosting(&mut self, hosting: Option<Hosting>, now_ms: u64) {
        self.relays.set_hosting(&mut self.cx, hosting, now_ms);
    }

    /// Adds a server for the whole group, or gives a listed one a new address or access token.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Hosted`], [`RelayListError::Full`] or `notMember`.
    pub(crate) fn handle_add_server(
        &mut self,
        address: RelayAddress,
        token: Option<AccessToken>,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        self.relays.add_server(&mut self.cx, address, token, now_ms)
    }

    /// Makes a server the one that all members try first. A retired one is put to use again.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`], or as [`Device::handle_add_server`].
    pub(crate) fn handle_prefer_server(
        &mut self,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        self.relays.prefer_server(&mut self.cx, relay, now_ms)
    }

    /// Retires a server for the whole group. It remains a fallback for 30 days.
    ///
    /// # Errors
    ///
    /// [`RelayListError::LastRelay`], or as [`Device::handle_prefer_server`].
    pub(crate) fn handle_retire_server(
        &mut self,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        self.relays.retire_server(&mut self.cx, relay, now_ms)
    }

    /// Lets this device dial a listed relay at `address`, even if that is private. It takes the
    /// whole address, so that a member can't replace the one that the user has seen.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`].
    pub(crate) fn handle_approve_relay(
        &mut self,
        address: RelayAddress,
    ) -> Result<(), RelayListError> {
        self.relays.approve(&mut self.cx, address)
    }

    /// Approves or declines exactly these addresses of members' relays.
    pub(crate) fn handle_approval(
        &mut self,
        addresses: Vec<RelayAddress>,
        is_approved: bool,
    ) -> Result<(), RelayListError> {
        self.relays
            .set_approval(&mut self.cx, addresses, is_approved)
    }

    /// The key of the configured relay.
    #[must_use]
    pub(crate) fn home(&self) -> Option<NoisePublic> {
        self.relays.home()
    }

    /// The relays in order of preference, including home. Outside a group, there is only home.
    #[must_use]
    pub(crate) fn relay_routes(&self) -> &[RelayRoute] {
        self.relays.routes()
    }

    /// The route with the key `relay`.
    #[must_use]
    pub(crate) fn relay_route(&self, relay: NoisePublic) -> Option<&RelayRoute> {
        self.relays.route(relay)
    }

    /// Returns the relays and the members that can't follow them, for display.
    #[must_use]
    pub(crate) fn group_relays(&self) -> GroupRelays {
        self.overview().group_relays()
    }

    /// Returns what [`Device::handle_remove`] would do to the relays.
    #[must_use]
    pub(crate) fn removal_impact(&self, member: &MemberId, servers: AddedServers) -> RemovalImpact {
        self.overview().removal_impact(member, servers)
    }

    fn overview(&self) -> Overview<'_, impl Fn(NoisePublic) -> Connection> {
        Overview {
            cx: &self.cx,
            relays: &self.relays,
            registrations: &self.registrations,
            connection: |relay| self.relay_connection(relay),
        }
    }
}

/// Access to private relays.
impl Device {
    /// Saves an access token. It is only ever presented to the relay whose key is `relay`.
    pub(crate) fn handle_access_token(&mut self, relay: NoisePublic, token: AccessToken) {
        self.relays.save_token(&mut self.cx, relay, token);
    }

    /// Reports a relay's answer to an [`AccessPlan`]. Success after a rejection clears backoffs.
    pub(crate) fn handle_registration(&mut self, relay: NoisePublic, rejection: Option<Rejection>) {
        self.registrations
            .handle_answer(relay, rejection, &mut self.cx.outbox);
    }

    /// Returns the keys and tokens to register with the relay whose key is `relay`.
    #[must_use]
    pub(crate) fn access_plan(&self, relay: NoisePublic) -> AccessPlan {
        let admitter = self.joining.awaited_admitter(&self.cx).map(|of| of.noise);
        self.relays
            .access_plan(&self.cx, relay, admitter, self.invitations.is_open())
    }

    /// Returns the obstacles to sending: a rejected registration, blocked copies or an unread
    /// inbox.
    #[must_use]
    pub(crate) fn relay_state(&self) -> RelayState {
        let name = |member| Some(self.cx.members.pin(&member)?.member.name.clone());
        let obstructed = self.cx.outbox.obstructed();
        let waiting = obstructed.map(|(to, has_manifest, rejection)| WaitingCopies {
            member: to.signing.member_id(),
            name: name(to.signing),
            has_manifest,
            rejection,
        });
        RelayState {
            rejection: self.registrations.obstacle(&self.relays),
            waiting: waiting.collect(),
            inbox: self.inbox_state(),
        }
    }
}
