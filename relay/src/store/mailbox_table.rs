//! The writer's access to the link mailbox tables. It runs the rules of [`crate::mailbox`] inside
//! the writer's transaction, and answers requests only after the writer has committed.
//!
//! Invariants:
//! - the index matches the tables, including the changes of the open transaction;
//! - deleted data is overwritten in the file. The relay can't decrypt envelopes, but a user who
//!   unpairs a device expects them to be gone.

use std::collections::VecDeque;
use std::collections::btree_map::Entry;

use bytes::Bytes;
use rusqlite::{Connection, Transaction};
use sealpost_protocol::link::key::{Direction, MailboxId};
use tokio::sync::oneshot;

use super::inboxes::SharedInboxes;
use super::mailboxes::{Changed, SharedMailboxes};
use super::{MailboxError, PutRoom, StoreError, StoreOpenError, mailbox_rows};
use crate::limits::charged_bytes;
use crate::mailbox::{
    Change, Claimed, EnvelopeDigest, MailboxAccess, MailboxIndex, Making, Refusal, Stored,
};
use crate::store::sql::SqlError;

/// The caller's end of a request. If the command is dropped unanswered, the store is closed.
pub(super) type Outcome<T> = oneshot::Receiver<Result<T, MailboxError>>;

/// An answer that waits for its commit.
type Kept = Box<dyn FnOnce(Result<(), StoreError>) + Send>;

/// Runs a command, or reports why it can't run. Returns the answer to keep until the commit.
type Job = Box<dyn FnOnce(Result<Turn<'_>, StoreError>) -> Option<Kept> + Send>;

/// What a command works with inside the transaction.
struct Turn<'a> {
    index: &'a mut MailboxIndex,
    inboxes: &'a SharedInboxes,
    /// Whether the command may make the store larger.
    may_add: bool,
}

/// What the writer needs to know about a command to schedule it.
#[derive(Clone, Copy, Eq, PartialEq)]
enum Kind {
    /// A claim that may create its mailbox.
    Create,
    /// A claim that creates nothing.
    Renew,
    Store,
    Delete,
    /// Nobody waits for it; the next sweep queues it again if it fails.
    Expire,
}

/// One request that may change a mailbox.
pub(super) struct MailboxCommand {
    mailbox: MailboxId,
    kind: Kind,
    /// Empty unless the command stores an Envelope.
    envelope: Bytes,
    job: Job,
}

impl MailboxCommand {
    /// Creates a command that answers with the result of `rule` once that is durable. It holds
    /// `room` until then, for as long as the Envelope is in memory.
    fn new<T: Send + 'static>(
        mailbox: MailboxId,
        kind: Kind,
        room: Option<PutRoom>,
        rule: impl FnOnce(Turn<'_>) -> Result<T, Refusal> + Send + 'static,
    ) -> (Self, Outcome<T>) {
        let (sender, outcome) = oneshot::channel();
        let send = move |answer: Result<Result<T, Refusal>, StoreError>| {
            drop(room);
            let answer = answer.map_err(MailboxError::Store);
            // Whoever asked may have gone; what is done is done all the same.
            let _ = sender.send(answer.and_then(|ruled| Ok(ruled?)));
        };
        let job: Job = Box::new(move |turn| match turn.map(rule) {
            Ok(ruled) => Some(Box::new(move |commit| send(commit.map(|()| ruled)))),
            Err(error) => {
                send(Err(error));
                None
            }
        });
        let command = Self {
            mailbox,
            kind,
            envelope: Bytes::new(),
            job,
        };
        (command, outcome)
    }

