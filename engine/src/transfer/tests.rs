//! What a start, a deletion and a failed write read and leave behind.

use std::fs;

use tempfile::TempDir;

use super::*;
use crate::core::namespace::Namespace;
use crate::group::OpenOptions;
use crate::keys::MemoryStore;
use crate::os::clock::SystemClock;
use crate::profile::Profile;

/// A device that is alone in its group, so that its transfers are finished at once.
struct Alone {
    transfers: Transfers,
    folder: TempDir,
    _profile: Profile,
}

impl Alone {
    async fn with_transfers(count: u8) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let profile = Profile::open(folder.path(), "default").unwrap();
        let options = OpenOptions {
            directory: profile.directory().to_owned(),
            namespace: Namespace::parse("home").unwrap(),
            profile_id: profile.id(),
            relay: None,
            device_name: "Laptop".to_owned(),
            key_store: Arc::new(MemoryStore::default()),
            clock: Arc::new(SystemClock),
            max_payload_bytes: None,
        };
        let engine = Engine::builder(options).open().await.unwrap();
        let transfers = Transfers::new(engine, folder.path().join("files"), |_| {});
        let path = folder.path().join("photo.jpg");
        fs::write(&path, "photo").unwrap();
        let alone = Self {
            transfers,
            folder,
            _profile: profile,
        };
        for number in 0..count {
            alone.send(number, path.clone()).await;
        }
        alone.transfers.refresh().await;
        alone
    }

    async fn send(&self, number: u8, path: PathBuf) -> u64 {
        let outgoing = Outgoing {
            id: [number; 16],
            items: vec![Item::unpatched(path)],
            caption: String::new(),
            thumbnail: None,
        };
        self.transfers
            .send_with(outgoing, SendOptions::default())
            .await
            .unwrap()
            .position
    }

    async fn rename_table(&self, from: &'static str, to: &'static str) {
        let rename = move |store: &Store| {
            store.rename_table(from, to);
            Ok(())
        };
        self.transfers.group.store(rename).await.unwrap();
    }

    fn files(&self) -> PathBuf {
        self.folder.path().join("files")
    }

    async fn restart(&mut self) {
        self.transfers.close().await;
        let engine = self.transfers.group.engine.clone();
        self.transfers = Transfers::new(engine, self.files(), |_| {});
        self.transfers.refresh().await;
    }

    /// Creates a file that belongs to no offer. Only a search of the whole folder finds it.
    fn plant_orphan(&self) -> PathBuf {
        let path = self.files().join("0123.chunks");
        fs::write(&path, "left over").unwrap();
        path
    }

    /// How many transfers have files, and how many have records.
    async fn stored(&self) -> (usize, usize) {
        let records = self.transfers.group.store(Store::transfer_labels).await;
        (storage::labels(&self.files()).len(), records.unwrap().len())
    }
}

