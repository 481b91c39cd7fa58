//! The pure core of the engine: everything that can be subtly wrong, without doing any of it.
//!
//! Owns the machines of one group. Never reads a clock, draws randomness of its own, touches
//! a socket, a file or the database: time and randomness are arguments, look-ups go through
//! [`step::Lookup`], and what is to be done leaves as values ([`step::Step`]).
//!
//! | part | file |
//! |---|---|
//! | the whole machine, its inputs and questions | [`device`] |
//! | what goes out, when again | `outbox` |
//! | what comes in, one at a time | `inbox`, `held` |
//! | windows, requests, joins | `pairing` |
//! | who is a member | [`membership`] |
//! | each member's pinned key and name | [`roster`] |
//! | registration and delivery tokens | [`relay_access`] |
//! | whether the inbox was read before sending | [`catch_up`] |
//! | how long there was no relay | `absence` |
//! | what the group is called | [`group_name`] |
//! | replies, reactions, edits, deletions and timers | [`conversation`] |
//! | what a member has, and what it is sent again | [`receipts`] |
//! | uploading and downloading files | [`transfer`] |
//! | what a phone is shown, and what it sends | [`phone_feed`] |
//! | what each change means, in memory | [`rows`] |
//! | a link with a phone or another computer | [`link`] |
//! | a mailbox that two sides meet in by a code | [`wormhole`] |
//! | which address of a host is tried when | `dialling` |
//! | where a silent relay is looked for | [`finding`], [`neighbourhood`] |
//! | when connections are to be made anew | `uplink` |
//! | what is likely to be wrong with a relay | [`diagnosis`] |
//! | an invitation or a text handed over by a code | [`hand_over`] |
//! | what crosses the edge | [`step`], [`event`], [`message`], [`issue`], [`error`], [`status`] |

mod absence;
pub(crate) mod backup_record;
pub mod catch_up;
pub mod conversation;
pub mod device;
pub mod diagnosis;
pub(crate) mod dialling;
pub(crate) mod edit;
pub mod error;
pub mod event;
pub mod finding;
pub(crate) mod folding;
pub mod group_name;
pub mod hand_over;
mod held;
pub mod history;
mod inbox;
pub mod issue;
pub mod link;
pub mod membership;
pub mod message;
pub mod namespace;
pub mod neighbourhood;
mod outbox;
mod pairing;
pub mod phone_feed;
pub(crate) mod profile_id;
pub mod receipts;
pub mod relay_access;
pub mod relay_url;
#[cfg(test)]
pub(crate) mod rig;
pub mod roster;
pub mod rows;
pub mod run_marker;
#[cfg(test)]
mod simulation;
pub mod status;
pub mod step;
pub mod timing;
pub mod transfer;
pub(crate) mod uplink;
pub mod wormhole;
