//! Uploads, downloads, releases, and devices that break the rules.

use std::time::Duration;

use sealpost_protocol::extension::Response::{Done, Info, Pending, Rejected};
use sealpost_protocol::frame::Frame;
use sealpost_testkit::wait::{TIMEOUT, until, until_async};

use super::*;
use crate::peer::client::{Said, Session, device};
use crate::peer::raw_client::RawClient;

#[tokio::test]
async fn one_upload_serves_recipients_that_download_during_and_after_it() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 20 * MIB + 500));
    let mut sender = upload(&relay, sample, 0).await;
    tokio::join!(sender.put_all(sample, 0..21), download(&relay, sample));
    download(&relay, sample).await;
    assert_eq!(sender.begin(sample).await, stored(21));
    let (stats, bytes) = (relay.file_stats(), sample.layout.sealed_bytes());
    assert_eq!((stats.transfers, stats.bytes), (1, bytes));
    assert_eq!((stats.received_bytes, stats.sent_bytes), (bytes, 2 * bytes));
}

#[tokio::test]
async fn chunks_are_deleted_when_the_last_recipient_releases_them() {
    let (mut relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    let mut session = upload(&relay, sample, 1).await;
    let unlisted = session.send(sample.release(3)).await;
    assert_eq!(unlisted, Rejected(Rejection::TokenUnknown));
    for _ in 0..2 {
        assert_eq!(session.send(sample.release(1)).await, Done);
    }
    relay.restart().await;
    let mut session = Extension::open(&relay).await;
    assert_eq!(session.get(sample, 0).await, Ok(()));
    assert!(relay.has_chunks());
    for _ in 0..2 {
        assert_eq!(session.send(sample.release(2)).await, Done);
    }
    until("the chunks go", || !relay.has_chunks()).await;
    relay.restart().await;
    let (mut session, released) = (Extension::open(&relay).await, Rejection::TransferReleased);
    assert_eq!(session.get(sample, 0).await, Err(released));
    assert_eq!(session.begin(sample).await, Rejected(released));
    assert_eq!(relay.file_stats().bytes, 0);
}

#[tokio::test]
async fn deletion_stops_the_uploader_and_the_waiting_recipient() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 3 * MIB));
    let mut sender = upload(&relay, sample, 1).await;
    let mut recipient = Extension::open(&relay).await;
    recipient.ask(sample, 1).await;
    assert_eq!(recipient.next().await.unwrap(), Pending);
    let mut other = Extension::open(&relay).await;
    assert_eq!(other.send(sample.delete()).await, Done);
    let cancelled = Rejection::TransferCancelled;
    assert_eq!(recipient.take(sample, 1).await, Err(cancelled));
    assert_eq!(sender.rejection().await, cancelled);
    until("the chunks go", || !relay.has_chunks()).await;
}

#[tokio::test]
async fn another_request_ends_an_upload_after_its_last_acknowledgement() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 3 * MIB));
    let mut sender = upload(&relay, sample, 0).await;
    sender.put(sample, 0).await.unwrap();
    assert_eq!(sender.send(sample.delete()).await, stored(1));
    assert_eq!(sender.next().await.unwrap(), Done);
}

#[tokio::test]
async fn transfer_id_is_not_accepted_as_its_secret() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    let mut session = upload(&relay, sample, 1).await;
    let secret = UploadSecret::from_bytes(*sample.secret().id().as_bytes());
    let answer = session.send(Request::Delete { secret }).await;
    assert_eq!(answer, Rejected(Rejection::TransferUnknown));
    assert_eq!(session.get(sample, 0).await, Ok(()));
}

#[tokio::test]
async fn chunk_out_of_order_is_rejected_although_more_are_in_flight() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 20 * MIB));
    let mut sender = upload(&relay, sample, 0).await;
    for index in [0].into_iter().chain(2..13) {
        sender.put(sample, index).await.unwrap();
    }
    assert_eq!(sender.rejection().await, Rejection::Malformed);
    let mut sender = Extension::open(&relay).await;
    assert_eq!(sender.begin(sample).await, stored(1));
    sender.put(sample, 0).await.unwrap();
    assert_eq!(sender.rejection().await, Rejection::Malformed);
}

