//! The HTTP requests that notify a phone whose page is closed: Web Push (RFC 8030) and ntfy.
//!
//! This module builds a [`Post`] and sends nothing. The phone chooses its endpoint, so only a
//! [`Subscription`] can make a request for it, and that needs an HTTPS URL on one of the
//! [`PushHosts`]. The formats are in `docs/wire/notifications.md`.

mod encryption;
mod hosts;
mod notification;
mod ntfy;
mod subscription;
#[cfg(test)]
mod tests;
mod url;
mod vapid;

pub use self::encryption::decrypt;
pub use self::hosts::{InvalidPushHost, PushHosts};
pub use self::notification::Notification;
pub use self::ntfy::{NtfyError, NtfyTopic};
pub use self::subscription::Subscription;
pub use self::url::PostUrl;
pub use self::vapid::TokenCache;

/// The size of an uncompressed P-256 public key.
const PUBLIC_KEY_BYTES: usize = 65;

/// A POST request to a push service or an ntfy server.
#[derive(Clone, PartialEq, Eq)]
pub struct Post {
    /// Where it goes.
    pub url: PostUrl,
    /// The headers, with lower-case names. The sender adds `Host` and `Content-Length`.
    pub headers: Vec<(&'static str, String)>,
    /// The body.
    pub body: Vec<u8>,
}

redacted_debug!(Post);
