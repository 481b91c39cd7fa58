//! Files between a computer and one of its phones.

use std::fs;

use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;

use super::super::conversation::Page;
use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn file_for_one_phone_needs_no_relay_and_is_not_served_to_another() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let moto = FilePhone::pair(app, group).await;
    let pixel = Page::pair_as(app, group, "Pixel").await;
    let path = pair._data.path().join("note.txt");
    fs::write(&path, "hello").unwrap();
    for to in ["Pixel", "Moto"] {
        let args = json!({ "group": group, "to": [to], "items": [{ "path": path }] });
        app.json("send_transfer_to", args).await;
    }
    app.send(group, "for all").await;
    pass(ACK_DELAY).await;
    let tail = pixel.tail().await;
    let hidden = tail["files"][0]["transfer"].as_str().unwrap();
    for (method, path) in [("GET", format!("{hidden}/0")), ("POST", hidden.to_owned())] {
        assert_eq!(moto.ask(method, &path, &[]).await.0, "410");
    }
    let own = moto.files_in(FileState::Ready).await.transfer;
    assert_ne!(own, hidden);
    assert_eq!(moto.ask("GET", &format!("{own}/0"), &[]).await.0, "200");

    let rows = pair.phone.messages(&pair.phone_group).await;
    assert_eq!(rows[0].content.plain_text(), Some("for all"));
}

#[tokio::test(flavor = "multi_thread")]
async fn freeing_space_keeps_a_file_for_a_phone_until_its_offer_expires() {
    let (data, app, group) = alone().await;
    let moto = FilePhone::pair(&app, &group).await;
    let path = data.path().join("note.txt");
    fs::write(&path, "hello").unwrap();
    let args = json!({ "group": group, "to": ["Moto"], "items": [{ "path": path }] });
    app.json("send_transfer_to", args).await;
    pass(ACK_DELAY).await;
    let transfer = moto.files_in(FileState::Ready).await.transfer;
    let freed = async || app.controller.free_file_space().await.unwrap().freed_bytes;

    assert_eq!(freed().await, 0);
    let (status, _) = moto.ask("GET", &format!("{transfer}/0"), &[]).await;
    assert_eq!(status, "200");
    app.clock.advance(TRANSFER_LIFE_MS_MAX);
    assert!(freed().await > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_photo_for_another_phone_is_not_saved_on_their_computer() {
    let (data, app, group) = alone().await;
    let moto = FilePhone::pair(&app, &group).await;
    let pixel = Page::pair_as(&app, &group, "Pixel").await;
    let folder = data.path().join("photos");
    fs::create_dir(&folder).unwrap();
    app.json("set_auto_save", json!({ "group": group, "folder": folder }))
        .await;
    let listed = app.json("addressees", json!({ "group": group })).await;
    let mut devices = listed.as_array().unwrap().iter();
    let id = &devices.find(|one| one["name"] == "Pixel").unwrap()["id"];
    let private = Upload::small(&group, "private.jpg");
    let shared = Upload::small(&group, "shared.jpg");
    let addressed = json!({ "type": "addressed", "to": [id], "request": private.offer });
    moto.say(&addressed).await;
    moto.say(&shared.offer).await;
    settle().await;
    moto.upload(&private).await;
    moto.upload(&shared).await;
    pass(ACK_DELAY).await;
    let files = &pixel.tail().await["files"][0];
    assert_eq!(files["transfer"], private.transfer);
    assert_eq!(files["state"], "ready");
    assert!(folder.join("shared.jpg").exists());
    assert!(!folder.join("private.jpg").exists());
}
