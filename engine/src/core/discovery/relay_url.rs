//! The URL of a relay's web port.
//!
//! A URL consists of `http://` or `https://`, a host, an optional port, and an optional path prefix
//! that a reverse proxy strips. Anything else is rejected with an error that names the faulty part.

use std::net::Ipv6Addr;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::limit::WEB_PORT;
use url::{Host, ParseError, Position, Url};

/// The maximum length of a URL, which has to fit into a QR code.
const TEXT_BYTES_MAX: usize = 512;

/// The validated base URL of a relay's web port.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RelayUrl {
    is_tls: bool,
    host: String,
    port: u16,
    /// Either empty, or a path with a leading slash and no trailing one.
    path: String,
    is_public_only: bool,
}

/// Why a text isn't a valid [`RelayUrl`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RelayUrlError {
    /// The URL is longer than 512 bytes.
    #[error("the address is too long")]
    TooLong,
    /// It begins with neither `http://` nor `https://`.
    #[error("the address begins with neither http:// nor https://")]
    Scheme,
    /// The host is missing or invalid.
    #[error("the host of the address can't be one")]
    Host,
    /// The port isn't a number from 1 to 65535.
    #[error("the port of the address is no port")]
    Port,
    /// The path contains an invalid character, or the URL has a query or a fragment.
    #[error("the path of the address can't be used")]
    Path,
}

impl RelayUrlError {
    /// The stable name of the error.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::TooLong => "tooLong",
            Self::Scheme => "scheme",
            Self::Host => "host",
            Self::Port => "port",
            Self::Path => "path",
        }
    }
}

impl RelayUrl {
    /// Parses a full URL, ignoring surrounding whitespace.
    ///
    /// # Errors
    ///
    /// [`RelayUrlError`] names the part that is wrong.
    pub fn parse(text: &str) -> Result<Self, RelayUrlError> {
        let (scheme, rest) = text.trim().split_once("://").ok_or(RelayUrlError::Scheme)?;
        match scheme.to_ascii_lowercase().as_str() {
            "http" => Self::split(false, rest, 80),
            "https" => Self::split(true, rest, 443),
            _ => Err(RelayUrlError::Scheme),
        }
    }

    /// Reads `HOST[:PORT][/PATH]`.
    fn split(is_tls: bool, text: &str, default_port: u16) -> Result<Self, RelayUrlError> {
        // Under `http`, the parser would drop a port of 80, and turn `192.168.1` into `192.168.0.1`.
        let url = Url::parse(&format!("relay://{text}")).map_err(|error| match error {
            ParseError::InvalidPort => RelayUrlError::Port,
            _ => RelayUrlError::Host,
        })?;
        let host = match url.host() {
            _ if url.authority().contains('@') => return Err(RelayUrlError::Host),
            Some(Host::Ipv6(address)) => address.to_string(),
            Some(Host::Domain(name)) if name.len() <= 253 && is_plain(name, b"-._") => {
                name.to_ascii_lowercase()
            }
            _ => return Err(RelayUrlError::Host),
        };
        if url.port() == Some(0) || text.ends_with(':') {
            return Err(RelayUrlError::Port);
        }
        // The parser would escape a space, and drop a line break.
        let has_blank = text.contains(char::is_whitespace);
        if has_blank || !is_plain(&url[Position::BeforePath..], b"/-._~%") {
            return Err(RelayUrlError::Path);
        }
        let url = Self {
            is_tls,
            host,
            port: url.port().unwrap_or(default_port),
            path: url.path().trim_end_matches('/').to_owned(),
            is_public_only: false,
        };
        (url.to_text().len() <= TEXT_BYTES_MAX)
            .then_some(url)
            .ok_or(RelayUrlError::TooLong)
    }

