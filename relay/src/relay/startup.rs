//! Assembles a relay from its listening sockets and its back end.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};

use sealpost_protocol::key::NoiseSecret;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::{Ports, Relay, upkeep};
use crate::backend::Backend;
use crate::config::{Config, Options};
use crate::endpoints::health::{self, Health, Source};
use crate::endpoints::listener::{listen, local_port};
use crate::endpoints::mailboxes::Mailboxes;
use crate::endpoints::native::{NativeEndpoint, SessionKind};
use crate::endpoints::transit::Transit;
use crate::endpoints::web::WebPort;
use crate::endpoints::wormhole::Wormholes;
use crate::limits::HealthLimits;
use crate::start_error::{Port, StartError};

/// The validated settings of a relay, and the sockets that were bound for them.
pub(super) struct Setup {
    pub(super) config: Config,
    pub(super) options: Options,
    receive: TcpListener,
    push: TcpListener,
    health: Option<TcpListener>,
    transit: Option<TcpListener>,
    web: Option<WebPort>,
    ports: Ports,
}

impl Setup {
    /// Validates the settings, and then binds the configured ports.
    pub(super) fn open(config: Config, options: Options) -> Result<Self, StartError> {
        options.check(&config)?;
        let receive = listen(Port::Receive, config.listen_receive)?;
        let push = listen(Port::Push, config.listen_push)?;
        let listen_if = |port, address: Option<_>| address.map(|at| listen(port, at)).transpose();
        let health = listen_if(Port::Health, config.listen_health)?;
        let transit = listen_if(Port::Transit, options.transit.listen)?;
        let port_of =
            |port, listener: Option<_>| listener.map(|one| local_port(port, one)).transpose();
        Ok(Self {
            ports: Ports {
                receive: local_port(Port::Receive, &receive)?,
                push: local_port(Port::Push, &push)?,
                health: port_of(Port::Health, health.as_ref())?,
                web: None,
                transit: port_of(Port::Transit, transit.as_ref())?,
            },
            receive,
            push,
            health,
            transit,
            web: config.web.clone().map(WebPort::open).transpose()?,
            config,
            options,
        })
    }
}

impl Relay {
    /// Starts the endpoints and maintenance tasks. `store_path` is the back end's file, if any.
    pub(super) fn serve(
        setup: Setup,
        key: NoiseSecret,
        backend: Backend,
        store_path: Option<PathBuf>,
    ) -> Self {
        let (config, options) = (setup.config, setup.options);
        let (links, clock) = (Arc::clone(&backend.links), Arc::clone(&backend.clock));
        let transit = Transit::new(options.transit);
        let wormholes = Arc::clone(&backend.wormholes);
        let mut relay = Self {
            public_key: key.public(),
            ports: setup.ports,
            drain: config.shutdown_drain,
            endpoint: NativeEndpoint::new(key, &backend, Arc::clone(&clock), config.sessions),
            store: Arc::clone(&backend.inboxes),
            mailboxes: Mailboxes::new(links, Arc::clone(&clock), config.mailboxes),
            wormholes: Wormholes::new(wormholes, Arc::clone(&clock), setup.ports.transit),
            web: Mutex::default(),
            web_sessions: options.web_sessions,
            wormhole_port: OnceLock::new(),
            announcer: Mutex::new(None),
            listen_receive: config.listen_receive,
            web_metrics: Arc::default(),
            clock,
            timeline: backend.timeline,
            life_ms: config.life_ms,
            stop: CancellationToken::new(),
            ended: backend.ended,
            tasks: Vec::new(),
        };
        relay.tasks = upkeep::spawn(&relay, backend.transfers, config.reap_interval);
        if let Some(listener) = setup.health {
            let source = Source {
                endpoint: Arc::clone(&relay.endpoint),
                store: backend.inboxes,
                mailboxes: relay.mailboxes.clone(),
                wormholes: backend.wormholes,
                web: Arc::clone(&relay.web_metrics),
                transit: transit.metrics(),
                commits: backend.metrics,
                store_path,
                started_at_ms: relay.clock.wall_ms(),
            };
            let health = Health {
                metrics: Arc::new(source),
                dev_mode: config.dev_mode,
            };
            let stopped = relay.stop.clone().cancelled_owned();
            let serving = health::serve(listener, health, HealthLimits::default(), stopped);
            relay.tasks.push(tokio::spawn(serving));
        }
        if let Some(listener) = setup.transit {
            let serving = transit.serve_port(listener, relay.stop.clone());
            relay.tasks.push(upkeep::until_stop(&relay, serving));
        }
        relay.endpoint.serve(SessionKind::Receive, setup.receive);
        relay.endpoint.serve(SessionKind::Push, setup.push);
        tracing::info!("relay started");
        *relay.web() = setup.web.map(|port| relay.serve_port(port));
        // A failed announcement isn't fatal, because devices that have the address can connect.
        if config.announce
            && let Err(error) = relay.announce(config.announce_name.as_deref())
        {
            tracing::warn!(%error, "relay not announced");
        }
        relay
    }
}
