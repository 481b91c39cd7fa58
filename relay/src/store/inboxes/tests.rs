use proptest::prelude::*;

use super::*;
use crate::limits::BLOB_OVERHEAD_BYTES;

fn key(byte: u8) -> NoisePublic {
    NoisePublic::from_bytes([byte; 32])
}

fn waiting(id: u64, bytes: u32, expires_at: u32) -> IndexEntry {
    IndexEntry {
        id,
        bytes,
        expires_at: Seconds(expires_at),
    }
}

fn ids(found: &[Found]) -> Vec<u64> {
    found.iter().map(|found| found.id.as_u64()).collect()
}

#[test]
fn reservations_count_against_the_quota_and_come_back() {
    let limits = StoreLimits {
        inbox_blobs_max: 2,
        ..StoreLimits::default()
    };
    let mut inboxes = Inboxes::new(limits);
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
    assert_eq!(inboxes.reserve(key(1), 1), Err(PutRefusal::InboxFull));
    assert_eq!(inboxes.reserve(key(2), 1), Ok(()));
    inboxes.release(key(1), 1);
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
}

#[test]
fn inboxes_and_total_bytes_have_caps_of_their_own() {
    let limits = StoreLimits {
        inboxes_max: 1,
        total_bytes_max: 10 + 2 * BLOB_OVERHEAD_BYTES,
        ..StoreLimits::default()
    };
    let mut inboxes = Inboxes::new(limits);
    assert_eq!(inboxes.reserve(key(1), 6), Ok(()));
    assert_eq!(inboxes.reserve(key(2), 1), Err(PutRefusal::Unavailable));
    assert_eq!(inboxes.reserve(key(1), 5), Err(PutRefusal::Unavailable));
    assert_eq!(inboxes.reserve(key(1), 4), Ok(()));
}

#[test]
fn a_chunk_holds_at_least_one_blob_and_then_ends_at_its_bound() {
    let mut inboxes = Inboxes::new(StoreLimits::default());
    let blobs = [
        waiting(1, 70_000, 100),
        waiting(2, 40_000, 100),
        waiting(3, 40_000, 100),
    ];
    inboxes.restore(key(1), blobs.into());
    let now = Seconds(0);
    assert_eq!(ids(&inboxes.after(key(1), BlobId::START, now)), [1]);
    assert_eq!(ids(&inboxes.after(key(1), BlobId::from_u64(1), now)), [2]);
    assert_eq!(ids(&inboxes.after(key(1), BlobId::from_u64(2), now)), [3]);
    assert!(inboxes.after(key(1), BlobId::from_u64(3), now).is_empty());
}

#[test]
fn expired_blobs_are_neither_found_nor_counted() {
    let mut inboxes = Inboxes::new(StoreLimits {
        inbox_blobs_max: 2,
        ..StoreLimits::default()
    });
    inboxes.restore(key(1), [waiting(1, 1, 10), waiting(2, 1, 20)].into());
    assert_eq!(ids(&inboxes.after(key(1), BlobId::START, Seconds(10))), [2]);
    assert_eq!(inboxes.reserve(key(1), 1), Err(PutRefusal::InboxFull));
    let removed = inboxes.remove_expired_of(key(1), Seconds(10));
    assert_eq!(
        removed,
        [Removed {
            recipient: key(1),
            id: 1,
            bytes: 1
        }]
    );
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
}

#[test]
fn empty_envelopes_count_against_inbox_and_total_bytes() {
    let in_inbox = StoreLimits {
        inbox_bytes_max: 3 * BLOB_OVERHEAD_BYTES,
        ..StoreLimits::default()
    };
    let in_total = StoreLimits {
        total_bytes_max: 3 * BLOB_OVERHEAD_BYTES,
        ..StoreLimits::default()
    };
    for (limits, refusal) in [
        (in_inbox, PutRefusal::InboxFull),
        (in_total, PutRefusal::Unavailable),
    ] {
        let mut inboxes = Inboxes::new(limits);
        for id in 1..=3 {
            assert_eq!(inboxes.reserve(key(1), 0), Ok(()));
            if id < 3 {
                inboxes.insert(key(1), waiting(id, 0, 100), &Bytes::new());
            }
        }
        assert_eq!(inboxes.reserve(key(1), 0), Err(refusal));
        inboxes.release(key(1), 0);
        assert_eq!(inboxes.reserve(key(1), 0), Ok(()));
    }
}

