//! A profile folder that is restored after both devices have erased the prekeys in it.

use anyhow::{Result, ensure};
use sealpost_tests::fixtures::kept_data::{copy, texts};
use sealpost_tests::fixtures::settle::settle;

use super::{ROTATION_MINUTES, Scene, contains_any, send};

/// The texts that are written while each device wraps to a prekey that the other lacks.
const FOR_BEN: [&str; 3] = ["first for Ben", "second for Ben", "third for Ben"];
const FOR_ANNA: [&str; 2] = ["first for Anna", "second for Anna"];

fn scene_with_ben_restored() -> Result<Scene> {
    let mut scene = Scene::paired(&[])?;
    scene.both_send("before the copy")?;
    let (snapshot, data) = (tempfile::tempdir()?, scene.devices[1].data());
    copy(&data, snapshot.path())?;
    let profiles = scene.steal()?;
    let secrets = [scene.secrets(&profiles[0])?, scene.secrets(&profiles[1])?];
    scene.rotate_by_commands()?;
    for (profile, secrets) in profiles.iter().zip(&secrets) {
        ensure!(!contains_any(&profile.bytes()?, secrets), "no rotation");
    }

    for text in FOR_BEN {
        send(&scene.devices[0], text)?;
    }
    std::fs::remove_dir_all(&data)?;
    copy(snapshot.path(), &data)?;
    // Repairs are limited to one a minute, and a real restore takes longer than that.
    scene.step_clocks(ROTATION_MINUTES + 5)?;
    for text in FOR_ANNA {
        send(&scene.devices[1], text)?;
    }
    Ok(scene)
}

fn assert_recovered(scene: &Scene) -> Result<()> {
    for (device, expected) in scene.devices.iter().zip([&FOR_ANNA[..], &FOR_BEN[..]]) {
        let mut received = texts(device, "Home")?;
        received.retain(|text| expected.contains(&text.as_str()));
        assert_eq!(received, expected);
    }
    // Ben has lost what he got while the prekeys rotated, and nothing else is reported.
    for (device, expected) in scene
        .devices
        .iter()
        .zip(["memberRestored", "storeRestored"])
    {
        let issues = device.run_well(&["issues"])?;
        let codes = Vec::from_iter(issues.iter().map(|issue| &issue["issue"]));
        assert_eq!(codes, [expected]);
    }
    scene.assert_all_wrapped()
}

#[test]
fn restored_profile_recovers_between_daemons() -> Result<()> {
    let scene = scene_with_ben_restored()?;
    let daemons = scene.start_daemons()?;
    settle(&[&scene.devices[0], &scene.devices[1]])?;
    drop(daemons);
    assert_recovered(&scene)
}

#[test]
#[ignore = "slow"]
fn restored_profile_recovers_between_scheduled_commands() -> Result<()> {
    let mut scene = scene_with_ben_restored()?;
    for run in 2..=7 {
        scene.step_clocks(ROTATION_MINUTES + 5 * run)?;
        scene.both_send("every five minutes")?;
    }
    assert_recovered(&scene)
}
