//! The spool, which stores large envelopes in append-only segment files next to the database.
//!
//! SQLite writes every byte twice, to the WAL and then to the database. When a batch has many bytes
//! in large envelopes, appending them to a segment and syncing it is faster, although the commit
//! needs a second sync. Such a blob's row has an empty envelope, and `spooled` has its location.
//!
//! Invariants:
//! - a segment is synced before a committed row refers to it, and deleted only after none does;
//! - a segment is named after its first blob, so no name is used twice;
//! - a small store that is idle or closed has no segments: compaction moves what is left of them
//!   into the database.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, IoSlice, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use bytes::Bytes;
use rusqlite::{Connection, OptionalExtension as _, Row, Transaction, TransactionBehavior, params};
use sealpost_protocol::limit::ENVELOPE_BYTES_MAX;

use super::{StoreError, StoreOpenError};
use crate::os::folder::{beside, create_private_folder, folder_of, private_file_new, sync_folder};

/// The minimum size at which an envelope may go into a segment file instead of the database.
pub(super) const ENVELOPE_BYTES_MIN: u32 = 2_048;

/// A batch is spooled only if its large envelopes total this many bytes, to justify the extra sync.
const BATCH_BYTES_MIN: usize = 96 * 1_024;

/// The size at which a new segment begins.
const SEGMENT_BYTES: u64 = 16 << 20;

/// A busy store compacts its segments once deleted bytes exceed live bytes by this much.
const WASTE_BYTES_MAX: u64 = 64 << 20;

/// The limit on envelopes moved in one compaction step, so that a put never waits for long.
pub(super) const COMPACTED_AT_ONCE: usize = 16;

/// An estimate of the most that one compaction step adds to the WAL.
pub(super) const COMPACTION_WAL_BYTES: u64 = COMPACTED_AT_ONCE as u64 * 72 * 1_024;

/// The folder of segment files. It is named so that the glob `inbox.db*` includes it, like the WAL.
#[derive(Clone)]
pub(crate) struct SpoolFolder(PathBuf);

#[derive(Clone, Copy, Eq, PartialEq)]
struct Location {
    segment: u64,
    position: u64,
    bytes: u32,
}

impl Location {
    /// Reads the location from columns 1 to 3. Returns `None` if the blob isn't spooled.
    fn of(row: &Row<'_>) -> rusqlite::Result<Option<Self>> {
        let Some(segment) = row.get(1)? else {
            return Ok(None);
        };
        Ok(Some(Self {
            segment,
            position: row.get(2)?,
            bytes: row.get(3)?,
        }))
    }
}

impl SpoolFolder {
    pub(crate) fn beside(store: &Path) -> Self {
        Self(beside(store, "-spool"))
    }

    /// The size of all segments.
    pub(crate) fn bytes(&self) -> u64 {
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten();
        let files = entries.filter_map(|entry| entry.metadata().ok());
        files.map(|file| file.len()).sum()
    }

    /// Reads a blob's envelope from its row or segment. Returns `None` if the blob was deleted.
    pub(crate) fn envelope(
        &self,
        connection: &Connection,
        id: u64,
    ) -> Result<Option<Bytes>, StoreError> {
        let mut statement = connection.prepare_cached(
            "SELECT envelope, segment, position, bytes FROM blobs LEFT JOIN spooled USING (id)
             WHERE id = ?1",
        )?;
        let mut find = || {
            let read = |row: &Row<'_>| Ok((row.get::<_, Vec<u8>>(0)?, Location::of(row)?));
            statement.query_row([id], read).optional()
        };
        let found = match find()? {
            Some((_, Some(location))) => match self.read(location) {
                Ok(envelope) => return Ok(Some(envelope.into())),
                // Query again, because the writer may have deleted or moved the envelope meanwhile.
                Err(_) => find()?,
            },
            found => found,
        };
        match found {
            Some((_, Some(_))) => Err(StoreError::Io),
            found => Ok(found.map(|(envelope, _)| envelope.into())),
        }
    }

    fn read(&self, location: Location) -> io::Result<Vec<u8>> {
        let mut file = File::open(self.path(location.segment))?;
        file.seek(SeekFrom::Start(location.position))?;
        // Cap the initial allocation, because a corrupt row may claim any length.
        let mut envelope = Vec::with_capacity(ENVELOPE_BYTES_MAX.min(location.bytes as usize));
        match file
            .take(location.bytes.into())
            .read_to_end(&mut envelope)?
        {
            read if read == location.bytes as usize => Ok(envelope),
            _ => Err(io::ErrorKind::UnexpectedEof.into()),
        }
    }

    fn path(&self, segment: u64) -> PathBuf {
        self.0.join(format!("{segment}.segment"))
    }

