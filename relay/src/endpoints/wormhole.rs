//! The wormhole endpoint: a mailbox server that existing Magic Wormhole clients use unchanged
//! (`docs/wire/wormhole.md`).
//!
//! It serves the paths `/` and `/v1` of the web port, sends the welcome message and schedules
//! pruning. The rules are in [`crate::wormhole`]. It logs no name, side, message or address.

mod incoming;
mod session;

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::RequestPartsExt as _;
use axum::body::Body;
use axum::extract::ws::WebSocketUpgrade;
use axum::http::header::{ALLOW, CONTENT_TYPE, HeaderName, RETRY_AFTER, SERVER};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, Response, StatusCode};

use self::session::{Caller, Session};
use super::web::{Asked, REAL_IP, WebEndpoint};
use crate::config::WormholeConfig;
use crate::expiry::RelayClock;
use crate::store::{WormholeStore, WormholeSums};
use crate::wormhole::{Address, Rules};

/// The path of the WebSocket.
const SOCKET: &str = "/v1";

/// The name by which clients and upstream's tests know such a server.
const SERVER_NAME: &str = concat!(
    "Magic Wormhole Mailbox (Sealpost ",
    env!("CARGO_PKG_VERSION"),
    ")"
);

/// What a person sees who opens the address in a browser.
const GREETING: &str = "This is a Sealpost relay. Magic Wormhole clients connect to /v1.\n";

/// Bytes of a connection's read and write buffers; most connections are idle.
const BUFFER_BYTES: usize = 512;

const REAL_PORT: HeaderName = HeaderName::from_static("x-real-port");

/// A relay's wormhole mailboxes, as its endpoints reach them.
#[derive(Clone)]
pub(crate) struct Wormholes {
    store: Arc<dyn WormholeStore>,
    clock: Arc<RelayClock>,
    /// The port of the transit relay, which every welcome names.
    transit_port: Option<u16>,
}

impl Wormholes {
    pub(crate) fn new(
        store: Arc<dyn WormholeStore>,
        clock: Arc<RelayClock>,
        transit_port: Option<u16>,
    ) -> Self {
        Self {
            store,
            clock,
            transit_port,
        }
    }

    /// What is stored, and how many connections have a mailbox open.
    pub(crate) fn stats(&self) -> (WormholeSums, u64) {
        self.store.stats()
    }

    /// Prunes at once and then again and again.
    pub(crate) async fn prune(self, rules: Rules, interval: Duration) {
        let mut started_ms = None;
        loop {
            // Without a clock everything would look old, or nothing.
            while self.clock.is_set() {
                let life_ms = rules.life_ms - self.clock.gaps_within(rules.life_ms);
                let (rules, now_ms) = (Rules { life_ms, ..rules }, self.clock.now_ms());
                let moments = (*started_ms.get_or_insert(now_ms), now_ms);
                match self.store.prune(rules, moments).await {
                    Ok(true) => {}
                    Ok(false) | Err(_) => break,
                }
            }
            tokio::time::sleep(interval).await;
        }
    }
}

/// Whether a path is this endpoint's.
pub(super) fn is_path(path: &str) -> bool {
    path == "/" || path == SOCKET
}

/// Answers a request for one of the endpoint's two paths.
pub(super) async fn answer(
    endpoint: &WebEndpoint,
    (wormholes, config): (&Wormholes, &WormholeConfig),
    asked: &Asked,
    parts: Parts,
) -> Response<Body> {
    let is_reading = parts.method == Method::GET || parts.method == Method::HEAD;
    let mut answer = match parts.uri.path() {
        _ if !is_reading => {
            let mut answer = text(StatusCode::METHOD_NOT_ALLOWED, "");
            let allowed = HeaderValue::from_static("GET, HEAD");
            answer.headers_mut().insert(ALLOW, allowed);
            answer
        }
        SOCKET => connect(endpoint, (wormholes, config), asked, parts).await,
        _ => text(StatusCode::OK, GREETING),
    };
    let name = HeaderValue::from_static(SERVER_NAME);
    answer.headers_mut().insert(SERVER, name);
    answer
}

fn text(status: StatusCode, text: &'static str) -> Response<Body> {
    let mut answer = Response::new(Body::from(text));
    *answer.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; charset=utf-8");
    answer.headers_mut().insert(CONTENT_TYPE, plain);
    answer
}

