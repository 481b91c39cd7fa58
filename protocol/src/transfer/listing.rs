//! The files and folders of a transfer, in the order of their contents.
//!
//! An entry names its folder by index, so a listing has no paths that could lead elsewhere. Its
//! names are the sender's: show and save them only through [`safe_name`](super::safe_name).

use thiserror::Error;

use crate::field_reader::FieldReader;
use crate::limit::{
    ENTRY_NAME_BYTES_MAX, LISTING_BYTES_MAX, TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX,
    TRANSFER_ENTRIES_MAX,
};

/// An encoded entry without its name: parent, size, time and the name's length.
const ENTRY_HEADER_BYTES: usize = 4 + 8 + 8 + 2;
const NO_PARENT: u32 = u32::MAX;
const FOLDER: u64 = u64::MAX;

/// A file or a folder.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    /// The index of the folder that holds it, which comes earlier; `None` at the top level.
    pub parent: Option<u32>,
    /// One component of a path. Untrusted.
    pub name: String,
    /// The size of a file; `None` for a folder.
    pub size: Option<u64>,
    /// When it was last changed, in seconds since 1970; 0 if that is unknown.
    pub modified_s: u64,
}

redacted_debug!(Entry);

/// Entries that form a tree within the limits of a transfer.
#[derive(Clone, PartialEq, Eq)]
pub struct Listing {
    entries: Vec<Entry>,
    content_bytes: u64,
}

redacted_debug!(Listing);

/// Why entries aren't a listing.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum ListingError {
    /// There is no entry, a name is empty or too long, or a parent is no earlier folder.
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
    /// Checks `entries`.
    ///
    /// # Errors
    ///
    /// They are no tree, or exceed a limit.
    pub fn new(entries: Vec<Entry>) -> Result<Self, ListingError> {
        if entries.is_empty() {
            return Err(ListingError::Malformed);
        }
        if entries.len() > TRANSFER_ENTRIES_MAX || encoded_bytes(&entries) > LISTING_BYTES_MAX {
            return Err(ListingError::TooManyEntries);
        }
        // The depth of each folder's entries; `None` for a file.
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

    /// The entries. The contents of the files follow each other in this order.
    #[must_use]
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The size of all files together.
    #[must_use]
    pub const fn content_bytes(&self) -> u64 {
        self.content_bytes
    }

    /// The listing as it starts a transfer's stream.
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

    /// Reads a listing that fills `bytes`.
    ///
    /// # Errors
    ///
    /// As [`Self::new`].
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
