//! Reads and advances the requests for files that `file_notices.rs` has recorded.
//!
//! Deleting a request queues the deletion of its upload on the relay, through an SQL trigger.

use std::collections::BTreeSet;

use rusqlite::params;
use sealpost_protocol::conversation::MessageRef;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::transfer::{OfferProof, TransferId, UploadSecret};

use super::Store;
use super::history::member;
use crate::core::error::StorageFault;
use crate::core::transfer::{RequestState, SentRequest};
use crate::db::{Queries as _, fault, integer};

/// A member's request that this device upload files again.
pub(crate) struct ReceivedRequest {
    /// Grows with every request.
    pub(crate) id: i64,
    /// The position of the offer, or `None` if the request is closed.
    pub(crate) position: Option<u64>,
    pub(crate) member: SigningPublic,
    pub(crate) offer: MessageRef,
    pub(crate) secret: UploadSecret,
    pub(crate) first_chunk: u32,
    pub(crate) proof: OfferProof,
}

impl Store {
    /// Returns this device's requests for the files at `position`, oldest first.
    pub(crate) fn sent_requests(&self, position: u64) -> Result<Vec<SentRequest>, StorageFault> {
        let sql = "SELECT member, upload, first_chunk, state, since_ms FROM sent_file_request
                   WHERE position = ?1 ORDER BY rowid";
        self.connection.all(sql, [integer(position)], |row| {
            let (id, upload, first_chunk, state, since_ms): (_, _, _, String, _) =
                row.try_into().map_err(fault)?;
            Ok(SentRequest {
                member: member(id)?,
                upload: TransferId::from_bytes(upload),
                first_chunk,
                state: RequestState::from_code(&state),
                since_ms,
            })
        })
    }

    /// Returns the positions of the offers for which this device has asked members.
    pub(crate) fn requested_positions(&self) -> Result<BTreeSet<u64>, StorageFault> {
        let sql = "SELECT DISTINCT position FROM sent_file_request";
        Ok(self.connection.column(sql, [])?.into_iter().collect())
    }

    /// Changes the state of a sent request, unless its member has refused it meanwhile.
    pub(crate) fn set_request_state(
        &self,
        upload: &TransferId,
        state: RequestState,
        now_ms: u64,
    ) -> Result<(), StorageFault> {
        self.connection.write(
            "UPDATE sent_file_request SET state = ?2, since_ms = ?3
             WHERE upload = ?1 AND state <> 'unavailable'",
            params![upload.as_bytes(), state.code(), integer(now_ms)],
        )
    }

    /// Deletes the sent request for `upload`, or else all for `position`. Returns how many.
    pub(crate) fn withdraw_requests(
        &self,
        position: u64,
        upload: Option<TransferId>,
    ) -> Result<usize, StorageFault> {
        self.connection.run(
            "DELETE FROM sent_file_request WHERE position = ?1 AND coalesce(upload = ?2, 1)",
            params![integer(position), upload.as_ref().map(TransferId::as_bytes)],
        )
    }

    /// Returns the open requests after the id `after` that are still to be served.
    pub(crate) fn unserved_requests(
        &self,
        after: i64,
    ) -> Result<Vec<ReceivedRequest>, StorageFault> {
        self.received_requests("id > ?1 AND position IS NOT NULL AND NOT is_served", after)
    }

    /// Deletes the expired requests without an answer, because their senders ask again. Returns the
    /// closed ones, which are to be refused.
    pub(crate) fn prune_requests(&self, now_ms: u64) -> Result<Vec<ReceivedRequest>, StorageFault> {
        let sql = "DELETE FROM received_file_request WHERE until_ms <= ?1";
        self.connection.write(sql, [integer(now_ms)])?;
        self.received_requests("position IS NULL AND until_ms > ?1", integer(now_ms))
    }

    /// Whether a received request may be served now: its sender is still a member, and its offer is
    /// not deleted, cancelled or past its timer.
    pub(crate) fn may_serve(&self, id: i64) -> Result<bool, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT EXISTS (SELECT 1 FROM {messages} WHERE NOT is_cancelled
                 AND position = (SELECT position FROM received_file_request WHERE id = ?1))"
        );
        self.connection.value(&sql, [id])
    }

    /// Whether a member waits for this device to send the offer at `position`, or to serve it.
    pub(crate) fn is_awaited(&self, position: u64) -> Result<bool, StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM received_file_request
                                  WHERE position = ?1 AND NOT is_served AND until_ms > ?2)
                       OR EXISTS (SELECT 1 FROM delivery
                                  WHERE position = ?1 AND state = 'waiting'
                                      AND position > (SELECT withdrawn_to FROM device))";
        self.connection
            .value(sql, [integer(position), integer(self.now_ms)])
    }

    /// Records that a received request may have an upload on the relay, and whether that is complete.
    pub(crate) fn note_serving(&self, id: i64, is_served: bool) -> Result<(), StorageFault> {
        let sql = "UPDATE received_file_request SET is_started = 1, is_served = ?2 WHERE id = ?1";
        self.connection.write(sql, params![id, is_served])
    }

    fn received_requests(
        &self,
        condition: &str,
        value: i64,
    ) -> Result<Vec<ReceivedRequest>, StorageFault> {
        let sql = format!(
            "SELECT id, position, member, author, app_id, secret, first_chunk, proof
             FROM received_file_request WHERE {condition} ORDER BY id"
        );
        self.connection.all(&sql, [value], |row| {
            let (id, position, member, author, app_id, secret, first_chunk, proof) =
                row.try_into().map_err(fault)?;
            Ok(ReceivedRequest {
                id,
                position,
                member: SigningPublic::from_bytes(member),
                offer: MessageRef {
                    author: SigningPublic::from_bytes(author),
                    id: app_id,
                },
                secret: UploadSecret::from_bytes(secret),
                first_chunk,
                proof: OfferProof::from_bytes(proof),
            })
        })
    }
}
