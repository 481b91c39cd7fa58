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

pub mod delivery;
pub mod link;
pub mod membership;
pub mod receipt;
pub mod relays;
pub mod transfer;
mod world;
pub mod wormhole;

pub use world::History;
