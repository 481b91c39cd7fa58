//! Configures logging to standard error.
//!
//! Only Sealpost's own crates are logged, because they never log identifying data. Other libraries
//! may include addresses and paths in their messages.

use std::io::{self, Write};
use std::sync::Mutex;

use clap::ValueEnum;
use tracing::Level;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::MakeWriterExt as _;

/// What is written at a level.
pub fn filter(level: LogLevel) -> EnvFilter {
    EnvFilter::new(directives(level))
}

/// Starts writing.
pub fn start(level: LogLevel) {
    start_with_copy(level, io::sink());
}

/// Like [`start`], and also hands each line to `copy`, in one call.
#[doc(hidden)]
pub fn start_with_copy(level: LogLevel, copy: impl Write + Send + 'static) {
    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(filter(level))
        .with_writer(io::stderr.and(Mutex::new(copy)))
        .with_ansi(false)
        .finish();
    // Only a test sets one before; then that one stays.
    let _ = tracing::subscriber::set_global_default(subscriber);
}

fn directives(level: LogLevel) -> String {
    // A target matches by its prefix, and the names of all own crates begin alike.
    level
        .level()
        .map_or_else(|| "off".to_owned(), |level| format!("off,sealpost={level}"))
}

/// How much is logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LogLevel {
    /// Nothing.
    Off,
    /// Faults of the program and losses of data.
    Error,
    /// What is unusual but works.
    Warn,
    /// Start, stop and recovery.
    Info,
    /// Decisions.
    Debug,
    /// Every frame.
    Trace,
}

impl LogLevel {
    /// The level as the tracing library has it; nothing for `off`.
    pub fn level(self) -> Option<Level> {
        match self {
            Self::Off => None,
            Self::Error => Some(Level::ERROR),
            Self::Warn => Some(Level::WARN),
            Self::Info => Some(Level::INFO),
            Self::Debug => Some(Level::DEBUG),
            Self::Trace => Some(Level::TRACE),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_crates_are_silent_at_every_level() {
        assert_eq!(directives(LogLevel::Off), "off");
        let all = directives(LogLevel::Trace);
        assert_eq!(all, "off,sealpost=TRACE");
    }
}
