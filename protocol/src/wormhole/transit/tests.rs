//! The expected bytes were computed with the Python client, `magic-wormhole` 0.24.0.

use crypto_secretbox::XSalsa20Poly1305;
use crypto_secretbox::aead::{Aead as _, KeyInit as _};
use rand_chacha::ChaCha20Rng;
use rand_core::{Rng as _, SeedableRng as _};

use super::*;

fn key() -> TransitKey {
    TransitKey::of(&WormholeKey::from_bytes([7; 32]))
}

fn records<const N: usize>(author: Role, plaintexts: [&[u8]; N]) -> [Vec<u8>; N] {
    let (mut cipher, mut record) = (key().into_cipher(author), Vec::new());
    plaintexts.map(|plaintext| {
        cipher.seal(plaintext, &mut record).unwrap();
        record.clone()
    })
}

fn open_first(bytes: &[u8]) -> Result<Option<Vec<u8>>, RecordError> {
    key().into_cipher(Role::Receiver).open(&mut bytes.into())
}

#[test]
fn handshakes_match_the_python_client() {
    let sender = "c76f4f302cf5d6ade40166f525eec4804d79f6b59bfdae5b8aa3efea880ef04c";
    let receiver = "76396708a4940c2cc9c58682e64e1e2aa6e1740563cbef2299175840017753ab";
    let token = "a52f560e792272c4984fd8aa5a139318dbf31280888b15b44aa5736c89bc1fce";
    assert_eq!(
        key().handshake(Role::Sender),
        format!("transit sender {sender} ready\n\n").as_bytes()
    );
    assert_eq!(
        key().handshake(Role::Receiver),
        format!("transit receiver {receiver} ready\n\n").as_bytes()
    );
    assert_eq!(
        key().relay_handshake(0x0101_0101_0101_0101),
        format!("please relay {token} for side 0101010101010101\n").as_bytes()
    );
}

#[test]
fn second_record_matches_the_python_client() {
    for (author, sealed) in [
        (Role::Sender, "5a40b6e1e0d2c5da601013a1c19f9efd0b0325f980"),
        (Role::Receiver, "daea85e539fbea3f186d349ff9dd4f99461848badb"),
    ] {
        let [_, second] = records(author, [b"a longer record", b"hello"]);
        assert_eq!(hex::encode(second), format!("0000002d{:048}{sealed}", 1));
    }
}

#[test]
fn records_of_any_length_match_a_second_implementation() {
    let record_key = key().derive(label::TRANSIT_SENDER_RECORDS);
    let reference = XSalsa20Poly1305::new(record_key.as_bytes().into());
    let mut bytes = vec![0; TRANSIT_RECORD_BYTES_MAX];
    ChaCha20Rng::seed_from_u64(1).fill_bytes(&mut bytes);
    for length in (0..2_200).chain([16_368, 16_384, 131_071, bytes.len()]) {
        let plaintext = &bytes[..length];
        let [record] = records(Role::Sender, [plaintext]);
        let expected = reference.encrypt(&[0; 24].into(), plaintext).unwrap();
        assert!(record[28..] == expected, "{length}");
        assert!(
            open_first(&record).unwrap().unwrap() == plaintext,
            "{length}"
        );
    }
}

#[test]
fn records_open_when_they_arrive_byte_by_byte() {
    let plaintexts: [&[u8]; 3] = [b"one", b"", b"three"];
    let mut cipher = key().into_cipher(Role::Receiver);
    let (mut received, mut opened) = (BytesMut::new(), Vec::new());
    for byte in records(Role::Sender, plaintexts).concat() {
        received.extend([byte]);
        opened.extend(cipher.open(&mut received).unwrap());
    }
    assert_eq!(opened, plaintexts);
    assert!(received.is_empty());
}

#[test]
fn changed_skipped_reflected_and_replayed_records_fail() {
    let [first, second] = records(Role::Sender, [b"one", b"two"]);
    for at in LENGTH_BYTES..first.len() {
        let mut changed = first.clone();
        changed[at] ^= 1;
        assert_eq!(open_first(&changed), Err(RecordError), "{at}");
    }
    assert_eq!(open_first(&second), Err(RecordError));
    let [own] = records(Role::Receiver, [b"one"]);
    assert_eq!(open_first(&own), Err(RecordError));

    let mut cipher = key().into_cipher(Role::Receiver);
    let mut twice = BytesMut::from_iter(first.repeat(2));
    assert_eq!(cipher.open(&mut twice), Ok(Some(b"one".to_vec())));
    assert_eq!(cipher.open(&mut twice), Err(RecordError));
}

#[test]
fn impossible_length_fails_before_the_record_arrives() {
    let longest = u32::try_from(TRANSIT_RECORD_BYTES_MAX + OVERHEAD_BYTES).unwrap();
    assert_eq!(open_first(&longest.to_be_bytes()), Ok(None));
    for length in [0, 39, longest + 1, u32::MAX] {
        assert_eq!(open_first(&length.to_be_bytes()), Err(RecordError));
    }
}
