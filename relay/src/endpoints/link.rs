//! The link endpoint: mailboxes of paired devices over HTTP and WebSocket (`docs/wire/link.md`).
//!
//! A request's route is checked first, then its token's syntax, then the mailbox. The rules of
//! mailboxes are in [`crate::mailbox`]. Paths, tokens and addresses are never logged.

mod answer;
mod page_body;
mod route;
mod watch;

pub(crate) use answer::{EXPOSED, Problem, convert_expiry, empty, json};
use axum::RequestPartsExt as _;
use axum::body::Body;
use axum::extract::ws::WebSocketUpgrade;
use axum::http::header::{AUTHORIZATION, SEC_WEBSOCKET_PROTOCOL};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Response, StatusCode};
pub(crate) use route::BASE;
use route::WATCH_PROTOCOL;
pub use route::{
    DirectionRequest, MailboxRequest, Route, RouteError, bearer_of_header, bearer_of_protocols,
};
use sealpost_protocol::link::key::LinkToken;

use self::page_body::{PageBody, Reading, Slots};
use self::watch::{Close, MESSAGE_BYTES_MAX};
use super::web::{Asked, RequestBody, WebEndpoint};
use crate::backend::Place;
use crate::config::Claims;
use crate::mailbox::MailboxAccess;
use crate::store::WatchRefusal;

/// Answers a request whose path begins with [`BASE`] and that has passed the checks of every
/// request.
pub(super) async fn answer(
    endpoint: &WebEndpoint,
    asked: &Asked,
    parts: Parts,
    body: RequestBody,
) -> Result<Response<Body>, Problem> {
    let (method, uri) = (parts.method.as_str(), &parts.uri);
    match Route::find(method, uri.path(), uri.query())? {
        Route::Info => Ok(answer::info(endpoint.claims())),
        Route::Mailbox(mailbox, request) => {
            let is_watch = matches!(
                request,
                MailboxRequest::Direction(_, DirectionRequest::Watch)
            );
            let token = bearer(&parts.headers, is_watch).ok_or(Problem::Unauthorized)?;
            let access = MailboxAccess::new(&mailbox, &token);
            drop(token);
            match request {
                MailboxRequest::Claim => claim(endpoint, asked, access).await,
                MailboxRequest::Erase => {
                    endpoint.mailboxes().erase_as(access).await?;
                    Ok(empty(StatusCode::NO_CONTENT))
                }
                MailboxRequest::Direction(direction, request) => {
                    let place = (access, direction);
                    match request {
                        DirectionRequest::Store(sequence) => {
                            store(endpoint, place, sequence, body).await
                        }
                        DirectionRequest::Watch => watch(endpoint, asked, place, parts).await,
                        DirectionRequest::Page { after, limit } => {
                            page(endpoint, place, (after, limit)).await
                        }
                        DirectionRequest::Prune(through) => prune(endpoint, place, through).await,
                        DirectionRequest::Head => head(endpoint, place).await,
                    }
                }
            }
        }
    }
}

/// The token that a request shows. Browsers can't set the header for a watch, and offer it as
/// a subprotocol.
pub(super) fn bearer(headers: &HeaderMap, is_watch: bool) -> Option<LinkToken> {
    let texts = |name| {
        let values = headers.get_all(name).into_iter();
        values.filter_map(|value| value.to_str().ok())
    };
    let mut values = headers.get_all(AUTHORIZATION).into_iter();
    match (values.next(), values.next()) {
        (Some(value), None) => bearer_of_header(value.to_str().ok()?),
        (None, _) if is_watch => bearer_of_protocols(texts(SEC_WEBSOCKET_PROTOCOL)),
        _ => None,
    }
}

/// Whoever makes too many mailboxes is stopped; whoever claims what is there isn't counted.
async fn claim(
    endpoint: &WebEndpoint,
    asked: &Asked,
    access: MailboxAccess,
) -> Result<Response<Body>, Problem> {
    let may_make = endpoint.claims() == Claims::Open;
    let holds = endpoint.mailboxes().holds(access.mailbox);
    if may_make && !holds.await.map_err(Problem::Store)? {
        let taken = endpoint
            .addresses()
            .take_creation(asked.address, asked.at_ms);
        taken.map_err(Problem::RateLimited)?;
    }
    let claimed = endpoint.mailboxes().claim_as(access, may_make).await?;
    Ok(answer::claimed(&claimed))
}

