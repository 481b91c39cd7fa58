//! The address at which the user has made the embedded relay reachable from outside, such as a
//! dynamic DNS name, or a port that was forwarded by hand.

use std::net::Ipv6Addr;

use sealpost_engine::net::authority;
use sealpost_protocol::address::{AddressError, RelayAddress, SCHEME};
use sealpost_protocol::interface::{is_loopback_host, is_public, is_routable};
use sealpost_protocol::key::{NoisePublic, NoiseSecret};

use super::{EmbeddedRelay, access};
use crate::error::{Error, ErrorCode, invalid};
use crate::profile::settings::{RELAY, RELAY_OUTSIDE_ADDRESS};
use crate::view::OutsideState;

impl EmbeddedRelay {
    /// Stores the address, or removes it for `None` or a blank text. Returns it as it is stored.
    ///
    /// # Errors
    ///
    /// `outside-needs-private`, `invalid-request`, or the profile can't be written.
    pub(crate) async fn set_outside_address(
        &self,
        typed: Option<&str>,
    ) -> Result<Option<String>, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        let typed = typed.map(str::trim).filter(|typed| !typed.is_empty());
        let address = typed
            .map(OutsideAddress::parse)
            .transpose()
            .map_err(refusal)?;
        if address.is_some() && !access::is_private(&profile) {
            return Err(ErrorCode::OutsideNeedsPrivate.into());
        }
        let text = address.map(|address| address.to_text());
        RELAY_OUTSIDE_ADDRESS.set(&profile, &text)?;
        self.context.changed();
        Ok(text)
    }

    pub(crate) fn outside_address(&self) -> Result<Option<String>, Error> {
        Ok(RELAY_OUTSIDE_ADDRESS.get(&self.context.opened()?.0))
    }

    /// The running relay's chosen address, or else the one that the router forwards at the moment.
    pub(crate) fn working_outside_address(&self) -> Option<RelayAddress> {
        let key = self.public_key()?;
        let is_mapped = self.view().outside.state == OutsideState::On;
        self.chosen_address(key)
            .or(self.public_address(key).filter(|_| is_mapped))
    }

    /// The outside address for the device info, whose format takes only a public IP address.
    pub(crate) fn outside_ip_address(&self, key: NoisePublic) -> Option<RelayAddress> {
        let chosen = self
            .chosen_address(key)
            .filter(|at| at.ip().is_some_and(is_public));
        chosen.or(self.public_address(key))
    }

    /// The stored address for the relay whose key is `key`. Unless it names ports, it has those that the
    /// router has mapped, or else the relay's own.
    pub(super) fn chosen_address(&self, key: NoisePublic) -> Option<RelayAddress> {
        let chosen = OutsideAddress::parse(&self.context.setting(RELAY_OUTSIDE_ADDRESS)?).ok()?;
        let own = self.context.setting(RELAY)?;
        let mapped = self.public_address(key);
        let mapped = mapped.map(|at| (at.receive_port(), at.push_port()));
        let (receive, push) = chosen
            .ports
            .or(mapped)
            .unwrap_or((own.receive_port, own.push_port));
        RelayAddress::new(key, &chosen.host, receive, push).ok()
    }
}

/// The usual texts for a relay's address would tell the user to copy it from the relay.
fn refusal(error: AddressError) -> Error {
    match error {
        AddressError::ReceivePort | AddressError::PushPort => invalid("outsidePorts"),
        _ => invalid("outsideHost"),
    }
}

#[derive(Debug, PartialEq, Eq)]
struct OutsideAddress {
    host: String,
    /// The receive and push ports as they are seen from outside, if the user has named them.
    ports: Option<(u16, u16)>,
}

impl OutsideAddress {
    /// Reads `HOST`, `HOST:RECEIVE` or `HOST:RECEIVE,PUSH`, also as a URL or a relay's address. The
    /// push port follows the receive port unless it is named.
    fn parse(typed: &str) -> Result<Self, AddressError> {
        let is_relay_address = typed.to_ascii_lowercase().starts_with(SCHEME);
        let (host, ports) = if is_relay_address {
            let address = RelayAddress::parse(typed)?;
            let ports = (address.receive_port(), address.push_port());
            (address.host().to_owned(), Some(ports))
        } else {
            let bare = typed.split_once("://").map_or(typed, |(_, rest)| rest);
            let (host, ports) = split_ports(bare.trim_end_matches('/'));
            (host.to_owned(), ports.map(parse_ports).transpose()?)
        };
        // Any key will do for checking the rest.
        let (receive, push) = ports.unwrap_or((1, 1));
        let checked = RelayAddress::new(
            NoiseSecret::from_bytes([1; _]).public(),
            &host,
            receive,
            push,
        )?;
        if is_loopback_host(checked.host()) || !checked.ip().is_none_or(is_routable) {
            return Err(AddressError::Host);
        }
        let host = checked.host().to_owned();
        Ok(Self { host, ports })
    }

    fn to_text(&self) -> String {
        match self.ports {
            Some((receive, push)) => format!("{},{push}", authority(&self.host, receive)),
            None => self.host.clone(),
        }
    }
}

fn split_ports(text: &str) -> (&str, Option<&str>) {
    let is_ipv6 = text.ends_with(']') || text.parse::<Ipv6Addr>().is_ok();
    match text.rsplit_once(':').filter(|_| !is_ipv6) {
        Some((host, ports)) => (host, Some(ports)),
        None => (text, None),
    }
}

fn parse_ports(text: &str) -> Result<(u16, u16), AddressError> {
    let port = |digits: &str| digits.trim().parse::<u16>().ok();
    let (receive, push) = match text.split_once([',', '-']) {
        Some((receive, push)) => (port(receive), port(push)),
        None => (port(text), port(text).and_then(|port| port.checked_add(1))),
    };
    let receive = receive.ok_or(AddressError::ReceivePort)?;
    let push = push.filter(|push| *push != receive);
    Ok((receive, push.ok_or(AddressError::PushPort)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_as_people_type_them() {
        let whole = format!("trueseal://{}@home.example:1?push=5", "09".repeat(32));
        for (typed, stored) in [
            ("Home.Example.", "home.example"),
            ("https://home.example/", "home.example"),
            ("home.example:17700", "home.example:17700,17701"),
            ("home.example:17700, 17705", "home.example:17700,17705"),
            ("203.0.113.7:7700-7701", "203.0.113.7:7700,7701"),
            ("2001:DB8::7", "2001:db8::7"),
            ("[2001:db8::7]", "2001:db8::7"),
            ("[2001:db8::7]:9", "[2001:db8::7]:9,10"),
            (&whole, "home.example:1,5"),
        ] {
            let address = OutsideAddress::parse(typed).unwrap();
            assert_eq!(address.to_text(), stored);
            assert_eq!(OutsideAddress::parse(stored), Ok(address));
        }
    }

    #[test]
    fn error_names_the_part_that_is_wrong() {
        for (typed, error) in [
            ("localhost", AddressError::Host),
            ("127.0.0.1:7700", AddressError::Host),
            ("my home", AddressError::Host),
            ("home.example/relay", AddressError::Host),
            ("home.example:", AddressError::ReceivePort),
            ("home.example:0", AddressError::ReceivePort),
            ("home.example:70000", AddressError::ReceivePort),
            ("home.example:65535", AddressError::PushPort),
            ("home.example:7,7", AddressError::PushPort),
        ] {
            assert_eq!(OutsideAddress::parse(typed), Err(error), "{typed}");
        }
    }
}
