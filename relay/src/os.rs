//! What the relay needs of the operating system: the clock, files, network interfaces and locks.

pub(crate) mod clock;
pub(crate) mod folder;
pub(crate) mod fsync;
pub(crate) mod interfaces;
pub mod text_file;

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks `mutex` even if a thread panicked while holding it, so that the panic doesn't spread.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the operating system's generator of random numbers, which panics if the system fails.
pub(crate) const fn system_rng() -> impl rand_core::CryptoRng {
    rand_core::UnwrapErr(getrandom::SysRng)
}
