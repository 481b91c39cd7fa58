//! The connections to a PostgreSQL primary, which are valid until it restarts or fails over.
//!
//! Invariants:
//! - all connections of a [`Primary`] are to the same server process, and end together. Ids and
//!   cursors that were read through one `Primary` are never used with another, because a promoted
//!   standby may reuse ids;
//! - a commit whose wait for a synchronous standby was cancelled is never reported as a success;
//! - durability is relaxed for single transactions only, never for a session.

mod errors;

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use deadpool_postgres::{
    Connect, Hook, HookError, Manager, Object, Pool, PoolError, Runtime, TimeoutType,
};
use tokio::task::JoinHandle;
use tokio_postgres::config::SslMode;
use tokio_postgres::{AsyncMessage, Client, Error};
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_util::sync::CancellationToken;

use super::notifier::Notifier;
use crate::config::ClusterConfig;
use crate::store::database_error::DatabaseError;

/// How long a request waits for its answer.
pub(super) const TIMEOUT: Duration = Duration::from_secs(10);

/// How long a request waits for a connection. It is below [`TIMEOUT`], so that a caller that times
/// both steps together still learns which one failed.
const POOL_TIMEOUT: Duration = Duration::from_secs(9);

/// The statements are planned once, perhaps while a queue's table is empty, so the planner is kept
/// to its indexes. A relay that stops in the middle of a transaction must not hold up the others.
/// `synchronous_commit` is always set, so that a reload of the server's settings can't lower it.
/// Older servers lack some of the timeouts.
const SESSION: &str = "
    SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; SET jit = off;
    SET enable_bitmapscan = off; SET statement_timeout = 0; SET client_min_messages = warning;
    SET default_transaction_isolation = 'read committed';
    SET lock_timeout = '8s'; SET idle_in_transaction_session_timeout = '5s';
    SELECT set_config(name, '0', false)
    FROM unnest(ARRAY['transaction_timeout', 'idle_session_timeout']) AS name
    WHERE current_setting(name, true) IS NOT NULL;
    SELECT set_config('synchronous_commit',
        CASE WHEN level IN ('off', 'local') THEN 'on' ELSE level END, false)
    FROM current_setting('synchronous_commit') AS level";

const STARTED: &str = "SELECT pg_postmaster_start_time()";

/// One address of a host of the DSN.
pub(super) struct Target {
    /// For the pool, which resolves the name again: a pooler's addresses can change at any time.
    pub(super) by_name: tokio_postgres::Config,
    /// For the first connections, so that an error is that of this address.
    pub(super) by_address: tokio_postgres::Config,
}

/// See the module.
pub(super) struct Primary {
    pool: Pool,
    /// Listens, notifies and pings.
    pub(super) control: Client,
    /// Cancelling it closes every connection, which fails the statements in progress.
    pub(super) lost: CancellationToken,
}

impl Primary {
    /// Fails unless the server accepts writes. `lost` is also cancelled when the control connection
    /// ends. That connection counts towards `connections_max`.
    pub(super) async fn connect(
        target: Target,
        tls: MakeRustlsConnect,
        connections_max: usize,
        notifier: Arc<Notifier>,
        lost: CancellationToken,
    ) -> Result<Self, DatabaseError> {
        let connector = Connector {
            tls,
            lost: lost.clone(),
        };
        let server = &target.by_address;
        let limit = server.get_connect_timeout().copied().unwrap_or(TIMEOUT);
        let open = |notifier| tokio::time::timeout(limit, connector.open(server.clone(), notifier));
        let opened = open(Some(Arc::clone(&notifier))).await;
        let (control, _) = opened.map_err(|_| DatabaseError::NoSession)??;
        // Before any setting, which a pooler would pass on to its other clients.
        let (other, _) = open(None).await.map_err(|_| DatabaseError::NoSession)??;
        if !notifier.can_listen(&control, other).await? {
            return Err(DatabaseError::Pooler);
        }
        control.batch_execute(SESSION).await?;
        let started: SystemTime = control.query_one(STARTED, &[]).await?.try_get(0)?;
        let prepare = Hook::async_fn(move |client, _| {
            Box::pin(async move {
                client
                    .batch_execute(SESSION)
                    .await
                    .map_err(HookError::Backend)?;
                let row = client
                    .query_one(STARTED, &[])
                    .await
                    .map_err(HookError::Backend)?;
                let is_same = row.try_get(0).ok() == Some(started);
                is_same
                    .then_some(())
                    .ok_or(HookError::message("another server"))
            })
        });
        let manager = Manager::from_connect(target.by_name, connector, Default::default());
        let pool = Pool::builder(manager)
            .max_size(connections_max.max(ClusterConfig::MIN_CONNECTIONS) - 1)
            .runtime(Runtime::Tokio1)
            .wait_timeout(Some(POOL_TIMEOUT))
            .create_timeout(Some(POOL_TIMEOUT))
            .post_create(prepare)
            .build();
        Ok(Self {
            pool: pool.map_err(|_| DatabaseError::Disconnected)?,
            control,
            lost,
        })
    }

