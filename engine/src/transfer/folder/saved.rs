//! Reads a transfer's content stream back from the files that a save wrote.
//!
//! Only each file's type and size are checked, so the caller must verify the bytes.

use std::io::{self, ErrorKind, Read as _, Seek as _, SeekFrom};
use std::path::PathBuf;
use std::sync::Arc;

use cap_std::ambient_authority;
use cap_std::fs::{Dir, Metadata};
use sealpost_protocol::transfer::Listing;
use serde::{Deserialize, Serialize};

use crate::os::home::MovedHome;
use crate::transfer::file_name::{Naming, UniqueNames};
use crate::transfer::source::{content_ends, read_options};

/// The files of a completed save.
pub(crate) struct SavedFiles {
    place: Place,
    names: Arc<UniqueNames>,
    /// For each entry, where it ends in the content stream.
    ends: Vec<u64>,
}

#[derive(Serialize, Deserialize)]
struct Place {
    folder: PathBuf,
    /// The names of the top-level items in `folder`.
    items: Vec<String>,
    naming: Naming,
}

/// The most recently used folder, with its index in the listing or `None` for the destination.
type OpenFolder = Option<(Option<u32>, Dir)>;

impl SavedFiles {
    pub(in crate::transfer) fn new(
        folder: PathBuf,
        items: Vec<String>,
        names: Arc<UniqueNames>,
    ) -> Self {
        let naming = names.naming();
        Self {
            place: Place {
                folder,
                items,
                naming,
            },
            ends: content_ends(names.entries()),
            names,
        }
    }

    /// Serialises the files' place as one line of JSON, followed by the listing.
    pub(crate) fn encode(&self) -> Vec<u8> {
        // Only a path that isn't Unicode would fail, and no save accepts such a destination.
        let mut bytes = serde_json::to_vec(&self.place).unwrap_or_default();
        bytes.push(b'\n');
        bytes.extend(self.listing().encode());
        bytes
    }

    /// The inverse of [`Self::encode`]. It touches no file.
    pub(crate) fn decode(bytes: &[u8], home: &MovedHome) -> Option<Self> {
        let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
        let mut place: Place = serde_json::from_slice(parts.next()?).ok()?;
        home.follow(&mut place.folder);
        let names = UniqueNames::new(Listing::decode(parts.next()?).ok()?, place.naming);
        Some(Self::new(place.folder, place.items, Arc::new(names)))
    }

    pub(crate) fn listing(&self) -> &Listing {
        self.names.listing()
    }

    /// Whether the entry at `index` still has its type and size. It isn't opened.
    pub(crate) fn looks_unchanged(&self, index: usize) -> bool {
        self.locate(index, &mut None).is_ok()
    }

    /// Fills `buffer` from the content stream.
    ///
    /// # Errors
    ///
    /// `InvalidData` if a file or a folder has another type or size now. `UnexpectedEof` beyond the
    /// end of the content. Any I/O error.
    pub(crate) fn read_at(&self, mut offset: u64, mut buffer: &mut [u8]) -> io::Result<()> {
        let mut open = None;
        while !buffer.is_empty() {
            let index = self.ends.partition_point(|end| *end <= offset);
            let end = *self.ends.get(index).ok_or(ErrorKind::UnexpectedEof)?;
            let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
            let left = usize::try_from(end - offset).unwrap_or(usize::MAX);
            let (part, rest) = buffer.split_at_mut(left.min(buffer.len()));
            let (folder, name) = self.locate(index, &mut open)?;
            let mut file = folder.open_with(name, &read_options())?;
            self.check(index, &file.metadata()?)?;
            file.seek(SeekFrom::Start(offset - start))?;
            file.read_exact(part)?;
            offset += part.len() as u64;
            buffer = rest;
        }
        Ok(())
    }

    /// Checks an entry and its ancestors, and returns its folder and its name in it.
    fn locate<'a>(&self, index: usize, open: &'a mut OpenFolder) -> io::Result<(&'a Dir, String)> {
        let parent = self.names.entries()[index].parent;
        let folder = match (open.take_if(|(at, _)| *at == parent), parent) {
            (Some((_, folder)), _) => folder,
            (None, None) => Dir::open_ambient_dir(&self.place.folder, ambient_authority())?,
            (None, Some(parent)) => {
                let (outer, name) = self.locate(parent as usize, open)?;
                outer.open_dir(name)?
            }
        };
        let name = self.names.published(index, &self.place.items);
        let name = name.ok_or(ErrorKind::NotFound)?;
        self.check(index, &folder.symlink_metadata(&name)?)?;
        Ok((&open.insert((parent, folder)).1, name))
    }

    fn check(&self, index: usize, found: &Metadata) -> io::Result<()> {
        match self.names.entries()[index].size {
            Some(size) if found.is_file() && found.len() == size => Ok(()),
            None if found.is_dir() => Ok(()),
            _ => Err(ErrorKind::InvalidData.into()),
        }
    }
}
