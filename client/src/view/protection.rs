//! Which of a group's devices have forward secrecy with this one.

use sealpost_engine::Protection;
use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// Whether the messages between this computer and another device have forward secrecy.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DeviceProtection {
    /// The other member's id; null for a phone.
    pub member: Option<String>,
    /// The name of this computer's phone; null for a member.
    pub phone: Option<String>,
    /// Whether they have it, or why not.
    pub state: ProtectionState,
    /// Since when the new key has been waiting, in the state `unconfirmed`.
    pub since_ms: Option<u64>,
    /// Since when a member that doesn't answer hasn't been heard. It is never `protected`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub silent_since_ms: Option<u64>,
}

impl DeviceProtection {
    pub(crate) fn of_member(id: String, protection: Protection) -> Self {
        Self::new(Some(id), None, Some(protection))
    }

    pub(crate) fn of_phone(name: String, protection: Option<Protection>) -> Self {
        Self::new(None, Some(name), protection)
    }

    fn new(member: Option<String>, phone: Option<String>, protection: Option<Protection>) -> Self {
        let (state, since_ms) = match protection {
            Some(Protection::Protected) => (ProtectionState::Protected, None),
            Some(Protection::Waiting) => (ProtectionState::Waiting, None),
            Some(Protection::TooOld) => (ProtectionState::TooOld, None),
            Some(Protection::Unconfirmed { since_ms }) => {
                (ProtectionState::Unconfirmed, Some(since_ms))
            }
            // This includes a silent member, which `silent_since_ms` tells apart.
            _ => (ProtectionState::Unknown, None),
        };
        Self {
            member,
            phone,
            state,
            since_ms,
            silent_since_ms: None,
        }
    }
}

/// Whether messages have forward secrecy. They are end-to-end encrypted in every state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum ProtectionState {
    /// Both devices replace their keys, and erase the old ones.
    Protected,
    /// The devices haven't exchanged keys yet.
    Waiting,
    /// The other device needs an update.
    TooOld,
    /// The other device hasn't confirmed a new key, so the old one can't be erased.
    Unconfirmed,
    /// This computer can't tell.
    Unknown,
}
