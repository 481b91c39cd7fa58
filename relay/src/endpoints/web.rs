//! The web endpoint: one port for phones and browsers, HTTP or HTTPS.
//!
//! This module enforces connection timeouts, checks each request's host, origin and rate, and
//! routes it: `/v1/transfers/…` goes to [`files`], `/v1/sessions/…` to the native endpoint, the
//! rest of `/v1/…` to the link endpoint, `/p` to the page for phones, and exactly `/` and `/v1` to
//! the wormhole endpoint. An app's code port also takes transit connections. Addresses, paths and
//! headers are never logged or stored.
//!
//! Invariants:
//! - a client that sends nothing, only trickles or doesn't read times out, and blocks no other;
//! - client addresses are kept only in memory, in [`addresses`].

mod addresses;
mod body;
mod files;
mod forwarded_for;
mod forwarding;
mod front_end;
mod host;
mod pipe;
mod stream;
mod tls;

use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use axum::body::Body;
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, CONNECTION, VARY,
};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, Response, StatusCode};
pub use files::{ChunkAnswer, ChunkRequest, PhoneFiles};
pub use forwarding::answer_forwarded;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use sealpost_protocol::limit::{PUSH_SESSION_PATH, RECEIVE_SESSION_PATH};
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::transfer::TransferId;
pub use tls::check_certificate;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tokio_util::task::task_tracker::TaskTrackerToken;

pub(super) use self::addresses::Addresses;
pub(super) use self::body::RequestBody;
use self::files::ChunkRoute;
pub(super) use self::forwarded_for::REAL_IP;
use self::forwarding::Computers;
use self::front_end::FrontEnd;
use self::host::{From, Names};
pub(crate) use self::stream::{Deadline, TimedStream, WebStream};
use self::tls::Tls;
use super::link::{self, EXPOSED, Problem};
use super::native::{NativeEndpoint, SessionKind};
use super::page;
use super::transit::{Transit, is_transit};
use super::wormhole::{self, Wormholes};
use crate::config::{Claims, TransitConfig, WebConfig};
use crate::endpoints::listener::{Acceptor, listen, local_port};
use crate::endpoints::mailboxes::Mailboxes;
use crate::expiry::RelayClock;
use crate::limits::occupancy::{Occupancy, Occupant};
use crate::limits::{AddressKey, WebLimits};
use crate::metrics::WebMetrics;
use crate::start_error::{Port, StartError};

/// Bytes of a request's header block.
const HEADER_BYTES_MAX: usize = 16 * 1_024;

/// Headers of a request.
const HEADERS_MAX: usize = 64;

/// How long requests in progress and watches get to end when the endpoint closes.
const CLOSE_GRACE: std::time::Duration = std::time::Duration::from_secs(2);

/// How often the rates of silent addresses are forgotten.
const SWEEP_INTERVAL: std::time::Duration = std::time::Duration::from_secs(60);

/// What all connections of one open web port share.
pub(crate) struct WebEndpoint {
    mailboxes: Mailboxes,
    wormholes: Wormholes,
    clock: Arc<RelayClock>,
    config: WebConfig,
    serves_links: bool,
    files: Option<Arc<dyn PhoneFiles>>,
    computers: Computers,
    uploads: Occupancy<(MailboxId, TransferId)>,
    /// Set if native sessions are served here too.
    native: Option<Arc<NativeEndpoint>>,
    /// Set on a code port without TLS, which also carries this computer's files.
    transit: Option<Arc<Transit>>,
    port: u16,
    names: Names,
    front_end: FrontEnd,
    addresses: Addresses,
    tls: Option<Tls>,
    metrics: Arc<WebMetrics>,
    stopping: CancellationToken,
    tasks: TaskTracker,
}

/// A request, as everybody who answers it needs it.
pub(super) struct Asked {
    /// Who asks.
    pub(super) address: IpAddr,
    /// The other end of the connection, which may be a proxy.
    pub(super) peer: SocketAddr,
    /// Whether it came through the [`front_end`], whose clients all have one address.
    pub(super) is_fronted: bool,
    /// When.
    pub(super) at_ms: u64,
    /// Until when its connection lives.
    pub(super) deadline: Deadline,
}

/// A web port that is open and not served yet.
pub(crate) struct WebPort {
    listener: TcpListener,
    number: u16,
    tls: Option<Tls>,
    config: WebConfig,
    serves_links: bool,
    files: Option<Arc<dyn PhoneFiles>>,
}

