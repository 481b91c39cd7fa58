//! Tests which files can be sent, and the delivery state that the sender sees.

use sealpost_engine::transfer::{Item, Outgoing, SendOptions};
use sealpost_protocol::limit::CAPTION_BYTES_MAX;
use sealpost_protocol::transfer::Thumbnail;

use super::*;

fn piece(spool: &str, offset: u64, bytes: &[u8]) -> SpoolPiece {
    SpoolPiece {
        spool: spool.to_owned(),
        offset,
        bytes_base64: STANDARD.encode(bytes),
    }
}

fn spooled(device: &Device, spool: &str, id: &str) -> SendTransfer {
    SendTransfer {
        items: vec![FileSource::Spooled {
            spool: spool.to_owned(),
            name: "input.txt".to_owned(),
        }],
        id: Some(id.to_owned()),
        ..device.sending(&[])
    }
}

fn jpeg(width: u32, height: u32) -> Vec<u8> {
    let mut file = std::io::Cursor::new(Vec::new());
    let image = image::GrayImage::new(width, height);
    image.write_to(&mut file, image::ImageFormat::Jpeg).unwrap();
    file.into_inner()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_embedded_relay_carries_files() {
    let (laptop, phone, data) = Device::both(Pair::new().await);
    let path = data.path().join("note.txt");
    fs::write(&path, "through the app's own relay").unwrap();
    let sent = laptop.send(&path).await;
    settle().await;
    let position = phone.position(&sent.id).await;
    assert_eq!(phone.kept_bytes(position).await, fs::read(path).unwrap());
    assert!(laptop.app.window.group(&laptop.group).members[0].receives_files);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_is_on_the_relay_only_once_its_upload_is_complete() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    scene.gate.uploads.stop_at(MIB as u64);
    let sent = sender.send(&scene.file("a.bin", 3 * MIB).0).await;
    let own = sent.position;
    // The recipient has the offer, and a later text is on the relay.
    scene.recipient.until_offered(&sent.id).await;
    let text = sender.position(&sender.write("later").await).await;
    let is_on_relay = async || sender.delivery(text).await.state == DeliveryState::OnRelay;
    until_async("the text is on the relay", is_on_relay).await;
    let delivery = sender.delivery(own).await;
    assert_eq!(
        (delivery.state, delivery.on_relay),
        (DeliveryState::Sending, 0)
    );
    assert_eq!(delivery.recipients[0].state, DeliveryState::Sending);

    sender.api().pause_file(sender.at(own)).await.unwrap();
    assert_eq!(sender.status(own).await.state, TransferState::Paused);
    let outbox = ReadOutbox {
        group: sender.group.clone(),
        message: Some(sender.message(own).await.id),
    };
    let delivery = sender.api().outbox(outbox).await.unwrap().delivery.unwrap();
    assert_eq!(delivery.state, DeliveryState::Waiting);

    scene.gate.uploads.lift();
    sender.api().resume_file(sender.at(own)).await.unwrap();
    settle().await;
    let delivery = sender.delivery(own).await;
    assert_eq!(
        (delivery.state, delivery.on_relay),
        (DeliveryState::OnRelay, 1)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn spooled_pieces_arrive_once_although_calls_are_repeated() {
    let scene = Scene::new().await;
    let (api, spool, id) = (
        scene.sender.command().await,
        new_client_id(),
        new_client_id(),
    );
    for (offset, bytes) in [
        (0, "one "),
        (0, "one "),
        (4, "two"),
        (0, "one "),
        (4, "two"),
    ] {
        api.spool(piece(&spool, offset, bytes.as_bytes()))
            .await
            .unwrap();
    }
    let sent = api
        .send_transfer(spooled(&scene.sender, &spool, &id))
        .await
        .unwrap();
    let again = api
        .send_transfer(spooled(&scene.sender, &spool, &id))
        .await
        .unwrap();
    assert!(sent == again);
    assert_eq!(
        scene.sender.app.messages(&scene.sender.group).await.len(),
        1
    );
    settle().await;
    let position = scene.recipient.position(&sent.id).await;
    assert_eq!(scene.recipient.kept_bytes(position).await, b"one two");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_spool_belongs_to_its_session_and_refuses_bad_pieces() {
    let scene = Scene::new().await;
    let (sender, spool) = (&scene.sender, new_client_id());
    let (api, other) = (sender.command().await, sender.command().await);
    let lost = because(ErrorCode::FileSourceUnusable, "spoolLost");
    let invalid = |reason| because(ErrorCode::InvalidRequest, reason);
    let send = async |api: &Connection, remove_location| {
        let mut args = spooled(sender, &spool, &new_client_id());
        args.remove_location = remove_location;
        cause(api.send_transfer(args).await.err().unwrap())
    };
    api.spool(piece(&spool, 0, b"one")).await.unwrap();
    assert_eq!(send(&other, false).await, lost);
    assert_eq!(send(&api, true).await, invalid("removeLocation"));
    let mut garbled = piece(&spool, 3, b"");
    garbled.bytes_base64 = "?".to_owned();
    for (piece, expected) in [
        (piece("short", 0, b""), invalid("id")),
        (garbled, invalid("base64")),
        (
            piece(&spool, 3, &vec![0; PIECE_BYTES_MAX + 1]),
            invalid("size"),
        ),
        (piece(&spool, 4, b"after a gap"), lost.clone()),
    ] {
        assert_eq!(cause(api.spool(piece).await.unwrap_err()), expected);
    }
    assert_eq!(
        send(&api, false).await,
        lost,
        "an incomplete spool isn't sent"
    );
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn spools_are_limited_and_freed_with_their_session() {
    let scene = Scene::new().await;
    let profile = scene.sender.setup().directory().canonicalize().unwrap();
    let unnamed_files = || {
        let open = fs::read_dir("/proc/self/fd").unwrap().flatten();
        let targets = open.filter_map(|fd| fs::read_link(fd.path()).ok());
        let is_spool = |path: &PathBuf| {
            path.parent() == Some(&profile) && path.to_string_lossy().ends_with("(deleted)")
        };
        targets.filter(is_spool).count()
    };
    let api = scene.sender.command().await;
    for _ in 0..64 {
        api.spool(piece(&new_client_id(), 0, b"x")).await.unwrap();
    }
    let refused = api
        .spool(piece(&new_client_id(), 0, b"x"))
        .await
        .unwrap_err();
    assert_eq!(cause(refused), because(ErrorCode::InvalidRequest, "spools"));
    assert_eq!(unnamed_files(), 64);
    api.close().await;
    until("the end of the spools", || unnamed_files() == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_cannot_be_sent_is_refused_and_leaves_no_message() {
    let scene = Scene::new().await;
    let (sender, (path, _)) = (&scene.sender, scene.file("a.bin", 10));
    let refusal = async |args| sender.api().send_transfer(args).await.err().unwrap();
    let absent = path.with_file_name("private name");
    let missing = refusal(sender.sending(&[&path, &absent])).await;
    assert_eq!(missing.path.as_deref(), absent.to_str());
    assert!(!format!("{missing:?}").contains("private name"));
    assert_eq!(
        cause(missing),
        because(ErrorCode::FileSourceUnusable, "missing")
    );
    let empty = refusal(sender.sending(&[])).await;
    assert_eq!(
        cause(empty),
        because(ErrorCode::FileSourceUnusable, "empty")
    );
    let relative = refusal(sender.sending(&[Path::new("a.bin")])).await;
    assert_eq!(cause(relative), because(ErrorCode::InvalidRequest, "path"));
    let mut wordy = sender.sending(&[&path]);
    wordy.caption = "x".repeat(CAPTION_BYTES_MAX + 1);
    assert_eq!(refusal(wordy).await.code, ErrorCode::CaptionTooLong);
    assert!(sender.app.messages(&sender.group).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_without_file_storage_is_reported_before_anything_is_sent() {
    let relay = TestRelay::builder().files(|files| files.bytes_max = Some(0));
    let scene = Scene::on(relay.start().await).await;
    let (sender, (path, _)) = (&scene.sender, scene.file("a.bin", 10));
    let disabled = because(ErrorCode::FileRefused, "disabled");
    let checked = sender.api().check_files(in_group(&sender.group)).await;
    assert_eq!(cause(checked.unwrap_err()), disabled);
    let sent = sender.api().send_transfer(sender.sending(&[&path])).await;
    assert_eq!(cause(sent.err().unwrap()), disabled);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_single_image_gets_a_thumbnail() {
    let scene = Scene::new().await;
    let position = scene.offer_bytes("photo.jpg", &jpeg(1_200, 800)).await;
    let message = scene.recipient.message(position).await;
    let thumbnail = files_of(&message).thumbnail.as_ref().unwrap();
    assert_eq!((thumbnail.width, thumbnail.height), (1_200, 800));
    let small = image::load_from_memory(&STANDARD.decode(&thumbnail.jpeg_base64).unwrap());
    assert!(small.unwrap().width() < 1_200);
}

#[tokio::test(flavor = "multi_thread")]
async fn thumbnail_that_is_no_jpeg_is_not_shown() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    let outgoing = Outgoing {
        id: [1; 16],
        items: vec![Item::unpatched(scene.file("a.jpg", 10).0)],
        caption: String::new(),
        thumbnail: Some(Thumbnail {
            jpeg: br#"<svg xmlns="http://www.w3.org/2000/svg"/>"#.to_vec(),
            width: 16,
            height: 16,
        }),
    };
    let group = sender.api().client.groups.get(&sender.group).unwrap();
    let sent = group
        .files
        .send_outgoing(outgoing, SendOptions::default(), Default::default());
    let sent = sent.await.unwrap();
    settle().await;
    let position = scene.recipient.position(&sent.id).await;
    let message = scene.recipient.message(position).await;
    assert!(files_of(&message).thumbnail.is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_location_is_removed_only_on_request() {
    const LATITUDE: &[u8] = b"52,31.2N";
    let xmp = [
        &b"http://ns.adobe.com/xap/1.0/\0<rdf:RDF><rdf:Description exif:GPSLatitude=\""[..],
        LATITUDE,
        b"\"/></rdf:RDF>",
    ]
    .concat();
    let length = u16::try_from(xmp.len() + 2).unwrap().to_be_bytes();
    let mut photo = jpeg(64, 64);
    photo.splice(2..2, [&[0xff, 0xe1], &length[..], &xmp].concat());
    let scene = Scene::new().await;
    let path = scene.file_with("photo.jpg", &photo);
    for remove_location in [false, true] {
        let args = SendTransfer {
            remove_location,
            ..scene.sender.sending(&[&path])
        };
        let sent = scene.sender.api().send_transfer(args).await.unwrap();
        settle().await;
        let position = scene.recipient.position(&sent.id).await;
        let received = scene.recipient.kept_bytes(position).await;
        let has_location = received
            .windows(LATITUDE.len())
            .any(|part| part == LATITUDE);
        assert_eq!(has_location, !remove_location);
        image::load_from_memory(&received).unwrap();
    }
    assert_eq!(fs::read(&path).unwrap(), photo);
}
