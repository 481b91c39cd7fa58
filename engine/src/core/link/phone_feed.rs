//! Decides which group data a linked phone is sent, and handles the phone's requests.
//!
//! Sits between the groups' history and the link to one phone. It decides which states and pages
//! are sent, when and how large, and what a message from the phone causes. It reads neither history
//! nor link: the shell passes in their contents and runs the results. The bodies are defined in
//! [`sealpost_protocol::link::feed`] and described in `docs/wire/phone.md`.
//!
//! | part | file |
//! |---|---|
//! | selecting the messages that fit in a page | `page` |
//! | queueing state updates until the link has room | `states` |
//! | the phone's requests | `request` |
//! | the phone's requests about files | `files` |
//! | the phone's replies, reactions, edits and deletions | `conversation` |
//! | finding outdated messages on the phone | `check` |
//! | which groups a phone sees | `sharing` |
//!
//! Invariants:
//! - a body has at most [`BODY_BYTES_MAX`] bytes, whatever the messages hold;
//! - at most [`ROWS_MAX`] state updates wait to be fetched, so a phone that stays offline never
//!   fills its 64 mailbox slots, and ends up with the newest state when it returns;
//! - a phone can neither read from nor write to a group that isn't shared with it;
//! - handling a message from the phone is idempotent.

mod check;
mod conversation;
#[cfg(test)]
mod conversation_tests;
mod files;
#[cfg(test)]
mod files_tests;
mod page;
mod request;
mod sharing;
pub(crate) mod states;
#[cfg(test)]
mod tests;

pub use check::{Current, checked, held, tag};
pub use conversation::{Verdict, judge};
pub use files::{FileAction, read_files};
pub use page::{
    TAIL_MESSAGES_MAX, annotated_history, annotated_tail, changed, content_group, history, message,
    tail,
};
pub use request::{Action, Refusal, Standing, read};
pub use sharing::Sharing;
pub use states::{Outgoing, PhoneFeed, WaitingRow};

/// The largest body that the feed makes: room for more than a screen, and small enough that
/// full slots stay a few megabytes.
pub const BODY_BYTES_MAX: usize = 48 * 1024;

/// The most bytes that one text takes in a body, as JSON. What is longer is cut, and the whole
/// stays on this device.
pub const TEXT_BYTES_MAX: usize = 16 * 1024;

/// The most messages in the answer to one request for older ones.
pub const HISTORY_MESSAGES_MAX: usize = 50;

/// How many rows may wait to be collected before states are held back: half of the slots, so
/// that answers always find room.
pub(crate) const ROWS_MAX: usize = 32;

/// How many states of one kind may wait to be collected. A phone that looks says every five
/// seconds what it has; in between, one that is live gets this many.
pub(crate) const ROWS_OF_A_KEY_MAX: usize = 6;
