//! Returns free pages to the file system in small steps, with SQLite's incremental vacuum. The
//! caller decides when to run a step, and checkpoints the WAL that the step writes to.

use rusqlite::Connection;

use super::schema::PAGE_BYTES;

/// The limit on pages freed in one vacuum step, so that a put never waits for long.
const STEP_PAGES: u32 = 128;

/// An estimate of the most that one vacuum step adds to the WAL. Freeing a page moves another page
/// into its place and updates the references to both, so this allows three writes per page.
pub(super) const STEP_WAL_BYTES: u64 = 3 * STEP_PAGES as u64 * PAGE_BYTES as u64;

/// Free pages that stay in the file for the next puts.
const PAGES_KEPT: u32 = 64;

/// The number of free pages above which the writer vacuums even while it is busy.
const PAGES_MAX: u32 = 4_096;

/// Returns whether so many pages are free that vacuuming shouldn't wait until the writer is idle.
pub(super) fn needs_vacuum(connection: &Connection) -> rusqlite::Result<bool> {
    Ok(pages(connection)? > PAGES_MAX)
}

/// Runs one step of incremental vacuum, and returns whether it freed any page. It frees none if
/// another program has rebuilt the file without incremental vacuum enabled.
pub(super) fn vacuum_step(connection: &Connection) -> rusqlite::Result<bool> {
    let before = pages(connection)?;
    let spare = before.saturating_sub(PAGES_KEPT);
    if spare == 0 {
        return Ok(false);
    }
    vacuum(connection, spare.min(STEP_PAGES))?;
    Ok(pages(connection)? < before)
}

fn pages(connection: &Connection) -> rusqlite::Result<u32> {
    connection
        .prepare_cached("PRAGMA freelist_count")?
        .query_row([], |row| row.get(0))
}

/// Frees up to `pages` pages. The pragma frees one per result row, so all rows must be read.
fn vacuum(connection: &Connection, pages: u32) -> rusqlite::Result<()> {
    let mut statement = connection.prepare(&format!("PRAGMA incremental_vacuum({pages})"))?;
    let mut steps = statement.query([])?;
    while steps.next()?.is_some() {}
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::schema;
    use super::*;

    /// Leaves more than `PAGES_MAX` free pages.
    const WASTE: &str = "CREATE TABLE waste (bytes BLOB) STRICT;
        INSERT INTO waste VALUES (zeroblob(20000000));
        DROP TABLE waste;";

    #[test]
    fn vacuum_leaves_a_reserve_of_free_pages() {
        let folder = tempfile::tempdir().unwrap();
        let (connection, _lock) = schema::open(&folder.path().join("inbox.db"), false).unwrap();
        connection.execute_batch(WASTE).unwrap();
        assert!(needs_vacuum(&connection).unwrap());
        while vacuum_step(&connection).unwrap() {}
        assert_eq!(pages(&connection).unwrap(), PAGES_KEPT);
    }

    #[test]
    fn step_frees_nothing_if_incremental_vacuum_is_disabled() {
        let folder = tempfile::tempdir().unwrap();
        let (connection, _lock) = schema::open(&folder.path().join("inbox.db"), false).unwrap();
        connection
            .execute_batch("PRAGMA journal_mode = DELETE; PRAGMA auto_vacuum = NONE; VACUUM;")
            .unwrap();
        connection.execute_batch(WASTE).unwrap();
        assert!(needs_vacuum(&connection).unwrap());
        assert!(!vacuum_step(&connection).unwrap());
    }
}