#[tokio::test]
async fn transfers_that_release_0_4_left_without_a_copy_get_one_from_their_source() {
    let alone = Alone::with_transfers(3).await;
    let transfers = &alone.transfers;
    // It kept only the path of a large file, and deleted the copy of a small one to free space.
    for (position, plan) in [(1, r#"{"has_source":true}"#), (2, "{}")] {
        let plan = serde_json::from_str(plan).unwrap();
        let strip = move |transfer: &Transfer| {
            transfer.remove_chunks()?;
            transfer.update(|record| record.plan = plan)
        };
        transfers.change(position, strip).await.unwrap();
    }
    transfers.remove_copy(3).await.unwrap();
    let profile = alone.folder.path().join("profiles");
    Custodian::new(transfers, profile, false).run().await;
    for position in [1, 2] {
        let kept = transfers.wait_for(position, |status| status.is_kept);
        kept.await.unwrap();
    }
    assert!(!transfers.status(3).await.unwrap().is_readable);
}

#[tokio::test]
async fn finished_transfers_leave_memory_and_a_start_reads_none() {
    let mut alone = Alone::with_transfers(80).await;
    assert!(alone.transfers.cache.all().len() <= 33);
    let id = *alone.transfers.load(7).await.unwrap().offer.access.id();
    let orphan = alone.plant_orphan();
    alone.restart().await;
    assert!(alone.transfers.cache.all().is_empty() && orphan.exists());
    assert_eq!(alone.transfers.positions_of(&id), [7].into());
    assert_eq!(alone.transfers.read(7, 0..9).await.unwrap(), b"photo");
}

#[tokio::test]
async fn a_deletion_removes_its_own_files_and_records_and_reads_no_other() {
    let mut alone = Alone::with_transfers(3).await;
    alone.restart().await;
    let orphan = alone.plant_orphan();
    let transfers = &alone.transfers;
    transfers.group.engine.delete_message(2).await.unwrap();
    transfers.clean_up().await;
    assert!(transfers.cache.all().is_empty() && orphan.exists());
    assert_eq!(alone.stored().await, (3, 2));
    for position in [1, 3] {
        assert_eq!(transfers.read(position, 0..9).await.unwrap(), b"photo");
    }
}

#[tokio::test]
async fn the_files_of_an_interrupted_send_are_removed_once() {
    let mut alone = Alone::with_transfers(2).await;
    alone.transfers.group.begin_creating().await.unwrap();
    let orphan = alone.plant_orphan();
    alone.restart().await;
    assert!(!orphan.exists());
    assert_eq!(alone.stored().await, (2, 2));
    let orphan = alone.plant_orphan();
    alone.restart().await;
    assert!(orphan.exists());
}

#[tokio::test]
async fn a_cleanup_spares_the_files_of_a_send_in_progress() {
    let alone = Alone::with_transfers(1).await;
    let group = &alone.transfers.group;
    let _creating = group.creating.lock().await;
    group.begin_creating().await.unwrap();
    let unoffered = alone.plant_orphan();
    alone.transfers.clean_up().await;
    assert!(unoffered.exists());
}

#[tokio::test]
async fn a_transfer_that_was_read_before_its_deletion_is_not_cached() {
    let mut alone = Alone::with_transfers(1).await;
    alone.restart().await;
    let Transfers { group, cache, .. } = &alone.transfers;
    let (generation, stored) = (cache.generation(), group.read_stored(1).await.unwrap());
    group.engine.delete_message(1).await.unwrap();
    alone.transfers.clean_up().await;
    assert!(cache.insert(stored, generation).is_none());
}

#[tokio::test]
async fn a_save_that_stopped_after_its_last_chunk_keeps_the_empty_entries_at_the_end() {
    let alone = Alone::with_transfers(0).await;
    let (transfers, path) = (&alone.transfers, |name| alone.folder.path().join(name));
    fs::create_dir_all(path("album/z")).unwrap();
    fs::write(path("album/a"), "a").unwrap();
    let position = alone.send(1, path("album")).await;
    let [first, destination] = ["first", "out"].map(|name| Destination {
        folder: path(name),
        name: None,
        replace: false,
    });
    // This records which names the drive can hold, so the next save writes no record before its end.
    transfers.save(position, first).await.unwrap();
    let is_done = |status: &Status| status.state == State::Done;
    transfers.wait_for(position, is_done).await.unwrap();
    let transfer = transfers.load(position).await.unwrap();
    let stopped = transfer.stop().await.unwrap();
    let request = transfer.on_disk(|transfer| {
        transfer.update(|record| {
            (record.plan.wants_save, record.destination) = (true, Some(destination))
        })
    });
    request.await.unwrap();
    // Without this table, recording the final names fails.
    alone.rename_table("transfer_record", "hidden").await;
    drop(stopped);
    let is_waiting = |status: &Status| matches!(status.state, State::Waiting(_));
    let status = transfers.wait_for(position, is_waiting).await.unwrap();
    assert_eq!(status.saved_bytes, status.total_bytes);
    alone.rename_table("hidden", "transfer_record").await;
    transfers.resume(position).await.unwrap();
    transfers.wait_for(position, is_done).await.unwrap();
    assert!(path("out/album/a").is_file() && path("out/album/z").is_dir());
}
