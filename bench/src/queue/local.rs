//! The rows without a network: the relay's store alone, and its baselines.
//!
//! Each runs in a child process of this program ([`worker`]), so that its CPU time, memory and
//! syncs are separate from the clients'. Its CPU time includes the producers, which only queue
//! and wait.

pub(super) mod store;
pub(super) mod thread;
pub(super) mod worker;
