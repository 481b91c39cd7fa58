//! The window after its web view was freed in the tray.
//!
//! WebDriver's session ends with the first web view, so only the screen and a second device tell
//! what the next one does.

use std::fs;
use std::iter::zip;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
use image::Rgb;
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::process::{child_of, wait_until};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::session_bus::TrayHost;

use super::computer::{Computer, LOOPBACK};
use super::input::WHEEL_UP;

/// How long the window stays in the tray before its web view is freed.
const GRACE: Duration = Duration::from_secs(60);

impl Computer {
    fn has_web_process(&self) -> bool {
        let is_web_process = |program: &Path| program.ends_with("WebKitWebProcess");
        child_of(self.window.app_id(), is_web_process).is_some()
    }

    /// Closes the window, waits until its web view is gone, and opens it from the tray.
    fn rest_in(&mut self, tray: &TrayHost) -> anyhow::Result<()> {
        ensure!(self.has_web_process());
        let closed_at = Instant::now();
        self.close_window()?;
        while self.has_web_process() {
            ensure!(closed_at.elapsed() < GRACE + TIMEOUT, "the web view stays");
            std::thread::sleep(Duration::from_millis(250));
        }
        ensure!(closed_at.elapsed() >= GRACE, "the web view went early");
        tray.choose("Show Sealpost")?;
        self.window_id = self.find_window("^Sealpost$")?;
        Ok(())
    }

    /// Waits until the window looks like an earlier screenshot, but for the caret and the scroll bar.
    fn until_it_looks_like(&self, earlier: &Path, name: &str) -> anyhow::Result<()> {
        const DIFFERENT_PIXELS_MAX: usize = 60;
        /// WebKit smooths a rounded corner slightly differently from one painting to the next.
        const CHANNEL_NOISE_MAX: u8 = 8;
        const SCROLL_BAR_PX: u32 = 12;
        let read = |path: &Path| {
            let image = image::open(path)?;
            let width = image.width() - SCROLL_BAR_PX;
            anyhow::Ok(image.crop_imm(0, 0, width, image.height()).into_rgb8())
        };
        let differ = |(now, earlier): &(&Rgb<u8>, &Rgb<u8>)| {
            zip(now.0, earlier.0).any(|(now, earlier)| now.abs_diff(earlier) > CHANNEL_NOISE_MAX)
        };
        let earlier = read(earlier)?;
        wait_until("the window to look as before", || {
            let now = read(&self.screenshot(name).ok()?).ok()?;
            let different = zip(now.pixels(), earlier.pixels()).filter(differ).count();
            (now.dimensions() == earlier.dimensions() && different <= DIFFERENT_PIXELS_MAX)
                .then_some(())
        })
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn draft_scroll_position_and_attachment_outlive_the_web_view() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = Desktop::start(Keychain::Unlocked)?;
    let (mut laptop, tray) = Computer::open_with_tray(desktop, LOOPBACK).await?;
    let (_, recipient) = laptop.chat(150).await?;
    laptop.fill("composer", "Hello\n").await?;
    laptop.see_text("message-text", "Hello").await?;
    laptop.fill("composer", "Half a thought").await?;
    for _ in 0..12 {
        laptop.press("messages", WHEEL_UP).await?;
    }
    laptop.see("jump-to-end").await?;
    laptop.xdotool(&["mousemove", "0", "0", "sleep", "3"])?;
    let before = laptop.screenshot("draft-before")?;
    laptop.rest_in(&tray)?;
    laptop.until_it_looks_like(&before, "draft-after")?;

    let file = laptop.home().join("notes.bin");
    write_random(&file, 5_000)?;
    let mut command = std::process::Command::new(Program::App.built()?);
    ensure!(laptop.desktop.place(command.arg(&file)).status()?.success());
    laptop.xdotool(&["sleep", "4", "type", " and the rest"])?;
    laptop.xdotool(&["sleep", "2"])?;
    let before = laptop.screenshot("attachment-before")?;
    laptop.rest_in(&tray)?;
    laptop.until_it_looks_like(&before, "attachment-after")?;

    let saved = recipient.folder().join("saved");
    fs::create_dir(&saved)?;
    let mut tail = recipient.start(&["tail", "--save-to", &saved.to_string_lossy()])?;
    laptop.xdotool(&["key", "Return"])?;
    super::files::until_saved(&saved.join("notes.bin"))?;
    assert_eq!(digest(&saved.join("notes.bin"))?, digest(&file)?);
    tail.terminate()?;
    laptop.window.close()
}
