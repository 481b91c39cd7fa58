//! The relay's only task that writes to inboxes. It commits all queued commands in one transaction.
//!
//! A commit is never cancelled. If it times out, its pushes are answered as unavailable, and so is
//! every command that arrives before the commit has finished.

use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use deadpool_postgres::Client;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::accounts::{Push, Rules};
use super::signed;
use super::statements::{Statements, Work, Written};
use crate::backend::Registrations as _;
use crate::cluster::connection::{Primary, TIMEOUT};
use crate::cluster::database::Database;
use crate::cluster::registrations::ClusterRegistrations;
use crate::store::database_error::DatabaseError;
use crate::store::{BlobId, PutAnswer, PutFailure, Seconds, StoreError};

/// The maximum number of commands in one batch.
const BATCH_COMMANDS_MAX: usize = 1_024;

/// Blobs to delete.
pub(super) enum Removal {
    Acknowledged(NoisePublic, Vec<BlobId>),
    Expired(Vec<NoisePublic>, Seconds),
}

/// Pushes that go into the same transaction, one directly after the other.
pub(super) type PutGroup = Vec<(Push, PutAnswer)>;

type Reply = oneshot::Sender<Result<(), StoreError>>;

enum Command {
    Put(PutGroup),
    /// Deletes blobs. It carries the primary that issued the ids, as a failover invalidates them.
    Remove(Arc<Primary>, Removal, Reply),
    Close,
}

/// The channel to the writer task. It can be unbounded, because each push holds a reservation from
/// a limited memory budget, and a session awaits each removal before it sends another.
#[derive(Clone)]
pub(super) struct Queue(mpsc::UnboundedSender<Command>);

impl Queue {
    pub(super) fn put(&self, group: PutGroup) {
        // If the writer has stopped, `group` is dropped, and its tickets report a closed store.
        let _ = self.0.send(Command::Put(group));
    }

    pub(super) async fn remove(
        &self,
        on: Arc<Primary>,
        removal: Removal,
    ) -> Result<(), StoreError> {
        let (reply, result) = oneshot::channel();
        let _ = self.0.send(Command::Remove(on, removal, reply));
        result.await.unwrap_or(Err(StoreError::Closed))
    }

    /// Returns when everything that was queued has been written.
    pub(super) async fn close(&self) {
        let _ = self.0.send(Command::Close);
        self.0.closed().await;
    }
}

/// Starts the writer, which ends at the latest when the database is closed.
pub(super) fn spawn(
    database: Arc<Database>,
    registrations: Arc<ClusterRegistrations>,
    rules: Rules,
) -> Queue {
    let ((sender, commands), closed) = (mpsc::unbounded_channel(), database.closed.clone());
    let writer = Writer {
        database,
        registrations,
        rules,
        connection: None,
    };
    tokio::spawn(closed.run_until_cancelled_owned(writer.run(commands)));
    Queue(sender)
}

/// The reply channels of the commands in the current batch.
#[derive(Default)]
struct Waiting {
    pushes: Vec<PutAnswer>,
    removals: Vec<Reply>,
    is_closing: bool,
}

impl Waiting {
    fn add(&mut self, command: Command, work: &mut Work) {
        match command {
            Command::Put(group) => {
                for (push, answer) in group {
                    work.now = work.now.max(Some(Seconds::at(push.now_ms)));
                    work.pushes.push(push);
                    self.pushes.push(answer);
                }
            }
            Command::Remove(primary, _, reply) if primary.lost.is_cancelled() => {
                let _ = reply.send(Err(StoreError::Io));
            }
            Command::Remove(_, Removal::Acknowledged(owner, blobs), reply) => {
                let ids = blobs.iter().map(|blob| (owner, signed(blob.as_u64())));
                work.acknowledged.extend(ids);
                self.removals.push(reply);
            }
            Command::Remove(_, Removal::Expired(keys, now), reply) => {
                work.now = work.now.max(Some(now));
                work.expiring.extend(keys);
                self.removals.push(reply);
            }
            Command::Close => self.is_closing = true,
        }
    }

