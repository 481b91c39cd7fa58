use super::*;
use crate::core::group::history::StoredMessage;
use crate::core::group::step::Snapshot;
use crate::group::store::tests::{Home, message, snapshot};

/// Returns the changes of one send to `recipients`.
fn send(number: u8, recipients: &[u64]) -> Vec<Change> {
    let mut row = message(number, true, recipients);
    row.stored_at_ms = row.sent_at_ms;
    changes_of(u64::from(number), row)
}

/// Returns the stored history, the outbox state and the outbox bodies, for comparison.
fn outcome(store: &Store) -> (Vec<StoredMessage>, String, Vec<Option<Vec<u8>>>) {
    let Snapshot {
        last_sequence,
        outbox_messages,
        outbox_entries,
        ..
    } = snapshot(store);
    let bodies = (0..10).map(|sequence| {
        use crate::core::group::step::Lookup as _;
        store.outbox_body(sequence).unwrap()
    });
    let bodies = bodies.collect();
    let queued = format!("{last_sequence} {outbox_messages:?} {outbox_entries:?}");
    (store.messages_after(0, 100).unwrap(), queued, bodies)
}

fn synchronous(store: &Store) -> i64 {
    let read = |row: &Row<'_>| row.get(0);
    store
        .connection
        .pragma_query_value(None, "synchronous", read)
        .unwrap()
}

const FULL: i64 = 2;

#[test]
fn fast_path_stores_the_same_rows_as_apply_even_after_a_crash() {
    for recipients in [&[][..], &[3], &[3, 4, 5]] {
        let expected = {
            let home = Home::new();
            let mut store = home.open();
            store.apply(&send(1, recipients), None).unwrap();
            store.apply(&send(2, recipients), None).unwrap();
            outcome(&store)
        };
        let home = Home::new();
        let mut store = home.open();
        let first = send(1, recipients);
        assert!(store.begin_send(&first).unwrap());
        assert!(store.messages_after(0, 100).unwrap().is_empty());
        let applied = store.finish_send(&first).unwrap();
        assert_eq!(applied.stored, [(message(1, true, &[]).id, 1)]);
        assert!(store.begin_send(&send(2, recipients)).unwrap());
        // Simulate a crash before `finish_send`. The send was confirmed, so it must survive.
        drop(store);
        let store = home.open();
        assert_eq!(outcome(&store), expected);
        drop(store);
        assert_eq!(outcome(&home.open()), expected, "written once");
    }
}

#[test]
fn fast_path_rejects_anything_but_a_single_send() {
    let home = Home::new();
    let mut store = home.open();
    let two = [send(1, &[3]), send(2, &[3])]
        .into_iter()
        .flatten()
        .collect();
    let mut other = message(3, false, &[]);
    other.stored_at_ms = other.sent_at_ms;
    let received = vec![Change::SequenceSaved(3), Change::MessageStored(other)];
    let mut with_more = send(4, &[3]);
    with_more.push(Change::HandledPurged { before_ms: 1 });
    let mut without_copy = send(5, &[3, 4]);
    without_copy.pop();
    let mut other_body = send(6, &[3]);
    if let Some(Change::OutboxMessageAdded(_, body)) = other_body.get_mut(2) {
        body.0.push(0);
    }
    for changes in [
        two,
        received,
        with_more,
        without_copy,
        other_body,
        Vec::new(),
    ] {
        assert!(!store.begin_send(&changes).unwrap());
        assert!(store.pending_sends().unwrap().is_empty());
    }
}

#[test]
fn full_sync_is_restored_even_if_finish_send_fails() {
    let home = Home::new();
    let mut store = home.open();
    assert_eq!(synchronous(&store), FULL);
    let first = send(1, &[3]);
    store.begin_send(&first).unwrap();
    assert_eq!(synchronous(&store), FULL);
    store.finish_send(&first).unwrap();
    assert_eq!(synchronous(&store), FULL);
    let second = send(2, &[3]);
    store.begin_send(&second).unwrap();
    store.hide_tables(true);
    store.finish_send(&second).unwrap_err();
    assert_eq!(synchronous(&store), FULL);
    store.finish_pending_sends().unwrap_err();
    store.hide_tables(false);
    // Finishing the pending sends, as a rebuild does, recovers the second message.
    store.finish_pending_sends().unwrap();
    assert_eq!(store.messages_after(0, 100).unwrap().len(), 2);
    assert_eq!(snapshot(&store).last_sequence, 2);
}

