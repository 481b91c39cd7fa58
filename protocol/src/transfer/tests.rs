use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng as _;

use super::*;
use crate::app_message::{AppMessage, AppMessageKind};
use crate::key::NoiseSecret;
use crate::limit::*;
use crate::name::DeviceName;

mod names;
pub(crate) mod offers;

fn rng() -> ChaCha20Rng {
    ChaCha20Rng::seed_from_u64(1)
}

fn seeded() -> ProptestConfig {
    ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(1_000)
    }
}

fn seed(byte: u8) -> TransferSeed {
    TransferSeed::from_bytes([byte; 32])
}

fn entry(parent: Option<u32>, name: &str, size: Option<u64>) -> Entry {
    Entry {
        parent,
        name: name.into(),
        size,
        modified_s: 1_790_812_800,
    }
}

fn seal(sealer: &ChunkSealer, index: u32, content: &[u8], rng: &mut ChaCha20Rng) -> Vec<u8> {
    let mut chunk = vec![0xff; 99];
    let read = |offset: u64, part: &mut [u8]| {
        part.copy_from_slice(&content[offset as usize..][..part.len()]);
        Ok::<(), ChunkError>(())
    };
    assert_eq!(sealer.seal(index, &mut chunk, rng, read), Ok(()));
    chunk
}

#[test]
fn listing_and_contents_round_trip_across_chunk_boundaries() {
    let one = CHUNK_STREAM_BYTES;
    for (listing_bytes, content_bytes) in [
        (1, 0),
        (30, one - 30),
        (30, one - 29),
        (one, 1),
        (one + 1, one),
    ] {
        let listing: Vec<u8> = (0..listing_bytes).map(|at| (at % 251) as u8).collect();
        let content: Vec<u8> = (0..content_bytes).map(|at| (at % 241) as u8).collect();
        let sealer = ChunkSealer::new(&seed(1), listing.clone(), content_bytes as u64).unwrap();
        let access = sealer.access();
        let (mut got_listing, mut got_content, mut sealed_bytes) = (Vec::new(), Vec::new(), 0);
        for index in 0..access.layout().chunks() {
            let mut chunk = seal(&sealer, index, &content, &mut rng());
            sealed_bytes += chunk.len() as u64;
            let (listing_part, content_part) = access.open(index, &mut chunk).unwrap();
            if !content_part.is_empty() {
                assert_eq!(access.chunk_of(got_content.len() as u64), index);
            }
            got_listing.extend_from_slice(listing_part);
            got_content.extend_from_slice(content_part);
        }
        assert!(got_listing == listing && got_content == content);
        assert_eq!(sealed_bytes, access.layout().sealed_bytes());
    }
}

#[test]
fn a_changed_or_swapped_chunk_is_refused() {
    let content = vec![7; 2 * CHUNK_BYTES];
    let sealer = ChunkSealer::new(&seed(1), vec![1], content.len() as u64).unwrap();
    let access = sealer.access();
    let chunk = seal(&sealer, 0, &content, &mut rng());
    assert_eq!(access.verify(0, &chunk), Ok(()));
    assert_eq!(access.verify(1, &chunk), Err(ChunkError));
    assert_eq!(access.verify(0, &chunk[1..]), Err(ChunkError));
    let other = TransferAccess::new(&seed(2), 1, content.len() as u64).unwrap();
    assert_eq!(other.verify(0, &chunk), Err(ChunkError));
    for at in [0, 16, CHUNK_BYTES - 65, CHUNK_BYTES - 1] {
        let mut changed = chunk.clone();
        changed[at] ^= 1;
        assert_eq!(access.open(0, &mut changed), Err(ChunkError));
    }
}

#[test]
fn a_member_with_the_content_key_cannot_forge_a_chunk() {
    let honest = ChunkSealer::new(&seed(1), vec![1], 3).unwrap();
    let mut forger = ChunkSealer::new(&seed(2), vec![1], 3).unwrap();
    forger.access.id = honest.access.id;
    forger.access.key = honest.access.key.clone();
    let mut chunk = seal(&forger, 0, b"bad", &mut rng());
    assert_eq!(honest.access().open(0, &mut chunk), Err(ChunkError));
    assert_eq!(forger.access().open(0, &mut chunk).unwrap().1, b"bad");
}

