//! The points at which a simulation adds its faults, mutations and judges to the world.

use sealpost_protocol::extension::Rejection;

use super::network::Path;
use super::{Verdict, World};
use crate::core::group::step::{Change, Effect, Push, Step};

/// What happens to a device during one step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    Survives,
    CrashesBeforeCommit,
    /// The shell drops the step and rebuilds the machine.
    FailsToCommit,
    /// It crashes after the effects that the scenario has left in the step.
    CrashesAfterEffects,
}

/// A simulation's own state and rules. The defaults are those of a world without faults.
pub(crate) trait Scenario: Sized {
    /// What the scenario keeps for each device.
    type NodeState: Default;

    /// The time that a device is told when it is drained.
    fn drain_clock_ms(world: &World<Self>, node: usize) -> u64 {
        world.clock_ms(node)
    }

    /// Sees a step before its commit, and decides what happens to the device.
    fn review(_world: &mut World<Self>, _node: usize, _step: &mut Step) -> Verdict<Fate> {
        Ok(Fate::Survives)
    }

    fn commit(world: &mut World<Self>, node: usize, changes: Vec<Change>) -> Verdict {
        world.write_changes(node, changes);
        Ok(())
    }

    /// Whether the device crashes before its next effect or batch.
    fn interrupts(_world: &mut World<Self>) -> bool {
        false
    }

    /// Stops a device and starts it again.
    fn crash(world: &mut World<Self>, node: usize) -> Verdict {
        world.start(node);
        Ok(())
    }

    /// Returns whether the device got another input.
    fn run_effect(world: &mut World<Self>, node: usize, effect: Effect) -> Verdict<bool> {
        world.run_effect(node, effect)
    }

    /// Takes a batch that leaves its device. A single push is a batch of one.
    fn push(world: &mut World<Self>, path: Path, pushes: Vec<Push>) -> Verdict {
        world.send_pushes(path, pushes);
        Ok(())
    }

    /// Takes a push that [`World::send_pushes`] has brought to its relay.
    fn store(world: &mut World<Self>, path: Path, push: &Push) -> Result<(), Rejection> {
        world.relays[path.relay].store(push, world.now_ms)
    }

    /// Whether a device pushes its run marker in each new session.
    fn looks_for_copies(_world: &World<Self>) -> bool {
        false
    }

    /// Whether a device's user accepts a request to join.
    fn accepts(_world: &World<Self>, _node: usize) -> bool {
        true
    }

    /// Describes a blob for the device `to` in the trace.
    fn describe(_world: &World<Self>, to: usize, blob: &[u8]) -> String {
        format!("{} bytes for d{to}", blob.len())
    }
}
