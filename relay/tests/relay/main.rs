//! Integration tests of the relay, in one binary so that they are linked once. The rules that
//! apply to any relay are in the `conformance` suite.

#![expect(clippy::unwrap_used, reason = "a test that can't continue has failed")]

mod files;
mod link;
mod log_canary;
#[path = "../peer/mod.rs"]
#[expect(dead_code, reason = "the conformance suite uses the rest")]
mod peer;
mod transit;
mod wire;
mod wormhole;
