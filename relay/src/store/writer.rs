//! The store's only writer thread, which implements group commit.
//!
//! All queued writes go into one transaction, and each put is confirmed only after that commit.
//! Deletes aren't urgent: they join the next batch of puts, or are committed alone after a short
//! delay. While idle, the thread returns free pages to the file system. It never reads on behalf of
//! a session, and never waits for one.
//!
//! A new endpoint adds a variant to [`Write`], a field to [`Batch`] and a table to [`Writer`].

use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use rusqlite::{Connection, TransactionBehavior};

use super::StoreError;
use super::disk::DiskFloor;
use super::free_space::{self, STEP_WAL_BYTES};
use super::inbox_table::{Applied, InboxBatch, InboxTable, Put};
use super::inboxes::{Removed, SharedInboxes};
use super::mailbox_table::{MailboxBatch, MailboxCommand, MailboxTable};
use super::mailboxes::SharedMailboxes;
use super::schema::StoreLock;
use super::spool::{COMPACTED_AT_ONCE, COMPACTION_WAL_BYTES};
use super::wal::Wal;
use super::wormhole_table::{WormholeBatch, WormholeCommand, WormholeTable};
use super::wormholes::SharedWormholes;
use crate::limits::charged_bytes;
use crate::metrics::StoreMetrics;
use crate::store::sql::SqlError;
use crate::wormhole::Rules;

/// A batch is committed once it has this many bytes, even if more writes are queued.
const BATCH_BYTES_MAX: usize = 16 * 1_024 * 1_024;

/// A batch is committed once it has this many writes, even if more are queued.
const BATCH_WRITES_MAX: usize = 4_096;

/// The longest that a commit is delayed so that its batch can grow as large as the previous one.
const GATHER_MAX: Duration = Duration::from_micros(300);

/// The limit on compaction steps, and on vacuum steps, in one attempt to free up a full disk.
const RECLAIM_STEPS_MAX: u32 = 16;

/// While the WAL can't be truncated, the retry delay doubles up to this many times, which is about
/// a minute with the default [`WriterPace`].
const PAUSE_DOUBLINGS_MAX: u32 = 5;

/// How long the writer defers work that no client is waiting for.
#[derive(Clone, Copy, Debug)]
pub struct WriterPace {
    /// How long deletes wait to share a commit with puts, before they are committed alone.
    pub deletes_linger: Duration,
    /// How long the writer must be idle before it returns free space to the file system.
    pub tidy_after: Duration,
}

impl Default for WriterPace {
    fn default() -> Self {
        Self {
            deletes_linger: Duration::from_millis(500),
            tidy_after: Duration::from_secs(2),
        }
    }
}

pub(super) enum Write {
    /// Stores blobs in one transaction. The sender is waiting for the commit.
    Puts(Vec<Put>),
    /// Deletes blobs. No client waits for this, so the commit may be deferred.
    Remove(Vec<Removed>),
    /// A command for a link mailbox, with the time of the request in Unix milliseconds.
    Mailbox(MailboxCommand, u64),
    /// A command for a wormhole mailbox, with its rules and the time in Unix milliseconds.
    Wormhole(Box<(WormholeCommand, Rules, u64)>),
}

pub(super) enum Command {
    Write(Write),
    /// Runs a closure outside any batch, for work that is too rare to need group commit.
    Run(Job),
    Close,
}

pub(super) type Job = Box<dyn FnOnce(&Connection) + Send>;

/// Everything that goes into one transaction.
#[derive(Default)]
struct Batch {
    inbox: InboxBatch,
    mailboxes: MailboxBatch,
    wormholes: WormholeBatch,
    bytes: usize,
    /// The number of deletes carried over from a failed commit. They don't count toward the batch's
    /// size limit; otherwise every put would get its own commit, which retries all of them.
    retried: usize,
}

impl Batch {
    /// Creates a batch that retries the deletes of a failed commit.
    fn retry(removed: Vec<Removed>) -> Self {
        let retried = removed.len();
        let inbox = InboxBatch {
            puts: Vec::new(),
            removed,
        };
        Self {
            inbox,
            retried,
            ..Self::default()
        }
    }

    fn add(&mut self, write: Write) {
        match write {
            Write::Puts(puts) => {
                let bytes = puts.iter().map(|put| put.envelope.len());
                self.bytes = bytes.fold(self.bytes, usize::saturating_add);
                self.inbox.puts.extend(puts);
            }
            Write::Remove(removed) => self.inbox.removed.extend(removed),
            Write::Mailbox(command, now_ms) => self.mailboxes.add(command, now_ms),
            Write::Wormhole(command) => self.wormholes.add(*command),
        }
    }

