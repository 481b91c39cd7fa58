//! The tables of access tokens, registered keys and delivery tokens.
//!
//! - `access`: whether the operator made the relay private, and a generation that grows with
//!   every change to the next three tables;
//! - `access_tokens`: the hash and quota of each token;
//! - `access_groups`: for each device that holds a token, the hash of its group's member token;
//! - `registrations`: the keys of each group. The operator's own have an empty holder and never
//!   expire. A *guest* was removed from its group, or hasn't been listed yet;
//! - `devices`: the day on which a key last connected, and its delivery tokens.
//!
//! `docs/wire/extensions.md` has the rules.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use rusqlite::{Connection, Transaction, TransactionBehavior};
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{GROUP_MEMBERS_MAX, RELAY_LIFE_MS_MAX};

use super::{Registry, StoreOpenError};
use crate::limits::charged_bytes;
use crate::store::database_error::DatabaseError;
use crate::store::sql::{Result, Row, Sql, SqlError, Values, values};

/// The maximum age of the cached registry, and so the delay until an operator's change applies.
pub(crate) const REFRESH_INTERVAL: Duration = Duration::from_millis(100);

const DAY_MS: u64 = 86_400_000;

/// How long a key stays registered after a member last listed it.
const MEMBER_DAYS: i64 = 365;

/// How long a guest stays registered: a blob's lifetime, so it can still fetch its removal notice.
const GUEST_DAYS: i64 = (RELAY_LIFE_MS_MAX / DAY_MS).cast_signed();

/// How long the row of a device outlives its last connection.
const DEVICE_DAYS: i64 = 60;

/// Beyond this number of rows, devices without delivery tokens aren't recorded.
pub(crate) const DEVICES_MAX: i64 = 100_000;

/// The limits for all devices that are registered under one access token.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Quota {
    /// The maximum number of registered keys, not counting guests.
    pub devices: u32,
    /// The maximum number of bytes in all of those keys' inboxes together.
    pub bytes: u64,
}

impl Default for Quota {
    fn default() -> Self {
        Self {
            devices: 100,
            bytes: 1 << 30,
        }
    }
}

/// An access token with its quota and current usage.
#[derive(Clone, Eq, PartialEq)]
pub struct TokenUsage {
    /// The name that the operator gave the token.
    pub name: String,
    /// The token's limits.
    pub quota: Quota,
    /// When the token was created, in Unix milliseconds.
    pub created_ms: u64,
    /// The keys registered under the token, excluding guests.
    pub keys: Vec<NoisePublic>,
    /// The bytes in those keys' inboxes, including the overhead per blob.
    pub bytes: u64,
}

redacted_debug!(TokenUsage(..));

