//! What members learn about each other's phones and relays.

use sealpost_testkit::template::copy_folder;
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

async fn until_phones_are(app: &App, group: &str, names: &[&str]) {
    let is_known = |group: &GroupView| group.members.iter().any(|one| one.phones == names);
    let is_shown = |view: &AppView| group_is(view, group, is_known);
    app.window.until("the phones", is_shown).await;
}

/// Quits the laptop's app, lets `change` work on its folder, and starts it again.
async fn with_folder(laptop: App, data: &Path, change: impl FnOnce(&Path)) -> App {
    laptop.controller.close().await;
    let keychain = Arc::clone(&laptop.keychain);
    drop(laptop);
    change(&data.join("laptop"));
    App::start(data, "laptop", &keychain).await
}

#[tokio::test(flavor = "multi_thread")]
async fn members_stop_listing_a_phone_that_a_restored_computer_has_forgotten() {
    let pair = Pair::new().await;
    let (data, other, group) = (pair._data.path(), &pair.phone, &pair.phone_group);
    let backup = data.join("backup");
    pair.laptop.pair_phone("Pixel").await;
    until_phones_are(other, group, &["Pixel"]).await;
    let back_up = |folder: &Path| copy_folder(folder, &backup).unwrap();
    let laptop = with_folder(pair.laptop, data, back_up).await;
    laptop.pair_phone("Tablet").await;
    until_phones_are(other, group, &["Pixel", "Tablet"]).await;

    let restore = |folder: &Path| {
        std::fs::remove_dir_all(folder).unwrap();
        std::fs::rename(&backup, folder).unwrap();
    };
    let laptop = with_folder(laptop, data, restore).await;
    laptop.send(&pair.laptop_group, "back again").await;
    until_phones_are(other, group, &["Pixel"]).await;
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