    fn is_empty(&self) -> bool {
        let is_empty = self.inbox.puts.is_empty() && self.inbox.removed.is_empty();
        is_empty && self.mailboxes.is_empty() && self.wormholes.is_empty()
    }

    /// Returns the number of writes whose result a client is waiting for.
    fn waited_for(&self) -> usize {
        let puts = self.inbox.puts.len();
        puts.saturating_add(self.mailboxes.waited_for())
            .saturating_add(self.wormholes.len())
    }

    /// Returns the number of writes that add data to the store.
    fn additions(&self) -> usize {
        let puts = self.inbox.puts.len();
        puts.saturating_add(self.mailboxes.additions())
            .saturating_add(self.wormholes.additions())
    }

    fn has_deletes(&self) -> bool {
        let has_deletes = !self.inbox.removed.is_empty() || self.mailboxes.has_deletes();
        has_deletes || self.wormholes.len() > self.wormholes.additions()
    }

    fn bytes(&self) -> usize {
        let mailboxes = self
            .mailboxes
            .bytes()
            .saturating_add(self.wormholes.bytes());
        self.bytes.saturating_add(mailboxes)
    }

    fn is_urgent(&self) -> bool {
        self.waited_for() > 0 || self.is_full()
    }

    fn is_full(&self) -> bool {
        let writes = self
            .inbox
            .puts
            .len()
            .saturating_add(self.inbox.removed.len())
            .saturating_add(self.mailboxes.len())
            .saturating_add(self.wormholes.len())
            .saturating_sub(self.retried);
        self.bytes() >= BATCH_BYTES_MAX || writes >= BATCH_WRITES_MAX
    }
}

/// The state of the idle-time cleanup, which reclaims free space and truncates the WAL.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Cleanup {
    /// Nothing has been written since the last cleanup finished.
    Done,
    /// There were writes, so a cleanup starts once the writer is idle.
    Due,
    /// A cleanup step has freed space, and more steps may be needed.
    Running,
    /// Truncating the WAL has failed this many times in a row.
    Blocked(u32),
}

pub(super) struct Writer {
    pub(super) connection: Connection,
    pub(super) inbox: InboxTable,
    pub(super) mailbox: MailboxTable,
    pub(super) wormhole: WormholeTable,
    pub(super) shared: SharedInboxes,
    pub(super) shared_mailboxes: SharedMailboxes,
    pub(super) shared_wormholes: SharedWormholes,
    pub(super) disk: DiskFloor,
    pub(super) wal: Wal,
    pub(super) metrics: Arc<StoreMetrics>,
    pub(super) commands: Receiver<Command>,
    pub(super) pace: WriterPace,
    /// Whether the last commit failed, so that a full disk is logged once and not per push.
    pub(super) is_failing: bool,
    /// The store's file lock. The writer owns it, so that it is held until after the last commit.
    pub(super) _lock: StoreLock,
}

enum Collected {
    Batch(Batch),
    Idle,
    Closed(Batch),
}

impl Writer {
    /// Runs until the store closes.
    pub(super) fn run(mut self) {
        let mut pending = Batch::default();
        let mut waited_last = 0;
        let mut cleanup = Cleanup::Due;
        loop {
            match self.collect(pending, waited_last, cleanup) {
                Collected::Batch(batch) => {
                    waited_last = batch.waited_for();
                    cleanup = Cleanup::Due;
                    let (has_deletes, removed) = (batch.has_deletes(), batch.inbox.removed.len());
                    pending = self.commit(batch);
                    self.after_commit(has_deletes && pending.is_empty());
                    // Compact in proportion to the deletes, so that dead spool space can't pile up.
                    self.compact_steps(removed.div_ceil(COMPACTED_AT_ONCE), false);
                }
                Collected::Idle => {
                    cleanup = self.cleanup_step(cleanup);
                    pending = Batch::default();
                }
                Collected::Closed(batch) => {
                    if !batch.is_empty() {
                        self.commit(batch);
                    }
                    while self.inbox.spool.is_small() && self.compact_spool(true) {}
                    return;
                }
            }
        }
    }

