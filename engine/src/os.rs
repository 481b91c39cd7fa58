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
