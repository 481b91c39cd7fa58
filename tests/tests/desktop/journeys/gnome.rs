//! The app on a real GNOME Shell under Wayland, which has no tray unless an extension adds one.

use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::gnome::{AWAY, Gnome, Window, skip_without_gnome, start_program};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::Browser;
use sealpost_tests::fixtures::photo::write_photos;
use sealpost_tests::fixtures::process::{OwnedProcess, child_of, is_alive, wait_until};
use sealpost_tests::fixtures::program::Program;
use serde_json::json;

use super::computer::{Computer, LOOPBACK};
use super::files::until_saved;
use super::phone_files::{open_phone, pair_phone};
use super::phone_to_folder::send_from_phone;

/// The title of the app's window.
const APP: &str = "Sealpost";

/// How long something that must stay is watched. GNOME acts on a closed connection within 0.4 s.
const WATCH: Duration = Duration::from_secs(3);

/// Starts the app for the first time, on stock GNOME.
async fn open(mut desktop: Desktop, arguments: &[&str]) -> anyhow::Result<(Gnome, Computer)> {
    let gnome = Gnome::start(&mut desktop)?;
    let log = desktop.folder().join("app.log");
    let window = AppWindow::open(&desktop, &Program::App.built()?, arguments, &log).await?;
    let mut computer = Computer::watch(window, desktop).await?;
    // XWayland knows nothing of the window, so only `Gnome` takes useful screenshots.
    "root".clone_into(&mut computer.window_id);
    Ok((gnome, computer))
}

/// Starts the app without WebDriver.
fn start(desktop: &Desktop, arguments: &[&str]) -> anyhow::Result<OwnedProcess> {
    let mut command = Command::new(Program::App.built()?);
    desktop.place(command.args(LOOPBACK).args(arguments));
    OwnedProcess::start("sealpost-app", &mut command)
}

/// Waits until the banner shows `text`, and fails unless its notification is still listed later.
fn check_notification_stays(gnome: &Gnome, text: &str, name: &str) -> anyhow::Result<()> {
    gnome.find_text(text)?;
    gnome.screenshot(name)?;
    std::thread::sleep(WATCH);
    let listed = gnome.notifications()?;
    ensure!(listed.iter().any(|one| one.contains(text)), "{listed:?}");
    Ok(())
}

/// Moves the pointer, after which GNOME hides the banner and shows the next one.
fn dismiss_banner(gnome: &Gnome) -> anyhow::Result<()> {
    gnome.point_at([640, 80])?;
    gnome.point_at(AWAY)
}

#[tokio::test]
#[ignore = "slow"]
async fn photo_from_a_phone_reaches_the_folder_with_the_window_closed() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() || sealpost_tests::fixtures::phone::skip_without_chromium() {
        return Ok(());
    }
    let name = "journeys::gnome::photo_from_a_phone_reaches_the_folder_with_the_window_closed";
    let Some(network) = LocalNetwork::enter(name)? else {
        return Ok(());
    };
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let (gnome, laptop) = open(desktop, &[]).await?;
    laptop.host("Laptop").await?;
    let phone = open_phone(Browser::Chromium, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let folder = laptop.home().join("Photos");
    fs::create_dir(&folder)?;
    let mut command = Command::new(Program::Client.built()?);
    command.args(["--profile", "default", "group", "save-to"]);
    ensure!(
        laptop
            .desktop
            .place(command.arg(&folder))
            .status()?
            .success()
    );

    gnome.close_window(APP)?;
    check_notification_stays(&gnome, "Sealpost is still running", "closed")?;
    dismiss_banner(&gnome)?;
    let photos = write_photos(&laptop.desktop.folder().join("camera"), 1, 1200)?;
    send_from_phone(&phone, &photos).await?;
    let saved = folder.join(photos[0].file_name().context("no name")?);
    until_saved(&saved)?;
    assert_eq!(digest(&saved)?, digest(&photos[0])?);
    check_notification_stays(&gnome, "A file from", "photo-arrived")?;
    assert_eq!(gnome.window(APP), None);

    gnome.click_text("A file from")?;
    gnome.until_in_front(APP)?;
    laptop.see("thumbnail").await?;
    gnome.screenshot("photo-opened")?;
    gnome.keys(&["ctrl+q"])?;
    let app = laptop.window.app_id();
    wait_until("the app to quit", || (!is_alive(app)).then_some(()))
}

