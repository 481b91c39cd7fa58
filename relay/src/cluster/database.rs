//! The relay's shared handle to PostgreSQL, which survives restarts and failovers of the server.
//!
//! A background task pings the primary. When that fails, it closes every connection, wakes every
//! session so that it ends, and connects again. Until then, requests fail at once.

use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use sealpost_protocol::key::NoisePublic;
use tokio::runtime::Handle;
use tokio::time::{sleep, timeout};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use tokio_util::sync::{CancellationToken, DropGuard};

use super::connection::{Primary, TIMEOUT};
use super::notifier::Notifier;
use super::totals::{self, Totals};
use super::transaction::{self, Mode, Transaction};
use super::{hosts, schema};
use crate::config::ClusterConfig;
use crate::metrics::StoreMetrics;
use crate::os::lock;
use crate::store::database_error::DatabaseError;
use crate::store::sql::SqlError;

const PING_INTERVAL: Duration = Duration::from_secs(1);
const RECONNECT_INTERVAL: Duration = Duration::from_millis(250);

/// How often the relay polls for changes whose notification was lost.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);

/// The minimum time between two log entries for the same error.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The cluster's storage statistics, as this relay last read them.
#[derive(Clone, Copy, Default)]
pub(super) struct Stats {
    pub(super) totals: Totals,
    pub(super) full_inboxes: u64,
    pub(super) first_expiry_ms: Option<u64>,
    /// The number of live transfers, and the bytes that they count against the quota.
    pub(super) transfers: (usize, u64),
}

pub(super) struct Database {
    config: ClusterConfig,
    runtime: Handle,
    primary: Mutex<Result<Arc<Primary>, DatabaseError>>,
    /// The relay's public key, which is set when it joins the cluster.
    key: OnceLock<NoisePublic>,
    logged: Mutex<Vec<(DatabaseError, Instant)>>,
    pub(super) notifier: Arc<Notifier>,
    pub(super) stats: Mutex<Stats>,
    pub(super) metrics: Arc<StoreMetrics>,
    pub(super) closed: CancellationToken,
}

/// The error type of a transaction's closure, which must be able to carry database errors.
pub(super) trait JobError: From<SqlError> + Send + 'static {}

impl<E: From<SqlError> + Send + 'static> JobError for E {}

impl From<SqlError> for DatabaseError {
    fn from(error: SqlError) -> Self {
        match error {
            SqlError::Postgres(error) => error,
            SqlError::Sqlite(_) | SqlError::Damaged => Self::Damaged,
        }
    }
}

impl Database {
    /// Connects and starts monitoring. Dropping the returned guard closes all connections.
    pub(super) async fn connect(
        config: &ClusterConfig,
    ) -> Result<(Arc<Self>, DropGuard), DatabaseError> {
        let database = Arc::new(Self {
            config: config.clone(),
            runtime: Handle::current(),
            primary: Mutex::new(Err(DatabaseError::Disconnected)),
            key: OnceLock::new(),
            logged: Mutex::default(),
            notifier: Notifier::new(),
            stats: Mutex::default(),
            metrics: Arc::default(),
            closed: CancellationToken::new(),
        });
        let closing = database.closed.clone().drop_guard();
        let primary = database.reconnect(!config.must_exist).await?;
        let (monitoring, closed) = (Arc::clone(&database), database.closed.clone());
        tokio::spawn(closed.run_until_cancelled_owned(monitoring.monitor(primary)));
        Ok((database, closing))
    }

    /// Checks the relay's key against the cluster's, now and after every reconnection.
    pub(super) async fn join(self: &Arc<Self>, key: NoisePublic) -> Result<(), DatabaseError> {
        self.key.get_or_init(|| key);
        self.write(move |transaction| Ok(schema::claim_key(transaction, key)?))
            .await
    }

    pub(super) fn primary(&self) -> Result<Arc<Primary>, DatabaseError> {
        let primary = lock(&self.primary).clone()?;
        match primary.lost.is_cancelled() {
            true => Err(DatabaseError::Disconnected),
            false => Ok(primary),
        }
    }

    pub(super) async fn read<T: Send + 'static, E: JobError>(
        self: &Arc<Self>,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E> {
        let primary = self.primary().map_err(SqlError::from)?;
        self.transact(&primary, Mode::Read, job).await
    }

    pub(super) async fn write<T: Send + 'static, E: JobError>(
        self: &Arc<Self>,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E> {
        let primary = self.primary().map_err(SqlError::from)?;
        self.transact(&primary, Mode::Write, job).await
    }

    /// Runs `job` in a transaction on a blocking thread. It may commit after a timeout or a drop.
    pub(super) async fn transact<T: Send + 'static, E: JobError>(
        self: &Arc<Self>,
        primary: &Primary,
        mode: Mode,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E> {
        let failed = |error| E::from(self.note(error).into());
        let client = primary.client().await.map_err(failed)?;
        let this = Arc::clone(self);
        let running = self
            .runtime
            .spawn_blocking(move || this.run(client, mode, job));
        match timeout(TIMEOUT, running).await {
            Ok(Ok(result)) => result,
            Ok(Err(_)) => Err(failed(DatabaseError::Disconnected)),
            Err(_) => Err(failed(DatabaseError::TimedOut)),
        }
    }

