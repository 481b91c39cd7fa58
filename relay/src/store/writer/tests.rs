//! Tests of the store's writer thread.

use std::path::Path;
use std::sync::mpsc::{self, Sender};

use bytes::Bytes;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Semaphore;

use sealpost_testkit::wait::TIMEOUT;

use super::super::inboxes::Inboxes;
use super::super::schema::{self, BUSY_TIMEOUT};
use super::super::spool::SpoolFolder;
use super::super::wal::ReadGate;
use super::super::{PutRoom, PutTicket, Seconds};
use super::*;
use crate::limits::StoreLimits;

const RECIPIENT: NoisePublic = NoisePublic::from_bytes([1; 32]);

pub(super) fn writer(path: &Path) -> (Writer, Sender<Command>) {
    let (mut connection, lock) = schema::open(path, false).unwrap();
    let wal = Wal::new(&mut connection, ReadGate::default()).unwrap();
    let mut inboxes = Inboxes::new(StoreLimits::default());
    let inbox = InboxTable::load(&connection, SpoolFolder::beside(path), &mut inboxes).unwrap();
    let mailbox = MailboxTable::load(&connection).unwrap();
    let wormhole = WormholeTable::load(&connection).unwrap();
    let (sender, commands) = mpsc::channel();
    let writer = Writer {
        connection,
        inbox,
        shared: SharedInboxes::new(inboxes),
        shared_mailboxes: mailbox.shared(),
        mailbox,
        shared_wormholes: SharedWormholes::new(wormhole.stats()),
        wormhole,
        disk: DiskFloor::new(path, 0),
        wal,
        metrics: Arc::default(),
        commands,
        pace: WriterPace {
            deletes_linger: Duration::from_millis(1),
            tidy_after: Duration::from_millis(1),
        },
        is_failing: false,
        _lock: lock,
    };
    (writer, sender)
}

pub(super) fn put(writer: &Writer, bytes: usize) -> (Write, PutTicket) {
    put_with(writer, bytes, PutRoom::uncounted())
}

fn put_with(writer: &Writer, bytes: usize, room: PutRoom) -> (Write, PutTicket) {
    let count = u32::try_from(bytes).unwrap();
    writer.shared.lock().reserve(RECIPIENT, count).unwrap();
    let (answer, ticket) = PutTicket::new(room);
    let put = Put {
        recipient: RECIPIENT,
        envelope: Bytes::from(vec![7; bytes]),
        bytes: count,
        expires_at: Seconds(u32::MAX),
        answer,
    };
    (Write::Puts(vec![put]), ticket)
}

pub(super) fn batch_of(write: Write) -> Batch {
    let mut batch = Batch::default();
    batch.add(write);
    batch
}

#[test]
fn everything_queued_goes_into_one_batch() {
    let folder = tempfile::tempdir().unwrap();
    let (writer, commands) = writer(&folder.path().join("inbox.db"));
    let mut tickets = Vec::new();
    for _ in 0..100 {
        let (write, ticket) = put(&writer, 300);
        commands.send(Command::Write(write)).unwrap();
        tickets.push(ticket);
    }
    let collected = writer.collect(Batch::default(), 0, Cleanup::Done);
    let Collected::Batch(batch) = collected else {
        panic!("a batch was expected")
    };
    assert_eq!(batch.inbox.puts.len(), 100);
    assert!(
        tickets[0].try_outcome().is_none(),
        "nothing is answered before the commit"
    );
}

/// The memory is released at the commit, even if the session has ended or doesn't read its answers.
#[test]
fn memory_is_taken_for_as_long_as_an_envelope_is_queued() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, commands) = writer(&folder.path().join("inbox.db"));
    let memory = Arc::new(Semaphore::new(1_000));
    for floor in [0, 1 << 60] {
        let room = || Arc::clone(&memory).try_acquire_many_owned(400).unwrap();
        let (unheard, ticket) = put_with(&writer, 400, room().into());
        drop(ticket);
        let (unread, _ticket) = put_with(&writer, 400, room().into());
        commands.send(Command::Write(unheard)).unwrap();
        commands.send(Command::Write(unread)).unwrap();
        assert_eq!(memory.available_permits(), 200);
        let Collected::Batch(batch) = writer.collect(Batch::default(), 0, Cleanup::Done) else {
            panic!("a batch was expected")
        };
        assert_eq!(memory.available_permits(), 200);
        writer.disk = DiskFloor::new(&folder.path().join("inbox.db"), floor);
        writer.commit(batch);
        assert_eq!(memory.available_permits(), 1_000, "stored or refused");
    }
}

