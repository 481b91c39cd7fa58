//! File transfers under faults: the state machines of `engine::core::transfer` against a model
//! relay and model disks, in one thread.
//!
//! A sender offers one transfer to up to three recipients. Processes crash and lose what they
//! haven't synced, connections are cut, disks fill up, chunks are damaged, the source changes, the
//! transfer expires, and users pause, cancel and retry. Then the faults stop.
//!
//! Checked at every step: nothing is recorded, acknowledged, released or shown as done before it is
//! durable, and no interruption makes more than 16 MiB travel again. Checked at the end: unless the
//! transfer was withdrawn or has expired, every recipient has saved exactly the sender's chunks and
//! the relay has freed them; and in every case nobody is left waiting.
//!
//! The same seed gives the same history.

mod device;
mod disk;
mod relay;
mod tests;
mod world;

/// A broken invariant.
type Violation = String;

/// What happened in one history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct History {
    /// The invariant that was broken, if any.
    pub(crate) violation: Option<String>,
    /// Steps taken.
    pub(crate) steps: u64,
    /// Crashes of devices and of the relay.
    pub(crate) crashes: u64,
    /// Chunks that were sent or requested more than once.
    pub(crate) repeated_chunks: u64,
    /// Recipients that have saved the files in the end.
    pub(crate) arrivals: u64,
    /// The faults, user actions and changes of state, if asked for.
    pub(crate) log: Vec<String>,
}

/// Runs the history of `seed`.
#[must_use]
pub(crate) fn run(seed: u64) -> History {
    world::World::new(seed, false).run()
}

/// As [`run`], with a log.
#[must_use]
pub(crate) fn run_logged(seed: u64) -> History {
    world::World::new(seed, true).run()
}

fn require(holds: bool, invariant: &str) -> Result<(), Violation> {
    holds.then_some(()).ok_or_else(|| invariant.to_owned())
}
