use sealpost_protocol::app_message::AppMessage;
use sealpost_protocol::conversation::{Attributes, hidden_body, with_text};
use sealpost_testkit::sqlcipher;

use super::*;
use crate::core::group::message::NewMessage;
use crate::core::group::step::{Change, Lookup as _};
use crate::group::store::actions::tests::{action, delete, edit, text};
use crate::group::store::tests::{Home, KEY, member};

/// Stores the offer of a history of `messages` from device 3.
fn offered(store: &mut Store, messages: u32) -> HistoryOffer {
    let mut attributes = Attributes::default();
    attributes.history_messages = Some(messages);
    let offer = HiddenMessage {
        member: member(3),
        is_own: false,
        body: attributes.add_to(&hidden_body([9; 16], &[])),
        stored_at_ms: 2_000,
    };
    store
        .apply(&[Change::HistoryOffered(Box::new(offer))], None)
        .unwrap();
    store.history_offers().unwrap().remove(0)
}

fn part(row: NewMessage) -> MessagePart {
    MessagePart {
        author: row.author.as_str().to_owned(),
        body: row.body,
        ..MessagePart::default()
    }
}

/// This device is device 1.
fn import(store: &Store, offer: &HistoryOffer, parts: &[MessagePart]) {
    store
        .import(offer, 0, parts, &member(1).id, 5_000)
        .unwrap()
        .unwrap();
}

/// Each text, and whether it is marked as passed on.
fn shown(store: &Store) -> Vec<(String, bool)> {
    let rows = store.messages_after(0, 100).unwrap();
    let details = store.details(rows.iter().map(|row| row.position)).unwrap();
    let show = |row: &crate::core::group::history::StoredMessage| {
        (
            row.content.text().unwrap().to_owned(),
            details[&row.position].passed_on_by.is_some(),
        )
    };
    rows.iter().map(show).collect()
}

fn texts<const N: usize>(rows: [(&str, bool); N]) -> [(String, bool); N] {
    rows.map(|(text, is_passed_on)| (text.to_owned(), is_passed_on))
}

#[test]
fn a_history_goes_before_newer_messages_once_and_is_not_unread() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 3);
    store
        .apply(&[Change::MessageStored(text(2, 3, "direct"))], None)
        .unwrap();
    let parts = [
        text(2, 1, "one"),
        text(3, 2, "two"),
        text(2, 3, "copy"),
        text(2, 4, "surplus"),
    ]
    .map(part);
    import(&store, &offer, &parts);
    import(&store, &offer, &parts);
    assert_eq!(
        shown(&store),
        texts([("one", true), ("two", true), ("direct", false)])
    );
    assert_eq!(store.unread(), Ok(1));
}

#[test]
fn the_authors_own_copy_and_edits_replace_what_the_admitter_wrote() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 2);
    let mut forged = [text(2, 1, "forged"), text(2, 2, "forged")].map(part);
    for part in &mut forged {
        part.body = with_text(&part.body, "forged", u64::MAX).unwrap();
    }
    import(&store, &offer, &forged);
    let real = text(2, 1, "real");
    assert!(
        store
            .stored_app_message(&real.author, &real.app_id.unwrap())
            .unwrap()
            .is_none()
    );
    store
        .apply(
            &[
                Change::MessageStored(real),
                action(2, 10, &edit(2, "edited")),
            ],
            None,
        )
        .unwrap();
    assert_eq!(shown(&store), texts([("real", false), ("edited", true)]));
}

#[test]
fn an_edit_keeps_nothing_forged_once_the_authors_copy_arrives() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 1);
    let mut forged = part(text(2, 1, "forged"));
    let mut message = AppMessage::decode(&forged.body).unwrap();
    message.via = DeviceName::of_phone("Forged phone");
    forged.body = message.encode();
    import(&store, &offer, &[forged]);
    let changes = [
        action(2, 10, &edit(1, "edited")),
        Change::MessageStored(text(2, 1, "real")),
    ];
    store.apply(&changes, None).unwrap();
    assert_eq!(shown(&store), texts([("edited", false)]));
    assert_eq!(store.messages_after(0, 1).unwrap()[0].via, None);
}

#[test]
fn a_text_that_was_deleted_before_its_history_arrived_is_not_in_the_file() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 1);
    store.apply(&[action(2, 10, &delete(1))], None).unwrap();
    import(&store, &offer, &[part(text(2, 1, "hunter2"))]);
    assert!(!sqlcipher::contains(&home.path(), &KEY, "hunter2"));
}

#[test]
fn a_history_adds_nothing_deleted_expired_own_or_hidden() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 10);
    store.apply(&[action(2, 10, &delete(1))], None).unwrap();
    let parts = [
        part(text(2, 1, "deleted")),
        MessagePart {
            expires_at_ms: Some(5_000),
            ..part(text(2, 2, "expired"))
        },
        part(text(1, 3, "in this device's name")),
        MessagePart {
            body: edit(5, "an action").to_body([4; 16]),
            ..part(text(2, 4, ""))
        },
        MessagePart {
            expires_at_ms: Some(9_000),
            ..part(text(2, 5, "kept"))
        },
        MessagePart::default(),
    ];
    import(&store, &offer, &parts);
    assert_eq!(shown(&store), texts([("kept", true)]));
    assert_eq!(store.next_expiry_ms(), Ok(Some(9_000)));
}

#[test]
fn clearing_or_the_end_of_the_group_stops_an_import() {
    for is_cleared in [true, false] {
        let home = Home::new();
        let mut store = home.open();
        let offer = offered(&mut store, 1);
        if is_cleared {
            store.begin_clearing(1).unwrap();
        } else {
            store.apply(&[Change::GroupWiped], None).unwrap();
        }
        let parts = [part(text(2, 1, "late"))];
        assert!(
            store
                .import(&offer, 0, &parts, &member(1).id, 5_000)
                .unwrap()
                .is_none()
        );
        assert_eq!(shown(&store), []);
    }
}

#[test]
fn a_deletion_suppresses_the_authors_copy_but_the_admitters_expiry_does_not() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 3);
    let mut forged = [1, 2, 3].map(|id| part(text(2, id, "forged")));
    for (part, at_ms) in forged.iter_mut().zip([6_000, 9_000, 6_000]) {
        part.expires_at_ms = Some(at_ms);
    }
    import(&store, &offer, &forged);
    store.set_time(6_000);
    let [expired, by_user] = [1, 2].map(|position| Change::MessageDeleted { position });
    let by_author = action(2, 10, &delete(3));
    store.apply(&[expired, by_user, by_author], None).unwrap();
    assert_eq!(store.deletion_count(), Ok(3));
    let real = [1, 2, 3].map(|id| Change::MessageStored(text(2, id, &format!("real {id}"))));
    store.apply(&real, None).unwrap();
    assert_eq!(shown(&store), texts([("real 1", false)]));
}

#[test]
fn the_authors_copy_keeps_none_of_the_admitters_times() {
    let home = Home::new();
    let mut store = home.open();
    let offer = offered(&mut store, 1);
    let mut forged = part(text(2, 1, "forged"));
    forged.expires_at_ms = Some(6_000);
    import(&store, &offer, &[forged]);
    let real = text(2, 1, "real");
    let stored_at_ms = real.stored_at_ms;
    store.apply(&[Change::MessageStored(real)], None).unwrap();
    assert_eq!(store.next_expiry_ms(), Ok(None));
    assert_eq!(
        store.messages_after(0, 1).unwrap()[0].stored_at_ms,
        stored_at_ms
    );
}
