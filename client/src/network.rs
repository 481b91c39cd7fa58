//! How this device reaches relays: the list of nearby ones, the proxy and the connection test.

pub(crate) mod diagnosis;
pub mod doctor;
mod hosted;
pub(crate) mod nearby;
mod outages;
pub mod proxy;
