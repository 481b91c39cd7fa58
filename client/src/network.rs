//! How this device reaches relays: the list of nearby ones, the proxy and the connection test.

pub mod doctor;
pub(crate) mod nearby;
pub mod proxy;
