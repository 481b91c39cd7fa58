//! Wormhole mailboxes in the database: commands go to the writer, replays to the readers. The
//! writer queues each message for the connections that get it.

use std::sync::Arc;

use async_trait::async_trait;
use rusqlite::Connection;
use tokio::sync::oneshot;

use super::super::StoreError;
use super::super::wormhole_table::{WormholeCommand, WormholeSums};
use super::super::wormhole_transaction::{Replay, replay};
use super::super::wormholes::{Interruption, Live, Subscriber, WormholeClient, WormholeStore};
use super::super::writer::Write;
use super::SqliteStore;
use crate::wormhole::{Answer, AppId, Outcome, Request, Rules, Side};

#[async_trait]
impl WormholeStore for Arc<SqliteStore> {
    fn connect(&self) -> Box<dyn WormholeClient> {
        Box::new(LocalClient {
            subscriber: self.shared_wormholes.subscriber(),
            store: Self::clone(self),
        })
    }

    async fn replay(&self, mailbox: u64, range: (u64, u64)) -> Result<Replay, StoreError> {
        let read = move |connection: &Connection| replay(connection, mailbox, range);
        self.readers.run(read).await
    }

    async fn prune(&self, rules: Rules, moments: (u64, u64)) -> Result<bool, StoreError> {
        let (started_ms, now_ms) = moments;
        let (answer, outcome) = oneshot::channel();
        let command = WormholeCommand::Prune { started_ms, answer };
        self.queue(Write::Wormhole(Box::new((command, rules, now_ms))));
        outcome.await.unwrap_or(Err(StoreError::Closed))
    }

    fn stats(&self) -> (WormholeSums, u64) {
        self.shared_wormholes.stats()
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
        (rules, now_ms): (Rules, u64),
    ) -> Result<Answer<Outcome>, StoreError> {
        let (answer, outcome) = oneshot::channel();
        let command = WormholeCommand::Ask {
            who,
            request,
            seat: self.subscriber.seat(),
            answer,
        };
        let write = Write::Wormhole(Box::new((command, rules, now_ms)));
        self.store.queue(write);
        outcome.await.unwrap_or(Err(StoreError::Closed))
    }

    fn try_next(&mut self) -> Option<Result<Live, Interruption>> {
        self.subscriber.try_next()
    }

    async fn next(&mut self) -> Result<Live, Interruption> {
        self.subscriber.next().await
    }
}
