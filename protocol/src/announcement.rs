//! The DNS-SD service (RFC 6763) with which a relay advertises itself on the local network.
//!
//! This module defines the service name and the TXT record. The caller supplies the receive port
//! from the SRV record, and the addresses from the A and AAAA records. Anyone on the network can
//! forge an announcement, so the caller must verify the relay's key with a handshake.
//!
//! A valid announcement has non-zero ports, a sanitised name and a key that isn't of low order.

use thiserror::Error;

use crate::key::NoisePublic;
use crate::limit::{ANNOUNCEMENT_BYTES_MAX, KEY_BYTES};
use crate::{address, name};

/// The name of the service.
pub const SERVICE: &str = "_trueseal._tcp";

/// What the version in a TXT record has to be.
pub const VERSION: &str = "1";

/// The longest string of a TXT record.
const STRING_BYTES_MAX: usize = 255;

const VERSION_KEY: &str = "txtvers";
const KEY_KEY: &str = "key";
const PUSH_KEY: &str = "push";
const WEB_KEY: &str = "web";
const NAME_KEY: &str = "name";

/// What one relay announces.
#[derive(Clone, PartialEq, Eq)]
pub struct Announcement {
    public_key: NoisePublic,
    receive_port: u16,
    push_port: u16,
    web_port: Option<u16>,
    name: Option<String>,
}

impl AnnouncedPorts {
    /// The ports of a relay that serves only short codes. It names its web port as its receive port
    /// and its push port too, which no other relay can.
    #[must_use]
    pub const fn of_code_relay(web_port: u16) -> Self {
        Self {
            receive: web_port,
            push: web_port,
            web: Some(web_port),
        }
    }
}

impl Announcement {
    /// Makes an announcement; the name is cleaned, and left out where nothing visible remains.
    ///
    /// # Errors
    ///
    /// Names the part that breaks an invariant.
    pub fn new(
        public_key: NoisePublic,
        ports: AnnouncedPorts,
        name: Option<&str>,
    ) -> Result<Self, AnnouncementError> {
        if public_key.is_low_order() {
            return Err(AnnouncementError::Key);
        }
        let AnnouncedPorts { receive, push, web } = ports;
        if receive == 0 {
            return Err(AnnouncementError::ReceivePort);
        }
        if push == 0 {
            return Err(AnnouncementError::PushPort);
        }
        if web == Some(0) {
            return Err(AnnouncementError::WebPort);
        }
        Ok(Self {
            public_key,
            receive_port: receive,
            push_port: push,
            web_port: web,
            name: name.and_then(name::clean),
        })
    }

    /// Reads a TXT record, beside the port of the SRV record.
    ///
    /// # Errors
    ///
    /// Names the part that is wrong, without any of it.
    pub fn parse(receive_port: u16, txt: &[u8]) -> Result<Self, AnnouncementError> {
        if txt.len() > ANNOUNCEMENT_BYTES_MAX {
            return Err(AnnouncementError::TooLong { bytes: txt.len() });
        }
        let mut pairs = Vec::new();
        let mut rest = txt;
        while let Some((&length, behind)) = rest.split_first() {
            let (string, behind) = behind
                .split_at_checked(usize::from(length))
                .ok_or(AnnouncementError::CutOff)?;
            rest = behind;
            let at = string.iter().position(|byte| *byte == b'=');
            let (key, value) = match at.and_then(|at| string.split_at_checked(at)) {
                Some((key, value)) => (key, value.get(1..)),
                None => (string, None),
            };
            // A key that isn't text is none of ours.
            if let Ok(key) = core::str::from_utf8(key) {
                pairs.push((key, value));
            }
        }
        Self::from_properties(receive_port, pairs)
    }

