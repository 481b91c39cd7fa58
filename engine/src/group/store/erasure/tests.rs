#[cfg(target_os = "linux")]
mod cost;
mod stray_copies;

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::conversation::{Attributes, Serial};
use sealpost_protocol::transfer::{
    Entry, FileOffer, Listing, Thumbnail, TransferAccess, TransferSeed,
};
use sealpost_testkit::sqlcipher;

use super::*;
use crate::core::group::conversation::Options;
use crate::core::group::message::NewMessage;
use crate::core::group::step::Change;
use crate::group::store::Query;
use crate::group::store::actions::tests::{action, delete, edit, text};
use crate::group::store::tests::{Home, KEY};

/// The index stores a trigram without the prefix that it shares with the one before, so each of
/// these begins with another byte.
const MARKER: &str = "ᚠ𐌰ⴰꀀᚠ";

/// Whether any character of the marker is in the file.
fn has_marker(home: &Home) -> bool {
    let found = |letter: char| sqlcipher::contains(&home.path(), &KEY, &letter.to_string());
    MARKER.chars().any(found)
}

fn index(store: &Store) {
    while !store.index_step().unwrap() {}
}

fn hits(store: &Store, words: &str) -> usize {
    store
        .search(&Query::parse(words).unwrap(), None, 500)
        .unwrap()
        .hits
        .len()
}

/// 300 indexed messages. The one at position 150 is the marker.
fn filled(home: &Home) -> Store {
    let mut store = home.open();
    let words = |number| match number {
        150 => format!("the password is {MARKER}"),
        _ => format!("ordinary message {number}"),
    };
    let row = |number| Change::MessageStored(text(2, number, &words(number)));
    store
        .apply(&(1..=300).map(row).collect::<Vec<_>>(), None)
        .unwrap();
    index(&store);
    assert_eq!(hits(&store, MARKER), 1);
    assert!(has_marker(home));
    store
}

#[test]
fn a_deleted_text_is_nowhere_in_the_file_or_its_wal() {
    for deletion in [
        Change::MessageDeleted { position: 150 },
        action(2, 400, &delete(150)),
    ] {
        let home = Home::new();
        let mut store = filled(&home);
        store.apply(&[deletion], None).unwrap();
        assert!(!has_marker(&home));
        assert_eq!((hits(&store, MARKER), hits(&store, "ordinary")), (0, 299));

        let late = [
            Change::MessageStored(text(2, 150, MARKER)),
            action(2, 350, &edit(150, MARKER)),
        ];
        assert!(store.apply(&late, None).unwrap().stored.is_empty());
        assert!(!has_marker(&home));
    }
}

#[test]
fn a_deletion_erases_the_texts_before_an_edit_too() {
    let home = Home::new();
    let mut store = filled(&home);
    store
        .apply(&[action(2, 400, &edit(150, "harmless"))], None)
        .unwrap();
    assert_eq!((hits(&store, MARKER), hits(&store, "harmless")), (0, 1));
    store.apply(&[action(2, 401, &delete(150))], None).unwrap();
    assert!(!has_marker(&home));
}

#[test]
fn a_deletion_erases_an_edit_whose_message_never_came() {
    let home = Home::new();
    let mut store = home.open();
    store
        .apply(&[action(2, 2, &edit(1, MARKER))], None)
        .unwrap();
    assert!(has_marker(&home));
    store.apply(&[action(2, 3, &delete(1))], None).unwrap();
    assert!(!has_marker(&home));
}

#[test]
fn clearing_erases_everything_and_the_index_works_afterwards() {
    let home = Home::new();
    let mut store = filled(&home);
    let last = store.begin_clearing(5).unwrap();
    store
        .apply(&[Change::MessageStored(text(2, 301, "meanwhile"))], None)
        .unwrap();
    while let positions @ [_, ..] = &store.positions_through(last).unwrap()[..] {
        let deleted = positions
            .iter()
            .map(|&position| Change::MessageDeleted { position });
        store.apply(&deleted.collect::<Vec<_>>(), None).unwrap();
    }
    assert!(!has_marker(&home));
    index(&store);
    assert_eq!(
        (hits(&store, "ordinary"), hits(&store, "meanwhile")),
        (0, 1)
    );
    assert_eq!(store.cleared_ms(), Ok(5));
}

#[test]
fn without_scrubbing_a_deletion_is_followed_by_one_vacuum_and_the_next_has_to_wait() {
    let (home, now) = (Home::new(), Instant::now());
    let mut store = filled(&home);
    store.connection.stop_scrubbing();
    let is_wanted = |store: &Store| {
        store
            .connection
            .value::<bool>("SELECT wants_vacuum FROM device", [])
            .unwrap()
    };
    for (position, next) in [(150, None), (151, Some(now + VACUUM_INTERVAL))] {
        store
            .apply(&[Change::MessageDeleted { position }], None)
            .unwrap();
        assert_eq!(store.vacuum(now), Ok(next));
        assert_eq!(is_wanted(&store), next.is_some());
    }
    assert_eq!(store.vacuum(now + VACUUM_INTERVAL), Ok(None));
    assert!(!is_wanted(&store));
    assert_eq!(hits(&store, "ordinary"), 298);
}

