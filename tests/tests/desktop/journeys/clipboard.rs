//! From one computer's clipboard to another's, with both windows out of the way.

use std::fs;
use std::path::Path;
use std::process::Command;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::session_bus::{NotificationServer, TrayHost};

use super::computer::{Computer, LOOPBACK};
use super::files::in_conversation;
use super::input::IN_SETTINGS;

async fn computer_with_tray() -> anyhow::Result<(Computer, (TrayHost, NotificationServer))> {
    let desktop = Desktop::start(Keychain::Unlocked)?;
    let server = NotificationServer::start(&desktop)?;
    let (computer, tray) = Computer::open_with_tray(desktop, LOOPBACK).await?;
    Ok((computer, (tray, server)))
}

/// Gives the keyboard to another program, which writes the image that is pasted into it to `file`.
fn open_editor(computer: &Computer, file: &Path) -> anyhow::Result<OwnedProcess> {
    let mut command = Command::new("/usr/bin/python3");
    command
        .args(["-c", include_str!("paste_target.py")])
        .arg(file);
    let editor = OwnedProcess::start("the editor", computer.desktop.place(&mut command))?;
    computer.find_window("^Editor$")?;
    Ok(editor)
}

#[tokio::test]
#[ignore = "slow"]
async fn screenshot_is_pasted_on_another_computer_after_one_shortcut() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (laptop, _panel) = computer_with_tray().await?;
    let (desktop, (_tray, server)) = computer_with_tray().await?;
    let (mut laptop, mut desktop) = in_conversation(laptop, desktop).await?;

    laptop.click("settings").await?;
    laptop.scroll_to("clipboard-shortcut", IN_SETTINGS).await?;
    laptop.click("clipboard-shortcut").await?;
    laptop.keys("ctrl+alt+c").await?;
    laptop.see("clipboard-shortcut-remove").await?;
    desktop.click("settings").await?;
    desktop.scroll_to("clipboard-sender", IN_SETTINGS).await?;
    desktop.click("clipboard-sender").await?;
    let is_chosen = |view: &serde_json::Value| view["groups"][0]["clipboardSenders"][0].is_object();
    desktop.window.until_view("the sender", is_chosen).await?;
    desktop.screenshot("opted-in")?;

    let screenshot = laptop.screenshot("shortcut")?;
    let pasted = desktop.home().join("pasted.png");
    laptop.close_window()?;
    desktop.close_window()?;
    let _in_front = open_editor(&laptop, &laptop.home().join("unused.png"))?;
    let mut editor = open_editor(&desktop, &pasted)?;
    let _clipboard = laptop.copy("image/png", &fs::read(&screenshot)?)?;

    laptop.xdotool(&["key", "ctrl+alt+c"])?;
    server.until("the copy", |notice| {
        format!("{} {}", notice.title, notice.body).contains("is on the clipboard")
    })?;
    desktop.xdotool(&["key", "ctrl+v"])?;
    assert!(editor.wait(TIMEOUT)?.success());
    assert!(image::open(pasted)?.into_rgb8() == image::open(screenshot)?.into_rgb8());

    let _clipboard = laptop.copy("UTF8_STRING", "Größe: 42\n".as_bytes())?;
    laptop.xdotool(&["key", "ctrl+alt+c"])?;
    desktop.until_copied("Größe: 42")?;
    assert!(!laptop.has_visible_window() && !desktop.has_visible_window());
    desktop.window.close()?;
    laptop.window.close()
}
