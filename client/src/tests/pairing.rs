use sealpost_engine::core::event::{AdmissionDropped, Event};
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::name::DeviceName;

use super::*;
use crate::view::{
    AcceptRequest, ConnectionState, DeliveryState, DroppedReason, GroupStatus, HistoryChoice,
    MarkRead, PairingClosed, ReadInvitation, Screen, StatusReason,
};

#[tokio::test(flavor = "multi_thread")]
async fn two_profiles_pair_by_the_link_and_exchange_messages() {
    let pair = Pair::by_pairing().await;
    let laptop = pair.laptop.group(&pair.laptop_group).await;
    assert_eq!(laptop.status, GroupStatus::Member);
    assert_eq!(laptop.pairing_closed, Some(PairingClosed::Accepted));
    assert!(laptop.pairing.is_none());
    assert!(laptop.relay_is_here);
    assert_eq!(laptop.members[0].name, "Phone");
    assert_eq!(laptop.me.name, "Laptop");
    let phone = pair.phone.group(&pair.phone_group).await;
    assert_eq!(phone.status_reason, Some(StatusReason::Joined));
    assert!(!phone.relay_is_here);
    assert_eq!(phone.me.id, laptop.members[0].id);
    assert_eq!(phone.me.fingerprint, laptop.members[0].fingerprint);

    pair.laptop
        .send(&pair.laptop_group, "from the laptop")
        .await;
    pair.phone.send(&pair.phone_group, "from the phone").await;
    settle().await;
    for (app, group) in [
        (&pair.laptop, &pair.laptop_group),
        (&pair.phone, &pair.phone_group),
    ] {
        let mut messages = app.messages(group).await;
        messages.sort_by_key(|message| message.own);
        let states = messages
            .into_iter()
            .map(|one| (one.own, one.delivery.map(|it| (it.state, it.delivered))));
        let delivered = Some((DeliveryState::OnRelay, 1));
        assert_eq!(Vec::from_iter(states), [(false, None), (true, delivered)]);
    }

    drop(pair.phone);
    pair.laptop.send(&pair.laptop_group, "for later").await;
    settle().await;
    let own = pair.laptop.messages(&pair.laptop_group).await.remove(2);
    let delivery = own.delivery.unwrap();
    assert_eq!(delivery.state, DeliveryState::OnRelay);
    assert_eq!((delivery.on_relay, delivery.total), (1, 1));
    let end = delivery.kept_until_ms.unwrap();
    assert!(end > own.sent_at_ms + 29 * 24 * 3_600_000, "{end}");
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_messages_are_counted_until_they_are_seen() {
    let pair = Pair::new().await;
    pair.phone.send(&pair.phone_group, "one").await;
    pair.phone.send(&pair.phone_group, "two").await;
    settle().await;
    let group = pair.laptop.window.group(&pair.laptop_group);
    assert_eq!(group.unread, 2);
    let position = group.last_position;
    let read = MarkRead {
        group: pair.laptop_group.clone(),
        position,
    };
    pair.laptop.controller.mark_read(read).await.unwrap();
    settle().await;
    assert_eq!(pair.laptop.window.group(&pair.laptop_group).unread, 0);
    let page = ReadMessages {
        group: pair.laptop_group.clone(),
        before: None,
        limit: 1,
    };
    let page = pair.laptop.controller.messages(page).await.unwrap();
    assert!(page.more);
    assert_eq!(page.messages[0].content.plain_text(), Some("two"));
    let page = ReadMessages {
        group: pair.laptop_group.clone(),
        before: Some(page.messages[0].position),
        limit: 1,
    };
    let page = pair.laptop.controller.messages(page).await.unwrap();
    assert!(!page.more);
    assert_eq!(page.messages[0].content.plain_text(), Some("one"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_window_closes_after_ten_minutes_and_says_so() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let open = app.group(&group).await.pairing.expect("a window is open");
    let rest_ms = open.expires_at_ms - app.clock.now_ms();
    assert!((590_000..=600_000).contains(&rest_ms), "{rest_ms}");
    app.clock.advance(rest_ms);
    settle().await;
    assert_eq!(
        app.window.group(&group).pairing_closed,
        Some(PairingClosed::Expired)
    );

    app.controller
        .start_pairing(in_group(&group))
        .await
        .unwrap();
    let again = app.group(&group).await;
    assert_ne!(again.pairing.expect("a new window").link, open.link);
    assert_eq!(again.pairing_closed, None);
    app.controller
        .cancel_pairing(in_group(&group))
        .await
        .unwrap();
    app.controller
        .cancel_pairing(in_group(&group))
        .await
        .unwrap();
    let closed = app.group(&group).await;
    assert!(closed.pairing.is_none());
    assert_eq!(closed.pairing_closed, Some(PairingClosed::Cancelled));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_is_read_before_anything_is_connected() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let other = App::fresh(data.path(), "other").await;
    let group = app.start_group().await;
    let link = app.link(&group).await;
    let read = async |app: &App, text: &str| {
        app.controller
            .read_invitation(ReadInvitation {
                text: text.to_owned(),
            })
            .await
    };
    let own = read(&app, &link).await.err();
    assert_eq!(own, Some(ErrorCode::InvitationIsOwn.into()));

    let (address, token) = link.split_once('#').unwrap();
    let wrapped = link.split_at(40);
    let wrapped = format!("  <{}\r\n  {}>\n", wrapped.0, wrapped.1);
    for text in [link.as_str(), &wrapped] {
        let preview = read(&other, text).await.expect("it can be read");
        assert_eq!(preview.relay_host.as_deref(), Some("127.0.0.1"));
        assert_eq!(preview.relay_text.as_deref(), Some(address));
        assert_eq!(preview.relay_words.expect("a key").len(), 19);
        assert!(!preview.needs_relay);
    }
    let broken = read(&other, address).await.err().unwrap();
    let expected = Error::new(ErrorCode::InvitationInvalid).with_word("part", "token");
    assert_eq!((broken.code, broken.args), (expected.code, expected.args));
    let bare = read(&other, token).await.expect("a bare token can be read");
    assert!(bare.needs_relay && bare.relay_host.is_none());
    let bare = JoinGroup {
        device_name: "Phone".to_owned(),
        invitation: token.to_owned(),
        relay_address: None,
    };
    let refused = other.controller.join_group(bare).await.err();
    assert_eq!(refused, Some(ErrorCode::RelayNeeded.into()));
    assert!(other.controller.view().await.groups.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_join_that_is_taken_back_leaves_no_group_behind() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let phone = App::fresh(data.path(), "phone").await;
    let group = laptop.start_group().await;
    let link = laptop.link(&group).await;
    let first = phone.join(&link).await;
    assert_eq!(phone.group(&first).await.status, GroupStatus::PendingJoin);
    phone
        .controller
        .cancel_join(in_group(&first))
        .await
        .unwrap();
    settle().await;
    assert_eq!(phone.window.view().screen, Screen::FirstStart);
    let second = phone.join(&link).await;
    assert_eq!(second, first, "the same place is taken again");
    phone
        .controller
        .words_different(in_group(&second))
        .await
        .unwrap();
    let phone = phone.restart(data.path(), "phone").await;
    assert_eq!(phone.controller.view().await.screen, Screen::FirstStart);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dismissed_request_is_gone_and_an_unknown_one_is_named() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let phone = App::fresh(data.path(), "phone").await;
    let group = laptop.start_group().await;
    phone.join(&laptop.link(&group).await).await;
    settle().await;
    let requests = || laptop.window.group(&group).pairing.unwrap().requests;
    assert_eq!(requests().len(), 1);
    let request = requests().remove(0).id;
    let dismissed = JoinRequestIn {
        group: group.clone(),
        request,
    };
    laptop
        .controller
        .dismiss_request(dismissed.clone())
        .await
        .unwrap();
    settle().await;
    assert_eq!(requests().len(), 0);
    let accepted = AcceptRequest {
        group: dismissed.group,
        request: dismissed.request,
        history: HistoryChoice::None,
    };
    let gone = laptop.controller.accept_request(accepted).await.err();
    assert_eq!(gone, Some(ErrorCode::RequestUnknown.into()));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_can_not_be_sent_is_said_with_its_numbers() {
    let pair = Pair::new().await;
    let send = |text: String| {
        let args = SendMessage {
            reply_to: None,
            id: None,
            group: pair.laptop_group.clone(),
            text,
        };
        pair.laptop.controller.send_message(args)
    };
    assert_eq!(
        send(" \n".to_owned()).await.err(),
        Some(ErrorCode::MessageEmpty.into())
    );
    let error = send("x".repeat(70_000))
        .await
        .err()
        .expect("it is too large");
    assert_eq!(error.code, ErrorCode::MessageTooLarge);
    assert_eq!(
        error.args["size"],
        crate::error::ErrorArgument::Number(70_000)
    );
    let max = pair.laptop.controller.view().await.groups[0].max_body_bytes;
    assert_eq!(
        error.args["max"],
        crate::error::ErrorArgument::Number(max.into())
    );
    assert!(send("x".repeat(max as usize)).await.is_ok());
    assert!(send("x".repeat(max as usize + 1)).await.is_err());
    assert_eq!(
        pair.laptop.controller.view().await.groups[0]
            .connection
            .state,
        ConnectionState::Connected
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_joins_the_same_group_only_once() {
    let pair = Pair::new().await;
    pair.laptop
        .controller
        .start_pairing(in_group(&pair.laptop_group))
        .await
        .unwrap();
    let args = JoinGroup {
        device_name: "Phone".to_owned(),
        invitation: pair.laptop.link(&pair.laptop_group).await,
        relay_address: None,
    };
    let refused = pair.phone.controller.join_group(args).await.err();
    assert_eq!(refused, Some(ErrorCode::AlreadyInGroup.into()));
    assert_eq!(pair.phone.controller.view().await.groups.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_code_of_the_same_device_replaces_the_join_that_waits() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let phone = App::fresh(data.path(), "phone").await;
    let group = laptop.start_group().await;
    let first = phone.join(&laptop.link(&group).await).await;
    let before = laptop.link(&group).await;
    assert_eq!(phone.join(&before).await, first);
    let controller = &laptop.controller;
    controller.start_pairing(in_group(&group)).await.unwrap();
    assert!(laptop.link(&group).await == before, "an open code stays");
    controller.cancel_pairing(in_group(&group)).await.unwrap();
    controller.start_pairing(in_group(&group)).await.unwrap();
    let link = laptop.link(&group).await;
    assert!(link != before);
    assert_eq!(phone.join(&link).await, first, "also with another code");
    assert_eq!(phone.controller.view().await.groups.len(), 1);
    settle().await;
    assert_eq!(
        laptop.window.group(&group).pairing.unwrap().requests.len(),
        1
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_admission_that_came_to_nothing_is_said_until_the_next_window_opens() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    assert!(laptop.group(&group).await.dropped_admission.is_none());
    for (told, shown) in [
        (AdmissionDropped::GroupFull, DroppedReason::GroupFull),
        (AdmissionDropped::Removed, DroppedReason::Removed),
    ] {
        let event = Event::AdmissionDropped {
            name: DeviceName::clean("Phone", &SigningPublic::from_bytes([1; 32])),
            reason: told,
        };
        laptop.controller.client.groups.handle_event(&group, event);
        settle().await;
        let dropped = laptop.window.group(&group).dropped_admission.unwrap();
        assert!(dropped.name == "Phone" && dropped.reason == shown);
        laptop
            .controller
            .start_pairing(in_group(&group))
            .await
            .unwrap();
        assert!(laptop.group(&group).await.dropped_admission.is_none());
        settle().await;
        assert!(laptop.window.group(&group).dropped_admission.is_none());
    }
}
