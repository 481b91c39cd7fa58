//! Which frames are accepted and which are refused.

use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::frame::Frame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::{Data, OpCode};

use super::person::{Person, wormhole};
use crate::link::client::Request;
use crate::link::web_relay::WebRelay;

#[tokio::test]
async fn the_first_frame_is_the_welcome_with_the_address_and_what_is_configured() {
    let server = WebRelay::open_with(|web| {
        let welcome = &mut wormhole(web).welcome;
        welcome.motd = Some("hello".to_owned());
        welcome.current_cli_version = Some("0.24.0".to_owned());
    })
    .await;
    let welcome = Person::connect(server.port).await.welcomed().await;
    assert_eq!(welcome["motd"], "hello");
    assert_eq!(welcome["current_cli_version"], "0.24.0");
    assert_eq!(welcome["your-address"]["ipv4"], "127.0.0.1");
    assert!(welcome["your-address"]["port"].is_u64());
    let abilities = json!(["message-delete-v1", "message-seqnum-v1"]);
    assert_eq!(welcome["mailbox-abilities"], abilities);
    assert_eq!(welcome.get("error"), None);
}

#[tokio::test]
async fn a_server_that_is_not_to_be_used_says_so_and_serves_all_the_same() {
    let server = WebRelay::open_with(|web| {
        wormhole(web).welcome.error = Some("closed today".to_owned());
    })
    .await;
    let mut person = Person::connect(server.port).await;
    assert_eq!(person.welcomed().await["error"], "closed today");
    let bind = json!({"type": "bind", "appid": "app", "side": "s"});
    assert!(person.ask(bind).await.is_empty());
}

#[tokio::test]
async fn a_person_with_a_browser_reads_a_line_and_a_request_that_is_no_upgrade_is_refused() {
    let server = WebRelay::open().await;
    let answer = Request::new("GET", "/").send(server.port).await;
    assert_eq!(answer.status, 200);
    assert!(
        answer
            .header("content-type")
            .unwrap()
            .starts_with("text/plain")
    );
    assert!(answer.header("server").unwrap().contains("Magic Wormhole"));
    assert_eq!(
        Request::new("GET", "/v1").send(server.port).await.status,
        400
    );
    assert_eq!(
        Request::new("PUT", "/v1").send(server.port).await.status,
        405
    );
}

