//! The Link: the state machines for two paired devices and their mailbox, without I/O.
//!
//! Decides when the mailbox is claimed, what is sent under which number, what counts as received,
//! and what is pruned, retried or given up. Never reads a clock, generates randomness, or touches a
//! socket or a table. The protocol is described in `docs/wire/link.md`.
//!
//! | part | file |
//! |---|---|
//! | a link's state machine: inputs, claiming the mailbox, ending | `machine` |
//! | sending and acknowledging; the queue of outgoing messages | `sending`, `outbox` |
//! | receiving and pruning; deduplication | `receiving`, `accepted` |
//! | moving the keys forward | `epochs` |
//! | jumps of the system clock | `clock` |
//! | subscriptions to changes in the mailbox | `watching` |
//! | retries and backoff | `retry` |
//! | erasing the mailbox of a link that has ended | `erasure` |
//! | creating a link from a scanned code | [`pairing`] |
//! | input and output types; delays and limits | [`step`], [`timing`] |

mod accepted;
mod clock;
mod condition;
mod epochs;
mod erasure;
mod machine;
mod name;
mod outbox;
pub(crate) mod pairing;
pub mod phone_feed;
mod receiving;
mod retry;
mod sending;
pub(crate) mod step;
#[cfg(test)]
mod tests;
pub(crate) mod timing;
mod watching;

pub(crate) use clock::ClockJump;
pub(crate) use condition::{LinkCondition, LinkError, RowProgress};
pub(crate) use erasure::Erasure;
pub(crate) use machine::{Link, QueueError};
pub use name::LinkName;
pub use step::{
    Answer, Done, LinkRequest, PageEnvelope, Refused, RefusedError, RelayHeaders, RowFailure,
    WatchClose, WatchEvent,
};
pub(crate) use step::{
    ArrivedRow, EraseRow, Farewell, LinkChange, LinkEffect, LinkEvent, LinkRow, LinkSnapshot,
    LinkStep, LinkTables, NewLink, OutboxRow, RequestId, RowKind, Stored,
};
