//! Shortcuts in a keyboard layout without Latin letters.

use std::process::Command;

use anyhow::ensure;

use super::computer::Computer;

#[tokio::test]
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
