//! The chunk routes, which a relay passes to the program that embeds it.

use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_protocol::limit::CHUNK_BYTES;
use sealpost_protocol::link::feed::FileState;
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::transfer::TransferId;
use sealpost_relay::{ChunkAnswer, ChunkRequest, PhoneFiles, WebConfig};
use sealpost_testkit::wait::{until_async, within};
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

use super::client::{Answer, Request, read_answer};
use super::web_relay::{MAILBOX, OTHER_MAILBOX, OTHER_TOKEN, TOKEN, WebRelay, mailbox, token};

/// The shortened timeout of the tests of slow uploads.
pub(super) const STALL: Duration = Duration::from_secs(2);

/// Records each request. Only chunk 0 is there, and the later ones have one obstacle each.
#[derive(Default)]
pub(super) struct Host(Mutex<Vec<ChunkRequest>>);

impl PhoneFiles for Host {
    fn answer(
        &self,
        asked: MailboxId,
        transfer: TransferId,
        request: ChunkRequest,
    ) -> Pin<Box<dyn Future<Output = ChunkAnswer> + Send>> {
        assert_eq!((asked, transfer.as_bytes()), (mailbox(), &[0; 32]));
        let answer = match request {
            ChunkRequest::Fetch => ChunkAnswer::Fetching,
            ChunkRequest::Get(0) => ChunkAnswer::Chunk(b"sealed".to_vec()),
            ChunkRequest::Get(1) => ChunkAnswer::Blocked(FileState::WaitingForSender),
            ChunkRequest::Get(2) => ChunkAnswer::Invalid,
            ChunkRequest::Get(3) => ChunkAnswer::Unavailable,
            ChunkRequest::Get(_) => ChunkAnswer::Unknown,
            _ => ChunkAnswer::Stored(7),
        };
        self.0.lock().unwrap().push(request);
        Box::pin(async { answer })
    }
}

/// A port with the default rates and a frozen clock, so that no bucket refills.
async fn open() -> (WebRelay, Arc<Host>) {
    open_with(|_| ()).await
}

async fn open_with(change: impl FnOnce(&mut WebConfig)) -> (WebRelay, Arc<Host>) {
    let (mut server, host) = (WebRelay::open().await, Arc::<Host>::default());
    let relay = server.relay.running();
    relay.close_web().await;
    relay.mailboxes().claim(&mailbox(), &token()).await.unwrap();
    let mut config = WebConfig::server("127.0.0.1:0".parse().unwrap());
    change(&mut config);
    let files: Arc<dyn PhoneFiles> = Arc::<Host>::clone(&host);
    server.port = relay.open_web(config, Some(files)).unwrap();
    (server, host)
}

pub(super) fn path(mailbox: &str, rest: &str) -> String {
    format!("/v1/transfers/{mailbox}/{}{rest}", "A".repeat(43))
}

pub(super) fn request(method: &str, rest: &str) -> Request {
    Request::new(method, &path(MAILBOX, rest)).bearer(TOKEN)
}

#[tokio::test]
async fn requests_reach_the_host_and_its_answers_the_phone() {
    let (server, host) = open().await;
    assert_answers_arrive(&server, &host).await;
}

pub(super) async fn assert_answers_arrive(server: &WebRelay, host: &Host) {
    let send = async |request: Request| -> Answer { request.send(server.port).await };
    let chunk = vec![5; CHUNK_BYTES];
    for stored in [request("GET", ""), request("PUT", "/6").body(&chunk)] {
        let answer = send(stored).await;
        let count = answer.number("x-transfer-chunks");
        assert_eq!((answer.status, count), (204, Some(7)));
    }
    assert!(*host.0.lock().unwrap() == [ChunkRequest::Count, ChunkRequest::Put(6, chunk)]);
    assert_eq!(send(request("POST", "")).await.status, 202);
    let found = send(request("GET", "/0")).await;
    assert_eq!(found.body, b"sealed");
    assert_eq!(found.header("x-content-type-options"), Some("nosniff"));
    let blocked = send(request("GET", "/1")).await;
    assert_eq!(blocked.header("x-transfer-state"), Some("waitingForSender"));
    for (index, status) in [("/1", 409), ("/2", 422), ("/3", 503), ("/4", 410)] {
        assert_eq!(send(request("GET", index)).await.status, status);
    }
}

