//! The window's ways of sending to some devices.

use super::*;

impl Device {
    async fn addressees_of_all(&self) -> Vec<Value> {
        let page = self.json("messages", json!({ "limit": 100 })).await;
        let messages = page["messages"].as_array().unwrap().iter();
        messages.map(|one| one["addressed"]["to"].clone()).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_photo_of_a_reply_goes_only_to_the_devices_of_its_original() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let args = json!({ "text": "photos, please", "to": [anna.addressee().await] });
    let sent = anna.json("send_message_to", args).await;
    settle().await;
    let position = ben.position(sent["id"].as_str().unwrap()).await;
    let mut ids = Vec::new();
    for name in ["one.jpg", "two.jpg"] {
        ben.choose(&scene.file_with(name, LOCATED_JPEG));
        ids.push(ben.json("attach_files", json!({})).await["attachments"][0]["id"].clone());
    }
    let args = json!({ "ids": ids, "caption": "", "keepLocation": false, "replyTo": position });
    let sent = ben.json("send_attachments", args).await;
    assert_eq!(sent["error"], Value::Null);
    let expected = ["Phone", "Laptop", "Laptop"].map(|name| json!([name]));
    assert_eq!(ben.addressees_of_all().await, expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn chosen_device_stays_chosen_after_a_restart_and_after_its_removal() {
    let mut scene = Scene::new().await;
    let to = json!([scene.sender.addressee().await]);
    scene.sender.json("set_send_to", json!({ "to": to })).await;
    scene.sender.quit().await;
    scene.sender.start().await;
    let anna = &scene.sender;
    assert_eq!(anna.app.group_json(&anna.group).await["sendTo"], to);
    anna.remove_other_computer().await;
    assert_eq!(anna.app.group_json(&anna.group).await["sendTo"], to);
    let refused = anna.call("send_message_to", json!({ "text": "hello", "to": to }));
    assert_eq!(refused.await.unwrap_err().reason, "toGone");
    assert!(anna.app.messages(&anna.group).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn clipboard_goes_to_its_device_or_nowhere() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    let settings = json!({ "to": [anna.addressee().await] });
    anna.json("set_clipboard_settings", settings).await;
    let copy = || *anna.app.window.copied_text.lock().unwrap() = Some("make test".to_owned());
    copy();
    anna.api().send_clipboard().await;
    settle().await;
    let announced = anna.app.window.announced();
    assert_eq!(announced, ["The clipboard is on its way to Phone"]);

    anna.remove_other_computer().await;
    copy();
    anna.api().send_clipboard().await;
    settle().await;
    let announced = anna.app.window.announced();
    assert!(
        announced[1].contains("no longer in the group"),
        "{announced:?}"
    );
    assert_eq!(anna.addressees_of_all().await, [json!(["Phone"])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn exports_name_the_addressees() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    let args = json!({ "text": "for one", "to": [anna.addressee().await] });
    anna.json("send_message_to", args).await;
    anna.json("send_message", json!({ "text": "for all" }))
        .await;
    anna.json("open_export", json!({ "id": anna.group })).await;
    let named = anna.json("export_addressees", json!({ "positions": [1, 2, 3] }));
    assert_eq!(named.await, json!([{ "position": 1, "to": ["Phone"] }]));
    let folder = tempfile::tempdir().unwrap();
    let text = anna.app.exported_text(folder.path()).await;
    assert!(text.contains("Laptop [to Phone]: for one"), "{text}");
    assert!(text.contains("Laptop: for all"), "{text}");
}
