//! Tests that the wormhole store reads back exactly what was written.

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::wormhole::frame::WormholeMailbox;
use sealpost_protocol::wormhole::{
    Application, Nameplate, PakeSecret, Phase, Side, WormholeCode, WormholeKey,
};
use zeroize::Zeroizing;

use super::*;
use crate::core::error::StorageFault;
use crate::core::wormhole::{WormholeChange, WormholeEnd, WormholeMessage, WormholeRow};
use crate::db::Queries as _;
use crate::wormhole::name::WormholeName;

const KEY: [u8; 32] = [7; 32];
const SEED: [u8; 32] = *b"a seed that nobody else may read";

fn row() -> WormholeRow {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    WormholeRow {
        app: Application::Lasting,
        side: Side::generate(&mut rng),
        is_lasting: true,
        pake: PakeSecret::generate(&mut rng),
        nameplate: Nameplate::parse("4"),
        code: WormholeCode::parse("4-abbey-cabin-bamboo").ok(),
        mailbox: WormholeMailbox::parse("mailbox"),
        key: Some(WormholeKey::from_bytes(SEED)),
        is_confirmed: true,
        is_released: true,
        next_seqnum: 9,
        sent_below: 7,
        next_number: 8,
        echoed: Some(6),
        peer: Some(Side::generate(&mut rng)),
        done: Some(0),
        expected: Phase::Number(3),
        heard_ms: Some(11),
        ending_since_ms: Some(12),
        end: Some(WormholeEnd::SetBack),
    }
}

fn of() -> Of {
    Of {
        position: None,
        name: WormholeName::generate(&mut ChaCha8Rng::seed_from_u64(2)),
        relay: "http://127.0.0.1:7703".to_owned(),
        own_name: "Anna".to_owned(),
        made_at_ms: 5,
    }
}

fn message(seqnum: u64) -> WormholeMessage {
    WormholeMessage {
        seqnum,
        phase: Phase::Number(seqnum),
        body: vec![u8::try_from(seqnum).unwrap(); 3],
    }
}

fn batch(changes: Vec<WormholeChange>) -> [Batch; 1] {
    [Batch {
        is_lasting: true,
        deadline_ms: Some(77),
        changes,
    }]
}

/// A store with one wormhole, and where that is.
fn filled(path: &Path) -> (WormholeStore, Of) {
    let mut store = WormholeStore::open(path, &KEY).unwrap();
    let mut changes = vec![WormholeChange::PeerNamed("Bert".to_owned())];
    changes.extend((2..6).map(|seqnum| WormholeChange::Queued(message(seqnum))));
    changes.extend((0..3).map(|number| WormholeChange::Arrived {
        number,
        plaintext: Zeroizing::new(format!("text {number}").into_bytes()),
    }));
    // The row comes last in a step, and is written first.
    changes.push(WormholeChange::Saved(Box::new(row())));
    let mut of = of();
    of.position = store.apply(&of, &batch(changes), None, 33).unwrap();
    (store, of)
}

#[test]
fn everything_is_read_back_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let path = path(folder.path());
    let (store, of) = filled(&path);
    drop(store);
    let store = WormholeStore::open(&path, &KEY).unwrap();
    let records = store.wormholes().unwrap();
    assert_eq!(records.len(), 1);
    let record = &records[0];
    assert_eq!(
        (record.of.position, &record.of.name),
        (of.position, &of.name)
    );
    assert_eq!(
        (record.of.own_name.as_str(), record.of.made_at_ms),
        ("Anna", 5)
    );
    assert_eq!((record.peer_name.as_str(), record.ended), ("Bert", None));
    let wormhole = of.position.unwrap();
    let mailboxes = store.mailboxes(wormhole).unwrap();
    assert_eq!(mailboxes.len(), 1);
    assert!(mailboxes[0].is_lasting && mailboxes[0].deadline_ms == Some(77));
    assert!(mailboxes[0].snapshot.row == row());
    let messages: Vec<_> = (2..6).map(message).collect();
    assert_eq!(mailboxes[0].snapshot.outbox, messages);
    let arrived = store.arrived(wormhole, Some(0), 9, usize::MAX).unwrap();
    let numbers: Vec<_> = arrived.iter().map(|message| message.number).collect();
    assert_eq!(numbers, [1, 2]);
    assert_eq!(arrived[0].body.as_slice(), b"text 1");
    assert_eq!(arrived[0].arrived_at_ms, 33);
}

