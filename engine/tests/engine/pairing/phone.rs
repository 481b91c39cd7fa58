//! Texts that an engine sends on behalf of its paired phone.

use sealpost_engine::EngineError;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::StoredMessage;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::name::DeviceName;
use sealpost_testkit::TestRelay;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::until;

use super::devices::{Home, pair, paired_group, until_quiet};

fn phone_text(phone: &str, text: String) -> AppMessage {
    AppMessage {
        id: [7; 16],
        kind: AppMessageKind::Text(text),
        via: DeviceName::of_phone(phone),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phones_text_is_sent_once_and_names_the_phone_everywhere() {
    let (relay, [(home_a, a), (_home_b, b)]) = paired_group().await;
    let send = |text: &str| {
        a.engine
            .write_once(phone_text("Mo\u{202e}to\n", text.to_owned()))
    };
    let first = send("from the sofa").await.unwrap();
    // Repeat the send, as if the program had crashed before acknowledging the phone's message.
    assert_eq!(send("from the sofa").await, Ok(first));
    a.engine.send(text_body("from the desk")).await.unwrap();
    b.until_received(2).await;
    for device in [&a, &b] {
        let rows = device.engine.messages_before(None, 10).await.unwrap();
        let texts: Vec<_> = rows
            .iter()
            .map(|row| (row.content.text().unwrap_or(""), row.via.as_deref()))
            .collect();
        assert_eq!(
            texts,
            [("from the sofa", Some("Moto")), ("from the desk", None)]
        );
    }
    // The send is also deduplicated after a restart.
    until_quiet(&[&a.engine, &b.engine]).await;
    a.engine.close().await;
    let again = home_a.start(Some(relay.address())).await;
    let sent = again
        .engine
        .write_once(phone_text("Moto", "from the sofa".to_owned()));
    assert_eq!(sent.await, Ok(first));
    assert_eq!(again.engine.outbox_copies().await, Ok(0));
    assert_eq!(again.engine.message_count().await, Ok(2));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phones_text_is_refused_after_leaving_or_when_too_large() {
    let (_relay, [(_home_a, a), (_home_b, b)]) = paired_group().await;
    b.engine.leave().await.unwrap();
    until("it has left", || b.engine.status() == Status::NotJoined).await;
    let late = b.engine.write_once(phone_text("Moto", "hello?".to_owned()));
    assert!(matches!(late.await, Err(EngineError::NotMember { .. })));
    let max = a.engine.max_payload_bytes();
    // The message id and the phone's name count towards the size limit.
    let long = a
        .engine
        .write_once(phone_text("Moto", "x".repeat(max - 24)));
    assert_eq!(long.await, Err(EngineError::PayloadTooLarge { max }));
    let fits = a
        .engine
        .write_once(phone_text("Moto", "x".repeat(max - 28)));
    assert!(fits.await.is_ok());
}

/// Returns each message's text and phone name. Asserts that all are outgoing, without recipients.
fn kept(rows: &[StoredMessage]) -> Vec<(&str, Option<&str>)> {
    assert!(rows.iter().all(|row| row.own && row.deliveries.is_empty()));
    let texts = rows.iter();
    texts
        .map(|row| (row.content.text().unwrap_or(""), row.via.as_deref()))
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_of_one_stores_texts_from_the_computer_and_its_phone() {
    let relay = TestRelay::start().await;
    let (home_a, home_b) = (Home::new("Laptop"), Home::new("Tower"));
    let a = home_a.start(Some(relay.address())).await;
    assert!(a.engine.is_group_of_one());
    a.engine.write_text("from the desk").await.unwrap();
    let send = |text: &str| a.engine.write_once(phone_text("Moto", text.to_owned()));
    let first = send("from the sofa").await;
    assert_eq!(send("from the sofa").await, first, "taken once");
    a.engine.close().await;
    let a = home_a.start(None).await;
    let again = a
        .engine
        .write_once(phone_text("Moto", "from the sofa".to_owned()));
    assert_eq!(again.await, first, "after a restart neither");
    let rows = a.engine.messages_before(None, 10).await.unwrap();
    let written = [("from the desk", None), ("from the sofa", Some("Moto"))];
    assert_eq!(kept(&rows), written);
    assert_eq!(a.engine.outbox_copies().await, Ok(0));
    assert_eq!(a.engine.unread().await, Ok(0));
    let found = a.engine.search("sofa", None, 9).await.unwrap();
    assert_eq!(found.len(), 1);
    a.engine.delete_message(rows[0].position).await.unwrap();
    // A member that joins later receives only the messages written after it joined.
    let b = home_b.start(Some(relay.address())).await;
    pair(&a, &b).await;
    assert!(!a.engine.is_group_of_one());
    a.engine.write_text("to all of us").await.unwrap();
    b.until_received(1).await;
    assert_eq!(b.history().await.1, ["to all of us"]);
    assert_eq!(a.engine.message_count().await, Ok(2));
    let rows = a.engine.messages_before(None, 1).await.unwrap();
    assert_eq!(rows[0].deliveries.len(), 1);
}
