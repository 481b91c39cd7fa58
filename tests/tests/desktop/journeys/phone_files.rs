//! Files between a phone's browser and its computer, and through it to another computer.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, ensure};
use fantoccini::Locator;
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::process::wait_until;
use serde_json::{Value, json};

use super::computer::Computer;

/// 48 by 32 pixels, to be turned clockwise, with a position and the city "Secretville".
const PHOTO: &[u8] = include_bytes!("../../../../client/src/media/photo/samples/located.jpg");

/// Holds back the upload of chunk `stopAt` until `release()`, so that a fault hits mid-transfer.
pub(super) const HOLD_CHUNKS: &str = r#"
    const send = fetch;
    window.stopAt = arguments[0];
    window.fetch = async (url, options) => {
        if (String(url).includes("/transfers/") && String(url).endsWith(`/${stopAt}`)) {
            await new Promise((resolve) => (window.release = resolve));
            window.release = null;
        }
        return send(url, options);
    };
"#;

/// The lowest chunk that this page has requested.
const FIRST_CHUNK: &str = r#"return Math.min(...performance.getEntriesByType("resource")
    .flatMap(({ name }) => /\/transfers\/.*\/(\d+)$/.exec(name)?.slice(1) ?? []))"#;

/// Waits until the page has stored a whole copy of every unfinished upload, and there is one.
pub(super) const UNTIL_COPIED: &str = r#"
    const [done] = arguments;
    indexedDB.open("sealpost-phone").onsuccess = ({ target: { result: database } }) => {
        const look = () => {
            const store = database.transaction("single").objectStore("single");
            const all = (kind) => store.getAll(IDBKeyRange.bound([kind], [kind, []]));
            const [uploads, pieces] = [all("upload"), all("piece")];
            store.transaction.oncomplete = () => {
                const bytes = uploads.result.reduce((sum, { files }) => sum + files.contentBytes, 0);
                bytes > 0 && new Blob(pieces.result).size === bytes ? done(true) : setTimeout(look, 100);
            };
        };
        look();
    };
"#;

pub(super) async fn open_phone(
    browser: Browser,
    network: &LocalNetwork,
    computer: &Computer,
) -> anyhow::Result<Phone> {
    Phone::open_in(browser, network, &computer.desktop.folder().join("phone")).await
}

/// Sets the scene: pairs a phone, which then opens the computer's only group.
pub(super) async fn pair_phone(computer: &Computer, phone: &Phone) -> anyhow::Result<()> {
    pair_with_link(computer, phone, &pairing_link(computer).await?).await
}

pub(super) async fn pairing_link(computer: &Computer) -> anyhow::Result<String> {
    let window = &computer.window;
    window.invoke("start_phone_pairing", json!({})).await?;
    until_pairing_has(computer, "link").await
}

pub(super) async fn pair_with_link(
    computer: &Computer,
    phone: &Phone,
    link: &str,
) -> anyhow::Result<()> {
    phone.scan(link).await?;
    phone.tap("same").await?;
    until_pairing_has(computer, "digits").await?;
    computer.window.invoke("confirm_phone", json!(null)).await?;
    phone.element("conversation").await.map(drop)
}

async fn until_pairing_has(computer: &Computer, field: &str) -> anyhow::Result<String> {
    let has = |view: &Value| view["phones"]["pairing"][field].is_string();
    let view = computer.window.until_view(field, has).await?;
    let text = view["phones"]["pairing"][field].as_str();
    Ok(text.context("no text")?.to_owned())
}

/// Picks a file as the system's dialog would, and waits for its preview.
pub(super) async fn pick(phone: &Phone, source: &str, path: &Path) -> anyhow::Result<()> {
    phone.tap("attach").await?;
    let input = format!("[data-testid=attach-{source}-input]");
    let input = phone.client().find(Locator::Css(&input)).await?;
    input.send_keys(&path.to_string_lossy()).await?;
    phone.element("preview-item").await.map(drop)
}

pub(super) async fn until_shown(phone: &Phone, selector: &str) -> anyhow::Result<()> {
    let is_there = "return document.querySelector(arguments[0]) !== null";
    let found = phone.run_until(selector, is_there, vec![json!(selector)]);
    found.await.map(drop)
}

/// Saves the first message's file, which the phone has sent itself.
pub(super) async fn save_own_file(phone: &Phone) -> anyhow::Result<()> {
    phone.tap("message-actions").await?;
    phone.tap("sheet-save").await
}

pub(super) async fn until_held(phone: &Phone) -> anyhow::Result<()> {
    let is_held = "return Boolean(window.release)";
    let held = phone.run_until("the held chunk", is_held, vec![]);
    held.await.map(drop)
}