#[test]
fn batch_stops_growing_at_its_byte_limit() {
    let folder = tempfile::tempdir().unwrap();
    let (writer, commands) = writer(&folder.path().join("inbox.db"));
    for _ in 0..300 {
        let (write, _) = put(&writer, 65_000);
        commands.send(Command::Write(write)).unwrap();
    }
    let collected = writer.collect(Batch::default(), 300, Cleanup::Done);
    let Collected::Batch(batch) = collected else {
        panic!("a batch was expected")
    };
    assert!(batch.bytes >= BATCH_BYTES_MAX && batch.bytes < BATCH_BYTES_MAX + 65_000);
}

#[test]
fn deletes_share_a_batch_with_the_next_put() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, commands) = writer(&folder.path().join("inbox.db"));
    writer.pace.deletes_linger = Duration::from_secs(3_600);
    let removed = Removed {
        recipient: RECIPIENT,
        id: 1,
        bytes: 1,
    };
    commands
        .send(Command::Write(Write::Remove(vec![removed])))
        .unwrap();
    let (write, _ticket) = put(&writer, 300);
    commands.send(Command::Write(write)).unwrap();
    let collected = writer.collect(Batch::default(), 0, Cleanup::Done);
    let Collected::Batch(batch) = collected else {
        panic!("a batch was expected")
    };
    assert_eq!((batch.inbox.puts.len(), batch.inbox.removed.len()), (1, 1));
}

#[test]
fn open_read_transaction_does_not_block_the_writer() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = writer(&path);
    let reader = schema::open_reader(&path).unwrap();
    reader.execute_batch("BEGIN; SELECT * FROM meta").unwrap();
    let (write, _ticket) = put(&writer, 300);
    writer.commit(batch_of(write));
    // A checkpoint that kept the connection's busy timeout would block for longer than the guard.
    writer
        .connection
        .busy_timeout(TIMEOUT + BUSY_TIMEOUT)
        .unwrap();
    let begin = Instant::now();
    assert!(!writer.wal.truncate(&writer.connection));
    assert!(begin.elapsed() < TIMEOUT);
    let timeout: u32 = writer
        .connection
        .query_row("PRAGMA busy_timeout", [], |row| row.get(0))
        .unwrap();
    assert_eq!(u128::from(timeout), BUSY_TIMEOUT.as_millis());
}

fn rows(writer: &Writer) -> u32 {
    let rows = "SELECT count(*) FROM blobs";
    writer
        .connection
        .query_row(rows, [], |row| row.get(0))
        .unwrap()
}

#[test]
fn full_wal_refuses_puts_until_the_external_reader_closes() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = writer(&path);
    let (write, _ticket) = put(&writer, 300);
    writer.commit(batch_of(write));
    let (puts, deletes) = (1 << 20, (1 << 20) + 65_536);
    writer.wal.bound(puts, deletes);
    let reader = schema::open_reader(&path).unwrap();
    reader.execute_batch("BEGIN; SELECT * FROM meta").unwrap();
    let refused = (0..100).find_map(|_| {
        let (write, mut ticket) = put(&writer, 60_000);
        writer.commit(batch_of(write));
        writer.wal.checkpoint_if_due(&writer.connection);
        ticket.try_outcome().unwrap().err()
    });
    assert_eq!(refused, Some(StoreError::LogFull));
    let stored = rows(&writer);
    let wal = std::fs::metadata(schema::wal_path(&path)).unwrap().len();
    assert!(wal < deletes + 65_536, "{wal}");
    let waiting = writer
        .shared
        .lock()
        .after(RECIPIENT, super::super::BlobId::START, Seconds(0));
    let mut batch = Batch::default();
    for found in &waiting {
        let removed = writer.shared.lock().remove(RECIPIENT, found.id.as_u64());
        batch.add(Write::Remove(removed.into_iter().collect()));
    }
    assert!(
        writer.commit(batch).is_empty(),
        "deletes have room of their own"
    );
    assert!(rows(&writer) < stored);
    drop(reader);
    let (write, mut ticket) = put(&writer, 60_000);
    writer.commit(batch_of(write));
    assert_eq!(ticket.try_outcome(), Some(Ok(())));
    assert!(!writer.is_failing);
}

