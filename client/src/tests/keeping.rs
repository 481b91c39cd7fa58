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
    assert_eq!(phone.groups().await, [group.as_str()]);
    app.send(&group, "from the desk").await;
    settle().await;
    let tail = phone.tail(&group).await;
    assert_eq!(told(&tail), [("from the desk", Some(ToldState::Kept))]);
    phone.write(&group, "from the sofa").await;
    let kept = Some(DeliveryState::Kept);
    let expected = [
        ("from the desk", None, kept),
        ("from the sofa", Some("Moto"), kept),
    ];
    settle().await;
    assert_eq!(shown(&app.messages(&group).await), expected);
    assert_eq!(phone.tail(&group).await.len(), 2);

    // The same after a restart: it is still the beginning of a group, and goes on.
    let app = app.restart(data.path(), "default").await;
    settle().await;
    let one = app.window.group(&group);
    assert_eq!(one.last_position, 2);
    assert_eq!((one.status, one.unread), (GroupStatus::New, 0));
    assert_eq!(one.members.len(), 0);
    assert_eq!(shown(&app.messages(&group).await), expected);
    app.send(&group, "and on").await;
    pass(RECONNECT_MAX).await;
    assert_eq!(phone.tail(&group).await.len(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_let_in_later_gets_what_is_written_from_then_on() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    app.send(&group, "before").await;
    let pair = Pair::of(app, group, data).await;
    pair.laptop.send(&pair.laptop_group, "after").await;
    settle().await;
    let rows = pair.phone.messages(&pair.phone_group).await;
    assert_eq!(shown(&rows), [("after", None, None)]);
    let rows = pair.laptop.messages(&pair.laptop_group).await;
    let states: Vec<_> = shown(&rows)
        .into_iter()
        .map(|(_, _, state)| state)
        .collect();
    assert_eq!(states[0], Some(DeliveryState::Kept));
    assert_eq!(states[1], Some(DeliveryState::OnRelay));

    // Whoever was in a group and left it keeps nothing there any more.
    let (phone, its_group) = (&pair.phone, &pair.phone_group);
    let left = phone
        .controller
        .leave_group(in_group(its_group).into())
        .await;
    left.unwrap();
    settle().await;
    assert_eq!(phone.window.group(its_group).status, GroupStatus::NotJoined);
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
    assert_eq!(phone.tail(&group).await.len(), 1);
    let deleted = app.controller.delete_group_history(in_group(&group)).await;
    deleted.unwrap();
    settle().await;
    assert_eq!(app.window.view().screen, Screen::FirstStart);
    assert_eq!(phone.groups().await, [""; 0]);
}
