//! What the engine reports to the app, apart from messages and delivery issues.
//!
//! Also defines the types that events and queries share: members, join requests and the pairing
//! state. An event is emitted only after the change that caused it has been committed.

use sealpost_protocol::key::{DeviceKeys, MemberId};
use sealpost_protocol::manifest;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::token::PairingToken;

use crate::core::status::{Connection, Status, StatusReason};
use crate::core::timing;

/// A change in a group that the engine reports to the app.
#[derive(Clone, Debug)]
pub enum Event {
    /// The status changed.
    StatusChanged {
        /// The new status.
        status: Status,
        /// Why it changed; not every change has a reason.
        reason: Option<StatusReason>,
    },
    /// The list of the other members changed; this is the whole list.
    MembersChanged(Vec<Member>),
    /// A device asks to join through the open pairing window.
    JoinRequested(JoinRequest),
    /// A device asked to join with the token of a closed pairing window. This is emitted once per
    /// token. The device is sent a refusal, and needs a new invitation.
    StaleRequest {
        /// The name that the device gives itself.
        name: DeviceName,
        /// Why the token is no longer valid.
        spent: Spent,
    },
    /// The receive session connected or disconnected, or the reason for its failure changed.
    ConnectionChanged(Connection),
    /// A device that this device admitted didn't become a member after all.
    AdmissionDropped {
        /// The name of the admitted device.
        name: DeviceName,
        /// Why the admission was dropped.
        reason: AdmissionDropped,
    },
    /// [`PairingState`] changed.
    PairingChanged,
    /// The group's name changed.
    GroupRenamed,
    /// A message row was added at this position.
    MessageStored {
        /// The position of the row in the message history.
        position: u64,
    },
    /// The delivery states of an outgoing message changed, or a message was deleted.
    MessageChanged {
        /// The message.
        id: MessageId,
    },
}

/// Why an admitted device didn't become a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AdmissionDropped {
    /// Concurrent admissions filled the group.
    GroupFull,
    /// The device was removed meanwhile.
    Removed,
}

impl AdmissionDropped {
    /// The stable name of the reason.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::GroupFull => "groupFull",
            Self::Removed => "removed",
        }
    }
}

/// Why the token of a pairing window is no longer valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Spent {
    /// Another device was admitted with the token.
    Accepted,
    /// The window was closed by the user, expired, or was replaced by a newer one.
    Closed,
}

impl Spent {
    /// The stable name of the reason.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Accepted => "accepted",
            Self::Closed => "closed",
        }
    }
}

/// A device in the group, as the app sees it. The name is a label and authenticates nobody.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Derived from the signing key.
    pub id: MemberId,
    /// The name that the current manifest gives the device.
    pub name: DeviceName,
    /// Both public keys, from which the code that users compare is derived.
    pub keys: DeviceKeys,
}

impl Member {
    /// Converts an entry of a manifest's member list.
    #[must_use]
    pub fn of(listed: &manifest::Member) -> Self {
        Self {
            id: listed.keys.signing.member_id(),
            name: listed.name.clone(),
            keys: listed.keys,
        }
    }
}

/// Identifies a join request until the engine closes. Ids aren't reused, so a request from an
/// earlier pairing window can't be mistaken for one from the open window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct JoinRequestId(pub u64);

/// A device that asks to join.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinRequest {
    /// The id with which to accept or dismiss the request.
    pub id: JoinRequestId,
    /// The name that the device gives itself.
    pub name: DeviceName,
    /// The four words that both screens show.
    pub words: [String; 4],
    /// The name of a member (possibly this device) that could be confused with `name`. Devices
    /// choose their own names, so neither name proves an identity.
    pub looks_like: Option<DeviceName>,
}

redacted_debug!(JoinRequest { id });

/// The current state of pairing, both as the admitting and as the joining device.
#[derive(Clone, Debug, Default)]
pub struct PairingState {
    /// The open pairing window, if this device is inviting another.
    pub window: Option<PairingWindow>,
    /// This device's attempt to join, until it is admitted and the user has confirmed the words.
    pub join: Option<PairingJoin>,
}

