//! The operator's interface for managing access, which works whether or not the relay is running.

use std::path::Path;

use rusqlite::Connection;
use sealpost_protocol::access::AccessToken;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::NAME_BYTES_MAX;
use sealpost_protocol::name;

use super::access_table::{self, AccessError, Group, Quota, REFRESH_INTERVAL, TokenUsage};
use super::private_marker::PrivateMarker;
use super::schema::{self, StoreOpenError};
use super::timeline;
use crate::store::sql::{Sql, values};

/// Work on the access tables.
pub(crate) type AccessJob<'a> = Box<dyn FnOnce(&dyn Sql) -> Result<(), AccessError> + Send + 'a>;

/// A database with the access tables.
pub(crate) trait AccessTables: Send {
    /// The query for the key, the blobs and the bytes of each registered inbox that holds any.
    fn inbox_sizes(&self) -> &'static str;

    /// Runs `job` on a snapshot.
    fn read(&self, job: AccessJob<'_>) -> Result<(), AccessError>;

    /// Runs `job` in a transaction that excludes other writers of these tables.
    fn write(&self, job: AccessJob<'_>) -> Result<(), AccessError>;
}

impl AccessTables for Connection {
    fn inbox_sizes(&self) -> &'static str {
        "SELECT key, count(*), sum(bytes) FROM blob_sizes JOIN recipients ON recipients.id = recipient
         WHERE key IN (SELECT key FROM registrations) GROUP BY key"
    }

    fn read(&self, job: AccessJob<'_>) -> Result<(), AccessError> {
        let _snapshot = self.unchecked_transaction()?;
        job(self)
    }

    fn write(&self, job: AccessJob<'_>) -> Result<(), AccessError> {
        access_table::in_transaction(self, job)
    }
}

/// The access tables of a store. Every method blocks, and fails with [`AccessError::Store`] or
/// [`AccessError::Database`] if the store can't be used.
///
/// A change is on disk, and in force in a running relay, on return.
pub struct Operator {
    tables: Box<dyn AccessTables>,
    /// A cluster has none.
    marker: Option<PrivateMarker>,
}

redacted_debug!(Operator(..));

impl Operator {
    /// Opens the store at `path`. If no relay runs on it, it is created or migrated as needed.
    ///
    /// # Errors
    ///
    /// Why it can't be opened; `InUse` if a relay of an earlier release runs on it.
    pub fn open(path: &Path) -> Result<Self, AccessError> {
        Ok(Self {
            tables: Box::new(schema::open_shared(path)?),
            marker: Some(PrivateMarker::beside(path)),
        })
    }

    pub(crate) fn new(tables: impl AccessTables + 'static) -> Self {
        let tables = Box::new(tables);
        Self {
            tables,
            marker: None,
        }
    }

    /// Whether the relay is private, unless its configuration says otherwise.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn is_private(&self) -> Result<bool, AccessError> {
        self.read(|sql| Ok(sql.value("SELECT is_private FROM access", &[])?))
    }

