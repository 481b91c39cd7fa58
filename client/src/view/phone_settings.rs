//! The HTTPS address for phones, and how phones are notified.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// The settings for phones.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct PhoneSettingsView {
    /// The URL under which a front end serves the port for phones.
    pub https_address: Option<String>,
    /// The push services that this computer posts to.
    pub push_hosts: Vec<String>,
    /// How each phone is notified.
    pub notifications: Vec<PhoneNotifications>,
}

/// How a phone is notified while its page is closed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct PhoneNotifications {
    /// The phone's id.
    pub phone: String,
    /// Whether it has subscribed to Web Push.
    pub push: bool,
    /// The URL of its ntfy topic.
    pub ntfy: Option<String>,
    /// Why the last notification failed: an outcome of `docs/wire/phone.md`.
    pub trouble: Option<String>,
    /// The status and reason of the push service's refusal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub push_answer: Option<String>,
    /// The same for the ntfy server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub ntfy_answer: Option<String>,
}

/// The arguments of `set_phone_address`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetPhoneAddress {
    /// The address, with or without `https://`; null removes it.
    pub url: Option<String>,
}

/// The arguments of `set_phone_port`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
pub struct SetPhonePort {
    /// The TCP port, from 1 to 65535.
    pub port: u16,
}

/// The arguments of `set_push_hosts`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetPushHosts {
    /// Entries of the form `host`, `*.suffix` or `host:port`; null restores the default list.
    pub hosts: Option<Vec<String>>,
}

/// The arguments of `set_phone_ntfy`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetPhoneNtfy {
    /// The phone's id.
    pub phone: String,
    /// The URL of the topic; null removes it.
    pub url: Option<String>,
}

/// An address at which paired phones open their page.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct PhonePage {
    /// The page's URL. It pairs nobody.
    pub url: String,
    /// The URL as a QR code: a complete SVG document.
    pub qr_svg: String,
    /// The ids of the phones that were paired there.
    pub phones: Vec<String>,
}

/// The arguments of `continue_phone`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct ContinuePhone {
    /// The known phone's id; null for a new phone.
    pub phone: Option<String>,
}
