//! Remembers for each host which transport worked last, and whether a proxy or a web server made
//! the last connection fail.
//!
//! [`LinkFailure`](crate::net::LinkFailure) and
//! [`ConnectFailure`](crate::core::status::ConnectFailure) can't gain variants, so the more precise
//! cause of a failure is kept here. It is in memory only.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use hyper::StatusCode;
use hyper::header::{HeaderMap, LOCATION};
use sealpost_protocol::address::RelayAddress;
use tokio::time::Instant;

use crate::core::discovery::relay_url::{RelayUrl, RelayUrlError};
use crate::os::mutex::lock;

/// How many hosts are remembered.
const HOSTS_MAX: usize = 256;

/// For how long WebSocket is tried first after it has worked where TCP didn't.
const WEBSOCKET_FIRST: Duration = Duration::from_mins(10);

/// A problem with a proxy or web server that keeps this device from reaching a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PathFault {
    /// The proxy's URL is invalid, so nothing was tried.
    ProxyInvalid,
    /// The proxy doesn't accept connections.
    ProxyUnreachable,
    /// The server at the proxy's address doesn't speak the proxy protocol.
    NotAProxy,
    /// The proxy requires credentials, or rejected the given ones.
    ProxyLogin,
    /// The proxy's rules forbid the connection.
    ProxyDenied,
    /// The web server wants HTTPS.
    NeedsHttps,
    /// The web server redirects elsewhere.
    Redirected,
    /// A reverse proxy drops the headers of a WebSocket upgrade.
    NoUpgrade,
    /// A reverse proxy can't reach its relay.
    BadGateway,
    /// The relay doesn't answer to this host name.
    WrongHost,
    /// A web server or a filter in front of the relay answers with status 403.
    Forbidden,
}

impl PathFault {
    /// Returns a stable, machine-readable name for the fault.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::ProxyInvalid => "proxyInvalid",
            Self::ProxyUnreachable => "proxyUnreachable",
            Self::NotAProxy => "notAProxy",
            Self::ProxyLogin => "proxyLogin",
            Self::ProxyDenied => "proxyDenied",
            Self::NeedsHttps => "needsHttps",
            Self::Redirected => "redirected",
            Self::NoUpgrade => "noUpgrade",
            Self::BadGateway => "badGateway",
            Self::WrongHost => "wrongHost",
            Self::Forbidden => "forbidden",
        }
    }

    /// Whether the fault concerns this device's proxy rather than the relay's web server.
    #[must_use]
    pub const fn is_of_proxy(self) -> bool {
        matches!(
            self,
            Self::ProxyInvalid
                | Self::ProxyUnreachable
                | Self::NotAProxy
                | Self::ProxyLogin
                | Self::ProxyDenied
        )
    }

    /// Infers a fault of the web server in front of a relay from an HTTP response.
    fn of_response(
        is_tls: bool,
        status: StatusCode,
        headers: &HeaderMap,
        body: &[u8],
    ) -> Option<Self> {
        let says = |word: &str| String::from_utf8_lossy(body).contains(word);
        let location = headers.get(LOCATION).map(|value| value.as_bytes());
        let is_to_https = !is_tls && location.is_some_and(|to| to.starts_with(b"https://"));
        Some(match status {
            _ if status.is_redirection() && is_to_https => Self::NeedsHttps,
            _ if status.is_redirection() => Self::Redirected,
            // nginx and Caddy answer like this to plain HTTP on their TLS port.
            StatusCode::BAD_REQUEST if !is_tls && says("HTTPS") => Self::NeedsHttps,
            // A relay's wormhole endpoint answers this to a request without upgrade headers.
            StatusCode::BAD_REQUEST if says("A WebSocket is expected") => Self::NoUpgrade,
            StatusCode::UPGRADE_REQUIRED => Self::NoUpgrade,
            StatusCode::BAD_GATEWAY | StatusCode::GATEWAY_TIMEOUT => Self::BadGateway,
            StatusCode::MISDIRECTED_REQUEST => Self::WrongHost,
            // The relay's own refusals carry this header.
            StatusCode::FORBIDDEN if !headers.contains_key("x-relay-error") => Self::Forbidden,
            _ => return None,
        })
    }
}

/// The kind of connection that carries a Noise session with a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transport {
    /// Plain TCP to the relay's receive or push port.
    Tcp,
    /// WebSocket over TLS to port 443 of the relay's host.
    WebSocket,
}

#[derive(Default)]
struct Path {
    proxy: Option<PathFault>,
    /// The latest fault of each of the host's web servers, by port.
    web: BTreeMap<u16, PathFault>,
    /// When WebSocket last won against a TCP attempt that had a head start.
    websocket_since: Option<Instant>,
}

impl Path {
    fn prefers_websocket(&self) -> bool {
        let since = self.websocket_since;
        since.is_some_and(|since| since.elapsed() < WEBSOCKET_FIRST)
    }
}

static PATHS: Mutex<BTreeMap<String, Path>> = Mutex::new(BTreeMap::new());

fn update(host: &str, change: impl FnOnce(&mut Path)) {
    let mut paths = lock(&PATHS);
    if paths.len() >= HOSTS_MAX && !paths.contains_key(host) {
        paths.pop_first();
    }
    change(paths.entry(host.to_owned()).or_default());
}