#[test]
fn sealing_a_chunk_again_uses_another_key() {
    let (sealer, mut rng) = (ChunkSealer::new(&seed(1), vec![1], 3).unwrap(), rng());
    let [first, second] = [(); 2].map(|()| seal(&sealer, 0, b"abc", &mut rng));
    assert_ne!(first[16..48], second[16..48]);
}

#[test]
fn modified_payload_fails_to_decrypt() {
    let mut payload = b"chunk".to_vec();
    let key = PayloadKey::seal(&mut payload, &mut rng()).unwrap();
    assert_eq!(payload.len(), 5 + TAG_BYTES);
    let mut changed = payload.clone();
    changed[0] ^= 1;
    assert_eq!(key.open(&mut changed), Err(ChunkError));
    key.open(&mut payload).unwrap();
    assert_eq!(payload, b"chunk");
}

#[test]
fn each_recipient_has_its_own_release_token() {
    let [a, b, c] = [1, 2, 3].map(|byte| NoiseSecret::from_bytes([byte; 32]));
    let [id, other] = [1, 2].map(|byte| seed(byte).upload_secret().id());
    let token = ReleaseToken::for_recipient(&a, &b.public(), &id).unwrap();
    assert_eq!(
        ReleaseToken::from_sender(&b, &a.public(), &id).unwrap(),
        token
    );
    assert_ne!(
        ReleaseToken::from_sender(&c, &a.public(), &id).unwrap(),
        token
    );
    assert_ne!(
        ReleaseToken::from_sender(&b, &a.public(), &other).unwrap(),
        token
    );
}

#[test]
fn impossible_transfer_sizes_are_rejected() {
    let (chunk, max) = (CHUNK_BYTES as u64, Layout::MAX.sealed_bytes());
    for bytes in [0, 96, chunk + 1, chunk + 96, max + 1, u64::MAX] {
        assert_eq!(Layout::new(bytes), None, "{bytes}");
    }
    assert_eq!(Layout::new(max), Some(Layout::MAX));
    assert!(TransferAccess::new(&seed(1), 1, TRANSFER_BYTES_MAX + 1).is_none());
    assert!(TransferAccess::new(&seed(1), 0, 1).is_none());
}

#[test]
fn a_listing_is_a_tree_within_the_limits() {
    let refusal = |entries| Listing::new(entries).unwrap_err();
    let file = |parent| entry(parent, "a", Some(1));
    assert_eq!(refusal(vec![]), ListingError::Malformed);
    assert_eq!(
        refusal(vec![entry(Some(0), "a", None)]),
        ListingError::Malformed
    );
    assert_eq!(
        refusal(vec![file(None), file(Some(0))]),
        ListingError::Malformed
    );
    assert_eq!(
        refusal(vec![entry(None, "", None)]),
        ListingError::Malformed
    );
    assert_eq!(
        refusal(vec![entry(None, "a", Some(u64::MAX)); 2]),
        ListingError::TooLarge
    );
    assert_eq!(
        refusal(vec![file(None); 100_001]),
        ListingError::TooManyEntries
    );
    assert!(Listing::new(vec![file(None); 100_000]).is_ok());
    let nested = |depth: u32| {
        (0..depth)
            .map(|at| entry(at.checked_sub(1), "a", None))
            .collect()
    };
    assert_eq!(refusal(nested(101)), ListingError::TooDeep);
    assert!(Listing::new(nested(100)).is_ok());
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn padding_is_small_and_every_padded_size_has_a_layout(bits in 0..37_u32, raw: u64) {
        let bytes = raw % (1 << bits);
        let layout = TransferAccess::new(&seed(1), 1, bytes).unwrap().layout();
        prop_assert_eq!(Layout::new(layout.sealed_bytes()), Some(layout));
        let padded = layout.sealed_bytes() - u64::from(layout.chunks()) * 96;
        prop_assert!(padded > bytes && padded <= bytes + 1 + (bytes / 32).max(4096));
    }
}
