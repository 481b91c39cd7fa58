//! Locks the app after a period without user input. Incoming messages don't count as activity.

use std::sync::Weak;
use std::time::Duration;

use sealpost_engine::tasks::pause;

use super::session::WindowSession;
use crate::profile::settings::Preferences;
use crate::view::AutoLock;

/// Runs the session's checks that depend on the time, once a second, until the app is gone.
pub(super) async fn run(this: Weak<WindowSession>) {
    while let Some(this) = this.upgrade() {
        this.lock_if_unused().await;
        this.end_mute_if_over();
        this.ask_page_if_due();
        this.keep_awake_if_needed();
        drop(this);
        pause(Duration::from_secs(1)).await;
    }
}

impl WindowSession {
    /// Handles that the person used the app. What the window does by itself when something
    /// arrives (reading rows, marking them as read, saying what it shows) is no use.
    pub(crate) fn note_use(&self) {
        let now_ms = self.context.now_ms();
        self.state().used_at_ms = now_ms;
    }

    /// Handles that the screen of this computer was locked.
    pub async fn handle_screen_lock(&self) {
        let chosen = self.auto_lock();
        if chosen.is_some_and(|chosen| chosen.auto_lock != AutoLock::Never) {
            // Nothing to lock is locked enough.
            let _ = self.client.lock().await;
        }
    }

    /// Locks when the app was not used for as long as the person chose.
    pub(crate) async fn lock_if_unused(&self) {
        let (now_ms, used_at_ms) = (self.context.now_ms(), self.state().used_at_ms);
        let chosen = self.auto_lock();
        if chosen.is_some_and(|chosen| is_over(&chosen, used_at_ms, now_ms)) {
            let _ = self.client.lock().await;
        }
    }

    /// What the person chose, while there is something to lock.
    fn auto_lock(&self) -> Option<Preferences> {
        self.context.opened().ok()?;
        Some(self.context.preferences())
    }
}

fn is_over(chosen: &Preferences, used_at_ms: u64, now_ms: u64) -> bool {
    const MINUTE_MS: u64 = 60_000;
    let patience = u64::from(chosen.auto_lock_minutes).saturating_mul(MINUTE_MS);
    chosen.auto_lock == AutoLock::AfterMinutes && now_ms.saturating_sub(used_at_ms) >= patience
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_locks_after_the_minutes_and_only_then() {
        let chosen = Preferences {
            auto_lock: AutoLock::AfterMinutes,
            auto_lock_minutes: 2,
            ..Preferences::default()
        };
        assert!(!is_over(&chosen, 1_000, 120_999));
        assert!(is_over(&chosen, 1_000, 121_000));
        // A clock that was set back is no reason.
        assert!(!is_over(&chosen, 200_000, 100_000));
        let never = Preferences {
            auto_lock: AutoLock::Never,
            ..chosen
        };
        assert!(!is_over(&never, 0, u64::MAX));
    }
}
