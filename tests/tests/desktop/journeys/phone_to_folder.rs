//! Photos from a phone: into a folder without a click, and into an album in their order.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::file_tree::{digest, names_in};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::photo::write_photos;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::session_bus::NotificationServer;
use serde_json::json;

use super::computer::Computer;
use super::files::until_saved;
use super::phone_files::{open_phone, pair_phone, pick, until_shown};

pub(super) async fn send_from_phone(phone: &Phone, files: &[PathBuf]) -> anyhow::Result<()> {
    // WebDriver takes several files as lines of one text.
    let lines = Vec::from_iter(files.iter().map(|file| file.to_string_lossy())).join("\n");
    pick(phone, "file", Path::new(&lines)).await?;
    until_shown(phone, "[data-testid=preview-send]:enabled").await?;
    phone.tap("preview-send").await
}

fn until_copied_to(folder: &Path, files: &[PathBuf]) -> anyhow::Result<()> {
    for file in files {
        let saved = folder.join(file.file_name().context("no name")?);
        until_saved(&saved)?;
        assert_eq!(digest(&saved)?, digest(file)?);
    }
    Ok(())
}

in_each_browser!(
    #[ignore = "slow"]
    thirty_photos_reach_a_folder_with_no_click_and_one_notification
);
async fn thirty_photos_reach_a_folder_with_no_click_and_one_notification(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let server = NotificationServer::start(&desktop)?;
    let (mut laptop, _tray) = Computer::open_with_tray(desktop, &[]).await?;
    laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let photos = write_photos(&laptop.desktop.folder().join("camera"), 31, 800)?;
    let (first, thirty) = photos.split_at(1);

    // The first file brings the offer to save automatically.
    let folder = laptop.home().join("Fotos vom Handy");
    fs::create_dir(&folder)?;
    laptop.click("group").await?;
    send_from_phone(&phone, first).await?;
    laptop.see("auto-save-offer").await?;
    laptop.check_fit("offer").await?;
    laptop.click("auto-save-choose").await?;
    laptop.choose_file(&folder)?;
    until_copied_to(&folder, first)?;

    laptop.close_window()?;
    server.until("the hint at the tray", |notice| {
        notice.title.contains("tray")
    })?;
    let (clicks, earlier) = (laptop.clicks, server.notices().len());
    send_from_phone(&phone, thirty).await?;
    until_copied_to(&folder, thirty)?;
    server.until_after(earlier, "all photos to be counted", |notice| {
        format!("{} {}", notice.title, notice.body).contains("30")
    })?;

    let notices = server.notices().split_off(earlier);
    let shown = BTreeSet::from_iter(notices.iter().map(|notice| notice.id));
    assert_eq!((laptop.clicks - clicks, shown.len()), (0, 1), "{notices:?}");
    // A save removes its temporary folder last.
    let expected = names_in(&laptop.desktop.folder().join("camera"))?;
    wait_until("nothing but the photos", || {
        (names_in(&folder).ok()? == expected).then_some(())
    })
    .with_context(|| format!("{:?}", names_in(&folder)))?;
    assert!(!laptop.has_visible_window());
    // The page may have been freed by now, so it can't be asked for its errors.
    laptop.window.close()
}

in_each_browser!(
    #[ignore = "slow"]
    sixteen_photos_are_one_album_in_their_order
);
async fn sixteen_photos_are_one_album_in_their_order(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let photos = write_photos(&laptop.desktop.folder().join("camera"), 16, 1200)?;
    laptop.click("group").await?;
    send_from_phone(&phone, &photos).await?;

    laptop.until("shown('album-photo').length === 16").await?;
    let names = laptop.eval("shown('album-photo').map((it) => it.dataset.name)");
    let expected = names_in(&laptop.desktop.folder().join("camera"))?;
    assert_eq!(names.await?, json!(expected));
    assert_eq!(laptop.count("[data-own=true]").await?, 0);
    let are_sharp =
        "shown('thumbnail').filter(isOnScreen).every((it) => it.dataset.sharp === 'true')";
    laptop.until(are_sharp).await?;
    laptop.check_fit("album").await?;

    laptop.click("file-open").await?;
    laptop.see_text("viewer", "16 of 16").await?;
    laptop.keys("Left").await?;
    laptop.see_text("viewer", "15 of 16").await?;
    laptop
        .until("shown('viewer-image')[0]?.naturalWidth === 1200")
        .await?;
    laptop.check_fit("viewer").await?;
    laptop.click("viewer-copy").await?;
    let is_copied = || image::load_from_memory(&laptop.clipboard("image/png")).ok();
    let copied = wait_until("the copied photo", is_copied)?;
    assert_eq!((copied.width(), copied.height()), (1200, 900));
    laptop.keys("Escape").await?;

    let folder = laptop.home().join("Trip");
    fs::create_dir(&folder)?;
    laptop.click("album-save").await?;
    laptop.choose_file(&folder)?;
    until_copied_to(&folder, &photos)?;
    laptop.see_text("album-saved", "Trip").await?;
    laptop.finish().await
}
