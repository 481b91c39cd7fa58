//! The preferences that apply to groups. They are local to this device and never sent to others.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use sealpost_engine::EngineError;
use sealpost_engine::group::{Engine, Receipts};
use sealpost_engine::profile::{Profile, ProfileError};

use super::Groups;
use super::scope::Scope;
use crate::error::Error;
use crate::profile::settings::{
    AUTO_SAVE, AUTO_SAVE_DECLINED_GROUPS, CLIPBOARD_ASKING_GROUPS, CLIPBOARD_GROUP,
    CLIPBOARD_SENDERS, COPY_PROGRESS, FETCH_ALL_GROUPS, KEEP_LOCATION_GROUPS, MUTED_GROUPS,
    SEND_TO, STAND_IN_GROUPS,
};
use crate::runtime::blocking;
use crate::view::{MuteGroup, ReceiptChoice, SetFetchAll};

/// One group's preferences for notifications and sending.
pub(crate) struct GroupPreferences {
    scope: Arc<Scope>,
    /// Whether notifications are suppressed.
    is_muted: AtomicBool,
}

impl GroupPreferences {
    pub(super) fn new(scope: Arc<Scope>, profile: &Profile) -> Self {
        let is_muted = MUTED_GROUPS.get(profile).contains(&scope.id).into();
        Self { scope, is_muted }
    }

    pub(super) fn is_muted(&self) -> bool {
        self.is_muted.load(Ordering::SeqCst)
    }

    async fn set_muted(&self, on: bool) -> Result<(), Error> {
        self.scope.save_switch(MUTED_GROUPS, on).await?;
        self.is_muted.store(on, Ordering::SeqCst);
        self.scope.context.changed();
        Ok(())
    }

    pub(crate) fn keeps_location(&self) -> bool {
        self.scope.is_on(KEEP_LOCATION_GROUPS)
    }

    pub(crate) async fn set_keeps_location(&self, on: bool) -> Result<(), Error> {
        self.scope.save_switch(KEEP_LOCATION_GROUPS, on).await?;
        self.scope.context.changed();
        Ok(())
    }

    /// The ids of the devices that the window has chosen; none for the whole group. A device that
    /// has left stays chosen, so that a draft for it never goes to anybody else.
    pub(crate) fn send_to(&self) -> Vec<String> {
        let mut all = self.scope.context.setting(SEND_TO);
        all.remove(&self.scope.id).unwrap_or_default()
    }

    pub(crate) async fn set_send_to(&self, to: Vec<String>) -> Result<(), Error> {
        self.scope.check_open()?;
        let (profile, group) = (self.scope.context.opened()?.0, self.scope.id.clone());
        blocking(move || SEND_TO.update(&profile, |all| all.insert(group, to))).await??;
        self.scope.context.changed();
        Ok(())
    }
}

impl Groups {
    pub(crate) async fn set_fetch_all(&self, args: SetFetchAll) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.get(&args.group)?.files.set_fetch_all(args.on).await
    }

    pub(crate) async fn set_muted(&self, args: &MuteGroup) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.get(&args.group)?.preferences.set_muted(args.on).await
    }

    pub(crate) fn is_muted(&self, group: &str) -> bool {
        self.get(group)
            .is_ok_and(|group| group.preferences.is_muted())
    }

    pub(crate) async fn set_receipts(&self, receipts: ReceiptChoice) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let mut chosen = self.context.preferences();
        chosen.receipts = receipts;
        self.context.save_preferences(chosen).await?;
        self.load_all().await?;
        for (_, engine) in self.engines() {
            self.apply_receipts(&engine).await?;
        }
        Ok(())
    }

    /// Applies the profile's receipt setting to a group's engine.
    pub(super) async fn apply_receipts(&self, engine: &Engine) -> Result<(), EngineError> {
        let receipts = match self.context.preferences().receipts {
            ReceiptChoice::Off => Receipts::Off,
            ReceiptChoice::Delivery => Receipts::Delivery,
            ReceiptChoice::Read => Receipts::Read,
        };
        if engine.options().receipts != receipts {
            engine.set_receipts(receipts).await?;
        }
        Ok(())
    }
}

/// Resets the preferences of a group that is deleted, or whose id the next group will reuse.
pub(super) fn forget(profile: &Profile, group: &str) -> Result<(), ProfileError> {
    for key in [
        AUTO_SAVE_DECLINED_GROUPS,
        CLIPBOARD_ASKING_GROUPS,
        FETCH_ALL_GROUPS,
        KEEP_LOCATION_GROUPS,
        MUTED_GROUPS,
    ] {
        key.update(profile, |all| all.remove(group))?;
    }
    AUTO_SAVE.update(profile, |all| all.remove(group))?;
    CLIPBOARD_SENDERS.update(profile, |all| all.remove(group))?;
    COPY_PROGRESS.update(profile, |all| all.remove(group))?;
    SEND_TO.update(profile, |all| all.remove(group))?;
    STAND_IN_GROUPS.update(profile, |all| all.remove(group))?;
    CLIPBOARD_GROUP.update(profile, |chosen| chosen.take_if(|chosen| chosen == group))?;
    Ok(())
}
