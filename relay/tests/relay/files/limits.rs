//! Who may upload, how much, and for how long it is kept.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::extension::RelayInfo;
use sealpost_protocol::extension::Response::{Done, Info, Rejected};
use sealpost_relay::StartError;
use sealpost_relay::store::Quota;
use sealpost_testkit::TestClock;
use sealpost_testkit::wait::{until, until_async};

use super::*;
use crate::peer::client::{Said, Session, device};

const DAY_MS: u64 = 24 * 3_600_000;
const NOW_MS: u64 = 1_800_000_000_000;

async fn with_quota(bytes_max: Option<u64>) -> TestRelay {
    let builder = TestRelay::builder().files(|files| files.bytes_max = bytes_max);
    builder.start().await
}

async fn info(session: &mut Extension) -> RelayInfo {
    match session.send(Request::Info { token: None }).await {
        Info(info) => info,
        other => panic!("{other:?}"),
    }
}

/// Makes the relay private, and registers device `number` under a token of its own.
async fn register(relay: &TestRelay, number: u8, bytes: u64) -> Extension {
    let (token, mut quota) = (AccessToken::from_bytes([number; 32]), Quota::default());
    quota.bytes = bytes;
    let (operator, name) = (relay.operator(), format!("group {number}"));
    operator.set_private(true).unwrap();
    operator.add_token(&name, &token, quota, NOW_MS).unwrap();
    let mut session = Extension::open(relay).await;
    let (member, keys) = (
        MemberToken::from_bytes([number; 32]),
        [device(number).public()],
    );
    until_async("the relay knows the token", async || {
        session.set_group(&token, &member, &keys).await == Done
    })
    .await;
    session
}

#[tokio::test]
async fn default_is_off_on_an_open_relay_and_on_once_it_is_private() {
    let (relay, sample) = (with_quota(None).await, Sample::new(1, 500));
    let mut session = Extension::open(&relay).await;
    let open = info(&mut session).await;
    assert_eq!(open.features & RelayInfo::FILES, 0);
    assert_eq!(open.transfer_lifetime_s, 30 * 24 * 3_600);
    assert_eq!(
        session.begin(sample).await,
        Rejected(Rejection::FilesDisabled)
    );
    assert_eq!(session.get(sample, 0).await, Err(Rejection::FilesDisabled));
    assert!(!relay.store_path().with_extension("files").exists());
    let mut session = register(&relay, 1, MIB).await;
    let private = info(&mut session).await;
    assert_ne!(private.features & RelayInfo::FILES, 0);
    assert_eq!(private.transfer_bytes_max, Layout::MAX.sealed_bytes());
    assert_eq!(session.begin_as(sample, Some(&device(1))).await, stored(0));
}

