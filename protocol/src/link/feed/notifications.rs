//! The bodies with which a phone controls its notifications (`docs/wire/notifications.md`).

use serde::{Deserialize, Serialize};
use zeroize::Zeroize as _;

/// The collapse key of [`NotificationAnswer::Notifications`].
pub const NOTIFICATIONS_KEY: &str = "notifications";

/// From phone to desktop.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum NotificationRequest {
    /// A `state`: replaces the phone's subscription.
    Push {
        /// `None` turns Web Push off.
        subscription: Option<PushSettings>,
    },
    /// A `state`: the visible page has these messages, so they need no notification.
    Seen {
        /// The group.
        group: String,
        /// The newest position that the page knows.
        position: u64,
    },
    /// A `msg`: asks for a test notification.
    TestPush,
}

/// From desktop to phone.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum NotificationAnswer {
    /// A `msg`: the answer to [`NotificationRequest::TestPush`].
    PushTested {
        /// What became of the test.
        outcome: PushOutcome,
    },
    /// A `state`: how the desktop notifies this phone.
    #[serde(rename_all = "camelCase")]
    Notifications {
        /// Whether it has a Web Push subscription.
        push: bool,
        /// Whether it has an ntfy topic.
        ntfy: bool,
        /// Why the latest attempt failed, if it did.
        trouble: Option<PushOutcome>,
        /// The status and reason with which the push service refused the latest request.
        #[serde(skip_serializing_if = "Option::is_none")]
        push_answer: Option<String>,
        /// The same for the ntfy server.
        #[serde(skip_serializing_if = "Option::is_none")]
        ntfy_answer: Option<String>,
        /// The URL of the ntfy topic, without credentials.
        #[serde(skip_serializing_if = "Option::is_none")]
        ntfy_topic: Option<String>,
    },
}

/// A subscription as the phone sends it. [`crate::web_push::Subscription::new`] validates it.
///
/// Missing fields are empty, so that an incomplete subscription is reported and not ignored.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct PushSettings {
    /// The URL that the push service gave to the browser.
    pub endpoint: String,
    #[serde(flatten)]
    pub(crate) keys: Box<PushKeys>,
    /// The URL of the page, which a tap opens.
    pub page: String,
    /// How much a notification shows.
    pub show: Show,
    /// The language of the page, such as `en`.
    pub language: String,
    /// The groups that are muted on the phone.
    pub muted: Vec<String>,
}

/// The keys of a subscription, in base64url.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PushKeys {
    #[serde(default)]
    pub(crate) p256dh: String,
    #[serde(default)]
    pub(crate) auth: String,
    #[serde(default)]
    pub(crate) vapid_secret: String,
    #[serde(default)]
    pub(crate) vapid_public: String,
}

impl Drop for PushKeys {
    fn drop(&mut self) {
        self.auth.zeroize();
        self.vapid_secret.zeroize();
    }
}

/// How much a notification shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Show {
    /// The names and the text.
    Text,
    /// The names of the group and the sender.
    #[default]
    Names,
    /// Only that there is a message. A level that this build doesn't know shows no more.
    #[serde(other)]
    Nothing,
}

/// What became of an attempt to notify a phone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PushOutcome {
    /// The service took the notification, which doesn't prove that the phone got it.
    Accepted,
    /// The phone has neither a subscription nor a topic.
    NotSubscribed,
    /// The endpoint's host isn't on the desktop's list.
    HostNotAllowed,
    /// A URL or a key of the subscription is malformed.
    Invalid,
    /// The service doesn't know the subscription any more.
    Gone,
    /// The service asks for a pause.
    RateLimited,
    /// The service didn't answer, or has a temporary fault.
    Unreachable,
    /// The service refused it for another reason, or this build doesn't know the outcome.
    #[serde(other)]
    Refused,
}

impl PushOutcome {
    /// Its name in JSON.
    #[must_use]
    pub fn code(self) -> String {
        let name = serde_json::to_value(self).unwrap_or_default();
        name.as_str().unwrap_or_default().to_owned()
    }
}

body!(NotificationRequest);
body!(NotificationAnswer);
redacted_debug!(PushSettings);

#[cfg(test)]
mod tests;
