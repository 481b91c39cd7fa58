//! Files by a short code between two exchanges, at a real relay.

mod rig;

use std::time::Duration;

use sealpost_engine::transfer::Destination;
use sealpost_engine::transfer::by_code::{Exchange, FileFailure, FileStage};
use sealpost_engine::wormhole::hand_over::{Contents, HandOverEnd, Parcel, Stage};
use sealpost_engine::wormhole::{Start, WormholeEvent};
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_protocol::wormhole::files::{FileMessage, Offer};
use sealpost_testkit::wait::within;
use zeroize::Zeroizing;

use self::rig::{LIFE_MS, Rig, Verdict, code, outcome, until_status};
use super::{allocated, begin, meet, next};

const BIG_BYTES: usize = 3_000_001;

#[tokio::test(flavor = "multi_thread")]
async fn files_arrive_directly_and_through_the_announced_relay() {
    for (is_relayed, bytes) in [(false, 0), (false, BIG_BYTES), (true, 0), (true, BIG_BYTES)] {
        let mut rig = Rig::start().await;
        // A relay that never answers can't win the race.
        let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        if !is_relayed {
            let direct = rig.server.with_addresses(vec![[127, 0, 0, 1].into()]);
            let address = silent.local_addr().unwrap().to_string();
            rig.server = direct.with_transit(&address).unwrap();
        }
        let [sender, recipient] = rig.offer(&rig.write("a.bin", bytes)).await;
        recipient.accept(rig.destination());
        for side in [&sender, &recipient] {
            assert_eq!(outcome(side).await, Ok(HandOverEnd::Done));
            assert!(rig.has_saved("a.bin", bytes));
            let files = side.status().files.unwrap();
            assert_eq!(files.is_relayed, Some(is_relayed));
            assert_eq!(files.done_bytes, bytes as u64);
        }
        let saved = recipient.status().files.unwrap().saved;
        assert_eq!(saved, Some(rig.target.path().join("a.bin")));
        assert_eq!(rig.target_entries(), 1);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_is_shown_first_and_saved_before_the_sender_finishes() {
    let rig = Rig::start().await;
    rig.write("trip/a.txt", 5);
    rig.write("trip/day/b.bin", 70_000);
    let [sender, recipient] = rig.offer(&rig.source.path().join("trip")).await;
    let files = recipient.status().files.unwrap();
    assert_eq!((&*files.name, files.bytes), ("trip", 70_005));
    assert_eq!((files.is_folder, files.stage), (true, FileStage::Offered));
    assert_eq!(rig.target_entries(), 0);
    recipient.accept(rig.destination());
    assert_eq!(outcome(&sender).await, Ok(HandOverEnd::Done));
    assert!(rig.has_saved("trip/a.txt", 5) && rig.has_saved("trip/day/b.bin", 70_000));
}

#[tokio::test(flavor = "multi_thread")]
async fn recipient_of_files_also_receives_a_text() {
    let rig = Rig::start().await;
    let text = Parcel::Text(Zeroizing::new("hello".to_owned()));
    let url = rig.server.mailbox().clone();
    let sender = Exchange::give(text.clone(), url, None, rig.clock.clone());
    let recipient = rig.receive(code(&sender).await);
    let status = until_status(&recipient, |now| now.standing.stage == Stage::Arrived).await;
    assert_eq!((status.standing.arrived, status.files), (Some(text), None));
    recipient.keep();
    assert_eq!(outcome(&sender).await, Ok(HandOverEnd::Done));
}

#[tokio::test(flavor = "multi_thread")]
async fn recipient_of_texts_refuses_files() {
    let rig = Rig::start().await;
    let sender = rig.send(&rig.write("a.txt", 1));
    let (code, url) = (code(&sender).await, rig.server.mailbox().clone());
    let recipient = Exchange::take(Contents::Text, code, url, None, rig.clock.clone());
    assert_eq!(outcome(&recipient).await, Ok(HandOverEnd::NotAText));
    assert_eq!(outcome(&sender).await, Err(FileFailure::Declined));
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_code_gets_no_offer() {
    let rig = Rig::start().await;
    let sender = rig.send(&rig.write("a.txt", 1));
    let wrong = format!("{}-velvet", code(&sender).await.nameplate().as_str());
    let start = Start::Code(WormholeCode::parse(&wrong).unwrap());
    let seen = meet(&mut begin(rig.server.mailbox(), start), "{}").await;
    assert!(seen.arrived.is_empty());
    assert_eq!(outcome(&sender).await, Ok(HandOverEnd::WrongCode));
    assert_eq!(sender.status().files.unwrap().stage, FileStage::Ended);
}

#[tokio::test(flavor = "multi_thread")]
async fn declined_or_abandoned_offer_is_reported_as_declined() {
    let rig = Rig::start().await;
    let path = rig.write("a.txt", 1);
    let [sender, recipient] = rig.offer(&path).await;
    recipient.decline();
    assert_eq!(outcome(&recipient).await, Err(FileFailure::Declined));
    assert_eq!(outcome(&sender).await, Err(FileFailure::Declined));
    let [sender, recipient] = rig.offer(&path).await;
    drop(recipient);
    assert_eq!(outcome(&sender).await, Err(FileFailure::Declined));
}

#[tokio::test(flavor = "multi_thread")]
async fn oversized_offer_gets_a_refusal_and_no_hints() {
    let rig = Rig::start().await;
    let (mut sender, code) = allocated(rig.server.mailbox()).await;
    let recipient = rig.receive(code);
    let offer = FileMessage::Offer(Offer::file("../a".to_owned(), 1 << 52));
    let answer = loop {
        match next(&mut sender).await.unwrap() {
            WormholeEvent::Confirmed => assert_eq!(sender.send(offer.encode()).await, Ok(0)),
            WormholeEvent::Arrived { plaintext, .. } => break plaintext,
            _ => {}
        }
    };
    assert_eq!(*answer, br#"{"error":"transfer too large"}"#);
    assert_eq!(outcome(&recipient).await, Err(FileFailure::TooLarge));
    assert!(!recipient.status().files.unwrap().name.contains('/'));
}

#[tokio::test(flavor = "multi_thread")]
async fn unwritable_destination_and_changed_source_end_both_sides() {
    let rig = Rig::start().await;
    let path = rig.write("a.txt", 9);
    let [sender, recipient] = rig.offer(&path).await;
    recipient.accept(Destination {
        folder: path.join("below a file"),
        ..rig.destination()
    });
    assert_eq!(outcome(&recipient).await, Err(FileFailure::Destination));
    assert_eq!(outcome(&sender).await, Err(FileFailure::FailedAtPeer));

    let [sender, recipient] = rig.offer(&path).await;
    rig.write("a.txt", 8);
    recipient.accept(rig.destination());
    assert_eq!(outcome(&sender).await, Err(FileFailure::Source));
    assert_eq!(outcome(&recipient).await, Err(FileFailure::FailedAtPeer));
    assert_eq!(rig.target_entries(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn cut_or_corrupted_transfer_fails_on_both_sides_and_leaves_nothing() {
    for (verdict, failure) in [
        (Verdict::Cut, FileFailure::ConnectionLost),
        (Verdict::Corrupt, FileFailure::Damaged),
    ] {
        let mut rig = Rig::start().await;
        let sides = rig.stalled_transfer(BIG_BYTES).await;
        rig.verdict.send_replace(verdict);
        if verdict == Verdict::Cut {
            // The side that notices first may get no reason from the other, and has to time out.
            let clock = rig.clock.clone();
            tokio::spawn(async move {
                loop {
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    clock.advance(1_000);
                }
            });
        }
        for side in &sides {
            assert_eq!(outcome(side).await, Err(failure));
        }
        assert_eq!(rig.target_entries(), 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn either_side_can_cancel_a_stalled_transfer() {
    for canceller in 0..2 {
        let mut rig = Rig::start().await;
        let mut sides = rig.stalled_transfer(BIG_BYTES).await;
        sides.rotate_left(canceller);
        let [cancelling, other] = sides;
        let status = cancelling.watch();
        within("the exchange closes", cancelling.close()).await;
        assert_eq!(status.borrow().standing.end(), Some(HandOverEnd::Cancelled));
        assert_eq!(outcome(&other).await, Err(FileFailure::CancelledByPeer));
        assert_eq!(rig.target_entries(), 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn transfer_outlives_its_code_and_its_mailbox_server() {
    let mut rig = Rig::start().await;
    let sides = rig.stalled_transfer(BIG_BYTES).await;
    rig.clock.advance(24 * 60 * 60 * 1_000);
    rig.relay.close_web().await;
    // A timer for the code would fire meanwhile.
    tokio::time::sleep(Duration::from_millis(4 * LIFE_MS)).await;
    rig.verdict.send_replace(Verdict::Pass);
    for side in &sides {
        assert_eq!(outcome(side).await, Ok(HandOverEnd::Done));
    }
    assert!(rig.has_saved("big.bin", BIG_BYTES));
}
