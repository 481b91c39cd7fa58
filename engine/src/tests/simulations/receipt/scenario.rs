//! The losses and crashes of a history, and the checks at every commit.

use std::collections::BTreeSet;

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::wrapper::Wrapper;

use crate::core::group::message::AppMessageId;
use crate::core::group::step::{Change, Push, Step};
use crate::tests::simulations::world::key_log::open;
use crate::tests::simulations::world::network::{Path, Reach};
use crate::tests::simulations::world::relay::RelayPlan;
use crate::tests::simulations::world::{self, Fate, Scenario, Verdict};

/// Half of the longest time from a push to its answer.
const LATENCY_MS_MAX: u64 = 20;

pub(super) type World = world::World<Losses>;

#[derive(Default)]
pub(super) struct Losses {
    /// How many of the pushes the relay acknowledges and loses.
    pub(super) loss_percent: usize,
    /// How often a device crashes between a commit and its effects.
    pub(super) crash_percent: usize,
    pub(super) pushes: u64,
    /// The receipts and requests for them that the relay has stored, if they are being counted.
    pub(super) receipts: Option<u64>,
}

#[derive(Default)]
pub(super) struct NodeState {
    /// The messages that it has ever shown.
    shown: BTreeSet<AppMessageId>,
}

impl Scenario for Losses {
    type NodeState = NodeState;

    fn review(world: &mut World, node: usize, step: &mut Step) -> Verdict<Fate> {
        // Days of retries while it is offline would be nothing but crashes.
        if world.route(world.home(node)).reach != Reach::Up || !world.hits(world.crash_percent) {
            return Ok(Fate::Survives);
        }
        step.effects.clear();
        Ok(Fate::CrashesAfterEffects)
    }

    fn commit(world: &mut World, node: usize, changes: Vec<Change>) -> Verdict {
        (changes.into_iter()).try_for_each(|change| world.write_and_judge(node, change))
    }

    fn push(world: &mut World, path: Path, pushes: Vec<Push>) -> Verdict {
        world.pushes += pushes.len() as u64;
        world.send_pushes(path, pushes);
        Ok(())
    }

    fn store(world: &mut World, path: Path, push: &Push) -> Result<(), Rejection> {
        if world.hits(world.loss_percent) {
            world.history.lost += 1;
            return Ok(());
        }
        world.relays[path.relay].store(push, world.now_ms)?;
        world.history.wrapped += u64::from(Wrapper::parse(&push.envelope).is_some());
        let recipient = &world.nodes[world.node_of(push.recipient)];
        if let Some(receipts) = &mut world.scenario.receipts
            && let Some(opened) = open(&recipient.secret, &push.envelope)
        {
            let kind = Body::decode(&opened.body).kind;
            *receipts += u64::from(matches!(kind, BodyKind::Receipt(_)));
        }
        Ok(())
    }
}

impl World {
    /// A world with one relay, which has no faults yet.
    pub(super) fn of_seed(seed: u64) -> Self {
        let plan = RelayPlan {
            body_bytes_max: BODY_BYTES_MAX,
            ..RelayPlan::default()
        };
        Self::with_relay(Losses::default(), ChaCha8Rng::seed_from_u64(seed), plan)
    }

    pub(super) fn found_group(&mut self, count: usize) -> Verdict {
        for _ in 0..count {
            self.add_device(0, LATENCY_MS_MAX);
        }
        self.pair_founders()
    }

    /// Ends a device's session. It opens another one if it can reach the relay.
    pub(super) fn reconnect(&mut self, node: usize, reach: Reach) -> Verdict {
        let path = self.home(node);
        self.end_session(path);
        self.route(path).reach = reach;
        self.drive(node)
    }

    pub(super) fn expire_inbox(&mut self, node: usize) {
        let (relay, inbox) = (&self.relays[0], self.nodes[node].keys.noise);
        for blob in relay.waiting(inbox, self.now_ms).into_keys() {
            relay.delete(inbox, blob);
            self.history.lost += 1;
        }
    }

    fn write_and_judge(&mut self, index: usize, change: Change) -> Verdict {
        let position = self.nodes[index].disk.last_position + 1;
        let confirmer = match &change {
            Change::Confirmed(confirmation) => Some(confirmation.member.clone()),
            _ => None,
        };
        self.write_changes(index, vec![change]);
        let node = &mut self.nodes[index];
        let added = node.disk.rows.get(&position).and_then(|row| row.app_id);
        if added.is_some_and(|id| !node.shown.insert(id)) {
            return Err(format!("d{index} shows a message twice"));
        }
        confirmer.map_or(Ok(()), |member| self.judge_delivered(index, &member))
    }

    fn judge_delivered(&self, author: usize, member: &MemberId) -> Verdict {
        let mut nodes = self.nodes.iter();
        let recipient = nodes.find(|node| node.keys.signing.member_id() == *member);
        let shown = &recipient.expect("a member confirms").shown;
        let disk = &self.nodes[author].disk;
        let delivered = disk.delivered.iter().filter(|(_, to)| to == member);
        let mut delivered = delivered.filter_map(|(position, _)| disk.rows.get(position)?.app_id);
        if delivered.any(|id| !shown.contains(&id)) {
            return Err(format!("d{author} shows a message as delivered that isn't"));
        }
        Ok(())
    }
}
