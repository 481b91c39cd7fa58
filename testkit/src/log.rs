//! Capturing the log of a whole process.

use std::io::{self, Write};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tracing_subscriber::EnvFilter;

use crate::subprocess;

/// Everything that one test logs, on any thread.
///
/// The subscriber has to be global, and other tests must not write to it, so the test runs in a
/// child process. The constructors return `Some` in the child. In the parent they wait for the
/// child, panic if it fails, and return `None`:
///
/// ```ignore
/// let Some(log) = CapturedLog::in_subprocess() else {
///     return;
/// };
/// ```
#[derive(Debug)]
pub struct CapturedLog(Buffer);

impl CapturedLog {
    /// Captures every event, down to `TRACE`.
    #[must_use]
    pub fn in_subprocess() -> Option<Self> {
        Self::in_subprocess_with(EnvFilter::new("trace"))
    }

    /// Captures the events that pass `filter`.
    #[must_use]
    pub fn in_subprocess_with(filter: EnvFilter) -> Option<Self> {
        if !subprocess::is_child() {
            subprocess::rerun_current_test();
            return None;
        }
        let buffer = Buffer::default();
        let writer = buffer.clone();
        let subscriber = tracing_subscriber::fmt()
            .with_env_filter(filter)
            // Escape sequences would separate a field's name from its value.
            .with_ansi(false)
            .with_writer(move || writer.clone())
            .finish();
        tracing::subscriber::set_global_default(subscriber).expect("no subscriber is set yet");
        Some(Self(buffer))
    }

    /// Returns the log so far. Every event starts with a timestamp and a space.
    pub fn text(&self) -> String {
        String::from_utf8(self.0.lock().clone()).expect("the log is UTF-8")
    }
}

#[derive(Clone, Debug, Default)]
struct Buffer(Arc<Mutex<Vec<u8>>>);

impl Buffer {
    fn lock(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Write for Buffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.lock().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
