//! The HTTP transport to a relay's web port (`docs/wire/link.md`).
//!
//! This module encodes requests, decodes responses and watch frames, and limits their duration and
//! size. The link's state machine interprets the responses.
//!
//! Tokens and mailbox names are never logged, and a token is sent only in a header.

mod reading;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::Method;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST, HeaderValue};
use sealpost_protocol::limit::LINK_PAGE_ENVELOPES_MAX;
use sealpost_protocol::link::key::{Direction, LinkToken};
use zeroize::Zeroizing;

use self::reading::{answer, frame};
use super::transport::{LinkAddress, LinkTransport, WatchSink};
use crate::actor::BoxFuture;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::link::{Answer, LinkRequest, WatchClose, WatchEvent};
use crate::net::http::{ConnectionPool, Request};
use crate::net::text_socket::{Incoming, Limits, Socket};
use crate::net::websocket::{self, UpgradeError};
use crate::net::{LinkFailure, Stream};

/// The idle timeout of a watch. The relay sends a heartbeat every 25 s.
const WATCH_SILENCE_MAX: Duration = Duration::from_secs(75);

/// The largest frame of a watch that is read.
const FRAME_BYTES_MAX: usize = 16 * 1024;

const WATCH_LIMITS: Limits = Limits {
    frame_bytes: FRAME_BYTES_MAX,
    idle: WATCH_SILENCE_MAX,
};

/// Reaches one relay over HTTP.
pub struct HttpTransport {
    connections: Arc<ConnectionPool>,
}

impl HttpTransport {
    /// Nothing is connected before the first request.
    #[must_use]
    pub fn new(url: RelayUrl) -> Self {
        let connections = Arc::new(ConnectionPool::new(url));
        Self { connections }
    }
}

redacted_debug!(HttpTransport);

impl LinkTransport for HttpTransport {
    fn perform(
        &self,
        address: LinkAddress,
        request: LinkRequest,
    ) -> BoxFuture<Result<Answer, LinkFailure>> {
        let connections = Arc::clone(&self.connections);
        Box::pin(async move {
            let is_page = matches!(request, LinkRequest::Page { .. });
            let request = http_request(&connections.url, &address, request)?;
            let reply = connections.send(request).await?;
            Ok(answer(&reply, is_page))
        })
    }

    fn watch(&self, address: LinkAddress, direction: Direction, sink: WatchSink) -> BoxFuture<()> {
        let connections = Arc::clone(&self.connections);
        Box::pin(async move {
            let close = match watch(&connections.url, &address, direction, &sink).await {
                Ok(close) => close,
                Err(failure) => {
                    tracing::debug!(code = failure.code(), "no watch");
                    // What broke the watch, a network that changed say, broke the others too.
                    connections.close_idle();
                    WatchClose::Other
                }
            };
            sink(WatchEvent::Closed(close));
        })
    }

    fn renew(&self) {
        self.connections.close_idle();
    }
}

/// Opens the stream on which the relay forwards the chunk requests for a mailbox.
pub(super) async fn open_chunk_stream(
    url: &RelayUrl,
    address: &LinkAddress,
) -> Result<Box<dyn Stream>, LinkFailure> {
    let path = format!("/v1/transfers/{}", address.mailbox.to_hex());
    let authorization = Some(bearer(&address.token)?);
    Ok(websocket::open_stream(url, &path, authorization)
        .await?
        .stream)
}

/// Watches until the watch ends, and says how it was closed.
async fn watch(
    url: &RelayUrl,
    address: &LinkAddress,
    direction: Direction,
    sink: &WatchSink,
) -> Result<WatchClose, LinkFailure> {
    let path = format!("{}/watch", direction_path(address, direction));
    let authorization = bearer(&address.token)?;
    let mut socket = match Socket::open(url, &path, Some(authorization), WATCH_LIMITS).await {
        Ok(socket) => socket,
        Err(UpgradeError::Failed(failure)) => return Err(failure),
        // The next request finds out why.
        Err(UpgradeError::Refused(_)) => return Ok(WatchClose::Other),
    };
    loop {
        match socket.next().await {
            Incoming::Text(text) => sink(frame(&text)),
            Incoming::Closed { code, reason } => return Ok(WatchClose::parse(code, &reason)),
            Incoming::Lost => return Err(LinkFailure::Lost),
        }
    }
}

fn http_request(
    url: &RelayUrl,
    address: &LinkAddress,
    request: LinkRequest,
) -> Result<Request, LinkFailure> {
    let mailbox = mailbox_path(address);
    let mut body = Bytes::new();
    let (method, path) = match request {
        LinkRequest::Claim => (Method::PUT, mailbox),
        LinkRequest::Erase => (Method::DELETE, mailbox),
        LinkRequest::Head(direction) => (Method::HEAD, direction_path(address, direction)),
        LinkRequest::Page { direction, after } => {
            let path = direction_path(address, direction);
            let query = format!("?after={after}&limit={LINK_PAGE_ENVELOPES_MAX}");
            (Method::GET, path + &query)
        }
        LinkRequest::Put {
            direction,
            sequence,
            envelope,
        } => {
            body = Bytes::from(envelope);
            let path = direction_path(address, direction);
            (Method::PUT, format!("{path}/{sequence}"))
        }
        LinkRequest::Prune { direction, through } => {
            let path = direction_path(address, direction);
            (Method::DELETE, format!("{path}?through={through}"))
        }
    };
    let mut builder = hyper::Request::builder()
        .method(method)
        .uri(format!("{}{path}", url.path()))
        .header(HOST, url.authority())
        .header(AUTHORIZATION, bearer(&address.token)?);
    if !body.is_empty() {
        builder = builder.header(CONTENT_TYPE, "application/octet-stream");
    }
    let request = builder.body(Full::new(body));
    request.map_err(|_| LinkFailure::SomethingElse)
}

fn mailbox_path(address: &LinkAddress) -> String {
    format!("/v1/mailboxes/{}", address.mailbox.to_hex())
}

fn direction_path(address: &LinkAddress, direction: Direction) -> String {
    format!("{}/{}", mailbox_path(address), direction.as_str())
}

fn bearer(token: &LinkToken) -> Result<HeaderValue, LinkFailure> {
    let text = Zeroizing::new(format!("Bearer {}", *token.to_text()));
    let mut value = HeaderValue::from_str(&text).map_err(|_| LinkFailure::SomethingElse)?;
    value.set_sensitive(true);
    Ok(value)
}