    fn answer_removals(&mut self, result: Result<(), StoreError>) {
        for reply in self.removals.drain(..) {
            let _ = reply.send(result);
        }
    }

    fn fail_pushes(&mut self, error: DatabaseError) {
        for answer in self.pushes.drain(..) {
            answer.finish(Err(PutFailure::Store(error.into())));
        }
    }

    fn fail(&mut self, error: DatabaseError) {
        self.fail_pushes(error);
        self.answer_removals(Err(error.into()));
    }
}

type Commands = mpsc::UnboundedReceiver<Command>;

struct Writer {
    database: Arc<Database>,
    registrations: Arc<ClusterRegistrations>,
    rules: Rules,
    /// A dedicated connection, so the writer doesn't wait for the pool. A failover closes it.
    connection: Option<Client>,
}

impl Writer {
    async fn run(mut self, mut commands: Commands) {
        let (mut queued, mut waiting) = (Vec::new(), Waiting::default());
        while !waiting.is_closing && commands.recv_many(&mut queued, BATCH_COMMANDS_MAX).await > 0 {
            // Get the primary first. `add` rejects removals whose primary has been lost, so all
            // that remain refer to this one.
            let (primary, mut work) = (self.database.primary(), Work::default());
            queued
                .drain(..)
                .for_each(|command| waiting.add(command, &mut work));
            match primary {
                Ok(primary) => {
                    self.write_batch(&primary, work, &mut waiting, &mut commands)
                        .await
                }
                Err(error) => waiting.fail(error),
            }
        }
    }

    async fn write_batch(
        &mut self,
        primary: &Primary,
        mut work: Work,
        waiting: &mut Waiting,
        commands: &mut Commands,
    ) {
        let metrics = Arc::clone(&self.database.metrics);
        while !(waiting.pushes.is_empty() && waiting.removals.is_empty()) {
            let began = Instant::now();
            match self.write_in_time(primary, &work, waiting, commands).await {
                Ok(Written { verdicts, expired }) => {
                    metrics.commit(waiting.pushes.len(), began.elapsed());
                    metrics.expired.inc_by(expired);
                    for (answer, verdict) in waiting.pushes.drain(..).zip(verdicts) {
                        answer.finish(verdict.map(drop).map_err(PutFailure::Rejected));
                    }
                    waiting.answer_removals(Ok(()));
                }
                Err(error) => {
                    metrics.failures.inc();
                    self.database.note(error);
                    // Retry the removals without the pushes, because removals can free a full disk.
                    match std::mem::take(&mut work.pushes).is_empty() {
                        true => waiting.fail(error),
                        false => waiting.fail_pushes(error),
                    }
                }
            }
        }
    }

    /// Writes a batch. On a timeout, it fails `waiting` and all new commands until the write ends.
    async fn write_in_time(
        &mut self,
        primary: &Primary,
        work: &Work,
        waiting: &mut Waiting,
        commands: &mut Commands,
    ) -> Result<Written, DatabaseError> {
        let database = Arc::clone(&self.database);
        let mut writing = pin!(self.write(primary, work));
        if let Ok(result) = timeout(TIMEOUT, &mut writing).await {
            return result;
        }
        let error = database.note(DatabaseError::TimedOut);
        loop {
            waiting.fail(error);
            tokio::select! {
                _ = &mut writing => return Err(error),
                Some(command) = commands.recv() => waiting.add(command, &mut Work::default()),
            }
        }
    }

    async fn write(&mut self, primary: &Primary, work: &Work) -> Result<Written, DatabaseError> {
        let client = match self.connection.take().filter(|client| !client.is_closed()) {
            Some(client) => client,
            None => primary.client().await?,
        };
        let statements = Statements {
            client: self.connection.insert(client),
            rules: self.rules,
            registry: &self.registrations.registry(),
            notifier: &self.database.notifier,
        };
        let result = statements.write(work).await;
        if result.is_err() {
            // A rollback fails only if the connection is closed, which also ends the transaction.
            let _ = statements.client.batch_execute("ROLLBACK").await;
        }
        result
    }
}
