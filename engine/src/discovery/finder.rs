//! Searches mDNS announcements for a group's relay when the relay stops answering.
//!
//! This task does the I/O for [`crate::core::discovery::finding`], which makes the decisions. It feeds events
//! to that state machine, probes candidate addresses, and has the group store the one that works.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{OptionFuture, join3};
use sealpost_protocol::address::RelayAddress;
use tokio::sync::watch;
use tokio::task::AbortHandle;
use tokio::time::{sleep, timeout};

use super::candidates::{announced, outside, public_addresses};
use super::{Discovery, Wish, locating, per_relay, stand_ins, stated};
use crate::core::discovery::finding::{Finding, Look, RelayPlaces};
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::status::{ConnectFailure, Connection};
use crate::core::timing::FINDING_RECHECK_MS;
use crate::group::Engine;
use crate::group::actor::Routes;
use crate::net;
use crate::net::monitor::{self, MonitorGuard};
use crate::net::probe::probe_endpoints;
use crate::os::clock::Clock;

/// A relay that was found again.
#[derive(Clone, PartialEq, Eq)]
pub struct FoundAgain {
    /// Its addresses from now on; remembered already.
    pub places: RelayPlaces,
}

redacted_debug!(FoundAgain);

/// The search for one group's relays; ends when it is dropped or the group is closed.
///
/// It holds a handle of the group, which so stays open as long as this lives.
pub struct Finder {
    task: AbortHandle,
    search: per_relay::Search,
}

impl Drop for Finder {
    fn drop(&mut self) {
        self.task.abort();
    }
}

redacted_debug!(Finder);

impl Finder {
    /// Begins to watch over the relay of `engine`. `on_move` is called for every move, after it is
    /// durable. Has to be called inside a tokio runtime.
    pub fn begin(
        engine: Engine,
        discovery: Discovery,
        clock: Arc<dyn Clock>,
        on_move: impl Fn(FoundAgain) + Send + Sync + 'static,
    ) -> Self {
        let (noticed, changes) = watch::channel(());
        let monitor = monitor::watch(Arc::clone(&clock), move |notice| {
            if notice.network.is_some() {
                noticed.send_replace(());
            }
        });
        let listed = per_relay::Search {
            engine: engine.clone(),
            discovery: discovery.clone(),
            network_changes: changes.clone(),
            on_home_move: Arc::new(on_move),
        };
        let home = Search {
            routes: engine.actor().routes(),
            reported_route: None,
            is_public_stale: true,
            changes,
            _monitor: monitor,
            engine,
            wish: discovery.wish(Look::Away),
            discovery,
            clock,
            on_move: Arc::clone(&listed.on_home_move),
        };
        let searches = join3(
            home.run(),
            listed
                .clone()
                .run(stand_ins::is_searched, stand_ins::follow),
            listed.clone().run(stated::is_searched, stated::follow),
        );
        Self {
            task: tokio::spawn(searches).abort_handle(),
            search: listed,
        }
    }

    pub(super) const fn search(&self) -> &per_relay::Search {
        &self.search
    }

    /// Gives the search a few seconds to connect the group to another member's relay, and returns
    /// whether it has. A short-lived program calls this before it reports that it is offline.
    /// Returns `false` at once if the group has no such relay.
    pub fn wait_for_stand_in(&self) -> impl Future<Output = bool> + Send + use<> {
        locating::wait_for_connection(self.search.engine.actor().routes())
    }
}

struct Search {
    engine: Engine,
    routes: watch::Receiver<Routes>,
    reported_route: Option<(Option<RelayPlaces>, Connection)>,
    /// Public addresses arrive during a session, so they are read when that has changed.
    is_public_stale: bool,
    /// The network changed.
    changes: watch::Receiver<()>,
    _monitor: MonitorGuard,
    discovery: Discovery,
    clock: Arc<dyn Clock>,
    wish: Wish,
    on_move: Arc<dyn Fn(FoundAgain) + Send + Sync>,
}

