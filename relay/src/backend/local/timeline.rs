//! The timeline of a single relay, which only its writer thread touches.

use async_trait::async_trait;

use crate::expiry::{TimelineJob, TimelineStore};
use crate::store::SqliteStore;
use crate::store::sql::{Result, Sql, SqlError};

#[async_trait]
impl TimelineStore for SqliteStore {
    async fn update(&self, job: TimelineJob) -> Result<()> {
        let ran = self.run(|connection| job(connection)).await;
        ran.unwrap_or(Err(SqlError::Damaged))
    }
}

/// Returns when the last blob arrived, if its life was `life_ms`.
pub(super) fn latest_blob_ms(sql: &dyn Sql, life_ms: u64) -> Result<Option<u64>> {
    let query = "SELECT expires_at * 1000 FROM blobs ORDER BY id DESC LIMIT 1";
    let expiry_ms = sql.optional(query, &[], |row| row.get::<u64>(0))?;
    Ok(expiry_ms.map(|ms| ms.saturating_sub(life_ms)))
}
