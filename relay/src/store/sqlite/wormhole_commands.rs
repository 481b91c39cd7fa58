//! Wormhole mailboxes in the database: commands go to the writer, replays to the readers.

use rusqlite::Connection;
use tokio::sync::oneshot;

use super::super::StoreError;
use super::super::wormhole_table::{WormholeCommand, WormholeSums};
use super::super::wormhole_transaction::{Replay, replay};
use super::super::wormholes::Subscriber;
use super::super::writer::Write;
use super::SqliteStore;
use crate::wormhole::{Answer, AppId, Outcome, Request, Rules, Side};

impl SqliteStore {
    /// A connection that has nothing open yet.
    pub(crate) fn subscriber(&self) -> Subscriber {
        self.shared_wormholes.subscriber()
    }

    /// Does what a connection asks for, and answers once it is durable. What that sends to
    /// the connection itself is in its queue by then.
    pub(crate) async fn ask_wormhole(
        &self,
        subscriber: &Subscriber,
        who: (AppId, Side),
        request: Request,
        (rules, now_ms): (Rules, u64),
    ) -> Result<Answer<Outcome>, StoreError> {
        let (answer, outcome) = oneshot::channel();
        let command = WormholeCommand::Ask {
            who,
            request,
            seat: subscriber.seat(),
            answer,
        };
        self.queue(Write::Wormhole(Box::new((command, rules, now_ms))));
        outcome.await.unwrap_or(Err(StoreError::Closed))
    }

    /// Prunes some of the mailboxes whose time is over; whether there may be more. The endpoint has
    /// been open since `started_ms`.
    pub(crate) async fn prune_wormholes(
        &self,
        rules: Rules,
        (started_ms, now_ms): (u64, u64),
    ) -> Result<bool, StoreError> {
        let (answer, outcome) = oneshot::channel();
        let command = WormholeCommand::Prune { started_ms, answer };
        self.queue(Write::Wormhole(Box::new((command, rules, now_ms))));
        outcome.await.unwrap_or(Err(StoreError::Closed))
    }

    /// The messages of a mailbox whose arrival is in a range, the first of them.
    pub(crate) async fn replay_wormhole(
        &self,
        mailbox: u64,
        range: (u64, u64),
    ) -> Result<Replay, StoreError> {
        let read = move |connection: &Connection| replay(connection, mailbox, range);
        self.readers.run(read).await
    }

    /// What is stored, and how many connections have a mailbox open.
    pub(crate) fn wormhole_stats(&self) -> (WormholeSums, u64) {
        self.shared_wormholes.stats()
    }
}
