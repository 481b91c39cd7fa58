use super::*;
use crate::limits::{GUEST_BYTES_MAX, SHARES_MIN};
use crate::store::{MemoryStore, StoreSettings, WriterPace};

const NOW_MS: u64 = 1_800_000_000_000;
const RATE: PushRate = PushRate {
    per_second: 20,
    burst: 500,
};

fn admission(limits: StoreLimits) -> Admission {
    let store = MemoryStore::new(StoreSettings {
        limits,
        life_ms: 60_000,
        pace: WriterPace::default(),
    });
    Admission::new(Arc::new(store), limits, RATE)
}

fn small_inboxes() -> Admission {
    admission(StoreLimits {
        inbox_blobs_max: 4,
        ..StoreLimits::default()
    })
}

fn key(number: u8) -> NoisePublic {
    NoisePublic::from_bytes([number; 32])
}

fn token(number: u8) -> DeliveryToken {
    DeliveryToken::from_bytes([number; 32])
}

impl Admission {
    fn push(&self, to: u8, bytes: usize, with: Option<u8>) -> Result<(), Rejection> {
        let push = Submission::new(key(to), vec![0; bytes].into(), with.map(token));
        self.put(push, PutRoom::uncounted(), NOW_MS).map(drop)
    }

    /// Pushes until one is rejected; returns how many were stored, and the rejection.
    fn fill(&self, to: u8, bytes: usize, with: Option<u8>) -> (usize, Rejection) {
        let mut results = (0..).map(|stored| (stored, self.push(to, bytes, with)));
        let first = results.find_map(|(stored, result)| Some((stored, result.err()?)));
        first.unwrap()
    }

    fn allow(&self, inbox: u8, tokens: &[u8]) -> Result<(), Rejection> {
        let hashes: Vec<_> = tokens.iter().map(|one| token(*one).hash()).collect();
        self.set_delivery_tokens(key(inbox), &hashes)
    }

    fn acknowledge_ids(&self, device: u8, ids: std::ops::RangeInclusive<u64>) {
        self.acknowledge(key(device), &ids.map(BlobId::from_u64).collect::<Vec<_>>());
    }
}

#[test]
fn each_token_has_its_own_share_of_a_full_inbox() {
    let relay = small_inboxes();
    relay.allow(1, &[10, 11]).unwrap();
    assert_eq!(relay.fill(1, 1, None), (4, Rejection::InboxFull));
    assert_eq!(relay.fill(1, 1, Some(10)), (4, Rejection::InboxFull));
    assert_eq!(relay.push(1, 1, Some(12)), Err(Rejection::InboxFull));
    assert_eq!(relay.fill(1, 60_000, Some(11)), (4, Rejection::InboxFull));
    // Blob 5 is the first of token 10.
    relay.acknowledge_ids(1, 5..=5);
    assert_eq!(relay.push(1, 1, Some(11)), Err(Rejection::InboxFull));
    assert_eq!(relay.fill(1, 1, Some(10)), (1, Rejection::InboxFull));
}

#[test]
fn reserved_share_bypasses_a_full_relay_and_the_rate_limit() {
    let relay = admission(StoreLimits {
        inboxes_max: 1,
        ..StoreLimits::default()
    });
    relay.allow(1, &[10]).unwrap();
    relay.allow(2, &[10]).unwrap();
    assert_eq!(relay.fill(1, 1, None), (500, Rejection::RateLimited));
    assert_eq!(relay.push(2, 1, None), Err(Rejection::RelayFull));
    assert!(relay.store.capacity().is_full);
    assert_eq!(relay.push(1, 1, Some(10)), Ok(()));
    assert_eq!(relay.push(2, 1, Some(10)), Ok(()));
}

#[test]
fn revoked_token_has_no_share_and_kept_token_gains_none() {
    let relay = small_inboxes();
    relay.allow(1, &[10, 11]).unwrap();
    relay.fill(1, 1, Some(10));
    relay.allow(1, &[10]).unwrap();
    assert_eq!(relay.push(1, 1, Some(10)), Err(Rejection::InboxFull));
    assert_eq!(relay.push(1, 1, Some(11)), Err(Rejection::InboxFull));
}

