//! Locates and creates profiles.

pub(crate) mod home;
pub(crate) mod keychain_wait;
pub(crate) mod keys;
pub mod passphrase;
pub(crate) mod settings;
pub(crate) mod setup;
pub(crate) mod stores;

use std::path::{Path, PathBuf};
use std::{fs, io};

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::profile::{KeyStoreKind, Profile, ProfileError};
use sealpost_protocol::name;
use zeroize::Zeroizing;

use self::settings::STORES;
use self::setup::Setup;
use crate::error::Error;
use crate::view::KeyStoreChoice;

/// The name of the data folder, the same as `identifier` in `tauri.conf.json`.
pub const IDENTIFIER: &str = "app.sealpost.desktop";

/// The profile that the app and the command line open unless another one is named.
pub const APP_PROFILE: &str = "default";

/// The profile that the command line of release 0.4 and earlier made for itself.
const COMMAND_PROFILE: &str = "cli";

/// What a profile's folder can hold before there is a profile.
const NOT_A_PROFILE: [&str; 2] = ["relay", "lock"];

/// This user's folder of profiles, unless the user has no home.
pub fn default_data_dir() -> Option<PathBuf> {
    // On Windows this is the folder that doesn't roam: a database must not.
    Some(
        directories::BaseDirs::new()?
            .data_local_dir()
            .join(IDENTIFIER),
    )
}

/// This computer's host name.
pub fn host_name() -> String {
    gethostname::gethostname().to_string_lossy().into_owned()
}

/// This computer's name as a device name, without the domain that some systems append.
pub(crate) fn computer_name() -> String {
    let name = host_name().split('.').next().and_then(name::clean);
    name.unwrap_or_else(|| crate::texts::PRODUCT_NAME.to_owned())
}

/// Checks a profile's name.
///
/// # Errors
///
/// `profile-name-invalid`.
pub fn check_name(name: &str) -> Result<(), Error> {
    Namespace::parse(name)
        .map(drop)
        .map_err(|_| ProfileError::InvalidName.into())
}

/// Whether a folder holds a profile. One that can't be read does, so that opening it says why.
pub fn exists(directory: &Path) -> bool {
    let is_data =
        |entry: fs::DirEntry| !NOT_A_PROFILE.iter().any(|name| entry.file_name() == *name);
    match fs::read_dir(directory) {
        Ok(mut entries) => entries.any(|entry| entry.map_or(true, is_data)),
        Err(error) => error.kind() != io::ErrorKind::NotFound,
    }
}

/// Whether a profile has keys. A failed `create` leaves one without.
pub fn is_created(data_dir: &Path, name: &str) -> bool {
    let is_blank =
        || Profile::open(data_dir, name).is_ok_and(|profile| profile.key_store().is_none());
    exists(&data_dir.join(name)) && !is_blank()
}

/// Chooses the profile of a command that names none. It is the app's, unless the command line has
/// one of its own that is in use, or the only one.
pub fn of_commands(data_dir: &Path, runs_relay: bool) -> &'static str {
    let own = data_dir.join(COMMAND_PROFILE);
    let (has_relay, is_only) = (
        own.join("relay").exists(),
        !exists(&data_dir.join(APP_PROFILE)),
    );
    let has_data = || {
        let is_database = |entry: fs::DirEntry| entry.path().extension() == Some("db".as_ref());
        let entries = fs::read_dir(&own).into_iter().flatten();
        has_relay || entries.flatten().any(is_database) || !STORES.peek(&own).is_empty()
    };
    let is_own = (has_relay && (runs_relay || is_only))
        || (exists(&own) && (is_only || has_data()) && is_created(data_dir, COMMAND_PROFILE));
    if is_own { COMMAND_PROFILE } else { APP_PROFILE }
}

/// Creates a profile and its key store, unless it has one or another program holds it. Without
/// a choice the keys go to the keychain, or to a key file where there is none.
///
/// # Errors
///
/// The profile or the key store can't be created, or `new_passphrase` fails.
pub fn create<E: From<Error>>(
    setup: &Setup,
    choice: Option<KeyStoreChoice>,
    new_passphrase: impl FnOnce() -> Result<Zeroizing<String>, E>,
) -> Result<(), E> {
    let profile = match Profile::open(&setup.data_dir, &setup.profile) {
        Ok(profile) if profile.key_store().is_none() => profile,
        Ok(_) | Err(ProfileError::InUse { .. }) => return Ok(()),
        Err(error) => return Err(Error::from(error).into()),
    };
    // The window uses the keychain before it records that, and any other store would lack its keys.
    let has_keys = |entry: fs::DirEntry| {
        let path = entry.path();
        path.extension()
            .is_some_and(|end| end == "keys" || end == "db")
    };
    let entries = fs::read_dir(profile.directory()).into_iter().flatten();
    let is_chosen = !profile.key_file_path().exists() && entries.flatten().any(has_keys);
    let created = match choice {
        _ if is_chosen => profile
            .set_key_store(KeyStoreKind::Keychain)
            .map_err(Error::from),
        Some(KeyStoreChoice::Passphrase) => {
            keys::create_passphrase_file(&profile, &new_passphrase()?).map(drop)
        }
        Some(KeyStoreChoice::File) => keys::create_key_file(&profile),
        Some(KeyStoreChoice::Keychain) | None => match setup.keychain.check() {
            Ok(()) => profile
                .set_key_store(KeyStoreKind::Keychain)
                .map_err(Error::from),
            // Only if there is none at all, as under cron. A locked one is still the user's choice.
            Err(KeyStoreError::Missing) if choice.is_none() => keys::create_key_file(&profile),
            Err(error) => Err(error.into()),
        },
    };
    Ok(created?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_with_a_relay_only_is_no_profile() {
        let folder = tempfile::tempdir().unwrap();
        let profile = folder.path().join("p");
        assert!(!exists(&profile));
        fs::create_dir_all(profile.join("relay")).unwrap();
        assert!(!exists(&profile));
        fs::write(profile.join("profile.json"), "").unwrap();
        assert!(exists(&profile));
    }
}
