//! Items that only Sealpost's own crates use. They can change in any release, but their wire
//! formats can't.

pub mod repair;
pub mod signed_record;
