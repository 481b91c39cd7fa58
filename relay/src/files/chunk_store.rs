//! Where transfers are kept: the storage trait, and its implementation in plain files.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use sealpost_protocol::transfer::{Layout, TransferId};

use super::record::Record;
use crate::os::folder::{create_private_folder, folder_of, free_bytes, private_file, sync_folder};

/// Durable storage for records and chunks. Every method may block.
///
/// The caller serializes the changes to one record, and writes a transfer's chunks in order.
pub(crate) trait ChunkStore: Send + Sync {
    /// Returns the record of every intact transfer, live or ended, and deletes incomplete leftovers
    /// of a crash. A transfer that can't be read is kept on disk, and returned with its error.
    fn load(&self) -> io::Result<Vec<(TransferId, io::Result<Record>)>>;

    /// Durably adds a transfer without chunks.
    fn create(&self, id: &TransferId, record: &Record) -> io::Result<()>;

    /// Durably replaces a record.
    fn update(&self, id: &TransferId, record: &Record) -> io::Result<()>;

    /// Writes a chunk, which may be lost until [`Self::sync_chunks`] returns.
    fn write_chunk(&self, id: &TransferId, index: u32, chunk: &[u8]) -> io::Result<()>;

    /// Makes all chunks that were written before this call durable.
    fn sync_chunks(&self, id: &TransferId) -> io::Result<()>;

    /// Reads a chunk into `chunk`, which must have exactly the stored chunk's length.
    fn read_chunk(&self, id: &TransferId, index: u32, chunk: &mut [u8]) -> io::Result<()>;

    /// Deletes the chunks, if there are any.
    fn remove_chunks(&self, id: &TransferId) -> io::Result<()>;

    /// Deletes the record and the chunks, if there are any.
    fn remove(&self, id: &TransferId) -> io::Result<()>;

    /// Returns the free space in bytes, or `None` if it is unlimited or unknown.
    fn free_bytes(&self) -> Option<u64>;
}

const RECORD: &str = "record";
const CHUNKS: &str = "chunks";
/// The extension of a new record's temporary file, before it is renamed into place.
const DRAFT: &str = "draft";

/// A folder with `ID.record` and `ID.chunks` for each transfer, created on first use.
///
/// The record is a file of its own, so that syncing it doesn't wait for the chunks that have
/// arrived since. No file stays open between calls, so transfers use up no file descriptors.
pub(crate) struct ChunkFolder {
    folder: PathBuf,
}

impl ChunkFolder {
    /// The folder that belongs to a database: `inbox.files` for `inbox.db`.
    pub(crate) fn beside(store_path: &Path) -> Self {
        let folder = store_path.with_extension("files");
        Self { folder }
    }

    fn path(&self, id: &TransferId, extension: &str) -> PathBuf {
        let name = hex::encode(id.as_bytes());
        self.folder.join(name).with_extension(extension)
    }

    fn open_to_write(&self, id: &TransferId, extension: &str) -> io::Result<File> {
        let path = self.path(id, extension);
        OpenOptions::new().write(true).open(path)
    }

    /// Reads a record. Returns `None` if it is missing or corrupt, or its chunk file is too short.
    fn read_intact(&self, id: &TransferId) -> io::Result<Option<Record>> {
        let bytes = unless_missing(fs::read(self.path(id, RECORD)))?;
        let chunks = unless_missing(fs::metadata(self.path(id, CHUNKS)))?;
        let has_chunks = |record: &Record| {
            let is_long_enough = |file: fs::Metadata| file.len() >= record.stored_bytes();
            !record.is_live() || chunks.is_some_and(is_long_enough)
        };
        let record = bytes.as_deref().and_then(Record::decode).filter(has_chunks);
        if bytes.is_some() && record.is_none() {
            tracing::warn!("a damaged file transfer was deleted");
        }
        Ok(record)
    }
}

