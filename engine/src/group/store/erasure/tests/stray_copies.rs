//! Deleted messages that SQLite had moved between pages. Each test first shows, without scrubbing,
//! that its history really leaves copies.

use rand_chacha::ChaCha20Rng;
use rand_core::{Rng as _, SeedableRng as _};

use super::*;

const CAPTION: &str = "the deleted marker";

/// Every fourth message is a text that stays. The others are offers with the caption and one key.
fn is_kept(number: &u64) -> bool {
    number.is_multiple_of(4)
}

/// Stores `count` messages, and makes SQLite move the offers by editing the texts between them.
fn write_history(store: &mut Store, count: u64) {
    let (author, mut offer) = (Author::new(), offer(1));
    CAPTION.clone_into(&mut offer.caption);
    let messages = (1..=count).map(|number| match is_kept(&number) {
        true => author.text(number, "kept"),
        false => author.files(number, &offer),
    });
    apply_all(store, messages.map(Change::MessageStored));
    let mut rng = ChaCha20Rng::seed_from_u64(1);
    let mut texts = Vec::from_iter((1..=count).filter(is_kept));
    texts.sort_by_cached_key(|_| rng.next_u32());
    let edits = texts.into_iter().map(|number| {
        let longer = "kept".repeat(1 + rng.next_u32() as usize % 600);
        action(2, count + number, &edit(number, &longer))
    });
    apply_all(store, edits);
}

/// Writes a history of `count` messages and `photos` more, and deletes its offers.
fn write_and_delete(home: &Home, count: u64, photos: u64, can_scrub: bool) -> Store {
    let mut store = home.open();
    if !can_scrub {
        store.connection.stop_scrubbing();
    }
    write_history(&mut store, count);
    let (author, photo) = (Author::new(), photo());
    let photos = (1..=photos).map(|number| author.files(count + number, &photo));
    apply_all(&mut store, photos.map(Change::MessageStored));
    let offers = (1..=count).filter(|number| !is_kept(number));
    apply_all(
        &mut store,
        offers.map(|position| Change::MessageDeleted { position }),
    );
    store
}

/// Whether the pages have the deleted caption, and whether they have the deleted key.
fn traces(home: &Home) -> [bool; 2] {
    let pages = sqlcipher::pages(&home.path(), &KEY);
    let has = |needle: &[u8]| pages.windows(needle.len()).any(|bytes| bytes == needle);
    [
        has(CAPTION.as_bytes()),
        has(offer(1).access.key().as_bytes()),
    ]
}

/// Finds a length of the history that leaves stray copies. They are rare, and depend on row sizes.
fn count_that_leaves_copies() -> u64 {
    let leaves_copies = |count: &u64| {
        let home = Home::new();
        let _store = write_and_delete(&home, *count, 0, false);
        traces(&home) == [true; 2]
    };
    let mut counts = (0..6).map(|doublings| 500 << doublings);
    counts.find(leaves_copies).expect("SQLite leaves a copy")
}

fn assert_erased_beside(photos: u64, file_bytes_min: u64) {
    let count = count_that_leaves_copies();
    let home = Home::new();
    let _store = write_and_delete(&home, count, photos, true);
    assert!(std::fs::metadata(home.path()).unwrap().len() >= file_bytes_min);
    assert_eq!(traces(&home), [false; 2], "with scrubbing");

    let home = Home::new();
    let mut store = write_and_delete(&home, count, photos, false);
    assert_eq!(traces(&home), [true; 2], "without scrubbing");
    store.vacuum(Instant::now()).unwrap();
    store.truncate_wal();
    assert_eq!(traces(&home), [false; 2], "after a VACUUM instead");
}

#[test]
fn a_deleted_marker_and_its_key_are_gone_from_the_pages() {
    assert_erased_beside(0, 0);
}

#[test]
#[ignore = "slow"]
fn a_deleted_marker_and_its_key_are_gone_from_the_pages_of_200_mib() {
    assert_erased_beside(17_500, 200 << 20);
}

#[test]
fn opening_erases_the_copies_that_a_program_without_scrubbing_has_left() {
    let home = Home::new();
    drop(write_and_delete(
        &home,
        count_that_leaves_copies(),
        0,
        false,
    ));
    assert_eq!(traces(&home), [true; 2]);
    home.open().truncate_wal();
    assert_eq!(traces(&home), [false; 2]);
}
