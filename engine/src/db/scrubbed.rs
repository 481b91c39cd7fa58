//! A connection whose database file holds nothing in the unused space of its pages.
//!
//! `secure_delete` zeroes a deleted row, but SQLite sometimes leaves a copy behind when it moves a
//! row, on a page that the deletion never touches. So the pages in the WAL are *scrubbed*
//! ([`page::scrub`]) before every checkpoint, and SQLite's own checkpoints are turned off.
//!
//! A file that was written without scrubbing needs one *pass* over all its pages. The file's
//! `user_version` records how far that pass is.
//!
//! Scrubbing needs the table `sqlite_dbpage`, which SQLite has only if it was compiled with
//! `SQLITE_ENABLE_DBPAGE_VTAB`. Otherwise the owner of the connection must vacuum after a deletion.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fs;
use std::ops::{Deref, DerefMut};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use rusqlite::hooks::Wal;
use rusqlite::{Connection, params};

use super::file::beside;
use super::{Queries as _, encrypted, fault, io_fault, page, wal};
use crate::core::error::StorageFault;

type Result<T> = std::result::Result<T, StorageFault>;

/// How many frames the WAL collects before a checkpoint. Scrubbing may add as many again, so this
/// is half of SQLite's default.
const CHECKPOINT_FRAMES: i32 = 500;

/// How many pages one step of the pass reads. It writes no more, so it needs 132 KiB of free space.
const PASS_PAGES_AT_ONCE: u32 = 32;

/// The value of `PRAGMA synchronous` at which only checkpoints sync.
const SYNCHRONOUS_NORMAL: u8 = 1;

/// How much of the file is known to be scrubbed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scrubbed {
    /// The pages up to and including this number.
    Through(u32),
    All,
}

impl Scrubbed {
    const NONE: Self = Self::Through(0);

    fn read(connection: &Connection) -> Result<Self> {
        let stored: i64 = connection.value("PRAGMA user_version", [])?;
        Ok(u32::try_from(stored).map_or(Self::All, Self::Through))
    }

    fn write(self, connection: &Connection) -> Result<()> {
        if Self::read(connection)? == self {
            return Ok(());
        }
        let stored = match self {
            Self::Through(number) => i64::from(number),
            Self::All => -1,
        };
        let written = connection.pragma_update(None, "user_version", stored);
        written.map_err(fault)
    }
}

/// See the [module](self). Call [`Self::checkpoint_if_due`] regularly, or the WAL keeps growing.
pub(crate) struct ScrubbedConnection {
    connection: Connection,
    path: PathBuf,
    can_scrub: bool,
    is_pass_postponed: bool,
    /// Each scrub stores it. Until then it may differ from the stored value.
    scrubbed: Cell<Scrubbed>,
    is_checkpoint_due: Arc<AtomicBool>,
}

impl ScrubbedConnection {
    /// Takes over the checkpoints of a connection from [`encrypted::open`], before its first write.
    pub(crate) fn new(connection: Connection, path: &Path) -> Result<Self> {
        let sql = "SELECT sqlite_compileoption_used('ENABLE_DBPAGE_VTAB')";
        // A new database has nothing but its first page.
        let scrubbed = match connection.value("PRAGMA page_count", [])? {
            0..=1_u32 => Scrubbed::All,
            _ => Scrubbed::read(&connection)?,
        };
        let mut this = Self {
            path: path.to_owned(),
            can_scrub: connection.value(sql, [])?,
            is_pass_postponed: false,
            scrubbed: Cell::new(scrubbed),
            is_checkpoint_due: Arc::default(),
            connection,
        };
        this.pragma_update(None, "max_page_count", page::COUNT_MAX)
            .map_err(fault)?;
        // This replaces the hook that runs SQLite's automatic checkpoints.
        let is_due = Arc::clone(&this.is_checkpoint_due);
        let hook = move |_: &mut Wal, frames| {
            is_due.store(frames >= CHECKPOINT_FRAMES, Ordering::Relaxed);
            Ok(())
        };
        this.wal_hook(Some(hook)).map_err(fault)?;
        encrypted::set_checkpoint_on_close(&this, true)?;
        Ok(this)
    }

