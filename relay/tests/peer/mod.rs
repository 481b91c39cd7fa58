//! Clients of the Noise ports, shared by the `relay` and `conformance` test binaries.

pub(crate) mod client;
pub(crate) mod raw_client;
pub(crate) mod test_relay;
