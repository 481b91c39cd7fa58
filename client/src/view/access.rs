//! Private relays: access tokens, who uses the embedded relay, and why a relay rejects a group.

use sealpost_protocol::extension::Rejection;
use serde::{Deserialize, Serialize};
use ts_rs::TS;
use zeroize::{Zeroize, ZeroizeOnDrop};

/// Why a relay doesn't take a copy, or doesn't serve this device. The engine keeps retrying.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum RelayRejection {
    /// The recipient's inbox has reached its limit.
    InboxFull,
    /// The recipient's inbox gets too many pushes.
    RateLimited,
    /// The relay's store or disk is full.
    RelayFull,
    /// The relay is private and doesn't know the device.
    NotRegistered,
    /// The group's access token was revoked.
    TokenUnknown,
    /// The access token has as many devices as it may.
    DeviceQuota,
    /// The access token's inboxes hold as many bytes as they may.
    ByteQuota,
    /// The relay gave no specific reason.
    Unavailable,
}

impl From<Rejection> for RelayRejection {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            Rejection::InboxFull => Self::InboxFull,
            Rejection::RateLimited => Self::RateLimited,
            Rejection::RelayFull => Self::RelayFull,
            Rejection::NotRegistered => Self::NotRegistered,
            Rejection::TokenUnknown => Self::TokenUnknown,
            Rejection::DeviceQuota => Self::DeviceQuota,
            Rejection::ByteQuota => Self::ByteQuota,
            _ => Self::Unavailable,
        }
    }
}

/// A recipient with a membership change or a rejected copy that the relay hasn't taken.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct WaitingView {
    /// The Member ID. The device may have been removed.
    pub member: String,
    /// Its name; empty if that isn't known.
    pub name: String,
    /// Whether a membership change, such as a removal, waits for it.
    pub has_manifest: bool,
    /// Why the relay rejected the last push.
    pub rejection: Option<RelayRejection>,
}

/// What keeps a relay that answers from serving a group.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Obstacle {
    /// The reason.
    pub rejection: RelayRejection,
    /// The recipient's name; null if it concerns this device or the whole relay.
    pub name: Option<String>,
}

/// The result of `check_relay`. All is false or empty for a relay without extensions.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayCheck {
    /// Whether the relay is private. A test then skips the steps `push` and `receive`.
    pub is_private: bool,
    /// How many of its inboxes are full, whoever owns them.
    pub full_inboxes: u64,
    /// The most important obstacle.
    pub obstacle: Option<Obstacle>,
    /// Whether it was reached through a proxy.
    pub is_proxied: bool,
    /// Whether it was reached over WebSocket, because its own ports weren't.
    pub uses_websocket: bool,
    /// Why it can't be reached from outside, if it runs in this app and the user wants that.
    pub outside_failure: Option<crate::error::Error>,
}

/// The arguments of `set_access_token`. Erased from memory when dropped.
#[derive(Serialize, Deserialize, TS, Zeroize, ZeroizeOnDrop)]
#[serde(rename_all = "camelCase")]
pub struct SetAccessToken {
    /// The group.
    pub group: String,
    /// The token, with or without text around it.
    pub access_token: String,
}

/// Who uses the relay on this computer.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayUsers {
    /// Whether only registered devices have an inbox.
    pub is_private: bool,
    /// The groups of this profile.
    pub own: OwnGroups,
    /// The groups that were given a token, by name.
    pub allowed: Vec<AllowedGroup>,
    /// Unregistered devices that connected in the last 30 days while the relay was open.
    pub unknown_devices: usize,
}

/// What the groups of this profile use of its relay.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct OwnGroups {
    /// Their names.
    pub groups: Vec<String>,
    /// Their registered devices.
    pub devices: usize,
    /// The bytes that wait for those.
    pub bytes: u64,
}

/// An access token of the relay on this computer, and what it uses.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct AllowedGroup {
    /// The token's name.
    pub name: String,
    /// Its registered devices.
    pub devices: usize,
    /// How many it may register.
    pub devices_max: u32,
    /// The bytes that wait for them.
    pub bytes: u64,
    /// How many may wait.
    pub bytes_max: u64,
    /// When it was created.
    pub created_at_ms: u64,
}

/// The arguments of `set_relay_private`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SetRelayPrivate {
    /// Whether only registered devices are to have an inbox.
    pub is_private: bool,
    /// Whether to register the unknown devices first.
    pub keep_devices: bool,
}

/// The arguments of `allow_group` and `revoke_group`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct RelayUserName {
    /// The token's name.
    pub name: String,
}

/// The result of `allow_group`. The relay stores only the token's hash.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct NewAccessToken {
    /// The name as it was stored.
    pub name: String,
    /// The token.
    pub access_token: String,
}
