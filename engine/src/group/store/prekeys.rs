//! The table `prekeys`, whose one row holds the prekeys for all members as a protobuf value.

use prost::Message as _;
use rusqlite::Connection;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::wrapper::{Encapsulation, Prekey, PrekeySecret};
use zeroize::{Zeroize as _, Zeroizing};

use crate::core::error::StorageFault;
use crate::core::group::outbox::marks::relay_key;
use crate::core::group::prekeys::{Exchange, OwnPrekey, Prekeys};
use crate::db::Queries as _;

pub(super) fn save(connection: &Connection, prekeys: &Prekeys) -> Result<(), StorageFault> {
    let exchanges = prekeys.iter().map(StoredExchange::of).collect();
    let value = Zeroizing::new(StoredPrekeys { exchanges }.encode_to_vec());
    let sql = "INSERT OR REPLACE INTO prekeys (one, exchanges) VALUES (1, ?1)";
    connection.write(sql, [value.as_slice()])
}

/// Reads the prekeys. Those that can't be decoded count as lost, and are exchanged again.
pub(super) fn read(connection: &Connection) -> Result<Prekeys, StorageFault> {
    let sql = "SELECT coalesce((SELECT exchanges FROM prekeys), x'')";
    let value: Zeroizing<Vec<u8>> = Zeroizing::new(connection.value(sql, [])?);
    let stored = StoredPrekeys::decode(value.as_slice()).unwrap_or_default();
    Ok(stored
        .exchanges
        .iter()
        .filter_map(StoredExchange::decoded)
        .collect())
}

#[derive(prost::Message)]
#[prost(skip_debug)]
struct StoredPrekeys {
    #[prost(message, repeated, tag = "1")]
    exchanges: Vec<StoredExchange>,
}

/// The fields of an [`Exchange`]. An absent key is empty.
#[derive(prost::Message)]
#[prost(skip_debug)]
struct StoredExchange {
    #[prost(bytes = "vec", tag = "1")]
    member: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    secret: Vec<u8>,
    #[prost(uint64, tag = "3")]
    generation: u64,
    #[prost(uint64, tag = "4")]
    made_ms: u64,
    #[prost(bool, tag = "5")]
    is_used: bool,
    #[prost(bool, tag = "6")]
    is_confirmed: bool,
    #[prost(bytes = "vec", tag = "7")]
    previous: Vec<u8>,
    #[prost(uint64, tag = "8")]
    their_generation: u64,
    #[prost(bytes = "vec", tag = "9")]
    their_prekey: Vec<u8>,
    #[prost(message, repeated, tag = "10")]
    encapsulations: Vec<StoredEncapsulation>,
    #[prost(uint64, tag = "11")]
    announcement: u64,
    #[prost(uint64, optional, tag = "12")]
    held_offer: Option<u64>,
}

#[derive(prost::Message)]
struct StoredEncapsulation {
    #[prost(bytes = "vec", tag = "1")]
    relay: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    bytes: Vec<u8>,
}

impl StoredExchange {
    fn of((member, exchange): (&SigningPublic, &Exchange)) -> Self {
        let (own, theirs) = (&exchange.current, exchange.theirs.as_ref());
        let bytes_of = |secret: &PrekeySecret| secret.to_bytes().to_vec();
        let encapsulations =
            exchange
                .encapsulations
                .iter()
                .map(|(relay, kept)| StoredEncapsulation {
                    relay: relay.map(|key| key.as_bytes().to_vec()).unwrap_or_default(),
                    bytes: kept.to_bytes(),
                });
        Self {
            member: member.as_bytes().to_vec(),
            secret: bytes_of(&own.secret),
            generation: own.generation,
            made_ms: own.made_ms,
            is_used: own.is_used,
            is_confirmed: own.is_confirmed,
            previous: exchange.previous.as_ref().map(bytes_of).unwrap_or_default(),
            their_generation: theirs.map_or(0, |(generation, _)| *generation),
            their_prekey: theirs.map_or(Vec::new(), |(_, prekey)| prekey.as_bytes().to_vec()),
            encapsulations: encapsulations.collect(),
            announcement: exchange.announcement,
            held_offer: exchange.held_offer,
        }
    }

    fn decoded(&self) -> Option<(SigningPublic, Exchange)> {
        let secret = |bytes: &[u8]| bytes.try_into().ok().map(PrekeySecret::from_bytes);
        let encapsulations = self.encapsulations.iter().filter_map(|kept| {
            Some((
                relay_key(&kept.relay),
                Encapsulation::from_bytes(&kept.bytes)?,
            ))
        });
        let exchange = Exchange {
            current: OwnPrekey {
                secret: secret(&self.secret)?,
                generation: self.generation,
                made_ms: self.made_ms,
                is_used: self.is_used,
                is_confirmed: self.is_confirmed,
            },
            previous: secret(&self.previous),
            theirs: Prekey::from_bytes(&self.their_prekey).map(|key| (self.their_generation, key)),
            encapsulations: encapsulations.collect(),
            announcement: self.announcement,
            held_offer: self.held_offer,
        };
        let member = self.member.as_slice().try_into().ok()?;
        Some((SigningPublic::from_bytes(member), exchange))
    }
}

impl Drop for StoredExchange {
    fn drop(&mut self) {
        self.secret.zeroize();
        self.previous.zeroize();
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;
    use sealpost_protocol::wrapper::wrap;
    use sealpost_testkit::sqlcipher;

    use super::*;
    use crate::core::group::step::Change;
    use crate::group::store::tests::{Home, KEY};
    use crate::os::system_rng;

    fn exchange(member: u8) -> (SigningPublic, Exchange) {
        let (member, relay) = (
            SigningPublic::from_bytes([member; 32]),
            NoisePublic::from_bytes([9; 32]),
        );
        let secret = PrekeySecret::from_bytes(&[b'C'; 32]);
        let wrapped = wrap(b"text", secret.public(), &relay, &member, &mut system_rng());
        let exchange = Exchange {
            previous: Some(PrekeySecret::from_bytes(&[b'P'; 32])),
            theirs: Some((5, secret.public().clone())),
            current: OwnPrekey {
                secret,
                generation: 2,
                made_ms: 3,
                is_used: true,
                is_confirmed: false,
            },
            encapsulations: vec![(Some(relay), wrapped.unwrap().split().0)],
            announcement: 6,
            held_offer: Some(7),
        };
        (member, exchange)
    }

    #[test]
    fn prekeys_are_read_back_and_erased_secrets_are_in_no_page() {
        for members in [1, 31] {
            let home = Home::new();
            let has = |letter: &str| sqlcipher::contains(&home.path(), &KEY, &letter.repeat(16));
            let (mut store, mut prekeys) =
                (home.open(), Prekeys::from_iter((0..members).map(exchange)));
            for has_erased in [false, true] {
                let change = Change::PrekeysSaved {
                    prekeys: prekeys.clone(),
                    has_erased,
                };
                store.apply(&[change], None).unwrap();
                assert_eq!(
                    crate::group::store::tests::snapshot(&store).prekeys,
                    prekeys
                );
                assert_eq!((has("C"), has("P")), (true, !has_erased));
                prekeys.values_mut().for_each(|of| of.previous = None);
            }
            store.apply(&[Change::GroupWiped], None).unwrap();
            assert!(!has("C"));
        }
    }
}
