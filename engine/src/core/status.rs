//! A device's membership status, and the state of its connection to the relay.
//!
//! Each value has a stable code for storage and display. The transitions are in [`super::group::device`].

use std::fmt;

/// The device's membership status, as reported to the app.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    /// The device belongs to no group.
    NotJoined,
    /// A pairing token was accepted and the admission hasn't arrived yet.
    PendingJoin,
    /// The device is in a group.
    Member,
    /// The device has left or was removed, and is still sending its last manifests.
    Leaving,
    /// The group is being destroyed, and the device is still notifying the other members.
    Destroying,
}

impl Status {
    /// The stable name of the value, for stores, JSON and the message catalogue.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NotJoined => "notJoined",
            Self::PendingJoin => "pendingJoin",
            Self::Member => "member",
            Self::Leaving => "leaving",
            Self::Destroying => "destroying",
        }
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

/// Why the status changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum StatusReason {
    /// This device created the group.
    Created,
    /// The admission arrived.
    Joined,
    /// This device left.
    Left,
    /// Another member removed this device.
    Removed,
    /// The admission is void, because the admitting device had already been removed. This device
    /// has to pair again, with a current member.
    AdmissionVoid,
    /// Concurrent admissions exceeded the member limit, and this device was dropped as a late
    /// arrival. It has to pair again once the group has room.
    GroupFull,
    /// The group was destroyed.
    Destroyed,
    /// The store was reset because its format was too old to read.
    StoreReset,
}

impl StatusReason {
    /// The stable name of the value.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Created => "created",
            Self::Joined => "joined",
            Self::Left => "left",
            Self::Removed => "removed",
            Self::AdmissionVoid => "admissionVoid",
            Self::GroupFull => "groupFull",
            Self::Destroyed => "destroyed",
            Self::StoreReset => "storeReset",
        }
    }
}

/// The stored form of [`Status`], which also records why a group is ending.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phase {
    /// No group.
    NotJoined,
    /// Waiting for the admission.
    PendingJoin,
    /// In a group.
    Member,
    /// The group ends for this device once its outbox is empty; then everything is wiped.
    Ending(Ending),
}

/// Why a group ends for this device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Ending {
    /// This device left.
    Left,
    /// Another member removed this device.
    Removed,
    /// This device's admission is void, because the admitting device had already been removed.
    Void,
    /// The others dropped this device's admission, because the group was full.
    Full,
    /// The group is destroyed.
    Destroyed,
}

impl Ending {
    /// The reason to report once the group's data has been wiped.
    #[must_use]
    pub const fn reason(self) -> StatusReason {
        match self {
            Self::Left => StatusReason::Left,
            Self::Removed => StatusReason::Removed,
            Self::Void => StatusReason::AdmissionVoid,
            Self::Full => StatusReason::GroupFull,
            Self::Destroyed => StatusReason::Destroyed,
        }
    }
}

impl Phase {
    /// Every phase, in the order of the life of a group.
    pub const ALL: [Self; 8] = [
        Self::NotJoined,
        Self::PendingJoin,
        Self::Member,
        Self::Ending(Ending::Left),
        Self::Ending(Ending::Removed),
        Self::Ending(Ending::Void),
        Self::Ending(Ending::Full),
        Self::Ending(Ending::Destroyed),
    ];

    /// The status that is reported to the app in this phase.
    #[must_use]
    pub const fn status(self) -> Status {
        match self {
            Self::NotJoined => Status::NotJoined,
            Self::PendingJoin => Status::PendingJoin,
            Self::Member => Status::Member,
            Self::Ending(Ending::Left | Ending::Removed | Ending::Void | Ending::Full) => {
                Status::Leaving
            }
            Self::Ending(Ending::Destroyed) => Status::Destroying,
        }
    }

    /// Whether there is a group.
    #[must_use]
    pub(crate) const fn has_group(self) -> bool {
        matches!(self, Self::Member | Self::Ending(_))
    }

    /// The name under which the phase is stored. Never reused for another meaning.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NotJoined => "notJoined",
            Self::PendingJoin => "pendingJoin",
            Self::Member => "member",
            Self::Ending(Ending::Left) => "leaving",
            Self::Ending(Ending::Removed) => "removed",
            Self::Ending(Ending::Void) => "admissionVoid",
            Self::Ending(Ending::Full) => "groupFull",
            Self::Ending(Ending::Destroyed) => "destroying",
        }
    }

    /// Parses a name returned by [`Self::code`].
    #[must_use]
    pub(crate) fn from_code(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|phase| phase.code() == code)
    }
}

/// The state of the receive session, the connection on which the relay delivers blobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Connection {
    /// Dialling or in the handshake.
    Connecting,
    /// A Receive Session is up.
    Connected,
    /// There is no receive session. Contains the reason for the last failure, if it is known.
    Disconnected(Option<ConnectFailure>),
    /// The relay supports none of this device's transport versions.
    RelayVersionUnsupported {
        /// Lowest version that the relay speaks.
        min: u16,
        /// Highest version that the relay speaks.
        max: u16,
    },
}

impl Connection {
    /// The stable name of the state, without its details.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Connecting => "connecting",
            Self::Connected => "connected",
            Self::Disconnected(_) => "disconnected",
            Self::RelayVersionUnsupported { .. } => "relayVersionUnsupported",
        }
    }
}

/// Why a session with the relay couldn't be established, or why it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ConnectFailure {
    /// The relay's host name can't be looked up.
    NameNotFound,
    /// The host refused the connection.
    Refused,
    /// Nothing answered in time, or the network can't be reached.
    NoAnswer,
    /// The program listening on the port isn't a relay.
    SomethingElse,
    /// A relay answered that doesn't hold the expected key.
    WrongKey,
    /// The relay refused the session for now.
    Unavailable,
    /// An established session broke off.
    Lost,
    /// The group has no relay address yet.
    NoRelay,
    /// No message handler is registered, so nothing may be received.
    NoHandler,
}

impl ConnectFailure {
    /// The stable name of the reason.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NameNotFound => "nameNotFound",
            Self::Refused => "refused",
            Self::NoAnswer => "noAnswer",
            Self::SomethingElse => "somethingElse",
            Self::WrongKey => "wrongKey",
            Self::Unavailable => "unavailable",
            Self::Lost => "lost",
            Self::NoRelay => "noRelay",
            Self::NoHandler => "noHandler",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_phase_is_read_back_from_its_code() {
        for phase in Phase::ALL {
            assert_eq!(Phase::from_code(phase.code()), Some(phase));
        }
        assert_eq!(Phase::from_code("member "), None);
    }

    #[test]
    fn a_removed_device_still_draining_shows_as_leaving() {
        assert_eq!(Phase::Ending(Ending::Removed).status(), Status::Leaving);
        assert_eq!(Ending::Removed.reason(), StatusReason::Removed);
    }
}
