//! One device's side of a group.
//!
//! The handle, [`Engine`], passes calls to the group's actor. The actor runs
//! [`Device`](crate::core::group::device::Device), the state machine, and commits its changes to the store.

pub(crate) mod actor;
pub(crate) mod handle;
mod notices;
pub(crate) mod store;

pub use self::actor::open::{OpenError, OpenOptions};
pub use self::handle::{Engine, EngineBuilder, LeavingWarning, Versions, versions};
pub use crate::actor::BoxFuture;
pub use crate::core::group::history::{IssueSummary, RepeatedIssue};
