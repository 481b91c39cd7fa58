//! Fixtures that the tests of all Sealpost crates share.
//!
//! | need | use |
//! |---|---|
//! | a relay in this process | [`TestRelay`] |
//! | engines in this process, pairing them, and waiting for a quiet group | [`devices`] |
//! | a wall clock that the test moves | [`TestClock`] |
//! | a relay whose clock is wrong | [`TestRelay::set_clock_error`] |
//! | to wait until profiles can do nothing more | [`settle`] |
//! | to wait for anything else | [`wait`] |
//! | everything that is logged | [`CapturedLog`] |
//! | what is left in an encrypted database, and its commits | [`sqlcipher`] |
//! | a disk that fills up, on Linux | `disk` |
//! | the file locks of a process | [`locks`] |
//! | profiles that are already paired | [`template`] |
//! | a test in a process of its own | [`subprocess`] |
//! | to skip a test that this system can't run | [`skip`] |
//! | fewer rounds in the gate than in the full tier | [`tier`] |
//!
//! Fixtures panic instead of returning errors, because a test can't continue without them.
//!
//! # Unit tests of the engine and the relay
//!
//! This crate depends on `sealpost-engine` and `sealpost-relay`. Their unit tests are compiled as
//! a second copy of the crate, whose types and traits differ from the ones used here. Those tests
//! can use everything that doesn't name their own crate: the engine's can start a [`TestRelay`],
//! for example, but must implement `crate::clock::Clock` for [`TestClock`] themselves.

mod clock;
pub mod devices;
#[cfg(target_os = "linux")]
pub mod disk;
pub mod keys;
pub mod locks;
mod log;
mod relay;
pub mod settle;
pub mod skip;
pub mod sqlcipher;
pub mod subprocess;
pub mod template;
pub mod tier;
pub mod wait;

// These are dependencies for their features alone; see the manifest.
pub use clock::TestClock;
use crypto_secretbox as _;
pub use log::CapturedLog;
use proptest as _;
pub use relay::{TestRelay, TestRelayBuilder, loopback_config, without_rates};
pub use sealpost_engine::system_rng;
