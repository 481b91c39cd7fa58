//! Tests of stores that are locked, damaged or outdated.

use std::fs;

use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::*;
use crate::core::group::device::Device;
use crate::core::group::event::Member;
use crate::core::group::message::NewMessage;

/// Exactly one page of the history.
const MESSAGES: u64 = 1_000;

fn message(number: u64) -> NewMessage {
    let keys = DeviceSecrets::generate(&mut ChaCha20Rng::seed_from_u64(1)).keys();
    let author = Member {
        id: keys.signing.member_id(),
        name: DeviceName::derived(&keys.signing),
        keys,
    };
    let mut id = [0; 32];
    id[..8].copy_from_slice(&number.to_be_bytes());
    NewMessage {
        id: MessageId::from_bytes(id),
        own: false,
        author: author.id,
        author_name: author.name,
        app_id: None,
        body: vec![1; 300],
        sent_at_ms: number,
        stored_at_ms: number,
        recipients: Vec::new(),
    }
}

/// Makes a group with a long history and closes it. Returns its keys.
async fn make_history(home: &Home) -> DeviceKeys {
    let actor = home.open().await.unwrap();
    let me = actor.view().me.keys;
    rename(&actor, "kept".to_owned()).await.unwrap();
    actor.close().await;
    let history: Vec<_> = (0..MESSAGES)
        .map(|number| Change::MessageStored(message(number)))
        .collect();
    hold(home).apply(&history, None).unwrap();
    me
}

/// Opens the store as another program does.
fn hold(home: &Home) -> Store {
    let keys = home.group_keys();
    let first = keys.identities()[0].id;
    Store::open(&home.database(), keys.database_key(), &first).unwrap()
}

/// Corrupts three pages in the middle of the file, even while the store is open.
#[cfg(unix)]
fn damage(home: &Home) {
    use std::os::unix::fs::FileExt as _;
    const PAGE_BYTES: u64 = 4_096;
    let file = fs::OpenOptions::new()
        .write(true)
        .open(home.database())
        .unwrap();
    let pages = file.metadata().unwrap().len() / PAGE_BYTES;
    assert!(pages > 80, "only {pages} pages");
    for page in (pages / 2)..(pages / 2 + 3) {
        file.write_all_at(&[0xa5; 64], page * PAGE_BYTES + 100)
            .unwrap();
    }
}

async fn history(actor: &ActorHandle) -> Result<Vec<u64>, EngineError> {
    let rows = actor.query(|store, _| store.messages_after(0, 10_000));
    Ok(rows.await?.iter().map(|row| row.sent_at_ms).collect())
}

