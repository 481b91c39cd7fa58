//! Finds the ordinary files that may hold the same bytes as a transfer's copy, and compares them.
//! All I/O in this module is blocking.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sealpost_protocol::transfer::{ChunkStamp, Listing};
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use super::locations::Locations;
use super::with_timeout;
use crate::core::transfer::Failure;
use crate::transfer::TransferError;
use crate::transfer::file_name::{Naming, UniqueNames};
use crate::transfer::finished_saves::fingerprint;
use crate::transfer::folder::SavedFiles;
use crate::transfer::handle::Transfer;
use crate::transfer::reading::Sealing;
use crate::transfer::records::Record;

/// Where one save has put a transfer's top-level items.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(in crate::transfer) struct SavePlace {
    pub(in crate::transfer) folder: PathBuf,
    items: Vec<String>,
    naming: Naming,
}

impl SavePlace {
    /// Returns the places of the saves that may replace the copy, without repetitions.
    fn all_in(record: &Record) -> Vec<Self> {
        let finished = record.finished_saves.iter();
        let finished = finished.filter(|save| !save.leaves_copy);
        let paths = finished.map(|save| save.paths().collect());
        // Release 0.2 recorded only the paths of the last save, and not its time.
        let paths = paths.chain((record.saved_at_ms == 0).then(|| record.saved.clone()));
        let mut places = Vec::from_iter(record.only_copy.clone());
        for place in paths.filter_map(|paths| Self::of(&paths, record.naming)) {
            if !places.contains(&place) {
                places.push(place);
            }
        }
        places
    }

    fn of(paths: &[PathBuf], naming: Naming) -> Option<Self> {
        let name = |path: &PathBuf| Some(path.file_name()?.to_str()?.to_owned());
        Some(Self {
            folder: paths.first()?.parent()?.to_owned(),
            items: paths.iter().map(name).collect::<Option<_>>()?,
            naming,
        })
    }

    /// Returns a reader for the files. It touches none yet.
    pub(in crate::transfer) fn files(&self, listing: Listing) -> SavedFiles {
        let names = Arc::new(UniqueNames::new(listing, self.naming));
        SavedFiles::new(self.folder.clone(), self.items.clone(), names)
    }

    fn paths(&self) -> impl Iterator<Item = PathBuf> {
        self.items.iter().map(|item| self.folder.join(item))
    }
}

/// Files outside the profile that once had a transfer's contents.
pub(super) enum OrdinaryFiles {
    Saved(SavePlace, SavedFiles),
    /// What the sender sent. Reading applies its patches, so a removed location stays removed.
    Source(Arc<Sealing>),
}

impl OrdinaryFiles {
    /// Returns those that are in a safe place and look unchanged. No file is opened, because that
    /// would make a cloud client download it. Fails with `TimedOut` if a drive doesn't answer.
    pub(super) fn find(transfer: &Transfer, locations: Arc<Locations>) -> io::Result<Vec<Self>> {
        let (mut places, sealing) = (SavePlace::all_in(&transfer.record()), transfer.sealing());
        let (places, source) = with_timeout(move || {
            let is_safe = |path: &Path| locations.is_safe(path);
            places.retain(|place| place.paths().all(|path| is_safe(&path)));
            let source = sealing.ok().filter(|one| one.source.paths().all(is_safe));
            Ok((places, source))
        })?;
        let mut found = Vec::new();
        if !places.is_empty()
            && let Some(listing) = listing_of(transfer)
        {
            for place in places {
                let files = place.files(listing.clone());
                found.push(Self::Saved(place, files));
            }
        }
        found.extend(source.map(Self::Source));
        with_timeout(move || {
            found.retain(Self::has_last_file);
            Ok(found)
        })
    }

    /// Rebuilds every chunk from the files, which hashes it and checks the author's signature.
    /// Returns the chunks' stamps, or `None` if a byte differs or `stop` was cancelled.
    pub(super) fn compare(
        &self,
        transfer: &Transfer,
        stop: &CancellationToken,
    ) -> Option<Vec<ChunkStamp>> {
        let (access, listing) = (&transfer.offer.access, self.listing().encode());
        let mut chunk = Vec::new();
        let compare_chunk = |index| {
            // The copy has every stamp, also those that were never recorded or got lost in a crash.
            transfer.storage.read_chunk(index, &mut chunk).ok()?;
            let stamp = ChunkStamp::of(&chunk)?;
            let read = |offset, content: &mut [u8]| self.read_at(offset, content);
            let rebuilt = access.rebuild(index, &stamp, &listing, &mut chunk, read);
            (rebuilt.is_ok() && !stop.is_cancelled()).then_some(stamp)
        };
        (0..access.layout().chunks()).map(compare_chunk).collect()
    }

    /// Hashes the files' metadata, which shows whether they change while they are compared.
    pub(super) fn fingerprint(&self) -> io::Result<String> {
        let paths: Vec<PathBuf> = match self {
            Self::Saved(place, _) => place.paths().collect(),
            Self::Source(sealing) => sealing.source.paths().map(Path::to_owned).collect(),
        };
        let targets = paths.iter().map(|path| path.canonicalize());
        fingerprint(targets.collect::<io::Result<_>>()?)
    }

    fn has_last_file(&self) -> bool {
        let entries = self.listing().entries();
        let last = entries.iter().rposition(|entry| entry.size.is_some());
        last.is_none_or(|index| match self {
            Self::Saved(_, files) => files.looks_unchanged(index),
            Self::Source(sealing) => sealing.source.looks_unchanged(index),
        })
    }

    fn listing(&self) -> &Listing {
        match self {
            Self::Saved(_, files) => files.listing(),
            Self::Source(sealing) => sealing.source.listing(),
        }
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<(), TransferError> {
        match self {
            Self::Saved(_, files) => {
                let read = files.read_at(offset, buffer);
                read.map_err(|_| Failure::SourceMissing.into())
            }
            Self::Source(sealing) => Ok(sealing.source.read_at(offset, buffer)?),
        }
    }
}

/// Prefers the listing that was stored with the last save, because the copy's costs a whole chunk.
fn listing_of(transfer: &Transfer) -> Option<Listing> {
    let stored = transfer.saved_files().ok()?;
    match stored.and_then(|bytes| SavedFiles::decode(&bytes, transfer.group.home())) {
        Some(files) => Some(files.listing().clone()),
        None => transfer.listing().ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transfer::{Destination, FinishedSave};

    #[test]
    fn save_of_release_0_2_is_found_by_its_paths() {
        let json = r#"{"plan":{"is_saved":true},"saved":["/photos/a (2).jpg","/photos/b"]}"#;
        let record: Record = serde_json::from_str(json).unwrap();
        let places = SavePlace::all_in(&record);
        assert_eq!(places.len(), 1);
        assert_eq!(Vec::from_iter(places[0].paths()), record.saved);
    }

    #[test]
    fn save_that_leaves_the_copy_is_skipped() {
        let save = |folder: &str| {
            let destination = Destination {
                folder: folder.into(),
                name: None,
                replace: false,
            };
            FinishedSave::new(String::new(), destination, vec!["a".to_owned()])
        };
        let (chosen, mut opened) = (save("/photos"), save("/downloads"));
        opened.leaves_copy = true;
        let record = Record {
            saved: opened.paths().collect(),
            saved_at_ms: 1,
            finished_saves: vec![opened, chosen],
            ..Record::default()
        };
        let places = SavePlace::all_in(&record);
        let paths = Vec::from_iter(places.iter().flat_map(SavePlace::paths));
        assert_eq!(paths, [Path::new("/photos/a")]);
    }
}
