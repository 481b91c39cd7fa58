use std::time::Duration;

use sealpost_protocol::key::NoisePublic;
use sealpost_testkit::wait::until;

use super::*;
use crate::limits::StoreLimits;
use crate::store::{
    Blob, BlobId, InboxStore as _, PutRoom, SqliteStore, StoreSettings, WriterPace, back_up,
};

const NOW_MS: u64 = 1_800_000_000_000;
const DEVICE: NoisePublic = NoisePublic::from_bytes([1; 32]);
const NEVER: Duration = Duration::from_secs(3_600);

/// Enough envelopes of 60,000 bytes for more than one segment.
const MANY: u32 = 400;

fn open(path: &Path, tidy_after: Duration) -> Result<SqliteStore, StoreOpenError> {
    open_with_floor(path, tidy_after, 0)
}

fn open_with_floor(
    path: &Path,
    tidy_after: Duration,
    disk_free_bytes_min: u64,
) -> Result<SqliteStore, StoreOpenError> {
    let settings = StoreSettings {
        limits: StoreLimits {
            disk_free_bytes_min,
            ..StoreLimits::default()
        },
        life_ms: 60_000,
        pace: WriterPace {
            deletes_linger: Duration::from_millis(1),
            tidy_after,
        },
    };
    SqliteStore::open(path, settings, false)
}

/// Every tenth is too small for the spool.
fn envelope(number: u32) -> Bytes {
    let words = if number.is_multiple_of(10) {
        75
    } else {
        15_000
    };
    number.to_be_bytes().repeat(words).into()
}

/// Queues the envelopes while the writer is held up, so that they share their commits.
async fn fill(store: &SqliteStore, count: u32) {
    let (release, held) = std::sync::mpsc::channel::<()>();
    let queueing = async move {
        let put = |number| store.put(DEVICE, envelope(number), PutRoom::uncounted(), NOW_MS);
        let tickets = Vec::from_iter((0..count).map(put));
        drop(release);
        tickets
    };
    let (_, tickets) = tokio::join!(biased; store.run(move |_| held.recv()), queueing);
    for ticket in tickets {
        ticket.unwrap().outcome().await.unwrap();
    }
}

async fn read_all(store: &SqliteStore) -> Vec<Blob> {
    let (mut cursor, mut blobs) = (BlobId::START, Vec::new());
    loop {
        let chunk = store.read(DEVICE, cursor, NOW_MS).await.unwrap();
        if chunk.through == cursor {
            return blobs;
        }
        cursor = chunk.through;
        blobs.extend(chunk.blobs);
    }
}

async fn assert_holds(store: &SqliteStore, numbers: impl Iterator<Item = u32>) {
    let found = read_all(store).await.into_iter().map(|blob| blob.envelope);
    assert!(found.eq(numbers.map(envelope)));
}

async fn delete_unless(store: &SqliteStore, is_kept: impl Fn(u32) -> bool) {
    let blobs = (0..).zip(read_all(store).await);
    let gone = blobs.filter(|(number, _)| !is_kept(*number));
    store.delete_all(DEVICE, &Vec::from_iter(gone.map(|(_, blob)| blob.id)));
}

fn segments(path: &Path) -> Vec<u64> {
    SpoolFolder::beside(path).list().collect()
}

#[tokio::test]
async fn spooled_envelopes_survive_a_restart_and_leave_with_their_segments() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let store = open(&path, NEVER).unwrap();
    fill(&store, MANY).await;
    let before = store.sums();
    store.close().await.unwrap();
    assert_eq!(segments(&path).len(), 2);
    assert!(fs::metadata(&path).unwrap().len() < 1 << 20);

    let store = open(&path, NEVER).unwrap();
    assert_eq!(store.sums(), before);
    assert_holds(&store, 0..MANY).await;
    delete_unless(&store, |_| false).await;
    until("the segments are deleted", || segments(&path).is_empty()).await;
}

#[tokio::test]
async fn small_store_is_one_file_when_closed_or_idle() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let store = open(&path, NEVER).unwrap();
    fill(&store, 40).await;
    assert_eq!(segments(&path).len(), 1);
    store.close().await.unwrap();
    assert!(segments(&path).is_empty());
    assert_holds(&open(&path, NEVER).unwrap(), 0..40).await;

    let path = folder.path().join("idle.db");
    let store = open(&path, Duration::from_millis(1)).unwrap();
    fill(&store, MANY).await;
    delete_unless(&store, |number| number % 7 == 0).await;
    until("the segments are compacted", || segments(&path).is_empty()).await;
    assert_holds(&store, (0..MANY).step_by(7)).await;
}

