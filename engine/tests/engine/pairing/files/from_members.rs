//! A device gets a transfer that the relay no longer has from other members.

use sealpost_engine::group::Receipts;
use sealpost_protocol::conversation::{FileNotice, FileNoticeKind, MessageRef};
use sealpost_protocol::transfer::{OfferProof, UploadSecret};
use tokio::sync::watch;

use super::*;

const GONE: State = State::Failed(Failure::Released);

impl Member {
    /// Answers requests for files from now on, as the client does.
    pub(super) async fn serve(&self) {
        // A listener that held the transfers would keep its own engine open until the process exits.
        let (transfers, (wake, mut woken)) = (self.transfers.clone(), watch::channel(()));
        drop(
            self.device
                .engine
                .on_conversation_event(move |_| wake.send_replace(())),
        );
        tokio::spawn(async move {
            while woken.changed().await.is_ok() {
                transfers.refresh().await;
            }
        });
        self.transfers.refresh().await;
    }

    async fn until_waiting_for(&self, position: u64, name: &str) {
        until_async("the device waits for a member", async || {
            let awaited = self
                .transfers
                .status(position)
                .await
                .unwrap()
                .awaited_member;
            awaited.is_some_and(|member| member.as_str() == name)
        })
        .await;
    }

    /// Waits until this device has stored everything that `sender` has queued.
    async fn hear_from(&self, sender: &Self) {
        until_quiet(&[&sender.device.engine, &self.device.engine]).await;
    }

    async fn downloads(&self) -> usize {
        self.device.engine.details(vec![FILE]).await.unwrap()[&FILE]
            .downloads
            .len()
    }
}

/// The position of the first message on every device.
const FILE: u64 = 1;

/// The relay has deleted a file of `author`. `saver` has saved it, and `asker` has dropped its copy.
/// The author of a large file has only its source.
struct Scene {
    relay: TestRelay,
    author: Member,
    saver: Member,
    asker: Member,
    bytes: Vec<u8>,
}

impl Scene {
    async fn new(chunks: usize) -> Self {
        let (relay, [author, saver, asker]) = members().await;
        let bytes = content(chunks);
        author.upload(&bytes).await;
        saver.save(saver.arrival(1).await).await;
        saver.assert_saved(FILE, &bytes).await;
        asker.transfers.fetch(asker.arrival(1).await).await.unwrap();
        until_relay_holds(&relay, 0).await;
        asker.transfers.remove_copy(FILE).await.unwrap();
        if chunks > 25 {
            author.transfers.remove_copy(FILE).await.unwrap();
        }
        Self {
            relay,
            author,
            saver,
            asker,
            bytes,
        }
    }

    /// Leaves the saved file as the only copy, and has the asker wait for its holder.
    async fn ask_the_saver(&self) {
        self.author.transfers.remove_copy(FILE).await.unwrap();
        self.author.serve().await;
        self.asker.save(FILE).await;
        self.asker.until_waiting_for(FILE, "B").await;
        self.saver.hear_from(&self.asker).await;
    }

    fn uploaded_bytes(&self) -> u64 {
        self.relay.running().file_stats().received_bytes
    }
}