/// Returns a store with one pending send that can't be finished because the disk is full.
fn left_on_a_full_disk(home: &Home) -> Store {
    let mut store = home.open();
    let large = large(send(1, &[3]));
    assert!(store.begin_send(&large).unwrap());
    store.fill_disk(true);
    assert_eq!(store.finish_send(&large).err(), Some(StorageFault::Full));
    store
}

/// Enlarges the body in `changes`, so that storing it needs new pages.
fn large(mut changes: Vec<Change>) -> Vec<Change> {
    for change in &mut changes {
        match change {
            Change::MessageStored(row) => row.body = vec![7; 50_000],
            Change::OutboxMessageAdded(_, body) => body.0 = vec![7; 50_000],
            _ => {}
        }
    }
    changes
}

fn ids(store: &Store) -> Vec<MessageId> {
    let rows = store.messages_after(0, 100).unwrap();
    rows.into_iter().map(|row| row.id).collect()
}

#[test]
fn pending_send_is_finished_before_any_other_write_or_fails_it() {
    let issue = crate::core::group::issue::DeliveryIssue::Unauthorized;
    let others = [
        vec![Change::IssueAdded { at_ms: 1, issue }],
        vec![Change::MessageStored(message(9, false, &[]))],
        vec![Change::GroupWiped],
        send(2, &[3]),
    ];
    for other in others {
        let home = Home::new();
        let mut store = left_on_a_full_disk(&home);
        let write = |store: &mut Store| match store.begin_send(&other)? {
            true => store.finish_send(&other).map(drop),
            false => store.apply(&other, None).map(drop),
        };
        assert_eq!(write(&mut store), Err(StorageFault::Full));
        assert!(ids(&store).is_empty());
        store.fill_disk(false);
        write(&mut store).unwrap();
        assert!(store.pending_sends().unwrap().is_empty());
        assert_eq!(ids(&store)[0], message(1, true, &[]).id, "in order");
        let expected = outcome(&store);
        drop(store);
        assert_eq!(outcome(&home.open()), expected, "nothing is left");
    }
}

#[test]
fn snapshot_includes_pending_sends() {
    let home = Home::new();
    let mut store = left_on_a_full_disk(&home);
    let (_, before, bodies) = outcome(&store);
    assert_eq!(snapshot(&store).last_sequence, 1);
    assert_eq!(bodies[1].as_ref().map(Vec::len), Some(50_000));
    store.fill_disk(false);
    store.finish_pending_sends().unwrap();
    let (_, after, bodies_after) = outcome(&store);
    assert_eq!((before, bodies), (after, bodies_after));
}

#[test]
fn pending_send_neither_lowers_the_sequence_number_nor_survives_a_wipe() {
    let home = Home::new();
    let mut store = home.open();
    store.begin_send(&send(1, &[3])).unwrap();
    // Simulate an earlier release, which could write later sends before finishing a pending one.
    store.has_pending_sends = false;
    store.apply(&send(2, &[3]), None).unwrap();
    drop(store);
    let mut store = home.open();
    assert_eq!(snapshot(&store).last_sequence, 2);
    store.begin_send(&send(3, &[3])).unwrap();
    store.has_pending_sends = false;
    store.apply(&[Change::GroupWiped], None).unwrap();
    drop(store);
    let store = home.open();
    let left = snapshot(&store);
    assert_eq!((left.last_sequence, left.outbox_messages.len()), (0, 0));
}

#[test]
fn sync_wal_reaches_the_wal_and_leaves_it_unchanged() {
    let home = Home::new();
    let mut store = home.open();
    let wal = beside(&home.path(), "-wal");
    store.truncate_wal();
    assert_eq!(store.sync_wal(), Ok(()), "an empty WAL can be synced");
    let first = send(1, &[3]);
    store.begin_send(&first).unwrap();
    store.finish_send(&first).unwrap();
    let written = std::fs::read(&wal).unwrap();
    assert!(!written.is_empty());
    assert_eq!(store.sync_wal(), Ok(()));
    assert_eq!(std::fs::read(&wal).unwrap(), written);
    // Windows can't remove an open file.
    if cfg!(unix) {
        std::fs::remove_file(&wal).unwrap();
        assert!(store.sync_wal().is_err(), "another file was synced");
    }
}

#[test]
fn pending_send_is_found_by_the_id_in_its_body() {
    let home = Home::new();
    let mut store = home.open();
    let mut row = message(1, true, &[3]);
    (row.stored_at_ms, row.app_id) = (row.sent_at_ms, Some([1; 16]));
    assert!(store.begin_send(&changes_of(1, row.clone())).unwrap());
    let found = |author| store.message_of_app_id(author, &[1; 16]).unwrap();
    assert_eq!(found(&row.author), Some(row.id));
    assert_eq!(found(&row.recipients[0].id), None);
}
