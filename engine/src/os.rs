//! Small wrappers around the operating system's clock, tasks, files, drives and locks.

pub mod clock;
pub mod drive;
pub(crate) mod drive_call;
pub(crate) mod durable_file;
pub(crate) mod fsync;
pub mod home;
pub(crate) mod mounts;
pub(crate) mod mutex;
pub mod tasks;
pub(crate) mod twin_file;
pub mod utc;

pub(crate) type SystemRng = rand_core::UnwrapErr<getrandom::SysRng>;

/// Returns the operating system's generator of random numbers, which panics if the system fails.
#[must_use]
pub const fn system_rng() -> SystemRng {
    rand_core::UnwrapErr(getrandom::SysRng)
}
