//! Files that the relay no longer has, or never had, reach a new computer and a phone.

use std::fs;

use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::Browser;

use super::computer::Computer;
use super::files::until_saved;
use super::input::IN_SETTINGS;
use super::phone_files::{open_phone, pair_phone, pick, screenshot, until_shown};

/// More than is downloaded at once.
const VIDEO_BYTES: u64 = 40 << 20;

/// Admits `guest` with the whole history, and opens the group there.
pub(super) async fn admit(
    host: &mut Computer,
    guest: &mut Computer,
    group: &str,
) -> anyhow::Result<()> {
    let link = super::history::invite(host, group).await?;
    guest.ask_to_join(&link).await?;
    host.click("history-all").await?;
    host.click("accept").await?;
    guest.click("group").await?;
    guest.click("words-same").await
}

in_each_browser!(
    #[ignore = "slow"]
    pdf_from_a_phone_reaches_a_computer_that_is_added_later
);
async fn pdf_from_a_phone_reaches_a_computer_that_is_added_later(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let pdf = laptop.desktop.folder().join("Lease.pdf");
    write_random(&pdf, 1_500_000)?;
    pick(&phone, "file", &pdf).await?;
    phone.tap("preview-send").await?;
    until_shown(&phone, "[data-state=ready]").await?;

    let mut desktop = Computer::start_in_network().await?;
    laptop.click("group").await?;
    admit(&mut laptop, &mut desktop, &group).await?;
    desktop.click("file-save").await?;
    let saved = desktop.home().join("Downloads/Lease.pdf");
    until_saved(&saved)?;
    desktop.check_fit("saved").await?;
    assert_eq!(digest(&saved)?, digest(&pdf)?);
    desktop.finish().await?;
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    saved_video_reaches_a_phone_and_a_newcomer_while_its_author_is_off
);
async fn saved_video_reaches_a_phone_and_a_newcomer_while_its_author_is_off(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, author) = laptop.chat(0).await?;
    let video = author.folder().join("Lake.bin");
    write_random(&video, VIDEO_BYTES)?;
    author.run_well(&["send", "--file", &video.to_string_lossy(), "--wait", "60"])?;
    laptop.click("file-download").await?;
    laptop.see("file-show").await?;

    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    phone.tap("file-save").await?;
    let on_phone = phone.until_downloaded("Lake.bin")?;
    laptop.click("group").await?;
    laptop.see_text("files", "Saved in").await?;
    screenshot(&laptop, &phone, "on-phone").await?;
    assert_eq!(digest(&on_phone)?, digest(&video)?);

    let mut desktop = Computer::start_in_network().await?;
    admit(&mut laptop, &mut desktop, &group).await?;
    desktop.click("file-download").await?;
    desktop.see_text("files", "Waiting for Ben").await?;
    desktop.check_fit("waiting").await?;
    let saved = desktop.home().join("Downloads/Lake.bin");
    until_saved(&saved)?;
    assert_eq!(digest(&saved)?, digest(&video)?);
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn sender_sees_the_download_and_later_that_no_device_has_the_file() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) =
        super::files::in_conversation(Computer::start().await?, Computer::start().await?).await?;
    let video = laptop.home().join("Lake.mp4");
    write_random(&video, VIDEO_BYTES)?;
    laptop.drop_file(&video, "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop.until_attached(1).await?;
    laptop.send_preview("").await?;
    laptop.click("composer").await?;
    laptop.type_text("Did it arrive?\n").await?;
    // The receipt for the text covers the offer too.
    let marks = "shown('delivery-state').map((mark) => mark.dataset.state).join()";
    laptop
        .until(&format!("{marks} === 'waiting,delivered'"))
        .await?;
    laptop.check_fit("offered").await?;

    desktop.click("file-download").await?;
    laptop
        .until(&format!("{marks} === 'delivered,delivered'"))
        .await?;
    laptop.check_fit("downloaded").await?;
    let saved = desktop.home().join("Downloads/Lake.mp4");
    assert_eq!(digest(&saved)?, digest(&video)?);

    // The sender's copy is the last one now, so it goes only by name.
    fs::remove_file(video)?;
    fs::remove_file(saved)?;
    laptop.click("settings").await?;
    laptop.scroll_to("free-space", IN_SETTINGS).await?;
    laptop.click("free-space").await?;
    laptop.click("confirm-go").await?;
    laptop.see("remove-copy").await?;
    laptop.scroll_to("remove-copy", IN_SETTINGS).await?;
    laptop.click("remove-copy").await?;
    laptop.see_text("confirm", "may be the last copy").await?;
    laptop.click("confirm-go").await?;
    laptop
        .until("shown('confirm').length + shown('remaining-copy').length === 0")
        .await?;
    desktop.click("file-launch").await?;
    desktop
        .see_text("files", "No device has this file any more")
        .await?;
    desktop.check_fit("gone").await?;
    desktop.finish().await?;
    laptop.finish().await
}
