//! [`Relay`], the handle that starts, queries and stops a relay.
//!
//! Startup opens the ports before the store, so that a port in use is reported before anything on
//! disk is touched. Shutdown stops accepting connections, lets pushes in progress commit, cancels
//! the remaining sessions and closes the store.

pub(crate) mod announcer;
mod capacity_log;
mod startup;
mod upkeep;

use std::fmt;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::address::{AddressError, RelayAddress};
use sealpost_protocol::announcement::{self, AnnouncedPorts, Announcement};
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::transfer::TransferId;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use self::announcer::{AnnounceError, Announcer};
use self::startup::Setup;
use crate::backend::{Inboxes, local};
use crate::cluster::{Cluster, ClusterError};
use crate::config::{AccessMode, Authority, Config, Options, WebConfig, everywhere};
use crate::endpoints::mailboxes::Mailboxes;
use crate::endpoints::native::NativeEndpoint;
use crate::endpoints::web::{OpenEndpoint, PhoneFiles, WebPort};
use crate::endpoints::wormhole::Wormholes;
use crate::expiry::{RelayClock, TimelineStore};
use crate::files::FileStats;
use crate::limits::InboxUsage;
use crate::metrics::WebMetrics;
use crate::os::clock::Clock;
use crate::os::lock;
use crate::start_error::StartError;
use crate::store::Capacity;

/// A running relay. Dropping it aborts all sessions; [`Relay::stop`] shuts it down gracefully.
pub struct Relay {
    public_key: NoisePublic,
    ports: Ports,
    drain: Duration,
    endpoint: Arc<NativeEndpoint>,
    store: Arc<dyn Inboxes>,
    mailboxes: Mailboxes,
    wormholes: Wormholes,
    web: Mutex<Option<OpenEndpoint>>,
    web_sessions: bool,
    wormhole_port: OnceLock<OpenEndpoint>,
    announcer: Mutex<Option<Announcer>>,
    listen_receive: SocketAddr,
    web_metrics: Arc<WebMetrics>,
    clock: Arc<RelayClock>,
    timeline: Arc<dyn TimelineStore>,
    /// How long a blob is kept.
    life_ms: u64,
    stop: CancellationToken,
    /// Cancelled when the store has permanently stopped accepting writes.
    ended: CancellationToken,
    tasks: Vec<JoinHandle<()>>,
}

/// The port numbers that a relay is bound to.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Ports {
    /// The port for Receive Sessions, in which devices fetch their messages.
    pub receive: u16,
    /// The port for Push Sessions, in which devices send messages.
    pub push: u16,
    /// The port that serves `/healthz` and `/metrics`, if it is enabled.
    pub health: Option<u16>,
    /// The HTTP or HTTPS port for phones and browsers, if it is open.
    pub web: Option<u16>,
    /// The port of the Magic Wormhole transit relay, if it is enabled.
    pub transit: Option<u16>,
}

/// A snapshot of a relay's statistics. All values are totals, which identify no device.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub struct Numbers {
    /// Open connections on the receive and push ports.
    pub connections: u64,
    /// Open Receive Sessions. A device may have several.
    pub receive_sessions: u64,
    /// Blobs that are waiting for delivery.
    pub blobs: u64,
    /// The total size of the waiting blobs' envelopes.
    pub bytes: u64,
    /// Inboxes that hold at least one blob.
    pub inboxes: u64,
    /// The earliest expiry among the oldest blob of each inbox, in Unix milliseconds. Arrival times
    /// aren't stored, and can't be derived from this value if the configured lifetime has changed.
    pub first_expiry_ms: Option<u64>,
    /// Open connections on the web port.
    pub web_connections: u64,
    /// Link mailboxes, each of which is shared by two paired devices.
    pub mailboxes: u64,
    /// Envelopes stored in link mailboxes.
    pub mailbox_envelopes: u64,
    /// The total size of the envelopes in link mailboxes.
    pub mailbox_bytes: u64,
    /// Active watches, which are subscriptions to the changes in a link mailbox.
    pub watches: u64,
    /// Wormhole mailboxes.
    pub wormhole_mailboxes: u64,
    /// Messages stored in wormhole mailboxes.
    pub wormhole_messages: u64,
    /// The total size of the messages in wormhole mailboxes.
    pub wormhole_bytes: u64,
    /// Connections that have a wormhole mailbox open.
    pub wormhole_openings: u64,
}

