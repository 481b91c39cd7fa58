//! The two ways in which a group's history goes on under new keys: after a backup was restored, and
//! after a copied profile was made a separate device.

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::separate;
use sealpost_engine::profile::database_name;

use super::Groups;
use crate::context::Unlocked;
use crate::error::Error;
use crate::profile::settings::ENDED_GROUPS;
use crate::profile::stores;
use crate::runtime::blocking;
use crate::view::StatusReason;

impl Groups {
    /// Finds the open group that is still going on, and of which `restored` is an earlier state.
    pub(crate) async fn original_going_on(&self, restored: &str) -> Result<Option<String>, Error> {
        let restored = self.engine(restored)?;
        let is_empty = restored.message_count().await? == 0;
        for (id, other) in self.engines() {
            if (other.status() != Status::NotJoined || other.is_group_of_one())
                && ((is_empty && other.group_name() == restored.group_name())
                    || other.shares_history_with(&restored).await?)
            {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    /// Continues a restored group that had no other computer, with its timer.
    pub(crate) async fn continue_restored(
        &self,
        group: &str,
        lifetime_s: Option<u32>,
    ) -> Result<(), Error> {
        let restored = self.engine(group)?;
        restored.continue_alone().await?;
        ENDED_GROUPS.update(&self.context.opened()?.0, |ends| ends.remove(group))?;
        self.with(group, |group| group.status_reason = None);
        self.context.changed();
        if lifetime_s.is_some() {
            restored.set_timer(lifetime_s).await?;
        }
        Ok(())
    }

    /// Gives a closed group new keys without telling anybody, which ends a membership.
    pub(crate) async fn separate(
        &self,
        unlocked: &Unlocked,
        namespace: Namespace,
    ) -> Result<(), Error> {
        let (profile, options) = (&unlocked.0, self.options(unlocked, namespace.clone(), None));
        let separated = match stores::check(profile, &database_name(&namespace)) {
            Ok(()) => blocking(move || separate(&options)).await?,
            Err(fault) => Err(fault.into()),
        };
        if separated.map_err(|error| self.describe(&namespace, error))? {
            let group = namespace.as_str().to_owned();
            ENDED_GROUPS.update(profile, |ends| ends.insert(group, StatusReason::Separated))?;
        }
        Ok(())
    }
}
