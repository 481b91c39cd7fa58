//! Relay addresses, which consist of a public key, a host, a receive port and a push port.
//!
//! This module parses and formats addresses (`docs/wire/address.md`), but never resolves a host.
//! `Debug` output is redacted, so only [`RelayAddress::to_text`] reveals an address.
//!
//! In a valid address, the key isn't a low-order point and neither port is zero. The host is a
//! lower-case DNS name without a trailing dot, or a canonical IP address without brackets. A
//! link-local IPv6 address may have a zone id, as in `fe80::1%eth0`.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use thiserror::Error;

use crate::key::NoisePublic;
use crate::limit::{KEY_BYTES, PUSH_PORT, RECEIVE_PORT};

/// What every address starts with, in either case.
pub const SCHEME: &str = "trueseal://";

/// The longest text that is looked at.
pub const TEXT_BYTES_MAX: usize = 1_024;

const HOST_BYTES_MAX: usize = 253;
const LABEL_BYTES_MAX: usize = 63;
/// The longest name of an interface that an address may have.
const ZONE_BYTES_MAX: usize = 32;

/// What stands in front of an interface, and how that is written in an address (RFC 6874).
const ZONE_SIGN: char = '%';
const ZONE_TEXT: &str = "%25";

const PUSH_PARAMETER: &str = "push=";

/// Where a relay is and which key it has.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RelayAddress {
    public_key: NoisePublic,
    host: String,
    receive_port: u16,
    push_port: u16,
    is_public_only: bool,
}

impl RelayAddress {
    /// Makes an address; an IPv6 host comes with or without brackets.
    ///
    /// # Errors
    ///
    /// Names the part that breaks an invariant.
    pub fn new(
        public_key: NoisePublic,
        host: &str,
        receive_port: u16,
        push_port: u16,
    ) -> Result<Self, AddressError> {
        if public_key.is_low_order() {
            return Err(AddressError::WeakKey);
        }
        let host = any_host(host)?;
        if receive_port == 0 {
            return Err(AddressError::ReceivePort);
        }
        if push_port == 0 {
            return Err(AddressError::PushPort);
        }
        Ok(Self {
            public_key,
            host,
            receive_port,
            push_port,
            is_public_only: false,
        })
    }

    /// Reads an address. White space around it is ignored, nothing else is.
    ///
    /// # Errors
    ///
    /// Names the part that is wrong, without any of the text.
    pub fn parse(text: &str) -> Result<Self, AddressError> {
        let text = text.trim_ascii();
        check_characters(text)?;
        let rest = without_scheme(text)?;
        let (rest, query) = match rest.split_once('?') {
            Some((rest, query)) => (rest, Some(query)),
            None => (rest, None),
        };
        if rest.contains('/') {
            return Err(AddressError::Path);
        }
        let (key, authority) = rest.split_once('@').ok_or(AddressError::KeyMissing)?;
        let (host, receive_port) = split_port(authority)?;
        let receive_port = match receive_port {
            Some(digits) => port(digits).ok_or(AddressError::ReceivePort)?,
            None => RECEIVE_PORT,
        };
        let push_port = query.map_or(Ok(PUSH_PORT), push_port)?;
        Self::new(public_key(key)?, host, receive_port, push_port)
    }

    /// The address as text, with both ports.
    #[must_use]
    pub fn to_text(&self) -> String {
        let key = hex::encode(self.public_key.as_bytes());
        let (open, close) = if self.host.contains(':') {
            ("[", "]")
        } else {
            ("", "")
        };
        let host = self.host.replace(ZONE_SIGN, ZONE_TEXT);
        format!(
            "{SCHEME}{key}@{open}{host}{close}:{}?{PUSH_PARAMETER}{}",
            self.receive_port, self.push_port
        )
    }

    /// The relay's key.
    #[must_use]
    pub fn public_key(&self) -> &NoisePublic {
        &self.public_key
    }

    /// The host; an IPv6 address without brackets, with the interface behind a percent sign
    /// where it names one.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The host where it is an address and no name, without the interface.
    #[must_use]
    pub fn ip(&self) -> Option<IpAddr> {
        let bare = self.host.split_once(ZONE_SIGN);
        bare.map_or(&*self.host, |(bare, _)| bare).parse().ok()
    }

