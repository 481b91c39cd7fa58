//! Wormhole mailboxes in SQLite. The writer queues each message for the connections that get it.

use std::sync::Arc;

use async_trait::async_trait;

use crate::backend::{Interruption, WormholeClient, WormholeStore};
use crate::store::wormhole_transaction::Replay;
use crate::store::{Live, SqliteStore, StoreError, Subscriber, WormholeSums};
use crate::wormhole::{Answer, AppId, Outcome, Request, Rules, Side};

pub(super) struct LocalWormholes(pub(super) Arc<SqliteStore>);

#[async_trait]
impl WormholeStore for LocalWormholes {
    fn connect(&self) -> Box<dyn WormholeClient> {
        Box::new(LocalClient {
            subscriber: self.0.subscriber(),
            store: Arc::clone(&self.0),
        })
    }

    async fn replay(&self, mailbox: u64, range: (u64, u64)) -> Result<Replay, StoreError> {
        self.0.replay_wormhole(mailbox, range).await
    }

    async fn prune(&self, rules: Rules, moments: (u64, u64)) -> Result<bool, StoreError> {
        self.0.prune_wormholes(rules, moments).await
    }

    fn stats(&self) -> (WormholeSums, u64) {
        self.0.wormhole_stats()
    }
}

struct LocalClient {
    store: Arc<SqliteStore>,
    subscriber: Subscriber,
}

#[async_trait]
impl WormholeClient for LocalClient {
    async fn ask(
        &mut self,
        who: (AppId, Side),
        request: Request,
        under: (Rules, u64),
    ) -> Result<Answer<Outcome>, StoreError> {
        let asking = self
            .store
            .ask_wormhole(&self.subscriber, who, request, under);
        asking.await
    }

    fn try_next(&mut self) -> Option<Result<Live, Interruption>> {
        let live = self.subscriber.try_next()?;
        Some(live.map_err(|_| Interruption::QueueFull))
    }

    async fn next(&mut self) -> Result<Live, Interruption> {
        let live = self.subscriber.next().await;
        live.map_err(|_| Interruption::QueueFull)
    }
}
