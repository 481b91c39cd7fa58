//! The events that a client sends to subscribers. Each is emitted after its change is committed.

use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::view::{
    ConnectionView, DroppedAdmissionView, GroupStatus, RelayTestView, StaleRequestView,
    StatusReason, TransferChanged,
};

/// A change in the client's state. On the API socket, each event is a JSON-RPC notification.
#[derive(Clone, Serialize, Deserialize)]
#[serde(
    tag = "method",
    content = "params",
    rename_all = "snake_case",
    rename_all_fields = "camelCase"
)]
#[expect(missing_docs, reason = "the variants' docs describe their fields")]
pub enum Event {
    /// A message was stored. On the socket, `params.message` holds it.
    Message { group: String, position: u64 },
    /// Anything about a message changed, such as its delivery state.
    MessageChanged { group: String, id: String },
    /// A message was deleted: on this device, by its author or by its timer.
    MessageDeleted {
        group: String,
        position: u64,
        id: String,
    },
    /// A message's text changed. On the socket, `params.message` holds the message.
    MessageEdited { group: String, position: u64 },
    /// The reactions to a message changed. On the socket, `params.message` holds the message.
    MessageReacted { group: String, position: u64 },
    /// A receipt arrived for a message that this device sent. No [`Event::Changed`] follows.
    MessageConfirmed { group: String, position: u64 },
    /// Earlier messages were imported from another member's history, starting at position `from`.
    HistoryAdded { group: String, from: u64 },
    /// A transfer advanced or changed its state. No [`Event::Changed`] follows.
    Transfer(TransferChanged),
    /// All messages up to `position` were marked as read.
    Read { group: String, position: u64 },
    /// A delivery issue was raised. Junk (unreadable or unauthorised envelopes) is reported only
    /// once until the user dismisses it.
    Issue {
        group: String,
        code: String,
        message_id: Option<String>,
        needs_attention: bool,
        is_junk: bool,
    },
    /// No group has a delivery issue any more.
    IssuesCleared,
    /// This device's status in a group changed.
    Status {
        group: String,
        status: GroupStatus,
        reason: Option<StatusReason>,
    },
    /// The connection to a group's relay changed.
    Connection {
        group: String,
        connection: ConnectionView,
        error: Option<Error>,
    },
    /// A group's relay started or stopped rejecting this device or its messages to some recipient.
    RelayState { group: String },
    /// A group's relay was found at another host of the local network.
    RelayFound { group: String, host: String },
    /// A device asked to join with an invitation that is closed.
    StaleRequest {
        group: String,
        request: StaleRequestView,
    },
    /// A device that this one admitted didn't stay a member: it was removed or the group was full.
    AdmissionDropped {
        group: String,
        admission: DroppedAdmissionView,
    },
    /// A group's history was deleted on this device.
    GroupDeleted { group: String },
    /// A relay test that this subscriber started has advanced.
    RelayTest(RelayTestView),
    /// The settings changed.
    SettingsChanged,
    /// The profile was unlocked, so its keys are available.
    Unlocked,
    /// The keys are no longer available, because the client was locked or is shutting down.
    Locked,
    /// Any state may have changed, so subscribers should reload what they display.
    Changed,
    /// Events were lost, because the subscriber lagged or another process took over the profile.
    Resync,
}

impl Event {
    /// The group that the event is about, if it is about one.
    pub fn group(&self) -> Option<&str> {
        match self {
            Self::Message { group, .. }
            | Self::MessageChanged { group, .. }
            | Self::MessageDeleted { group, .. }
            | Self::MessageEdited { group, .. }
            | Self::MessageReacted { group, .. }
            | Self::MessageConfirmed { group, .. }
            | Self::HistoryAdded { group, .. }
            | Self::Transfer(TransferChanged { group, .. })
            | Self::Read { group, .. }
            | Self::Issue { group, .. }
            | Self::Status { group, .. }
            | Self::Connection { group, .. }
            | Self::RelayState { group }
            | Self::RelayFound { group, .. }
            | Self::StaleRequest { group, .. }
            | Self::AdmissionDropped { group, .. }
            | Self::GroupDeleted { group } => Some(group),
            _ => None,
        }
    }
}

/// Receives events on the thread that publishes them, so it must not block.
pub(crate) trait Listener: Send + Sync {
    fn handle(&self, event: &Event);
}
