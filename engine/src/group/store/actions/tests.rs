use std::collections::BTreeMap;

use proptest::prelude::*;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::conversation::{Attributes, MessageRef};

use super::*;
use crate::core::group::message::NewMessage;
use crate::core::group::step::Change;
use crate::group::store::Store;
use crate::group::store::tests::{Home, keys, member};

const EMOJI: [Option<&str>; 3] = [None, Some("👍"), Some("❤️")];

fn app_id(number: u64) -> AppMessageId {
    u128::from(number).to_be_bytes()
}

/// The text `number` of the device with the seed `author`, as another device stores it.
pub(in crate::group::store) fn text(author: u64, number: u64, text: &str) -> NewMessage {
    let (id, author) = (app_id(number), member(author));
    let kind = AppMessageKind::Text(text.to_owned());
    NewMessage {
        id: MessageId::derive(&author.keys.signing, number),
        own: false,
        author: author.id,
        author_name: author.name,
        app_id: Some(id),
        body: AppMessage {
            id,
            kind,
            via: None,
        }
        .encode(),
        sent_at_ms: 1_000,
        stored_at_ms: 2_000,
        recipients: Vec::new(),
    }
}

pub(in crate::group::store) fn action(sender: u64, version: u64, action: &Action) -> Change {
    let mut attributes = Attributes::default();
    attributes.version = version;
    Change::ActionStored(Box::new(HiddenMessage {
        member: member(sender),
        is_own: false,
        body: attributes.add_to(&action.to_body(app_id(version))),
        stored_at_ms: 2_000,
    }))
}

pub(in crate::group::store) fn edit(number: u64, text: &str) -> Action {
    Action::Edit {
        id: app_id(number),
        text: text.to_owned(),
    }
}

pub(in crate::group::store) fn delete(number: u64) -> Action {
    Action::Delete { id: app_id(number) }
}

fn react(author: u64, number: u64, emoji: Option<&str>) -> Action {
    Action::React {
        target: MessageRef {
            author: keys(author).signing,
            id: app_id(number),
        },
        emoji: emoji.map(str::to_owned),
    }
}

#[derive(Debug, Default, PartialEq)]
struct Shown {
    text: String,
    is_edited: bool,
    reactions: BTreeMap<String, String>,
}

type Conversation = BTreeMap<MessageId, Shown>;

fn shown(store: &Store) -> Conversation {
    let show = |row: crate::core::group::history::StoredMessage| {
        let details = store
            .details([row.position])
            .unwrap()
            .remove(&row.position)
            .unwrap();
        let reactions = details.reactions.into_iter();
        let shown = Shown {
            text: row.content.text().unwrap().to_owned(),
            is_edited: details.is_edited,
            reactions: reactions
                .map(|one| (one.member.as_str().to_owned(), one.emoji))
                .collect(),
        };
        (row.id, shown)
    };
    store
        .messages_after(0, 100)
        .unwrap()
        .into_iter()
        .map(show)
        .collect()
}

/// Turns random choices into each sender's changes, and the conversation that results from applying
/// them in order. Edits and deletions may target another sender's messages.
fn script(choices: &[(u64, u8, prop::sample::Index)]) -> (Vec<(u64, Change)>, Conversation) {
    let (mut changes, mut expected) = (Vec::new(), Conversation::new());
    let mut written: Vec<(u64, u64, MessageId)> = Vec::new();
    for (step, &(sender, kind, index)) in (1..).zip(choices) {
        let words = format!("text {}", step * 7 % 11);
        if kind < 2 || written.is_empty() {
            let row = text(sender, step, &words);
            expected.entry(row.id).or_default().text = words;
            written.push((sender, step, row.id));
            changes.push((sender, Change::MessageStored(row)));
            continue;
        }
        let (author, number, id) = *index.get(&written);
        let chosen = match kind {
            2 => {
                expected.retain(|known, _| *known != id || author != sender);
                delete(number)
            }
            3..6 => {
                if let Some(shown) = expected.get_mut(&id).filter(|_| author == sender) {
                    (shown.text, shown.is_edited) = (words.clone(), true);
                }
                edit(number, &words)
            }
            _ => {
                let (by, emoji) = (
                    member(sender).id.as_str().to_owned(),
                    EMOJI[usize::from(kind % 3)],
                );
                if let Some(shown) = expected.get_mut(&id) {
                    shown.reactions.remove(&by);
                    shown
                        .reactions
                        .extend(emoji.map(|emoji| (by, emoji.to_owned())));
                }
                react(author, number, emoji)
            }
        };
        changes.push((sender, action(sender, step, &chosen)));
    }
    (changes, expected)
}

