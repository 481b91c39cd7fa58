//! The transfers of a relay, and the decision whether another one fits.
//!
//! Pure: the time and the quotas are arguments, and the caller stores what changes.
//!
//! Invariant: at most [`TRANSFERS_MAX`] transfers are live, and their charges fitted the relay's
//! quota and their token's when they were admitted.

use std::collections::BTreeMap;

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, TransferId};

use super::record::{CHARGE_BYTES_MIN, Record, State};

/// Transfers that have chunks or wait for them.
pub(super) const TRANSFERS_MAX: usize = 10_000;

/// Those of one access token, whose quota of bytes would let small ones take them all.
const TOKEN_TRANSFERS_MAX: usize = TRANSFERS_MAX / 2;

/// Tombstones. Beyond this, those that expire first are dropped early.
pub(crate) const TOMBSTONES_MAX: usize = 10_000;

/// A request to create a transfer or to resume its upload.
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
    /// The record with which the upload continues: the existing one, or a new one if it fits.
    /// `usage` returns the count and the charge of an access token's live transfers, or of all.
    pub(crate) fn admit(
        &self,
        existing: Option<&Record>,
        usage: impl Fn(Option<TokenHash>) -> (usize, u64),
        now_ms: u64,
        life_ms: u64,
    ) -> Result<Record, Rejection> {
        if let Some(record) = existing {
            record.stored()?;
            let is_same = record.layout == self.layout;
            return is_same.then(|| record.clone()).ok_or(Rejection::Malformed);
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

/// See the module.
#[derive(Default)]
pub(super) struct Ledger {
    records: BTreeMap<TransferId, Record>,
}

impl Ledger {
    pub(super) fn get(&self, id: &TransferId) -> Option<&Record> {
        self.records.get(id)
    }

    /// The record of a transfer that isn't due. One that is due is unknown even before it has
    /// been removed.
    pub(super) fn current(&self, id: &TransferId, now_ms: u64) -> Result<&Record, Rejection> {
        let record = self.get(id).filter(|record| !record.is_due(now_ms));
        record.ok_or(Rejection::TransferUnknown)
    }

    pub(super) fn insert(&mut self, id: TransferId, record: Record) {
        self.records.insert(id, record);
    }

    pub(super) fn remove(&mut self, id: &TransferId) {
        self.records.remove(id);
    }

    /// See [`UploadRequest::admit`].
    pub(super) fn admit(
        &self,
        request: &UploadRequest,
        now_ms: u64,
        life_ms: u64,
    ) -> Result<Record, Rejection> {
        let usage = |account: Option<TokenHash>| {
            let records = self.records.values();
            usage_of(records.filter(|record| account.is_none() || record.account == account))
        };
        request.admit(self.get(&request.id), usage, now_ms, life_ms)
    }

    /// How many transfers are live, and what they count against the relay's quota.
    pub(super) fn usage(&self) -> (usize, u64) {
        usage_of(self.records.values())
    }

    /// The records whose time is over.
    pub(super) fn due(&self, now_ms: u64) -> Vec<TransferId> {
        let records = self.records.iter();
        let due = records.filter(|(_, record)| record.is_due(now_ms));
        due.map(|(id, _)| *id).collect()
    }

    /// The tombstones beyond [`TOMBSTONES_MAX`].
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

fn usage_of<'a>(records: impl Iterator<Item = &'a Record>) -> (usize, u64) {
    let live = records.filter(|record| record.is_live());
    live.fold((0, 0), |(count, bytes), record| {
        (count + 1, bytes + record.charge())
    })
}

/// A quota below the minimum charge still holds one transfer.
fn fits(used: u64, charge: u64, bytes_max: u64) -> bool {
    used.saturating_add(charge) <= bytes_max.max(CHARGE_BYTES_MIN)
}

#[cfg(test)]
mod tests;
