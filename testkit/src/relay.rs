//! A real relay in the test's process, on loopback.

mod clock;
mod cluster;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering::SeqCst;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use sealpost_engine::link::RelayUrl;
use sealpost_engine::system_rng;
use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;
use sealpost_relay::cluster::open_operator;
use sealpost_relay::store::{Operator, Quota};
use sealpost_relay::{
    Clock, Config, FileStats, FilesConfig, Numbers, Options, Ports, Rate, Relay, StartError,
    StoreOpenError, SystemClock, WebConfig, WebLimits,
};
use tempfile::TempDir;

use self::clock::{Faults, FaultyClock};
use self::cluster::Proxy;
use crate::wait::TIMEOUT;

const FREE_PORT: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

const STORE_FILE: &str = "inbox.db";

const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// Returns a configuration with free loopback ports, no web port and a store in `directory`.
///
/// The reserve of free disk space is off, so that tests also pass on a nearly full disk.
pub fn loopback_config(directory: &Path) -> Config {
    let mut config = Config {
        store_path: directory.join(STORE_FILE),
        listen_receive: FREE_PORT,
        listen_push: FREE_PORT,
        listen_health: Some(FREE_PORT),
        ..Config::default()
    };
    config.store.disk_free_bytes_min = 0;
    config
}

/// Returns `limits` with rates that no test reaches. The web port counts them in real time, while
/// tests skip their phones' delays.
pub fn without_rates(limits: WebLimits) -> WebLimits {
    let many = Rate {
        count: 100_000,
        period: Duration::from_secs(1),
        burst: 100_000,
    };
    WebLimits {
        request_rate: many,
        put_rate: many,
        failure_rate: many,
        creation_rate: many,
        ..limits
    }
}

/// Configures a [`TestRelay`]. The defaults are [`loopback_config`] in a new temporary directory,
/// a new key and the system clock. Files are on, without a reserve of free disk space.
#[derive(Clone)]
#[must_use]
pub struct TestRelayBuilder {
    config: Config,
    options: Options,
    key: NoiseSecret,
    clock: Arc<dyn Clock>,
    faults: Arc<Faults>,
    directory: Arc<TempDir>,
}

impl TestRelayBuilder {
    /// Changes the configuration.
    pub fn config(mut self, change: impl FnOnce(&mut Config)) -> Self {
        change(&mut self.config);
        self
    }

    /// Changes the limits of file transfers.
    pub fn files(mut self, change: impl FnOnce(&mut FilesConfig)) -> Self {
        change(&mut self.options.files);
        self
    }

    /// Enables the web port, with a server's defaults as changed by `change`.
    pub fn web(mut self, change: impl FnOnce(&mut WebConfig)) -> Self {
        let web = &mut self.config.web;
        change(web.get_or_insert_with(|| WebConfig::server(FREE_PORT)));
        self
    }

    /// Sets the relay's static key.
    pub fn key(self, key: NoiseSecret) -> Self {
        Self { key, ..self }
    }

    /// Sets the true time. [`TestRelay::set_clock_error`] makes the relay's clock differ from it.
    pub fn clock(self, clock: Arc<impl Clock>) -> Self {
        Self { clock, ..self }
    }

    /// Keeps the store in `directory`, which may be another relay's.
    pub fn directory(mut self, directory: Arc<TempDir>) -> Self {
        self.config.store_path = directory.path().join(STORE_FILE);
        Self { directory, ..self }
    }

    /// Starts the relay and returns once it listens.
    pub async fn start(self) -> TestRelay {
        let relay = self.start_when_free().await;
        TestRelay::new(relay, self)
    }

    /// Like [`Self::start`], for tests that expect a failure.
    ///
    /// # Errors
    ///
    /// Returns the error of [`Relay::start`].
    pub async fn try_start(self) -> Result<TestRelay, StartError> {
        let relay = self.start_relay().await?;
        Ok(TestRelay::new(relay, self))
    }

    /// Retries while a port or the store is in use. When another test of this process spawns a
    /// child, that child holds a stopped relay's sockets and file lock until it calls `exec`.
    async fn start_when_free(&self) -> Running {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            match self.start_relay().await {
                Err(StartError::PortInUse { .. } | StartError::Store(StoreOpenError::InUse))
                    if Instant::now() < deadline =>
                {
                    tokio::time::sleep(RETRY_INTERVAL).await;
                }
                started => return started.expect("the relay starts"),
            }
        }
    }

    fn faulty_clock(&self) -> Arc<dyn Clock> {
        Arc::new(FaultyClock(
            Arc::clone(&self.clock),
            Arc::clone(&self.faults),
        ))
    }

    async fn start_relay(&self) -> Result<Running, StartError> {
        let (relays, proxy) = match cluster::config_of(&self.config.store_path) {
            Some(cluster) => cluster::start(self, &cluster).await?,
            None => {
                let (config, options) = (self.config.clone(), self.options.clone());
                let (key, clock) = (self.key.clone(), self.faulty_clock());
                (
                    vec![Relay::start_with(config, options, key, clock).await?],
                    None,
                )
            }
        };
        Ok(Running { relays, proxy })
    }
}

