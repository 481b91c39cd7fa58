//! Quota accounting for file transfers. A transfer's *charge* is the bytes that it counts against a
//! quota. This module does no I/O: the time is an argument, and the caller stores the changes.
//!
//! Invariants:
//! - at most [`TRANSFERS_MAX`] transfers are live;
//! - a transfer is created, and its charge grows, only while its full size fits on top of the
//!   others' charges. So the quotas hold, and the transfer that grew last can always finish.

use std::collections::BTreeMap;

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, TransferId};

use super::record::{CHARGE_BYTES_MIN, Record, State};

/// The limit on live transfers, which are those that are stored or still being uploaded.
pub(super) const TRANSFERS_MAX: usize = 10_000;

/// The limit per access token, so that one token's small transfers can't use up `TRANSFERS_MAX`.
const TOKEN_TRANSFERS_MAX: usize = TRANSFERS_MAX / 2;

/// The limit on records of ended transfers. Beyond it, those closest to expiry are deleted early.
pub(crate) const TOMBSTONES_MAX: usize = 10_000;

/// A request to create a transfer or to resume its upload.
#[derive(Clone)]
pub(crate) struct UploadRequest {
    pub(crate) id: TransferId,
    pub(crate) layout: Layout,
    pub(crate) recipients: Vec<TokenHash>,
    /// The relay's quota for files.
    pub(crate) bytes_max: u64,
    /// On a private relay, the sender's access tokens with their quotas. One must have room.
    pub(crate) accounts: Option<Vec<(TokenHash, u64)>>,
}

impl UploadRequest {
    /// Checks the quotas, and returns the `existing` record to resume or else a new record. `usage`
    /// returns the number and the charged bytes of the other live transfers, either for one access
    /// token or, given `None`, for the whole relay.
    pub(crate) fn admit(
        &self,
        existing: Option<&Record>,
        usage: impl Fn(Option<TokenHash>) -> (usize, u64),
        now_ms: u64,
        life_ms: u64,
    ) -> Result<Record, Rejection> {
        if let Some(record) = existing {
            record.stored()?;
            if record.layout != self.layout {
                return Err(Rejection::Malformed);
            }
            return self.check_growth(record, usage).map(|()| record.clone());
        }
        let charge = self.layout.sealed_bytes().max(CHARGE_BYTES_MIN);
        if self.layout.sealed_bytes() > self.bytes_max {
            return Err(Rejection::TooLarge);
        }
        let accounts = self.accounts.as_deref();
        let account = accounts.map(|accounts| self.choose_account(accounts, &usage));
        let account = account.transpose()?;
        let (transfers, bytes) = usage(None);
        if transfers >= TRANSFERS_MAX || !fits(bytes, charge, self.bytes_max) {
            return Err(Rejection::RelayFull);
        }
        let recipients = self.recipients.iter().map(|hash| (*hash, false));
        Ok(Record {
            state: State::Live,
            layout: self.layout,
            chunks: 0,
            expires_at_ms: now_ms.saturating_add(life_ms),
            active_at_ms: now_ms,
            account,
            recipients: recipients.collect(),
        })
    }

    /// Checks that the quotas allow `record` to store more chunks. See [`Self::admit`] for `usage`.
    pub(crate) fn check_growth(
        &self,
        record: &Record,
        usage: impl Fn(Option<TokenHash>) -> (usize, u64),
    ) -> Result<(), Rejection> {
        if record.unreserved_bytes() == 0 {
            return Ok(());
        }
        let bytes = record.layout.sealed_bytes();
        // If a quota was lowered below this transfer's size, it may finish as the only transfer.
        let has_room = |account, max: u64| fits(usage(account).1, bytes, max.max(bytes));
        // Use the quota of the token that the transfer is charged to. If the sender no longer has
        // that token, use another token's limit, so that switching tokens doesn't evade the quota.
        let accounts = self.accounts.iter().flatten();
        let own = accounts.max_by_key(|(token, _)| Some(*token) == record.account);
        if own.is_some_and(|(_, max)| record.account.is_some() && !has_room(record.account, *max)) {
            return Err(Rejection::ByteQuota);
        }
        has_room(None, self.bytes_max)
            .then_some(())
            .ok_or(Rejection::RelayFull)
    }