    /// Runs `job` in a transaction without a timeout. This blocks, so async code must not call it.
    pub(super) fn transact_here<T, E: JobError>(
        &self,
        mode: Mode,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<T, E> {
        let client = self
            .runtime
            .block_on(async { self.primary()?.client().await });
        self.run(client.map_err(SqlError::from)?, mode, job)
    }

    fn run<T, E: JobError>(
        &self,
        client: deadpool_postgres::Client,
        mode: Mode,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<T, E> {
        let finished = transaction::run(client, &self.runtime, mode, job);
        self.notifier.publish(&finished.topics);
        if let Some(error) = finished.failure {
            self.note(error);
        }
        finished.result
    }

    /// Runs one statement, as a transaction of its own.
    pub(super) async fn query(
        &self,
        primary: &Primary,
        statement: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, DatabaseError> {
        let querying = primary.request(async |client| {
            client
                .query(&client.prepare_cached(statement).await?, values)
                .await
        });
        let result = querying.await;
        result.map_err(|error| self.note(error))
    }

    /// Logs `error` and returns it. Recent repeats and errors at startup or shutdown aren't logged.
    pub(super) fn note(&self, error: DatabaseError) -> DatabaseError {
        let mut logged = lock(&self.logged);
        logged.retain(|(_, at)| at.elapsed() < LOG_INTERVAL);
        let is_known = logged.iter().any(|(known, _)| *known == error);
        if !is_known && self.key.get().is_some() && !self.closed.is_cancelled() {
            logged.push((error, Instant::now()));
            tracing::warn!(%error, "a database request failed");
        }
        error
    }

    /// Connects to the primary. Only the first connection `may_create` the tables. If the database
    /// is empty on a later connection, it has been recreated. Creating new tables would then turn a
    /// private cluster into an open one, and would make restoring its backup fail.
    async fn reconnect(self: &Arc<Self>, may_create: bool) -> Result<Arc<Primary>, DatabaseError> {
        let primary = hosts::find_primary(&self.config, &self.notifier, &self.closed).await?;
        let primary = Arc::new(primary);
        let key = self.key.get().copied();
        let prepare = move |transaction: &Transaction<'_>| {
            schema::migrate(transaction, may_create)?;
            schema::check_privileges(transaction)?;
            key.map_or(Ok(()), |key| schema::claim_key(transaction, key))
        };
        self.transact(&primary, Mode::Write, prepare).await?;
        Notifier::listen(&primary.control).await?;
        *lock(&self.primary) = Ok(Arc::clone(&primary));
        Ok(primary)
    }

    async fn monitor(self: Arc<Self>, mut primary: Arc<Primary>) {
        loop {
            let error = tokio::select! {
                error = self.keep_pinging(&primary) => error,
                Err(error) = self.notifier.keep_sending(&primary.control) => error.into(),
                () = self.keep_sweeping(&primary) => DatabaseError::Disconnected,
                () = primary.lost.cancelled() => DatabaseError::Disconnected,
            };
            *lock(&self.primary) = Err(self.note(error));
            primary.lost.cancel();
            self.notifier.wake_all();
            primary = loop {
                sleep(RECONNECT_INTERVAL).await;
                match self.reconnect(false).await {
                    Ok(primary) => break primary,
                    Err(error) => *lock(&self.primary) = Err(self.note(error)),
                }
            };
            lock(&self.logged).clear();
            tracing::info!("the database is back");
        }
    }

    async fn keep_pinging(&self, primary: &Primary) -> DatabaseError {
        let first = OnceLock::new();
        let ping = async || {
            let query = "SELECT version, current_setting('transaction_read_only')::bool, tableoid,
                pg_backend_pid() FROM sealpost_meta";
            let row = primary.control.query_typed_one(query, &[]).await?;
            // A changed table OID means a restored dump, and a changed process id means that a
            // pooler swapped the session. Reconnecting validates both again.
            let ids: (u32, i32) = (row.try_get(2)?, row.try_get(3)?);
            if *first.get_or_init(|| ids) != ids {
                return Err(DatabaseError::Disconnected);
            }
            schema::check_version(row.try_get::<_, i64>(0)?.try_into().unwrap_or(u32::MAX))?;
            if row.try_get(1)? {
                return Err(DatabaseError::NotPrimary);
            }
            let rows = primary.control.query_typed(totals::READ, &[]).await?;
            lock(&self.stats).totals = Totals::of_rows(&rows)?;
            Ok(())
        };
        loop {
            match timeout(TIMEOUT, ping()).await {
                Ok(Ok(())) => sleep(PING_INTERVAL).await,
                Ok(Err(error)) => return error,
                Err(_) => return DatabaseError::TimedOut,
            }
        }
    }

    async fn keep_sweeping(&self, primary: &Primary) {
        let sweep = async || {
            primary
                .request(async |client| self.notifier.sweep(client).await)
                .await?;
            Ok(Notifier::forget_changes(&primary.control).await?)
        };
        loop {
            sleep(SWEEP_INTERVAL).await;
            let _ = sweep().await.map_err(|error| self.note(error));
        }
    }
}