/// Why the access tables weren't changed.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum AccessError {
    /// The name has no visible character, or more than 64 bytes.
    #[error("a token's name needs 1 to 64 bytes of visible text")]
    NameInvalid,
    /// Another token has the name.
    #[error("a token with that name already exists")]
    NameTaken,
    /// There is no such token.
    #[error("there is no such token")]
    TokenUnknown,
    /// The keys don't fit into the token's quota.
    #[error("the token's device quota is used up")]
    DeviceQuota,
    /// The store can't be read or written.
    #[error("{0}")]
    Store(#[from] StoreOpenError),
    /// The database of a cluster can't be read or written.
    #[error("{0}")]
    Database(#[from] DatabaseError),
}

impl From<SqlError> for AccessError {
    fn from(error: SqlError) -> Self {
        match error {
            SqlError::Postgres(error) => Self::Database(error),
            error => Self::Store(error.into()),
        }
    }
}

impl From<rusqlite::Error> for AccessError {
    fn from(error: rusqlite::Error) -> Self {
        Self::Store(error.into())
    }
}

impl From<AccessError> for Rejection {
    fn from(error: AccessError) -> Self {
        match error {
            AccessError::TokenUnknown => Self::TokenUnknown,
            AccessError::DeviceQuota => Self::DeviceQuota,
            AccessError::NameInvalid
            | AccessError::NameTaken
            | AccessError::Store(_)
            | AccessError::Database(_) => Self::Unavailable,
        }
    }
}

/// A change to the registered keys that a device requests.
pub(crate) enum Registration {
    /// Replaces the member token and the keys of the holder's group, under an access token.
    Group {
        token: TokenHash,
        holder: NoisePublic,
        member_token: TokenHash,
        others: Vec<NoisePublic>,
    },
    /// Adds keys to the group of a member token.
    Keys(TokenHash, Vec<NoisePublic>),
    /// Adds a guest to the group of a member token.
    Guest(TokenHash, NoisePublic),
}

impl Registration {
    /// Returns whether the token that this request presents is in the registry.
    pub(crate) fn is_authorized(&self, registry: &Registry) -> bool {
        match self {
            Self::Group { token, .. } => registry.access_tokens.contains(token),
            Self::Keys(token, _) | Self::Guest(token, _) => registry.member_tokens.contains(token),
        }
    }

    /// Writes the change, and returns whether all keys fit within the token's device quota.
    pub(crate) fn apply(self, sql: &dyn Sql, now_ms: u64) -> Result<bool, AccessError> {
        match self {
            Self::Group {
                token,
                holder,
                member_token,
                others,
            } => {
                let keys = [vec![holder], others].concat();
                Group::of_holder(sql, token, holder)?.replace(member_token, &keys, now_ms)
            }
            Self::Keys(token, keys) => Group::of_member(sql, token)?.add(&keys, now_ms),
            Self::Guest(token, key) => {
                Group::of_member(sql, token)?.add_guest(key, now_ms)?;
                Ok(true)
            }
        }
    }
}

/// Runs `job` in a write transaction of SQLite.
pub(crate) fn in_transaction<T>(
    connection: &Connection,
    job: impl FnOnce(&dyn Sql) -> Result<T, AccessError>,
) -> Result<T, AccessError> {
    let transaction = Transaction::new_unchecked(connection, TransactionBehavior::Immediate)?;
    let result = job(connection)?;
    transaction.commit()?;
    Ok(result)
}

/// Runs `change`, and increments the generation if any row changed, so that relays reload their
/// registry. `sql` must be a transaction that excludes other writers.
pub(crate) fn write<T>(
    sql: &dyn Sql,
    change: impl FnOnce(&dyn Sql) -> Result<T, AccessError>,
) -> Result<T, AccessError> {
    let counting = Counting(sql, Cell::new(0));
    let result = change(&counting)?;
    if counting.1.get() > 0 {
        sql.run("UPDATE access SET generation = generation + 1", &[])?;
    }
    Ok(result)
}

/// Counts the rows that statements change.
struct Counting<'a>(&'a dyn Sql, Cell<u64>);

impl Sql for Counting<'_> {
    fn run(&self, statement: &str, values: Values<'_>) -> Result<u64> {
        let changed = self.0.run(statement, values)?;
        self.1.update(|before| before + changed);
        Ok(changed)
    }

    fn each(
        &self,
        query: &str,
        values: Values<'_>,
        read: &mut dyn FnMut(Row<'_>) -> Result<()>,
    ) -> Result<()> {
        self.0.each(query, values, read)
    }
}

pub(crate) fn read_generation(sql: &dyn Sql) -> Result<i64> {
    sql.value("SELECT generation FROM access", &[])
}

/// Loads the registry, or returns `None` if the tables' generation still equals `known`. `sql` must
/// read from a single snapshot. `is_private` overrides the stored mode.
pub(crate) fn read_registry(
    sql: &dyn Sql,
    known: Option<i64>,
    is_private: Option<bool>,
) -> Result<Option<Registry>> {
    let generation = read_generation(sql)?;
    if known == Some(generation) {
        return Ok(None);
    }
    let stored = sql.value("SELECT is_private FROM access", &[])?;
    let mut registry = Registry::new(is_private.unwrap_or(stored), generation);
    let query = "SELECT key, token, bytes_max, min(CAST(is_guest AS INTEGER)) FROM registrations
                 JOIN access_tokens ON id = token GROUP BY token, key, bytes_max";
    sql.each(query, &[], &mut |row| {
        let key = NoisePublic::from_bytes(row.get(0)?);
        match row.get(3)? {
            true => registry.add_guest(key),
            false => registry.add_member(key, row.get(1)?, row.get(2)?),
        }
        Ok(())
    })?;
    registry.token_hashes = sql.all("SELECT id, hash FROM access_tokens", &[], |row| {
        Ok((row.get(0)?, TokenHash::from_bytes(row.get(1)?)))
    })?;
    registry.access_tokens = registry.token_hashes.values().copied().collect();
    registry.member_tokens = sql.all("SELECT member_hash FROM access_groups", &[], |row| {
        row.get(0).map(TokenHash::from_bytes)
    })?;
    Ok(Some(registry))
}