#[tokio::test]
#[ignore = "slow"]
async fn notice_of_a_replaced_clipboard_stays_and_the_first_one_offers_quit() -> anyhow::Result<()>
{
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let (gnome, laptop) = open(Desktop::start(Keychain::Unlocked)?, LOOPBACK).await?;
    let (group, guest) = laptop.host_for_command_line().await?;
    let member = laptop.in_group(&group, "/members/0/id").await?;
    let opt_in =
        json!({ "group": group, "sender": { "member": member, "phone": null }, "on": true });
    laptop.window.invoke("set_clipboard_sender", opt_in).await?;
    for text in ["first", "second"] {
        guest.run_well(&["send", text, "--wait", "60"])?;
        laptop.until_copied(text)?;
        check_notification_stays(&gnome, "clipboard", "clipboard")?;
        dismiss_banner(&gnome)?;
    }

    // A lock takes the names out of it.
    laptop.window.invoke("lock", json!(null)).await?;
    wait_until("the notice without names", || {
        let expected = ["Sealpost: A new message is on the clipboard"];
        (gnome.notifications().ok()? == expected).then_some(())
    })?;
    dismiss_banner(&gnome)?;

    gnome.close_window(APP)?;
    gnome.point_at(gnome.find_text("Sealpost is still running")?)?;
    gnome.find_text("Quit")?;
    gnome.screenshot("quit-button")?;
    gnome.click_text("Quit")?;
    let app = laptop.window.app_id();
    wait_until("the app to quit", || (!is_alive(app)).then_some(()))
}

#[tokio::test]
#[ignore = "slow"]
async fn hidden_app_makes_no_window_also_while_the_tray_pauses() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let gnome = Gnome::start(&mut desktop)?;
    let mut app = start(&desktop, &["--hidden"])?;
    let profile = desktop.folder().join("data/app.sealpost.desktop/default");
    wait_until("the profile", || profile.exists().then_some(()))?;
    std::thread::sleep(WATCH);
    for is_on in [true, false, true] {
        gnome.switch_tray(is_on)?;
        std::thread::sleep(WATCH);
        assert_eq!(gnome.window(APP), None);
    }
    assert!(!has_page(&app));
    gnome.screenshot("hidden")?;
    assert!(start(&desktop, &["--quit"])?.wait(TIMEOUT)?.success());
    assert!(app.wait(TIMEOUT)?.success());
    Ok(())
}

fn has_page(app: &OwnedProcess) -> bool {
    child_of(app.id(), |program| program.ends_with("WebKitWebProcess")).is_some()
}

/// The rows of the window below its title bar, without the rounded corners.
fn page_of(gnome: &Gnome, window: Window, name: &str) -> anyhow::Result<image::RgbImage> {
    let ([x, y], [width, height]) = (window.position, window.size);
    let screen = image::open(gnome.screenshot(name)?)?;
    Ok(screen.crop_imm(x, y + 50, width, height - 60).into_rgb8())
}

/// Waits until the app's window is in front, and has the size and the contents of `earlier`.
fn until_unchanged(gnome: &Gnome, earlier: &image::RgbImage, name: &str) -> anyhow::Result<()> {
    /// Enough for the caret and the smoothing of edges, and far too few for another zoom.
    const DIFFERENT_PIXELS_MAX: usize = 200;
    wait_until(&format!("the window to look as before ({name})"), || {
        let now = page_of(gnome, gnome.until_in_front(APP).ok()?, name).ok()?;
        let pairs = now.pixels().zip(earlier.pixels());
        let different = pairs.filter(|(now, earlier)| now != earlier).count();
        (now.dimensions() == earlier.dimensions() && different <= DIFFERENT_PIXELS_MAX)
            .then_some(())
    })
}

#[tokio::test]
#[ignore = "slow"]
async fn reopened_window_has_the_same_size_and_zoom() -> anyhow::Result<()> {
    /// How long a closed window keeps its web view.
    const GRACE: Duration = Duration::from_secs(60);
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let gnome = Gnome::start(&mut desktop)?;
    desktop.leave_renderer_open();
    let mut app = start(&desktop, &[])?;
    let first = wait_until("the first screen", || {
        let page = || page_of(&gnome, gnome.until_in_front(APP).ok()?, "first-start").ok();
        // Neither an empty page nor a spinner reaches the page's upper third.
        let is_drawn = |page: &image::RgbImage| {
            let mut top = page.pixels().take(page.pixels().len() / 3);
            top.any(|pixel| pixel.0.iter().all(|channel| *channel < 80))
        };
        let earlier = page().filter(is_drawn)?;
        page().filter(|now| *now == earlier)
    })?;

    gnome.close_window(APP)?;
    gnome.click_text("Sealpost is still running")?;
    gnome.point_at(AWAY)?;
    until_unchanged(&gnome, &first, "shown-again")?;

    gnome.close_window(APP)?;
    let closed_at = Instant::now();
    while has_page(&app) {
        ensure!(closed_at.elapsed() < GRACE + TIMEOUT, "the web view stays");
        std::thread::sleep(Duration::from_millis(250));
    }
    gnome.point_at(AWAY)?;
    ensure!(start(&desktop, &[])?.wait(TIMEOUT)?.success());
    until_unchanged(&gnome, &first, "made-again")?;

    gnome.keys(&["ctrl+q"])?;
    ensure!(app.wait(TIMEOUT)?.success());
    let _app = start(&desktop, &[])?;
    until_unchanged(&gnome, &first, "started-again")
}

