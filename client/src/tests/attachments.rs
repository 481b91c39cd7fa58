//! The window's attachments, viewer and saving, between two real clients.

use std::fs;

use serde_json::json;

use super::*;
use crate::media::photo::tests::{LOCATED_JPEG, VIDEO, reveals_location};
use crate::view::timeline::Content;
use crate::window::view::*;

impl App {
    async fn drop_files(&self, paths: &[&Path]) -> Vec<u32> {
        let paths = paths.iter().map(|path| path.to_path_buf());
        self.controller.handle_drop(paths.collect());
        let attached = self.controller.attach_dropped().await.unwrap();
        attached.attachments.iter().map(|one| one.id).collect()
    }

    async fn preview_of(&self, id: u32) -> Result<AttachmentPreview, Error> {
        let args = AttachmentId { id };
        self.controller.preview_attachment(args).await
    }

    async fn transfer_of(&self, message: &MessageIn) -> TransferView {
        self.controller.file_status(message.clone()).await.unwrap()
    }

    /// Saves a message where the user chooses `path`.
    async fn save_as(&self, message: &MessageIn, path: &Path) {
        *self.window.file.lock().unwrap() = Some(path.to_owned());
        let answer = self.controller.save_as(message.clone()).await.unwrap();
        assert!(answer.saved);
        settle().await;
        let transfer = self.transfer_of(message).await;
        let is_there = |saved: &String| Path::new(saved).starts_with(path);
        assert!(transfer.saving_to.is_none() && transfer.saved.iter().any(is_there));
    }
}

impl Pair {
    async fn send_attached(&self, ids: &[u32], keep_location: bool) -> SentAttachments {
        let args = SendAttachments {
            group: self.laptop_group.clone(),
            ids: ids.to_vec(),
            caption: "Holiday".to_owned(),
            keep_location,
            reply_to: None,
            to: None,
        };
        self.laptop.controller.send_attachments(args).await.unwrap()
    }

    /// Settles, after which the second app must have fetched `count` file messages.
    async fn fetched(&self, count: usize) -> Vec<(MessageIn, Box<FilesView>)> {
        let (app, group) = (&self.phone, &self.phone_group);
        settle().await;
        let rows = app.messages(group).await;
        assert_eq!(rows.len(), count);
        let mut fetched = Vec::new();
        for row in rows {
            let Content::Files(files) = row.content else {
                panic!("not a file message");
            };
            let (group, position) = (group.clone(), row.position);
            let message = MessageIn { group, position };
            assert!(files.transfer.is_readable);
            fetched.push((message, files));
        }
        fetched
    }
}

fn file_in(folder: &Path, name: &str, bytes: &[u8]) -> PathBuf {
    let path = folder.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, bytes).unwrap();
    path
}