async fn connect(
    endpoint: &WebEndpoint,
    (wormholes, config): (&Wormholes, &WormholeConfig),
    asked: &Asked,
    mut parts: Parts,
) -> Response<Body> {
    let address = address_of(&parts.headers, asked);
    let Ok(upgrade) = parts.extract::<WebSocketUpgrade>().await else {
        return text(StatusCode::BAD_REQUEST, "A WebSocket is expected here.\n");
    };
    let Some(place) = endpoint.place_of_client(asked) else {
        return too_many(CONNECTIONS_PAUSE);
    };
    if let Err(pause) = endpoint
        .addresses()
        .take_wormhole(asked.address, asked.at_ms)
    {
        return too_many(pause);
    }
    let frame_bytes_max = config.rules.limits.frame_bytes_max;
    let caller = Caller {
        addresses: endpoint.addresses().clone(),
        address: asked.address,
        _place: place,
    };
    let session = Session::new(wormholes.clone(), config, (caller, endpoint.stopping()));
    let session = Box::new(session);
    let transit_port = wormholes.transit_port.or_else(|| endpoint.transit_port());
    let welcome = config
        .welcome
        .text(Some(address), transit_port, wormholes.clock.wall_ms());
    asked.deadline.watch();
    let served = endpoint.count_watch();
    let upgrade = upgrade
        .read_buffer_size(BUFFER_BYTES)
        .write_buffer_size(BUFFER_BYTES)
        .max_message_size(frame_bytes_max)
        .max_frame_size(frame_bytes_max);
    let answer = upgrade.on_upgrade(move |socket| async move {
        session.serve(socket, welcome).await;
        drop(served);
    });
    answer.map(Body::new)
}

/// How long a client waits whose address has as many connections as it may have.
const CONNECTIONS_PAUSE: Duration = Duration::from_secs(10);

fn too_many(pause: Duration) -> Response<Body> {
    let mut answer = text(StatusCode::TOO_MANY_REQUESTS, "Too many connections.\n");
    let seconds = pause.as_millis().div_ceil(1_000).max(1);
    if let Ok(seconds) = HeaderValue::from_str(&seconds.to_string()) {
        answer.headers_mut().insert(RETRY_AFTER, seconds);
    }
    answer
}

/// The client's address. A proxy on this computer may supply it in `X-Real-IP` and `X-Real-Port`; a
/// port that can't be parsed is left out.
fn address_of(headers: &HeaderMap, asked: &Asked) -> Address {
    let forwarded = |name: &HeaderName| headers.get(name)?.to_str().ok();
    let real = forwarded(&REAL_IP).and_then(|ip| ip.trim().parse::<IpAddr>().ok());
    match real {
        Some(ip) if asked.peer.ip().to_canonical().is_loopback() => Address {
            ip,
            port: forwarded(&REAL_PORT).and_then(|port| port.trim().parse().ok()),
        },
        _ => Address {
            ip: asked.address,
            port: Some(asked.peer.port()),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::super::web::Deadline;
    use super::*;

    fn address(peer: &str, ip: &'static str, port: &'static str) -> (String, Option<u16>) {
        let peer: std::net::SocketAddr = peer.parse().unwrap();
        let asked = Asked {
            address: peer.ip(),
            peer,
            is_fronted: false,
            at_ms: 0,
            deadline: Deadline::new(Duration::from_secs(1)),
        };
        let mut headers = HeaderMap::new();
        headers.insert(REAL_IP, HeaderValue::from_static(ip));
        headers.insert(REAL_PORT, HeaderValue::from_static(port));
        let address = address_of(&headers, &asked);
        (address.ip.to_string(), address.port)
    }

    #[tokio::test]
    async fn only_a_proxy_on_this_computer_may_say_where_a_client_is() {
        let forwarded = ("192.0.2.1".to_owned(), Some(9));
        assert_eq!(address("127.0.0.1:7", "192.0.2.1", "9"), forwarded);
        assert_eq!(address("[::1]:7", "192.0.2.1", "9"), forwarded);
        let without = ("192.0.2.1".to_owned(), None);
        assert_eq!(address("127.0.0.1:7", "192.0.2.1", "x"), without);
        let own = ("127.0.0.1".to_owned(), Some(7));
        assert_eq!(address("127.0.0.1:7", "x", "9"), own);
        let stranger = ("198.51.100.1".to_owned(), Some(7));
        assert_eq!(address("198.51.100.1:7", "192.0.2.1", "9"), stranger);
    }
}