    /// A connection to an empty database in memory, on which every query of a table fails.
    pub(crate) fn closed() -> Result<Self> {
        Ok(Self {
            connection: Connection::open_in_memory().map_err(fault)?,
            path: PathBuf::new(),
            can_scrub: false,
            is_pass_postponed: false,
            scrubbed: Cell::new(Scrubbed::NONE),
            is_checkpoint_due: Arc::default(),
        })
    }

    /// Whether pages are scrubbed. If not, only a VACUUM removes the stray copies of a row.
    pub(crate) const fn can_scrub(&self) -> bool {
        self.can_scrub
    }

    /// Simulates a program whose SQLite lacks `sqlite_dbpage`.
    #[cfg(test)]
    pub(crate) const fn stop_scrubbing(&mut self) {
        self.can_scrub = false;
    }

    /// Moves the WAL into the file if it has grown long. A failure is retried after the next commit.
    pub(crate) fn checkpoint_if_due(&self) {
        if self.is_checkpoint_due.load(Ordering::Relaxed) {
            let outcome = self.scrub_wal().and_then(|()| self.checkpoint("PASSIVE"));
            if let Err(fault) = outcome {
                tracing::debug!(%fault, "the checkpoint is postponed");
            }
            self.is_checkpoint_due.store(false, Ordering::Relaxed);
        }
    }

    /// Moves the WAL into the file and empties it, after which neither has a trace of a deleted row.
    pub(crate) fn try_truncate_wal(&self) -> Result<()> {
        let outcome = self.scrub_wal().and_then(|()| self.checkpoint("TRUNCATE"));
        self.is_checkpoint_due.store(false, Ordering::Relaxed);
        outcome
    }

    /// Like [`Self::try_truncate_wal`], but only logs a failure, because closing tries again.
    pub(crate) fn truncate_wal(&self) {
        if let Err(fault) = self.try_truncate_wal() {
            tracing::debug!(%fault, "the write-ahead log stays for now");
        }
    }

    /// Leaves the pass to the next connection. The pages that this one writes are still scrubbed.
    pub(crate) const fn postpone_pass(&mut self) {
        self.is_pass_postponed = true;
    }

    /// How far the pass is, in percent, or `None` if there is none to run.
    pub(crate) fn pass_percent(&self) -> Result<Option<u8>> {
        let Some(done) = self.pass_position() else {
            return Ok(None);
        };
        let percent = u64::from(done) * 100 / u64::from(self.page_count()?.max(1));
        Ok(Some(u8::try_from(percent).unwrap_or(u8::MAX).min(100)))
    }

    /// Scrubs the next pages of the pass. Returns `true` if there were none left.
    pub(crate) fn pass_step(&self) -> Result<bool> {
        let Some(done) = self.pass_position() else {
            return Ok(true);
        };
        if self.file_must_grow()? {
            // Otherwise the pass could fill the disk with a WAL that no checkpoint can empty.
            self.truncate_wal_during_pass()?;
        }
        let last = done.saturating_add(PASS_PAGES_AT_ONCE);
        let reached = match last < self.page_count()? {
            true => Scrubbed::Through(last),
            false => Scrubbed::All,
        };
        let pages = (done..last).map(|before| before + 1).collect();
        if self.scrub(&pages, reached).is_err() {
            // The WAL may have taken the last free space.
            self.truncate_wal_during_pass()?;
            self.scrub(&pages, reached)?;
        }
        self.checkpoint_if_due();
        Ok(false)
    }

    /// Fails if the truncation has reset the pass, because the current step would skip the pages
    /// before it. Starting over at once could loop forever on a full disk.
    fn truncate_wal_during_pass(&self) -> Result<()> {
        let before = self.pass_position();
        self.try_truncate_wal()?;
        match self.pass_position() == before {
            true => Ok(()),
            false => Err(StorageFault::Unavailable),
        }
    }

    fn pass_position(&self) -> Option<u32> {
        match self.scrubbed.get() {
            Scrubbed::Through(done) if self.can_scrub && !self.is_pass_postponed => Some(done),
            _ => None,
        }
    }

    fn page_count(&self) -> Result<u32> {
        self.value("PRAGMA page_count", [])
    }

    fn page_bytes(&self) -> Result<usize> {
        Ok(self.page(1)?.ok_or(StorageFault::Damaged)?.len())
    }

