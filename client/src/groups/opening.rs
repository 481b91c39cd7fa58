//! Opening and closing groups, and those that can't be opened.
//!
//! A resident client opens every group at its start; any other opens a group at its first use.
//! A group whose database another program holds is tried again every few seconds, and a damaged
//! one can be retired.

use std::sync::Arc;

use sealpost_engine::core::error::StorageFault;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::group::{Engine, OpenError, OpenOptions};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::name;

use super::{Group, GroupState, Groups};
use crate::context::{Stage, Unlocked, blocking};
use crate::error::{Error, ErrorCode};
use crate::settings::{
    ENDED_GROUPS, FETCH_ALL_GROUPS, MUTED_GROUPS, RETIRED_GROUPS, stored_groups,
};
use crate::view::GroupView;

const HELD: OpenError = OpenError::Storage(StorageFault::InUse);
const DAMAGED: OpenError = OpenError::Storage(StorageFault::Damaged);

impl Groups {
    /// The ids of the profile's groups, open or not.
    pub(crate) fn list(&self) -> Result<Vec<String>, Error> {
        let groups = stored_groups(&self.context.opened_data()?.0)?;
        Ok(groups.iter().map(|id| id.as_str().to_owned()).collect())
    }

    /// The id of the group with this id, number or name; without one, of the only group.
    pub(crate) async fn find(&self, wanted: Option<&str>) -> Result<String, Error> {
        if wanted.is_none() && self.list()?.len() > 1 {
            let _lifecycle = self.context.lifecycle.lock().await;
            self.retire_blank().await?;
        }
        let mut found = self.list()?;
        if found.is_empty() {
            return Err(Error::new(ErrorCode::GroupUnknown).with_reason("none"));
        }
        if let Some(wanted) = wanted {
            if let Some(id) = found.iter().find(|id| GroupView::is_called(id, wanted)) {
                return Ok(id.clone());
            }
            let name = name::clean(wanted);
            for id in std::mem::take(&mut found) {
                self.ensure_open(&id).await?;
                if name.is_some() && self.engine(&id)?.group_name() == name {
                    found.push(id);
                }
            }
        }
        match found.len() {
            0 => Err(ErrorCode::GroupUnknown.into()),
            1 => Ok(found.remove(0)),
            count => {
                let reason = wanted.map_or("unnamed", |_| "name");
                Err(Error::new(ErrorCode::GroupAmbiguous)
                    .with_number("count", count)
                    .with_reason(reason))
            }
        }
    }

