//! Runs the programs of earlier releases beside today's. `scripts/compat` builds them first.

use std::path::{Path, PathBuf};

use anyhow::Result;
use sealpost_testkit::wait::blocking_until;
use sealpost_tests::fixtures::device_process::{Device, admit, pair};
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::kept_data::{receive, texts};
use sealpost_tests::fixtures::program::{Program, workspace_folder};
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use serde_json::Value;

const LAST_RELEASE: &str = "0.4.0";

#[test]
fn last_release_shares_a_group_with_this_one() -> Result<()> {
    let (old, new) = (client_of(LAST_RELEASE), Program::Client.built()?);
    let relay = RelayProcess::start_with(&FILES_ON)?;
    let (anna, ben) = (device(&old, "Anna")?, device(&new, "Ben")?);
    let cleo = device(&old, "Cleo")?;
    pair(&anna, &ben, "Home", &relay.address()?)?;
    admit(&ben, &cleo)?;
    let all = [&anna, &ben, &cleo];
    let _daemons = (anna.start_daemon()?, ben.start_daemon()?);
    for device in all {
        device.wait_for_members(3)?;
    }
    exchange(&all, "three members")?;

    for (from, to) in [(&anna, &ben), (&ben, &anna)] {
        let file = from.folder().join(format!("From {}.pdf", from.profile()));
        write_random(&file, 3 << 20)?;
        from.run_well(&["send", "--file", &file.to_string_lossy()])?;
        to.wait_until_listed(&format!("From {}.pdf", from.profile()))?;
        to.assert_saves(&file)?;
    }

    ben.run_well(&["remove", "Cleo", "--yes"])?;
    anna.wait_for_members(2)?;
    let mut tail = cleo.start(&["tail"])?;
    while tail.wait_for("status")?["reason"] != "removed" {}
    exchange(&[&anna, &ben], "two members")?;
    for device in [&anna, &ben] {
        assert_eq!(device.run_well(&["issues"])?, [] as [Value; 0]);
    }
    Ok(())
}

/// The last release kept no copy of a large file, and its `files free` deleted only copies.
#[test]
fn files_that_the_last_release_left_exposed_become_safe() -> Result<()> {
    let (old, new) = (client_of(LAST_RELEASE), Program::Client.built()?);
    let relay = RelayProcess::start_with(&FILES_ON)?;
    let (mut anna, ben) = (device(&old, "Anna")?, device(&old, "Ben")?);
    let mut alone = device(&old, "Cleo")?;
    pair(&anna, &ben, "Home", &relay.address()?)?;
    alone.run_well(&["group", "new", "Mine", "--relay", &relay.address()?])?;
    let send = |device: &Device, name: &str, bytes| -> Result<PathBuf> {
        let file = device.folder().join(name);
        write_random(&file, bytes)?;
        device.run_well(&["send", "--file", &file.to_string_lossy()])?;
        Ok(file)
    };
    send(&alone, "Freed.pdf", 1 << 20)?;
    alone.run_well(&["files", "free"])?;
    let video = send(&alone, "Video.mp4", 26 << 20)?;
    // The relay has the only copy of this one.
    std::fs::remove_file(send(&anna, "Deleted.mp4", 26 << 20)?)?;

    for (device, count) in [(&mut alone, 2), (&mut anna, 1)] {
        let kept = |device: &Device| -> Result<usize> {
            let files = device.run_well(&["files"])?.into_iter();
            Ok(files.filter(|file| file["is_kept"] == true).count())
        };
        device.use_program(&new);
        assert_eq!(kept(device)?, 0);
        let _daemon = device.start_daemon()?;
        blocking_until("the copies are made", || kept(device).unwrap() == count);
    }
    let moved = alone.folder().join("elsewhere").join("Video.mp4");
    std::fs::create_dir(alone.folder().join("elsewhere"))?;
    std::fs::rename(video, &moved)?;
    alone.run_well(&["save", "2", "--to", &alone.folder().to_string_lossy()])?;
    assert!(std::fs::read(alone.folder().join("Video.mp4"))? == std::fs::read(moved)?);
    Ok(())
}

/// The texts for the profile that is upgraded second may wait until then.
#[test]
fn profiles_of_0_3_lose_nothing_when_upgraded_one_after_the_other() -> Result<()> {
    let (old, new) = (client_of("0.3.0"), Program::Client.built()?);
    let relay = RelayProcess::start()?;
    let mut devices = [device(&old, "Anna")?, device(&old, "Ben")?];
    pair(&devices[0], &devices[1], "Home", &relay.address()?)?;
    exchange(&devices.each_ref(), "before")?;

    let mut written = texts(&devices[0], "1")?;
    for upgraded in 0..=devices.len() {
        // Each writes twice, so that it has heard from the other's current program in between.
        for (round, device) in devices.iter().cycle().take(4).enumerate() {
            let text = format!("{upgraded} upgraded, {round} from {}", device.profile());
            device.run_well(&["send", &text])?;
            written.push(text);
        }
        if upgraded == 1 {
            let issues = devices[0].run_well(&["issues"])?;
            assert_eq!(issues[0]["issue"], "memberOutdated");
        }
        if let Some(next) = devices.get_mut(upgraded) {
            next.use_program(&new);
        }
    }

    let _daemons = (devices[0].start_daemon()?, devices[1].start_daemon()?);
    for device in &devices {
        receive(device, "1", written.len())?;
        let stored = texts(device, "1")?;
        assert_eq!(stored.len(), written.len());
        for author in &devices {
            let by_author = |text: &&String| text.ends_with(author.profile());
            let (stored, written) = (stored.iter(), written.iter());
            let (stored, written) = (stored.filter(by_author), written.filter(by_author));
            assert_eq!(Vec::from_iter(stored), Vec::from_iter(written));
        }
        assert_eq!(device.run_well(&["issues"])?, [] as [Value; 0]);
    }
    Ok(())
}

fn client_of(release: &str) -> PathBuf {
    let folder = workspace_folder().join("target/releases").join(release);
    let client = folder
        .join("target/debug")
        .join(Program::Client.file_name());
    assert!(client.is_file(), "run `make compat`");
    client
}

/// A device that runs `client`. Its profile has its name, in lower case.
fn device(client: &Path, name: &str) -> Result<Device> {
    let mut device = Device::bare(&name.to_lowercase())?;
    device.use_program(client);
    device.run_well(&["init", "--name", name, "--key-store", "file"])?;
    Ok(device)
}

/// Every device sends a text, and receives those of all the others.
fn exchange(devices: &[&Device], topic: &str) -> Result<()> {
    let text_of = |device: &Device| format!("{topic}, äöü 漢字 🥖, from {}", device.profile());
    for device in devices {
        device.run_well(&["send", &text_of(device), "--wait", "60"])?;
    }
    for device in devices {
        let mut missing = Vec::from_iter(devices.iter().map(|author| text_of(author)));
        let mut tail = device.start(&["tail"])?;
        while !missing.is_empty() {
            let message = tail.wait_for("message")?;
            missing.retain(|text| message["text"] != text.as_str());
        }
        tail.terminate()?;
    }
    Ok(())
}