    /// Waits for `request` on a pooled connection. One that doesn't answer is closed, so that
    /// nobody queues behind it.
    pub(super) async fn request<T>(
        &self,
        request: impl AsyncFnOnce(&deadpool_postgres::Client) -> Result<T, Error>,
    ) -> Result<T, DatabaseError> {
        let client = self.client().await?;
        let Ok(result) = tokio::time::timeout(TIMEOUT, request(&client)).await else {
            drop(Object::take(client));
            return Err(DatabaseError::TimedOut);
        };
        Ok(result?)
    }

    /// A connection outside of any transaction, which the caller must return like that.
    pub(super) async fn client(&self) -> Result<deadpool_postgres::Client, DatabaseError> {
        match self.lost.run_until_cancelled(self.pool.get()).await {
            Some(Ok(client)) => Ok(client),
            Some(Err(PoolError::Backend(error))) => {
                let error = DatabaseError::from(error);
                // `ALTER DATABASE` makes only new sessions read-only, so no ping notices it.
                if error == DatabaseError::NotPrimary {
                    self.lost.cancel();
                }
                Err(error)
            }
            Some(Err(PoolError::Timeout(TimeoutType::Wait))) => Err(DatabaseError::PoolExhausted),
            Some(Err(PoolError::Timeout(_))) => Err(DatabaseError::NoSession),
            Some(Err(_)) | None => Err(DatabaseError::Disconnected),
        }
    }
}

impl Drop for Primary {
    fn drop(&mut self) {
        self.lost.cancel();
    }
}

struct Connector {
    tls: MakeRustlsConnect,
    lost: CancellationToken,
}

type Opened = Result<(Client, JoinHandle<()>), Error>;

impl Connector {
    /// With a `notifier`, it is the control connection.
    async fn open(
        &self,
        mut server: tokio_postgres::Config,
        notifier: Option<Arc<Notifier>>,
    ) -> Opened {
        let mut opened = server.connect(self.tls.clone()).await;
        // Unlike libpq, this never falls back after a failed handshake: rustls refuses servers that
        // OpenSSL accepts, and they would get plain text where `psql` encrypts.
        if server.get_ssl_mode() == SslMode::Prefer
            && opened.as_ref().is_err_and(errors::is_rejected_by_rule)
        {
            server.ssl_mode(SslMode::Disable);
            opened = server.connect(self.tls.clone()).await;
        }
        let (client, mut connection) = opened?;
        let lost = self.lost.clone();
        let ends_all = notifier.is_some().then(|| lost.clone().drop_guard());
        let driving = async move {
            let _ends_all = ends_all;
            while let Some(Ok(message)) = poll_fn(|context| connection.poll_message(context)).await
            {
                match (message, &notifier) {
                    (AsyncMessage::Notification(one), Some(to)) => to.receive(one.payload()),
                    // The server goes on to report success, so the connection ends before that.
                    (AsyncMessage::Notice(one), _) if one.file() == Some("syncrep.c") => break,
                    _ => {}
                }
            }
        };
        let task =
            tokio::spawn(async move { lost.run_until_cancelled(driving).await.unwrap_or(()) });
        Ok((client, task))
    }
}

impl Connect for Connector {
    fn connect(
        &self,
        server: &tokio_postgres::Config,
    ) -> Pin<Box<dyn Future<Output = Opened> + Send + '_>> {
        Box::pin(self.open(server.clone(), None))
    }
}
