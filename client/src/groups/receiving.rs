//! Controls when a group fetches messages from its relay.
//!
//! The app and the daemon always receive. A command fetches on request, and before it sends. A
//! fetch before sending starts no downloads or disappearing-message timers, as nobody is reading.

use std::sync::Arc;

use sealpost_engine::group::{Engine, InboxState};

use super::{Group, Groups};
use crate::error::Error;
use crate::view::Freshness;

impl Groups {
    /// Fetches messages and files from the relay for one group, or for all.
    pub(crate) async fn receive(&self, group: Option<&str>) -> Result<(), Error> {
        match group {
            Some(group) => self.get(group)?.start_receiving(),
            None => {
                self.ensure_all_open().await?;
                for group in self.all() {
                    group.start_receiving();
                }
            }
        }
        Ok(())
    }

    /// Starts receiving and waits for the backlog. Returns whether the whole inbox was stored.
    pub(crate) async fn catch_up(&self, group: &str) -> Result<bool, Error> {
        self.receive(Some(group)).await?;
        let engine = self.engine(group)?;
        Ok(engine.catch_up().await
            || (self.finds_stand_in(group, &engine).await && engine.catch_up().await))
    }

    /// Checks the inbox before a send, even if the group is already connected or is backing off.
    pub(crate) async fn prepare_to_write(&self, group: &str) -> Result<Freshness, Error> {
        let engine = self.engine(group)?;
        let mut inbox = engine.recheck_inbox().await;
        if self.finds_stand_in(group, &engine).await {
            inbox = engine.recheck_inbox().await;
        }
        Ok(match inbox {
            InboxState::Current => Freshness::Current,
            InboxState::Overdue => Freshness::Overdue,
            _ => Freshness::Offline,
        })
    }

    /// Returns whether catching up took so long that the group sends without having read its inbox.
    pub(crate) fn is_inbox_overdue(&self, group: &str) -> bool {
        let engine = self.engine(group);
        engine.is_ok_and(|engine| engine.relay_state().inbox == InboxState::Overdue)
    }

    /// Waits until a group has read its inbox or is offline, so a send uses the current members and
    /// disappearing-message timer.
    pub(crate) async fn wait_for_inbox(&self, group: &str) -> Result<(), Error> {
        self.ensure_open(group).await?;
        // Ignore an unknown group here, because the command that runs next reports it.
        if let Ok(engine) = self.engine(group) {
            engine.wait_for_inbox().await;
        }
        Ok(())
    }

    /// Gives a command that reaches no relay a moment to find one through mDNS, and returns whether
    /// it did. The app and the daemon search all the time, so they don't wait.
    async fn finds_stand_in(&self, group: &str, engine: &Engine) -> bool {
        if self.context.is_resident() || engine.relay_state().inbox != InboxState::Offline {
            return false;
        }
        let search = self.with(group, |group| {
            Some(group.finder.as_ref()?.0.wait_for_stand_in())
        });
        match search.flatten() {
            Some(search) => search.await,
            None => false,
        }
    }

    /// Registers the message handler, which doesn't start receiving yet.
    pub(super) fn handle_messages(&self, group: &str, engine: &Engine) {
        let strong = Arc::new(engine.clone());
        let receiver = Arc::downgrade(&strong);
        self.with(group, |group| group.receiver = Some(strong));
        let (this, group) = (self.this.clone(), group.to_owned());
        // The engine stores messages itself, so the handler only records device info. Registering
        // it fails only if the engine is closed.
        let _ = engine.on_message(move |message| {
            let (this, group, receiver) = (this.clone(), group.clone(), receiver.clone());
            Box::pin(async move {
                // Use the handler's own engine handle. A group that is closing has already been
                // removed from the open groups, but its engine may still receive messages.
                // Errors are ignored, because delivery doesn't need the info.
                if let (Some(this), Some(engine)) = (this.upgrade(), receiver.upgrade())
                    && engine.record_device_info(message).await == Ok(true)
                    && let Ok(group) = this.get(&group)
                {
                    group.load_device_infos().await;
                }
                Ok(())
            })
        });
    }
}

impl Group {
    pub(super) fn start_receiving(&self) {
        if !std::mem::replace(&mut self.state().is_receiving, true) {
            self.scope.engine.keep_receiving();
            self.files.start_fetching(Arc::clone(&self.issues));
        }
    }
}
