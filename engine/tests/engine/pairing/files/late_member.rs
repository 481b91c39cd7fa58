//! Files for a member that their author hadn't heard of when it sent them.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn member_that_is_added_to_an_offer_gets_the_files_after_the_relay_deleted_them() {
    let (relay, [a, b]) = members().await;
    b.transfers.close().await;
    b.device.engine.close().await;
    let c = Member::start(Home::new("C"), &relay).await;
    pair(&a.device, &c.device).await;
    c.transfers.close().await;
    c.device.engine.close().await;

    // Without a handler, B doesn't read of the admission.
    let engine = b.home.try_open(None).await.unwrap();
    let transfers = Transfers::new(engine.clone(), b.path("files"), |_| {});
    fs::write(b.path("plan.txt"), b"plan").unwrap();
    let outgoing = Outgoing {
        id: [7; 16],
        items: vec![Item::unpatched(b.path("plan.txt"))],
        caption: String::new(),
        thumbnail: None,
    };
    let sent = transfers.send_with(outgoing, SendOptions::default()).await;
    let position = sent.unwrap().position;
    // An upload that began after the news would wait for C.
    until_async("the upload is done", async || {
        transfers.status(position).await.unwrap().state == State::Done
    })
    .await;
    assert_eq!(engine.members().len(), 1);
    let device = Device::new(engine);
    let b = Member {
        device,
        transfers,
        ..b
    };
    b.serve().await;
    let at_a = a.arrival(1).await;
    a.save(at_a).await;
    a.assert_saved(at_a, b"plan").await;
    until("the relay has deleted the upload", || !relay.has_chunks()).await;

    let c = Member::start(c.home, &relay).await;
    let at_c = c.arrival(1).await;
    c.serve().await;
    c.save(at_c).await;
    c.assert_saved(at_c, b"plan").await;
}