/// The keys that one device, or the operator, has registered under one token.
pub(super) struct Group<'a> {
    sql: &'a dyn Sql,
    token: i64,
    holder: Vec<u8>,
    devices_max: i64,
}

impl<'a> Group<'a> {
    /// Finds the group of keys that the operator has registered under the token called `name`.
    pub(super) fn of_operator(sql: &'a dyn Sql, name: &str) -> Result<Self, AccessError> {
        let query = "SELECT id, devices_max FROM access_tokens WHERE name = ?1";
        Self::find(sql, query, values![name], |_| Ok(Vec::new()))
    }

    /// Finds the group of the device `holder`, which has presented the access token `token`.
    fn of_holder(
        sql: &'a dyn Sql,
        token: TokenHash,
        holder: NoisePublic,
    ) -> Result<Self, AccessError> {
        let query = "SELECT id, devices_max FROM access_tokens WHERE hash = ?1";
        let holder = |_: Row<'_>| Ok(holder.as_bytes().to_vec());
        Self::find(sql, query, values![token.as_bytes()], holder)
    }

    fn of_member(sql: &'a dyn Sql, token: TokenHash) -> Result<Self, AccessError> {
        let query = "SELECT id, devices_max, holder FROM access_groups
                     JOIN access_tokens ON id = token WHERE member_hash = ?1";
        Self::find(sql, query, values![token.as_bytes()], |row| row.get(2))
    }

