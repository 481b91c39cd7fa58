//! Reads transfers for a backup, and writes a backup's chunks into a restored group's folder.
//!
//! A backup holds sealed chunks, so a restored copy still has its author's signatures. They are
//! verified in both directions. When reading, that keeps one damaged copy from spoiling the backup.

use std::path::Path;

use sealpost_protocol::body::Body;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::transfer::TransferAccess;
use tokio::runtime::Handle;

use super::records::Record;
use super::storage::{self, Reserve, Storage};
use super::{Status, TransferError, Transfers};
use crate::core::backup_record::MessagePart;
use crate::core::error::EngineError;
use crate::core::group::message::AppMessageId;
use crate::core::transfer::Plan;

impl Transfers {
    /// Returns the size of the files that a backup is expected to hold.
    pub(crate) async fn backup_bytes(&self) -> Result<u64, EngineError> {
        let rows = if_readable(self.rows_from(0).await)?.unwrap_or_default();
        let mut bytes = 0_u64;
        for row in rows.iter().filter(|row| !row.is_history) {
            if let Some(status) = self.status_for_backup(row.position).await? {
                bytes = bytes.saturating_add(status.total_bytes);
            }
        }
        Ok(bytes)
    }

    /// Passes a transfer's verified chunks to `sink` in order, each with the number of file bytes
    /// in it. Returns `false` if it had to stop before the last one. Blocks.
    pub(crate) fn read_for_backup<E: From<EngineError>>(
        &self,
        position: u64,
        access: &TransferAccess,
        runtime: &Handle,
        mut sink: impl FnMut(Vec<u8>, u64) -> Result<(), E>,
    ) -> Result<bool, E> {
        let status = runtime.block_on(self.status_for_backup(position))?;
        if status.is_none() {
            return Ok(false);
        }
        let mut is_complete = true;
        for index in 0..access.layout().chunks() {
            let chunk = if_readable(runtime.block_on(self.chunk(position, index)))?.flatten();
            let Some(chunk) = chunk.filter(|chunk| access.verify(index, chunk).is_ok()) else {
                is_complete = false;
                break;
            };
            sink(chunk, file_bytes(access, index))?;
        }
        self.free_after_reading(position);
        Ok(is_complete)
    }

    /// Frees the listings that reading has cached, which can be large.
    fn free_after_reading(&self, position: u64) {
        if let Some(transfer) = self.cache.get(position) {
            transfer.drop_readers();
        }
    }

    /// Returns a transfer's status if its files belong in a backup. Cancelled ones don't, because a
    /// restored copy would be served to other members.
    async fn status_for_backup(&self, position: u64) -> Result<Option<Status>, EngineError> {
        let mut status = if_readable(self.status(position).await)?;
        let had_files = |one: &Status| !one.is_readable && (one.is_own || !one.saved.is_empty());
        if status.as_ref().is_some_and(had_files) {
            if_readable(self.load_rechecked(position).await)?;
            self.free_after_reading(position);
            status = if_readable(self.status(position).await)?;
        }
        Ok(status.filter(|status| status.is_readable && !status.is_cancelled))
    }
}

/// Turns the errors of a single transfer into `None`, and keeps those of the whole group.
fn if_readable<T>(result: Result<T, TransferError>) -> Result<Option<T>, EngineError> {
    match result {
        Err(TransferError::Engine(error)) => Err(error),
        other => Ok(other.ok()),
    }
}

fn file_bytes(access: &TransferAccess, index: u32) -> u64 {
    let content = access.parts(index).content;
    content.end.saturating_sub(content.start)
}

/// The copy of one transfer while it is being restored. Its methods block on disk I/O.
pub(crate) struct RestoredCopy {
    storage: Storage,
    access: TransferAccess,
    written: u32,
}

impl RestoredCopy {
    /// Returns `None` if the message offers no files. Nothing is written to `folder` yet.
    pub(crate) fn of(message: &MessagePart, folder: &Path) -> Option<Self> {
        let access = Body::decode(&message.body).kind.into_offer()?.access;
        let app_id: AppMessageId = message.app_id.as_deref()?.try_into().ok()?;
        let label = storage::label(&MemberId::parse(&message.author)?, &app_id);
        Some(Self {
            storage: Storage::new(folder, label, &access),
            access,
            written: 0,
        })
    }

    /// Verifies and writes the next chunk. Returns the number of file bytes in it.
    pub(crate) fn append(&mut self, chunk: &[u8]) -> Result<u64, TransferError> {
        let index = self.written;
        self.access.verify(index, chunk)?;
        self.storage.check_room(index + 1, Reserve::Asked)?;
        self.storage.write_chunk(index, chunk)?;
        self.written += 1;
        Ok(file_bytes(&self.access, index))
    }

    /// Makes a complete copy durable, and removes an incomplete one.
    pub(crate) fn finish(self) -> Result<(), TransferError> {
        if self.written < self.access.layout().chunks() {
            return self.storage.remove_chunks();
        }
        // The restored device has new keys, so the relay wouldn't know its release token.
        let plan = Plan {
            is_released: true,
            ..Plan::default()
        };
        let record = Record {
            plan,
            ..Record::default()
        };
        self.storage.set_record_file(&record.seal(&self.storage)?)?;
        self.storage.keep(self.written)
    }
}