#[tokio::test(flavor = "multi_thread")]
async fn image_goes_alone_with_the_caption_and_the_rest_as_one_transfer() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let folder = folder.path();
    let fake = file_in(folder, "fake.png", b"<svg/>");
    let photo = file_in(folder, "photo.jpg", LOCATED_JPEG);
    file_in(folder, "album/inner.jpg", LOCATED_JPEG);
    file_in(folder, "album/clip.mp4", VIDEO);
    let dropped: [&Path; 3] = [&fake, &photo, &folder.join("album")];
    let ids = pair.laptop.drop_files(&dropped).await;
    let expected = [
        (6, false, (0, false)),
        (LOCATED_JPEG.len(), true, (1, false)),
        (LOCATED_JPEG.len() + VIDEO.len(), false, (1, true)),
    ];
    for (id, expected) in ids.iter().zip(expected) {
        let preview = pair.laptop.preview_of(*id).await.unwrap();
        let (bytes, has_thumbnail) = (preview.bytes as usize, preview.thumbnail.is_some());
        let location = (preview.located_photos, preview.may_keep_location);
        assert_eq!((bytes, has_thumbnail, location), expected);
    }

    let outcome = pair.send_attached(&ids, false).await;
    assert_eq!(outcome.sent, [ids[1], ids[0], ids[2]]);
    let gone = pair.laptop.preview_of(ids[1]).await.err();
    assert_eq!(gone, Some(ErrorCode::AttachmentUnknown.into()));
    let fetched = pair.fetched(2).await;
    let summary = |(_, files): &(_, Box<FilesView>)| {
        json!([files.item_count, files.caption, files.thumbnail.is_some()])
    };
    assert_eq!(summary(&fetched[0]), json!([1, "Holiday", true]));
    assert_eq!(summary(&fetched[1]), json!([2, "", false]));

    let (receiver, image, rest) = (&pair.phone, &fetched[0].0, &fetched[1].0);
    let shown = receiver.controller.view_image(image.clone()).await.unwrap();
    assert_eq!((shown.width, shown.height), (32, 48));
    let refused = receiver.controller.view_image(rest.clone()).await.err();
    assert_eq!(refused, Some(ErrorCode::ImageNotViewable.into()));

    let target = file_in(folder, "saved/renamed.jpg", b"to be replaced");
    receiver.save_as(image, &target).await;
    let saved = fs::read(&target).unwrap();
    assert!(saved.len() == LOCATED_JPEG.len() && !reveals_location(&saved));
    assert_eq!(fs::read(photo).unwrap(), LOCATED_JPEG, "the original");
    receiver.save_as(rest, &folder.join("saved")).await;
    assert_eq!(fs::read(folder.join("saved/fake.png")).unwrap(), b"<svg/>");
    let inner = fs::read(folder.join("saved/album/inner.jpg")).unwrap();
    assert!(inner == saved, "a photo in a folder loses its location too");
    assert_eq!(
        fs::read(folder.join("saved/album/clip.mp4")).unwrap(),
        VIDEO
    );

    let show = || receiver.controller.show_in_folder(image.clone());
    show().await.unwrap();
    fs::remove_file(&target).unwrap();
    assert_eq!(show().await, Err(ErrorCode::SavedFileMissing.into()));
    assert_eq!(*receiver.window.shown_in_folder.lock().unwrap(), [target]);
}

