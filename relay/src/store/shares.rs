//! Reserved inbox space. Each delivery token gets a *share*, which only its holder can fill.
//!
//! A share is set aside when its token is registered, so a later flood of pushes can't take it
//! away. It needs no rate limit: its space is freed only as fast as the recipient acknowledges.
//!
//! Invariant: all shares together hold at most a quarter of the store's byte limit, or
//! [`SHARES_MIN`] shares. A revoked share counts until its last blob is gone, also against the
//! [`EXTENSION_KEYS_MAX`] shares of its inbox. Which blobs are in a share isn't stored, so after a
//! restart every share is empty.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::EXTENSION_KEYS_MAX;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::limits::{SHARE_BYTES_MAX, SHARES_MIN, StoreLimits};

pub(crate) struct Shares {
    inboxes: BTreeMap<NoisePublic, Vec<(TokenHash, Arc<Share>)>>,
    /// Revoked shares that still hold blobs.
    draining: Vec<(NoisePublic, Weak<Share>)>,
    slots: Arc<Semaphore>,
    limits: ShareLimits,
}

/// How many shares a relay has, and how large they are.
#[derive(Clone, Copy)]
pub(crate) struct ShareLimits {
    pub(crate) count: u64,
    pub(crate) bytes_each: u64,
    /// The minimum bytes charged per blob, so that a share holds no more blobs than an inbox may.
    pub(crate) charge_min: u64,
}

impl ShareLimits {
    pub(crate) fn of(limits: &StoreLimits) -> Self {
        let bytes_each = limits.inbox_bytes_max.clamp(1, SHARE_BYTES_MAX);
        Self {
            count: (limits.total_bytes_max / 4 / SHARE_BYTES_MAX).max(SHARES_MIN),
            bytes_each,
            charge_min: bytes_each / limits.inbox_blobs_max.max(1),
        }
    }

    /// Returns whether an inbox with `allowance` may get a new share while `free` are unallocated.
    pub(crate) const fn allow(self, allowance: Allowance, free: u64) -> bool {
        match allowance {
            Allowance::All => free > 0,
            Allowance::Half => free > self.count / 2,
            Allowance::Nothing => false,
        }
    }
}

/// Whether an inbox may reserve new shares for its senders.
#[derive(Clone, Copy)]
pub(crate) enum Allowance {
    /// The inbox may take any free share.
    All,
    /// The inbox may take a share only if half of all shares stay free for registered keys.
    Half,
    /// The inbox gets no new share, and can only keep or revoke its existing ones.
    Nothing,
}

#[derive(Debug)]
struct Share {
    bytes: Arc<Semaphore>,
    _slot: OwnedSemaphorePermit,
}

/// The space of one blob in a share. Dropping it frees the space.
#[derive(Debug)]
pub(crate) struct ShareLease {
    _bytes: OwnedSemaphorePermit,
    _share: Arc<Share>,
}

impl Shares {
    pub(crate) fn new(limits: &StoreLimits) -> Self {
        let limits = ShareLimits::of(limits);
        Self {
            inboxes: BTreeMap::new(),
            draining: Vec::new(),
            slots: semaphore(limits.count),
            limits,
        }
    }

    /// Replaces the tokens of an inbox, and returns whether each has a share.
    pub(crate) fn replace(
        &mut self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
        allowance: Allowance,
    ) -> bool {
        let mut shares = self.inboxes.remove(&inbox).unwrap_or_default();
        let revoked = shares.extract_if(.., |(token, _)| !tokens.contains(token));
        self.draining
            .extend(revoked.map(|(_, share)| (inbox, Arc::downgrade(&share))));
        self.draining.retain(|(_, share)| share.strong_count() > 0);
        let draining = self
            .draining
            .iter()
            .filter(|(key, _)| *key == inbox)
            .count();
        let all_fit = tokens.iter().all(|token| {
            let exists = shares.iter().any(|(known, _)| known == token);
            exists
                || (shares.len() + draining < EXTENSION_KEYS_MAX
                    && self
                        .allot(allowance)
                        .map(|share| shares.push((*token, share)))
                        .is_some())
        });
        if !shares.is_empty() {
            self.inboxes.insert(inbox, shares);
        }
        all_fit
    }

    /// Takes space for one blob, if the inbox has this token and its share has room.
    pub(crate) fn lease(
        &self,
        inbox: NoisePublic,
        token: TokenHash,
        charge: u64,
    ) -> Option<ShareLease> {
        let shares = self.inboxes.get(&inbox)?;
        let (_, share) = shares.iter().find(|(known, _)| *known == token)?;
        let charge = u32::try_from(charge.max(self.limits.charge_min)).ok()?;
        Some(ShareLease {
            _bytes: Arc::clone(&share.bytes)
                .try_acquire_many_owned(charge)
                .ok()?,
            _share: Arc::clone(share),
        })
    }

    pub(crate) fn tokens(&self, inbox: &NoisePublic) -> Vec<TokenHash> {
        let shares = self.inboxes.get(inbox).into_iter().flatten();
        shares.map(|(token, _)| *token).collect()
    }

    pub(crate) fn retain(&mut self, keep: impl Fn(&NoisePublic) -> bool) {
        self.inboxes.retain(|inbox, _| keep(inbox));
    }

    fn allot(&self, allowance: Allowance) -> Option<Arc<Share>> {
        let free = self.slots.available_permits() as u64;
        if !self.limits.allow(allowance, free) {
            return None;
        }
        Some(Arc::new(Share {
            _slot: Arc::clone(&self.slots).try_acquire_owned().ok()?,
            bytes: semaphore(self.limits.bytes_each),
        }))
    }
}

fn semaphore(permits: u64) -> Arc<Semaphore> {
    let permits = usize::try_from(permits).unwrap_or(usize::MAX);
    Arc::new(Semaphore::new(permits.min(Semaphore::MAX_PERMITS)))
}