    /// Reads a TXT record that was taken apart already: keys and values in their order.
    /// Of a key that is there twice the first one counts; keys that nobody knows are passed
    /// over (RFC 6763, section 6.4). Of what is too long as a whole the rest isn't looked at.
    ///
    /// # Errors
    ///
    /// As [`Self::parse`].
    pub fn from_properties<'a>(
        receive_port: u16,
        properties: impl IntoIterator<Item = (&'a str, Option<&'a [u8]>)>,
    ) -> Result<Self, AnnouncementError> {
        let mut found = [None; 5];
        let mut bytes: usize = 0;
        for (key, value) in properties {
            // With the length before the string, and the sign between key and value.
            let value_bytes = value.map_or(0, |value| value.len().saturating_add(1));
            bytes = bytes
                .saturating_add(1)
                .saturating_add(key.len())
                .saturating_add(value_bytes);
            if bytes > ANNOUNCEMENT_BYTES_MAX {
                return Err(AnnouncementError::TooLong { bytes });
            }
            let names = [VERSION_KEY, KEY_KEY, PUSH_KEY, WEB_KEY, NAME_KEY];
            let place = names.iter().position(|name| key.eq_ignore_ascii_case(name));
            if let Some(slot) = place.and_then(|place| found.get_mut(place))
                && slot.is_none()
            {
                *slot = Some(value.unwrap_or_default());
            }
        }
        let [version, key, push, web, name] = found;
        if version.ok_or(AnnouncementError::Version)? != VERSION.as_bytes() {
            return Err(AnnouncementError::Version);
        }
        let mut public_key = [0; KEY_BYTES];
        hex::decode_to_slice(key.unwrap_or_default(), &mut public_key)
            .map_err(|_| AnnouncementError::Key)?;
        let push = push.and_then(port).ok_or(AnnouncementError::PushPort)?;
        let web = web.map(|digits| port(digits).ok_or(AnnouncementError::WebPort));
        let ports = AnnouncedPorts {
            receive: receive_port,
            push,
            web: web.transpose()?,
        };
        // A name that isn't text is as good as none.
        let name = name.and_then(|name| core::str::from_utf8(name).ok());
        Self::new(NoisePublic::from_bytes(public_key), ports, name)
    }

    /// The keys and values of the TXT record, in their order.
    #[must_use]
    pub fn properties(&self) -> Vec<(&'static str, String)> {
        let mut properties = vec![
            (VERSION_KEY, VERSION.to_owned()),
            (KEY_KEY, hex::encode(self.public_key.as_bytes())),
            (PUSH_KEY, self.push_port.to_string()),
        ];
        properties.extend(self.web_port.map(|port| (WEB_KEY, port.to_string())));
        properties.extend(self.name.clone().map(|name| (NAME_KEY, name)));
        properties
    }

    /// The bytes of the TXT record.
    #[must_use]
    pub fn to_txt(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (key, value) in self.properties() {
            let string = format!("{key}={value}");
            // No value of ours comes near the limit of a string.
            let length = u8::try_from(string.len().min(STRING_BYTES_MAX)).unwrap_or(u8::MAX);
            bytes.push(length);
            bytes.extend(string.bytes().take(usize::from(length)));
        }
        bytes
    }

    /// The name of the service's instance, which has to be the relay's own: the beginning of
    /// its key. Says no more than the record does.
    #[must_use]
    pub fn instance(&self) -> String {
        instance(&self.public_key)
    }

    /// The relay's key, as it says.
    #[must_use]
    pub const fn public_key(&self) -> &NoisePublic {
        &self.public_key
    }

    /// The port for Receive Sessions.
    #[must_use]
    pub const fn receive_port(&self) -> u16 {
        self.receive_port
    }

    /// The port for Push Sessions.
    #[must_use]
    pub const fn push_port(&self) -> u16 {
        self.push_port
    }

    /// The port of the web door without TLS, where it is open.
    #[must_use]
    pub const fn web_port(&self) -> Option<u16> {
        self.web_port
    }

    /// What the relay calls itself. Proves nothing.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        self.name.as_deref()
    }
}

redacted_debug!(Announcement);

/// The ports that are announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnnouncedPorts {
    /// For Receive Sessions; goes into the SRV record.
    pub receive: u16,
    /// For Push Sessions.
    pub push: u16,
    /// Of the web door, where it is open and speaks plain HTTP: a certificate is for a name,
    /// and an announcement has only addresses.
    pub web: Option<u16>,
}