#[test]
fn strangers_who_fill_the_inboxes_do_not_cut_connected_devices_off() {
    let mut inboxes = Inboxes::new(StoreLimits {
        inboxes_max: 4,
        ..StoreLimits::default()
    });
    let refused = Err(PutRefusal::Unavailable);
    for byte in 10..14 {
        assert_eq!(inboxes.reserve(key(byte), 1), Ok(()));
    }
    assert_eq!(inboxes.reserve(key(1), 1), refused);
    for byte in 1..3 {
        inboxes.watch(key(byte), Arc::new(Notify::new()));
    }
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
    assert_eq!(inboxes.reserve(key(2), 1), refused, "their share ends too");
    inboxes.release(key(1), 1);
    assert_eq!(inboxes.reserve(key(2), 1), Ok(()));
}

#[test]
fn strangers_who_use_up_the_bytes_do_not_cut_connected_devices_off() {
    let mut inboxes = Inboxes::new(StoreLimits {
        total_bytes_max: 8 * BLOB_OVERHEAD_BYTES,
        ..StoreLimits::default()
    });
    let refused = Err(PutRefusal::Unavailable);
    for byte in 10..18 {
        assert_eq!(inboxes.reserve(key(byte), 0), Ok(()));
    }
    assert_eq!(inboxes.reserve(key(1), 0), refused);
    inboxes.watch(key(1), Arc::new(Notify::new()));
    assert_eq!(inboxes.reserve(key(1), 0), Ok(()));
    assert_eq!(inboxes.reserve(key(1), 0), Ok(()));
    assert_eq!(inboxes.reserve(key(1), 0), refused, "their share ends too");
    assert_eq!(inboxes.reserve(key(10), 0), refused);
}

#[test]
fn expired_blobs_behind_one_that_lives_longer_do_not_count() {
    let mut inboxes = Inboxes::new(StoreLimits {
        inbox_blobs_max: 2,
        ..StoreLimits::default()
    });
    inboxes.restore(key(1), [waiting(1, 1, 1_000), waiting(2, 1, 10)].into());
    assert_eq!(inboxes.remove_expired_of(key(1), Seconds(9)), []);
    assert_eq!(inboxes.remove_expired_of(key(1), Seconds(10)).len(), 1);
    assert_eq!(inboxes.reserve(key(1), 1), Ok(()));
    inboxes.release(key(1), 1);
    assert_eq!(inboxes.remove_expired_of(key(1), Seconds(999)), []);
    assert_eq!(inboxes.remove_expired_of(key(1), Seconds(1_000)).len(), 1);
}

/// The queue shrinks after both acknowledgements and expiry, even if some blobs remain.
#[test]
fn inbox_queue_shrinks_as_it_is_drained() {
    let mut inboxes = Inboxes::new(StoreLimits::default());
    inboxes.restore(key(1), (1..=10_000).map(|id| waiting(id, 0, 100)).collect());
    let capacity = |inboxes: &Inboxes| inboxes.inboxes[&key(1)].waiting.capacity();
    for id in 1..10_000 {
        inboxes.remove(key(1), id).unwrap();
        let most = CHUNK_BLOBS_MAX.max(4 * (10_000 - id as usize));
        assert!(capacity(&inboxes) <= most, "{id}");
    }
    let blobs = (1..=10_000).map(|id| waiting(id, 0, if id == 5_000 { 100 } else { 10 }));
    inboxes.restore(key(2), blobs.collect());
    inboxes.remove_expired_of(key(2), Seconds(10));
    assert_eq!(inboxes.inboxes[&key(2)].waiting.len(), 1);
    assert!(inboxes.inboxes[&key(2)].waiting.capacity() <= CHUNK_BLOBS_MAX);
}