    /// Parses user input: a URL, `host:port`, a bare host or a [`RelayAddress`]. The last two imply
    /// the default web port. A final full stop is ignored, because addresses are shown in sentences.
    ///
    /// # Errors
    ///
    /// [`RelayUrlError`] names the part that is wrong.
    pub fn read_typed(text: &str) -> Result<Self, RelayUrlError> {
        let text = text.trim();
        let text = text.strip_suffix('.').unwrap_or(text);
        if let Ok(relay) = RelayAddress::parse(text) {
            return Self::of_relay(&relay);
        }
        if text.contains("://") {
            return Self::parse(text);
        }
        match text.parse::<Ipv6Addr>() {
            Ok(address) => Self::split(false, &format!("[{address}]"), WEB_PORT),
            Err(_) => Self::split(false, text, WEB_PORT),
        }
    }

    /// Returns the `http` URL of the default web port on the relay's host.
    ///
    /// # Errors
    ///
    /// The host of the relay can't be part of a URL.
    pub fn of_relay(relay: &RelayAddress) -> Result<Self, RelayUrlError> {
        Ok(Self {
            is_public_only: relay.is_public_only(),
            ..Self::read_typed(relay.host()).map_err(|_| RelayUrlError::Host)?
        })
    }

    /// Whether the URL was derived from a [`RelayAddress::public_only`] address.
    pub(crate) const fn is_public_only(&self) -> bool {
        self.is_public_only
    }

    /// Where a relay behind a reverse proxy has its web port: `https://HOST`.
    ///
    /// # Errors
    ///
    /// The host of the relay can't be part of a URL.
    pub(crate) fn https_of_relay(relay: &RelayAddress) -> Result<Self, RelayUrlError> {
        Ok(Self {
            is_tls: true,
            port: 443,
            ..Self::of_relay(relay)?
        })
    }

    /// Returns the shortest form that [`Self::read_typed`] accepts, for a user to read aloud.
    #[must_use]
    pub fn to_spoken(&self) -> String {
        let is_usual = !self.is_tls && self.port == WEB_PORT && self.path.is_empty();
        match (is_usual, self.is_tls || self.port == 80) {
            (true, _) => self.host.clone(),
            (false, true) => self.to_text(),
            (false, false) => format!("{}{}", self.authority(), self.path),
        }
    }

    /// Returns the WebSocket URL of the relay's mailbox server, for Magic Wormhole clients.
    #[must_use]
    pub fn to_server(&self) -> String {
        let scheme = if self.is_tls { "wss" } else { "ws" };
        format!("{scheme}://{}{}/v1", self.authority(), self.path)
    }

    /// Whether the connection is encrypted by TLS.
    #[must_use]
    pub const fn is_tls(&self) -> bool {
        self.is_tls
    }

    /// The host name or IP address. An IPv6 address has no brackets.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The port.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The path prefix that precedes `/v1` in requests. It may be empty.
    #[must_use]
    pub fn path(&self) -> &str {
        &self.path
    }

    /// Formats the host and port for a `Host` header, omitting the scheme's default port.
    #[must_use]
    pub fn authority(&self) -> String {
        let host = if self.host.contains(':') {
            format!("[{}]", self.host)
        } else {
            self.host.clone()
        };
        if self.port == if self.is_tls { 443 } else { 80 } {
            host
        } else {
            format!("{host}:{}", self.port)
        }
    }

    /// Formats the full URL, in a form that [`Self::parse`] accepts.
    #[must_use]
    pub fn to_text(&self) -> String {
        let scheme = if self.is_tls { "https" } else { "http" };
        format!("{scheme}://{}{}", self.authority(), self.path)
    }
}

redacted_debug!(RelayUrl);

