//! Files by a short code, between two apps without a group.

use super::*;
use crate::tests::codes::take;

struct Strangers {
    anna: App,
    ben: App,
    relay: TestRelay,
    /// Ben's downloads folder.
    downloads: PathBuf,
    data: tempfile::TempDir,
}

impl Strangers {
    async fn new() -> Self {
        let data = tempfile::tempdir().unwrap();
        let ben = App::fresh(data.path(), "ben").await;
        let downloads = data.path().join("downloads");
        fs::create_dir(&downloads).unwrap();
        *ben.window.file.lock().unwrap() = Some(downloads.clone());
        Self {
            anna: App::fresh(data.path(), "anna").await,
            ben,
            relay: TestRelay::builder().web(|_| {}).start().await,
            downloads,
            data,
        }
    }

    fn file(&self, name: &str, bytes: &[u8]) -> PathBuf {
        let path = self.data.path().join(name);
        fs::write(&path, bytes).unwrap();
        path
    }

    /// Drops a file on Anna's window and offers it. Returns the code from its link.
    async fn offer(&self, path: PathBuf) -> TakeCode {
        self.anna.controller.handle_drop(vec![path]);
        let attached = self.anna.controller.attach_dropped().await.unwrap();
        let (ids, relay) = ([attached.attachments[0].id], self.relay.url().to_text());
        let args = json!({ "ids": ids, "keepLocation": false, "relay": relay });
        self.anna.json("send_attachments_by_code", args).await;
        self.code().await
    }

    async fn code(&self) -> TakeCode {
        let link = until_some("a link", async || details(&self.anna).await.link).await;
        let link = crate::codes::read_code_link(&link).unwrap().unwrap();
        assert_eq!(link.relay, self.relay.url().to_spoken());
        take(&link.code, &link.relay)
    }

    /// Offers a file, and lets Ben enter its code.
    async fn show_offer(&self, path: PathBuf) {
        let code = self.offer(path).await;
        let received = self.ben.controller.receive_by_code(code).await.unwrap();
        assert!(received.text.is_none());
    }

    async fn start_long_transfer(&self) {
        let path = self.file("large", b"");
        fs::File::create(&path).unwrap().set_len(512 << 20).unwrap();
        self.show_offer(path).await;
        let args = json!({ "folder": self.downloads });
        self.ben.json("accept_by_code", args).await;
        until_transfer(&self.ben, |transfer| transfer.done_bytes > 0).await;
    }

    async fn transfer(&self, name: &str, bytes: &[u8]) -> PathBuf {
        self.show_offer(self.file(name, bytes)).await;
        self.ben.controller.accept_to_downloads().await.unwrap();
        assert_eq!(ended(&self.anna).await.failure, None);
        PathBuf::from(&ended(&self.ben).await.saved[0])
    }
}

/// Reads the details from the view, as the window does.
async fn details(app: &App) -> CodeDetails {
    let mut view = app.json("view", Value::Null).await;
    serde_json::from_value(view["codeDetails"].take()).unwrap_or_default()
}

async fn until_transfer(app: &App, is_so: impl Fn(&TransferView) -> bool) -> TransferView {
    let probe = async || {
        let CodeDetails { given, taken, .. } = details(app).await;
        Some(given.or(taken)?.transfer).filter(&is_so)
    };
    until_some("the transfer's state", probe).await
}

