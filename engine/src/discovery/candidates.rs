//! Collects the addresses at which a search may try a relay.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;

use super::Discovery;
use crate::core::discovery::finding::is_near;
use crate::core::discovery::neighbourhood::AnnouncedService;
use crate::group::Engine;
use crate::net::monitor::fact;
use crate::net::vetting::{Scope, own_networks};

/// The services that announce `key` in this computer's networks, each with its best address first.
pub(super) fn announced(discovery: &Discovery, key: &NoisePublic) -> Vec<AnnouncedService> {
    let mut services = discovery.announced_with(key);
    if !services.is_empty() {
        let own = own_networks(|one| fact(one).is_of_network());
        for service in &mut services {
            service.addresses.retain(|address| is_near(address, &own));
        }
    }
    services
}

/// The addresses of all those services.
pub(super) fn announced_addresses(discovery: &Discovery, key: &NoisePublic) -> Vec<RelayAddress> {
    let services = announced(discovery, key).into_iter();
    services.flat_map(|service| service.addresses).collect()
}

/// The public addresses that the other members have sent for their relays.
pub(super) async fn public_addresses(engine: &Engine) -> Vec<RelayAddress> {
    let mut infos = engine.device_infos().await.unwrap_or_default();
    let members = engine.members().into_iter();
    let of_members = members.filter_map(|member| infos.remove(&member.id)?.public_address);
    of_members.collect()
}

/// Those of `addresses` that are in none of this computer's present networks.
pub(super) fn outside(addresses: &[RelayAddress]) -> Vec<RelayAddress> {
    let is_outside = |address: &&RelayAddress| Scope::Public.allows_unresolved(address.host());
    addresses.iter().filter(is_outside).cloned().collect()
}
