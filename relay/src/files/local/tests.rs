//! Tests of storage faults and of the order of storage operations, which clients can't observe.

use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::FutureExt as _;
use sealpost_protocol::limit::CHUNK_BYTES;
use sealpost_protocol::transfer::{Layout, PayloadKey};
use sealpost_testkit::wait::blocking_until;

use super::*;
use crate::config::FilesConfig;
use crate::expiry::RelayClock;
use crate::files::record::Record;
use crate::os::clock::SystemClock;
use crate::os::system_rng;

const MIB: u64 = CHUNK_BYTES as u64;
const FLOOR: u64 = 100 * MIB;

/// A store that keeps nothing, logs its calls, and fails one of them on request.
#[derive(Default)]
struct Script {
    calls: Mutex<Vec<&'static str>>,
    fault: Mutex<Option<(&'static str, io::ErrorKind)>>,
    free_bytes: AtomicU64,
}

impl Script {
    fn call(&self, name: &'static str) -> io::Result<()> {
        lock(&self.calls).push(name);
        let fault = lock(&self.fault).take_if(|(failing, _)| *failing == name);
        fault.map_or(Ok(()), |(_, kind)| Err(kind.into()))
    }

    fn fail(&self, name: &'static str, kind: io::ErrorKind) {
        *lock(&self.fault) = Some((name, kind));
    }
}

impl ChunkStore for Arc<Script> {
    fn load(&self) -> io::Result<Vec<(TransferId, io::Result<Record>)>> {
        self.call("load").map(|()| Vec::new())
    }

    fn create(&self, _: &TransferId, _: &Record) -> io::Result<()> {
        self.call("create")
    }

    fn update(&self, _: &TransferId, _: &Record) -> io::Result<()> {
        self.call("update")
    }

    fn write_chunk(&self, _: &TransferId, _: u32, _: &[u8]) -> io::Result<()> {
        self.call("write")
    }

    fn sync_chunks(&self, _: &TransferId) -> io::Result<()> {
        self.call("sync")
    }

    fn read_chunk(&self, _: &TransferId, _: u32, _: &mut [u8]) -> io::Result<()> {
        self.call("read")
    }

    fn remove_chunks(&self, _: &TransferId) -> io::Result<()> {
        self.call("remove chunks")
    }

    fn remove(&self, _: &TransferId) -> io::Result<()> {
        self.call("remove")
    }

