//! The actor's maintenance between inputs: expiring messages and keys, queueing the edits and
//! deletions that new members have missed, and tidying the store when idle.

use std::time::Instant;

use super::Actor;
use crate::core::error::StorageFault;
use crate::core::group::event::Event;

impl Actor {
    /// When the next message expires. If the store can't be read, the next commit reports that.
    pub(super) fn next_expiry_ms(&self) -> Option<u64> {
        self.group.store.next_expiry_ms().ok().flatten()
    }

    /// Adds a delayed send to the history once there is room, and then emits its event.
    pub(super) fn finish_late_send(&mut self) {
        let (may_write, store) = (!self.is_backing_off(), &mut self.group.store);
        if store.has_pending_sends() {
            self.late_send = store.pending_send().ok().flatten().or(self.late_send);
            if !may_write || self.late_send.is_none() {
                return;
            }
            if store.finish_pending_sends().is_err() {
                return self.back_off();
            }
            self.note_rows();
        }
        if let Some(id) = self.late_send.take()
            && let Ok(Some(position)) = self.group.store.position_of_id(&id)
        {
            self.shared.notices.emit(Event::MessageStored { position });
        }
    }

    /// Deletes the next batch of expired messages, and returns whether there were any.
    pub(super) fn expire(&mut self) -> bool {
        if self.stale.is_some() || self.is_backing_off() {
            return false;
        }
        let now_ms = self.clock.now_ms();
        self.group.store.set_time(now_ms);
        let expired = self.group.store.expired(now_ms);
        let positions = expired.unwrap_or_else(|fault| {
            self.rebuild(fault);
            Vec::new()
        });
        if positions.is_empty() {
            return false;
        }
        self.group.device.handle_expired(positions);
        self.group.store.set_expiry_cache(true);
        self.commit(Vec::new());
        self.group.store.set_expiry_cache(false);
        true
    }

    /// Erases the keys of the history offers that have expired or won't be sent again. That follows
    /// from the stored state, so it also covers what a crash or an earlier release has left.
    pub(super) fn erase_history_keys(&mut self) {
        if let Err(fault) = self.try_erase_history_keys() {
            tracing::debug!(%fault, "a history's key is erased after the next batch instead");
        }
    }

    fn try_erase_history_keys(&mut self) -> Result<(), StorageFault> {
        let is_writable = |actor: &Self| actor.stale.is_none() && !actor.is_backing_off();
        if !is_writable(self) {
            return Ok(());
        }
        let mut has_erased = false;
        for offer in self.group.store.resendable_offers()? {
            if offer.expires_at_ms <= self.clock.now_ms() {
                let copies = self.group.store.copies_of_offer(&offer)?;
                self.group.device.erase_offer_copies(&copies);
                self.commit(Vec::new());
                if !is_writable(self) {
                    return Ok(());
                }
            } else if self.group.device.may_send_history_offer(offer.counter) {
                continue;
            }
            self.group.store.erase_offer(&offer)?;
            has_erased = true;
        }
        if has_erased {
            // A short-lived command would end before the idle maintenance begins.
            let retry_at = self.group.store.vacuum(Instant::now())?;
            self.tidy_at = self.tidy_at.or(retry_at);
            self.group.store.truncate_wal();
        }
        Ok(())
    }

    /// Queues the edits and deletions that are missing from the history that a new member received.
    /// After a storage fault they stay in the store, and the next batch tries again.
    pub(super) fn queue_missed_actions(&mut self) {
        while self.stale.is_none() && !self.is_backing_off() {
            let missed = self.group.store.missed_actions().unwrap_or_default();
            if missed.is_empty() {
                return;
            }
            for action in missed {
                self.group.device.handle_missed(action, self.clock.now_ms());
            }
            self.commit(Vec::new());
        }
    }

    /// Runs a checkpoint and one step of idle maintenance, if they are due. After the last step,
    /// vacuums if needed and truncates the WAL, so that an idle group stops writing.
    pub(super) fn tidy(&mut self) {
        self.group.store.checkpoint_if_due();
        let now = Instant::now();
        if self.tidy_at.is_none_or(|due| due > now) {
            return;
        }
        // A failed step counts as the last one. It is retried after the next write.
        if self.group.store.tidy_step().unwrap_or(true) {
            self.tidy_at = self.group.store.vacuum(now).unwrap_or(None);
            self.group.store.truncate_wal();
        } else {
            self.tidy_at = Some(now);
        }
    }
}
