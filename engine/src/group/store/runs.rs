//! Stores a random marker for each time the group was opened, to detect copies of the store.

use std::collections::BTreeSet;

use super::Store;
use crate::core::error::StorageFault;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::db::Queries as _;

/// How many run markers are kept. If the device restarts more often than this while one of its
/// markers waits on the relay, it mistakes that marker for one from a copy of the device.
const RUNS_MAX: i64 = 4_096;

impl Store {
    /// Returns the markers of the runs that have used this store.
    pub(crate) fn runs(&self) -> Result<BTreeSet<RunMarker>, StorageFault> {
        let markers = self.connection.column("SELECT marker FROM run", [])?;
        Ok(markers.into_iter().map(RunMarker::from_bytes).collect())
    }

    /// Records a run's marker and drops those beyond [`RUNS_MAX`]. Durable on return.
    pub(crate) fn add_run(&self, run: &RunMarker) -> Result<(), StorageFault> {
        let sql = "INSERT INTO run (marker) VALUES (?1)";
        self.connection.run(sql, [run.as_bytes()])?;
        let oldest = self.connection.last_insert_rowid().saturating_sub(RUNS_MAX);
        let sql = "DELETE FROM run WHERE place <= ?1";
        self.connection.write(sql, [oldest])
    }
}