/// Saves what both show, and fails if the phone's page or a dialog of it scrolls sideways.
pub(super) async fn screenshot(
    computer: &Computer,
    phone: &Phone,
    name: &str,
) -> anyhow::Result<()> {
    let path = computer.screenshot(name)?.with_extension("phone.png");
    phone.screenshot(&path).await?;
    let overflow = "return Math.max(...[...document.querySelectorAll('html, dialog')]\
        .map((box) => box.scrollWidth - box.clientWidth))";
    let pixels = phone.run(overflow, vec![]).await?;
    ensure!(pixels == 0, "{name} is too wide by {pixels} px");
    Ok(())
}

in_each_browser!(
    #[ignore = "slow"]
    interrupted_100_mb_from_a_phone_reach_a_computer_that_was_off
);
async fn interrupted_100_mb_from_a_phone_reach_a_computer_that_was_off(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    const BYTES: u64 = 100_000_000;
    let mut laptop = Computer::start_in_network().await?;
    // No process of this computer runs until it saves the file.
    let (_, absent) = laptop.chat(0).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let film = laptop.desktop.folder().join("Holiday ü.bin");
    write_random(&film, BYTES)?;

    phone.run(HOLD_CHUNKS, vec![json!(20)]).await?;
    pick(&phone, "file", &film).await?;
    phone.type_into("caption", "All of it").await?;
    phone.tap("preview-send").await?;
    until_held(&phone).await?;
    laptop.see_text("message-text", "All of it").await?;
    network.cut()?;
    phone.run("stopAt = 60; release()", vec![]).await?;
    until_shown(&phone, "[data-state=offline]").await?;
    screenshot(&laptop, &phone, "offline").await?;
    network.mend()?;
    until_held(&phone).await?;

    let driver = phone.client();
    driver.execute_async(UNTIL_COPIED, vec![]).await?;
    driver.refresh().await?;
    until_shown(&phone, "[data-state=ready]").await?;
    assert_eq!(phone.run(FIRST_CHUNK, vec![]).await?, 60);
    screenshot(&laptop, &phone, "uploaded").await?;

    let saved = absent.folder().join("saved");
    absent.run_well(&["save", "--to", &saved.to_string_lossy(), "--wait", "60"])?;
    assert_eq!(digest(&saved.join("Holiday ü.bin"))?, digest(&film)?);
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    phone_saves_a_file_from_a_folder_that_its_computer_has_yet_to_fetch
);
async fn phone_saves_a_file_from_a_folder_that_its_computer_has_yet_to_fetch(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (_, sender) = laptop.chat(0).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let folder = sender.folder().join("Trip");
    fs::create_dir_all(folder.join("Films"))?;
    fs::write(folder.join("A list.txt"), "tent")?;
    // More than is fetched automatically.
    write_random(&folder.join("Films/lake.bin"), 40_000_000)?;
    sender.run_well(&["send", "--file", &folder.to_string_lossy(), "--wait", "60"])?;

    laptop.see("file-download").await?;
    phone.tap("file-browse").await?;
    phone.tap("listing-folder").await?;
    phone.tap("listing-file").await?;
    until_shown(&phone, ".part [data-state=done]").await?;
    // Only Chromium warns of a download from a page without HTTPS.
    let has_note = phone.seen().await.contains("choose “Keep”");
    assert_eq!(has_note, browser == Browser::Chromium);
    let saved = phone.until_downloaded("lake.bin")?;
    screenshot(&laptop, &phone, "saved").await?;
    assert_eq!(digest(&saved)?, digest(&folder.join("Films/lake.bin"))?);
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    photo_from_a_phone_loses_its_location_in_a_group_of_one
);
async fn photo_from_a_phone_loses_its_location_in_a_group_of_one(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let photo = laptop.desktop.folder().join("tower.jpg");
    fs::write(&photo, PHOTO)?;
    pick(&phone, "camera", &photo).await?;
    phone.element("keep-location").await?;
    screenshot(&laptop, &phone, "preview").await?;
    phone.tap("preview-send").await?;

    laptop.click("group").await?;
    let size = "shown('thumbnail').filter((it) => it.naturalWidth > 0)\
        .map((it) => [it.naturalWidth, it.naturalHeight])[0]";
    assert_eq!(laptop.until(size).await?, json!([32, 48]));
    phone.element("file-open").await?;
    let message = json!({ "group": group, "position": 1 });
    laptop.window.invoke("save_to_downloads", message).await?;
    let saved = laptop.desktop.folder().join("home/Downloads/tower.jpg");
    wait_until("the saved photo", || saved.exists().then_some(()))?;
    screenshot(&laptop, &phone, "sent").await?;
    let cleaned = fs::read(&saved)?;
    // The city, and the seconds of the latitude.
    for secret in [
        b"Secretville".as_slice(),
        &[0, 0, 0x90, 0x87, 0, 0, 4, 0xe2],
    ] {
        let has = |bytes: &[u8]| bytes.windows(secret.len()).any(|part| part == secret);
        ensure!(has(PHOTO) && !has(&cleaned), "{secret:?}");
    }
    assert_eq!(image::open(saved)?, image::open(photo)?);
    laptop.finish().await
}
