//! Searches for the listed relays other than home, with one task for each.
//!
//! The tasks do the I/O for [`StandInFinding`], which makes the decisions.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::OptionFuture;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_local;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

use super::Discovery;
use super::candidates::announced;
use crate::core::discovery::finding::{Look, StandInFinding};
use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::status::Connection;
use crate::core::timing::{FINDING_LOCAL_TRIAL_MS, FINDING_STAND_IN_MS};
use crate::group::Engine;
use crate::group::actor::Routes;
use crate::net;
use crate::net::probe::probe_endpoints;

#[derive(Clone)]
pub(super) struct Search {
    pub(super) engine: Engine,
    pub(super) discovery: Discovery,
    pub(super) network_changes: watch::Receiver<()>,
}

impl Search {
    /// Keeps a task running for each relay that is searched for.
    pub(super) async fn run(self) {
        let mut routes = self.engine.actor().routes();
        let (mut tasks, mut running) = (JoinSet::new(), BTreeSet::new());
        loop {
            for (route, _) in searched(&routes.borrow_and_update()) {
                if running.insert(route.key) {
                    let (search, key) = (self.clone(), route.key);
                    tasks.spawn(async move {
                        search.follow(key).await;
                        key
                    });
                }
            }
            tokio::select! {
                biased;
                changed = routes.changed() => if changed.is_err() { return },
                Some(Ok(key)) = tasks.join_next() => { running.remove(&key); }
            }
        }
    }

    /// Searches for one relay whenever it is missing, until it leaves the list.
    async fn follow(mut self, key: NoisePublic) {
        let (mut routes, wish) = (
            self.engine.actor().routes(),
            self.discovery.wish(Look::Away),
        );
        wish.look_for(key);
        let (mut finding, started) = (StandInFinding::default(), Instant::now());
        let elapsed_ms = || u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX);
        loop {
            let listed = searched(&routes.borrow_and_update())
                .find(|(one, _)| one.key == key)
                .cloned();
            let Some((route, connection)) = listed else {
                return;
            };
            let now_ms = elapsed_ms();
            let connection = route.address.is_some().then_some(connection);
            finding.handle_connection(connection, route.has_zone(), now_ms);
            // A query would tell the local network what the proxy is meant to hide.
            wish.set(net::proxy_in_use().map_or(finding.look(now_ms), |_| Look::Away));
            if finding.is_missing() {
                finding.handle_candidates(self.candidates(&route));
            }
            if let Some(address) = finding.next_trial(now_ms) {
                self.try_at(address).await;
                continue;
            }
            let due = finding
                .next_wakeup(now_ms)
                .map(|due_ms| started + Duration::from_millis(due_ms));
            tokio::select! {
                changed = routes.changed() => if changed.is_err() { return },
                Ok(()) = self.network_changes.changed() => finding.handle_network_change(elapsed_ms()),
                () = self.discovery.changed() => {}
                Some(()) = OptionFuture::from(due.map(sleep_until)) => {}
            }
        }
    }

    /// The announced addresses, beginning with the current one, and then the listed one.
    fn candidates(&self, route: &RelayRoute) -> Vec<RelayAddress> {
        let is_new = |address: &RelayAddress| route.address.as_ref() != Some(address);
        let services = announced(&self.discovery, &route.key).into_iter();
        let mut candidates: Vec<_> = services.flat_map(|service| service.addresses).collect();
        candidates.sort_by_key(is_new);
        candidates.extend(
            route
                .shared_address
                .clone()
                .filter(is_new)
                .map(RelayAddress::public_only),
        );
        candidates
    }

    /// Has the group store and dial `address`, if the relay proves its key there.
    async fn try_at(&self, address: RelayAddress) {
        let limit = match address.ip().is_some_and(is_local) {
            true => Duration::from_millis(FINDING_LOCAL_TRIAL_MS),
            false => Duration::MAX,
        };
        if timeout(limit, probe_endpoints(&address)).await != Ok(Connection::Connected) {
            return;
        }
        let (actor, key) = (self.engine.actor(), *address.public_key());
        let stored = actor.change(move |device, _, _| {
            let has_zone = device.relay_route(key).is_some_and(RelayRoute::has_zone);
            // The session may have come up at the current address during the trial.
            if has_zone || device.relay_connection(key) != Connection::Connected {
                device.handle_relay_found(address);
            }
        });
        // If the store fails, the relay stays missing and is found again.
        if stored.await.is_ok() {
            actor.hurry_relay(key);
        }
    }
}

/// Waits a few seconds for a relay that is searched for to be connected, if there is such a relay.
pub(super) async fn wait_for_connection(mut routes: watch::Receiver<Routes>) -> bool {
    if searched(&routes.borrow()).next().is_none() {
        return false;
    }
    let connected = routes
        .wait_for(|routes| searched(routes).any(|(_, state)| *state == Connection::Connected));
    let limit = Duration::from_millis(FINDING_STAND_IN_MS);
    matches!(timeout(limit, connected).await, Ok(Ok(_)))
}

/// The other members' relays, and the servers that are known only in the local network. A server
/// with a name or a public address keeps that, because it works from everywhere.
fn searched(routes: &Routes) -> impl Iterator<Item = &(RelayRoute, Connection)> {
    routes.relays.iter().filter(|(route, _)| {
        let is_local = route
            .address
            .as_ref()
            .is_none_or(|one| one.ip().is_some_and(is_local));
        let is_other = route.role == RelayRole::Active && !route.is_home && !route.is_own;
        is_other && (route.host.is_some() || is_local)
    })
}
