//! A relay on this computer for a command that sends by a short code, and has no profile.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::discovery::{self, Discovery, FoundRelay};
use sealpost_engine::system_rng;
use sealpost_engine::transfer::by_code::Server;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::WEB_PORT;
use sealpost_relay::{
    AccessMode, Config, Options, Relay, StartError, SystemClock, WebConfig, everywhere,
    own_addresses,
};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use crate::error::Error;
use crate::profile::computer_name;
use crate::relay::{STORE_FILE, web_url};

/// How long the program that has the usual port may take to announce itself. It covers three queries.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(4);

/// How long the other side may take to leave its mailbox. Other clients would otherwise keep
/// reconnecting after their transfer is complete.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(3);
const LEAVE_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The relay that already runs on this computer, or else a temporary one that serves only codes.
pub struct LocalCodeRelay {
    /// Where this computer reaches it.
    pub server: Server,
    /// The name under which the local network lists it, if it is announced.
    pub name: Option<String>,
    /// A temporary relay, and the folder of its store.
    temporary: Option<(Relay, TempDir)>,
}

impl LocalCodeRelay {
    /// Prefers the usual web port, which a firewall is most likely to allow.
    ///
    /// # Errors
    ///
    /// The temporary relay's store or port can't be opened.
    pub async fn open(folder: TempDir) -> Result<Self, Error> {
        let relay = start_relay(&folder).await?;
        let open = |port| {
            let config = WebConfig::bundled(everywhere(port), vec![relay.local_name()]);
            relay.open_wormhole_port(config)
        };
        let port = match open(WEB_PORT) {
            Err(StartError::PortInUse { .. } | StartError::PortForbidden { .. }) => {
                if let Some(running) = Self::find_running().await {
                    relay.stop().await;
                    return Ok(running);
                }
                open(0)?
            }
            opened => opened?,
        };
        let name = computer_name();
        // Without an announcement, the other side is told the address.
        let is_announced = !discovery::is_switched_off() && relay.announce_codes(&name).is_ok();
        Ok(Self {
            server: web_url(&Ipv4Addr::LOCALHOST.to_string(), port)?.into(),
            name: is_announced.then_some(name),
            temporary: Some((relay, folder)),
        })
    }

    /// Stops a temporary relay, and deletes its store.
    pub async fn close(self) {
        let Some((relay, _folder)) = self.temporary else {
            return;
        };
        let left = async {
            while relay.numbers().web_connections > 0 {
                sleep(LEAVE_POLL_INTERVAL).await;
            }
        };
        let _ = timeout(LEAVE_TIMEOUT, left).await;
        relay.stop().await;
    }

    async fn find_running() -> Option<Self> {
        let mut discovery = Discovery::begin();
        let search = async {
            loop {
                let running = discovery.found().into_iter().find_map(Self::if_usable);
                if running.is_some() || discovery.is_blocked() {
                    return running;
                }
                discovery.changed().await;
            }
        };
        timeout(SEARCH_TIMEOUT, search).await.ok()?
    }

    /// Accepts the relay that has this computer's usual web port. Another command's temporary relay
    /// won't do, because it ends with that command.
    fn if_usable(found: FoundRelay) -> Option<Self> {
        let web = found.web.filter(|web| web.port() == WEB_PORT)?;
        let is_here = own_addresses()
            .iter()
            .any(|own| found.relay.ip() == Some(own.address));
        (is_here && found.relay.serves_groups()).then(|| Self {
            server: web.into(),
            name: Some(found.name),
            temporary: None,
        })
    }
}

/// Starts a relay on which no device can have an inbox.
async fn start_relay(folder: &TempDir) -> Result<Relay, StartError> {
    let loopback = (Ipv4Addr::LOCALHOST, 0).into();
    let mut config = Config {
        store_path: folder.path().join(STORE_FILE),
        listen_receive: loopback,
        listen_push: loopback,
        listen_health: None,
        ..Config::default()
    };
    // The temporary folder is often on a small file system, and one exchange needs little of it.
    config.store.disk_free_bytes_min = 0;
    let mut options = Options::default();
    options.access = Some(AccessMode::Private);
    let key = NoiseSecret::generate(&mut system_rng());
    Relay::start_with(config, options, key, Arc::new(SystemClock)).await
}
