//! A deleted message leaves nothing in either profile.

use sealpost_engine::keys::GroupKeys;
use sealpost_engine::namespace::Namespace;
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