    pub(super) fn claim(
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> (Self, Outcome<Claimed>) {
        let kind = match making {
            Making::Below(_) => Kind::Create,
            _ => Kind::Renew,
        };
        Self::new(access.mailbox, kind, None, move |turn| {
            let making = match making {
                Making::Below(_) if !turn.may_add => Making::NoRoom,
                making => making,
            };
            turn.index.claim(&access, making, now_ms)
        })
    }

    /// Fails if the Envelope's length is wrong.
    pub(super) fn store(
        (access, direction): (MailboxAccess, Direction),
        (sequence, envelope): (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> Result<(Self, Outcome<Stored>), Refusal> {
        let put = (sequence, EnvelopeDigest::of(&envelope)?);
        let charge = charged_bytes(1, envelope.len() as u64);
        let (command, outcome) = Self::new(access.mailbox, Kind::Store, Some(room), move |turn| {
            let has_room = || turn.inboxes.lock().take_room(charge);
            turn.index.put(&access, direction, put, has_room, now_ms)
        });
        Ok((
            Self {
                envelope,
                ..command
            },
            outcome,
        ))
    }

    /// Creates a command whose `rule` removes a mailbox or some of its Envelopes.
    pub(super) fn delete<T: Send + 'static>(
        mailbox: MailboxId,
        rule: impl FnOnce(&mut MailboxIndex) -> Result<T, Refusal> + Send + 'static,
    ) -> (Self, Outcome<T>) {
        Self::new(mailbox, Kind::Delete, None, |turn| rule(turn.index))
    }

    pub(super) fn expire(mailbox: MailboxId, now_ms: u64) -> Self {
        Self {
            mailbox,
            kind: Kind::Expire,
            envelope: Bytes::new(),
            job: Box::new(move |turn| {
                turn.ok()?.index.expire(mailbox, now_ms);
                None
            }),
        }
    }

    /// Whether it may make the store larger.
    fn is_addition(&self) -> bool {
        matches!(self.kind, Kind::Create | Kind::Store)
    }

    /// Whether it may make it smaller.
    fn is_delete(&self) -> bool {
        matches!(self.kind, Kind::Delete | Kind::Expire)
    }

    /// Answers that it can't be done.
    fn fail(self, error: StoreError) {
        (self.job)(Err(error));
    }
}

/// The requests to mailboxes that share one transaction.
#[derive(Default)]
pub(super) struct MailboxBatch {
    commands: VecDeque<(MailboxCommand, u64)>,
    bytes: usize,
    /// Answers of the commands that were run.
    kept: Vec<Kept>,
    /// The mailboxes that were touched, as they were before.
    before: Changed,
    changes: Vec<Change>,
}

impl MailboxBatch {
    pub(super) fn add(&mut self, command: MailboxCommand, now_ms: u64) {
        self.bytes = self.bytes.saturating_add(command.envelope.len());
        self.commands.push_back((command, now_ms));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.commands.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.commands.len()
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Commands that somebody waits for.
    pub(super) fn waited_for(&self) -> usize {
        let is_waited_for = |(command, _): &&(MailboxCommand, u64)| command.kind != Kind::Expire;
        self.commands.iter().filter(is_waited_for).count()
    }

    /// Commands that may make the store larger.
    pub(super) fn additions(&self) -> usize {
        let is_addition = |(command, _): &&(MailboxCommand, u64)| command.is_addition();
        self.commands.iter().filter(is_addition).count()
    }

    /// Commands that may make it smaller.
    pub(super) fn has_deletes(&self) -> bool {
        self.commands.iter().any(|(command, _)| command.is_delete())
    }

    /// Answers those that make the store larger, and keeps the others.
    pub(super) fn without_additions(self, error: StoreError) -> Self {
        let mut rest = Self::default();
        for (mut command, now_ms) in self.commands {
            // A claim of what is there adds nothing, and devices ask for it before they take
            // anything away. As a renewal, the claim creates no mailbox.
            if command.kind == Kind::Create {
                command.kind = Kind::Renew;
            }
            if command.is_addition() {
                command.fail(error);
            } else {
                rest.add(command, now_ms);
            }
        }
        rest
    }

    /// Answers all of them.
    pub(super) fn fail(self, error: StoreError) {
        for kept in self.kept {
            kept(Err(error));
        }
        for (command, _) in self.commands {
            command.fail(error);
        }
    }
}

/// The tables and what the writer knows of them.
pub(super) struct MailboxTable {
    index: MailboxIndex,
}

impl MailboxTable {
    /// Reads the tables once.
    pub(super) fn load(connection: &Connection) -> Result<Self, StoreOpenError> {
        let index = mailbox_rows::load(connection, None)?;
        Ok(Self { index })
    }

    /// What endpoints may know of them.
    pub(super) fn shared(&self) -> SharedMailboxes {
        SharedMailboxes::new(self.index.clone())
    }

    /// What the Envelopes count against the bounds of the whole relay.
    pub(super) fn charged(&self) -> u64 {
        let stats = self.index.sums();
        charged_bytes(stats.envelopes, stats.bytes)
    }

    /// Runs the commands of a batch and writes what they change into the open transaction.
    pub(super) fn apply(
        &mut self,
        transaction: &Transaction<'_>,
        batch: &mut MailboxBatch,
        inboxes: &SharedInboxes,
    ) -> Result<(), SqlError> {
        let is_over = |(command, now_ms): &(MailboxCommand, u64)| {
            let mailbox = self.index.get(&command.mailbox);
            mailbox.is_some_and(|mailbox| mailbox.is_expired(*now_ms))
        };
        // Whoever claims a mailbox whose time is over deletes what was in it.
        let is_wiping = batch.has_deletes() || batch.commands.iter().any(is_over);
        // A setting of the connection, which no rollback takes back.
        if is_wiping {
            transaction.pragma_update(None, "secure_delete", true)?;
        }
        let applied = self.run_all(transaction, batch, inboxes);
        if is_wiping {
            transaction.pragma_update(None, "secure_delete", false)?;
        }
        applied
    }

    /// What isn't run when something fails stays in the batch, to be answered.
    fn run_all(
        &mut self,
        transaction: &Transaction<'_>,
        batch: &mut MailboxBatch,
        inboxes: &SharedInboxes,
    ) -> Result<(), SqlError> {
        while let Some((command, _)) = batch.commands.pop_front() {
            let id = command.mailbox;
            if let Entry::Vacant(before) = batch.before.entry(id) {
                before.insert(self.index.get(&id).cloned());
            }
            let turn = Turn {
                index: &mut self.index,
                inboxes,
                may_add: command.is_addition(),
            };
            batch.kept.extend((command.job)(Ok(turn)));
            for change in self.index.take_changes() {
                batch.changes.push(change);
                mailbox_rows::write(&**transaction, &change, &command.envelope)?;
            }
        }
        Ok(())
    }

    /// Shows what a commit has made durable, answers the batch, then tells the watches.
    pub(super) fn committed(
        &self,
        batch: MailboxBatch,
        mailboxes: &SharedMailboxes,
        inboxes: &SharedInboxes,
    ) {
        if batch.kept.is_empty() && batch.changes.is_empty() {
            return;
        }
        inboxes.lock().set_mailbox_charge(self.charged());
        let after = |id: MailboxId| (id, self.index.get(&id).cloned());
        let changed = batch.before.into_keys().map(after).collect();
        mailboxes.publish(changed, &batch.changes, || {
            for kept in batch.kept {
                kept(Ok(()));
            }
        });
    }

    /// Takes back what a transaction that failed would have changed, and says so to everybody.
    pub(super) fn failed(
        &mut self,
        mut batch: MailboxBatch,
        error: StoreError,
        inboxes: &SharedInboxes,
    ) {
        self.index.take_changes();
        for (id, mailbox) in std::mem::take(&mut batch.before) {
            self.index.set(id, mailbox);
        }
        inboxes.lock().set_mailbox_charge(self.charged());
        batch.fail(error);
    }
}

#[cfg(test)]
mod tests {
    use super::super::{MailboxStore, SqliteStore, StoreSettings, WriterPace, schema};
    use super::*;
    use crate::limits::StoreLimits;
    use crate::mailbox::TokenDigest;

    const A2B: Direction = Direction::AToB;

    fn access() -> MailboxAccess {
        MailboxAccess {
            mailbox: MailboxId::from_bytes([1; 16]),
            token: TokenDigest::from_bytes([2; 32]),
        }
    }

    const ROWS: &str = "INSERT INTO mailboxes VALUES (7, zeroblob(16), zeroblob(32), 10, 10);
        INSERT INTO directions VALUES (7, 0, 5, zeroblob(32));
        INSERT INTO envelopes VALUES (7, 0, 4, zeroblob(32), zeroblob(306));";

    /// A store with one Envelope in one mailbox, and what is loaded of it after `change`.
    fn load_after(change: &str) -> Result<MailboxTable, StoreOpenError> {
        let folder = tempfile::tempdir().unwrap();
        let (connection, _lock) = schema::open(&folder.path().join("inbox.db"), false).unwrap();
        connection.execute_batch(ROWS).unwrap();
        connection.execute_batch(change).unwrap();
        MailboxTable::load(&connection)
    }

    #[test]
    fn rows_that_contradict_each_other_are_a_damaged_store() {
        let stats = load_after("").unwrap().index.sums();
        assert_eq!((stats.mailboxes, stats.envelopes, stats.bytes), (1, 1, 306));
        for change in [
            "DELETE FROM mailboxes",
            "DELETE FROM directions",
            "UPDATE directions SET last = 3",
            "UPDATE directions SET last = -1",
            "UPDATE directions SET direction = 2",
            "UPDATE envelopes SET direction = 1",
            "UPDATE envelopes SET sequence = 0",
            "UPDATE envelopes SET hash = zeroblob(31)",
            "UPDATE mailboxes SET token_hash = zeroblob(31)",
            "UPDATE mailboxes SET mailbox = zeroblob(15)",
            "UPDATE mailboxes SET touched_ms = -1",
        ] {
            let error = load_after(change).err();
            assert_eq!(error, Some(StoreOpenError::Damaged), "{change}");
        }
    }

    fn open(path: &std::path::Path) -> SqliteStore {
        let settings = StoreSettings {
            limits: StoreLimits {
                disk_free_bytes_min: 0,
                ..StoreLimits::default()
            },
            life_ms: 1_000,
            pace: WriterPace::default(),
        };
        SqliteStore::open(path, settings, false).unwrap()
    }

    fn put(store: &SqliteStore, sequence: u64, envelope: &[u8]) -> impl Future<Output = bool> {
        let envelope = (sequence, Bytes::copy_from_slice(envelope));
        let room = PutRoom::uncounted();
        let stored = store.store(access(), A2B, envelope, room, 1_000);
        async move { stored.await.is_ok() }
    }

    /// A token whoever unpairs a phone holds, and what lay in its mailbox, aren't in the file.
    #[tokio::test]
    async fn what_was_pruned_or_erased_is_not_in_the_file() {
        use super::super::InboxStore as _;
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let canary = |number: u8| {
            format!("canary-{number}-of-a-mailbox ")
                .repeat(20)
                .into_bytes()
        };
        let is_in_file = |needle: &[u8]| {
            let bytes = std::fs::read(&path).unwrap();
            bytes.windows(needle.len()).any(|part| part == needle)
        };
        let store = open(&path);
        store
            .claim(access(), Making::Below(9), 1_000)
            .await
            .unwrap();
        for number in 1..=3 {
            assert!(put(&store, number.into(), &canary(number)).await);
        }
        store.close().await.unwrap();
        let needles = [1, 2, 3].map(|number| canary(number)[..24].to_vec());
        assert!(needles.iter().all(|needle| is_in_file(needle)));
        assert!(is_in_file(&[2; 32]), "the digest of the token");
        let store = open(&path);
        store.prune(access(), A2B, 2, 1_000).await.unwrap();
        store.close().await.unwrap();
        let [one, two, three] = &needles;
        assert!(!is_in_file(one) && !is_in_file(two) && is_in_file(three));
        let store = open(&path);
        store.erase(access(), 1_000).await.unwrap();
        store.close().await.unwrap();
        assert!(!is_in_file(three) && !is_in_file(&[2; 32]));
    }

    /// What was answered is there after a restart, `last` of a pruned direction among it.
    #[tokio::test]
    async fn a_restart_changes_no_answer() {
        use super::super::InboxStore as _;
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let store = open(&path);
        store
            .claim(access(), Making::Below(9), 1_000)
            .await
            .unwrap();
        for sequence in 1..=3 {
            assert!(put(&store, sequence, &[7; 400]).await);
        }
        store.prune(access(), A2B, 3, 1_000).await.unwrap();
        for direction in Direction::ALL {
            let room = PutRoom::uncounted();
            let envelope = (9, Bytes::from(vec![8; 400]));
            let stored = store.store(access(), direction, envelope, room, 2_000);
            assert!(stored.await.unwrap().is_new);
        }
        let before = Direction::ALL.map(|direction| store.head(&access(), direction, 1_000));
        let stats = store.mailbox_sums();
        store.close().await.unwrap();
        drop(store);
        let store = open(&path);
        let after = Direction::ALL.map(|direction| store.head(&access(), direction, 1_000));
        assert_eq!(after, before);
        assert_eq!(store.mailbox_sums(), stats);
        assert!(
            !store
                .claim(access(), Making::Below(9), 3_000)
                .await
                .unwrap()
                .is_new
        );
        let room = PutRoom::uncounted();
        let same = store.store(access(), A2B, (9, Bytes::from(vec![8; 400])), room, 1_000);
        assert!(!same.await.unwrap().is_new);
    }
}
