//! The table `transfer_request`: queued requests that delete or release transfers on the relay.
//!
//! A request outlives its message, but holds no key that could decrypt the files.

use rusqlite::params;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::limit::{KEY_BYTES, TRANSFER_LIFE_MS_MAX};
use sealpost_protocol::transfer::{ReleaseToken, TransferId, UploadSecret};

use super::Store;
use crate::core::error::StorageFault;
use crate::db::{Queries as _, fault, integer};

/// How many requests share a session and a commit.
const REQUESTS_AT_ONCE: i64 = 32;

/// A request that ends a transfer on the relay.
pub(crate) enum TransferRequest {
    /// Deletes a transfer that this device uploaded, for all recipients.
    Delete {
        secret: UploadSecret,
        sealed_bytes: u64,
    },
    /// Ends a transfer for one recipient.
    Release { id: TransferId, token: ReleaseToken },
}

impl TransferRequest {
    fn columns(&self) -> (&[u8; KEY_BYTES], TransferId, Option<i64>) {
        match self {
            Self::Delete {
                secret,
                sealed_bytes,
            } => (secret.as_bytes(), secret.id(), Some(integer(*sealed_bytes))),
            Self::Release { id, token } => (token.as_bytes(), *id, None),
        }
    }
}

impl Store {
    /// Queues requests, which expire after the maximum lifetime of a transfer. A request paired
    /// with a member becomes due when that member is removed. All others are due at once.
    pub(crate) fn add_transfer_requests(
        &self,
        requests: &[(TransferRequest, Option<SigningPublic>)],
        now_ms: u64,
    ) -> Result<(), StorageFault> {
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        let sql = "DELETE FROM transfer_request WHERE until_ms <= ?1";
        transaction.write(sql, [integer(now_ms)])?;
        let until_ms = integer(now_ms.saturating_add(TRANSFER_LIFE_MS_MAX));
        for (request, member) in requests {
            let (secret, id, sealed_bytes) = request.columns();
            let member = member.as_ref().map(SigningPublic::as_bytes);
            transaction.write(
                "INSERT OR IGNORE INTO transfer_request
                     (secret, transfer, sealed_bytes, member, until_ms)
                 VALUES (?1, ?2, ?3,
                     iif(?4 IN (SELECT member FROM membership_removal), NULL, ?4), ?5)",
                params![secret, id.as_bytes(), sealed_bytes, member, until_ms],
            )?;
        }
        transaction.commit().map_err(fault)
    }

    /// The transfers that this device can still release on a member's behalf.
    pub(crate) fn releasable_for(
        &self,
        member: &SigningPublic,
    ) -> Result<Vec<TransferId>, StorageFault> {
        let sql = "SELECT transfer FROM transfer_request WHERE member = ?1";
        let ids = self.connection.column(sql, [member.as_bytes()])?;
        Ok(ids.into_iter().map(TransferId::from_bytes).collect())
    }

    /// Makes the request due that releases a transfer on a member's behalf.
    pub(crate) fn release_for(
        &self,
        member: &SigningPublic,
        id: &TransferId,
    ) -> Result<(), StorageFault> {
        let sql = "UPDATE transfer_request SET member = NULL WHERE member = ?1 AND transfer = ?2";
        self.connection
            .write(sql, [member.as_bytes(), id.as_bytes()])
    }

    /// The next requests that are due and that `relay` hasn't answered, deletions first.
    pub(crate) fn due_transfer_requests(
        &self,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<Vec<TransferRequest>, StorageFault> {
        let sql = "SELECT secret, transfer, sealed_bytes FROM transfer_request
                   WHERE member IS NULL AND until_ms > ?1 AND NOT instr(answered_by, hex(?3))
                   ORDER BY sealed_bytes IS NULL, until_ms DESC LIMIT ?2";
        let values = params![integer(now_ms), REQUESTS_AT_ONCE, relay.as_bytes()];
        self.connection.rows(sql, values, |(secret, id, bytes)| {
            Ok(match bytes {
                Some(sealed_bytes) => TransferRequest::Delete {
                    secret: UploadSecret::from_bytes(secret),
                    sealed_bytes,
                },
                None => TransferRequest::Release {
                    id: TransferId::from_bytes(id),
                    token: ReleaseToken::from_bytes(secret),
                },
            })
        })
    }

    /// Whether a request is due that no relay has answered.
    pub(crate) fn has_unanswered_transfer_requests(
        &self,
        now_ms: u64,
    ) -> Result<bool, StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM transfer_request
                   WHERE member IS NULL AND until_ms > ?1 AND answered_by = '')";
        self.connection.value(sql, [integer(now_ms)])
    }

    /// Records that `relay` has answered `requests`, and forgets those that `all` have answered.
    pub(crate) fn note_transfer_answers(
        &self,
        requests: &[TransferRequest],
        relay: NoisePublic,
        all: &[NoisePublic],
    ) -> Result<(), StorageFault> {
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        let all: Vec<_> = all
            .iter()
            .map(|key| hex::encode_upper(key.as_bytes()))
            .collect();
        for request in requests {
            let (secret, ..) = request.columns();
            let answered_by: Option<String> = transaction.optional(
                "UPDATE transfer_request SET answered_by = answered_by || hex(?2) || ' '
                 WHERE secret = ?1 RETURNING answered_by",
                [secret, relay.as_bytes()],
            )?;
            if answered_by.is_some_and(|keys| all.iter().all(|key| keys.contains(key))) {
                transaction.write("DELETE FROM transfer_request WHERE secret = ?1", [secret])?;
            }
        }
        transaction.commit().map_err(fault)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::group::store::tests::{Home, keys};

    #[test]
    fn request_is_due_for_each_relay_until_all_have_answered() {
        let (home, relays) = (Home::new(), [1, 2, 3].map(|seed| keys(seed).noise));
        let store = home.open();
        let request = || TransferRequest::Delete {
            secret: UploadSecret::from_bytes([7; 32]),
            sealed_bytes: 4_192,
        };
        let due = || relays.map(|relay| store.due_transfer_requests(relay, 1).unwrap().len());
        store
            .add_transfer_requests(&[(request(), None)], 0)
            .unwrap();
        assert!(store.has_unanswered_transfer_requests(1).unwrap());
        store
            .note_transfer_answers(&[request()], relays[0], &relays[..2])
            .unwrap();
        assert_eq!(due(), [0, 1, 1]);
        assert!(!store.has_unanswered_transfer_requests(1).unwrap());
        store
            .note_transfer_answers(&[request()], relays[1], &relays[..2])
            .unwrap();
        assert_eq!(due(), [0, 0, 0]);
    }
}
