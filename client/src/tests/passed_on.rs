//! Checks that a text from a shared history is marked as such wherever its author's name is shown.

use serde_json::json;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn search_hits_quotes_and_exports_name_who_passed_a_message_on() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let laptop_group = laptop.start_group().await;
    laptop.send(&laptop_group, "word of old").await;
    let pair = Pair::with_history(laptop, laptop_group, data, HistoryChoice::All).await;
    let (app, group) = (&pair.phone, &pair.phone_group);
    let rows = app.messages(group).await;
    assert_eq!(rows.len(), 1);
    let position = rows[0].position;
    for (method, path) in [("group", ""), ("state", "/groups/0"), ("view", "/groups/0")] {
        let answer = app
            .json(method, only_known(method, &json!({ "group": group })))
            .await;
        assert_eq!(answer.pointer(path).unwrap()["lastPassedOnBy"], "Laptop");
    }
    let reply = json!({ "group": group, "text": "word of today", "replyTo": position });
    let id = app.json("send_message", reply).await["id"].clone();
    app.json("open_export", json!({ "id": group })).await;

    let params = json!({ "group": group, "id": id, "text": "word", "after": 0, "limit": 9 });
    let mut wrong = Vec::new();
    for (method, pointer, expected) in [
        ("search", "/hits/0/passedOnBy", None),
        ("search", "/hits/1/passedOnBy", Some("Laptop")),
        ("messages", "/messages/0/quotePassedOnBy", None),
        ("messages", "/messages/1/quotePassedOnBy", Some("Laptop")),
        ("messages_after", "/1/quotePassedOnBy", Some("Laptop")),
        ("find_message", "/quotePassedOnBy", Some("Laptop")),
        ("read_export", "/0/passedOnBy", Some("Laptop")),
        ("read_export", "/1/quotePassedOnBy", Some("Laptop")),
    ] {
        let answer = app.json(method, only_known(method, &params)).await;
        let mark = answer.pointer(pointer).and_then(|mark| mark.as_str());
        wrong.extend((mark != expected).then_some(method));
    }
    let text = app.exported_text(pair._data.path()).await;
    let is_marked = text.contains("Laptop [passed on by Laptop]: word of old");
    wrong.extend((!is_marked).then_some("export_messages"));
    assert_eq!(wrong, [""; 0]);
    assert!(text.contains("Phone: word of today"), "{text}");
}