    fn free_bytes(&self) -> Option<u64> {
        Some(self.free_bytes.load(Ordering::Relaxed))
    }
}

/// Files on a disk that has 5 MiB above the floor, half of which belongs to messages.
async fn files(script: &Arc<Script>) -> Arc<LocalTransfers> {
    script.free_bytes.store(FLOOR + 5 * MIB, Ordering::Relaxed);
    let mut config = FilesConfig::bundled();
    config.disk_free_bytes_min = FLOOR / 2;
    let store = Box::new(Arc::clone(script));
    let clock = RelayClock::new(Arc::new(SystemClock));
    LocalTransfers::load(store, Files::new(config, clock), FLOOR / 2).await
}

/// Begins an upload of three chunks.
async fn begin(files: &Arc<LocalTransfers>, number: u8) -> Result<Box<dyn Upload>, Rejection> {
    let request = UploadRequest {
        id: TransferId::from_bytes([number; 32]),
        layout: Layout::new(3 * MIB).unwrap(),
        recipients: Vec::new(),
        bytes_max: u64::MAX,
        accounts: None,
    };
    files.upload(request).await
}

async fn write(files: &LocalTransfers, upload: &dyn Upload, index: u32) -> Result<(), Rejection> {
    let mut chunk = files.files.buffer(CHUNK_BYTES).await?;
    let key = PayloadKey::seal(&mut chunk, &mut system_rng()).unwrap();
    upload.write(index, key, chunk).await
}

#[tokio::test]
async fn commit_syncs_a_batch_once_and_then_records_its_count() {
    let script = Arc::default();
    let files = files(&script).await;
    let upload = begin(&files, 1).await.unwrap();
    write(&files, &*upload, 0).await.unwrap();
    write(&files, &*upload, 1).await.unwrap();
    upload.commit(2).await.unwrap();
    let expected = ["load", "create", "write", "write", "sync", "update"];
    assert_eq!(*lock(&script.calls), expected);
    assert_eq!(begin(&files, 1).await.unwrap().first(), 2);
    drop(upload);
    assert!(lock(&files.in_use).is_empty());
}

#[tokio::test]
async fn failed_commit_counts_no_chunk() {
    for (failing, kind, rejection) in [
        ("sync", io::ErrorKind::Other, Rejection::Unavailable),
        ("sync", io::ErrorKind::StorageFull, Rejection::RelayFull),
        ("update", io::ErrorKind::Other, Rejection::Unavailable),
    ] {
        let script = Arc::default();
        let files = files(&script).await;
        let upload = begin(&files, 1).await.unwrap();
        write(&files, &*upload, 0).await.unwrap();
        script.fail(failing, kind);
        assert_eq!(upload.commit(1).await, Err(rejection));
        assert_eq!(begin(&files, 1).await.unwrap().first(), 0);
    }
}

#[tokio::test]
async fn failed_creation_returns_its_reservation() {
    let script = Arc::default();
    let files = files(&script).await;
    script.fail("create", io::ErrorKind::PermissionDenied);
    assert_eq!(begin(&files, 1).await.err(), Some(Rejection::Unavailable));
    let stats = files.files.stats(files.usage());
    assert_eq!((stats.bytes, stats.failures), (0, 1));
}

#[tokio::test]
async fn unwritable_folder_is_a_fault_until_an_upload_begins() {
    let script = Arc::default();
    let files = files(&script).await;
    script.fail("create", io::ErrorKind::StorageFull);
    assert_eq!(begin(&files, 1).await.err(), Some(Rejection::RelayFull));
    assert_eq!(files.fault(), None);
    script.fail("create", io::ErrorKind::PermissionDenied);
    assert_eq!(begin(&files, 1).await.err(), Some(Rejection::Unavailable));
    assert!(files.fault().unwrap().ends_with("(permission denied)"));
    begin(&files, 1).await.unwrap();
    assert_eq!(files.fault(), None);
}

#[tokio::test]
async fn failed_creation_ends_a_read_that_began_meanwhile() {
    let script = Arc::default();
    let files = files(&script).await;
    let transfer = files.transfer(TransferId::from_bytes([1; 32]));
    let (mut creating, mut reading) = (pin!(begin(&files, 1)), pin!(transfer.read(0)));
    {
        // The store's calls wait for this lock.
        let mut fault = lock(&script.fault);
        *fault = Some(("create", io::ErrorKind::StorageFull));
        assert!(creating.as_mut().now_or_never().is_none());
        blocking_until("the quota is reserved", || transfer.progress().is_ok());
        assert!(reading.as_mut().now_or_never().is_none());
    }
    assert_eq!(creating.await.err(), Some(Rejection::RelayFull));
    let read = reading.now_or_never().expect("the read has ended");
    assert_eq!(read.err(), Some(Rejection::TransferUnknown));
}

#[tokio::test]
async fn replaced_upload_can_neither_write_nor_commit() {
    let files = files(&Arc::default()).await;
    let old = begin(&files, 1).await.unwrap();
    write(&files, &*old, 0).await.unwrap();
    let _new = begin(&files, 1).await.unwrap();
    assert_eq!(write(&files, &*old, 1).await, Err(Rejection::Unavailable));
    assert_eq!(old.commit(1).await, Err(Rejection::Unavailable));
}

#[tokio::test]
async fn disk_space_is_promised_to_connected_uploaders_only() {
    let script = Arc::default();
    let files = files(&script).await;
    let first = begin(&files, 1).await.unwrap();
    assert!(
        begin(&files, 2).await.is_ok(),
        "an empty upload holds one chunk"
    );
    write(&files, &*first, 0).await.unwrap();
    first.commit(1).await.unwrap();
    script.free_bytes.fetch_sub(MIB, Ordering::Relaxed);
    assert_eq!(begin(&files, 2).await.err(), Some(Rejection::RelayFull));
    drop(first);
    assert!(begin(&files, 2).await.is_ok());
}

#[tokio::test]
async fn chunk_is_not_written_below_the_floor() {
    let script = Arc::default();
    let files = files(&script).await;
    let upload = begin(&files, 1).await.unwrap();
    script.free_bytes.store(FLOOR + MIB - 1, Ordering::Relaxed);
    assert_eq!(write(&files, &*upload, 0).await, Err(Rejection::RelayFull));
    script.free_bytes.store(FLOOR + MIB, Ordering::Relaxed);
    assert_eq!(write(&files, &*upload, 0).await, Ok(()));
}

#[tokio::test]
async fn unreadable_store_refuses_uploads() {
    let script = Arc::<Script>::default();
    script.fail("load", io::ErrorKind::PermissionDenied);
    let files = files(&script).await;
    assert_eq!(begin(&files, 1).await.err(), Some(Rejection::Unavailable));
    assert_eq!(*lock(&script.calls), ["load"]);
}