async fn ended(app: &App) -> TransferView {
    use TransferState::{Done, Failed};
    until_transfer(app, |transfer| matches!(transfer.state, Done | Failed)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn offer_waits_for_acceptance_and_ends_with_the_windows_closed() {
    let both = Strangers::new().await;
    let Strangers { anna, ben, .. } = &both;
    both.show_offer(both.file("notes.txt", b"milk")).await;
    let item = details(ben).await.taken.unwrap().item;
    assert_eq!((item.name.as_str(), item.bytes), ("notes.txt", 4));
    assert!(details(anna).await.link.is_none(), "the code is spent");

    let folder = ben.window.file.lock().unwrap().take();
    assert!(!ben.controller.accept_to_folder().await.unwrap().saved);
    let code = ben.controller.view().await.codes.text_taken.unwrap();
    assert_eq!(code.step, CodeStep::Arrived);
    assert!(names_in(&both.downloads).is_empty());

    *ben.window.file.lock().unwrap() = folder;
    anna.controller.handle_window_closed().await;
    assert!(ben.controller.accept_to_folder().await.unwrap().saved);
    ben.controller.handle_window_closed().await;
    for (app, text) in [
        (anna, "The other side has received your files."),
        (ben, "The files that you accepted are saved."),
    ] {
        until("the announcement", || !app.window.announced().is_empty()).await;
        assert_eq!(app.window.announced(), [text]);
    }
    assert_eq!(fs::read(both.downloads.join("notes.txt")).unwrap(), b"milk");
}

#[tokio::test(flavor = "multi_thread")]
async fn running_transfer_keeps_both_computers_awake() {
    let both = Strangers::new().await;
    both.start_long_transfer().await;
    for app in [&both.anna, &both.ben] {
        until("the hold", || app.is_kept_awake_after(0)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn received_file_is_marked_and_opens_only_if_it_is_passive() {
    let both = Strangers::new().await;
    let (ben, window) = (&both.ben.controller, &both.ben.window);
    let ticket = both.transfer("ticket.pdf", b"%PDF-1.7\n").await;
    #[cfg(target_os = "linux")]
    opening::assert_has_download_mark(&ticket);
    assert!(!ben.open_accepted().await.unwrap().is_refused);
    let disguised = both.transfer("bill.pdf", b"#!/bin/sh\n").await;
    assert!(ben.open_accepted().await.unwrap().is_refused);
    fs::remove_file(&disguised).unwrap();
    let missing = ben.show_accepted().await.unwrap_err();
    assert_eq!(missing.code, ErrorCode::SavedFileMissing);
    assert_eq!(*window.opened_files.lock().unwrap(), [ticket]);
    assert_eq!(*window.shown_in_folder.lock().unwrap(), [disguised]);
}

#[tokio::test(flavor = "multi_thread")]
async fn photo_loses_its_location() {
    let both = Strangers::new().await;
    let saved = fs::read(both.transfer("home.jpg", LOCATED_JPEG).await).unwrap();
    assert!(saved != LOCATED_JPEG && saved == crate::media::photo::location::erased(LOCATED_JPEG));
}

#[tokio::test(flavor = "multi_thread")]
async fn open_offer_is_not_replaced_until_it_is_declined() {
    let both = Strangers::new().await;
    let (anna, ben) = (&both.anna.controller, &both.ben.controller);
    both.show_offer(both.file("notes.txt", b"milk")).await;
    let text = json!({ "text": "hello", "relay": both.relay.url().to_text() });
    let busy = anna.call("send_text", text.clone()).await.unwrap_err();
    assert_eq!(cause(busy), because(ErrorCode::NotAvailable, "codeBusy"));

    ben.cancel_receiving().await.unwrap();
    assert_eq!(ended(&both.anna).await.failure.unwrap().reason, "declined");
    let late = ben.accept_to_downloads().await.unwrap_err();
    assert_eq!(late.code, ErrorCode::CodeCancelled);

    anna.call("send_text", text).await.unwrap();
    let received = ben.receive_by_code(both.code().await).await.unwrap();
    assert_eq!(received.text.as_deref(), Some("hello"));
}

#[tokio::test(flavor = "multi_thread")]
async fn guest_sends_through_the_recipients_relay() {
    let Strangers { anna, ben, .. } = &Strangers::new().await;
    let closed = ben
        .controller
        .receive_by_code(take("7-a-b", "this computer"));
    assert_eq!(closed.await.err().unwrap().code, ErrorCode::CodeDoorClosed);
    let given = async |app: &App, relay: Option<String>| {
        app.json("send_text", json!({ "text": "hello", "relay": relay }))
            .await;
        let link = until_some("a link", async || details(app).await.link).await;
        crate::codes::read_code_link(&link).unwrap().unwrap()
    };
    ben.start_group().await;
    let relay = given(ben, None).await.relay;
    let code = take(&given(anna, Some(relay)).await.code, "this computer");
    let received = ben.controller.receive_by_code(code).await.unwrap();
    assert_eq!(received.text.as_deref(), Some("hello"));
}

#[tokio::test(flavor = "multi_thread")]
async fn receive_text_refuses_files() {
    let both = Strangers::new().await;
    let args = json!({ "paths": [both.file("a", b"")], "relay": both.relay.url().to_text() });
    both.anna.json("send_by_code", args).await;
    let refused = both.ben.controller.receive_text(both.code().await).await;
    assert_eq!(refused.map(drop).unwrap_err().code, ErrorCode::CodeNotAText);
    assert_eq!(ended(&both.anna).await.state, TransferState::Failed);
}

#[tokio::test(flavor = "multi_thread")]
async fn accepted_transfer_is_hidden_by_a_lock_and_outlasts_it() {
    let both = Strangers::new().await;
    let (ben, passphrase) = (&both.ben, both.ben.set_passphrase().await);
    both.start_long_transfer().await;
    ben.controller.lock().await.unwrap();
    assert!(details(ben).await.taken.is_none());
    assert!(ben.controller.view().await.codes.text_taken.is_none());
    ben.json("unlock", passphrase).await;
    assert_eq!(ben.controller.view().await.codes.lost, None);
    assert_eq!(details(ben).await.taken.unwrap().transfer.failure, None);
    ben.controller.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn exit_ends_a_transfer_and_leaves_no_files() {
    let both = Strangers::new().await;
    both.start_long_transfer().await;
    both.ben.controller.close().await;
    assert_eq!(fs::read_dir(&both.downloads).unwrap().count(), 0);
    let failure = ended(&both.anna).await.failure.unwrap();
    assert_eq!(failure.reason, "cancelledByPeer");
}

#[tokio::test(flavor = "multi_thread")]
async fn text_needs_no_unlocked_profile() {
    let both = Strangers::new().await;
    for app in [&both.anna, &both.ben] {
        app.controller.lock().await.unwrap();
    }
    let text = json!({ "text": "hello", "relay": both.relay.url().to_text() });
    both.anna.json("send_text", text).await;
    let received = both.ben.controller.receive_text(both.code().await).await;
    assert_eq!(received.unwrap().text, "hello");
}

#[tokio::test(flavor = "multi_thread")]
async fn lock_declines_an_open_offer() {
    let both = Strangers::new().await;
    let (ben, passphrase) = (&both.ben, both.ben.set_passphrase().await);
    both.show_offer(both.file("notes.txt", b"milk")).await;
    ben.controller.lock().await.unwrap();
    assert!(details(ben).await.taken.is_none());
    assert_eq!(ended(&both.anna).await.failure.unwrap().reason, "declined");

    let code = take("7-purple-sausages", &both.relay.url().to_text());
    let locked = ben.controller.receive_by_code(code).await;
    assert_eq!(locked.map(drop).unwrap_err().code, ErrorCode::Closed);
    ben.json("unlock", passphrase).await;
    assert_eq!(ben.controller.view().await.codes.lost, Some(LostCode::Text));
}
