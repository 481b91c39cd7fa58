//! A profile that is cloned, moved or restored, and whose copies are never on together.

use std::fs;
use std::path::PathBuf;

use anyhow::Result;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit, pair};
use sealpost_tests::fixtures::kept_data::{copy, texts};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::settle::settle;

use crate::damaged_profile::pair_phone;

const ON_LOOPBACK: &[&str] = &["--relay-host", "127.0.0.1"];

fn folder(device: &Device) -> PathBuf {
    device.data().join(device.profile())
}

fn clone(device: &Device) -> Result<Device> {
    let clone = Device::bare(device.profile())?;
    copy(&folder(device), &folder(&clone))?;
    Ok(clone)
}

fn has_issue(device: &Device, code: &str) -> Result<bool> {
    Ok(device
        .run_well(&["issues"])?
        .iter()
        .any(|issue| issue["issue"] == code))
}

/// A group of a desk, which stays on, and a laptop, which is off.
fn group() -> Result<(RelayProcess, Daemon, Device)> {
    let relay = RelayProcess::start()?;
    let (desk, laptop) = (
        Device::new("desk", "Desk")?,
        Device::new("laptop", "Laptop")?,
    );
    pair(&desk, &laptop, "Home", &relay.address()?)?;
    Ok((relay, Daemon::start(desk, &[])?, laptop))
}

/// Switches a copy on, exchanges a text in each direction, and switches it off.
fn take_turn(desk: &Daemon, laptop: Device, turn: &str) -> Result<Device> {
    take_turn_until(desk, laptop, turn, None)
}

fn wait_for_issue(device: &Device, code: Option<&str>) -> Result<()> {
    code.map_or(Ok(()), |code| {
        wait_until(code, || has_issue(device, code).ok()?.then_some(()))
    })
}

/// Like [`take_turn`], but stays on until it has `issue`.
fn take_turn_until(
    desk: &Daemon,
    laptop: Device,
    turn: &str,
    issue: Option<&str>,
) -> Result<Device> {
    let laptop = Daemon::start(laptop, &[])?;
    let (question, answer) = (format!("to {turn}"), format!("from {turn}"));
    desk.device.run_well(&["send", &question])?;
    laptop.device.wait_until_listed(&question)?;
    laptop.device.run_well(&["send", &answer])?;
    desk.device.wait_until_listed(&answer)?;
    wait_for_issue(&laptop.device, issue)?;
    settle(&[desk, &laptop])?;
    laptop.stop()
}

#[test]
fn copies_that_take_turns_are_both_told_and_both_work_once_one_is_separated() -> Result<()> {
    let (mut relay, desk, old) = group()?;
    let old = take_turn(&desk, old, "both")?;
    let new = take_turn(&desk, clone(&old)?, "new 1")?;
    let old = take_turn_until(&desk, old, "old 1", Some("storeRestored"))?;
    // So far, the old laptop could be one that has replaced the new one again.
    assert!(!has_issue(&old, "deviceCopied")?);
    let new = take_turn_until(&desk, new, "new 2", Some("deviceCopied"))?;
    let old = take_turn_until(&desk, old, "old 2", Some("deviceCopied"))?;

    relay.stop()?;
    new.run_well(&["send", "withdrawn"])?;
    let history = texts(&new, "Home")?;
    relay.resume()?;
    new.run_well(&["separate", "--yes"])?;
    assert!(!has_issue(&new, "deviceCopied")?);
    assert_eq!(new.run_well(&["group", "list"])?[0]["reason"], "separated");
    let old = take_turn(&desk, old, "old 3")?;
    assert!(desk.device.member_count()? == 2 && !desk.device.lists("withdrawn")?);
    admit(&desk.device, &new)?;
    assert_eq!(texts(&new, "Home")?, history);
    let (old, new) = (Daemon::start(old, &[])?, Daemon::start(new, &[])?);
    desk.device.run_well(&["send", "to all"])?;
    new.device.run_well(&["send", "from new"])?;
    old.device.wait_until_listed("to all")?;
    old.device.wait_until_listed("from new")?;
    new.device.wait_until_listed("to all")
}

