//! Locks, threads and logging, as every part of the client uses them.

pub mod log;

use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::error::{Error, ErrorCode};

/// Locks a mutex and ignores poisoning, because the client's state stays usable after a panic.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs blocking work, such as file, keychain or D-Bus access, on tokio's blocking thread pool.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Error> {
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(|_| ErrorCode::Internal.into())
}
