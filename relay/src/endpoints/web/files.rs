//! The routes that carry file chunks between a phone and its computer (`docs/wire/link.md`).
//!
//! The relay stores none of these chunks. It checks the token of the phone's mailbox, and passes
//! the request to the program that embeds it, or [forwards](super::forwarding) it.

use std::pin::Pin;

use axum::body::Body;
use axum::http::header::{CONTENT_TYPE, HeaderName, X_CONTENT_TYPE_OPTIONS};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Response, StatusCode};
use sealpost_protocol::limit::CHUNK_BYTES;
use sealpost_protocol::link::feed::{FileState, parse_transfer_id};
use sealpost_protocol::link::key::{Direction, MailboxId};
use sealpost_protocol::transfer::TransferId;

use super::RequestBody;
use crate::endpoints::link::{Problem, bearer, empty};
use crate::endpoints::mailboxes::Mailboxes;
use crate::mailbox::MailboxAccess;

/// The first part of every path of these routes.
pub(super) const BASE: &str = "/v1/transfers/";

pub(super) const CHUNKS: HeaderName = HeaderName::from_static("x-transfer-chunks");
pub(super) const STATE: HeaderName = HeaderName::from_static("x-transfer-state");

/// Answers the chunk requests of phones; see [`crate::Relay::open_web`].
pub trait PhoneFiles: Send + Sync {
    /// Answers a request of the phone that holds the token of `mailbox`. The future is dropped if
    /// the connection ends first.
    fn answer(
        &self,
        mailbox: MailboxId,
        transfer: TransferId,
        request: ChunkRequest,
    ) -> Pin<Box<dyn Future<Output = ChunkAnswer> + Send>>;
}

/// A phone's request concerning one file transfer.
#[derive(Clone, PartialEq, Eq)]
pub enum ChunkRequest {
    /// Asks how many chunks of the phone's upload are stored.
    Count,
    /// Asks the computer to download the transfer from the group's relay, for the phone to fetch.
    Fetch,
    /// Asks for the sealed chunk at this index.
    Get(u32),
    /// Uploads the sealed chunk at this index. The relay has checked only its maximum size.
    Put(u32, Vec<u8>),
}

/// The answer to a [`ChunkRequest`].
#[derive(Clone, PartialEq, Eq)]
pub enum ChunkAnswer {
    /// This many leading chunks are durable.
    Stored(u32),
    /// The download was started, or isn't needed.
    Fetching,
    /// A sealed chunk.
    Chunk(Vec<u8>),
    /// The request isn't possible while the transfer is in this state.
    Blocked(FileState),
    /// The chunk isn't the sender's, or there is no such index.
    Invalid,
    /// No group that the phone sees has this transfer.
    Unknown,
    /// The groups can't be read at the moment.
    Unavailable,
}

/// A request whose method and path are valid.
pub(super) struct ChunkRoute {
    pub(super) mailbox: MailboxId,
    pub(super) transfer: TransferId,
    /// For a `Put`, the chunk is empty until [`Self::answer`] reads the HTTP body.
    request: ChunkRequest,
}

/// Checks that a request has the token of `mailbox`.
pub(super) async fn authorize(
    mailboxes: &Mailboxes,
    mailbox: &MailboxId,
    parts: &Parts,
) -> Result<(), Problem> {
    let token = bearer(&parts.headers, false).ok_or(Problem::Unauthorized)?;
    let access = MailboxAccess::new(mailbox, &token);
    mailboxes.head_as((access, Direction::AToB)).await?;
    Ok(())
}

impl ChunkRoute {
    pub(super) fn parse(parts: &Parts) -> Result<Self, Problem> {
        let path = parts.uri.path().strip_prefix(BASE);
        let segments: Vec<&str> = path.unwrap_or_default().split('/').take(4).collect();
        let index = |text: &str| text.parse().map_err(|_| Problem::BadRequest);
        let request = match (segments.as_slice(), parts.method.as_str()) {
            ([_, _], "GET" | "HEAD") => ChunkRequest::Count,
            ([_, _], "POST") => ChunkRequest::Fetch,
            ([_, _], _) => return Err(Problem::MethodNotAllowed("GET, HEAD, POST")),
            ([_, _, text], "GET") => ChunkRequest::Get(index(text)?),
            ([_, _, text], "PUT") => ChunkRequest::Put(index(text)?, Vec::new()),
            ([_, _, _], _) => return Err(Problem::MethodNotAllowed("GET, PUT")),
            _ => return Err(Problem::NotFound),
        };
        let mailbox = segments.first().and_then(|text| MailboxId::parse(text));
        let transfer = segments.get(1).and_then(|text| parse_transfer_id(text));
        let (mailbox, transfer) = mailbox.zip(transfer).ok_or(Problem::BadRequest)?;
        Ok(Self {
            mailbox,
            transfer,
            request,
        })
    }

    pub(super) async fn answer(
        mut self,
        files: &dyn PhoneFiles,
        body: RequestBody,
    ) -> Result<Response<Body>, Problem> {
        if let ChunkRequest::Put(_, chunk) = &mut self.request {
            *chunk = body.read_up_to(CHUNK_BYTES).await?.into();
        }
        let answer = files.answer(self.mailbox, self.transfer, self.request);
        Ok(response(answer.await))
    }
}

fn response(answer: ChunkAnswer) -> Response<Body> {
    let with_header = |status, name, value| {
        let mut response = empty(status);
        response.headers_mut().insert(name, value);
        response
    };
    match answer {
        ChunkAnswer::Stored(count) => with_header(StatusCode::NO_CONTENT, CHUNKS, count.into()),
        ChunkAnswer::Fetching => empty(StatusCode::ACCEPTED),
        ChunkAnswer::Chunk(chunk) => chunk_response(Body::from(chunk)),
        ChunkAnswer::Blocked(state) => match HeaderValue::try_from(state.code()) {
            Ok(code) => with_header(StatusCode::CONFLICT, STATE, code),
            Err(_) => empty(StatusCode::CONFLICT),
        },
        ChunkAnswer::Invalid => empty(StatusCode::UNPROCESSABLE_ENTITY),
        // A 404 would count as an attempt to guess a mailbox, and would soon lock the phone out.
        ChunkAnswer::Unknown => empty(StatusCode::GONE),
        ChunkAnswer::Unavailable => empty(StatusCode::SERVICE_UNAVAILABLE),
    }
}

pub(super) fn chunk_response(chunk: Body) -> Response<Body> {
    let mut response = empty(StatusCode::OK).map(|_| chunk);
    let headers = response.headers_mut();
    let kind = HeaderValue::from_static("application/octet-stream");
    headers.insert(CONTENT_TYPE, kind);
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}
