//! Sending the clipboard without the window, and putting new messages on it.

use super::*;

const COPIED: &str = "A message from Laptop is on the clipboard";

impl Scene {
    /// A scene whose recipient has opted in for the sender.
    async fn opted_in() -> Self {
        let scene = Self::new().await;
        scene.recipient.opt_in(None, true).await;
        scene
    }

    /// Asserts that the latest message got the usual notification, and that nothing was copied.
    #[track_caller]
    fn assert_only_notified(&self, body: &str) {
        let ben = &self.recipient;
        assert_eq!(ben.app.window.notified().as_deref(), Some(body));
        assert_eq!(ben.app.window.take_copies(), []);
        ben.dismiss_notification();
    }

    /// Sends a text that the recipient doesn't collect.
    async fn leave_on_relay(&self, text: &str) {
        let id = self.sender.write(text).await;
        settle().await;
        let delivery = self.sender.delivery(self.sender.position(&id).await).await;
        assert_eq!(delivery.state, DeliveryState::OnRelay);
    }
}

impl Device {
    /// Opts in for the other computer, or for one of its phones.
    async fn opt_in(&self, phone: Option<&str>, on: bool) {
        let member = &self.app.group(&self.group).await.members[0].id;
        let args = json!({ "sender": { "member": member, "phone": phone }, "on": on });
        self.json("set_clipboard_sender", args).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn text_and_image_go_from_one_clipboard_to_the_other() {
    let scene = Scene::opted_in().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    ben.set_auto_fetch(0).await;
    *anna.app.window.copied_image.lock().unwrap() = Some(image::RgbaImage::new(30, 20));
    anna.api().send_clipboard().await;
    settle().await;
    assert_eq!(ben.app.window.announced(), [COPIED]);
    *anna.app.window.copied_text.lock().unwrap() = Some("make test\n".to_owned());
    anna.api().send_clipboard().await;
    settle().await;
    assert_eq!(ben.app.window.announced(), [COPIED; 2]);
    let expected = [Copied::Image(30, 20), Copied::Text("make test".to_owned())];
    assert_eq!(ben.app.window.take_copies(), expected);
    assert!(ben.app.window.notices.lock().unwrap().is_empty());
    assert_eq!(
        anna.app.window.announced(),
        ["The clipboard is on its way"; 2]
    );
    assert_eq!(anna.app.window.shown.load(Ordering::SeqCst), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn screenshot_replaces_the_one_just_before_it() {
    let scene = Scene::opted_in().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    for (count, width) in [(1, 30), (2, 40)] {
        let screenshot = image::RgbaImage::new(width, 20);
        *anna.app.window.copied_image.lock().unwrap() = Some(screenshot);
        anna.api().send_clipboard().await;
        settle().await;
        assert_eq!(ben.app.window.announced().len(), count);
        assert_eq!(ben.app.window.take_copies(), [Copied::Image(width, 20)]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_is_read_twice_lands_once() {
    let scene = Scene::opted_in().await;
    let ben = &scene.recipient;
    let position = scene.say("once").await;
    ben.api().handle_stored(&ben.group, position).await;
    scene.say("next").await;
    assert_eq!(ben.app.window.announced(), [COPIED; 2]);
    let expected = ["once", "next"].map(|text| Copied::Text(text.to_owned()));
    assert_eq!(ben.app.window.take_copies(), expected);
    assert!(ben.app.window.notices.lock().unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_chosen_device_reaches_the_clipboard() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.opt_in(Some("Moto"), true).await;
    scene.say("only its phone was chosen").await;
    scene.assert_only_notified("A message from Laptop");
    ben.opt_in(None, true).await;
    let chosen = ben.app.group_json(&ben.group).await["clipboardSenders"].clone();
    let member = ben.app.group(&ben.group).await.members[0].id.clone();
    assert_eq!(chosen, json!([{ "member": member, "phone": null }]));
    ben.opt_in(None, false).await;
    scene.say("no longer chosen").await;
    scene.assert_only_notified("A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_device_does_not_reach_the_clipboard() {
    let mut scene = Scene::opted_in().await;
    scene.relay.stop().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    anna.app.send(&anna.group, "before it knew").await;
    let member = ben.app.group(&ben.group).await.members[0].id.clone();
    ben.json("remove_member_with", json!({ "member": member }))
        .await;
    scene.relay.resume().await;
    pass(RECONNECT_MAX).await;
    assert!(!anna.app.window.group(&anna.group).admits());
    assert_eq!(ben.app.window.take_copies(), []);
    assert!(ben.app.group_json(&ben.group).await["clipboardSenders"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn control_characters_timers_other_files_and_old_messages_stay_off_the_clipboard() {
    let scene = Scene::opted_in().await;
    scene.say("ls\u{1b}[201~ rm").await;
    scene.assert_only_notified("A message from Laptop");
    scene.offer_bytes("notes.txt", b"a").await;
    scene.assert_only_notified("A file from Laptop");
    scene.set_timer(Some(3_600)).await;
    scene.say("a password").await;
    scene.assert_only_notified("A message from Laptop");
    scene.set_timer(None).await;
    scene.recipient.app.clock.advance(90_000);
    scene.say("written long ago").await;
    scene.assert_only_notified("A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_sent_while_locked_stays_off_the_clipboard() {
    let scene = Scene::opted_in().await;
    let ben = &scene.recipient;
    let passphrase = ben.app.set_passphrase().await;
    ben.api().lock().await.unwrap();
    scene.leave_on_relay("while locked").await;
    ben.app.json("unlock", passphrase).await;
    settle().await;
    scene.assert_only_notified("A message from Laptop");
    scene.say("afterwards").await;
    assert_eq!(ben.app.window.announced(), [COPIED]);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waited_on_the_relay_for_a_moment_stays_off_the_clipboard() {
    let mut scene = Scene::new().await;
    scene.recipient.opt_in(None, true).await;
    scene.recipient.quit().await;
    // By its author's clock, the text is written after the recipient's next start.
    scene.sender.app.clock.advance(45_000);
    scene.leave_on_relay("while offline").await;
    scene.recipient.start().await;
    settle().await;
    scene.assert_only_notified("A message from Laptop");
    let ben = &scene.recipient;
    ben.api().handle_stored(&ben.group, 1).await;
    settle().await;
    scene.assert_only_notified("A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_cannot_be_copied_gets_the_usual_notification() {
    let scene = Scene::opted_in().await;
    let window = &scene.recipient.app.window;
    window.clipboard_fails.store(true, Ordering::SeqCst);
    scene.say("a link").await;
    scene.assert_only_notified("A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn strictest_privacy_names_neither_the_sender_nor_the_group() {
    let scene = Scene::opted_in().await;
    let (ben, window) = (&scene.recipient, &scene.recipient.app.window);
    ben.choose_strictest_privacy().await;
    scene.say("a link").await;
    assert_eq!(window.announced(), ["A new message is on the clipboard"]);
    assert_eq!(window.announced.lock().unwrap()[0].title, "Sealpost");
}

#[tokio::test(flavor = "multi_thread")]
async fn clipboard_goes_to_the_chosen_group_and_never_to_a_guessed_one() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let (first, second) = (app.start_group().await, app.start_group().await);
    *app.window.copied_text.lock().unwrap() = Some("private".to_owned());
    app.controller.send_clipboard().await;
    let destination = app.controller.view().await.destination.unwrap();
    assert_eq!(destination.place, Place::SendClipboard);
    app.json("set_clipboard_settings", json!({ "group": second }))
        .await;
    app.controller.send_clipboard().await;
    settle().await;
    assert_eq!(app.window.announced().len(), 1);

    *app.window.copied_text.lock().unwrap() = None;
    app.controller.send_clipboard().await;
    settle().await;
    let announced = app.window.announced();
    assert!(
        announced[1].ends_with("nothing to paste. Copy it again."),
        "{announced:?}"
    );
    *app.window.copied_text.lock().unwrap() = Some("while locked".to_owned());
    let passphrase = app.set_passphrase().await;
    app.controller.lock().await.unwrap();
    app.controller.send_clipboard().await;
    app.json("unlock", passphrase).await;
    assert!(app.messages(&first).await.is_empty());
    assert_eq!(app.messages(&second).await.len(), 1);
    assert_eq!(app.window.shown.load(Ordering::SeqCst), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn shortcut_is_registered_at_each_start_unless_the_system_refused_it() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let chosen = json!({ "group": null, "shortcut": "Control+Alt+KeyC", "to": [] });
    app.json("set_clipboard_settings", chosen.clone()).await;
    app.window.clipboard_fails.store(true, Ordering::SeqCst);
    let taken = json!({ "shortcut": "Control+KeyC" });
    let refused = app.controller.call("set_clipboard_settings", taken).await;
    assert_eq!(refused.unwrap_err().reason, "shortcutTaken");
    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.json("clipboard_settings", json!(null)).await, chosen);
    assert_eq!(
        json!(*app.window.shortcut.lock().unwrap()),
        chosen["shortcut"]
    );
}
