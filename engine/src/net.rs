//! Outgoing connections: directly or through the user's proxy, with TLS, and over WebSocket.
//!
//! Every connection to a relay starts in this module, so that none bypasses the proxy. The proxy is
//! one setting for the whole process. Hosts and addresses are never logged.
//!
//! - `dial`, `tls` and `web` open TCP and TLS connections; `listener` accepts those of a wormhole.
//! - `proxy` holds the proxy setting, `tunnel` connects through the proxy, and `revocable` ends a
//!   connection when the setting changes.
//! - `http`, `websocket` and `text_socket` are the clients for a relay's web port.
//! - `session` runs the Noise sessions over which a group pushes and receives envelopes.
//! - `probe`, `relay_info`, `check` and `front_end` make one-off queries to a relay.
//! - `posting` sends a phone's notification to a push service.
//! - `vetting` keeps the addresses that members send from leading into this computer's networks.
//! - `failure` and `path` describe why a connection failed, and which transport works.
//! - `monitor` detects network changes and clock jumps; `timing` holds timeouts and limits.

mod check;
pub(crate) mod dial;
mod failure;
mod front_end;
pub(crate) mod http;
pub(crate) mod listener;
pub(crate) mod monitor;
mod path;
pub(crate) mod posting;
pub(crate) mod probe;
mod proxy;
pub(crate) mod relay_info;
mod revocable;
pub(crate) mod session;
pub(crate) mod text_socket;
pub(crate) mod timing;
pub(crate) mod tls;
mod tunnel;
pub(crate) mod vetting;
pub(crate) mod web;
pub(crate) mod websocket;

use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::timeout;

pub use self::check::{check_web_port, serves_phones};
use self::dial::{IpRoute, dial};
pub use self::failure::LinkFailure;
pub use self::front_end::{FrontEndFault, check_front_end};
pub use self::path::{PathFault, path_fault, uses_websocket, web_url};
pub(crate) use self::path::{Transport, note_response, note_transport, preferred_transport};
pub use self::posting::{Posted, post, post_with_answer};
pub use self::proxy::{
    InvalidProxy, Proxy, ProxyInUse, authority, is_proxied, proxy_in_use, set_proxy,
};
use self::revocable::Revocable;
use self::timing::{PROXY_ALLOWANCE, Timing};
use self::vetting::Scope;
use crate::core::status::ConnectFailure;

/// The `User-Agent` of every HTTP request, because web filters refuse requests without one. It has
/// no version or system, which would help a relay to tell devices apart.
pub(crate) const PRODUCT: &str = "Sealpost";

/// A bidirectional byte stream.
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Stream for S {}

pub(crate) struct Connected {
    pub(crate) stream: Box<dyn Stream>,
    /// The route of the TCP connection. If there is a proxy, this is the route to the proxy.
    pub(crate) ip_route: Option<IpRoute>,
}

impl From<TcpStream> for Connected {
    fn from(socket: TcpStream) -> Self {
        let ip_route = IpRoute::of(&socket);
        let stream = Box::new(socket);
        Self { stream, ip_route }
    }
}

/// Connects to `port` of `host`. The connection fails as soon as the proxy setting changes.
pub(crate) async fn connect(
    timing: &Timing,
    host: &str,
    port: u16,
    scope: Scope,
) -> Result<Connected, ConnectFailure> {
    let (proxy, revoked) = proxy::for_host(host);
    let connecting = async {
        match proxy {
            None => direct(timing, host, port, scope).await,
            Some(_) if !scope.allows_unresolved(host) => Err(ConnectFailure::NameNotFound),
            Some(proxy) => {
                // The future is boxed because it holds the state of a rarely needed TLS handshake.
                let opening = Box::pin(tunnel::open(timing, proxy, (host, port)));
                let opened = timeout(timing.dial + PROXY_ALLOWANCE, opening).await;
                let opened = opened.unwrap_or(Err(ConnectFailure::NoAnswer.into()));
                path::note_proxy(host, opened.as_ref().err().and_then(|error| error.fault));
                opened.map_err(|error| error.failure)
            }
        }
    };
    let connected = revoked.run_until_cancelled(connecting).await;
    let Connected { stream, ip_route } = connected.ok_or(ConnectFailure::Lost)??;
    let stream = Box::new(Revocable::new(stream, revoked));
    Ok(Connected { stream, ip_route })
}

async fn direct(
    timing: &Timing,
    host: &str,
    port: u16,
    scope: Scope,
) -> Result<Connected, ConnectFailure> {
    dial(timing, host, port, scope).await.map(Connected::from)
}

/// Adds [`PROXY_ALLOWANCE`] to the timeout `limit` if a proxy is set.
pub(crate) fn with_allowance(limit: Duration) -> Duration {
    match proxy_in_use() {
        Some(_) => limit + PROXY_ALLOWANCE,
        None => limit,
    }
}
