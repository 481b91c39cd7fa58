//! Keeps the profile's [`NameIndex`] while its keys are available.

use std::sync::Mutex;

use sealpost_engine::profile::NameIndex;

use crate::context::Unlocked;
use crate::runtime::{blocking, lock};

/// Knows what the closed groups are called. Without an index, any group may have any name.
#[derive(Default)]
pub(super) struct Names {
    index: Mutex<Option<NameIndex>>,
}

impl Names {
    /// Reads the index, unless that has been done. The caller holds the lifecycle lock.
    pub(super) async fn load(&self, unlocked: &Unlocked) {
        if lock(&self.index).is_none() {
            let (profile, keys) = unlocked.clone();
            let index = blocking(move || NameIndex::open(&profile, &*keys)).await;
            *lock(&self.index) = index.ok().flatten();
        }
    }

    /// Returns `true` if the group is closed and certainly isn't called `name`.
    pub(super) fn rules_out(&self, group: &str, name: &str) -> bool {
        let index = lock(&self.index);
        index
            .as_ref()
            .is_some_and(|index| index.rules_out(group, name))
    }

    /// Records the names of the groups that were just closed, and drops the index with its key.
    pub(super) async fn close(&self, closed: Vec<(String, Option<String>)>) {
        let Some(index) = lock(&self.index).take() else {
            return;
        };
        if !matches!(blocking(move || index.save(closed)).await, Ok(Ok(()))) {
            tracing::debug!("the index of the groups' names wasn't written");
        }
    }
}