async fn issues(actor: &ActorHandle) -> Vec<DeliveryIssue> {
    let issues = actor.query(|store, _| store.issues(None, 9)).await.unwrap();
    issues.into_iter().map(|stored| stored.issue).collect()
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn damage_while_open_is_reported_and_repaired_losing_only_damaged_rows() {
    let home = Home::new();
    let me = make_history(&home).await;
    let actor = home.open().await.unwrap();
    let (told, tells) = mpsc::channel();
    let _subscription = actor.listen_to_issues(move |issue| told.send(issue).unwrap());
    damage(&home);
    let damaged = Err(EngineError::Storage(StorageFault::Damaged));
    assert_eq!(history(&actor).await, damaged);
    // The group has repaired itself without being reopened.
    let kept = history(&actor).await.unwrap();
    assert!(kept.is_sorted());
    let lost = usize::try_from(MESSAGES).unwrap() - kept.len();
    assert!((1..100).contains(&lost), "{lost} rows are lost");
    let repaired = DeliveryIssue::StoreRepaired;
    assert_eq!(tells.recv_timeout(TIMEOUT).unwrap(), repaired);
    rename(&actor, "after".to_owned()).await.unwrap();
    actor.close().await;
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, me);
    assert_eq!(actor.view().group_name.as_deref(), Some("after"));
    assert_eq!(history(&actor).await.unwrap(), kept);
    // The repaired store isn't mistaken for a restored copy, and isn't repaired a second time.
    assert_eq!(issues(&actor).await, [repaired]);
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_damage_is_repaired_once_while_open_and_once_at_the_next_start() {
    let home = Home::new();
    let me = make_history(&home).await;
    let actor = home.open().await.unwrap();
    let copies = || {
        let entries = fs::read_dir(home.directory.path()).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name());
        names
            .filter(|name| name.to_string_lossy().contains(".damaged-"))
            .count()
    };
    let whole = usize::try_from(MESSAGES).unwrap();
    for _ in 0..5 {
        let asked = actor.query(|_, _| Err::<(), _>(StorageFault::Damaged));
        let damaged = Err(EngineError::Storage(StorageFault::Damaged));
        assert_eq!(asked.await, damaged);
        assert_eq!(history(&actor).await.unwrap().len(), whole);
        assert_eq!(copies(), 1);
    }
    actor.close().await;
    for _ in 0..2 {
        let actor = home.open().await.unwrap();
        assert_eq!(actor.view().me.keys, me);
        assert_eq!(actor.view().group_name.as_deref(), Some("kept"));
        actor.close().await;
        assert_eq!(copies(), 2, "asked for once");
    }
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn damage_that_only_the_pass_finds_does_not_keep_an_unrepairable_store_closed() {
    use crate::db::{Queries as _, encrypted, file};
    let home = Home::new();
    let me = make_history(&home).await;
    // Most of the file is now a table that nothing reads, and it needs a pass.
    let keys = home.group_keys();
    let connection = encrypted::connect(&home.database(), keys.database_key()).unwrap();
    let sql = "CREATE TABLE ballast AS SELECT zeroblob(4000000) AS bytes; PRAGMA user_version = 0";
    connection.execute_batch(sql).unwrap();
    connection.truncate_wal();
    drop(connection);
    damage(&home);
    // A repair fails if it has no name left for the damaged file.
    while let Ok(path) = file::next_damaged_path(&home.database()) {
        fs::write(path, b"").unwrap();
    }
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, me);
    let tidy = |store: &Store| {
        while !store.tidy_step()? {}
        Ok(())
    };
    actor.change_store(tidy).await.unwrap();
    assert_eq!(history(&actor).await.unwrap().len() as u64, MESSAGES);
    actor.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn locked_store_fails_as_in_use_and_opens_intact_once_released() {
    let home = Home::new();
    let me = make_history(&home).await;
    let holder = hold(&home);
    let before = fs::read(home.database()).unwrap();
    for _ in 0..3 {
        let in_use = OpenError::Storage(StorageFault::InUse);
        assert_eq!(home.open().await.err(), Some(in_use));
    }
    assert!(fs::read(home.database()).unwrap() == before, "left alone");
    drop(holder);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, me);
    assert_eq!(
        history(&actor).await.unwrap().len(),
        usize::try_from(MESSAGES).unwrap()
    );
    assert_eq!(issues(&actor).await, []);
}

/// The oldest supported version in these tests, which makes version 1 outdated.
const FLOOR: u32 = 2;

/// Makes a group whose store is below the floor, and returns its keys.
async fn make_outdated(home: &Home) -> DeviceKeys {
    let me = make_history(home).await;
    let keys = home.group_keys();
    Store::set_version(&home.database(), keys.database_key(), FLOOR - 1);
    me
}

fn open_above_floor(home: &Home) -> Result<Group, OpenError> {
    Group::open_above(FLOOR, &options(home), NOW_MS, &|_| {})
}

#[tokio::test]
async fn outdated_store_is_reset_with_a_new_identity_and_reported() {
    let home = Home::new();
    let me = make_outdated(&home).await;
    let group = open_above_floor(&home).unwrap();
    assert!(group.is_reset);
    let (inputs, inputs_rx) = mpsc::channel();
    let runtime = Handle::current();
    let actor = Actor::of(group, options(&home), runtime, inputs, inputs_rx).unwrap();
    // The event was emitted without a listener, so it is queued for the first one.
    let (told, tells) = mpsc::channel();
    let _subscription = actor
        .shared
        .notices
        .listen(move |event| told.send(event).unwrap());
    let Event::StatusChanged { status, reason } = tells.recv_timeout(TIMEOUT).unwrap() else {
        panic!("the reset comes first");
    };
    let reset = crate::core::status::StatusReason::StoreReset;
    assert_eq!((status, reason), (Status::NotJoined, Some(reset)));
    let fresh = actor.group.device.keys();
    assert!(fresh.noise != me.noise && fresh.signing != me.signing);
    assert_eq!(actor.group.device.status(), Status::NotJoined);
    assert_eq!(actor.group.store.messages_after(0, 9).unwrap(), []);
    assert_eq!(home.group_keys().identities().len(), 1);
    drop(actor);
    // The next start doesn't reset the store again.
    let group = open_above_floor(&home).unwrap();
    assert!(!group.is_reset);
    assert_eq!(group.device.keys(), fresh);
    drop(group);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, fresh);
    // The issue stays listed until it is dismissed.
    assert_eq!(issues(&actor).await, [DeliveryIssue::StoreReset]);
}

