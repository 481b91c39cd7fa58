//! Sending and saving files in the window: drop, paste, dialogs, the tray, and a large transfer.

use std::path::Path;
use std::process::Command;
use std::sync::mpsc;
use std::time::{Duration, Instant};
use std::{env, fs};

use anyhow::{Context as _, ensure};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::file_tree::{digest, names_in, write_random};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use serde_json::json;

use super::computer::{Computer, LOOPBACK};
use super::phone_files::{open_phone, pair_phone};

/// 48 by 32 pixels, to be turned clockwise, with a position and the city "Secretville".
const PHOTO: &[u8] = include_bytes!("../../../../client/src/media/photo/samples/located.jpg");

/// Sets the size of the large transfer, in MiB.
const SIZE_VARIABLE: &str = "SEALPOST_JOURNEY_FILE_MIB";
const SIZE_MIB: u64 = 1024;

/// The stem and the extension of a name are separate elements.
const FILE_NAMES: &str = "[...document.querySelectorAll('[data-testid=files] [data-testid=file-name]')]\
    .map((name) => name.textContent.replace(/[\\u2068\\u2069]/g, '').trim())";

/// Keeps the longest time between two frames in `longestFrame`.
const WATCH_FRAMES: &str = "window.longestFrame = 0; let last = performance.now(); \
    const next = (now) => { longestFrame = Math.max(longestFrame, now - last); last = now; requestAnimationFrame(next); }; \
    requestAnimationFrame(next)";

impl Computer {
    /// Copies a file, for as long as the returned process lives.
    fn copy_file(&self, file: &Path) -> anyhow::Result<OwnedProcess> {
        let mut command = Command::new("/usr/bin/python3");
        command
            .args(["-c", include_str!("copy_source.py")])
            .arg(file);
        let source = OwnedProcess::start("the copy source", self.desktop.place(&mut command))?;
        self.until_copied(&file.to_string_lossy())?;
        Ok(source)
    }

    /// Waits for the preview to show sizes for `count` attachments.
    pub(super) async fn until_attached(&self, count: usize) -> anyhow::Result<()> {
        let measured = format!("shown('attachment-size').length === {count}");
        self.until(&measured).await.map(drop)
    }

    pub(super) async fn send_preview(&self, caption: &str) -> anyhow::Result<()> {
        self.type_text(&format!("{caption}\n")).await?;
        self.until_gone("attachments").await
    }

    pub(super) async fn see_file(&self, name: &str) -> anyhow::Result<()> {
        let is_listed = format!("{FILE_NAMES}.includes({})", json!(name));
        self.until(&is_listed).await.map(drop)
    }

    /// Opens the newest image, and returns its size in the viewer.
    async fn view_newest(&mut self, screenshot: &str) -> anyhow::Result<[u32; 2]> {
        self.click("file-open").await?;
        let size = "shown('viewer-image').filter((it) => it.naturalWidth > 0)\
            .map((it) => [it.naturalWidth, it.naturalHeight])[0]";
        let size = serde_json::from_value(self.until(size).await?)?;
        self.check_fit(screenshot).await?;
        self.keys("Escape").await?;
        self.until_gone("viewer").await?;
        Ok(size)
    }
}

/// Two computers with their common group open.
pub(super) async fn in_conversation(
    mut laptop: Computer,
    mut desktop: Computer,
) -> anyhow::Result<(Computer, Computer)> {
    laptop.host_for(&desktop).await?;
    for computer in [&mut laptop, &mut desktop] {
        computer.click("group").await?;
        computer.click("composer").await?;
    }
    Ok((laptop, desktop))
}

/// Waits for a file or folder. It gets its name only when it is complete.
pub(super) fn until_saved(path: &Path) -> anyhow::Result<()> {
    wait_until("the saved file", || path.exists().then_some(()))
}

fn reveals_city(photo: &[u8]) -> bool {
    photo.windows(11).any(|part| part == b"Secretville")
}

async fn phone_shows_images(phone: &Phone, count: usize) -> anyhow::Result<()> {
    let loaded = "return [...document.querySelectorAll('[data-testid=thumbnail]')]\
        .filter((image) => image.naturalWidth > 0).length === arguments[0]";
    let arguments = vec![json!(count)];
    phone.run_until("thumbnails", loaded, arguments).await?;
    Ok(())
}

