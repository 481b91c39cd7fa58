use proptest::collection::vec;
use proptest::prelude::*;
use rusqlite::{Connection, params};

use super::*;
use crate::db::Queries as _;

/// Stores a row with a value of this length, or deletes the row.
type Write = (i64, Option<usize>);

/// Stands for the content of deleted rows.
const DELETED: u8 = 0xdd;

fn writes() -> impl Strategy<Value = Vec<Write>> {
    // Row ids of every encoded length, and values around both limits for overflow pages.
    let id = (-1..3_i64, 0..60_u32).prop_map(|(sign, shift)| sign << shift);
    let length = prop_oneof![
        0..40_usize,
        900..1_100_usize,
        3_950..4_150_usize,
        0..9_000_usize
    ];
    vec((id, prop::option::weighted(0.7, length)), 1..200)
}

fn database(writes: &[Write]) -> Connection {
    let connection = Connection::open_in_memory().unwrap();
    let schema = "PRAGMA secure_delete = ON;
                  CREATE TABLE item (id INTEGER PRIMARY KEY, value BLOB);
                  CREATE INDEX by_value ON item (value);
                  CREATE TABLE tiny (id INTEGER PRIMARY KEY) WITHOUT ROWID;
                  INSERT INTO tiny VALUES (0), (1), (2)";
    connection.execute_batch(schema).unwrap();
    for (id, length) in writes {
        match length {
            Some(length) => connection.write(
                "INSERT OR REPLACE INTO item VALUES (?1, ?2)",
                params![id, vec![b'x'; *length]],
            ),
            None => connection.write("DELETE FROM item WHERE id = ?1", [id]),
        }
        .unwrap();
    }
    connection
}

fn pages(connection: &Connection) -> Vec<(u32, Vec<u8>)> {
    let sql = "SELECT pgno, data FROM sqlite_dbpage";
    connection.tuples(sql).unwrap()
}

fn replace(connection: &Connection, number: u32, page: &[u8]) {
    let sql = "UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1";
    connection.write(sql, params![number, page]).unwrap();
}

fn rows(connection: &Connection) -> Vec<(i64, Vec<u8>)> {
    connection.tuples("SELECT * FROM item").unwrap()
}

#[test]
fn the_gap_freeblocks_and_fragments_are_zeroed() {
    let page = |unused: u8| {
        let mut page = vec![unused; 512];
        // A table leaf with a freeblock at 494, two cells from 490, and two fragmented bytes.
        page[..12].copy_from_slice(&[13, 1, 238, 0, 2, 1, 234, 2, 1, 234, 1, 250]);
        page[490..498].copy_from_slice(&[2, 1, 7, 7, 0, 0, 0, 12]);
        page[506..510].copy_from_slice(&[2, 2, 8, 8]);
        page
    };
    let mut scrubbed = page(DELETED);
    assert!(scrub(2, &mut scrubbed));
    assert_eq!(scrubbed, page(0));
    assert!(!scrub(2, &mut scrubbed));

    // Another page type, a wrong count of fragments, overlapping cells, and a cycle of freeblocks.
    for (offset, bytes) in [(0, &[1][..]), (7, &[3]), (11, &[235]), (494, &[1, 238])] {
        let mut damaged = page(DELETED);
        damaged[offset..][..bytes.len()].copy_from_slice(bytes);
        let before = damaged.clone();
        assert!(!scrub(2, &mut damaged), "{offset}");
        assert_eq!(damaged, before);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn scrubbing_keeps_every_row_and_understands_every_page(writes in writes()) {
        let connection = database(&writes);
        let before = rows(&connection);
        for (number, mut page) in pages(&connection) {
            if let Some(parsed) = Page::parse(number, &page) {
                // If SQLite needed any of these bytes, the checks below would notice.
                for range in parsed.unused().expect("the page is consistent") {
                    page[range].fill(DELETED);
                }
            }
            scrub(number, &mut page);
            prop_assert!(!page.windows(3).any(|bytes| bytes == [DELETED; 3]));
            replace(&connection, number, &page);
        }
        prop_assert_eq!(rows(&connection), before);
        let check: String = connection.value("PRAGMA integrity_check", []).unwrap();
        prop_assert_eq!(check, "ok");
    }

    #[test]
    fn a_damaged_page_never_causes_a_panic(
        writes in writes(),
        damage in vec((prop_oneof![0..20_usize, 0..4_096_usize], any::<u8>()), 1..6),
        length in prop_oneof![Just(4_096), 0..4_096_usize],
    ) {
        for (number, mut page) in pages(&database(&writes)) {
            for (offset, byte) in &damage {
                page[*offset] = *byte;
            }
            scrub(number, &mut page[..length]);
        }
    }
}
