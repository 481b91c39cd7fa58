//! Which announced addresses may be those of a relay in the local network, and which public
//! addresses lie outside it.
//!
//! Anybody can announce any address, and every device that searches for the relay connects to it.
//! Without this filter, an attacker could direct all those devices at an arbitrary outside host.

use std::net::IpAddr;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::{is_local, is_public};

/// The shortest prefixes that are believed to be one network: a wrong one mustn't hold the world.
const PREFIX_V4_MIN: u8 = 16;
const PREFIX_V6_MIN: u8 = 48;

/// A network that this computer is in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct OwnNetwork {
    /// An address in it.
    pub(crate) address: IpAddr,
    /// How many of its bits all computers of the network have in common.
    pub(crate) prefix: u8,
}

impl OwnNetwork {
    pub(crate) fn has(self, address: IpAddr) -> bool {
        match (self.address, address) {
            (IpAddr::V4(own), IpAddr::V4(other)) => {
                let differing = own.to_bits() ^ other.to_bits();
                self.prefix >= PREFIX_V4_MIN && differing.leading_zeros() >= self.prefix.into()
            }
            (IpAddr::V6(own), IpAddr::V6(other)) => {
                let differing = own.to_bits() ^ other.to_bits();
                self.prefix >= PREFIX_V6_MIN && differing.leading_zeros() >= self.prefix.into()
            }
            _ => false,
        }
    }
}

/// Whether an announced address is tried: one that means something within a network only, or
/// one in a network of this computer.
pub(crate) fn is_near(relay: &RelayAddress, own: &[OwnNetwork]) -> bool {
    let is_own = |address| own.iter().any(|network| network.has(address));
    let is_believed = |address| is_local(address) || is_own(address);
    relay.ip().is_some_and(is_believed)
}

/// Whether a public address that a member has sent is tried: only outside this computer's networks,
/// whose hosts can have global addresses behind a firewall. An IPv6 site has up to a /48
/// (RFC 6177), of which an interface shows only its own subnet.
pub(crate) fn is_outside(ip: IpAddr, own: &[OwnNetwork]) -> bool {
    let site = |&OwnNetwork { address, prefix }| {
        let prefix = match address {
            IpAddr::V4(_) => prefix.max(PREFIX_V4_MIN),
            IpAddr::V6(_) => PREFIX_V6_MIN,
        };
        OwnNetwork { address, prefix }
    };
    is_public(ip) && !own.iter().map(site).any(|site| site.has(ip))
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;

    use super::*;

    fn near(host: &str, own: &[(&str, u8)]) -> bool {
        let key = NoisePublic::from_bytes([7; 32]);
        let relay = RelayAddress::new(key, host, 7_700, 7_701).unwrap();
        let own: Vec<OwnNetwork> = own
            .iter()
            .map(|(address, prefix)| OwnNetwork {
                address: address.parse().unwrap(),
                prefix: *prefix,
            })
            .collect();
        is_near(&relay, &own)
    }

    #[test]
    fn only_addresses_of_a_local_network_or_of_an_own_one_are_near() {
        let own = [
            ("203.0.113.9", 24),
            ("2001:db8:1:2::9", 64),
            ("192.168.1.9", 24),
        ];
        for host in [
            "192.168.1.7",
            "192.168.99.7",
            "10.8.0.5",
            "172.16.3.4",
            "169.254.3.4",
            "fd00::7",
            "fe80::7%eth0",
            "203.0.113.200",
            "2001:db8:1:2::7",
        ] {
            assert!(near(host, &own), "{host}");
        }
        for host in [
            "198.51.100.7",
            "203.0.112.200",
            "100.64.0.1",
            "172.32.0.1",
            "2001:db8:1:3::7",
            "relay.example",
            "localhost",
        ] {
            assert!(!near(host, &own), "{host}");
        }
        assert!(!near("203.0.113.200", &[]));
        assert!(near("203.0.113.200", &[("203.0.113.200", 32)]));
    }

    #[test]
    fn public_address_in_the_recipients_own_network_is_not_tried() {
        let own = [
            ("2001:db8:1:2::9", 64),
            ("2001:db8:7::9", 128),
            ("203.0.113.9", 24),
        ];
        let own = own.map(|(address, prefix)| OwnNetwork {
            address: address.parse().unwrap(),
            prefix,
        });
        for (host, expected) in [
            ("2001:db8:1:2::1", false),
            ("2001:db8:1:2::9", false),
            ("2001:db8:1:ff::1", false),
            ("2001:db8:7::1", false),
            ("203.0.113.1", false),
            ("192.168.1.1", false),
            ("2001:db8:2::1", true),
            ("198.51.100.7", true),
        ] {
            assert_eq!(is_outside(host.parse().unwrap(), &own), expected, "{host}");
        }
    }

    #[test]
    fn a_network_that_claims_the_world_is_none() {
        for (own, host) in [("9.9.9.9", "9.8.7.6"), ("2600::9", "2601::1")] {
            for prefix in 0..8 {
                assert!(!near(host, &[(own, prefix)]));
            }
        }
        assert!(near("9.9.1.1", &[("9.9.9.9", PREFIX_V4_MIN)]));
        assert!(near("2600::1:0:0:1", &[("2600::9", PREFIX_V6_MIN)]));
    }
}
