//! Names the mailbox server of a short code, and the routes that its files may take.

use std::net::IpAddr;

use sealpost_protocol::wormhole::hints::{Endpoint, PUBLIC_MAILBOX};
use sealpost_protocol::wormhole::transit::Role;

use super::meeting::TransitSetup;
use super::transit::{Transit, own_addresses};
use crate::core::discovery::relay_url::{RelayUrl, RelayUrlError};

/// A mailbox server, and the transit relay that belongs to it.
#[derive(Clone, PartialEq, Eq)]
pub struct Server {
    mailbox: RelayUrl,
    transit: Option<Endpoint>,
    /// Where to listen for direct connections, if not on all of this computer's addresses.
    addresses: Option<Vec<IpAddr>>,
}

redacted_debug!(Server);

impl From<RelayUrl> for Server {
    fn from(mailbox: RelayUrl) -> Self {
        Self {
            mailbox,
            transit: None,
            addresses: None,
        }
    }
}

impl Server {
    /// What a user types to choose [`Self::public`].
    pub const PUBLIC_NAME: &str = "public";

    /// The Magic Wormhole project's public servers, which other clients use by default.
    #[must_use]
    pub fn public() -> Self {
        Self::read_typed(PUBLIC_MAILBOX).expect("the public mailbox has a valid URL")
    }

    /// Parses [`Self::PUBLIC_NAME`], a mailbox URL such as `wss://example.org/v1`, or anything that
    /// [`RelayUrl::read_typed`] accepts.
    ///
    /// # Errors
    ///
    /// [`RelayUrlError`] names the part that is wrong.
    pub fn read_typed(text: &str) -> Result<Self, RelayUrlError> {
        let text = text.trim();
        if text.eq_ignore_ascii_case(Self::PUBLIC_NAME) {
            return Ok(Self::public());
        }
        let (scheme, rest) = match text.split_once("://") {
            Some(("ws", rest)) => ("http", rest),
            Some(("wss", rest)) => ("https", rest),
            _ => return RelayUrl::read_typed(text).map(Self::from),
        };
        let rest = rest.trim_end_matches('/');
        let base = rest.strip_suffix("/v1").unwrap_or(rest);
        RelayUrl::parse(&format!("{scheme}://{base}")).map(Self::from)
    }

    /// Uses the transit relay at `[tcp:]HOST:PORT` instead of the mailbox server's own.
    ///
    /// # Errors
    ///
    /// [`RelayUrlError::Host`] if the text has another form.
    pub fn with_transit(self, text: &str) -> Result<Self, RelayUrlError> {
        let transit = Some(Endpoint::parse(text.trim()).ok_or(RelayUrlError::Host)?);
        Ok(Self { transit, ..self })
    }

    /// Offers only these addresses of this computer for direct connections.
    #[must_use]
    pub fn with_addresses(self, addresses: Vec<IpAddr>) -> Self {
        let addresses = Some(addresses);
        Self { addresses, ..self }
    }

    /// Neither offers nor tries a direct connection. The peer's transit relay is still dialled, so
    /// only a proxy hides this computer's address.
    #[must_use]
    pub fn without_direct(self) -> Self {
        self.with_addresses(Vec::new())
    }

    /// The base URL of the mailbox server.
    #[must_use]
    pub const fn mailbox(&self) -> &RelayUrl {
        &self.mailbox
    }

    /// Whether the mailbox server is that of [`Self::public`].
    #[must_use]
    pub fn is_public(&self) -> bool {
        self.mailbox.to_server() == PUBLIC_MAILBOX
    }

    /// Returns the shortest name of the mailbox server that [`Self::read_typed`] accepts.
    #[must_use]
    pub fn to_spoken(&self) -> String {
        match self.mailbox.to_spoken() {
            _ if self.is_public() => Self::PUBLIC_NAME.to_owned(),
            spoken if spoken == Self::PUBLIC_NAME => self.mailbox.authority(),
            spoken => spoken,
        }
    }

    /// Starts to listen for the peer's transit connection.
    pub(crate) fn open_transit(&self, role: Role, setup: &TransitSetup) -> Transit {
        let addresses = self.addresses.clone().unwrap_or_else(own_addresses);
        let relay = self.transit_relay(setup.relay_port);
        Transit::open(role, setup.key.clone(), relay, &addresses)
    }

    fn transit_relay(&self, announced_port: Option<u16>) -> Option<Endpoint> {
        match &self.transit {
            Some(chosen) => Some(chosen.clone()),
            None if self.is_public() => Some(Endpoint::public_relay()),
            None => Endpoint::new(self.mailbox.host(), announced_port?),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_names_give_their_mailbox_and_are_read_back() {
        for (typed, mailbox) in [
            (" Public ", PUBLIC_MAILBOX),
            ("ws://relay.magic-wormhole.io:4000", PUBLIC_MAILBOX),
            ("public:7703", "ws://public:7703/v1"),
            ("example.org", "ws://example.org:7703/v1"),
            ("ws://example.org/v1", "ws://example.org/v1"),
            ("wss://example.org/codes/v1/", "wss://example.org/codes/v1"),
        ] {
            let server = Server::read_typed(typed).unwrap();
            assert_eq!(server.mailbox().to_server(), mailbox);
            assert_eq!(server.is_public(), mailbox == PUBLIC_MAILBOX);
            assert_eq!(Server::read_typed(&server.to_spoken()), Ok(server));
        }
        assert_eq!(Server::read_typed(""), Err(RelayUrlError::Host));
    }

    #[test]
    fn public_transit_relay_comes_only_with_the_public_mailbox() {
        let public = Server::public().transit_relay(Some(9));
        assert_eq!(public, Some(Endpoint::public_relay()));
        let own = Server::read_typed("example.org").unwrap();
        assert_eq!(own.transit_relay(None), None);
        assert_eq!(own.transit_relay(Some(9)), Endpoint::new("example.org", 9));
        let chosen = own.with_transit("tcp:example.net:7").unwrap();
        assert_eq!(
            chosen.transit_relay(Some(9)),
            Endpoint::new("example.net", 7)
        );
    }
}