    /// Collects writes until a batch should be committed, a cleanup is due, or the store closes.
    fn collect(&self, mut batch: Batch, waited_last: usize, mut cleanup: Cleanup) -> Collected {
        let mut linger_until = None;
        while !batch.is_urgent() {
            let command = match (batch.is_empty(), cleanup) {
                (true, Cleanup::Done) => self
                    .commands
                    .recv()
                    .map_err(|_| RecvTimeoutError::Disconnected),
                (true, Cleanup::Due) => self.commands.recv_timeout(self.pace.tidy_after),
                (true, Cleanup::Running) => self.commands.recv_timeout(Duration::ZERO),
                (true, Cleanup::Blocked(times)) => {
                    let pause = 1_u32 << times.min(PAUSE_DOUBLINGS_MAX);
                    self.commands
                        .recv_timeout(self.pace.tidy_after.saturating_mul(pause))
                }
                (false, _) => {
                    let until =
                        linger_until.get_or_insert_with(|| deadline(self.pace.deletes_linger));
                    self.commands.recv_timeout(time_until(*until))
                }
            };
            match command {
                Ok(Command::Write(write)) => batch.add(write),
                Ok(Command::Run(job)) => {
                    if self.run_job(job) {
                        cleanup = Cleanup::Due;
                    }
                }
                Ok(Command::Close) | Err(RecvTimeoutError::Disconnected) => {
                    return Collected::Closed(batch);
                }
                Err(RecvTimeoutError::Timeout) if batch.is_empty() => return Collected::Idle,
                Err(RecvTimeoutError::Timeout) => return Collected::Batch(batch),
            }
        }
        self.gather(batch, waited_last)
    }

    /// Adds the queued writes to `batch`. If the previous batch had several awaited writes, this
    /// waits briefly for as many again, because they are likely to come and can share one sync.
    fn gather(&self, mut batch: Batch, waited_last: usize) -> Collected {
        let gather_until = deadline(GATHER_MAX);
        while !batch.is_full() {
            let command = match self.commands.try_recv() {
                Ok(command) => command,
                Err(_) if waited_last > 1 && batch.waited_for() < waited_last => {
                    match self.commands.recv_timeout(time_until(gather_until)) {
                        Ok(command) => command,
                        Err(_) => break,
                    }
                }
                Err(_) => break,
            };
            match command {
                Command::Write(write) => batch.add(write),
                Command::Run(job) => drop(self.run_job(job)),
                Command::Close => return Collected::Closed(batch),
            }
        }
        Collected::Batch(batch)
    }

    /// Runs `job`, and returns whether it changed any rows.
    fn run_job(&self, job: Job) -> bool {
        let before = self.connection.total_changes();
        job(&self.connection);
        let has_written = self.connection.total_changes() != before;
        if has_written {
            self.wal.checkpoint_if_due(&self.connection);
        }
        has_written
    }

    /// Commits a batch and reports each result. Returns a batch of the deletes to retry.
    fn commit(&mut self, mut batch: Batch) -> Batch {
        if let Some(error) = self.space_error(&batch) {
            self.note_failure(error);
            let mailboxes = std::mem::take(&mut batch.mailboxes).without_additions(error);
            let wormholes = std::mem::take(&mut batch.wormholes).without_additions(error);
            batch = Batch::retry(batch.inbox.failed(error, &self.shared));
            if !self.wal.has_room_for_deletes(&self.connection) {
                mailboxes.fail(error);
                wormholes.fail(error);
                return batch;
            }
            batch.mailboxes = mailboxes;
            batch.wormholes = wormholes;
            if batch.is_empty() {
                return batch;
            }
        }
        let (waited_for, additions) = (batch.waited_for(), batch.additions());
        let begin = Instant::now();
        match self.write(&mut batch) {
            Ok(applied) => {
                self.metrics.commit(waited_for, begin.elapsed());
                if additions > 0 && std::mem::take(&mut self.is_failing) {
                    tracing::info!("writes to the store succeed again");
                }
                self.inbox.committed(batch.inbox, applied, &self.shared);
                self.mailbox
                    .committed(batch.mailboxes, &self.shared_mailboxes, &self.shared);
                self.wormhole
                    .committed(batch.wormholes, &self.shared_wormholes, &self.shared);
                Batch::default()
            }
            Err(error) => {
                let error = StoreError::from(error);
                self.note_failure(error);
                self.mailbox.failed(batch.mailboxes, error, &self.shared);
                self.wormhole.failed(batch.wormholes, error, &self.shared);
                self.make_room();
                Batch::retry(batch.inbox.failed(error, &self.shared))
            }
        }
    }

    /// Returns the error to report if the disk or the WAL has no room for `batch`.
    fn space_error(&mut self, batch: &Batch) -> Option<StoreError> {
        let has_puts = batch.additions() > 0;
        let has_room = |this: &Self| {
            let bytes = charged_bytes(batch.additions() as u64, batch.bytes() as u64);
            this.disk.has_room_for(bytes, this.wal.bytes())
        };
        if has_puts && !has_room(self) && !(self.make_room() && has_room(self)) {
            return Some(StoreError::DiskFull);
        }
        let has_room = if has_puts {
            self.wal.has_room_for_puts(&self.connection)
        } else {
            self.wal.has_room_for_deletes(&self.connection)
        };
        (!has_room).then_some(StoreError::LogFull)
    }

