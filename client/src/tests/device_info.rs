//! What members learn about each other's phones and relays.

use sealpost_testkit::wait::until_async;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn other_members_see_a_computers_phones_and_that_it_runs_the_relay() {
    let pair = Pair::new().await;
    let _phone = pair.laptop.pair_phone("Pixel").await;
    let is_known = |group: &GroupView| {
        let has_phone = group.members.iter().any(|one| one.phones == ["Pixel"]);
        has_phone && group.relay_owner.as_deref() == Some("Laptop")
    };
    let is_shown = |view: &AppView| group_is(view, &pair.phone_group, is_known);
    pair.phone.window.until("the device info", is_shown).await;
    assert!(pair.phone.messages(&pair.phone_group).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn info_that_arrives_while_the_group_closes_is_kept() {
    let pair = Pair::new().await;
    let groups = &pair.phone.controller.client.groups;
    let engine = groups.engine(&pair.phone_group).unwrap();
    let put_back = groups.take_out();
    let _phone = pair.laptop.pair_phone("Pixel").await;
    until_async("the device info", async || {
        let infos = engine.device_infos().await.unwrap();
        infos.values().any(|info| !info.phones.is_empty())
    })
    .await;
    put_back();
}
