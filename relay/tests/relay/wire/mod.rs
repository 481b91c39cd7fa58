//! Tests of the relay program, its lifecycle and its crashes, over loopback sockets. The rules for
//! every relay are tested in the conformance suite.

mod access;
mod backup;
mod capacity;
mod crash;
mod extension;
#[cfg(target_os = "linux")]
pub(crate) mod full_disk;
pub(crate) mod health;
mod hostile;
mod input;
mod key;
mod lifecycle;
mod metrics;
mod output;
mod packaging;
pub(crate) mod program;
mod settings;
