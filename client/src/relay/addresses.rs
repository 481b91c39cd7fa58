//! Selects which of this computer's addresses goes into invitations and phone pairing codes.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::group::Engine;
use sealpost_protocol::address::RelayAddress;
use sealpost_relay::OwnAddress;
use tokio::time::{Instant, sleep};

use super::EmbeddedRelay;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{GROUPS_ON_RELAY_HERE, RELAY_INTERFACE};
use crate::runtime::blocking;
use crate::view::InterfaceView;

/// How long a computer without an address is given to get one. Linux can take a second to report
/// the carrier of an interface that already works.
const ADDRESS_TIMEOUT: Duration = Duration::from_millis(1500);

const ADDRESS_POLL_INTERVAL: Duration = Duration::from_millis(100);

impl EmbeddedRelay {
    /// Reads this computer's addresses before the running relay's is given to another device. If
    /// there is none, this waits briefly for one: the loopback address that would take its place
    /// works only on this computer, and a printed invitation can't be corrected.
    pub(crate) async fn wait_for_address(&self) {
        let deadline = Instant::now() + ADDRESS_TIMEOUT;
        while self.public_key().is_some() {
            let is_last = Instant::now() >= deadline;
            self.refresh_addresses().await;
            if is_last || self.host().is_some() {
                return;
            }
            sleep(ADDRESS_POLL_INTERVAL).await;
        }
    }

    /// Reads this computer's addresses again.
    pub(crate) async fn refresh_addresses(&self) {
        let find = Arc::clone(&self.context.setup.local_addresses);
        let addresses = blocking(move || find()).await.unwrap_or_default();
        self.set_addresses(addresses);
    }

    pub(crate) fn set_addresses(&self, addresses: Vec<OwnAddress>) {
        let mut state = self.state();
        if state.addresses == addresses {
            return;
        }
        state.addresses = addresses;
        if let Some(mapping) = &state.mapping {
            mapping.handle_network_change();
        }
        drop(state);
        self.context.changed();
    }

    /// Chooses the interface whose address is given out; `None` for the best one.
    pub(crate) async fn set_interface(&self, name: Option<String>) -> Result<(), Error> {
        let (profile, _) = self.context.opened()?;
        self.refresh_addresses().await;
        let is_known = |name: &String| self.interfaces().iter().any(|one| one.name == *name);
        if !name.as_ref().is_none_or(is_known) {
            return Err(ErrorCode::InterfaceUnknown.into());
        }
        Ok(RELAY_INTERFACE.set(&profile, &name)?)
    }

    /// The interface that the user chose, unless it is down.
    pub(super) fn chosen_interface(&self) -> Option<String> {
        let chosen = self.context.setting(RELAY_INTERFACE)?;
        let is_up = self
            .state()
            .addresses
            .iter()
            .any(|one| one.interface == chosen);
        is_up.then_some(chosen)
    }

    /// Each interface with its best address; none if the host was set on the command line.
    pub(super) fn interfaces(&self) -> Vec<InterfaceView> {
        let mut interfaces: Vec<InterfaceView> = Vec::new();
        let is_fixed = self.context.setup.relay_host.is_some();
        for own in self.state().addresses.iter().filter(|_| !is_fixed) {
            if interfaces.iter().all(|one| one.name != own.interface) {
                interfaces.push(InterfaceView {
                    name: own.interface.clone(),
                    address: own.address.to_string(),
                    is_tunnel: own.is_tunnel,
                });
            }
        }
        interfaces
    }

    /// The addresses to give out, best first: those of the chosen interface, then those of the
    /// local networks.
    pub(crate) fn addresses(&self) -> Vec<String> {
        let chosen = self.chosen_interface();
        let is_chosen = |one: &OwnAddress| Some(&one.interface) == chosen.as_ref();
        let mut addresses = self.state().addresses.clone();
        addresses.retain(|one| is_chosen(one) || !one.is_tunnel);
        addresses.sort_by_key(|one| !is_chosen(one));
        addresses
            .iter()
            .map(|one| one.address.to_string())
            .collect()
    }

    /// Every address at which this computer can be reached, given out or not.
    pub(crate) fn all_addresses(&self) -> Vec<String> {
        let addresses = &self.state().addresses;
        addresses
            .iter()
            .map(|one| one.address.to_string())
            .collect()
    }

    /// The relay's `.local` name, while it is announced.
    pub(crate) fn announced_name(&self) -> Option<String> {
        self.with_running(|relay| relay.is_announced().then(|| relay.local_name()))?
    }

    /// What the code for a phone names as this computer; nothing without a network.
    pub(crate) fn host(&self) -> Option<String> {
        let fixed = self.context.setup.relay_host.clone();
        fixed.or_else(|| self.addresses().into_iter().next())
    }

    /// The running relay's address, as invitations name it.
    pub(crate) fn address(&self) -> Option<RelayAddress> {
        let host = self
            .host()
            .unwrap_or_else(|| Ipv4Addr::LOCALHOST.to_string());
        self.with_running(|relay| relay.address(&host).ok())?
    }

    /// The loopback address at which this computer reaches its own relay.
    pub(crate) fn loopback(&self) -> IpAddr {
        let listening = Some(self.listen_address(0).ip());
        listening
            .filter(IpAddr::is_loopback)
            .unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST))
    }

    /// The relay's loopback address, if it belongs to a group but isn't running in this program.
    /// The address that the group has for it may be another computer's by now.
    pub(crate) fn stopped_address(&self, group: &str, engine: &Engine) -> Option<RelayAddress> {
        let is_home_here = self.context.setting(GROUPS_ON_RELAY_HERE).contains(group);
        let mut relays = engine.relays().relays.into_iter();
        let own = relays.find(|relay| relay.is_own || (relay.is_home && is_home_here))?;
        let stopped = self
            .own_relay(own.key)
            .filter(|_| self.public_key().is_none());
        Some(stopped?.local)
    }

    /// The relay's present address, if a group knows it under one that is gone. After the user's
    /// choice, every other address counts as gone.
    pub(crate) fn moved_address(
        &self,
        known: &RelayAddress,
        is_new_choice: bool,
    ) -> Option<RelayAddress> {
        let (key, ports) = self.with_running(|relay| (relay.public_key(), relay.ports()))?;
        let mut addresses = self.addresses();
        if is_new_choice || self.chosen_interface().is_some() {
            addresses.truncate(1);
        }
        let is_gone = !addresses.is_empty()
            && self.context.setup.relay_host.is_none()
            && known.ip().is_some()
            && !addresses.iter().any(|address| address == known.host());
        let is_moved = (known.receive_port(), known.push_port()) != (ports.receive, ports.push);
        self.address()
            .filter(|_| *known.public_key() == key && (is_gone || is_moved))
    }
}
