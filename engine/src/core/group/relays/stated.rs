//! Decides which of the addresses that a host states may be dialled, and which need approval.
//!
//! The rules are in `docs/wire/relay-list.md`.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::{is_routable, is_shared};
use sealpost_protocol::relay_statement::HostedRelay;

use super::relay_list::Approvals;
use crate::core::discovery::finding::{OwnNetwork, is_outside};

/// What this computer is connected to. It decides what is tried and offered. The guard itself
/// doesn't depend on it, because every connection checks its destination again.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct LocalNetworks {
    /// The networks of its interfaces, except tunnels.
    pub(crate) networks: Vec<OwnNetwork>,
    pub(crate) tunnels: Vec<OwnNetwork>,
    pub(crate) is_proxied: bool,
}

impl LocalNetworks {
    /// Whether `address` can be expected to pass the guard without approval.
    fn is_public(&self, address: &RelayAddress) -> bool {
        match address.ip() {
            Some(ip) => is_outside(ip, &self.networks) && is_outside(ip, &self.tunnels),
            None => !self.is_proxied,
        }
    }

    /// Whether `address` is in Tailscale's range, or in the network of one of the tunnels.
    pub(super) fn is_in_vpn(&self, address: &RelayAddress) -> bool {
        let has = |ip| is_shared(ip) || self.tunnels.iter().any(|tunnel| tunnel.has(ip));
        address.ip().is_some_and(has)
    }

    fn is_in_own_network(&self, address: &RelayAddress) -> bool {
        let has = |ip| self.networks.iter().any(|network| network.has(ip));
        address.ip().is_some_and(has)
    }
}

/// The addresses of another member's relay, as this device may use them.
pub(super) struct Stated<'a> {
    pub(super) hosted: &'a HostedRelay,
    pub(super) approvals: &'a Approvals,
    pub(super) local_networks: &'a LocalNetworks,
}

impl Stated<'_> {
    /// The addresses that may be dialled, best first. Those without approval are public-only.
    pub(super) fn allowed(&self) -> Vec<RelayAddress> {
        let stated = self.hosted.all_addresses().filter_map(|address| {
            if self.approvals.is_approved(address) {
                return Some(address.clone());
            }
            let is_public = self.local_networks.is_public(address);
            is_public.then(|| address.clone().public_only())
        });
        // A host that comes home may be able to say so only at its former address.
        let former = self.approvals.approved();
        let former = former.filter(|address| self.hosted.all_addresses().all(|of| of != *address));
        stated.chain(former.cloned()).collect()
    }

    /// The addresses that are dialled only after the user's approval.
    pub(super) fn unapproved(&self) -> impl Iterator<Item = &RelayAddress> {
        self.hosted.all_addresses().filter(|address| {
            address.ip().is_none_or(is_routable)
                && !self.approvals.is_approved(address)
                && !self.local_networks.is_public(address)
        })
    }

    /// Whether an approval would probably open a new path to the relay, so that it is worth asking
    /// for. Otherwise the user would be asked whenever a member's computer is off.
    pub(super) fn is_approval_promising(&self) -> bool {
        let by_network = |address: &RelayAddress| self.local_networks.is_in_own_network(address);
        let by_vpn = |address: &RelayAddress| {
            let mut stated = self.hosted.other_addresses().iter();
            !self.local_networks.tunnels.is_empty()
                && stated.any(|of| of.is_vpn && of.address == *address)
        };
        !self.local_networks.is_proxied && (self.opens(by_network) || self.opens(by_vpn))
    }

    /// Whether no approved address is on a path, and one that the user hasn't declined is.
    fn opens(&self, is_on_path: impl Fn(&RelayAddress) -> bool) -> bool {
        let mut on_path = self.hosted.all_addresses().filter(|of| is_on_path(of));
        let mut unapproved = self.unapproved().filter(|of| is_on_path(of));
        !on_path.any(|address| self.approvals.is_approved(address))
            && unapproved.any(|address| !self.approvals.is_declined(address))
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;
    use sealpost_protocol::relay_statement::HostAddress;

    use super::*;

    const KEY: NoisePublic = NoisePublic::from_bytes([7; 32]);
    const LAN: &str = "192.168.1.7";
    const SITE: &str = "2001:db8:1::7";
    const VPN: &str = "100.64.0.7";
    const PUBLIC: &str = "2001:db8:2::7";
    const NAME: &str = "home.example";

    fn at(host: &str) -> RelayAddress {
        RelayAddress::new(KEY, host, 1, 2).unwrap()
    }

    fn hosted(hosts: &[&str]) -> HostedRelay {
        let stated = |host: &&str| HostAddress::new(at(host), *host == VPN);
        HostedRelay::new(KEY, None, 0).with_other_addresses(hosts.iter().map(stated))
    }

    fn network(address: &str, prefix: u8) -> OwnNetwork {
        let address = address.parse().unwrap();
        OwnNetwork { address, prefix }
    }

    fn at_home() -> LocalNetworks {
        LocalNetworks {
            networks: vec![network("192.168.1.9", 24), network("2001:db8:1::9", 64)],
            ..LocalNetworks::default()
        }
    }

    fn answered(answers: &[(&str, bool)]) -> Approvals {
        let answer = |(host, is_approved): &(&str, bool)| (at(host), *is_approved);
        answers.iter().map(answer).collect()
    }

    #[test]
    fn only_approved_addresses_are_dialled_without_the_guard() {
        let hosted = &hosted(&[LAN, SITE, VPN, PUBLIC, NAME]);
        let stated = Stated {
            hosted,
            approvals: &answered(&[(VPN, true), (LAN, false), ("10.0.0.7", true)]),
            local_networks: &at_home(),
        };
        let guarded = |host| at(host).public_only();
        assert_eq!(
            stated.allowed(),
            [at(VPN), guarded(PUBLIC), guarded(NAME), at("10.0.0.7")]
        );
        assert_eq!(Vec::from_iter(stated.unapproved()), [&at(LAN), &at(SITE)]);
    }

    #[test]
    fn name_needs_approval_behind_a_proxy() {
        let mut local_networks = at_home();
        local_networks.is_proxied = true;
        let stated = Stated {
            hosted: &hosted(&[LAN, PUBLIC, NAME]),
            approvals: &Approvals::default(),
            local_networks: &local_networks,
        };
        assert_eq!(stated.allowed(), [at(PUBLIC).public_only()]);
        assert_eq!(Vec::from_iter(stated.unapproved()), [&at(LAN), &at(NAME)]);
        assert!(!stated.is_approval_promising());
    }

    #[test]
    fn approval_is_promising_only_if_it_opens_a_new_path() {
        let mut with_vpn = at_home();
        with_vpn.tunnels.push(network("100.64.0.9", 32));
        let is_promising = |hosts: &[&str], answers: &[(&str, bool)], local_networks| {
            let (hosted, approvals) = (&hosted(hosts), &answered(answers));
            let stated = Stated {
                hosted,
                approvals,
                local_networks,
            };
            stated.is_approval_promising()
        };
        let (all, at_home) = ([LAN, SITE, VPN], at_home());
        assert!(is_promising(&all, &[], &at_home));
        assert!(is_promising(&[SITE], &[], &at_home));
        assert!(!is_promising(&all, &[(LAN, true)], &at_home));
        assert!(is_promising(&all, &[(LAN, true)], &with_vpn));
        assert!(!is_promising(&all, &[(LAN, true), (VPN, false)], &with_vpn));
        assert!(!is_promising(&["192.168.88.7"], &[], &with_vpn));
        assert!(is_promising(&["192.168.1.8"], &[(LAN, true)], &at_home));
    }
}
