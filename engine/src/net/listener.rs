//! Accepts direct connections, as long as no proxy is set.

use std::io;
use std::net::{IpAddr, SocketAddr};

use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::revocable::Revocable;
use super::{Stream, proxy};

/// A listening socket. Its connections fail as soon as the proxy setting changes.
pub(crate) struct Listener {
    socket: TcpListener,
    pub(crate) address: SocketAddr,
    revoked: CancellationToken,
}

impl Listener {
    /// Listens on a free port of `ip`. Returns `None` if that fails, or if a proxy is set.
    pub(crate) fn bind(ip: IpAddr) -> Option<Self> {
        let revoked = proxy::while_unset()?;
        let socket = std::net::TcpListener::bind((ip, 0)).ok()?;
        socket.set_nonblocking(true).ok()?;
        Some(Self {
            address: socket.local_addr().ok()?,
            socket: TcpListener::from_std(socket).ok()?,
            revoked,
        })
    }

    /// Waits for the next connection. Cancel safe.
    pub(crate) async fn accept(&self) -> io::Result<Box<dyn Stream>> {
        let (stream, _) = self.socket.accept().await?;
        stream.set_nodelay(true)?;
        Ok(Box::new(Revocable::new(stream, self.revoked.clone())))
    }
}
