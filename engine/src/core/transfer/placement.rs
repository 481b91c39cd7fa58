//! Decides which of a group's relays gets an upload.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};

use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::status::{ConnectFailure, Connection};

/// A relay that may hold a group's transfers.
#[derive(Clone)]
pub(crate) struct FileRelay {
    pub(crate) key: NoisePublic,
    /// The address to dial; `None` until the relay has been found.
    pub(crate) address: Option<RelayAddress>,
    /// The state of its Receive Session.
    pub(crate) connection: Connection,
    pub(crate) is_home: bool,
    pub(crate) is_preferred: bool,
    pub(crate) is_retired: bool,
    /// Whether it runs on this device.
    pub(crate) is_own: bool,
    /// The member on whose device it runs.
    pub(crate) host: Option<SigningPublic>,
}

impl FileRelay {
    /// The relay of a group that has no list of relays.
    pub(crate) fn home(address: RelayAddress, connection: Connection) -> Self {
        Self {
            key: *address.public_key(),
            address: Some(address),
            connection,
            is_home: true,
            is_preferred: false,
            is_retired: false,
            is_own: false,
            host: None,
        }
    }

    /// A relay of the list. Returns `None` for a dropped one, which gets no request about files,
    /// and for a retired one without an address, which is no longer searched for.
    pub(crate) fn listed(route: &RelayRoute, connection: Connection) -> Option<Self> {
        let is_usable = match route.role {
            RelayRole::Active => true,
            RelayRole::Fallback => route.address.is_some(),
            RelayRole::Dropped => false,
        };
        is_usable.then(|| Self {
            key: route.key,
            address: route.guarded_address(),
            connection,
            is_home: route.is_home,
            is_preferred: route.is_preferred,
            is_retired: route.role == RelayRole::Fallback,
            is_own: route.is_own,
            host: route.host,
        })
    }

    pub(crate) const fn is_own_stand_in(&self) -> bool {
        self.is_own && !self.is_home
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.connection == Connection::Connected
    }

    /// Whether unfinished uploads move here. After a group has moved to a server, its former relay
    /// may be switched off before every member has downloaded them.
    pub(crate) fn attracts_uploads(&self) -> bool {
        self.is_preferred && self.is_connected()
    }

    /// Whether the last attempt at a Receive Session has failed.
    pub(crate) fn is_down(&self) -> bool {
        matches!(self.connection, Connection::Disconnected(Some(why)) if why != ConnectFailure::NoHandler)
    }
}

/// What is known about an upload and its recipients.
#[derive(Clone, Copy, Default)]
pub(crate) struct Placement {
    /// The relay on which a recipient that may reach no other one was last heard.
    pub(crate) shared: Option<NoisePublic>,
    /// The only recipient, whose own relay is there whenever it is.
    pub(crate) recipient: Option<SigningPublic>,
    /// The relay that has the beginning of the upload.
    pub(crate) started: Option<NoisePublic>,
    /// Whether a member was heard on this device's own relay lately.
    pub(crate) is_own_relay_used: bool,
}