#[tokio::test(flavor = "multi_thread")]
async fn many_images_form_one_album_in_order_and_keep_their_location_on_request() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let names = Vec::from_iter((0..16).rev().map(|number| format!("{number}.jpg")));
    let photo = |name: &String| file_in(folder.path(), name, LOCATED_JPEG);
    let photos: Vec<PathBuf> = names.iter().map(photo).collect();
    let paths: Vec<&Path> = photos.iter().map(PathBuf::as_path).collect();
    let ids = pair.laptop.drop_files(&paths).await;
    assert_eq!(pair.send_attached(&ids, true).await.sent, ids);
    let fetched = pair.fetched(16).await;
    for (index, ((_, files), name)) in fetched.iter().zip(&names).enumerate() {
        assert!(files.items[0].name == *name && files.thumbnail.is_some());
        assert_eq!(files.caption, if index == 0 { "Holiday" } else { "" });
    }

    let (app, group) = (&pair.phone, &pair.phone_group);
    let positions = Vec::from_iter(fetched.iter().map(|(message, _)| message.position));
    for index in [0, 7, 15] {
        let album = app.controller.album_positions(fetched[index].0.clone());
        assert_eq!(album.await.unwrap(), positions);
    }
    let saved = tempfile::tempdir().unwrap();
    *app.window.file.lock().unwrap() = Some(saved.path().to_owned());
    app.json(
        "save_many",
        json!({ "group": group, "positions": positions }),
    )
    .await;
    settle().await;
    for ((message, _), name) in fetched.iter().zip(&names) {
        assert!(!app.transfer_of(message).await.saved.is_empty());
        assert_eq!(fs::read(saved.path().join(name)).unwrap(), LOCATED_JPEG);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn album_ends_at_a_caption_a_text_or_a_pause() {
    check_albums_up_to(9).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn album_spans_pages() {
    check_albums_up_to(111).await;
}

/// Sends four albums, of which the last one reaches from position 7 to `last`.
async fn check_albums_up_to(last: u64) {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let photo = file_in(data.path(), "photo.jpg", LOCATED_JPEG);
    let send = async |count: usize, caption: &str| {
        let ids = app.drop_files(&vec![photo.as_path(); count]).await;
        let args = json!({ "group": group, "ids": ids, "caption": caption, "keepLocation": true });
        assert_eq!(
            app.json("send_attachments", args).await["error"],
            json!(null)
        );
    };
    send(2, "").await;
    send(2, "Another day").await;
    app.send(&group, "between").await;
    send(1, "").await;
    app.clock.advance(6_000);
    send(last as usize - 6, "").await;

    let at = |position: u64| json!({ "group": group, "position": position });
    for (position, album) in [
        (1, 1..=2),
        (4, 3..=4),
        (6, 6..=6),
        (7, 7..=last),
        (last, 7..=last),
    ] {
        let found = app.json("album_positions", at(position)).await;
        assert_eq!(found, json!(Vec::from_iter(album)), "{position}");
    }
    let unknown = app.controller.call("album_positions", at(last + 1)).await;
    assert_eq!(unknown, Err(ErrorCode::MessageUnknown.into()));
    let images = Vec::from_iter((3..=last).filter(|position| *position != 5));
    assert_eq!(app.json("image_positions", at(3)).await, json!(images));

    let page = json!({ "group": group, "before": 9, "limit": 7 });
    let page = app.json("messages", page).await;
    let rows = page["messages"].as_array().unwrap().iter();
    let continuing = rows.filter(|row| row["continuesAlbum"] == true);
    assert_eq!(
        Vec::from_iter(continuing.map(|row| &row["position"])),
        [2, 4, 8]
    );
    let small = json!({ "group": group, "position": 1, "side": 24 });
    let small = app.json("inline_image", small).await;
    assert_eq!([&small["width"], &small["height"]], [16, 24]);
}

#[tokio::test(flavor = "multi_thread")]
async fn album_includes_photos_and_videos_without_a_thumbnail() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let files = [
        ("a.HEIC", VIDEO),
        ("b.jpg", LOCATED_JPEG),
        ("c.mov", VIDEO),
        ("d.mov.pdf", VIDEO),
    ];
    for (name, content) in files {
        let file = file_in(data.path(), name, content);
        let ids = app.drop_files(&[file.as_path()]).await;
        let args = json!({ "group": group, "ids": ids, "caption": "", "keepLocation": true });
        app.json("send_attachments", args).await;
    }
    for command in ["album_positions", "image_positions"] {
        let found = app.json(command, json!({ "group": group, "position": 1 }));
        assert_eq!(found.await, json!([1, 2, 3]), "{command}");
    }
    let page = json!({ "group": group, "before": null, "limit": 4 });
    let page = app.json("messages", page).await;
    let rows = page["messages"].as_array().unwrap().iter();
    let continuing = Vec::from_iter(rows.map(|row| row["continuesAlbum"] == true));
    assert_eq!(continuing, [false, true, true, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_first_attachment_answers_a_message() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    app.send(group, "Which one?").await;
    let photo = file_in(folder.path(), "photo.jpg", LOCATED_JPEG);
    let ids = app.drop_files(&[&photo, &photo]).await;
    let reply = async |position: u64| {
        let args = json!({
            "group": group, "ids": ids, "caption": "", "keepLocation": false, "replyTo": position,
        });
        app.json("send_attachments", args).await
    };
    assert_eq!(reply(99).await["error"]["code"], "message-unknown");
    assert_eq!(app.controller.file_space().await.unwrap().used_bytes, 0);
    assert_eq!(reply(1).await["sent"], json!(ids));
    settle().await;
    let rows = pair.phone.messages(&pair.phone_group).await;
    assert_eq!(rows.len(), 3);
    assert!(matches!(
        rows[1].reply_to,
        Some(Quote::Message { position: 1, .. })
    ));
    assert!(rows[2].reply_to.is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn files_from_another_program_reach_the_preview_once_the_app_is_unlocked() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let paths = ["a.pdf", "b.pdf"].map(|name| file_in(data.path(), name, b"a"));
    app.controller.send_paths(paths.to_vec());
    settle().await;
    assert!(app.window.announced()[0].contains("no group"));

    let group = app.start_group().await;
    let passphrase = app.set_passphrase().await;
    app.controller.lock().await.unwrap();
    app.controller.send_paths(paths.to_vec());
    app.json("unlock", passphrase).await;
    settle().await;
    let destination = app.window.view().destination.unwrap();
    assert_eq!(
        (destination.place, destination.group),
        (Place::SendFile, Some(group))
    );
    for expected in [&["a.pdf", "b.pdf"][..], &[]] {
        let attached = app.controller.attach_files().await.unwrap().attachments;
        assert_eq!(
            Vec::from_iter(attached.iter().map(|one| &one.name)),
            expected
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn dropped_link_is_a_text_and_not_a_file() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.controller
        .handle_dropped_text("https://example.org/".to_owned());
    let dropped = app.json("attach_dropped", json!(null)).await;
    assert_eq!(
        dropped,
        json!({ "attachments": [], "text": "https://example.org/" })
    );
    assert_eq!(app.drop_files(&[data.path()]).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn attachment_that_fails_stays_attached_and_the_sent_ones_are_reported() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let photo = file_in(folder.path(), "photo.jpg", LOCATED_JPEG);
    let late = folder.path().join("late.txt");
    let ids = pair.laptop.drop_files(&[&photo, &late]).await;
    let outcome = pair.send_attached(&ids, false).await;
    assert_eq!(outcome.sent, ids[..1]);
    let error = outcome.error.unwrap();
    assert_eq!(error.code, ErrorCode::FileSourceUnusable);
    assert_eq!(error.reason, "missing");
    fs::write(late, "here now").unwrap();
    assert_eq!(pair.send_attached(&ids[1..], false).await.sent, ids[1..]);
}

#[tokio::test(flavor = "multi_thread")]
async fn temporary_file_that_vanishes_after_the_drop_is_sent_like_any_photo() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    for (index, keep_location) in [false, true].into_iter().enumerate() {
        let path = file_in(folder.path(), "Screenshot.jpg", LOCATED_JPEG);
        let ids = pair.laptop.drop_files(&[&path]).await;
        fs::remove_file(&path).unwrap();
        let preview = pair.laptop.preview_of(ids[0]).await.unwrap();
        assert_eq!(preview.located_photos, 1);
        assert_eq!(pair.send_attached(&ids, keep_location).await.sent, ids);

        let (message, files) = pair.fetched(index + 1).await.remove(index);
        assert!(files.items[0].name == "Screenshot.jpg" && files.thumbnail.is_some());
        let target = folder.path().join(format!("{index}.jpg"));
        pair.phone.save_as(&message, &target).await;
        let saved = fs::read(target).unwrap();
        assert_eq!(saved.len(), LOCATED_JPEG.len());
        assert_eq!(reveals_location(&saved), keep_location);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn save_as_proposes_no_hidden_name() {
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let file = file_in(folder.path(), ".bash_profile", b"a");
    let ids = pair.laptop.drop_files(&[&file]).await;
    pair.send_attached(&ids, false).await;
    let (message, _) = pair.fetched(1).await.remove(0);
    pair.phone.controller.save_as(message).await.unwrap();
    let proposed = pair.phone.window.proposed_name.lock().unwrap();
    assert_eq!(*proposed, "_.bash_profile");
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn target_that_is_not_unicode_is_refused_with_that_reason() {
    use std::os::unix::ffi::OsStrExt as _;
    let (pair, folder) = (Pair::new().await, tempfile::tempdir().unwrap());
    let file = file_in(folder.path(), "a.txt", b"a");
    let ids = pair.laptop.drop_files(&[&file]).await;
    pair.send_attached(&ids, false).await;
    let (message, _) = pair.fetched(1).await.remove(0);
    let odd = folder.path().join(std::ffi::OsStr::from_bytes(b"\xff"));
    for target in [odd.join("a.txt"), odd] {
        *pair.phone.window.file.lock().unwrap() = Some(target);
        let refused = pair.phone.controller.save_as(message.clone()).await;
        assert_eq!(refused.err().unwrap().reason, "nameNotUnicode");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn clipboard_gives_files_before_text_before_an_image() {
    let pair = Pair::new().await;
    let (window, mut ids) = (&pair.laptop.window, Vec::new());
    let empty = pair.laptop.controller.attach_clipboard().await.err();
    assert_eq!(empty, Some(ErrorCode::ClipboardEmpty.into()));
    let mut paste = async || {
        let attached = pair.laptop.controller.attach_clipboard().await.unwrap();
        ids.extend(attached.attachments.iter().map(|one| one.id));
        json!([
            attached.attachments.first().map(|one| &one.name),
            attached.text
        ])
    };
    *window.copied_image.lock().unwrap() = Some(image::RgbaImage::new(30, 20));
    assert_eq!(paste().await, json!(["Pasted image.png", null]));
    *window.copied_text.lock().unwrap() = Some("short".to_owned());
    assert_eq!(paste().await, json!([null, "short"]));
    let long = "ä".repeat(200_000);
    *window.copied_text.lock().unwrap() = Some(long.clone());
    assert_eq!(paste().await, json!(["Text.txt", null]));
    *window.copied_files.lock().unwrap() = vec!["/notes/copied.pdf".into()];
    assert_eq!(paste().await, json!(["copied.pdf", null]));

    assert_eq!(pair.send_attached(&ids[..2], false).await.error, None);
    let (fetched, folder) = (pair.fetched(2).await, tempfile::tempdir().unwrap());
    let shown = pair.phone.controller.view_image(fetched[0].0.clone()).await;
    assert_eq!(shown.map(|image| (image.width, image.height)), Ok((30, 20)));
    let target = folder.path().join("text");
    pair.phone.save_as(&fetched[1].0, &target).await;
    assert!(fs::read_to_string(target).unwrap() == long);
}

#[tokio::test(flavor = "multi_thread")]
async fn too_many_attachments_are_refused_as_a_whole() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let ids = app.drop_files(&[data.path(); 999]).await;
    app.controller.handle_drop(vec![data.path().into(); 2]);
    let refused = app.controller.attach_dropped().await.err().unwrap();
    assert_eq!(refused.code, ErrorCode::AttachmentsTooMany);
    assert_eq!(app.drop_files(&[data.path()]).await.len(), 1);
    let removed = app.controller.remove_attachments(AttachmentIds { ids });
    removed.await.unwrap();
    assert_eq!(app.drop_files(&[data.path(); 2]).await.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn tray_leads_to_the_last_group_and_locking_forgets_attachments() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let choose = async || {
        app.controller.lead_to_sending(Place::SendFile).await;
        let destination = app.controller.view().await.destination?;
        let arrived = Arrived { id: destination.id };
        app.controller.arrived(arrived).await.unwrap();
        destination.group
    };
    assert_eq!(choose().await, None);
    assert_eq!(app.window.shown.load(Ordering::SeqCst), 1);
    let (first, second) = (app.start_group().await, app.start_group().await);
    assert_eq!(choose().await, Some(first));
    for group in [json!(second), json!(null)] {
        let shown = json!({ "group": group, "issues": false });
        app.controller.call("showing", shown).await.unwrap();
    }
    assert_eq!(choose().await, Some(second));

    let passphrase = json!({ "passphrase": "a long enough passphrase" });
    let change = json!({ "current": "", "passphrase": passphrase["passphrase"] });
    let changed = app.controller.call("change_passphrase", change);
    changed.await.unwrap();
    let ids = app.drop_files(&[data.path()]).await;
    app.controller.lock().await.unwrap();
    assert_eq!(choose().await, None);
    *app.window.copied_text.lock().unwrap() = Some("private".to_owned());
    let refused = app.controller.attach_clipboard().await.err();
    assert_eq!(refused, Some(ErrorCode::Closed.into()));
    app.controller.call("unlock", passphrase).await.unwrap();
    let gone = app.preview_of(ids[0]).await.err();
    assert_eq!(gone, Some(ErrorCode::AttachmentUnknown.into()));
}
