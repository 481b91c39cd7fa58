//! The tables of a cluster, their version, and the key of its relays.
//!
//! A release that changes the tables adds a step. Relays of the release before stop serving once
//! it has run. The steps share one transaction, which must end within a request's timeout, so a step
//! can't rewrite a large table.

use sealpost_protocol::key::NoisePublic;

use super::transaction::Transaction;
use crate::store::database_error::{DatabaseError, HiddenTables};
use crate::store::sql::{Result, Sql as _, values};

/// The SQL that leads to each version, the oldest first.
const STEPS: [&str; 2] = [include_str!("schema/1.sql"), include_str!("schema/2.sql")];

/// The version that this release reads and writes.
const VERSION: u32 = STEPS.len() as u32;

/// Refuses the schema of a later release.
pub(super) const fn check_version(found: u32) -> Result<(), DatabaseError> {
    if found > VERSION {
        let supported = VERSION;
        return Err(DatabaseError::Newer { found, supported });
    }
    Ok(())
}

/// Creates or migrates the tables. Of several relays that start at once, the first does it.
pub(super) fn migrate(transaction: &Transaction<'_>, may_create: bool) -> Result<()> {
    let sql = transaction.sql();
    if sql.value("SELECT current_schema() IS NULL", &[])? {
        return Err(DatabaseError::NoSchema.into());
    }
    transaction.lock("schema", 0)?;
    // `to_regclass` may answer from a cache that is older than the lock.
    let exists = "SELECT EXISTS (SELECT FROM pg_catalog.pg_tables
        WHERE schemaname = current_schema() AND tablename = 'sealpost_meta')";
    let found: u32 = match sql.value(exists, &[])? {
        true => checked_version(transaction)?,
        false => check_not_hidden(transaction, may_create).map(|()| 0)?,
    };
    if !may_create && (found == 0 || relay_key(transaction)?.is_none()) {
        return Err(DatabaseError::Empty.into());
    }
    for (version, step) in (1_u32..).zip(STEPS).skip(found as usize) {
        transaction.batch(step)?;
        sql.run("UPDATE sealpost_meta SET version = ?1", values![version])?;
    }
    Ok(())
}

/// Refuses a first schema without tables if a later one on the search path has them.
///
/// The default path starts with the schema that has the user's name, so creating that schema hides
/// the tables in `public`. New tables there would be an empty, open cluster. Only an operator who
/// has put another schema first may start a new cluster in it.
fn check_not_hidden(transaction: &Transaction<'_>, may_create: bool) -> Result<()> {
    let query = "SELECT current_schema()::text, nspname::text, current_schema() = current_user
        FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace ON pg_namespace.oid = relnamespace
        WHERE relname = 'sealpost_meta' AND nspname = ANY (current_schemas(false))
            AND has_table_privilege(pg_class.oid, 'UPDATE')
        ORDER BY array_position(current_schemas(false), nspname) LIMIT 1";
    let found = transaction.sql().optional(query, &[], |row| {
        let tables = HiddenTables {
            first_schema: row.get(0)?,
            tables_schema: row.get(1)?,
        };
        Ok((tables, row.get::<bool>(2)?))
    })?;
    match found {
        Some((tables, is_users_schema)) if is_users_schema || !may_create => {
            Err(DatabaseError::Hidden(tables.intern()).into())
        }
        _ => Ok(()),
    }
}

/// The version of existing tables, unless it is too new or their restore hasn't finished. A dump
/// creates a table's indexes and triggers after its rows.
fn checked_version(transaction: &Transaction<'_>) -> Result<u32> {
    let sql = transaction.sql();
    let found = sql.optional("SELECT version FROM sealpost_meta", &[], |row| row.get(0))?;
    let found: u32 = found.ok_or(DatabaseError::Incomplete)?;
    check_version(found)?;
    let steps = STEPS[..found as usize].concat();
    let expected = ["PRIMARY KEY", "UNIQUE", "CREATE INDEX", "CREATE TRIGGER"]
        .map(|words| steps.matches(words).count());
    let query = "SELECT count(*) FROM (SELECT indrelid AS owner FROM pg_catalog.pg_index
            UNION ALL SELECT tgrelid FROM pg_catalog.pg_trigger) AS parts
        JOIN pg_catalog.pg_class ON pg_class.oid = owner
        JOIN pg_catalog.pg_namespace ON pg_namespace.oid = relnamespace
        WHERE nspname = current_schema() AND relname::text = ANY (string_to_array(?1, ','))";
    let present: u32 = sql.value(query, values![table_names()])?;
    match present as usize >= expected.iter().sum() {
        true => Ok(found),
        false => Err(DatabaseError::Incomplete.into()),
    }
}

/// The names of all tables, separated by commas.
fn table_names() -> String {
    let names = STEPS
        .iter()
        .flat_map(|step| step.split("CREATE TABLE ").skip(1));
    Vec::from_iter(names.filter_map(|rest| rest.split(' ').next())).join(",")
}

/// Checks that the user may read and write every table, so that a missing privilege shows at once.
pub(super) fn check_privileges(transaction: &Transaction<'_>) -> Result<()> {
    let query = "SELECT bool_and(has_table_privilege(name, privilege))
            AND has_sequence_privilege('numbers', 'USAGE')
            AND has_sequence_privilege('blob_ids', 'USAGE')
        FROM unnest(string_to_array(?1, ',')) AS name,
            unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege";
    match transaction.sql().value(query, values![table_names()])? {
        true => Ok(()),
        false => Err(DatabaseError::Forbidden.into()),
    }
}

pub(super) fn relay_key(transaction: &Transaction<'_>) -> Result<Option<NoisePublic>> {
    let query = "SELECT relay_key FROM sealpost_meta";
    let key: Option<[u8; 32]> = transaction.sql().value(query, &[])?;
    Ok(key.map(NoisePublic::from_bytes))
}

/// Makes `key` the cluster's if it has none yet, and refuses any other.
pub(super) fn claim_key(transaction: &Transaction<'_>, key: NoisePublic) -> Result<()> {
    let statement = "UPDATE sealpost_meta SET relay_key = ?1 WHERE relay_key IS NULL";
    transaction.run(statement, values![key.as_bytes()])?;
    match relay_key(transaction)? == Some(key) {
        true => Ok(()),
        false => Err(DatabaseError::OtherKey.into()),
    }
}
