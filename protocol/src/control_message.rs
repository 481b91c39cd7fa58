//! App messages that are for the receiving program and never shown in a conversation.
//!
//! Each is an [app message](crate::app_message) with an empty group name, which readers
//! ignore, and one more field. `docs/wire/app-message.md` has the bytes.

use core::fmt;

use prost::Message as _;
use rand_core::CryptoRng;
use sha2::{Digest as _, Sha256};

use crate::access::MemberToken;
use crate::address::RelayAddress;
use crate::body::{Body, BodyKind};
use crate::copy_control::{CopyControl, WireCopyControl};
use crate::interface::is_public;
use crate::key::NoisePublic;
use crate::label;
use crate::limit::{APP_MESSAGE_ID_BYTES, DEVICE_INFO_PHONES_MAX, END_TO_END_VERSION, HASH_BYTES};
use crate::name::DeviceName;
use crate::relay_statement::{RelayStatement, WireStatement};
use crate::token::PairingSecret;
use crate::wrapper::{Encapsulation, Prekey, PrekeyStatus, WirePrekeyStatus};

/// A message that the receiving device processes without showing it in the conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ControlMessage {
    /// Sent by the inviting device to reject a join request.
    JoinRefusal(JoinRefusal),
    /// Describes the sender's paired phones and embedded relay to the other members.
    DeviceInfo(DeviceInfo),
    /// States the sender's name, key and capabilities. It is sent on admission and on every change.
    Announcement(MemberAnnouncement),
    /// Asks which of the sender's copies have arrived, or answers that.
    Copies(CopyControl),
    /// States the sender's own relay and its decisions about the group's servers.
    Relays(RelayStatement),
    /// Precedes a split [wrapper](crate::wrapper), which has no room for its encapsulation.
    Encapsulation(Encapsulation),
}

impl ControlMessage {
    /// Encodes the message as a `Sync` body with a new id.
    #[must_use]
    pub fn encode(&self, rng: &mut impl CryptoRng) -> Vec<u8> {
        let mut id = [0; APP_MESSAGE_ID_BYTES];
        rng.fill_bytes(&mut id);
        self.encode_with_id(id)
    }

    /// Decodes a `Sync` body. Returns `None` for any other kind of message.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        match Body::decode(bytes).kind {
            BodyKind::Control(message) => Some(message),
            _ => None,
        }
    }

    pub(crate) fn read_field(bytes: &[u8]) -> Option<Self> {
        match WireMessage::decode(bytes).ok()?.kind? {
            WireKind::JoinRefusal(refusal) => Some(Self::JoinRefusal(JoinRefusal {
                reason: RefusalReason::from_number(refusal.reason),
                invitation: refusal.invitation.try_into().ok()?,
            })),
            WireKind::DeviceInfo(info) => {
                let relay = info.hosted_relay.try_into().ok();
                let phones = info.phones.iter().map(String::as_str);
                let public = RelayAddress::parse(&info.public_address).ok();
                let ids = info.phone_ids;
                let info = DeviceInfo::new(relay.map(NoisePublic::from_bytes), phones);
                let info = info.with_public_address(public).with_phone_ids(ids);
                Some(Self::DeviceInfo(info))
            }
            WireKind::Announcement(wire) => wire.decoded().map(Self::Announcement),
            WireKind::Copies(wire) => wire.decoded().map(Self::Copies),
            WireKind::Relays(wire) => Some(Self::Relays(wire.decoded())),
            WireKind::Encapsulation(bytes) => {
                Encapsulation::from_bytes(&bytes).map(Self::Encapsulation)
            }
        }
    }

    /// Encodes the message as a `Sync` body with the given id.
    #[must_use]
    pub fn encode_with_id(&self, id: [u8; APP_MESSAGE_ID_BYTES]) -> Vec<u8> {
        let kind = match self {
            Self::Announcement(announcement) => WireKind::Announcement(announcement.into()),
            Self::Copies(message) => WireKind::Copies(message.into()),
            Self::Relays(statement) => WireKind::Relays(statement.into()),
            Self::Encapsulation(encapsulation) => WireKind::Encapsulation(encapsulation.to_bytes()),
            Self::JoinRefusal(refusal) => WireKind::JoinRefusal(WireJoinRefusal {
                reason: refusal.reason.number(),
                invitation: refusal.invitation.to_vec(),
            }),
            Self::DeviceInfo(info) => WireKind::DeviceInfo(WireDeviceInfo {
                hosted_relay: info
                    .hosted_relay
                    .map(|key| key.as_bytes().to_vec())
                    .unwrap_or_default(),
                phones: info
                    .phones
                    .iter()
                    .map(|name| name.as_str().to_owned())
                    .collect(),
                public_address: (info.public_address.as_ref())
                    .map(RelayAddress::to_text)
                    .unwrap_or_default(),
                phone_ids: info.phone_ids.clone(),
            }),
        };
        let wire = WireMessage {
            id: id.to_vec(),
            text: None,
            group_name: Some(String::new()),
            kind: Some(kind),
        };
        wire.encode_to_vec()
    }
}