#[tokio::test]
async fn upload_times_out_only_if_it_stalls() {
    let (server, _) = open_with(|config| config.limits.body_read = STALL).await;
    assert_only_a_stall_ends_an_upload(&server).await;
}

pub(super) async fn assert_only_a_stall_ends_an_upload(server: &WebRelay) {
    let probe = async || request("HEAD", "").send(server.port).await.status;
    let chunk = vec![5; CHUNK_BYTES];
    let head = request("PUT", "/6").body(&chunk).head();
    let mut stream = TcpStream::connect(("127.0.0.1", server.port))
        .await
        .unwrap();
    assert_eq!(probe().await, 410);
    stream.write_all(head.as_bytes()).await.unwrap();
    until_async("the upload is running", async || probe().await == 204).await;
    for piece in chunk.chunks(CHUNK_BYTES / 32) {
        tokio::time::sleep(STALL / 20).await;
        stream.write_all(piece).await.unwrap();
    }
    assert_eq!(read_answer(&mut stream, false).await.unwrap().status, 204);

    stream.write_all(head.as_bytes()).await.unwrap();
    stream.write_all(&chunk[1..]).await.unwrap();
    let answer = within("the relay gives up", read_answer(&mut stream, false)).await;
    assert!(answer.is_none_or(|answer| answer.status >= 400));
    until_async("the upload has ended", async || probe().await == 410).await;
}

#[tokio::test]
async fn malformed_or_unauthorized_request_never_reaches_the_host() {
    let (server, host) = open().await;
    let get = |mailbox| Request::new("GET", &path(mailbox, "/0"));
    for (request, status) in [
        (get(MAILBOX), 401),
        (get(MAILBOX).bearer(OTHER_TOKEN), 403),
        (get(OTHER_MAILBOX).bearer(TOKEN), 404),
        (request("GET", "A/0"), 400),
        (request("GET", "/4294967296"), 400),
        (request("GET", "/0/0"), 404),
        (request("DELETE", ""), 405),
        (request("PUT", "/0").body(&vec![0; CHUNK_BYTES + 1]), 413),
    ] {
        assert_eq!(
            request.send(server.port).await.status,
            status,
            "{}",
            request.head()
        );
    }
    assert!(host.0.lock().unwrap().is_empty());
}

#[tokio::test]
async fn chunk_requests_are_exempt_from_the_rate_but_not_from_a_lockout() {
    let (server, _) = open().await;
    let limits = WebConfig::server("127.0.0.1:0".parse().unwrap()).limits;
    for _ in 0..=limits.request_rate.burst {
        assert_eq!(request("GET", "/4").send(server.port).await.status, 410);
    }
    assert_eq!(server.head("a2b").await.status, 200);
    for _ in 0..=limits.failure_rate.burst {
        let guess = Request::new("GET", &path(MAILBOX, "")).bearer(OTHER_TOKEN);
        assert_eq!(guess.send(server.port).await.status, 403);
    }
    assert_eq!(request("GET", "/0").send(server.port).await.status, 429);
}

#[tokio::test]
async fn guesses_lead_to_a_lockout_even_if_the_request_rate_is_used_up() {
    let (server, _) = open().await;
    let limits = WebConfig::server("127.0.0.1:0".parse().unwrap()).limits;
    for _ in 0..limits.request_rate.burst {
        assert_eq!(server.head("a2b").await.status, 200);
    }
    for _ in 0..=limits.failure_rate.burst {
        let guess = Request::new("GET", &path(MAILBOX, "")).bearer(OTHER_TOKEN);
        guess.send(server.port).await;
    }
    assert_eq!(request("GET", "/0").send(server.port).await.status, 429);
}

#[tokio::test]
async fn relay_without_a_host_has_no_chunk_routes() {
    let server = WebRelay::claimed().await;
    let answer = request("GET", "/0").send(server.port).await;
    assert_eq!(answer.said(), (404, "not_found"));
}