impl Relay {
    /// Starts a relay and returns once it listens.
    ///
    /// # Errors
    ///
    /// Fails on invalid settings, or if a port or the store won't open. Nothing is left running.
    pub async fn start_with(
        config: Config,
        options: Options,
        key: NoiseSecret,
        clock: Arc<dyn Clock>,
    ) -> Result<Self, StartError> {
        let starting = async {
            let setup = Setup::open(config, options)?;
            let (config, options) = (&setup.config, &setup.options);
            let backend = local::open(config, options, clock).await?;
            let store_path = Some(config.store_path.clone());
            Ok(Self::serve(setup, key, backend, store_path))
        };
        starting
            .await
            .inspect_err(|error| tracing::error!(%error, "relay not started"))
    }

    /// Starts one of the relays of `cluster` and returns once it listens. It uses no file, so the
    /// settings about the store's path and the disk have no effect.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::start_with`], or if the database can't be used. The first relay of a cluster
    /// sets the cluster's key, and a relay with another key is refused.
    pub async fn start_in(
        cluster: Cluster,
        config: Config,
        options: Options,
        key: NoiseSecret,
        clock: Arc<dyn Clock>,
    ) -> Result<Self, ClusterError> {
        let starting = async {
            let setup = Setup::open(config, options)?;
            let (config, options) = (&setup.config, &setup.options);
            let joining = cluster.into_backend(config, options, key.public(), clock);
            let backend = joining.await?;
            Ok(Self::serve(setup, key, backend, None))
        };
        starting
            .await
            .inspect_err(|error| tracing::error!(%error, "relay not started"))
    }

    /// Returns the ports that the relay is currently listening on.
    pub fn ports(&self) -> Ports {
        let web = self.web().as_ref().map(OpenEndpoint::port);
        Ports { web, ..self.ports }
    }

    /// Returns a handle for in-process access to the link mailboxes. It works even while the web
    /// port is closed, and its requests are treated as coming from a local client.
    pub fn mailboxes(&self) -> Mailboxes {
        self.mailboxes.clone()
    }

    /// Opens the web port and returns its number. Inside an app, claim the mailboxes of all known
    /// links first: a phone that connects before that would conclude that its link is lost.
    /// `files`, if given, answers the phones' chunk requests.
    ///
    /// # Errors
    ///
    /// Fails if the port can't be opened, or with [`StartError::WebOpen`] if it is already open.
    pub fn open_web(
        &self,
        config: WebConfig,
        files: Option<Arc<dyn PhoneFiles>>,
    ) -> Result<u16, StartError> {
        let mut web = self.web();
        if web.is_some() {
            return Err(StartError::WebOpen);
        }
        let open = |config| Ok(WebPort::open(config)?.with_files(files));
        let opened = self.serve_web(config, open)?;
        let port = opened.port();
        *web = Some(opened);
        drop(web);
        self.announce_ports();
        tracing::info!("web port opened");
        Ok(port)
    }

    /// Names the HTTPS front end of the open web port, until that closes. Requests under this name
    /// are accepted, have no rates per address, and reach no wormholes (`docs/wire/link.md`).
    pub fn set_front_end(&self, name: Option<Authority>) {
        if let Some(web) = self.web().as_ref() {
            web.front_end().set_name(name);
        }
    }

    /// The id that the open web port reports to a check of its front end.
    pub fn web_id(&self) -> Option<String> {
        self.web().as_ref().map(|web| web.front_end().id())
    }

    /// Opens a second web port that serves only wormholes, until the relay stops, and returns its
    /// number. It is announced instead of the web port. Without TLS, it is also a transit relay for
    /// files that this computer sends or receives.
    ///
    /// # Errors
    ///
    /// Fails if the port can't be opened, or with [`StartError::WebOpen`] if it is open already.
    pub fn open_wormhole_port(&self, config: WebConfig) -> Result<u16, StartError> {
        let opened = self.serve_web(config, WebPort::open_for_wormholes)?;
        let port = opened.port();
        if let Err(second) = self.wormhole_port.set(opened) {
            second.cancel();
            return Err(StartError::WebOpen);
        }
        self.announce_ports();
        Ok(port)
    }

    /// The port that [`Self::open_wormhole_port`] opened.
    pub fn wormhole_port(&self) -> Option<u16> {
        self.wormhole_port.get().map(OpenEndpoint::port)
    }

    fn serve_web(
        &self,
        config: WebConfig,
        open: impl FnOnce(WebConfig) -> Result<WebPort, StartError>,
    ) -> Result<OpenEndpoint, StartError> {
        let port =
            open(config).inspect_err(|error| tracing::warn!(%error, "web port not opened"))?;
        Ok(self.serve_port(port))
    }

    fn serve_port(&self, port: WebPort) -> OpenEndpoint {
        let native = self.web_sessions.then(|| Arc::clone(&self.endpoint));
        let endpoints = (self.mailboxes.clone(), self.wormholes.clone());
        let (clock, metrics) = (Arc::clone(&self.clock), Arc::clone(&self.web_metrics));
        OpenEndpoint::serve(port, endpoints, native, clock, metrics)
    }

