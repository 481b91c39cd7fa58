//! The schema migrations of a group's store.
//!
//! Script *n* migrates from version *n* to *n* + 1, and version 0 is an empty database. All pending
//! scripts run in one transaction. They only rename a table that may be large; its rows are then
//! moved in batches before the store is used, resuming after a crash. A store older than [`FLOOR`]
//! is reset instead of migrated, which applies to no version yet.

use rusqlite::{Connection, Transaction, params};

use crate::core::error::StorageFault;
use crate::core::status::Phase;
use crate::db::{OpenFault, Queries, begin, encrypted, fault};
use crate::keys::IdentityId;

pub(super) const MIGRATIONS: [&str; 23] = [
    include_str!("schema_1.sql"),
    include_str!("schema_2.sql"),
    include_str!("schema_3.sql"),
    include_str!("schema_4.sql"),
    include_str!("schema_5.sql"),
    include_str!("schema_6.sql"),
    include_str!("schema_7.sql"),
    include_str!("schema_8.sql"),
    include_str!("schema_9.sql"),
    include_str!("schema_10.sql"),
    include_str!("schema_11.sql"),
    include_str!("schema_12.sql"),
    include_str!("schema_13.sql"),
    include_str!("schema_14.sql"),
    include_str!("schema_15.sql"),
    include_str!("schema_16.sql"),
    include_str!("schema_17.sql"),
    include_str!("schema_18.sql"),
    include_str!("schema_19.sql"),
    include_str!("schema_20.sql"),
    include_str!("schema_21.sql"),
    include_str!("schema_22.sql"),
    include_str!("schema_23.sql"),
];

/// The Store Version that this program writes.
pub(super) const VERSION: u32 = MIGRATIONS.len() as u32;

/// The oldest version that can be migrated. Raising it resets older stores, so a release that does
/// so must announce it.
pub(crate) const FLOOR: u32 = 1;

/// Reads the schema version. Fails on a wrong key, a locked file or a version that is too new.
pub(super) fn version(connection: &Connection) -> Result<u32, OpenFault> {
    encrypted::version(connection, &MIGRATIONS)
}

/// How many outbox messages a migration moves per transaction. A body has up to 60 KiB.
const MESSAGES_AT_ONCE: i64 = 100;

/// Migrates a store from version `found` to the current version. [`move_outbox`] must follow.
pub(super) fn migrate(
    connection: &mut Connection,
    found: u32,
    first: &IdentityId,
) -> Result<(), StorageFault> {
    migrate_by(&MIGRATIONS, connection, found, first)
}

/// Moves one batch of the version 3 outbox to the current tables. Returns `true` when it is done.
pub(super) fn move_outbox(connection: &mut Connection) -> Result<bool, StorageFault> {
    let is_there: bool = connection.value(
        "SELECT EXISTS (SELECT 1 FROM sqlite_master WHERE name = 'outbox_message_3')",
        [],
    )?;
    if !is_there {
        return Ok(true);
    }
    let transaction = begin(connection)?;
    move_rows(&transaction)?;
    transaction.commit().map_err(fault)?;
    Ok(false)
}

fn move_rows(transaction: &Transaction<'_>) -> Result<(), StorageFault> {
    let sql = "SELECT max(sequence) FROM
                   (SELECT sequence FROM outbox_message_3 ORDER BY sequence LIMIT ?1)";
    let Some(last): Option<i64> = transaction.value(sql, [MESSAGES_AT_ONCE])? else {
        let sql = "DROP TABLE outbox_entry_3; DROP TABLE outbox_message_3;";
        return transaction.execute_batch(sql).map_err(fault);
    };
    for sql in [
        "INSERT INTO outbox_message (sequence, kind, sent_at_ms, first, reported, body)
             SELECT sequence, kind, sent_at_ms, first, reported, body
             FROM outbox_message_3 WHERE sequence <= ?1",
        "INSERT INTO outbox_entry (sequence, recipient_noise, recipient_signing)
             SELECT sequence, recipient_noise, recipient_signing
             FROM outbox_entry_3 WHERE sequence <= ?1",
        "DELETE FROM outbox_entry_3 WHERE sequence <= ?1",
        "DELETE FROM outbox_message_3 WHERE sequence <= ?1",
    ] {
        transaction.write(sql, [last])?;
    }
    Ok(())
}