impl WebPort {
    /// Everything about a web port that can fail.
    pub(crate) fn open(config: WebConfig) -> Result<Self, StartError> {
        config.check()?;
        let tls = config.tls.clone().map(Tls::open).transpose()?;
        let listener = listen(Port::Web, config.listen)?;
        let number = local_port(Port::Web, &listener)?;
        Ok(Self {
            listener,
            number,
            tls,
            config,
            serves_links: true,
            files: None,
        })
    }

    /// Makes the port pass the chunk requests of phones to `files`.
    pub(crate) fn with_files(self, files: Option<Arc<dyn PhoneFiles>>) -> Self {
        Self { files, ..self }
    }

    /// Opens a port that serves wormholes, but neither links nor the phone page.
    pub(crate) fn open_for_wormholes(config: WebConfig) -> Result<Self, StartError> {
        let port = Self::open(WebConfig {
            page: false,
            ..config
        })?;
        Ok(Self {
            serves_links: false,
            ..port
        })
    }
}

/// A web port that is served.
pub(crate) struct OpenEndpoint {
    endpoint: Arc<WebEndpoint>,
}

impl OpenEndpoint {
    /// Serves a port until it is closed.
    pub(crate) fn serve(
        port: WebPort,
        (mailboxes, wormholes): (Mailboxes, Wormholes),
        native: Option<Arc<NativeEndpoint>>,
        clock: Arc<RelayClock>,
        metrics: Arc<WebMetrics>,
    ) -> Self {
        let rates = port.config.wormhole.as_ref().map(|wormhole| wormhole.rates);
        let carries_files = !port.serves_links && port.tls.is_none();
        let endpoint = Arc::new(WebEndpoint {
            mailboxes,
            wormholes,
            clock,
            names: Names::new(&port.config),
            front_end: FrontEnd::new(),
            addresses: Addresses::new(port.config.limits, rates.unwrap_or_default()),
            config: port.config,
            serves_links: port.serves_links,
            files: port.files,
            computers: Computers::default(),
            uploads: Occupancy::unlimited(),
            native: native.filter(|_| port.serves_links),
            transit: carries_files.then(|| Transit::new(TransitConfig::of_code_port())),
            port: port.number,
            tls: port.tls,
            metrics,
            stopping: CancellationToken::new(),
            tasks: TaskTracker::new(),
        });
        let accepting = Arc::clone(&endpoint).accept(port.listener);
        endpoint.spawn(accepting);
        endpoint.spawn(Arc::clone(&endpoint).tend());
        if let Some(wormhole) = &endpoint.config.wormhole {
            let interval = wormhole.times.prune_interval;
            endpoint.spawn(endpoint.wormholes.clone().prune(wormhole.rules, interval));
        }
        Self { endpoint }
    }

    /// The port's number.
    pub(crate) fn port(&self) -> u16 {
        self.endpoint.port
    }

    pub(crate) fn front_end(&self) -> &FrontEnd {
        &self.endpoint.front_end
    }

    pub(crate) fn is_tls(&self) -> bool {
        self.endpoint.tls.is_some()
    }

    /// Closes the port, lets requests in progress end, and tells watches that they end.
    pub(crate) async fn close(self) {
        self.endpoint.stopping.cancel();
        self.endpoint.tasks.close();
        let _ = timeout(CLOSE_GRACE, self.endpoint.tasks.wait()).await;
    }

    /// Ends everything at once.
    pub(crate) fn cancel(&self) {
        self.endpoint.stopping.cancel();
    }
}

impl WebEndpoint {
    pub(super) fn mailboxes(&self) -> &Mailboxes {
        &self.mailboxes
    }

    pub(super) fn addresses(&self) -> &Addresses {
        &self.addresses
    }

    pub(super) fn claims(&self) -> Claims {
        self.config.claims
    }

    pub(super) fn limits(&self) -> &WebLimits {
        &self.config.limits
    }

    pub(super) fn stopping(&self) -> CancellationToken {
        self.stopping.clone()
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }

    /// This port's number, if it also takes transit connections.
    pub(super) fn transit_port(&self) -> Option<u16> {
        self.transit.as_ref().map(|_| self.port)
    }

