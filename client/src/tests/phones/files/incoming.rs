//! Checks that a phone's files count as incoming on the computer that it is paired with.

use std::fs;

use super::*;

/// An app in a group of one, with a phone.
struct Home {
    phone: FilePhone,
    app: App,
    data: tempfile::TempDir,
}

impl Home {
    async fn choose_phone_for_clipboard(&self) {
        let member = self.app.group(&self.phone.group).await.me.id;
        let args = json!({ "sender": { "member": member, "phone": "Moto" }, "on": true });
        self.json("set_clipboard_sender", args).await;
    }

    async fn new() -> Self {
        let (data, app, group) = alone().await;
        let phone = FilePhone::pair(&app, &group).await;
        Self { phone, app, data }
    }

    async fn json(&self, method: &str, mut args: Value) -> Value {
        add_if_known(method, &mut args, "group", &self.phone.group);
        self.app.json(method, args).await
    }

    /// Writes a text on the phone and settles. Returns its position.
    async fn write(&self, text: &str) -> u64 {
        let group = &self.phone.group;
        self.phone.phone.write(group, text).await;
        settle().await;
        let row = self.app.messages(group).await.pop().unwrap();
        assert_eq!(row.content.plain_text(), Some(text));
        row.position
    }

    /// Creates a folder, and answers the file dialogs with it.
    fn folder(&self) -> PathBuf {
        let folder = self.data.path().join("photos");
        fs::create_dir_all(&folder).unwrap();
        *self.app.window.file.lock().unwrap() = Some(folder.clone());
        folder
    }
}

/// The count of unread messages from phones, which must be the same in the window and in the tray.
async fn unread(app: &App, group: &str) -> u64 {
    let json = app.group_json(group).await;
    let count = json["unreadFromPhones"].as_u64().unwrap_or(0);
    assert_eq!(
        app.window.tray.lock().unwrap().as_ref().unwrap().unread,
        count
    );
    count
}

