//! Tests of the wormhole client: against a small model of a mailbox server, with everything
//! that may go wrong on the way.

mod ends;
mod filter;
mod lasting;
mod model;
mod peer;
mod refusals;
mod server;
