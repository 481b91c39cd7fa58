//! The native endpoint: Push Sessions, Receive Sessions and extension sessions over Noise
//! (`docs/wire/sessions.md`).
//!
//! This module accepts and limits connections, holds the state that sessions share, and shuts them
//! down in stages. It never decodes an envelope, and never stores or logs a peer's address.
//!
//! Invariants:
//! - there are at most `connections_max` connections per port, and at most
//!   `receive_sessions_per_key_max` Receive Sessions per device;
//! - the total size of pushes that await a commit is bounded, including those of closed sessions.

mod access;
mod ending;
mod extension;
mod greeting;
mod push;
mod receive;
mod record_reader;
mod slots;
mod socket;
mod wire;

use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use tokio::io::DuplexStream;
use tokio::net::TcpListener;
use tokio::sync::{Notify, Semaphore};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::access::Access;
use self::ending::Ending;
use self::slots::{Slot, Slots};
use self::socket::Socket;
use crate::backend::{Backend, Inboxes};
use crate::endpoints::listener::Acceptor;
use crate::expiry::RelayClock;
use crate::files::{FileStats, Files, Transfers};
use crate::limits::occupancy::Occupancy;
use crate::limits::{STRANGER_SESSIONS_MAX, SessionLimits};
use crate::metrics::{EndpointMetrics, PortMetrics};

/// The limit on the total size of pushes that await a commit. A session that would exceed it stops
/// reading from its socket until memory is released.
const PUSH_BYTES_IN_PROGRESS_MAX: usize = 32 * 1_024 * 1_024;

/// How long sessions get to notice that they are cancelled.
const CANCEL_GRACE: Duration = Duration::from_secs(2);

/// The state that all sessions of the native endpoint share.
pub(crate) struct NativeEndpoint {
    key: NoiseSecret,
    inboxes: Arc<dyn Inboxes>,
    clock: Arc<RelayClock>,
    limits: SessionLimits,
    access: Arc<Access>,
    files: Arc<Files>,
    transfers: Arc<dyn Transfers>,
    push_memory: Arc<Semaphore>,
    receive_sessions: Occupancy<NoisePublic>,
    /// Limits the number of Receive Sessions of unregistered keys on a private relay.
    strangers: Arc<Slots>,
    metrics: EndpointMetrics,
    no_room: Notify,
    /// The next connection's number, which is used only in the log.
    connection_number: AtomicU64,
    shutdown: Shutdown,
    push: Sessions,
    receive: Sessions,
}

/// All push connections or all receive connections, whether over TCP or over WebSocket.
struct Sessions {
    slots: Arc<Slots>,
    tasks: TaskTracker,
}

/// One cancellation token for each stage of a shutdown, in the order in which they fire.
struct Shutdown {
    /// Stops accepting connections.
    accepting: CancellationToken,
    /// Stops reading pushes. Those that were already read are still committed and answered.
    pushing: CancellationToken,
    /// Aborts all remaining sessions.
    everything: CancellationToken,
}

#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum SessionKind {
    Push,
    Receive,
}

impl NativeEndpoint {
    pub(crate) fn new(
        key: NoiseSecret,
        backend: &Backend,
        clock: Arc<RelayClock>,
        limits: SessionLimits,
    ) -> Arc<Self> {
        let stop = CancellationToken::new;
        let sessions = || Sessions {
            slots: Slots::new(limits.connections_max),
            tasks: TaskTracker::new(),
        };
        Arc::new(Self {
            key,
            inboxes: Arc::clone(&backend.inboxes),
            access: Access::new(Arc::clone(&backend.registrations), Arc::clone(&clock)),
            clock,
            limits,
            files: Arc::clone(&backend.files),
            transfers: Arc::clone(&backend.transfers),
            push_memory: Arc::new(Semaphore::new(PUSH_BYTES_IN_PROGRESS_MAX)),
            receive_sessions: Occupancy::new(limits.receive_sessions_per_key_max),
            strangers: Slots::new(STRANGER_SESSIONS_MAX),
            metrics: EndpointMetrics::default(),
            no_room: Notify::new(),
            connection_number: AtomicU64::new(0),
            shutdown: Shutdown {
                accepting: stop(),
                pushing: stop(),
                everything: stop(),
            },
            push: sessions(),
            receive: sessions(),
        })
    }

    /// Serves a port until the relay stops.
    pub(crate) fn serve(self: &Arc<Self>, kind: SessionKind, listener: TcpListener) {
        let endpoint = Arc::clone(self);
        self.sessions(kind).tasks.spawn(async move {
            let mut acceptor = Acceptor::new(listener);
            let accepting = &endpoint.shutdown.accepting;
            while let Some(stream) = accepting.run_until_cancelled(acceptor.accept()).await {
                // Disable Nagle's algorithm, which would delay small replies such as `Ack`.
                drop(stream.set_nodelay(true));
                endpoint.start(kind, Socket::Tcp(stream));
            }
        });
    }

    /// Serves a session that arrived as a WebSocket on the web port, and returns when it ends.
    pub(crate) async fn serve_pipe(self: Arc<Self>, kind: SessionKind, pipe: DuplexStream) {
        if !self.shutdown.accepting.is_cancelled()
            && let Some(session) = self.start(kind, Socket::Pipe(Mutex::new(pipe)))
        {
            let _ = session.await;
        }
    }

