//! Two computers without any group exchange a file and a folder with a code.

use std::fs;
use std::sync::mpsc;

use anyhow::Context as _;
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::file_tree::{digest, names_in, write_random};

use super::computer::Computer;
use super::files::FileManager;

/// Gets a code for what is attached, and lets the recipient paste its link, up to the offer.
async fn offer(sender: &mut Computer, recipient: &mut Computer) -> anyhow::Result<()> {
    sender.until_attached(1).await?;
    sender.click("code-relay-here").await?;
    sender.check_fit("form").await?;
    sender.click("text-get-code").await?;
    sender.click("copy-code-link").await?;
    let view = sender
        .window
        .until_view("the link", |view| view["codeDetails"]["link"].is_string())
        .await?;
    let link = view["codeDetails"]["link"].as_str().context("no link")?;
    sender.until_copied(link)?;
    sender.check_fit("code").await?;

    recipient.click("text-code-input").await?;
    let _clipboard = recipient.paste(link).await?;
    recipient.see_text("link-relay", "127.0.0.1").await?;
    recipient.keys("Return").await?;
    recipient.see("offer-accept").await?;
    recipient.check_fit("offer").await?;
    sender.see_text("file-state", "to accept").await
}

#[tokio::test]
#[ignore = "slow"]
async fn file_and_folder_reach_a_stranger_only_once_accepted() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut anna, mut ben) = (Computer::start().await?, Computer::start().await?);
    let (asked, shown) = mpsc::channel();
    let _file_manager = FileManager(asked).serve(&ben.desktop)?;
    let report = anna.home().join("report.pdf");
    let saved = ben.home().join("Downloads/report.pdf");
    write_random(&report, 3_500_000)?;
    ben.click("texts-way").await?;
    ben.click("tab-receive-text").await?;
    anna.click("texts-way").await?;
    anna.drop_file(&report, "code-drop").await?;
    anna.find_window("^Sealpost$")?;

    offer(&mut anna, &mut ben).await?;
    ben.see_text("file-name", "report").await?;
    ben.see_text("file-size", "3.3").await?;
    ben.click("offer-decline").await?;
    anna.see("[data-code=code-refused-there-declined]").await?;
    assert!(!saved.exists());

    anna.click("text-end").await?;
    offer(&mut anna, &mut ben).await?;
    ben.click("offer-accept").await?;
    anna.see_text("file-state", "Delivered").await?;
    assert_eq!(digest(&saved)?, digest(&report)?);
    ben.click("file-show").await?;
    let uri = format!("file://{}", saved.display());
    assert_eq!(shown.recv_timeout(TIMEOUT)?, [uri]);
    ben.check_fit("saved").await?;

    let (album, target) = (anna.home().join("album"), ben.home().join("target"));
    let film = album.join("2026/film.bin");
    write_random(&film, 1_500_000)?;
    // GTK's dialog would complete the typed path to an only subfolder.
    fs::create_dir(album.join("empty"))?;
    fs::create_dir(&target)?;
    anna.click("text-end").await?;
    anna.click("code-pick-folder").await?;
    anna.choose_file(&album)?;
    ben.click("text-again").await?;
    offer(&mut anna, &mut ben).await?;
    ben.click("offer-accept-to").await?;
    ben.choose_file(&target)?;
    ben.see_text("file-state", "Saved in target").await?;
    assert_eq!(names_in(&target)?, ["album"]);
    assert_eq!(digest(&target.join("album/2026/film.bin"))?, digest(&film)?);
    assert!(target.join("album/empty").is_dir());
    ben.finish().await?;
    anna.finish().await
}
