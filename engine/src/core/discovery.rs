//! Reaching a relay: when to dial it, where to look for it, and why it can't be reached.

pub(crate) mod diagnosis;
pub(crate) mod dialling;
pub(crate) mod finding;
pub(crate) mod neighbourhood;
pub(crate) mod relay_url;
pub(crate) mod uplink;
