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
pub(super) const TOMBSTONES_MAX: usize = 10_000;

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

    /// The record with which an upload continues: the existing one, or a new one if it fits.
    pub(super) fn admit(
        &self,
        request: &UploadRequest,
        now_ms: u64,
        life_ms: u64,
    ) -> Result<Record, Rejection> {
        if let Some(record) = self.get(&request.id) {
            record.stored()?;
            let is_same = record.layout == request.layout;
            return is_same.then(|| record.clone()).ok_or(Rejection::Malformed);
        }
        let charge = request.layout.sealed_bytes().max(CHARGE_BYTES_MIN);
        if request.layout.sealed_bytes() > request.bytes_max {
            return Err(Rejection::TooLarge);
        }
        let accounts = request.accounts.as_deref();
        let account = accounts.map(|accounts| self.choose_account(accounts, request.layout));
        let account = account.transpose()?;
        let (transfers, bytes) = self.usage();
        if transfers >= TRANSFERS_MAX || !fits(bytes, charge, request.bytes_max) {
            return Err(Rejection::RelayFull);
        }
        let recipients = request.recipients.iter().map(|hash| (*hash, false));
        Ok(Record {
            state: State::Live,
            layout: request.layout,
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
        layout: Layout,
    ) -> Result<TokenHash, Rejection> {
        let bytes = layout.sealed_bytes();
        let mut rejection = Rejection::TooLarge;
        for (account, bytes_max) in accounts.iter().filter(|(_, max)| bytes <= *max) {
            let records = self.records.values();
            let own = records.filter(|record| record.account == Some(*account));
            let (count, used) = usage_of(own);
            if count < TOKEN_TRANSFERS_MAX && fits(used, bytes.max(CHARGE_BYTES_MIN), *bytes_max) {
                return Ok(*account);
            }
            rejection = Rejection::ByteQuota;
        }
        Err(rejection)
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