    /// Makes the relay private or open, unless its configuration says otherwise.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn set_private(&self, is_private: bool) -> Result<(), AccessError> {
        // The marker goes first and comes last, so a failure in between leaves the relay private.
        if let (false, Some(marker)) = (is_private, &self.marker) {
            marker
                .remove()
                .map_err(|error| StoreOpenError::NotWritable(error.kind()))?;
        }
        let statement = "UPDATE access SET is_private = ?1 WHERE is_private != ?1";
        self.write(|sql| Ok(sql.run(statement, values![is_private]).map(drop)?))?;
        if let (true, Some(marker)) = (is_private, &self.marker) {
            marker.create();
        }
        Ok(())
    }

    /// Adds a token, and returns its cleaned name. Adding the same token again changes nothing.
    ///
    /// # Errors
    ///
    /// The name is invalid or taken.
    pub fn add_token(
        &self,
        name: &str,
        token: &AccessToken,
        quota: Quota,
        now_ms: u64,
    ) -> Result<String, AccessError> {
        let cleaned = name::clean(name).filter(|_| name.trim().len() <= NAME_BYTES_MAX);
        let name = cleaned.ok_or(AccessError::NameInvalid)?;
        let [bytes, now_ms] = [quota.bytes, now_ms].map(|n| i64::try_from(n).unwrap_or(i64::MAX));
        let hash = token.hash();
        self.write(|sql| {
            sql.run(
                "INSERT INTO access_tokens (name, hash, devices_max, bytes_max, created_ms)
                 VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO NOTHING",
                values![name, hash.as_bytes(), quota.devices, bytes, now_ms],
            )?;
            let query = "SELECT EXISTS (SELECT 1 FROM access_tokens WHERE hash = ?1)";
            let is_added: bool = sql.value(query, values![hash.as_bytes()])?;
            is_added.then_some(()).ok_or(AccessError::NameTaken)
        })?;
        Ok(name)
    }

    /// Every token and what it uses, by name.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn tokens(&self) -> Result<Vec<TokenUsage>, AccessError> {
        let sizes = self.tables.inbox_sizes();
        self.read(|sql| Ok(access_table::read_tokens(sql, sizes)?))
    }

    /// The names of all tokens. Unlike [`Self::tokens`], it doesn't look at what is stored.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn token_names(&self) -> Result<Vec<String>, AccessError> {
        let query = "SELECT name FROM access_tokens ORDER BY name";
        self.read(|sql| Ok(sql.all(query, &[], |row| row.get(0))?))
    }

    /// Deletes a token with its member tokens and registrations. Blobs that wait stay.
    ///
    /// # Errors
    ///
    /// There is no such token.
    pub fn revoke(&self, name: &str) -> Result<(), AccessError> {
        self.write(|sql| {
            let token = Group::of_operator(sql, &cleaned(name))?.token();
            for statement in [
                // Otherwise `unregistered_keys` would offer to register them again.
                "DELETE FROM devices WHERE key IN (SELECT key FROM registrations WHERE token = ?1
                     EXCEPT SELECT key FROM registrations WHERE token != ?1)",
                "DELETE FROM registrations WHERE token = ?1",
                "DELETE FROM access_groups WHERE token = ?1",
                "DELETE FROM access_tokens WHERE id = ?1",
            ] {
                sql.run(statement, values![token])?;
            }
            Ok(())
        })
    }

    /// Registers all of `keys` under a token, or none. These registrations never expire.
    ///
    /// # Errors
    ///
    /// There is no such token, or the keys exceed its quota.
    pub fn register(&self, name: &str, keys: &[NoisePublic]) -> Result<(), AccessError> {
        self.write(|sql| {
            let all_fit = Group::of_operator(sql, &cleaned(name))?.add(keys, 0)?;
            all_fit.then_some(()).ok_or(AccessError::DeviceQuota)
        })
    }

    /// Unregisters a key under every token, and returns whether it was registered.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn unregister(&self, key: NoisePublic) -> Result<bool, AccessError> {
        self.write(|sql| {
            let key = values![key.as_bytes()];
            sql.run("DELETE FROM devices WHERE key = ?1", key)?;
            Ok(sql.run("DELETE FROM registrations WHERE key = ?1", key)? > 0)
        })
    }

    /// The keys that connected in the last 30 days and aren't registered. A private relay doesn't
    /// record such keys. The days are those of the relay's own time, or end at `now_ms` if the store
    /// has none yet.
    ///
    /// # Errors
    ///
    /// See the type.
    pub fn unregistered_keys(&self, now_ms: u64) -> Result<Vec<NoisePublic>, AccessError> {
        let keys = self.read(|sql| {
            let now_ms = timeline::stored_now_ms(sql, now_ms)?;
            Ok(access_table::read_unregistered(sql, now_ms)?)
        })?;
        Ok(keys.into_iter().collect())
    }

    pub(crate) fn read<T: Default + Send>(
        &self,
        query: impl FnOnce(&dyn Sql) -> Result<T, AccessError> + Send,
    ) -> Result<T, AccessError> {
        let mut result = T::default();
        let job = |sql: &dyn Sql| query(sql).map(|value| result = value);
        self.tables.read(Box::new(job))?;
        Ok(result)
    }

    /// Commits a change, then waits until a running relay reads the tables before its next push.
    fn write<T: Default + Send>(
        &self,
        change: impl FnOnce(&dyn Sql) -> Result<T, AccessError> + Send,
    ) -> Result<T, AccessError> {
        let (mut result, mut has_changed) = (T::default(), false);
        self.tables.write(Box::new(|sql| {
            let before = access_table::read_generation(sql)?;
            result = access_table::write(sql, change)?;
            has_changed = access_table::read_generation(sql)? != before;
            Ok(())
        }))?;
        if has_changed {
            std::thread::sleep(REFRESH_INTERVAL);
        }
        Ok(result)
    }
}

fn cleaned(name: &str) -> String {
    name::clean(name).unwrap_or_default()
}