fn copy(change: &Change, is_own: bool) -> Change {
    match change {
        Change::MessageStored(row) => Change::MessageStored(NewMessage {
            own: is_own,
            ..row.clone()
        }),
        Change::ActionStored(action) => Change::ActionStored(Box::new(HiddenMessage {
            is_own,
            ..*action.clone()
        })),
        other => panic!("{other:?} is not in a script"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(sealpost_testkit::tier::by_tier(24, 400)))]

    /// Devices 1 to 3 send, and 4 only receives. Each gets the others' changes twice, each time
    /// after any delay, so even one sender's changes overtake each other.
    #[test]
    fn all_devices_show_the_same_for_any_interleaving(
        choices in prop::collection::vec((1..=3_u64, 0..9_u8, any::<prop::sample::Index>()), 1..40),
        delays in prop::collection::vec(0..60_usize, 4 * 40 * 2),
    ) {
        let (changes, expected) = script(&choices);
        let mut delays = delays.into_iter();
        for device in 1..=4 {
            let mut arrivals = Vec::new();
            for (time, (sender, change)) in changes.iter().enumerate() {
                if *sender == device {
                    arrivals.push((time, copy(change, true)));
                } else {
                    arrivals.extend(delays.by_ref().take(2).map(|delay| (time + delay, copy(change, false))));
                }
            }
            arrivals.sort_by_key(|(time, _)| *time);
            let arrivals: Vec<_> = arrivals.into_iter().map(|(_, change)| change).collect();
            let home = Home::new();
            let mut store = home.open();
            for batch in arrivals.chunks(10) {
                store.apply(batch, None).unwrap();
            }
            prop_assert_eq!(&shown(&store), &expected, "device {}", device);
        }
    }
}

#[test]
fn a_flood_of_early_actions_is_bounded_and_spares_those_of_other_senders() {
    let home = Home::new();
    let mut store = home.open();
    store
        .apply(&[action(3, 1, &react(2, 1, Some("👍")))], None)
        .unwrap();
    let kept = |store: &Store| -> (i64, i64) {
        let sql = "SELECT count(*), sum(length(body)) FROM early_action WHERE sender = ?1";
        store
            .connection
            .tuple(sql, [member(4).id.as_str()])
            .unwrap()
    };
    let many: Vec<_> = (1..1_050)
        .map(|number| action(4, number, &delete(number)))
        .collect();
    store.apply(&many, None).unwrap();
    assert_eq!(kept(&store).0, EARLY_ACTIONS_MAX);
    let long = "x".repeat(60_000);
    let large: Vec<_> = (2_000..2_030)
        .map(|number| action(4, number, &edit(number, &long)))
        .collect();
    store.apply(&large, None).unwrap();
    assert!((EARLY_BYTES_MAX / 2..=EARLY_BYTES_MAX).contains(&kept(&store).1));

    store
        .apply(&[Change::MessageStored(text(2, 1, "late"))], None)
        .unwrap();
    assert_eq!(shown(&store).pop_first().unwrap().1.reactions.len(), 1);
}

#[test]
fn a_flood_of_actions_on_one_message_takes_one_row() {
    let home = Home::new();
    let mut store = home.open();
    let mut changes = vec![Change::MessageStored(text(2, 1, "first"))];
    for version in 2..200 {
        changes.push(action(2, version, &edit(1, "changed")));
        changes.push(action(
            3,
            version,
            &react(2, 1, EMOJI[version as usize % 3]),
        ));
    }
    let applied = store.apply(&changes, None).unwrap();
    assert_eq!(
        applied.stored.len(),
        1,
        "only a stored message raises a notification"
    );
    let sql = "SELECT (SELECT count(*) FROM reaction), (SELECT count(*) FROM early_action)";
    assert_eq!(store.connection.tuple(sql, []), Ok((1, 0)));
}
