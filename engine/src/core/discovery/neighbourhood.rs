//! Which relays have announced themselves on the local network.
//!
//! Keeps one entry per relay key, with the most promising addresses first, and separately tracks
//! the *wanted* relays that this device's groups use. Announcements aren't authenticated, so a
//! relay has to prove its key before anything is sent to it.
//!
//! Invariants: the list is bounded; it contains no loopback, unspecified or multicast address; each
//! wanted key has slots that other keys can't take, and the service with the relay's standard
//! instance name always gets one.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::announcement::Announcement;
use sealpost_protocol::key::NoisePublic;

use super::relay_url::RelayUrl;
use crate::core::timing::{
    ANNOUNCED_ADDRESSES_MAX, ANNOUNCED_RELAYS_MAX, ANNOUNCED_SERVICE_ADDRESSES_MAX,
    ANNOUNCED_SERVICES_MAX,
};

/// A relay that announced itself.
#[derive(Clone, PartialEq, Eq)]
pub struct FoundRelay {
    /// What it calls itself, cleaned; its address where it says nothing. Proves nothing.
    pub name: String,
    /// Its key and the address that is the most likely to work.
    pub relay: RelayAddress,
    /// The URL of the relay's web port, if it announces one.
    pub web: Option<RelayUrl>,
    /// Its addresses, the most likely one first, as many as are listed.
    pub addresses: Vec<RelayAddress>,
}

redacted_debug!(FoundRelay);

/// An address that was announced, with the interface on which an IPv6 address of one link was
/// heard.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AnnouncedAddress {
    pub(crate) address: IpAddr,
    pub(crate) zone: Option<String>,
}

/// What one service announces for a relay that is looked for.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct AnnouncedService {
    /// The name of the service.
    pub(crate) name: String,
    /// Its addresses, the most likely one first.
    pub(crate) addresses: Vec<RelayAddress>,
}

redacted_debug!(AnnouncedService);

/// A service that was heard.
struct Service {
    announcement: Announcement,
    addresses: BTreeSet<(Rank, AnnouncedAddress)>,
}

/// What was announced and not taken back, by the names of the services.
#[derive(Default)]
pub(crate) struct Neighbourhood {
    services: BTreeMap<String, Service>,
    /// The keys of the relays that are looked for.
    wanted: BTreeSet<NoisePublic>,
    /// Those that haven't answered since everybody was asked anew.
    unheard: BTreeSet<String>,
}

impl Neighbourhood {
    /// Relays with these keys are looked for from now on. Answers whether one of them may have
    /// been heard already and found no place.
    pub(crate) fn handle_wanted(&mut self, wanted: BTreeSet<NoisePublic>) -> bool {
        let was_full = self.strangers() >= ANNOUNCED_RELAYS_MAX;
        let has_new = !wanted.is_subset(&self.wanted);
        self.wanted = wanted;
        was_full && has_new
    }

    /// A relay announced itself, or announced other addresses. An announcement without an
    /// address that leads anywhere takes the one before it back.
    pub(crate) fn handle_announced(
        &mut self,
        service: &str,
        announcement: Announcement,
        addresses: impl IntoIterator<Item = AnnouncedAddress>,
    ) {
        let mut best = BTreeSet::new();
        for announced in addresses {
            best.extend(Rank::of(&announced).map(|rank| (rank, announced)));
            if best.len() > ANNOUNCED_SERVICE_ADDRESSES_MAX {
                best.pop_last();
            }
        }
        self.unheard.remove(service);
        let before = self.services.remove(service);
        let key = announcement.public_key();
        let keeps_place = before.is_some_and(|before| before.announcement.public_key() == key);
        if !best.is_empty() && (keeps_place || self.make_place(service, &announcement)) {
            let entry = Service {
                announcement,
                addresses: best,
            };
            self.services.insert(service.to_owned(), entry);
        }
    }

    /// Makes a place for one more service; answers whether there is one.
    fn make_place(&mut self, service: &str, announcement: &Announcement) -> bool {
        let key = announcement.public_key();
        if !self.wanted.contains(key) {
            return self.strangers() < ANNOUNCED_RELAYS_MAX;
        }
        let same = self.services.iter();
        let same = same.filter(|(_, one)| one.announcement.public_key() == key);
        if same.clone().count() < ANNOUNCED_SERVICES_MAX {
            return true;
        }
        // The relay's own name is the only one that can't be somebody else's beside it.
        let is_own = service.split('.').next() == Some(announcement.instance().as_str());
        let last = same.map(|(name, _)| name.clone()).next_back();
        if let Some(last) = last.filter(|_| is_own) {
            self.services.remove(&last);
        }
        is_own
    }

