//! Items that only Sealpost's own crates use. They are outside the promise of compatibility
//! and can change in any release, but their wire formats can't.

pub mod addressing;
pub mod repair;
pub mod signed_record;

pub use crate::web_push::vapid::TokenCache;
pub use crate::wormhole::code::readings::CodeReadings;
