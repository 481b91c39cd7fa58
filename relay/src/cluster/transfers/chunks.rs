//! Where a cluster keeps the chunks of files: the trait, and its implementation in the database.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;

use super::bucket::{Bucket, BucketError};
use crate::cluster::database::Database;
use crate::config::BucketConfig;
use crate::store::database_error::DatabaseError;

/// The limit on chunks deleted by one statement, so that no statement runs for long.
const DELETED_AT_ONCE: i64 = 64;

#[derive(Clone, Copy)]
pub(in crate::cluster) struct ChunkKey {
    pub(in crate::cluster) upload: i64,
    pub(in crate::cluster) index: u32,
}

#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(in crate::cluster) enum ChunkError {
    #[error("{0}")]
    Database(#[from] DatabaseError),
    #[error("{0}")]
    Bucket(#[from] BucketError),
    #[error("a chunk is missing, or has the wrong length; do all relays have the same bucket?")]
    Missing,
}

#[async_trait]
pub(in crate::cluster) trait ChunkStorage: Send + Sync {
    /// Stores a chunk durably.
    async fn write(&self, key: ChunkKey, chunk: Bytes) -> Result<(), ChunkError>;

    /// Reads a chunk into `chunk`, which must have exactly the stored chunk's length.
    async fn read(&self, key: ChunkKey, chunk: &mut [u8]) -> Result<(), ChunkError>;

    /// Deletes this chunk of an upload and all later ones, if there are any.
    async fn delete_from(&self, key: ChunkKey) -> Result<(), ChunkError>;

    /// Checks the bucket by trying every kind of request. Storage in the database needs no check.
    async fn check(&self) -> Result<(), BucketError> {
        Ok(())
    }

    /// Returns an error if the most recent bucket request of any kind failed.
    fn fault(&self) -> Option<BucketError> {
        None
    }
}

pub(in crate::cluster) fn chunk_storage(
    database: &Arc<Database>,
    bucket: Option<&BucketConfig>,
) -> Result<Arc<dyn ChunkStorage>, BucketError> {
    Ok(match bucket {
        Some(config) => Arc::new(Bucket::new(config)?),
        None => Arc::new(ChunkTable(Arc::clone(database))),
    })
}

/// Copies what was `found` into `chunk`, if it has the same length.
pub(super) fn fill(chunk: &mut [u8], found: Option<&[u8]>) -> Result<(), ChunkError> {
    let found = found.filter(|found| found.len() == chunk.len());
    chunk.copy_from_slice(found.ok_or(ChunkError::Missing)?);
    Ok(())
}

struct ChunkTable(Arc<Database>);

#[async_trait]
impl ChunkStorage for ChunkTable {
    async fn write(&self, key: ChunkKey, chunk: Bytes) -> Result<(), ChunkError> {
        let statement = "INSERT INTO chunks VALUES ($1, $2, $3)
            ON CONFLICT (upload, position) DO UPDATE SET chunk = excluded.chunk";
        let (primary, index) = (self.0.primary()?, i64::from(key.index));
        self.0
            .query(&primary, statement, &[&key.upload, &index, &&*chunk])
            .await?;
        Ok(())
    }

    async fn read(&self, key: ChunkKey, chunk: &mut [u8]) -> Result<(), ChunkError> {
        let query = "SELECT chunk FROM chunks WHERE upload = $1 AND position = $2";
        let (primary, index) = (self.0.primary()?, i64::from(key.index));
        let rows = self
            .0
            .query(&primary, query, &[&key.upload, &index])
            .await?;
        fill(chunk, rows.first().and_then(|row| row.try_get(0).ok()))
    }

    async fn delete_from(&self, key: ChunkKey) -> Result<(), ChunkError> {
        let statement = "DELETE FROM chunks WHERE upload = $1 AND position = ANY (ARRAY(
                SELECT position FROM chunks WHERE upload = $1 AND position >= $2 LIMIT $3))
            RETURNING position";
        let (primary, index) = (self.0.primary()?, i64::from(key.index));
        loop {
            let deleting = self
                .0
                .query(
                    &primary,
                    statement,
                    &[&key.upload, &index, &DELETED_AT_ONCE],
                )
                .await;
            if deleting?.is_empty() {
                return Ok(());
            }
        }
    }
}
