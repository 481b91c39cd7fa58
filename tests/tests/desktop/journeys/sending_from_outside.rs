//! What other programs hand to the app: files from a file manager's menu, and a dragged link.

use std::fs;
use std::process::{Command, Stdio};

use anyhow::Context as _;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::Program;

use super::computer::{Computer, LOOPBACK};

/// The menu entry that the packages install for PCManFM.
const MENU_ENTRY: &str =
    include_str!("../../../../packaging/app/file-managers/sealpost-send.desktop");

#[tokio::test]
#[ignore = "slow"]
async fn three_files_are_sent_by_a_file_managers_menu_and_enter() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.prefer_programs_in(Program::App.built()?.parent().context("no folder")?);
    let actions = desktop.folder().join("data/file-manager/actions");
    fs::create_dir_all(&actions)?;
    fs::write(actions.join("sealpost-send.desktop"), MENU_ENTRY)?;
    let (mut laptop, _tray) = Computer::open_with_tray(desktop, LOOPBACK).await?;
    let (_, recipient) = laptop.chat(0).await?;
    let folder = laptop.home().join("Papers");
    for name in ["--hidden", "Anna's plan; $HOME.txt", "Größe 100%.pdf"] {
        write_random(&folder.join(name), 20_000)?;
    }
    laptop.close_window()?;

    let mut command = Command::new("pcmanfm");
    command.arg(&folder).stderr(Stdio::null());
    let _file_manager = OwnedProcess::start("pcmanfm", laptop.desktop.place(&mut command))?;
    laptop.find_window("^Papers$")?;
    // It shows its window before it has read the folder.
    laptop.xdotool(&["sleep", "2", "key", "ctrl+a", "Menu", "sleep", "2"])?;
    // The entry is the one above "Properties".
    laptop.xdotool(&["key", "End", "Up", "Return"])?;

    wait_until("the preview", || laptop.has_visible_window().then_some(()))?;
    laptop.until_attached(3).await?;
    laptop.check_fit("preview").await?;
    laptop.keys("Return").await?;
    laptop
        .see("[data-testid=file-card][data-state=done]")
        .await?;

    let saved = recipient.folder().join("saved");
    recipient.run_well(&["save", "--to", &saved.to_string_lossy(), "--wait", "60"])?;
    assert_eq!(digest(&saved)?, digest(&folder)?);
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn dropped_link_becomes_text_with_its_escapes() -> anyhow::Result<()> {
    const LINK: &str = "https://example.org/a%2Fb?q=caf%C3%A9%20noir";
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let _guest = laptop.chat(0).await?;
    laptop.drop_item(LINK.as_ref(), "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop
        .see_text("[data-testid=composer], [data-testid=caption]", LINK)
        .await?;
    laptop.keys("Return").await?;
    laptop.see_text("message-text", LINK).await?;
    laptop.finish().await
}
