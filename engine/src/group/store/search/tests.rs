use sealpost_protocol::app_message::{AppMessage, AppMessageKind};

use super::*;
use crate::core::group::step::Change;
use crate::group::store::actions::tests::text;
use crate::group::store::tests::message;
use crate::keys::IdentityId;

struct Fixture {
    _folder: tempfile::TempDir,
    store: Store,
    count: u64,
}

impl Fixture {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("group.db");
        let store = Store::open(&path, &[7; 32], &IdentityId::from_bytes([1; 16])).unwrap();
        Self {
            _folder: folder,
            store,
            count: 0,
        }
    }

    fn add(&mut self, text: &str) -> u64 {
        let kind = AppMessageKind::Text(text.to_owned());
        self.add_body(AppMessage::new(kind, &mut crate::os::system_rng()).encode())
    }

    fn add_body(&mut self, body: Vec<u8>) -> u64 {
        let mut row = message(1, false, &[]);
        self.count += 1;
        let mut id = [0; 32];
        id[..8].copy_from_slice(&self.count.to_le_bytes());
        row.id = sealpost_protocol::message_id::MessageId::from_bytes(id);
        row.app_id = None;
        row.body = body;
        let applied = self.store.apply(&[Change::MessageStored(row)], None);
        applied.unwrap().stored[0].1
    }

    fn index(&self) -> usize {
        let mut steps = 0;
        while !self.store.index_step().unwrap() {
            steps += 1;
        }
        steps
    }

    /// The positions of all hits, in pages.
    fn find_by(&self, text: &str, limit: usize) -> Vec<u64> {
        let query = Query::parse(text).unwrap();
        let (mut hits, mut before) = (Vec::new(), None);
        loop {
            let found = self.store.search(&query, before, limit).unwrap();
            assert!(found.hits.len() <= limit);
            hits.extend(found.hits.iter().map(|hit| hit.message.position));
            match found.next_before {
                None => return hits,
                next_before => before = next_before,
            }
        }
    }

    fn find(&self, text: &str) -> Vec<u64> {
        self.index();
        self.find_by(text, 100)
    }
}

#[test]
fn texts_are_found_in_every_script_and_spelling() {
    let mut fixture = Fixture::new();
    let german = fixture.add("Die Haustür an der Langen Straße");
    let chinese = fixture.add("明天在東京見面");
    let greek = fixture.add("Ο ΟΔΥΣΣΕΥΣ");
    let russian = fixture.add("Встреча в Четверг");
    let french = fixture.add("Le cafe\u{301} est ferme\u{301}");
    for (asked, found) in [
        ("TÜR", german),
        ("strasse", german),
        ("haustu\u{308}r STRASSE", german),
        ("東京見", chinese),
        ("東京", chinese),
        ("見", chinese),
        ("οδυσσευς", greek),
        ("четверг", russian),
        ("FERM\u{c9}", french),
        ("café", french),
        ("cafe est", french),
        ("haustur", german),
    ] {
        assert_eq!(fixture.find(asked), [found], "{asked}");
    }
    for nothing in ["東見", "haustür café", "\"AND\"", "x OR e*"] {
        assert!(fixture.find(nothing).is_empty(), "{nothing}");
    }
    assert!(Query::parse(" \u{3000}\n").is_none());
}

#[test]
fn match_ranges_refer_to_the_original_text() {
    let mut fixture = Fixture::new();
    let text = "Straßenbahn, STRASSEN, strasse";
    fixture.add(text);
    fixture.index();
    let query = Query::parse("strasse ass").unwrap();
    let found = fixture.store.search(&query, None, 10).unwrap();
    let marked: Vec<&str> = found.hits[0]
        .places
        .iter()
        .map(|place| text.get(place.clone()).unwrap())
        .collect();
    assert_eq!(marked, ["Straße", "STRASSE", "strasse"]);
}

