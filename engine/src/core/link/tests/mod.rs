//! Tests of the link's state machine against the relay's real mailbox rules.

mod ending;
mod epochs;
mod full;
mod receiving;
mod retrying;
mod rig;
mod sending;
mod watching;
