//! Backing up and restoring through the system's file dialogs.

use std::fs;
use std::path::{Path, PathBuf};

use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use serde_json::json;

use super::computer::Computer;
use super::files::{in_conversation, until_saved};
use super::input::WHEEL_DOWN;
use super::joining::join_again;
use super::phone_files::{open_phone, pair_phone, pick, screenshot};
use super::phone_returning::{own_texts, write};
use super::phone_routes::until_text;

const PHOTO: &[u8] = include_bytes!("../../../../client/src/media/photo/samples/located.jpg");

const PASSPHRASE: &str = "four unrelated long words";

/// Opens the settings and scrolls to a button in them.
async fn click_in_settings(computer: &mut Computer, button: &str) -> anyhow::Result<()> {
    computer.click("settings").await?;
    for _ in 0..40 {
        computer.press_at([300, 340], WHEEL_DOWN).await?;
    }
    computer.click(button).await
}

async fn back_up(computer: &mut Computer) -> anyhow::Result<PathBuf> {
    let path = computer.desktop.folder().join("mine.sealpost-backup");
    click_in_settings(computer, "backup").await?;
    computer.fill("passphrase", PASSPHRASE).await?;
    computer.fill("passphrase-again", PASSPHRASE).await?;
    computer.until_drawn().await?;
    computer.screenshot("options")?;
    computer.click("passphrase-submit").await?;
    computer.choose_file(&path)?;
    computer.see("backup-done").await?;
    computer.until_drawn().await?;
    computer.screenshot("saved")?;
    computer.click("backup-close").await?;
    computer.click("group").await?;
    Ok(path)
}

/// Restores a backup in the dialog that is open.
async fn restore(computer: &mut Computer, path: &Path) -> anyhow::Result<()> {
    computer.click("choose-backup").await?;
    computer.choose_file(path)?;
    computer
        .until("shown('passphrase').includes(document.activeElement)")
        .await?;
    computer.type_text(PASSPHRASE).await?;
    computer.keys("Return").await?;
    computer.until_gone("restore-dialog").await
}

#[tokio::test]
#[ignore = "slow"]
async fn restore_on_the_first_screen_is_confirmed_and_can_join_again() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.chat(2).await?;
    let backup = back_up(&mut laptop).await?;
    let mut new = Computer::start().await?;
    new.click("restore").await?;
    restore(&mut new, &backup).await?;
    new.see_text("[role=status]", "Restored").await?;
    new.see_text("notice", "Restored 1 group with 2 messages.")
        .await?;
    new.check_fit("restored").await?;
    join_again(&mut laptop, &mut new).await?;
    new.see_text("message-text", "Message 1").await?;
    new.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn joining_again_leaves_one_entry_for_a_removed_group_and_its_backup() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    let (group, _) = laptop.host_for(&desktop).await?;
    laptop.click("group").await?;
    desktop.click("group").await?;
    laptop.write(&group, "In the backup").await?;
    desktop.see_text("message-text", "In the backup").await?;
    let backup = back_up(&mut desktop).await?;
    laptop.write(&group, "After the backup").await?;
    desktop.see_text("message-text", "After the backup").await?;
    let member = laptop.in_group(&group, "/members/0/id").await?;
    laptop
        .window
        .invoke(
            "remove_member_with",
            json!({ "group": group, "member": member }),
        )
        .await?;
    desktop.see("join-again").await?;
    click_in_settings(&mut desktop, "restore").await?;
    restore(&mut desktop, &backup).await?;
    desktop.until("shown('group').length === 2").await?;
    desktop.click("group").await?;
    desktop.see_text("ended-group", "restored").await?;
    join_again(&mut laptop, &mut desktop).await?;
    let texts = desktop
        .eval("shown('message-text').map((one) => textOf(one).trim())")
        .await?;
    assert_eq!(
        texts,
        json!(["In the backup", "After the backup", "Back again"])
    );
    desktop.finish().await?;
    laptop.finish().await
}

