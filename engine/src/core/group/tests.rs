//! The fixtures for the tests of a group's parts, and a simulation of whole devices.

pub(crate) mod rig;
pub(crate) mod rows;
mod simulation;
