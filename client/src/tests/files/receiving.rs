//! What a recipient sees, fetches and saves.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn files_and_a_folder_are_listed_read_and_saved() {
    let scene = Scene::new().await;
    let (sender, recipient) = (&scene.sender, &scene.recipient);
    let (report, report_bytes) = scene.file("report.pdf", MIB + 7);
    let (inner, inner_bytes) = scene.file("album/day/one.raw", 300);
    let mut args = sender.sending(&[&report, inner.ancestors().nth(2).unwrap()]);
    args.caption = "For the meeting".to_owned();
    let sent = sender.api().send_transfer(args).await.unwrap();
    settle().await;
    let position = recipient.position(&sent.id).await;

    let message = recipient.message(position).await;
    let files = files_of(&message);
    let items = files
        .items
        .iter()
        .map(|item| (&*item.name, item.bytes, item.is_folder));
    let size = report_bytes.len() as u64;
    assert!(items.eq([("report.pdf", size, false), ("album", 300, true)]));
    assert_eq!(
        (files.item_count, files.file_count, files.bytes),
        (2, 2, size + 300)
    );
    assert_eq!(files.caption, "For the meeting");
    assert!(files.thumbnail.is_none() && files.expires_at_ms > message.sent_at_ms);

    assert!(recipient.status(position).await.is_readable);
    let entries = async |from| {
        let args = ReadEntries {
            group: recipient.group.clone(),
            position,
            from,
            limit: 3,
        };
        recipient.api().file_entries(args).await.unwrap()
    };
    let first = entries(None).await;
    let paths = first.entries.iter().map(|entry| &*entry.path);
    assert!(paths.eq(["report.pdf", "album", "album/day"]));
    let last = entries(first.next).await;
    let entry = &last.entries[0];
    assert_eq!(
        (&*entry.path, entry.bytes, last.next),
        ("album/day/one.raw", Some(300), None)
    );
    assert_eq!(
        recipient.read(position, entry.offset, 300).await.unwrap(),
        inner_bytes
    );
    assert!(
        recipient
            .read(position, u64::MAX, u64::MAX)
            .await
            .unwrap()
            .is_empty()
    );

    let folder = scene.downloads();
    let saved = recipient.save_in(position, &folder).await;
    assert!(fs::read(&saved[0]).unwrap() == report_bytes);
    assert_eq!(
        fs::read(folder.join("album/day/one.raw")).unwrap(),
        inner_bytes
    );
    let refused = recipient.save(position, &folder.join("report.pdf")).await;
    assert_eq!(refused.unwrap_err().code, ErrorCode::FileNotSaved);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_file_list_and_search_find_offers_among_texts() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    for name in ["one.txt", "two.txt", "three.txt"] {
        sender.send(&scene.file(name, 5).0).await;
        sender.app.send(&sender.group, "two words").await;
    }
    let page = async |before| {
        let group = sender.group.clone();
        let args = ReadMessages {
            group,
            before,
            limit: 2,
        };
        let page = sender.api().files(args).await.unwrap();
        let names = page
            .messages
            .iter()
            .map(|row| files_of(row).items[0].name.clone());
        let last = page.messages.last().map(|row| row.position);
        (names.collect::<Vec<_>>().join(" "), page.more, last)
    };
    let (names, more, last) = page(None).await;
    assert_eq!((&*names, more), ("three.txt two.txt", true));
    let (names, more, _) = page(last).await;
    assert_eq!((&*names, more), ("one.txt", false));

    let search = Search {
        text: "two".to_owned(),
        before: None,
        limit: 10,
    };
    let (offers, texts): (Vec<_>, Vec<_>) = (sender.api().search(search).await.unwrap().hits)
        .into_iter()
        .partition(|hit| hit.files.is_some());
    assert_eq!((offers.len(), texts.len()), (1, 3));
    assert_eq!(offers[0].files.as_ref().unwrap().items[0].name, "two.txt");
    let of_text = sender.api().file_status(sender.at(texts[0].position)).await;
    assert_eq!(of_text.err(), Some(ErrorCode::FileUnknown.into()));
}