/// One relay, or those of a cluster.
struct Running {
    relays: Vec<Relay>,
    proxy: Option<Proxy>,
}

impl Running {
    fn ports(&self) -> Ports {
        (self.proxy.as_ref()).map_or_else(|| self.relays[0].ports(), |proxy| proxy.ports)
    }
}

/// A relay that can be stopped and started again with the same key and store.
///
/// Dropping it aborts the relay and deletes its directory.
pub struct TestRelay {
    // Declared first, so that it is dropped before its directory.
    running: Option<Running>,
    observer: OnceLock<Relay>,
    ports: Ports,
    setup: TestRelayBuilder,
}

impl TestRelay {
    fn new(relay: Running, setup: TestRelayBuilder) -> Self {
        Self {
            ports: relay.ports(),
            running: Some(relay),
            observer: OnceLock::new(),
            setup,
        }
    }

    /// Returns a builder with the defaults.
    pub fn builder() -> TestRelayBuilder {
        let directory = tempfile::tempdir().expect("a temporary directory can be created");
        let mut options = Options::default();
        options.files = FilesConfig::bundled();
        options.files.disk_free_bytes_min = 0;
        TestRelayBuilder {
            config: loopback_config(directory.path()),
            options,
            key: NoiseSecret::generate(&mut system_rng()),
            clock: Arc::new(SystemClock),
            faults: Arc::default(),
            directory: Arc::new(directory),
        }
    }

    /// Starts a relay with the defaults.
    pub async fn start() -> Self {
        Self::builder().start().await
    }

    /// Starts a relay with a changed configuration.
    pub async fn start_with(change: impl FnOnce(&mut Config)) -> Self {
        Self::builder().config(change).start().await
    }

    /// Shuts the relay down gracefully.
    pub async fn stop(&mut self) {
        let Running { relays, proxy } = self.running.take().expect("the relay is running");
        drop(proxy);
        for relay in relays {
            relay.stop().await;
        }
    }

    /// Drops the relay without a graceful shutdown. Its directory stays.
    pub fn abort(&mut self) {
        drop(self.running.take().expect("the relay is running"));
    }

    /// Starts the stopped relay on its previous ports, so that clients can reconnect.
    pub async fn resume(&mut self) {
        self.start_on(self.ports).await;
    }

    /// Stops the relay and starts it on free ports. Unlike [`Self::resume`], this can't lose a
    /// port to another test.
    pub async fn restart(&mut self) {
        self.stop().await;
        let free = Ports {
            receive: 0,
            push: 0,
            health: None,
            web: None,
            transit: None,
        };
        self.start_on(free).await;
    }

    /// Makes the relay's wall clock show the true time plus `error_ms` from now on, also after a
    /// restart. No time passes. 0 corrects it.
    pub fn set_clock_error(&self, error_ms: i64) {
        self.setup.faults.error_ms.store(error_ms, SeqCst);
    }

    /// Stops the relay if it runs, and starts it on its previous ports with a [clock
    /// error](Self::set_clock_error). Unlike after [`Self::resume`], it has only that clock to tell
    /// how long it was off, like a new process.
    pub async fn reboot_with_clock_error(&mut self, error_ms: i64) {
        self.observer.take();
        if self.running.is_some() {
            self.stop().await;
        }
        self.setup.faults.reboots.fetch_add(1, SeqCst);
        self.set_clock_error(error_ms);
        self.resume().await;
    }

    async fn start_on(&mut self, ports: Ports) {
        assert!(self.running.is_none(), "the relay is already running");
        let config = &mut self.setup.config;
        config.listen_receive.set_port(ports.receive);
        config.listen_push.set_port(ports.push);
        if let Some(health) = &mut config.listen_health {
            health.set_port(ports.health.unwrap_or(0));
        }
        if let Some(web) = &mut config.web {
            web.listen.set_port(ports.web.unwrap_or(0));
        }
        let relay = self.setup.start_when_free().await;
        self.ports = relay.ports();
        self.running = Some(relay);
    }

    /// Returns the configuration for the next [`Self::resume`] or [`Self::restart`].
    pub const fn config_mut(&mut self) -> &mut Config {
        &mut self.setup.config
    }

    /// Returns the limits of file transfers for the next [`Self::resume`] or [`Self::restart`].
    pub const fn files_mut(&mut self) -> &mut FilesConfig {
        &mut self.setup.options.files
    }

    /// Returns the relay itself, which must be running; of a cluster, the first.
    #[track_caller]
    pub fn running(&self) -> &Relay {
        &self.relays()[0]
    }

