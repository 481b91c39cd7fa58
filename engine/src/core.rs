//! The engine's state machines and value types, without I/O.
//!
//! Nothing here uses a clock, the system RNG, a socket, a file or the database. Time and randomness
//! are arguments, a group's stored data is read through [`step::Lookup`], and writes and effects
//! are returned as a [`step::Step`]. The *shell* is the calling code, which performs the I/O.
//!
//! | Topic | Modules |
//! |---|---|
//! | a group's state machine, its output, an in-memory store | [`device`], [`step`], [`rows`] |
//! | sending and retrying; reading the inbox before sending | `outbox`; [`catch_up`] |
//! | receiving; blobs that need a newer version | `inbox`; `held` |
//! | the connections to a group's relays, and their combined state | `connections` |
//! | which relays hold the unconfirmed copies | [`marks`] |
//! | receipts, and resending lost messages | [`receipts`] |
//! | replies, reactions, deletions and timers; merging edits | [`conversation`]; `edit` |
//! | uploading and downloading files | [`transfer`] |
//! | pairing windows and join requests | `pairing` |
//! | who is a member; each member's pinned key and name | [`membership`]; [`roster`] |
//! | the group's name | [`group_name`] |
//! | which relays a group uses | [`relay_list`] |
//! | comparing the members' state, and repairing it | [`repair`] |
//! | registration and delivery tokens | [`relay_access`] |
//! | detecting a long time offline, or a copied profile | `absence`, [`run_marker`] |
//! | wrong clocks; sequence numbers; expired copies | `member_clock`; `sequence`; `undelivered` |
//! | links with a phone or computer; the data that a phone sees | [`link`]; [`phone_feed`] |
//! | Magic Wormhole; sending an invitation or a text with it | [`wormhole`]; [`hand_over`] |
//! | offering and accepting files by a short code | `file_exchange` |
//! | scheduling connection attempts; reacting to network changes | `dialling`; `uplink` |
//! | finding a relay that has moved; relays announced by mDNS | [`finding`]; [`neighbourhood`] |
//! | the likely cause of a failed relay test | [`diagnosis`] |
//! | values reported to the app | [`event`], [`message`], [`issue`], [`error`], [`status`] |
//! | results of history queries; normalising text for search | [`history`]; `folding` |
//! | the records in a backup | `backup_record` |
//! | identifiers of a profile and its groups | `profile_id`, [`namespace`] |
//! | the URL of a relay's web port | [`relay_url`] |
//! | timeouts, backoff and limits | [`timing`] |

pub(crate) mod backup_record;
pub mod catch_up;
pub mod contact;
mod context;
pub mod conversation;
pub mod device;
pub mod diagnosis;
pub(crate) mod dialling;
pub(crate) mod edit;
pub mod error;
pub mod event;
mod features;
pub(crate) mod file_exchange;
pub mod finding;
pub(crate) mod folding;
pub mod group_name;
pub mod hand_over;
mod held;
pub mod history;
mod holds;
mod identity;
pub(crate) mod inbox;
mod invitations;
pub mod issue;
mod joining;
pub(crate) mod keyring;
mod lifecycle;
pub mod link;
pub mod marks;
mod member_clock;
mod members;
pub mod membership;
pub mod message;
pub mod namespace;
pub mod neighbourhood;
mod outbox;
pub mod phone_feed;
pub mod prekeys;
pub(crate) mod profile_id;
mod pusher;
pub mod receipts;
pub mod relay_access;
pub mod relay_list;
pub mod relay_url;
mod relays;
pub mod repair;
#[cfg(test)]
pub(crate) mod rig;
pub mod roster;
pub mod rows;
pub mod run_marker;
mod sequence;
mod sessions;
#[cfg(test)]
mod simulation;
pub mod status;
pub mod step;
pub mod timing;
pub mod transfer;
mod undelivered;
pub(crate) mod uplink;
pub mod wormhole;
