//! Checks that a phone's files count as incoming on the computer that it is paired with.

use std::fs;

use sealpost_testkit::wait::until_async;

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
        let data = tempfile::tempdir().unwrap();
        let app = App::fresh(data.path(), "default").await;
        let phone = FilePhone::pair(&app, &app.start_group().await).await;
        Self { phone, app, data }
    }

    async fn json(&self, method: &str, mut args: Value) -> Value {
        args["group"] = json!(self.phone.group);
        self.app.json(method, args).await
    }

    /// Writes a text on the phone, and returns its position.
    async fn write(&self, text: &str) -> u64 {
        let group = &self.phone.group;
        self.phone.phone.write(group, text).await;
        let is_last = |rows: &[MessageView]| {
            rows.last().and_then(|row| row.content.plain_text()) == Some(text)
        };
        let rows = self.app.until_messages(group, text, is_last).await;
        rows.last().unwrap().position
    }

    /// Creates a folder, and answers the file dialogs with it.
    fn folder(&self) -> PathBuf {
        let folder = self.data.path().join("photos");
        fs::create_dir_all(&folder).unwrap();
        *self.app.window.file.lock().unwrap() = Some(folder.clone());
        folder
    }

    async fn upload(&self, upload: &Upload) {
        for (index, chunk) in upload.chunks.iter().enumerate() {
            let answer = self.phone.put(upload, index, chunk).await;
            assert_eq!(answer, format!("204 {}", index + 1));
        }
    }
}

