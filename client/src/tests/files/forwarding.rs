//! Forwarding messages to another group.

use super::*;

impl Device {
    async fn forward(&self, positions: &[u64], to: &str) -> Result<Value, Error> {
        let args = json!({ "positions": positions, "to": to });
        self.call("forward_messages", args).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_are_forwarded_in_order_as_new_transfers() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let text = anna.write("Have a look").await;
    let photo = anna.send(&scene.file_with("photo.jpg", LOCATED_JPEG)).await;
    let files = [("a", 2 * MIB + 1), ("empty", 0), ("z", 7)];
    let files = files.map(|(name, size)| scene.file(name, size));
    let mut sending = anna.sending(&files.each_ref().map(|(path, _)| path.as_path()));
    "Three".clone_into(&mut sending.caption);
    let sent = anna.api().send_transfer(sending).await.unwrap();
    settle().await;
    let text = ben.position(&text).await;
    let photo = ben.position(&photo.id).await;
    let several = ben.position(&sent.id).await;
    ben.forward(&[several, text, photo, text], &ben.group)
        .await
        .unwrap();

    settle().await;
    let rows = anna.app.messages(&anna.group).await.split_off(3);
    assert_eq!(rows.len(), 3);
    assert!(
        rows.iter()
            .all(|row| !row.own && row.author_name == "Phone")
    );
    assert_eq!(rows[0].content.plain_text(), Some("Have a look"));
    assert!(files_of(&rows[1]).thumbnail.is_some());
    assert_eq!(anna.kept_bytes(rows[1].position).await, LOCATED_JPEG);
    assert_eq!(files_of(&rows[2]).caption, "Three");
    anna.save_in(rows[2].position, &scene.downloads()).await;
    for (path, bytes) in &files {
        let saved = scene.downloads().join(path.file_name().unwrap());
        assert!(fs::read(saved).unwrap() == *bytes);
    }
    let engine = anna.api().client.groups.engine(&anna.group).unwrap();
    let both = [sent.position, rows[2].position];
    let offers = engine.file_offers(both.to_vec()).await.unwrap();
    assert!(offers[&both[0]].access.id() != offers[&both[1]].access.id());
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn private_file_stays_private_when_it_is_forwarded() {
    use std::os::unix::fs::PermissionsExt as _;

    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let path = scene.file("key", 7).0;
    fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();
    let original = scene.offer(&path).await.1;
    ben.forward(&[original], &ben.group).await.unwrap();

    settle().await;
    let copy = anna.app.messages(&anna.group).await[1].position;
    anna.save_in(copy, &scene.downloads()).await;
    let saved = fs::metadata(scene.downloads().join("key")).unwrap();
    assert_eq!(saved.permissions().mode() & 0o777, 0o600);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_forwarded_if_one_message_cannot_be() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    let other = ben.app.start_group().await;
    let text = scene.sender.write("Have a look").await;
    let inner = scene.file("folder/inner", 1).0;
    let folder = scene.offer(inner.parent().unwrap()).await.1;
    assert!(ben.is_kept(folder).await);
    let text = ben.position(&text).await;
    ben.set_auto_fetch(0).await;
    let not_here = scene.offer_bytes("plan", b"a").await;
    for (position, expected) in [
        (folder, because(ErrorCode::FileUnavailable, "forwardFolder")),
        (
            not_here,
            because(ErrorCode::FileUnavailable, "forwardNotHere"),
        ),
        (99, because(ErrorCode::MessageUnknown, "")),
    ] {
        let refused = ben.forward(&[text, position], &other).await.unwrap_err();
        assert_eq!(cause(refused), expected);
    }
    assert!(ben.app.messages(&other).await.is_empty());
    ben.forward(&[text], &other).await.unwrap();
    assert_eq!(ben.app.messages(&other).await.len(), 1);
}