    /// Opens a group of the profile unless it is open. An unknown id is left to the caller.
    pub(crate) async fn ensure_open(&self, group: &str) -> Result<(), Error> {
        if self.engine(group).is_ok() {
            return Ok(());
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        let Ok(unlocked) = self.context.opened_data() else {
            return Ok(());
        };
        match stored_groups(&unlocked.0)?
            .into_iter()
            .find(|id| id.as_str() == group)
        {
            Some(namespace) => Ok(self.load(&unlocked, namespace).await?),
            None => Ok(()),
        }
    }

    /// Opens every group that can be opened, for a command that concerns all of them.
    pub(crate) async fn ensure_all_open(&self) -> Result<(), Error> {
        if self.context.is_resident() {
            return Ok(());
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        self.load_all().await
    }

    /// As [`Self::ensure_all_open`], for a caller that holds the lifecycle lock.
    pub(crate) async fn load_all(&self) -> Result<(), Error> {
        if !self.context.is_resident() {
            let unlocked = self.context.opened_data()?;
            for namespace in stored_groups(&unlocked.0)? {
                // The error is remembered, and reported to whoever asks for that group.
                let _ = self.load(&unlocked, namespace).await;
            }
        }
        Ok(())
    }

    /// Opens a stored group unless it is open, and remembers why it can't be.
    pub(crate) async fn load(
        &self,
        unlocked: &Unlocked,
        namespace: Namespace,
    ) -> Result<(), OpenError> {
        if self.engine(namespace.as_str()).is_ok() {
            return Ok(());
        }
        let opened = self.open(unlocked, namespace.clone(), None).await;
        let before = match opened {
            Ok(()) => self.state().unopened.remove(&namespace),
            Err(error) => self.state().unopened.insert(namespace, error),
        };
        if before != opened.err() {
            self.update_stage();
        }
        opened
    }

    pub(super) async fn open(
        &self,
        unlocked: &Unlocked,
        namespace: Namespace,
        relay: Option<RelayAddress>,
    ) -> Result<(), OpenError> {
        let (id, (profile, keys)) = (namespace.as_str().to_owned(), unlocked);
        let engine = Engine::open_on_demand(OpenOptions {
            directory: profile.directory().to_owned(),
            namespace,
            profile_id: profile.id(),
            relay,
            device_name: self.context.device_name(),
            key_store: Arc::clone(keys),
            clock: Arc::clone(&self.context.setup.clock),
            max_payload_bytes: None,
        })
        .await?;
        self.grant_as_owner(unlocked, &engine).await;
        // On a full disk the group opens all the same, with the choice that it has stored.
        let _ = self.apply_receipts(&engine).await;
        let state = GroupState {
            status_reason: ENDED_GROUPS.get(profile).remove(&id),
            finder: Some(self.finder(&id, &engine)),
            fetches_all_files: FETCH_ALL_GROUPS.get(profile).contains(&id),
            is_muted: MUTED_GROUPS.get(profile).contains(&id),
            ..GroupState::default()
        };
        let transfers = self.open_transfers(profile, &id, &engine);
        self.state().open.insert(
            id.clone(),
            Group {
                engine: engine.clone(),
                transfers,
                state,
            },
        );
        self.listen(&id, &engine);
        if self.context.is_resident() {
            self.load_details(&id, &engine).await;
        }
        self.context.changed();
        Ok(())
    }

    /// Closes every group; all that they hold is on disk then.
    pub(crate) async fn close(&self) {
        self.state().unopened.clear();
        self.state().owner = None;
        let groups = std::mem::take(&mut self.state().open);
        for group in groups.into_values() {
            group.close().await;
        }
        self.context.changed();
    }

    /// Why a group is missing, if one is.
    pub(crate) fn failure(&self) -> Option<Error> {
        self.state()
            .unopened
            .values()
            .last()
            .map(|&error| error.into())
    }

    /// Everything is open, unless there is nothing but a failure to show.
    pub(crate) fn stage(&self) -> Stage {
        let alone = self.failure().filter(|_| self.state().open.is_empty());
        alone.map_or(Stage::Open, Stage::Failed)
    }

    /// Goes on without the groups that are damaged beyond repair. Their files and keys are kept.
    pub(crate) async fn retire_damaged(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        for namespace in self.unopened_for(DAMAGED) {
            let unlocked = self.context.opened_data()?;
            // Somebody may have put a good copy in its place meanwhile.
            if self.load(&unlocked, namespace.clone()).await == Err(DAMAGED) {
                let (profile, retired) = (unlocked.0, namespace.clone());
                blocking(move || -> Result<(), Error> {
                    RETIRED_GROUPS
                        .update(&profile, |all| all.insert(retired.as_str().to_owned()))?;
                    Ok(profile.retire_group(&retired)?)
                })
                .await??;
                self.state().unopened.remove(&namespace);
                self.update_stage();
            }
        }
        Ok(())
    }

    /// Tries again to open the groups that another program held.
    pub(crate) async fn reopen_held(&self) {
        if self.unopened_for(HELD).is_empty() {
            return;
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        for namespace in self.unopened_for(HELD) {
            if let Ok(unlocked) = self.context.opened_data() {
                let _ = self.load(&unlocked, namespace).await;
            }
        }
    }

    /// Leaves the stage `Failed` once there is something else to show.
    pub(crate) fn update_stage(&self) {
        if matches!(self.context.stage(), Stage::Failed(_)) {
            self.context.set_stage(self.stage());
        }
        self.context.changed();
    }

    fn unopened_for(&self, reason: OpenError) -> Vec<Namespace> {
        let state = self.state();
        let found = state.unopened.iter().filter(|(_, error)| **error == reason);
        found.map(|(namespace, _)| namespace.clone()).collect()
    }
}