/// Waits for the count of unread messages from phones, in the window and in the tray.
async fn until_unread(app: &App, group: &str, count: u64) {
    let is_so = async || {
        let json = app.group_json(group).await;
        let tray = app
            .window
            .tray
            .lock()
            .unwrap()
            .as_ref()
            .map(|tray| tray.unread);
        json["unreadFromPhones"].as_u64().unwrap_or(0) == count && tray == Some(count)
    };
    until_async("the unread count", is_so).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn text_notifies_and_is_unread_while_released_fields_call_it_own() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    app.send(group, "from the computer").await;
    let position = home.write("https://example.org/").await;
    assert_eq!(
        app.window
            .until_notified("A message from Moto")
            .await
            .unwrap(),
        "Copy"
    );
    until_unread(app, group, 1).await;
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
    until_unread(app, group, 0).await;
    let is_withdrawn = || matches!(app.window.notices.lock().unwrap().last(), Some((_, None)));
    until("the notification is withdrawn", is_withdrawn).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_the_window_loads_after_it_was_read_does_not_notify() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    let position = home.write("first").await;
    app.window.until_notified("A message from Moto").await;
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
    let engine = home.app.controller.client.groups.engine(&group).unwrap();
    until_async("the read mark", async || {
        engine.read_position().await == Ok(position)
    })
    .await;
    drop(engine);
    home.app.window.until_notified("2 messages from Moto").await;
    until_unread(&home.app, &group, 2).await;

    let app = home.app.restart(home.data.path(), "default").await;
    until_unread(&app, &group, 2).await;
    app.json("mark_read", json!({ "group": group, "position": first }))
        .await;
    until_unread(&app, &group, 1).await;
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
    until_unread(app, group, 3).await;
    home.json("delete_message", json!({ "position": position }))
        .await;
    until_unread(app, group, 2).await;
    app.clock.advance(3_600_000);
    until_unread(app, group, 1).await;
    home.json("clear_history", json!({})).await;
    until_unread(app, group, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn file_notifies_and_can_be_saved_copied_and_forwarded() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    let path = home.folder().join("photo.jpg");
    let (upload, files) = home.phone.offer().await;
    assert_eq!(
        app.window.until_notified("A file from Moto").await.unwrap(),
        "Open"
    );
    until_unread(app, group, 1).await;
    let at = json!({ "position": files.position });
    // The click comes before the phone has handed the file over.
    let (opened, ()) = tokio::join!(home.json("open_file", at.clone()), home.upload(&upload));
    assert_eq!(opened["isRefused"], true, "sevens are no JPEG");
    assert!(fs::read(&path).unwrap() == vec![7; CONTENT_BYTES]);
    assert_eq!(home.json("copy_file", at).await, true);
    assert_eq!(app.window.take_copies(), [Copied::Files(vec![path])]);

    let forward = json!({ "positions": [files.position], "to": group });
    home.json("forward_messages", forward).await;
    assert!(!app.messages(group).await[1].is_incoming());
    until_unread(app, group, 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn thirty_photos_are_saved_as_one_album_under_one_notification() {
    let home = Home::new().await;
    let (app, group, folder) = (&home.app, &home.phone.group, home.folder());
    home.json("choose_auto_save", json!({})).await;
    let names = Vec::from_iter((0..30).map(|number| format!("{number}.jpg")));
    let mut uploads = Vec::from_iter(names.iter().map(|name| Upload::named(group, name)));
    for upload in &mut uploads {
        upload.offer["caption"] = json!("");
        home.phone.say(&upload.offer).await;
    }
    app.until_messages(group, "the offers", |rows| rows.len() == 30)
        .await;
    for upload in &uploads {
        home.upload(upload).await;
    }
    let are_saved = || names.iter().all(|name| folder.join(name).exists());
    until("all photos are saved", are_saved).await;
    let album = home
        .json("album_positions", json!({ "position": 30 }))
        .await;
    assert_eq!(album, json!(Vec::from_iter(1..=30)));

    app.window.until_notified("30 files from Moto").await;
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
        let mut upload = Upload::named(group, &format!("{count}.jpg"));
        upload.offer["caption"] = json!("");
        home.phone.say(&upload.offer).await;
        app.until_messages(group, "the offer", |rows| rows.len() == count)
            .await;
    }
    let album = home.json("album_positions", json!({ "position": 1 })).await;
    assert_eq!(album, json!([1, 2]));
}

#[tokio::test(flavor = "multi_thread")]
async fn saved_photo_is_served_to_its_phone_after_the_copy_was_dropped() {
    let home = Home::new().await;
    home.folder();
    home.json("choose_auto_save", json!({ "keepOnce": true }))
        .await;
    let (upload, files) = home.phone.send_whole().await;
    let at = json!({ "position": files.position });
    let status = async || home.json("file_status", at.clone()).await;
    until_async("the save", async || status().await["saved"] != json!([])).await;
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
    let is_listed = async || home.json("auto_save", json!({})).await["waiting"] == 1;
    until_async("the file is listed", is_listed).await;
    fs::remove_dir(&folder).unwrap();
    home.upload(&upload).await;
    home.app.window.until_announced(1).await;
    assert!(!folder.exists());
    home.folder();
    home.json("choose_auto_save", json!({})).await;
    until("the photo is saved", || folder.join("photo.jpg").exists()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn text_lands_on_the_clipboard_only_from_the_chosen_phone() {
    let home = Home::new().await;
    let (app, group) = (&home.app, &home.phone.group);
    home.choose_phone_for_clipboard().await;
    let other = app.pair_phone("Pixel").await;
    other.write(group, "not chosen").await;
    app.window.until_notified("A message from Pixel").await;
    home.write("123456").await;
    let announced = app.window.until_announced(1).await;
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
    app.window.until_notified("A message from Moto").await;
    assert_eq!(app.window.take_copies(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn passed_on_photo_is_listed_as_from_its_phone() {
    let Home { phone, app, data } = Home::new().await;
    phone.send_whole().await;
    let pair = Pair::with_history(app, phone.group.clone(), data, HistoryChoice::All).await;
    let (newcomer, group) = (&pair.phone, &pair.phone_group);
    let rows = newcomer.until_messages(group, "the history", |rows| rows.len() == 1);
    let positions = [rows.await[0].position];

    let args = json!({ "group": group, "limit": 9, "positions": positions });
    let index = newcomer.json("file_index", args.clone()).await;
    let messages = newcomer.json("messages_at", args).await;
    for found in [&index["entries"][0], &messages[0]] {
        assert_eq!(found["via"], "Moto");
        assert_eq!(found["authorName"], "Laptop");
        assert_eq!(found["own"], false);
    }
    assert_eq!(messages[0]["passedOnBy"], "Laptop");
}
