//! Builds the listing of the files to send: depth first, with each folder sorted by name.

use std::fs::{self, Metadata};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use sealpost_protocol::limit::{TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX, TRANSFER_ENTRIES_MAX};
use sealpost_protocol::transfer::{Entry, safe_name};

use super::{Item, SourceError, modified_ns, open_file};

#[derive(Default)]
pub(super) struct Scan {
    pub(super) entries: Vec<Entry>,
    pub(super) modified_ns: Vec<i64>,
    pub(super) skipped: u64,
    bytes: u64,
    /// How many entries were discovered, including those not yet added to `entries`.
    found: usize,
}

impl Scan {
    /// Adds a top-level item, and returns it with its path made canonical.
    pub(super) fn add_item(&mut self, item: Item) -> Result<Item, SourceError> {
        self.count_one()?;
        match item {
            Item::Path { path, patches } => {
                let path = self.add_path(&path)?;
                Ok(Item::Path { path, patches })
            }
            Item::Spooled { name, spool } => {
                let entry = Entry {
                    parent: None,
                    name: safe_name(&name),
                    size: Some(spool.len()),
                    modified_s: 0,
                };
                self.push(entry, 0)?;
                Ok(Item::Spooled { name, spool })
            }
        }
    }

    fn add_path(&mut self, path: &Path) -> Result<PathBuf, SourceError> {
        let failed = |error| SourceError::from_io(path, &error);
        let metadata = fs::metadata(path).map_err(failed)?;
        if !metadata.is_dir() && !has_fixed_size(path, &metadata).map_err(failed)? {
            return Err(SourceError::NotAFile(path.into()));
        }
        // Some Windows drives have no canonical paths.
        let canonical = fs::canonicalize(path).or_else(|_| std::path::absolute(path));
        let canonical = canonical.map_err(failed)?;
        let name = path.file_name().or(canonical.file_name());
        let name = name.ok_or_else(|| SourceError::NotAFile(path.into()))?;
        let name = name.to_str();
        let name = name.ok_or_else(|| SourceError::NameNotUnicode(path.into()))?;
        self.add(path, entry(None, name.to_owned(), &metadata), &metadata, 1)?;
        Ok(canonical)
    }

    /// Adds a file, or a folder with its contents. Top-level items have a `depth` of 1.
    fn add(
        &mut self,
        path: &Path,
        own: Entry,
        metadata: &Metadata,
        depth: usize,
    ) -> Result<(), SourceError> {
        if depth > TRANSFER_DEPTH_MAX {
            return Err(SourceError::TooDeep(path.into()));
        }
        let index = u32::try_from(self.entries.len()).map_err(|_| SourceError::TooManyEntries)?;
        self.push(own, modified_ns(metadata))?;
        if metadata.is_file() {
            let opened = open_file(path).map(drop);
            return opened.map_err(|error| SourceError::from_io(path, &error));
        }
        for name in self.names_in(path)? {
            let path = path.join(&name);
            match fs::symlink_metadata(&path) {
                Ok(found) if found.is_file() || found.is_dir() => {
                    self.add(&path, entry(Some(index), name, &found), &found, depth + 1)?;
                }
                Ok(_) => self.skipped += 1,
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(SourceError::from_io(&path, &error)),
            }
        }
        Ok(())
    }

    /// Returns the sorted names in a folder. Fails as soon as the entry limit is exceeded.
    fn names_in(&mut self, folder: &Path) -> Result<Vec<String>, SourceError> {
        let failed = |error| SourceError::from_io(folder, &error);
        let mut names = Vec::new();
        for child in fs::read_dir(folder).map_err(failed)? {
            let child = child.map_err(failed)?;
            let kind = child.file_type().map_err(failed)?;
            if !kind.is_file() && !kind.is_dir() {
                self.skipped += 1;
                continue;
            }
            self.count_one()?;
            let name = child.file_name().into_string();
            names.push(name.map_err(|_| SourceError::NameNotUnicode(child.path()))?);
        }
        names.sort_unstable();
        Ok(names)
    }

    fn count_one(&mut self) -> Result<(), SourceError> {
        self.found += 1;
        if self.found > TRANSFER_ENTRIES_MAX {
            return Err(SourceError::TooManyEntries);
        }
        Ok(())
    }

    fn push(&mut self, entry: Entry, modified_ns: i64) -> Result<(), SourceError> {
        self.bytes = self.bytes.saturating_add(entry.size.unwrap_or(0));
        if self.bytes > TRANSFER_BYTES_MAX {
            return Err(SourceError::TooLarge);
        }
        self.entries.push(entry);
        self.modified_ns.push(modified_ns);
        Ok(())
    }
}

fn entry(parent: Option<u32>, name: String, metadata: &Metadata) -> Entry {
    let modified = metadata.modified().unwrap_or(UNIX_EPOCH);
    let modified = modified.duration_since(UNIX_EPOCH).unwrap_or_default();
    Entry {
        parent,
        name,
        size: metadata.is_file().then_some(metadata.len()),
        modified_s: modified.as_secs(),
    }
}

/// Whether `path` is a regular file with a real size. Files in `/proc` report a size of 0 although
/// they have content, and would otherwise be sent as empty files.
fn has_fixed_size(path: &Path, metadata: &Metadata) -> io::Result<bool> {
    Ok(metadata.is_file() && (metadata.len() > 0 || open_file(path)?.read(&mut [0])? == 0))
}
