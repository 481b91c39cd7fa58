//! Several relays on one PostgreSQL database (`docs/relay/cluster.md`).
//!
//! The relays share nothing but the database and an optional bucket, and there is no leader. Every
//! storage limit is checked inside the transaction, and a notification only prompts a relay to read
//! the database again.
//!
//! [`Relay::start_in`](crate::Relay::start_in) is the only entry point from a relay into this
//! module, so a program that doesn't call it links no PostgreSQL or S3 client.

mod connection;
mod database;
mod hosts;
mod import;
mod inboxes;
mod libpq_files;
mod links;
mod notifier;
mod operator;
mod registrations;
mod schema;
mod timeline;
mod tls;
mod totals;
mod transaction;
mod transfers;
mod wormholes;

use std::sync::Arc;

pub use import::{ImportError, Imported};
pub use operator::{is_unused, open_operator};
use sealpost_protocol::key::NoisePublic;
pub use tls::check_tls_files;
use tokio_util::sync::{CancellationToken, DropGuard};
pub use transfers::{BucketError, BucketVariableError, check_bucket_variables};

use self::database::Database;
use self::inboxes::ClusterInboxes;
use self::links::ClusterLinks;
use self::registrations::ClusterRegistrations;
use self::transfers::{ChunkStorage, ClusterTransfers};
use self::wormholes::ClusterWormholes;
use crate::backend::Backend;
use crate::config::{ClusterConfig, Config, Options};
use crate::expiry::RelayClock;
use crate::files::Files;
use crate::os::clock::Clock;
use crate::start_error::StartError;
use crate::store::database_error::DatabaseError;

/// A connection to the store of a cluster. It reconnects by itself until it is dropped, and runs on
/// the tokio runtime that it was made on.
pub struct Cluster {
    database: Arc<Database>,
    chunks: Arc<dyn ChunkStorage>,
    closing: DropGuard,
}

redacted_debug!(Cluster(..));

/// Why a relay doesn't start in a cluster.
#[derive(Clone, Debug, Eq, PartialEq, thiserror::Error)]
pub enum ClusterError {
    /// A startup error that isn't specific to clusters, such as a port in use.
    #[error("{0}")]
    Start(#[from] StartError),
    /// The database can't be used.
    #[error("{0}")]
    Database(#[from] DatabaseError),
    /// The settings of the bucket are incomplete.
    #[error("{0}")]
    Bucket(#[from] BucketError),
}

impl Cluster {
    /// Connects, and creates or migrates the schema. Several relays may do that at once.
    ///
    /// # Errors
    ///
    /// Fails if the database or the bucket's settings can't be used. The bucket isn't contacted.
    pub async fn connect(config: &ClusterConfig) -> Result<Self, ClusterError> {
        let (database, closing) = Database::connect(config).await?;
        Ok(Self {
            chunks: transfers::chunk_storage(&database, config.bucket.as_ref())?,
            database,
            closing,
        })
    }

    /// The key of the cluster's relays; `None` until the first one has started.
    ///
    /// # Errors
    ///
    /// Fails if the database can't be read.
    pub async fn relay_key(&self) -> Result<Option<NoisePublic>, DatabaseError> {
        self.database.read(|sql| Ok(schema::relay_key(sql)?)).await
    }

    /// Checks that the storage for file chunks is responding.
    ///
    /// # Errors
    ///
    /// Fails if the bucket is unusable. A relay still serves messages, and files once it recovers.
    pub async fn check_chunks(&self) -> Result<(), BucketError> {
        self.chunks.check().await
    }

    pub(crate) async fn into_backend(
        self,
        config: &Config,
        options: &Options,
        key: NoisePublic,
        clock: Arc<dyn Clock>,
    ) -> Result<Backend, DatabaseError> {
        let database = self.database;
        database.join(key).await?;
        let registrations = ClusterRegistrations::load(&database, config, options.access).await?;
        let (clock, life_ms) = (RelayClock::new(clock), config.life_ms);
        let resuming = clock.resume(&database, move |sql| timeline::latest_ms(sql, life_ms));
        resuming.await?;
        let files = Files::new(options.files, Arc::clone(&clock));
        Ok(Backend {
            inboxes: ClusterInboxes::start(&database, config, &registrations, self.closing),
            registrations,
            links: ClusterLinks::new(&database, config),
            wormholes: ClusterWormholes::new(&database, config),
            transfers: ClusterTransfers::new(&database, self.chunks, Arc::clone(&files)),
            files,
            clock,
            timeline: Arc::new(Arc::clone(&database)),
            metrics: Arc::clone(&database.metrics),
            // This is never cancelled, because an unavailable database may always recover.
            ended: CancellationToken::new(),
        })
    }
}
