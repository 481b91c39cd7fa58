//! The state of a history, and the points at which its faults, judges and mutations enter the world.

use std::collections::BTreeSet;

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::message_id::MessageId;

use super::Mutation;
use super::judge::Account;
use super::wiretap::Wiretap;
use super::year::Ledger;
use crate::core::group::step::{Change, Push, Step};
use crate::core::group::tests::rows::Rows;
use crate::tests::simulations::world::network::Path;
use crate::tests::simulations::world::relay::Relay;
use crate::tests::simulations::world::{self, Fate, Scenario, Verdict};

pub(super) type World = world::World<Relays>;
pub(super) type Node = world::node::Node<NodeState>;

#[derive(Default)]
pub(super) struct Relays {
    /// How many of the steps end in a crash or a failed commit.
    pub(super) crash_percent: usize,
    /// How many of the announcements the relays acknowledge and lose.
    pub(super) announcement_loss_percent: usize,
    pub(super) account: Account,
    pub(super) wiretap: Wiretap,
    /// Whether mishaps take the place of changes to the members and the relays, which a restored
    /// store would forget.
    pub(super) has_mishaps: bool,
    pub(super) ending: Ending,
    /// Whether the history is a [year](super::year), which keeps `ledger` instead of `account`.
    pub(super) is_year: bool,
    pub(super) ledger: Ledger,
    pub(super) mutation: Option<Mutation>,
    /// The texts that some relay has acknowledged, with their recipients. Only a mutation uses it.
    pub(super) acknowledged: BTreeSet<(MessageId, NoisePublic)>,
}

/// What follows once a group has recovered. Weeks take more steps than all the rest.
#[derive(Clone, Copy, Default)]
pub(super) enum Ending {
    #[default]
    Plain,
    IdleWeeks,
    Absence,
    Removal,
}

#[derive(Default)]
pub(super) struct NodeState {
    pub(super) backup: Option<Rows>,
    /// How many prekeys the key log had when the backup was last restored.
    pub(super) prekeys_before_restore: usize,
}

impl Scenario for Relays {
    type NodeState = NodeState;

    fn review(world: &mut World, _node: usize, step: &mut Step) -> Verdict<Fate> {
        if step.is_empty() || !world.hits(world.crash_percent) {
            return Ok(Fate::Survives);
        }
        if world.hits(50) {
            return Ok(match world.hits(50) {
                true => Fate::CrashesBeforeCommit,
                false => Fate::FailsToCommit,
            });
        }
        let done = world.below(step.effects.len() + 1);
        step.effects.truncate(done);
        Ok(Fate::CrashesAfterEffects)
    }

    fn commit(world: &mut World, node: usize, mut changes: Vec<Change>) -> Verdict {
        for change in &changes {
            world.note_change(node, change);
            match world.is_year {
                true => world.record_shown(node, change),
                false => world.judge_change(node, change)?,
            }
        }
        world.mutate_changes(node, &mut changes);
        world.write_changes(node, changes);
        Ok(())
    }

    fn push(world: &mut World, path: Path, pushes: Vec<Push>) -> Verdict {
        let (path, to) = (world.mutate_path(path), world.node_of(pushes[0].recipient));
        match world.is_year {
            true => world.judge_sealing((path.node, to), &pushes)?,
            false => world.judge_pushes(path, &pushes)?,
        }
        world.send_pushes(path, pushes);
        Ok(())
    }

    fn store(world: &mut World, path: Path, push: &Push) -> Result<(), Rejection> {
        if !world.mutation_skips(push) && !world.loses(push) {
            let mutated = world.mutate_push(path.node, push);
            world.relays[path.relay].store(mutated.as_ref().unwrap_or(push), world.now_ms)?;
            world.note_acknowledged(push);
        }
        Ok(())
    }

    fn looks_for_copies(_world: &World) -> bool {
        true
    }

    fn accepts(world: &World, node: usize) -> bool {
        world.is_year || world.members().contains(&node)
    }

    fn describe(world: &World, to: usize, blob: &[u8]) -> String {
        world.describe(to, blob)
    }
}

impl Node {
    /// Whether its store holds the removal of `other`.
    pub(super) fn knows_removal_of(&self, other: &Self) -> bool {
        let membership = self.disk.membership.as_ref();
        membership.is_some_and(|known| known.tombs.contains_key(&other.keys.signing))
    }
}

impl Relay {
    /// Whether it eventually delivers any message to a device that listens.
    pub(super) const fn is_reliable(&self) -> bool {
        !self.plan.discards && self.plan.body_bytes_max == BODY_BYTES_MAX
    }
}