/// Saves the photo that is the first message of the only group, and takes it out of the downloads.
async fn take_photo(computer: &Computer) -> anyhow::Result<Vec<u8>> {
    let view = computer
        .window
        .until_view("the group", |view| view["groups"][0].is_object())
        .await?;
    let message = json!({ "group": view["groups"][0]["id"], "position": 1 });
    computer.window.invoke("save_to_downloads", message).await?;
    let saved = computer.home().join("Downloads/tower.jpg");
    until_saved(&saved)?;
    let bytes = fs::read(&saved)?;
    fs::remove_file(saved)?;
    Ok(bytes)
}

in_each_browser!(
    #[ignore = "slow"]
    photo_from_a_phone_survives_its_computer
);
async fn photo_from_a_phone_survives_its_computer(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let (host, old) = (
        Computer::start_in_network().await?,
        Computer::start_in_network().await?,
    );
    let (mut host, mut old) = in_conversation(host, old).await?;
    let phone = open_phone(browser, &network, &host).await?;
    pair_phone(&old, &phone).await?;
    let photo = host.desktop.folder().join("tower.jpg");
    fs::write(&photo, PHOTO)?;
    pick(&phone, "camera", &photo).await?;
    phone.tap("keep-location").await?;
    phone.tap("preview-send").await?;
    host.see("thumbnail").await?;
    assert_eq!(take_photo(&host).await?, PHOTO);

    let backup = host.desktop.folder().join("old.sealpost-backup");
    fs::copy(back_up(&mut old).await?, &backup)?;
    old.finish().await?;

    let mut new = Computer::start_in_network().await?;
    new.click("restore").await?;
    restore(&mut new, &backup).await?;
    // A restored group has no relay, so the bytes can only come from the backup.
    assert_eq!(take_photo(&new).await?, PHOTO);
    join_again(&mut host, &mut new).await?;
    assert_eq!(take_photo(&new).await?, PHOTO);
    new.finish().await?;
    host.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    phone_writes_to_the_same_conversation_on_a_new_computer
);
async fn phone_writes_to_the_same_conversation_on_a_new_computer(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut old = Computer::start_in_network().await?;
    let start = json!({ "deviceName": "Laptop", "relay": { "kind": "thisComputer" } });
    old.window.invoke("start_group", start).await?;
    let pocket = tempfile::tempdir()?;
    let phone = Phone::open_in(browser, &network, pocket.path()).await?;
    pair_phone(&old, &phone).await?;
    let id = old.window.view().await?["phones"]["phones"][0]["id"].take();
    old.window
        .invoke("rename_phone", json!({ "phone": id, "name": "Anna" }))
        .await?;
    write(&phone, "Before").await?;
    old.click("group").await?;
    old.see_text("message-text", "Before").await?;
    let backup = tempfile::NamedTempFile::new()?;
    fs::copy(back_up(&mut old).await?, &backup)?;
    old.finish().await?;

    let mut new = Computer::start_in_network().await?;
    new.click("restore").await?;
    restore(&mut new, backup.path()).await?;
    new.see_text("notice", "Pair these phones again, in Phones: Anna.")
        .await?;
    new.see_text("message-text", "Before").await?;
    new.check_fit("continued").await?;
    new.click("phones-open").await?;
    new.see_text("phone", "comes from a backup").await?;
    new.check_fit("phone-to-pair").await?;
    new.click("pair-phone-again").await?;
    let code = new.desktop.folder().join("code.png");
    phone.scan(&new.window.scan_code(&code).await?).await?;
    phone.tap("same").await?;
    new.see_text("phone-which", "Anna").await?;
    new.click("phone-same").await?;
    until_text(&phone, "Before").await?;
    write(&phone, "After").await?;
    new.click("group").await?;
    new.see_text("message-text", "After").await?;
    assert_eq!(own_texts(&phone).await?, json!(["Before", "After"]));
    let view = new.window.view().await?;
    assert_eq!(
        (
            view["groups"][1].is_null(),
            &view["phones"]["phones"][0]["id"]
        ),
        (true, &id)
    );
    screenshot(&new, &phone, "again").await?;
    new.finish().await
}