/// Creates the schema of an earlier version, for testing migrations.
#[cfg(test)]
pub(super) fn make_earlier(
    version: usize,
    connection: &mut Connection,
    first: &IdentityId,
) -> Result<(), StorageFault> {
    migrate_by(&MIGRATIONS[..version], connection, 0, first)
}

/// Makes a store of version 3 with `messages` in its outbox, of `bytes` each.
#[cfg(test)]
pub(super) fn fill_earlier_outbox(
    connection: &mut Connection,
    first: &IdentityId,
    messages: u32,
    bytes: u32,
) {
    make_earlier(3, connection, first).unwrap();
    let fill = format!(
        "WITH RECURSIVE number (n) AS
             (SELECT 1 UNION ALL SELECT n + 1 FROM number WHERE n < {messages})
         INSERT INTO outbox_message (sequence, kind, sent_at_ms, body)
             SELECT n, 2, n, zeroblob({bytes}) FROM number;
         INSERT INTO outbox_entry SELECT sequence, zeroblob(32), zeroblob(32) FROM outbox_message;"
    );
    connection.execute_batch(&fill).unwrap();
}

/// Simulates a crash while migrating from version 3, before any outbox rows have been moved.
#[cfg(test)]
pub(super) fn begin_migration(connection: &mut Connection, first: &IdentityId) {
    migrate_by(&MIGRATIONS, connection, 3, first).unwrap();
}

/// Runs the `scripts` that a store of version `found` needs, in one transaction.
fn migrate_by(
    scripts: &[&str],
    connection: &mut Connection,
    found: u32,
    first: &IdentityId,
) -> Result<(), StorageFault> {
    encrypted::migrate(connection, scripts, found, |transaction| {
        add_device(transaction, found, first)
    })
}

/// Creates the current schema and the device's row in an empty database.
pub(super) fn make(transaction: &Transaction<'_>, first: &IdentityId) -> Result<(), StorageFault> {
    encrypted::run_scripts(&MIGRATIONS, transaction, 0)?;
    add_device(transaction, 0, first)
}