    /// A watch outlives its request; closing the endpoint waits for it.
    pub(super) fn count_watch(&self) -> TaskTrackerToken {
        self.tasks.token()
    }

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let stopping = self.stopping.clone();
        self.tasks.spawn(async move {
            let _ = stopping.run_until_cancelled(work).await;
        });
    }

    async fn accept(self: Arc<Self>, listener: TcpListener) {
        let mut acceptor = Acceptor::new(listener);
        let places = Arc::new(Semaphore::new(self.config.limits.connections_max));
        loop {
            let (stream, address) = acceptor.accept_with_address().await;
            // Over a cap: the connection is closed and nothing is said.
            let place = Arc::clone(&places).try_acquire_owned().ok();
            let place = place.and_then(|place| Some((place, self.place_of_peer(address)?)));
            let Some(place) = place else {
                self.metrics.turn_away();
                continue;
            };
            let endpoint = Arc::clone(&self);
            self.tasks.spawn(endpoint.dispatch(stream, address, place));
        }
    }

    /// Serves a connection as HTTP, or passes it to the transit relay.
    async fn dispatch(
        self: Arc<Self>,
        stream: TcpStream,
        address: IpAddr,
        place: (OwnedSemaphorePermit, PeerPlace),
    ) {
        if let Some(transit) = self.transit.clone() {
            let first_byte = timeout(self.config.limits.header_read, is_transit(&stream));
            match self.stopping.run_until_cancelled(first_byte).await {
                Some(Ok(true)) => return self.spawn(transit.serve_on_code_port(stream)),
                Some(Ok(false)) => {}
                Some(Err(_)) | None => return,
            }
        }
        self.connection(stream, address, place).await;
    }

    /// What is due now and then.
    async fn tend(self: Arc<Self>) {
        let mut since_reload = std::time::Duration::ZERO;
        loop {
            tokio::time::sleep(SWEEP_INTERVAL).await;
            self.addresses.sweep(self.now_ms());
            since_reload = since_reload.saturating_add(SWEEP_INTERVAL);
            if self.tls.is_some() && since_reload >= tls::RELOAD_INTERVAL {
                since_reload = std::time::Duration::ZERO;
                let endpoint = Arc::clone(&self);
                let renewing = move || endpoint.tls.as_ref().map(Tls::renew);
                let _ = tokio::task::spawn_blocking(renewing).await;
            }
        }
    }

    async fn connection(
        self: Arc<Self>,
        stream: TcpStream,
        address: IpAddr,
        place: (OwnedSemaphorePermit, PeerPlace),
    ) {
        let open = self.metrics.enter();
        let limits = self.config.limits;
        let (Ok(local), Ok(peer)) = (stream.local_addr(), stream.peer_addr()) else {
            return;
        };
        if stream.set_nodelay(true).is_err() {
            return;
        }
        let stream = match &self.tls {
            None => WebStream::Left(stream),
            Some(tls) => {
                let accepting = tls.acceptor().accept(stream);
                match timeout(limits.header_read, accepting).await {
                    Ok(Ok(stream)) => WebStream::Right(Box::new(stream)),
                    Ok(Err(_)) | Err(_) => return,
                }
            }
        };
        let deadline = Deadline::new(limits.header_read);
        let stream = TimedStream::new(stream, deadline.clone(), (place, open));
        let endpoint = Arc::clone(&self);
        let service = service_fn(move |request: hyper::Request<Incoming>| {
            let (endpoint, deadline) = (Arc::clone(&endpoint), deadline.clone());
            async move {
                deadline.begin_body(limits.body_read);
                let at_ms = endpoint.now_ms();
                let (parts, body) = request.into_parts();
                let body = RequestBody::new(body);
                let asked = Asked {
                    address: endpoint.client_of(&parts.headers, address),
                    peer,
                    is_fronted: endpoint.front_end.is_named_in(&parts.headers),
                    at_ms,
                    deadline,
                };
                let answer = endpoint.answer(&asked, local.ip(), parts, body).await;
                asked.deadline.answered(limits.idle);
                Ok::<_, Infallible>(answer)
            }
        });
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            // The stream sees to it, and doesn't count the time between two requests.
            .header_read_timeout(None)
            .max_buf_size(HEADER_BYTES_MAX)
            .max_headers(HEADERS_MAX)
            .serve_connection(TokioIo::new(stream), service)
            .with_upgrades();
        let mut connection = std::pin::pin!(connection);
        tokio::select! {
            // However it ends, there is nobody to tell.
            _ = connection.as_mut() => {}
            () = self.stopping.cancelled() => {
                connection.as_mut().graceful_shutdown();
                let _ = timeout(CLOSE_GRACE, connection).await;
            }
        }
    }

    /// A connection's place among those of its address. Behind a proxy all connections are the
    /// proxy's, and [`Self::place_of_client`] counts.
    fn place_of_peer(&self, address: IpAddr) -> Option<PeerPlace> {
        if self.config.behind_proxy {
            return Some(None);
        }
        self.addresses.connect(address).map(Some)
    }

    /// The place of a connection that stays, behind a proxy; none if its client has as many as
    /// an address may have.
    pub(super) fn place_of_client(&self, asked: &Asked) -> Option<PeerPlace> {
        if !self.config.behind_proxy {
            return Some(None);
        }
        self.addresses.connect(asked.address).map(Some)
    }

    /// The address that rates are kept for: behind a proxy, the last one that it tells.
    fn client_of(&self, headers: &HeaderMap, address: IpAddr) -> IpAddr {
        let forwarded = || forwarded_for::client(headers);
        let forwarded = self.config.behind_proxy.then(forwarded).flatten();
        forwarded.unwrap_or(address)
    }

    async fn answer(
        &self,
        asked: &Asked,
        local: IpAddr,
        parts: Parts,
        body: RequestBody,
    ) -> Response<Body> {
        if let Some(report) = self.front_end.answer_check(&parts) {
            self.metrics.answer(report.status());
            return report;
        }
        let path = parts.uri.path();
        let wormhole = self.config.wormhole.as_ref();
        let wormhole = wormhole.filter(|_| wormhole::is_path(path) && !asked.is_fronted);
        let may_move = host::is_mdns_name(&parts.headers);
        let from = match self.names.check(&parts.headers, local, asked.is_fronted) {
            // The wormhole endpoint has its own rule for origins.
            Err(Problem::OriginDenied) if wormhole.is_some_and(|one| one.any_origin) => {
                Ok(From::Here)
            }
            // A share sheet's origin is `null`, and the answer is only a redirect.
            Err(Problem::OriginDenied) if page::is_share(&parts) => Ok(From::Here),
            from => from,
        };
        let redirect = page::redirect(&parts).filter(|_| self.config.page);
        let answered = match (&from, redirect, wormhole) {
            (Err(problem), _, _) => Err(*problem),
            (Ok(_), Some(redirect), _) => Ok(redirect),
            (Ok(_), None, Some(config)) => {
                let place = (&self.wormholes, config);
                Ok(wormhole::answer(self, place, asked, parts).await)
            }
            (Ok(from), None, None) => self.answer_known(asked, from, parts, body).await,
        };
        let mut answer = answered.unwrap_or_else(|problem| {
            if problem.is_failure() && !asked.is_fronted {
                self.addresses.fail(asked.address, asked.at_ms);
            }
            problem.answer()
        });
        link::convert_expiry(answer.headers_mut(), |at| {
            self.mailboxes.expiry_on_wall_s(at)
        });
        self.metrics.answer(answer.status());
        // After a move, a browser would hang for minutes on its idle connections to the old address.
        if may_move && answer.status() != StatusCode::SWITCHING_PROTOCOLS {
            let close = HeaderValue::from_static("close");
            answer.headers_mut().insert(CONNECTION, close);
        }
        if let Ok(From::Elsewhere(origin)) = from {
            allow_elsewhere(answer.headers_mut(), origin);
        }
        answer
    }

    /// Answers a request that calls the relay by its name and comes from where it may.
    async fn answer_known(
        &self,
        asked: &Asked,
        from: &From,
        parts: Parts,
        body: RequestBody,
    ) -> Result<Response<Body>, Problem> {
        let path = parts.uri.path();
        let is_chunk = self.files.is_some() && path.starts_with(files::BASE);
        self.check_rate(asked, is_chunk)?;
        if is_chunk {
            return self.answer_chunk(asked, parts, body).await;
        }
        if let Some((native, kind)) = self.native.clone().zip(session_kind(path)) {
            let serve = move |pipe| native.serve_pipe(kind, pipe);
            return pipe::upgrade(self, asked, parts, serve).await;
        }
        if self.config.page && path.starts_with(files::BASE) {
            return self.answer_forwarded(asked, parts, body).await;
        }
        if self.serves_links && path.starts_with(link::BASE) {
            let is_elsewhere = matches!(from, From::Elsewhere(_));
            if is_elsewhere && parts.method == Method::OPTIONS {
                return Ok(preflight());
            }
            return link::answer(self, asked, parts, body).await;
        }
        if self.config.page {
            return page::answer(&parts);
        }
        Err(Problem::NotFound)
    }

    fn check_rate(&self, asked: &Asked, is_chunk: bool) -> Result<(), Problem> {
        let checked = match (asked.is_fronted, is_chunk) {
            (true, _) => Ok(()),
            // A phone's chunks would use up the rate that its link needs. Guesses still count
            // as failures.
            (false, true) => self.addresses.check_pause(asked.address, asked.at_ms),
            (false, false) => self.addresses.take_request(asked.address, asked.at_ms),
        };
        checked.map_err(Problem::RateLimited)
    }

    /// Passes a phone's chunk request to the embedding program, or else to the phone's computer.
    async fn answer_chunk(
        &self,
        asked: &Asked,
        parts: Parts,
        body: RequestBody,
    ) -> Result<Response<Body>, Problem> {
        let route = ChunkRoute::parse(&parts)?;
        files::authorize(&self.mailboxes, &route.mailbox, &parts).await?;
        let key = (route.mailbox, route.transfer);
        // A browser can't see whether the bytes of its upload still arrive, so it asks.
        if parts.method == Method::HEAD {
            return Ok(link::empty(match self.uploads.contains(&key) {
                true => StatusCode::NO_CONTENT,
                false => StatusCode::GONE,
            }));
        }
        let _running = (parts.method == Method::PUT).then(|| self.uploads.enter(key));
        if let Some(files) = &self.files {
            asked.deadline.begin_chunk(self.config.limits.body_read);
            return route.answer(files.as_ref(), body).await;
        }
        // The computer's line may be the slow one, so allow it the time of an answer.
        asked.deadline.begin_chunk(self.config.limits.idle);
        self.computers.forward(route.mailbox, &parts, body).await
    }

    /// Attaches a computer, or forwards its phone's chunk request to it.
    async fn answer_forwarded(
        &self,
        asked: &Asked,
        parts: Parts,
        body: RequestBody,
    ) -> Result<Response<Body>, Problem> {
        let rest = parts.uri.path().strip_prefix(files::BASE);
        let Some(mailbox) = rest.and_then(MailboxId::parse) else {
            return self.answer_chunk(asked, parts, body).await;
        };
        files::authorize(&self.mailboxes, &mailbox, &parts).await?;
        let (computers, ended) = (self.computers.clone(), self.stopping.child_token());
        let serve = move |pipe| computers.attach(mailbox, pipe, ended);
        pipe::upgrade(self, asked, parts, serve).await
    }
}