    /// Whether the host names an interface of this computer: no other one can use it.
    #[must_use]
    pub fn has_zone(&self) -> bool {
        self.host.contains(ZONE_SIGN)
    }

    /// The port for Receive Sessions.
    #[must_use]
    pub fn receive_port(&self) -> u16 {
        self.receive_port
    }

    /// The port for Push Sessions.
    #[must_use]
    pub fn push_port(&self) -> u16 {
        self.push_port
    }

    /// Whether the relay that has announced this address serves groups, and not only
    /// [short codes](crate::announcement::AnnouncedPorts::of_code_relay).
    #[must_use]
    pub fn serves_groups(&self) -> bool {
        self.receive_port() != self.push_port()
    }

    /// Marks an address that another device has chosen, so that it is dialled only where it leads
    /// to a public host. The mark counts in comparisons, but isn't part of [`Self::to_text`].
    #[must_use]
    pub const fn public_only(mut self) -> Self {
        self.is_public_only = true;
        self
    }

    /// Whether the address has the mark of [`Self::public_only`].
    #[must_use]
    pub const fn is_public_only(&self) -> bool {
        self.is_public_only
    }
}

redacted_debug!(RelayAddress);

/// Which part of an address is wrong.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum AddressError {
    /// There is no text.
    #[error("the relay address is empty")]
    Empty,
    /// The text is longer than any address.
    #[error("the relay address has {bytes} bytes")]
    TooLong {
        /// The bytes that there are.
        bytes: usize,
    },
    /// White space or another character that no address contains.
    #[error("the relay address contains a character that none contains")]
    Character,
    /// Percent encoding, as some programs add.
    #[error("the relay address contains a percent sign")]
    PercentEncoding,
    /// The text starts with something else.
    #[error("the relay address doesn't start as one")]
    Scheme,
    /// There is no key in front of the host.
    #[error("the relay address has no key")]
    KeyMissing,
    /// The key isn't 64 hex digits.
    #[error("the key in the relay address isn't {} hex digits", KEY_BYTES * 2)]
    Key,
    /// The key gives no security.
    #[error("the key in the relay address is unusable")]
    WeakKey,
    /// The host is missing, or neither a name nor an address.
    #[error("the host in the relay address is wrong")]
    Host,
    /// The receive port isn't a number from 1 to 65535.
    #[error("the receive port in the relay address is wrong")]
    ReceivePort,
    /// The push port isn't a number from 1 to 65535.
    #[error("the push port in the relay address is wrong")]
    PushPort,
    /// There is a path.
    #[error("the relay address has a path")]
    Path,
    /// There is a query other than the push port.
    #[error("the relay address has something appended after its question mark")]
    Query,
    /// There is a fragment.
    #[error("the relay address has something appended after a hash sign")]
    Fragment,
}

fn check_characters(text: &str) -> Result<(), AddressError> {
    if text.is_empty() {
        return Err(AddressError::Empty);
    }
    if text.len() > TEXT_BYTES_MAX {
        return Err(AddressError::TooLong { bytes: text.len() });
    }
    // An interface stands between the brackets of an IPv6 address and nowhere else.
    let mut is_in_brackets = false;
    for c in text.chars() {
        match c {
            '[' => is_in_brackets = true,
            ']' => is_in_brackets = false,
            ZONE_SIGN if is_in_brackets => {}
            ZONE_SIGN => return Err(AddressError::PercentEncoding),
            '#' => return Err(AddressError::Fragment),
            c if !c.is_ascii_graphic() => return Err(AddressError::Character),
            _ => {}
        }
    }
    Ok(())
}

fn without_scheme(text: &str) -> Result<&str, AddressError> {
    let (scheme, rest) = text
        .split_at_checked(SCHEME.len())
        .ok_or(AddressError::Scheme)?;
    if scheme.eq_ignore_ascii_case(SCHEME) {
        Ok(rest)
    } else {
        Err(AddressError::Scheme)
    }
}

