//! The fields with which members compare their shared state and repair a difference.
//!
//! They are appended to a [control message](crate::control_message), where other readers ignore
//! them. `docs/wire/repair.md` has the bytes and the rules.

use std::collections::BTreeMap;

use prost::Message as _;
use sha2::{Digest as _, Sha256};

use crate::label;

/// The fields 27 to 30 of an app message. Nothing in them is verified yet.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct RepairFields {
    /// Accompanies a query or an answer.
    #[prost(message, optional, tag = "27")]
    pub summary: Option<Summary>,
    /// Accompanies a query whose sender has noticed a difference.
    #[prost(message, optional, tag = "28")]
    pub request: Option<Request>,
    /// Accompanies the answer to a request, or a query whose recipient may not know its sender.
    #[prost(message, optional, tag = "29")]
    pub repair: Option<Repair>,
    /// Encoded [signed records](super::signed_record).
    #[prost(bytes = "vec", repeated, tag = "30")]
    pub records: Vec<Vec<u8>>,
}

redacted_debug!(RepairFields);

impl RepairFields {
    /// Reads the fields of a `Sync` body. If one is malformed, all count as absent.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Self {
        Self::decode(body).unwrap_or_default()
    }

    /// Appends the fields to a `Sync` body.
    #[must_use]
    pub fn add_to(&self, mut body: Vec<u8>) -> Vec<u8> {
        body.extend(self.encode_to_vec());
        body
    }
}

/// The state that the sender shares with the recipient, mostly as [digests](digest).
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Summary {
    /// The digest of the members' signing keys.
    #[prost(fixed64, tag = "1")]
    pub members: u64,
    /// The [short id](short_id) of the current manifest's hash.
    #[prost(fixed64, tag = "2")]
    pub manifest: u64,
    /// The short ids of the most recently removed keys.
    #[prost(fixed64, repeated, tag = "3")]
    pub removed: Vec<u64>,
    /// The digest of the signed records.
    #[prost(fixed64, tag = "4")]
    pub records: u64,
    /// The timer. Its value is the lifetime in seconds, or 0 if it is off.
    #[prost(message, required, tag = "5")]
    pub timer: Setting,
    /// The group's name. Its value is the name's digest.
    #[prost(message, required, tag = "6")]
    pub group_name: Setting,
    /// The digest of the recipient's announcement, or 0 if the sender has none.
    #[prost(fixed64, tag = "7")]
    pub announcement: u64,
    /// The digest of the relay and the tokens that the recipient has stated.
    #[prost(fixed64, tag = "8")]
    pub statement: u64,
    /// The digest of the recipient's device info, which lists its phones.
    #[prost(fixed64, tag = "9")]
    pub device_info: u64,
}

redacted_debug!(Summary);

/// A value that any member may change.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Setting {
    /// The version, or 0 if no member has set a value.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The value, or its digest.
    #[prost(uint64, tag = "2")]
    pub value: u64,
    /// Whether the sender has this value only from a device that has been removed since.
    #[prost(bool, tag = "3")]
    pub is_orphaned: bool,
}

redacted_debug!(Setting);

/// Asks for the manifests and records that the sender lacks.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Request {
    /// The short ids of the manifests that the sender has.
    #[prost(fixed64, repeated, tag = "1")]
    pub manifests: Vec<u64>,
    /// The ids of the records that the sender has.
    #[prost(fixed64, repeated, tag = "2")]
    pub records: Vec<u64>,
    /// Below this version, only the current manifest and the proofs of removals are wanted.
    #[prost(uint64, tag = "3")]
    pub version_min: u64,
    /// Whether the repair should fit a relay with the lowest size limit.
    #[prost(bool, tag = "4")]
    pub wants_small: bool,
}

redacted_debug!(Request);

/// Manifests that the recipient applies together.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Repair {
    /// The encoded manifests.
    #[prost(bytes = "vec", repeated, tag = "1")]
    pub manifests: Vec<Vec<u8>>,
    /// How long ago the sender saw each key removed, by the key's short id.
    #[prost(btree_map = "fixed64, uint64", tag = "2")]
    pub removal_ages_ms: BTreeMap<u64, u64>,
    /// Whether this answers a request, and has all the manifests that it asked for.
    #[prost(bool, tag = "3")]
    pub is_complete: bool,
}

redacted_debug!(Repair);

/// Returns the first 8 bytes of a key or hash, as the number that has those bytes on the wire.
#[must_use]
pub fn short_id(bytes: &[u8; 32]) -> u64 {
    bytes.first_chunk().copied().map_or(0, u64::from_le_bytes)
}

/// Hashes a list of byte strings to 8 bytes. A digest only reveals a difference, and authorises
/// nothing.
#[must_use]
pub fn digest(parts: impl IntoIterator<Item = impl AsRef<[u8]>>) -> u64 {
    let mut hash = Sha256::new_with_prefix(label::STATE_DIGEST);
    for part in parts {
        hash.update((part.as_ref().len() as u64).to_be_bytes());
        hash.update(part);
    }
    short_id(&hash.finalize().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_message::ControlMessage;
    use crate::copy_control::CopyControl;

    #[test]
    fn request_has_the_documented_bytes_and_leaves_its_query_readable() {
        let query = ControlMessage::Copies(CopyControl::Query(Vec::new(), None));
        let fields = RepairFields {
            request: Some(Request {
                manifests: vec![short_id(&std::array::from_fn(|at| at as u8))],
                version_min: 3,
                ..Request::default()
            }),
            ..RepairFields::default()
        };
        let body = fields.add_to(query.encode_with_id([0xab; 16]));
        let expected = b"\xc2\x01\x02\x08\x01\
                         \xe2\x01\x0c\x0a\x08\x00\x01\x02\x03\x04\x05\x06\x07\x18\x03";
        assert_eq!(&body[20..], expected);
        assert_eq!(RepairFields::of_body(&body), fields);
        assert_eq!(ControlMessage::decode(&body), Some(query));
    }

    #[test]
    fn digest_matches_the_documented_vector_and_separates_its_parts() {
        assert_eq!(
            digest(["Home"]).to_le_bytes(),
            *b"\x58\xf0\x58\x7b\xfd\x9b\x0e\x66"
        );
        assert_ne!(digest(["Ho", "me"]), digest(["Hom", "e"]));
    }
}