/// Tells a joining device that its request will never be accepted.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinRefusal {
    /// The reason why the request was refused.
    pub reason: RefusalReason,
    /// A hash of the invitation's secret, so that a delayed refusal can't cancel a newer request.
    invitation: [u8; HASH_BYTES],
}

impl JoinRefusal {
    /// Refuses a request that was made with `secret`.
    #[must_use]
    pub fn new(secret: &PairingSecret, reason: RefusalReason) -> Self {
        let invitation = invitation_id(secret);
        Self { reason, invitation }
    }

    /// Whether this refuses a request that was made with `secret`.
    #[must_use]
    pub fn is_for(&self, secret: &PairingSecret) -> bool {
        self.invitation == invitation_id(secret)
    }
}

impl fmt::Debug for JoinRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JoinRefusal({:?})", self.reason)
    }
}

fn invitation_id(secret: &PairingSecret) -> [u8; HASH_BYTES] {
    let hash = Sha256::new().chain_update(label::JOIN_REFUSAL);
    hash.chain_update(secret.as_bytes()).finalize().into()
}

/// Why a request to join is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusalReason {
    /// The invitation expired or was closed.
    Closed,
    /// Another device joined with the invitation.
    Used,
    /// The inviting person declined the request.
    Declined,
}

impl RefusalReason {
    /// Returns the code that represents this reason on the wire and in the database.
    #[must_use]
    pub const fn number(self) -> u32 {
        match self {
            Self::Closed => 1,
            Self::Used => 2,
            Self::Declined => 3,
        }
    }

    /// Converts a code to a reason. An unknown code from a newer release becomes [`Self::Closed`].
    #[must_use]
    pub const fn from_number(number: u32) -> Self {
        match number {
            2 => Self::Used,
            3 => Self::Declined,
            _ => Self::Closed,
        }
    }
}

/// A member's unverified description of its paired phones and embedded relay.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DeviceInfo {
    /// The key of the group's relay, if that runs inside the member's app.
    pub hosted_relay: Option<NoisePublic>,
    /// The names of the phones that are paired with the member and have access to the group.
    pub phones: Vec<DeviceName>,
    /// Where the hosted relay can be reached from outside its network.
    pub public_address: Option<RelayAddress>,
    /// For each of [`Self::phones`], an id that survives renaming it and pairing it again. Empty
    /// if the sender lists none.
    pub phone_ids: Vec<u64>,
}

impl DeviceInfo {
    /// Creates the info from the first [`DEVICE_INFO_PHONES_MAX`] names that survive sanitising.
    #[must_use]
    pub fn new<'a>(
        hosted_relay: Option<NoisePublic>,
        phones: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        let phones = phones.into_iter().filter_map(DeviceName::of_phone);
        Self {
            hosted_relay,
            phones: phones.take(DEVICE_INFO_PHONES_MAX).collect(),
            public_address: None,
            phone_ids: Vec::new(),
        }
    }

    /// Sets the phones' ids, but only if there is exactly one for each name.
    #[must_use]
    pub fn with_phone_ids(self, ids: Vec<u64>) -> Self {
        let phone_ids = Some(ids).filter(|ids| ids.len() == self.phones.len());
        Self {
            phone_ids: phone_ids.unwrap_or_default(),
            ..self
        }
    }

    /// Sets the hosted relay's public address, but only if it has that relay's key and a public IP
    /// address. Otherwise a member could make others connect to hosts in their private networks.
    #[must_use]
    pub fn with_public_address(self, address: Option<RelayAddress>) -> Self {
        let public_address = address.filter(|address| {
            Some(*address.public_key()) == self.hosted_relay && address.ip().is_some_and(is_public)
        });
        Self {
            public_address,
            ..self
        }
    }
}