    #[track_caller]
    fn relays(&self) -> &[Relay] {
        &self.running.as_ref().expect("the relay is running").relays
    }

    /// Returns a relay whose statistics of the store are up to date.
    #[track_caller]
    fn observer(&self) -> &Relay {
        let Some(cluster) = cluster::config_of(&self.setup.config.store_path) else {
            return self.running();
        };
        let observer = self
            .observer
            .get_or_init(|| cluster::observer(&self.setup, &cluster));
        cluster::block_on(observer.refresh_stats());
        observer
    }

    /// Returns the statistics of the running relay.
    #[track_caller]
    pub fn stats(&self) -> Numbers {
        let sum = |of: fn(Numbers) -> u64| self.relays().iter().map(|one| of(one.numbers())).sum();
        Numbers {
            connections: sum(|numbers| numbers.connections),
            receive_sessions: sum(|numbers| numbers.receive_sessions),
            web_connections: sum(|numbers| numbers.web_connections),
            watches: sum(|numbers| numbers.watches),
            wormhole_openings: sum(|numbers| numbers.wormhole_openings),
            ..self.observer().numbers()
        }
    }

    /// Returns the statistics of its file transfers.
    #[track_caller]
    pub fn file_stats(&self) -> FileStats {
        let sum =
            |of: fn(FileStats) -> u64| self.relays().iter().map(|one| of(one.file_stats())).sum();
        let mut stats = self.observer().file_stats();
        (stats.sessions, stats.refused) = (sum(|one| one.sessions), sum(|one| one.refused));
        (stats.expired, stats.failures) = (sum(|one| one.expired), sum(|one| one.failures));
        stats.received_bytes = sum(|one| one.received_bytes);
        stats.sent_bytes = sum(|one| one.sent_bytes);
        stats
    }

    /// Returns the first row of a query as texts, which is empty if there is none. `None` unless the
    /// tests run on PostgreSQL.
    pub fn postgres_row(&self, query: &str) -> Option<Vec<String>> {
        let path = &self.setup.config.store_path;
        cluster::config_of(path).map(|_| cluster::block_on(cluster::sql(path, query)))
    }

    /// Returns whether the chunks of any file are stored.
    pub fn has_chunks(&self) -> bool {
        let path = &self.setup.config.store_path;
        match cluster::config_of(path) {
            Some(cluster) => cluster::has_chunks(path, &cluster),
            None => {
                let files = path
                    .with_extension("files")
                    .read_dir()
                    .into_iter()
                    .flatten();
                files
                    .flatten()
                    .any(|file| file.path().extension() == Some("chunks".as_ref()))
            }
        }
    }

    /// Returns the ports of the latest start, also while the relay is stopped.
    pub const fn ports(&self) -> Ports {
        self.ports
    }

    /// Returns the address that devices connect to.
    pub fn address(&self) -> RelayAddress {
        let Ports { receive, push, .. } = self.ports;
        let address = RelayAddress::new(self.setup.key.public(), "127.0.0.1", receive, push);
        address.expect("a loopback address is valid")
    }

    /// Returns the URL of the web port, which must be enabled with [`TestRelayBuilder::web`].
    #[track_caller]
    pub fn url(&self) -> RelayUrl {
        let port = self.ports.web.expect("the web port is enabled");
        RelayUrl::parse(&format!("http://127.0.0.1:{port}")).expect("a loopback URL is valid")
    }

    /// Returns the directory of the store.
    pub fn directory(&self) -> Arc<TempDir> {
        Arc::clone(&self.setup.directory)
    }

    /// Returns the path of the database file.
    pub fn store_path(&self) -> PathBuf {
        self.setup.config.store_path.clone()
    }

    /// Opens the access tables, as the relay's `token` commands do.
    #[track_caller]
    pub fn operator(&self) -> Operator {
        let path = self.store_path();
        let cluster = cluster::config_of(&path);
        let opened = cluster.map_or_else(|| Operator::open(&path), |one| open_operator(&one));
        opened.expect("the store opens")
    }

    /// Makes the relay private, and returns a new token called `name` with the default quota.
    #[track_caller]
    pub fn make_private(&self, name: &str) -> AccessToken {
        let (operator, token) = (self.operator(), AccessToken::generate(&mut system_rng()));
        let added = operator.add_token(name, &token, Quota::default(), self.setup.clock.now_ms());
        added.expect("the token's name is free");
        operator.set_private(true).expect("the store is writable");
        token
    }

    /// Deletes the database of the stopped relay, including its WAL.
    pub fn delete_store(&self) {
        assert!(self.running.is_none(), "the relay is still running");
        for suffix in ["", "-wal", "-shm"] {
            let mut path = self.store_path().into_os_string();
            path.push(suffix);
            if Path::new(&path).exists() {
                std::fs::remove_file(path).expect("the store can be deleted");
            }
        }
    }
}