fn public_key(digits: &str) -> Result<NoisePublic, AddressError> {
    let mut key = [0; KEY_BYTES];
    hex::decode_to_slice(digits, &mut key).map_err(|_| AddressError::Key)?;
    Ok(NoisePublic::from_bytes(key))
}

/// Splits a port from a host; an IPv6 address keeps its brackets.
pub(crate) fn split_port(authority: &str) -> Result<(&str, Option<&str>), AddressError> {
    let end = if authority.starts_with('[') {
        authority
            .find(']')
            .ok_or(AddressError::Host)?
            .saturating_add(1)
    } else if authority.parse::<Ipv6Addr>().is_ok() {
        // Without brackets its last part could as well be a port.
        return Err(AddressError::Host);
    } else {
        authority.find(':').unwrap_or(authority.len())
    };
    let (host, rest) = authority.split_at_checked(end).ok_or(AddressError::Host)?;
    if rest.is_empty() {
        return Ok((host, None));
    }
    rest.strip_prefix(':')
        .map(|digits| (host, Some(digits)))
        .ok_or(AddressError::Host)
}

/// A port in plain decimal: no sign, no leading zero, not zero.
pub(crate) fn port(digits: &str) -> Option<u16> {
    let is_plain = digits.bytes().all(|byte| byte.is_ascii_digit()) && !digits.starts_with('0');
    if is_plain { digits.parse().ok() } else { None }
}

fn push_port(query: &str) -> Result<u16, AddressError> {
    let digits = query
        .strip_prefix(PUSH_PARAMETER)
        .ok_or(AddressError::Query)?;
    if digits.contains(['&', '=', '?', ';']) {
        return Err(AddressError::Query);
    }
    port(digits).ok_or(AddressError::PushPort)
}

/// A DNS name or an IP address, in its canonical form without brackets.
pub(crate) fn any_host(host: &str) -> Result<String, AddressError> {
    let bare = host
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    match bare {
        Some(bare) => ipv6_host(bare),
        None if host.contains(':') => ipv6_host(host),
        None => named_host(host),
    }
}

/// An IPv6 address; one that only maps an IPv4 address is that.
fn ipv6_host(host: &str) -> Result<String, AddressError> {
    let (bare, zone) = match host.split_once(ZONE_SIGN) {
        Some((bare, zone)) => (bare, Some(zone)),
        None => (host, None),
    };
    let address: Ipv6Addr = bare.parse().map_err(|_| AddressError::Host)?;
    let Some(zone) = zone else {
        let mapped = address.to_ipv4_mapped();
        return Ok(mapped.map_or_else(|| address.to_string(), |mapped| mapped.to_string()));
    };
    // The sign may have been written as in an address on a page, or as people write it.
    let zone = match zone.strip_prefix("25") {
        Some(zone) if !zone.is_empty() => zone,
        _ => zone,
    };
    let is_name = (1..=ZONE_BYTES_MAX).contains(&zone.len())
        && zone
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte));
    if !is_name || !address.is_unicast_link_local() {
        return Err(AddressError::Host);
    }
    Ok(format!("{address}{ZONE_SIGN}{zone}"))
}

/// A DNS name or an IPv4 address.
pub(crate) fn named_host(host: &str) -> Result<String, AddressError> {
    // A name that ends in a dot is the same one, said more exactly. Numbers end in none.
    let host = match host.strip_suffix('.') {
        Some(name) if !name.ends_with(|c: char| c.is_ascii_digit()) => name,
        _ => host,
    };
    let is_name = host.len() <= HOST_BYTES_MAX && host.split('.').all(is_label);
    let ends_in_number = host
        .rsplit('.')
        .next()
        .is_some_and(|last| last.bytes().all(|byte| byte.is_ascii_digit()));
    if !is_name || (ends_in_number && host.parse::<Ipv4Addr>().is_err()) {
        return Err(AddressError::Host);
    }
    Ok(host.to_ascii_lowercase())
}

