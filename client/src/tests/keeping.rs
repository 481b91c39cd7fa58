//! Checks that a group without other members stores the messages from this device and its phones.

use sealpost_protocol::link::feed::{DeliveryState as ToldState, Message};

use super::*;
use crate::view::{DeliveryState, GroupStatus, MessageView, Screen};

/// What the window shows: each text, the phone that it was written on, and how far it is.
fn shown(rows: &[MessageView]) -> Vec<(&str, Option<&str>, Option<DeliveryState>)> {
    rows.iter()
        .map(|row| {
            let state = row.delivery.as_ref().map(|delivery| delivery.state);
            (
                row.content.plain_text().unwrap_or(""),
                row.via.as_deref(),
                state,
            )
        })
        .collect()
}

/// What a phone was told, likewise.
fn told(messages: &[Message]) -> Vec<(&str, Option<ToldState>)> {
    messages
        .iter()
        .map(|one| {
            let state = one.delivery.as_ref().map(|delivery| delivery.state);
            (one.text.as_deref().unwrap_or(""), state)
        })
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn one_computer_and_a_phone_write_to_each_other_and_it_is_kept() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let phone = app.pair_phone("Moto").await;
    phone
        .until_groups("the group, before anything is in it", |groups| {
            groups == [group.clone()]
        })
        .await;
    app.send(&group, "from the desk").await;
    let tail = phone
        .until_tail(&group, "it", |messages| messages.len() == 1)
        .await;
    assert_eq!(told(&tail), [("from the desk", Some(ToldState::Kept))]);
    phone.write(&group, "from the sofa").await;
    let kept = Some(DeliveryState::Kept);
    let expected = [
        ("from the desk", None, kept),
        ("from the sofa", Some("Moto"), kept),
    ];
    let rows = app
        .until_messages(&group, "the phone's", |rows| rows.len() == 2)
        .await;
    assert_eq!(shown(&rows), expected);
    let is_both = |messages: &[Message]| messages.len() == 2;
    phone.until_tail(&group, "its own back", is_both).await;

    // The same after a restart: it is still the beginning of a group, and goes on.
    let app = app.restart(data.path(), "default").await;
    let view = app
        .window
        .until("the group", |view| {
            group_is(view, &group, |one| one.last_position == 2)
        })
        .await;
    let one = find(&view, &group);
    assert_eq!((one.status, one.unread), (GroupStatus::New, 0));
    assert_eq!(one.members.len(), 0);
    assert_eq!(shown(&app.messages(&group).await), expected);
    app.send(&group, "and on").await;
    phone
        .until_tail(&group, "what comes after", |messages| messages.len() == 3)
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_let_in_later_gets_what_is_written_from_then_on() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    app.send(&group, "before").await;
    let pair = Pair::of(app, group, data).await;
    pair.laptop.send(&pair.laptop_group, "after").await;
    let rows = pair
        .phone
        .until_messages(&pair.phone_group, "it", |rows| !rows.is_empty())
        .await;
    assert_eq!(shown(&rows), [("after", None, None)]);
    let rows = pair.laptop.messages(&pair.laptop_group).await;
    let states: Vec<_> = shown(&rows)
        .into_iter()
        .map(|(_, _, state)| state)
        .collect();
    assert_eq!(states[0], Some(DeliveryState::Kept));
    assert_ne!(states[1], Some(DeliveryState::Kept));

    // Whoever was in a group and left it keeps nothing there any more.
    let (phone, its_group) = (&pair.phone, &pair.phone_group);
    let left = phone.controller.leave_group(in_group(its_group)).await;
    left.unwrap();
    phone
        .window
        .until("it has left", |view| {
            group_is(view, its_group, |one| one.status == GroupStatus::NotJoined)
        })
        .await;
    let args = SendMessage {
        reply_to: None,
        id: None,
        group: its_group.clone(),
        text: "too late".to_owned(),
    };
    let refused = phone.controller.send_message(args).await.err();
    assert_eq!(refused.map(|error| error.code), Some(ErrorCode::NotMember));
}

#[tokio::test(flavor = "multi_thread")]
async fn deleting_a_group_removes_the_index_of_names() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let index = data.path().join("default/names");
    std::fs::write(&index, b"an entry for the group").unwrap();
    let deleted = app.controller.delete_group_history(in_group(&group)).await;
    deleted.unwrap();
    assert!(!index.exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_nobody_else_was_in_can_be_deleted_with_what_was_kept() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.send(&group, "nothing for long").await;
    let phone = app.pair_phone("Moto").await;
    let has_it = |messages: &[Message]| messages.len() == 1;
    phone.until_tail(&group, "it", has_it).await;
    let deleted = app.controller.delete_group_history(in_group(&group)).await;
    deleted.unwrap();
    app.window
        .until("nothing is left", |view| view.screen == Screen::FirstStart)
        .await;
    phone
        .until_groups("that it is gone", <[String]>::is_empty)
        .await;
    drop(phone);
}
