//! Binds TCP listeners and accepts connections. Peer addresses are never stored or logged here.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use socket2::{Domain, Protocol, SockAddr, Socket, Type};
use tokio::net::{TcpListener, TcpStream};

use crate::start_error::{Port, StartError};

/// The listen backlog, which the OS clamps to its own limit (4,096 on Linux). It is large because a
/// client that finds the backlog full retries only after a second.
const BACKLOG: i32 = 16_384;

/// The pause after a failed accept, such as when no file descriptor is left.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The shortest time between two warnings that accepting fails.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// Binds a listener. The IPv6 wildcard `[::]` also accepts IPv4 connections, and falls back to
/// `0.0.0.0` on a machine without IPv6.
pub(crate) fn listen(port: Port, address: SocketAddr) -> Result<TcpListener, StartError> {
    bind(address).map_err(|error| start_error(port, address.port(), error.kind()))
}

/// Whether a relay could listen at `address` now. Must be called inside a Tokio runtime.
#[must_use]
pub fn is_free(address: SocketAddr) -> bool {
    bind(address).is_ok()
}

fn bind(address: SocketAddr) -> io::Result<TcpListener> {
    if !cfg!(target_os = "linux") {
        let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
        let local: Vec<IpAddr> = interfaces.iter().map(if_addrs::Interface::ip).collect();
        check_overlap(address, &local, |other| bound(other).map(drop))?;
    }
    match open(address) {
        Err(error) if is_ipv6_wildcard(address) && is_without_ipv6(&error) => {
            open(SocketAddr::from((Ipv4Addr::UNSPECIFIED, address.port())))
        }
        opened => opened,
    }
}

/// Fails if the port is in use on an address that overlaps `address`.
///
/// Windows and macOS let a wildcard and a specific address share a port, and give a connection to
/// the more specific one. They refuse only the identical address, so `try_bind` tries each one that
/// overlaps. `local` are the addresses of this computer.
fn check_overlap(
    address: SocketAddr,
    local: &[IpAddr],
    try_bind: impl Fn(SocketAddr) -> io::Result<()>,
) -> io::Result<()> {
    if address.port() == 0 {
        return Ok(());
    }
    // The IPv6 wildcard covers both IPv4 and IPv6 addresses.
    let covers =
        |wide: IpAddr, ip: IpAddr| wide.is_unspecified() && (wide.is_ipv6() || ip.is_ipv4());
    let wildcards = [Ipv4Addr::UNSPECIFIED.into(), Ipv6Addr::UNSPECIFIED.into()];
    let mut overlapping = wildcards
        .iter()
        .chain(local)
        .filter(|&&other| covers(other, address.ip()) || covers(address.ip(), other));
    overlapping.try_for_each(|&ip| match try_bind(SocketAddr::new(ip, address.port())) {
        Err(error) if error.kind() == io::ErrorKind::AddrInUse => Err(error),
        // An address that can't be bound at all has no listener either.
        _ => Ok(()),
    })
}

fn open(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = bound(address)?;
    socket.listen(BACKLOG)?;
    TcpListener::from_std(socket.into())
}

fn bound(address: SocketAddr) -> io::Result<Socket> {
    let socket = Socket::new(
        Domain::for_address(address),
        Type::STREAM,
        Some(Protocol::TCP),
    )?;
    if is_ipv6_wildcard(address) {
        socket.set_only_v6(false)?;
    }
    // On Unix, `SO_REUSEADDR` only lets a restarted relay bind despite sockets in `TIME_WAIT`. On
    // Windows, it would let another program take over the port.
    #[cfg(unix)]
    socket.set_reuse_address(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&SockAddr::from(address))?;
    Ok(socket)
}

fn is_ipv6_wildcard(address: SocketAddr) -> bool {
    address.is_ipv6() && address.ip().is_unspecified()
}

fn is_without_ipv6(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::AddrNotAvailable | io::ErrorKind::Unsupported
    ) || error.raw_os_error() == Some(ADDRESS_FAMILY_NOT_SUPPORTED)
}

/// The OS error code `EAFNOSUPPORT`, which has no [`io::ErrorKind`].
#[cfg(target_os = "linux")]
const ADDRESS_FAMILY_NOT_SUPPORTED: i32 = 97;
#[cfg(windows)]
const ADDRESS_FAMILY_NOT_SUPPORTED: i32 = 10_047;
#[cfg(not(any(target_os = "linux", windows)))]
const ADDRESS_FAMILY_NOT_SUPPORTED: i32 = 47;

fn start_error(port: Port, number: u16, kind: io::ErrorKind) -> StartError {
    match kind {
        io::ErrorKind::AddrInUse => StartError::PortInUse { port, number },
        io::ErrorKind::PermissionDenied => StartError::PortForbidden { port, number },
        io::ErrorKind::AddrNotAvailable => StartError::AddressUnavailable { port },
        kind => StartError::Listen { port, kind },
    }
}