    /// How many services have keys that nobody looks for.
    fn strangers(&self) -> usize {
        let keys = self
            .services
            .values()
            .map(|one| one.announcement.public_key());
        keys.filter(|key| !self.wanted.contains(key)).count()
    }

    /// A relay took its announcement back, or hasn't renewed it.
    pub(crate) fn handle_removed(&mut self, service: &str) {
        self.services.remove(service);
    }

    /// Everybody is asked anew, and nothing will tell any more that one of those before is gone.
    pub(crate) fn handle_asked(&mut self) {
        self.unheard = self.services.keys().cloned().collect();
    }

    /// Who hasn't answered by now is gone.
    pub(crate) fn forget_unheard(&mut self) {
        for service in std::mem::take(&mut self.unheard) {
            self.services.remove(&service);
        }
    }

    /// The list: each key once, in the order of names.
    pub(crate) fn found(&self) -> Vec<FoundRelay> {
        let mut by_key: BTreeMap<NoisePublic, Vec<FoundRelay>> = BTreeMap::new();
        for service in self.services.values() {
            if let Some(found) = found(service) {
                let same = by_key.entry(*service.announcement.public_key());
                same.or_default().push(found);
            }
        }
        let mut list: Vec<FoundRelay> = by_key.into_values().filter_map(merged).collect();
        list.sort_by(|one, other| (&one.name, &one.relay).cmp(&(&other.name, &other.relay)));
        list
    }

    /// What is announced with each key that is looked for.
    pub(crate) fn wanted(&self) -> BTreeMap<NoisePublic, Vec<AnnouncedService>> {
        let mut by_key: BTreeMap<NoisePublic, Vec<AnnouncedService>> = BTreeMap::new();
        for (name, service) in &self.services {
            let key = *service.announcement.public_key();
            if self.wanted.contains(&key) {
                by_key.entry(key).or_default().push(AnnouncedService {
                    name: name.clone(),
                    addresses: service.relay_addresses().collect(),
                });
            }
        }
        by_key
    }
}

impl Service {
    /// The addresses of the relay, the most likely one first.
    fn relay_addresses(&self) -> impl Iterator<Item = RelayAddress> {
        let said = &self.announcement;
        let (receive, push) = (said.receive_port(), said.push_port());
        let address = move |(_, announced): &(Rank, AnnouncedAddress)| {
            RelayAddress::new(*said.public_key(), &host(announced), receive, push).ok()
        };
        self.addresses.iter().filter_map(address)
    }
}

/// One relay under several names: on two networks, say, or because somebody else uses its key.
/// Takes an address in turn from each, so that none can keep those of the others out.
fn merged(same: Vec<FoundRelay>) -> Option<FoundRelay> {
    let mut addresses: Vec<RelayAddress> = Vec::new();
    for place in 0..ANNOUNCED_ADDRESSES_MAX {
        for address in same.iter().filter_map(|found| found.addresses.get(place)) {
            if !addresses.contains(address) {
                addresses.push(address.clone());
            }
        }
    }
    addresses.truncate(ANNOUNCED_ADDRESSES_MAX);
    let first = same.into_iter().next()?;
    Some(FoundRelay { addresses, ..first })
}

fn found(service: &Service) -> Option<FoundRelay> {
    let announcement = &service.announcement;
    let addresses: Vec<RelayAddress> = service
        .relay_addresses()
        .take(ANNOUNCED_ADDRESSES_MAX)
        .collect();
    let relay = addresses.first()?.clone();
    let web = announcement.web_port().and_then(|port| {
        let host = relay.host();
        let (open, close) = if host.contains(':') {
            ("[", "]")
        } else {
            ("", "")
        };
        RelayUrl::parse(&format!("http://{open}{host}{close}:{port}")).ok()
    });
    let name = announcement.name().unwrap_or(relay.host()).to_owned();
    Some(FoundRelay {
        name,
        relay,
        web,
        addresses,
    })
}

