//! Looks once for a relay, on behalf of a program that doesn't run long enough for the searches.

use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::select_ok;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::time::timeout;

use super::candidates::announced_addresses;
use super::per_relay::Search;
use super::stated::first_to_answer;
use super::{Discovery, Finder, stand_ins, stated};
use crate::core::discovery::finding::Look;
use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::status::Connection;
use crate::core::timing::{FINDING_DOUBT_TRIALS_MAX, FINDING_ONCE_MS, FINDING_STAND_IN_MS};
use crate::group::actor::Routes;
use crate::net;

impl Finder {
    /// Tries a member's relay at its stated and announced addresses, and returns whether it
    /// answers at one of them. The group uses that address from then on.
    pub fn locate(&self, relay: NoisePublic) -> impl Future<Output = bool> + Send + use<> {
        locate(self.search().clone(), relay)
    }
}

async fn locate(search: Search, key: NoisePublic) -> bool {
    let routes = search.engine.actor().routes().borrow().relays.clone();
    let route = routes.into_iter().find(|(route, _)| route.key == key);
    let Some((route, _)) = route.filter(|(route, _)| is_hosted_by_another(route)) else {
        return false;
    };
    let searches = [
        first_to_answer(stated::addresses(&route)).boxed(),
        first_announced(search.discovery.clone(), key).boxed(),
    ];
    let searches = searches.map(|search| search.map(|found| found.ok_or(())));
    let Ok((address, _other)) = select_ok(searches).await else {
        return false;
    };
    if Some(&address) != route.guarded_address().as_ref() {
        search.move_to(address).await;
    }
    true
}

fn is_hosted_by_another(route: &RelayRoute) -> bool {
    route.role == RelayRole::Active && route.host.is_some() && !route.is_own
}

/// Queries the network briefly, and returns an announced address at which the relay proves its key.
async fn first_announced(mut discovery: Discovery, key: NoisePublic) -> Option<RelayAddress> {
    // A query would tell the local network what the proxy is meant to hide.
    if net::proxy_in_use().is_some() {
        return None;
    }
    let wish = discovery.wish(Look::Ask);
    wish.look_for(key);
    let found = async {
        let mut tried = Vec::new();
        while !discovery.is_blocked() {
            let mut addresses = announced_addresses(&discovery, &key);
            addresses.retain(|address| !tried.contains(address) && !address.has_zone());
            addresses.truncate(FINDING_DOUBT_TRIALS_MAX.saturating_sub(tried.len()));
            tried.extend(addresses.iter().cloned());
            if let Some(address) = first_to_answer(addresses).await {
                return Some(address);
            }
            discovery.changed().await;
        }
        None
    };
    let limit = Duration::from_millis(FINDING_ONCE_MS);
    timeout(limit, found).await.ok().flatten()
}

/// Waits a few seconds for a relay that is searched for to be connected, if there is such a relay.
pub(super) async fn wait_for_connection(mut routes: watch::Receiver<Routes>) -> bool {
    let mut searched = routes.borrow().relays.clone();
    searched.retain(|(route, _)| stand_ins::is_searched(route) || stated::is_searched(route));
    let is_found = |(route, connection): &(RelayRoute, Connection)| {
        *connection == Connection::Connected && searched.iter().any(|(of, _)| of.key == route.key)
    };
    if searched.is_empty() {
        return false;
    }
    let connected = routes.wait_for(|routes| routes.relays.iter().any(is_found));
    let limit = Duration::from_millis(FINDING_STAND_IN_MS);
    matches!(timeout(limit, connected).await, Ok(Ok(_)))
}
