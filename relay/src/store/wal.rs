//! Checkpoints the write-ahead log (WAL) and limits its size.
//!
//! SQLite's automatic checkpoint would run inside a commit and delay its answers, so the writer
//! checkpoints between commits instead. A checkpoint never waits long for a reader.
//!
//! Invariants:
//! - this process's readers can't prevent a WAL restart: they finish their short reads, and wait;
//! - another process can, by keeping a read transaction open. Background work such as vacuuming
//!   then stops at [`WAL_BYTES_RESTART`], and pushes are refused from [`WAL_BYTES_MAX`] until that
//!   transaction ends.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};
use std::time::Duration;

use rusqlite::Connection;

use super::schema::{BUSY_TIMEOUT, PAGE_BYTES};

/// The WAL size that triggers a passive checkpoint, which doesn't wait for readers.
const WAL_BYTES_CHECKPOINT: u64 = 4 * 1_024 * 1_024;

/// The WAL size that forces a restart, during which this process's readers wait. Even with one more
/// batch on top, the WAL stays within 32 MiB.
const WAL_BYTES_RESTART: u64 = 12 * 1_024 * 1_024;

/// The WAL size at which puts are refused because another process blocks checkpoints. It is large
/// so that the relay can keep writing during the backup of a store of several gigabytes.
pub(super) const WAL_BYTES_MAX: u64 = 256 * 1_024 * 1_024;

/// The WAL size at which deletes are postponed too. It is higher than the limit for puts, because
/// deletes write little, and delivered blobs shouldn't reappear after a restart.
pub(super) const WAL_BYTES_MAX_DELETES: u64 = 320 * 1_024 * 1_024;

/// How long a truncating checkpoint waits for another process to release the database.
const TIMEOUT: Duration = Duration::from_millis(50);

/// A lock that this process's readers share, and that the writer takes to restart the WAL.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadGate(Arc<RwLock<()>>);

impl ReadGate {
    /// Takes the shared lock. Hold the guard for only one short read.
    pub(super) fn pass(&self) -> RwLockReadGuard<'_, ()> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn close<T>(&self, work: impl FnOnce() -> T) -> T {
        let _closed = self.0.write().unwrap_or_else(PoisonError::into_inner);
        work()
    }
}

pub(super) struct Wal {
    /// The number of pages in the WAL, as reported by the last commit or checkpoint.
    pages: Arc<AtomicU64>,
    gate: ReadGate,
    bytes_max: u64,
    bytes_max_deletes: u64,
}

impl Wal {
    /// Installs a hook that tracks the WAL's size on `connection`, which must be the writer's.
    pub(super) fn new(connection: &mut Connection, gate: ReadGate) -> rusqlite::Result<Self> {
        let pages = Arc::new(AtomicU64::new(0));
        let reported = Arc::clone(&pages);
        connection.wal_hook(Some(move |_: &mut rusqlite::hooks::Wal, pages| {
            reported.store(u64::try_from(pages).unwrap_or(0), Ordering::Relaxed);
            Ok(())
        }))?;
        Ok(Self {
            pages,
            gate,
            bytes_max: WAL_BYTES_MAX,
            bytes_max_deletes: WAL_BYTES_MAX_DELETES,
        })
    }

    /// Returns the WAL's size, which is the most that a checkpoint would have to copy.
    pub(super) fn bytes(&self) -> u64 {
        let pages = self.pages.load(Ordering::Relaxed);
        pages.saturating_mul(PAGE_BYTES.into())
    }

    /// Returns whether the WAL is below the limit for puts, after trying to truncate a full one.
    pub(super) fn has_room_for_puts(&self, connection: &Connection) -> bool {
        self.bytes() < self.bytes_max || self.truncate(connection)
    }

    /// Returns whether the WAL is below the limit for deletes, after trying to truncate a full one.
    pub(super) fn has_room_for_deletes(&self, connection: &Connection) -> bool {
        self.bytes() < self.bytes_max_deletes || self.truncate(connection)
    }

    /// Runs a checkpoint if the WAL is large enough. Returns `false` if the WAL needs a restart and
    /// another process prevents it.
    pub(super) fn checkpoint_if_due(&self, connection: &Connection) -> bool {
        if self.bytes() < WAL_BYTES_CHECKPOINT {
            return true;
        }
        self.checkpoint(connection, "PASSIVE");
        self.bytes() < WAL_BYTES_RESTART
            || self.gate.close(|| {
                with_busy_timeout(connection, Duration::ZERO, || {
                    self.checkpoint(connection, "RESTART")
                })
            })
    }

    /// Checkpoints the whole WAL and truncates it. Returns `false` if another process is reading
    /// the database or the disk fails.
    pub(super) fn truncate(&self, connection: &Connection) -> bool {
        self.gate.close(|| {
            with_busy_timeout(connection, TIMEOUT, || {
                self.checkpoint(connection, "TRUNCATE")
            })
        })
    }

    /// Runs a checkpoint in `mode`, and returns `false` if it failed or the database was busy.
    fn checkpoint(&self, connection: &Connection, mode: &str) -> bool {
        let pragma = format!("PRAGMA wal_checkpoint({mode})");
        let reported = connection.query_row(&pragma, [], |row| {
            Ok((row.get::<_, bool>(0)?, row.get::<_, i64>(1)?))
        });
        match reported {
            Ok((is_busy, pages)) => {
                if let Ok(pages) = u64::try_from(pages) {
                    self.pages.store(pages, Ordering::Relaxed);
                }
                !is_busy
            }
            Err(error) => {
                let error = super::StoreError::from(error);
                tracing::debug!(%error, "WAL checkpoint postponed");
                false
            }
        }
    }

    /// Lowers the size limits, so that a test can reach them.
    #[cfg(test)]
    pub(super) fn bound(&mut self, puts: u64, deletes: u64) {
        (self.bytes_max, self.bytes_max_deletes) = (puts, deletes);
    }
}

/// Runs `work` with a shorter busy timeout than usual, because pushes queue up while it waits.
fn with_busy_timeout<T>(connection: &Connection, timeout: Duration, work: impl FnOnce() -> T) -> T {
    // This only sets a field of the connection, so it can't fail in practice.
    let _ = connection.busy_timeout(timeout);
    let result = work();
    let _ = connection.busy_timeout(BUSY_TIMEOUT);
    result
}

// Commits queue behind a checkpoint, so its timeout must be much shorter than theirs.
#[cfg(test)]
const _: () = assert!(TIMEOUT.as_millis() < BUSY_TIMEOUT.as_millis() / 2);
