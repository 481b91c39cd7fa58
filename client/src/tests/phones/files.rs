//! A phone's files: offers and details over the link, chunks over the phone port.

mod addressing;
mod incoming;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use sealpost_engine::system_rng;
use sealpost_protocol::limit::CHUNK_STREAM_BYTES;
use sealpost_protocol::link::feed::{Annotated, FileState, Files};
use sealpost_protocol::transfer::{ChunkError, ChunkSealer, Entry, Listing, TransferSeed};
use sealpost_testkit::wait::until_async;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::*;
use crate::view::{MessageIn, ReadFile, SetAutoFetch};

/// Two chunks.
const CONTENT_BYTES: usize = 1_500_000;

/// A paired phone that uses one group.
struct FilePhone {
    phone: TestPhone,
    group: String,
    port: u16,
    mailbox: String,
    token: String,
}

/// A file of sevens, sealed as the page does it.
struct Upload {
    offer: Value,
    transfer: String,
    chunks: Vec<Vec<u8>>,
}

impl Upload {
    fn new(group: &str) -> Self {
        Self::sealed(group, "photo.jpg", "Look", CONTENT_BYTES)
    }

    /// One short chunk without a caption, like a photo of an album.
    fn small(group: &str, name: &str) -> Self {
        Self::sealed(group, name, "", 100)
    }

    fn sealed(group: &str, name: &str, caption: &str, bytes: usize) -> Self {
        let entry = Entry {
            parent: None,
            name: name.to_owned(),
            size: Some(bytes as u64),
            modified_s: 0,
        };
        let seed = TransferSeed::generate(&mut system_rng());
        let listing = Listing::new(vec![entry]).unwrap().encode();
        let offer = json!({
            "type": "offerFiles", "group": group, "caption": caption,
            "seed": BASE64.encode(seed.as_bytes()), "listing": BASE64.encode(&listing),
            "thumbnail": { "jpeg": "_9j_", "width": 4, "height": 3 },
        });
        let count = u32::try_from((listing.len() + bytes).div_ceil(CHUNK_STREAM_BYTES)).unwrap();
        let sealer = ChunkSealer::new(&seed, listing, bytes as u64).unwrap();
        let chunks = (0..count).map(|index| {
            let mut chunk = Vec::new();
            let read = |_, content: &mut [u8]| {
                content.fill(7);
                Ok::<(), ChunkError>(())
            };
            sealer
                .seal(index, &mut chunk, &mut system_rng(), read)
                .unwrap();
            chunk
        });
        Self {
            offer,
            transfer: BASE64.encode(sealer.access().id().as_bytes()),
            chunks: chunks.collect(),
        }
    }
}

impl FilePhone {
    async fn pair(app: &App, group: &str) -> Self {
        let phone = app.pair_phone("Moto").await;
        let links = app.controller.client.links.open().await.unwrap();
        let address = links.known_mailboxes().remove(0);
        Self {
            phone,
            group: group.to_owned(),
            port: app.phones().await.port,
            mailbox: address.mailbox.to_hex(),
            token: address.token.to_text().to_string(),
        }
    }

    async fn say(&self, body: &Value) -> PayloadId {
        let (links, body) = (&self.phone.links, body.to_string().into_bytes());
        let sent = links.send(&self.phone.link, LinkContent::Message, body, None);
        sent.await.unwrap()
    }

    /// The newest files in the tail, which must be in `state`.
    async fn files_in(&self, state: FileState) -> Files {
        let tail = self.phone.latest(&tail_key(&self.group)).await;
        let mut tail: Annotated = serde_json::from_value(tail).unwrap();
        let files = tail.annotations.files.pop().expect("the tail has files");
        assert_eq!(files.state, state);
        files
    }

    async fn offer(&self) -> (Upload, Files) {
        let upload = Upload::new(&self.group);
        self.say(&upload.offer).await;
        settle().await;
        (upload, self.files_in(FileState::WaitingForPhone).await)
    }

    /// Sends an offer that must be refused, and returns the code.
    async fn refusal(&self, offer: &Value) -> Value {
        let id = self.say(offer).await;
        settle().await;
        self.phone.take_refusal(id).await
    }

