//! A change that only its author may make, signed so that any member can forward it.
//!
//! `docs/wire/repair.md` has the bytes.

use prost::Message as _;

use crate::address::RelayAddress;
use crate::key::{SigningPublic, SigningSecret};
use crate::label;
use crate::name::DeviceName;
use crate::relay_statement::{ServerChoice, ServerState};
use crate::repair::digest;

/// The size limit of an encoded record, which leaves room for any name or address.
const RECORD_BYTES_MAX: usize = 1_024;

/// What a record says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Record {
    /// The author has renamed itself.
    Name {
        /// Of two names, that with the higher version wins.
        version: u64,
        /// The new name.
        name: DeviceName,
    },
    /// The author has made a choice about a server.
    Server(ServerChoice),
}

/// A record whose signature is valid.
#[derive(Clone, PartialEq, Eq)]
pub struct SignedRecord {
    author: SigningPublic,
    record: Record,
    bytes: Vec<u8>,
}

redacted_debug!(SignedRecord);

impl SignedRecord {
    /// Signs a record.
    #[must_use]
    pub fn sign(record: Record, secret: &SigningSecret) -> Self {
        let (signer, content) = (secret.signer(), WireRecord::from(&record).encode_to_vec());
        let signature = signer.sign(&[label::RECORD_SIGNATURE, &content].concat());
        let author = signer.public();
        let bytes = [author.as_bytes().as_slice(), &signature, &content].concat();
        Self {
            author,
            record,
            bytes,
        }
    }

    /// Returns `None` if the record is malformed, is of an unknown kind or has a wrong signature.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (author, rest) = bytes.split_first_chunk()?;
        let (signature, content) = rest.split_first_chunk()?;
        let author = SigningPublic::from_bytes(*author);
        if bytes.len() > RECORD_BYTES_MAX
            || !author.is_signed(&[label::RECORD_SIGNATURE, content].concat(), signature)
        {
            return None;
        }
        Some(Self {
            author,
            record: WireRecord::decode(content).ok()?.decoded()?,
            bytes: bytes.to_vec(),
        })
    }

    /// The device that signed the record.
    #[must_use]
    pub const fn author(&self) -> &SigningPublic {
        &self.author
    }

    /// What the record says.
    #[must_use]
    pub const fn record(&self) -> &Record {
        &self.record
    }

    /// The encoding, exactly as its author made it.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// The id by which a request names the record.
    #[must_use]
    pub fn id(&self) -> u64 {
        digest([&self.bytes])
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireRecord {
    #[prost(string, tag = "1")]
    address: String,
    #[prost(uint32, tag = "2")]
    state: u32,
    #[prost(uint64, tag = "3")]
    version: u64,
    #[prost(bool, tag = "4")]
    is_adder: bool,
    #[prost(string, optional, tag = "6")]
    name: Option<String>,
}

impl From<&Record> for WireRecord {
    fn from(record: &Record) -> Self {
        match record {
            Record::Name { version, name } => Self {
                version: *version,
                name: Some(name.as_str().to_owned()),
                ..Self::default()
            },
            Record::Server(choice) => Self {
                address: choice.address.to_text(),
                state: choice.state.number(),
                version: choice.version,
                is_adder: choice.is_adder,
                name: None,
            },
        }
    }
}

impl WireRecord {
    fn decoded(self) -> Option<Record> {
        let version = Some(self.version).filter(|version| *version > 0)?;
        Some(match self.name {
            Some(name) => Record::Name {
                version,
                name: DeviceName::of_phone(&name)?,
            },
            None => Record::Server(ServerChoice {
                address: RelayAddress::parse(&self.address).ok()?,
                state: ServerState::from_number(self.state)?,
                version,
                is_adder: self.is_adder,
            }),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::key::NoisePublic;

    #[test]
    fn record_is_read_back_unless_a_byte_is_changed_or_missing() {
        let address = RelayAddress::new(NoisePublic::from_bytes([9; 32]), "example.org", 1, 2);
        let choice = ServerChoice::new(address.unwrap(), ServerState::Preferred, 4);
        let name = DeviceName::of_phone("Desk").unwrap();
        for record in [Record::Server(choice), Record::Name { version: 7, name }] {
            let signed = SignedRecord::sign(record, &SigningSecret::from_bytes([1; 32]));
            for at in 0..signed.as_bytes().len() {
                let mut changed = signed.as_bytes().to_vec();
                assert_eq!(SignedRecord::decode(&changed[..at]), None);
                changed[at] ^= 1;
                assert_eq!(SignedRecord::decode(&changed), None);
            }
            assert_eq!(SignedRecord::decode(signed.as_bytes()), Some(signed));
        }
    }
}