#[test]
fn a_lifetime_counts_from_arrival_and_reaches_no_other_message() {
    let home = Home::new();
    let mut store = home.open();
    let timer = Options {
        lifetime_s: Some(60),
        ..Options::default()
    };
    let counted = |number, lifetime_s| {
        let (mut row, mut attributes) = (text(2, number, "new"), Attributes::default());
        (attributes.serial, attributes.lifetime_s) = (Some(Serial::after((number, 0))), lifetime_s);
        (row.body, row.sent_at_ms) = (attributes.add_to(&row.body), 0);
        Change::MessageStored(row)
    };
    let changes = [
        Change::MessageStored(text(2, 1, "before the timer")),
        Change::ConversationSaved(timer),
        counted(2, Some(5)),
        counted(3, None),
        Change::MessageStored(text(2, 4, "without a serial")),
    ];
    store.apply(&changes, None).unwrap();
    assert_eq!(store.next_expiry_ms(), Ok(Some(7_000)));
    assert_eq!(store.expired(6_999), Ok(vec![]));
    assert_eq!(store.expired(61_999), Ok(vec![2]));
    assert_eq!(store.expired(u64::MAX), Ok(vec![2, 4]));
}

#[test]
fn an_edit_whose_message_never_came_disappears_with_its_lifetime() {
    let home = Home::new();
    let mut store = home.open();
    let (mut change, mut attributes) = (action(2, 2, &edit(1, MARKER)), Attributes::default());
    attributes.lifetime_s = Some(5);
    if let Change::ActionStored(edit) = &mut change {
        edit.body = attributes.add_to(&edit.body);
    }
    store.apply(&[change], None).unwrap();
    for (before_ms, is_kept) in [(7_000, true), (7_001, false)] {
        store
            .apply(&[Change::HandledPurged { before_ms }], None)
            .unwrap();
        store.truncate_wal();
        assert_eq!(has_marker(&home), is_kept);
    }
}

#[test]
fn a_text_with_a_timer_is_found_without_the_index_and_erased_when_it_expires() {
    let home = Home::new();
    let mut store = home.open();
    let row = |number| {
        let (mut row, mut attributes) = (text(2, number, "ordinary"), Attributes::default());
        attributes.lifetime_s = (number % 2 == 0).then_some(5);
        row.body = attributes.add_to(&row.body);
        Change::MessageStored(row)
    };
    store
        .apply(&Vec::from_iter((1..=300).map(row)), None)
        .unwrap();
    index(&store);
    store
        .apply(&[action(2, 400, &edit(300, MARKER))], None)
        .unwrap();
    assert_eq!((hits(&store, MARKER), hits(&store, "ORDINARY")), (1, 299));
    let indexed = store
        .connection
        .value("SELECT count(*) FROM search_docsize", []);
    assert_eq!(indexed, Ok(150));

    let expired = store.expired(7_000).unwrap().into_iter();
    let deleted = expired.map(|position| Change::MessageDeleted { position });
    store.apply(&Vec::from_iter(deleted), None).unwrap();
    assert!(!has_marker(&home));
    assert_eq!(hits(&store, "ordinary"), 150);
}

#[test]
fn clearing_finds_and_erases_a_text_that_only_the_outbox_holds() {
    let home = Home::new();
    let mut store = home.open();
    let hidden = ControlMessage::DeviceInfo(DeviceInfo::new(None, [])).encode_with_id([0; _]);
    for row in [(1, hidden), (2, text(2, 1, MARKER).body)] {
        let sql = "INSERT INTO outbox_message (sequence, kind, sent_at_ms, body)
                   VALUES (?1, 0, 0, ?2)";
        store.connection.write(sql, row).unwrap();
    }
    assert_eq!(store.outbox_contents(), Ok(vec![2]));
    let removed = Change::OutboxMessageRemoved { sequence: 2 };
    store.apply(&[removed], None).unwrap();
    store.begin_clearing(5).unwrap();
    assert!(!has_marker(&home));
}

/// An offer of one file, with the keys that follow from `seed`.
fn offer(seed: u8) -> FileOffer {
    let entry = Entry {
        parent: None,
        name: "plan".to_owned(),
        size: Some(1),
        modified_s: 0,
    };
    let access = TransferAccess::new(&TransferSeed::from_bytes([seed; 32]), 1, 70).unwrap();
    FileOffer::new(access, &Listing::new(vec![entry]).unwrap(), 0)
}

/// An offer with a thumbnail of a typical size.
pub(in crate::group::store) fn photo() -> FileOffer {
    let mut photo = offer(9);
    photo.thumbnail = Some(Thumbnail {
        jpeg: vec![0xd8; 12_000],
        width: 4_000,
        height: 3_000,
    });
    photo
}

