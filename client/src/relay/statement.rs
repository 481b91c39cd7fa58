//! What the groups that the embedded relay serves are told about it.

use std::collections::BTreeMap;

use sealpost_engine::net;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_public;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::HOST_ADDRESSES_MAX;
use sealpost_protocol::relay_statement::HostAddress;
use sealpost_relay::OwnAddress;

use super::EmbeddedRelay;
use crate::groups::OwnRelay;
use crate::profile::settings::{PHONES, RELAY};

impl EmbeddedRelay {
    /// The addresses of the relay, whose key is `key`, or `None` if it has never run.
    pub(crate) fn own_relay(&self, key: NoisePublic) -> Option<OwnRelay> {
        let ports = self.context.setting(RELAY)?;
        let at =
            |host: &str| RelayAddress::new(key, host, ports.receive_port, ports.push_port).ok();
        let (chosen, mapped) = (self.chosen_address(key), self.public_address(key));
        let others = self.stated_hosts().map(|hosts| {
            let stated =
                |(host, is_vpn): (String, bool)| Some(HostAddress::new(at(&host)?, is_vpn));
            let mapped = mapped.clone().filter(|_| chosen.is_some());
            let room = HOST_ADDRESSES_MAX - usize::from(mapped.is_some());
            let hosts = hosts.into_iter().filter_map(stated).take(room);
            Vec::from_iter(hosts.chain(mapped.map(|at| HostAddress::new(at, false))))
        });
        Some(OwnRelay {
            local: at(&self.loopback().to_string())?,
            shared: self.address(),
            public: chosen.or(mapped),
            others,
            web_ports: self.web_ports(),
        })
    }

    /// The running relay's ports for short codes and phones.
    pub(crate) fn web_ports(&self) -> Option<Vec<u16>> {
        let codes = self.with_running(|relay| relay.wormhole_port())?;
        let phones = self.context.setting(PHONES);
        let phones = Some(phones.port).filter(|port| phones.on && *port != 0);
        Some(codes.into_iter().chain(phones).collect())
    }

    /// The hosts at which the relay listens, best first, each with whether it is a VPN's. `None`
    /// while the relay is off or there is no network, because the last ones are then the best guess.
    fn stated_hosts(&self) -> Option<Vec<(String, bool)>> {
        // They would tell the members what the proxy is meant to hide.
        if net::proxy_in_use().is_some() || self.listen_address(0).ip().is_loopback() {
            return Some(Vec::new());
        }
        self.public_key()?;
        let (chosen, own) = (self.chosen_interface(), self.state().addresses.clone());
        let own = in_turns(own, chosen.as_deref()).into_iter();
        let fixed = self
            .context
            .setup
            .relay_host
            .clone()
            .map(|host| (host, false));
        let own = own.map(|one| (one.address.to_string(), one.is_tunnel));
        let hosts = Vec::from_iter(fixed.into_iter().chain(own));
        (!hosts.is_empty()).then_some(hosts)
    }
}

/// Orders addresses so that each interface and kind of address has one before any has two. An
/// interface can have many temporary IPv6 addresses, which must not crowd out the VPN's.
fn in_turns(addresses: Vec<OwnAddress>, chosen: Option<&str>) -> Vec<OwnAddress> {
    let mut counts = BTreeMap::<_, usize>::new();
    let mut ranked = Vec::from_iter(addresses.into_iter().map(|one| {
        let kind = (
            one.interface.clone(),
            one.address.is_ipv6(),
            is_public(one.address),
        );
        let count = counts.entry(kind).or_default();
        *count += 1;
        ((*count, Some(one.interface.as_str()) != chosen), one)
    }));
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, one)| one).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_ipv6_addresses_come_after_the_first_of_every_other_kind() {
        let own = |interface: &str, address: &str| {
            OwnAddress::new(interface, address.parse().unwrap(), interface == "wg0")
        };
        let mut all = vec![own("eth0", "192.168.1.7"), own("eth0", "fd00::7")];
        all.extend((1..10).map(|number| own("eth0", &format!("2001:db8::{number}"))));
        all.push(own("wg0", "10.8.0.7"));
        let first = |chosen| {
            let ordered = in_turns(all.clone(), chosen).into_iter().take(4);
            Vec::from_iter(ordered.map(|one| one.address.to_string()))
        };
        assert_eq!(
            first(None),
            ["192.168.1.7", "fd00::7", "2001:db8::1", "10.8.0.7"]
        );
        assert_eq!(first(Some("wg0"))[..2], ["10.8.0.7", "192.168.1.7"]);
    }
}
