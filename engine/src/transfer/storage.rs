//! Stores a transfer's chunks in the profile. All I/O in this module is blocking.
//!
//! | File | Holds |
//! |---|---|
//! | `LABEL.chunks` | sealed chunks, end to end |
//! | `LABEL.resealed` | the chunks that are about to replace them |
//! | `LABEL.kept` | how many chunks in `LABEL.chunks` are durable, until all are |
//! | `LABEL.complete` | nothing; it exists if all of them are durable |
//! | `LABEL.saved` | how many chunks a running save has made durable |
//! | `LABEL.source` | where the sender's files are, sealed |
//! | `LABEL.stamps` | the salt and signature of each chunk, to rebuild it from ordinary files |
//! | `LABEL.record`, `LABEL.paths` | the [records](super::records), if they aren't in the database |
//!
//! Every key is derived from the offer, so deleting the message makes them all unreadable.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use chacha20poly1305::aead::Aead as _;
use chacha20poly1305::{KeyInit as _, XChaCha20Poly1305};
use rand_core::Rng as _;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::label::TRANSFER_RECORD;
use sealpost_protocol::transfer::{ChunkStamp, Layout, TransferAccess};
use sha2::{Digest as _, Sha256};

use super::TransferError;
use crate::core::group::message::AppMessageId;
use crate::core::transfer::Failure;
use crate::os::{drive, durable_file, system_rng};

const RECORD: &str = "record";
const SOURCE: &str = "source";
const SAVED_FILES: &str = "paths";
const STAMPS: &str = "stamps";
const CHUNKS: &str = "chunks";
const NEW_CHUNKS: &str = "resealed";
const COMPLETE: &str = "complete";

/// All of a transfer's files. A count precedes what it counts, so that it is removed first.
const EXTENSIONS: [&str; 10] = [
    COMPLETE,
    Count::Kept.extension(),
    Count::Saved.extension(),
    CHUNKS,
    NEW_CHUNKS,
    STAMPS,
    SAVED_FILES,
    SOURCE,
    RECORD,
    durable_file::TEMPORARY_EXTENSION,
];

const NONCE_BYTES: usize = 24;

/// The disk space that all chunks must leave free, so that messages can still be stored.
const MESSAGE_RESERVE_BYTES: u64 = 64 << 20;

/// How much of the disk a copy must leave free.
#[derive(Clone, Copy)]
pub(super) enum Reserve {
    /// The user has asked for the copy, or can't send without it.
    Asked,
    /// This many bytes.
    Unasked(u64),
}

/// Selects a counter of synced chunks: those kept in the profile, or those saved to a folder. Each
/// counter is a file of four bytes, which can be overwritten atomically.
#[derive(Clone, Copy)]
pub(super) enum Count {
    Kept,
    Saved,
}

impl Count {
    const fn extension(self) -> &'static str {
        match self {
            Self::Kept => "kept",
            Self::Saved => "saved",
        }
    }
}

/// Derives the stem of a transfer's file names from its message. The transfer's id is unsuitable,
/// because a member could copy it from another member's offer.
pub(super) fn label(author: &MemberId, id: &AppMessageId) -> String {
    let hash = Sha256::new().chain_update(author.as_str()).chain_update(id);
    hex::encode(&hash.finalize()[..12])
}

#[derive(Clone)]
pub(super) struct Storage {
    folder: PathBuf,
    label: String,
    cipher: XChaCha20Poly1305,
    layout: Layout,
}

impl Storage {
    pub(super) fn new(folder: &Path, label: String, access: &TransferAccess) -> Self {
        let key = Sha256::new()
            .chain_update(TRANSFER_RECORD)
            .chain_update(access.key().as_bytes());
        Self {
            folder: folder.to_owned(),
            label,
            cipher: XChaCha20Poly1305::new(&key.finalize()),
            layout: access.layout(),
        }
    }

    pub(super) fn label(&self) -> &str {
        &self.label
    }

    /// Reads the record's file. Returns `None` if it is missing or damaged.
    pub(super) fn record_file(&self) -> Result<Option<Vec<u8>>, TransferError> {
        self.read_sealed(RECORD)
    }

    /// Writes the record's file, for a group that has no open database.
    pub(super) fn set_record_file(&self, sealed: &[u8]) -> Result<(), TransferError> {
        self.replace(RECORD, sealed)
    }

