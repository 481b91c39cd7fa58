//! The health endpoint, which reports the relay's status, Transport Version and metrics.
//!
//! It serves `/livez`, `/readyz`, `/healthz` and `/metrics` (`docs/relay/monitoring.md`). `/readyz`
//! and `/healthz` check the store first. No response describes an individual device, inbox or
//! connection. [`HealthLimits`] bounds the number and the lifetime of connections, so that clients
//! can't exhaust the relay's file descriptors.

mod metrics_page;

use std::future::Future;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
pub(crate) use metrics_page::Source;
use sealpost_protocol::version::Unsupported;
use serde::Serialize;
use tokio::net::TcpListener;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::backend::capacity_of;
use crate::config::AccessMode;
use crate::endpoints::listener::Acceptor;
use crate::endpoints::web::{Deadline, TimedStream, WebStream};
use crate::limits::HealthLimits;
use crate::metrics;

/// How long an answer waits for the access mode and the statistics. The store may be stuck.
const REFRESH_TIMEOUT: Duration = Duration::from_secs(1);

/// What the endpoint answers from.
#[derive(Clone)]
pub(crate) struct Health {
    pub(crate) metrics: Arc<Source>,
    pub(crate) dev_mode: bool,
}

impl Health {
    /// Brings the statistics up to date, and returns the access mode.
    async fn refresh(&self) -> AccessMode {
        let access = self.metrics.endpoint.access();
        let both = async { tokio::join!(access.refresh(), self.metrics.store.refresh_stats()) };
        let _ = tokio::time::timeout(REFRESH_TIMEOUT, both).await;
        access.mode()
    }

    async fn status(&self) -> (StatusCode, &'static str) {
        match self.metrics.store.check().await {
            Ok(()) => (StatusCode::OK, "ok"),
            Err(_) => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
        }
    }
}

#[derive(Serialize)]
struct Report {
    status: &'static str,
    transport_version: Versions,
    access: &'static str,
    /// Doesn't change the status: a full relay still delivers, and only that makes room.
    full: bool,
    full_inboxes: u64,
    /// Doesn't change the status either: messages still flow, and all relays share the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    file_storage_error: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    database_error: Option<String>,
    dev_mode: bool,
}

#[derive(Serialize)]
struct Versions {
    min: u16,
    max: u16,
}

/// Serves the endpoint until `stop` is done.
pub(crate) async fn serve(
    listener: TcpListener,
    health: Health,
    limits: HealthLimits,
    stop: impl Future<Output = ()> + Send + 'static,
) {
    let router = Router::new()
        .route("/livez", get(async || "ok"))
        .route("/readyz", get(readiness))
        .route("/healthz", get(report))
        .route("/metrics", get(metrics_page))
        .with_state(health);
    let listener = HealthListener {
        acceptor: Acceptor::new(listener),
        places: Arc::new(Semaphore::new(limits.connections_max)),
        limits,
    };
    let server = axum::serve(listener, router).with_graceful_shutdown(stop);
    if let Err(error) = server.await {
        let kind = error.kind();
        tracing::warn!(%kind, "the health endpoint has stopped");
    }
}

async fn readiness(State(health): State<Health>) -> (StatusCode, &'static str) {
    health.status().await
}

async fn report(State(health): State<Health>) -> (StatusCode, Json<Report>) {
    let ((code, status), access) = (health.status().await, health.refresh().await);
    let database_error = health.metrics.store.database_error();
    let capacity = capacity_of(&health.metrics.store).await.unwrap_or_default();
    let Unsupported { min, max } = Unsupported::HERE;
    let transport_version = Versions { min, max };
    (
        code,
        Json(Report {
            status,
            transport_version,
            access: access.as_str(),
            full: capacity.is_full,
            full_inboxes: capacity.full_inboxes,
            file_storage_error: health.metrics.endpoint.file_storage_fault(),
            database_error: database_error.map(|error| error.to_string()),
            dev_mode: health.dev_mode,
        }),
    )
}

async fn metrics_page(State(health): State<Health>) -> Response {
    health.refresh().await;
    // It asks the file system, which may keep it waiting.
    let page = tokio::task::spawn_blocking(move || health.metrics.page()).await;
    match page {
        Ok(Ok(page)) => ([(CONTENT_TYPE, metrics::CONTENT_TYPE)], page).into_response(),
        Ok(Err(_)) | Err(_) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
    }
}