/// Inserts the row of this device if the store is new, that is if `found` is 0.
fn add_device(
    transaction: &Transaction<'_>,
    found: u32,
    first: &IdentityId,
) -> Result<(), StorageFault> {
    if found == 0 {
        let phase = Phase::NotJoined.code();
        let sql = "INSERT INTO device (one, identity, phase) VALUES (1, ?1, ?2)";
        transaction.write(sql, params![first.as_bytes(), phase])?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: IdentityId = IdentityId::from_bytes([1; 16]);
    const MADE_UP: &str =
        "ALTER TABLE device ADD COLUMN mood TEXT; UPDATE device SET mood = 'new';";
    const BROKEN: &str = "CREATE TABLE half (id INTEGER) STRICT; INSERT INTO nowhere VALUES (1);";

    /// Creates a store of an earlier version, with a group name and a sequence number.
    fn store_of(version: usize) -> Connection {
        let mut connection = Connection::open_in_memory().unwrap();
        migrate_by(&MIGRATIONS[..version], &mut connection, 0, &FIRST).unwrap();
        connection
            .execute("UPDATE device SET label = 'kept', last_sequence = 7", [])
            .unwrap();
        connection
    }

    fn stored_version(connection: &Connection) -> u32 {
        let read = |row: &rusqlite::Row<'_>| row.get(0);
        connection
            .query_row("SELECT version FROM store_version", [], read)
            .unwrap()
    }

    fn schema_of(connection: &Connection) -> Vec<String> {
        connection
            .prepare("SELECT coalesce(sql, name) FROM sqlite_master ORDER BY name")
            .unwrap()
            .query_map([], |row| row.get(0))
            .unwrap()
            .collect::<rusqlite::Result<_>>()
            .unwrap()
    }

    #[test]
    fn version_check_detects_outdated_and_too_new_stores() {
        use encrypted::is_outdated;
        for floor in FLOOR..=VERSION {
            assert!(!is_outdated(0, floor), "nothing is lost there");
            for found in 1..=VERSION {
                assert_eq!(
                    is_outdated(found, floor),
                    found < floor,
                    "{found} under {floor}"
                );
            }
        }
        let connection = store_of(MIGRATIONS.len());
        assert_eq!(version(&connection), Ok(VERSION));
        for found in [VERSION + 1, u32::MAX] {
            connection
                .execute("UPDATE store_version SET version = ?1", [found])
                .unwrap();
            let known = VERSION;
            assert_eq!(
                version(&connection),
                Err(OpenFault::TooNew { found, known })
            );
        }
    }

    #[test]
    fn every_earlier_version_migrates_and_keeps_its_rows() {
        let mut newest = store_of(MIGRATIONS.len());
        while !move_outbox(&mut newest).unwrap() {}
        let fresh = schema_of(&newest);
        for from in 1..=MIGRATIONS.len() {
            let mut connection = store_of(from);
            let found = version(&connection).unwrap();
            assert_eq!(usize::try_from(found).unwrap(), from);
            migrate(&mut connection, found, &FIRST).unwrap();
            while !move_outbox(&mut connection).unwrap() {}
            assert_eq!(version(&connection), Ok(VERSION));
            assert_eq!(schema_of(&connection), fresh, "from {from}");
            let row: (String, i64) = connection
                .query_row("SELECT label, last_sequence FROM device", [], |row| {
                    Ok((row.get(0)?, row.get(1)?))
                })
                .unwrap();
            assert_eq!(row, ("kept".to_owned(), 7));
        }
    }

    #[test]
    fn migration_never_marks_a_pending_join_as_refused() {
        let join = "INSERT INTO pending_join
                (one, admitter_noise, admitter_signing, secret, confirmed)
            VALUES (1, zeroblob(32), zeroblob(32), zeroblob(32), 0);";
        // An issue whose message exists in no other table, such as a deleted one of an old group.
        let issue = "INSERT INTO delivery_issue (at_ms, code, message)
            VALUES (1, 'sendFailed.malformed', zeroblob(32));";
        let waits = "INSERT INTO outbox_message (sequence, kind, sent_at_ms, body)
            VALUES (7, 1, 0, x'00');";
        for from in 1..=4 {
            for rows in [vec![join], vec![join, issue], vec![join, issue, waits]] {
                let mut connection = store_of(from);
                connection.execute_batch(&rows.concat()).unwrap();
                migrate(&mut connection, u32::try_from(from).unwrap(), &FIRST).unwrap();
                let refused: bool = connection
                    .query_row("SELECT refused FROM pending_join", [], |row| row.get(0))
                    .unwrap();
                assert!(!refused, "{rows:?} from {from}");
            }
        }
    }

    #[test]
    fn migration_infers_was_member_from_phase_and_history() {
        let message =
            "INSERT INTO message (id, own, author, author_name, body, sent_at_ms, stored_at_ms)
            VALUES (zeroblob(32), 1, 'a', 'A', x'00', 1, 1);";
        let note = "INSERT INTO membership_note (seen_ms, is_added, member, noise, name)
            VALUES (1, 1, zeroblob(32), zeroblob(32), 'A');";
        let in_phase = |phase: Phase| format!("UPDATE device SET phase = '{}';", phase.code());
        for from in 1..=5 {
            let happened = Phase::ALL.map(|phase| (in_phase(phase), phase.has_group()));
            let happened = happened.into_iter().chain([
                (message.to_owned(), true),
                (note.to_owned(), true),
                (String::new(), false),
            ]);
            for (rows, was_member) in happened {
                let mut connection = store_of(from);
                connection.execute_batch(&rows).unwrap();
                migrate(&mut connection, u32::try_from(from).unwrap(), &FIRST).unwrap();
                let read: bool = connection
                    .query_row("SELECT was_member FROM device", [], |row| row.get(0))
                    .unwrap();
                assert_eq!(read, was_member, "{rows} from {from}");
            }
        }
    }

    #[test]
    fn migrations_are_chained_and_one_that_fails_leaves_the_old_store() {
        let next = VERSION + 1;
        let mut connection = store_of(1);
        let before = schema_of(&connection);
        let with_one = [&MIGRATIONS[..], &[MADE_UP]].concat();
        let with_two = [&with_one[..], &[BROKEN]].concat();
        migrate_by(&with_two, &mut connection, 1, &FIRST).unwrap_err();
        assert_eq!(stored_version(&connection), 1);
        assert_eq!(schema_of(&connection), before);
        migrate_by(&with_one, &mut connection, 1, &FIRST).unwrap();
        assert_eq!(stored_version(&connection), next);
        let mood: String = connection
            .query_row("SELECT mood FROM device WHERE label = 'kept'", [], |row| {
                row.get(0)
            })
            .unwrap();
        assert_eq!(mood, "new");
        // The extra migration has made the store too new for this release.
        let newer = OpenFault::TooNew {
            found: next,
            known: VERSION,
        };
        assert_eq!(version(&connection), Err(newer));
    }
}
