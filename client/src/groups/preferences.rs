//! What the user chose for one group on this device. Other members never learn it.

use std::collections::BTreeSet;

use sealpost_engine::profile::{Profile, ProfileError};

use super::Groups;
use crate::context::blocking;
use crate::error::Error;
use crate::settings::{FETCH_ALL_GROUPS, Key, MUTED_GROUPS};
use crate::view::{MuteGroup, SetFetchAll};

impl Groups {
    pub(crate) async fn set_fetch_all(&self, args: SetFetchAll) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let SetFetchAll { group, on } = args;
        self.save_switch(FETCH_ALL_GROUPS, &group, on).await?;
        self.with(&group, |group| group.fetches_all_files = on);
        self.refresh_transfers(&group);
        self.context.changed();
        Ok(())
    }

    pub(crate) async fn set_muted(&self, args: &MuteGroup) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.save_switch(MUTED_GROUPS, &args.group, args.on).await?;
        self.with(&args.group, |group| group.is_muted = args.on);
        self.context.changed();
        Ok(())
    }

    pub(crate) fn is_muted(&self, group: &str) -> bool {
        self.with(group, |group| group.is_muted) == Some(true)
    }

    /// `key` lists the groups for which the switch is on.
    async fn save_switch(
        &self,
        key: Key<BTreeSet<String>>,
        group: &str,
        on: bool,
    ) -> Result<(), Error> {
        self.engine(group)?;
        let (profile, group) = (self.context.opened()?.0, group.to_owned());
        blocking(move || {
            key.update(&profile, |all| match on {
                true => all.insert(group),
                false => all.remove(&group),
            })
        })
        .await??;
        Ok(())
    }
}

/// Resets the preferences of a group that is deleted, or whose id the next group will reuse.
pub(super) fn forget(profile: &Profile, group: &str) -> Result<(), ProfileError> {
    for key in [FETCH_ALL_GROUPS, MUTED_GROUPS] {
        key.update(profile, |all| all.remove(group))?;
    }
    Ok(())
}