/// Accepts as the other ports do, and knows no peer. Over the cap, connections wait for their
/// turn, which comes within a deadline.
struct HealthListener {
    acceptor: Acceptor,
    places: Arc<Semaphore>,
    limits: HealthLimits,
}

impl axum::serve::Listener for HealthListener {
    type Io = TimedStream<Option<OwnedSemaphorePermit>>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, SocketAddr) {
        // `None` only if the semaphore is closed, which nothing does.
        let place = Arc::clone(&self.places).acquire_owned().await.ok();
        let stream = WebStream::Left(self.acceptor.accept().await);
        // Nothing moves this deadline, so it covers every request of the connection.
        let deadline = Deadline::new(self.limits.deadline);
        (TimedStream::new(stream, deadline, place), NO_ADDRESS)
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(NO_ADDRESS)
    }
}

/// Stands where the framework wants an address.
const NO_ADDRESS: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoiseSecret;
    use sealpost_testkit::wait::within;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpStream;

    use super::*;
    use crate::backend::local;
    use crate::config::{Config, Options, everywhere};
    use crate::endpoints::listener::{listen, local_port};
    use crate::endpoints::mailboxes::Mailboxes;
    use crate::endpoints::native::NativeEndpoint;
    use crate::os::clock::SystemClock;
    use crate::start_error::Port;

    async fn start(limits: HealthLimits) -> (u16, tempfile::TempDir) {
        let listener = listen(Port::Health, everywhere(0)).unwrap();
        let port = local_port(Port::Health, &listener).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let config = Config {
            store_path: folder.path().join("inbox.db"),
            ..Config::default()
        };
        let (options, clock) = (Options::default(), Arc::new(SystemClock));
        let backend = local::open(&config, &options, clock).await.unwrap();
        let clock = || Arc::clone(&backend.clock);
        let key = NoiseSecret::from_bytes([1; 32]);
        let metrics = Source {
            transit: Arc::default(),
            endpoint: NativeEndpoint::new(key, &backend, clock(), config.sessions),
            store: backend.inboxes,
            mailboxes: Mailboxes::new(backend.links, clock(), config.mailboxes),
            wormholes: backend.wormholes,
            web: Arc::default(),
            commits: Arc::default(),
            store_path: None,
            started_at_ms: 0,
        };
        let health = Health {
            metrics: Arc::new(metrics),
            dev_mode: false,
        };
        let stop = std::future::pending();
        tokio::spawn(serve(listener, health, limits, stop));
        (port, folder)
    }

    async fn connect(port: u16) -> TcpStream {
        TcpStream::connect(("127.0.0.1", port)).await.unwrap()
    }

    async fn ask(stream: &mut TcpStream) -> String {
        let request = b"GET /healthz HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n";
        let mut answer = String::new();
        // A connection whose time is over may end in any way.
        if stream.write_all(request).await.is_ok() {
            let _ = stream.read_to_string(&mut answer).await;
        }
        answer
    }

    #[tokio::test]
    async fn whoever_says_nothing_or_only_half_of_it_loses_the_place_in_time() {
        let (port, _folder) = start(HealthLimits {
            connections_max: 3,
            deadline: Duration::from_millis(50),
        })
        .await;
        let mut crowd = Vec::new();
        for said in [
            "",
            "GET /heal",
            "GET /healthz HTTP/1.1\r\nHost: relay\r\n\r\n",
        ] {
            let mut stream = connect(port).await;
            stream.write_all(said.as_bytes()).await.unwrap();
            crowd.push(stream);
        }
        // Nobody leaves of themselves. On a busy machine one who comes late may be too slow
        // for the deadline, too, and asks again.
        let served = async {
            while !ask(&mut connect(port).await)
                .await
                .starts_with("HTTP/1.1 200 ")
            {}
        };
        within("a connection slot is free", served).await;
        for mut stream in crowd {
            // However it ends, it ends.
            let _ = stream.read_to_end(&mut Vec::new()).await;
        }
    }

    #[tokio::test]
    async fn connections_over_the_cap_wait_for_their_turn() {
        let (port, _folder) = start(HealthLimits {
            connections_max: 1,
            deadline: Duration::from_secs(3_600),
        })
        .await;
        let first = connect(port).await;
        let mut second = connect(port).await;
        let mut asking = Box::pin(ask(&mut second));
        let early = tokio::time::timeout(Duration::from_millis(50), &mut asking).await;
        assert!(early.is_err(), "the only place is taken");
        drop(first);
        assert!(asking.await.starts_with("HTTP/1.1 200 "));
    }
}
