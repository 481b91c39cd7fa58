//! Reads an untrusted zip archive as a listing and its content stream.
//!
//! Only the central directory is used, and all of it is checked against the offer before any
//! content is read. Paths become a tree of single names, which are sanitised as in any transfer.

use std::collections::HashMap;
use std::io::Read;

use flate2::read::DeflateDecoder;
use rawzip::time::ZipDateTimeKind;
use rawzip::{
    CompressionMethod, MAX_CENTRAL_DIRECTORY_RECORD_SIZE, ReaderAt, ZipArchive,
    ZipArchiveEntryWayfinder, ZipFileHeaderRecord, ZipLocator,
};
use sealpost_protocol::limit::{LISTING_BYTES_MAX, TRANSFER_ENTRIES_MAX};
use sealpost_protocol::transfer::{
    Entry, FileAttributes, Listing, ListingError, Symlink, safe_item_name,
};
use sealpost_protocol::wormhole::files::Offer;

use super::{COPY_BYTES, undated_entry};
use crate::transfer::{Failure, TransferError};

/// An archive whose directory keeps to its offer.
pub(super) struct Unpacker<R> {
    archive: ZipArchive<R>,
    files: Vec<PackedFile>,
}

struct PackedFile {
    place: ZipArchiveEntryWayfinder,
    is_deflated: bool,
}

impl<R: ReaderAt> Unpacker<R> {
    /// Reads the directory. The listing's only top-level item is the offered folder.
    ///
    /// # Errors
    ///
    /// [`Failure::TooLarge`] beyond the limits of a transfer. [`Failure::Damaged`] if the archive is
    /// malformed, exceeds the offer or has a path that leads outside.
    pub(super) fn open(zip: R, offer: &Offer) -> Result<(Self, Listing, FileAttributes), Failure> {
        let offered = offer.folder.ok_or(Failure::Damaged)?;
        let mut buffer = vec![0; MAX_CENTRAL_DIRECTORY_RECORD_SIZE];
        let archive = ZipLocator::new().locate_in_reader(zip, &mut buffer, offer.stream_bytes);
        let archive = archive.map_err(damaged)?;
        let mut tree = Tree::default();
        tree.push(undated_entry(None, &safe_item_name(&offer.name), None))?;
        let (mut files_left, mut bytes_left) = (offered.entries, offered.bytes);
        let (mut records_left, mut packed_left) = (archive.entries_hint(), offer.stream_bytes);
        if records_left > TRANSFER_ENTRIES_MAX as u64 {
            return Err(Failure::TooLarge);
        }
        let mut records = archive.entries(&mut buffer);
        while let Some(record) = records.next_entry().map_err(damaged)? {
            deduct(&mut records_left, 1)?;
            deduct(&mut files_left, u64::from(!record.is_dir()))?;
            deduct(&mut bytes_left, record.uncompressed_size_hint())?;
            // This bounds the work for entries that share their compressed data.
            deduct(&mut packed_left, record.compressed_size_hint())?;
            tree.add(&record)?;
        }
        if records_left > 0 {
            return Err(Failure::Damaged);
        }
        let listing = Listing::new(tree.entries).map_err(|error| match error {
            ListingError::Malformed => Failure::Damaged,
            _ => Failure::TooLarge,
        })?;
        let files = tree.files;
        Ok((Self { archive, files }, listing, tree.attributes))
    }

    /// Passes the content stream to `write`, and never more of a file than its listed size.
    ///
    /// # Errors
    ///
    /// [`Failure::Damaged`] if a file's size or checksum is wrong. The first error of `write`.
    pub(super) fn stream(
        self,
        mut write: impl FnMut(&[u8]) -> Result<(), TransferError>,
    ) -> Result<(), TransferError> {
        let mut buffer = vec![0; COPY_BYTES];
        for file in &self.files {
            let entry = self.archive.get_entry(file.place).map_err(damaged)?;
            let content: Box<dyn Read + '_> = if file.is_deflated {
                Box::new(DeflateDecoder::new(entry.reader()))
            } else {
                Box::new(entry.reader())
            };
            let mut content = entry.verifying_reader(content);
            while let length @ 1.. = content.read(&mut buffer).map_err(damaged)? {
                write(&buffer[..length])?;
            }
        }
        Ok(())
    }
}

