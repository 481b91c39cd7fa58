//! Tests of notifications, and of navigation that is triggered from outside the window.

use super::*;
use crate::view::{Arrived, IssueIn, MarkRead, NotificationPrivacy, Place, SetSettings, Showing};
use sealpost_engine::core::issue::DeliveryIssue;
use serde_json::json;

impl RecordedWindow {
    fn notice_count(&self) -> usize {
        self.notices.lock().unwrap().len()
    }
}

fn showing(group: Option<&str>) -> Showing {
    Showing {
        group: group.map(str::to_owned),
        issues: false,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_calls_unless_the_person_looks_at_it_and_reading_takes_it_away() {
    let pair = Pair::new().await;
    let (phone, group) = (&pair.phone, &pair.phone_group);
    let about = Subject::Group(group.clone());
    pair.laptop.send(&pair.laptop_group, "the secret").await;
    settle().await;
    let notices = || phone.window.notices.lock().unwrap().clone();
    let [(subject, Some(words))] = &notices()[..] else {
        panic!("one notification is shown");
    };
    assert!(*subject == about && words.body.contains("Laptop") && !words.body.contains("secret"));
    // The sender is told nothing.
    assert_eq!(pair.laptop.window.notice_count(), 0);

    let position = phone.group(group).await.last_position;
    let read = MarkRead {
        group: group.clone(),
        position,
    };
    phone.controller.mark_read(read).await.unwrap();
    settle().await;
    assert!(notices().contains(&(about, None)));
    // The window may load a message only after it was read.
    let before = phone.window.notice_count();
    phone.controller.handle_stored(group, position).await;
    phone.controller.show_notifications();
    assert_eq!(phone.window.notice_count(), before);

    phone
        .controller
        .showing(showing(Some(group)))
        .await
        .unwrap();
    phone.controller.handle_focus(true);
    let before = phone.window.notice_count();
    pair.laptop.send(&pair.laptop_group, "seen at once").await;
    pass(BURST).await;
    assert_eq!(phone.messages(group).await.len(), 2);
    assert_eq!(phone.window.notice_count(), before);
    phone.controller.handle_focus(false);
    pair.laptop.send(&pair.laptop_group, "not seen").await;
    settle().await;
    assert_eq!(phone.window.notice_count(), before + 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chosen_notification_leads_to_its_group_once() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .answer_notification(Subject::Group(group.clone()));
    let view = app.controller.view().await;
    let destination = view.destination.expect("the window is led");
    assert_eq!(destination.place, Place::Group);
    assert_eq!(destination.group, Some(group));
    assert_eq!(app.window.shown.load(Ordering::SeqCst), 1);
    let arrived = Arrived { id: destination.id };
    app.controller.arrived(arrived).await.unwrap();
    assert!(app.controller.view().await.destination.is_none());
    app.controller.answer_notification(Subject::Issues);
    let view = app.controller.view().await;
    assert_eq!(view.destination.map(|one| one.place), Some(Place::Issues));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_opens_the_form_once_however_often_it_is_opened() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    for _ in 0..3 {
        app.controller.open_invitation(" TrueSeal://somewhere ");
    }
    let first = app.controller.view().await.destination.expect("a form");
    assert_eq!(first.place, Place::Join);
    assert_eq!(first.invitation.as_deref(), Some("TrueSeal://somewhere"));
    app.controller.open_invitation("trueseal://elsewhere");
    app.controller
        .arrived(Arrived { id: first.id })
        .await
        .unwrap();
    let second = app.controller.view().await.destination.expect("the other");
    assert_eq!(second.invitation.as_deref(), Some("trueseal://elsewhere"));
    app.controller
        .arrived(Arrived { id: second.id })
        .await
        .unwrap();
    assert!(app.controller.view().await.destination.is_none());

    let long = format!("trueseal:{}", "x".repeat(5_000));
    for other in ["", "https://example.org/", "--profile", "true", "é", &long] {
        app.controller.open_invitation(other);
        assert!(app.controller.view().await.destination.is_none(), "{other}");
    }
    // Thousands of links fill no memory.
    for number in 0..1_000 {
        app.controller
            .open_invitation(&format!("trueseal://{number}"));
    }
    let mut count = 0;
    while let Some(one) = app.controller.view().await.destination {
        app.controller
            .arrived(Arrived { id: one.id })
            .await
            .unwrap();
        count += 1;
    }
    assert_eq!(count, 8);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tray_leads_to_the_code_of_a_group_that_admits() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.controller.lead_to_pairing().await;
    assert!(app.controller.view().await.destination.is_none());
    let group = app.start_group().await;
    app.controller.lead_to_pairing().await;
    let led = app.controller.view().await.destination.expect("a place");
    assert_eq!((led.place, led.group), (Place::Pair, Some(group)));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_arrives_while_the_app_locks_is_not_shown() {
    let pair = Pair::new().await;
    let (phone, group) = (&pair.phone, &pair.phone_group);
    let everything = SetSettings {
        notifications: Some(NotificationPrivacy::WhoAndText),
        ..SetSettings::default()
    };
    phone.controller.set_settings(everything).await.unwrap();
    pair.laptop.send(&pair.laptop_group, "the secret").await;
    settle().await;
    assert!(phone.window.notified().unwrap().contains("secret"));
    // What is left of a group that is being closed: its rows are read, and then it is locked.
    let position = phone.group(group).await.last_position;
    let put_back = phone.controller.client.groups.take_out();
    phone.controller.lock().await.unwrap();
    let before = phone.window.notice_count();
    let said = phone.window.notices.lock().unwrap().last().cloned();
    assert!(matches!(said, Some((_, None))), "what was shown goes");
    put_back();
    phone.controller.handle_stored(group, position).await;
    let issue = DeliveryIssue::DeviceCopied;
    phone
        .controller
        .client
        .groups
        .handle_issue(group, issue.clone());
    phone.controller.show_notifications();
    assert_eq!(phone.window.notice_count(), before, "it is locked");
    let view = phone.controller.view().await;
    assert!(view.groups.is_empty(), "a locked app shows no group");
    phone.controller.client.groups.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn issues_that_were_seen_or_dismissed_call_no_more() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    // Whether each notice about issues has shown something, or else has withdrawn it.
    let shown = || {
        let notices = app.window.notices.lock().unwrap();
        let of_issues = notices
            .iter()
            .filter(|(about, _)| *about == Subject::Issues);
        Vec::from_iter(of_issues.map(|(_, words)| words.is_some()))
    };
    let issue = DeliveryIssue::DeviceCopied;
    app.controller
        .client
        .groups
        .handle_issue(&group, issue.clone());
    settle().await;
    assert_eq!(shown(), [true]);
    app.controller.handle_focus(true);
    let looking = Showing {
        group: None,
        issues: true,
    };
    app.controller.showing(looking).await.unwrap();
    settle().await;
    assert_eq!(shown(), [true, false]);
    app.controller.showing(showing(None)).await.unwrap();
    app.controller.client.groups.handle_issue(&group, issue);
    pass(BURST).await;
    assert_eq!(shown(), [true, false, true]);
    // The list in the store is empty: what the counter says then is none.
    let gone = IssueIn {
        group: group.clone(),
        issue: 1,
    };
    app.controller.dismiss_issue(gone).await.unwrap();
    settle().await;
    assert_eq!(shown(), [true, false, true, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_muted_group_a_reaction_and_an_edit_raise_no_notification() {
    let pair = Pair::new().await;
    let (phone, group) = (&pair.phone, &pair.phone_group);
    let mute = |on| {
        phone.controller.mute_group(MuteGroup {
            group: group.clone(),
            on,
        })
    };
    mute(true).await.unwrap();
    pair.laptop.send(&pair.laptop_group, "muted").await;
    settle().await;
    assert_eq!(phone.window.group(group).unread, 1);
    assert_eq!(phone.window.view().tray().unread, 0);

    let (laptop, position) = (&pair.laptop.controller, 1);
    let edit = EditMessage {
        group: pair.laptop_group.clone(),
        position,
        text: "edited".to_owned(),
    };
    laptop.edit_message(edit).await.unwrap();
    settle().await;
    assert!(phone.messages(group).await[0].edited);
    mute(false).await.unwrap();
    let react = React {
        group: pair.laptop_group.clone(),
        position,
        emoji: Some("👍".to_owned()),
    };
    laptop.react(react).await.unwrap();
    settle().await;
    assert_eq!(phone.messages(group).await[0].reactions.len(), 1);
    assert_eq!(phone.window.notice_count(), 0);

    pair.laptop.send(&pair.laptop_group, "loud").await;
    settle().await;
    assert_eq!(phone.window.notice_count(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_arrives_during_a_mute_stays_silent_if_it_is_loaded_afterwards() {
    let pair = Pair::new().await;
    let (phone, group) = (&pair.phone, &pair.phone_group);
    for (unread, is_for_all) in [(1, false), (2, true)] {
        let mute = async |on: bool| match is_for_all {
            true => {
                phone
                    .json("mute", json!({ "untilMs": on.then_some(1_u64 << 50) }))
                    .await
            }
            false => {
                phone
                    .json("mute_group", json!({ "group": group, "on": on }))
                    .await
            }
        };
        mute(true).await;
        pair.laptop.send(&pair.laptop_group, "muted").await;
        settle().await;
        assert_eq!(phone.window.group(group).unread, unread);
        mute(false).await;
        phone.controller.handle_stored(group, unread).await;
        phone.controller.show_notifications();
        assert_eq!(phone.window.notice_count(), 0);
    }
}