#[tokio::test(flavor = "multi_thread")]
async fn only_what_the_settings_allow_is_fetched_automatically() {
    let mut scene = Scene::new().await;
    let limit = async |device: &Device| device.api().view().await.settings.auto_fetch_bytes;
    assert_eq!(limit(&scene.recipient).await, 25 << 20);
    scene.recipient.set_auto_fetch(1_000).await;
    let (above, bytes) = scene.file("above", 1_001);
    let files = [above.clone(), scene.file("within", 1_000).0];
    let [offered, within] = scene.offer_each(files).await;
    let recipient = &scene.recipient;
    assert!(recipient.is_kept(within).await);
    assert_eq!(
        recipient.status(offered).await.state,
        TransferState::Offered
    );
    let unread = recipient.read(offered, 0, 1).await.unwrap_err();
    assert_eq!(
        cause(unread),
        because(ErrorCode::FileUnavailable, "notHere")
    );
    recipient.fetch(offered).await;
    settle().await;
    assert_eq!(recipient.kept_bytes(offered).await, bytes);

    let group = recipient.group.clone();
    let all = SetFetchAll { group, on: true };
    recipient.api().set_fetch_all(all).await.unwrap();
    recipient.quit().await;
    scene.recipient.start().await;
    let recipient = &scene.recipient;
    assert_eq!(limit(recipient).await, 1_000);
    assert!(
        recipient
            .app
            .group(&recipient.group)
            .await
            .fetches_all_files
    );
    let (_, position) = scene.offer(&above).await;
    assert_eq!(recipient.kept_bytes(position).await, bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_that_was_off_gets_the_file_after_the_sender_has_left() {
    let mut scene = Scene::new().await;
    scene.recipient.quit().await;
    let (path, bytes) = scene.file("a.bin", 2 * MIB);
    let sent = scene.sender.send(&path).await;
    settle().await;
    let delivery = scene.sender.delivery(sent.position).await;
    assert_eq!(delivery.state, DeliveryState::OnRelay);
    scene.sender.quit().await;
    assert_eq!(scene.transfers_on_relay(), 1);

    scene.recipient.start().await;
    settle().await;
    let position = scene.recipient.position(&sent.id).await;
    assert!(scene.recipient.kept_bytes(position).await == bytes);
    assert_eq!(scene.transfers_on_relay(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_subscriber_follows_a_download_without_changes_of_messages() {
    let scene = Scene::new().await;
    let recipient = &scene.recipient;
    recipient.set_auto_fetch(0).await;
    let (_, position) = scene.offer(&scene.file("a.bin", 3 * MIB).0).await;
    let (offer, api) = (
        recipient.message(position).await.id,
        recipient.command().await,
    );
    api.fetch_file(recipient.at(position)).await.unwrap();
    let last = within("the last event", async {
        loop {
            match api.next_event().await {
                Event::Transfer(change) if change.transfer.is_kept => return change,
                Event::Message { .. } => panic!("rows are reloaded"),
                // The hidden notice about the download has an id too, but no row.
                Event::MessageChanged { id, .. } => assert_ne!(id, offer, "its row is reloaded"),
                _ => {}
            }
        }
    })
    .await;
    assert_eq!((&last.group, last.position), (&recipient.group, position));
    let transfer = last.transfer;
    assert_eq!(
        (transfer.done_bytes, transfer.total_bytes),
        (3 << 20, 3 << 20)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notification_says_that_a_file_arrived_without_naming_it() {
    let scene = Scene::new().await;
    scene.offer(&scene.file("secret.txt", 5).0).await;
    let body = scene.recipient.app.window.notified();
    assert_eq!(body.as_deref(), Some("A file from Laptop"));
}