#[tokio::test(flavor = "multi_thread")]
async fn text_notifies_and_is_unread_while_released_fields_call_it_own() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    app.send(group, "from the computer").await;
    let position = home.write("https://example.org/").await;
    assert_eq!(app.window.notified().unwrap(), "A message from Moto");
    assert_eq!(app.window.button().unwrap(), "Copy");
    assert_eq!(unread(app, group).await, 1);
    let json = app.group_json(group).await;
    assert_eq!(
        [&json["unread"], &json["firstUnreadFromPhones"]],
        [0, position]
    );
    let rows = app.messages(group).await;
    assert!(rows[1].own && rows[1].author_name == "Laptop");
    assert_eq!(rows[1].via.as_deref(), Some("Moto"));
    assert!(rows[1].is_incoming() && !rows[0].is_incoming());

    home.json("mark_read", json!({ "position": position }))
        .await;
    settle().await;
    assert_eq!(unread(app, group).await, 0);
    let last = app.window.notices.lock().unwrap().last().cloned();
    assert!(matches!(last, Some((_, None))), "it is withdrawn");
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_the_window_loads_after_it_was_read_does_not_notify() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    let position = home.write("first").await;
    assert_eq!(app.window.notified().unwrap(), "A message from Moto");
    home.json("mark_read", json!({ "position": position }))
        .await;

    app.controller.handle_stored(group, position).await;
    app.controller.show_notifications();
    let last = app.window.notices.lock().unwrap().last().cloned();
    assert!(matches!(last, Some((_, None))), "it stays withdrawn");
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_survives_the_phones_own_read_mark_and_a_restart() {
    let home = Home::new().await;
    let group = home.phone.group.clone();
    let first = home.write("first").await;
    let position = home.write("second").await;
    home.phone
        .say(&json!({ "type": "read", "group": group, "position": position }))
        .await;
    pass(BURST).await;
    let engine = home.app.controller.client.groups.engine(&group).unwrap();
    assert_eq!(engine.read_position().await, Ok(position));
    drop(engine);
    assert_eq!(home.app.window.notified().unwrap(), "2 messages from Moto");
    assert_eq!(unread(&home.app, &group).await, 2);

    let app = home.app.restart(home.data.path(), "default").await;
    settle().await;
    assert_eq!(unread(&app, &group).await, 2);
    app.json("mark_read", json!({ "group": group, "position": first }))
        .await;
    settle().await;
    assert_eq!(unread(&app, &group).await, 1);
    assert_eq!(
        app.group_json(&group).await["firstUnreadFromPhones"],
        position
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_expired_and_cleared_messages_are_no_longer_unread() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    let position = home.write("deleted").await;
    home.write("cleared").await;
    home.json("set_timer", json!({ "seconds": 3_600 })).await;
    home.write("expired").await;
    assert_eq!(unread(app, group).await, 3);
    home.json("delete_message", json!({ "position": position }))
        .await;
    settle().await;
    assert_eq!(unread(app, group).await, 2);
    app.clock.advance(3_600_000);
    settle().await;
    assert_eq!(unread(app, group).await, 1);
    home.json("clear_history", json!({})).await;
    settle().await;
    assert_eq!(unread(app, group).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn file_notifies_and_can_be_saved_copied_and_forwarded() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    let path = home.folder().join("photo.jpg");
    let (upload, files) = home.phone.offer().await;
    assert_eq!(app.window.notified().unwrap(), "A file from Moto");
    assert_eq!(app.window.button().unwrap(), "Open");
    assert_eq!(unread(app, group).await, 1);
    let at = json!({ "position": files.position });
    // The click comes before the phone has handed the file over.
    let (opened, ()) = tokio::join!(
        home.json("open_file", at.clone()),
        home.phone.upload(&upload)
    );
    assert_eq!(opened["isRefused"], true, "sevens are no JPEG");
    assert!(fs::read(&path).unwrap() == vec![7; CONTENT_BYTES]);
    assert_eq!(home.json("copy_file", at).await, true);
    assert_eq!(app.window.take_copies(), [Copied::Files(vec![path])]);

    let forward = json!({ "positions": [files.position], "to": group });
    home.json("forward_messages", forward).await;
    assert!(!app.messages(group).await[1].is_incoming());
    settle().await;
    assert_eq!(unread(app, group).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn thirty_photos_are_saved_as_one_album_under_one_notification() {
    let home = Home::new().await;
    let (app, group, folder) = (&home.app, &home.phone.group, home.folder());
    home.json("choose_auto_save", json!({})).await;
    let names = Vec::from_iter((0..30).map(|number| format!("{number}.jpg")));
    let uploads = Vec::from_iter(names.iter().map(|name| Upload::small(group, name)));
    for upload in &uploads {
        home.phone.say(&upload.offer).await;
    }
    settle().await;
    for upload in &uploads {
        home.phone.upload(upload).await;
    }
    pass(BURST).await;
    assert!(names.iter().all(|name| folder.join(name).exists()));
    let album = home
        .json("album_positions", json!({ "position": 30 }))
        .await;
    assert_eq!(album, json!(Vec::from_iter(1..=30)));

    assert_eq!(app.window.notified().unwrap(), "30 files from Moto");
    // Each replaces the one before it.
    let subject = Subject::Group(group.clone());
    let notices = app.window.notices.lock().unwrap().clone();
    assert!(
        notices
            .iter()
            .all(|(about, words)| *about == subject && words.is_some())
    );
    assert!(app.window.announced.lock().unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn album_outlasts_a_slow_connection_but_not_a_minute() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    for (count, pause_ms) in [(1, 0), (2, 20_000), (3, 61_000)] {
        app.clock.advance(pause_ms);
        let upload = Upload::small(group, &format!("{count}.jpg"));
        home.phone.say(&upload.offer).await;
        settle().await;
        assert_eq!(app.messages(group).await.len(), count);
    }
    let album = home.json("album_positions", json!({ "position": 1 })).await;
    assert_eq!(album, json!([1, 2]));
}

#[tokio::test(flavor = "multi_thread")]
async fn saved_photo_is_served_to_its_phone_after_the_copy_was_dropped() {
    let home = Home::new().await;
    home.folder();
    home.json("choose_auto_save", json!({})).await;
    home.json("set_keep_once", json!({ "on": true })).await;
    let (upload, files) = home.phone.send_whole().await;
    let at = json!({ "position": files.position });
    let status = async || home.json("file_status", at.clone()).await;
    assert_ne!(status().await["saved"], json!([]));
    home.app.clock.advance(31 * 24 * 60 * 60 * 1_000);
    assert_ne!(home.json("drop_due_copies", json!({})).await, 0);
    let status = status().await;
    assert!(status["state"] == "done" && status["isKept"] == false);
    // The phone isn't asked to upload it again.
    let count = home.phone.ask("GET", &upload.transfer, &[]).await;
    assert_eq!(count.0, "204 2");
    for (index, chunk) in upload.chunks.iter().enumerate() {
        let path = format!("{}/{index}", upload.transfer);
        assert!(home.phone.ask("GET", &path, &[]).await.1 == *chunk);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_that_goes_away_during_an_upload_is_not_created_again() {
    let home = Home::new().await;
    let folder = home.folder();
    home.json("choose_auto_save", json!({})).await;
    let (upload, _) = home.phone.offer().await;
    assert_eq!(home.json("auto_save", json!({})).await["waiting"], 1);
    fs::remove_dir(&folder).unwrap();
    home.phone.upload(&upload).await;
    settle().await;
    assert_eq!(home.app.window.announced().len(), 1);
    assert!(!folder.exists());
    home.folder();
    home.json("choose_auto_save", json!({})).await;
    settle().await;
    assert!(folder.join("photo.jpg").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn text_lands_on_the_clipboard_only_from_the_chosen_phone() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    home.choose_phone_for_clipboard().await;
    let other = app.pair_phone("Pixel").await;
    other.write(group, "not chosen").await;
    settle().await;
    assert_eq!(app.window.notified().unwrap(), "A message from Pixel");
    home.write("123456").await;
    let announced = app.window.announced();
    assert_eq!(announced, ["A message from Moto is on the clipboard"]);
    assert_eq!(
        app.window.take_copies(),
        [Copied::Text("123456".to_owned())]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn new_phone_does_not_inherit_the_clipboard_with_the_name_of_a_removed_one() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    home.choose_phone_for_clipboard().await;
    let phone = app.phones().await.phones[0].id.clone();
    app.json("unpair_phone", json!({ "phone": phone })).await;
    let guest = app.pair_phone("Moto").await;
    guest.write(group, "not chosen").await;
    settle().await;
    assert_eq!(app.window.notified().unwrap(), "A message from Moto");
    assert_eq!(app.window.take_copies(), []);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn passed_on_photo_is_listed_as_from_its_phone() {
    let Home { phone, app, data } = Home::new().await;
    phone.send_whole().await;
    let pair = Pair::with_history(app, phone.group.clone(), data, HistoryChoice::All).await;
    let (newcomer, group) = (&pair.phone, &pair.phone_group);
    let rows = newcomer.messages(group).await;
    assert_eq!(rows.len(), 1);
    let positions = [rows[0].position];

    let page = json!({ "group": group, "limit": 9 });
    let index = newcomer.json("file_index", page).await;
    let args = json!({ "group": group, "positions": positions });
    let messages = newcomer.json("messages_at", args).await;
    for found in [&index["entries"][0], &messages[0]] {
        assert_eq!(found["via"], "Moto");
        assert_eq!(found["authorName"], "Laptop");
        assert_eq!(found["own"], false);
    }
    assert_eq!(messages[0]["passedOnBy"], "Laptop");
}
