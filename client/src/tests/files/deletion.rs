//! A deleted message leaves nothing in either profile.

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::GroupKeys;
use sealpost_engine::profile::database_path;
use sealpost_testkit::sqlcipher;

use super::*;

const MARKER: &str = "hunter2-marker";

impl Device {
    fn stores_marker(&self) -> bool {
        let (profile, keys) = self.api().context.opened().unwrap();
        let namespace = Namespace::parse(&self.group).unwrap();
        let name = KeyItemName::group(&profile.id(), &namespace);
        let item = keys.load(&name).unwrap().unwrap();
        let keys = GroupKeys::decode(&item, &profile.id()).unwrap();
        let path = database_path(profile.directory(), &namespace);
        sqlcipher::contains(&path, keys.database_key(), MARKER)
    }

    async fn rows(&self) -> Vec<MessageView> {
        self.app.messages(&self.group).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_deleted_for_everyone_leaves_no_trace_in_quotes_notifications_or_databases() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let position = scene.say(MARKER).await;
    let reply = SendMessage {
        group: ben.group.clone(),
        text: "What?".to_owned(),
        id: None,
        reply_to: Some(position),
    };
    ben.api().send_message(reply).await.unwrap();
    settle().await;
    let rows = anna.rows().await;
    assert_eq!(rows.len(), 2);
    assert!(
        matches!(&rows[1].reply_to, Some(Quote::Message { excerpt: Some(text), .. }) if text == MARKER)
    );
    let last_notice = || ben.app.window.notices.lock().unwrap().last().cloned();
    assert!(matches!(last_notice(), Some((_, Some(_)))));
    assert!(anna.stores_marker() && ben.stores_marker());

    anna.api()
        .delete_for_everyone(anna.at(rows[0].position))
        .await
        .unwrap();
    settle().await;
    for device in [anna, ben] {
        let rows = device.rows().await;
        assert_eq!(rows.len(), 1);
        assert!(rows[0].reply_to == Some(Quote::Missing));
        assert!(!device.stores_marker());
    }
    assert!(matches!(last_notice(), Some((_, None))));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_that_waits_for_the_relay_is_taken_out_of_the_outbox_with_its_edit() {
    let scene = Scene::new().await;
    let Scene {
        sender: anna,
        relay,
        ..
    } = scene;
    drop(relay);
    anna.app.send(&anna.group, MARKER).await;
    let edit = EditMessage {
        group: anna.group.clone(),
        position: 1,
        text: format!("{MARKER}!"),
    };
    anna.api().edit_message(edit).await.unwrap();
    assert!(anna.stores_marker());
    anna.api().delete_for_everyone(anna.at(1)).await.unwrap();
    assert!(!anna.stores_marker());
}

#[tokio::test(flavor = "multi_thread")]
async fn files_go_from_the_cache_with_their_message() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let (path, _) = scene.file(MARKER, 10_000);
    for is_cleared in [false, true] {
        let (sent, received) = scene.offer(&path).await;
        assert_eq!(ben.state(received).await, TransferState::Done);
        assert!(ben.used_bytes().await > 0 && ben.stores_marker());
        if is_cleared {
            for device in [anna, ben] {
                device
                    .api()
                    .clear_history(in_group(&device.group).into())
                    .await
                    .unwrap();
            }
        } else {
            anna.api().delete_for_everyone(anna.at(sent)).await.unwrap();
        }
        settle().await;
        for device in [anna, ben] {
            assert_eq!(device.used_bytes().await, 0);
            assert!(!device.stores_marker());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_timer_of_sent_files_starts_when_they_are_uploaded() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    scene.set_timer(Some(60)).await;
    let left_s = async |position| {
        let message = anna.message(position).await;
        (message.disappears_at_ms.unwrap() - message.stored_at_ms) / 1_000
    };
    scene.gate.uploads.stop_at(MIB as u64);
    let position = anna.send(&scene.file("large", 2 * MIB).0).await.position;
    assert!(left_s(position).await > 3_600);
    scene.gate.uploads.lift();
    settle().await;
    assert_eq!(anna.state(position).await, TransferState::Done);
    assert!((60..180).contains(&left_s(position).await));
}

#[tokio::test(flavor = "multi_thread")]
async fn files_deleted_while_the_relay_is_off_are_deleted_there_by_the_next_command() {
    let mut scene = Scene::new().await;
    let anna = &scene.sender;
    scene.recipient.quit().await;
    let sent = anna.send(&scene.file("plan", 100).0).await.position;
    settle().await;
    assert_eq!(anna.state(sent).await, TransferState::Done);
    scene.relay.stop().await;
    anna.api().delete_for_everyone(anna.at(sent)).await.unwrap();
    anna.quit().await;
    scene.relay.resume().await;
    assert_eq!(scene.transfers_on_relay(), 1);
    let command = anna.command().await;
    command.file_space().await.unwrap();
    command.close().await;
    // The command may end before the relay has answered its last request.
    until("the deletion", || scene.transfers_on_relay() == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn any_command_removes_the_files_that_expired_while_the_profile_was_closed() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    scene.set_timer(Some(60)).await;
    let sent = anna.send(&scene.file("plan", 100).0).await.position;
    settle().await;
    assert_eq!(anna.state(sent).await, TransferState::Done);
    let profile = anna.api().context.opened().unwrap().0;
    let folder = profile.directory().join("files").join(&anna.group);
    drop(profile);
    anna.quit().await;
    anna.app.clock.advance(61_000);
    let command = anna.command().await;
    command.file_space().await.unwrap();
    command.close().await;
    assert_eq!(names_in(&folder), [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_timer_of_received_files_starts_when_they_have_arrived() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    scene.set_timer(Some(60)).await;
    let (position, bytes) = scene.offer_stalling("plan").await;
    ben.save(position, &scene.downloads()).await.unwrap();
    let engine = ben.api().client.groups.engine(&ben.group).unwrap();
    ben.app.clock.advance(120_000);
    engine.wake();
    scene.gate.downloads.lift();
    settle().await;
    assert!(fs::read(&ben.saved(position).await[0]).unwrap() == bytes);
    let end_ms = ben.message(position).await.disappears_at_ms.unwrap();
    assert!(end_ms <= ben.app.clock.now_ms() + 60_000);
    ben.app.clock.advance(60_000);
    settle().await;
    assert_eq!(ben.used_bytes().await, 0);
}