impl ChunkStore for ChunkFolder {
    fn load(&self) -> io::Result<Vec<(TransferId, io::Result<Record>)>> {
        let mut ids = Vec::new();
        for entry in unless_missing(fs::read_dir(&self.folder))?
            .into_iter()
            .flatten()
        {
            ids.extend(id_of(&entry?.path()));
        }
        ids.sort_unstable();
        ids.dedup();
        let mut records = Vec::new();
        for id in ids {
            let record = self.read_intact(&id).transpose();
            // If a deletion fails, it is retried at the next start.
            let _ = match &record {
                Some(Ok(record)) if !record.is_live() => self.remove_chunks(&id),
                Some(_) => Ok(()),
                None => self.remove(&id),
            };
            records.extend(record.map(|record| (id, record)));
        }
        Ok(records)
    }

    fn create(&self, id: &TransferId, record: &Record) -> io::Result<()> {
        if !self.folder.exists() {
            create_private_folder(&self.folder)?;
            sync_folder(folder_of(&self.folder))?;
        }
        private_file(&self.path(id, CHUNKS))?;
        overwrite(private_file(&self.path(id, DRAFT))?, record)?;
        fs::rename(self.path(id, DRAFT), self.path(id, RECORD))?;
        sync_folder(&self.folder)
    }

    fn update(&self, id: &TransferId, record: &Record) -> io::Result<()> {
        overwrite(self.open_to_write(id, RECORD)?, record)
    }

    fn write_chunk(&self, id: &TransferId, index: u32, chunk: &[u8]) -> io::Result<()> {
        let mut file = self.open_to_write(id, CHUNKS)?;
        file.seek(SeekFrom::Start(Layout::offset(index)))?;
        file.write_all(chunk)
    }

    fn sync_chunks(&self, id: &TransferId) -> io::Result<()> {
        let file = self.open_to_write(id, CHUNKS)?;
        crate::os::fsync::data(&file)?;
        #[cfg(target_os = "linux")]
        uncache_older_chunks(&file);
        Ok(())
    }

    fn read_chunk(&self, id: &TransferId, index: u32, chunk: &mut [u8]) -> io::Result<()> {
        let mut file = File::open(self.path(id, CHUNKS))?;
        file.seek(SeekFrom::Start(Layout::offset(index)))?;
        file.read_exact(chunk)
    }

    fn remove_chunks(&self, id: &TransferId) -> io::Result<()> {
        unless_missing(fs::remove_file(self.path(id, CHUNKS))).map(drop)
    }

    fn remove(&self, id: &TransferId) -> io::Result<()> {
        for extension in [RECORD, DRAFT, CHUNKS] {
            unless_missing(fs::remove_file(self.path(id, extension)))?;
        }
        Ok(())
    }

    fn free_bytes(&self) -> Option<u64> {
        // The folder is created with the first upload.
        match self.folder.exists() {
            true => free_bytes(&self.folder),
            false => free_bytes(folder_of(&self.folder)),
        }
    }
}

/// Evicts an upload's older chunks from the page cache, and keeps the newest for recipients that
/// download concurrently. The upload then displaces no other data, and reusing pages is faster than
/// allocating them, especially in a VM. Much older chunks that slow recipients reload stay cached.
#[cfg(target_os = "linux")]
fn uncache_older_chunks(file: &File) {
    const CACHED_BYTES: u64 = 32 << 20;
    let length = file.metadata().map_or(0, |metadata| metadata.len());
    if let Some(start) = length.checked_sub(2 * CACHED_BYTES) {
        let bytes = std::num::NonZeroU64::new(CACHED_BYTES);
        let _ = rustix::fs::fadvise(file, start, bytes, rustix::fs::Advice::DontNeed);
    }
}

fn overwrite(mut file: File, record: &Record) -> io::Result<()> {
    file.write_all(&record.encode())?;
    crate::os::fsync::data(&file)
}

/// The transfer that a file belongs to; `None` for a file that the relay didn't create.
fn id_of(path: &Path) -> Option<TransferId> {
    let bytes = hex::decode(path.file_stem()?.to_str()?).ok()?;
    Some(TransferId::from_bytes(bytes.try_into().ok()?))
}

fn unless_missing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}
