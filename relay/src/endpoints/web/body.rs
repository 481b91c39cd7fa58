//! Reads a request's body up to a size limit, even if the response doesn't need it. Closing a
//! connection with unread bytes sends a TCP reset, which can make the client lose the response.

use axum::body::Body;
use bytes::{Bytes, BytesMut};
use http_body_util::{BodyExt as _, Limited};
use hyper::body::{Body as _, Incoming};
use sealpost_protocol::limit::LINK_ENVELOPE_BYTES_MAX;

use crate::endpoints::link::Problem;

/// A body that wasn't read yet.
pub(in crate::endpoints) struct RequestBody(Option<Incoming>);

impl RequestBody {
    pub(super) fn new(body: Incoming) -> Self {
        Self(Some(body))
    }

    /// Reads it whole; no further than the largest one, however long it is.
    pub(in crate::endpoints) async fn read(self) -> Result<Bytes, Problem> {
        self.read_up_to(LINK_ENVELOPE_BYTES_MAX).await
    }

    /// Reads it whole, unless it has more than `bytes_max`.
    pub(super) async fn read_up_to(mut self, bytes_max: usize) -> Result<Bytes, Problem> {
        match self.0.take() {
            Some(body) => read(body, bytes_max).await,
            None => Ok(Bytes::new()),
        }
    }

    /// Turns it into the body of another request, which fails after `bytes_max`.
    pub(super) fn stream_up_to(mut self, bytes_max: usize) -> Result<Body, Problem> {
        match self.0.take() {
            Some(body) if is_too_large(&body, bytes_max) => Err(Problem::TooLarge),
            Some(body) => Ok(Body::new(Limited::new(body, bytes_max))),
            None => Ok(Body::empty()),
        }
    }
}

impl Drop for RequestBody {
    fn drop(&mut self) {
        let body = self.0.take().filter(|body| !body.is_end_stream());
        if let (Some(body), Ok(runtime)) = (body, tokio::runtime::Handle::try_current()) {
            // It ends with the connection, which has its time.
            runtime.spawn(discard(body));
        }
    }
}

fn is_too_large(body: &Incoming, bytes_max: usize) -> bool {
    body.size_hint().lower() > bytes_max as u64
}

async fn read(mut body: Incoming, bytes_max: usize) -> Result<Bytes, Problem> {
    if is_too_large(&body, bytes_max) {
        return Err(Problem::TooLarge);
    }
    let mut read = BytesMut::new();
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|_| Problem::BodyCut)?;
        if let Some(data) = frame.data_ref() {
            if read.len().saturating_add(data.len()) > bytes_max {
                return Err(Problem::TooLarge);
            }
            read.extend_from_slice(data);
        }
    }
    Ok(read.freeze())
}

async fn discard(mut body: Incoming) {
    if is_too_large(&body, LINK_ENVELOPE_BYTES_MAX) {
        return;
    }
    let mut bytes = 0_usize;
    while let Some(Ok(frame)) = body.frame().await {
        bytes = bytes.saturating_add(frame.data_ref().map_or(0, Bytes::len));
        if bytes > LINK_ENVELOPE_BYTES_MAX {
            return;
        }
    }
}
