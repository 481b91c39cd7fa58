//! Builds the listing of the files to send: depth first, with each folder sorted by name.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, Metadata};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::UNIX_EPOCH;

use sealpost_protocol::limit::{TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX, TRANSFER_ENTRIES_MAX};
use sealpost_protocol::transfer::{ChangeKind, Entry, Listing, safe_name};

use super::findings::Findings;
use super::{Item, Source, SourceError, growth, modified_ns, open_file};
use crate::transfer::parallel;

/// How many entries of a folder are inspected before they are added. This bounds the memory.
const INSPECTED_AT_ONCE_MAX: usize = 1_024;

/// What was read about one path.
struct Inspection {
    metadata: Metadata,
    /// The block hashes of a file that may be a log, or why a file can't be read.
    hashes: io::Result<Option<Vec<u8>>>,
}

#[derive(Default)]
pub(super) struct Scan {
    skips_unreadable: bool,
    /// How many more bytes of possible logs may be hashed.
    hash_budget: AtomicU64,
    entries: Vec<Entry>,
    modified_ns: Vec<i64>,
    hashes: BTreeMap<u32, Vec<u8>>,
    findings: Findings,
    /// The first error that was skipped. It is returned if nothing is left to send.
    first_skipped: Option<SourceError>,
    bytes: u64,
    /// How many entries were discovered, including those not yet added to `entries`.
    found: usize,
}

impl Scan {
    pub(super) fn new(skips_unreadable: bool, hash_budget: u64) -> Self {
        Self {
            skips_unreadable,
            hash_budget: hash_budget.into(),
            ..Self::default()
        }
    }

    pub(super) fn run(mut self, items: Vec<Item>) -> Result<(Source, Findings), SourceError> {
        let mut roots = Vec::new();
        for item in items {
            roots.extend(self.add_item(item)?);
        }
        if roots.is_empty() {
            return Err(self.first_skipped.unwrap_or(SourceError::Empty));
        }
        self.findings.finish(&self.entries);
        // Every limit but the encoded size has been checked.
        let listing = Listing::new(self.entries).map_err(|_| SourceError::TooManyEntries)?;
        let source = Source::new(listing, roots, self.modified_ns, self.hashes);
        Ok((source.ok_or(SourceError::Empty)?, self.findings))
    }

