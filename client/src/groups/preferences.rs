//! Per-group preferences. They are local to this device and never sent to other members.

use std::collections::BTreeSet;

use sealpost_engine::profile::{Profile, ProfileError};
use sha2::{Digest as _, Sha256};

use super::Groups;
use crate::error::Error;
use crate::profile::settings::{
    AUTO_SAVE, AUTO_SAVE_DECLINED_GROUPS, CLIPBOARD_GROUP, CLIPBOARD_SENDERS, FETCH_ALL_GROUPS,
    KEEP_LOCATION_GROUPS, Key, MUTED_GROUPS, STAND_IN_GROUPS,
};
use crate::runtime::blocking;
use crate::view::{ClipboardSender, GroupView, MuteGroup, SetFetchAll};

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

    /// Returns whether the per-group setting `key` is enabled for `group`.
    pub(crate) fn is_on(&self, key: Key<BTreeSet<String>>, group: &str) -> bool {
        let profile = self.context.profile();
        profile.is_some_and(|profile| key.get(&profile).contains(group))
    }

    pub(crate) async fn set_keeps_location(&self, group: &str, on: bool) -> Result<(), Error> {
        self.save_switch(KEEP_LOCATION_GROUPS, group, on).await?;
        self.context.changed();
        Ok(())
    }

    /// Sets whether new messages from `sender` are copied to the clipboard automatically.
    pub(crate) async fn set_clipboard_sender(
        &self,
        group: String,
        sender: &ClipboardSender,
        on: bool,
    ) -> Result<(), Error> {
        self.engine(&group)?;
        let (profile, digest) = (self.context.opened()?.0, digest(sender));
        blocking(move || {
            CLIPBOARD_SENDERS.update(&profile, |all| match on {
                true => all.entry(group).or_default().insert(digest),
                false => all.entry(group).or_default().remove(&digest),
            })
        })
        .await??;
        self.context.changed();
        Ok(())
    }

    /// Stops copying messages from this device's phone `name` to the clipboard. Messages identify a
    /// phone only by name, so a new phone with that name would otherwise inherit the permission.
    pub(crate) async fn forget_clipboard_phone(&self, name: &str) -> Result<(), Error> {
        for (group, engine) in self.engines() {
            let sender = ClipboardSender {
                member: engine.me().id.as_str().to_owned(),
                phone: Some(name.to_owned()),
            };
            if self.is_clipboard_sender(&group, &sender) {
                self.set_clipboard_sender(group, &sender, false).await?;
            }
        }
        Ok(())
    }

    pub(crate) fn is_clipboard_sender(&self, group: &str, sender: &ClipboardSender) -> bool {
        self.clipboard_digests(group).contains(&digest(sender))
    }

    fn clipboard_digests(&self, group: &str) -> BTreeSet<String> {
        let profile = self.context.profile();
        let chosen = profile.and_then(|profile| CLIPBOARD_SENDERS.get(&profile).remove(group));
        chosen.unwrap_or_default()
    }

    /// Returns the group's current devices whose new messages are copied to the clipboard.
    pub(crate) fn clipboard_senders(&self, group: &GroupView) -> Vec<ClipboardSender> {
        let devices = group.members.iter().chain([&group.me]).flat_map(|member| {
            let phones = member.phones.iter().cloned().map(Some);
            phones.chain([None]).map(|phone| ClipboardSender {
                member: member.id.clone(),
                phone,
            })
        });
        let chosen = self.clipboard_digests(&group.id);
        devices
            .filter(|one| chosen.contains(&digest(one)))
            .collect()
    }

    /// Enables or disables a per-group setting. `key` stores the set of groups that have it on.
    pub(super) async fn save_switch(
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

fn digest(sender: &ClipboardSender) -> String {
    let phone = sender.phone.as_deref().unwrap_or_default();
    hex::encode(Sha256::digest(format!("{}\n{phone}", sender.member)))
}

/// Resets the preferences of a group that is deleted, or whose id the next group will reuse.
pub(super) fn forget(profile: &Profile, group: &str) -> Result<(), ProfileError> {
    for key in [
        AUTO_SAVE_DECLINED_GROUPS,
        FETCH_ALL_GROUPS,
        KEEP_LOCATION_GROUPS,
        MUTED_GROUPS,
    ] {
        key.update(profile, |all| all.remove(group))?;
    }
    AUTO_SAVE.update(profile, |all| all.remove(group))?;
    CLIPBOARD_SENDERS.update(profile, |all| all.remove(group))?;
    STAND_IN_GROUPS.update(profile, |all| all.remove(group))?;
    CLIPBOARD_GROUP.update(profile, |chosen| chosen.take_if(|chosen| chosen == group))?;
    Ok(())
}