/// A member's own statement of its name, Noise key and capabilities. The member signs the enclosing
/// envelope, so this overrides its entry in a manifest, which another member may have issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberAnnouncement {
    /// The protocol features that the member supports.
    pub capabilities: Capabilities,
    /// The public key to which envelopes for the member are encrypted.
    pub noise: NoisePublic,
    /// The member's name.
    pub name: DeviceName,
    /// A private relay's key and the group's token for it, if the member holds the access token.
    pub member_token: Option<(NoisePublic, MemberToken)>,
    /// The member's prekey for the recipient, after its generation.
    pub prekey: Option<(u64, Prekey)>,
    /// The member's view of its exchange of prekeys with the recipient.
    pub prekey_status: PrekeyStatus,
}

impl MemberAnnouncement {
    /// An announcement with the capabilities of this build, no token and no prekey.
    #[must_use]
    pub const fn new(noise: NoisePublic, name: DeviceName) -> Self {
        Self {
            capabilities: Capabilities::HERE,
            noise,
            name,
            member_token: None,
            prekey: None,
            prekey_status: PrekeyStatus::new(None, false),
        }
    }
}

/// The protocol features that a member supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    /// The feature flags, such as [`Self::DELIVERY_TOKENS`]. Unknown bits are ignored.
    pub features: u64,
    /// The highest end-to-end protocol version that the member may send.
    pub end_to_end_version: u32,
}

impl Capabilities {
    /// The member reserves space in its inbox for each other member, and registers their keys.
    pub const DELIVERY_TOKENS: u64 = 1;

    /// The member can receive [files](crate::transfer).
    pub const FILES: u64 = 1 << 1;

    /// The member supports [replies, reactions, edits, deletions and timers](crate::conversation),
    /// and can import earlier messages from the device that admitted it.
    pub(crate) const CONVERSATION: u64 = 1 << 2;

    /// The member sends delivery receipts. Its user can switch that off.
    pub const RECEIPTS: u64 = 1 << 3;

    /// The member understands [file notices](crate::conversation::FileNotice).
    pub(crate) const FILE_NOTICES: u64 = 1 << 4;

    /// The member uses [all relays of its group](crate::relay_statement).
    pub const SEVERAL_RELAYS: u64 = 1 << 5;

    /// The member uses [prekeys](crate::wrapper).
    pub const PREKEYS: u64 = 1 << 6;

    /// The member compares the group's state with the others, and repairs differences. It needs
    /// [`Self::SEVERAL_RELAYS`].
    pub const REPAIR: u64 = 1 << 7;

    /// The member keeps a message that is addressed to some devices from all others.
    pub const ADDRESSING: u64 = 1 << 8;

    /// The features that every member must have. Receipts are its user's choice.
    const REQUIRED: u64 = Self::DELIVERY_TOKENS
        | Self::FILES
        | Self::CONVERSATION
        | Self::FILE_NOTICES
        | Self::SEVERAL_RELAYS
        | Self::PREKEYS
        | Self::REPAIR
        | Self::ADDRESSING;

    /// The capabilities of this build.
    pub const HERE: Self = Self {
        features: Self::REQUIRED | Self::RECEIPTS,
        end_to_end_version: END_TO_END_VERSION as u32,
    };

