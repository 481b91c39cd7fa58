//! Searches a file or a folder that is about to be sent for location data.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use sealpost_engine::transfer::{Item, Measure, Patch, SourceError, survey};

use super::location::{is_photo, may_keep_location, patches};
use super::{open_if, read_if};

/// The largest photo that is searched. It is in memory twice meanwhile.
const PHOTO_BYTES_MAX: u64 = 128 * 1024 * 1024;

/// The location data in a file or a folder.
#[derive(Default)]
pub(crate) struct Locations {
    path: PathBuf,
    /// By the photo's path within `path`, which is empty for `path` itself.
    patches: BTreeMap<PathBuf, Vec<Patch>>,
    /// A photo that wasn't searched because of its size or its folder's.
    pub(crate) too_large: Option<PathBuf>,
    has_other_media: bool,
    /// Whether to pass over what the user may not read, because sending will leave it out.
    skips_unreadable: bool,
}

impl Locations {
    /// The photos of a folder above `folder_bytes_max` are left as they are.
    ///
    /// # Errors
    ///
    /// Whatever would prevent sending `path`.
    pub(crate) fn search(
        path: &Path,
        folder_bytes_max: u64,
        skips_unreadable: bool,
    ) -> Result<Self, SourceError> {
        let (size, _) = survey(path, skips_unreadable)?;
        Self::search_measured(path, size, folder_bytes_max, skips_unreadable)
    }

    /// Like [`Self::search`], for a caller that has measured `path`.
    pub(crate) fn search_measured(
        path: &Path,
        size: Measure,
        folder_bytes_max: u64,
        skips_unreadable: bool,
    ) -> Result<Self, SourceError> {
        let mut found = Self {
            path: path.to_owned(),
            skips_unreadable,
            ..Self::default()
        };
        if !size.is_folder {
            found.add_file(path, PathBuf::new(), PHOTO_BYTES_MAX)?;
        } else if size.bytes <= folder_bytes_max {
            found.add_folder(Path::new(""), PHOTO_BYTES_MAX)?;
        } else {
            found.add_folder(Path::new(""), 0)?;
        }
        Ok(found)
    }

    /// Searches a file that is in memory.
    pub(crate) fn search_bytes(bytes: &[u8]) -> Self {
        let mut found = Self::default();
        if is_photo(bytes) {
            found.add_photo(PathBuf::new(), bytes);
        } else {
            found.has_other_media = may_keep_location(bytes);
        }
        found
    }

    /// How many photos have a location that [`Self::into_item`] removes.
    pub(crate) fn removable(&self) -> u64 {
        self.patches.len() as u64
    }

    /// Whether some file may have a location that isn't removed.
    pub(crate) const fn may_remain(&self) -> bool {
        self.has_other_media || self.too_large.is_some()
    }

    /// The file or folder without the locations that can be removed.
    pub(crate) fn into_item(self) -> Item {
        let Self { path, patches, .. } = self;
        Item::Path { path, patches }
    }

    /// Follows no links and reads no special files, like sending.
    fn add_folder(&mut self, inner: &Path, photo_bytes_max: u64) -> Result<(), SourceError> {
        let folder = self.path.join(inner);
        let failed = |error| SourceError::from_io(&folder, &error);
        for child in fs::read_dir(&folder).map_err(failed)? {
            let child = child.map_err(failed)?;
            let (name, kind) = (child.file_name(), child.file_type().map_err(failed)?);
            let added = if kind.is_dir() {
                self.add_folder(&inner.join(name), photo_bytes_max)
            } else if kind.is_file() {
                self.add_file(&folder.join(&name), inner.join(name), photo_bytes_max)
            } else {
                continue;
            };
            match added {
                Err(SourceError::Unreadable(_, io::ErrorKind::PermissionDenied))
                    if self.skips_unreadable => {}
                other => other?,
            }
        }
        Ok(())
    }

    fn add_photo(&mut self, inner: PathBuf, photo: &[u8]) {
        let found = Some(patches(photo)).filter(|found| !found.is_empty());
        self.patches.extend(found.map(|found| (inner, found)));
    }

    fn add_file(&mut self, path: &Path, inner: PathBuf, bytes_max: u64) -> Result<(), SourceError> {
        let failed = |error| SourceError::from_io(path, &error);
        match read_if(path, bytes_max, is_photo) {
            Ok(Some(photo)) => self.add_photo(inner, &photo),
            Ok(None) => {
                let other = open_if(path, u64::MAX, may_keep_location).map_err(failed)?;
                self.has_other_media |= other.is_some();
            }
            Err(error) if error.kind() == io::ErrorKind::FileTooLarge => {
                self.too_large = Some(path.to_owned());
            }
            Err(error) => return Err(failed(error)),
        }
        Ok(())
    }
}
