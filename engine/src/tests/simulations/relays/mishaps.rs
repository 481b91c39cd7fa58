//! The faults that put prekeys out of step: restored stores, wrong clocks, lost announcements,
//! stale copies and junk.

use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::wrapper::{PrekeySecret, wrap};

use super::scenario::World;
use crate::core::group::step::Push;
use crate::core::group::tests::rows::Rows;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::DAY_MS;

/// How wrong a clock can be. A jump of twice as much doesn't yet make the outbox expire.
const CLOCK_ERROR_MS_MAX: u64 = 10 * DAY_MS;

/// How long restoring a store takes.
const RESTORE_MS: u64 = 1_000;

/// How many of its last blobs a relay delivers again.
const STALE_BLOBS_MAX: usize = 200;

impl World {
    pub(super) fn inject_mishap(&mut self) -> Verdict {
        let (node, relay) = (self.below(self.nodes.len()), self.below(self.relays.len()));
        match self.below(10) {
            0..3 => self.restore(node)?,
            3 | 4 => self.back_up(node),
            5 | 6 => self.set_clock(node),
            7 => {
                let percent = [0, 50, 100][self.below(3)];
                self.note(|_| format!("* the relays lose {percent}% of the announcements"));
                self.announcement_loss_percent = percent;
            }
            8 => {
                self.note(|_| format!("* r{relay} returns with stale copies"));
                let count = self.below(STALE_BLOBS_MAX);
                self.relays[relay].repeat_last(count, self.now_ms);
            }
            _ => self.push_junk(),
        }
        self.apply_reach()
    }

    /// Copies a store, unless its sequence numbers are ahead of the time. A restored device would
    /// then repeat them, with or without prekeys.
    pub(super) fn back_up(&mut self, index: usize) {
        let node = &mut self.nodes[index];
        if node.disk.sequence <= self.now_ms {
            node.backup = Some(Rows::clone(&node.disk));
            self.note(|_| format!("* d{index} is backed up"));
        }
    }

    /// Puts a device's backup on a computer whose clock is right.
    pub(super) fn restore(&mut self, index: usize) -> Verdict {
        let Some(backup) = self.nodes[index].backup.clone() else {
            return Ok(());
        };
        self.kill(index)?;
        self.run_for(RESTORE_MS)?;
        self.note(|_| format!("* d{index} is restored"));
        let node = &mut self.nodes[index];
        (*node.disk, node.clock_error_ms) = (backup, 0);
        // This rules out repeated numbers if the clock is set back before the next message.
        node.disk.sequence = self.now_ms;
        node.prekeys_before_restore = self.keys.prekeys.len();
        self.excuse_restore(index);
        self.start(index);
        self.apply_reach()
    }

    fn set_clock(&mut self, index: usize) {
        let error_ms = self.delay_ms(CLOCK_ERROR_MS_MAX).cast_signed() * [-1, 0, 1][self.below(3)];
        self.note(|_| format!("* the clock of d{index} is wrong by {error_ms} ms"));
        self.nodes[index].clock_error_ms = error_ms;
        self.wake(index);
    }

    /// Whether a relay acknowledges this push without storing it.
    pub(super) fn loses(&mut self, push: &Push) -> bool {
        self.hits(self.announcement_loss_percent)
            && matches!(
                ControlMessage::decode(&self.open(push).body),
                Some(ControlMessage::Announcement(_))
            )
    }

    /// Pushes a whole and a split wrapper with an unknown prekey to each device.
    pub(super) fn push_junk(&mut self) {
        self.note(|_| "* a stranger pushes junk".to_owned());
        let unknown = PrekeySecret::generate(&mut self.rng);
        for node in &self.nodes {
            let (to, author) = (node.keys.noise, self.nodes[0].keys.signing);
            let junk = wrap(b"junk", unknown.public(), &to, &author, &mut self.rng);
            let junk = junk.expect("it is small");
            for blob in [junk.whole(), junk.split().1] {
                for relay in &mut self.relays {
                    // A full inbox refuses it.
                    let _ = relay.push(to, &blob, self.now_ms);
                }
            }
        }
    }
}