/// The part of a directory that has been read.
#[derive(Default)]
struct Tree {
    entries: Vec<Entry>,
    attributes: FileAttributes,
    files: Vec<PackedFile>,
    /// The index of each folder, by its parent and its name.
    folders: HashMap<(u32, String), u32>,
    name_bytes: usize,
}

impl Tree {
    fn add(&mut self, record: &ZipFileHeaderRecord<'_>) -> Result<(), Failure> {
        let path = String::from_utf8_lossy(record.file_path().as_bytes());
        if path.starts_with('/') || path.split('/').any(|name| name == "..") {
            return Err(Failure::Damaged);
        }
        let (folders, name) = path.rsplit_once('/').unwrap_or(("", &path));
        let mut folders = folders.split('/').filter(|name| !matches!(*name, "" | "."));
        let parent = folders.try_fold(0, |parent, name| self.folder(parent, name))?;
        if record.mode().is_symlink() {
            // It has no target, and is listed only so that the save reports it as left out.
            self.count(name)?;
            let link = Symlink::new(parent, name.to_owned(), String::new());
            self.attributes.symlinks.push(link);
        } else if !record.is_dir() {
            self.add_file(parent, name, record)?;
        }
        Ok(())
    }

    fn add_file(
        &mut self,
        parent: u32,
        name: &str,
        record: &ZipFileHeaderRecord<'_>,
    ) -> Result<(), Failure> {
        let is_deflated = match record.compression_method() {
            _ if record.flags().is_encrypted() => return Err(Failure::Damaged),
            CompressionMethod::STORE => false,
            CompressionMethod::DEFLATE => true,
            _ => return Err(Failure::Damaged),
        };
        let mut entry = undated_entry(Some(parent), name, Some(record.uncompressed_size_hint()));
        // A local time is useless without the sender's time zone.
        if let ZipDateTimeKind::Utc(time) = record.last_modified() {
            entry.modified_s = u64::try_from(time.to_unix()).unwrap_or(0);
        }
        let (index, mode) = (self.push(entry)?, record.mode().permissions());
        if mode & 0o004 == 0 {
            self.attributes.private.push(index);
        }
        if mode & 0o100 != 0 {
            self.attributes.executable.push(index);
        }
        let place = record.wayfinder();
        self.files.push(PackedFile { place, is_deflated });
        Ok(())
    }

    /// Returns the index of a folder, after adding it if it is new.
    fn folder(&mut self, parent: u32, name: &str) -> Result<u32, Failure> {
        let key = (parent, name.to_owned());
        if let Some(index) = self.folders.get(&key) {
            return Ok(*index);
        }
        let index = self.push(undated_entry(Some(parent), name, None))?;
        self.folders.insert(key, index);
        Ok(index)
    }

    fn push(&mut self, entry: Entry) -> Result<u32, Failure> {
        self.count(&entry.name)?;
        self.entries.push(entry);
        Ok(self.entries.len() as u32 - 1)
    }

    /// Applies the limits of a listing before a name is stored, which bounds the memory.
    fn count(&mut self, name: &str) -> Result<(), Failure> {
        self.name_bytes += name.len();
        if self.name_bytes > LISTING_BYTES_MAX || self.entries.len() == TRANSFER_ENTRIES_MAX {
            return Err(Failure::TooLarge);
        }
        Ok(())
    }
}

/// Subtracts from what the sender has announced. Fails if too little of that is left.
pub(super) fn deduct(left: &mut u64, amount: u64) -> Result<(), Failure> {
    *left = left.checked_sub(amount).ok_or(Failure::Damaged)?;
    Ok(())
}

fn damaged<E>(_: E) -> Failure {
    Failure::Damaged
}

/// Returns the listing and the content of an archive that was offered with `files` and `bytes`.
/// This is the entry point for fuzzing, and not part of the stable interface.
///
/// # Errors
///
/// As for an archive that is saved.
#[doc(hidden)]
pub fn unpack_in_memory(
    zip: &[u8],
    files: u64,
    bytes: u64,
) -> Result<(Listing, Vec<u8>), TransferError> {
    let offer = Offer::folder(String::new(), zip.len() as u64, bytes, files);
    let (unpacker, listing, _) = Unpacker::open(zip, &offer)?;
    let mut content = Vec::new();
    unpacker.stream(|part| {
        content.extend_from_slice(part);
        Ok(())
    })?;
    Ok((listing, content))
}