/// One part of a DNS name. Underscores don't belong in host names, but computers have them.
fn is_label(label: &str) -> bool {
    (1..=LABEL_BYTES_MAX).contains(&label.len())
        && label
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_')
        && !label.starts_with('-')
        && !label.ends_with('-')
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vectors;

    fn with(rest: &str) -> String {
        format!("trueseal://{}{rest}", vectors::text("/keys/relay_public"))
    }

    fn parse(rest: &str) -> Result<RelayAddress, AddressError> {
        RelayAddress::parse(&with(rest))
    }

    #[test]
    fn ports_are_optional_when_read_and_written_always() {
        for (text, host, receive, push) in [
            ("@relay.example", "relay.example", 7_700, 7_701),
            ("@relay.example:1", "relay.example", 1, 7_701),
            ("@relay.example?push=65535", "relay.example", 7_700, 65_535),
            ("@192.168.1.7:7700?push=7701", "192.168.1.7", 7_700, 7_701),
            ("@[2001:db8:0::1]:80?push=81", "2001:db8::1", 80, 81),
            ("@localhost", "localhost", 7_700, 7_701),
            ("@Annas_PC.local", "annas_pc.local", 7_700, 7_701),
            ("@Relay.EXAMPLE.:1", "relay.example", 1, 7_701),
            ("@[fe80::1%25eth0]", "fe80::1%eth0", 7_700, 7_701),
            ("@[FE80::1%Wlan-0.5]", "fe80::1%Wlan-0.5", 7_700, 7_701),
            ("@[fe80::1%3]:1", "fe80::1%3", 1, 7_701),
            ("@[fe80::1%25]:1", "fe80::1%25", 1, 7_701),
            ("@[::ffff:192.0.2.1]", "192.0.2.1", 7_700, 7_701),
        ] {
            let address = parse(text).unwrap();
            assert_eq!(
                address.public_key().as_bytes().as_slice(),
                vectors::bytes("/keys/relay_public")
            );
            let read = (address.host(), address.receive_port(), address.push_port());
            assert_eq!(read, (host, receive, push), "{text}");
            assert_eq!(RelayAddress::parse(&address.to_text()), Ok(address.clone()));
            assert_eq!(
                RelayAddress::new(*address.public_key(), host, receive, push),
                Ok(address)
            );
        }
        assert_eq!(
            parse("@[::1]").unwrap().to_text(),
            with("@[::1]:7700?push=7701")
        );
    }

    #[test]
    fn the_vector_is_met() {
        let address = parse("@relay.example").unwrap();
        assert_eq!(address.to_text(), vectors::text("/address/text"));
    }

    #[test]
    fn case_and_surrounding_space_do_not_matter() {
        let text = with("@relay.example");
        let upper = text.to_ascii_uppercase();
        assert_eq!(
            RelayAddress::parse(&format!("\t {upper}\r\n")),
            RelayAddress::parse(&text)
        );
    }

    #[test]
    fn each_wrong_part_is_named() {
        use AddressError as Error;
        for (rest, error) in [
            ("", Error::KeyMissing),
            ("@", Error::Host),
            ("@:7700", Error::Host),
            ("@-relay", Error::Host),
            ("@relay-.example", Error::Host),
            ("@relay..example", Error::Host),
            ("@relay.example..", Error::Host),
            ("@.", Error::Host),
            ("@192.168.1.7.", Error::Host),
            ("@[fe80::1%]", Error::Host),
            ("@[fe80::1%25]7700", Error::Host),
            ("@[fe80::1%a/b]", Error::Path),
            ("@[fe80::1%a b]", Error::Character),
            ("@[fe80::1%a%b]", Error::Host),
            ("@[2001:db8::1%eth0]", Error::Host),
            ("@[2001:db8::1", Error::Host),
            ("@2001:db8::1:7001", Error::Host),
            ("@fe80::1%eth0", Error::PercentEncoding),
            ("@1.2.3", Error::Host),
            ("@1.2.3.256", Error::Host),
            ("@01.2.3.4", Error::Host),
            ("@[::1", Error::Host),
            ("@::1", Error::Host),
            ("@[::1]7700", Error::Host),
            ("@[relay.example]", Error::Host),
            ("@user@relay.example", Error::Host),
            ("@relay.example:", Error::ReceivePort),
            ("@relay.example:0", Error::ReceivePort),
            ("@relay.example:07700", Error::ReceivePort),
            ("@relay.example:+7700", Error::ReceivePort),
            ("@relay.example:65536", Error::ReceivePort),
            ("@relay.example:7700:7701", Error::ReceivePort),
            ("@relay.example?push=", Error::PushPort),
            ("@relay.example?push=0", Error::PushPort),
            ("@relay.example?push=x", Error::PushPort),
            ("@relay.example?", Error::Query),
            ("@relay.example?fbid=1", Error::Query),
            ("@relay.example?PUSH=7701", Error::Query),
            ("@relay.example?push=7701&utm_source=x", Error::Query),
            ("@relay.example?push=7701&push=7701", Error::Query),
            ("@relay.example?push=7701?fbid=1", Error::Query),
            ("@relay.example/", Error::Path),
            ("@relay.example/path", Error::Path),
            ("@relay.example#top", Error::Fragment),
            ("@relay.example%3Fpush=7701", Error::PercentEncoding),
            ("@relay example", Error::Character),
            ("@rélay.example", Error::Character),
        ] {
            assert_eq!(parse(rest), Err(error), "{rest}");
        }
    }

    #[test]
    fn each_wrong_whole_is_named() {
        use AddressError as Error;
        let parse = RelayAddress::parse;
        assert_eq!(parse(" "), Err(Error::Empty));
        assert_eq!(parse("http://relay.example"), Err(Error::Scheme));
        assert_eq!(parse("trueseal:/"), Err(Error::Scheme));
        assert_eq!(parse("trueseal://00ff@relay.example"), Err(Error::Key));
        assert_eq!(
            parse(&format!("trueseal://{}@h", "0x".repeat(32))),
            Err(Error::Key)
        );
        assert_eq!(
            parse(&format!("trueseal://{}@h", "00".repeat(32))),
            Err(Error::WeakKey)
        );
        let long = with(&format!("@{}", "a".repeat(TEXT_BYTES_MAX)));
        assert_eq!(parse(&long), Err(Error::TooLong { bytes: long.len() }));
        assert_eq!(
            parse(&with(&format!("@{}", "a".repeat(64)))),
            Err(Error::Host)
        );
        assert_eq!(
            parse(&with(&format!("@{}", "a.".repeat(127) + "a"))),
            Err(Error::Host)
        );
    }

    #[test]
    fn a_typed_address_is_checked_too() {
        let key = NoisePublic::from_bytes(vectors::array("/keys/relay_public"));
        let new = RelayAddress::new;
        assert_eq!(new(key, "[::1]", 1, 1).unwrap().host(), "::1");
        assert_eq!(new(key, "h", 0, 1), Err(AddressError::ReceivePort));
        assert_eq!(new(key, "h", 1, 0), Err(AddressError::PushPort));
        assert_eq!(
            new(key, "fe80::1%eth0", 1, 1).unwrap().host(),
            "fe80::1%eth0"
        );
        for host in ["", "a b", "h:1", "h/", "h?", "h#", "h@h", "[h]", "ä"] {
            assert_eq!(new(key, host, 1, 1), Err(AddressError::Host), "{host}");
        }
        let weak = NoisePublic::from_bytes([0; 32]);
        assert_eq!(new(weak, "h", 1, 1), Err(AddressError::WeakKey));
    }

    #[test]
    fn an_address_is_told_from_a_name_and_from_one_of_an_interface() {
        let key = NoisePublic::from_bytes(vectors::array("/keys/relay_public"));
        for (host, ip, has_zone) in [
            ("relay.example", None, false),
            ("192.168.1.7", Some("192.168.1.7"), false),
            ("[fe80::1]", Some("fe80::1"), false),
            ("fe80::1%eth0", Some("fe80::1"), true),
        ] {
            let address = RelayAddress::new(key, host, 1, 1).unwrap();
            let ip = ip.map(|ip| ip.parse().unwrap());
            assert_eq!((address.ip(), address.has_zone()), (ip, has_zone), "{host}");
        }
    }

    #[test]
    fn an_address_is_not_printed() {
        assert_eq!(format!("{:?}", parse("@relay.example")), "Ok(RelayAddress)");
    }
}
