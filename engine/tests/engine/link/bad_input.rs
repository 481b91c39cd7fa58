//! Envelopes that aren't what they should be, and stores that can't be used.

use std::fs;

use sealpost_engine::keys::{KeyItem, KeyItemName, KeyStore as _, KeyStoreError};
use sealpost_engine::link::{
    Answer, HttpTransport, LinkAddress, LinkRequest, LinkTransport as _, Links, PageEnvelope,
};
use sealpost_engine::{OpenError, StorageFault};
use sealpost_protocol::limit::{LINK_ENVELOPE_BYTES_MIN, LINK_PAGE_ENVELOPES_MAX};
use sealpost_protocol::link::key::{Direction, LinkToken};
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until, until_async};

use super::rig::{
    Home, Pair, ask, info, nothing_left, numbered, received, send, send_all, start_relay, state,
    trouble,
};

async fn put(
    relay: &TestRelay,
    mailbox: &LinkAddress,
    direction: Direction,
    (sequence, envelope): (u64, Vec<u8>),
) -> Answer {
    let put = LinkRequest::Put {
        direction,
        sequence,
        envelope,
    };
    ask(relay, mailbox, put).await
}

/// Everything that lies in a direction.
async fn page(relay: &TestRelay, mailbox: &LinkAddress, direction: Direction) -> Vec<PageEnvelope> {
    let after = 0;
    match ask(relay, mailbox, LinkRequest::Page { direction, after }).await {
        Answer::Done(done) => done.envelopes,
        other => panic!("{other:?}"),
    }
}

