//! Checks the transfer formats against vectors computed in Python from the definitions in
//! `docs/wire/files.md`.

use rand_core::{Infallible, TryCryptoRng, TryRng};
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::transfer::{
    ChunkError, ChunkSealer, Entry, FileOffer, Listing, PayloadKey, ReleaseToken, TransferSeed,
};
use serde_json::{Value, json};

/// Yields the byte 0x22, for the salt and the payload key.
struct Constant;

impl TryRng for Constant {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        bytes.fill(0x22);
        Ok(())
    }
}

impl TryCryptoRng for Constant {}

#[test]
fn transfers_match_their_vectors() {
    let seed = TransferSeed::from_bytes([0x11; 32]);
    let entry = Entry {
        parent: None,
        name: "a.txt".into(),
        size: Some(5),
        modified_s: 1_790_812_800,
    };
    let listing = Listing::new(vec![entry]).unwrap();
    let sealer = ChunkSealer::new(&seed, listing.encode(), 5).unwrap();
    let offer = FileOffer::new(sealer.access().clone(), &listing, 1_791_417_600_000);
    let mut chunk = Vec::new();
    let read = |_, content: &mut [u8]| {
        content.copy_from_slice(b"hello");
        Ok::<(), ChunkError>(())
    };
    sealer.seal(0, &mut chunk, &mut Constant, read).unwrap();
    let [sender, recipient] = [0x33, 0x44].map(|byte| NoiseSecret::from_bytes([byte; 32]));
    let release = ReleaseToken::for_recipient(&sender, &recipient.public(), offer.access.id());
    let mut payload = b"hello".to_vec();
    PayloadKey::seal(&mut payload, &mut Constant).unwrap();
    let derived = json!({
        "upload_secret": hex::encode(seed.upload_secret().as_bytes()),
        "listing": hex::encode(listing.encode()),
        "offer": hex::encode(offer.encode()),
        "chunk_start": hex::encode(&chunk[..48]),
        "chunk_end": hex::encode(&chunk[4_112..]),
        "release_token": hex::encode(release.unwrap().as_bytes()),
        "payload": hex::encode(payload),
    });
    let expected: Value = serde_json::from_str(include_str!("../vectors/files.json")).unwrap();
    assert_eq!(derived, expected);
}
