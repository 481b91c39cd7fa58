//! What the actor does to its store between inputs: expiring messages, queueing the actions that
//! new members have missed, and tidying when idle.

use std::time::Instant;

use super::Actor;

impl Actor {
    /// When the next message expires. If the store can't be read, the next commit reports that.
    pub(super) fn next_expiry_ms(&self) -> Option<u64> {
        self.group.store.next_expiry_ms().ok().flatten()
    }

    /// Deletes the next messages that have expired, and returns whether there were any.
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

    /// Queues the edits and deletions that passed-on histories lack. If the store can't be read or
    /// written, they stay listed for the next turn.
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

    /// Once nothing was written for a while, does step by step what waited for that, and gives
    /// the WAL of the store back, so that a group in the tray neither holds space nor writes.
    pub(super) fn tidy(&mut self) {
        let now = Instant::now();
        if self.tidy_at.is_none_or(|due| due > now) {
            return;
        }
        // One that fails is taken up again after the next write.
        if self.group.store.tidy_step().unwrap_or(true) {
            self.tidy_at = self.group.store.vacuum(now).unwrap_or(None);
            self.group.store.truncate_wal();
        } else {
            self.tidy_at = Some(now);
        }
    }
}
