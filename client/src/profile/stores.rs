//! Remembers which databases a profile has, so that a missing or empty one isn't taken for a new one.
//!
//! A database is noted after it was created, and forgotten before it is deleted. A crash in between
//! leaves one that the next start notes.

use std::collections::BTreeSet;
use std::fs;

use sealpost_engine::StorageFault;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::profile::{
    LINKS_DATABASE, Profile, ProfileError, WORMHOLES_DATABASE, database_name, namespace_of,
};

use super::settings::{SPARE_GROUPS, STORES};
use crate::error::Error;

/// The embedded relay's store.
pub(crate) const RELAY_DATABASE: &str = "relay/inbox.db";

fn has_contents(profile: &Profile, file: &str) -> bool {
    // A file that can't be looked at counts as present, so that opening it says why.
    match fs::metadata(profile.directory().join(file)) {
        Ok(metadata) => metadata.len() > 0,
        Err(error) => error.kind() != std::io::ErrorKind::NotFound,
    }
}

/// Notes the databases that are there now. If the profile can't be written, the next start does.
pub(crate) fn note_all(profile: &Profile) {
    let groups = profile.namespaces().unwrap_or_default();
    let others = [LINKS_DATABASE, WORMHOLES_DATABASE, RELAY_DATABASE].map(str::to_owned);
    let files = groups.iter().map(database_name).chain(others);
    let _ = STORES.update(profile, |all| {
        all.extend(files.filter(|file| has_contents(profile, file)))
    });
}

pub(crate) fn forget(profile: &Profile, file: &str) -> Result<(), ProfileError> {
    STORES.update(profile, |all| all.remove(file)).map(drop)
}

/// Whether the profile has a database, or should have it.
pub(crate) fn is_expected(profile: &Profile, file: &str) -> bool {
    STORES.get(profile).contains(file) || has_contents(profile, file)
}

/// Fails if a database that the profile had is missing or empty.
pub(crate) fn check(profile: &Profile, file: &str) -> Result<(), StorageFault> {
    let is_group = namespace_of(file).is_some();
    let is_lost = !has_contents(profile, file) && (is_group || is_expected(profile, file));
    (!is_lost).ok_or(StorageFault::Damaged)
}

/// Renames what is left of a damaged database, so that a new one can take its place.
pub(crate) fn set_aside(profile: &Profile, file: &str) -> Result<(), Error> {
    forget(profile, file)?;
    Ok(profile.retire_database(file)?)
}

/// The profile's groups, whether or not they open, without the spare ones.
pub(crate) fn stored_groups(profile: &Profile) -> Result<Vec<Namespace>, ProfileError> {
    let (spare, known) = (SPARE_GROUPS.get(profile), STORES.get(profile));
    let mut groups = BTreeSet::from_iter(profile.namespaces()?);
    groups.extend(known.iter().filter_map(|file| namespace_of(file)));
    groups.retain(|group| !spare.contains(group.as_str()));
    Ok(groups.into_iter().collect())
}