    /// Removes the record's file, which a durable record in the database has replaced.
    pub(super) fn remove_record_file(&self) {
        // If it stays, it is read only after the database has lost the record.
        drop(durable_file::remove_unsynced(&self.path(RECORD)));
    }

    pub(super) fn source(&self) -> Result<Option<Vec<u8>>, TransferError> {
        self.read_sealed(SOURCE)
    }

    pub(super) fn set_source(&self, source: &[u8]) -> Result<(), TransferError> {
        self.replace(SOURCE, &self.seal(source)?)
    }

    pub(super) fn saved_files_file(&self) -> Result<Option<Vec<u8>>, TransferError> {
        self.read_sealed(SAVED_FILES)
    }

    /// Returns a chunk's stamp, if one was recorded.
    pub(super) fn stamp(&self, index: u32) -> Option<ChunkStamp> {
        let (mut file, mut bytes) = (File::open(self.path(STAMPS)).ok()?, [0; ChunkStamp::BYTES]);
        file.seek(stamp_offset(index)).ok()?;
        file.read_exact(&mut bytes).ok()?;
        (bytes != [0; ChunkStamp::BYTES]).then(|| ChunkStamp::from_bytes(bytes))
    }

    /// Records a chunk's stamp. It isn't synced and errors are ignored, because a lost stamp only
    /// means that this device can't supply the transfer again.
    pub(super) fn set_stamp(&self, index: u32, chunk: &[u8]) {
        if let (Some(stamp), Ok(mut file)) = (ChunkStamp::of(chunk), self.open_for_writing(STAMPS))
        {
            let moved = file.seek(stamp_offset(index));
            drop(moved.and_then(|_| file.write_all(stamp.as_bytes())));
        }
    }

    /// Records the stamps of all chunks, durably.
    pub(super) fn set_stamps(&self, stamps: &[ChunkStamp]) -> Result<(), TransferError> {
        let bytes = Vec::from_iter(stamps.iter().flat_map(|stamp| *stamp.as_bytes()));
        self.replace(STAMPS, &bytes)
    }

    /// Reads a chunk count. Returns 0 if it is missing, damaged or exceeds the stored chunks.
    pub(super) fn count(&self, count: Count) -> u32 {
        let value = if matches!(count, Count::Kept) && self.path(COMPLETE).exists() {
            self.layout.chunks()
        } else {
            let bytes = fs::read(self.path(count.extension())).unwrap_or_default();
            bytes.try_into().map_or(0, u32::from_be_bytes)
        };
        let is_there = match count {
            Count::Kept => {
                self.chunk_bytes() >= Layout::offset(value).min(self.layout.sealed_bytes())
            }
            Count::Saved => true,
        };
        if is_there && value <= self.layout.chunks() {
            value
        } else {
            0
        }
    }

    pub(super) fn set_count(&self, count: Count, value: u32) -> Result<(), TransferError> {
        let write = || {
            let mut file = self.open_for_writing(count.extension())?;
            let is_new = file.metadata()?.len() == 0;
            file.write_all(&value.to_be_bytes())?;
            crate::os::fsync::data(&file)?;
            if is_new {
                durable_file::sync_directory(&self.folder)?;
            }
            Ok(())
        };
        write().map_err(TransferError::storage)
    }

    pub(super) fn read_chunk(&self, index: u32, chunk: &mut Vec<u8>) -> io::Result<()> {
        chunk.resize(self.layout.chunk_bytes(index).unwrap_or(0), 0);
        let mut file = File::open(self.path(CHUNKS))?;
        file.seek(SeekFrom::Start(Layout::offset(index)))?;
        file.read_exact(chunk)
    }

    pub(super) fn write_chunk(&self, index: u32, chunk: &[u8]) -> Result<(), TransferError> {
        let written = self.open_for_writing(CHUNKS).and_then(|mut file| {
            file.seek(SeekFrom::Start(Layout::offset(index)))?;
            file.write_all(chunk)
        });
        written.map_err(TransferError::storage)
    }

