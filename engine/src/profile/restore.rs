//! Finishes a restore that [`crate::backup::restore`] has committed.
//!
//! The folder `restore.ready` holds the restored databases, their files and a plan. They are moved
//! into place at the end of the restore or, after a crash, when the profile is next opened.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::settings::ShellSettings;
use super::{FILES_FOLDER, ProfileError, database_path, files_path, list_namespaces};
use crate::core::namespace::Namespace;
use crate::os::durable_file;

/// The folder of a committed restore.
pub(crate) const READY: &str = "restore.ready";
/// In the folder: what is to become of the profile.
pub(crate) const PLAN: &str = "plan.json";
/// Largest plan that is read.
const PLAN_BYTES_MAX: u64 = 1024 * 1024;

/// What is to be changed in `profile.json`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Plan {
    /// Where the profile has no name for this device yet.
    pub(crate) device_name: Option<String>,
    /// Where nothing was chosen here yet.
    pub(crate) settings: ShellSettings,
    /// The groups that came back.
    pub(crate) groups: Vec<String>,
}

impl Plan {
    /// The places of the groups that came back.
    pub(crate) fn namespaces(&self) -> Vec<Namespace> {
        let names = self.groups.iter();
        names
            .filter_map(|name| Namespace::parse(name).ok())
            .collect()
    }
}

/// Takes what a restore made ready into the profile in `directory`: first the databases, then
/// what `change` does with the plan, which may happen twice. Nothing is there for it but after
/// a restore.
pub(crate) fn finish(
    directory: &Path,
    change: impl FnOnce(Plan) -> Result<(), ProfileError>,
) -> Result<(), ProfileError> {
    let ready = directory.join(READY);
    if !ready.exists() {
        return Ok(());
    }
    let path = ready.join(PLAN);
    if path.exists() {
        let plan = read_plan(&path)?;
        for namespace in list_namespaces(&ready, false)? {
            let (from, to) = (
                database_path(&ready, &namespace),
                database_path(directory, &namespace),
            );
            if to.exists() {
                // Its name was never used before; whatever that is, it isn't replaced.
                return Err(ProfileError::Damaged);
            }
            // The files go first, so that no group opens without them.
            move_files(&ready, directory, &namespace)?;
            fs::rename(from, to)?;
        }
        durable_file::sync_directory(directory)?;
        change(plan)?;
        // Without the plan everything is in place.
        durable_file::remove(&path)?;
    }
    fs::remove_dir_all(&ready)?;
    Ok(())
}

/// Moves a group's files into the profile, unless it has none or they were moved before a crash.
fn move_files(ready: &Path, directory: &Path, namespace: &Namespace) -> io::Result<()> {
    let from = files_path(ready, namespace.as_str());
    if !from.try_exists()? {
        return Ok(());
    }
    let parent = directory.join(FILES_FOLDER);
    durable_file::create_private_directory(&parent)?;
    durable_file::sync_directory(directory)?;
    fs::rename(from, files_path(directory, namespace.as_str()))?;
    durable_file::sync_directory(&parent)
}

fn read_plan(path: &Path) -> Result<Plan, ProfileError> {
    let mut bytes = Vec::new();
    let read = |error: io::Error| ProfileError::Io(error.kind());
    File::open(path)
        .map_err(read)?
        .take(PLAN_BYTES_MAX)
        .read_to_end(&mut bytes)
        .map_err(read)?;
    serde_json::from_slice(&bytes).map_err(|_| ProfileError::Damaged)
}
