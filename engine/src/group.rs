//! One device's side of a group.
//!
//! The handle, [`Engine`], passes calls to the group's actor. The actor runs
//! `Device`, the state machine, and commits its changes to the store.

pub(crate) mod actor;
pub(crate) mod handle;
mod notices;
pub(crate) mod store;

pub use self::actor::open::{OpenOptions, separate};
pub use self::handle::backlog::MemberBacklog;
pub use self::handle::outgoing::Unsent;
pub use self::handle::{Engine, EngineBuilder, LeavingWarning, Versions, versions};
pub use crate::actor::BoxFuture;
pub use crate::core::group::contact::MemberIssue;
pub use crate::core::group::conversation::addressed::Addressed;
pub use crate::core::group::conversation::{
    ConversationError, ConversationEvent, Options, Receipts,
};
pub use crate::core::group::history::{
    Content, DRAFT_BYTES_MAX, Delivery, Details, IssueSummary, NoteKind, PAGE_ROWS_MAX, Progress,
    Reaction, Receipt, RepeatedIssue, SearchHit, StoredIssue, StoredMessage, StoredNote,
    UnreadFromPhones,
};
pub use crate::core::group::members::roster::{MemberChange, MemberChangeKind};
pub use crate::core::group::membership::Cohesion;
pub use crate::core::group::membership::change::Attribution;
pub use crate::core::group::message::{AppMessageId, CopyOutcome, DeliveryState, Message};
pub use crate::core::group::relays::relay_access::{RelayState, WaitingCopies};
pub use crate::core::group::relays::relay_list::{
    AddedServers, GroupRelay, GroupRelays, Hosting, ListedState, RelayKind, RelayListError,
    RemovalImpact,
};
pub use crate::core::group::sessions::catch_up::InboxState;
pub use crate::core::group::step::MembershipNote;
pub use crate::core::timing::{BACKOFF_MAX_MS, LEAVING_WARNING_MS, PAIRING_WINDOW_MS};
pub use crate::db::OpenError;