    /// Atomically replaces all chunks with those that `seal` produces.
    pub(super) fn replace_chunks(
        &self,
        seal: impl Fn(u32, &mut Vec<u8>) -> Result<(), TransferError>,
    ) -> Result<(), TransferError> {
        let (path, failed) = (self.path(NEW_CHUNKS), TransferError::storage);
        let replace = || {
            let (mut file, mut chunk) = (
                self.open_for_writing(NEW_CHUNKS).map_err(failed)?,
                Vec::new(),
            );
            for index in 0..self.layout.chunks() {
                seal(index, &mut chunk)?;
                file.write_all(&chunk).map_err(failed)?;
            }
            crate::os::fsync::data(&file).map_err(failed)?;
            drop(file);
            durable_file::rename(&path, &self.path(CHUNKS)).map_err(failed)
        };
        replace().inspect_err(|_| drop(durable_file::remove_unsynced(&path)))
    }

    pub(super) fn sync_chunks(&self) -> Result<(), TransferError> {
        durable_file::sync(&self.path(CHUNKS)).map_err(TransferError::storage)
    }

    /// Syncs the chunk file, then records that the first `chunks` chunks are durable.
    pub(super) fn keep(&self, chunks: u32) -> Result<(), TransferError> {
        self.sync_chunks()?;
        if chunks < self.layout.chunks() {
            return self.set_count(Count::Kept, chunks);
        }
        // An empty file needs no sync of its own, and takes no block on the disk.
        let mark = || {
            self.open_for_writing(COMPLETE)?;
            durable_file::sync_directory(&self.folder)?;
            durable_file::remove_unsynced(&self.path(Count::Kept.extension()))
        };
        mark().map_err(TransferError::storage)
    }

    /// Fails with [`TransferError::DiskFull`] unless the first `chunks` fit the profile's disk.
    pub(super) fn check_room(&self, chunks: u32, reserve: Reserve) -> Result<(), TransferError> {
        self.create_folder().map_err(TransferError::storage)?;
        let needed = Layout::offset(chunks).min(self.layout.sealed_bytes());
        let reserved = match reserve {
            Reserve::Asked => MESSAGE_RESERVE_BYTES,
            Reserve::Unasked(bytes) => bytes,
        };
        let bytes = needed.saturating_sub(self.chunk_bytes()) + reserved;
        check_room(&self.folder, bytes).map_err(TransferError::storage)
    }

    /// Returns the size of the chunk file, which may be incomplete.
    pub(super) fn chunk_bytes(&self) -> u64 {
        fs::metadata(self.path(CHUNKS)).map_or(0, |metadata| metadata.len())
    }

    pub(super) fn remove_count(&self, count: Count) -> Result<(), TransferError> {
        self.remove_durably(count.extension())
    }

    /// Marks the copy as complete if it is, but has lost its mark.
    pub(super) fn restore_mark(&self, access: &TransferAccess) {
        if !self.path(COMPLETE).exists() && self.is_intact(access) {
            // If this fails, the next load tries again.
            drop(self.keep(self.layout.chunks()));
        }
    }

    /// Returns the chunk file if the copy is marked as complete, but isn't what its author signed.
    pub(super) fn damaged_chunks(&self, access: &TransferAccess) -> Option<PathBuf> {
        (self.path(COMPLETE).exists() && !self.is_intact(access)).then(|| self.path(CHUNKS))
    }

    fn is_intact(&self, access: &TransferAccess) -> bool {
        let mut chunk = Vec::new();
        self.chunk_bytes() >= self.layout.sealed_bytes()
            && (0..self.layout.chunks()).all(|index| {
                self.read_chunk(index, &mut chunk).is_ok() && access.verify(index, &chunk).is_ok()
            })
    }

    /// Removes the mark of a complete copy, which may have outlived the chunks.
    pub(super) fn mark_incomplete(&self) -> Result<(), TransferError> {
        self.remove_durably(COMPLETE)
    }

    pub(super) fn remove_chunks(&self) -> Result<(), TransferError> {
        self.mark_incomplete()?;
        self.remove_count(Count::Kept)?;
        durable_file::remove_unsynced(&self.path(CHUNKS)).map_err(TransferError::storage)
    }

    pub(super) fn remove_all(&self) -> Result<(), TransferError> {
        self.remove_chunks()?;
        self.remove_count(Count::Saved)?;
        remove_files(&self.folder, &self.label)
    }

