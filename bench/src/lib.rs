//! Sealpost's benchmarks. `make bench NAME=…` runs one, and `docs/performance.md` has the results.
//!
//! Each benchmark is a program in `src/bin`, which `scripts/bench` builds and runs. This library
//! holds the larger benchmarks of the relay, and the code that several programs share.

pub mod cpu;
pub mod delay;
mod figures;
#[cfg(feature = "system")]
pub mod group;
pub mod idle;
mod knobs;
pub mod link;
pub mod open_relay;
pub mod queue;
pub mod session;
#[cfg(feature = "system")]
pub mod source;
pub mod syncs;
#[cfg(feature = "system")]
pub mod timing;
pub mod wormhole;

/// Returns the operating system's generator of random numbers, which panics if the system fails.
pub const fn system_rng() -> impl rand_core::CryptoRng {
    rand_core::UnwrapErr(getrandom::SysRng)
}
