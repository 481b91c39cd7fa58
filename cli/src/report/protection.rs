//! What `members` prints about forward secrecy.

use sealpost_client::view::{DeviceProtection, MemberView, ProtectionState};
use serde::Serialize;

/// The protection of a member and of its phones.
#[derive(Clone, Default, PartialEq, Serialize)]
pub(crate) struct ProtectionReport {
    /// Absent for this device, because protection is a property of two devices.
    #[serde(flatten)]
    state: Option<State>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    phones: Vec<Phone>,
}

#[derive(Clone, PartialEq, Serialize)]
struct Phone {
    name: String,
    #[serde(flatten)]
    state: State,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
struct State {
    protection: ProtectionState,
    #[serde(skip_serializing_if = "Option::is_none")]
    unconfirmed_at_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    silent_at_ms: Option<u64>,
}

impl ProtectionReport {
    /// Picks a member's entries from the result of the API's `protection`.
    pub(crate) fn new(member: &MemberView, devices: &[DeviceProtection]) -> Self {
        let mut report = Self::unknown(member);
        let is_member = |one: &&DeviceProtection| one.member.as_ref() == Some(&member.id);
        if member.is_me {
            report.phones = devices.iter().filter_map(own_phone).collect();
        } else if let Some(device) = devices.iter().find(is_member) {
            report.state = Some(device.into());
        }
        report
    }

    /// Reports that the protection of a member and of its phones isn't known.
    pub(crate) fn unknown(member: &MemberView) -> Self {
        let state = ProtectionState::Unknown.into();
        let phones = member.phones.iter().map(|name| Phone {
            name: name.clone(),
            state,
        });
        Self {
            state: (!member.is_me).then_some(state),
            phones: phones.collect(),
        }
    }
}

impl From<ProtectionState> for State {
    fn from(protection: ProtectionState) -> Self {
        Self {
            protection,
            unconfirmed_at_ms: None,
            silent_at_ms: None,
        }
    }
}

impl From<&DeviceProtection> for State {
    fn from(device: &DeviceProtection) -> Self {
        Self {
            protection: device.state,
            unconfirmed_at_ms: device.since_ms,
            silent_at_ms: device.silent_since_ms,
        }
    }
}

fn own_phone(device: &DeviceProtection) -> Option<Phone> {
    Some(Phone {
        name: device.phone.clone()?,
        state: device.into(),
    })
}