    /// Adds a top-level item. Unless it is skipped, returns it with its path made canonical.
    fn add_item(&mut self, item: Item) -> Result<Option<Item>, SourceError> {
        self.count_one()?;
        match item {
            Item::Path { path, patches } => match self.add_path(&path) {
                Ok(path) => Ok(Some(Item::Path { path, patches })),
                Err(error) => self.skip(None, &path, error).map(|()| None),
            },
            Item::Spooled { name, spool } => {
                let entry = Entry {
                    parent: None,
                    name: safe_name(&name),
                    size: Some(spool.len()),
                    modified_s: 0,
                };
                self.push(entry, 0)?;
                Ok(Some(Item::Spooled { name, spool }))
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
        let own = entry(None, name.to_owned(), &metadata);
        self.add(path, own, self.inspect(path, metadata), 1)?;
        Ok(canonical)
    }

    /// Adds a file, or a folder with its contents. Top-level items have a `depth` of 1.
    fn add(
        &mut self,
        path: &Path,
        own: Entry,
        Inspection { metadata, hashes }: Inspection,
        depth: usize,
    ) -> Result<(), SourceError> {
        if depth > TRANSFER_DEPTH_MAX {
            return Err(SourceError::TooDeep(path.into()));
        }
        let index = u32::try_from(self.entries.len()).map_err(|_| SourceError::TooManyEntries)?;
        // Read before adding the entry, so that a skipped one leaves nothing behind.
        let names = if metadata.is_file() {
            let hashes = hashes.map_err(|error| SourceError::from_read(path, &error))?;
            self.hashes.extend(hashes.map(|hashes| (index, hashes)));
            Vec::new()
        } else {
            self.names_in(path)?
        };
        self.findings.add_permissions(index, &own, &metadata);
        self.push(own, modified_ns(&metadata))?;
        for names in names.chunks(INSPECTED_AT_ONCE_MAX) {
            let paths: Vec<PathBuf> = names.iter().map(|name| path.join(name)).collect();
            let inspections = parallel::map(&paths, |path| self.inspect_child(path));
            for (path, found) in paths.iter().zip(inspections) {
                if let Err(error) = self.add_child(index, path, found, depth + 1) {
                    self.skip(Some(index), path, error)?;
                }
            }
        }
        Ok(())
    }

    fn add_child(
        &mut self,
        parent: u32,
        path: &Path,
        found: io::Result<Inspection>,
        depth: usize,
    ) -> Result<(), SourceError> {
        let found = match found {
            // A folder may have been deleted or replaced by a link while earlier ones were walked.
            Ok(earlier) if earlier.metadata.is_dir() => self.inspect_child(path),
            found => found,
        };
        let found = match found {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            found => found.map_err(|error| SourceError::from_io(path, &error))?,
        };
        let file_type = found.metadata.file_type();
        if file_type.is_file() || file_type.is_dir() {
            let name = path.file_name().and_then(|name| name.to_str());
            let name = name.ok_or_else(|| SourceError::NameNotUnicode(path.into()))?;
            let own = entry(Some(parent), name.to_owned(), &found.metadata);
            self.add(path, own, found, depth)?;
        } else if !file_type.is_symlink() {
            self.omit(Some(parent), path, ChangeKind::Special);
        } else if let Err(kind) = self.findings.add_symlink(parent, path) {
            self.omit(Some(parent), path, kind);
        }
        Ok(())
    }

    fn inspect_child(&self, path: &Path) -> io::Result<Inspection> {
        fs::symlink_metadata(path).map(|metadata| self.inspect(path, metadata))
    }

    fn inspect(&self, path: &Path, metadata: Metadata) -> Inspection {
        let hashes = if metadata.is_file() {
            self.check_file(path, &metadata)
        } else {
            Ok(None)
        };
        Inspection { metadata, hashes }
    }

    /// Checks that a file can be opened, and hashes it if it may be a log.
    fn check_file(&self, path: &Path, metadata: &Metadata) -> io::Result<Option<Vec<u8>>> {
        let (file, size, budget) = (open_file(path)?, metadata.len(), &self.hash_budget);
        let is_hashed = (1..=budget.load(Relaxed)).contains(&size)
            && growth::may_be_log(path, &file, metadata)?
            && budget
                .try_update(Relaxed, Relaxed, |left| left.checked_sub(size))
                .is_ok();
        is_hashed
            .then(|| growth::hash_blocks(&file, size))
            .transpose()
    }

    /// Leaves `path` out if the user has allowed that for this error, and fails otherwise.
    fn skip(
        &mut self,
        parent: Option<u32>,
        path: &Path,
        error: SourceError,
    ) -> Result<(), SourceError> {
        let kind = match error {
            SourceError::Unreadable(..) if self.skips_unreadable => ChangeKind::Unreadable,
            SourceError::NameNotUnicode(_) if self.skips_unreadable => ChangeKind::NameNotUnicode,
            _ => return Err(error),
        };
        self.omit(parent, path, kind);
        self.first_skipped.get_or_insert(error);
        Ok(())
    }

    fn omit(&mut self, parent: Option<u32>, path: &Path, kind: ChangeKind) {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        self.findings
            .changes
            .add(&self.entries, parent, &name, kind);
    }

    /// Returns the sorted names in a folder. Fails as soon as the entry limit is exceeded.
    fn names_in(&mut self, folder: &Path) -> Result<Vec<OsString>, SourceError> {
        let failed = |error| SourceError::from_io(folder, &error);
        let mut names = Vec::new();
        for child in fs::read_dir(folder).map_err(failed)? {
            let child = child.map_err(failed)?;
            let kind = child.file_type().map_err(failed)?;
            if kind.is_file() || kind.is_dir() {
                self.count_one()?;
            }
            names.push(child.file_name());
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the names that are listed if a subfolder is replaced after its first inspection.
    fn names_after_replacing(replace: impl FnOnce(&Path)) -> Vec<String> {
        let folder = tempfile::tempdir().unwrap();
        let (mut scan, child) = (Scan::default(), folder.path().join("child"));
        scan.add_path(folder.path()).unwrap();
        fs::create_dir(&child).unwrap();
        let found = scan.inspect_child(&child);
        fs::remove_dir(&child).unwrap();
        replace(&child);
        scan.add_child(0, &child, found, 2).unwrap();
        scan.entries.drain(1..).map(|entry| entry.name).collect()
    }

    #[test]
    fn folder_deleted_during_the_scan_is_left_out() {
        assert!(names_after_replacing(|_| ()).is_empty());
        let recreate = |path: &Path| fs::create_dir(path).unwrap();
        assert_eq!(names_after_replacing(recreate), ["child"]);
    }

    #[cfg(unix)]
    #[test]
    fn folder_replaced_by_a_link_during_the_scan_is_not_followed() {
        let outside = tempfile::tempdir().unwrap();
        fs::write(outside.path().join("secret"), "text").unwrap();
        let link = |path: &Path| std::os::unix::fs::symlink(outside.path(), path).unwrap();
        assert!(names_after_replacing(link).is_empty());
    }
}
