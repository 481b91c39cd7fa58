use proptest::prelude::*;

use super::super::record::ABANDONED_AFTER_MS;
use super::*;

const MIB: u64 = 1 << 20;
const LIFE_MS: u64 = 7 * ABANDONED_AFTER_MS;

fn hash(byte: u8) -> TokenHash {
    TokenHash::from_bytes([byte; 32])
}

fn request(number: usize, bytes: u64, bytes_max: u64) -> UploadRequest {
    let mut id = [0; 32];
    id[..8].copy_from_slice(&(number as u64).to_be_bytes());
    UploadRequest {
        id: TransferId::from_bytes(id),
        layout: Layout::new(bytes).unwrap(),
        recipients: vec![hash(1), hash(2)],
        bytes_max,
        accounts: None,
    }
}

fn add(ledger: &mut Ledger, request: &UploadRequest) -> Result<Record, Rejection> {
    let record = ledger.admit(request, 0, LIFE_MS)?;
    ledger.insert(request.id, record.clone());
    Ok(record)
}

/// Resumes or creates a transfer, and commits up to `more` chunks.
fn upload(ledger: &mut Ledger, request: &UploadRequest, more: u32) -> Result<Record, Rejection> {
    let mut record = add(ledger, request)?;
    record.chunks = (record.chunks + more).min(record.layout.chunks());
    ledger.grow(request, &record)?;
    let reserved = ledger.usage();
    ledger.insert(request.id, record.clone());
    assert_eq!(ledger.usage(), reserved);
    Ok(record)
}

fn record(bytes: u64) -> Record {
    add(&mut Ledger::default(), &request(0, bytes, u64::MAX)).unwrap()
}

#[test]
fn tiny_transfers_count_as_one_chunk() {
    let mut ledger = Ledger::default();
    let admitted = (0..9).filter(|n| add(&mut ledger, &request(*n, 200, 3 * MIB)).is_ok());
    assert_eq!(admitted.count(), 3);
}

#[test]
fn upload_resumes_after_the_quota_was_lowered() {
    let mut ledger = Ledger::default();
    let created = add(&mut ledger, &request(0, 5 * MIB, 5 * MIB));
    assert_eq!(add(&mut ledger, &request(0, 5 * MIB, 1)), created);
}

#[test]
fn first_token_with_room_is_charged() {
    let mut ledger = Ledger::default();
    let mut charged = |number, bytes| {
        let mut request = request(number, bytes, u64::MAX);
        request.accounts = Some(vec![(hash(7), 2 * MIB), (hash(8), 3 * MIB)]);
        upload(&mut ledger, &request, 1).map(|record| record.account.unwrap())
    };
    assert_eq!(charged(0, 2 * MIB), Ok(hash(7)));
    assert_eq!(charged(1, 2 * MIB), Ok(hash(8)));
    assert_eq!(charged(2, 2 * MIB), Err(Rejection::ByteQuota));
    assert_eq!(charged(3, 4 * MIB), Err(Rejection::TooLarge));
}

#[test]
fn number_of_transfers_and_tombstones_is_bounded() {
    let (mut ledger, live) = (Ledger::default(), record(200));
    let id = |number| request(number, 200, 0).id;
    (0..TRANSFERS_MAX).for_each(|number| ledger.insert(id(number), live.clone()));
    let one_more = request(TRANSFERS_MAX, 200, u64::MAX);
    assert_eq!(add(&mut ledger, &one_more), Err(Rejection::RelayFull));
    for number in 0..=TOMBSTONES_MAX {
        let mut tombstone = live.clone();
        tombstone.end(State::Cancelled);
        tombstone.expires_at_ms -= u64::from(number == 77);
        ledger.insert(id(number), tombstone);
    }
    assert_eq!(ledger.surplus_tombstones(), [id(77)]);
    ledger.remove(&id(77));
    assert_eq!(ledger.surplus_tombstones(), []);
}

