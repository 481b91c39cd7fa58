//! Opens direct TCP connections. Sessions call [`crate::net::connect`], which honours the proxy.
//!
//! This module resolves the host, starts staggered attempts to its addresses as
//! `core::discovery::dialling` schedules them, and keeps the first that connects. It also detects
//! when the route of an open connection has changed.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::monitor;
use super::timing::{DIAL_ADDRESSES_MAX, ROUTE_CHECK_FIRST, ROUTE_CHECK_INTERVAL, Timing};
use super::vetting::Scope;
use crate::core::discovery::dialling::Attempts;
use crate::core::status::ConnectFailure;
use crate::net::Connected;

pub(crate) type Reader = Box<dyn AsyncRead + Send + Unpin>;
pub(crate) type Writer = Box<dyn AsyncWrite + Send + Unpin>;

/// The two halves of a connection, before any Noise handshake.
pub(crate) struct RawConnection {
    pub(crate) reader: Reader,
    pub(crate) writer: Writer,
    pub(crate) ip_route: Option<IpRoute>,
}

impl From<Connected> for RawConnection {
    fn from(Connected { stream, ip_route }: Connected) -> Self {
        let (reader, writer) = tokio::io::split(stream);
        Self {
            reader: Box::new(reader),
            writer: Box::new(writer),
            ip_route,
        }
    }
}

impl From<TcpStream> for RawConnection {
    fn from(socket: TcpStream) -> Self {
        Connected::from(socket).into()
    }
}

/// The local and remote addresses of a TCP connection, kept to detect a network change.
#[derive(Clone, Copy)]
pub(crate) struct IpRoute {
    from: SocketAddr,
    to: SocketAddr,
}

impl IpRoute {
    /// Returns the route of `stream`, or `None` if its source address already differs from the one
    /// that the OS would choose. A later change couldn't be detected in that case.
    pub(crate) fn of(stream: &TcpStream) -> Option<Self> {
        let (from, to) = (stream.local_addr().ok()?, stream.peer_addr().ok()?);
        let ip_route = Self { from, to };
        (!ip_route.has_moved()).then_some(ip_route)
    }

    /// Returns a route for which [`Self::has_moved`] is always true.
    #[cfg(test)]
    pub(crate) fn moved() -> Self {
        let (from, to) = ([127, 0, 0, 2], [127, 0, 0, 1]);
        Self {
            from: (from, 1).into(),
            to: (to, 1).into(),
        }
    }

    /// Whether the OS would now choose a different source address, which means that the network has
    /// changed and the connection is dead. Having no route at all doesn't count, because the same
    /// network may come back. The check sends no packet.
    pub(crate) fn has_moved(self) -> bool {
        monitor::source(self.to).is_some_and(|chosen| chosen != self.from.ip())
    }
}

/// Completes when a network change invalidates `ip_route`. Never completes for `None`.
pub(crate) async fn moved(ip_route: Option<IpRoute>) {
    let Some(ip_route) = ip_route else {
        return std::future::pending().await;
    };
    let mut route_changes = monitor::route_changes();
    // Delay the first check, so that a flapping network doesn't cause constant reconnects.
    sleep(ROUTE_CHECK_FIRST).await;
    while !ip_route.has_moved() {
        tokio::select! {
            _ = route_changes.changed() => {}
            () = sleep(ROUTE_CHECK_INTERVAL) => {}
        }
    }
    tracing::debug!("the network changed");
}

/// The source of a session's connections: the real network, or a mock in tests.
#[derive(Clone)]
pub(crate) enum Dialler {
    Network,
    #[cfg(test)]
    Mock(std::sync::Arc<dyn Fn() -> Result<RawConnection, ConnectFailure> + Send + Sync>),
}

/// Resolves `host` and connects to `port`, all within `timing.dial`.
pub(crate) async fn dial(
    timing: &Timing,
    host: &str,
    port: u16,
    scope: Scope,
) -> Result<TcpStream, ConnectFailure> {
    let connecting = async { reach(timing, look_up(host, port, scope).await?).await };
    timeout(timing.dial, connecting)
        .await
        .unwrap_or(Err(ConnectFailure::NoAnswer))
}

/// Resolves `host` to its addresses within `scope`. The returned list is never empty.
pub(crate) async fn look_up(
    host: &str,
    port: u16,
    scope: Scope,
) -> Result<Vec<SocketAddr>, ConnectFailure> {
    let found = lookup_host((host, port)).await;
    let addresses: Vec<SocketAddr> = found
        .map_err(|_| ConnectFailure::NameNotFound)?
        .take(DIAL_ADDRESSES_MAX)
        .filter(|address| scope.allows(address.ip()))
        .collect();
    if addresses.is_empty() {
        return Err(ConnectFailure::NameNotFound);
    }
    Ok(addresses)
}

/// Connects to the first of these addresses that answers.
pub(crate) async fn reach(
    timing: &Timing,
    addresses: Vec<SocketAddr>,
) -> Result<TcpStream, ConnectFailure> {
    let stream = first_of(addresses, timing.dial_stagger).await?;
    // Disable Nagle's algorithm, which delays small frames. A failure only makes the session slow.
    drop(stream.set_nodelay(true));
    Ok(stream)
}

/// Returns the first connection that succeeds. If all fail, the error is `Refused` if any address
/// refused, and otherwise `NoAnswer`.
async fn first_of(
    addresses: Vec<SocketAddr>,
    stagger: Duration,
) -> Result<TcpStream, ConnectFailure> {
    first_by(addresses, stagger, TcpStream::connect).await
}

