//! When an engine receives and sends, depending on how it was opened.

use sealpost_engine::group::{DeliveryState, InboxState};
use sealpost_engine::{Engine, OpenError, OpenOptions, Protection};
use sealpost_testkit::TestRelay;
use sealpost_testkit::devices::text_body;

use super::devices::{Device, Home, admit, pair, until_quiet};
use super::{numbered, send_all};

async fn protection(device: &Device) -> Protection {
    let mut members = device.engine.protection().await.unwrap();
    members.pop_first().unwrap().1
}

/// Lets an engine from `open` exchange texts with a default one, and checks that they have forward
/// secrecy, also after a restart. Returns whether the engine receives only on demand.
async fn receives_on_demand(open: impl AsyncFn(OpenOptions) -> Result<Engine, OpenError>) -> bool {
    let relay = TestRelay::start().await;
    let homes = ["Laptop", "Phone"].map(Home::new);
    let a = homes[0].start(Some(relay.address())).await;
    let b = Device::new(open(homes[1].options(Some(relay.address()))).await.unwrap());
    let receives_on_demand = !b.engine.catch_up().await;
    if receives_on_demand {
        b.engine.keep_receiving();
    }
    pair(&a, &b).await;
    let texts = numbered("text", 6);
    send_all(&a, &texts[..2]).await;
    send_all(&b, &texts[..4]).await;
    b.until_received(2).await;
    a.until_received(4).await;
    assert_eq!(protection(&b).await, Protection::Protected);

    b.engine.close().await;
    send_all(&a, &texts[2..4]).await;
    let b = homes[1].start(None).await;
    until_quiet(&[&a.engine, &b.engine]).await;
    for (from, to) in [(&a, &b), (&b, &a)] {
        assert_eq!(protection(from).await, Protection::Protected);
        send_all(from, &texts[4..]).await;
        to.until_received(texts.len()).await;
        assert_eq!(to.history().await.1, texts);
        assert_eq!(to.engine.issue_count().await, Ok(0));
    }
    receives_on_demand
}

#[tokio::test(flavor = "multi_thread")]
async fn default_engine_receives_with_a_handler_and_has_forward_secrecy() {
    assert!(!receives_on_demand(Engine::open).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn engine_on_demand_has_forward_secrecy() {
    let open = async |options| Engine::builder(options).receive_on_demand().open().await;
    assert!(receives_on_demand(open).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn texts_sent_before_the_prekeys_or_without_a_handler_arrive_in_order() {
    let relay = TestRelay::start().await;
    let homes = ["Laptop", "Phone"].map(Home::new);
    let a = homes[0].start(Some(relay.address())).await;
    let b = homes[1].start(Some(relay.address())).await;
    admit(&a, &b).await;
    let texts = numbered("a", 10);
    send_all(&a, &texts[..9]).await;
    until_quiet(&[&a.engine, &b.engine]).await;
    a.engine.close().await;

    let engine = Engine::open(homes[0].options(None)).await.unwrap();
    let id = engine.send(text_body(&texts[9])).await.unwrap();
    assert_eq!(engine.wait_for_inbox().await, InboxState::Offline);
    let copies = engine.message(id).await.unwrap().unwrap().deliveries;
    assert_eq!(copies[0].state, DeliveryState::Waiting);
    let _a = Device::new(engine);
    b.until_received(texts.len()).await;
    assert_eq!(b.history().await.1, texts);
}