impl Search {
    async fn run(mut self) {
        let Some(places) = self.first_places().await else {
            return;
        };
        let mut finding = Finding::new(places);
        // Nobody knows where this computer was before.
        finding.handle_network_change(self.clock.now_ms());
        let mut public = Vec::new();
        loop {
            let now_ms = self.clock.now_ms();
            self.take_route(&mut finding, now_ms);
            if std::mem::take(&mut self.is_public_stale) {
                public = public_addresses(&self.engine).await;
            }
            finding.handle_public(outside(&public));
            let key = *finding.places().given.public_key();
            self.wish.look_for(key);
            finding.handle_announced(announced(&self.discovery, &key));
            // A query would tell the local network what the proxy is meant to hide.
            let is_proxied = net::is_proxied(finding.places().current().host());
            self.wish.set(if is_proxied {
                Look::Away
            } else {
                finding.look(now_ms)
            });
            if let Some(address) = finding.next_trial(now_ms) {
                self.try_at(&address, &mut finding).await;
                continue;
            }
            let wait = finding.next_wakeup(now_ms).map(|due| {
                // Never zero: a clock that stands still must not make this task spin.
                Duration::from_millis(due.saturating_sub(now_ms).max(10))
            });
            let timer = OptionFuture::from(wait.map(sleep));
            tokio::select! {
                changed = self.routes.changed() => if changed.is_err() { return },
                Ok(()) = self.changes.changed() => {
                    finding.handle_network_change(self.clock.now_ms());
                }
                () = self.discovery.changed() => {}
                Some(()) = timer => {}
            }
        }
    }

    /// Takes over how the relay is reached now.
    fn take_route(&mut self, finding: &mut Finding, now_ms: u64) {
        let route = self.routes.borrow_and_update().clone();
        if let Some(places) = &route.places {
            finding.handle_places(places.clone());
        }
        let listed = route.relays.iter().find(|(one, _)| one.is_home);
        finding.set_dropped(listed.is_some_and(|(home, _)| home.role == RelayRole::Dropped));
        finding.set_by_vpn(listed.is_some_and(|(home, _)| home.is_by_vpn));
        // Only what is new: a session that seems to be up is no answer of the relay.
        let home = Some((route.places, route.connection));
        if self.reported_route != home {
            finding.handle_connection(route.connection, now_ms);
            self.reported_route = home;
            self.is_public_stale = true;
        }
    }

    /// Asks for the proof at an address, unless the network changes meanwhile.
    async fn try_at(&mut self, address: &RelayAddress, finding: &mut Finding) {
        let (recheck, limit_ms) = (
            finding.address_to_recheck(),
            finding.trial_limit_ms(address),
        );
        let answer = tokio::select! {
            answer = probe(&self.engine, address, limit_ms, recheck) => Some(answer),
            Ok(()) = self.changes.changed() => None,
        };
        let now_ms = self.clock.now_ms();
        let Some(answer) = answer else {
            return finding.handle_network_change(now_ms);
        };
        // The session may have come up meanwhile, or somebody chose another relay.
        self.take_route(finding, now_ms);
        let from = finding.places().clone();
        if let Some(places) = finding.handle_tried(answer, now_ms) {
            self.remember(from, places).await;
        }
    }

    /// Waits until the group has a relay.
    async fn first_places(&mut self) -> Option<RelayPlaces> {
        let known = self
            .routes
            .wait_for(|route| route.places.is_some())
            .await
            .ok()?;
        known.places.clone()
    }

    /// Has the group remember where its relay is, unless it was given another one during the
    /// trial. A store that can't be written is no reason to stay away: the search goes on, and
    /// finds it again.
    async fn remember(&self, from: RelayPlaces, places: RelayPlaces) {
        let moved = self.engine.actor().set_relay(Some(from), places.clone());
        if moved.await == Ok(true) {
            tracing::debug!("the relay was found again");
            (self.on_move)(FoundAgain { places });
        }
    }
}

/// Probes `address`. If the relay answers there and at `current` too, it hasn't moved: the group
/// reconnects, and the trial counts as failed.
async fn probe(
    engine: &Engine,
    address: &RelayAddress,
    limit_ms: Option<u64>,
    current: Option<RelayAddress>,
) -> Connection {
    let limit = limit_ms.map_or(Duration::MAX, Duration::from_millis);
    let answer = timeout(limit, probe_endpoints(address)).await;
    let answer = answer.unwrap_or(Connection::Disconnected(Some(ConnectFailure::NoAnswer)));
    if let (Connection::Connected, Some(current)) = (answer, current) {
        let recheck = timeout(
            Duration::from_millis(FINDING_RECHECK_MS),
            probe_endpoints(&current),
        );
        if recheck.await == Ok(Connection::Connected) {
            engine.reconnect();
            return Connection::Disconnected(None);
        }
    }
    answer
}