    fn write(&mut self, batch: &mut Batch) -> Result<Applied, SqlError> {
        let transaction = self
            .connection
            .transaction_with_behavior(TransactionBehavior::Immediate)?;
        let applied = self.inbox.apply(&transaction, &batch.inbox)?;
        self.mailbox
            .apply(&transaction, &mut batch.mailboxes, &self.shared)?;
        let sharers = (&self.shared_wormholes, &self.shared);
        self.wormhole
            .apply(&transaction, &mut batch.wormholes, sharers)?;
        transaction.commit()?;
        Ok(applied)
    }

    fn note_failure(&mut self, error: StoreError) {
        self.metrics.failures.inc();
        if !std::mem::replace(&mut self.is_failing, true) {
            tracing::warn!(%error, "writes to the store are failing");
        }
    }

    /// Checkpoints the WAL if that is due, and vacuums one step if deletes left many free pages.
    fn after_commit(&self, has_freed: bool) {
        self.wal.checkpoint_if_due(&self.connection);
        if has_freed && free_space::needs_vacuum(&self.connection).unwrap_or(false) {
            self.vacuum_step();
        }
    }

    /// Runs up to `steps_max` steps of spool compaction, and returns how many succeeded.
    fn compact_steps(&mut self, steps_max: usize, is_idle: bool) -> usize {
        (0..steps_max)
            .take_while(|_| self.compact_spool(is_idle))
            .count()
    }

    /// Runs one step of spool compaction. Returns `false` if none is due or the step can't be done.
    fn compact_spool(&mut self, is_idle: bool) -> bool {
        let Some(segment) = self.inbox.spool.sparse_segment(is_idle) else {
            return false;
        };
        let has_room = self.wal.checkpoint_if_due(&self.connection)
            && (self.disk).has_room_to_compact(COMPACTION_WAL_BYTES, self.wal.bytes());
        if !has_room {
            return false;
        }
        let compacted = self.inbox.spool.compact(&self.connection, segment);
        let logged =
            compacted.inspect_err(|error| tracing::debug!(%error, "segment not compacted"));
        logged.is_ok()
    }

    /// Runs one step of idle cleanup. The last step truncates the WAL: only that checkpoint shrinks
    /// the database file, and it leaves nothing to recover if the idle relay crashes.
    fn cleanup_step(&mut self, cleanup: Cleanup) -> Cleanup {
        if self.compact_spool(true) || self.vacuum_step() {
            return Cleanup::Running;
        }
        match cleanup {
            _ if self.wal.truncate(&self.connection) => Cleanup::Done,
            Cleanup::Blocked(times) => Cleanup::Blocked(times.saturating_add(1)),
            _ => Cleanup::Blocked(1),
        }
    }

    /// Frees disk space now, because a relay that refuses pushes may never become idle. Returns
    /// whether the WAL was truncated, which a full disk needs before it can commit deletes. If
    /// another process blocks truncation, this skips the vacuum, which would only grow the WAL.
    fn make_room(&mut self) -> bool {
        if !self.wal.truncate(&self.connection) {
            return false;
        }
        let steps = self.compact_steps(RECLAIM_STEPS_MAX as usize, true);
        let vacuumed = (0..RECLAIM_STEPS_MAX).take_while(|_| {
            self.wal.checkpoint_if_due(&self.connection)
                && free_space::vacuum_step(&self.connection).unwrap_or(false)
        });
        steps + vacuumed.count() == 0 || self.wal.truncate(&self.connection)
    }

    /// Runs one step of incremental vacuum if there is room, and returns whether it freed pages.
    fn vacuum_step(&self) -> bool {
        let has_room = self.wal.checkpoint_if_due(&self.connection)
            && (self.disk.has_room_for(STEP_WAL_BYTES, self.wal.bytes())
                || self.wal.truncate(&self.connection));
        if !has_room {
            return false;
        }
        free_space::vacuum_step(&self.connection).unwrap_or_else(|error| {
            let error = StoreError::from(error);
            tracing::debug!(%error, "vacuum postponed");
            false
        })
    }
}

fn deadline(after: Duration) -> Option<Instant> {
    Instant::now().checked_add(after)
}

fn time_until(deadline: Option<Instant>) -> Duration {
    deadline.map_or(Duration::ZERO, |end| {
        end.saturating_duration_since(Instant::now())
    })
}

#[cfg(test)]
mod free_space_tests;
#[cfg(test)]
mod mailbox_tests;
#[cfg(test)]
mod wormhole_tests;

#[cfg(test)]
mod tests;
