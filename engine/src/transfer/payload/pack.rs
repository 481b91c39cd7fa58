//! Streams a folder as a zip archive. Nothing is compressed, so the archive's size is known before
//! any file is read.

use std::io::{self, Write};

use rawzip::time::UtcDateTime;
use rawzip::{Crc32Option, ZipArchiveWriter};
use sealpost_protocol::transfer::{ChangeKind, Entry, FileAttributes, Listing, ListingError};
use sealpost_protocol::wormhole::files::Offer;

use super::{COPY_BYTES, pieces, undated_entry};
use crate::transfer::file_name::{Folding, Naming, UniqueNames};
use crate::transfer::source::{Findings, Source};
use crate::transfer::{Failure, SourceError, TransferError};

/// The name of the folder that holds several items.
const COLLECTION_NAME: &str = "Files";

/// In a zip archive, these characters would end a drive's or a folder's name.
const RESERVED: [char; 2] = [':', '\\'];

/// Only the recipient knows its file system, so names are changed as little as possible.
const NAMING: Naming = Naming {
    is_posix: true,
    folding: Folding::Exact,
};

const FOLDER_MODE: u32 = 0o040_755;
const PROGRAM_MODE: u32 = 0o100_755;
const FILE_MODE: u32 = 0o100_644;
const GROUP_AND_OTHERS: u32 = 0o077;

/// The layout of an archive.
pub(super) struct Packer {
    /// The tree, in depth-first order. Its first entry is the offered folder.
    names: UniqueNames,
    /// The Unix mode of each entry.
    modes: Vec<u32>,
}

impl Packer {
    /// Lays out the scanned entries, and adds what the archive can't hold to the changes.
    pub(super) fn new(scanned: &[Entry], findings: &mut Findings) -> Result<Self, SourceError> {
        let listing = as_one_folder(scanned)?;
        let added = listing.entries().len() - scanned.len();
        let names = UniqueNames::new(listing, NAMING);
        let mut modes = vec![FOLDER_MODE; added];
        modes.extend(modes_of(scanned, &findings.attributes));

        let changes = &mut findings.changes;
        changes.named.retain(|one| one.kind != ChangeKind::Renamed);
        for (index, entry) in (added..).zip(scanned).filter(|(index, _)| *index > 0) {
            changes.add_if_renamed(scanned, entry, names.get(index));
        }
        for link in &findings.attributes.symlinks {
            changes.add_symlink(scanned, link, ChangeKind::Omitted);
        }
        Ok(Self { names, modes })
    }

    /// The offer counts empty folders as files, because Rymdport refuses uncounted entries.
    pub(super) fn offer(&self) -> Result<Offer, TransferError> {
        let mut zip_bytes = 0;
        let counter = WriteFn(|bytes: &[u8]| {
            zip_bytes += bytes.len() as u64;
            Ok(bytes.len())
        });
        self.write(None, counter)?;
        Ok(Offer::folder(
            self.names.entries()[0].name.clone(),
            zip_bytes,
            self.names.listing().content_bytes(),
            self.leaves().count() as u64,
        ))
    }

    /// See [`Payload::stream`](super::Payload::stream).
    pub(super) fn stream(
        &self,
        source: &Source,
        block_bytes: usize,
        mut emit: impl FnMut(Vec<u8>) -> bool,
    ) -> Result<(), TransferError> {
        let mut block = Vec::new();
        let blocks = WriteFn(|bytes: &[u8]| {
            if block.len() == block_bytes && !emit(std::mem::take(&mut block)) {
                return Err(io::ErrorKind::BrokenPipe.into());
            }
            let room = block_bytes - block.len();
            let length = bytes.len().min(room);
            block.reserve_exact(room);
            block.extend_from_slice(&bytes[..length]);
            Ok(length)
        });
        self.write(Some(source), blocks)?;
        if !emit(block) {
            return Err(Failure::Cancelled.into());
        }
        Ok(())
    }

