//! Creates the symlinks in a completely written partial folder, and lists what the save changed.
//!
//! Symlinks come last and never replace an entry, so nothing is ever written through one.

use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::sync::Arc;

use sealpost_protocol::transfer::{ChangeKind, Symlink, safe_item_name};

use super::modes::{Modes, mode_of};
use super::tree::{Cursor, Tree};
use super::{Destination, set_modified, sync};
use crate::transfer::changes::Changes;
use crate::transfer::file_name::UniqueNames;
use crate::transfer::symlinks::{has_safe_place, safe_targets};

/// Creates the symlinks durably, and returns how the files differ from their originals. `items` are
/// the final names of the top-level items. After a crash, call it again.
///
/// # Errors
///
/// `NotFound` if written files are missing. Any I/O error.
pub(in crate::transfer) fn finish(
    destination: &Destination,
    label: &str,
    names: &Arc<UniqueNames>,
    items: &[String],
    modes: &Modes,
) -> io::Result<Changes> {
    let mut finisher = Finisher {
        cursor: Cursor::new(Tree::open(destination, label, Arc::clone(names))?),
        changes: Changes::of_offer(&modes.attributes),
        names,
        modes,
    };
    finisher.create_symlinks()?;
    let (entries, mut items) = (names.entries(), items.iter());
    for (index, entry) in entries.iter().enumerate() {
        if entry.parent.is_some() {
            finisher
                .changes
                .add_if_renamed(entries, entry, names.get(index));
        } else if let Some(item) = items.next()
            && destination.name.is_none()
            && safe_item_name(&entry.name) != entry.name
        {
            finisher
                .changes
                .add_if_renamed(entries, entry, item.clone());
        }
    }
    let private = |index: usize| modes.is_private(index, &entries[index]);
    finisher.check_modes(ChangeKind::NotPrivate, private, |mode| mode & 0o077 == 0)?;
    let programs = |index: usize| modes.is_program(index, &entries[index]);
    finisher.check_modes(ChangeKind::NotExecutable, programs, |mode| {
        mode & 0o100 != 0
    })?;
    Ok(finisher.changes)
}

struct Finisher<'a> {
    cursor: Cursor,
    changes: Changes,
    names: &'a UniqueNames,
    modes: &'a Modes,
}

impl Finisher<'_> {
    fn create_symlinks(&mut self) -> io::Result<()> {
        let (names, mut symlinks) = (self.names, self.modes.attributes.symlinks.clone());
        let entries = names.entries();
        for link in &mut symlinks {
            // An empty target is refused, and so is every symlink that passes through this one.
            if !self.modes.is_manual || !has_safe_place(entries, link) || !self.free_name(link)? {
                link.target.clear();
            }
        }
        let targets = safe_targets(entries, &symlinks, &|index| names.get(index));
        let mut parents = BTreeSet::new();
        for (link, target) in symlinks.iter().zip(targets) {
            if let Some(target) = target
                && self.create_symlink(link, &target)?
            {
                parents.insert(link.parent as usize);
            } else {
                self.changes
                    .add_symlink(entries, link, ChangeKind::LinkNotCreated);
            }
        }
        for index in parents {
            let folder = self.cursor.folder(Some(index))?;
            set_modified(&folder.open(".")?.into_std(), entries[index].modified_s);
            sync::folder(folder)?;
        }
        Ok(())
    }

    /// Removes the symlink that an interrupted attempt left. Returns whether the name is free.
    fn free_name(&mut self, link: &Symlink) -> io::Result<bool> {
        if !self.names.naming().keeps(&link.name) {
            return Ok(false);
        }
        let folder = self.cursor.folder(Some(link.parent as usize))?;
        match folder.symlink_metadata(&link.name) {
            Ok(found) if found.is_symlink() => folder.remove_file(&link.name).map(|()| true),
            Ok(_) => Ok(false),
            Err(error) => Ok(error.kind() == ErrorKind::NotFound),
        }
    }

    /// Returns `false` if the file system refuses the symlink.
    fn create_symlink(&mut self, link: &Symlink, target: &str) -> io::Result<bool> {
        let folder = self.cursor.folder(Some(link.parent as usize))?;
        match folder
            .symlink(target, &link.name)
            .map_err(|error| error.kind())
        {
            Err(kind @ (ErrorKind::StorageFull | ErrorKind::QuotaExceeded)) => Err(kind.into()),
            created => Ok(created.is_ok()),
        }
    }

    /// Reports the selected entries unless the first has the wanted mode. All were created alike.
    fn check_modes(
        &mut self,
        kind: ChangeKind,
        is_selected: impl Fn(usize) -> bool,
        is_wanted: fn(u32) -> bool,
    ) -> io::Result<()> {
        let entries = self.names.entries();
        let mut selected = (0..entries.len())
            .filter(|index| is_selected(*index))
            .peekable();
        let Some(first) = selected.peek() else {
            return Ok(());
        };
        let (parent, name) = self.cursor.locate(*first)?;
        if !mode_of(&parent.symlink_metadata(name)?).is_some_and(is_wanted) {
            for entry in selected.map(|index| &entries[index]) {
                self.changes.add(entries, entry.parent, &entry.name, kind);
            }
        }
        Ok(())
    }
}