#[test]
fn an_idle_inbox_leaves_no_entry() {
    let shared = SharedInboxes::new(Inboxes::new(StoreLimits::default()));
    let watch = shared.watch(key(1), Arc::new(Notify::new()));
    assert_eq!(shared.lock().inboxes.len(), 1);
    drop(watch);
    assert_eq!(shared.lock().inboxes.len(), 0);
}

#[derive(Clone, Debug)]
enum Step {
    Put { key: u8, bytes: u32, fails: bool },
    Remove { key: u8, id: u64 },
    Expire { now: u32 },
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        4 => (0_u8..4, 0_u32..50, any::<bool>())
            .prop_map(|(key, bytes, fails)| Step::Put { key, bytes, fails }),
        3 => (0_u8..4, 0_u64..60).prop_map(|(key, id)| Step::Remove { key, id }),
        1 => (0_u32..80).prop_map(|now| Step::Expire { now }),
    ];
    prop::collection::vec(step, 0..120)
}

proptest! {
    /// Totals, quotas and contents agree with a list of (recipient, id, bytes).
    #[test]
    fn totals_agree_with_a_plain_list(steps in steps()) {
        let limits = StoreLimits {
            inbox_blobs_max: 8, inbox_bytes_max: 1_700, total_bytes_max: 3_400, inboxes_max: 3,
            ..StoreLimits::default()
        };
        let charge = |bytes: u32| bytes + BLOB_OVERHEAD_BYTES as u32;
        let mut inboxes = Inboxes::new(limits);
        let mut model: Vec<(u8, u64, u32, u32)> = Vec::new();
        let mut next_id = 1;
        for step in steps {
            match step {
                Step::Put { key: byte, bytes, fails } => {
                    let mine = model.iter().filter(|row| row.0 == byte);
                    let (count, sum) =
                        mine.fold((0, 0), |(count, sum), row| (count + 1, sum + charge(row.2)));
                    let total: u32 = model.iter().map(|row| charge(row.2)).sum();
                    let others = (0..4)
                        .filter(|other| model.iter().any(|row| row.0 == *other))
                        .count();
                    let expected = if count >= 8 || sum + charge(bytes) > 1_700 {
                        Err(PutRefusal::InboxFull)
                    } else if total + charge(bytes) > 3_400 || (count == 0 && others >= 3) {
                        Err(PutRefusal::Unavailable)
                    } else {
                        Ok(())
                    };
                    prop_assert_eq!(inboxes.reserve(key(byte), bytes), expected);
                    if expected.is_ok() && fails {
                        inboxes.release(key(byte), bytes);
                    } else if expected.is_ok() {
                        let expires = next_id as u32 % 70;
                        let row = waiting(next_id, bytes, expires);
                        inboxes.insert(key(byte), row, &Bytes::new());
                        model.push((byte, next_id, bytes, expires));
                        next_id += 1;
                    }
                }
                Step::Remove { key: byte, id } => {
                    let index = model.iter().position(|row| row.0 == byte && row.1 == id);
                    let removed = inboxes.remove(key(byte), id);
                    prop_assert_eq!(removed.is_some(), index.is_some());
                    if let Some(index) = index {
                        model.remove(index);
                    }
                }
                Step::Expire { now } => {
                    let removed = inboxes.remove_expired(Seconds(now), usize::MAX);
                    let before = model.len();
                    model.retain(|row| row.3 > now);
                    prop_assert_eq!(removed.len(), before - model.len());
                }
            }
            let stats = inboxes.stats();
            prop_assert_eq!(stats.blobs, model.len() as u64);
            prop_assert_eq!(stats.bytes, model.iter().map(|row| u64::from(row.2)).sum::<u64>());
            prop_assert_eq!((inboxes.reserved_blobs, inboxes.reserved_bytes), (0, 0));
            for byte in 0..4 {
                let found = inboxes.after(key(byte), BlobId::START, Seconds(0));
                let expected: Vec<u64> = model
                    .iter()
                    .filter(|row| row.0 == byte && row.3 > 0)
                    .map(|row| row.1)
                    .collect();
                prop_assert_eq!(ids(&found), expected);
            }
        }
    }
}
