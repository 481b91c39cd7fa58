//! Small wrappers around the operating system's clock, files and locks.

pub mod clock;
pub(crate) mod durable_file;
pub(crate) mod fsync;
pub(crate) mod mounts;
pub(crate) mod mutex;
pub mod utc;
