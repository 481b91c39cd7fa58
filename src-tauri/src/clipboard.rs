//! The system's clipboard.

use std::sync::{Mutex, PoisonError};

/// Connects at its first use and stays connected, because on Linux this process serves what it has
/// copied.
#[derive(Default)]
pub struct Clipboard(Mutex<Option<arboard::Clipboard>>);

impl Clipboard {
    /// Reads or writes the clipboard. `None` if there is none, or the access fails. Blocks.
    pub fn access<T>(
        &self,
        access: impl FnOnce(&mut arboard::Clipboard) -> Result<T, arboard::Error>,
    ) -> Option<T> {
        let mut connection = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if connection.is_none() {
            *connection = arboard::Clipboard::new().ok();
        }
        access(connection.as_mut()?).ok()
    }

    /// Disconnects, which hands the contents to a clipboard manager if there is one.
    pub fn close(&self) {
        // An access may be waiting for another program, and must not hold up the exit.
        if let Ok(mut connection) = self.0.try_lock() {
            *connection = None;
        }
    }
}
