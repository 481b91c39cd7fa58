//! The access tables in PostgreSQL. Each relay keeps the registry in memory.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, Weak};
use std::time::Instant;

use async_trait::async_trait;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::EXTENSION_KEYS_MAX;

use super::connection::Primary;
use super::database::Database;
use super::transaction::Transaction;
use crate::backend::Registrations;
use crate::config::{AccessMode, Config};
use crate::os::lock;
use crate::store::access_table::{self, DEVICES_MAX, REFRESH_INTERVAL, Registration};
use crate::store::database_error::DatabaseError;
use crate::store::shares::{Allowance, ShareLimits};
use crate::store::sql::{self, Sql, SqlError, values};
use crate::store::{AccessError, Registry};

const DELIVERY_TOKENS: &str = "SELECT delivery_hashes FROM devices WHERE key = $1";

/// Excludes the other writers of the access tables.
pub(super) fn lock_access(transaction: &Transaction<'_>) -> sql::Result<()> {
    transaction
        .run("SELECT FROM access FOR UPDATE", &[])
        .map(drop)
}

pub(super) struct ClusterRegistrations {
    database: Arc<Database>,
    /// Overrides the stored mode.
    is_private: Option<bool>,
    shares: ShareLimits,
    registry: Mutex<Arc<Registry>>,
    /// Where the registry was read. Another primary may have used the same generation differently.
    source: Mutex<Weak<Primary>>,
    /// Held during a write, so that those who wait for the tables take no connections.
    turn: tokio::sync::Mutex<()>,
}

impl ClusterRegistrations {
    pub(super) async fn load(
        database: &Arc<Database>,
        config: &Config,
        mode: Option<AccessMode>,
    ) -> Result<Arc<Self>, DatabaseError> {
        let this = Self {
            database: Arc::clone(database),
            is_private: mode.map(|mode| mode == AccessMode::Private),
            shares: ShareLimits::of(&config.store),
            registry: Mutex::default(),
            source: Mutex::default(),
            turn: tokio::sync::Mutex::default(),
        };
        this.read_registry().await?;
        Ok(Arc::new(this))
    }

    async fn read_registry(&self) -> Result<(), DatabaseError> {
        let (primary, query) = (self.database.primary()?, "SELECT generation FROM access");
        let rows = self.database.query(&primary, query, &[]).await?;
        let generation = rows.first().ok_or(DatabaseError::Damaged)?.try_get(0)?;
        let source = Arc::downgrade(&primary);
        if self.registry().generation != Some(generation) || !lock(&self.source).ptr_eq(&source) {
            self.keep_private(&primary).await?;
            let is_private = self.is_private;
            let read =
                (self.database).read(move |sql| access_table::read_registry(sql, None, is_private));
            *lock(&self.registry) = Arc::new(read.await?.ok_or(DatabaseError::Damaged)?);
            *lock(&self.source) = source;
        }
        Ok(())
    }

    /// Closes tables that are open but no newer than the private ones that this relay has read. They
    /// are an old dump or a new cluster, because `make-open` raises the generation.
    async fn keep_private(&self, primary: &Primary) -> Result<(), DatabaseError> {
        let known = self.registry();
        if self.is_private.is_some() || !known.is_private {
            return Ok(());
        }
        let close = "UPDATE access SET is_private = true, generation = $1::bigint + 1
            WHERE NOT is_private AND generation <= $1 RETURNING generation";
        let closed = self
            .database
            .query(primary, close, &[&known.generation])
            .await?;
        if !closed.is_empty() {
            tracing::warn!(
                "the database was replaced; the relay stays private, so check its tokens"
            );
        }
        Ok(())
    }

    async fn write<T: Send + 'static>(
        &self,
        job: impl FnOnce(&Transaction<'_>) -> Result<T, AccessError> + Send + 'static,
    ) -> Result<T, AccessError> {
        let _turn = self.turn.lock().await;
        let locked = |transaction: &Transaction<'_>| {
            lock_access(transaction)?;
            job(transaction)
        };
        self.database.write(locked).await
    }

    async fn delivery_tokens(&self, inbox: NoisePublic) -> Result<Vec<TokenHash>, DatabaseError> {
        let (primary, key) = (self.database.primary()?, inbox.as_bytes().as_slice());
        let rows = self
            .database
            .query(&primary, DELIVERY_TOKENS, &[&key])
            .await?;
        let hashes = rows.first().map(|row| row.try_get(0)).transpose()?;
        Ok(access_table::split_hashes(hashes.unwrap_or_default()))
    }
}

#[async_trait]
impl Registrations for ClusterRegistrations {
    fn registry(&self) -> Arc<Registry> {
        Arc::clone(&lock(&self.registry))
    }

    async fn refresh(&self) -> Instant {
        let began = Instant::now();
        match self.read_registry().await {
            Ok(()) => began,
            Err(_) => Instant::now(),
        }
    }

    async fn register(&self, change: Registration, now_ms: u64) -> Result<bool, AccessError> {
        let writing = self.write(move |transaction| {
            access_table::write(transaction, |sql| change.apply(sql, now_ms))
        });
        let all_fit = writing.await?;
        // After this long, every relay reads the generation before its next push.
        tokio::time::sleep(REFRESH_INTERVAL).await;
        Ok(all_fit)
    }