    /// Whether a member with these capabilities is up to date. If not, it needs an update.
    #[must_use]
    pub const fn is_current(self) -> bool {
        self.features & Self::REQUIRED == Self::REQUIRED
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireMessage {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(bytes = "vec", optional, tag = "2")]
    text: Option<Vec<u8>>,
    #[prost(string, optional, tag = "3")]
    group_name: Option<String>,
    #[prost(oneof = "WireKind", tags = "10, 11, 12, 24, 25, 26")]
    kind: Option<WireKind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireKind {
    #[prost(message, tag = "10")]
    JoinRefusal(WireJoinRefusal),
    #[prost(message, tag = "11")]
    DeviceInfo(WireDeviceInfo),
    #[prost(message, tag = "12")]
    Announcement(WireAnnouncement),
    #[prost(message, tag = "24")]
    Copies(WireCopyControl),
    #[prost(message, tag = "25")]
    Relays(WireStatement),
    #[prost(bytes, tag = "26")]
    Encapsulation(Vec<u8>),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAnnouncement {
    #[prost(uint64, tag = "1")]
    features: u64,
    #[prost(uint32, tag = "2")]
    end_to_end_version: u32,
    #[prost(bytes = "vec", tag = "3")]
    noise: Vec<u8>,
    #[prost(string, tag = "4")]
    name: String,
    #[prost(bytes = "vec", tag = "5")]
    relay: Vec<u8>,
    #[prost(bytes = "vec", tag = "6")]
    member_token: Vec<u8>,
    #[prost(bytes = "vec", tag = "7")]
    prekey: Vec<u8>,
    #[prost(uint64, tag = "8")]
    prekey_generation: u64,
    #[prost(message, optional, tag = "9")]
    prekey_status: Option<WirePrekeyStatus>,
}

impl From<&MemberAnnouncement> for WireAnnouncement {
    fn from(announcement: &MemberAnnouncement) -> Self {
        let token = announcement.member_token.as_ref();
        let token = token.map(|(relay, token)| (relay.as_bytes().into(), token.as_bytes().into()));
        let (relay, member_token) = token.unwrap_or_default();
        let prekey = announcement.prekey.as_ref();
        let prekey = prekey.map(|(generation, key)| (*generation, key.as_bytes().to_vec()));
        let (prekey_generation, prekey) = prekey.unwrap_or_default();
        let status = announcement.prekey_status;
        Self {
            features: announcement.capabilities.features,
            end_to_end_version: announcement.capabilities.end_to_end_version,
            noise: announcement.noise.as_bytes().to_vec(),
            name: announcement.name.as_str().to_owned(),
            relay,
            member_token,
            prekey,
            prekey_generation,
            prekey_status: (status != PrekeyStatus::default()).then(|| status.into()),
        }
    }
}

impl WireAnnouncement {
    /// Returns `None` if the Noise key is invalid or the name is empty after sanitising.
    fn decoded(self) -> Option<MemberAnnouncement> {
        let noise = NoisePublic::from_bytes(self.noise.try_into().ok()?);
        let relay = self.relay.try_into().ok().map(NoisePublic::from_bytes);
        let token = self.member_token.try_into().ok();
        let prekey = Prekey::from_bytes(&self.prekey);
        let status = self.prekey_status.unwrap_or_default();
        Some(MemberAnnouncement {
            capabilities: Capabilities {
                features: self.features,
                end_to_end_version: self.end_to_end_version,
            },
            noise: Some(noise).filter(|key| !key.is_low_order())?,
            name: DeviceName::of_phone(&self.name)?,
            member_token: relay.zip(token.map(MemberToken::from_bytes)),
            prekey: prekey.map(|key| (self.prekey_generation, key)),
            prekey_status: status.decoded(),
        })
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireJoinRefusal {
    #[prost(uint32, tag = "1")]
    reason: u32,
    #[prost(bytes = "vec", tag = "2")]
    invitation: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireDeviceInfo {
    #[prost(bytes = "vec", tag = "1")]
    hosted_relay: Vec<u8>,
    #[prost(string, repeated, tag = "2")]
    phones: Vec<String>,
    #[prost(string, tag = "3")]
    public_address: String,
    #[prost(fixed64, repeated, tag = "4")]
    phone_ids: Vec<u64>,
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::app_message::{AppMessage, AppMessageKind};
    use crate::vectors::system_rng;

    fn refusal() -> ControlMessage {
        let secret = PairingSecret::from_bytes([0xbb; 32]);
        ControlMessage::JoinRefusal(JoinRefusal::new(&secret, RefusalReason::Used))
    }

    fn info() -> ControlMessage {
        let relay = NoisePublic::from_bytes([7; 32]);
        ControlMessage::DeviceInfo(DeviceInfo::new(Some(relay), ["Moto"]))
    }

    #[test]
    fn encoding_matches_the_documented_bytes() {
        let header = [&[0x0a, 0x10][..], &[0xab; 16], &[0x1a, 0x00]].concat();
        let hashed = [&b"sealpost join refusal v1\0"[..], &[0xbb; 32]].concat();
        let fields = [0x52, 0x24, 0x08, 0x02, 0x12, 0x20];
        let expected = [&header[..], &fields, &Sha256::digest(hashed)].concat();
        assert_eq!(refusal().encode_with_id([0xab; 16]), expected);

        let fields = [0x5a, 0x28, 0x0a, 0x20];
        let expected = [&header[..], &fields, &[7; 32], b"\x12\x04Moto"].concat();
        assert_eq!(info().encode_with_id([0xab; 16]), expected);
    }

    #[test]
    fn control_messages_round_trip_and_read_as_an_empty_group_name() {
        for message in [refusal(), info()] {
            let bytes = message.encode(&mut system_rng());
            assert_eq!(ControlMessage::decode(&bytes), Some(message));
            let empty = AppMessageKind::GroupName {
                name: String::new(),
                version: 0,
            };
            assert_eq!(AppMessage::decode(&bytes).unwrap().kind, empty);
        }
    }

    #[test]
    fn only_a_public_address_of_the_hosted_relay_is_received() {
        let [hosted, other] = [7, 8].map(|byte| NoisePublic::from_bytes([byte; 32]));
        for (key, host, is_kept) in [
            (hosted, "203.0.113.9", true),
            (other, "203.0.113.9", false),
            (hosted, "192.168.1.1", false),
            (hosted, "127.0.0.1", false),
            (hosted, "printer.example", false),
        ] {
            let mut sent = DeviceInfo::new(Some(hosted), []);
            sent.public_address = RelayAddress::new(key, host, 40_000, 40_001).ok();
            let bytes = ControlMessage::DeviceInfo(sent.clone()).encode(&mut system_rng());
            sent.public_address.take_if(|_| !is_kept);
            let expected = ControlMessage::DeviceInfo(sent);
            assert_eq!(ControlMessage::decode(&bytes), Some(expected), "{host}");
        }
    }

    #[test]
    fn phone_ids_are_received_only_if_each_name_has_one() {
        let info = DeviceInfo::new(None, ["Moto"]).with_phone_ids(vec![0x0102]);
        let bytes = ControlMessage::DeviceInfo(info.clone()).encode(&mut system_rng());
        assert!(bytes.ends_with(b"\x12\x04Moto\x22\x08\x02\x01\0\0\0\0\0\0"));
        let received = ControlMessage::decode(&bytes);
        assert_eq!(received, Some(ControlMessage::DeviceInfo(info.clone())));

        let mut surplus = info;
        surplus.phone_ids.push(7);
        let bytes = ControlMessage::DeviceInfo(surplus).encode(&mut system_rng());
        let expected = ControlMessage::DeviceInfo(DeviceInfo::new(None, ["Moto"]));
        assert_eq!(ControlMessage::decode(&bytes), Some(expected));
    }

    #[test]
    fn text_is_not_a_control_message() {
        let text = AppMessage::new(AppMessageKind::Text("hi".to_owned()), &mut system_rng());
        assert_eq!(ControlMessage::decode(&text.encode()), None);
    }

    #[test]
    fn refusal_applies_to_its_own_invitation_only() {
        let [one, other] = [1, 2].map(|byte| PairingSecret::from_bytes([byte; 32]));
        let refusal = JoinRefusal::new(&one, RefusalReason::Closed);
        assert!(refusal.is_for(&one) && !refusal.is_for(&other));
    }

    #[test]
    fn received_phone_names_are_cleaned_and_limited() {
        let mut phones = vec!["\u{200b}".to_owned()];
        phones.resize(1_000, "Mo\u{202e}to".to_owned());
        let wire = WireMessage {
            id: vec![0; APP_MESSAGE_ID_BYTES],
            text: None,
            group_name: Some(String::new()),
            kind: Some(WireKind::DeviceInfo(WireDeviceInfo {
                hosted_relay: vec![1, 2, 3],
                phones,
                public_address: "trueseal://".to_owned(),
                phone_ids: Vec::new(),
            })),
        };
        let expected = DeviceInfo::new(None, ["Moto"; DEVICE_INFO_PHONES_MAX]);
        let decoded = ControlMessage::decode(&wire.encode_to_vec());
        assert_eq!(decoded, Some(ControlMessage::DeviceInfo(expected)));
    }
}
