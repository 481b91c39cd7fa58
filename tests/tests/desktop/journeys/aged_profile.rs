//! The app opens a profile whose group has changed: a member is gone, or the folder was restored.
//!
//! The command line prepares the profile, because its clock can be set back.

use anyhow::Context as _;
use sealpost_testkit::template::copy_folder;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::{Device, admit, pair};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::stepped_clock::DAY;

use super::computer::{Computer, LOOPBACK};

async fn open_app(device: &Device) -> anyhow::Result<Computer> {
    let data = device.data();
    let data = data.to_str().context("the folder isn't UTF-8")?;
    let profile = ["--data-dir", data, "--profile", device.profile()];
    let desktop = Desktop::start(Keychain::Unlocked)?;
    Computer::open(desktop, &[LOOPBACK, &profile].concat()).await
}

/// Lets the devices write in turn, until each has the announcements of the others.
fn introduce(devices: &[&Device]) -> anyhow::Result<()> {
    for device in devices.repeat(2) {
        device.run_well(&["send", "Hello", "--wait", "20"])?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn silent_member_is_one_issue_that_offers_its_removal() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let relay = RelayProcess::start()?;
    let (mut laptop, mut desk) = (Device::new("a", "Laptop")?, Device::new("b", "Desk")?);
    laptop.step_clock(-12 * DAY)?;
    desk.step_clock(-12 * DAY)?;
    pair(&laptop, &desk, "Home", &relay.address()?)?;
    introduce(&[&laptop, &desk])?;
    for days_ago in [10, 8] {
        laptop.step_clock(-days_ago * DAY)?;
        laptop.run_well(&["send", "Are you there?", "--wait", "20"])?;
    }

    let mut app = open_app(&laptop).await?;
    app.click("group").await?;
    app.click("show-members").await?;
    app.see_text("protection", "Not heard from since").await?;
    app.check_fit("members").await?;
    app.click("issues").await?;
    app.see_text("issue", "Not heard from Desk since").await?;
    assert_eq!(app.count("issue").await?, 1);
    app.check_fit("issue").await?;
    app.click("issue-remove").await?;
    app.see_text("confirm", "Desk").await?;
    app.check_fit("removal").await?;
    app.click("confirm-go").await?;
    app.see("no-issues").await?;
    app.click("group").await?;
    app.see_text("event", "removed Desk").await?;
    app.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn restored_folder_shows_an_issue_until_it_has_relearned_a_removal() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let relay = RelayProcess::start()?;
    let (alice, bob) = (Device::new("a", "Alice")?, Device::new("b", "Bob")?);
    let stolen = Device::new("c", "Stolen")?;
    pair(&alice, &bob, "Home", &relay.address()?)?;
    admit(&alice, &stolen)?;
    introduce(&[&alice, &bob, &stolen])?;
    let backup = tempfile::tempdir()?;
    copy_folder(&bob.data(), backup.path())?;
    alice.run_well(&["remove", "Stolen", "--yes"])?;
    introduce(&[&bob, &alice])?;
    std::fs::remove_dir_all(bob.data())?;
    copy_folder(backup.path(), &bob.data())?;
    alice.run_well(&["send", "Good morning", "--wait", "20"])?;

    // Alice is off, so Bob has her report of the removal, but not its proof.
    let mut app = open_app(&bob).await?;
    app.click("issues").await?;
    app.see_text("issue", "Messages for Stolen are on hold")
        .await?;
    app.check_fit("held").await?;
    app.click("group").await?;
    app.fill("composer", "Private\n").await?;
    app.see_text("message-text", "Private").await?;
    app.check_fit("waiting").await?;

    let _daemon = alice.start_daemon()?;
    alice.wait_until_listed("Private")?;
    app.see_text("event", "removed Stolen").await?;
    app.check_fit("repaired").await?;
    app.click("issues").await?;
    app.see_text("issue", "data was restored").await?;
    app.until("shown('issue').length === 1").await?;
    app.finish().await
}