    async fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
        now_ms: u64,
    ) -> Result<(), Rejection> {
        let registry = self.registry();
        let (allowance, rejection) = registry.share_allowance(&inbox)?;
        let wanted = BTreeSet::from_iter(tokens.iter().copied());
        let before = self
            .delivery_tokens(inbox)
            .await
            .map_err(AccessError::from)?;
        if BTreeSet::from_iter(before) == wanted {
            return Ok(());
        }
        let (tokens, limits) = (tokens.to_vec(), self.shares);
        let writing = self.write(move |transaction| {
            let request = ShareRequest {
                inbox,
                tokens: &tokens,
                allowance,
            };
            let granted = request.grant(transaction, limits, registry.is_private)?;
            access_table::save_delivery_tokens(transaction, inbox, &granted, now_ms)?;
            Ok(granted.len() == wanted.len())
        });
        writing.await?.then_some(()).ok_or(rejection)
    }

    async fn has_delivery_tokens(&self, inbox: NoisePublic) -> bool {
        let tokens = self.delivery_tokens(inbox).await;
        tokens.is_ok_and(|tokens| !tokens.is_empty())
    }

    async fn save_seen(&self, keys: BTreeSet<NoisePublic>, now_ms: u64) {
        let renew = "UPDATE devices SET seen_day = $2 WHERE key = ANY ($1) AND seen_day != $2";
        // The planner's estimate is enough for this bound, and a count would read the whole table.
        let insert = "INSERT INTO devices (key, seen_day) SELECT unnest($1::bytea[]), $2
            WHERE (SELECT reltuples FROM pg_class WHERE oid = 'devices'::regclass) < $3::bigint
            ON CONFLICT DO NOTHING";
        let saving = self.write(move |transaction| {
            let keys = Vec::from_iter(keys.iter().map(|key| key.as_bytes().as_slice()));
            let (client, day) = (transaction.client, access_table::day(now_ms));
            transaction.wait(client.execute(renew, &[&keys, &day]))?;
            Ok(transaction.wait(client.execute(insert, &[&keys, &day, &DEVICES_MAX]))?)
        });
        let _ = saving.await;
    }

    async fn expire(&self, now_ms: u64) {
        let expire = move |sql: &dyn Sql| access_table::expire(sql, now_ms);
        let _ = self
            .write(move |transaction| access_table::write(transaction, expire))
            .await;
    }
}

/// The delivery tokens that an inbox asks for. The rules are those of `crate::store::shares`.
struct ShareRequest<'a> {
    inbox: NoisePublic,
    tokens: &'a [TokenHash],
    allowance: Allowance,
}

impl ShareRequest<'_> {
    /// The tokens that keep their share or get one.
    fn grant(
        &self,
        sql: &dyn Sql,
        limits: ShareLimits,
        is_private: bool,
    ) -> Result<Vec<TokenHash>, SqlError> {
        let key = self.inbox.as_bytes();
        let read = |row: sql::Row<'_>| Ok(access_table::split_hashes(&row.get::<Vec<u8>>(0)?));
        let before = sql.optional(DELIVERY_TOKENS, values![key], read)?;
        let (mut granted, revoked): (Vec<_>, Vec<_>) = before
            .into_iter()
            .flatten()
            .partition(|token| self.tokens.contains(token));
        let used_here =
            "SELECT DISTINCT share FROM blobs WHERE recipient = ?1 AND share IS NOT NULL";
        let mut draining: Vec<TokenHash> = sql.all(used_here, values![key], |row| {
            row.get(0).map(TokenHash::from_bytes)
        })?;
        draining.retain(|token| !granted.contains(token));
        let mut taken = taken_shares(sql)?;
        if is_private && taken + self.tokens.len() as u64 > limits.count {
            // Left from when the relay was open.
            let statement = "DELETE FROM devices WHERE length(delivery_hashes) > 0
                AND key IN (SELECT key FROM devices EXCEPT SELECT key FROM registrations)";
            sql.run(statement, &[])?;
            taken = taken_shares(sql)?;
        }
        let freed = revoked.iter().filter(|token| !draining.contains(token));
        let mut free = limits
            .count
            .saturating_sub(taken.saturating_sub(freed.count() as u64));
        for token in self.tokens {
            let has_room = granted.len() + draining.len() < EXTENSION_KEYS_MAX;
            if !granted.contains(token) && has_room && limits.allow(self.allowance, free) {
                granted.push(*token);
                free -= 1;
            }
        }
        Ok(granted)
    }
}

/// The shares of all delivery tokens, and the revoked ones that still hold blobs.
fn taken_shares(sql: &dyn Sql) -> Result<u64, SqlError> {
    let query = "SELECT shares + (SELECT count(*) FROM
            (SELECT DISTINCT recipient, share FROM blobs WHERE share IS NOT NULL) AS used
            WHERE (SELECT position(share IN delivery_hashes) > 0 FROM devices
                   WHERE key = recipient) IS NOT TRUE)
        FROM access";
    Ok(sql.value::<i64>(query, &[])?.cast_unsigned())
}
