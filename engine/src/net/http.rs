//! An HTTP/1.1 client with a small pool of keep-alive connections.
//!
//! A request that fails on a pooled connection is retried once on a new one, because the server may
//! have closed the idle connection. Every request to a relay's web port is safe to repeat.
//!
//! The pool in `hyper-util` doesn't fit: it repeats only requests that were never written, and it
//! can't time a request separately from its connection.

use std::sync::Mutex;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::Response;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{HOST, HeaderValue, USER_AGENT};
use hyper_util::rt::TokioIo;
use tokio::time::timeout;

use super::timing::{HTTP_IDLE_CONNECTIONS_MAX, HTTP_REQUEST_TIMEOUT, HTTP_RESPONSE_BYTES_MAX};
use super::{LinkFailure, web};
use crate::core::discovery::relay_url::RelayUrl;
use crate::net;
use crate::os::mutex::lock;

type Sender = SendRequest<Full<Bytes>>;

/// A request with its whole body, so that it can be repeated.
pub(crate) type Request = hyper::Request<Full<Bytes>>;

/// A pool of connections to one web port.
pub(crate) struct ConnectionPool {
    pub(crate) url: RelayUrl,
    idle: Mutex<Vec<Sender>>,
}

impl ConnectionPool {
    pub(crate) fn new(url: RelayUrl) -> Self {
        Self {
            url,
            idle: Mutex::default(),
        }
    }

    /// Sends `request` and reads the whole response. Each attempt has its own timeout.
    pub(crate) async fn send(&self, mut request: Request) -> Result<Response<Bytes>, LinkFailure> {
        let product = HeaderValue::from_static(net::PRODUCT);
        request.headers_mut().insert(USER_AGENT, product);
        if let Some(sender) = self.take_idle() {
            match timeout(HTTP_REQUEST_TIMEOUT, self.exchange(sender, &request)).await {
                Ok(Ok(reply)) => return Ok(reply),
                Ok(Err(_)) => {}
                Err(_) => {
                    // After a timeout, the other idle connections are probably dead too.
                    self.close_idle();
                    return Err(LinkFailure::NoAnswer);
                }
            }
        }
        let sender = self.connect().await?;
        timeout(HTTP_REQUEST_TIMEOUT, self.exchange(sender, &request))
            .await
            .unwrap_or(Err(LinkFailure::NoAnswer))
    }

    /// Closes all idle connections, for example after a network change.
    pub(crate) fn close_idle(&self) {
        lock(&self.idle).clear();
    }

    fn take_idle(&self) -> Option<Sender> {
        let mut idle = lock(&self.idle);
        while let Some(sender) = idle.pop() {
            if sender.is_ready() {
                return Some(sender);
            }
        }
        None
    }

    fn keep(&self, sender: Sender) {
        let mut idle = lock(&self.idle);
        if idle.len() < HTTP_IDLE_CONNECTIONS_MAX && !sender.is_closed() {
            idle.push(sender);
        }
    }

    async fn connect(&self) -> Result<Sender, LinkFailure> {
        let raw = web::open(&self.url).await?;
        let (sender, connection) = handshake(TokioIo::new(raw.stream))
            .await
            .map_err(|_| LinkFailure::Lost)?;
        // The task ends when `sender` is dropped or the server closes the connection.
        tokio::spawn(connection);
        Ok(sender)
    }

    async fn exchange(
        &self,
        mut sender: Sender,
        request: &Request,
    ) -> Result<Response<Bytes>, LinkFailure> {
        sender.ready().await.map_err(|_| LinkFailure::Lost)?;
        let response = sender.send_request(request.clone()).await;
        let (head, body) = response.map_err(|error| not_http(&error))?.into_parts();
        let body = Limited::new(body, HTTP_RESPONSE_BYTES_MAX).collect().await;
        let body = body.map_err(|_| LinkFailure::Lost)?.to_bytes();
        self.keep(sender);
        net::note_response(&self.url, head.status, &head.headers, &body);
        Ok(Response::from_parts(head, body))
    }
}

/// Distinguishes a response that isn't HTTP from a broken connection.
pub(super) fn not_http(error: &hyper::Error) -> LinkFailure {
    if error.is_parse() {
        LinkFailure::SomethingElse
    } else {
        LinkFailure::Lost
    }
}

/// Makes one GET request for `path` below `url`.
pub(crate) async fn get(url: &RelayUrl, path: &str) -> Result<Response<Bytes>, LinkFailure> {
    let request = hyper::Request::get(format!("{}{path}", url.path()));
    let request = request.header(HOST, url.authority()).body(Full::default());
    let request = request.map_err(|_| LinkFailure::SomethingElse)?;
    ConnectionPool::new(url.clone()).send(request).await
}
