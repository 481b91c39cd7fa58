//! A lasting wormhole between two devices over a real relay: creation, delivery, restarts, relays
//! that lose data, and the ways it ends.

mod log_canary;
mod rig;

use futures_util::future::join_all;
use rig::{Home, code_of, set_frame_limit, start_relay, two};
use rusqlite::Connection;
use sealpost_engine::core::issue::HandlerError;
use sealpost_engine::wormhole::{
    WormholeEnd, WormholeState, WormholeTrouble, WormholesError, WormholesTrouble,
};
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_testkit::wait::until;
use zeroize::Zeroizing;

fn numbered(word: &str, count: usize) -> Vec<String> {
    (0..count)
        .map(|number| format!("{word} {number}"))
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_makes_a_wormhole_that_both_sides_find_again_after_restarts() {
    let relay = start_relay().await;
    let (mut a, mut b) = two(&relay).await;
    assert_eq!(a.info().peer_name, "Bert");
    assert_eq!(b.info().peer_name, "Anna");
    for round in 0..3 {
        let (to_b, to_a) = (format!("to b {round}"), format!("to a {round}"));
        a.all.close().await;
        b.send(&to_a).await;
        a.all = a.home.open().await;
        a.send(&to_b).await;
        assert_eq!(a.take(1).await, [to_a]);
        assert_eq!(b.take(1).await, [to_b]);
        b.restart().await;
    }
    // The mailbox of the code is left, and only the wormhole's own is there.
    until("one mailbox is left", || {
        relay.stats().wormhole_mailboxes == 1
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn ten_thousand_messages_leave_an_empty_mailbox_and_small_databases() {
    const COUNT: usize = 10_000;
    let mut relay = start_relay().await;
    let (mut a, mut b) = two(&relay).await;
    let sent = numbered("message", COUNT);
    let sender = async {
        for batch in sent.chunks(500) {
            // As in `take`, only a standstill fails.
            let counts = || {
                let info = a.info();
                (info.waiting, info.on_relay)
            };
            while let before @ (waiting, on_relay) = counts()
                && waiting + on_relay + 500 >= 4_096
            {
                until("a message moves on", || counts() != before).await;
            }
            join_all(batch.iter().map(|text| a.send(text))).await;
        }
    };
    let (received, ()) = tokio::join!(b.take(COUNT), sender);
    assert_eq!(received, sent);
    until("the relay has nothing", || {
        relay.stats().wormhole_messages == 0
    })
    .await;
    until("the sender knows it", || {
        let info = a.info();
        (info.waiting, info.on_relay) == (0, 0)
    })
    .await;
    for device in [&mut a, &mut b] {
        device.all.close().await;
        let size = std::fs::metadata(device.home.database()).unwrap().len();
        assert!(size < 4 << 20, "{size} bytes");
    }
    let size = std::fs::metadata(relay.store_path()).unwrap().len();
    assert!(size < 4 << 20, "{size} bytes");
    relay.stop().await;
    let database = Connection::open(relay.store_path()).unwrap();
    let count = |table: &str| -> i64 {
        let sql = format!("SELECT count(*) FROM {table}");
        database.query_row(&sql, [], |row| row.get(0)).unwrap()
    };
    assert_eq!(count("wormhole_messages"), 0);
    assert_eq!(count("wormhole_mailboxes"), 1);
    // One row per author: each has been acknowledged by the other.
    assert_eq!(count("mailbox_message_acks"), 2);
    let highest: i64 = database
        .query_row("SELECT max(seqnum) FROM mailbox_message_acks", [], |row| {
            row.get(0)
        })
        .unwrap();
    assert_eq!(
        usize::try_from(highest).unwrap(),
        COUNT,
        "behind the greeting"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waits_survives_a_relay_that_lost_everything() {
    let mut relay = start_relay().await;
    let (mut a, mut b) = two(&relay).await;
    b.all.close().await;
    for text in numbered("kept", 20) {
        a.send(&text).await;
    }
    until("the relay has them", || a.info().on_relay >= 20).await;
    relay.stop().await;
    relay.delete_store();
    a.send("behind").await;
    a.restart().await;
    relay.resume().await;
    b.all = b.home.open().await;
    let mut expected = numbered("kept", 20);
    expected.push("behind".to_owned());
    assert_eq!(b.take(21).await, expected);
    b.send("back").await;
    assert_eq!(a.take(1).await, ["back"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_set_back_to_an_older_copy_loses_nothing_and_repeats_nothing() {
    let mut relay = start_relay().await;
    let (a, b) = two(&relay).await;
    for text in numbered("old", 5) {
        a.send(&text).await;
    }
    assert_eq!(b.take(5).await, numbered("old", 5));
    relay.stop().await;
    let copy = std::fs::read(relay.store_path()).unwrap();
    relay.resume().await;
    for text in numbered("new", 5) {
        a.send(&text).await;
    }
    assert_eq!(b.take(5).await, numbered("new", 5));
    relay.stop().await;
    relay.delete_store();
    std::fs::write(relay.store_path(), copy).unwrap();
    relay.resume().await;
    a.send("last").await;
    assert_eq!(b.take(1).await, ["last"]);
    assert_eq!(b.info().state, WormholeState::Active);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_set_back_to_an_older_copy_stops_and_says_so() {
    let relay = start_relay().await;
    let (mut a, b) = two(&relay).await;
    a.all.close().await;
    let copy = std::fs::read(a.home.database()).unwrap();
    a.all = a.home.open().await;
    a.send("one").await;
    assert_eq!(b.take(1).await, ["one"]);
    a.all.close().await;
    std::fs::write(a.home.database(), copy).unwrap();
    a.all = a.home.open().await;
    let stopped = WormholeState::Stopped(WormholeEnd::SetBack);
    until("it stops", || a.info().state == stopped).await;
    let body = Zeroizing::new(b"two".to_vec());
    assert_eq!(
        a.all.send(&a.name, body).await,
        Err(WormholesError::Stopped)
    );
    a.restart().await;
    assert_eq!(a.info().state, stopped);
    a.all.forget(&a.name).await.unwrap();
    assert!(a.all.list().is_empty());
    assert_eq!(b.info().state, WormholeState::Active);
}

/// Both databases are older than what was read, and what was read is nowhere any more.
#[tokio::test(flavor = "multi_thread")]
async fn what_is_lost_shows_until_a_person_was_told_of_it() {
    let mut relay = start_relay().await;
    let (mut a, mut b) = two(&relay).await;
    b.all.close().await;
    let copy = std::fs::read(b.home.database()).unwrap();
    b.all = b.home.open().await;
    for text in numbered("lost", 3) {
        a.send(&text).await;
    }
    assert_eq!(b.take(3).await, numbered("lost", 3));
    until("the sender knows", || a.info().on_relay == 0).await;
    a.all.close().await;
    b.all.close().await;
    relay.stop().await;
    relay.delete_store();
    std::fs::write(b.home.database(), copy).unwrap();
    relay.resume().await;
    a.all = a.home.open().await;
    b.all = b.home.open().await;
    a.send("after").await;
    // Nobody listens while it is found out.
    assert_eq!(b.take(1).await, ["after"]);
    assert_eq!(b.info().missed, 3);
    b.restart().await;
    assert_eq!(b.info().missed, 3);
    b.all.missed_told(&b.name, 2).await.unwrap();
    assert_eq!(b.info().missed, 1);
    b.all.missed_told(&b.name, 1).await.unwrap();
    b.restart().await;
    assert_eq!(b.info().missed, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_end_reaches_a_device_that_was_off_and_leaves_nothing() {
    let relay = start_relay().await;
    let (a, mut b) = two(&relay).await;
    b.all.close().await;
    a.send("last words").await;
    a.all.end(&a.name).await.unwrap();
    assert_eq!(a.info().state, WormholeState::Ending);
    let body = Zeroizing::new(b"more".to_vec());
    assert_eq!(a.all.send(&a.name, body).await, Err(WormholesError::Ended));
    b.all = b.home.open().await;
    let ended = WormholeState::Ended(WormholeEnd::ByPeer);
    until("the other side knows", || b.info().state == ended).await;
    // What had arrived is still there until it was seen.
    assert_eq!(b.take(1).await, ["last words"]);
    b.all.dismiss(&b.name).await.unwrap();
    until("it is gone on this side too", || a.all.list().is_empty()).await;
    until("the mailbox is gone", || {
        relay.stats().wormhole_mailboxes == 0
    })
    .await;
    assert!(b.all.list().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_sent_behind_the_end_of_the_other_side_is_counted_and_stays_so() {
    let mut relay = start_relay().await;
    let (mut a, b) = two(&relay).await;
    a.all.close().await;
    b.all.end(&b.name).await.unwrap();
    until("the relay has the end", || b.info().waiting == 0).await;
    // It can't hear of the end before it has sent.
    relay.stop().await;
    a.all = a.home.open().await;
    for text in numbered("unread", 3) {
        a.send(&text).await;
    }
    relay.resume().await;
    let ended = WormholeState::Ended(WormholeEnd::ByPeer);
    until("this side knows", || a.info().state == ended).await;
    assert_eq!(a.info().untaken, 3);
    a.restart().await;
    assert_eq!((a.info().state, a.info().untaken), (ended, 3));
    until("the other side is done", || b.all.list().is_empty()).await;
}

/// The other side was told that they are here: whoever ends it still gets them.
#[tokio::test(flavor = "multi_thread")]
async fn what_had_come_before_an_end_is_there_until_it_was_handled() {
    let relay = start_relay().await;
    let (a, mut b) = two(&relay).await;
    for text in numbered("unread", 3) {
        a.send(&text).await;
    }
    until("they are here", || b.info().arrived == 3).await;
    until("the other side knows that", || a.info().on_relay == 0).await;
    b.all.end(&b.name).await.unwrap();
    let ended = WormholeState::Ended(WormholeEnd::Done);
    until("both know the end", || b.info().state == ended).await;
    assert_eq!(a.info().untaken, 0);
    b.restart().await;
    assert_eq!((b.info().state, b.info().arrived), (ended, 3));
    let arrived = b.all.arrived(&b.name, None, 9).await.unwrap();
    let texts: Vec<_> = arrived.iter().map(|one| one.body.to_vec()).collect();
    let sent: Vec<_> = numbered("unread", 3)
        .into_iter()
        .map(String::into_bytes)
        .collect();
    assert_eq!(texts, sent);
    b.all.handled(&b.name, arrived[1].number).await.unwrap();
    b.restart().await;
    assert_eq!(b.info().arrived, 1);
    b.all.handled(&b.name, arrived[2].number).await.unwrap();
    assert!(b.all.list().is_empty(), "nobody needs it any more");
    b.restart().await;
    assert!(b.all.list().is_empty());
}

/// The relay closes the connection over a frame, however long that is: it is named, and kept.
#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_is_longer_than_the_relay_takes_is_named_and_goes_when_it_takes_it() {
    for bytes in [20_000, 1_500_000] {
        let mut relay = start_relay().await;
        let (a, b) = two(&relay).await;
        relay.stop().await;
        let default_limit = set_frame_limit(&mut relay, 35_000);
        relay.resume().await;
        a.send("short").await;
        let long = "x".repeat(bytes);
        let number = a.send(&long).await;
        a.send("behind").await;
        assert_eq!(b.take(1).await, ["short"]);
        let named = Some(WormholesTrouble::Relay(WormholeTrouble::TooLarge {
            number,
        }));
        until("it is named", || a.info().trouble == named).await;
        assert_eq!(a.info().waiting, 2);
        relay.stop().await;
        set_frame_limit(&mut relay, default_limit);
        relay.resume().await;
        assert_eq!(b.take(2).await, [long, "behind".to_owned()]);
        until("nothing is wrong any more", || a.info().trouble.is_none()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_handler_that_fails_gets_the_message_again_and_nothing_overtakes_it() {
    let relay = start_relay().await;
    let (a, b) = two(&relay).await;
    let (handled, mut seen) = tokio::sync::mpsc::unbounded_channel();
    let failures = std::sync::atomic::AtomicU32::new(1);
    let subscription = b.all.on_message(&b.name, move |message| {
        let is_fine = failures
            .try_update(
                std::sync::atomic::Ordering::SeqCst,
                std::sync::atomic::Ordering::SeqCst,
                |left| left.checked_sub(1),
            )
            .is_err();
        handled.send(message.body.to_vec()).unwrap();
        Box::pin(async move {
            if is_fine {
                Ok(())
            } else {
                Err(HandlerError::default())
            }
        })
    });
    a.send("one").await;
    a.send("two").await;
    for expected in ["one", "one", "two"] {
        assert_eq!(seen.recv().await.unwrap(), expected.as_bytes());
    }
    until("all of it is handled", || b.info().arrived == 0).await;
    subscription.cancel();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_code_ends_the_making_on_both_sides() {
    let relay = start_relay().await;
    let (home_a, home_b) = (Home::new(), Home::new());
    let (a, b) = (home_a.open().await, home_b.open().await);
    let name_a = a.make(relay.url(), "Anna").await.unwrap();
    let code = code_of(&a, &name_a).await.to_text().to_string();
    let wrong = WormholeCode::parse(&format!("{code}x")).unwrap();
    let name_b = b.join(relay.url(), wrong, "Bert").await.unwrap();
    let ended = Some(WormholeState::Ended(WormholeEnd::WrongCode));
    until("both say so", || {
        let state =
            |info: Option<_>| info.map(|info: sealpost_engine::wormhole::WormholeInfo| info.state);
        state(a.info(&name_a)) == ended && state(b.info(&name_b)) == ended
    })
    .await;
    a.dismiss(&name_a).await.unwrap();
    assert!(a.list().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_that_ends_while_the_code_is_out_goes_on_with_it() {
    let relay = start_relay().await;
    let home = Home::new();
    let all = home.open().await;
    let name = all.make(relay.url(), "Anna").await.unwrap();
    let code = code_of(&all, &name).await;
    all.close().await;
    let all = home.open().await;
    assert_eq!(code_of(&all, &name).await, code);
    let other = Home::new();
    let others = other.open().await;
    let joined = others.join(relay.url(), code, "Bert").await.unwrap();
    until("both work", || {
        let works =
            |info: sealpost_engine::wormhole::WormholeInfo| info.state == WormholeState::Active;
        all.info(&name).is_some_and(works) && others.info(&joined).is_some_and(works)
    })
    .await;
}