in_each_browser!(
    #[ignore = "slow"]
    dragged_photo_and_pasted_screenshot_reach_a_computer_and_a_phone
);
async fn dragged_photo_and_pasted_screenshot_reach_a_computer_and_a_phone(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let laptop = Computer::start_in_network().await?;
    let (mut laptop, mut desktop) =
        in_conversation(laptop, Computer::start_in_network().await?).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    laptop.click("group").await?;

    let photo = laptop.home().join("Tower #1 ü.jpg");
    fs::write(&photo, PHOTO)?;
    laptop.drop_file(&photo, "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop.see("keep-location").await?;
    laptop.check_fit("photo-preview").await?;
    laptop.send_preview("From the top").await?;
    desktop.see_text("message-text", "From the top").await?;
    assert_eq!(desktop.view_newest("photo-viewer").await?, [32, 48]);
    desktop.click("file-save").await?;
    let saved = desktop.home().join("Downloads/Tower #1 ü.jpg");
    until_saved(&saved)?;
    let saved = fs::read(saved)?;
    assert!(reveals_city(PHOTO) && !reveals_city(&saved));

    phone_shows_images(&phone, 1).await?;
    phone.tap("file-open").await?;
    phone.element("viewer-image").await?;
    phone.tap("viewer-save").await?;
    let on_phone = phone.until_downloaded("Tower #1 ü.jpg")?;
    assert!(fs::read(on_phone)? == saved);
    phone.tap("viewer-close").await?;

    let screenshot = laptop.screenshot("pasted")?;
    let _clipboard = laptop.copy("image/png", &fs::read(&screenshot)?)?;
    laptop.click("composer").await?;
    laptop.keys("ctrl+v").await?;
    laptop.until_attached(1).await?;
    let has_thumbnail = "shown('attachment')[0].querySelector('img')?.naturalWidth > 0";
    laptop.until(has_thumbnail).await?;
    laptop.check_fit("screenshot-preview").await?;
    // Without a caption, it could join the photo before it in an album.
    laptop.send_preview("My screen").await?;
    desktop.see_file("Pasted image.png").await?;
    let original = image::open(screenshot)?.into_rgb8();
    let size = desktop.view_newest("screenshot-viewer").await?;
    assert_eq!(size, [original.width(), original.height()]);
    desktop.click("file-save").await?;
    let saved = desktop.home().join("Downloads/Pasted image.png");
    until_saved(&saved)?;
    assert!(image::open(saved)?.into_rgb8() == original);
    phone_shows_images(&phone, 2).await?;
    let image = desktop.screenshot("received")?;
    phone.screenshot(&image.with_extension("phone.png")).await?;
    desktop.finish().await?;
    laptop.finish().await
}

/// Stands in for the desktop's file manager, and reports what it is asked to show.
pub(super) struct FileManager(pub(super) mpsc::Sender<Vec<String>>);

impl FileManager {
    pub(super) fn serve(self, desktop: &Desktop) -> anyhow::Result<zbus::blocking::Connection> {
        let mut variables = desktop.environment();
        let bus = variables.find(|(name, _)| *name == "DBUS_SESSION_BUS_ADDRESS");
        let bus = zbus::blocking::connection::Builder::address(bus.context("no bus")?.1)?;
        let bus = bus.serve_at("/org/freedesktop/FileManager1", self)?;
        Ok(bus.name("org.freedesktop.FileManager1")?.build()?)
    }
}

#[zbus::interface(name = "org.freedesktop.FileManager1")]
impl FileManager {
    fn show_items(&self, uris: Vec<String>, _startup_id: &str) {
        let _ = self.0.send(uris);
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn picked_and_copied_files_are_saved_byte_for_byte() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) =
        in_conversation(Computer::start().await?, Computer::start().await?).await?;
    let (asked, shown) = mpsc::channel();
    let _file_manager = FileManager(asked).serve(&desktop.desktop)?;

    let report = laptop.home().join("report.pdf");
    write_random(&report, 3_000_000)?;
    laptop.click("attach").await?;
    laptop.click("menu-attach-files").await?;
    laptop.choose_file(&report)?;
    laptop.until_attached(1).await?;
    laptop.send_preview("The report").await?;
    desktop.see("file-save").await?;
    desktop.click("file-save-as").await?;
    let saved = desktop.home().join("my copy.pdf");
    desktop.choose_file(&saved)?;
    until_saved(&saved)?;
    assert_eq!(digest(&saved)?, digest(&report)?);
    desktop.click("file-show").await?;
    let uri = format!("file://{}/my%20copy.pdf", desktop.home().display());
    assert_eq!(shown.recv_timeout(TIMEOUT)?, [uri]);

    let (album, notes) = (laptop.home().join("album"), laptop.home().join("my notes"));
    write_random(&album.join("2026/film.bin"), 1_500_000)?;
    // With only one subfolder, the dialog would complete the typed path with it.
    fs::create_dir(album.join("empty"))?;
    fs::write(album.join("photo.jpg"), PHOTO)?;
    write_random(&notes, 100)?;
    laptop.click("attach").await?;
    laptop.click("menu-attach-folder").await?;
    laptop.choose_file(&album)?;
    laptop.until_attached(1).await?;
    let _clipboard = laptop.copy_file(&notes)?;
    laptop.keys("ctrl+v").await?;
    laptop.until_attached(2).await?;
    laptop.check_fit("preview").await?;
    laptop.send_preview("").await?;
    desktop.see("file-save").await?;
    desktop.click("file-save-as").await?;
    let target = desktop.home().join("target");
    fs::create_dir(&target)?;
    desktop.choose_file(&target)?;
    desktop.until("shown('file-show').length === 2").await?;
    assert_eq!(names_in(&target)?, ["album", "my notes"]);
    let photo = fs::read(target.join("album/photo.jpg"))?;
    assert!(photo.len() == PHOTO.len() && !reveals_city(&photo));
    // Apart from the location, the folder is the sender's.
    fs::write(album.join("photo.jpg"), photo)?;
    assert_eq!(digest(&target.join("album"))?, digest(&album)?);
    assert_eq!(digest(&target.join("my notes"))?, digest(&notes)?);
    desktop.check_fit("saved").await?;
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn pasted_text_that_is_too_long_is_sent_as_a_file() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let _guest = laptop.chat(0).await?;
    laptop.click("composer").await?;
    let text = "Größe über alles.\n".repeat(100_000);
    let _clipboard = laptop.paste(&text).await?;
    laptop.click("paste-as-file").await?;
    laptop.until_attached(1).await?;
    laptop.send_preview("").await?;
    laptop.see_file("Text.txt").await?;
    laptop.click("file-save-as").await?;
    let saved = laptop.home().join("long.txt");
    laptop.choose_file(&saved)?;
    until_saved(&saved)?;
    assert!(fs::read_to_string(saved)? == text);
    laptop.check_fit("saved").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn tray_sends_the_clipboard_and_a_file_after_a_preview() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = Desktop::start(Keychain::Unlocked)?;
    let (mut laptop, tray) = Computer::open_with_tray(desktop, LOOPBACK).await?;
    tray.until_line("No groups yet", |_| true)?;
    assert!(!tray.line("Send clipboard")?.enabled && !tray.line("Send file")?.enabled);
    let (group, _guest) = laptop.chat(0).await?;
    tray.until_line("Send file", |line| line.enabled)?;

    let _clipboard = laptop.copy("UTF8_STRING", b"Copied elsewhere")?;
    laptop.close_window()?;
    tray.choose("Send clipboard")?;
    laptop.find_window("^Sealpost$")?;
    laptop.see_text("caption", "Copied elsewhere").await?;
    laptop.check_fit("clipboard").await?;
    let newest = json!({ "group": group, "before": null, "limit": 1 });
    let page = laptop.window.invoke("messages", newest).await?;
    assert_eq!(page["messages"], json!([]), "sent without asking");
    laptop.send_preview("").await?;
    laptop.see_text("message-text", "Copied elsewhere").await?;

    let file = laptop.home().join("ticket.pdf");
    write_random(&file, 10_000)?;
    tray.choose("Send file")?;
    laptop.choose_file(&file)?;
    laptop.until_attached(1).await?;
    laptop.check_fit("file").await?;
    laptop.send_preview("").await?;
    laptop.see_file("ticket.pdf").await?;
    laptop
        .see("[data-testid=file-card][data-state=done]")
        .await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn windows_take_and_deliver_texts_during_a_large_transfer() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mib = env::var(SIZE_VARIABLE).map_or(Ok(SIZE_MIB), |text| text.parse());
    let mib = mib.context(SIZE_VARIABLE)?;
    let (laptop, mut desktop) =
        in_conversation(Computer::start().await?, Computer::start().await?).await?;
    let film = laptop.home().join("film.mkv");
    write_random(&film, mib << 20)?;
    laptop.drop_file(&film, "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop.until_attached(1).await?;
    for computer in [&laptop, &desktop] {
        computer.window.run(WATCH_FRAMES, vec![]).await?;
    }
    laptop.send_preview("").await?;
    desktop.click("file-download").await?;
    desktop.click("composer").await?;

    let saved = desktop.home().join("Downloads/film.mkv");
    // Only a hang guard: it allows a second for each MiB.
    let deadline = Instant::now() + TIMEOUT + Duration::from_secs(mib);
    let (mut from, mut to, mut texts) = (&laptop, &desktop, 0);
    loop {
        let text = format!("Text {texts}.");
        from.type_text(&format!("{text}\n")).await?;
        to.see_text("message-text", &text).await?;
        if saved.exists() {
            break;
        }
        if let Some(name) = ["sending", "saving"].get(texts) {
            from.screenshot(name)?;
        }
        (from, to, texts) = (to, from, texts + 1);
        ensure!(Instant::now() < deadline, "the transfer never ended");
    }
    ensure!(texts > 0, "no text arrived before the transfer ended");
    let longest = "Math.round(longestFrame)";
    let (sending, saving) = (laptop.eval(longest).await?, desktop.eval(longest).await?);
    println!("{mib} MiB, {texts} texts; longest frame {sending} ms sending, {saving} ms saving");
    assert_eq!(digest(&saved)?, digest(&film)?);
    desktop.finish().await?;
    laptop.finish().await
}
