//! The timeline that the relays of a cluster share.

use std::sync::Arc;

use async_trait::async_trait;

use super::database::Database;
use crate::expiry::{TimelineJob, TimelineStore};
use crate::files::record::Record;
use crate::store::sql::{Result, Sql};

#[async_trait]
impl TimelineStore for Arc<Database> {
    async fn update(&self, job: TimelineJob) -> Result<()> {
        let writing = self.write(|transaction| {
            transaction.lock("timeline", 0)?;
            job(transaction)
        });
        writing.await
    }
}

/// Estimates the latest stamp of the blobs and transfers. Reading all blobs could time out.
pub(super) fn latest_ms(sql: &dyn Sql, blob_life_ms: u64) -> Result<Option<u64>> {
    let query = "SELECT max(first_expiry) * 1000 FROM recipients";
    let expiry_ms: Option<u64> = sql.value(query, &[])?;
    let records: Vec<Vec<u8>> = sql.all("SELECT record FROM transfers", &[], |row| row.get(0))?;
    let records = records.iter().filter_map(|bytes| Record::decode(bytes));
    let stamps = records.map(|record| record.active_at_ms);
    Ok(stamps
        .max()
        .max(expiry_ms.map(|ms| ms.saturating_sub(blob_life_ms))))
}