#[tokio::test]
#[ignore = "slow"]
async fn title_bar_and_shadow_take_nothing_from_the_smallest_page() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let (gnome, laptop) = open(Desktop::start(Keychain::Unlocked)?, LOOPBACK).await?;
    gnome.until_in_front(APP)?;
    gnome.place_front_window([100, 100, 200, 200])?;
    laptop.until("innerWidth <= 360").await?;
    let size = laptop.eval("[innerWidth, innerHeight]").await?;
    assert_eq!(size, json!([360, 480]));
    laptop.finish().await
}

/// Chooses *Send with Sealpost* for the file that is selected in GNOME Files.
fn send_from_files(gnome: &Gnome) -> anyhow::Result<()> {
    gnome.until_in_front("Tickets")?;
    std::thread::sleep(WATCH);
    // The entries of extensions come just before the last one, Properties.
    gnome.keys(&["Menu", "Up", "Up"])?;
    gnome.screenshot("files-menu")?;
    gnome.keys(&["Return"])
}

#[tokio::test]
#[ignore = "slow"]
async fn send_with_sealpost_brings_the_preview_in_front_of_files() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let (gnome, laptop) = open(Desktop::start(Keychain::Unlocked)?, LOOPBACK).await?;
    let (_, guest) = laptop.host_for_command_line().await?;
    let file = laptop.home().join("Tickets/train ticket.pdf");
    fs::create_dir(laptop.home().join("Tickets"))?;
    write_random(&file, 10_000)?;
    gnome.until_in_front(APP)?;
    // Only a window that comes back without a token is hidden and shown again.
    let count_hidings =
        "window.hidings = 0; document.onvisibilitychange = () => { hidings += document.hidden; }";
    laptop.window.run(count_hidings, vec![]).await?;
    let select = ["nautilus", "--select", &file.to_string_lossy()];
    let _files = start_program(&laptop.desktop, &select)?;

    for (closings, window) in ["covered", "closed"].into_iter().enumerate() {
        send_from_files(&gnome)?;
        laptop.until_attached(1).await?;
        gnome.until_in_front(APP)?;
        gnome.screenshot(&format!("preview-in-{window}-window"))?;
        let listed = gnome.notifications()?;
        ensure!(
            !listed.iter().any(|one| one.contains("ready")),
            "{listed:?}"
        );
        gnome.keys(&["Return"])?;
        guest.assert_saves(&file)?;
        assert_eq!(laptop.eval("hidings").await?, closings);
        gnome.close_window(APP)?;
    }

    // A terminal passes on no token.
    ensure!(start(&laptop.desktop, &[])?.wait(TIMEOUT)?.success());
    gnome.until_in_front(APP)?;
    gnome.keys(&["super+Tab"])?;
    gnome.until_in_front("Tickets")?;
    ensure!(start(&laptop.desktop, &[])?.wait(TIMEOUT)?.success());
    gnome.until_in_front(APP)?;
    gnome.screenshot("started-from-a-terminal")?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn enter_sends_a_file_that_was_dropped_from_files() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let (gnome, laptop) = open(Desktop::start(Keychain::Unlocked)?, LOOPBACK).await?;
    let (_, guest) = laptop.host_for_command_line().await?;
    let file = laptop.home().join("Tickets/ticket.pdf");
    fs::create_dir(laptop.home().join("Tickets"))?;
    write_random(&file, 10_000)?;
    gnome.until_in_front(APP)?;
    laptop.window.click("group").await?;
    gnome.place_front_window([420, 60, 850, 700])?;
    let select = ["nautilus", "--select", &file.to_string_lossy()];
    let _files = start_program(&laptop.desktop, &select)?;
    gnome.until_in_front("Tickets")?;
    std::thread::sleep(WATCH);
    gnome.place_front_window([0, 40, 400, 500])?;
    std::thread::sleep(WATCH);

    gnome.drag([107, 165], [900, 400])?;
    laptop.until_attached(1).await?;
    assert_eq!(gnome.until_in_front(APP)?.position, [420, 60]);
    gnome.screenshot("dropped")?;
    gnome.keys(&["Return"])?;
    guest.assert_saves(&file)?;
    laptop.finish().await
}
