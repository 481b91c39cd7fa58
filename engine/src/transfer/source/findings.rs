//! Collects what a scan finds beside the listing: permissions, symlinks and what is left out.

use std::fs::{self, Metadata};
use std::path::{Component, MAIN_SEPARATOR, Path};

use sealpost_protocol::transfer::{
    ChangeKind, Entry, FileAttributes, Symlink, safe_inner_name, safe_item_name,
};

use crate::transfer::changes::Changes;
use crate::transfer::symlinks::safe_targets;

#[derive(Default)]
pub(crate) struct Findings {
    /// What the offer tells the recipients.
    pub(crate) attributes: FileAttributes,
    /// What the sender is shown.
    pub(crate) changes: Changes,
}

impl Findings {
    pub(super) fn add_permissions(&mut self, index: u32, entry: &Entry, metadata: &Metadata) {
        let Some(mode) = mode_of(metadata) else {
            return;
        };
        // A file that only its group may read is private too, as groups differ between computers.
        if mode & 0o004 == 0 {
            self.attributes.private.push(index);
        }
        if mode & 0o100 != 0 && entry.size.is_some() && entry.parent.is_some() {
            self.attributes.executable.push(index);
        }
    }

    /// Adds the symlink at `path`, or returns why it is left out.
    pub(super) fn add_symlink(&mut self, parent: u32, path: &Path) -> Result<(), ChangeKind> {
        let target = fs::read_link(path).map_err(|_| ChangeKind::Unreadable)?;
        if matches!(target.components().next(), Some(Component::Prefix(_))) {
            return Err(ChangeKind::LinkOutside);
        }
        let name = path.file_name().and_then(|name| name.to_str());
        let (name, target) = name
            .zip(target.to_str())
            .ok_or(ChangeKind::NameNotUnicode)?;
        let link = Symlink::new(parent, name.to_owned(), target.replace(MAIN_SEPARATOR, "/"));
        self.attributes.symlinks.push(link);
        Ok(())
    }

    /// Leaves out the unsafe symlinks and whatever the offer has no room for.
    pub(super) fn finish(&mut self, entries: &[Entry]) {
        let Self {
            attributes,
            changes,
        } = self;
        let symlinks = std::mem::take(&mut attributes.symlinks);
        let targets = safe_targets(entries, &symlinks, &|index| entries[index].name.clone());
        for (link, target) in symlinks.into_iter().zip(targets) {
            match target {
                Some(_) => attributes.symlinks.push(link),
                None => changes.add_symlink(entries, &link, ChangeKind::LinkOutside),
            }
        }
        let omitted = changes.named.iter();
        attributes.omitted = omitted.map(|one| (one.path.clone(), one.kind)).collect();
        attributes.omitted_count = u32::try_from(changes.count()).unwrap_or(u32::MAX);
        for link in attributes.truncate() {
            changes.add_symlink(entries, &link, ChangeKind::LinkOverflow);
        }
        changes.is_truncated = attributes.is_truncated;
        // Every recipient changes these names, whatever its file system.
        for entry in entries {
            let name = match entry.parent {
                Some(_) => safe_inner_name(&entry.name),
                None => safe_item_name(&entry.name),
            };
            changes.add_if_renamed(entries, entry, name);
        }
    }
}

#[cfg(unix)]
fn mode_of(metadata: &Metadata) -> Option<u32> {
    Some(std::os::unix::fs::MetadataExt::mode(metadata))
}

#[cfg(not(unix))]
fn mode_of(_: &Metadata) -> Option<u32> {
    None
}