#[test]
fn retried_deletes_do_not_count_toward_the_batch_limit() {
    let folder = tempfile::tempdir().unwrap();
    let (writer, commands) = writer(&folder.path().join("inbox.db"));
    let removed = |id| Removed {
        recipient: RECIPIENT,
        id,
        bytes: 1,
    };
    let retry = Batch::retry((0..5_000).map(removed).collect());
    assert!(!retry.is_urgent());
    for _ in 0..100 {
        let (write, _) = put(&writer, 300);
        commands.send(Command::Write(write)).unwrap();
    }
    let Collected::Batch(batch) = writer.collect(retry, 0, Cleanup::Due) else {
        panic!("a batch was expected")
    };
    let sizes = (batch.inbox.puts.len(), batch.inbox.removed.len());
    assert_eq!(sizes, (100, 5_000));
}

#[test]
fn idle_cleanup_truncates_the_wal_once_no_reader_blocks_it() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = writer(&path);
    let (write, _ticket) = put(&writer, 300);
    writer.commit(batch_of(write));
    let wal = || std::fs::metadata(schema::wal_path(&path)).unwrap().len();
    assert_ne!(wal(), 0);
    let reader = schema::open_reader(&path).unwrap();
    reader.execute_batch("BEGIN; SELECT * FROM meta").unwrap();
    assert_eq!(writer.cleanup_step(Cleanup::Due), Cleanup::Blocked(1));
    assert_eq!(
        writer.cleanup_step(Cleanup::Blocked(1)),
        Cleanup::Blocked(2)
    );
    drop(reader);
    assert_eq!(writer.cleanup_step(Cleanup::Blocked(2)), Cleanup::Done);
    assert_eq!(wal(), 0);
}

#[test]
fn a_full_disk_is_answered_and_recovered_from() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _commands) = writer(&folder.path().join("inbox.db"));
    let (write, mut stored) = put(&writer, 300);
    assert!(writer.commit(batch_of(write)).is_empty());
    assert_eq!(stored.try_outcome(), Some(Ok(())));
    let limit = |writer: &Writer, pages: u32| {
        let pragma = format!("PRAGMA max_page_count = {pages}");
        writer
            .connection
            .query_row(&pragma, [], |_| Ok(()))
            .unwrap();
    };
    limit(&writer, 10);
    let (write, mut refused) = put(&writer, 60_000);
    let mut batch = batch_of(write);
    let id = writer
        .shared
        .lock()
        .after(RECIPIENT, super::super::BlobId::START, Seconds(0));
    let removed = writer
        .shared
        .lock()
        .remove(RECIPIENT, id[0].id.as_u64())
        .unwrap();
    batch.add(Write::Remove(vec![removed]));
    let retry = writer.commit(batch);
    assert_eq!(refused.try_outcome(), Some(Err(StoreError::DiskFull)));
    assert_eq!(retry.inbox.removed, [removed], "the delete is tried again");
    assert!(!retry.is_urgent() && writer.is_failing);
    assert_eq!(
        writer.shared.lock().stats().blobs,
        0,
        "nothing is left reserved or stored"
    );
    limit(&writer, 1 << 30);
    let (write, mut stored) = put(&writer, 60_000);
    let mut batch = retry;
    batch.add(write);
    assert!(writer.commit(batch).is_empty());
    assert_eq!(stored.try_outcome(), Some(Ok(())));
    assert!(!writer.is_failing);
    let rows = "SELECT count(*) FROM blobs";
    let count: u32 = writer
        .connection
        .query_row(rows, [], |row| row.get(0))
        .unwrap();
    assert_eq!(count, 1);
}

#[test]
fn below_the_floor_of_free_space_puts_are_refused_and_deletes_are_not() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _commands) = writer(&folder.path().join("inbox.db"));
    let (write, _) = put(&writer, 300);
    writer.commit(batch_of(write));
    writer.disk = DiskFloor::new(&folder.path().join("inbox.db"), 1 << 60);
    let (write, mut refused) = put(&writer, 300);
    let mut batch = batch_of(write);
    let id = writer
        .shared
        .lock()
        .after(RECIPIENT, super::super::BlobId::START, Seconds(0));
    let removed = writer
        .shared
        .lock()
        .remove(RECIPIENT, id[0].id.as_u64())
        .unwrap();
    batch.add(Write::Remove(vec![removed]));
    assert!(writer.commit(batch).is_empty());
    assert_eq!(refused.try_outcome(), Some(Err(StoreError::DiskFull)));
    let rows = "SELECT count(*) FROM blobs";
    let count: u32 = writer
        .connection
        .query_row(rows, [], |row| row.get(0))
        .unwrap();
    assert_eq!(count, 0);
}
