//! The engine's state machines and value types, without I/O.
//!
//! Nothing here uses a clock, the system RNG, a socket, a file or the database. Time and randomness
//! are arguments, a group's stored data is read through [`step::Lookup`], and writes and effects
//! are returned as a [`step::Step`]. The *shell* is the calling code, which performs the I/O.
//!
//! | Subject | Start at | Its values |
//! |---|---|---|
//! | groups | [`device`], [`step`], the in-memory store [`rows`] | [`event`], [`message`], [`issue`], [`history`] |
//! | links with a phone or computer | [`link`] | [`phone_feed`] |
//! | Magic Wormhole | [`wormhole`] | [`hand_over`] |
//! | uploading and downloading files | [`transfer`] | |
//! | finding and testing a relay | [`finding`], [`neighbourhood`], [`diagnosis`] | [`relay_url`] |
//! | shared by all | [`error`], [`status`], [`timing`] | [`namespace`] |

pub(crate) mod backoff;
pub(crate) mod backup_record;
pub(crate) mod discovery;
pub mod error;
pub(crate) mod group;
pub mod link;
pub mod namespace;
pub(crate) mod profile_id;
pub mod status;
pub mod timing;
pub mod transfer;
pub mod wormhole;

// The public paths don't depend on a module's place in the tree. See `docs/compatibility.md`.
pub use self::discovery::{diagnosis, finding, neighbourhood, relay_url};
pub use self::group::members::roster;
pub use self::group::outbox::marks;
pub use self::group::relays::{relay_access, relay_list};
pub use self::group::sessions::{catch_up, run_marker};
pub use self::group::{
    contact, conversation, device, event, group_name, history, issue, membership, message, prekeys,
    receipts, repair, rows, step,
};
pub use self::link::phone_feed;
pub use self::wormhole::hand_over;
