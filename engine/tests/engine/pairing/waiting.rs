//! Waiting for the steps of pairing, and for receipts.

use sealpost_engine::EngineError;
use sealpost_engine::group::AddedServers;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until_async, within};

use super::devices::{Home, paired_group, text_body};

#[tokio::test(flavor = "multi_thread")]
async fn each_step_of_pairing_can_be_awaited_and_a_refusal_ends_the_wait() {
    let relay = TestRelay::start().await;
    let homes = ["Laptop", "Stranger", "Phone"].map(Home::new);
    let inviter = homes[0].start(Some(relay.address())).await.engine;
    let closed = EngineError::PairingClosed;
    assert_eq!(inviter.wait_for_join_request().await, Err(closed));
    let token = inviter.start_pairing().await.unwrap();
    for (home, outcome) in [(&homes[1], Err(closed)), (&homes[2], Ok(()))] {
        let joiner = home.start(Some(relay.address())).await.engine;
        assert_eq!(joiner.wait_for_words().await, Err(closed));
        joiner.join(token.clone()).await.unwrap();
        let request = within("the request", inviter.wait_for_join_request()).await;
        let request = request.unwrap();
        let words = within("the words", joiner.wait_for_words()).await;
        assert_eq!(words, Ok(request.words));
        match outcome {
            Ok(()) => drop(inviter.admit(request.id).await.unwrap()),
            Err(_) => inviter.dismiss(request.id).await.unwrap(),
        }
        let admitted = within("the answer", joiner.wait_for_admission()).await;
        assert_eq!(admitted, outcome);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn closing_ends_a_wait() {
    let home = Home::new("Laptop");
    let engine = home.start(None).await.engine;
    engine.start_pairing().await.unwrap();
    let both = async { tokio::join!(engine.wait_for_join_request(), engine.close()) };
    assert_eq!(within("the wait", both).await.0, Err(EngineError::Closed));
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_receipts_ends_when_they_arrive_or_no_longer_can() {
    let (mut relay, [(_home_a, a), (_home_b, b)]) = paired_group().await;
    let outcome = |id| within("the receipts", a.engine.wait_for_receipts(id));
    let confirmed = a.engine.write_text("one").await.unwrap();
    assert_eq!(outcome(confirmed).await, Ok(true));
    assert_eq!(b.history().await.1, ["one"]);
    let unrequested = a.engine.send(text_body("two")).await.unwrap();
    assert_eq!(outcome(unrequested).await, Ok(false));

    relay.stop().await;
    let withdrawn = a.engine.write_text("three").await.unwrap();
    let removal = a.engine.remove_with(b.engine.me().id, AddedServers::Drop);
    let (outcome, removed) = tokio::join!(outcome(withdrawn), removal);
    assert_eq!((outcome, removed), (Ok(false), Ok(())));
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_receipts_ends_when_a_copy_on_the_relay_loses_its_recipient() {
    let (_relay, [(_home_a, a), (_home_b, b)]) = paired_group().await;
    let member = b.engine.me().id;
    b.engine.close().await;
    let id = a.engine.write_text("one").await.unwrap();
    until_async("it is on the relay", async || {
        a.engine.outbox_copies().await == Ok(0)
    })
    .await;
    let outcome = within("the receipts", a.engine.wait_for_receipts(id));
    let ended = tokio::join!(outcome, a.engine.remove_with(member, AddedServers::Drop));
    assert_eq!(ended, (Ok(false), Ok(())));
}
