//! Reaches the relay's ports as a session would: through the proxy if one is set, and over
//! WebSocket if TCP fails.

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::PortFact;
use super::ports::{self, PortsProbe, Target};
use crate::core::status::ConnectFailure;
use crate::core::timing::RELAY_TEST_PORT_MS;
use crate::net::dial::RawConnection;
use crate::net::session::fallback::{Port, has_fallback};
use crate::net::timing::Timing;
use crate::net::{self, Transport};

/// Connects to both ports. If neither transport reaches them, returns what TCP found.
pub(super) async fn probe(relay: RelayAddress) -> PortsProbe {
    let mut websocket = JoinSet::new();
    if has_fallback(&relay) {
        websocket.spawn(probe_over(Transport::WebSocket, relay.clone()));
    }
    let mut tcp = match net::is_proxied(relay.host()) {
        true => probe_over(Transport::Tcp, relay.clone()).await,
        false => ports::probe(relay.clone()).await,
    };
    let is_open = |probed: &PortsProbe| probed.receive.is_some() && probed.push.is_some();
    if is_open(&tcp) {
        net::note_transport(relay.host(), Some(Transport::Tcp));
        if net::is_proxied(relay.host()) {
            // The clock step may outlast the relay's handshake deadline.
            (tcp.receive, tcp.push) = (None, None);
        }
        return tcp;
    }
    match websocket.join_next().await {
        Some(Ok(mut probed)) if is_open(&probed) => {
            net::note_transport(relay.host(), Some(Transport::WebSocket));
            // They have waited for TCP, and the relay's handshake deadline is near.
            (probed.receive, probed.push) = (None, None);
            probed
        }
        _ => tcp,
    }
}

async fn probe_over(transport: Transport, relay: RelayAddress) -> PortsProbe {
    let target = Target::Indirect(transport);
    let (receive, push) = tokio::join!(
        connect(&target, &relay, Port::Receive),
        connect(&target, &relay, Port::Push)
    );
    PortsProbe {
        target,
        look_up_took: Duration::ZERO,
        receive: receive.0,
        receive_fact: receive.1,
        receive_took: receive.2,
        push: push.0.map(|raw| (raw, Instant::now())),
        push_fact: push.1,
        push_took: push.2,
        network: ports::inspect_network(None),
    }
}

async fn connect(
    target: &Target,
    relay: &RelayAddress,
    port: Port,
) -> (Option<RawConnection>, PortFact, Duration) {
    let (begun, timing) = (Instant::now(), Timing::default());
    let limit = net::with_allowance(Duration::from_millis(RELAY_TEST_PORT_MS));
    let (raw, fact) = match timeout(limit, target.connect(&timing, relay, port)).await {
        Ok(Ok(raw)) => (Some(raw), PortFact::Open),
        Ok(Err(ConnectFailure::Refused)) => (None, PortFact::Refused),
        Ok(Err(_)) | Err(_) => (None, PortFact::Silent),
    };
    (raw, fact, begun.elapsed())
}