#[test]
fn hits_are_paged_newest_first_and_exclude_deleted_messages() {
    let mut fixture = Fixture::new();
    let mut all = Vec::new();
    for number in 0..700 {
        let text = if number % 7 == 0 {
            "the same words"
        } else {
            "some other text"
        };
        let position = fixture.add(text);
        if number % 7 == 0 {
            all.push(position);
        }
    }
    all.reverse();
    fixture.index();
    // The first query uses the index. "w" is shorter than a trigram, so it scans.
    for asked in ["same WORDS", "w"] {
        assert_eq!(fixture.find_by(asked, 8), all, "{asked}");
    }
    let gone = all.remove(3);
    let delete = Change::MessageDeleted { position: gone };
    fixture.store.apply(&[delete], None).unwrap();
    assert_eq!(fixture.find("same words"), all);
    let left: i64 = fixture
        .store
        .connection
        .query_row(
            "SELECT count(*) FROM search_docsize WHERE id = ?1",
            [integer(gone)],
            |row| row.get(0),
        )
        .unwrap();
    assert_eq!(left, 0);
}

#[test]
fn search_is_complete_with_a_partial_index_and_writes_nothing() {
    let mut fixture = Fixture::new();
    let mut all = Vec::new();
    for number in 0..SCAN_ROWS_MAX * 2 + 100 {
        let text = if number % 90 == 0 {
            "rare words"
        } else {
            "usual"
        };
        let position = fixture.add(text);
        if number % 90 == 0 {
            all.push(position);
        }
    }
    all.reverse();
    fixture.store.fill_disk(true);
    let mut is_indexed = false;
    for step in 0.. {
        let written = fixture.store.rows_written();
        for limit in [1, 5, 100] {
            assert_eq!(
                fixture.find_by("rare word", limit),
                all,
                "after {step} steps"
            );
        }
        assert_eq!(fixture.store.rows_written(), written);
        if is_indexed {
            assert!(step > 5);
            break;
        }
        fixture.store.fill_disk(false);
        is_indexed = fixture.store.index_step().unwrap();
    }
}

#[test]
fn backlog_is_indexed_in_batches_despite_non_text_bodies() {
    let mut fixture = Fixture::new();
    for _ in 0..STEP_ROWS_MAX * 2 {
        fixture.add("old");
    }
    fixture.add_body(b"not a message".to_vec());
    fixture.add(&"large ".repeat(10_000));
    let last = fixture.add("the last one");
    let steps = fixture.index();
    assert!(steps >= 3, "{steps}");
    assert_eq!(fixture.index(), 0);
    assert_eq!(fixture.find("last"), [last]);
    // After the last indexed message is deleted, the next message is still indexed.
    let delete = Change::MessageDeleted { position: last };
    fixture.store.apply(&[delete], None).unwrap();
    let next = fixture.add("the last one");
    assert!(next > last);
    assert_eq!(fixture.find("last one"), [next]);
}

#[test]
fn fts_syntax_in_a_query_is_matched_literally() {
    let mut fixture = Fixture::new();
    let position = fixture.add("say \"hello\" NEAR(a, b) col:x* -- ^");
    for asked in [
        "\"hello\"",
        "near(a,",
        "col:x*",
        "hel\0lo",
        "\"\"\"",
        "'",
        "* ^ --",
    ] {
        let found = fixture.find(asked);
        let holds = asked
            .split_whitespace()
            .all(|term| "say \"hello\" near(a, b) col:x* -- ^".contains(term));
        assert_eq!(found == [position], holds, "{asked}");
    }
    let long = "very long question ".repeat(1_000);
    assert!(fixture.find(&long).is_empty());
}

#[test]
fn pages_list_texts_with_and_without_a_timer_in_one_order() {
    let mut fixture = Fixture::new();
    let row = |number| Change::MessageStored(text(2, number, "needle"));
    fixture
        .store
        .apply(&Vec::from_iter((1..=1_200).map(row)), None)
        .unwrap();
    let sql = "UPDATE message SET expires_at_ms = 9000 WHERE position % 3 > 0";
    fixture.store.connection.write(sql, []).unwrap();
    fixture.index();
    assert_eq!(
        fixture.find_by("needle", PAGE_ROWS_MAX),
        Vec::from_iter((1..=1_200).rev())
    );
}
