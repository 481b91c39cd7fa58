//! The port of the Magic Wormhole transit relay. Its rules are in [`crate::transit`].
//!
//! Each connection has a task until it finds a waiting partner; then it hands its socket to the
//! partner's task, which serves the pair. Nothing is stored, and an address is kept in memory only
//! while it has a connection.
//!
//! An app's code port passes its transit connections here too. One side of each such pair must be on
//! this computer, so that strangers can't use the app for their own files.

mod pair;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::config::TransitConfig;
use crate::endpoints::listener::Acceptor;
use crate::limits::AddressKey;
use crate::limits::occupancy::{Occupancy, Occupant};
use crate::metrics::{TransitEnding as Ending, TransitMetrics};
use crate::os::lock;
use crate::transit::{Access, Handshake, HandshakeError, Pacer, Pairing};

/// How long a closing connection is drained. Closing a socket with unread data resets it, and the
/// client would lose the last bytes that were written to it.
const LINGER: Duration = Duration::from_secs(5);

/// See the module.
pub(crate) struct Transit {
    config: TransitConfig,
    metrics: Arc<TransitMetrics>,
    connections: Occupancy<AddressKey>,
    pairing: Mutex<Pairing<oneshot::Sender<Connection>>>,
    pacer: Mutex<Pacer>,
    /// The origin of the pacer's times.
    started: Instant,
}

impl Transit {
    pub(crate) fn new(config: TransitConfig) -> Arc<Self> {
        Arc::new(Self {
            metrics: Arc::default(),
            connections: Occupancy::new(config.connections_per_address_max),
            pairing: Mutex::new(Pairing::new()),
            pacer: Mutex::new(Pacer::new(config.bytes_per_second)),
            started: Instant::now(),
            config,
        })
    }

    pub(crate) fn metrics(&self) -> Arc<TransitMetrics> {
        Arc::clone(&self.metrics)
    }

    /// Accepts the connections of the transit port. Each is served until `stop`.
    pub(crate) async fn serve_port(
        self: Arc<Self>,
        listener: TcpListener,
        stop: CancellationToken,
    ) {
        let mut acceptor = Acceptor::new(listener);
        loop {
            let (stream, address) = acceptor.accept_with_address().await;
            match self.admit(stream, address.into()) {
                Some(connection) => {
                    let serving = Arc::clone(&self).serve(connection, Access::Full);
                    tokio::spawn(stop.clone().run_until_cancelled_owned(serving));
                }
                None => self.metrics.close(Ending::TooManyConnections),
            }
        }
    }

    /// Serves a connection to the code port. Only one from this computer has full access.
    pub(crate) async fn serve_on_code_port(self: Arc<Self>, stream: TcpStream) {
        let (Ok(local), Ok(peer)) = (stream.local_addr(), stream.peer_addr()) else {
            return;
        };
        let [local, peer] = [local, peer].map(|address| address.ip().to_canonical());
        let access = match peer.is_loopback() || peer == local {
            true => Access::Full,
            false => Access::Guest,
        };
        if let Some(connection) = self.admit(stream, peer.into()) {
            self.serve(connection, access).await;
        }
    }

    /// The total is exact on the transit port, where only the accept loop calls this. On the code
    /// port, each thread may exceed it by one.
    fn admit(self: &Arc<Self>, stream: TcpStream, address: AddressKey) -> Option<Connection> {
        if self.metrics.open.get() >= self.config.connections_max as u64 {
            return None;
        }
        let occupant = self.connections.enter(address)?;
        self.metrics.open.inc();
        let _ = stream.set_nodelay(true);
        Some(Connection {
            stream,
            occupant: Some(occupant),
            ending: Ending::Disconnected,
            transit: Arc::clone(self),
        })
    }

    async fn serve(self: Arc<Self>, mut connection: Connection, access: Access) {
        let deadline = Instant::now() + self.config.wait_timeout;
        let handshake = timeout_at(deadline, read_handshake(&mut connection.stream)).await;
        let handshake = match handshake.unwrap_or(Err(Ending::WaitTimeout)) {
            Ok(handshake) => handshake,
            Err(ending) => return connection.close(ending).await,
        };
        let (sender, partner) = oneshot::channel();
        let arrival = lock(&self.pairing).arrive(&handshake, access, sender);
        let ticket = match arrival {
            // If the partner has just given up, this connection closes with it.
            Ok(waiting) => return drop(waiting.send(connection)),
            Err(ticket) => ticket,
        };
        let partner = tokio::select! {
            biased;
            partner = partner => partner.map_err(|_| Ending::Redundant),
            byte = connection.stream.read_u8() => {
                Err(byte.map_or(Ending::Disconnected, |_| Ending::Impatient))
            }
            () = sleep_until(deadline) => Err(Ending::WaitTimeout),
        };
        lock(&self.pairing).leave(&ticket);
        match partner {
            Ok(mut partner) => {
                let ending = pair::serve(&self, &mut connection.stream, &mut partner.stream).await;
                tokio::join!(connection.close(ending), partner.close(ending));
            }
            Err(ending) => connection.close(ending).await,
        }
    }
}

/// Waits for a connection's first byte without consuming it, and returns whether that starts a
/// transit handshake.
pub(super) async fn is_transit(stream: &TcpStream) -> bool {
    let mut first = [0];
    matches!(stream.peek(&mut first).await, Ok(1)) && Handshake::can_start_with(first[0])
}

async fn read_handshake(stream: &mut TcpStream) -> Result<Handshake, Ending> {
    let mut received = Vec::with_capacity(Handshake::BYTES_MAX + 1);
    loop {
        if !matches!(stream.read_buf(&mut received).await, Ok(1..)) {
            return Err(Ending::Disconnected);
        }
        match Handshake::parse(&received) {
            Ok(Some(handshake)) => return Ok(handshake),
            Ok(None) => {}
            Err(HandshakeError::Malformed) => return Err(Ending::BadHandshake),
            Err(HandshakeError::Impatient) => return Err(Ending::Impatient),
        }
    }
}

/// An admitted connection. It counts against the limits until it is dropped.
struct Connection {
    stream: TcpStream,
    occupant: Option<Occupant<AddressKey>>,
    ending: Ending,
    transit: Arc<Transit>,
}

impl Connection {
    async fn close(mut self, ending: Ending) {
        self.ending = ending;
        let last_line: &[u8] = match ending {
            Ending::BadHandshake => b"bad handshake\n",
            Ending::Impatient => b"impatient\n",
            _ => b"",
        };
        let closing = async {
            self.stream.write_all(last_line).await?;
            self.stream.shutdown().await?;
            tokio::io::copy(&mut self.stream, &mut tokio::io::sink()).await
        };
        let _ = timeout(LINGER, closing).await;
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // The address can connect again by the time the metrics report the close.
        drop(self.occupant.take());
        self.transit.metrics.open.dec();
        self.transit.metrics.close(self.ending);
    }
}
