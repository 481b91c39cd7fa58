//! What the users do in a year. They act on what their device shows, however stale that is.
//!
//! Admissions and removals that contradict each other are left to the membership simulation. Here a
//! dismissed device admits and removes nobody, and whoever dismisses a device knows its guests.

use crate::core::group::conversation::Receipts;
use crate::core::group::relays::relay_list::AddedServers;
use crate::tests::simulations::relays::scenario::World;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::MINUTE_MS;

const MEMBERS_MIN: usize = 2;
const MEMBERS_MAX: usize = 4;

const TIMERS_S: [Option<u32>; 4] = [None, Some(3_600), Some(86_400), Some(604_800)];

impl World {
    pub(super) fn use_group(&mut self) -> Verdict {
        let Some(node) = self.pick(self.able_nodes()) else {
            return Ok(());
        };
        let is_dismissed = self.ledger.dismissed.contains(&node);
        match self.below(24) {
            0..3 if !is_dismissed => self.admit(node)?,
            3 | 4 if !is_dismissed => {
                let view = self.view_of(node);
                let target = view[self.below(view.len())];
                self.dismiss(node, target);
            }
            5..8 => {
                let relay = self.below(self.relays.len());
                // Its host leaves the first relay on, so that most members keep a common one.
                if self.relays[relay].host != Some(0) {
                    self.change_list(node, relay);
                }
            }
            8..16 => self.change_setting(node),
            _ => _ = self.write_text(node, 1),
        }
        Ok(())
    }

    fn change_setting(&mut self, node: usize) {
        let (setting, value) = (self.below(4), self.below(TIMERS_S.len()));
        let name = format!("name {}", self.next_id());
        let (now_ms, device) = (self.clock_ms(node), &mut self.nodes[node].device);
        let action = match setting {
            0 => format!("takes {name}: {:?}", device.handle_rename(&name, now_ms)),
            1 => {
                let result = device.handle_rename_group(&name, now_ms);
                format!("gives the group {name}: {result:?}")
            }
            2 => {
                let result = device.handle_set_timer(TIMERS_S[value], now_ms);
                format!("sets the timer {:?}: {result:?}", TIMERS_S[value])
            }
            _ => {
                let receipts = [Receipts::Off, Receipts::Delivery][value % 2];
                device.handle_receipts(receipts);
                format!("sets the receipts {receipts:?}")
            }
        };
        self.note(|_| format!("* d{node} {action}"));
    }

    /// The user stays with both devices, and puts the new one away if it hasn't joined.
    fn admit(&mut self, node: usize) -> Verdict {
        if self.devices_in_use() >= MEMBERS_MAX {
            return Ok(());
        }
        let Some(home) = self.pick_invitation_relay(node) else {
            return Ok(());
        };
        let joiner = self.add_node(home);
        self.pair(node, joiner)?;
        self.run_for(MINUTE_MS)?;
        self.ledger.invited.insert(joiner, node);
        if !self.nodes[joiner].can_act() {
            self.ledger.dismissed.insert(joiner);
            return self.kill(joiner);
        }
        self.count("joins");
        self.copy_folder(joiner);
        Ok(())
    }

    /// Removes `target`, or leaves if that is the device itself.
    fn dismiss(&mut self, node: usize, target: usize) {
        let mut invited = self.ledger.invited.iter();
        let knows_guests = invited.all(|(guest, by)| *by != target || self.knows(node, *guest));
        if !knows_guests || (self.is_in_use(target) && !self.can_spare_a_member()) {
            return;
        }
        let id = self.nodes[target].keys.signing.member_id();
        let servers = [AddedServers::Drop, AddedServers::Keep][self.below(2)];
        let (now_ms, device) = (self.clock_ms(node), &mut self.nodes[node].device);
        if device.removal_impact(&id, servers).leaves_no_relay {
            return;
        }
        let (what, result) = match target == node {
            true => ("leaves", device.handle_leave(now_ms)),
            false => ("removals", device.handle_remove(&id, servers, now_ms)),
        };
        self.note(|_| format!("* d{node} removes d{target}, servers {servers:?}: {result:?}"));
        self.ledger.dismissed.insert(target);
        let choices = self.ledger.choices.clone().into_iter();
        let kept = choices.filter(|(by, _)| *by == target && servers == AddedServers::Keep);
        self.ledger
            .choices
            .extend(kept.map(|(_, relay)| (node, relay)));
        self.count(what);
    }

    pub(super) fn can_spare_a_member(&self) -> bool {
        self.devices_in_use() > MEMBERS_MIN
    }

    fn devices_in_use(&self) -> usize {
        let nodes = 0..self.nodes.len();
        nodes.filter(|node| self.is_in_use(*node)).count()
    }

    pub(super) fn is_in_use(&self, node: usize) -> bool {
        !self.ledger.dismissed.contains(&node) && self.ledger.gone != Some(node)
    }
}
