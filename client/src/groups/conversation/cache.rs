//! Caches a group's draft and the summary of its messages.
//!
//! Counting 50,000 unread messages takes longer than building the rest of the group's view.

use sealpost_engine::group::{Engine, UnreadFromPhones};

use super::Conversation;
use crate::error::Error;
use crate::groups::view::cohesion_view;
use crate::runtime::lock;
use crate::view::timeline::last_message;
use crate::view::{CohesionView, LastMessage};

#[derive(Default)]
pub(super) struct Cache {
    draft: String,
    summary: StoreSummary,
    /// Whether `summary` is up to date. If not, building the next view reloads it.
    is_current: bool,
}

/// The parts of a group's view that need database queries.
#[derive(Clone, Default)]
pub(crate) struct StoreSummary {
    pub(crate) unread: u64,
    pub(crate) from_phones: UnreadFromPhones,
    pub(crate) read_position: u64,
    pub(crate) last_position: u64,
    pub(crate) last_message: Option<LastMessage>,
    last_has_timer: bool,
    /// If the newest message came from a shared history, the name of the sharing device.
    pub(crate) last_passed_on_by: Option<String>,
    pub(crate) cleared_at_ms: u64,
    pub(crate) cohesion: CohesionView,
}

impl Conversation {
    /// Stores the text that the user has typed but not sent. Fails with `storage`.
    pub(crate) async fn save_draft(&self, text: String) -> Result<(), Error> {
        self.scope.engine.set_draft(text).await?;
        self.load_draft().await;
        Ok(())
    }

    /// Caches the draft from the engine, which may have truncated it.
    pub(crate) async fn load_draft(&self) {
        if let Ok(draft) = self.scope.engine.draft().await {
            lock(&self.cache).draft = draft;
            self.scope.context.changed();
        }
    }

    pub(crate) fn draft(&self) -> String {
        lock(&self.cache).draft.clone()
    }

    /// The summary as [`Self::read_summary`] last found it.
    pub(crate) fn summary(&self) -> StoreSummary {
        lock(&self.cache).summary.clone()
    }

    /// Makes the next [`Self::read_summary`] query the store. It doesn't notify subscribers.
    pub(crate) fn expire_summary(&self) {
        lock(&self.cache).is_current = false;
    }

    /// Expires the summary and marks the subscribers' views as stale.
    pub(crate) fn invalidate_summary(&self) {
        self.expire_summary();
        self.scope.context.changed();
    }

    /// Reloads the summary if it is stale. The caller holds the counting lock.
    pub(crate) async fn read_summary(&self) {
        let is_stale = {
            let mut cache = lock(&self.cache);
            // Always reload if the newest message can expire, because its deletion event may lag.
            !std::mem::replace(&mut cache.is_current, true) || cache.summary.last_has_timer
        };
        if is_stale {
            let summary = load_summary(&self.scope.engine).await;
            lock(&self.cache).summary = summary;
        }
    }

    /// Reloads the count of unread messages from phones. The caller holds the counting lock.
    pub(crate) async fn recount_from_phones(&self) -> Result<(), Error> {
        let left = self.scope.engine.unread_from_phones().await?;
        lock(&self.cache).summary.from_phones = left;
        self.invalidate_summary();
        Ok(())
    }
}

/// Queries the store for a group's summary. Errors yield defaults, and are reported elsewhere.
async fn load_summary(engine: &Engine) -> StoreSummary {
    // Count the unread messages before reading the newest one, so that marking everything up to
    // `last_position` as read always clears the count.
    let unread = engine.unread().await.unwrap_or_default();
    let from_phones = engine.unread_from_phones().await.unwrap_or_default();
    let newest = engine
        .messages_before(None, 1)
        .await
        .unwrap_or_default()
        .pop();
    let details = engine.details(newest.iter().map(|row| row.position).collect());
    let details = details.await.unwrap_or_default().into_values().next();
    let details = details.unwrap_or_default();
    StoreSummary {
        unread,
        from_phones,
        last_has_timer: details.expires_at_ms.is_some(),
        last_passed_on_by: details.passed_on_by,
        read_position: engine.read_position().await.unwrap_or_default(),
        last_position: newest.as_ref().map_or(0, |message| message.position),
        last_message: newest.map(last_message),
        cleared_at_ms: engine.cleared_at_ms().await.unwrap_or_default(),
        cohesion: cohesion_view(engine.cohesion().await.ok().flatten()),
    }
}
