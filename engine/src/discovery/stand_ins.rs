//! Searches the mDNS announcements for the listed relays other than home.
//!
//! The tasks do the I/O for [`StandInFinding`], which makes the decisions.

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_local;
use tokio::time::timeout;

use super::candidates::announced_addresses;
use super::per_relay::{Followed, Search};
use crate::core::discovery::finding::{Look, StandInFinding};
use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::status::Connection;
use crate::core::timing::FINDING_LOCAL_TRIAL_MS;
use crate::net;
use crate::net::probe::probe_endpoints;

/// Selects the other members' relays, and the servers that are known only in the local network. A
/// server with a name or a public address keeps that, because it works from everywhere.
pub(super) fn is_searched(route: &RelayRoute) -> bool {
    let address = route.address.as_ref();
    let is_local = address.is_none_or(|one| one.ip().is_some_and(is_local));
    let is_other = route.role == RelayRole::Active && !route.is_home && !route.is_own;
    is_other && (route.host.is_some() || is_local)
}

/// Searches for one relay whenever it is missing.
pub(super) async fn follow(mut search: Search, mut relay: Followed) {
    let wish = search.discovery.wish(Look::Away);
    wish.look_for(relay.key);
    let mut finding = StandInFinding::default();
    while let Some((route, connection)) = relay.read() {
        let now_ms = relay.now_ms();
        finding.handle_connection(connection, route.has_zone(), now_ms);
        // A query would tell the local network what the proxy is meant to hide.
        wish.set(net::proxy_in_use().map_or(finding.look(now_ms), |_| Look::Away));
        if finding.is_missing() {
            let mut candidates = announced_addresses(&search.discovery, &route.key);
            candidates.sort_by_key(|address| route.address.as_ref() != Some(address));
            finding.handle_candidates(candidates);
        }
        if let Some(address) = finding.next_trial(now_ms) {
            if answers_at(&address).await {
                search.move_to(address).await;
            }
            continue;
        }
        tokio::select! {
            () = relay.wait(finding.next_wakeup(now_ms)) => {}
            Ok(()) = search.network_changes.changed() => finding.handle_network_change(relay.now_ms()),
            () = search.discovery.changed() => {}
        }
    }
}

async fn answers_at(address: &RelayAddress) -> bool {
    let limit = match address.ip().is_some_and(is_local) {
        true => Duration::from_millis(FINDING_LOCAL_TRIAL_MS),
        false => Duration::MAX,
    };
    timeout(limit, probe_endpoints(address)).await == Ok(Connection::Connected)
}
