//! Posts a notification to a push service or an ntfy server (`docs/wire/notifications.md`).
//!
//! It doesn't use the connection pool, which repeats requests and records each answer as a
//! relay's. Only the head of the response is read, and a redirect is never followed.

#[cfg(test)]
mod tests;

use bytes::Bytes;
use http_body_util::Full;
use hyper::HeaderMap;
use hyper::client::conn::http1::Builder;
use hyper::header::{HOST, USER_AGENT};
use hyper::http::response::Parts;
use hyper_util::rt::TokioIo;
use sealpost_protocol::link::feed::PushOutcome;
use sealpost_protocol::web_push::Post;
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;

use super::http::{Request, not_http};
use super::timing::{POST_HEAD_BYTES_MAX, POST_RETRY_AFTER_MAX_MS, POST_TIMEOUT};
use super::{LinkFailure, PRODUCT, Stream, web};
use crate::core::discovery::relay_url::RelayUrl;
use crate::os::utc;

/// The result of [`post`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Posted {
    /// What the status means, or [`PushOutcome::Unreachable`] if there was no response.
    pub outcome: PushOutcome,
    /// The pause that the server asks for, limited to a day.
    pub retry_after_ms: Option<u64>,
}

impl Posted {
    /// A result with these values.
    #[must_use]
    pub const fn new(outcome: PushOutcome, retry_after_ms: Option<u64>) -> Self {
        Self {
            outcome,
            retry_after_ms,
        }
    }
}

/// Sends `post` once, through the proxy if one is set. Without a proxy it takes at most 15 s.
///
/// `now_ms` is the Unix time, for a server that asks for a pause until a date.
pub async fn post(post: &Post, now_ms: u64) -> Posted {
    let Some((url, request)) = prepare(post) else {
        return Posted::new(PushOutcome::Invalid, None);
    };
    let sending = async { exchange(web::open(&url).await?.stream, request).await };
    match sending.await {
        Ok(head) => {
            let status = head.status.as_u16();
            tracing::debug!(status, "a notification was posted");
            Posted::new(outcome(status), retry_after_ms(&head.headers, now_ms))
        }
        Err(failure) => {
            tracing::debug!(code = failure.code(), "a notification can't be posted");
            Posted::new(PushOutcome::Unreachable, None)
        }
    }
}

fn prepare(post: &Post) -> Option<(RelayUrl, Request)> {
    let url = RelayUrl::parse(&post.url.origin()).ok()?;
    let mut request = hyper::Request::post(post.url.target())
        .header(HOST, url.authority())
        .header(USER_AGENT, PRODUCT);
    for (name, value) in &post.headers {
        request = request.header(*name, value.as_str());
    }
    let body = Full::new(Bytes::copy_from_slice(&post.body));
    Some((url, request.body(body).ok()?))
}

async fn exchange(stream: Box<dyn Stream>, request: Request) -> Result<Parts, LinkFailure> {
    let mut builder = Builder::new();
    builder.max_buf_size(POST_HEAD_BYTES_MAX);
    let opened = builder
        .handshake::<_, Full<Bytes>>(TokioIo::new(stream))
        .await;
    let (mut sender, connection) = opened.map_err(|_| LinkFailure::Lost)?;
    let _connection = AbortOnDropHandle::new(tokio::spawn(connection));
    match timeout(POST_TIMEOUT, sender.send_request(request)).await {
        Ok(Ok(response)) => Ok(response.into_parts().0),
        Ok(Err(error)) => Err(not_http(&error)),
        Err(_) => Err(LinkFailure::NoAnswer),
    }
}

const fn outcome(status: u16) -> PushOutcome {
    match status {
        200..=299 => PushOutcome::Accepted,
        404 | 410 => PushOutcome::Gone,
        // Microsoft's service throttles with 406.
        406 | 429 => PushOutcome::RateLimited,
        408 | 500..=599 => PushOutcome::Unreachable,
        _ => PushOutcome::Refused,
    }
}

/// Reads seconds or a date. A date is compared with the server's own, because clocks differ.
fn retry_after_ms(headers: &HeaderMap, now_ms: u64) -> Option<u64> {
    let text = |name: &'static str| headers.get(name)?.to_str().ok();
    let asked = text("retry-after")?;
    let now_ms = text("date").and_then(utc::from_http).unwrap_or(now_ms);
    let wait_ms = match asked.parse::<u64>() {
        Ok(seconds) => seconds.saturating_mul(1_000),
        Err(_) => utc::from_http(asked)?.saturating_sub(now_ms),
    };
    Some(wait_ms.min(POST_RETRY_AFTER_MAX_MS))
}
