//! The runs of this device on this store: what tells a store from its copies.

use std::collections::BTreeSet;

use super::Store;
use crate::core::error::StorageFault;
use crate::core::run_marker::RunMarker;
use crate::db::Queries as _;

/// How many runs are kept. A marker comes back from the relay within its life at most; a
/// device that started more often than this meanwhile may take its own for a copy's.
const RUNS_MAX: i64 = 4_096;

impl Store {
    /// The runs that were made on this store.
    pub(crate) fn runs(&self) -> Result<BTreeSet<RunMarker>, StorageFault> {
        let rows = self.connection.tuples("SELECT marker FROM run")?;
        Ok(rows
            .into_iter()
            .map(|(marker,)| RunMarker::from_bytes(marker))
            .collect())
    }

    /// Notes a run. Durable on return.
    pub(crate) fn add_run(&self, run: &RunMarker) -> Result<(), StorageFault> {
        let sql = "INSERT INTO run (marker) VALUES (?1)";
        self.connection.run(sql, [run.as_bytes()])?;
        let oldest = self.connection.last_insert_rowid().saturating_sub(RUNS_MAX);
        let sql = "DELETE FROM run WHERE place <= ?1";
        self.connection.write(sql, [oldest])
    }
}