    fn list(&self) -> impl Iterator<Item = u64> {
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten();
        entries.filter_map(|entry| {
            let name = entry.file_name();
            name.to_str()?.strip_suffix(".segment")?.parse().ok()
        })
    }

    fn create(&self, segment: u64) -> io::Result<File> {
        if !self.0.exists() {
            create_private_folder(&self.0)?;
            sync_folder(folder_of(&self.0)).inspect_err(|_| drop(fs::remove_dir(&self.0)))?;
        }
        let file = private_file_new(&self.path(segment))?;
        sync_folder(&self.0)?;
        Ok(file)
    }
}

#[derive(Clone, Copy, Default)]
struct Segment {
    bytes: u64,
    /// The bytes that committed rows refer to.
    live_bytes: u64,
    last_id: u64,
    /// Whether compaction failed to read this segment, and so skips it from now on.
    is_unreadable: bool,
}

/// How a transaction changes the live bytes, by segment.
#[derive(Default)]
pub(super) struct SpoolChanges(BTreeMap<u64, i64>);

impl SpoolChanges {
    fn add(&mut self, segment: u64, bytes: i64) {
        *self.0.entry(segment).or_default() += bytes;
    }

    /// Deletes the location of a blob, if it has one.
    pub(super) fn remove(&mut self, transaction: &Connection, id: u64) -> rusqlite::Result<()> {
        let sql = "DELETE FROM spooled WHERE id = ?1 RETURNING segment, bytes";
        let mut statement = transaction.prepare_cached(sql)?;
        let removed = statement.query_row([id], |row| <(u64, i64)>::try_from(row));
        if let Some((segment, bytes)) = removed.optional()? {
            self.add(segment, -bytes);
        }
        Ok(())
    }
}

/// The writer's in-memory state for the segment files.
pub(super) struct Spool {
    folder: SpoolFolder,
    segments: BTreeMap<u64, Segment>,
    /// The segment that is being appended to.
    open: Option<(u64, File)>,
}

impl Spool {
    /// Loads the segments, and fails if one that the database refers to is missing or truncated.
    pub(super) fn load(
        connection: &Connection,
        folder: SpoolFolder,
    ) -> Result<Self, StoreOpenError> {
        // Remove the folder if it is empty, so that it is created and synced again when needed. The
        // previous run may have crashed before it synced the folder's directory entry.
        let _ = fs::remove_dir(&folder.0);
        // Segments that no row refers to keep zero live bytes, so the next commit deletes them.
        let mut segments = BTreeMap::from_iter(folder.list().map(|one| (one, Segment::default())));
        let mut statement = connection.prepare(
            "SELECT segment, sum(bytes), max(position + bytes), max(id) FROM spooled
             GROUP BY segment",
        )?;
        for row in statement.query_map([], |row| row.try_into())? {
            let (number, live_bytes, end, last_id): (u64, u64, u64, u64) = row?;
            let bytes = fs::metadata(folder.path(number)).map_or(0, |file| file.len());
            if bytes < end {
                tracing::error!("a file is missing or truncated in the store's `-spool` folder");
                return Err(StoreOpenError::Damaged);
            }
            let segment = Segment {
                bytes,
                live_bytes,
                last_id,
                is_unreadable: false,
            };
            segments.insert(number, segment);
        }
        Ok(Self {
            folder,
            segments,
            open: None,
        })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.segments.is_empty()
    }

    /// Spools `envelopes`, which must be in id order. Returns `false` if their total size is too
    /// small or the segment can't be written; the caller then stores them in the database.
    pub(super) fn add(
        &mut self,
        transaction: &Connection,
        envelopes: &[(u64, &Bytes)],
        changes: &mut SpoolChanges,
    ) -> rusqlite::Result<bool> {
        if envelopes.iter().map(|(_, one)| one.len()).sum::<usize>() < BATCH_BYTES_MIN {
            return Ok(false);
        }
        let Ok((segment, mut position)) = self.append(envelopes) else {
            return Ok(false);
        };
        let mut insert =
            transaction.prepare_cached("INSERT INTO spooled VALUES (?1, ?2, ?3, ?4)")?;
        for (id, envelope) in envelopes {
            let bytes = envelope.len() as u64;
            insert.execute([*id, segment, position, bytes])?;
            changes.add(segment, bytes.cast_signed());
            position += bytes;
        }
        Ok(true)
    }

