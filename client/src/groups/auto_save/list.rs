//! A group's list of pending saves, and when it is written to the profile.
//!
//! An older list leads to the same saves, because each transfer records whether a save was
//! requested. So the list isn't written for every file, which would cost four syncs.

use std::sync::{Arc, Mutex};

use crate::error::{Error, ErrorCode};
use crate::groups::scope::Scope;
use crate::profile::settings::{AUTO_SAVE, AutoSave};
use crate::runtime::{blocking, lock};

/// The most positions by which the stored list may lag behind. A start goes through those again.
const LAG_MAX: u64 = 64;

pub(super) struct List {
    scope: Arc<Scope>,
    /// The current list, if it has changed since it was stored.
    unstored: Mutex<Option<AutoSave>>,
}

impl List {
    pub(super) fn new(scope: Arc<Scope>) -> Self {
        Self {
            scope,
            unstored: Mutex::default(),
        }
    }

    /// Returns `None` if automatic saving is off.
    pub(super) fn get(&self) -> Option<AutoSave> {
        let stored = self.stored()?;
        Some(lock(&self.unstored).clone().unwrap_or(stored))
    }

    /// Replaces the list durably.
    pub(super) async fn store(&self, list: Option<AutoSave>) -> Result<(), Error> {
        self.scope.check_open()?;
        let profile = self.scope.context.profile().ok_or(ErrorCode::Closed)?;
        let group = self.scope.id.clone();
        blocking(move || {
            AUTO_SAVE.update(&profile, |all| match list {
                Some(list) => all.insert(group, list),
                None => all.remove(&group),
            })
        })
        .await??;
        *lock(&self.unstored) = None;
        Ok(())
    }

    /// Replaces the list after a pass. With `may_lag`, mere progress is stored only now and then.
    pub(super) async fn advance(&self, list: AutoSave, may_lag: bool) -> Result<(), Error> {
        let Some(stored) = self.stored() else {
            return Ok(());
        };
        let is_close = list.mount_point == stored.mount_point
            && list.seen_to < stored.seen_to.saturating_add(LAG_MAX);
        if list == stored || (may_lag && is_close) {
            *lock(&self.unstored) = Some(list);
            return Ok(());
        }
        self.store(Some(list)).await
    }

    fn stored(&self) -> Option<AutoSave> {
        self.scope.context.setting(AUTO_SAVE).remove(&self.scope.id)
    }
}
