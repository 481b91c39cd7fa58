//! Three relays behind HAProxy, on a PostgreSQL server with a synchronous standby.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Command, Stdio};

use anyhow::{Context as _, ensure};
use rand_core::OsRng;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;

use crate::port::free_ports;
use crate::postgres::Postgres;
use crate::process::{OwnedProcess, wait_until};
use crate::program::workspace_folder;
use crate::relay_process::RelayProcess;

/// A relay of the cluster on `dsn` that has yet to be started.
///
/// # Errors
///
/// When it can't be built.
pub fn member(
    dsn: &str,
    key: &NoiseSecret,
    settings: &[(&str, &str)],
) -> anyhow::Result<RelayProcess> {
    let key = String::from_iter(key.as_bytes().iter().map(|byte| format!("{byte:02x}")));
    let store = [
        ("TRUESEAL_RELAY_STORE_TYPE", "postgres"),
        ("TRUESEAL_RELAY_STORE_POSTGRES_DSN", dsn),
        ("TRUESEAL_RELAY_KEYPAIR_HEX", &key),
    ];
    RelayProcess::stopped(&[&store, settings].concat())
}

/// The status with which `relay` answers a request for `path` on its health port.
#[must_use]
pub fn status(relay: &RelayProcess, path: &str) -> Option<u16> {
    let (mut stream, mut answer) = (
        TcpStream::connect(("127.0.0.1", relay.ports()[2])).ok()?,
        String::new(),
    );
    write!(stream, "GET {path} HTTP/1.0\r\n\r\n").ok()?;
    stream.read_to_string(&mut answer).ok()?;
    answer.split(' ').nth(1)?.parse().ok()
}

/// Waits until `relay` is ready, or until it isn't.
///
/// # Errors
///
/// When that doesn't come.
pub fn wait_for_readiness(relay: &RelayProcess, is_ready: bool) -> anyhow::Result<()> {
    let expected = Some(if is_ready { 200 } else { 503 });
    let waited = wait_until("the relay's readiness", || {
        (status(relay, "/readyz") == expected).then_some(())
    });
    waited.with_context(|| relay.log().unwrap_or_default())
}

/// Everything ends with this value.
#[derive(Debug)]
pub struct Cluster {
    _proxy: OwnedProcess,
    /// The relays.
    pub relays: [RelayProcess; 3],
    /// What devices connect to.
    pub address: RelayAddress,
    /// The URL of the proxy's web port.
    pub web_url: String,
    /// The database server, until [`Self::fail_over`].
    pub primary: Postgres,
    standby: Postgres,
}

impl Cluster {
    /// Starts everything, with further variables for the relays.
    ///
    /// # Errors
    ///
    /// When a part doesn't come up.
    pub fn start(settings: &[(&str, &str)]) -> anyhow::Result<Self> {
        let primary = Postgres::start()?;
        let standby = primary.add_standby()?;
        let (dsn, key) = (
            Postgres::dsn(&[&primary, &standby]),
            NoiseSecret::generate(&mut OsRng),
        );
        let loopback = |port: u16| format!("127.0.0.1:{port}");
        let mut proxy = Command::new(workspace_folder().join(".tools/bin/haproxy"));
        let mut start_relay = |number: u8| {
            let [web] = free_ports()?.map(loopback);
            let own = [
                ("TRUESEAL_RELAY_LISTEN_WEB", &*web),
                ("TRUESEAL_RELAY_WEB_BEHIND_PROXY", "true"),
            ];
            let mut relay = member(&dsn, &key, &[&own, settings].concat())?;
            relay.use_default_log();
            relay.resume()?;
            let addresses = relay.ports().map(loopback).into_iter().chain([web]);
            let names = ["RECEIVE", "PUSH", "HEALTH", "WEB"].map(|name| format!("{name}_{number}"));
            proxy.envs(names.into_iter().zip(addresses));
            anyhow::Ok(relay)
        };
        let relays = [start_relay(1)?, start_relay(2)?, start_relay(3)?];
        let ports @ [receive, push, web] = free_ports()?;
        let log_path = relays[0].folder().join("haproxy.log");
        proxy.envs(
            ["RECEIVE", "PUSH", "WEB"]
                .into_iter()
                .zip(ports.map(loopback)),
        );
        proxy
            .arg("-f")
            .arg(workspace_folder().join("packaging/cluster/haproxy.cfg"));
        proxy
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(File::create(&log_path)?);
        let mut proxy = OwnedProcess::start("haproxy", &mut proxy)?;
        wait_until("HAProxy", || {
            (!proxy.is_running() || TcpStream::connect(("127.0.0.1", web)).is_ok()).then_some(())
        })?;
        ensure!(
            proxy.is_running(),
            "HAProxy ended:\n{}",
            std::fs::read_to_string(log_path)?
        );
        Ok(Self {
            _proxy: proxy,
            relays,
            address: RelayAddress::new(key.public(), "127.0.0.1", receive, push)?,
            web_url: format!("http://{}", loopback(web)),
            primary,
            standby,
        })
    }

    /// Kills the primary with SIGKILL and promotes the standby.
    ///
    /// # Errors
    ///
    /// When the standby isn't promoted.
    pub fn fail_over(&mut self) -> anyhow::Result<()> {
        self.primary.kill();
        self.standby.promote()
    }

    /// Stops a relay, starts it again, and waits until it is ready.
    ///
    /// # Errors
    ///
    /// When it stops badly or doesn't come back.
    pub fn restart(&mut self, index: usize) -> anyhow::Result<()> {
        let relay = &mut self.relays[index];
        relay.stop()?;
        relay.resume()?;
        wait_for_readiness(relay, true)
    }
}
