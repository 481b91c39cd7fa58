//! The engine's state machines and value types, without I/O.
//!
//! Nothing here uses a clock, the system RNG, a socket, a file or the database. Time and randomness
//! are arguments, a group's stored data is read through a `Lookup`, and writes and effects are
//! returned as a `Step`. The *shell* is the calling code, which performs the I/O.
//!
//! The machines are private. The module of each shell re-exports the values that its callers need.
//!
//! | Module | Subject |
//! |---|---|
//! | `group` | one device in one group |
//! | `link` | links with a phone or computer |
//! | `wormhole` | Magic Wormhole |
//! | `transfer` | uploading and downloading files |
//! | `discovery` | finding and testing a relay |

pub(crate) mod backoff;
pub(crate) mod backup_record;
pub(crate) mod discovery;
pub(crate) mod error;
pub(crate) mod group;
pub(crate) mod link;
pub mod namespace;
pub(crate) mod profile_id;
pub mod status;
pub(crate) mod timing;
pub(crate) mod transfer;
pub(crate) mod wormhole;

pub use self::group::{event, issue};
