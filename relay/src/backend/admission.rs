//! Decides which pushes are stored: registration, push rates and reserved shares.
//!
//! It reads no clock and no disk, so the simulation runs the same code as the relay. The order of
//! its checks is in `docs/wire/sessions.md`.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use sealpost_protocol::access::{DeliveryToken, TokenHash};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use crate::limits::{PushRate, PushRates, StoreLimits, charged_bytes};
use crate::os::lock;
use crate::store::shares::Shares;
use crate::store::{BlobId, InboxStore, PutRoom, PutTicket, Registry};

/// Checks registration, rate limits and quotas before it passes a push to the store.
pub struct Admission {
    store: Arc<dyn InboxStore>,
    limits: StoreLimits,
    rates: Mutex<PushRates>,
    shares: Mutex<Shares>,
    registry: Mutex<Arc<Registry>>,
}

redacted_debug!(Admission(..));

/// A pushed envelope and its recipient, before any admission check.
pub struct Submission {
    /// The key of the device whose inbox receives the envelope.
    pub recipient: NoisePublic,
    /// The encrypted message, which the relay treats as opaque bytes.
    pub envelope: Bytes,
    /// The sender's delivery token, which selects the inbox space reserved for that sender.
    pub token: Option<DeliveryToken>,
}

redacted_debug!(Submission(..));

impl Submission {
    /// Creates a push, with or without a delivery token.
    pub fn new(recipient: NoisePublic, envelope: Bytes, token: Option<DeliveryToken>) -> Self {
        Self {
            recipient,
            envelope,
            token,
        }
    }
}

impl Admission {
    /// Creates the checks for an open relay. `limits` must be those that `store` was opened with.
    pub fn new(store: Arc<dyn InboxStore>, limits: StoreLimits, rate: PushRate) -> Self {
        Self {
            store,
            limits,
            rates: Mutex::new(PushRates::new(rate)),
            shares: Mutex::new(Shares::new(&limits)),
            registry: Mutex::default(),
        }
    }

    /// Queues a push. If its delivery token has a reserved share with room, the push uses that
    /// share. Otherwise it is subject to the rate limit and the quotas that apply to all senders.
    ///
    /// # Errors
    ///
    /// Returns the rejection for the first check that fails.
    pub fn put(
        &self,
        push: Submission,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, Rejection> {
        let room = self.admit(&push, room, now_ms)?;
        let queued = self.store.put(push.recipient, push.envelope, room, now_ms);
        Ok(queued?)
    }

    /// Runs the checks of [`Self::put`], and returns the reservation to pass to the store.
    pub(crate) fn admit(
        &self,
        push: &Submission,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutRoom, Rejection> {
        let (recipient, registry) = (push.recipient, self.registry());
        if registry.excludes(&recipient) {
            return Err(Rejection::NotRegistered);
        }
        let charge = charged_bytes(1, push.envelope.len() as u64);
        let token = push.token.as_ref().map(DeliveryToken::hash);
        match token.and_then(|token| lock(&self.shares).lease(recipient, token, charge)) {
            Some(lease) => Ok(room.with_lease(lease)),
            None if lock(&self.rates).take(recipient, now_ms) => {
                let stored = || {
                    let sums = self.store.sums();
                    charged_bytes(sums.blobs, sums.bytes)
                };
                registry.check_quota(recipient, charge, stored, |key| self.store.usage(key))?;
                Ok(room)
            }
            None => Err(Rejection::RateLimited),
        }
    }

    /// Deletes acknowledged blobs. If the remaining backlog is short, each acknowledgement refunds
    /// one push to the device's rate limit, because that limit exists only to protect storage.
    pub fn acknowledge(&self, device: NoisePublic, blobs: &[BlobId]) {
        self.store.delete_all(device, blobs);
        let backlog = self.store.usage(device);
        if backlog.is_short() {
            lock(&self.rates).refill(&device, blobs.len() as u64);
        }
    }

    /// Replaces the delivery tokens of an inbox.
    ///
    /// # Errors
    ///
    /// Fails if the key isn't registered, a guest asks for a new share, or the relay has no room
    /// for one. The tokens that aren't listed are revoked even if a new one gets no share.
    pub fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
    ) -> Result<(), Rejection> {
        let (allowance, rejection) = self.registry().share_allowance(&inbox)?;
        let all_fit = lock(&self.shares).replace(inbox, tokens, allowance);
        all_fit.then_some(()).ok_or(rejection)
    }

    /// Returns the delivery tokens for which `inbox` has reserved space.
    pub(crate) fn delivery_tokens(&self, inbox: &NoisePublic) -> Vec<TokenHash> {
        lock(&self.shares).tokens(inbox)
    }

    /// Revokes the delivery tokens of the inboxes that `is_gone` selects.
    pub(crate) fn revoke_shares(&self, is_gone: impl Fn(&NoisePublic) -> bool) {
        lock(&self.shares).retain(|inbox| !is_gone(inbox));
    }

    pub(crate) fn is_inbox_full(&self, inbox: NoisePublic) -> bool {
        self.limits.is_inbox_full(self.store.usage(inbox))
    }

    pub(crate) fn registry(&self) -> Arc<Registry> {
        Arc::clone(&lock(&self.registry))
    }

    pub(crate) fn set_registry(&self, registry: Registry) {
        self.revoke_shares(|inbox| registry.excludes(inbox));
        *lock(&self.registry) = Arc::new(registry);
    }

    /// Drops the rate limiter's entries for recipients without recent pushes.
    pub(crate) fn sweep(&self, now_ms: u64) {
        lock(&self.rates).sweep(now_ms);
    }
}

#[cfg(test)]
mod tests;