    fn find(
        sql: &'a dyn Sql,
        query: &str,
        values: Values<'_>,
        holder: impl Fn(Row<'_>) -> Result<Vec<u8>>,
    ) -> Result<Self, AccessError> {
        let found = sql.optional(query, values, |row| {
            Ok(Self {
                sql,
                token: row.get(0)?,
                holder: holder(row)?,
                devices_max: row.get(1)?,
            })
        });
        found?.ok_or(AccessError::TokenUnknown)
    }

    pub(super) const fn token(&self) -> i64 {
        self.token
    }

    /// Replaces the member token and the keys; those that aren't listed become guests. Returns
    /// whether all keys fit.
    fn replace(
        &self,
        member_token: TokenHash,
        keys: &[NoisePublic],
        now_ms: u64,
    ) -> Result<bool, AccessError> {
        let (sql, token, holder) = (self.sql, self.token, &self.holder);
        let query =
            "SELECT key FROM registrations WHERE token = ?1 AND holder = ?2 AND NOT is_guest";
        for key in read_keys(sql, query, values![token, holder])? {
            if !keys.contains(&key) {
                self.save(key, true, Some(day(now_ms) + GUEST_DAYS))?;
            }
        }
        let all_fit = self.add(keys, now_ms)?;
        sql.run(
            "INSERT INTO access_groups VALUES (?1, ?2, ?3) ON CONFLICT (token, holder)
             DO UPDATE SET member_hash = ?3 WHERE access_groups.member_hash != ?3",
            values![token, holder, member_token.as_bytes()],
        )?;
        self.trim()?;
        Ok(all_fit)
    }

    /// Registers or renews as many of `keys` as the quota allows, and returns whether all fit.
    pub(super) fn add(&self, keys: &[NoisePublic], now_ms: u64) -> Result<bool, AccessError> {
        let expires_day = (!self.holder.is_empty()).then(|| day(now_ms) + MEMBER_DAYS);
        let mut members = members_of(self.sql, self.token)?;
        let mut all_fit = true;
        for key in keys {
            if members.contains(key) || self.has_room(&members) {
                self.save(*key, false, expires_day)?;
                members.insert(*key);
            } else {
                all_fit = false;
            }
        }
        Ok(all_fit)
    }

    /// Registers `key` as a guest of the group, unless the group already has that key.
    fn add_guest(&self, key: NoisePublic, now_ms: u64) -> Result<(), AccessError> {
        if !self.has_room(&members_of(self.sql, self.token)?) {
            return Err(AccessError::DeviceQuota);
        }
        let expires_day = day(now_ms) + GUEST_DAYS;
        self.sql.run(
            "INSERT INTO registrations VALUES (?1, ?2, ?3, TRUE, ?4) ON CONFLICT DO NOTHING",
            values![self.token, self.holder, key.as_bytes(), expires_day],
        )?;
        self.trim()
    }

    fn save(&self, key: NoisePublic, is_guest: bool, expires: Option<i64>) -> Result<()> {
        let statement = "INSERT INTO registrations VALUES (?1, ?2, ?3, ?4, ?5)
            ON CONFLICT (token, holder, key) DO UPDATE SET is_guest = ?4, expires_day = ?5
            WHERE registrations.is_guest != ?4 OR registrations.expires_day IS DISTINCT FROM ?5";
        let values = values![self.token, self.holder, key.as_bytes(), is_guest, expires];
        self.sql.run(statement, values).map(drop)
    }

    fn has_room(&self, members: &BTreeSet<NoisePublic>) -> bool {
        i64::try_from(members.len()).is_ok_and(|count| count < self.devices_max)
    }

    /// Limits the token's rows by deleting its oldest surplus guests and its empty groups. Fails if
    /// it has more groups than its device quota, since one key could otherwise be in any number.
    fn trim(&self) -> Result<(), AccessError> {
        let guests_max = self.devices_max.max(GROUP_MEMBERS_MAX as i64);
        // The `LIMIT` is there only because SQLite doesn't allow `OFFSET` without one.
        self.sql.run(
            "DELETE FROM registrations WHERE token = ?1 AND (holder, key) IN
                 (SELECT holder, key FROM registrations WHERE token = ?1 AND is_guest
                  ORDER BY expires_day DESC LIMIT 1000000 OFFSET ?2)",
            values![self.token, guests_max],
        )?;
        delete_empty_groups(self.sql, self.token, self.token)?;
        let query = "SELECT count(*) > ?2 FROM access_groups WHERE token = ?1";
        match self
            .sql
            .value(query, values![self.token, self.devices_max])?
        {
            true => Err(AccessError::DeviceQuota),
            false => Ok(()),
        }
    }
}

/// Lists all tokens by name. `sizes` is a query for each registered inbox's key, blobs and bytes.
pub(super) fn read_tokens(sql: &dyn Sql, sizes: &str) -> Result<Vec<TokenUsage>> {
    let charges: BTreeMap<NoisePublic, u64> = sql.all(sizes, &[], |row| {
        let charge = charged_bytes(row.get(1)?, row.get(2)?);
        Ok((NoisePublic::from_bytes(row.get(0)?), charge))
    })?;
    let query =
        "SELECT id, name, devices_max, bytes_max, created_ms FROM access_tokens ORDER BY name";
    let tokens: Vec<(i64, TokenUsage)> = sql.all(query, &[], |row| {
        let usage = TokenUsage {
            name: row.get(1)?,
            quota: Quota {
                devices: row.get(2)?,
                bytes: row.get(3)?,
            },
            created_ms: row.get(4)?,
            keys: Vec::new(),
            bytes: 0,
        };
        Ok((row.get(0)?, usage))
    })?;
    let with_keys = |(id, usage)| {
        let keys = Vec::from_iter(members_of(sql, id)?);
        let bytes = keys.iter().filter_map(|key| charges.get(key)).sum();
        Ok(TokenUsage {
            keys,
            bytes,
            ..usage
        })
    };
    tokens.into_iter().map(with_keys).collect()
}

/// The keys that have connected within the lifetime of a blob and aren't registered.
pub(super) fn read_unregistered(sql: &dyn Sql, now_ms: u64) -> Result<BTreeSet<NoisePublic>> {
    let query = "SELECT key FROM devices WHERE seen_day >= ?1 EXCEPT SELECT key FROM registrations";
    read_keys(sql, query, values![day(now_ms) - GUEST_DAYS])
}

/// Records that `keys` have connected today.
pub(crate) fn save_seen(sql: &dyn Sql, keys: &BTreeSet<NoisePublic>, now_ms: u64) -> Result<()> {
    let mut count: i64 = sql.value("SELECT count(*) FROM devices", &[])?;
    let renew = "UPDATE devices SET seen_day = ?2 WHERE key = ?1 AND seen_day != ?2";
    let insert = "INSERT INTO devices (key, seen_day) VALUES (?1, ?2) ON CONFLICT DO NOTHING";
    for key in keys {
        let values = values![key.as_bytes(), day(now_ms)];
        if sql.run(renew, values)? == 0 && count < DEVICES_MAX && sql.run(insert, values)? > 0 {
            count += 1;
        }
    }
    Ok(())
}

pub(crate) fn save_delivery_tokens(
    sql: &dyn Sql,
    inbox: NoisePublic,
    tokens: &[TokenHash],
    now_ms: u64,
) -> Result<()> {
    // Only the number of shares limits the rows added here, so delete a row with its last token.
    if tokens.is_empty() {
        let statement = "DELETE FROM devices WHERE key = ?1 AND length(delivery_hashes) > 0";
        return sql.run(statement, values![inbox.as_bytes()]).map(drop);
    }
    let hashes = Vec::from_iter(tokens.iter().flat_map(TokenHash::as_bytes).copied());
    let statement = "INSERT INTO devices VALUES (?1, ?2, ?3)
        ON CONFLICT (key) DO UPDATE SET seen_day = ?2, delivery_hashes = ?3
        WHERE devices.seen_day != ?2 OR devices.delivery_hashes != ?3";
    let values = values![inbox.as_bytes(), day(now_ms), hashes];
    sql.run(statement, values).map(drop)
}

/// The delivery tokens of every inbox that has some, the most recently seen first.
pub(crate) fn read_delivery_tokens(sql: &dyn Sql) -> Result<Vec<(NoisePublic, Vec<TokenHash>)>> {
    let query = "SELECT key, delivery_hashes FROM devices WHERE length(delivery_hashes) > 0
                 ORDER BY seen_day DESC";
    sql.all(query, &[], |row| {
        let hashes: Vec<u8> = row.get(1)?;
        Ok((NoisePublic::from_bytes(row.get(0)?), split_hashes(&hashes)))
    })
}

/// Splits the `delivery_hashes` column, which holds concatenated token hashes.
pub(crate) fn split_hashes(hashes: &[u8]) -> Vec<TokenHash> {
    let hashes = hashes.as_chunks().0.iter().copied();
    hashes.map(TokenHash::from_bytes).collect()
}

/// Deletes expired registrations and devices, and returns the keys of the devices.
pub(crate) fn expire(sql: &dyn Sql, now_ms: u64) -> Result<BTreeSet<NoisePublic>, AccessError> {
    let today = day(now_ms);
    let statement = "DELETE FROM registrations WHERE expires_day < ?1";
    sql.run(statement, values![today])?;
    delete_empty_groups(sql, i64::MIN, i64::MAX)?;
    let statement = "DELETE FROM devices WHERE seen_day < ?1 RETURNING key";
    Ok(read_keys(sql, statement, values![today - DEVICE_DAYS])?)
}

/// Deletes the groups without keys, for the access tokens with row ids from `first` to `last`.
fn delete_empty_groups(sql: &dyn Sql, first: i64, last: i64) -> Result<()> {
    let statement = "DELETE FROM access_groups WHERE token BETWEEN ?1 AND ?2 AND NOT EXISTS
        (SELECT 1 FROM registrations
         WHERE token = access_groups.token AND holder = access_groups.holder)";
    sql.run(statement, values![first, last]).map(drop)
}

fn members_of(sql: &dyn Sql, token: i64) -> Result<BTreeSet<NoisePublic>> {
    let query = "SELECT key FROM registrations WHERE token = ?1 AND NOT is_guest";
    read_keys(sql, query, values![token])
}

fn read_keys(sql: &dyn Sql, query: &str, values: Values<'_>) -> Result<BTreeSet<NoisePublic>> {
    sql.all(query, values, |row| row.get(0).map(NoisePublic::from_bytes))
}

/// Days since 1970. The store keeps no finer time about a device.
pub(crate) const fn day(now_ms: u64) -> i64 {
    (now_ms / DAY_MS).cast_signed()
}
