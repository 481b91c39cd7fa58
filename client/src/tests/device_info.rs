//! What members learn about each other's phones and relays.

use sealpost_testkit::template::copy_folder;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn other_members_see_a_computers_phones_and_that_it_runs_the_relay() {
    let pair = Pair::new().await;
    let _phone = pair.laptop.pair_phone("Pixel").await;
    let shown = pair.phone.window.group(&pair.phone_group);
    assert_eq!(shown.members[0].phones, ["Pixel"]);
    assert_eq!(shown.relay_owner.as_deref(), Some("Laptop"));
    assert!(pair.phone.messages(&pair.phone_group).await.is_empty());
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
#[ignore = "slow"]
async fn members_stop_listing_a_phone_that_a_restored_computer_has_forgotten() {
    let pair = Pair::new().await;
    let (data, other, group) = (pair._data.path(), &pair.phone, &pair.phone_group);
    let backup = data.join("backup");
    let listed = || other.window.group(group).members.remove(0).phones;
    let engine = other.controller.client.groups.engine(group).unwrap();
    pair.laptop.pair_phone("Pixel").await;
    assert_eq!(listed(), ["Pixel"]);
    let back_up = |folder: &Path| copy_folder(folder, &backup).unwrap();
    let laptop = with_folder(pair.laptop, data, back_up).await;
    engine.reconnect();
    laptop.pair_phone("Tablet").await;
    assert_eq!(listed(), ["Pixel", "Tablet"]);

    let restore = |folder: &Path| {
        std::fs::remove_dir_all(folder).unwrap();
        std::fs::rename(&backup, folder).unwrap();
    };
    let laptop = with_folder(laptop, data, restore).await;
    laptop.send(&pair.laptop_group, "back again").await;
    engine.reconnect();
    settle().await;
    assert_eq!(listed(), ["Pixel"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn info_that_arrives_while_the_group_closes_is_kept() {
    let pair = Pair::new().await;
    let groups = &pair.phone.controller.client.groups;
    let engine = Arc::new(groups.engine(&pair.phone_group).unwrap());
    // The app no longer waits for a group that it has taken out.
    settle::join(&engine, async |engine| engine.finish_work().await);
    let put_back = groups.take_out();
    let _phone = pair.laptop.pair_phone("Pixel").await;
    let infos = engine.device_infos().await.unwrap();
    assert!(infos.values().any(|info| !info.phones.is_empty()));
    put_back();
}