    pub(super) fn seal(&self, plain: &[u8]) -> Result<Vec<u8>, TransferError> {
        let mut nonce = [0; NONCE_BYTES];
        system_rng().fill_bytes(&mut nonce);
        let sealed = self.cipher.encrypt(&nonce.into(), plain);
        Ok([&nonce[..], &sealed.map_err(|_| Failure::Storage)?].concat())
    }

    /// The inverse of [`Self::seal`]. Returns `None` if `sealed` is damaged.
    pub(super) fn open(&self, sealed: &[u8]) -> Option<Vec<u8>> {
        let (nonce, sealed) = sealed.split_first_chunk::<NONCE_BYTES>()?;
        self.cipher.decrypt(nonce.into(), sealed).ok()
    }

    fn remove_durably(&self, extension: &str) -> Result<(), TransferError> {
        let path = self.path(extension);
        if path.exists() {
            durable_file::remove(&path).map_err(TransferError::storage)
        } else {
            Ok(())
        }
    }

    fn path(&self, extension: &str) -> PathBuf {
        self.folder.join(&self.label).with_extension(extension)
    }

    fn create_folder(&self) -> io::Result<()> {
        let parents = durable_file::parents_of_missing(&self.folder);
        durable_file::create_private_directory(&self.folder)?;
        parents
            .into_iter()
            .try_for_each(durable_file::sync_directory)
    }

    fn open_for_writing(&self, extension: &str) -> io::Result<File> {
        self.create_folder()?;
        let mut options = durable_file::private();
        options
            .write(true)
            .create(true)
            .truncate(false)
            .open(self.path(extension))
    }

    fn read_sealed(&self, extension: &str) -> Result<Option<Vec<u8>>, TransferError> {
        match fs::read(self.path(extension)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            sealed => Ok(self.open(&sealed.map_err(TransferError::storage)?)),
        }
    }

    fn replace(&self, extension: &str, bytes: &[u8]) -> Result<(), TransferError> {
        self.create_folder().map_err(TransferError::storage)?;
        durable_file::replace(&self.path(extension), bytes).map_err(TransferError::storage)
    }
}

fn stamp_offset(index: u32) -> SeekFrom {
    SeekFrom::Start(u64::from(index) * ChunkStamp::BYTES as u64)
}

/// Fails with `StorageFull` if the disk of `folder` is known to have less than `bytes` free.
pub(super) fn check_room(folder: &Path, bytes: u64) -> io::Result<()> {
    match drive::free_bytes(folder) {
        Some(free) if free < bytes => Err(io::ErrorKind::StorageFull.into()),
        _ => Ok(()),
    }
}

/// Removes all files of the transfer called `label`. A power failure may bring them back.
pub(super) fn remove_files(folder: &Path, label: &str) -> Result<(), TransferError> {
    let remove =
        |extension| durable_file::remove_unsynced(&folder.join(label).with_extension(extension));
    EXTENSIONS
        .into_iter()
        .try_for_each(remove)
        .map_err(TransferError::storage)
}

/// Whether the transfer called `label` has any file.
pub(super) fn has_files(folder: &Path, label: &str) -> bool {
    let exists = |extension| folder.join(label).with_extension(extension).exists();
    EXTENSIONS.into_iter().any(exists)
}

/// Makes the removals from `folder` durable.
pub(super) fn sync_removals(folder: &Path) -> Result<(), TransferError> {
    match durable_file::sync_directory(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        synced => synced.map_err(TransferError::storage),
    }
}

/// The labels of all files in `folder`.
pub(super) fn labels(folder: &Path) -> BTreeSet<String> {
    files(folder).map(|(label, ..)| label).collect()
}

/// The label and size of every copy in `folder`.
pub(super) fn copies(folder: &Path) -> impl Iterator<Item = (String, u64)> {
    let copies = files(folder).filter(|(_, extension, _)| extension == CHUNKS);
    copies.filter_map(|(label, _, entry)| Some((label, entry.metadata().ok()?.len())))
}

fn files(folder: &Path) -> impl Iterator<Item = (String, String, fs::DirEntry)> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let (label, extension) = name
            .split_once('.')
            .filter(|(label, _)| !label.is_empty())?;
        Some((label.to_owned(), extension.to_owned(), entry))
    })
}
