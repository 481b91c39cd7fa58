//! Changes the user's app-wide preferences.
//!
//! A preference is stored before it takes effect. A change that can't be applied, such as an
//! autostart entry that can't be written, is not stored.

use super::LoginStart;
use super::session::WindowSession;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::Preferences;
use crate::view::SetSettings;

/// A moment that never comes, for a mute without an end: the year 9999.
const MUTED_FOR_GOOD_MS: u64 = 253_402_300_799_000;

/// The fewest and the most minutes after which the app may lock.
const AUTO_LOCK_MINUTES: std::ops::RangeInclusive<u32> = 1..=24 * 60;

impl WindowSession {
    /// Changes some settings; the others stay.
    pub(super) async fn change_settings(&self, args: SetSettings) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.context.profile().ok_or(ErrorCode::Closed)?;
        let before = self.context.preferences();
        let after = changed(before, &args);
        let start = login_start(&after);
        if start != login_start(&before) {
            self.on_desktop(move |window| window.set_start_at_login(start))
                .await??;
        }
        self.context.save_preferences(after).await?;
        self.client.groups.update_finders();
        self.client.relay.announce().await;
        Ok(())
    }

    /// Shows no notifications until a time, or shows them again.
    pub(super) async fn mute_until(&self, until_ms: Option<u64>) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.keep_mute(until_ms).await
    }

    /// Takes the check mark out of the tray once the time is over: a click would mute for good.
    pub(super) fn end_mute_if_over(&self) {
        let now_ms = self.context.now_ms();
        let ended = self
            .context
            .access()
            .preferences
            .muted_until_ms
            .take_if(|until| *until <= now_ms);
        if ended.is_some() {
            self.context.changed();
        }
    }

    pub(super) fn apply_preferences(&self) {
        let chosen = self.context.preferences();
        self.window.set_theme(chosen.theme);
        self.window.set_zoom(chosen.zoom_step());
        self.state()
            .notifications
            .choose(chosen.notifications, chosen.muted_until_ms);
        self.notifications_due.notify_one();
        self.relay_list(|_| ());
    }

    /// Rewrites the login entry at the start, because the program may have moved. One that the
    /// user has switched off elsewhere stays off.
    pub(crate) async fn repair_login_entry(&self) {
        let _lifecycle = self.context.lifecycle.lock().await;
        let mut chosen = self.context.preferences();
        let start = login_start(&chosen);
        if start == LoginStart::Never {
            return;
        }
        match self
            .on_desktop(move |window| window.repair_start_at_login(start))
            .await
            .flatten()
        {
            Ok(true) => {}
            Ok(false) => {
                chosen.start_at_login = false;
                // What can't be stored is found again at the next start.
                let _ = self.context.save_preferences(chosen).await;
            }
            Err(_) => tracing::warn!("the login entry could not be repaired"),
        }
    }

    async fn keep_mute(&self, until_ms: Option<u64>) -> Result<(), Error> {
        let mut chosen = self.context.preferences();
        chosen.muted_until_ms = until_ms.map(|until| until.min(MUTED_FOR_GOOD_MS));
        self.context.save_preferences(chosen).await
    }

    /// Mutes until the person says otherwise, or shows notifications again. Chosen twice in a
    /// row it is undone, however long the first time takes.
    ///
    /// # Errors
    ///
    /// `closed` while no profile is open; `profile-not-writable`.
    pub async fn switch_mute(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let until_ms = (!self.is_muted()).then_some(MUTED_FOR_GOOD_MS);
        let kept = self.keep_mute(until_ms).await;
        // The tick in the tray has moved already, and goes back to what is so.
        self.context.changed();
        kept
    }

    /// Whether notifications are muted at this moment.
    pub(crate) fn is_muted(&self) -> bool {
        self.state().notifications.is_muted(self.context.now_ms())
    }
}

fn changed(before: Preferences, args: &SetSettings) -> Preferences {
    let minutes = args.auto_lock_minutes.unwrap_or(before.auto_lock_minutes);
    Preferences {
        notifications: args.notifications.unwrap_or(before.notifications),
        muted_until_ms: before.muted_until_ms,
        start_at_login: args.start_at_login.unwrap_or(before.start_at_login),
        start_hidden: args.start_hidden.unwrap_or(before.start_hidden),
        theme: args.theme.unwrap_or(before.theme),
        zoom_percent: args.zoom_percent.unwrap_or(before.zoom_percent),
        language: args.language.unwrap_or(before.language),
        start_relay_with_app: args
            .start_relay_with_app
            .unwrap_or(before.start_relay_with_app),
        announce_relay: args.announce_relay.unwrap_or(before.announce_relay),
        find_relays: args.find_relays.unwrap_or(before.find_relays),
        auto_lock: args.auto_lock.unwrap_or(before.auto_lock),
        auto_lock_minutes: minutes.clamp(*AUTO_LOCK_MINUTES.start(), *AUTO_LOCK_MINUTES.end()),
        auto_fetch_bytes: before.auto_fetch_bytes,
        receipts: before.receipts,
    }
}

fn login_start(preferences: &Preferences) -> LoginStart {
    match (preferences.start_at_login, preferences.start_hidden) {
        (false, _) => LoginStart::Never,
        (true, false) => LoginStart::Shown,
        (true, true) => LoginStart::Hidden,
    }
}