async fn first_by<T, F>(
    addresses: Vec<SocketAddr>,
    stagger: Duration,
    connect: impl Fn(SocketAddr) -> F,
) -> Result<T, ConnectFailure>
where
    T: Send + 'static,
    F: Future<Output = io::Result<T>> + Send + 'static,
{
    let begun = Instant::now();
    let now_ms = || u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
    let stagger_ms = u64::try_from(stagger.as_millis()).unwrap_or(u64::MAX);
    let mut attempts = Attempts::new(addresses, stagger_ms, 0);
    let mut tries = JoinSet::new();
    let mut failure = ConnectFailure::NoAnswer;
    while !attempts.is_over() {
        while let Some(address) = attempts.next(now_ms()) {
            tries.spawn(connect(address));
        }
        let next = attempts.next_wakeup().map(Duration::from_millis);
        let time_for_next = async {
            match next.and_then(|next| begun.checked_add(next)) {
                Some(at) => sleep_until(at).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            Some(tried) = tries.join_next() => match tried {
                Ok(Ok(reached)) => return Ok(reached),
                tried => {
                    if is_refusal(&tried) {
                        failure = ConnectFailure::Refused;
                    }
                    attempts.handle_failed(now_ms());
                }
            },
            () = time_for_next => {}
        }
    }
    Err(failure)
}

fn is_refusal<T>(tried: &Result<io::Result<T>, JoinError>) -> bool {
    let failed = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
    matches!(tried, Ok(Err(error)) if failed(error))
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, Ipv6Addr};

    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_listener_is_reached_and_a_closed_port_refuses() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        dial(&Timing::default(), "127.0.0.1", port, Scope::Any)
            .await
            .unwrap();
        dial(&Timing::default(), "localhost", port, Scope::Any)
            .await
            .unwrap();
        drop(listener);
        assert_eq!(
            dial(&Timing::default(), "127.0.0.1", port, Scope::Any)
                .await
                .unwrap_err(),
            ConnectFailure::Refused
        );
    }

    #[tokio::test]
    async fn unknown_host_fails_with_name_not_found() {
        let failure = dial(
            &Timing::default(),
            "sealpost-test.invalid",
            7700,
            Scope::Any,
        )
        .await
        .unwrap_err();
        assert_eq!(failure, ConnectFailure::NameNotFound);
    }

    #[tokio::test(start_paused = true)]
    async fn attempts_are_staggered_and_a_hanging_one_blocks_no_other() {
        let mut tried = Vec::new();
        let begun = Instant::now();
        let stagger = Timing::default().dial_stagger;
        let (sender, mut tries) = tokio::sync::mpsc::unbounded_channel();
        let addresses: Vec<SocketAddr> =
            (1..=4).map(|last| ([127, 0, 0, last], 1).into()).collect();
        let connect = move |address: SocketAddr| {
            let sender = sender.clone();
            async move {
                sender.send((address, begun.elapsed())).unwrap();
                // Every attempt but the last hangs.
                if address.ip() != std::net::IpAddr::from([127, 0, 0, 4]) {
                    std::future::pending::<()>().await;
                }
                Ok(address)
            }
        };
        let reached = first_by(addresses.clone(), stagger, connect).await;
        assert_eq!(reached, Ok(addresses[3]));
        while let Ok(one) = tries.try_recv() {
            tried.push(one);
        }
        let expected: Vec<_> = addresses
            .into_iter()
            .zip(0_u32..)
            .map(|(address, place)| (address, stagger * place))
            .collect();
        assert_eq!(tried, expected);
    }

    #[tokio::test]
    async fn route_has_moved_when_the_source_address_differs() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let to = listener.local_addr().unwrap();
        let stream = TcpStream::connect(to).await.unwrap();
        let ip_route = IpRoute::of(&stream).unwrap();
        assert!(!ip_route.has_moved());
        let from = SocketAddr::from(([127, 0, 0, 2], 1));
        assert!(IpRoute { from, ..ip_route }.has_moved());
    }

    #[tokio::test]
    #[cfg(not(target_os = "macos"))] // Its loopback has only 127.0.0.1.
    async fn a_connection_that_chose_its_source_address_has_no_route() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let to = listener.local_addr().unwrap();
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind((([127, 0, 0, 2]), 0).into()).unwrap();
        let bound = socket.connect(to).await.unwrap();
        assert!(IpRoute::of(&bound).is_none());
    }

    #[tokio::test]
    async fn next_address_is_tried_after_a_refusal() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let good = listener.local_addr().unwrap();
        let closed = TcpListener::bind("127.0.0.1:0")
            .await
            .unwrap()
            .local_addr()
            .unwrap();
        first_of(vec![closed, good], Duration::ZERO).await.unwrap();
        // A closed IPv6 port and an unreachable address are skipped too.
        let closed_6 = SocketAddr::new(Ipv6Addr::LOCALHOST.into(), closed.port());
        let nowhere = SocketAddr::new(Ipv4Addr::BROADCAST.into(), closed.port());
        for first in [closed_6, nowhere] {
            first_of(vec![first, good], Duration::ZERO).await.unwrap();
        }
        assert_eq!(
            first_of(vec![closed], Duration::ZERO).await.unwrap_err(),
            ConnectFailure::Refused
        );
    }
}