/// Makes the messages of one author. Unlike [`text`], it derives that author's keys only once.
pub(in crate::group::store) struct Author(NewMessage);

impl Author {
    pub(in crate::group::store) fn new() -> Self {
        Self(text(2, 0, ""))
    }

    pub(in crate::group::store) fn text(&self, number: u64, text: &str) -> NewMessage {
        self.message(number, |id| {
            let (kind, via) = (AppMessageKind::Text(text.to_owned()), None);
            AppMessage { id, kind, via }.encode()
        })
    }

    pub(in crate::group::store) fn files(&self, number: u64, offer: &FileOffer) -> NewMessage {
        self.message(number, |id| offer.to_body(id, None))
    }

    fn message(&self, number: u64, body: impl FnOnce([u8; 16]) -> Vec<u8>) -> NewMessage {
        let app_id = u128::from(number).to_be_bytes();
        NewMessage {
            id: MessageId::derive(&self.0.author.signing_key().unwrap(), number),
            app_id: Some(app_id),
            body: body(app_id),
            ..self.0.clone()
        }
    }
}

/// Applies `changes` in transactions of a usual size.
fn apply_all(store: &mut Store, changes: impl IntoIterator<Item = Change>) {
    for batch in Vec::from_iter(changes).chunks(500) {
        store.apply(batch, None).unwrap();
    }
}

/// Does what the actor does when the group is idle.
fn idle(store: &mut Store) {
    while !store.tidy_step().unwrap() {
        store.checkpoint_if_due();
    }
    store.vacuum(Instant::now()).unwrap();
    store.truncate_wal();
}

#[test]
fn the_file_shrinks_once_half_of_it_is_free() {
    let (home, author, photo) = (Home::new(), Author::new(), photo());
    let mut store = home.open();
    let photos = (1..=400).map(|number| author.files(number, &photo));
    apply_all(&mut store, photos.map(Change::MessageStored));
    let mut size_without = |positions: std::ops::Range<u64>| {
        apply_all(
            &mut store,
            positions.map(|position| Change::MessageDeleted { position }),
        );
        idle(&mut store);
        std::fs::metadata(home.path()).unwrap().len()
    };
    let full = size_without(0..0);
    assert!(size_without(1..150) >= full);
    assert!(size_without(150..400) < full / 5);
}

/// Stores an offer in the history and the outbox, and returns a search for its content key.
fn queue_offer(home: &Home, store: &mut Store) -> impl Fn() -> bool + use<> {
    let offer = offer(1);
    let (mut row, path) = (text(1, 1, ""), home.path());
    (row.own, row.body) = (true, offer.to_body(row.app_id.unwrap(), None));
    let sql = "INSERT INTO outbox_message (sequence, kind, sent_at_ms, body) VALUES (1, 2, 0, ?1)";
    store.connection.write(sql, [&row.body]).unwrap();
    store.apply(&[Change::MessageStored(row)], None).unwrap();
    move || sqlcipher::contains_bytes(&path, &KEY, offer.access.key().as_bytes())
}

#[test]
fn a_content_key_is_erased_with_the_last_row_that_needs_it() {
    let deleted = || Change::MessageDeleted { position: 1 };
    let confirmed = || Change::OutboxMessageRemoved { sequence: 1 };
    for [first, last] in [
        [confirmed(), deleted()],
        [deleted(), confirmed()],
        [Change::GroupWiped, deleted()],
        [deleted(), Change::GroupWiped],
    ] {
        let (home, case) = (Home::new(), format!("{first:?}, {last:?}"));
        let mut store = home.open();
        let has_key = queue_offer(&home, &mut store);
        store.apply(&[first], None).unwrap();
        assert!(has_key(), "{case}");
        store.apply(&[last], None).unwrap();
        assert!(!has_key(), "{case}");
    }
}

#[test]
fn an_offer_that_leaves_the_outbox_erases_nothing_while_its_message_is_there() {
    let home = Home::new();
    let mut store = home.open();
    let others = (2..6).map(|author| Change::MessageStored(text(author, 1, "the same id")));
    apply_all(&mut store, others);
    assert!(queue_offer(&home, &mut store)());
    let confirmed = Change::OutboxMessageRemoved { sequence: 1 };
    assert!(!store.apply(&[confirmed], None).unwrap().has_erased);
}

#[test]
fn clearing_erases_the_outbox_of_a_group_that_has_ended() {
    let home = Home::new();
    let mut store = home.open();
    let sql = "INSERT INTO outbox_message (sequence, kind, sent_at_ms, body) VALUES (1, 2, 0, ?1)";
    store
        .connection
        .write(sql, [text(1, 1, MARKER).body])
        .unwrap();
    store.apply(&[Change::GroupWiped], None).unwrap();
    store.begin_clearing(5).unwrap();
    assert!(!has_marker(&home));
}