#[test]
fn one_token_leaves_half_of_the_transfers_to_the_others() {
    let (mut ledger, mut live) = (Ledger::default(), record(200));
    live.account = Some(hash(7));
    (1..TRANSFERS_MAX / 2).for_each(|n| ledger.insert(request(n, 200, 0).id, live.clone()));
    let mut add_for = |number, token| {
        let mut request = request(TRANSFERS_MAX + number, 200, u64::MAX);
        request.accounts = Some(vec![(hash(token), u64::MAX)]);
        add(&mut ledger, &request).map(drop)
    };
    assert_eq!(add_for(0, 7), Ok(()));
    assert_eq!(add_for(1, 7), Err(Rejection::ByteQuota));
    assert_eq!(add_for(1, 8), Ok(()));
}

#[test]
fn only_an_incomplete_upload_is_abandoned() {
    let (mut partial, mut complete, mut ended) = (record(2 * MIB), record(2 * MIB), record(MIB));
    (partial.chunks, partial.active_at_ms, complete.chunks) = (1, 5, 2);
    ended.end(State::Cancelled);
    let due = |now_ms| [&partial, &complete, &ended].map(|record| record.is_due(now_ms));
    assert_eq!(due(ABANDONED_AFTER_MS + 4), [false; 3]);
    assert_eq!(due(ABANDONED_AFTER_MS + 5), [true, false, false]);
    assert_eq!(due(LIFE_MS - 1), [true, false, false]);
    assert_eq!(due(LIFE_MS), [true; 3]);
}

#[test]
fn record_has_fixed_bytes_and_a_tombstone_can_overwrite_it() {
    let mut record = record(2 * MIB);
    (record.chunks, record.active_at_ms, record.account) = (1, 9, Some(hash(7)));
    record.release(hash(2)).unwrap();
    let mut bytes = record.encode();
    let header = "53504631 00 0000000000200000 00000001 00000000240c8400 0000000000000009 \
                  0000000000000002";
    let entries = [("07", "01"), ("01", "00"), ("02", "01")];
    let entries = entries.map(|(byte, flag)| byte.repeat(32) + flag).concat();
    assert_eq!(hex::encode(&bytes), header.replace(' ', "") + &entries);
    assert_eq!(Record::decode(&bytes).as_ref(), Some(&record));
    assert!((0..bytes.len()).all(|length| Record::decode(&bytes[..length]).is_none()));
    record.release(hash(1)).unwrap();
    let tombstone = record.encode();
    bytes[..tombstone.len()].copy_from_slice(&tombstone);
    let stored = Record::decode(&bytes).unwrap().stored();
    assert_eq!(stored, Err(Rejection::TransferReleased));
}

proptest! {
    #[test]
    fn interleaved_uploads_stay_within_the_quota_and_can_all_finish(
        sizes in prop::array::uniform5(1_u64..=100),
        steps in prop::collection::vec((0_usize..5, 0_u32..=12), 1..60),
    ) {
        let mut ledger = Ledger::default();
        let request = |number| request(number, sizes[number] * MIB, 100 * MIB);
        for (number, more) in steps {
            let _ = upload(&mut ledger, &request(number), more);
            prop_assert!(ledger.usage().1 <= 100 * MIB);
        }
        for request in (0..25).map(|turn| request(turn % 5)) {
            if upload(&mut ledger, &request, 100).is_ok() {
                ledger.remove(&request.id);
            }
        }
        prop_assert_eq!(ledger.usage(), (0, 0));
    }

    #[test]
    fn live_transfers_never_exceed_the_quota(
        steps in prop::collection::vec((0_usize..12, 1_u64..6, any::<bool>()), 1..60),
    ) {
        let (mut ledger, mut model) = (Ledger::default(), BTreeMap::new());
        for (number, chunks, cancels) in steps {
            let request = request(number, chunks * MIB, 10 * MIB);
            let fits = model.values().sum::<u64>() + chunks <= 10;
            let result = upload(&mut ledger, &request, 1);
            if !model.contains_key(&number) {
                prop_assert_eq!(result.is_ok(), fits);
            }
            if let Ok(mut record) = result {
                model.insert(number, if cancels { 0 } else { chunks });
                if cancels {
                    record.end(State::Cancelled);
                    ledger.insert(request.id, record);
                }
            }
            prop_assert_eq!(ledger.usage().1, model.values().sum::<u64>() * MIB);
        }
    }
}