    /// Returns the status with the value of the `x-transfer-` header, and the body.
    async fn ask(&self, method: &str, path: &str, body: &[u8]) -> (String, Vec<u8>) {
        let Self {
            port,
            mailbox,
            token,
            ..
        } = self;
        let head = format!(
            "{method} /v1/transfers/{mailbox}/{path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\n\
             Authorization: Bearer {token}\r\nContent-Length: {}\r\nConnection: close\r\n\r\n",
            body.len()
        );
        let stream = tokio::net::TcpStream::connect(("127.0.0.1", *port));
        let (mut stream, mut answer) = (stream.await.unwrap(), Vec::new());
        stream
            .write_all(&[head.as_bytes(), body].concat())
            .await
            .unwrap();
        stream.read_to_end(&mut answer).await.unwrap();
        let end = answer.windows(4).position(|part| part == b"\r\n\r\n");
        let body = answer.split_off(end.unwrap() + 4);
        let head = String::from_utf8(answer).unwrap();
        let header = head.lines().find(|line| line.starts_with("x-transfer-"));
        let value = header.and_then(|line| line.split_once(':'));
        (
            format!(
                "{}{}",
                head.split(' ').nth(1).unwrap(),
                value.unwrap_or_default().1
            ),
            body,
        )
    }

    async fn put(&self, upload: &Upload, index: usize, chunk: &[u8]) -> String {
        let path = format!("{}/{index}", upload.transfer);
        self.ask("PUT", &path, chunk).await.0
    }

    async fn upload(&self, upload: &Upload) {
        for (index, chunk) in upload.chunks.iter().enumerate() {
            let answer = self.put(upload, index, chunk).await;
            assert_eq!(answer, format!("204 {}", index + 1));
        }
    }

