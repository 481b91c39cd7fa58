//! Groups that couldn't be opened.
//!
//! Owns which those are, why, and what becomes of them. One whose database another program holds
//! is tried again every few seconds; one that is damaged can be retired by the person. Anything
//! else waits for the next start. Meanwhile the failure says so.

use std::sync::Weak;
use std::time::Duration;

use sealpost_engine::core::error::StorageFault;
use sealpost_engine::engine::OpenError;
use sealpost_engine::namespace::Namespace;

use super::group::RETIRED_GROUPS;
use super::{Controller, Shared, Stage, State, blocking};
use crate::app_error::AppError;
use crate::settings::Settings as _;

/// How often they are tried. Each try itself waits for the other program for a moment.
const INTERVAL: Duration = Duration::from_secs(3);

const HELD: OpenError = OpenError::Storage(StorageFault::InUse);
const DAMAGED: OpenError = OpenError::Storage(StorageFault::Damaged);

/// Tries until the app is gone.
pub(super) async fn run(app: Weak<Shared>) {
    loop {
        tokio::time::sleep(INTERVAL).await;
        let Some(shared) = app.upgrade() else { return };
        Controller { shared }.reopen_groups().await;
    }
}

impl State {
    /// Why a group is missing, if one is.
    pub(super) fn failure(&self) -> Option<AppError> {
        self.unopened.values().last().map(|&error| error.into())
    }

    /// Everything is open, unless there is nothing but a failure to show.
    pub(super) fn stage_of_groups(&self) -> Stage {
        let alone = self.failure().filter(|_| self.groups.is_empty());
        alone.map_or(Stage::Open, Stage::Failed)
    }

    fn unopened_for(&self, reason: OpenError) -> Vec<Namespace> {
        let found = self.unopened.iter().filter(|(_, error)| **error == reason);
        found.map(|(namespace, _)| namespace.clone()).collect()
    }
}

impl Controller {
    /// Goes on without the groups that are damaged beyond repair. Their files and keys are kept.
    ///
    /// # Errors
    ///
    /// `storage` when a file can't be kept, `profile-not-writable`, `closed`.
    pub async fn retire_damaged_groups(&self) -> Result<(), AppError> {
        let _lifecycle = self.shared.lifecycle.lock().await;
        let damaged = self.state().unopened_for(DAMAGED);
        for namespace in damaged {
            let (profile, keys) = self.opened_data()?;
            // Somebody may have put a good copy in its place meanwhile.
            let opened = self.open_group(&profile, &keys, namespace.clone(), None);
            let mut error = opened.await.err();
            if error == Some(DAMAGED) {
                let retired = namespace.clone();
                blocking(move || -> Result<(), AppError> {
                    profile.list(RETIRED_GROUPS, retired.as_str())?;
                    Ok(profile.retire_group(&retired).map_err(OpenError::from)?)
                })
                .await??;
                error = None;
            }
            self.note_tried(namespace, error);
        }
        Ok(())
    }

    /// Keeps why a group couldn't be opened.
    pub(super) fn note_unopened(&self, namespace: Namespace, error: OpenError) {
        self.state().unopened.insert(namespace, error);
    }

    /// Tries the groups that another program held.
    pub(super) async fn reopen_groups(&self) {
        if self.state().unopened_for(HELD).is_empty() {
            return;
        }
        let _lifecycle = self.shared.lifecycle.lock().await;
        let held = self.state().unopened_for(HELD);
        for namespace in held {
            let Ok((profile, keys)) = self.opened_data() else {
                return;
            };
            let opened = self.open_group(&profile, &keys, namespace.clone(), None);
            let error = opened.await.err();
            if error != Some(HELD) {
                self.note_tried(namespace, error);
            }
        }
        // The relay here may have moved while they were held.
        self.follow_address().await;
    }

    /// Shows what is open by now, and of the failures what is still so.
    pub(super) fn show_what_is_open(&self) {
        let mut state = self.state();
        if matches!(state.stage, Stage::Failed(_)) {
            state.stage = state.stage_of_groups();
        }
        drop(state);
        self.changed();
    }

    /// Keeps and shows what is still wrong with a group that was tried again.
    fn note_tried(&self, namespace: Namespace, error: Option<OpenError>) {
        match error {
            Some(error) => self.note_unopened(namespace, error),
            None => drop(self.state().unopened.remove(&namespace)),
        }
        self.show_what_is_open();
    }
}
