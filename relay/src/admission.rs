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
use crate::mutex::lock;
use crate::shares::Shares;
use crate::store::{BlobId, InboxStore, PutRoom, PutTicket, Registry};

/// The checks in front of a store's inboxes.
pub struct Admission {
    store: Arc<dyn InboxStore>,
    limits: StoreLimits,
    rates: Mutex<PushRates>,
    shares: Mutex<Shares>,
    registry: Mutex<Arc<Registry>>,
}

redacted_debug!(Admission(..));

/// One envelope for one inbox.
#[non_exhaustive]
pub struct Submission {
    /// The inbox.
    pub recipient: NoisePublic,
    /// The envelope.
    pub envelope: Bytes,
    /// Selects the sender's reserved share.
    pub token: Option<DeliveryToken>,
}

redacted_debug!(Submission(..));

impl Submission {
    /// A push with or without a delivery token.
    pub fn new(recipient: NoisePublic, envelope: Bytes, token: Option<DeliveryToken>) -> Self {
        Self {
            recipient,
            envelope,
            token,
        }
    }
}

impl Admission {
    /// The checks of an open relay. `limits` are those of `store`.
    pub fn new(store: Arc<dyn InboxStore>, limits: StoreLimits, rate: PushRate) -> Self {
        Self {
            store,
            limits,
            rates: Mutex::new(PushRates::new(rate)),
            shares: Mutex::new(Shares::new(&limits)),
            registry: Mutex::default(),
        }
    }

    /// Queues a push: in the share of its token if that has room, or else within the limits that
    /// all senders have in common.
    ///
    /// # Errors
    ///
    /// The first limit that it exceeds.
    pub fn put(
        &self,
        push: Submission,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, Rejection> {
        let (recipient, registry) = (push.recipient, self.registry());
        if registry.excludes(&recipient) {
            return Err(Rejection::NotRegistered);
        }
        let charge = charged_bytes(1, push.envelope.len() as u64);
        let token = push.token.as_ref().map(DeliveryToken::hash);
        let room = match token.and_then(|token| lock(&self.shares).lease(recipient, token, charge))
        {
            Some(lease) => room.with_lease(lease),
            None if lock(&self.rates).take(recipient, now_ms) => {
                let stored = || {
                    let sums = self.store.sums();
                    charged_bytes(sums.blobs, sums.bytes)
                };
                registry.check_quota(recipient, charge, stored, |key| self.store.usage(key))?;
                room
            }
            None => return Err(Rejection::RateLimited),
        };
        let queued = self.store.put(recipient, push.envelope, room, now_ms);
        Ok(queued?)
    }

    /// Deletes acknowledged blobs. The rate limit protects storage, so a device that keeps up
    /// gets one push back for each.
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
    /// The key isn't registered, a guest asks for a new share, or the relay has no room for one.
    /// The tokens that aren't listed are revoked all the same.
    pub fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
    ) -> Result<(), Rejection> {
        let (allowance, rejection) = self.registry().share_allowance(&inbox)?;
        let all_fit = lock(&self.shares).replace(inbox, tokens, allowance);
        all_fit.then_some(()).ok_or(rejection)
    }

    /// The tokens of an inbox that have a share.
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

    /// Forgets the rates of recipients that have been silent.
    pub(crate) fn sweep(&self, now_ms: u64) {
        lock(&self.rates).sweep(now_ms);
    }
}

#[cfg(test)]
mod tests;
