//! Transfers between engines when a relay, a disk or a sender misbehaves.

mod deletion;
mod fairness;
mod finished;
mod from_members;
mod keys;
mod late_member;
mod passed_on;
mod removal;
mod several_relays;
mod timers;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rand_core::Rng as _;
use sealpost_engine::clock::{Clock as _, SteppedClock, SystemClock};
use sealpost_engine::group::AddedServers;
use sealpost_engine::system_rng;
use sealpost_engine::transfer::{
    Destination, Failure, Item, Outgoing, SealedFiles, SendOptions, State, Status, TransferError,
    Transfers, Wait,
};
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::limit::{CHUNK_BYTES, TRANSFER_LIFE_MS};
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::transfer::{
    ChunkError, ChunkSealer, Entry, FileOffer, Listing, TransferSeed,
};
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until, until_async, until_some};
use tempfile::TempDir;

use super::devices::{Device, Home, pair, paired_group, until_quiet};

struct Member {
    device: Device,
    transfers: Transfers,
    folder: TempDir,
    home: Home,
}

impl Member {
    async fn start(home: Home, relay: &TestRelay) -> Self {
        Self::new(home.start(Some(relay.address())).await, home)
    }

    fn new(device: Device, home: Home) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let transfers = Transfers::new(device.engine.clone(), folder.path().join("files"), |_| {});
        Self {
            device,
            transfers,
            folder,
            home,
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    async fn restart(&mut self) {
        self.transfers.close().await;
        self.transfers = Transfers::new(self.device.engine.clone(), self.path("files"), |_| {});
        self.transfers.refresh().await;
    }

    async fn try_send(&self, content: &[u8]) -> Result<u64, TransferError> {
        let path = self.path("secret plan.bin");
        fs::write(&path, content).unwrap();
        self.try_send_path(path).await
    }

    async fn try_send_path(&self, path: PathBuf) -> Result<u64, TransferError> {
        let mut id = [0; 16];
        system_rng().fill_bytes(&mut id);
        self.try_send_as(id, path).await
    }

    async fn try_send_as(&self, id: [u8; 16], path: PathBuf) -> Result<u64, TransferError> {
        let items = vec![Item::unpatched(path)];
        let outgoing = Outgoing {
            id,
            items,
            caption: String::new(),
            thumbnail: None,
        };
        Ok(self
            .transfers
            .send_with(outgoing, SendOptions::default())
            .await?
            .position)
    }

    async fn upload(&self, content: &[u8]) -> u64 {
        let position = self.try_send(content).await.unwrap();
        self.until(position, State::Done).await;
        position
    }

    /// Waits until there are `count` offers, and returns the position of the newest.
    async fn arrival(&self, count: usize) -> u64 {
        until_some("the offer arrives", async || {
            let offers = self.device.engine.file_messages(None, 9).await.unwrap();
            (offers.len() == count).then(|| offers[0].position)
        })
        .await
    }

    async fn save(&self, position: u64) {
        let destination = Destination {
            folder: self.path("out"),
            name: None,
            replace: false,
        };
        self.transfers.save(position, destination).await.unwrap();
    }

    async fn until(&self, position: u64, state: State) -> Status {
        until_some(&format!("{state:?}"), async || {
            Some(self.transfers.status(position).await.unwrap())
                .filter(|status| status.state == state)
        })
        .await
    }

    async fn until_failed(&self, position: u64) {
        until_async("the transfer has failed", async || {
            let status = self.transfers.status(position).await.unwrap();
            matches!(status.state, State::Failed(_))
        })
        .await;
    }

    async fn remove(&self, other: &Self) {
        let id = other.device.engine.me().id;
        self.device
            .engine
            .remove_with(id, AddedServers::Drop)
            .await
            .unwrap();
        self.transfers.refresh().await;
    }

    async fn offer_history(&self, to: &Self) {
        let id = to.device.engine.me().id;
        self.transfers.send_history(id, 0).await.unwrap();
    }

    async fn until_histories(&self, count: usize) {
        until_async("the number of histories", async || {
            self.transfers.histories().await.unwrap().len() == count
        })
        .await;
    }

    async fn until_members(&self, count: usize) {
        let members = || self.device.engine.members().len();
        until("the number of members", || members() == count).await;
    }

    async fn assert_saved(&self, position: u64, content: &[u8]) {
        let status = self.until(position, State::Done).await;
        assert!(fs::read(&status.saved[0]).unwrap() == content);
        assert_eq!(entries(&self.path("out")), status.saved);
    }
}

/// Starts a relay with the defaults, and a group that is already paired.
async fn members<const N: usize>() -> (TestRelay, [Member; N]) {
    let (relay, group) = paired_group().await;
    (relay, group.map(|(home, device)| Member::new(device, home)))
}

async fn two(relay: &TestRelay) -> (Member, Member) {
    let (a, b) = (
        Member::start(Home::new("A"), relay).await,
        Member::start(Home::new("B"), relay).await,
    );
    pair(&a.device, &b.device).await;
    (a, b)
}

/// Adds a third member to the group of `admitter` and `other`.
async fn third(admitter: &Member, other: &Member, relay: &TestRelay) -> Member {
    let c = Member::start(Home::new("C"), relay).await;
    pair(&admitter.device, &c.device).await;
    until_quiet(&[admitter, other, &c].map(|member| &member.device.engine)).await;
    c
}

fn content(chunks: usize) -> Vec<u8> {
    let mut bytes = vec![0; chunks * CHUNK_BYTES];
    system_rng().fill_bytes(&mut bytes);
    bytes
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect()
}

fn chunk_file(folder: &Path) -> PathBuf {
    let is_chunks = |path: &PathBuf| path.extension().is_some_and(|one| one == "chunks");
    entries(folder).into_iter().find(is_chunks).unwrap()
}

fn relay_folder(relay: &TestRelay) -> PathBuf {
    relay.store_path().with_extension("files")
}

/// Modifies a file, and returns its previous contents.
fn edit(path: &Path, change: impl FnOnce(&mut [u8])) -> Vec<u8> {
    let before = fs::read(path).unwrap();
    let mut bytes = before.clone();
    change(&mut bytes);
    fs::write(path, bytes).unwrap();
    before
}

async fn until_relay_holds(relay: &TestRelay, transfers: u64) {
    until("the relay's count of transfers", || {
        relay.running().file_stats().transfers == transfers
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn one_upload_serves_all_recipients_and_the_last_one_frees_the_relay() {
    let (relay, [a, b, c]) = members().await;
    let bytes = content(2);
    a.upload(&bytes).await;
    for (member, left) in [(&b, 1), (&c, 0)] {
        let position = member.arrival(1).await;
        member.save(position).await;
        member.assert_saved(position, &bytes).await;
        member.transfers.close().await;
        until_relay_holds(&relay, left).await;
    }
    let stats = relay.running().file_stats();
    assert_eq!(stats.sent_bytes, 2 * stats.received_bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_profile_nor_relay_holds_a_name_or_contents_in_the_clear() {
    let (relay, [a, b]) = members().await;
    let is_sealed = |folder: PathBuf| {
        let files = entries(&folder)
            .into_iter()
            .map(|path| fs::read(path).unwrap());
        let all = files.collect::<Vec<_>>().concat();
        all.len() > 4_096 && !all.windows(11).any(|part| part == b"secret plan")
    };
    a.upload(b"the secret plan").await;
    assert!(is_sealed(a.path("files")) && is_sealed(relay_folder(&relay)));
    let position = b.arrival(1).await;
    b.transfers.set_auto_fetch(100);
    b.save(position).await;
    b.assert_saved(position, b"the secret plan").await;
    assert!(is_sealed(b.path("files")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_or_swapped_chunk_stops_a_save_until_the_relay_is_repaired() {
    let damages: [fn(&mut [u8]); 2] = [
        |bytes| bytes[2 * CHUNK_BYTES + 99] ^= 1,
        |bytes| bytes[CHUNK_BYTES..3 * CHUNK_BYTES].rotate_left(CHUNK_BYTES),
    ];
    for damage in damages {
        let (relay, [a, b]) = members().await;
        let bytes = content(3);
        a.upload(&bytes).await;
        let stored = chunk_file(&relay_folder(&relay));
        let (intact, position) = (edit(&stored, damage), b.arrival(1).await);
        b.save(position).await;
        b.until(position, State::Failed(Failure::Damaged)).await;
        assert!(!b.path("out/secret plan.bin").exists());
        fs::write(stored, intact).unwrap();
        b.transfers.resume(position).await.unwrap();
        b.assert_saved(position, &bytes).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_copy_in_the_profile_is_replaced_from_the_relay() {
    let (_relay, [a, _b]) = members().await;
    let bytes = content(2);
    let position = a.upload(&bytes).await;
    edit(&chunk_file(&a.path("files")), |bytes| {
        bytes[CHUNK_BYTES + 99] ^= 1
    });
    a.save(position).await;
    a.assert_saved(position, &bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_save_whose_partial_folder_was_deleted_starts_again() {
    let (relay, [a, mut b]) = members().await;
    let bytes = content(16);
    a.upload(&bytes).await;
    let stored = chunk_file(&relay_folder(&relay));
    let intact = edit(&stored, |bytes| bytes[15 * CHUNK_BYTES] ^= 1);
    let position = b.arrival(1).await;
    b.save(position).await;
    let stopped = b.until(position, State::Failed(Failure::Damaged)).await;
    assert!(stopped.done_bytes > 0);
    fs::write(stored, intact).unwrap();
    fs::remove_dir_all(b.path("out")).unwrap();
    b.restart().await;
    b.transfers.resume(position).await.unwrap();
    b.assert_saved(position, &bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_waits_for_room_on_the_relay_and_one_that_can_never_fit_is_refused() {
    let quota = 3 * CHUNK_BYTES as u64;
    let relay = TestRelay::builder()
        .files(|files| files.bytes_max = Some(quota))
        .start()
        .await;
    let ((a, b), bytes) = (two(&relay).await, content(2));
    assert_eq!(a.try_send(&content(3)).await, Err(Failure::TooLarge.into()));
    a.upload(&bytes).await;
    let first = b.arrival(1).await;
    let waiting = a.try_send(&bytes).await.unwrap();
    a.until(waiting, State::Waiting(Wait::RelayFull)).await;
    let second = b.arrival(2).await;
    b.save(second).await;
    b.until(second, State::Waiting(Wait::Sender)).await;
    b.transfers.fetch(first).await.unwrap();
    b.assert_saved(second, &bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_sent_while_the_relay_is_down_completes_when_it_is_back() {
    let (mut relay, [mut a, b]) = members().await;
    relay.stop().await;
    let sent = a.try_send(b"").await.unwrap();
    a.restart().await;
    assert!(!a.until(sent, State::Waiting(Wait::Relay)).await.is_uploaded);
    relay.resume().await;
    let position = b.arrival(1).await;
    b.save(position).await;
    b.assert_saved(position, b"").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_relay_takes_the_files_of_a_member_without_the_token() {
    let mut relay = TestRelay::start().await;
    let token = relay.make_private("family");
    relay.restart().await;
    let (a, b) = (
        Member::start(Home::new("A"), &relay).await,
        Member::start(Home::new("B"), &relay).await,
    );
    let key = *relay.address().public_key();
    a.device.engine.set_access_token(key, token).await.unwrap();
    pair(&a.device, &b.device).await;
    b.upload(b"hello").await;
    let position = a.arrival(1).await;
    a.save(position).await;
    a.assert_saved(position, b"hello").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_transfer_that_no_member_has_fails_and_leaves_nothing() {
    let mut relay = TestRelay::start().await;
    let (clock, mut home) = (
        Arc::new(SteppedClock::new(SystemClock.now_ms())),
        Home::new("B"),
    );
    home.clock = Arc::<SteppedClock>::clone(&clock);
    let (a, b) = (
        Member::start(Home::new("A"), &relay).await,
        Member::start(home, &relay).await,
    );
    pair(&a.device, &b.device).await;
    a.transfers
        .remove_copy(a.upload(b"hello").await)
        .await
        .unwrap();
    a.serve().await;
    let position = b.arrival(1).await;
    relay.stop().await;
    fs::remove_dir_all(relay_folder(&relay)).unwrap();
    relay.resume().await;
    b.save(position).await;
    b.until(position, State::Waiting(Wait::Sender)).await;
    clock.advance(TRANSFER_LIFE_MS + 3_600_000);
    let status = b.until(position, State::Failed(Failure::Expired)).await;
    assert!(status.saving_to.is_none() && entries(&b.path("out")).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_save_fails_if_the_listing_does_not_match_the_offer() {
    let (_relay, [a, b]) = members().await;
    let listing = |name: &str| {
        let entry = Entry {
            parent: None,
            name: name.into(),
            size: Some(0),
            modified_s: 0,
        };
        Listing::new(vec![entry]).unwrap()
    };
    let seed = TransferSeed::generate(&mut system_rng());
    let sealer = ChunkSealer::new(&seed, listing("photo.exe").encode(), 0).unwrap();
    let offer = FileOffer::new(sealer.access().clone(), &listing("photo.jpg"), 0);
    let files = SealedFiles {
        id: [1; 16],
        phone: DeviceName::of_phone("Phone"),
        seed,
        offer,
    };
    let sent = a
        .transfers
        .relay_to(files, Addressing::default())
        .await
        .unwrap();
    let mut chunk = Vec::new();
    sealer
        .seal(0, &mut chunk, &mut system_rng(), |_, _| {
            Ok::<(), ChunkError>(())
        })
        .unwrap();
    assert_eq!(a.transfers.put_chunk(sent.position, 0, chunk).await, Ok(1));
    let position = b.arrival(1).await;
    b.save(position).await;
    b.until(position, State::Failed(Failure::Damaged)).await;
    assert!(entries(&b.path("out")).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn files_without_a_message_are_removed_at_the_next_start() {
    let (_relay, [mut a, _b]) = members().await;
    let (kept, lost) = (a.upload(b"kept").await, a.upload(b"lost").await);
    let used = a.transfers.space_used().await;
    a.device.engine.delete_message(lost).await.unwrap();
    a.restart().await;
    assert_eq!(a.transfers.space_used().await, used / 2);
    assert_eq!(a.transfers.read(kept, 1..99).await.unwrap(), b"ept");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_save_reads_the_first_and_is_refused_if_that_is_gone_and_nobody_can_be_asked() {
    let (relay, [a, b]) = members().await;
    let bytes = content(2);
    a.upload(&bytes).await;
    let position = b.arrival(1).await;
    b.save(position).await;
    b.assert_saved(position, &bytes).await;
    until_relay_holds(&relay, 0).await;
    let destination = Destination {
        folder: b.path("again"),
        name: None,
        replace: false,
    };
    b.transfers
        .save(position, destination.clone())
        .await
        .unwrap();
    b.until(position, State::Done).await;
    assert!(fs::read(b.path("again/secret plan.bin")).unwrap() == bytes);

    fs::remove_dir_all(b.path("again")).unwrap();
    b.remove(&a).await;
    let again = b.transfers.save(position, destination).await;
    assert_eq!(again, Err(Failure::Released.into()));
    b.until(position, State::Done).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_recipients_save_into_one_folder_without_touching_each_others_work() {
    let (relay, [a, b, c]) = members().await;
    a.upload(&content(3)).await;
    edit(&chunk_file(&relay_folder(&relay)), |bytes| {
        bytes[2 * CHUNK_BYTES] ^= 1
    });
    for member in [&b, &c] {
        let destination = Destination {
            folder: a.path("shared"),
            name: None,
            replace: false,
        };
        let position = member.arrival(1).await;
        member.transfers.save(position, destination).await.unwrap();
        member
            .until(position, State::Failed(Failure::Damaged))
            .await;
    }
    assert_eq!(entries(&a.path("shared")).len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_partial_copy_is_freed_once_it_has_expired() {
    let relay = TestRelay::start().await;
    let clock = Arc::new(SteppedClock::new(SystemClock.now_ms()));
    let mut home = Home::new("B");
    home.clock = Arc::<SteppedClock>::clone(&clock);
    let a = Member::start(Home::new("A"), &relay).await;
    let b = Member::start(home, &relay).await;
    pair(&a.device, &b.device).await;
    a.upload(&content(3)).await;
    edit(&chunk_file(&relay_folder(&relay)), |bytes| {
        bytes[2 * CHUNK_BYTES] ^= 1
    });
    let position = b.arrival(1).await;
    b.transfers.fetch(position).await.unwrap();
    b.until(position, State::Failed(Failure::Damaged)).await;
    assert_eq!(b.transfers.remove_expired_parts().await, 0);
    clock.advance(TRANSFER_LIFE_MS + 3_600_000);
    assert_eq!(
        b.transfers.remove_expired_parts().await,
        2 * CHUNK_BYTES as u64
    );
    assert_eq!(b.transfers.space_used().await, 0);
}
