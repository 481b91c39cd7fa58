//! One device in one group: [`device::Device`], and the parts that it coordinates.
//!
//! A part owns its state, and adds its writes and effects to the pending [`step::Step`]. The basic
//! parts form the `Context`, which the device lends to the others.
//!
//! | In the context | Owns |
//! |---|---|
//! | `identity`, `lifecycle` | the keys and sequence numbers; the phase |
//! | `members` | the [`membership`] machine, and each member's pinned key and name |
//! | `inbox`, `outbox` | the delivered blobs; the copies to push, with their relays |
//!
//! | Other parts | Own |
//! |---|---|
//! | `relays`, `sessions` | the list of relays and its routes; the connections, and reading before sending |
//! | `pairing` | the open invitation; this device's join |
//! | [`prekeys`] | forward secrecy |
//! | [`receipts`] | receipts, the members' clocks, and resending |
//! | [`conversation`], [`group_name`] | the timer and the other options; the name |
//! | [`repair`] | comparing the members' state, and repairing it |

pub(crate) mod contact;
mod context;
pub(crate) mod conversation;
pub(crate) mod device;
pub mod event;
pub(crate) mod group_name;
pub(crate) mod history;
mod identity;
pub(crate) mod inbox;
pub mod issue;
mod lifecycle;
pub(crate) mod members;
pub(crate) mod membership;
pub(crate) mod message;
pub(crate) mod outbox;
mod pairing;
pub(crate) mod prekeys;
pub(crate) mod receipts;
pub(crate) mod relays;
pub(crate) mod repair;
pub(crate) mod sessions;
pub(crate) mod step;
#[cfg(test)]
pub(crate) mod tests;
