//! Small wrappers around the operating system's clock, tasks, files, drives and locks.

pub mod clock;
pub(crate) mod drive;
pub(crate) mod drive_call;
pub(crate) mod durable_file;
pub(crate) mod fsync;
pub(crate) mod mounts;
pub(crate) mod mutex;
pub mod tasks;
pub mod utc;

/// Returns the operating system's generator of random numbers, which panics if the system fails.
pub const fn system_rng() -> impl rand_core::CryptoRng {
    rand_core::UnwrapErr(getrandom::SysRng)
}
