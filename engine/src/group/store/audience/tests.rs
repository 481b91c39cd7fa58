use sealpost_protocol::conversation::{Attributes, Serial};

use super::*;
use crate::core::group::step::Change;
use crate::group::store::actions::tests::{action, delete, edit, text};
use crate::group::store::schema::MIGRATIONS;
use crate::group::store::tests::{Home, keys, member};

const VERSION: u64 = 7;

/// Device 1 has sent a message to device 2, and then `change` under counter 1. It knows the
/// devices 2 to 4.
fn changed(home: &Home, change: &Action) -> Store {
    let (mut store, mut row) = (home.open(), text(1, 1, "old"));
    (row.own, row.recipients) = (true, vec![member(2)]);
    let (mut change, mut attributes) = (action(1, VERSION, change), Attributes::default());
    attributes.serial = Some(Serial::after((0, 0)));
    if let Change::ActionStored(own) = &mut change {
        (own.is_own, own.body) = (true, attributes.add_to(&own.body));
    }
    let changes = [
        Change::MessageStored(row),
        change,
        peer(2),
        peer(3),
        peer(4),
    ];
    store.apply(&changes, None).unwrap();
    store
}

fn peer(device: u64) -> Change {
    Change::PeerSaved(keys(device).signing, Some(Box::default()))
}

fn notice(from: u64, to: u64, version: u64) -> Change {
    let listed = [(text(1, 1, "").app_id.unwrap(), version)];
    let notice = HistoryNotice::listing(keys(1).signing, keys(to).signing, &listed).next();
    Change::HistoryNoticeStored(keys(from).signing, Box::new(notice.unwrap()))
}

/// Applies `change`, and returns the devices for which the missed action is then queued.
fn queued_after(store: &mut Store, change: Change) -> Vec<u64> {
    store.apply(&[change], None).unwrap();
    let missed = store.missed_actions().unwrap();
    for action in &missed {
        assert!(action.body.is_some());
        mark_queued(&store.connection, &action.member, action.counter).unwrap();
    }
    let is_queued = |device: &u64| missed.iter().any(|one| one.member == keys(*device).signing);
    (1..=5).filter(is_queued).collect()
}

#[test]
fn a_notice_counts_only_once_its_sender_is_in_the_audience() {
    let home = Home::new();
    let mut store = changed(&home, &edit(1, "new"));
    for (from, to) in [(3, 3), (3, 4), (4, 3)] {
        assert!(queued_after(&mut store, notice(from, to, 0)).is_empty());
        assert!(store.unconfirmed(1, &member(to).id).unwrap().is_none());
    }
    assert_eq!(store.audience(1), Ok([keys(2).signing].into()));
    assert_eq!(queued_after(&mut store, notice(2, 3, 0)), [3, 4]);
}

#[test]
fn a_missed_action_waits_for_its_member_over_a_restart_and_is_queued_once() {
    for change in [edit(1, "new"), delete(1)] {
        let home = Home::new();
        assert!(queued_after(&mut changed(&home, &change), notice(2, 5, 0)).is_empty());
        let mut store = home.open();
        assert_eq!(queued_after(&mut store, peer(5)), [5]);
        assert!(queued_after(&mut store, notice(2, 5, 0)).is_empty());
    }
}

#[test]
fn an_edit_that_the_history_holds_is_not_sent_again() {
    let home = Home::new();
    let mut store = changed(&home, &edit(1, "new"));
    assert!(queued_after(&mut store, notice(1, 3, VERSION)).is_empty());
    assert_eq!(store.may_be_sent(1, &member(3).id), Ok(true));
}

#[test]
fn a_history_that_version_11_sent_counts_for_its_last_30_days() {
    let connection = Connection::open_in_memory().unwrap();
    let rows = "
        INSERT INTO message (id, own, author, author_name, body, sent_at_ms, stored_at_ms)
        SELECT randomblob(32), 1, 'a', 'A', x'00', 0, column1 * 86400000 FROM (VALUES (9), (11));
        INSERT INTO member_change (seen_ms, member, name, kind, number)
        VALUES (40 * 86400000, zeroblob(32), 'B', 'historySent', 2);";
    let script = [&MIGRATIONS[..11].concat(), rows, MIGRATIONS[11]].concat();
    connection.execute_batch(&script).unwrap();
    let sizes = [1, 2].map(|position| audience(&connection, position).unwrap().len());
    assert_eq!(sizes, [0, 1]);
}
