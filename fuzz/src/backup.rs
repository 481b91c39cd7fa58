//! The records of a backup, behind its encryption (`docs/wire/backup.md`).

use sealpost_engine::fuzzing::restore_backup;

use crate::history::{member_id, messages};
use crate::protobuf::{field, number};

/// A backup is either refused as damaged and leaves nothing, or all its groups open, can be read
/// and have nothing to send.
pub(crate) fn run(bytes: &[u8]) {
    restore(bytes);
}

fn restore(bytes: &[u8]) -> usize {
    restore_backup(tempfile::tempdir().expect("a folder").path(), bytes)
}

fn record(kind: u8, fields: &[Vec<u8>]) -> Vec<u8> {
    let record = field(kind, fields.concat());
    [(record.len() as u32).to_be_bytes().to_vec(), record].concat()
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let profile = record(1, &[field(2, "Laptop"), field(3, r#"{"theme":"dark"}"#)]);
    let group = record(2, &[field(1, "Home"), number(2, 1)]);
    let backup = |records: &[u8]| [&profile, &group, records, &record(6, &[number(1, 1)])].concat();
    let delivery = [field(1, member_id(2)), field(3, "waiting"), number(6, 9)].concat();
    let messages = Vec::from_iter((1..).zip(messages(1)).map(|(position, shared): (u8, _)| {
        let ids = [field(2, [position; 32]), field(6, [position; 16])].concat();
        let own = [number(3, 1), field(10, &delivery), field(11, [9; 32])].concat();
        record(3, &[number(1, position.into()), ids, shared, own])
    }));
    let issue = [
        field(2, "handlerGaveUp"),
        field(3, [1; 32]),
        field(5, "why"),
    ];
    let note = [
        field(3, [2; 32]),
        field(4, [2; 32]),
        field(5, "Ben"),
        field(6, [1; 32]),
        number(8, 2),
    ];
    let tombstone = record(7, &[field(1, member_id(2)), field(2, [7; 16])]);
    let chunk = record(8, &[vec![0; 128]]);
    let whole = backup(&messages.concat());
    assert_eq!(restore(&whole), 3, "the seeds reach the store");
    vec![
        whole,
        backup(&messages[0]),
        backup(&record(4, &issue)),
        backup(&record(5, &note)),
        backup(&tombstone),
        backup(&[messages.concat(), chunk].concat()),
        [profile, record(6, &[])].concat(),
    ]
}
