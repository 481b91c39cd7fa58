//! Forwards a phone's chunk requests to its computer, when the phone is paired through a server
//! (`docs/wire/phone.md`).
//!
//! The computer opens a WebSocket and serves HTTP/2 inside it, which multiplexes the requests,
//! bounds their buffers and detects a dead connection. Both ends are in this file.
//!
//! Invariant: anyone who owns a mailbox can act as its computer, so a response keeps only the
//! statuses and headers of the chunk routes.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use axum::http::request::Parts;
use axum::http::{Method, Request, Response, StatusCode};
use http_body_util::Limited;
use hyper::body::Incoming;
use hyper::client::conn::http2::{self, SendRequest};
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use sealpost_protocol::limit::{CHUNK_BYTES, HEARTBEAT_INTERVAL_MS, RECEIVE_IDLE_MS};
use sealpost_protocol::link::key::MailboxId;
use tokio::io::{AsyncRead, AsyncWrite, DuplexStream};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};

use super::RequestBody;
use super::files::{self, ChunkRoute, PhoneFiles};
use crate::endpoints::link::{Problem, empty};
use crate::os::lock;

/// How often each end pings the other.
const PING_INTERVAL: Duration = Duration::from_millis(HEARTBEAT_INTERVAL_MS);

/// How long the answer to a ping may take. On a slow line, it queues behind a window of data.
const PING_TIMEOUT: Duration = Duration::from_millis(RECEIVE_IDLE_MS);

/// How many bytes may be in flight in each direction. This bounds what the relay buffers for one
/// computer, and what is still on its way when the relay has read the end of a phone's upload.
const WINDOW_BYTES: u32 = 512 * 1_024;

/// How many requests a computer answers at once.
const REQUESTS_MAX: u32 = 8;

/// How many more may wait for it. The queue of the HTTP/2 client has no bound of its own.
const QUEUED_MAX: usize = 16;

/// How long a computer may take to begin its response to a request without a chunk.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(25);

/// The connected computers, by the mailbox of their link.
#[derive(Clone, Default)]
pub(super) struct Computers(Arc<Mutex<BTreeMap<MailboxId, Computer>>>);

struct Computer {
    sender: SendRequest<Body>,
    queue: Arc<Semaphore>,
    /// Ends the connection when a newer one replaces this entry.
    _connection: DropGuard,
}

impl Computers {
    /// Keeps a computer's connection until it ends, is replaced, or `ended` is cancelled.
    pub(super) async fn attach(
        self,
        mailbox: MailboxId,
        stream: DuplexStream,
        ended: CancellationToken,
    ) {
        let mut builder = http2::Builder::new(TokioExecutor::new());
        builder
            .timer(TokioTimer::new())
            .keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(PING_TIMEOUT)
            .keep_alive_while_idle(true)
            .initial_stream_window_size(WINDOW_BYTES / 2)
            .initial_connection_window_size(WINDOW_BYTES);
        let Ok((sender, connection)) = builder.handshake(TokioIo::new(stream)).await else {
            return;
        };
        let computer = Computer {
            sender,
            queue: Arc::new(Semaphore::new(QUEUED_MAX)),
            _connection: ended.clone().drop_guard(),
        };
        lock(&self.0).insert(mailbox, computer);
        let _ = ended.run_until_cancelled(connection).await;
        let mut computers = lock(&self.0);
        // Checked under the lock: otherwise the entry is that of a newer connection.
        if !ended.is_cancelled() {
            computers.remove(&mailbox);
        }
    }

    /// Passes an authorised request on. Answers 503 while the computer isn't connected, or is busy.
    pub(super) async fn forward(
        &self,
        mailbox: MailboxId,
        parts: &Parts,
        body: RequestBody,
    ) -> Result<Response<Body>, Problem> {
        let unavailable = || empty(StatusCode::SERVICE_UNAVAILABLE);
        let place = lock(&self.0).get(&mailbox).and_then(|computer| {
            let permit = Arc::clone(&computer.queue).try_acquire_owned().ok()?;
            Some((computer.sender.clone(), permit))
        });
        let Some((mut sender, permit)) = place else {
            return Ok(unavailable());
        };
        let request = Request::builder()
            // The request holds its place until it leaves the queue, even if its phone has gone.
            .extension(Arc::new(permit))
            .method(&parts.method)
            .uri(format!("http://computer{}", parts.uri.path()))
            .body(body.stream_up_to(CHUNK_BYTES)?);
        let request = request.map_err(|_| Problem::BadRequest)?;
        let responding = sender.send_request(request);
        let response = if parts.method == Method::PUT {
            // The phone's connection times out once the chunk stops moving, which drops this call.
            responding.await.ok()
        } else {
            let response = timeout(RESPONSE_TIMEOUT, responding).await;
            response.ok().and_then(Result::ok)
        };
        Ok(response.and_then(sanitise).unwrap_or_else(unavailable))
    }
}

fn sanitise(response: Response<Incoming>) -> Option<Response<Body>> {
    let (head, body) = response.into_parts();
    let mut response = match head.status.as_u16() {
        200 => files::chunk_response(Body::new(Limited::new(body, CHUNK_BYTES))),
        202 | 204 | 409 | 410 | 413 | 422 => empty(head.status),
        _ => return None,
    };
    for name in [files::CHUNKS, files::STATE] {
        if let Some(value) = head.headers.get(&name) {
            response.headers_mut().insert(name, value.clone());
        }
    }
    Some(response)
}

/// The computer's end: answers the chunk requests that a server forwards on `stream` for the phone
/// with `mailbox`, until the connection ends.
pub async fn answer_forwarded(
    stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
    mailbox: MailboxId,
    files: Arc<dyn PhoneFiles>,
) {
    let service = service_fn(move |request: Request<Incoming>| {
        let files = Arc::clone(&files);
        async move {
            let (parts, body) = request.into_parts();
            let answered = match ChunkRoute::parse(&parts) {
                Ok(route) if route.mailbox == mailbox => {
                    route.answer(files.as_ref(), RequestBody::new(body)).await
                }
                Ok(_) => Err(Problem::Unauthorized),
                Err(problem) => Err(problem),
            };
            Ok::<_, Infallible>(answered.unwrap_or_else(Problem::answer))
        }
    });
    let mut builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
    builder
        .timer(TokioTimer::new())
        .keep_alive_interval(PING_INTERVAL)
        .keep_alive_timeout(PING_TIMEOUT)
        .initial_stream_window_size(WINDOW_BYTES / 2)
        .initial_connection_window_size(WINDOW_BYTES)
        .max_concurrent_streams(REQUESTS_MAX);
    // However it ends, the caller connects again.
    let _ = builder
        .serve_connection(TokioIo::new(stream), service)
        .await;
}
