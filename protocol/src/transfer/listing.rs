//! The list of a transfer's files and folders, in the order in which the files are concatenated.
//!
//! An entry refers to its parent folder by index, so a listing contains no paths. The names are
//! untrusted, so pass them through [`safe_name`](super::safe_name) before showing or saving them.

use thiserror::Error;

use crate::field_reader::FieldReader;
use crate::limit::{
    ENTRY_NAME_BYTES_MAX, LISTING_BYTES_MAX, TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX,
    TRANSFER_ENTRIES_MAX,
};

/// The size of an entry's fixed fields: parent index, file size, modification time and name length.
const ENTRY_HEADER_BYTES: usize = 4 + 8 + 8 + 2;
const NO_PARENT: u32 = u32::MAX;
const FOLDER: u64 = u64::MAX;

/// A file or a folder.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    /// The index of the parent folder's entry, which must come earlier, or `None` at the top level.
    pub parent: Option<u32>,
    /// The name of the file or folder, without its path. It is untrusted and not yet sanitised.
    pub name: String,
    /// The size of a file; `None` for a folder.
    pub size: Option<u64>,
    /// The modification time in Unix seconds, or 0 if it is unknown.
    pub modified_s: u64,
}

redacted_debug!(Entry);

/// A validated tree of files and folders that is within the limits of a transfer.
#[derive(Clone, PartialEq, Eq)]
pub struct Listing {
    entries: Vec<Entry>,
    content_bytes: u64,
}

redacted_debug!(Listing);

/// The reason why a listing is invalid.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ListingError {
    /// The listing is empty, a name is empty or too long, or a parent is not an earlier folder.
    #[error("the listing is malformed")]
    Malformed,
    /// There are too many entries, or their names are too long in total.
    #[error("the listing has too many entries")]
    TooManyEntries,
    /// The files are too large in total.
    #[error("the files are too large")]
    TooLarge,
    /// The folders are nested too deeply.
    #[error("the folders are nested too deeply")]
    TooDeep,
}

impl Listing {
    /// Validates `entries` and creates a listing from them.
    ///
    /// # Errors
    ///
    /// Fails if the entries don't form a tree, or exceed a limit.
    pub fn new(entries: Vec<Entry>) -> Result<Self, ListingError> {
        if entries.is_empty() {
            return Err(ListingError::Malformed);
        }
        if entries.len() > TRANSFER_ENTRIES_MAX || encoded_bytes(&entries) > LISTING_BYTES_MAX {
            return Err(ListingError::TooManyEntries);
        }
        // For each entry so far, this holds the depth of its children, or `None` if it is a file.
        let mut depths: Vec<Option<usize>> = Vec::with_capacity(entries.len());
        let mut content_bytes: u64 = 0;
        for entry in &entries {
            let depth = match entry.parent {
                Some(parent) => depths.get(parent as usize).copied().flatten(),
                None => Some(1),
            };
            let has_name = (1..=ENTRY_NAME_BYTES_MAX).contains(&entry.name.len());
            let depth = depth.filter(|_| has_name).ok_or(ListingError::Malformed)?;
            if depth > TRANSFER_DEPTH_MAX {
                return Err(ListingError::TooDeep);
            }
            depths.push(entry.size.is_none().then(|| depth.saturating_add(1)));
            content_bytes = content_bytes.saturating_add(entry.size.unwrap_or(0));
        }
        if content_bytes > TRANSFER_BYTES_MAX {
            return Err(ListingError::TooLarge);
        }
        Ok(Self {
            entries,
            content_bytes,
        })
    }

    /// Returns the entries, in the order in which the files' contents are concatenated.
    #[must_use]
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The size of all files together.
    #[must_use]
    pub const fn content_bytes(&self) -> u64 {
        self.content_bytes
    }

    /// Encodes the listing, which forms the start of a transfer's byte stream.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(encoded_bytes(&self.entries));
        for entry in &self.entries {
            let name_bytes = u16::try_from(entry.name.len()).unwrap_or(u16::MAX);
            bytes.extend(entry.parent.unwrap_or(NO_PARENT).to_be_bytes());
            bytes.extend(entry.size.unwrap_or(FOLDER).to_be_bytes());
            bytes.extend(entry.modified_s.to_be_bytes());
            bytes.extend(name_bytes.to_be_bytes());
            bytes.extend(entry.name.as_bytes());
        }
        bytes
    }

    /// Decodes a listing from the whole of `bytes`.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are malformed or [`Self::new`] rejects the entries.
    pub fn decode(bytes: &[u8]) -> Result<Self, ListingError> {
        let mut reader = FieldReader::new(bytes);
        let mut entries = Vec::new();
        while !reader.is_empty() && entries.len() <= TRANSFER_ENTRIES_MAX {
            entries.push(read_entry(&mut reader).ok_or(ListingError::Malformed)?);
        }
        Self::new(entries)
    }
}

fn encoded_bytes(entries: &[Entry]) -> usize {
    let sizes = entries.iter().map(|entry| entry.name.len());
    let headers = entries.len().saturating_mul(ENTRY_HEADER_BYTES);
    sizes.fold(headers, usize::saturating_add)
}

fn read_entry(reader: &mut FieldReader<'_>) -> Option<Entry> {
    let (parent, size, modified_s) = (reader.u32()?, reader.u64()?, reader.u64()?);
    let name_bytes = u16::from_be_bytes(reader.array()?);
    let name = core::str::from_utf8(reader.bytes(name_bytes.into())?).ok()?;
    Some(Entry {
        parent: (parent != NO_PARENT).then_some(parent),
        name: name.to_owned(),
        size: (size != FOLDER).then_some(size),
        modified_s,
    })
}
