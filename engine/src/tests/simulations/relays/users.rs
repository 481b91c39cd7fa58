//! What the users do: found the group, write, and change its members and its relays.
//!
//! Admissions and removals that contradict each other are left to the membership simulation. Here a
//! removed device admits and removes nobody, and a remover knows every member.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::{BODY_BYTES_LIMIT_MIN, BODY_BYTES_MAX, TEXT_BYTES_MAX};

use super::scenario::World;
use crate::core::group::conversation::Receipts;
use crate::core::group::relays::relay_list::{AddedServers, Hosting, RelayRole};
use crate::core::status::{Connection, Phase};
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::relay::{Relay, RelayPlan};
use crate::tests::simulations::world::users::SETUP_MS;

const DEVICES_MAX: usize = 5;
const LATENCY_MS_MAX: u64 = 80;

/// The size of a text that fits the lowest limit of a relay, while its whole wrapper doesn't.
const MEDIUM_TEXT_BYTES: usize = BODY_BYTES_LIMIT_MIN - 100;

#[derive(Debug)]
enum Quirk {
    /// Refuses pushes temporarily once a few dozen blobs wait.
    SmallInboxes,
    /// Has the lowest limit on bodies, and refuses longer texts permanently.
    SmallBodies,
    /// Acknowledges every push and stores none.
    Discards,
}

impl World {
    /// Pairs the first devices on relay 0, and lists most of the other relays.
    pub(super) fn found_group(&mut self) -> Verdict {
        let founders = 2 + self.below(3);
        // Every relay multiplies the traffic for absent members, of which a year has much.
        let relay_counts = match self.is_year {
            true => [1, 1, 1, 2, 2, 2, 2, 3],
            false => [1, 2, 2, 3, 3, 4, 4, 4],
        };
        for _ in 0..relay_counts[self.below(8)] {
            self.add_relay(founders);
        }
        for _ in 0..founders {
            self.add_node(0);
        }
        self.nodes[0].stands_in = true;
        self.pair_founders()?;
        for relay in 1..self.relays.len() {
            let node = self.relays[relay]
                .host
                .unwrap_or_else(|| self.below(founders));
            if self.hits(75) {
                self.change_list(node, relay);
                self.drive(node)?;
            }
        }
        self.run_for(SETUP_MS)?;
        (0..founders).for_each(|node| self.back_up(node));
        Ok(())
    }

    fn add_relay(&mut self, founders: usize) {
        let number = self.relays.len();
        let host = (number < founders && self.hits(50)).then_some(number);
        let quirk = match self.below(10) {
            _ if self.is_year => None,
            0 => Some(Quirk::SmallInboxes),
            1 if number > 0 => Some(Quirk::SmallBodies),
            2 | 3 if number > 0 => Some(Quirk::Discards),
            _ => None,
        };
        let mut plan = RelayPlan {
            body_bytes_max: BODY_BYTES_MAX,
            ..RelayPlan::default()
        };
        match quirk {
            Some(Quirk::SmallInboxes) => plan.inbox_blobs_max = 40,
            Some(Quirk::SmallBodies) => plan.body_bytes_max = BODY_BYTES_LIMIT_MIN,
            Some(Quirk::Discards) => plan.discards = true,
            None => {}
        }
        let name = match host {
            Some(_) => format!("192.168.1.{}", number + 1),
            None => format!("relay{number}.example.org"),
        };
        let secret = NoiseSecret::generate(&mut self.rng);
        let address = RelayAddress::new(secret.public(), &name, 7700, 7701).expect("it is valid");
        let (mut relay, batches) = (Relay::new(address.clone(), plan), self.below(3) > 0);
        relay.hosting = host.map(|_| Hosting::new(secret, address, None));
        (relay.host, relay.has_batches) = (host, batches);
        self.note(|_| format!("* r{number}: host {host:?}, quirk {quirk:?}, batches {batches}"));
        self.relays.push(relay);
    }

    pub(super) fn add_node(&mut self, home: usize) -> usize {
        let number = self.nodes.len();
        self.note(|_| format!("* d{number}: home r{home}"));
        self.add_device(home, LATENCY_MS_MAX);
        if self.hits(50) {
            self.nodes[number].disk.conversation.options.receipts = Receipts::Off;
        }
        number
    }

