//! Moves the top-level items of a finished save from the partial folder to their final names.

use std::io;
use std::path::{Component, Path};

use sealpost_protocol::transfer::{Entry, Listing};

use super::{Destination, Dir, if_found, open_partial, partial_name, remove, sync};
use crate::transfer::file_name::{Name, Naming, Taken, UNNUMBERED};

/// Checks that a name chosen by the user is one path component, and names the only item.
pub(super) fn check_name(destination: &Destination, listing: &Listing) -> io::Result<()> {
    let Some(name) = &destination.name else {
        return Ok(());
    };
    let components = Path::new(name).components();
    if components.eq([Component::Normal(name.as_ref())]) && items(listing).count() == 1 {
        Ok(())
    } else {
        Err(io::ErrorKind::InvalidInput.into())
    }
}

fn items(listing: &Listing) -> impl Iterator<Item = &Entry> {
    let entries = listing.entries().iter();
    entries.filter(|entry| entry.parent.is_none())
}

/// Chooses a free name for each top-level item: its own, or one like `a (2).txt`.
///
/// # Errors
///
/// `InvalidInput` if the destination's name is invalid for the listing. Any I/O error.
pub(crate) fn choose_names(
    destination: &Destination,
    listing: &Listing,
) -> io::Result<Vec<String>> {
    check_name(destination, listing)?;
    let folder = destination.create()?;
    let name_of = |entry: &Entry| match &destination.name {
        Some(name) => Name::top_level(name.clone(), entry.size.is_none()),
        None => Name::of(entry, Naming::default()),
    };
    let mut taken = Taken::default();
    let mut names = Vec::new();
    let mut unnamed = Vec::new();
    for entry in items(listing) {
        let name = name_of(entry);
        let text = name.numbered(UNNUMBERED);
        let is_free = taken.claim(&name)
            && (!exists(&folder, &text)?
                || may_replace(destination, &folder, &text, entry.size.is_none()));
        if !is_free {
            unnamed.push((names.len(), entry));
        }
        names.push(text);
    }
    for (index, entry) in unnamed {
        names[index] = next_free(&folder, &mut taken, &name_of(entry))?;
    }
    Ok(names)
}

/// Moves the top-level items out of the partial folder, durably, and removes it. A name that
/// was taken since [`choose_names`] is changed in `names`. After a crash, call it again.
///
/// # Errors
///
/// `NotFound` if an item is in neither the partial folder nor the destination. Any I/O error.
pub(crate) fn publish(
    destination: &Destination,
    label: &str,
    names: &mut [String],
) -> io::Result<()> {
    let folder = destination.open()?;
    let partial_name = partial_name(label);
    let Some(partial) = if_found(open_partial(&folder, &partial_name))? else {
        for name in names {
            folder.symlink_metadata(&*name)?;
        }
        return sync::folder(&folder);
    };
    let mover = Mover {
        from: partial,
        to: &folder,
    };
    let mut taken = Taken::default();
    for (index, name) in names.iter_mut().enumerate() {
        let item = index.to_string();
        let Some(found) = if_found(mover.from.symlink_metadata(&item))? else {
            folder.symlink_metadata(&*name)?;
            continue;
        };
        if may_replace(destination, &folder, name, found.is_dir()) {
            mover.from.rename(&item, &folder, &*name)?;
            continue;
        }
        let wanted = Name::top_level(name.clone(), found.is_dir());
        while !mover.move_if_free(&item, name)? {
            *name = next_free(&folder, &mut taken, &wanted)?;
        }
    }
    drop(mover);
    sync::folder(&folder)?;
    remove(&folder, &partial_name)
}

/// Whether `name` exists in `folder`. A dangling symlink counts as existing.
fn exists(folder: &Dir, name: &str) -> io::Result<bool> {
    Ok(if_found(folder.symlink_metadata(name))?.is_some())
}

fn next_free(folder: &Dir, taken: &mut Taken, name: &Name) -> io::Result<String> {
    loop {
        let text = name.numbered(taken.claim_number(name));
        if !exists(folder, &text)? {
            return Ok(text);
        }
    }
}

fn may_replace(destination: &Destination, folder: &Dir, name: &str, is_folder: bool) -> bool {
    destination.replace
        && destination.name.as_deref() == Some(name)
        && !is_folder
        && (folder.symlink_metadata(name)).is_ok_and(|old| old.is_file() || old.is_symlink())
}

/// Moves items between two folders without overwriting anything.
pub(super) struct Mover<'a> {
    pub(super) from: Dir,
    pub(super) to: &'a Dir,
}

#[cfg(unix)]
impl Mover<'_> {
    /// Moves `item` to `name`. Returns `false` if `name` already exists.
    fn move_if_free(&self, item: &str, name: &str) -> io::Result<bool> {
        #[cfg(any(target_os = "linux", target_os = "macos"))]
        {
            let flags = rustix::fs::RenameFlags::NOREPLACE;
            // Fall back on any error, because file systems reject the flag with various codes.
            if rustix::fs::renameat_with(&self.from, item, self.to, name, flags).is_ok() {
                return Ok(true);
            }
        }
        self.move_by_link(item, name)
    }

    /// Moves by linking and unlinking, for file systems without an exclusive rename, such as NFS.
    pub(super) fn move_by_link(&self, item: &str, name: &str) -> io::Result<bool> {
        use cap_std::fs::MetadataExt;

        if self.from.hard_link(item, self.to, name).is_ok() {
            return self.from.remove_file(item).map(|()| true);
        }
        let Some(found) = if_found(self.to.symlink_metadata(name))? else {
            // The item is a folder, or hard links are unsupported. Fall back to a plain rename,
            // which can race with the check above.
            return self.from.rename(item, self.to, name).map(|()| true);
        };
        let own = self.from.symlink_metadata(item)?;
        let was_linked_before_crash = own.is_file()
            && own.nlink() > 1
            && (own.dev(), own.ino()) == (found.dev(), found.ino());
        if was_linked_before_crash {
            self.from.remove_file(item)?;
        }
        Ok(was_linked_before_crash)
    }
}

#[cfg(windows)]
impl Mover<'_> {
    /// Returns `false` if `name` exists. Uses `tempfile`, because `std` has no exclusive rename.
    fn move_if_free(&self, item: &str, name: &str) -> io::Result<bool> {
        let mut path = tempfile::TempPath::try_from_path(self.from.path_of(item)?)?;
        path.disable_cleanup(true);
        match path.persist_noclobber(self.to.path_of(name)?) {
            Ok(()) => Ok(true),
            Err(_) if exists(self.to, name)? => Ok(false),
            Err(failed) => Err(failed.error),
        }
    }
}
