//! When a group fetches its messages.
//!
//! The app and the daemon always do. A command does when it asks to, or before it writes. The
//! latter starts neither downloads nor timers, because nobody is reading.

use std::sync::Arc;

use sealpost_engine::core::catch_up::InboxState;
use sealpost_engine::group::Engine;

use super::Groups;
use crate::error::Error;
use crate::view::Freshness;

impl Groups {
    /// Fetches messages and files from the relay for one group, or for all.
    pub(crate) async fn receive(&self, group: Option<&str>) -> Result<(), Error> {
        match group {
            Some(group) => self.start_receiving(group, &self.engine(group)?),
            None => {
                self.ensure_all_open().await?;
                for (group, engine) in self.engines() {
                    self.start_receiving(&group, &engine);
                }
            }
        }
        Ok(())
    }

    /// Receives, and returns whether all that the relay held is stored.
    pub(crate) async fn catch_up(&self, group: &str) -> Result<bool, Error> {
        self.receive(Some(group)).await?;
        Ok(self.engine(group)?.catch_up().await)
    }

    /// Asks the relay for what waits, even if the group is connected or is backing off.
    pub(crate) async fn prepare_to_write(&self, group: &str) -> Result<Freshness, Error> {
        Ok(match self.engine(group)?.recheck_inbox().await {
            InboxState::Current => Freshness::Current,
            InboxState::Overdue => Freshness::Overdue,
            _ => Freshness::Offline,
        })
    }

    /// Whether a group sends although it hasn't read its whole inbox.
    pub(crate) fn is_inbox_overdue(&self, group: &str) -> bool {
        let engine = self.engine(group);
        engine.is_ok_and(|engine| engine.relay_state().inbox == InboxState::Overdue)
    }

    /// Waits until a group knows its current members and timer, unless it is offline.
    pub(crate) async fn wait_for_inbox(&self, group: &str) -> Result<(), Error> {
        self.ensure_open(group).await?;
        // The command itself reports an unknown group.
        if let Ok(engine) = self.engine(group) {
            engine.wait_for_inbox().await;
        }
        Ok(())
    }

    pub(super) fn start_receiving(&self, group: &str, engine: &Engine) {
        if self.set_flag(group, |group| &mut group.is_receiving) {
            engine.keep_receiving();
            self.start_transfers(group);
        }
    }

    /// Registers the message handler, which doesn't start receiving yet.
    pub(super) fn handle_messages(&self, group: &str, engine: &Engine) {
        let strong = Arc::new(engine.clone());
        let receiver = Arc::downgrade(&strong);
        self.with(group, |group| group.receiver = Some(strong));
        let (this, group) = (self.this.clone(), group.to_owned());
        // The engine stores the message itself. This fails only if the engine is closed.
        let _ = engine.on_message(move |message| {
            let (this, group, receiver) = (this.clone(), group.clone(), receiver.clone());
            Box::pin(async move {
                // A group that is closing is no longer listed, but its engine still receives.
                if let (Some(this), Some(engine)) = (this.upgrade(), receiver.upgrade()) {
                    this.record_device_info(&group, &engine, message).await;
                }
                Ok(())
            })
        });
    }
}
