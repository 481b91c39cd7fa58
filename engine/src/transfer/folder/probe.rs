//! Finds out which names a destination's file system can hold, by creating some.

use std::io::{self, ErrorKind};

use cap_std::fs::OpenOptions;

use super::{Destination, Dir, create_partial, open_partial, partial_name};
use crate::transfer::file_name::{Folding, Naming};

/// Returns the naming for a save that starts now. This replaces the save's partial folder.
///
/// # Errors
///
/// The partial folder can't be created, or the disk is full.
pub(in crate::transfer) fn probe_naming(
    destination: &Destination,
    label: &str,
) -> io::Result<Naming> {
    // On Windows, these names would open devices and streams.
    if cfg!(windows) {
        return Ok(Naming::default());
    }
    let (folder, name) = (destination.create()?, partial_name(label));
    create_partial(&folder, &name)?;
    let partial = open_partial(&folder, &name)?;
    let folding = if !can_hold(&partial, &["case", "CASE"])? {
        Folding::CaseAndForm
    } else if !can_hold(&partial, &["\u{e9}", "e\u{301}"])? {
        Folding::Form
    } else {
        Folding::Exact
    };
    let is_posix = can_hold(&partial, &["a\\<>:\"|?*", "aux.c", "b", "b.", "b ", " b"])?;
    Ok(Naming { is_posix, folding })
}

/// Whether `names` can be created as different files.
fn can_hold(folder: &Dir, names: &[&str]) -> io::Result<bool> {
    for name in names.iter().copied().map(String::from) {
        if let Err(error) = folder.open_with(name, OpenOptions::new().write(true).create_new(true))
        {
            return match error.kind() {
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded => Err(error),
                _ => Ok(false),
            };
        }
    }
    Ok(true)
}