    /// Closes the web port if it is open. Requests in progress are still answered, and clients that
    /// watch a mailbox are notified that the relay is going away.
    pub async fn close_web(&self) {
        let open = self.web().take();
        if let Some(open) = open {
            self.announce_ports();
            open.close().await;
            tracing::info!("web port closed");
        }
    }

    fn web(&self) -> std::sync::MutexGuard<'_, Option<OpenEndpoint>> {
        lock(&self.web)
    }

    /// Announces the relay by mDNS, under `name` if one is given, until the relay stops or
    /// [`Self::stop_announcing`] is called. If it is already announced, this updates the name.
    ///
    /// # Errors
    ///
    /// Fails if the announcement can't be published. The relay keeps running in that case.
    pub fn announce(&self, name: Option<&str>) -> Result<(), AnnounceError> {
        let announcement = Announcement::new(self.public_key, self.announced_ports(), name);
        let announcement = announcement.map_err(|_| AnnounceError::Refused)?;
        let mut announcer = self.announcer();
        match announcer.as_ref() {
            Some(announcer) => announcer.change(|_| announcement),
            None => {
                *announcer = Some(Announcer::start(announcement, self.listen_receive)?);
                tracing::info!("relay announced");
                Ok(())
            }
        }
    }

    /// Announces only the port of [`Self::open_wormhole_port`], which must listen on every
    /// interface, for a relay that serves nothing but short codes.
    ///
    /// # Errors
    ///
    /// That port isn't open, or the announcement can't be published.
    pub fn announce_codes(&self, name: &str) -> Result<(), AnnounceError> {
        let port = self.wormhole_port().ok_or(AnnounceError::NotReachable)?;
        let announcement = Announcement::new(
            self.public_key,
            AnnouncedPorts::of_code_relay(port),
            Some(name),
        );
        let announcement = announcement.map_err(|_| AnnounceError::Refused)?;
        *self.announcer() = Some(Announcer::start(announcement, everywhere(port))?);
        Ok(())
    }

    /// Withdraws the mDNS announcement, if there is one.
    pub async fn stop_announcing(&self) {
        let announcer = self.announcer().take();
        if let Some(announcer) = announcer {
            announcer.stop().await;
            tracing::info!("relay no longer announced");
        }
    }

    /// Whether the relay is announced.
    pub fn is_announced(&self) -> bool {
        self.announcer().is_some()
    }

    /// The host name, ending in `.local`, that the relay has while it is announced.
    pub fn local_name(&self) -> String {
        announcement::host_name(&self.public_key)
    }

    /// Asks the local network for [`Self::local_name`], and returns whether this computer, and
    /// only this one, answers. Takes a few seconds at most.
    pub fn check_local_name(&self) -> impl Future<Output = bool> + Send + 'static {
        let (name, is_announced) = (self.local_name(), self.is_announced());
        async move { is_announced && announcer::resolves_here(&name).await }
    }

    /// Updates the mDNS announcement after a web port has opened or closed.
    fn announce_ports(&self) {
        let ports = self.announced_ports();
        if let Some(announcer) = self.announcer().as_ref() {
            let changed = announcer.change(|before| {
                let after = Announcement::new(self.public_key, ports, before.name());
                after.unwrap_or_else(|_| before.clone())
            });
            if let Err(error) = changed {
                tracing::warn!(%error, "the announced ports are out of date");
            }
        }
    }

    /// Returns the ports for mDNS. A TLS port is left out, because its certificate is tied to a
    /// host name. The wormhole port is preferred, because it stays open until the relay stops.
    fn announced_ports(&self) -> AnnouncedPorts {
        let web = self.web();
        let mut ports = self.wormhole_port.get().into_iter().chain(web.iter());
        let plain = ports.find(|web| !web.is_tls());
        AnnouncedPorts {
            receive: self.ports.receive,
            push: self.ports.push,
            web: plain.map(OpenEndpoint::port),
        }
    }

    fn announcer(&self) -> std::sync::MutexGuard<'_, Option<Announcer>> {
        lock(&self.announcer)
    }

    /// Returns the static Noise key with which devices authenticate this relay.
    pub fn public_key(&self) -> NoisePublic {
        self.public_key
    }

    /// Brings [`Self::numbers`], [`Self::file_stats`] and [`Self::capacity`] up to date. That is
    /// needed only in a cluster, where they are otherwise some seconds old.
    pub async fn refresh_stats(&self) {
        self.store.refresh_stats().await;
    }

    /// Returns the current statistics on connections and stored data.
    pub fn numbers(&self) -> Numbers {
        let stats = self.store.sums();
        let (mailboxes, watches) = self.mailboxes.stats();
        let (wormholes, wormhole_openings) = self.wormholes.stats();
        let first_expiry_ms = self.store.first_expiry_ms();
        Numbers {
            connections: self.endpoint.connections(),
            receive_sessions: self.endpoint.receive_sessions(),
            blobs: stats.blobs,
            bytes: stats.bytes,
            inboxes: stats.inboxes,
            first_expiry_ms: first_expiry_ms.map(|at_ms| self.clock.on_wall(at_ms, self.life_ms)),
            web_connections: self.web_metrics.open(),
            mailboxes: mailboxes.mailboxes,
            mailbox_envelopes: mailboxes.envelopes,
            mailbox_bytes: mailboxes.bytes,
            watches,
            wormhole_mailboxes: wormholes.mailboxes,
            wormhole_messages: wormholes.messages,
            wormhole_bytes: wormholes.bytes,
            wormhole_openings,
        }
    }

    /// Returns the current statistics on file transfers.
    pub fn file_stats(&self) -> FileStats {
        self.endpoint.file_stats()
    }

    /// The bytes that file transfers may use in the present access mode; 0 if they are off.
    pub fn file_quota(&self) -> u64 {
        self.endpoint.file_quota()
    }

    /// Returns how many blobs wait for a device, and whether it is connected. A relay of a cluster
    /// doesn't know.
    pub fn inbox_usage(&self, device: NoisePublic) -> Option<InboxUsage> {
        self.store.usage(device)
    }

    /// Whether the relay has a whole transfer that the owner of `token` has yet to release. A relay
    /// of a cluster doesn't know.
    pub fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> bool {
        self.endpoint.transfers().awaits_release(id, token)
    }

    /// Returns which storage limits are reached. This may block while it reads the free disk space.
    pub fn capacity(&self) -> Capacity {
        self.store.capacity()
    }

    /// Returns whether any device may have an inbox (open) or only registered ones (private).
    pub async fn access(&self) -> AccessMode {
        self.endpoint.access().refresh().await;
        self.endpoint.access().mode()
    }

    /// Resolves when the store has permanently stopped accepting writes. A full disk doesn't count,
    /// because it is recoverable. The caller should then stop this relay and start a new one.
    pub fn ended(&self) -> impl Future<Output = ()> + Send + 'static {
        self.ended.clone().cancelled_owned()
    }

    /// The address to give to devices, if they reach this machine as `host`.
    ///
    /// # Errors
    ///
    /// Fails if `host` isn't valid in a relay address.
    pub fn address(&self, host: &str) -> Result<RelayAddress, AddressError> {
        RelayAddress::new(self.public_key, host, self.ports.receive, self.ports.push)
    }

    /// Shuts down gracefully: stops accepting connections, commits and answers the writes in
    /// progress, ends all sessions, and then closes the store.
    pub async fn stop(mut self) {
        self.stop.cancel();
        // Withdraw the announcement first, so that no new device discovers the relay.
        self.stop_announcing().await;
        self.mailboxes.end_watches();
        self.close_web().await;
        if let Some(open) = self.wormhole_port.take() {
            open.close().await;
        }
        self.endpoint.stop(self.drain).await;
        for task in self.tasks.drain(..) {
            task.abort();
            let _ = task.await;
        }
        self.endpoint.access().save_seen().await;
        self.clock.stop(self.timeline.as_ref()).await;
        if let Err(error) = self.store.close().await {
            tracing::error!(%error, "the store did not close cleanly");
        }
        tracing::info!("relay stopped");
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.stop.cancel();
        self.endpoint.cancel();
        for web in self.web().iter().chain(self.wormhole_port.get()) {
            web.cancel();
        }
    }
}

impl fmt::Debug for Relay {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Relay")
            .field("ports", &self.ports())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::os::clock::SystemClock;

    #[tokio::test]
    async fn ended_resolves_when_the_store_closes() {
        let folder = tempfile::tempdir().unwrap();
        let anywhere = "127.0.0.1:0".parse().unwrap();
        let config = Config {
            listen_receive: anywhere,
            listen_push: anywhere,
            listen_health: None,
            store_path: folder.path().join("inbox.db"),
            ..Config::default()
        };
        let key = NoiseSecret::from_bytes([7; 32]);
        let relay = Relay::start_with(config, Options::default(), key, Arc::new(SystemClock));
        let relay = relay.await.unwrap();
        let mut ended = Box::pin(relay.ended());
        let now = std::future::poll_fn(|context| {
            std::task::Poll::Ready(ended.as_mut().poll(context).is_ready())
        });
        assert!(!now.await, "a running relay has not ended");
        relay.store.close().await.unwrap();
        ended.await;
        relay.stop().await;
    }
}