    /// Writes the archive. Without a `source`, it has the same size but holds only zeros.
    fn write(&self, source: Option<&Source>, output: impl Write) -> Result<(), TransferError> {
        let checksum = source.map_or(Crc32Option::Skip, |_| Crc32Option::Calculate);
        let mut archive = ZipArchiveWriter::new(output);
        let (mut buffer, mut start) = (vec![0; COPY_BYTES], 0);
        for index in self.leaves() {
            let entry = &self.names.entries()[index];
            let (path, mode) = (self.path_of(index), self.modes[index]);
            let time = UtcDateTime::from_unix(u32::try_from(entry.modified_s).map_or(0, i64::from));
            let Some(size) = entry.size else {
                let folder = archive.new_dir(path + "/").unix_permissions(mode);
                folder.last_modified(time).create().map_err(stopped)?;
                continue;
            };
            let file = archive.new_file(path).unix_permissions(mode);
            let file = file.last_modified(time).crc32(checksum);
            let (file, config) = file.start().map_err(stopped)?;
            let mut content = config.wrap(file);
            for (offset, length) in pieces(size, COPY_BYTES) {
                if let Some(source) = source {
                    source.read_at(start + offset, &mut buffer[..length])?;
                }
                content.write_all(&buffer[..length]).map_err(stopped)?;
            }
            let (file, descriptor) = content.finish().map_err(stopped)?;
            file.finish(descriptor).map_err(stopped)?;
            start += size;
        }
        archive.finish().map(drop).map_err(stopped)
    }

    /// The indexes of the files and the empty folders. Other folders get no entry in the archive,
    /// because wormhole-william would create a file in their place.
    fn leaves(&self) -> impl Iterator<Item = usize> {
        let entries = self.names.entries();
        (1..entries.len()).filter(move |index| {
            let next = entries.get(index + 1);
            next.is_none_or(|next| next.parent != Some(*index as u32))
        })
    }

    fn path_of(&self, index: usize) -> String {
        let name = self.names.get(index);
        match self.names.entries()[index].parent {
            None | Some(0) => name,
            Some(parent) => format!("{}/{name}", self.path_of(parent as usize)),
        }
    }
}

/// Replaces the reserved characters, and puts several top-level items into a new first entry.
fn as_one_folder(scanned: &[Entry]) -> Result<Listing, SourceError> {
    let has_several = scanned.iter().skip(1).any(|entry| entry.parent.is_none());
    let collection = has_several.then(|| undated_entry(None, COLLECTION_NAME, None));
    let entries = scanned.iter().map(|entry| Entry {
        parent: match entry.parent {
            Some(parent) => Some(parent + u32::from(has_several)),
            None => has_several.then_some(0),
        },
        name: entry.name.replace(RESERVED, "_"),
        ..*entry
    });
    Listing::new(collection.into_iter().chain(entries).collect()).map_err(|error| match error {
        ListingError::TooDeep => SourceError::TooDeep(COLLECTION_NAME.into()),
        _ => SourceError::TooManyEntries,
    })
}

/// Whatever is inside a private folder becomes private, because that folder's own mode isn't sent.
fn modes_of(entries: &[Entry], attributes: &FileAttributes) -> Vec<u32> {
    let mut modes: Vec<u32> = Vec::with_capacity(entries.len());
    for (index, entry) in entries.iter().enumerate() {
        let mut mode = match entry.size {
            None => FOLDER_MODE,
            Some(_) if attributes.executable.contains(index) => PROGRAM_MODE,
            Some(_) => FILE_MODE,
        };
        let is_private = |parent: u32| modes[parent as usize] & GROUP_AND_OTHERS == 0;
        if attributes.private.contains(index)
            || entry.parent.map_or(attributes.is_truncated, is_private)
        {
            mode &= !GROUP_AND_OTHERS;
        }
        modes.push(mode);
    }
    modes
}

/// Writing fails only if the consumer has stopped, because every path of a listing fits an archive.
fn stopped(_: impl std::error::Error) -> TransferError {
    Failure::Cancelled.into()
}

/// Adapts a closure to [`Write`].
struct WriteFn<F: FnMut(&[u8]) -> io::Result<usize>>(F);

impl<F: FnMut(&[u8]) -> io::Result<usize>> Write for WriteFn<F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        (self.0)(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
