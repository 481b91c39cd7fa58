//! Tests of the signal that a profile has settled, on which the other tests rely.

use serde_json::json;

use super::*;
use crate::view::timeline::Content;

#[tokio::test(flavor = "multi_thread")]
async fn one_settle_delivers_a_text_and_a_small_file_to_the_other_window() {
    let pair = Pair::new().await;
    let (laptop, phone) = (&pair.laptop, &pair.phone);
    let path = pair._data.path().join("plan.txt");
    std::fs::write(&path, "a plan").unwrap();
    let file = SendTransfer {
        group: pair.laptop_group.clone(),
        items: vec![FileSource::Path { path: path.into() }],
        ..SendTransfer::default()
    };
    laptop.send(&pair.laptop_group, "hello").await;
    laptop.controller.send_transfer(file).await.unwrap();
    settle().await;

    assert_eq!(laptop.window.group(&pair.laptop_group).last_position, 2);
    assert_eq!(phone.window.group(&pair.phone_group).unread, 2);
    let text = laptop.messages(&pair.laptop_group).await.remove(0);
    assert_eq!(text.delivery.unwrap().delivered, 1);
    let rows = phone.messages(&pair.phone_group).await;
    assert_eq!(rows[0].content.plain_text(), Some("hello"));
    assert!(matches!(&rows[1].content, Content::Files(files) if files.transfer.is_kept));
}

#[tokio::test(flavor = "multi_thread")]
async fn settle_returns_while_the_relay_is_off_and_pass_runs_the_backoff() {
    let pair = Pair::new().await;
    let (laptop, phone) = (&pair.laptop, &pair.phone);
    laptop
        .json("set_relay_running", json!({ "on": false }))
        .await;
    phone.send(&pair.phone_group, "later").await;
    settle().await;
    assert_eq!(laptop.window.group(&pair.laptop_group).unread, 0);

    laptop
        .json("set_relay_running", json!({ "on": true }))
        .await;
    pass(RECONNECT_MAX).await;
    assert_eq!(laptop.window.group(&pair.laptop_group).unread, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn settle_on_the_socket_answers_once_the_holder_has_done_its_work() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let api = rpc::connect(&app, None).await.unwrap();
    let before = api.settle().await.unwrap();
    app.send(&group, "hello").await;
    assert!(api.settle().await.unwrap().steps > before.steps);
    assert_eq!(app.window.group(&group).last_position, 1);
}