#[test]
fn move_and_repeated_restores_are_no_clone() -> Result<()> {
    let (_relay, desk, first) = group()?;
    let first = take_turn(&desk, first, "first")?;
    let moved = take_turn(&desk, clone(&first)?, "moved")?;
    assert!(moved.run_well(&["issues"])?.is_empty());
    let restored = take_turn(&desk, clone(&first)?, "restored")?;
    let later = clone(&restored)?;
    let restored = take_turn(&desk, restored, "still restored")?;
    for (turn, device) in [restored, later, clone(&first)?].into_iter().enumerate() {
        let device = take_turn(&desk, device, &format!("turn {turn}"))?;
        assert!(
            has_issue(&device, "storeRestored")? && !has_issue(&device, "deviceCopied")?,
            "{turn}"
        );
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn phone_reveals_the_copies_of_a_single_computer() -> Result<()> {
    let daemon = Daemon::start(Device::new("laptop", "Laptop")?, ON_LOOPBACK)?;
    daemon.device.run_well(&["group", "new", "Home"])?;
    let phone = pair_phone(&daemon.device, &[])?;
    let mut tail = phone.start(&["link", "tail"])?;
    let mut turns = 0;
    let mut turn = |device: Device, issue: Option<&str>| {
        let daemon = Daemon::start(device, ON_LOOPBACK)?;
        phone.run_well(&["link", "send", "{}", "--wait", "40"])?;
        wait_for_issue(&daemon.device, issue)?;
        turns += 1;
        let text = format!("turn {turns}");
        daemon.device.run_well(&["send", &text])?;
        while !tail.wait_for("link_message")?.to_string().contains(&text) {}
        wait_until("the phone's answer", || {
            let status = daemon.device.run_well(&["link", "list"]).ok()?;
            (status[0]["waiting"] == 0).then_some(())
        })?;
        daemon.stop()
    };
    let old = turn(daemon.stop()?, None)?;
    let new = turn(clone(&old)?, None)?;
    let old = turn(old, Some("storeRestored"))?;
    let new = turn(new, Some("storeRestored"))?;
    assert!(!has_issue(&old, "deviceCopied")? && !has_issue(&new, "deviceCopied")?);
    let old = turn(old, Some("deviceCopied"))?;
    let new = turn(new, Some("deviceCopied"))?;
    // The phone belongs to the old copy, which gets an address of its own in real life.
    tail.kill();

    let relay = |device: &Device| fs::read(folder(device).join("relay.keys"));
    new.run_well(&["group", "timer", "1d"])?;
    new.run_well(&["separate", "--yes"])?;
    assert_eq!(new.run_well(&["group", "timer"])?[0]["seconds"], 86_400);
    assert!(relay(&new)? != relay(&old)? && !folder(&new).join("links.db").exists());
    let new = Daemon::start(new, ON_LOOPBACK)?;
    assert!(new.device.run_well(&["phone", "list"])?.is_empty());
    new.device.run_well(&["send", "alone"])?;
    assert_eq!(texts(&new.device, "Home")?.len(), 5);
    pair_phone(&new.device, &[])?.run_well(&["link", "send", "{}", "--wait", "30"])?;
    new.stop()?;
    let _old = Daemon::start(old, ON_LOOPBACK)?;
    phone
        .run_well(&["link", "send", "{}", "--wait", "30"])
        .map(drop)
}

#[test]
fn saved_files_and_the_folder_for_them_follow_a_renamed_home() -> Result<()> {
    let mut laptop = Device::new("laptop", "Laptop")?;
    let [before, after] = ["ann", "anna"].map(|name| laptop.folder().join(name));
    let text = |path: PathBuf| path.display().to_string();
    fs::create_dir_all(before.join("Pictures"))?;
    fs::write(before.join("photo"), "pixels")?;
    laptop.set_variable("HOME", &text(before.clone()));
    laptop.run_well(&["group", "new", "Home"])?;
    laptop.run_well(&["send", "--file", &text(before.join("photo"))])?;
    laptop.run_well(&["save", "1", "--to", &text(before.join("Pictures"))])?;
    laptop.run_well(&["group", "save-to", &text(before.join("Pictures"))])?;
    laptop.run_well(&["files", "free", "1", "--yes"])?;
    fs::rename(&before, &after)?;
    laptop.set_variable("HOME", &text(after.clone()));
    let saving = laptop.run_well(&["group", "save-to"])?;
    assert_eq!(saving[0]["folder"], text(after.join("Pictures")));
    laptop.run_well(&["save", "1", "--to", &text(laptop.folder().to_owned())])?;
    assert_eq!(fs::read_to_string(laptop.folder().join("photo"))?, "pixels");
    assert!(laptop.run_well(&["issues"])?.is_empty() && !before.exists());
    Ok(())
}
