//! Tests of vacuuming: it must keep the WAL small, and must not make pushes fail.

use std::path::Path;
use std::sync::mpsc::Sender;

use rusqlite::hooks::{AuthAction, AuthContext, Authorization};
use sealpost_protocol::key::NoisePublic;

use super::tests::{batch_of, put, writer};
use super::*;
use crate::store::schema;

/// The size at which the WAL restarts, plus one vacuum step.
const IDLE_WAL_BYTES_MAX: u64 = 14 * 1_024 * 1_024;

/// A store of 40 MB, the older half of which is deleted while nobody reads.
fn half_drained(path: &Path) -> (Writer, Sender<Command>) {
    let (mut writer, commands) = writer(path);
    let sound = "INSERT INTO recipients VALUES (7, zeroblob(32));
        UPDATE meta SET blobs = 1, bytes = 1;
        WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 640)
        INSERT INTO blobs SELECT id, 7, 10, zeroblob(60000) FROM n;
        DELETE FROM blobs WHERE id <= 320;";
    writer.connection.execute_batch(sound).unwrap();
    assert!(writer.wal.truncate(&writer.connection));
    writer.pace.tidy_after = Duration::ZERO;
    (writer, commands)
}

fn wal_bytes(path: &Path) -> u64 {
    std::fs::metadata(schema::wal_path(path)).unwrap().len()
}

/// Runs the idle cleanup to its end, and returns the peak WAL size and the final state.
fn run_cleanup(writer: &mut Writer, path: &Path) -> (u64, Cleanup) {
    let (mut longest, mut cleanup) = (0, Cleanup::Due);
    loop {
        cleanup = writer.cleanup_step(cleanup);
        longest = longest.max(wal_bytes(path));
        if cleanup != Cleanup::Running {
            return (longest, cleanup);
        }
    }
}

#[test]
fn idle_vacuum_keeps_the_wal_small() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = half_drained(&path);
    let before = std::fs::metadata(&path).unwrap().len();
    let (longest, cleanup) = run_cleanup(&mut writer, &path);
    assert!(longest <= IDLE_WAL_BYTES_MAX, "{longest}");
    assert_eq!((cleanup, wal_bytes(&path)), (Cleanup::Done, 0));
    let after = std::fs::metadata(&path).unwrap().len();
    assert!(after < before * 6 / 10, "{after} of {before}");
}

#[test]
fn vacuum_pauses_while_an_external_reader_blocks_checkpoints() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = half_drained(&path);
    let reader = schema::open_reader(&path).unwrap();
    reader.execute_batch("BEGIN; SELECT * FROM meta").unwrap();
    let mut longest = 0;
    for _ in 0..3 {
        let (bytes, cleanup) = run_cleanup(&mut writer, &path);
        longest = longest.max(bytes);
        assert_eq!(cleanup, Cleanup::Blocked(1));
    }
    assert!(longest <= IDLE_WAL_BYTES_MAX, "{longest}");
    drop(reader);
    assert_eq!(run_cleanup(&mut writer, &path).1, Cleanup::Done);
}

/// On a full disk, a WAL that can't be checkpointed must not grow.
#[test]
fn refused_pushes_do_not_grow_a_blocked_wal() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = half_drained(&path);
    let reader = schema::open_reader(&path).unwrap();
    reader.execute_batch("BEGIN; SELECT * FROM meta").unwrap();
    let (write, _ticket) = put(&writer, 300);
    writer.commit(batch_of(write));
    writer.disk = DiskFloor::new(&path, 1 << 60);
    let before = wal_bytes(&path);
    for _ in 0..3 {
        let (write, mut refused) = put(&writer, 300);
        writer.commit(batch_of(write));
        assert_eq!(refused.try_outcome(), Some(Err(StoreError::DiskFull)));
        assert_eq!(writer.cleanup_step(Cleanup::Due), Cleanup::Blocked(1));
    }
    assert_eq!(wal_bytes(&path), before);
}

#[test]
fn failed_vacuum_does_not_fail_pushes() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = half_drained(&path);
    let removed = Removed {
        recipient: NoisePublic::from_bytes([9; 32]),
        id: 1,
        bytes: 1,
    };
    let deny = |context: AuthContext<'_>| match context.action {
        AuthAction::Pragma {
            pragma_name: "incremental_vacuum",
            ..
        } => Authorization::Deny,
        _ => Authorization::Allow,
    };
    writer.connection.authorizer(Some(deny)).unwrap();
    let (write, mut stored) = put(&writer, 300);
    let mut batch = batch_of(write);
    batch.add(Write::Remove(vec![removed]));
    assert!(writer.commit(batch).is_empty());
    assert_eq!(stored.try_outcome(), Some(Ok(())));
    writer.after_commit(true);
    let file = || std::fs::metadata(&path).unwrap().len();
    assert!(writer.wal.truncate(&writer.connection));
    let kept = file();
    let none: Option<fn(AuthContext<'_>) -> Authorization> = None;
    writer.connection.authorizer(none).unwrap();
    writer.after_commit(true);
    assert!(writer.wal.truncate(&writer.connection));
    assert!(file() < kept, "nor does it wait for silence");
}
