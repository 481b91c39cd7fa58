//! Entry points for the targets in `fuzz/` whose parsers are private. Not part of the API.

use sealpost_engine::transfer::Patch;

pub use crate::rpc::fuzzing::{answer_without_running, call_answered_by};

/// The changes that remove a photo's location.
pub fn location_patches(photo: &[u8]) -> Vec<Patch> {
    crate::photo::location::patches(photo)
}
