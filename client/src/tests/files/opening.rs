//! Opening and copying received files, from the window and from a notification.

use super::*;

const PDF: &[u8] = b"%PDF-1.7\n";

impl Device {
    /// Opens a message's file, and returns whether that was refused.
    async fn open(&self, position: u64) -> bool {
        self.api()
            .open_file(self.at(position))
            .await
            .unwrap()
            .is_refused
    }

    fn opened(&self) -> Vec<PathBuf> {
        self.app.window.opened_files.lock().unwrap().clone()
    }

    pub(super) async fn choose_strictest_privacy(&self) {
        let nothing = SetSettings {
            notifications: Some(NotificationPrivacy::Nothing),
            ..SetSettings::default()
        };
        self.api().set_settings(nothing).await.unwrap();
    }

    async fn press_button(&self) {
        let subject = Subject::Group(self.group.clone());
        self.api().act_on_notification(subject).await;
    }

    /// Asserts the body and the button of the latest notification.
    #[track_caller]
    fn assert_notified(&self, body: &str, button: Option<&str>) {
        assert_eq!(self.app.window.notified().as_deref(), Some(body));
        assert_eq!(self.app.window.button().as_deref(), button);
    }

    pub(super) fn dismiss_notification(&self) {
        self.api()
            .forget_notification(&Subject::Group(self.group.clone()));
        self.app.window.notices.lock().unwrap().clear();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn passive_file_is_downloaded_saved_once_and_opened() {
    let scene = Scene::new().await;
    let (ben, path) = (&scene.recipient, scene.downloads().join("ticket.pdf"));
    ben.choose(&scene.downloads());
    ben.set_auto_fetch(0).await;
    let position = scene.offer_bytes("ticket.pdf", PDF).await;
    let message = ben
        .json("find_message", json!({ "id": position.to_string() }))
        .await;
    assert_eq!(message["isOpenable"], true);
    assert!(!ben.open(position).await && !ben.open(position).await);
    assert_eq!(ben.opened(), [path.clone(), path.clone()]);
    assert_eq!(names_in(&scene.downloads()), ["ticket.pdf"]);
    #[cfg(target_os = "linux")]
    assert_has_download_mark(&path);

    fs::write(&path, "#!/bin/sh\n").unwrap();
    assert!(ben.open(position).await, "what is on the disk now decides");
    assert_eq!(ben.opened().len(), 2);
}

/// Passes on a file system without extended attributes.
#[cfg(target_os = "linux")]
pub(super) fn assert_has_download_mark(path: &Path) {
    use rustix::fs::{XattrFlags, getxattr, setxattr};
    if setxattr(path, "user.probe", b"1", XattrFlags::empty()).is_ok() {
        getxattr(path, "user.xdg.origin.url", &mut [0_u8; 256]).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn saved_file_that_is_gone_is_saved_again() {
    let scene = Scene::new().await;
    let (ben, path) = (&scene.recipient, scene.downloads().join("ticket.pdf"));
    ben.choose(&scene.downloads());
    let position = scene.offer_bytes("ticket.pdf", PDF).await;
    assert!(ben.is_kept(position).await);
    ben.open(position).await;
    fs::remove_file(&path).unwrap();
    ben.open(position).await;
    assert_eq!(fs::read(&path).unwrap(), PDF);
    assert_eq!(ben.opened(), [path.clone(), path]);
}

/// Opens a file whose download is stuck, interrupts that, and returns the error of the opening.
async fn interrupted_opening(interrupt: impl AsyncFnOnce(&Device, u64)) -> Option<ErrorCode> {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.choose(&scene.downloads());
    ben.set_auto_fetch(0).await;
    let (position, _) = scene.offer_stalling("large.pdf").await;
    let opening = tokio::time::timeout(TIMEOUT, ben.api().open_file(ben.at(position)));
    let (opened, ()) = tokio::join!(opening, async {
        ben.until_progress(position, 1).await;
        interrupt(ben, position).await;
    });
    assert!(ben.opened().is_empty());
    let opened = opened.expect("the opening still waits");
    opened.err().map(|error| error.code)
}

#[tokio::test(flavor = "multi_thread")]
async fn opening_ends_when_its_download_is_paused() {
    let pause = async |ben: &Device, position| {
        ben.api().pause_file(ben.at(position)).await.unwrap();
    };
    assert_eq!(interrupted_opening(pause).await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn opening_ends_when_its_message_is_deleted() {
    let delete = async |ben: &Device, position| {
        ben.api().delete_message(ben.at(position)).await.unwrap();
    };
    let error = interrupted_opening(delete).await;
    // The transfer is removed just before its message, and the opening may notice either.
    assert!(
        matches!(error, None | Some(ErrorCode::FileUnknown)),
        "{error:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn opening_ends_when_the_app_quits() {
    let error = interrupted_opening(async |ben, _| ben.quit().await).await;
    assert_eq!(error, Some(ErrorCode::Closed));
}

#[tokio::test(flavor = "multi_thread")]
async fn active_files_are_only_shown_in_their_folder() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.choose(&scene.downloads());
    let inner = scene.file_with("folder.pdf/inner.pdf", PDF);
    let paths = [
        scene.file_with("invoice.pdf.exe", PDF),
        scene.file_with("invoice\u{202e}fdp.exe", PDF),
        inner.parent().unwrap().to_owned(),
        scene.file_with("script.pdf", b"#!/bin/sh\ntrue\n"),
    ];
    let positions = scene.offer_each(paths).await;
    for position in positions {
        assert!(ben.open(position).await, "{position}");
    }
    assert!(ben.opened().is_empty() && ben.app.window.opened.lock().unwrap().is_empty());
    assert_eq!(
        ben.app.window.shown_in_folder.lock().unwrap().len(),
        positions.len()
    );

    let page = ben.json("messages", json!({ "limit": 99 })).await;
    let rows = page["messages"].as_array().unwrap().iter();
    let offered = rows.filter(|row| row["isOpenable"] == true);
    assert_eq!(
        offered.count(),
        1,
        "only the contents give the last file away"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn image_is_copied_as_pixels_and_anything_else_as_a_saved_file() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.choose(&folder);
    ben.set_auto_fetch(0).await;
    let files = [("photo.jpg", LOCATED_JPEG), ("ticket.pdf", PDF)];
    let files = files.map(|(name, bytes)| scene.file_with(name, bytes));
    for position in scene.offer_each(files).await {
        assert!(ben.api().copy_file(ben.at(position)).await.unwrap());
    }
    let expected = [
        Copied::Image(32, 48),
        Copied::Files(vec![folder.join("ticket.pdf")]),
    ];
    assert_eq!(ben.app.window.take_copies(), expected);
    assert_eq!(names_in(&folder), ["ticket.pdf"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn notification_of_one_message_copies_its_text_or_opens_its_file() {
    let scene = Scene::new().await;
    let (ben, window) = (&scene.recipient, &scene.recipient.app.window);
    ben.choose(&scene.downloads());
    scene.say("https://example.org/").await;
    ben.assert_notified("A message from Laptop", Some("Copy"));
    ben.press_button().await;
    assert_eq!(
        window.take_copies(),
        [Copied::Text("https://example.org/".to_owned())]
    );
    scene.offer_bytes("ticket.pdf", PDF).await;
    ben.assert_notified("A file from Laptop", Some("Open"));
    ben.press_button().await;
    assert_eq!(ben.opened(), [scene.downloads().join("ticket.pdf")]);
    assert_eq!(window.shown.load(Ordering::SeqCst), 0);

    ben.dismiss_notification();
    scene.offer_bytes("script.pdf", b"#!/bin/sh\n").await;
    ben.assert_notified("A file from Laptop", Some("Open"));
    ben.press_button().await;
    assert_eq!(ben.opened().len(), 1);
    settle().await;
    assert!(window.announced()[0].contains("saved, but not opened"));
}

#[tokio::test(flavor = "multi_thread")]
async fn notification_has_no_button_for_programs_series_timers_or_the_strictest_privacy() {
    let scene = Scene::new().await;
    let (ben, window) = (&scene.recipient, &scene.recipient.app.window);
    ben.choose(&scene.downloads());
    scene.offer_bytes("invoice.pdf.exe", PDF).await;
    ben.assert_notified("A file from Laptop", None);
    scene.offer_bytes("ticket.pdf", PDF).await;
    pass(BURST).await;
    ben.assert_notified("2 files from Laptop", None);

    ben.dismiss_notification();
    scene.set_timer(Some(3_600)).await;
    scene.offer_bytes("ticket.pdf", PDF).await;
    ben.assert_notified("A file from Laptop", None);
    ben.dismiss_notification();
    scene.say("a password").await;
    ben.assert_notified("A message from Laptop", None);
    scene.set_timer(None).await;

    ben.choose_strictest_privacy().await;
    scene.say("a link").await;
    ben.assert_notified("New activity in Sealpost", None);
    ben.press_button().await;
    assert!(window.take_copies().is_empty() && ben.opened().is_empty());
    assert_eq!(window.shown.load(Ordering::SeqCst), 1);
}
