//! Nothing identifying reaches the log, at the most verbose level.

use sealpost_engine::group::AddedServers;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::until;
use sealpost_testkit::{CapturedLog, TestRelay};

use super::devices::{Home, pair};

/// Returns the length of the longest run of characters that satisfy `is_match`.
fn longest_run(text: &str, is_match: impl Fn(char) -> bool) -> usize {
    text.split(|character| !is_match(character))
        .map(str::len)
        .max()
        .unwrap_or(0)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_log_contains_no_text_name_key_token_or_address() {
    let Some(log) = CapturedLog::in_subprocess() else {
        return;
    };

    let mut relay = TestRelay::start().await;
    let (home_a, home_b) = (Home::new("CanaryLaptop"), Home::new("CanaryPhone"));
    let a = home_a.start(Some(relay.address())).await;
    let b = home_b.start(Some(relay.address())).await;
    pair(&a, &b).await;
    a.engine
        .rename_group("CanaryLabel".to_owned())
        .await
        .unwrap();
    let id = a.engine.send(text_body("CanaryText")).await.unwrap();
    b.until_received(1).await;
    relay.stop().await;
    let offline =
        |device: &super::devices::Device| device.engine.connection().code() != "connected";
    until("both lose the relay", || offline(&a) && offline(&b)).await;
    a.engine.send(text_body("CanaryText")).await.unwrap();
    // Force a push: a text is held until the inbox is read, but a manifest is pushed at once.
    a.engine
        .remove_with(b.engine.me().id, AddedServers::Drop)
        .await
        .unwrap();
    // Wait for a failed connection attempt in the log. A push can also fail on the broken session,
    // before any such attempt.
    let has_tried = || log.text().contains("no push session");
    until("connecting to push fails", has_tried).await;
    a.engine.close().await;
    b.engine.close().await;

    let text = log.text();
    assert!(
        text.contains("receive session up"),
        "something is logged at all"
    );
    let (receive, push) = (relay.address().receive_port(), relay.address().push_port());
    let me = a.engine.me();
    let database = home_a.database();
    let planted = [
        "Canary",
        "127.0.0.1",
        &receive.to_string(),
        &push.to_string(),
        me.id.as_str(),
        &id.to_text(),
        "tsp1_",
        "trueseal",
        database.parent().unwrap().to_str().unwrap(),
    ];
    // Strip each line's timestamp, because its digits could match a port number.
    let lines: Vec<_> = text
        .lines()
        .map(|line| line.split_once(' ').unwrap().1)
        .collect();
    for line in &lines {
        for (place, canary) in planted.iter().enumerate() {
            assert!(!line.contains(canary), "canary {place} in: {line}");
        }
        assert!(
            longest_run(line, |c| c.is_ascii_hexdigit()) < 32,
            "a key in: {line}"
        );
        let is_base64 = |c: char| c.is_ascii_alphanumeric() || "-_+/".contains(c);
        assert!(longest_run(line, is_base64) < 40, "a key in: {line}");
    }
}
