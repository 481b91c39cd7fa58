//! Reaching a relay: when to dial it, where to look for it, and why it can't be reached.

pub mod diagnosis;
pub(crate) mod dialling;
pub mod finding;
pub mod neighbourhood;
pub mod relay_url;
pub(crate) mod uplink;
