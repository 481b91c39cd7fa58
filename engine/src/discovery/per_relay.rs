//! What the searches for a group's listed relays share: their inputs, and one task for each relay.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::{Discovery, FoundAgain};
use crate::core::group::relays::relay_list::RelayRoute;
use crate::core::status::Connection;
use crate::group::Engine;
use crate::group::actor::Routes;

/// Whether a search is responsible for a relay.
pub(super) type Selector = fn(&RelayRoute) -> bool;

#[derive(Clone)]
pub(super) struct Search {
    pub(super) engine: Engine,
    pub(super) discovery: Discovery,
    pub(super) network_changes: watch::Receiver<()>,
    pub(super) on_home_move: Arc<dyn Fn(FoundAgain) + Send + Sync>,
}

impl Search {
    /// Keeps a task running for each relay, for as long as `selects` accepts it.
    pub(super) async fn run<T>(self, selects: Selector, task: fn(Self, Followed) -> T)
    where
        T: Future<Output = ()> + Send + 'static,
    {
        let mut routes = self.engine.actor().routes();
        let (mut tasks, mut running) = (JoinSet::new(), BTreeSet::new());
        loop {
            for (route, _) in &routes.borrow_and_update().relays {
                if selects(route) && running.insert(route.key) {
                    let key = route.key;
                    let followed = Followed {
                        key,
                        selects,
                        routes: self.engine.actor().routes(),
                        started: Instant::now(),
                    };
                    let task = task(self.clone(), followed);
                    tasks.spawn(async move {
                        task.await;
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

    /// Has the group store and dial `address`, at which its relay has just proven its key.
    pub(super) async fn move_to(&self, address: RelayAddress) {
        let (actor, key) = (self.engine.actor(), *address.public_key());
        let routes = actor.routes().borrow().clone();
        // If the store fails, the relay stays missing and is found again.
        if let Some(from) = routes.places.filter(|home| *home.given.public_key() == key) {
            let places = from.moved_to(&address);
            if routes.connection != Connection::Connected
                && actor.set_relay(Some(from), places.clone()).await == Ok(true)
            {
                (self.on_home_move)(FoundAgain { places });
            }
            return;
        }
        let stored = actor.change(move |device, _, _| {
            let has_zone = device.relay_route(key).is_some_and(RelayRoute::has_zone);
            // The session may have come up at the current address during the trial.
            if has_zone || device.relay_connection(key) != Connection::Connected {
                device.handle_relay_found(address);
            }
        });
        if stored.await.is_ok() {
            actor.hurry_relay(key);
        }
    }
}

/// One relay, as its task sees it.
pub(super) struct Followed {
    pub(super) key: NoisePublic,
    selects: Selector,
    routes: watch::Receiver<Routes>,
    started: Instant,
}

impl Followed {
    /// The relay's route, and its connection if it has an address. `None` ends the task.
    pub(super) fn read(&mut self) -> Option<(RelayRoute, Option<Connection>)> {
        self.routes.has_changed().ok()?;
        let routes = self.routes.borrow_and_update();
        let (route, connection) = routes.relays.iter().find(|(of, _)| of.key == self.key)?;
        let connection = route.address.is_some().then_some(*connection);
        (self.selects)(route).then(|| (route.clone(), connection))
    }

    /// The time since the task started.
    pub(super) fn now_ms(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Waits until the routes change, or until `due_ms`.
    pub(super) async fn wait(&mut self, due_ms: Option<u64>) {
        let due = due_ms.map(|due_ms| self.started + Duration::from_millis(due_ms));
        tokio::select! {
            _ = self.routes.changed() => {}
            Some(()) = OptionFuture::from(due.map(sleep_until)) => {}
        }
    }
}
