//! What a phone sends about files: requests to the chunk routes, and offers (`docs/wire/phone.md`).
//!
//! A request is a method, a path and a body, each on its own line. It reaches the computer's end of
//! a forwarding connection through a pipe in memory.

use std::sync::{Arc, mpsc};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use http_body_util::Full;
use hyper::Request;
use hyper::body::Bytes;
use hyper::client::conn::http2::handshake;
use hyper_util::rt::{TokioExecutor, TokioIo};
use sealpost_engine::BoxFuture;
use sealpost_protocol::link::feed::FileRequest;
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::transfer::{FileOffer, TransferId};
use sealpost_relay::{ChunkAnswer, ChunkRequest, PhoneFiles, answer_forwarded};
use serde_json::json;
use tokio::runtime::Builder;

const MAILBOX: &str = "000102030405060708090a0b0c0d0e0f";

/// Only a request for the phone's own mailbox reaches the files, and with exactly what it named.
/// Any other gets a client error. An offer that is accepted is one that the members can read.
pub(crate) fn run(bytes: &[u8]) {
    if let Some(FileRequest::OfferFiles { offer, .. }) = FileRequest::decode(bytes)
        && let Some((_, offer)) = offer.check()
    {
        assert!(FileOffer::decode(&offer.encode()).is_some());
    }
    let mut lines = bytes.splitn(3, |byte| *byte == b'\n');
    let [method, path, body] = [(); 3].map(|()| lines.next().unwrap_or_default());
    let uri = [b"http://computer/", path].concat();
    let request = Request::builder().method(method).uri(uri);
    // `CONNECT` has no path in HTTP/2.
    if let Ok(request) = request.body(Full::from(body.to_vec()))
        && method != b"CONNECT"
    {
        let runtime = Builder::new_current_thread().enable_time().build();
        runtime.expect("a runtime").block_on(check(request, body));
    }
}

async fn check(request: Request<Full<Bytes>>, body: &[u8]) {
    let ((ours, theirs), (calls, called)) = (tokio::io::duplex(1 << 16), mpsc::channel());
    let mailbox = MailboxId::parse(MAILBOX).expect("a mailbox id");
    tokio::spawn(answer_forwarded(theirs, mailbox, Arc::new(Recorder(calls))));
    let connected = handshake(TokioExecutor::new(), TokioIo::new(ours)).await;
    let (mut sender, connection) = connected.expect("a connection");
    tokio::spawn(connection);
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let status = sender
        .send_request(request)
        .await
        .expect("a response")
        .status();
    let Ok((transfer, call)) = called.try_recv() else {
        return assert!(status.is_client_error());
    };
    assert!(status.is_success());
    let rest = uri
        .path()
        .strip_prefix(&format!("/{}", path_of(transfer.as_bytes())));
    let index = rest.and_then(|rest| rest.strip_prefix('/')?.parse().ok());
    let expected = match (method.as_str(), rest, index) {
        ("GET", Some(""), _) => ChunkRequest::Count,
        ("POST", Some(""), _) => ChunkRequest::Fetch,
        ("GET", _, Some(index)) => ChunkRequest::Get(index),
        ("PUT", _, Some(index)) => ChunkRequest::Put(index, body.to_vec()),
        _ => panic!("a request without a route reached the files"),
    };
    assert!(call == expected);
}

struct Recorder(mpsc::Sender<(TransferId, ChunkRequest)>);

impl PhoneFiles for Recorder {
    fn answer(&self, _: MailboxId, id: TransferId, call: ChunkRequest) -> BoxFuture<ChunkAnswer> {
        let _ = self.0.send((id, call));
        Box::pin(async { ChunkAnswer::Stored(1) })
    }
}

fn path_of(transfer: &[u8; 32]) -> String {
    format!(
        "v1/transfers/{MAILBOX}/{}",
        URL_SAFE_NO_PAD.encode(transfer)
    )
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let (path, seed) = (path_of(&[1; 32]), URL_SAFE_NO_PAD.encode([2; 32]));
    let listing = URL_SAFE_NO_PAD.encode(crate::listing::examples()[2].encode());
    let offer = json!({
        "type": "offerFiles", "group": "g", "seed": seed, "listing": listing, "caption": "hi",
        "thumbnail": { "jpeg": "_9j_", "width": 1, "height": 2 },
    });
    let seeds = [
        format!("GET\n{path}"),
        format!("POST\n{path}?query"),
        format!("GET\n{path}/4294967295"),
        format!("PUT\n{path}/0\nchunk"),
        format!("DELETE\n{path}/0/1"),
        offer.to_string(),
    ];
    seeds.map(String::into_bytes).into()
}