#[tokio::test]
async fn stored_transfer_can_be_downloaded_after_files_are_turned_off() {
    let (mut relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    upload(&relay, sample, 1).await;
    relay.files_mut().bytes_max = Some(0);
    relay.restart().await;
    download(&relay, sample).await;
}

#[tokio::test]
async fn private_relay_needs_a_registered_key_and_its_proof() {
    let (relay, sample) = (TestRelay::start().await, Sample::new(1, 500));
    let mut session = register(&relay, 1, MIB).await;
    let other_session = Extension::open(&relay).await;
    for sender in [
        None,
        Some((device(2).public(), session.proof(&device(2)))),
        Some((device(1).public(), session.proof(&device(2)))),
        Some((device(1).public(), other_session.proof(&device(1)))),
    ] {
        let request = Request::Upload {
            secret: sample.secret(),
            sealed_bytes: 500,
            recipients: Vec::new(),
            sender,
        };
        assert_eq!(
            session.send(request).await,
            Rejected(Rejection::NotRegistered)
        );
    }
    assert_eq!(relay.file_stats().transfers, 0);
}

#[tokio::test]
async fn token_quota_bounds_its_files_but_not_its_messages_or_other_tokens() {
    let builder = TestRelay::builder().files(|files| files.token_bytes_max = 3 * MIB);
    let mut relay = builder.start().await;
    register(&relay, 2, MIB).await;
    let mut session = register(&relay, 1, MIB).await;
    assert_eq!(info(&mut session).await.transfer_bytes_max, 3 * MIB);
    let (one, two) = (Some(&device(1)), Some(&device(2)));
    let [all, more, huge] = [(1, 3), (2, 1), (3, 4)].map(|(n, size)| Sample::new(n, size * MIB));
    assert_eq!(session.begin_as(all, one).await, stored(0));
    session.put_all(all, 0..1).await;
    relay.restart().await;
    let mut session = Extension::open(&relay).await;
    assert_eq!(
        session.begin_as(more, one).await,
        Rejected(Rejection::ByteQuota)
    );
    assert_eq!(
        session.begin_as(huge, two).await,
        Rejected(Rejection::TooLarge)
    );
    assert_eq!(session.begin_as(more, two).await, stored(0));
    let mut pusher = Session::push(&relay).await;
    assert_eq!(pusher.store(device(1).public(), b"text").await, Said::Ack);
}

#[tokio::test]
async fn quota_is_reserved_by_chunks_across_restarts_and_freed_by_deletion() {
    let mut relay = with_quota(Some(5 * MIB)).await;
    let [first, second, huge] =
        [(1, 3), (2, 3), (3, 6)].map(|(n, size)| Sample::new(n, size * MIB));
    upload(&relay, first, 1).await;
    relay.restart().await;
    let mut session = Extension::open(&relay).await;
    assert_eq!(info(&mut session).await.transfer_bytes_max, 5 * MIB);
    assert_eq!(session.begin(second).await, Rejected(Rejection::RelayFull));
    assert_eq!(session.begin(huge).await, Rejected(Rejection::TooLarge));
    assert_eq!(relay.file_stats().refused, 2);
    assert_eq!(session.send(first.delete()).await, Done);
    assert_eq!(session.begin(second).await, stored(0));
}

#[tokio::test]
async fn empty_upload_leaves_the_tokens_quota_to_others() {
    let builder = TestRelay::builder().files(|files| files.token_bytes_max = 4 * MIB);
    let (relay, sender) = (builder.start().await, Some(&device(1)));
    let (empty, real) = (Sample::new(1, 4 * MIB), Sample::new(2, 3 * MIB));
    let mut idle = register(&relay, 1, MIB).await;
    assert_eq!(idle.begin_as(empty, sender).await, stored(0));
    let mut session = Extension::open(&relay).await;
    assert_eq!(session.begin_as(real, sender).await, stored(0));
    session.put_all(real, 0..3).await;
    download(&relay, real).await;
    // The quota still holds: the first upload has to wait for room.
    idle.put(empty, 0).await.unwrap();
    assert_eq!(idle.rejection().await, Rejection::ByteQuota);
    assert_eq!(
        session.begin_as(empty, sender).await,
        Rejected(Rejection::ByteQuota)
    );
    assert_eq!(session.send(real.delete()).await, Done);
    assert_eq!(session.begin_as(empty, sender).await, stored(0));
    session.put_all(empty, 0..4).await;
    download(&relay, empty).await;
}

#[tokio::test]
async fn of_two_uploads_that_do_not_fit_together_one_finishes_and_then_the_other() {
    let relay = with_quota(Some(29 * MIB)).await;
    let [slow, fast] = [1, 2].map(|number| Sample::new(number, 16 * MIB));
    let mut waiting = upload(&relay, slow, 1).await;
    let mut session = upload(&relay, fast, 2).await;
    waiting.put(slow, 1).await.unwrap();
    assert_eq!(waiting.rejection().await, Rejection::RelayFull);
    session.put_all(fast, 2..16).await;
    assert_eq!(relay.file_stats().bytes, 29 * MIB);
    assert_eq!(session.send(fast.delete()).await, Done);
    assert_eq!(session.begin(slow).await, stored(1));
    session.put_all(slow, 1..16).await;
    download(&relay, slow).await;
}

#[tokio::test]
async fn abandoned_upload_goes_after_a_day_and_the_rest_after_the_lifetime() {
    let clock = TestClock::frozen_at(NOW_MS);
    let builder = TestRelay::builder().clock(Arc::clone(&clock));
    let builder = builder.config(|config| config.reap_interval = Duration::from_millis(10));
    let relay = builder.start().await;
    let [complete, partial, cancelled] = [1, 2, 3].map(|number| Sample::new(number, MIB + 500));
    upload(&relay, complete, 2).await;
    let mut sender = upload(&relay, partial, 0).await;
    let mut session = upload(&relay, cancelled, 0).await;
    assert_eq!(session.send(cancelled.delete()).await, Done);
    clock.advance(DAY_MS - 1);
    sender.put_all(partial, 0..1).await;
    clock.advance(DAY_MS - 1);
    assert_eq!(session.get(partial, 0).await, Ok(()));
    clock.advance(1);
    assert_eq!(sender.rejection().await, Rejection::TransferUnknown);
    upload(&relay, partial, 0).await;

    clock.set(NOW_MS + 30 * DAY_MS - 1);
    assert_eq!(session.get(complete, 1).await, Ok(()));
    let tombstone = session.get(cancelled, 0).await;
    assert_eq!(tombstone, Err(Rejection::TransferCancelled));
    clock.advance(1);
    for sample in [complete, cancelled] {
        assert_eq!(
            session.get(sample, 0).await,
            Err(Rejection::TransferUnknown)
        );
    }
    let folder = relay.store_path().with_extension("files");
    until("all is deleted", || {
        folder.read_dir().into_iter().flatten().count() == 0
            && !relay.has_chunks()
            && relay.file_stats().expired == 3
    })
    .await;
}

#[tokio::test]
async fn abandoned_upload_counts_as_expired_when_a_new_one_replaces_it() {
    let clock = TestClock::frozen_at(NOW_MS);
    let builder = TestRelay::builder().clock(Arc::clone(&clock));
    let builder = builder.config(|config| config.reap_interval = Duration::from_hours(1));
    let relay = builder.start().await;
    let sample = Sample::new(1, MIB + 500);
    upload(&relay, sample, 1).await;
    clock.advance(DAY_MS);
    upload(&relay, sample, 0).await;
    until("it is counted", || relay.file_stats().expired == 1).await;
}

#[tokio::test]
async fn relay_without_a_set_clock_takes_no_upload() {
    let relay = TestRelay::builder()
        .clock(TestClock::unset_at(0))
        .start()
        .await;
    let answer = Extension::open(&relay)
        .await
        .begin(Sample::new(1, 500))
        .await;
    assert_eq!(answer, Rejected(Rejection::Unavailable));
}

#[tokio::test]
async fn lifetime_above_thirty_days_is_refused() {
    let builder = TestRelay::builder().files(|files| files.life_ms = 30 * DAY_MS + 1);
    let Err(StartError::Config(error)) = builder.try_start().await else {
        panic!("the lifetime is refused");
    };
    assert!(
        error
            .to_string()
            .contains("files.ttl: it must be at most 720h")
    );
}