#[test]
fn changing_tokens_never_exceeds_the_reserved_space() {
    let relay = admission(StoreLimits {
        total_bytes_max: 1_000,
        ..StoreLimits::default()
    });
    relay.allow(2, &[200]).unwrap();
    let mut stored = 0;
    for number in 0..100 {
        if relay.allow(1, &[number]).is_ok() {
            stored += u64::from(relay.push(1, 2_000, Some(number)).is_ok());
        }
    }
    assert_eq!(stored, SHARES_MIN - 1);
    assert_eq!(relay.push(2, 2_000, Some(200)), Ok(()));
    relay.acknowledge_ids(1, 1..=1);
    assert_eq!(relay.allow(1, &[101]), Ok(()));
}

#[test]
fn only_a_device_that_keeps_up_refills_its_rate() {
    let relay = admission(StoreLimits::default());
    assert_eq!(relay.fill(1, 1, None).0, 500);
    relay.acknowledge_ids(1, 1..=100);
    assert_eq!(relay.fill(1, 1, None), (0, Rejection::RateLimited));
    relay.acknowledge_ids(1, 101..=500);
    assert_eq!(relay.fill(1, 1, None), (400, Rejection::RateLimited));
}

#[test]
fn private_relay_applies_registration_and_quotas() {
    let relay = admission(StoreLimits::default());
    relay.allow(9, &[10]).unwrap();
    let mut registry = Registry::new(true, 1);
    registry.add_member(key(1), 7, 10_000);
    registry.add_member(key(2), 7, 10_000);
    registry.add_guest(key(3));
    relay.set_registry(registry);
    assert_eq!(relay.push(9, 1, Some(10)), Err(Rejection::NotRegistered));
    assert_eq!(relay.allow(9, &[10]), Err(Rejection::NotRegistered));
    assert_eq!(relay.delivery_tokens(&key(9)), []);

    let guest_blobs = usize::try_from(GUEST_BYTES_MAX / 4_096).unwrap();
    assert_eq!(
        relay.fill(3, 3_840, None),
        (guest_blobs, Rejection::InboxFull)
    );
    assert_eq!(relay.fill(1, 744, None), (10, Rejection::ByteQuota));
    assert_eq!(relay.push(2, 1, None), Err(Rejection::ByteQuota));
    relay.allow(2, &[10]).unwrap();
    assert_eq!(relay.push(2, 1, Some(10)), Ok(()));
}

#[test]
fn full_inboxes_are_counted_until_they_have_room() {
    let relay = small_inboxes();
    relay.fill(1, 1, None);
    relay.push(2, 1, None).unwrap();
    assert_eq!(relay.store.capacity().full_inboxes, 1);
    relay.acknowledge_ids(1, 1..=1);
    assert_eq!(relay.store.capacity().full_inboxes, 0);
}

#[test]
fn guest_can_revoke_shares_but_gets_no_new_one() {
    let relay = small_inboxes();
    relay.allow(1, &[10, 11]).unwrap();
    let mut registry = Registry::new(true, 1);
    registry.add_guest(key(1));
    relay.set_registry(registry);
    assert_eq!(relay.allow(1, &[10, 12]), Err(Rejection::NotRegistered));
    assert_eq!(relay.delivery_tokens(&key(1)), [token(10).hash()]);
}

#[test]
fn revoked_shares_with_blobs_count_against_their_inbox() {
    let relay = admission(StoreLimits::default());
    for number in 0..64 {
        relay.allow(1, &[number]).unwrap();
        relay.push(1, 1, Some(number)).unwrap();
    }
    assert_eq!(relay.allow(1, &[64]), Err(Rejection::RelayFull));
    assert_eq!(relay.allow(2, &[64]), Ok(()));
}

#[test]
fn unregistered_keys_leave_half_of_the_shares_to_members() {
    let relay = admission(StoreLimits {
        total_bytes_max: 1_000,
        ..StoreLimits::default()
    });
    let mut registry = Registry::new(false, 1);
    registry.add_member(key(1), 7, 10_000);
    relay.set_registry(registry);
    let tokens = Vec::from_iter(0..64);
    assert_eq!(relay.allow(2, &tokens), Err(Rejection::RelayFull));
    assert_eq!(relay.allow(1, &tokens[..32]), Ok(()));
}

#[test]
fn connected_device_receives_although_its_token_is_over_quota() {
    let relay = admission(StoreLimits::default());
    let mut registry = Registry::new(true, 1);
    registry.add_member(key(1), 7, 10_000);
    registry.add_member(key(2), 7, 10_000);
    relay.set_registry(registry);
    relay.fill(1, 744, None);
    let _watch = relay.store.watch(key(2), Arc::default());
    assert_eq!(relay.fill(2, 3_840, None), (256, Rejection::ByteQuota));
}
