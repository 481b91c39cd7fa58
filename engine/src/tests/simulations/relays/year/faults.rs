//! The faults that take months to happen or to show.

use std::collections::BTreeMap;

use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

use crate::tests::simulations::relays::scenario::World;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::{DAY_MS, MINUTE_MS, START_MS};
use crate::tests::simulations::world::disk::Disk;
use crate::tests::simulations::world::network::Reach;

/// On both sides of the life of a copy and of the replay window.
const CLOCK_ERRORS_MS: [u64; 5] = [
    120 * MINUTE_MS,
    10 * DAY_MS,
    40 * DAY_MS,
    70 * DAY_MS,
    365 * DAY_MS,
];

/// The upper bounds of the time for which a clock stays wrong.
const WRONG_CLOCK_MS: [u64; 3] = [MINUTE_MS, 7 * DAY_MS, 50 * DAY_MS];

/// How much longer than the life of a blob an absence lasts at most.
const OVERSTAY_MS_MAX: u64 = 50 * DAY_MS;

/// How many copies of a folder the system backup keeps.
const FOLDERS_MAX: usize = 3;

/// A copy of a profile folder. Nothing in it reveals that it is a copy.
#[derive(Clone)]
pub(super) struct Folder {
    disk: Disk,
    stands_in: bool,
    copied_ms: u64,
}

impl World {
    pub(super) fn inject_lasting_fault(&mut self) -> Verdict {
        let running = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_running);
        let Some(node) = self.pick(running.collect()) else {
            return Ok(());
        };
        match self.below(20) {
            0..4 => (self.able_nodes().into_iter()).for_each(|node| self.copy_folder(node)),
            4..9 => self.restore_folder(node)?,
            9..12 => {
                let return_ms = self.now_ms + RELAY_LIFE_MS_MAX + self.delay_ms(OVERSTAY_MS_MAX);
                self.ledger.returns_ms.insert(node, return_ms);
                self.count("absences");
                self.kill(node)?;
            }
            12..15 => self.falsify_clock(node),
            15 | 16 => self.lose_relay_store()?,
            17 | 18 if self.ledger.gone.is_none() && self.can_spare_a_member() => {
                self.note(|_| format!("* d{node} never returns"));
                self.ledger.gone = Some(node);
                self.count("devices gone for good");
                self.kill(node)?;
            }
            _ => {
                let return_ms = self.now_ms + self.delay_ms(7 * DAY_MS);
                self.ledger.returns_ms.insert(node, return_ms);
                self.kill(node)?;
            }
        }
        Ok(())
    }

    pub(super) fn end_faults_due_by(&mut self, by_ms: u64) -> Verdict {
        let take_due = |ends_ms: &mut BTreeMap<usize, u64>| {
            Vec::from_iter(ends_ms.extract_if(.., |_, end_ms| *end_ms <= by_ms))
        };
        for (node, _) in take_due(&mut self.ledger.corrections_ms) {
            self.set_clock_error(node, 0);
        }
        for (node, _) in take_due(&mut self.ledger.returns_ms) {
            self.note(|_| format!("* d{node} returns"));
            self.start(node);
        }
        self.apply_reach()
    }

    pub(super) fn copy_folder(&mut self, index: usize) {
        let node = &self.nodes[index];
        let folder = Folder {
            disk: node.disk.clone(),
            stands_in: node.stands_in,
            copied_ms: self.now_ms,
        };
        let folders = self.ledger.folders.entry(index).or_default();
        folders.insert(0, folder);
        folders.truncate(FOLDERS_MAX);
    }

    /// This also brings back a device that has left or was removed.
    fn restore_folder(&mut self, index: usize) -> Verdict {
        let Some(count) = self.ledger.folders.get(&index).map(Vec::len) else {
            return Ok(());
        };
        let place = self.below(count);
        let folder = self.ledger.folders[&index][place].clone();
        self.kill(index)?;
        self.run_for(MINUTE_MS)?;
        let copied_ms = folder.copied_ms - START_MS;
        self.note(|_| format!("* d{index} is restored to {copied_ms} ms"));
        self.count("restores");
        self.ledger.restored.insert(index);
        let node = &mut self.nodes[index];
        (node.disk, node.stands_in) = (folder.disk, folder.stands_in);
        self.start(index);
        Ok(())
    }

    fn falsify_clock(&mut self, node: usize) {
        let error_ms = CLOCK_ERRORS_MS[self.below(CLOCK_ERRORS_MS.len())].cast_signed();
        let sign = [-1, 1][self.below(2)];
        let longest_ms = WRONG_CLOCK_MS[self.below(WRONG_CLOCK_MS.len())];
        let end_ms = self.now_ms + self.delay_ms(longest_ms);
        self.ledger.corrections_ms.insert(node, end_ms);
        self.count("wrong clocks");
        self.set_clock_error(node, sign * error_ms);
        if self.nodes[node].can_act() && self.hits(50) {
            self.write_text(node, 1);
        }
    }

    fn set_clock_error(&mut self, node: usize, error_ms: i64) {
        let days = error_ms as f64 / DAY_MS as f64;
        self.note(|_| format!("* the clock of d{node} is wrong by {days:.1} days"));
        self.nodes[node].clock_error_ms = error_ms;
    }

    fn lose_relay_store(&mut self) -> Verdict {
        let relay = self.below(self.relays.len());
        self.note(|_| format!("* r{relay} loses its store"));
        self.count("lost relay stores");
        for reach in [Reach::Cut, Reach::Up] {
            for node in &mut self.nodes {
                node.routes[relay].reach = reach;
            }
            self.apply_reach()?;
        }
        self.relays[relay].lose_store();
        // A host's own connection ends only with its program.
        let host = self.relays[relay].host;
        if let Some(host) = host.filter(|host| self.nodes[*host].is_running) {
            self.start(host);
        }
        Ok(())
    }
}
