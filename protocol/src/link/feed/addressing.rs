//! Sending from a phone to some of the group's devices. The rules are in `docs/wire/addressing.md`.

use serde::{Deserialize, Serialize};

/// A device that a phone can address a message to.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[non_exhaustive]
pub struct Device {
    /// Names it in an [`AddressedRequest`].
    pub id: String,
    /// Its name.
    pub name: String,
    /// For a phone, the name of its computer, which can read what the phone gets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub computer: Option<String>,
    /// Whether it can't be addressed, because its computer may need an update.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub is_outdated: bool,
}

/// A `msg` from a phone that limits a text, a reply or an offer of files to some devices.
///
/// It wraps that request, so that an older desktop ignores it instead of sending it to the group.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum AddressedRequest {
    /// The only kind.
    #[non_exhaustive]
    Addressed {
        /// The ids of the [`Device`]s.
        to: Vec<String>,
        /// The request.
        request: serde_json::Value,
    },
}

impl AddressedRequest {
    /// Returns the ids of the devices, and the body of the wrapped request.
    #[must_use]
    pub fn into_parts(self) -> (Vec<String>, Vec<u8>) {
        let Self::Addressed { to, request } = self;
        (to, request.to_string().into_bytes())
    }
}

body!(AddressedRequest);
redacted_debug!(Device);
