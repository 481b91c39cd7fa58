//! The access tables of a cluster, for the operator's commands.

use std::sync::Arc;

use tokio::runtime::{Builder, Runtime};
use tokio_util::sync::DropGuard;

use super::database::Database;
use super::registrations::lock_access;
use super::transaction::Mode;
use crate::config::ClusterConfig;
use crate::store::{AccessError, AccessJob, AccessTables, Operator, StoreOpenError};

/// Opens the access tables of a cluster, whether its relays run or not, and creates or migrates the
/// schema as needed. Blocks.
///
/// # Errors
///
/// Why the database can't be used.
pub fn open_operator(config: &ClusterConfig) -> Result<Operator, AccessError> {
    let runtime = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build();
    let runtime = runtime.map_err(|error| StoreOpenError::Thread(error.kind()))?;
    let handle = runtime.handle().clone();
    let runtime = OwnRuntime(Some(runtime));
    let (database, closing) = off_task(|| handle.block_on(Database::connect(config)))?;
    Ok(Operator::new(Tables {
        database,
        _closing: closing,
        _runtime: runtime,
    }))
}

/// Whether a cluster has neither stored a blob nor imported a store. Blocks.
///
/// # Errors
///
/// Why the database can't be used.
pub fn is_unused(config: &ClusterConfig) -> Result<bool, AccessError> {
    let query = "SELECT last_value IS NULL FROM pg_catalog.pg_sequences
        WHERE schemaname = current_schema() AND sequencename = 'blob_ids'";
    open_operator(config)?.read(|sql| Ok(sql.value(query, &[])?))
}

struct Tables {
    database: Arc<Database>,
    _closing: DropGuard,
    _runtime: OwnRuntime,
}

impl AccessTables for Tables {
    fn inbox_sizes(&self) -> &'static str {
        "SELECT key, blobs, bytes FROM recipients WHERE key IN (SELECT key FROM registrations)"
    }

    fn read(&self, job: AccessJob<'_>) -> Result<(), AccessError> {
        off_task(|| {
            self.database
                .transact_here(Mode::Read, |transaction| job(transaction))
        })
    }

    fn write(&self, job: AccessJob<'_>) -> Result<(), AccessError> {
        off_task(|| {
            self.database.transact_here(Mode::Write, |transaction| {
                lock_access(transaction)?;
                job(transaction)
            })
        })
    }
}

/// A runtime that may be dropped from a task of another one.
struct OwnRuntime(Option<Runtime>);

impl Drop for OwnRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

/// Runs `work` on a new thread. An [`Operator`] may be called from a task, which can't block on a
/// runtime.
fn off_task<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    let joined = std::thread::scope(|scope| scope.spawn(work).join());
    joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}
