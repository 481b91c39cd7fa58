//! Validates a phone's subscription, and builds the requests for it.

use rand_core::CryptoRng;

use super::encryption::Recipient;
use super::notification::PAYLOAD_BYTES;
use super::vapid::VapidKey;
use super::{Notification, Post, PostUrl, PushHosts};
use crate::link::feed::{PushOutcome, PushSettings};

/// With these limits, every payload has room for a title and a body.
const PAGE_BYTES_MAX: usize = 600;
const LANGUAGE_BYTES_MAX: usize = 35;

/// How long the service keeps a push for a phone that is offline.
const TTL_S: u32 = 24 * 60 * 60;

/// A subscription with valid keys, whose endpoint is an HTTPS URL on an allowed host.
pub struct Subscription {
    endpoint: PostUrl,
    recipient: Recipient,
    vapid: VapidKey,
    page: String,
    language: String,
}

impl Subscription {
    /// Validates what a phone sent.
    ///
    /// # Errors
    ///
    /// [`PushOutcome::Invalid`] or [`PushOutcome::HostNotAllowed`].
    pub fn new(settings: &PushSettings, hosts: &PushHosts) -> Result<Self, PushOutcome> {
        let subscription = Self::parse(settings).ok_or(PushOutcome::Invalid)?;
        if hosts.allows(&subscription.endpoint.authority) {
            Ok(subscription)
        } else {
            Err(PushOutcome::HostNotAllowed)
        }
    }

    /// The encrypted and signed request that shows `notification`. Every body has the same size.
    ///
    /// # Errors
    ///
    /// [`PushOutcome::Invalid`] if the group's id is too long for a push.
    pub fn post(
        &self,
        notification: &Notification,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<Post, PushOutcome> {
        let payload = notification.encode(&self.page, &self.language);
        let body = self.recipient.encrypt(&payload, PAYLOAD_BYTES, rng);
        let authorization = self.vapid.authorization(&self.endpoint.origin(), now_ms);
        let (body, authorization) = body.zip(authorization).ok_or(PushOutcome::Invalid)?;
        let mut headers = vec![
            ("authorization", authorization),
            ("content-encoding", "aes128gcm".to_owned()),
            ("content-type", "application/octet-stream".to_owned()),
            ("ttl", TTL_S.to_string()),
            ("urgency", "high".to_owned()),
        ];
        if let Some(group) = &notification.group {
            headers.push(("topic", self.recipient.topic(group)));
        }
        Ok(Post {
            url: self.endpoint.clone(),
            headers,
            body,
        })
    }

    fn parse(settings: &PushSettings) -> Option<Self> {
        if !is_page(&settings.page) || !is_language(&settings.language) {
            return None;
        }
        let keys = &settings.keys;
        Some(Self {
            endpoint: PostUrl::parse(&settings.endpoint).filter(|url| url.is_tls)?,
            recipient: Recipient::parse(&keys.p256dh, &keys.auth)?,
            vapid: VapidKey::parse(&keys.vapid_secret, &keys.vapid_public)?,
            page: settings.page.clone(),
            language: settings.language.clone(),
        })
    }
}

/// The scheme may be `http`, because browsers also allow subscriptions on `localhost`.
fn is_page(text: &str) -> bool {
    text.len() <= PAGE_BYTES_MAX && PostUrl::parse(text).is_some()
}

fn is_language(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    text.len() <= LANGUAGE_BYTES_MAX && text.bytes().all(is_plain)
}

redacted_debug!(Subscription);
