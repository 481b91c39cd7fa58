//! The index of files and URLs, which the window's *Files* panel filters.

use super::*;

const LIFETIME_S: u64 = 3_600;

impl Device {
    /// Reads a whole index in pages of `limit`.
    async fn index(&self, method: &str, limit: u32) -> Vec<Value> {
        let (mut entries, mut before) = (Vec::new(), Value::Null);
        loop {
            let args = json!({ "before": before, "limit": limit });
            let page = self.json(method, args).await;
            entries.extend_from_slice(page["entries"].as_array().unwrap());
            before = page["next"].clone();
            if before.is_null() {
                return entries;
            }
        }
    }
}

fn column(entries: &[Value], field: &str) -> Value {
    entries.iter().map(|entry| entry[field].clone()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn file_index_lists_each_offer_once_and_tells_photos_from_other_files() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    sender
        .send(&scene.file_with("Lake.jpg", LOCATED_JPEG))
        .await;
    sender.write("No file").await;
    sender
        .send(&scene.file_with("IMG_1.HEIC", b"no thumbnail"))
        .await;
    sender.send(&scene.file_with("Lease.pdf", b"%PDF")).await;
    let (inner, _) = scene.file("Trip.jpg/inner.jpg", 10);
    scene.offer(inner.parent().unwrap()).await;

    for limit in [1, 2, 3, 4, 100] {
        let entries = scene.recipient.index("file_index", limit).await;
        let names = json!([["Trip.jpg"], ["Lease.pdf"], ["IMG_1.HEIC"], ["Lake.jpg"]]);
        assert_eq!(column(&entries, "names"), names, "pages of {limit}");
        let kinds = column(&entries, "isPhotoOrVideo");
        assert_eq!(kinds, json!([false, false, true, true]));
        assert_eq!(column(&entries, "authorName"), json!(vec!["Laptop"; 4]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn url_index_has_no_gap_or_duplicate_at_any_page_size() {
    let scene = Scene::new().await;
    let mut texts = [
        "www.example.org/oldest",
        "https://example.org/1",
        "both: https://www.example.org/2",
        "HTTP://EXAMPLE.ORG/3",
        "https://example.org/4",
        "WWW.example.org/5",
    ];
    for text in texts {
        scene.sender.write(text).await;
        scene.sender.write("No address").await;
    }
    settle().await;
    texts.reverse();
    for limit in [1, 2, 3, 100] {
        let entries = scene.recipient.index("url_index", limit).await;
        assert_eq!(column(&entries, "text"), json!(texts), "pages of {limit}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn url_index_has_captions_but_no_file_names_or_parts_of_urls() {
    let scene = Scene::new().await;
    let (sender, (path, _)) = (&scene.sender, scene.file("www.example.org.pdf", 10));
    let mut files = sender.sending(&[&path]);
    files.caption = "From https://example.org".to_owned();
    sender.api().send_transfer(files).await.unwrap();
    let kept = format!("https://example.org/first {} ", "ö".repeat(8_170));
    let cut = format!("{kept}https://example.org.elsewhere.example/second");
    scene.say(&cut).await;

    let entries = scene.recipient.index("url_index", 100).await;
    let texts = json!([kept, "From https://example.org"]);
    assert_eq!(column(&entries, "text"), texts);
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_and_expired_messages_leave_the_index() {
    let scene = Scene::new().await;
    let recipient = &scene.recipient;
    let (mut files, mut urls) = (Vec::new(), Vec::new());
    for seconds in [None, None, Some(LIFETIME_S)] {
        scene.set_timer(seconds).await;
        let file = scene
            .sender
            .send(&scene.file_with("Lease.pdf", b"%PDF"))
            .await;
        urls.push(scene.say("https://example.org").await);
        files.push(recipient.position(&file.id).await);
    }
    let assert_listed = async |places: &[usize]| {
        for (method, all) in [("file_index", &files), ("url_index", &urls)] {
            let expected: Value = places.iter().map(|place| all[*place]).collect();
            let entries = recipient.index(method, 100).await;
            assert_eq!(column(&entries, "position"), expected, "{method}");
            let args = json!({ "positions": [all[2], all[1], all[0]] });
            let messages = recipient.json("messages_at", args).await;
            assert_eq!(column(messages.as_array().unwrap(), "position"), expected);
        }
    };
    assert_listed(&[2, 1, 0]).await;
    for position in [files[1], urls[1]] {
        let args = json!({ "position": position });
        recipient.json("delete_message", args).await;
    }
    assert_listed(&[2, 0]).await;
    recipient.app.clock.advance(LIFETIME_S * 1_000);
    assert_listed(&[0]).await;
}