/// A period during which this device accepts join requests that carry its token.
#[derive(Clone, Debug)]
pub struct PairingWindow {
    /// The token to pass to the joining device.
    pub token: PairingToken,
    /// When the window was opened. The app, not the engine, closes it when its time is up.
    pub opened_at_ms: u64,
    /// The join requests whose four words have been computed, in order of arrival.
    pub requests: Vec<JoinRequest>,
}

impl PairingWindow {
    /// The time at which the app must close the window, in Unix ms.
    #[must_use]
    pub const fn closes_at_ms(&self) -> u64 {
        self.opened_at_ms.saturating_add(timing::PAIRING_WINDOW_MS)
    }

    /// Whether the window has expired. It also counts as expired if the clock was set back to
    /// before it opened, because its age is then unknown.
    #[must_use]
    pub const fn is_over(&self, now_ms: u64) -> bool {
        now_ms >= self.closes_at_ms() || now_ms < self.opened_at_ms
    }
}

/// A join that isn't finished.
#[derive(Clone, PartialEq, Eq)]
pub struct PairingJoin {
    /// The four words to compare, or `None` while they are being computed.
    pub words: Option<[String; 4]>,
    /// Whether the user has confirmed that both screens show the same words.
    pub confirmed: bool,
    /// The progress of the join request.
    pub progress: JoinProgress,
    /// The keys of the device that issued the invitation.
    pub admitter: DeviceKeys,
}

/// How far a join has come, as far as the joining side can know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum JoinProgress {
    /// The request is queued for a retry, because the relay is unreachable or full.
    Queued,
    /// The request is on its way to the relay.
    Sending,
    /// The relay has the request; somebody must accept it. An inviting device that is offline
    /// or has restarted doesn't report that its window has closed.
    OnRelay,
    /// The request was refused for good: by the inviting device if
    /// [`Engine::join_refusal`](crate::group::Engine::join_refusal) gives a reason, else by the
    /// relay.
    Refused,
    /// This device is in the group; only the words are still to be compared.
    Admitted,
}

impl JoinProgress {
    /// The stable name of the progress.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Queued => "queued",
            Self::Sending => "sending",
            Self::OnRelay => "on_relay",
            Self::Refused => "refused",
            Self::Admitted => "admitted",
        }
    }
}

redacted_debug!(PairingJoin { confirmed });

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::{NoisePublic, SigningPublic};
    use sealpost_protocol::token::PairingSecret;

    use super::*;

    #[test]
    fn names_and_words_are_never_printed() {
        let words = ["canary"; 4].map(str::to_owned);
        let owner = SigningPublic::from_bytes([1; 32]);
        let request = JoinRequest {
            id: JoinRequestId(1),
            name: DeviceName::clean("canary", &owner),
            words: words.clone(),
            looks_like: Some(DeviceName::clean("canary", &owner)),
        };
        let join = PairingJoin {
            words: Some(words),
            confirmed: false,
            progress: JoinProgress::Queued,
            admitter: DeviceKeys {
                noise: NoisePublic::from_bytes([2; 32]),
                signing: owner,
            },
        };
        let stale = Event::StaleRequest {
            name: DeviceName::clean("canary", &owner),
            spent: Spent::Accepted,
        };
        let shown = format!("{:?} {join:?} {stale:?}", Event::JoinRequested(request));
        assert!(!shown.contains("canary"), "{shown}");
    }

    #[test]
    fn a_window_is_over_after_ten_minutes_and_whenever_the_clock_went_back() {
        let keys = DeviceKeys {
            noise: NoisePublic::from_bytes([2; 32]),
            signing: SigningPublic::from_bytes([1; 32]),
        };
        let window = |opened_at_ms| PairingWindow {
            token: PairingToken::new(keys, PairingSecret::from_bytes([3; 32])),
            opened_at_ms,
            requests: Vec::new(),
        };
        let opened = 1_790_812_800_000;
        let ten_minutes = 10 * 60 * 1_000;
        assert!(!window(opened).is_over(opened));
        assert!(!window(opened).is_over(opened + ten_minutes - 1));
        assert!(window(opened).is_over(opened + ten_minutes));
        assert!(window(opened).is_over(opened - 1));
        assert!(window(u64::MAX).is_over(u64::MAX));
    }
}
