//! Posts a notification to a push service or an ntfy server (`docs/wire/notifications.md`).
//!
//! It doesn't use the connection pool, which repeats requests and records each answer as a
//! relay's. Only the start of a refusal's body is read, and a redirect is never followed.

mod answer;
#[cfg(test)]
mod tests;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::Builder;
use hyper::header::{HOST, USER_AGENT};
use hyper::{HeaderMap, Response};
use hyper_util::rt::TokioIo;
use sealpost_protocol::link::feed::PushOutcome;
use sealpost_protocol::web_push::Post;
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;

use super::http::{Request, not_http};
use super::timing::{
    POST_BODY_BYTES_MAX, POST_BODY_TIMEOUT, POST_HEAD_BYTES_MAX, POST_RETRY_AFTER_MAX_MS,
    POST_TIMEOUT,
};
use super::{LinkFailure, PRODUCT, Stream, web};
use crate::core::discovery::relay_url::RelayUrl;
use crate::os::utc;

/// The result of [`post`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

/// Sends `post` once, through the proxy if one is set. Without a proxy it takes at most 16 s.
///
/// `now_ms` is the Unix time, for a server that asks for a pause until a date.
pub async fn post(post: &Post, now_ms: u64) -> Posted {
    post_with_answer(post, now_ms).await.0
}

/// As [`post`]. If the status isn't 2xx, it also returns that and the server's reason, as one line
/// of printable ASCII. The server chooses that text, so it must not be logged.
pub async fn post_with_answer(post: &Post, now_ms: u64) -> (Posted, Option<String>) {
    let Some((url, request)) = prepare(post) else {
        return (Posted::new(PushOutcome::Invalid, None), None);
    };
    let sending = async { exchange(web::open(&url).await?.stream, request).await };
    match sending.await {
        Ok(response) => {
            let status = response.status().as_u16();
            tracing::debug!(status, "a notification was posted");
            let posted = Posted::new(outcome(status), retry_after_ms(response.headers(), now_ms));
            let answer = (posted.outcome != PushOutcome::Accepted)
                .then(|| answer::describe(status, response.body(), post.url.target()));
            (posted, answer)
        }
        Err(failure) => {
            tracing::debug!(code = failure.code(), "a notification can't be posted");
            (Posted::new(PushOutcome::Unreachable, None), None)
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

async fn exchange(
    stream: Box<dyn Stream>,
    request: Request,
) -> Result<Response<Vec<u8>>, LinkFailure> {
    let mut builder = Builder::new();
    builder.max_buf_size(POST_HEAD_BYTES_MAX);
    let opened = builder
        .handshake::<_, Full<Bytes>>(TokioIo::new(stream))
        .await;
    let (mut sender, connection) = opened.map_err(|_| LinkFailure::Lost)?;
    let _connection = AbortOnDropHandle::new(tokio::spawn(connection));
    let (head, body) = match timeout(POST_TIMEOUT, sender.send_request(request)).await {
        Ok(Ok(response)) => response.into_parts(),
        Ok(Err(error)) => return Err(not_http(&error)),
        Err(_) => return Err(LinkFailure::NoAnswer),
    };
    let mut start = Vec::new();
    if !head.status.is_success() {
        // The status counts even if its body is slow or broken.
        let _ = timeout(POST_BODY_TIMEOUT, read_start(body, &mut start)).await;
    }
    Ok(Response::from_parts(head, start))
}

async fn read_start(mut body: Incoming, start: &mut Vec<u8>) {
    while start.len() < POST_BODY_BYTES_MAX
        && let Some(Ok(frame)) = body.frame().await
    {
        let data = frame.into_data().unwrap_or_default();
        start.extend(data.iter().take(POST_BODY_BYTES_MAX - start.len()));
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
