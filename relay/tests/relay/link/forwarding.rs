//! The chunk routes of a server, which forwards them to the phone's computer.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use hyper::Response;
use hyper::server::conn::http2;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use sealpost_protocol::limit::CHUNK_BYTES;
use sealpost_relay::answer_forwarded;
use sealpost_testkit::wait::{until_async, until_some, within};
use tokio::io::{AsyncWriteExt as _, DuplexStream};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::client::{Answer, Request, read_answer};
use super::files::{
    Host, STALL, assert_answers_arrive, assert_only_a_stall_ends_an_upload, path, request,
};
use super::web_relay::{MAILBOX, OTHER_TOKEN, TOKEN, WebRelay, mailbox};
use crate::peer::bridge::{Socket, carry, upgrade};

async fn server() -> WebRelay {
    let server = WebRelay::open_with(|config| config.page = true).await;
    server.claim().await;
    server
}

async fn attach(server: &WebRelay, token: Option<&str>) -> Result<Socket, u16> {
    upgrade(server.port, &format!("/v1/transfers/{MAILBOX}"), token).await
}

async fn computers_end(server: &WebRelay) -> DuplexStream {
    let (near, far) = tokio::io::duplex(4_096);
    tokio::spawn(carry(attach(server, Some(TOKEN)).await.unwrap(), far));
    near
}

/// Repeats a request until the server has attached the computer.
async fn first_forwarded(server: &WebRelay) -> Answer {
    until_some("a forwarded answer", async || {
        Some(request("GET", "/0").send(server.port).await).filter(|answer| answer.status != 503)
    })
    .await
}

#[tokio::test]
async fn server_passes_requests_to_the_newest_connection_of_the_computer() {
    let server = server().await;
    assert_eq!(request("GET", "/0").send(server.port).await.status, 503);
    let serve = |stream, host: Arc<Host>| tokio::spawn(answer_forwarded(stream, mailbox(), host));
    let older = serve(computers_end(&server).await, Arc::default());
    first_forwarded(&server).await;
    let host = Arc::<Host>::default();
    serve(computers_end(&server).await, Arc::clone(&host));
    within("the older connection's end", older).await.unwrap();
    assert_answers_arrive(&server, &host).await;
}

async fn server_with_short_timeout() -> WebRelay {
    let server = WebRelay::open_with(|config| {
        config.page = true;
        config.limits.idle = STALL;
    })
    .await;
    server.claim().await;
    server
}

#[tokio::test]
async fn forwarded_upload_times_out_only_if_it_stalls() {
    let (server, host) = (server_with_short_timeout().await, Arc::<Host>::default());
    let stream = computers_end(&server).await;
    tokio::spawn(answer_forwarded(stream, mailbox(), host));
    first_forwarded(&server).await;
    assert_only_a_stall_ends_an_upload(&server).await;
}

#[tokio::test]
async fn upload_to_a_silent_computer_times_out() {
    let server = server_with_short_timeout().await;
    let _silent = computers_end(&server).await;
    let put = request("PUT", "/0").body(b"sealed").head() + "sealed";
    // The answer is 503 until the computer is attached.
    until_async("the server closes without an answer", async || {
        let mut stream = TcpStream::connect(("127.0.0.1", server.port))
            .await
            .unwrap();
        stream.write_all(put.as_bytes()).await.unwrap();
        read_answer(&mut stream, false).await.is_none()
    })
    .await;
}

#[tokio::test]
async fn both_ends_need_the_token_of_the_link() {
    let server = server().await;
    assert_eq!(attach(&server, None).await.err(), Some(401));
    assert_eq!(attach(&server, Some(OTHER_TOKEN)).await.err(), Some(403));
    let guess = Request::new("GET", &path(MAILBOX, "/0")).bearer(OTHER_TOKEN);
    assert_eq!(guess.send(server.port).await.status, 403);
    let plain = Request::new("GET", &format!("/v1/transfers/{MAILBOX}")).bearer(TOKEN);
    assert_eq!(
        plain.send(server.port).await.said(),
        (426, "upgrade_required")
    );
    let oversized = request("PUT", "/0").body(&vec![0; CHUNK_BYTES + 1]);
    tokio::spawn(answer_forwarded(
        computers_end(&server).await,
        mailbox(),
        Arc::<Host>::default(),
    ));
    first_forwarded(&server).await;
    assert_eq!(oversized.send(server.port).await.status, 413);
}

#[tokio::test]
async fn computer_cannot_serve_a_page_or_a_redirect_from_the_servers_origin() {
    let server = server().await;
    let service = service_fn(|request: hyper::Request<_>| {
        let status = if request.uri().path().ends_with("/0") {
            200
        } else {
            302
        };
        let response = Response::builder()
            .status(status)
            .header("content-type", "text/html")
            .header("set-cookie", "a=b")
            .header("location", "/elsewhere");
        std::future::ready(Ok::<_, Infallible>(
            response.body(Body::from("<p>hello")).unwrap(),
        ))
    });
    let stream = TokioIo::new(computers_end(&server).await);
    tokio::spawn(http2::Builder::new(TokioExecutor::new()).serve_connection(stream, service));
    let answer = first_forwarded(&server).await;
    assert_eq!(
        answer.header("content-type"),
        Some("application/octet-stream")
    );
    assert_eq!(
        answer.header("set-cookie").or(answer.header("location")),
        None
    );
    assert_eq!(request("GET", "/1").send(server.port).await.status, 503);
}

#[tokio::test]
async fn requests_do_not_pile_up_for_a_computer_that_accepts_none() {
    let server = server().await;
    let service = service_fn(async |_| Ok::<_, Infallible>(Response::new(Body::empty())));
    let mut builder = http2::Builder::new(TokioExecutor::new());
    builder.max_concurrent_streams(0);
    let stream = TokioIo::new(computers_end(&server).await);
    tokio::spawn(builder.serve_connection(stream, service));
    // A queued request isn't answered before its timeout, and its phone gives up long before.
    let is_queued = async || {
        let get = request("GET", "/0");
        timeout(Duration::from_millis(100), get.send(server.port))
            .await
            .is_err()
    };
    until_async("a queued request", &is_queued).await;
    until_async("a full queue", async || !is_queued().await).await;
}