    fn choose_account(
        &self,
        accounts: &[(TokenHash, u64)],
        usage: impl Fn(Option<TokenHash>) -> (usize, u64),
    ) -> Result<TokenHash, Rejection> {
        let bytes = self.layout.sealed_bytes();
        let mut rejection = Rejection::TooLarge;
        for (account, bytes_max) in accounts.iter().filter(|(_, max)| bytes <= *max) {
            let (count, used) = usage(Some(*account));
            if count < TOKEN_TRANSFERS_MAX && fits(used, bytes.max(CHARGE_BYTES_MIN), *bytes_max) {
                return Ok(*account);
            }
            rejection = Rejection::ByteQuota;
        }
        Err(rejection)
    }
}

#[derive(Default)]
pub(super) struct Ledger {
    records: BTreeMap<TransferId, Record>,
    /// The bytes reserved for each transfer whose updated record is still being written to disk.
    growing: BTreeMap<TransferId, u64>,
}

impl Ledger {
    pub(super) fn get(&self, id: &TransferId) -> Option<&Record> {
        self.records.get(id)
    }

    /// Returns a transfer's record. An expired one is reported as unknown even before its removal.
    pub(super) fn current(&self, id: &TransferId, now_ms: u64) -> Result<&Record, Rejection> {
        let record = self.get(id).filter(|record| !record.is_due(now_ms));
        record.ok_or(Rejection::TransferUnknown)
    }

    pub(super) fn insert(&mut self, id: TransferId, record: Record) {
        self.growing.remove(&id);
        self.records.insert(id, record);
    }

    pub(super) fn remove(&mut self, id: &TransferId) {
        self.growing.remove(id);
        self.records.remove(id);
    }

    pub(super) fn admit(
        &self,
        request: &UploadRequest,
        now_ms: u64,
        life_ms: u64,
    ) -> Result<Record, Rejection> {
        let usage = |account| self.usage_of(account, Some(request.id));
        request.admit(self.get(&request.id), usage, now_ms, life_ms)
    }

    /// Reserves quota for the updated record `next`. The caller then saves and inserts that record.
    pub(super) fn grow(&mut self, request: &UploadRequest, next: &Record) -> Result<(), Rejection> {
        let record = self.get(&request.id).ok_or(Rejection::TransferUnknown)?;
        request.check_growth(record, |account| self.usage_of(account, Some(request.id)))?;
        self.growing.insert(request.id, next.charge());
        Ok(())
    }

    /// Returns the number of live transfers, and the bytes they count against the relay's quota.
    pub(super) fn usage(&self) -> (usize, u64) {
        self.usage_of(None, None)
    }

    fn usage_of(&self, account: Option<TokenHash>, except: Option<TransferId>) -> (usize, u64) {
        let counted = self.records.iter().filter(|(id, record)| {
            record.is_live()
                && Some(**id) != except
                && (account.is_none() || record.account == account)
        });
        counted.fold((0, 0), |(count, bytes), (id, record)| {
            let charge = self.growing.get(id).copied().unwrap_or(record.charge());
            (count + 1, bytes + charge)
        })
    }

    /// Returns the transfers that have expired or whose upload was abandoned.
    pub(super) fn due(&self, now_ms: u64, due_ms: u64) -> Vec<TransferId> {
        let records = self.records.iter();
        let due = records.filter(|(_, record)| record.is_due_by(now_ms, due_ms));
        due.map(|(id, _)| *id).collect()
    }

    pub(super) fn latest_activity_ms(&self) -> Option<u64> {
        self.records.values().map(|one| one.active_at_ms).max()
    }

    /// Returns the ended transfers that exceed [`TOMBSTONES_MAX`], picking those closest to expiry.
    pub(super) fn surplus_tombstones(&self) -> Vec<TransferId> {
        let ended = self.records.iter().filter(|(_, record)| !record.is_live());
        let mut ended = Vec::from_iter(ended.map(|(id, record)| (record.expires_at_ms, id)));
        let surplus = ended.len().saturating_sub(TOMBSTONES_MAX);
        if surplus > 0 {
            ended.select_nth_unstable(surplus);
        }
        ended.iter().take(surplus).map(|(_, id)| **id).collect()
    }
}

/// Returns whether `charge` more bytes fit. A quota below the minimum charge is rounded up to it.
fn fits(used: u64, charge: u64, bytes_max: u64) -> bool {
    used.saturating_add(charge) <= bytes_max.max(CHARGE_BYTES_MIN)
}

#[cfg(test)]
mod tests;
