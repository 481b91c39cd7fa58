//! Checks every part of the profile, and sets the damaged ones aside.

use std::fs;
use std::path::Path;

use sealpost_engine::profile::namespace_of;

use super::Client;
use crate::context::Unlocked;
use crate::error::{Error, ErrorCode};
use crate::view::{CheckedFile, FileCondition};

/// The damage that one check has found.
struct Findings {
    sets_aside: bool,
    files: Vec<CheckedFile>,
}

impl Findings {
    /// Lists `error` if it is about damage, and runs `set_aside` if that was asked for.
    async fn add(
        &mut self,
        error: Error,
        set_aside: impl Future<Output = Result<(), Error>>,
    ) -> Result<(), Error> {
        let Some(path) = error.path.clone() else {
            return Ok(());
        };
        let state = match self.sets_aside {
            true => Box::pin(set_aside)
                .await
                .map(|()| FileCondition::SetAside)?,
            false => FileCondition::Damaged,
        };
        let error = Some(error);
        self.files.push(CheckedFile { path, state, error });
        Ok(())
    }
}

impl Client {
    pub(crate) async fn check_profile(&self, sets_aside: bool) -> Result<Vec<CheckedFile>, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (unlocked, files) = (self.context.opened()?, Vec::new());
        let mut findings = Findings { sets_aside, files };
        let damaged_groups = self.groups.find_damaged().await?;
        // Opening has made its repairs, and nothing has been set aside yet.
        let mut files = unused_files(unlocked.0.directory());
        for (namespace, error) in damaged_groups {
            findings
                .add(error, self.groups.set_aside(namespace))
                .await?;
        }
        if let Err(error) = self.links.list().await {
            findings.add(error, self.phones.set_links_aside()).await?;
        }
        if let Err(error) = self.wormholes.list().await {
            findings.add(error, self.wormholes.set_aside()).await?;
        }
        if let Some(error) = self.relay.find_damage(&unlocked).await {
            findings.add(error, self.renew_relay(&unlocked)).await?;
        }
        self.check_copies(&mut findings).await?;
        let repaired = unlocked.0.take_repaired().into_iter();
        let repaired = repaired.map(|name| unlocked.0.directory().join(name));
        files.extend(repaired.map(|path| checked(&path, FileCondition::Repaired)));
        files.append(&mut findings.files);
        Ok(files)
    }

    async fn check_copies(&self, findings: &mut Findings) -> Result<(), Error> {
        for group in self.groups.ids() {
            let transfers = self.groups.transfers(&group)?;
            for (position, file) in transfers.damaged_copies().await? {
                let error = ErrorCode::FileUnavailable.of_kind("damaged");
                let set_aside = async { Ok(transfers.set_copy_aside(position).await?) };
                findings
                    .add(error.with_path(file.display()), set_aside)
                    .await?;
            }
        }
        Ok(())
    }

    /// Gives the relay a new store, a new key or both, as far as they are damaged, and starts it.
    async fn renew_relay(&self, unlocked: &Unlocked) -> Result<(), Error> {
        let is_store = |error: &Error| error.code == ErrorCode::RelayStoreUnusable;
        let mut damage = self.relay.find_damage(unlocked).await;
        if damage.as_ref().is_some_and(|error| !is_store(error)) {
            damage = self.renew_relay_key().await.err();
        }
        if let Some(error) = damage {
            is_store(&error).ok_or(error)?;
            self.relay.set_store_aside(&unlocked.0)?;
        }
        if self.context.is_resident() {
            self.resume_relay(unlocked).await;
        }
        Ok(())
    }
}

/// Lists the databases in the profile's folder that aren't in use.
fn unused_files(directory: &Path) -> Vec<CheckedFile> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let unused = entries.filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let is_group = name.starts_with("trueseal_") && entry.path().extension()? == "db";
        let state = match name.split_once(".db.damaged-") {
            Some((_, number)) if number.parse::<u32>().is_ok() => FileCondition::Kept,
            None if is_group && namespace_of(&name).is_none() => FileCondition::Foreign,
            _ => return None,
        };
        Some(checked(&entry.path(), state))
    });
    let mut files = Vec::from_iter(unused);
    files.sort_by(|one, other| one.path.cmp(&other.path));
    files
}

fn checked(path: &Path, state: FileCondition) -> CheckedFile {
    let (path, error) = (path.display().to_string(), None);
    CheckedFile { path, state, error }
}
