//! A deleted message leaves nothing in either profile.

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::GroupKeys;
use sealpost_engine::profile::database_path;
use sealpost_testkit::sqlcipher;

use super::*;

const MARKER: &str = "hunter2-marker";

impl Device {
    fn stores_marker(&self) -> bool {
        let (profile, _) = self.api().context.opened().unwrap();
        let namespace = Namespace::parse(&self.group).unwrap();
        let name = KeyItemName::group(&profile.id(), &namespace);
        let item = self.app.keychain.load(&name).unwrap().unwrap();
        let keys = GroupKeys::decode(&item, &profile.id()).unwrap();
        let path = database_path(profile.directory(), &namespace);
        sqlcipher::contains(&path, keys.database_key(), MARKER)
    }

    async fn until_rows(
        &self,
        what: &str,
        are_so: impl Fn(&[MessageView]) -> bool,
    ) -> Vec<MessageView> {
        self.app.until_messages(&self.group, what, are_so).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_deleted_for_everyone_leaves_no_trace_in_quotes_notifications_or_databases() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    anna.app.send(&anna.group, MARKER).await;
    let position = ben.until_rows("the text", |rows| rows.len() == 1).await[0].position;
    let reply = SendMessage {
        group: ben.group.clone(),
        text: "What?".to_owned(),
        id: None,
        reply_to: Some(position),
    };
    ben.api().send_message(reply).await.unwrap();
    let rows = anna.until_rows("the reply", |rows| rows.len() == 2).await;
    assert!(
        matches!(&rows[1].reply_to, Some(Quote::Message { excerpt: Some(text), .. }) if text == MARKER)
    );
    let last_notice = || ben.app.window.notices.lock().unwrap().last().cloned();
    until("the notification", || {
        matches!(last_notice(), Some((_, Some(_))))
    })
    .await;
    assert!(anna.stores_marker() && ben.stores_marker());

    anna.api()
        .delete_for_everyone(anna.at(rows[0].position))
        .await
        .unwrap();
    for device in [anna, ben] {
        let rows = device
            .until_rows("the deletion", |rows| rows.len() == 1)
            .await;
        assert!(rows[0].reply_to == Some(Quote::Missing));
        assert!(!device.stores_marker());
    }
    until("its withdrawal", || {
        matches!(last_notice(), Some((_, None)))
    })
    .await;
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
        ben.until(received, |transfer| transfer.state == TransferState::Done)
            .await;
        assert!(ben.used_bytes().await > 0 && ben.stores_marker());
        if is_cleared {
            for device in [anna, ben] {
                device
                    .api()
                    .clear_history(in_group(&device.group))
                    .await
                    .unwrap();
            }
        } else {
            anna.api().delete_for_everyone(anna.at(sent)).await.unwrap();
        }
        for device in [anna, ben] {
            until_async("an empty cache", async || device.used_bytes().await == 0).await;
            assert!(!device.stores_marker());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_timer_of_sent_files_starts_when_they_are_uploaded() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    let timer = SetTimer {
        group: anna.group.clone(),
        seconds: Some(60),
    };
    anna.api().set_timer(timer).await.unwrap();
    let left_s = async |position| {
        let message = anna.message(position).await;
        (message.disappears_at_ms.unwrap() - message.stored_at_ms) / 1_000
    };
    scene.gate.uploads.stop_at(MIB as u64);
    let position = anna.send(&scene.file("large", LARGE).0).await.position;
    assert!(left_s(position).await > 3_600);
    scene.gate.uploads.lift();
    anna.until_state(position, TransferState::Done).await;
    assert!((60..180).contains(&left_s(position).await));
}

#[tokio::test(flavor = "multi_thread")]
async fn files_deleted_while_the_relay_is_off_are_deleted_there_by_the_next_command() {
    let mut scene = Scene::new().await;
    let anna = &scene.sender;
    scene.recipient.quit().await;
    let sent = anna.send(&scene.file("plan", 100).0).await.position;
    anna.until_state(sent, TransferState::Done).await;
    scene.relay.stop().await;
    anna.api().delete_for_everyone(anna.at(sent)).await.unwrap();
    anna.quit().await;
    scene.relay.resume().await;
    scene.until_relay_holds(1).await;
    let command = anna.command().await;
    command.file_space().await.unwrap();
    command.close().await;
    scene.until_relay_holds(0).await;
}

impl Device {
    async fn set_timer(&self, seconds: u32) {
        let (group, seconds) = (self.group.clone(), Some(seconds));
        let timer = SetTimer { group, seconds };
        self.api().set_timer(timer).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn any_command_removes_the_files_that_expired_while_the_profile_was_closed() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    anna.set_timer(60).await;
    let sent = anna.send(&scene.file("plan", 100).0).await.position;
    anna.until_state(sent, TransferState::Done).await;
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
    scene.sender.set_timer(60).await;
    scene.gate.downloads.stop_at(MIB as u64);
    let (path, bytes) = scene.file("plan", 3 * MIB);
    let (_, position) = scene.offer(&path).await;
    ben.save(position, &scene.downloads()).await.unwrap();
    let engine = ben.api().client.groups.engine(&ben.group).unwrap();
    ben.app.clock.advance(120_000);
    engine.wake();
    scene.gate.downloads.lift();
    assert!(fs::read(&ben.until_saved(position).await[0]).unwrap() == bytes);
    until_async("the timer runs", async || {
        let end_ms = ben.message(position).await.disappears_at_ms.unwrap();
        end_ms <= ben.app.clock.now_ms() + 60_000
    })
    .await;
    ben.app.clock.advance(60_000);
    engine.wake();
    until_async("an empty cache", async || ben.used_bytes().await == 0).await;
}
