//! Opens and closes groups, and tracks those that fail to open.
//!
//! The app and the daemon open every group at start-up, and commands open a group on first use. A
//! database that another process has locked is retried every few seconds. The user can set a damaged
//! group aside.

use std::sync::Arc;

use sealpost_engine::StorageFault;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::group::{Engine, OpenError, OpenOptions};
use sealpost_engine::profile::{database_name, database_path};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::name;

use super::scope::Scope;
use super::{Group, GroupState, Groups};
use crate::context::Unlocked;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::ENDED_GROUPS;
use crate::profile::stores::{self, stored_groups};
use crate::runtime::blocking;
use crate::view::GroupView;

const HELD: OpenError = OpenError::Storage(StorageFault::InUse);

impl Groups {
    /// The ids of the profile's groups, open or not.
    pub(crate) fn list(&self) -> Result<Vec<String>, Error> {
        let groups = stored_groups(&self.context.opened()?.0)?;
        Ok(groups.iter().map(|id| id.as_str().to_owned()).collect())
    }

    /// Resolves a group's id, number or name to its id. `None` selects the profile's only group.
    pub(crate) async fn find(&self, wanted: Option<&str>) -> Result<String, Error> {
        // A backup holds the lock for a long time, so take it only if a group may be blank.
        let is_named = |id: &String| self.engine(id).is_ok_and(|one| one.group_name().is_some());
        if wanted.is_none()
            && let groups = self.list()?
            && groups.len() > 1
            && !groups.iter().all(is_named)
        {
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
            let name = name::clean(wanted).ok_or(ErrorCode::GroupUnknown)?;
            found = self.with_name(found, &name).await?;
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

    /// Returns those of `groups` that are called `name`. It opens only those that may be.
    async fn with_name(&self, groups: Vec<String>, name: &str) -> Result<Vec<String>, Error> {
        let is_closed = |id: &str| self.engine(id).is_err();
        // A backup has opened every group, and holds the lock for a long time.
        if groups.iter().any(|id| is_closed(id)) {
            let _lifecycle = self.context.lifecycle.lock().await;
            self.names.load(&self.context.opened()?).await;
        }
        let (mut found, mut failure) = (Vec::new(), None);
        for id in groups {
            if is_closed(&id) && self.names.rules_out(&id, name) {
                continue;
            }
            if let Err(error) = self.ensure_open(&id).await {
                failure = Some(error);
            } else if self.engine(&id)?.group_name().as_deref() == Some(name) {
                found.push(id);
            }
        }
        // A group that doesn't open may be the one that is meant.
        failure.filter(|_| found.is_empty()).map_or(Ok(found), Err)
    }

    /// Opens a group if it isn't open yet. An unknown id returns `Ok`, for the caller to report.
    pub(crate) async fn ensure_open(&self, group: &str) -> Result<(), Error> {
        if self.engine(group).is_ok() {
            return Ok(());
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        let Ok(unlocked) = self.context.opened() else {
            return Ok(());
        };
        match stored_groups(&unlocked.0)?
            .into_iter()
            .find(|id| id.as_str() == group)
        {
            Some(namespace) => {
                let opened = self.load(&unlocked, namespace.clone()).await;
                opened.map_err(|error| self.describe(&namespace, error))
            }
            None => Ok(()),
        }
    }

    /// Opens every group that can be opened, for a command that concerns all of them.
    pub(crate) async fn ensure_all_open(&self) -> Result<(), Error> {
        // A backup has opened every group, and holds the lock for a long time.
        let are_open = |ids: Vec<String>| ids.iter().all(|id| self.engine(id).is_ok());
        if self.context.is_resident() || self.list().is_ok_and(are_open) {
            return Ok(());
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        self.load_all().await
    }

    /// As [`Self::ensure_all_open`], for a caller that holds the lifecycle lock.
    pub(crate) async fn load_all(&self) -> Result<(), Error> {
        if !self.context.is_resident() {
            let unlocked = self.context.opened()?;
            for namespace in stored_groups(&unlocked.0)? {
                // `load` records the error, and a command that uses this group will report it.
                let _ = self.load(&unlocked, namespace).await;
            }
        }
        Ok(())
    }

    /// Opens a stored group if it isn't open yet, and records any failure in `State::unopened`.
    pub(crate) async fn load(
        &self,
        unlocked: &Unlocked,
        namespace: Namespace,
    ) -> Result<(), OpenError> {
        if self.engine(namespace.as_str()).is_ok() {
            return Ok(());
        }
        let opened = match stores::check(&unlocked.0, &database_name(&namespace)) {
            Ok(()) => self.open(unlocked, namespace.clone(), None).await,
            Err(fault) => Err(fault.into()),
        };
        let before = match opened {
            Ok(()) => self.state().unopened.remove(&namespace),
            Err(error) => self.state().unopened.insert(namespace, error),
        };
        if before != opened.err() {
            self.context.changed();
        }
        opened
    }

    pub(super) fn options(
        &self,
        (profile, keys): &Unlocked,
        namespace: Namespace,
        relay: Option<RelayAddress>,
    ) -> OpenOptions {
        OpenOptions {
            directory: profile.directory().to_owned(),
            namespace,
            profile_id: profile.id(),
            relay,
            device_name: self.context.device_name(),
            key_store: keys.clone(),
            clock: Arc::clone(&self.context.setup.clock),
            max_payload_bytes: None,
        }
    }

    pub(super) async fn open(
        &self,
        unlocked: &Unlocked,
        namespace: Namespace,
        relay: Option<RelayAddress>,
    ) -> Result<(), OpenError> {
        let (id, profile) = (namespace.as_str().to_owned(), &unlocked.0);
        let options = self.options(unlocked, namespace, relay);
        let context = Arc::clone(&self.context);
        let opened = Engine::builder(options)
            .receive_on_demand()
            .on_upgrade(move |percent| context.report_upgrade(Some(percent)))
            .open()
            .await;
        self.context.report_upgrade(None);
        let engine = opened?;
        self.access.grant_as_owner(unlocked, &engine).await;
        // Opening has made the group's entry void, and the keys are gone by the time it is closed.
        self.names.load(unlocked).await;
        // Ignore a failure, so that the group opens on a full disk with its old receipt setting.
        let _ = self.apply_receipts(&engine).await;
        let state = GroupState {
            status_reason: ENDED_GROUPS.get(profile).remove(&id),
            finder: Some(self.finder(&id, &engine)),
            ..GroupState::default()
        };
        let scope = Scope::new(Arc::clone(&self.context), id.clone(), engine);
        let group = Arc::new(Group::new(scope, profile, state));
        self.state().open.insert(id, Arc::clone(&group));
        self.listen(&group);
        if self.context.is_resident() {
            group.load_details().await;
        }
        self.context.changed();
        Ok(())
    }

    /// Closes every group. All of their state is on disk when this returns.
    pub(crate) async fn close(&self) {
        self.state().unopened.clear();
        self.access.forget_owner_grant();
        let groups = std::mem::take(&mut self.state().open);
        groups.values().for_each(|group| group.scope.mark_closed());
        let mut closed = Vec::new();
        for (id, group) in groups {
            group.close().await;
            closed.push((id, group.scope.engine.group_name()));
        }
        self.names.close(closed).await;
        self.context.changed();
    }

    /// Returns the error of the newest group that failed to open, if any did.
    pub(crate) fn failure(&self) -> Option<Error> {
        self.failures().pop().map(|(_, error)| error)
    }

    /// Returns the groups that failed to open, oldest first.
    pub(crate) fn failures(&self) -> Vec<(Namespace, Error)> {
        let unopened = self.state().unopened.clone().into_iter();
        let described = unopened.map(|(namespace, error)| {
            let error = self.describe(&namespace, error);
            (namespace, error)
        });
        described.collect()
    }

    pub(super) fn describe(&self, namespace: &Namespace, error: OpenError) -> Error {
        Error::from(error).in_file(&database_path(&self.context.setup.directory(), namespace))
    }

    /// Opens the groups that aren't open, also those that failed before: the user may have put a
    /// good copy back. Returns why the damaged ones don't open. The caller holds the lifecycle lock.
    pub(crate) async fn find_damaged(&self) -> Result<Vec<(Namespace, Error)>, Error> {
        let unlocked = self.context.opened()?;
        for namespace in stored_groups(&unlocked.0)? {
            let _ = self.load(&unlocked, namespace).await;
        }
        let mut failures = self.failures();
        failures.retain(|(_, error)| error.is_damage());
        Ok(failures)
    }

    /// Removes the damaged groups from the list. Their files and keys are kept.
    pub(crate) async fn retire_damaged(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        for (namespace, _) in self.find_damaged().await? {
            self.set_aside(namespace).await?;
        }
        Ok(())
    }

    /// Removes a group that doesn't open from the list. The caller holds the lifecycle lock.
    pub(crate) async fn set_aside(&self, namespace: Namespace) -> Result<(), Error> {
        let (profile, file) = (self.context.opened()?.0, database_name(&namespace));
        blocking(move || stores::set_aside(&profile, &file)).await??;
        self.state().unopened.remove(&namespace);
        self.context.changed();
        Ok(())
    }

    /// Retries opening the groups whose databases another process had locked.
    pub(crate) async fn reopen_held(&self) {
        if self.unopened_for(HELD).is_empty() {
            return;
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        for namespace in self.unopened_for(HELD) {
            if let Ok(unlocked) = self.context.opened() {
                let _ = self.load(&unlocked, namespace).await;
            }
        }
    }

    fn unopened_for(&self, reason: OpenError) -> Vec<Namespace> {
        let state = self.state();
        let found = state.unopened.iter().filter(|(_, error)| **error == reason);
        found.map(|(namespace, _)| namespace.clone()).collect()
    }
}
