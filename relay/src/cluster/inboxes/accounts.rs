//! Decides which pushes of a batch are stored, from the rows that its transaction has read.
//!
//! The limits are those of [`crate::Admission`], with one difference in their order: a reserved
//! share is used only when the common limits refuse a push. So the database links a blob to its
//! sender's token only when it has to.

use std::collections::BTreeMap;

use bytes::Bytes;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use crate::cluster::totals::Totals;
use crate::config::Config;
use crate::limits::{InboxUsage, Rate, StoreLimits, TokenBucket, charged_bytes};
use crate::store::shares::ShareLimits;
use crate::store::{Registry, Seconds, check_room};

pub(super) struct Push {
    pub(super) recipient: NoisePublic,
    pub(super) envelope: Bytes,
    pub(super) token: Option<TokenHash>,
    pub(super) expires_at: Seconds,
    pub(super) now_ms: u64,
    /// Whether this push may be stored only if the one before it is.
    pub(super) needs_previous: bool,
}

impl Push {
    pub(super) fn charge(&self) -> u64 {
        charged_bytes(1, self.envelope.len() as u64)
    }
}

/// The decision on a push. `Ok` holds the token of the reserved share that it uses, if any.
pub(super) type Verdict = Result<Option<TokenHash>, Rejection>;

#[derive(Clone, Copy)]
pub(super) struct Rules {
    limits: StoreLimits,
    rate: Rate,
    pub(super) shares: ShareLimits,
}

impl Rules {
    pub(super) fn of(config: &Config) -> Self {
        Self {
            limits: config.store,
            rate: config.sessions.push_rate.as_rate(),
            shares: ShareLimits::of(&config.store),
        }
    }
}

/// A row of `recipients`.
#[derive(Clone, Copy, Default)]
pub(super) struct Account {
    pub(super) blobs: u64,
    pub(super) bytes: u64,
    pub(super) first_expiry: Option<Seconds>,
    pub(super) bucket: Option<TokenBucket>,
    /// Whether the inbox's device is connected to this relay.
    pub(super) is_watched: bool,
}

impl Account {
    fn usage(&self) -> InboxUsage {
        InboxUsage {
            blobs: self.blobs,
            bytes: charged_bytes(self.blobs, self.bytes),
            is_watched: self.is_watched,
        }
    }
}

/// The usage that one transaction has read, which is updated as its pushes are admitted.
pub(super) struct Accounts {
    pub(super) rules: Rules,
    pub(super) totals: Totals,
    /// The inboxes whose rows the transaction has locked.
    pub(super) locked: BTreeMap<NoisePublic, Account>,
    /// Further inboxes that count against the same access tokens.
    pub(super) related: BTreeMap<NoisePublic, Account>,
    /// The bytes used in the reserved share of each valid delivery token in the batch.
    pub(super) shares: BTreeMap<(NoisePublic, TokenHash), u64>,
}

impl Accounts {
    /// Subtracts a deleted blob from the usage. If the backlog is short, an acknowledgement also
    /// refunds one push to the rate limit, because that limit exists only to protect storage.
    pub(super) fn remove(&mut self, key: NoisePublic, bytes: u64, is_acknowledged: bool) {
        let (account, sums) = (
            self.locked.entry(key).or_default(),
            &mut self.totals.inboxes,
        );
        account.blobs = account.blobs.saturating_sub(1);
        account.bytes = account.bytes.saturating_sub(bytes);
        sums.blobs = sums.blobs.saturating_sub(1);
        sums.bytes = sums.bytes.saturating_sub(bytes);
        sums.inboxes = sums.inboxes.saturating_sub((account.blobs == 0).into());
        let keeps_up = is_acknowledged && account.usage().is_short();
        if let Some(bucket) = account.bucket.as_mut().filter(|_| keeps_up) {
            bucket.refill(self.rules.rate, 1);
        }
    }

    /// Decides on each push in turn. One that needs a refused push is refused for the same reason,
    /// and counts against no limit.
    pub(super) fn admit_all(&mut self, pushes: &[Push], registry: &Registry) -> Vec<Verdict> {
        let mut verdicts: Vec<Verdict> = Vec::with_capacity(pushes.len());
        for push in pushes {
            verdicts.push(match verdicts.last() {
                Some(&Err(rejection)) if push.needs_previous => Err(rejection),
                _ => self.admit(push, registry),
            });
        }
        verdicts
    }

    /// Decides whether to store a push, and if so adds it to the usage.
    fn admit(&mut self, push: &Push, registry: &Registry) -> Verdict {
        let share = match self.check(push, registry) {
            Ok(()) => None,
            Err(rejection) => Some(self.take_share(push).ok_or(rejection)?),
        };
        let (account, sums) = (
            self.locked.entry(push.recipient).or_default(),
            &mut self.totals.inboxes,
        );
        let first = account.first_expiry.filter(|_| account.blobs > 0);
        account.first_expiry =
            Some(first.map_or(push.expires_at, |first| first.min(push.expires_at)));
        sums.inboxes += u64::from(account.blobs == 0);
        (account.blobs, sums.blobs) = (account.blobs + 1, sums.blobs + 1);
        account.bytes += push.envelope.len() as u64;
        sums.bytes += push.envelope.len() as u64;
        Ok(share)
    }

    fn check(&mut self, push: &Push, registry: &Registry) -> Result<(), Rejection> {
        let (rate, account) = (
            self.rules.rate,
            self.locked.entry(push.recipient).or_default(),
        );
        let bucket = account
            .bucket
            .get_or_insert(TokenBucket::full(rate, push.now_ms));
        bucket.fill(rate, push.now_ms);
        if !bucket.take(rate) {
            return Err(Rejection::RateLimited);
        }
        let usage = |key: NoisePublic| {
            let account = self.locked.get(&key).or_else(|| self.related.get(&key));
            account.map(Account::usage).unwrap_or_default()
        };
        let (sums, charge) = (self.totals.inboxes, push.charge());
        let stored = || charged_bytes(sums.blobs, sums.bytes);
        registry.check_quota(push.recipient, charge, stored, usage)?;
        Ok(check_room(
            &self.rules.limits,
            usage(push.recipient),
            self.totals.charged(),
            sums.inboxes,
            charge,
        )?)
    }

    fn take_share(&mut self, push: &Push) -> Option<TokenHash> {
        let (token, limits) = (push.token?, self.rules.shares);
        let used = self.shares.get_mut(&(push.recipient, token))?;
        let with_it = *used + push.charge().max(limits.charge_min);
        *used = Some(with_it).filter(|bytes| *bytes <= limits.bytes_each)?;
        Some(token)
    }
}