    async fn send_whole(&self) -> (Upload, Files) {
        let (upload, _) = self.offer().await;
        self.upload(&upload).await;
        pass(ACK_DELAY).await;
        (upload, self.files_in(FileState::Ready).await)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_accepts_only_the_next_genuine_chunk_in_a_group_of_one() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    let (upload, files) = phone.offer().await;
    let (first, second) = (&upload.chunks[0], &upload.chunks[1]);
    assert_eq!(phone.ask("GET", &upload.transfer, &[]).await.0, "204 0");
    assert_eq!(phone.put(&upload, 9, second).await, "204 0");
    let forged = Upload::new(&group);
    assert_eq!(phone.put(&upload, 0, &forged.chunks[0]).await, "422");
    assert_eq!(phone.put(&forged, 0, &forged.chunks[0]).await, "410");
    for _ in 0..2 {
        assert_eq!(phone.put(&upload, 0, first).await, "204 1");
    }
    assert!(app.is_kept_awake_after(0));
    assert_eq!(phone.put(&upload, 1, second).await, "204 2");
    pass(ACK_DELAY).await;
    phone.files_in(FileState::Ready).await;

    let last = ReadFile {
        group,
        position: files.position,
        offset: CONTENT_BYTES as u64 - 3,
        length: 9,
    };
    let piece = app.controller.read_file(last).await.unwrap();
    assert_eq!(piece.bytes_base64, "BwcH");
}

#[tokio::test(flavor = "multi_thread")]
async fn chunk_that_overtakes_the_previous_one_waits_for_it() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    let (upload, _) = phone.offer().await;
    let (first, second) = (&upload.chunks[0], &upload.chunks[1]);
    let overtaken = async {
        // The relay answers a HEAD with 204 only while a PUT is running.
        let probe = async || phone.ask("HEAD", &upload.transfer, &[]).await.0 == "204";
        until_async("the second chunk", probe).await;
        phone.put(&upload, 0, first).await
    };
    let (answer, _) = tokio::join!(phone.put(&upload, 1, second), overtaken);
    assert_eq!(answer, "204 2");
    pass(ACK_DELAY).await;
    phone.files_in(FileState::Ready).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn early_chunk_is_dropped_if_the_previous_one_never_comes() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    let (upload, _) = phone.offer().await;
    assert_eq!(phone.put(&upload, 1, &upload.chunks[1]).await, "204 0");
    phone.upload(&upload).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_members_phone_gets_thumbnail_and_chunks_once_its_computer_has_fetched() {
    let pair = Pair::new().await;
    let nothing = SetAutoFetch { bytes: 0 };
    pair.phone.controller.set_auto_fetch(nothing).await.unwrap();
    let sender = FilePhone::pair(&pair.laptop, &pair.laptop_group).await;
    let reader = FilePhone::pair(&pair.phone, &pair.phone_group).await;
    let (upload, _) = sender.send_whole().await;
    let files = reader.files_in(FileState::Offered).await;
    assert_eq!(
        (files.caption.as_str(), files.image),
        ("Look", Some((4, 3)))
    );
    let (group, transfer) = (&reader.group, &upload.transfer);
    for position in [u64::MAX, files.position] {
        let request = json!({ "type": "thumbnail", "group": group, "position": position });
        reader.say(&request).await;
    }
    settle().await;
    assert_eq!(reader.phone.take_answer("thumbnail").await["jpeg"], "_9j_");

    let get = async |index: u32| reader.ask("GET", &format!("{transfer}/{index}"), &[]).await;
    assert_eq!(get(1).await.0, "409 offered");
    assert_eq!(reader.ask("POST", transfer, &[]).await.0, "202");
    pass(ACK_DELAY).await;
    reader.files_in(FileState::Ready).await;
    assert!(get(1).await.1 == upload.chunks[1]);
    assert_eq!(get(2).await.0, "422");
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_loses_a_groups_files_when_it_is_no_longer_shared() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    let (upload, _) = phone.send_whole().await;
    let chunk = format!("{}/0", upload.transfer);
    assert_eq!(phone.ask("GET", &chunk, &[]).await.0, "200");
    app.share_only(&[]).await;
    let transfer = &upload.transfer;
    for (method, path) in [
        ("GET", &chunk),
        ("PUT", &chunk),
        ("GET", transfer),
        ("POST", transfer),
    ] {
        assert_eq!(phone.ask(method, path, &[]).await.0, "410");
    }
    let offer = Upload::small(&group, "late.jpg").offer;
    assert_eq!(phone.refusal(&offer).await, "notShared");
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_is_cancelled_from_either_side_and_a_malformed_offer_is_refused() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    for is_from_phone in [true, false] {
        let (upload, files) = phone.offer().await;
        assert_eq!(phone.put(&upload, 0, &upload.chunks[0]).await, "204 1");
        if is_from_phone {
            let cancel =
                json!({ "type": "cancelFiles", "group": group, "transfer": files.transfer });
            phone.say(&cancel).await;
        } else {
            let (group, position) = (group.clone(), files.position);
            let cancelling = app.controller.cancel_file(MessageIn { group, position });
            cancelling.await.unwrap();
        }
        pass(ACK_DELAY).await;
        phone.files_in(FileState::Cancelled).await;
        assert_eq!(
            phone.put(&upload, 1, &upload.chunks[1]).await,
            "409 cancelled"
        );
    }
    let mut offer = Upload::small(&group, "photo.jpg").offer;
    offer["listing"] = json!("");
    assert_eq!(phone.refusal(&offer).await, "malformed");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_offer_that_reuses_a_transfer_id_in_another_group_shadows_nothing() {
    let pair = Pair::new().await;
    let (app, groups) = (&pair.laptop, &pair.laptop.controller.client.groups);
    let second = app.start_group().await;
    let phone = FilePhone::pair(app, &second).await;
    let (upload, files) = phone.offer().await;
    let engine = groups.engine(&second).unwrap();
    let offers = engine.file_offers(vec![files.position]).await.unwrap();
    let copy = offers[&files.position].to_body([1; 16], None);
    let other = &pair.phone.controller.client.groups;
    let other = other.engine(&pair.phone_group).unwrap();
    other.send(copy).await.unwrap();
    settle().await;
    assert_eq!(app.messages(&pair.laptop_group).await.len(), 1);

    phone.upload(&upload).await;
    let chunk = format!("{}/1", upload.transfer);
    assert!(phone.ask("GET", &chunk, &[]).await.1 == upload.chunks[1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn key_and_seed_of_deleted_files_are_nowhere_in_links_db() {
    let (_data, app, group) = alone().await;
    let phone = FilePhone::pair(&app, &group).await;
    let (upload, files) = phone.offer().await;
    let searches = [upload.offer["seed"].as_str().unwrap(), files.key.as_str()]
        .map(|secret| app.text_in_links(secret.to_owned()));

    // A phone that is away acknowledges nothing, so the key stays in the outbox.
    phone.phone.links.close().await;
    app.send(&group, "later").await;
    settle().await;
    assert!(searches[1](), "the key is stored");
    app.delete_at(&group, files.position).await;
    pass(ERASURE_DELAY).await;
    assert!(!searches.iter().any(|finds| finds()));
}