    /// Appends `envelopes` to the open segment and syncs it. Returns the segment's number and the
    /// offset of the first envelope. After a failure, nothing more is appended to that segment.
    fn append(&mut self, envelopes: &[(u64, &Bytes)]) -> io::Result<(u64, u64)> {
        let (number, mut file) = match self.open.take() {
            Some(open) => open,
            None => {
                let first_id = envelopes.first().map_or(0, |(id, _)| *id);
                (first_id, self.folder.create(first_id)?)
            }
        };
        let segment = self.segments.entry(number).or_default();
        let position = segment.bytes;
        if let Err(error) = write_durably(&mut file, envelopes) {
            // Undo the partial write, because the database now needs that space for the envelopes.
            let _ = file.set_len(position);
            return Err(error);
        }
        for (id, envelope) in envelopes {
            (segment.last_id, segment.bytes) = (*id, segment.bytes + envelope.len() as u64);
        }
        // Drop the cached pages: connected devices are served from memory, others read much later.
        #[cfg(target_os = "linux")]
        let _ = rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed);
        self.open = (segment.bytes < SEGMENT_BYTES).then_some((number, file));
        Ok((number, position))
    }

    /// Applies a committed transaction, and deletes the segments that are no longer needed.
    pub(super) fn committed(&mut self, changes: SpoolChanges) {
        for (number, bytes) in changes.0 {
            let segment = self.segments.entry(number).or_default();
            segment.live_bytes = segment.live_bytes.saturating_add_signed(bytes);
        }
        for (number, _) in self.segments.extract_if(.., |_, one| one.live_bytes == 0) {
            self.open.take_if(|(open, _)| *open == number);
            // If this fails, the file is found again at the next start.
            let _ = fs::remove_file(self.folder.path(number));
        }
    }

    /// Returns the segment with the lowest proportion of live bytes, if compaction is due.
    pub(super) fn sparse_segment(&self, is_idle: bool) -> Option<u64> {
        let sum = |of: fn(&Segment) -> u64| self.segments.values().map(of).sum::<u64>();
        let (bytes, live_bytes) = (sum(|one| one.bytes), sum(|one| one.live_bytes));
        let share = |one: &Segment| one.live_bytes.saturating_mul(100) / one.bytes.max(1);
        let readable = self.segments.iter().filter(|(_, one)| !one.is_unreadable);
        let (number, sparsest) = readable.min_by_key(|(_, one)| share(one))?;
        let is_due = match is_idle {
            true => self.is_small() || share(sparsest) < 50,
            false => bytes > 2 * live_bytes + WASTE_BYTES_MAX,
        };
        is_due.then_some(*number)
    }

    /// Returns whether the live data is small enough to be moved into the database quickly.
    pub(super) fn is_small(&self) -> bool {
        let live_bytes = self.segments.values().map(|one| one.live_bytes);
        live_bytes.sum::<u64>() <= SEGMENT_BYTES
    }

    /// Moves some envelopes of a segment into the database, in a transaction of its own.
    pub(super) fn compact(
        &mut self,
        connection: &Connection,
        number: u64,
    ) -> Result<(), StoreError> {
        let segment = self.segments.get(&number).copied().unwrap_or_default();
        let transaction = Transaction::new_unchecked(connection, TransactionBehavior::Immediate)?;
        let sql = "SELECT id FROM spooled WHERE id BETWEEN ?1 AND ?2 LIMIT ?3";
        let range = params![number, segment.last_id, COMPACTED_AT_ONCE];
        let ids: Vec<u64> = (connection.prepare_cached(sql)?)
            .query_map(range, |row| row.get(0))?
            .collect::<Result<_, _>>()?;
        if ids.is_empty() && segment.live_bytes > 0 {
            return Err(StoreError::Damaged);
        }
        let mut changes = SpoolChanges::default();
        for id in ids {
            let Ok(Some(envelope)) = self.folder.envelope(connection, id) else {
                self.segments.entry(number).or_default().is_unreadable = true;
                return Err(StoreError::Io);
            };
            save_inline(connection, id, &envelope)?;
            changes.remove(connection, id)?;
        }
        transaction.commit()?;
        self.committed(changes);
        Ok(())
    }
}

fn write_durably(file: &mut File, envelopes: &[(u64, &Bytes)]) -> io::Result<()> {
    let mut slices = Vec::from_iter(envelopes.iter().map(|(_, one)| IoSlice::new(one)));
    let mut rest = slices.as_mut_slice();
    while !rest.is_empty() {
        match file.write_vectored(rest)? {
            0 => return Err(io::ErrorKind::WriteZero.into()),
            written => IoSlice::advance_slices(&mut rest, written),
        }
    }
    crate::os::fsync::data(file)
}

/// Puts an envelope into the row of its blob.
pub(super) fn save_inline(
    transaction: &Connection,
    id: u64,
    envelope: &[u8],
) -> rusqlite::Result<()> {
    let mut update = transaction.prepare_cached("UPDATE blobs SET envelope = ?2 WHERE id = ?1")?;
    update.execute(params![id, envelope]).map(drop)
}

#[cfg(test)]
mod tests;