fn session_kind(path: &str) -> Option<SessionKind> {
    match path {
        RECEIVE_SESSION_PATH => Some(SessionKind::Receive),
        PUSH_SESSION_PATH => Some(SessionKind::Push),
        _ => None,
    }
}

/// A place among the connections of an address, where they are counted.
pub(super) type PeerPlace = Option<Occupant<AddressKey>>;

/// Whether a WebSocket has failed because a message was larger than it may be.
pub(super) fn is_too_large(error: &axum::Error) -> bool {
    use tokio_tungstenite::tungstenite::Error as SocketError;
    let inner = std::error::Error::source(error);
    let socket_error = inner.and_then(|inner| inner.downcast_ref::<SocketError>());
    matches!(socket_error, Some(SocketError::Capacity(_)))
}

/// Lets a page of another site read an answer.
fn allow_elsewhere(headers: &mut HeaderMap, origin: HeaderValue) {
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(
        ACCESS_CONTROL_EXPOSE_HEADERS,
        HeaderValue::from_static(EXPOSED),
    );
    headers.insert(VARY, HeaderValue::from_static("Origin"));
}

/// What a browser asks before it lets a page of another site send a request.
fn preflight() -> Response<Body> {
    let mut answer = link::empty(StatusCode::NO_CONTENT);
    for (name, value) in [
        (ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, PUT, DELETE"),
        (ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, Content-Type"),
        (ACCESS_CONTROL_MAX_AGE, "600"),
    ] {
        answer
            .headers_mut()
            .insert(name, HeaderValue::from_static(value));
    }
    answer
}