/// Whether `text` has only ASCII letters, digits and `signs`.
fn is_plain(text: &str, signs: &[u8]) -> bool {
    text.bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || signs.contains(&byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_read_back_as_it_is_written() {
        for (text, written) in [
            ("http://192.0.2.1:7703", "http://192.0.2.1:7703"),
            ("HTTP://Relay.Example/", "http://relay.example"),
            ("https://relay.example:443", "https://relay.example"),
            (
                "https://relay.example:7703/mail/",
                "https://relay.example:7703/mail",
            ),
            (" http://[2001:db8::1]:7703 ", "http://[2001:db8::1]:7703"),
            ("http://box.local:80", "http://box.local"),
            ("http://my_box.:1/a%20b", "http://my_box.:1/a%20b"),
            ("http://192.168.1", "http://192.168.1"),
            ("http://node.7", "http://node.7"),
            ("http://[::ffff:192.0.2.1]", "http://[::ffff:192.0.2.1]"),
        ] {
            let url = RelayUrl::parse(text).unwrap();
            assert_eq!(url.to_text(), written);
            assert_eq!(RelayUrl::parse(written).unwrap(), url);
        }
    }

    #[test]
    fn a_wrong_address_is_refused_with_its_part_named() {
        use RelayUrlError as E;
        for (text, error) in [
            ("relay.example:7703", E::Scheme),
            ("ftp://relay.example", E::Scheme),
            ("http://", E::Host),
            ("http://user@relay.example", E::Host),
            ("http://:secret@relay.example", E::Host),
            ("http:///relay.example", E::Host),
            ("http://relay.example\\@other.example", E::Host),
            ("http://relay%2eexample", E::Host),
            ("http://[::1", E::Host),
            ("http://[relay]", E::Host),
            ("http://relay example", E::Host),
            ("http://relay:", E::Port),
            ("http://relay:0", E::Port),
            ("http://relay:+1", E::Port),
            ("http://relay:65536", E::Port),
            ("http://[::1]7", E::Host),
            ("http://relay/p?x=1", E::Path),
            ("http://relay#x", E::Path),
            ("http://relay/a b", E::Path),
        ] {
            assert_eq!(RelayUrl::parse(text).unwrap_err(), error, "{text}");
        }
        let long = format!("http://relay/{}", "x".repeat(TEXT_BYTES_MAX));
        assert_eq!(RelayUrl::parse(&long).unwrap_err(), E::TooLong);
    }

    #[test]
    fn typed_input_parses_and_round_trips_through_the_shortest_form() {
        let key = "38ab664bd86f77d7e66bdd9ae0792913a94fd8b33a1260027e4b46c1f4884c67";
        for (typed, url, spoken) in [
            ("192.0.2.7", "http://192.0.2.7:7703", "192.0.2.7"),
            (" Box.local ", "http://box.local:7703", "box.local"),
            ("box.local/", "http://box.local:7703", "box.local"),
            (
                "192.0.2.7:24817",
                "http://192.0.2.7:24817",
                "192.0.2.7:24817",
            ),
            ("2001:db8::1", "http://[2001:db8::1]:7703", "2001:db8::1"),
            ("[2001:db8::1]", "http://[2001:db8::1]:7703", "2001:db8::1"),
            (
                "[2001:db8::1]:80",
                "http://[2001:db8::1]",
                "http://[2001:db8::1]",
            ),
            (
                "https://relay.example",
                "https://relay.example",
                "https://relay.example",
            ),
            (
                "http://relay.example",
                "http://relay.example",
                "http://relay.example",
            ),
            (
                "relay.example/mail",
                "http://relay.example:7703/mail",
                "relay.example:7703/mail",
            ),
            (
                &format!("trueseal://{key}@192.0.2.7:7700?push=7701"),
                "http://192.0.2.7:7703",
                "192.0.2.7",
            ),
        ] {
            let read = RelayUrl::read_typed(typed).unwrap();
            assert_eq!(
                (read.to_text().as_str(), read.to_spoken().as_str()),
                (url, spoken)
            );
            assert_eq!(RelayUrl::read_typed(spoken).unwrap(), read, "{typed}");
            assert_eq!(RelayUrl::read_typed(&format!("{spoken}.")), Ok(read));
        }
        for (typed, error) in [
            ("", RelayUrlError::Host),
            ("my relay", RelayUrlError::Host),
            ("relay:port", RelayUrlError::Port),
            ("ftp://relay", RelayUrlError::Scheme),
            ("7 velvet cottage abbey", RelayUrlError::Host),
        ] {
            assert_eq!(RelayUrl::read_typed(typed).unwrap_err(), error, "{typed}");
        }
    }
}
