//! What `status` prints about a group's other devices.

use sealpost_client::view::{DeviceState, Reach};
use serde::Serialize;

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct DeviceReport {
    /// Absent for a phone.
    #[serde(skip_serializing_if = "Option::is_none")]
    member: Option<String>,
    name: String,
    reach: Reach,
    #[serde(skip_serializing_if = "Option::is_none")]
    heard_at_ms: Option<u64>,
    waiting: u64,
    waiting_here: u64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unconfirmed_removals: Vec<Removal>,
}

#[derive(Clone, PartialEq, Serialize)]
struct Removal {
    name: String,
}

impl From<DeviceState> for DeviceReport {
    fn from(device: DeviceState) -> Self {
        let removals = device.unconfirmed_removals.into_iter();
        Self {
            member: device.member,
            name: device.name,
            reach: device.reach,
            heard_at_ms: device.last_heard_ms,
            waiting: device.waiting,
            waiting_here: device.waiting_here,
            unconfirmed_removals: removals.map(|name| Removal { name }).collect(),
        }
    }
}
