//! Deterministic simulations of the engine's state machines under injected faults.
//!
//! A simulation runs in one thread and starts no program. One run is called a *history*, and the
//! same seed always gives the same history.
//!
//! | Module | Subject |
//! |---|---|
//! | [`delivery`] | messages in whole groups, checked against a reference model |
//! | [`link`] | two linked devices and their mailbox |
//! | [`membership`] | concurrent admissions and removals |
//! | [`receipt`] | receipts and resending, on a relay that loses blobs |
//! | [`relays`] | a group with several relays, and its list of them; a [year](relays::year) of such a group |
//! | [`transfer`] | a file transfer, with its relay and disks |
//! | [`wormhole`] | a lasting wormhole and its mailbox |
//!
//! The delivery, receipt and relays simulations are scenarios in one world, which `world.rs`
//! describes.

pub(crate) mod delivery;
mod histories;
pub(crate) mod link;
pub(crate) mod membership;
pub(crate) mod receipt;
pub(crate) mod relays;
mod search;
pub(crate) mod transfer;
mod world;
pub(crate) mod wormhole;

use std::io::{Write as _, stdout};

pub(crate) use world::History;

/// Prints a line, even while the test runner captures output.
fn say(line: &str) {
    // Nobody may be reading any more, which is no reason to stop.
    let _ = writeln!(stdout().lock(), "{line}");
}