async fn last(relay: &TestRelay, mailbox: &LinkAddress, direction: Direction) -> u64 {
    match ask(relay, mailbox, LinkRequest::Head(direction)).await {
        Answer::Done(done) => done.headers.last.unwrap_or(0),
        other => panic!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_foreign_envelope_in_the_right_slot_is_passed_over_and_removed() {
    let relay = start_relay().await;
    let pair = Pair::make(&relay).await;
    let mailbox = pair.mailbox();
    let next = last(&relay, &mailbox, Direction::AToB).await + 1;
    let foreign = (next, vec![1; LINK_ENVELOPE_BYTES_MIN]);
    put(&relay, &mailbox, Direction::AToB, foreign).await;
    send(&pair.a, &pair.on_a, "after it").await;
    assert_eq!(pair.received_by_b(1).await, ["after it"]);
    assert_eq!(state(&pair.b, &pair.on_b), "active");
    // It is told until somebody has seen it, over a restart.
    let (a, b) = (&pair.a, &pair.b);
    assert_eq!(info(b, &pair.on_b).passed_over, 1);
    assert_eq!(info(a, &pair.on_a).passed_over, 0);
    b.note_passed_over(&pair.on_b, 1).await.unwrap();
    let told = info(b, &pair.on_b);
    assert_eq!((told.passed_over, told.passed_over_at_ms), (0, None));
    pair.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_envelope_that_was_moved_or_copied_arrives_once() {
    let relay = start_relay().await;
    let pair = Pair::make(&relay).await;
    let mailbox = pair.mailbox();
    pair.b.close().await;
    // The envelope of the pairing may still be there.
    let before = last(&relay, &mailbox, Direction::AToB).await;
    send(&pair.a, &pair.on_a, "once").await;
    until_async("the message is on the relay", async || {
        last(&relay, &mailbox, Direction::AToB).await > before
    })
    .await;
    pair.a.close().await;
    let newest = page(&relay, &mailbox, Direction::AToB).await.pop().unwrap();
    // To the slot behind it, and into the other direction.
    let behind = (newest.sequence + 1, newest.envelope.clone());
    put(&relay, &mailbox, Direction::AToB, behind).await;
    let sequence = last(&relay, &mailbox, Direction::BToA).await + 1;
    put(
        &relay,
        &mailbox,
        Direction::BToA,
        (sequence, newest.envelope),
    )
    .await;
    let (a, b) = (
        pair.homes.0.open(&relay).await,
        pair.homes.1.open(&relay).await,
    );
    assert_eq!(received(&b, &pair.on_b, 1).await, ["once"]);
    send(&a, &pair.on_a, "still works").await;
    send(&b, &pair.on_b, "both ways").await;
    assert_eq!(received(&b, &pair.on_b, 1).await, ["still works"]);
    assert_eq!(received(&a, &pair.on_a, 1).await, ["both ways"]);
    assert!(nothing_left(&b, &pair.on_b).await && nothing_left(&a, &pair.on_a).await);
    let told = [info(&a, &pair.on_a), info(&b, &pair.on_b)];
    assert_eq!(told.map(|info| info.passed_over), [1, 1], "both ways");
    a.close().await;
    b.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_of_nothing_but_damaged_envelopes_ends_and_is_removed() {
    let relay = start_relay().await;
    let pair = Pair::make(&relay).await;
    let mailbox = pair.mailbox();
    until("B is done", || info(&pair.a, &pair.on_a).waiting == 0).await;
    pair.b.close().await;
    let next = last(&relay, &mailbox, Direction::AToB).await + 1;
    for slot in 0..u64::try_from(LINK_PAGE_ENVELOPES_MAX).unwrap() {
        // Some with a header that can be read, some without.
        let mut damaged = vec![u8::try_from(slot % 3).unwrap(); LINK_ENVELOPE_BYTES_MIN];
        damaged[2..10].copy_from_slice(&(next + slot).to_be_bytes());
        let damaged = (next + slot, damaged);
        put(&relay, &mailbox, Direction::AToB, damaged).await;
    }
    send_all(&pair.a, &pair.on_a, "a", 3).await;
    let b = pair.homes.1.open(&relay).await;
    assert_eq!(received(&b, &pair.on_b, 3).await, numbered("a", 3));
    let transport = HttpTransport::new(relay.url());
    until_async("the mailbox is empty", async || {
        let (direction, after) = (Direction::AToB, 0);
        let request = LinkRequest::Page { direction, after };
        // The relay cuts the connection if the page is pruned while it is being sent.
        let answer = transport.perform(mailbox.clone(), request).await;
        matches!(answer, Ok(Answer::Done(done)) if done.envelopes.is_empty())
    })
    .await;
    b.close().await;
    let b = pair.homes.1.open(&relay).await;
    let told = info(&b, &pair.on_b);
    assert_eq!(told.passed_over, 16, "told after a restart, too");
    assert!(told.passed_over_at_ms.is_some());
    b.close().await;
    pair.a.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_token_is_an_error_of_the_pairing_that_stops_the_link_and_loses_nothing() {
    let relay = start_relay().await;
    let pair = Pair::make(&relay).await;
    let mailbox = pair.mailbox();
    pair.close().await;
    let other = LinkAddress {
        token: LinkToken::from_bytes([9; 32]),
        ..mailbox.clone()
    };
    ask(&relay, &mailbox, LinkRequest::Erase).await;
    ask(&relay, &other, LinkRequest::Claim).await;
    let a = pair.homes.0.open(&relay).await;
    until("A is refused", || trouble(&a, &pair.on_a) == "wrongToken").await;
    send(&a, &pair.on_a, "kept").await;
    assert_eq!(info(&a, &pair.on_a).waiting, 1);
    a.close().await;
    // Whoever took it lets go: at the next start it works again.
    ask(&relay, &other, LinkRequest::Erase).await;
    let a = pair.homes.0.open(&relay).await;
    let b = pair.homes.1.open(&relay).await;
    assert_eq!(received(&b, &pair.on_b, 1).await, ["kept"]);
    a.close().await;
    b.close().await;
}

async fn open(home: &Home) -> Result<(), OpenError> {
    let links = Links::open(home.options()).await?;
    links.close().await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn stores_that_can_not_be_used_are_told_apart_and_left_alone() {
    let home = Home::new();
    open(&home).await.unwrap();
    let database = home.directory.path().join("links.db");
    let good = fs::read(&database).unwrap();
    // Nothing in it can be read without the key, not even that it is a database.
    assert!(!good.starts_with(b"SQLite"));
    let name = KeyItemName::links(&home.profile_id);
    let item = home.keys.load(&name).unwrap().unwrap();

    home.keys.remove(&name).unwrap();
    assert_eq!(open(&home).await, Err(OpenError::KeysMissing));
    let wrong = KeyItem::from_links_key(&home.profile_id, &[9; 32]);
    home.keys.save(&name, &wrong).unwrap();
    let damaged = OpenError::Storage(StorageFault::Damaged);
    assert_eq!(open(&home).await, Err(damaged));
    assert_eq!(fs::read(&database).unwrap(), good, "not one byte changes");
    home.keys.save(&name, &item).unwrap();
    home.keys.fail_with(Some(KeyStoreError::Locked));
    let locked = OpenError::KeyStore(KeyStoreError::Locked);
    assert_eq!(open(&home).await, Err(locked));
    home.keys.fail_with(None);

    fs::write(&database, vec![7; 8_192]).unwrap();
    assert_eq!(open(&home).await, Err(damaged));
    assert_eq!(fs::read(&database).unwrap(), vec![7; 8_192]);
    fs::write(&database, &good).unwrap();
    open(&home).await.unwrap();
}