#[tokio::test]
async fn chunk_outside_an_upload_is_rejected() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    for mut session in [
        upload(&relay, sample, 1).await,
        Extension::open(&relay).await,
    ] {
        session.put(sample, 0).await.unwrap();
        assert_eq!(session.rejection().await, Rejection::Malformed);
    }
}

#[tokio::test]
async fn payload_that_was_changed_or_cut_off_is_not_stored() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, MIB));
    let mut sender = upload(&relay, sample, 0).await;
    let mut payload = sender.announce(sample, 0).await.unwrap();
    payload[1_000] ^= 1;
    sender.raw.stream.write_all(&payload).await.unwrap();
    assert_eq!(sender.rejection().await, Rejection::Malformed);
    let mut sender = upload(&relay, sample, 0).await;
    let payload = sender.announce(sample, 0).await.unwrap();
    sender.raw.stream.write_all(&payload[1..]).await.unwrap();
    sender.raw.stream.shutdown().await.unwrap();
    sender.raw.assert_closed().await;
    upload(&relay, sample, 1).await;
}

#[tokio::test]
async fn impossible_sizes_and_indexes_are_rejected() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    let mut session = upload(&relay, sample, 1).await;
    for (sealed_bytes, rejection) in [
        (0, Rejection::Malformed),
        (MIB + 1, Rejection::Malformed),
        (501, Rejection::Malformed),
        (u64::MAX, Rejection::TooLarge),
    ] {
        let request = Request::Upload {
            secret: sample.secret(),
            sealed_bytes,
            recipients: Vec::new(),
            sender: None,
        };
        assert_eq!(session.send(request).await, Rejected(rejection));
    }
    for index in [1, u32::MAX] {
        assert_eq!(session.get(sample, index).await, Err(Rejection::Malformed));
    }
    let unknown = session.get(Sample::new(2, 500), 0).await;
    assert_eq!(unknown, Err(Rejection::TransferUnknown));
}

#[tokio::test]
async fn newer_session_replaces_the_uploader() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 3 * MIB));
    let mut old = upload(&relay, sample, 1).await;
    old.announce(sample, 1).await.unwrap();
    let mut new = Extension::open(&relay).await;
    assert_eq!(new.begin(sample).await, stored(1));
    assert_eq!(old.rejection().await, Rejection::Unavailable);
    new.put_all(sample, 1..3).await;
    download(&relay, sample).await;
}

#[tokio::test]
async fn transfer_outlives_the_deadline_that_ends_other_sessions() {
    let deadline = Duration::from_secs(2);
    let relay = TestRelay::start_with(|config| config.sessions.push_session = deadline).await;
    let sample = Sample::new(1, 500);
    let mut sender = upload(&relay, sample, 0).await;
    let mut recipient = Extension::open(&relay).await;
    recipient.ask(sample, 0).await;
    let mut other = Extension::open(&relay).await;
    other.ask(Sample::new(2, 500), 0).await;
    while other.next().await.is_ok() {}
    sender.put_all(sample, 0..1).await;
    assert_eq!(recipient.take(sample, 0).await, Ok(()));
}

#[tokio::test]
async fn slow_upload_is_reported_to_its_sender_and_its_recipient() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, MIB));
    let is_uploading = async || {
        let mut recipient = Extension::open(&relay).await;
        recipient.ask(sample, 0).await;
        Response::is_sender_uploading(&recipient.raw.read().await.unwrap())
    };
    let mut sender = upload(&relay, sample, 0).await;
    let payload = sender.announce(sample, 0).await.unwrap();
    // Each `Pending` takes a second. In a cluster, only the sender's relay knows of the upload.
    let mut was_reported = false;
    for piece in payload.chunks(100).take(4) {
        was_reported |= is_uploading().await;
        sender.raw.stream.write_all(piece).await.unwrap();
    }
    assert!(was_reported);
    assert_eq!(sender.next().await.unwrap(), stored(0));
    drop(sender);
    until_async("the upload has ended", async || !is_uploading().await).await;
}

