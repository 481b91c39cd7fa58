//! Nothing identifying reaches the log, at the most verbose level.

use sealpost_testkit::CapturedLog;
use sealpost_testkit::wait::until;

use super::rig::{start_relay, two};

#[tokio::test(flavor = "multi_thread")]
async fn the_log_tells_no_text_name_or_address_of_a_wormhole() {
    let Some(log) = CapturedLog::in_subprocess() else {
        return;
    };

    let mut relay = start_relay().await;
    let (a, b) = two(&relay).await;
    a.send("CanaryText").await;
    b.take(1).await;
    let url = relay.url();
    relay.stop().await;
    a.send("CanaryText").await;
    until("A sees that it is away", || a.info().trouble.is_some()).await;
    a.all.forget(&a.name).await.unwrap();
    for device in [&a, &b] {
        device.all.close().await;
    }

    let text = log.text();
    assert!(text.contains("store opened"), "something is logged at all");
    let port = url.port().to_string();
    let folder = a.home.directory.path().to_str().unwrap();
    let planted = [
        "Canary",
        "Anna",
        "Bert",
        "127.0.0.1",
        &port,
        a.name.as_str(),
        folder,
    ];
    for line in text.lines() {
        // A time stands in front of every line.
        let line = line.split_once(' ').unwrap().1;
        for (place, canary) in planted.iter().enumerate() {
            assert!(!line.contains(canary), "the log tells number {place}");
        }
    }
}