/// Which part of an announcement is wrong.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum AnnouncementError {
    /// The record is longer than any of a relay.
    #[error("the announcement has {bytes} bytes")]
    TooLong {
        /// The bytes that there are.
        bytes: usize,
    },
    /// A string of the record is shorter than it says.
    #[error("the announcement is cut off")]
    CutOff,
    /// The version is missing or another one.
    #[error("the announcement is of another version")]
    Version,
    /// The key isn't 64 hex digits, or gives no security.
    #[error("the key in the announcement can't be used")]
    Key,
    /// The receive port is zero.
    #[error("the receive port in the announcement is wrong")]
    ReceivePort,
    /// The push port isn't a number from 1 to 65535.
    #[error("the push port in the announcement is wrong")]
    PushPort,
    /// The web port isn't a number from 1 to 65535.
    #[error("the web port in the announcement is wrong")]
    WebPort,
}

/// A port in plain decimal: no sign, no leading zero, not zero.
fn port(digits: &[u8]) -> Option<u16> {
    address::port(core::str::from_utf8(digits).ok()?)
}

/// The host name under which the relay with `key` is announced.
#[must_use]
pub fn host_name(key: &NoisePublic) -> String {
    format!("{}.local", instance(key))
}

fn instance(key: &NoisePublic) -> String {
    let mut digits = hex::encode(key.as_bytes());
    digits.truncate(16);
    digits
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::vectors;

    const PORTS: AnnouncedPorts = AnnouncedPorts {
        receive: 7_700,
        push: 7_701,
        web: Some(7_703),
    };

    fn key() -> NoisePublic {
        NoisePublic::from_bytes(vectors::array("/keys/relay_public"))
    }

    fn hex_key() -> String {
        vectors::text("/keys/relay_public")
    }

    fn txt(strings: &[&str]) -> Vec<u8> {
        let mut bytes = Vec::new();
        for string in strings {
            bytes.push(u8::try_from(string.len()).unwrap());
            bytes.extend(string.as_bytes());
        }
        bytes
    }

    #[test]
    fn the_record_has_these_bytes() {
        let announcement = Announcement::new(key(), PORTS, Some("Anna’s\u{202e} computer"));
        let announcement = announcement.unwrap();
        let golden = [
            &b"\x09txtvers=1\x44key="[..],
            hex_key().as_bytes(),
            &b"\x09push=7701\x08web=7703\x16name=Anna\xe2\x80\x99s computer"[..],
        ]
        .concat();
        assert_eq!(announcement.to_txt(), golden);
        assert_eq!(
            Announcement::parse(7_700, &golden),
            Ok(announcement.clone())
        );
        assert_eq!(announcement.instance(), hex_key().split_at(16).0);
        let properties = announcement.properties();
        let pairs = properties
            .iter()
            .map(|(key, value)| (*key, Some(value.as_bytes())));
        assert_eq!(
            Announcement::from_properties(7_700, pairs),
            Ok(announcement)
        );
        let bare = AnnouncedPorts { web: None, ..PORTS };
        let bare = Announcement::new(key(), bare, Some("\u{200b}")).unwrap();
        assert_eq!((bare.web_port(), bare.name()), (None, None));
        assert_eq!(Announcement::parse(7_700, &bare.to_txt()), Ok(bare));
    }

    #[test]
    fn keys_have_no_case_and_the_first_of_two_counts() {
        let digits = format!("KEY={}", hex_key().to_uppercase());
        let record = txt(&[
            "TXTVERS=1",
            &digits,
            "push=1",
            "push=2",
            "later=thing",
            "flag",
            "web=3",
        ]);
        let read = Announcement::parse(9, &record).unwrap();
        assert_eq!(
            (read.receive_port(), read.push_port(), read.web_port()),
            (9, 1, Some(3))
        );
        assert_eq!(*read.public_key(), key());
    }

    #[test]
    fn each_wrong_part_is_named() {
        use AnnouncementError as Error;
        let digits = format!("key={}", hex_key());
        let weak = format!("key={}", "00".repeat(32));
        for (strings, error) in [
            (&[][..], Error::Version),
            (&["txtvers=2", &digits, "push=1"], Error::Version),
            (&["txtvers", &digits, "push=1"], Error::Version),
            (&["txtvers=1", "push=1"], Error::Key),
            (&["txtvers=1", "key=00ff", "push=1"], Error::Key),
            (&["txtvers=1", &weak, "push=1"], Error::Key),
            (&["txtvers=1", &digits], Error::PushPort),
            (&["txtvers=1", &digits, "push=0"], Error::PushPort),
            (&["txtvers=1", &digits, "push=01"], Error::PushPort),
            (&["txtvers=1", &digits, "push=65536"], Error::PushPort),
            (&["txtvers=1", &digits, "push=1", "web="], Error::WebPort),
            (&["txtvers=1", &digits, "push=1", "web=+1"], Error::WebPort),
        ] {
            assert_eq!(Announcement::parse(1, &txt(strings)), Err(error), "{error}");
        }
        let good = txt(&["txtvers=1", &digits, "push=1"]);
        assert_eq!(Announcement::parse(0, &good), Err(Error::ReceivePort));
        let cut = &good[..good.len() - 1];
        assert_eq!(Announcement::parse(1, cut), Err(Error::CutOff));
        let long = vec![0; ANNOUNCEMENT_BYTES_MAX + 1];
        let bytes = long.len();
        assert_eq!(Announcement::parse(1, &long), Err(Error::TooLong { bytes }));
    }

    #[test]
    fn what_is_too_long_is_refused_however_it_comes() {
        let digits = hex_key();
        let ours = [("txtvers", "1"), ("key", &digits), ("push", "1")];
        let own_bytes = ours.map(|(key, value)| 2 + key.len() + value.len());
        let rest = ANNOUNCEMENT_BYTES_MAX - own_bytes.iter().sum::<usize>();
        let read = |key: &str, value: Option<&[u8]>| {
            let ours = ours.map(|(key, value)| (key, Some(value.as_bytes())));
            Announcement::from_properties(1, ours.into_iter().chain([(key, value)]))
        };
        let long = "k".repeat(rest);
        for bytes in [rest, rest + 1, 10 * rest] {
            let is_read = bytes == rest;
            let value = vec![0; bytes - 3];
            assert_eq!(read("k", Some(&value)).is_ok(), is_read);
            assert_eq!(read(&"k".repeat(bytes - 1), None).is_ok(), is_read);
        }
        // The rest of one without an end isn't looked at.
        let endless = std::iter::repeat((long.as_str(), None));
        let refused = Announcement::from_properties(1, endless);
        assert!(matches!(refused, Err(AnnouncementError::TooLong { .. })));
    }

    #[test]
    fn an_announcement_is_not_printed() {
        let announcement = Announcement::new(key(), PORTS, Some("canary"));
        assert_eq!(format!("{announcement:?}"), "Ok(Announcement)");
    }

    proptest! {
        #[test]
        fn what_is_announced_is_read_back(
            key in any::<[u8; 32]>(),
            (receive, push) in (1_u16.., 1_u16..),
            web in proptest::option::of(1_u16..),
            name in proptest::option::of(any::<String>()),
        ) {
            let ports = AnnouncedPorts { receive, push, web };
            let made = Announcement::new(NoisePublic::from_bytes(key), ports, name.as_deref());
            prop_assume!(made.is_ok());
            let made = made.unwrap();
            let txt = made.to_txt();
            prop_assert!(txt.len() <= ANNOUNCEMENT_BYTES_MAX);
            prop_assert_eq!(Announcement::parse(receive, &txt), Ok(made));
        }

        #[test]
        fn any_bytes_are_read_or_refused(
            port in any::<u16>(),
            txt in proptest::collection::vec(any::<u8>(), 0..600),
        ) {
            // What is read is read again from its own bytes.
            if let Ok(read) = Announcement::parse(port, &txt) {
                prop_assert_eq!(Announcement::parse(port, &read.to_txt()), Ok(read));
            }
        }
    }
}
