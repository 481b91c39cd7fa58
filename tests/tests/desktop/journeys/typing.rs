//! Typing in other languages: shortcuts in a layout without Latin letters, and spell checking.

use std::fs;
use std::process::Command;

use anyhow::ensure;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::process::wait_until;

use super::computer::{Computer, LOOPBACK};

#[tokio::test]
#[ignore = "slow"]
async fn letter_shortcuts_work_in_a_russian_layout() -> anyhow::Result<()> {
    // The X key codes of the keys that are F and J in an American layout.
    const F: &str = "41";
    const J: &str = "44";
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let _guest = laptop.chat(0).await?;
    laptop.click("composer").await?;
    // The first key makes the server switch to the virtual keyboard, which has its own layout.
    laptop.keys("End").await?;
    let mut command = Command::new("setxkbmap");
    ensure!(laptop.desktop.place(command.arg("ru")).status()?.success());

    laptop.keys(&format!("{F} {J}")).await?;
    laptop.see_text("composer", "ао").await?;
    laptop.keys(&format!("ctrl+{J}")).await?;
    laptop.see("files-panel").await?;
    laptop.keys(&format!("ctrl+{F}")).await?;
    laptop.see("search-field").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn misspelt_word_is_underlined() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.set_variable("LANGUAGE", "en_US");
    let dictionaries = desktop.folder().join("config/enchant/hunspell");
    fs::create_dir_all(&dictionaries)?;
    fs::write(dictionaries.join("en_US.aff"), "SET UTF-8\n")?;
    fs::write(dictionaries.join("en_US.dic"), "2\ngood\nmorning\n")?;
    let mut laptop = Computer::open(desktop, LOOPBACK).await?;
    let _guest = laptop.chat(0).await?;
    let red_pixels = |laptop: &Computer| {
        let screen = image::open(laptop.screenshot("spelling")?)?.into_rgb8();
        let is_red = |[red, green, blue]: [u8; 3]| red > 200 && green.max(blue) < 110;
        anyhow::Ok(screen.pixels().filter(|pixel| is_red(pixel.0)).count())
    };

    laptop.fill("composer", "good morning ").await?;
    assert_eq!(red_pixels(&laptop)?, 0);
    laptop.type_text("mornnig ").await?;
    wait_until("the red line", || {
        red_pixels(&laptop).ok().filter(|count| *count > 10)
    })?;
    laptop.finish().await
}