pub(crate) fn local_port(port: Port, listener: &TcpListener) -> Result<u16, StartError> {
    let address = listener.local_addr();
    address
        .map(|address| address.port())
        .map_err(|error| StartError::Listen {
            port,
            kind: error.kind(),
        })
}

pub(crate) struct Acceptor {
    listener: TcpListener,
    warned_at: Option<Instant>,
}

impl Acceptor {
    pub(crate) fn new(listener: TcpListener) -> Self {
        Self {
            listener,
            warned_at: None,
        }
    }

    /// Accepts the next connection and discards the peer's address. Errors are retried forever, so
    /// a relay that runs out of file descriptors recovers as soon as one is free.
    pub(crate) async fn accept(&mut self) -> TcpStream {
        self.accept_with_address().await.0
    }

    /// Like [`Self::accept`], but also returns the peer's address, for per-address rate limits.
    pub(crate) async fn accept_with_address(&mut self) -> (TcpStream, IpAddr) {
        loop {
            match self.listener.accept().await {
                Ok((stream, peer)) => return (stream, peer.ip()),
                Err(error) if is_connection_error(error.kind()) => {}
                Err(error) => {
                    if self.should_warn(Instant::now()) {
                        let kind = error.kind();
                        tracing::warn!(%kind, "accepting connections failed; retrying");
                    }
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    /// Throttles the warning, because near the file descriptor limit accepts may fail for hours.
    fn should_warn(&mut self, now: Instant) -> bool {
        let is_recent = |at: Instant| now.saturating_duration_since(at) < WARNING_INTERVAL;
        if self.warned_at.is_some_and(is_recent) {
            return false;
        }
        self.warned_at = Some(now);
        true
    }
}

fn is_connection_error(kind: io::ErrorKind) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset, Interrupted};
    matches!(
        kind,
        ConnectionAborted | ConnectionRefused | ConnectionReset | Interrupted
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::everywhere;

    #[tokio::test]
    async fn wildcard_listener_accepts_ipv4_and_ipv6() {
        let listener = listen(Port::Push, everywhere(0)).unwrap();
        let number = local_port(Port::Push, &listener).unwrap();
        for host in ["127.0.0.1", "::1"] {
            let connected = TcpStream::connect((host, number)).await;
            let is_missing = host == "::1" && std::fs::read("/proc/net/if_inet6").is_err();
            assert!(connected.is_ok() || is_missing, "{host}");
        }
    }

    #[tokio::test]
    async fn port_in_use_error_names_the_port() {
        let first = listen(Port::Receive, everywhere(0)).unwrap();
        let number = local_port(Port::Receive, &first).unwrap();
        for address in [
            everywhere(number),
            SocketAddr::from(([127, 0, 0, 1], number)),
        ] {
            let error = listen(Port::Push, address).unwrap_err();
            assert_eq!(
                error,
                StartError::PortInUse {
                    port: Port::Push,
                    number
                }
            );
        }
    }

    #[test]
    fn overlap_is_found_where_only_identical_addresses_conflict() {
        let local = ["127.0.0.1", "::1", "192.168.1.7"].map(|ip| ip.parse().unwrap());
        for (taken, wanted, is_conflict) in [
            ("[::]:7700", "127.0.0.1:7700", true),
            ("[::]:7700", "0.0.0.0:7700", true),
            ("[::]:7700", "[::1]:7700", true),
            ("0.0.0.0:7700", "[::]:7700", true),
            ("0.0.0.0:7700", "192.168.1.7:7700", true),
            ("127.0.0.1:7700", "[::]:7700", true),
            ("192.168.1.7:7700", "0.0.0.0:7700", true),
            ("0.0.0.0:7700", "[::1]:7700", false),
            ("[::1]:7700", "0.0.0.0:7700", false),
            ("192.168.1.7:7700", "127.0.0.1:7700", false),
            ("127.0.0.1:7701", "[::]:7700", false),
        ] {
            let try_bind = |address: SocketAddr| match address.to_string() == taken {
                true => Err(io::ErrorKind::AddrInUse.into()),
                false if address.is_ipv6() => Err(io::ErrorKind::AddrNotAvailable.into()),
                false => Ok(()),
            };
            let checked = check_overlap(wanted.parse().unwrap(), &local, try_bind);
            assert_eq!(checked.is_err(), is_conflict, "{wanted} beside {taken}");
        }
    }

    #[tokio::test]
    async fn repeated_accept_failures_warn_once_a_minute() {
        let mut acceptor = Acceptor::new(listen(Port::Push, everywhere(0)).unwrap());
        let start = Instant::now();
        let warnings =
            (0..180).filter(|second| acceptor.should_warn(start + Duration::from_secs(*second)));
        assert_eq!(warnings.collect::<Vec<_>>(), [0, 60, 120]);
    }

    #[tokio::test]
    async fn non_local_address_is_reported_as_unavailable() {
        let error = listen(Port::Push, "192.0.2.1:0".parse().unwrap()).unwrap_err();
        assert_eq!(error, StartError::AddressUnavailable { port: Port::Push });
    }
}