#[tokio::test]
async fn silent_uploader_is_closed_between_chunks_and_within_one() {
    let idle = Duration::from_millis(500);
    let relay = TestRelay::start_with(|config| config.sessions.receive_idle = idle).await;
    let mut between = upload(&relay, Sample::new(1, 500), 0).await;
    let mut inside = upload(&relay, Sample::new(2, 500), 0).await;
    inside.announce(Sample::new(2, 500), 0).await.unwrap();
    between.raw.assert_closed().await;
    inside.raw.assert_closed().await;
}

#[tokio::test]
async fn transfers_survive_eviction_but_leave_half_of_the_slots_to_messages() {
    let relay = TestRelay::start_with(|config| config.sessions.connections_max = 4).await;
    let samples = [1, 2, 3, 4].map(|number| Sample::new(number, 500));
    let mut senders = Vec::new();
    for sample in samples {
        senders.push(upload(&relay, sample, 0).await);
    }
    let mut pushers = Vec::new();
    for _ in 0..6 {
        let mut pusher = RawClient::push(&relay).await;
        let (recipient, envelope) = (device(1).public(), b"text".as_slice());
        let push = Frame::Push {
            recipient,
            envelope,
        }
        .encode(sealpost_protocol::version::Dialect::Sealpost);
        pusher.send(&push).await.unwrap();
        assert_eq!(Frame::decode(&pusher.read().await.unwrap()), Ok(Frame::Ack));
        pushers.push(pusher);
    }
    senders[0].put_all(samples[0], 0..1).await;
    senders[1].put_all(samples[1], 0..1).await;
    senders[2].raw.assert_closed().await;
}

#[tokio::test]
async fn messages_pass_while_stalled_uploads_hold_every_buffer() {
    let (relay, mut stalled) = (TestRelay::start().await, Vec::new());
    for sample in (0..60).map(|number| Sample::new(number, 500)) {
        let mut sender = upload(&relay, sample, 0).await;
        sender.announce(sample, 0).await.unwrap();
        stalled.push(sender);
    }
    let mut pusher = Session::push(&relay).await;
    assert_eq!(pusher.store(device(1).public(), b"text").await, Said::Ack);
    let info = Request::Info { token: None };
    let answer = Extension::open(&relay).await.send(info).await;
    assert!(matches!(answer, Info(_)));
    drop(stalled);
    upload(&relay, Sample::new(99, 500), 1).await;
}

/// A relay that closes no session for its silence alone while a test runs.
async fn without_idle_timeout() -> TestRelay {
    TestRelay::start_with(|config| config.sessions.receive_idle = 10 * TIMEOUT).await
}

#[tokio::test]
async fn stalled_upload_is_closed_early_only_if_no_buffer_is_free() {
    let (quiet, sample) = (without_idle_timeout().await, Sample::new(99, 500));
    let mut alone = upload(&quiet, sample, 0).await;
    let payload = alone.announce(sample, 0).await.unwrap();
    let (crowded, mut stalled) = (without_idle_timeout().await, Vec::new());
    for sample in (0..50).map(|number| Sample::new(number, 500)) {
        let mut sender = upload(&crowded, sample, 0).await;
        sender.announce(sample, 0).await.unwrap();
        stalled.push(sender);
    }
    upload(&crowded, sample, 1).await;
    alone.raw.stream.write_all(&payload).await.unwrap();
    assert_eq!(alone.next().await.unwrap(), stored(1));
}

#[tokio::test]
async fn stalled_downloads_are_closed_if_no_buffer_is_free() {
    let (relay, sample) = (without_idle_timeout().await, Sample::new(1, MIB));
    upload(&relay, sample, 1).await;
    let mut stalled = Vec::new();
    for _ in 0..50 {
        let mut recipient = Extension::open(&relay).await;
        recipient.get(sample, 0).await.unwrap();
        stalled.push(recipient);
    }
    // More than the sockets' buffers hold.
    for recipient in &mut stalled {
        for _ in 0..64 {
            recipient.ask(sample, 0).await;
        }
    }
    let is_any_closed = || relay.file_stats().sessions < 50;
    until("a stalled download is closed", is_any_closed).await;
}