    /// Whether the WAL has pages beyond the end of the file.
    fn file_must_grow(&self) -> Result<bool> {
        let file = fs::metadata(&self.path).map_err(|error| io_fault(&error))?;
        Ok(file.len() < u64::from(self.page_count()?) * self.page_bytes()? as u64)
    }

    fn checkpoint(&self, mode: &str) -> Result<()> {
        match self.value(&format!("PRAGMA wal_checkpoint({mode})"), [])? {
            0 => Ok(()),
            _blocked => Err(StorageFault::InUse),
        }
    }

    /// Prepares for a checkpoint: scrubs the pages in the WAL, or records that a pass is needed.
    fn scrub_wal(&self) -> Result<()> {
        if !self.can_scrub {
            // The next program that can scrub this file must repeat the pass.
            return Scrubbed::NONE.write(self);
        }
        let before = self.scrubbed.get();
        let pages = wal::page_numbers(&beside(&self.path, "-wal"), self.page_bytes()?);
        let pages = pages.map_err(|error| io_fault(&error));
        let scrub = || self.scrub(pages.as_ref().map_err(|fault| *fault)?, before);
        if scrub().is_ok() {
            return Ok(());
        }
        // On a full disk the WAL can't grow, but its space is reused after a checkpoint. A deletion
        // must reach the file in any case, so the pages get there first and are scrubbed afterwards.
        self.checkpoint("PASSIVE")?;
        self.scrubbed.set(Scrubbed::NONE);
        Scrubbed::NONE.write(self)?;
        if let Err(fault) = scrub() {
            tracing::debug!(%fault, "the pages are left to a pass");
        }
        Ok(())
    }

    /// Scrubs `pages` and records `reached`, in one transaction. It isn't synced: the next checkpoint
    /// syncs the WAL first, and until then a crash only causes the work to be repeated.
    fn scrub(&self, pages: &BTreeSet<u32>, reached: Scrubbed) -> Result<()> {
        let synchronous: u8 = self
            .pragma_query_value(None, "synchronous", |row| row.get(0))
            .map_err(fault)?;
        let set_synchronous = |level| {
            self.pragma_update(None, "synchronous", level)
                .map_err(fault)
        };
        set_synchronous(synchronous.min(SYNCHRONOUS_NORMAL))?;
        let outcome = self.commit_scrubbed(pages, reached);
        set_synchronous(synchronous).and(outcome)
    }

    fn commit_scrubbed(&self, pages: &BTreeSet<u32>, reached: Scrubbed) -> Result<()> {
        let transaction = self.unchecked_transaction().map_err(fault)?;
        let usable = self.page(1)?.and_then(|first| page::usable_bytes(&first));
        let usable = usable.ok_or(StorageFault::Damaged)?;
        for &number in pages {
            if let Some(mut bytes) = self.page(number)?
                && page::scrub(number, &mut bytes[..usable])
            {
                let sql = "UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1";
                transaction.write(sql, params![number, bytes])?;
            }
        }
        reached.write(&transaction)?;
        transaction.commit().map_err(fault)?;
        self.scrubbed.set(reached);
        Ok(())
    }

    /// Reads a decrypted page. Returns `None` if it is beyond the end of the database.
    fn page(&self, number: u32) -> Result<Option<Vec<u8>>> {
        self.optional("SELECT data FROM sqlite_dbpage WHERE pgno = ?1", [number])
    }
}

impl Deref for ScrubbedConnection {
    type Target = Connection;

    fn deref(&self) -> &Connection {
        &self.connection
    }
}

impl DerefMut for ScrubbedConnection {
    fn deref_mut(&mut self) -> &mut Connection {
        &mut self.connection
    }
}

impl Drop for ScrubbedConnection {
    fn drop(&mut self) {
        if !self.is_autocommit() {
            drop(self.execute_batch("ROLLBACK"));
        }
        if let Err(fault) = self.scrub_wal() {
            tracing::debug!(%fault, "the write-ahead log stays, for the next start to scrub");
            // This fails only for an option that SQLite doesn't know.
            let _ = encrypted::set_checkpoint_on_close(self, false);
        }
    }
}

#[cfg(test)]
mod tests;