    /// Lets one user act. A removed device takes part until it learns of its removal.
    pub(super) fn act_as_user(&mut self) -> Verdict {
        let able = (0..self.nodes.len()).filter(|node| self.nodes[*node].can_act());
        let Some(node) = self.pick(able.collect()) else {
            return Ok(());
        };
        let relay = self.below(self.relays.len());
        match self.below(40) {
            0..11 if self.has_mishaps => self.write(node),
            0 | 1 => self.invite(node)?,
            2 => self.remove(node),
            3..11 => self.change_list(node, relay),
            11 => (0..12).for_each(|_| self.write(node)),
            _ => (0..=self.below(2)).for_each(|_| self.write(node)),
        }
        self.apply_reach()
    }

    pub(super) fn let_all_write(&mut self) -> Verdict {
        for node in self.members() {
            if self.nodes[node].can_act() {
                self.write(node);
                self.drive(node)?;
            }
        }
        Ok(())
    }

    fn write(&mut self, node: usize) {
        let length = match self.below(100) {
            0..3 => TEXT_BYTES_MAX,
            3..6 => MEDIUM_TEXT_BYTES,
            _ => 1,
        };
        self.write_text(node, length);
    }

    /// Flips the switch of the device's own relay, or adds, prefers or retires a server.
    pub(super) fn change_list(&mut self, node: usize, relay: usize) {
        if let Some(host) = self.relays[relay].host {
            if host == node {
                let stands_in = !self.nodes[node].stands_in;
                self.note(|_| format!("* d{node} stands in with r{relay}: {stands_in}"));
                self.nodes[node].stands_in = stands_in;
                self.report_hosting(node);
            }
            return;
        }
        self.ledger.choices.insert((node, relay));
        let (prefers, now_ms) = (self.hits(50), self.clock_ms(node));
        let (device, server) = (&mut self.nodes[node].device, &self.relays[relay]);
        let (key, address) = (server.key(), server.address.clone());
        let (action, result) = match device.relay_route(key).map(|route| route.role) {
            Some(RelayRole::Active) if prefers => {
                ("prefers", device.handle_prefer_server(key, now_ms))
            }
            Some(RelayRole::Active) => ("retires", device.handle_retire_server(key, now_ms)),
            _ => ("adds", device.handle_add_server(address, None, now_ms)),
        };
        self.note(|_| format!("* d{node} {action} r{relay}: {result:?}"));
    }

    /// Picks any active relay to which the admitter is connected.
    pub(super) fn pick_invitation_relay(&mut self, admitter: usize) -> Option<usize> {
        let device = &self.nodes[admitter].device;
        let usable = (device.relay_routes().iter())
            .filter(|route| route.role == RelayRole::Active)
            .filter(|route| device.relay_connection(route.key) == Connection::Connected)
            .map(|route| self.relay_of(route.key))
            .filter(|relay| self.relays[*relay].is_reliable());
        self.pick(usable.collect())
    }

    fn invite(&mut self, admitter: usize) -> Verdict {
        match self.pick_invitation_relay(admitter) {
            Some(home) if self.nodes.len() < DEVICES_MAX => {
                let joiner = self.add_node(home);
                self.pair(admitter, joiner)
            }
            _ => Ok(()),
        }
    }

    /// Removes another member, unless the dialog warns that no relay would be left.
    pub(super) fn remove(&mut self, node: usize) {
        let mut members = self.members();
        let has_joined = |member: &usize| self.nodes[*member].disk.phase == Phase::Member;
        if members.len() < 3 || self.view_of(node) != members || !members.iter().all(has_joined) {
            return;
        }
        members.retain(|member| *member != node);
        let target = members[self.below(members.len())];
        let id = self.nodes[target].keys.signing.member_id();
        let servers = [AddedServers::Drop, AddedServers::Keep][self.below(2)];
        let (now_ms, device) = (self.clock_ms(node), &mut self.nodes[node].device);
        if !device.removal_impact(&id, servers).leaves_no_relay {
            let result = device.handle_remove(&id, servers, now_ms);
            self.note(|_| format!("* d{node} removes d{target}, servers {servers:?}: {result:?}"));
        }
    }
}
