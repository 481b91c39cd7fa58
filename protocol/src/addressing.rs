//! The field that limits a message to some of the group's devices.
//!
//! A phone is no member, so it is named by its computer's key and by the id that this computer
//! lists for it. See `docs/wire/addressing.md`.

use prost::Message as _;

use crate::key::SigningPublic;
use crate::name::DeviceName;

/// How many addressees a reader takes from one message.
pub const ADDRESSEES_MAX: usize = 256;

/// A computer, or one of its phones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Endpoint {
    /// The computer's signing key.
    pub member: SigningPublic,
    /// The phone's id, or `None` for the computer itself.
    pub phone: Option<u64>,
}

impl Endpoint {
    /// The computer with this key.
    #[must_use]
    pub const fn computer(member: SigningPublic) -> Self {
        Self {
            member,
            phone: None,
        }
    }
}

/// A device that a message is addressed to.
#[derive(Clone, PartialEq, Eq)]
pub struct Addressee {
    /// The device.
    pub endpoint: Endpoint,
    /// The author's name for it when the message was written.
    pub name: DeviceName,
}

/// The devices that may have a message.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Addressing {
    /// The addressees.
    pub to: Vec<Addressee>,
    /// The id of the author's phone on which the message was written.
    pub from_phone: Option<u64>,
}

impl Addressing {
    /// Reads the field of an app message; `None` if the message is for the whole group.
    ///
    /// Malformed addressees are left out, so that a damaged field never widens the audience.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        let field = WireField::decode(body).ok()?.addressing?;
        let wire = WireAddressing::decode(field.as_slice()).unwrap_or_default();
        let to = wire.to.into_iter().filter_map(WireAddressee::decoded);
        Some(Self {
            to: to.take(ADDRESSEES_MAX).collect(),
            from_phone: wire.from_phone,
        })
    }

    /// Returns a copy of `body` with this field appended. `body` must not have it yet.
    #[must_use]
    pub fn add_to(&self, body: &[u8]) -> Vec<u8> {
        let wire = WireAddressing {
            to: self.to.iter().map(WireAddressee::from).collect(),
            from_phone: self.from_phone,
        };
        let addressing = Some(wire.encode_to_vec());
        [body, &WireField { addressing }.encode_to_vec()].concat()
    }

    /// Whether the message is addressed to exactly this device.
    #[must_use]
    pub fn is_for(&self, endpoint: Endpoint) -> bool {
        self.to.iter().any(|to| to.endpoint == endpoint)
    }

    /// Whether `member` gets a copy, for itself or for one of its phones.
    #[must_use]
    pub fn reaches(&self, member: &SigningPublic) -> bool {
        self.to.iter().any(|to| to.endpoint.member == *member)
    }

    /// Whether all addressees are `member` and its phones.
    #[must_use]
    pub fn stays_with(&self, member: &SigningPublic) -> bool {
        self.to.iter().all(|to| to.endpoint.member == *member)
    }

    /// The ids of the phones that may see the message.
    pub fn phones(&self) -> impl Iterator<Item = u64> {
        let addressed = self.to.iter().filter_map(|to| to.endpoint.phone);
        addressed.chain(self.from_phone)
    }
}

redacted_debug!(Endpoint);
redacted_debug!(Addressee);
redacted_debug!(Addressing);

/// The field is read as bytes first, so that it counts even if its content is malformed.
#[derive(Clone, PartialEq, prost::Message)]
struct WireField {
    #[prost(bytes = "vec", optional, tag = "32")]
    addressing: Option<Vec<u8>>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAddressing {
    #[prost(message, repeated, tag = "1")]
    to: Vec<WireAddressee>,
    #[prost(fixed64, optional, tag = "2")]
    from_phone: Option<u64>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAddressee {
    #[prost(bytes = "vec", tag = "1")]
    member: Vec<u8>,
    #[prost(fixed64, optional, tag = "2")]
    phone: Option<u64>,
    #[prost(bytes = "vec", tag = "3")]
    name: Vec<u8>,
}

impl From<&Addressee> for WireAddressee {
    fn from(to: &Addressee) -> Self {
        Self {
            member: to.endpoint.member.as_bytes().to_vec(),
            phone: to.endpoint.phone,
            name: to.name.as_str().into(),
        }
    }
}

impl WireAddressee {
    fn decoded(self) -> Option<Addressee> {
        let member = SigningPublic::from_bytes(self.member.try_into().ok()?);
        Some(Addressee {
            endpoint: Endpoint {
                member,
                phone: self.phone,
            },
            name: DeviceName::clean(&String::from_utf8_lossy(&self.name), &member),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app_message::{AppMessage, AppMessageKind};
    use crate::body::{Body, BodyKind};
    use crate::conversation::with_text;

    fn text() -> Vec<u8> {
        let message = AppMessage {
            id: [0xab; 16],
            kind: AppMessageKind::Text("hello".to_owned()),
            via: None,
        };
        message.encode()
    }

    fn to_phone() -> Addressing {
        let member = SigningPublic::from_bytes([7; 32]);
        let phone = Some(5);
        Addressing {
            to: vec![Addressee {
                endpoint: Endpoint { member, phone },
                name: DeviceName::clean("Moto", &member),
            }],
            from_phone: Some(9),
        }
    }

    #[test]
    fn field_has_the_documented_bytes() {
        let key = "07".repeat(32);
        let expected =
            format!("82023c0a310a20{key}1105000000000000001a044d6f746f110900000000000000");
        assert_eq!(hex::encode(to_phone().add_to(&[])), expected);
    }

    #[test]
    fn addressed_text_is_still_a_text() {
        let body = to_phone().add_to(&text());
        assert_eq!(Addressing::of_body(&body), Some(to_phone()));
        assert_eq!(Body::decode(&body).kind, BodyKind::Text("hello".into()));
        assert_eq!(Addressing::of_body(&text()), None);
    }

    #[test]
    fn edit_keeps_the_addressees() {
        let edited = with_text(&to_phone().add_to(&text()), "bye", 7).unwrap();
        assert_eq!(Addressing::of_body(&edited), Some(to_phone()));
    }

    #[test]
    fn malformed_field_addresses_nobody() {
        for content in [&[0xff][..], &[0x0a, 0x03, 0x0a, 0x01, 0x07], &[]] {
            let body = [&text(), &[0x82, 0x02, content.len() as u8][..], content].concat();
            assert_eq!(Addressing::of_body(&body), Some(Addressing::default()));
        }
    }

    #[test]
    fn phones_computer_is_reached_but_not_addressed() {
        let (addressing, member) = (to_phone(), SigningPublic::from_bytes([7; 32]));
        assert!(addressing.reaches(&member));
        assert!(!addressing.is_for(Endpoint::computer(member)));
        assert_eq!(Vec::from_iter(addressing.phones()), [5, 9]);
    }
}