/// The address as the host of a relay address.
fn host(announced: &AnnouncedAddress) -> String {
    match (announced.address, &announced.zone) {
        (IpAddr::V6(address), Some(zone)) if address.is_unicast_link_local() => {
            format!("{address}%{zone}")
        }
        (address, _) => address.to_string(),
    }
}

/// How likely an address is to work for long, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Private,
    Public,
    UniqueLocal,
    Global,
    OwnV4,
    OwnV6,
}

impl Rank {
    /// The rank of an address; nothing for one that leads to no other computer.
    fn of(announced: &AnnouncedAddress) -> Option<Self> {
        match announced.address {
            IpAddr::V4(address) => Self::of_v4(address),
            IpAddr::V6(address) => Self::of_v6(address, announced.zone.is_some()),
        }
    }

    const fn of_v4(address: Ipv4Addr) -> Option<Self> {
        if address.is_loopback()
            || address.is_unspecified()
            || address.is_multicast()
            || address.is_broadcast()
        {
            None
        } else if address.is_link_local() {
            Some(Self::OwnV4)
        } else if address.is_private() {
            Some(Self::Private)
        } else {
            Some(Self::Public)
        }
    }

    fn of_v6(address: Ipv6Addr, has_zone: bool) -> Option<Self> {
        if address.is_loopback()
            || address.is_unspecified()
            || address.is_multicast()
            || address.to_ipv4_mapped().is_some()
        {
            None
        } else if address.is_unicast_link_local() {
            has_zone.then_some(Self::OwnV6)
        } else if address.is_unique_local() {
            Some(Self::UniqueLocal)
        } else {
            Some(Self::Global)
        }
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::announcement::AnnouncedPorts;

    use super::*;

    fn announcement(key: u8, name: Option<&str>) -> Announcement {
        let ports = AnnouncedPorts {
            receive: 7_700,
            push: 7_701,
            web: Some(7_703),
        };
        Announcement::new(NoisePublic::from_bytes([key; 32]), ports, name).unwrap()
    }

    fn at(addresses: &[&str]) -> Vec<AnnouncedAddress> {
        let parse = |text: &&str| {
            let (address, zone) = text.split_once('%').unwrap_or((text, ""));
            AnnouncedAddress {
                address: address.parse().unwrap(),
                zone: (!zone.is_empty()).then(|| zone.to_owned()),
            }
        };
        addresses.iter().map(parse).collect()
    }

    fn hosts(found: &FoundRelay) -> Vec<&str> {
        found.addresses.iter().map(RelayAddress::host).collect()
    }

    #[test]
    fn addresses_come_in_the_order_in_which_they_are_worth_trying() {
        let mut list = Neighbourhood::default();
        let addresses = at(&[
            "fe80::1%eth0",
            "2001:db8::1",
            "169.254.3.4",
            "fd00::1",
            "192.168.1.7",
            "203.0.113.9",
        ]);
        list.handle_announced("a", announcement(7, Some("Attic")), addresses);
        let found = list.found();
        assert_eq!(found.len(), 1);
        assert_eq!(found[0].name, "Attic");
        assert_eq!(found[0].relay, found[0].addresses[0]);
        assert_eq!(
            hosts(&found[0]),
            [
                "192.168.1.7",
                "203.0.113.9",
                "fd00::1",
                "2001:db8::1",
                "169.254.3.4",
                "fe80::1%eth0",
            ]
        );
        let web = found[0].web.as_ref().unwrap();
        assert_eq!(web.to_text(), "http://192.168.1.7:7703");
    }

    #[test]
    fn nothing_that_leads_to_nobody_or_to_this_computer_is_listed() {
        let mut list = Neighbourhood::default();
        let nowhere = at(&[
            "127.0.0.1",
            "::1",
            "0.0.0.0",
            "::",
            "224.0.0.251",
            "255.255.255.255",
            "ff02::fb",
            "fe80::1",
            "::ffff:127.0.0.1",
        ]);
        list.handle_announced("a", announcement(7, None), nowhere);
        assert_eq!(list.found(), []);
        list.handle_announced("a", announcement(7, None), at(&["fd00::1"]));
        assert_eq!(list.found()[0].name, "fd00::1", "its address is its name");
        let web = list.found()[0].web.clone().unwrap();
        assert_eq!(web.to_text(), "http://[fd00::1]:7703");
        // One that has no address left is gone.
        list.handle_announced("a", announcement(7, None), at(&["127.0.0.1"]));
        assert_eq!(list.found(), []);
    }

    #[test]
    fn a_key_is_listed_once_and_until_it_is_taken_back() {
        let mut list = Neighbourhood::default();
        list.handle_announced("a", announcement(7, Some("One")), at(&["10.0.0.1"]));
        list.handle_announced(
            "b",
            announcement(7, Some("Two")),
            at(&["10.0.0.2", "10.0.0.1"]),
        );
        list.handle_announced("c", announcement(8, Some("Other")), at(&["10.0.0.3"]));
        let found = list.found();
        assert_eq!(found.len(), 2);
        assert_eq!(hosts(&found[0]), ["10.0.0.1", "10.0.0.2"]);
        list.handle_announced("a", announcement(7, Some("One")), at(&["10.0.0.9"]));
        list.handle_removed("b");
        list.handle_removed("never there");
        assert_eq!(hosts(&list.found()[0]), ["10.0.0.9"], "it has moved");
        list.handle_removed("a");
        assert_eq!(list.found().len(), 1);
    }

    #[test]
    fn no_service_keeps_the_addresses_of_another_with_its_key_out() {
        let mut list = Neighbourhood::default();
        let many: Vec<String> = (1..=20).map(|last| format!("10.0.0.{last}")).collect();
        let many: Vec<&str> = many.iter().map(String::as_str).collect();
        let rest = ["192.168.1.8", "fd00::8"];
        for (many_is, rest_is) in [("a", "b"), ("b", "a")] {
            let key = if many_is == "a" { 7 } else { 8 };
            let (one, two) = (format!("{key}{many_is}"), format!("{key}{rest_is}"));
            list.handle_announced(&one, announcement(key, Some("Attic")), at(&many));
            list.handle_announced(&two, announcement(key, Some("Attic")), at(&rest));
        }
        let found = list.found();
        assert_eq!(found.len(), 2);
        for one in &found {
            assert_eq!(one.addresses.len(), ANNOUNCED_ADDRESSES_MAX);
            assert!(rest.iter().all(|host| hosts(one).contains(host)));
            assert_eq!(one.relay, one.addresses[0]);
            assert_eq!(hosts(one).iter().collect::<BTreeSet<_>>().len(), 8);
        }
    }

    #[test]
    fn a_network_that_announces_without_end_fills_a_bounded_list() {
        let mut list = Neighbourhood::default();
        for number in 0..2 * ANNOUNCED_RELAYS_MAX {
            let addresses = (1..=100).map(|last| AnnouncedAddress {
                address: IpAddr::from([10, 0, 0, last]),
                zone: None,
            });
            let mut key = [7; 32];
            key[..8].copy_from_slice(&number.to_be_bytes());
            let ports = AnnouncedPorts {
                receive: 1,
                push: 1,
                web: None,
            };
            let made = Announcement::new(NoisePublic::from_bytes(key), ports, None).unwrap();
            list.handle_announced(&number.to_string(), made, addresses);
        }
        let found = list.found();
        assert_eq!(found.len(), ANNOUNCED_RELAYS_MAX);
        assert!(
            found
                .iter()
                .all(|one| one.addresses.len() == ANNOUNCED_ADDRESSES_MAX)
        );
        // Those that are there can still move.
        list.handle_announced("0", announcement(9, None), at(&["10.9.9.9"]));
        assert!(
            list.found()
                .iter()
                .any(|one| one.relay.host() == "10.9.9.9")
        );
    }

    fn key(number: u8) -> NoisePublic {
        NoisePublic::from_bytes([number; 32])
    }

    fn hosts_of(list: &Neighbourhood, wanted: &NoisePublic) -> BTreeSet<String> {
        let services = list.wanted().remove(wanted).unwrap_or_default();
        let addresses = services.iter().flat_map(|one| &one.addresses);
        addresses.map(|one| one.host().to_owned()).collect()
    }

    #[test]
    fn strangers_keep_no_wanted_relay_out_whoever_came_first() {
        let mut list = Neighbourhood::default();
        let fill = |list: &mut Neighbourhood| {
            for number in 0..2 * ANNOUNCED_RELAYS_MAX {
                let stranger = announcement(8, Some("Aaa"));
                list.handle_announced(&format!("{number:03}"), stranger, at(&["10.0.0.1"]));
            }
        };
        fill(&mut list);
        list.handle_announced("x", announcement(7, None), at(&["10.0.0.7"]));
        assert!(hosts_of(&list, &key(7)).is_empty());
        let wanted = BTreeSet::from([key(7), key(9)]);
        assert!(list.handle_wanted(wanted.clone()), "it may have been heard");
        assert!(!list.handle_wanted(wanted));
        for number in [7, 9] {
            let name = format!("{number}");
            let host = format!("10.0.0.{number}");
            list.handle_announced(&name, announcement(number, None), at(&[&host]));
            assert_eq!(hosts_of(&list, &key(number)), BTreeSet::from([host]));
        }
        fill(&mut list);
        assert_eq!(list.services.len(), ANNOUNCED_RELAYS_MAX + 2);
        // A stranger that takes the name of one with a place has to find one of its own.
        list.handle_announced("7", announcement(8, None), at(&["10.0.0.1"]));
        assert_eq!(list.services.len(), ANNOUNCED_RELAYS_MAX + 1);
        // Nobody looks for it any more, and it stays within the bounds of all others.
        assert!(!list.handle_wanted(BTreeSet::new()));
        assert!(list.wanted().is_empty());
    }

    #[test]
    fn no_number_of_services_with_a_wanted_key_keeps_the_relay_out() {
        for count in [9, ANNOUNCED_SERVICES_MAX, 100] {
            for is_first in [true, false] {
                let mut list = Neighbourhood::default();
                list.handle_wanted(BTreeSet::from([key(7)]));
                let own = format!("{}._trueseal._tcp.local.", announcement(7, None).instance());
                let announce = |list: &mut Neighbourhood| {
                    let addresses = at(&["192.168.1.7", "fd00::7"]);
                    list.handle_announced(&own, announcement(7, Some("Attic")), addresses);
                };
                if is_first {
                    announce(&mut list);
                }
                for number in 0..count {
                    let name = format!("{number:02}");
                    let host = format!("10.0.0.{}", 1 + number);
                    list.handle_announced(&name, announcement(7, Some("Attic")), at(&[&host]));
                }
                if !is_first {
                    announce(&mut list);
                }
                let hosts = hosts_of(&list, &key(7));
                assert!(hosts.contains("192.168.1.7") && hosts.contains("fd00::7"));
                let kept = list.services.len();
                assert_eq!(kept, ANNOUNCED_SERVICES_MAX.min(count + 1), "{count}");
                assert_eq!(list.found().len(), 1);
                assert_eq!(list.found()[0].addresses.len(), ANNOUNCED_ADDRESSES_MAX);
            }
        }
    }

    #[test]
    fn of_one_service_the_best_addresses_are_kept_and_no_more() {
        let mut list = Neighbourhood::default();
        list.handle_wanted(BTreeSet::from([key(7)]));
        let worse = (0..10_000_u32).map(|number| AnnouncedAddress {
            address: IpAddr::from(Ipv4Addr::from(0x0900_0000 + number)),
            zone: None,
        });
        let all = worse.chain(at(&["192.168.1.7"]));
        list.handle_announced("a", announcement(7, None), all);
        let kept: usize = list.services.values().map(|one| one.addresses.len()).sum();
        assert_eq!(kept, ANNOUNCED_SERVICE_ADDRESSES_MAX);
        assert_eq!(list.found()[0].relay.host(), "192.168.1.7");
        assert_eq!(
            hosts_of(&list, &key(7)).len(),
            ANNOUNCED_SERVICE_ADDRESSES_MAX
        );
    }

    #[test]
    fn a_found_relay_is_not_printed() {
        let mut list = Neighbourhood::default();
        list.handle_announced("a", announcement(7, Some("canary")), at(&["10.0.0.1"]));
        assert_eq!(format!("{:?}", list.found()), "[FoundRelay]");
        list.handle_wanted(BTreeSet::from([key(7)]));
        let wanted: Vec<_> = list.wanted().into_values().collect();
        assert_eq!(format!("{wanted:?}"), "[[AnnouncedService]]");
    }
}