#[tokio::test]
async fn interrupted_reset_completes_at_the_next_start() {
    // Simulate a crash after the new keys were saved, but before the store was reset.
    let home = Home::new();
    make_outdated(&home).await;
    let mut keys = home.group_keys();
    let in_use = keys.identities()[0].id;
    let secrets = DeviceSecrets::generate(&mut system_rng());
    keys.add_identity(&in_use, secrets.clone(), &mut system_rng());
    home.save_keys(&keys);
    let group = open_above_floor(&home).unwrap();
    assert!(group.is_reset);
    assert_ne!(group.device.keys(), secrets.keys(), "that one never was");
    drop(group);
    // Simulate a crash after the store was reset, but before the old keys were removed.
    let home = Home::new();
    make_outdated(&home).await;
    let mut keys = home.group_keys();
    let in_use = keys.identities()[0].id;
    let fresh = keys.add_identity(&in_use, secrets.clone(), &mut system_rng());
    home.save_keys(&keys);
    Store::reset(FLOOR, &home.database(), keys.database_key(), &fresh, NOW_MS).unwrap();
    let group = open_above_floor(&home).unwrap();
    let untold = group.store.unreported_issues().unwrap();
    assert_eq!(untold[0].issue, DeliveryIssue::StoreReset);
    assert_eq!(group.device.keys(), secrets.keys());
    assert!(!group.device.is_group_of_one(), "nobody can say that");
    assert_eq!(home.group_keys().identities().len(), 1);
}

#[tokio::test]
async fn reset_is_refused_with_a_wrong_key_or_a_supported_version() {
    let home = Home::new();
    let me = make_outdated(&home).await;
    let keys = home.group_keys();
    let first = keys.identities()[0].id;
    let before = fs::read(home.database()).unwrap();
    let damaged = crate::db::OpenFault::Storage(StorageFault::Damaged);
    let wrong_key = Store::reset(FLOOR, &home.database(), &[7; 32], &first, NOW_MS);
    assert_eq!(wrong_key, Err(damaged));
    home.save_keys(&GroupKeys::generate(&mut system_rng()));
    let refused = open_above_floor(&home).err();
    assert_eq!(refused, Some(OpenError::Storage(StorageFault::Damaged)));
    assert!(fs::read(home.database()).unwrap() == before, "left alone");
    // With a lower floor the store isn't outdated, so the reset is refused.
    let key = keys.database_key();
    Store::reset(FLOOR - 1, &home.database(), key, &first, NOW_MS).unwrap_err();
    assert!(fs::read(home.database()).unwrap() == before, "left alone");
    home.save_keys(&keys);
    Store::set_version(&home.database(), key, Store::VERSION);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, me);
    assert_eq!(history(&actor).await.unwrap().len(), 1_000);
}

#[tokio::test]
async fn wal_is_synced_when_idle_after_an_offline_send() {
    let home = Home::new();
    let mut actor = manual_member(&home);
    actor
        .group
        .device
        .handle_session_ended(SESSION, Connection::Disconnected(None));
    // The first turn also commits other pending work, which syncs the WAL.
    let (call, _answer) = sending_call(b"none");
    actor.turn(Some(call));
    let (call, _answer) = sending_call(b"one");
    actor.turn(Some(call));
    assert!(actor.needs_sync());
    let (call, _answer) = sending_call(b"two");
    actor.shared.input(call);
    let next = actor.wait().unwrap();
    assert!(actor.needs_sync(), "the next one goes first");
    actor.turn(Some(next));
    assert!(actor.needs_sync());
    // No input is queued now. Make a timer due, so that `wait` returns at once.
    actor.tidy_at = Some(Instant::now());
    assert!(actor.wait().is_none());
    assert!(!actor.needs_sync());
    // When connected, the commit of the relay's acknowledgement will sync the WAL instead.
    connect(&mut actor);
    let (call, _answer) = sending_call(b"three");
    actor.turn(Some(call));
    assert!(!actor.needs_sync());
}

#[tokio::test]
async fn commit_error_takes_precedence_over_the_error_of_a_refused_call() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    // Writes enough rows to need another page, then fails like a leave that has to wait.
    fn refuse(device: &mut Device, now_ms: u64) -> Result<(), EngineError> {
        (0..200).for_each(|_| device.handle_bad_frame(now_ms));
        Err(EngineError::ManifestAwaited)
    }
    for is_full in [true, false] {
        fill_disk(&actor, is_full).await;
        let expected = if is_full {
            EngineError::Storage(StorageFault::Full)
        } else {
            EngineError::ManifestAwaited
        };
        let called = actor.call(|device, now_ms, _| refuse(device, now_ms)).await;
        assert_eq!(called, Err(expected));
        let called = actor
            .call_with(|_| Ok(()), |device, (), now_ms| refuse(device, now_ms))
            .await;
        assert_eq!(called, Err(expected));
    }
}
