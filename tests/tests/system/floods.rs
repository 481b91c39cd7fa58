//! Floods don't keep members from talking. `make bench NAME=flood` times the same scenarios.

use sealpost_testkit::TestRelay;
use sealpost_testkit::tier::by_tier;
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::flood::scenarios::{
    burst_of_texts, remove_flooding_member, talk_among_strangers,
};
use sealpost_tests::fixtures::hostile_relay::HostileRelay;

/// The strangers' sessions fill both ports.
#[tokio::test(flavor = "multi_thread")]
async fn strangers_store_nothing_on_a_private_relay_while_members_talk() {
    let (pushes, sessions) = by_tier((3_000, 100), (100_000, 1_000));
    let relay = TestRelay::start_with(|config| config.sessions.connections_max = sessions).await;
    talk_among_strangers(&relay, pushes, sessions)
        .await
        .unwrap();
}

/// Without refills by acknowledgements, this rate would need five minutes.
#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_that_keeps_up_is_not_throttled() {
    let relay = TestRelay::start_with(|config| {
        config.sessions.push_rate.per_second = 1;
        config.sessions.push_rate.burst = 20;
    });
    burst_of_texts(&relay.await, 320).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn texts_and_a_removal_reach_a_connected_device_that_the_removed_member_floods() {
    let relay = TestRelay::start().await;
    remove_flooding_member(&relay, true, 4_096).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn texts_and_a_removal_are_stored_for_an_offline_device_whose_inbox_is_flooded() {
    let relay = TestRelay::start_with(|config| config.store.inbox_blobs_max = 50).await;
    remove_flooding_member(&relay, false, 4_096).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn send_warns_and_goes_on_when_its_inbox_never_empties() {
    let relay = HostileRelay::start().await.unwrap();
    let [sender, reader] = ["sender", "reader"].map(|name| Device::new(name, name).unwrap());
    pair(&sender, &reader, "Two", &relay.address().unwrap().to_text()).unwrap();
    relay.flood();
    let arguments = ["send", "--wait", "60", "hello"];
    let output = sender.command(&arguments).output().unwrap();
    assert!(output.status.success(), "{}", output.status);
    assert!(String::from_utf8_lossy(&output.stdout).contains(r#""on_relay":1"#));
    assert!(String::from_utf8_lossy(&output.stderr).contains("not-caught-up"));
}