impl Placement {
    /// Returns the relays to try, best first. `relays` must be in the group's order of preference.
    pub(crate) fn order(self, mut relays: Vec<FileRelay>) -> Vec<FileRelay> {
        // The own relay is reachable even offline, where an upload would seem done and help nobody.
        relays.retain(|relay| {
            let is_chosen = [self.shared, self.started].contains(&Some(relay.key));
            relay.address.is_some()
                && (!relay.is_own_stand_in() || self.is_own_relay_used || is_chosen)
        });
        relays.sort_by_key(|relay| {
            (
                self.shared != Some(relay.key),
                relay.is_down(),
                relay.is_retired,
                !relay.attracts_uploads(),
                self.started != Some(relay.key),
                // A file on the sender's own relay is out of reach as soon as the sender is off.
                // An idle relay isn't connected, so that says less.
                relay.is_own,
                relay.host.is_none() || relay.host != self.recipient,
                !relay.is_connected(),
            )
        });
        relays
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Three connected relays, of which the first is home. Each has its number as its port.
    pub(in crate::core::transfer) fn relays() -> [FileRelay; 3] {
        [1, 2, 3].map(|number| {
            let key = NoisePublic::from_bytes([number; 32]);
            let address = RelayAddress::new(key, "relay.example", number.into(), 1).unwrap();
            FileRelay {
                is_home: number == 1,
                ..FileRelay::home(address, Connection::Connected)
            }
        })
    }

    fn order(placement: Placement, relays: &[FileRelay]) -> Vec<u16> {
        let ordered = placement.order(relays.to_vec()).into_iter();
        ordered
            .map(|relay| relay.address.unwrap().receive_port())
            .collect()
    }

    #[test]
    fn relay_without_an_address_is_waited_for_only_while_it_is_active() {
        for (role, is_listed) in [(RelayRole::Active, true), (RelayRole::Fallback, false)] {
            let route = RelayRoute {
                key: NoisePublic::from_bytes([7; 32]),
                address: None,
                is_address_trusted: false,
                shared_address: None,
                role,
                is_preferred: false,
                is_home: false,
                is_own: false,
                host: None,
                alternatives: Vec::new(),
                is_by_vpn: false,
            };
            let listed = FileRelay::listed(&route, Connection::Disconnected(None));
            assert_eq!(listed.is_some(), is_listed);
        }
    }

    #[test]
    fn started_upload_follows_the_preferred_server_once_that_is_connected() {
        let mut relays = relays();
        let placement = Placement {
            started: Some(relays[1].key),
            ..Placement::default()
        };
        relays[0].is_preferred = true;
        assert_eq!(order(placement, &relays), [1, 2, 3]);
        relays[0].connection = Connection::Connecting;
        assert_eq!(order(placement, &relays), [2, 3, 1]);
    }

    #[test]
    fn upload_stays_on_its_relay_until_that_is_retired_or_down() {
        let mut relays = relays();
        let placement = Placement {
            started: Some(relays[1].key),
            ..Placement::default()
        };
        relays[1].connection = Connection::Connecting;
        assert_eq!(order(placement, &relays), [2, 1, 3]);
        relays[1].is_retired = true;
        assert_eq!(order(placement, &relays), [1, 3, 2]);
        relays[1].is_retired = false;
        relays[1].connection = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
        assert_eq!(order(placement, &relays), [1, 3, 2]);
    }

    #[test]
    fn relay_of_an_old_member_comes_first_although_it_is_retired() {
        let mut relays = relays();
        relays[2].is_retired = true;
        let placement = Placement {
            shared: Some(relays[2].key),
            ..Placement::default()
        };
        assert_eq!(order(placement, &relays), [3, 1, 2]);
    }

    #[test]
    fn founders_own_relay_comes_after_all_that_are_not_down() {
        let mut relays = relays();
        relays[0].is_own = true;
        assert_eq!(order(Placement::default(), &relays), [2, 3, 1]);
        relays[1].connection = Connection::Disconnected(None);
        assert_eq!(order(Placement::default(), &relays), [3, 2, 1]);
        relays[1].connection = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
        assert_eq!(order(Placement::default(), &relays), [3, 1, 2]);
    }

    #[test]
    fn relay_of_the_only_recipient_comes_before_those_of_other_members() {
        let (mut relays, recipient) = (relays(), Some(SigningPublic::from_bytes([9; 32])));
        relays[2].host = recipient;
        let placement = Placement {
            recipient,
            ..Placement::default()
        };
        assert_eq!(order(placement, &relays), [3, 1, 2]);
    }

    #[test]
    fn own_relay_is_used_only_while_a_member_is_heard_there() {
        let mut relays = relays();
        relays[1].is_own = true;
        assert_eq!(order(Placement::default(), &relays), [1, 3]);
        let placement = Placement {
            is_own_relay_used: true,
            ..Placement::default()
        };
        assert_eq!(order(placement, &relays), [1, 3, 2]);
    }
}