#[test]
fn changes_take_away_what_they_name_and_nothing_else() {
    let folder = tempfile::tempdir().unwrap();
    let (mut store, of) = filled(&path(folder.path()));
    let wormhole = of.position.unwrap();
    let changes = vec![
        WormholeChange::Echoed { seqnum: 5 },
        WormholeChange::Retired { through: 3 },
        WormholeChange::Missed { count: 3 },
        WormholeChange::Missed { count: 4 },
    ];
    let ended = Some(WormholeEnd::ByPeer);
    store.apply(&of, &batch(changes), ended, 0).unwrap();
    let counts = || {
        let record = store.wormholes().unwrap().remove(0);
        (record.untaken, record.missed)
    };
    assert_eq!(counts(), (0, 7));
    store.set_missed(wormhole, 2).unwrap();
    assert_eq!(counts(), (0, 2));
    let outbox = store.mailboxes(wormhole).unwrap().remove(0).snapshot.outbox;
    assert_eq!(outbox, [message(4)]);
    assert_eq!(store.wormholes().unwrap()[0].ended, ended);
    assert_eq!(store.handled(wormhole, 1).unwrap(), 2);
    let left = Amount { rows: 1, bytes: 6 };
    assert_eq!(store.arrived_amount(wormhole).unwrap(), left);
    let removed = batch(vec![WormholeChange::Removed]);
    store.apply(&of, &removed, None, 0).unwrap();
    assert!(store.mailboxes(wormhole).unwrap().is_empty());
    assert_eq!(
        store.arrived_amount(wormhole).unwrap(),
        left,
        "until it was seen"
    );
}

#[test]
fn a_step_is_written_whole_or_not_at_all() {
    let folder = tempfile::tempdir().unwrap();
    let (mut store, of) = filled(&path(folder.path()));
    let wormhole = of.position.unwrap();
    // The second one can't be written: there is one of that number.
    let changes = vec![
        WormholeChange::Retired { through: 2 },
        WormholeChange::Queued(message(4)),
    ];
    assert!(store.apply(&of, &batch(changes), None, 0).is_err());
    let outbox = store.mailboxes(wormhole).unwrap().remove(0).snapshot.outbox;
    assert_eq!(outbox.len(), 4);
}

#[test]
fn nothing_can_be_read_in_the_file_and_of_what_is_over_nothing_stays() {
    let folder = tempfile::tempdir().unwrap();
    let path = path(folder.path());
    let (store, of) = filled(&path);
    store.connection.truncate_wal();
    let file = std::fs::read(&path).unwrap();
    for secret in [&SEED[..], b"text 1", b"Bert", b"127.0.0.1"] {
        assert!(!file.windows(secret.len()).any(|bytes| bytes == secret));
    }
    store.remove(of.position.unwrap()).unwrap();
    assert!(store.wormholes().unwrap().is_empty());
    let log = std::fs::metadata(path.with_extension("db-wal")).map_or(0, |log| log.len());
    assert_eq!(log, 0, "the log is given back");
}

#[test]
fn the_end_of_a_wormhole_erases_what_is_left_in_unused_space() {
    type End = fn(&mut WormholeStore, &Of);
    let removal: End = |store, of| assert_eq!(store.remove(of.position.unwrap()), Ok(1));
    let ending: End = |store, of| {
        let removed = batch(vec![WormholeChange::Removed]);
        store.apply(of, &removed, None, 0).unwrap();
    };
    for end in [removal, ending] {
        let folder = tempfile::tempdir().unwrap();
        let path = path(folder.path());
        let (mut store, of) = filled(&path);
        // This stands for a copy that SQLite has left on a page that the deletion doesn't touch.
        let stray = "PRAGMA secure_delete = OFF;
                     CREATE TABLE other (text); INSERT INTO other VALUES ('a stray copy'), ('kept');
                     DELETE FROM other WHERE rowid = 1; PRAGMA secure_delete = ON";
        store.connection.execute_batch(stray).unwrap();
        store.connection.truncate_wal();
        let has_copy = || sealpost_testkit::sqlcipher::contains(&path, &KEY, "stray copy");
        assert!(has_copy());
        end(&mut store, &of);
        assert!(!has_copy());
    }
}

#[test]
fn a_wrong_key_and_a_newer_version_change_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let path = path(folder.path());
    let (store, _) = filled(&path);
    let newer = i64::from(u32::try_from(MIGRATIONS.len()).unwrap()) + 1;
    let sql = "UPDATE store_version SET version = ?1";
    store.connection.execute(sql, [newer]).unwrap();
    drop(store);
    let before = std::fs::read(&path).unwrap();
    let wrong = WormholeStore::open(&path, &[8; 32]).err();
    assert!(matches!(
        wrong,
        Some(OpenFault::Storage(StorageFault::Damaged))
    ));
    let newer = WormholeStore::open(&path, &KEY).err();
    assert!(matches!(
        newer,
        Some(OpenFault::TooNew { found: 2, known: 1 })
    ));
    assert_eq!(std::fs::read(&path).unwrap(), before);
}

#[test]
fn a_page_of_what_arrived_is_bounded_by_bytes_and_never_empty() {
    let folder = tempfile::tempdir().unwrap();
    let (store, of) = filled(&path(folder.path()));
    let wormhole = of.position.unwrap();
    // There are three of six bytes.
    for (bytes_max, expected) in [(1, 1), (6, 1), (7, 2), (12, 2), (13, 3), (100, 3)] {
        let page = store.arrived(wormhole, None, 9, bytes_max).unwrap();
        assert_eq!(page.len(), expected, "{bytes_max}");
    }
}

#[test]
fn the_store_uses_full_fsync() {
    let folder = tempfile::tempdir().unwrap();
    let store = WormholeStore::open(&path(folder.path()), &KEY).unwrap();
    encrypted::assert_full_fsync(&store.connection);
}