/// Flips one bit, and keeps the size and the modification time.
fn change_unnoticeably(path: &Path, offset: usize) {
    let modified = fs::metadata(path).unwrap().modified().unwrap();
    edit(path, |bytes| bytes[offset] ^= 1);
    let file = fs::File::options().write(true).open(path).unwrap();
    file.set_modified(modified).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_author_uploads_again_from_its_copy_or_its_source() {
    for chunks in [2, 26] {
        let scene = Scene::new(chunks).await;
        let once = scene.uploaded_bytes();
        scene.author.serve().await;
        scene.saver.serve().await;
        scene.asker.save(FILE).await;
        scene.asker.assert_saved(FILE, &scene.bytes).await;
        until_relay_holds(&scene.relay, 0).await;
        assert_eq!(scene.uploaded_bytes(), 2 * once);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_saved_file_is_served_although_the_two_devices_never_run_together() {
    let mut scene = Scene::new(2).await;
    let once = scene.uploaded_bytes();
    scene.ask_the_saver().await;
    scene.asker.transfers.close().await;
    scene.saver.restart().await;
    until("the second upload", || scene.uploaded_bytes() == 2 * once).await;
    scene.saver.transfers.close().await;
    scene.asker.restart().await;
    scene.asker.assert_saved(FILE, &scene.bytes).await;
    until_relay_holds(&scene.relay, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_changed_source_or_saved_file_never_leaves_the_disk() {
    let scene = Scene::new(26).await;
    let once = scene.uploaded_bytes();
    change_unnoticeably(&scene.author.path("secret plan.bin"), 0);
    change_unnoticeably(&scene.saver.path("out/secret plan.bin"), 0);
    scene.author.serve().await;
    scene.saver.serve().await;
    scene.asker.save(FILE).await;
    scene.asker.until(FILE, GONE).await;
    assert_eq!(scene.uploaded_bytes(), once);
    for holder in [&scene.author, &scene.saver] {
        assert_eq!(holder.transfers.chunk(FILE, 0).await, Ok(None));
        assert!(!holder.transfers.status(FILE).await.unwrap().is_readable);
    }

    // A retry asks everybody again, and finds the file that was put back.
    change_unnoticeably(&scene.saver.path("out/secret plan.bin"), 0);
    scene.asker.save(FILE).await;
    scene.asker.assert_saved(FILE, &scene.bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_member_continues_after_a_bad_chunk() {
    let mut scene = Scene::new(20).await;
    let once = scene.uploaded_bytes();
    scene.asker.save(FILE).await;
    scene.asker.until_waiting_for(FILE, "A").await;
    scene.asker.transfers.close().await;
    scene.author.serve().await;
    until("the second upload", || scene.uploaded_bytes() == 2 * once).await;
    edit(&chunk_file(&relay_folder(&scene.relay)), |bytes| {
        bytes[18 * CHUNK_BYTES] ^= 1
    });
    scene.saver.serve().await;
    scene.asker.restart().await;
    scene.asker.assert_saved(FILE, &scene.bytes).await;
    assert!(scene.uploaded_bytes() < 3 * once);
    until_relay_holds(&scene.relay, 0).await;
}

#[derive(Clone, Copy, Debug)]
enum Ending {
    Deleted,
    DeletedByHolder,
    Cancelled,
    AskerRemoved,
}

#[tokio::test(flavor = "multi_thread")]
async fn deleting_cancelling_or_removing_prevents_an_upload_or_deletes_it() {
    use Ending::*;
    for ending in [Deleted, DeletedByHolder, Cancelled, AskerRemoved] {
        for was_served in [false, true] {
            let scene = Scene::new(0).await;
            let (
                Scene {
                    author,
                    saver,
                    asker,
                    ..
                },
                once,
            ) = (&scene, scene.uploaded_bytes());
            scene.ask_the_saver().await;
            // The asker does nothing from here on, so it is the holder that has to act.
            asker.transfers.close().await;
            if was_served {
                saver.transfers.refresh().await;
                until("the second upload", || scene.uploaded_bytes() == 2 * once).await;
            }
            let before = scene.uploaded_bytes();
            match ending {
                Deleted => author
                    .device
                    .engine
                    .delete_for_everyone(FILE)
                    .await
                    .unwrap(),
                DeletedByHolder => saver.device.engine.delete_message(FILE).await.unwrap(),
                Cancelled => author.transfers.cancel(FILE).await.unwrap(),
                AskerRemoved => author.remove(asker).await,
            }
            author.transfers.close().await;
            saver.hear_from(author).await;
            saver.transfers.refresh().await;
            tokio::time::sleep(std::time::Duration::from_millis(300)).await;
            until_relay_holds(&scene.relay, 0).await;
            assert_eq!(scene.uploaded_bytes(), before, "{ending:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_whose_timer_has_run_out_on_its_holder_is_not_served() {
    let relay = TestRelay::start().await;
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
    a.device.engine.set_timer(Some(3_600)).await.unwrap();
    a.upload(b"hello").await;
    b.save(b.arrival(1).await).await;
    until_relay_holds(&relay, 0).await;
    b.serve().await;
    for expected in [State::Done, GONE] {
        a.transfers.remove_copy(FILE).await.unwrap();
        a.transfers.fetch(FILE).await.unwrap();
        a.until(FILE, expected).await;
        clock.advance(2 * 3_600_000);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_needs_its_own_senders_proof_and_only_the_author_can_cancel() {
    let (relay, [a, b]) = members().await;
    fs::write(a.path("a"), "hello").unwrap();
    a.try_send_as([7; 16], a.path("a")).await.unwrap();
    a.until(FILE, State::Done).await;
    a.serve().await;
    let access = &a.device.engine.file_offers(vec![FILE]).await.unwrap()[&FILE].access;
    let [author, asker] = [&a, &b].map(|member| member.device.engine.me().keys.signing);
    let notify = async |kind| {
        let notice = FileNotice::new(
            MessageRef {
                author,
                id: [7; 16],
            },
            kind,
        );
        b.device.engine.send(notice.to_body([8; 16])).await.unwrap();
        a.hear_from(&b).await;
    };
    notify(FileNoticeKind::Cancelled).await;
    let mut uploads = Vec::new();
    for (prover, first_chunk) in [(author, 0), (asker, u32::MAX), (asker, 0)] {
        let secret = UploadSecret::generate(&mut system_rng());
        uploads.push(relay_folder(&relay).join(hex::encode(secret.id().as_bytes()) + ".chunks"));
        let proof = OfferProof::new(access, &prover, &secret.id());
        notify(FileNoticeKind::Request {
            secret,
            first_chunk,
            proof,
        })
        .await;
    }
    until("the valid request is served", || uploads[2].exists()).await;
    assert!(!uploads[0].exists() && !uploads[1].exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_files_of_a_removed_author_come_from_a_remaining_member() {
    let scene = Scene::new(1).await;
    scene.asker.remove(&scene.author).await;
    scene.saver.serve().await;
    scene.asker.save(FILE).await;
    scene.asker.assert_saved(FILE, &scene.bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_author_learns_of_a_download_unless_receipts_are_off() {
    let (_relay, [a, b, c]) = members().await;
    c.device.engine.set_receipts(Receipts::Off).await.unwrap();
    a.upload(b"hello").await;
    for (member, downloads) in [(&c, 0), (&b, 1)] {
        member.save(member.arrival(1).await).await;
        member.assert_saved(FILE, b"hello").await;
        member.transfers.close().await;
        a.hear_from(member).await;
        assert_eq!(a.downloads().await, downloads);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomers_automatic_download_keeps_its_request_across_a_restart() {
    let scene = Scene::new(0).await;
    let mut newcomer = Member::start(Home::new("D"), &scene.relay).await;
    pair(&scene.author.device, &newcomer.device).await;
    scene.author.offer_history(&newcomer).await;
    newcomer.until_histories(1).await;
    newcomer.transfers.refresh().await;
    let position = newcomer.arrival(1).await;
    newcomer.transfers.set_auto_fetch(1_000);
    newcomer.transfers.refresh().await;
    newcomer.until_waiting_for(position, "A").await;
    newcomer.restart().await;
    scene.author.serve().await;
    assert!(newcomer.until(position, State::Done).await.is_kept);
}

#[tokio::test(flavor = "multi_thread")]
async fn saved_files_count_again_when_their_drive_is_back() {
    let Scene {
        saver,
        relay: _relay,
        ..
    } = Scene::new(1).await;
    fs::rename(saver.path("out"), saver.path("unplugged")).unwrap();
    assert_eq!(saver.transfers.chunk(FILE, 1).await, Ok(None));
    fs::rename(saver.path("unplugged"), saver.path("out")).unwrap();
    saver.transfers.fetch(FILE).await.unwrap();
    assert!(saver.transfers.status(FILE).await.unwrap().is_readable);
}