/// Why the latest attempt to reach `host`, or its web server at `port`, failed.
#[must_use]
pub fn path_fault(host: &str, port: u16) -> Option<PathFault> {
    let is_proxied = super::is_proxied(host);
    let paths = lock(&PATHS);
    let path = paths.get(host)?;
    let of_proxy = path.proxy.filter(|_| is_proxied);
    of_proxy.or_else(|| path.web.get(&port).copied())
}

/// Whether the latest session with the relay on `host` went over WebSocket.
#[must_use]
pub fn uses_websocket(host: &str) -> bool {
    let paths = lock(&PATHS);
    paths
        .get(host)
        .is_some_and(|path| path.websocket_since.is_some())
}

/// Guesses the URL of a relay's web port: HTTPS on port 443 if the latest session used WebSocket,
/// and the default web port otherwise.
///
/// # Errors
///
/// The relay's host can't be part of a URL.
pub fn web_url(relay: &RelayAddress) -> Result<RelayUrl, RelayUrlError> {
    match uses_websocket(relay.host()) {
        true => RelayUrl::https_of_relay(relay),
        false => RelayUrl::of_relay(relay),
    }
}

pub(crate) fn preferred_transport(host: &str) -> Transport {
    match lock(&PATHS).get(host).is_some_and(Path::prefers_websocket) {
        true => Transport::WebSocket,
        false => Transport::Tcp,
    }
}

/// Records which transport has carried a session; `None` if neither did.
pub(crate) fn note_transport(host: &str, transport: Option<Transport>) {
    update(host, |path| match transport {
        Some(Transport::WebSocket) if path.prefers_websocket() => {}
        Some(Transport::WebSocket) => path.websocket_since = Some(Instant::now()),
        Some(Transport::Tcp) | None => path.websocket_since = None,
    });
}

pub(super) fn note_proxy(host: &str, fault: Option<PathFault>) {
    update(host, |path| path.proxy = fault);
}

/// Forgets the web server's fault, because the latest attempt didn't get that far.
pub(super) fn note_no_response(url: &RelayUrl) {
    update(url.host(), |path| {
        path.web.remove(&url.port());
    });
}

/// Records the fault that a response from `url` reveals, or clears it if there is none.
pub(crate) fn note_response(url: &RelayUrl, status: StatusCode, headers: &HeaderMap, body: &[u8]) {
    let fault = PathFault::of_response(url.is_tls(), status, headers, body);
    update(url.host(), |path| {
        match fault {
            Some(fault) => path.web.insert(url.port(), fault),
            None => path.web.remove(&url.port()),
        };
    });
}

#[cfg(test)]
mod tests {
    use super::PathFault::{BadGateway, NeedsHttps, NoUpgrade, Redirected, WrongHost};
    use super::*;

    #[test]
    fn responses_of_reverse_proxies_are_recognised() {
        let https = Some("https://relay.example/v1");
        let nginx = "The plain HTTP request was sent to HTTPS port";
        for (is_tls, status, location, body, expected) in [
            (false, 301, https, "", Some(NeedsHttps)),
            (false, 308, https, "", Some(NeedsHttps)),
            (true, 302, https, "", Some(Redirected)),
            (false, 302, Some("/login"), "", Some(Redirected)),
            (false, 400, None, nginx, Some(NeedsHttps)),
            (
                true,
                400,
                None,
                "A WebSocket is expected here.",
                Some(NoUpgrade),
            ),
            (true, 426, None, "", Some(NoUpgrade)),
            (true, 502, None, "", Some(BadGateway)),
            (true, 421, None, "", Some(WrongHost)),
            (true, 400, None, "bad_request", None),
            (true, 404, None, "", None),
            (true, 101, None, "", None),
        ] {
            let headers = location.map(|to| (LOCATION, to.parse().unwrap()));
            let headers = HeaderMap::from_iter(headers);
            let status = StatusCode::from_u16(status).unwrap();
            let found = PathFault::of_response(is_tls, status, &headers, body.as_bytes());
            assert_eq!(found, expected, "{status} {body}");
        }
    }

    #[test]
    fn status_403_is_a_filter_unless_the_relay_sent_it() {
        let fault = |headers: &_| PathFault::of_response(true, StatusCode::FORBIDDEN, headers, b"");
        let mut headers = HeaderMap::new();
        assert_eq!(fault(&headers), Some(PathFault::Forbidden));
        headers.insert("x-relay-error", "origin_denied".parse().unwrap());
        assert_eq!(fault(&headers), None);
    }

    #[tokio::test(start_paused = true)]
    async fn tcp_gets_another_chance_although_websocket_keeps_working() {
        let host = "strict.example";
        for _ in 0..2 {
            assert_eq!(preferred_transport(host), Transport::Tcp);
            note_transport(host, Some(Transport::WebSocket));
            tokio::time::advance(WEBSOCKET_FIRST / 2).await;
            assert_eq!(preferred_transport(host), Transport::WebSocket);
            note_transport(host, Some(Transport::WebSocket));
            tokio::time::advance(WEBSOCKET_FIRST / 2).await;
            assert!(uses_websocket(host));
        }
        note_transport(host, Some(Transport::Tcp));
        assert!(!uses_websocket(host));
    }
}
