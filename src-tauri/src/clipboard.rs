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

    /// Replaces the contents. `None` if that fails. Blocks.
    pub fn replace(
        &self,
        write: impl FnOnce(arboard::Set<'_>) -> Result<(), arboard::Error>,
    ) -> Option<()> {
        self.access(|clipboard| write(begin_write(clipboard)?))
    }

    /// Disconnects, which hands the contents to a clipboard manager if there is one.
    pub fn close(&self) {
        // An access may be waiting for another program, and must not hold up the exit.
        if let Ok(mut connection) = self.0.try_lock() {
            *connection = None;
        }
    }
}

/// Empties the clipboard, because `arboard` would add files to the text that is there. What is
/// written next stays out of Microsoft's clipboard sync; `arboard` ignores that for images.
#[cfg(windows)]
fn begin_write(clipboard: &mut arboard::Clipboard) -> Result<arboard::Set<'_>, arboard::Error> {
    use arboard::SetExtWindows as _;

    clipboard.clear()?;
    Ok(clipboard.set().exclude_from_cloud())
}

#[cfg(not(windows))]
fn begin_write(clipboard: &mut arboard::Clipboard) -> Result<arboard::Set<'_>, arboard::Error> {
    Ok(clipboard.set())
}
