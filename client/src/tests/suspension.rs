//! Freeing the page of a hidden window.

use serde_json::{Value, json};

use super::*;

impl App {
    /// Lets time pass, and returns how often the page has been asked for its state.
    async fn requests_after(&self, step_ms: u64) -> usize {
        self.clock.advance(step_ms);
        settle().await;
        self.window.suspend_requests.load(Ordering::SeqCst)
    }

    /// Answers as the page does, and returns how many pages have been freed.
    async fn suspend(&self) -> usize {
        self.json("suspend", json!({ "json": "scrolled" })).await;
        self.window.dropped_pages.load(Ordering::SeqCst)
    }

    async fn resume(&self) -> Value {
        self.json("resume", Value::Null).await["json"].clone()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn page_is_asked_after_each_hidden_minute_and_kept_if_shown_meanwhile() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    assert_eq!(app.requests_after(120_000).await, 0);
    app.controller.handle_hidden(true);
    for requests in [0, 1, 1, 2] {
        assert_eq!(app.requests_after(30_000).await, requests);
    }
    app.controller.show();
    assert_eq!(app.suspend().await, 0);
    assert_eq!(app.resume().await, Value::Null);
    assert_eq!(app.requests_after(120_000).await, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn draft_attachments_and_page_state_survive_and_messages_notify_meanwhile() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let (app, group) = (&pair.phone, &pair.phone_group);
    let path = folder.path().join("plan");
    std::fs::write(&path, "a").unwrap();
    app.controller.handle_drop(vec![path]);
    let id = app.controller.attach_dropped().await.unwrap().attachments[0].id;
    app.json("save_draft", json!({ "group": group, "text": "unsent" }))
        .await;
    app.json("showing", json!({ "group": group, "issues": false }))
        .await;
    app.controller.handle_focus(true);
    app.controller.handle_hidden(true);
    assert_eq!(app.suspend().await, 1);
    pair.laptop.send(&pair.laptop_group, "hello").await;
    settle().await;
    assert_eq!(app.window.notified().unwrap(), "A message from Laptop");

    app.controller.show();
    assert_eq!(app.resume().await, "scrolled");
    assert_eq!(app.resume().await, Value::Null);
    assert_eq!(app.group_json(group).await["draft"], "unsent");
    let args = json!({ "group": group, "ids": [id], "caption": "", "keepLocation": false });
    assert_eq!(
        app.json("send_attachments", args).await["sent"],
        json!([id])
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn locked_app_keeps_no_page_state() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    app.set_passphrase().await;
    app.controller.handle_hidden(true);
    assert_eq!(app.suspend().await, 1);
    app.controller.lock().await.unwrap();
    assert_eq!(app.resume().await, Value::Null);
    assert_eq!(app.suspend().await, 2);
    assert_eq!(app.resume().await, Value::Null);
}