#[tokio::test]
async fn refused_pushes_free_sparse_segments_on_a_disk_at_its_floor() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let store = open(&path, NEVER).unwrap();
    fill(&store, MANY).await;
    store.close().await.unwrap();

    let store = open_with_floor(&path, NEVER, 1 << 60).unwrap();
    delete_unless(&store, |number| number % 7 == 0).await;
    for _ in 0..2 {
        let put = store.put(DEVICE, envelope(0), PutRoom::uncounted(), NOW_MS);
        assert!(put.unwrap().outcome().await.is_err());
    }
    until("the segments are compacted", || segments(&path).is_empty()).await;
    assert_holds(&store, (0..MANY).step_by(7)).await;
}

#[test]
fn busy_store_compacts_only_when_most_of_its_segments_is_waste() {
    let spool = |live_bytes: &[u64]| Spool {
        folder: SpoolFolder::beside(Path::new("inbox.db")),
        segments: BTreeMap::from_iter((1..).zip(live_bytes).map(|(last_id, live_bytes)| {
            let segment = Segment {
                bytes: SEGMENT_BYTES,
                live_bytes: *live_bytes,
                last_id,
                is_unreadable: false,
            };
            (last_id, segment)
        })),
        open: None,
    };
    let (full, few) = (SEGMENT_BYTES, 1 << 20);
    assert_eq!(spool(&[full, full]).sparse_segment(true), None);
    assert_eq!(spool(&[full, few, full]).sparse_segment(true), Some(2));
    assert_eq!(spool(&[full, few, full]).sparse_segment(false), None);
    let mut pinned = spool(&[few, few, 1, few, few]);
    assert_eq!(pinned.sparse_segment(false), Some(3));
    pinned.segments.get_mut(&3).unwrap().is_unreadable = true;
    assert_eq!(pinned.sparse_segment(false), Some(1));
}

#[tokio::test]
async fn missing_or_short_segment_is_reported_and_an_orphan_is_deleted() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let store = open(&path, NEVER).unwrap();
    fill(&store, MANY).await;
    store.close().await.unwrap();
    let spool = SpoolFolder::beside(&path);
    let (first, whole) = (spool.path(2), fs::read(spool.path(2)).unwrap());
    fs::write(&first, &whole[..whole.len() - 1]).unwrap();
    assert_eq!(open(&path, NEVER).err(), Some(StoreOpenError::Damaged));
    fs::remove_file(&first).unwrap();
    assert_eq!(open(&path, NEVER).err(), Some(StoreOpenError::Damaged));

    fs::write(&first, whole).unwrap();
    fs::write(spool.path(9_999), "left by a crash").unwrap();
    let store = open(&path, NEVER).unwrap();
    fill(&store, 1).await;
    until("the orphan is deleted", || segments(&path).len() == 2).await;
    assert_holds(&store, (0..MANY).chain(0..1)).await;
}

#[tokio::test]
async fn envelopes_go_into_the_database_if_the_spool_cannot_be_written() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    fs::write(SpoolFolder::beside(&path).0, "not a folder").unwrap();
    let store = open(&path, NEVER).unwrap();
    fill(&store, 40).await;
    assert_holds(&store, 0..40).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn backup_is_one_file_without_the_blobs_that_were_delivered_meanwhile() {
    let folder = tempfile::tempdir().unwrap();
    let (path, copy) = (folder.path().join("inbox.db"), folder.path().join("copy"));
    let store = open(&path, NEVER).unwrap();
    fill(&store, MANY).await;
    let is_kept = |number: u32| number.is_multiple_of(10) || number >= 350;
    let mut delivering = Some(async {
        delete_unless(&store, is_kept).await;
        until("a segment is deleted", || segments(&path).len() == 1).await;
    });
    let runtime = tokio::runtime::Handle::current();
    let deliver = |_| delivering.take().map_or((), |work| runtime.block_on(work));
    tokio::task::block_in_place(|| back_up(&path, &copy, deliver)).unwrap();
    assert!(segments(&copy).is_empty());
    let restored = open(&copy, NEVER).unwrap();
    assert_holds(&restored, (0..MANY).filter(|number| is_kept(*number))).await;
}
