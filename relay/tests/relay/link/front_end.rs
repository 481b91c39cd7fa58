//! An embedded relay's port behind an HTTPS front end.

use sealpost_protocol::limit::FRONT_END_PATH;
use sealpost_relay::{Authority, WebConfig, WebLimits};
use serde_json::json;

use super::client::Request;
use super::web_relay::{OTHER_TOKEN, WebRelay, at, mailbox, token};

const FRONTED: Option<&str> = Some("home.example");
const DIRECT: Option<&str> = Some("localhost");

async fn open() -> WebRelay {
    let server = WebRelay::open_with(|web| *web = WebConfig::bundled(web.listen, Vec::new())).await;
    let mailboxes = server.relay.running().mailboxes();
    mailboxes.claim(&mailbox(), &token()).await.unwrap();
    set_front_end(&server, FRONTED);
    server
}

fn set_front_end(server: &WebRelay, name: Option<&str>) {
    server
        .relay
        .running()
        .set_front_end(name.and_then(Authority::parse));
}

async fn status(server: &WebRelay, host: Option<&str>, request: Request) -> u16 {
    request.host(host).send(server.port).await.status
}

fn from_phone() -> Request {
    at(&["a2b"]).head()
}

fn from_stranger() -> Request {
    Request::new("HEAD", &at(&["a2b"]).0).bearer(OTHER_TOKEN)
}

#[tokio::test]
async fn only_the_current_name_and_its_https_origin_are_accepted() {
    let server = open().await;
    for (name, host, origin, expected) in [
        (Some("a.test"), "a.test", "https://a.test", 200),
        (Some("a.test"), "A.test:443", "https://a.test", 200),
        (Some("a.test"), "a.test", "http://a.test", 403),
        (Some("a.test"), "a.test", "https://b.test", 403),
        (Some("a.test"), "a.test:8443", "https://a.test:8443", 421),
        (
            Some("b.test:8443"),
            "b.test:8443",
            "https://b.test:8443",
            200,
        ),
        (Some("b.test"), "a.test", "https://a.test", 421),
        (None, "b.test", "https://b.test", 421),
    ] {
        set_front_end(&server, name);
        let request = from_phone().header("Origin", origin);
        assert_eq!(
            status(&server, Some(host), request).await,
            expected,
            "{host} {origin}"
        );
    }
}

#[tokio::test]
async fn stranger_at_the_front_end_locks_nobody_out() {
    let server = open().await;
    for _ in 0..=WebLimits::default().request_rate.burst {
        assert_eq!(status(&server, FRONTED, from_stranger()).await, 403);
    }
    for host in [FRONTED, DIRECT] {
        assert_eq!(status(&server, host, from_phone()).await, 200);
        assert_eq!(status(&server, host, Request::new("GET", "/p")).await, 200);
    }
}

#[tokio::test]
async fn direct_lockout_ignores_forwarded_for_and_spares_the_front_end() {
    let server = open().await;
    for number in 0..=WebLimits::default().failure_rate.burst {
        let request = from_stranger().header("X-Forwarded-For", &format!("192.0.2.{number}"));
        assert_eq!(status(&server, DIRECT, request).await, 403);
    }
    assert_eq!(status(&server, DIRECT, from_phone()).await, 429);
    assert_eq!(status(&server, FRONTED, from_phone()).await, 200);
}

#[tokio::test]
async fn front_end_reaches_no_wormholes() {
    let server = open().await;
    assert_ne!(
        status(&server, DIRECT, Request::new("GET", "/v1")).await,
        404
    );
    assert_eq!(
        status(&server, FRONTED, Request::new("GET", "/v1")).await,
        404
    );
}

#[tokio::test]
async fn check_reports_what_arrived_while_there_is_a_front_end() {
    let server = open().await;
    let id = server.relay.running().web_id().unwrap();
    let check = || Request::new("GET", FRONT_END_PATH);
    let intact = check().host(FRONTED).header("Upgrade", "websocket");
    for (request, is_intact) in [(intact, true), (check().host(Some("upstream")), false)] {
        let expected = json!({ "id": id, "host": is_intact, "upgrade": is_intact });
        assert_eq!(request.send(server.port).await.json(), expected);
    }
    set_front_end(&server, None);
    assert_eq!(status(&server, FRONTED, check()).await, 421);
}
