//! A file, a photo and a link are found again in *Files*, by name and by device.

use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::Browser;
use sealpost_tests::fixtures::photo::write_photos;

use super::computer::Computer;
use super::files::until_saved;
use super::files_from_members::admit;
use super::phone_files::{open_phone, pair_phone, pick, until_shown};

/// Waits until the list has exactly these files, newest first.
async fn until_listed(computer: &Computer, names: &str) -> anyhow::Result<()> {
    let listed = "shown('[data-testid=files-row] [data-testid=file-name]')";
    let is_so = format!("{listed}.map((name) => name.textContent).join() === '{names}'");
    computer.until(&is_so).await.map(drop)
}

async fn until_focused(computer: &Computer, what: &str) -> anyhow::Result<()> {
    let has_focus = format!("shown('{what}').includes(document.activeElement)");
    computer.until(&has_focus).await.map(drop)
}

#[tokio::test]
#[ignore = "slow"]
async fn passed_on_file_is_found_by_its_name_and_its_phone_with_the_keyboard() -> anyhow::Result<()>
{
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::finding_files::passed_on_file_is_found_by_its_name_and_its_phone_with_the_keyboard";
    let Some(network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(Browser::Chromium, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let folder = laptop.desktop.folder().to_owned();
    let (lease, draft) = (folder.join("Lease.pdf"), folder.join("Lease draft.pdf"));
    write_random(&lease, 150_000)?;
    write_random(&draft, 1_000)?;
    let photo = write_photos(&folder.join("photos"), 1, 800)?.remove(0);
    for (count, path) in [(1, &lease), (2, &photo)] {
        pick(&phone, "file", path).await?;
        phone.tap("preview-send").await?;
        let arrived =
            format!("shown('[data-testid=file-card][data-state=done]').length === {count}");
        laptop.click("group").await?;
        laptop.until(&arrived).await?;
    }
    until_shown(&phone, "[data-state=ready]").await?;
    laptop.drop_file(&draft, "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop.until_attached(1).await?;
    laptop.send_preview("").await?;
    laptop.write(&group, "See https://example.org/tram").await?;

    let mut desk = Computer::start_in_network().await?;
    admit(&mut laptop, &mut desk, &group).await?;
    desk.see_text("message-text", "example.org/tram").await?;
    desk.keys("ctrl+j").await?;
    desk.see("[data-testid=files-photo][aria-label*='via'] img")
        .await?;
    desk.check_fit("photos").await?;

    desk.type_text("tram").await?;
    desk.see_text("files-url", "example.org").await?;
    desk.check_fit("link").await?;
    desk.keys("Escape").await?;
    desk.type_text("lease").await?;
    until_listed(&desk, "Lease draft.pdf,Lease.pdf").await?;
    desk.check_fit("by-name").await?;
    // The devices are "All devices", Laptop and then its phone.
    desk.keys("Tab Down").await?;
    until_listed(&desk, "Lease draft.pdf").await?;
    desk.see_text("files-facts", "Laptop").await?;
    desk.keys("Down").await?;
    until_listed(&desk, "Lease.pdf").await?;
    assert!(!desk.see("files-facts").await?.contains("Laptop"));
    desk.check_fit("by-device").await?;

    desk.keys("Tab Tab Tab").await?;
    until_focused(&desk, "files-menu").await?;
    desk.keys("Return").await?;
    desk.see("menu-show-message").await?;
    desk.check_fit("menu").await?;
    // The first item is "Open", and the second saves in the downloads folder.
    desk.keys("Down Down Return").await?;
    let saved = desk.home().join("Downloads/Lease.pdf");
    until_saved(&saved)?;
    assert_eq!(digest(&saved)?, digest(&lease)?);
    until_focused(&desk, "files-menu").await?;
    desk.finish().await?;
    laptop.finish().await
}