async fn head(endpoint: &WebEndpoint, place: Place) -> Result<Response<Body>, Problem> {
    let head = endpoint.mailboxes().head_as(place).await?;
    Ok(answer::with_head(StatusCode::OK, &head))
}

async fn page(
    endpoint: &WebEndpoint,
    place: Place,
    bounds: (u64, usize),
) -> Result<Response<Body>, Problem> {
    let mailboxes = endpoint.mailboxes().clone();
    let index = mailboxes.page_index_as(place, bounds).await?;
    let (head, more) = (index.head, index.more);
    let read = move |slots: &Slots| -> Reading {
        let first = slots.first().map_or(0, |(sequence, _)| *sequence);
        let bounds = (first.saturating_sub(1), slots.len());
        let mailboxes = mailboxes.clone();
        Box::pin(async move {
            let page = mailboxes.page_as(place, bounds).await?;
            Ok(page.envelopes)
        })
    };
    let body = PageBody::begin(index.slots, read).await?;
    Ok(answer::page(body, &head, more))
}

async fn prune(
    endpoint: &WebEndpoint,
    place: Place,
    through: u64,
) -> Result<Response<Body>, Problem> {
    let head = endpoint.mailboxes().prune_as(place, through).await?;
    Ok(answer::with_head(StatusCode::NO_CONTENT, &head))
}

/// Looks whether the mailbox is there before it reads the body, which nobody else may send.
async fn store(
    endpoint: &WebEndpoint,
    place: Place,
    sequence: u64,
    body: RequestBody,
) -> Result<Response<Body>, Problem> {
    endpoint.mailboxes().head_as(place).await?;
    let (access, direction) = place;
    let key = (access.mailbox, direction);
    let taken = endpoint.addresses().take_put(key, endpoint.now_ms());
    taken.map_err(Problem::RateLimited)?;
    let envelope = body.read().await?;
    let put = (sequence, envelope);
    let stored = endpoint.mailboxes().put_as(place, put).await?;
    Ok(answer::stored(&stored))
}

async fn watch(
    endpoint: &WebEndpoint,
    asked: &Asked,
    place: Place,
    mut parts: Parts,
) -> Result<Response<Body>, Problem> {
    // Whoever may not watch is told so before the connection becomes another one.
    endpoint.mailboxes().head_as(place).await?;
    let upgrade = parts.extract::<WebSocketUpgrade>().await;
    let upgrade = upgrade
        .map_err(|_| Problem::BadRequest)?
        .protocols([WATCH_PROTOCOL])
        .max_message_size(MESSAGE_BYTES_MAX)
        .max_frame_size(MESSAGE_BYTES_MAX);
    let (stopping, beat) = (endpoint.stopping(), endpoint.limits().watch_beat);
    let mailboxes = endpoint.mailboxes().clone();
    let begun = match mailboxes.watch_as(place).await.map_err(Problem::Store)? {
        Ok(watch) => Ok(watch),
        // Upgrade and then close: browsers hide the status of a refused upgrade, so a page couldn't
        // tell a full relay from a dead one.
        Err(WatchRefusal::TooMany) => Err(Close::TOO_MUCH),
        Err(WatchRefusal::Stopping) => Err(Close::STOPPING),
        Err(WatchRefusal::Refused(refusal)) => return Err(refusal.into()),
    };
    asked.deadline.watch();
    let served = endpoint.count_watch();
    let answer = upgrade.on_upgrade(move |socket| async move {
        match begun {
            Ok(watch) => {
                let is_over = || mailboxes.is_over(place.0.mailbox);
                watch::serve(socket, watch, beat, stopping, is_over).await;
            }
            Err(close) => watch::refuse(socket, close).await,
        }
        drop(served);
    });
    let mut answer = answer.map(Body::new);
    let no_store = HeaderValue::from_static("no-store");
    answer
        .headers_mut()
        .insert(axum::http::header::CACHE_CONTROL, no_store);
    Ok(answer)
}
