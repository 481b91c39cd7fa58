//! Checks that no API returns an expired text, even before the group has deleted it.

use serde_json::{Value, json};

use super::*;
use crate::rpc::Connection;

const MARKER: &str = "hunter2-marker";
const LIFETIME_S: u64 = 3_600;

impl App {
    pub(super) async fn json(&self, method: &str, params: Value) -> Value {
        self.controller.call(method, params).await.unwrap()
    }

    pub(super) async fn exported_text(&self, folder: &Path) -> String {
        let path = folder.join("export.txt");
        *self.window.file.lock().unwrap() = Some(path.clone());
        self.controller.export_messages().await.unwrap();
        std::fs::read_to_string(path).unwrap()
    }

    /// Starts a group with a marker that expires, a reply to it that stays, and `more` markers.
    async fn group_with_markers(&self, more: usize) -> String {
        let group = self.start_group().await;
        let timer = |seconds: Option<u64>| json!({ "group": group, "seconds": seconds });
        self.json("set_timer", timer(Some(LIFETIME_S))).await;
        self.send(&group, MARKER).await;
        self.json("set_timer", timer(None)).await;
        let reply = json!({ "group": group, "text": "stays", "replyTo": 1 });
        self.json("send_message", reply).await;
        self.json("set_timer", timer(Some(LIFETIME_S))).await;
        let texts = (0..more).map(|_| NewText::new(MARKER.to_owned()));
        let markers = QueueMessages {
            group: group.clone(),
            messages: texts.collect(),
        };
        let queued = self.controller.queue_messages(markers).await;
        assert_eq!(queued.unwrap().len(), more);
        group
    }

    /// Quits, and opens the profile as a command does, with the same clock.
    async fn become_command(&self) -> Connection {
        self.controller.close().await;
        let setup = Setup {
            mode: Mode::Command,
            ..self.controller.context.setup.clone()
        };
        Connection::open(setup, Box::new(|| None)).await.unwrap()
    }
}

async fn assert_only_the_reply_is_exported(api: &Connection) {
    let page = api.read_export(ReadExport { after: 0 }).await.unwrap();
    assert_eq!(page.len(), 1);
    assert!(page[0].reply_to == Some(Quote::Missing));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_lacks_what_expired_while_the_profile_was_closed() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let id = app.group_with_markers(1).await;
    let api = app.become_command().await;
    app.clock.advance(LIFETIME_S * 1_000);
    let export = api.open_export(OpenExport { id }).await.unwrap();
    assert_eq!(export.messages, 1);
    assert_only_the_reply_is_exported(&api).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_of_a_restored_backup_lacks_what_expires_while_it_is_read() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.group_with_markers(1).await;
    let file =
        json!({ "path": data.path().join("backup"), "passphrase": "seven blue otters sing" });
    app.json("create_backup", file.clone()).await;
    let api = app.become_command().await;
    let restored = api.read_backup(serde_json::from_value(file).unwrap());
    let id = restored.await.unwrap().ids.remove(0);
    let export = api.open_export(OpenExport { id }).await.unwrap();
    assert_eq!(export.messages, 3);
    app.clock.advance(LIFETIME_S * 1_000);
    assert_only_the_reply_is_exported(&api).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_read_after_a_sleep_lacks_what_expired_meanwhile() {
    let mut leaks = Vec::new();
    for method in ["messages", "search", "group", "export_messages"] {
        let data = tempfile::tempdir().unwrap();
        let app = App::fresh(data.path(), "default").await;
        // More than one transaction deletes.
        let group = app.group_with_markers(210).await;
        let params = json!({ "group": group, "text": "hunter2", "limit": 500 });
        let read = async || match method {
            "export_messages" => app.exported_text(data.path()).await,
            _ => app
                .json(method, only_known(method, &params))
                .await
                .to_string(),
        };
        assert!(read().await.contains(MARKER), "{method}");
        app.clock.advance(LIFETIME_S * 1_000);
        leaks.extend(read().await.contains(MARKER).then_some(method));
    }
    assert_eq!(leaks, [""; 0]);
}