/// `Person` reads nothing but text; the commands here are binary.
#[tokio::test]
async fn frames_in_may_be_binary_and_frames_out_are_text() {
    let server = WebRelay::open().await;
    let mut person = Person::connect(server.port).await;
    person.welcomed().await;
    let commands = [
        (r#"{"type":"bind","appid":"app","side":"é"}"#, None),
        (r#"{"type":"open","mailbox":"m"}"#, None),
        (r#"{"type":"add","phase":"p","body":"b"}"#, Some("message")),
        (r#"{"type":"list"}"#, Some("nameplates")),
        (r#"{"type":"no such"}"#, Some("error")),
    ];
    for (command, reply) in commands {
        person.send(Message::binary(command.as_bytes())).await;
        assert_eq!(person.next().await.unwrap()["type"], "ack");
        if let Some(reply) = reply {
            assert_eq!(person.next().await.unwrap()["type"], reply);
        }
    }
}

#[tokio::test]
async fn a_frame_in_pieces_is_one_command() {
    let server = WebRelay::open().await;
    let mut person = Person::connect(server.port).await;
    person.welcomed().await;
    let piece = |bytes: &'static [u8], code, is_last| {
        Message::Frame(Frame::message(bytes, OpCode::Data(code), is_last))
    };
    person
        .send(piece(br#"{"type":"pi"#, Data::Text, false))
        .await;
    person.send(Message::Ping("still there?".into())).await;
    person
        .send(piece(br#"ng","ping""#, Data::Continue, false))
        .await;
    person.send(piece(b":7}", Data::Continue, true)).await;
    assert_eq!(person.next().await.unwrap()["type"], "ack");
    assert_eq!(person.next().await.unwrap()["pong"], 7);
}

#[tokio::test]
async fn a_wrong_type_is_an_error_and_the_connection_goes_on() {
    let server = WebRelay::open().await;
    let mut person = Person::connect(server.port).await;
    person.welcomed().await;
    for (command, words) in [
        (
            json!({"type": "bind", "appid": 1, "side": "s"}),
            "'appid' must be a string",
        ),
        (
            json!({"type": "bind", "appid": "a", "side": "s", "client_version": "1"}),
            "'client_version' must be a list of two strings",
        ),
        (json!({"type": 7}), "must bind first"),
        (json!({"type": {}}), "must bind first"),
    ] {
        assert_eq!(person.refused(command).await, words);
    }
    person
        .ask(json!({"type": "bind", "appid": "a", "side": "s"}))
        .await;
    for (command, words) in [
        (
            json!({"type": "claim", "nameplate": 4}),
            "'nameplate' must be a string",
        ),
        (
            json!({"type": "open", "mailbox": null}),
            "'mailbox' must be a string",
        ),
        (
            json!({"type": "close", "mailbox": "m", "mood": {}}),
            "'mood' must be a string",
        ),
        (json!({"type": []}), "unknown type"),
    ] {
        assert_eq!(person.refused(command).await, words);
    }
}

#[tokio::test]
async fn what_is_no_object_is_told_so_without_an_original_and_ends_its_connection() {
    let server = WebRelay::open().await;
    let (mut other, _) = Person::opened(server.port, "other", "m").await;
    let texts = ["", "[]", "7", "\"x\"", "{", "{} {}", "{\"type\":\"ping\",}"];
    let texts = texts.map(|text| Message::text(text.to_owned()));
    let bytes = Message::binary(vec![b'{', 0xff, b'}']);
    for message in texts.into_iter().chain([bytes]) {
        let (mut person, _) = Person::opened(server.port, "s", "m").await;
        person.send(message.clone()).await;
        let (frames, code) = person.rest().await;
        assert_eq!(code, Some(1007), "{message:?}");
        let [error] = frames.as_slice() else {
            panic!("{message:?}: {frames:?}");
        };
        assert_eq!(
            (&error["type"], &error["orig"]),
            (&json!("error"), &Value::Null)
        );
        assert!(error.get("orig").is_some());
    }
    other.add("p", "still served", None).await;
}

#[tokio::test]
async fn a_frame_above_the_limit_ends_its_connection_and_no_other() {
    const BYTES: usize = 5_000;
    let server = WebRelay::open_with(|web| {
        wormhole(web).rules.limits.frame_bytes_max = BYTES;
    })
    .await;
    let (mut other, _) = Person::opened(server.port, "other", "m").await;
    let command = |bytes: usize| {
        let empty = json!({"type": "add", "phase": "p", "body": ""}).to_string();
        let body = "x".repeat(bytes - empty.len());
        json!({"type": "add", "phase": "p", "body": body}).to_string()
    };
    let (mut person, _) = Person::opened(server.port, "s", "m").await;
    person.send(Message::text(command(BYTES))).await;
    assert_eq!(person.next().await.unwrap()["type"], "ack");
    assert_eq!(person.next().await.unwrap()["type"], "message");
    person.send(Message::text(command(BYTES + 1))).await;
    assert_eq!(person.rest().await, (Vec::new(), Some(1009)));
    // In pieces, each of which is small.
    let (mut person, sent) = Person::opened(server.port, "s", "m").await;
    assert_eq!(sent.len(), 1, "what was too large isn't there");
    let text = command(BYTES + 1);
    let (mut code, pieces) = (Data::Text, text.as_bytes().chunks(1_000));
    for piece in pieces {
        let frame = Frame::message(piece.to_vec(), OpCode::Data(code), false);
        person.send(Message::Frame(frame)).await;
        code = Data::Continue;
    }
    assert_eq!(person.rest().await.1, Some(1009));
    assert_eq!(other.next().await.unwrap()["phase"], "p");
    other.add("q", "still served", None).await;
}