    fn start(self: &Arc<Self>, kind: SessionKind, socket: Socket) -> Option<JoinHandle<()>> {
        let sessions = self.sessions(kind);
        let Some(slot) = sessions.slots.take() else {
            // The port is at its limit and no connection can be evicted, so close without a reply.
            self.port_metrics(kind).turn_away();
            return None;
        };
        let endpoint = Arc::clone(self);
        Some(sessions.tasks.spawn(async move {
            let connection = Connection::enter(&endpoint, kind);
            let ending = connection.run(&socket, &slot).await;
            endpoint.port_metrics(kind).close((&ending).into());
            tracing::debug!(conn = connection.number, %ending, "connection closed");
        }))
    }

    const fn sessions(&self, kind: SessionKind) -> &Sessions {
        match kind {
            SessionKind::Push => &self.push,
            SessionKind::Receive => &self.receive,
        }
    }

    const fn port_metrics(&self, kind: SessionKind) -> &PortMetrics {
        match kind {
            SessionKind::Push => &self.metrics.push_port,
            SessionKind::Receive => &self.metrics.receive_port,
        }
    }

    /// Stops accepting connections and pushes, waits up to `drain` for the pushes already read to
    /// be committed and answered, then cancels all sessions and closes the files. The caller
    /// closes the store.
    pub(crate) async fn stop(&self, drain: Duration) {
        self.shutdown.accepting.cancel();
        self.shutdown.pushing.cancel();
        self.push.tasks.close();
        self.receive.tasks.close();
        // A queued push that misses this deadline is still stored, but its sender will repeat it.
        let _ = tokio::time::timeout(drain, self.push.tasks.wait()).await;
        self.cancel();
        let rest = async {
            self.push.tasks.wait().await;
            self.receive.tasks.wait().await;
        };
        let _ = tokio::time::timeout(CANCEL_GRACE, rest).await;
        self.transfers.close().await;
    }

    /// Aborts the listeners and all sessions without waiting for pushes in progress.
    pub(crate) fn cancel(&self) {
        self.shutdown.accepting.cancel();
        self.shutdown.pushing.cancel();
        self.shutdown.everything.cancel();
    }

    pub(crate) fn connections(&self) -> u64 {
        self.metrics.connections()
    }

    pub(crate) fn metrics(&self) -> &EndpointMetrics {
        &self.metrics
    }

    /// Returns the notifier that fires when a push is refused because of a full inbox or relay.
    pub(crate) fn no_room(&self) -> &Notify {
        &self.no_room
    }

    pub(crate) fn access(&self) -> &Arc<Access> {
        &self.access
    }

    pub(crate) fn file_stats(&self) -> FileStats {
        self.files.stats(self.transfers.usage())
    }

    pub(crate) fn file_storage_fault(&self) -> Option<String> {
        self.transfers.fault()
    }

    /// The quota of file transfers in the present access mode; 0 if uploads are refused.
    pub(crate) fn file_quota(&self) -> u64 {
        let is_private = self.access.registry().is_private;
        self.files.config.quota(is_private)
    }

    pub(crate) fn transfers(&self) -> &dyn Transfers {
        &*self.transfers
    }

    /// Returns the number of open Receive Sessions that have completed their handshake.
    pub(crate) fn receive_sessions(&self) -> u64 {
        self.receive_sessions.total()
    }
}

/// An accepted connection, which the metrics count as open until it is dropped.
struct Connection<'a> {
    endpoint: &'a NativeEndpoint,
    kind: SessionKind,
    number: u64,
}

impl<'a> Connection<'a> {
    fn enter(endpoint: &'a NativeEndpoint, kind: SessionKind) -> Self {
        endpoint.port_metrics(kind).enter();
        let number = endpoint.connection_number.fetch_add(1, Ordering::Relaxed);
        Self {
            endpoint,
            kind,
            number,
        }
    }

    /// Runs the session until it ends or the relay stops.
    async fn run(&self, stream: &Socket, slot: &Slot) -> Ending {
        // Each future is boxed separately. Otherwise every Receive Session, which may idle for
        // days, would take as much memory as the larger but short-lived Push Session.
        let session: Pin<Box<dyn Future<Output = Ending> + Send + '_>> = match self.kind {
            SessionKind::Push => Box::pin(push::serve(self.endpoint, stream, slot)),
            SessionKind::Receive => Box::pin(receive::serve(self.endpoint, stream, slot)),
        };
        tokio::select! {
            ending = session => ending,
            () = slot.evicted() => Ending::Evicted,
            () = self.endpoint.shutdown.everything.cancelled() => Ending::Stopping,
        }
    }
}

impl Drop for Connection<'_> {
    fn drop(&mut self) {
        self.endpoint.port_metrics(self.kind).leave();
    }
}

/// Runs a handshake, and aborts it if it times out or the relay begins to shut down.
async fn before_deadline<T>(
    endpoint: &NativeEndpoint,
    handshake: impl Future<Output = Result<T, Ending>>,
) -> Result<T, Ending> {
    tokio::select! {
        done = tokio::time::timeout(endpoint.limits.handshake, handshake) => {
            done.unwrap_or(Err(Ending::HandshakeDeadline))
        }
        () = endpoint.shutdown.pushing.cancelled() => Err(Ending::Stopping),
    }
}
