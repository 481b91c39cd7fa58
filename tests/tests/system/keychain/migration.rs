//! The keys of every release move out of a keychain, whenever the program or the keychain is killed.

use std::fs;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::Result;
use sealpost_engine::keys::{KeyFileStore, KeyItemName, KeyStore as _, key_file};
use sealpost_engine::profile::{KeyStoreKind, Profile};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::{GROUP, KeptData, texts};
use sealpost_tests::fixtures::secret_service::Secrets;

use super::{folder, is_pending};

/// Waits until KWallet has written its file, which nothing announces.
pub(super) fn let_write(keychain: Keychain) {
    if keychain == Keychain::Wallet {
        sleep(Duration::from_secs(7));
    }
}

/// Returns a release's device, with its keys where that release kept them on a desktop.
fn in_keychain(kept: &KeptData, desktop: &Desktop) -> Result<Device> {
    let mut device = kept.device("phone")?;
    for (name, value) in desktop.environment() {
        device.set_variable(name, value);
    }
    let profile = Profile::open(&device.data(), device.profile())?;
    let (id, file) = (profile.id(), KeyFileStore::open(&profile.key_file_path())?);
    let groups = profile.namespaces()?.into_iter();
    let groups = groups.map(|group| KeyItemName::group(&id, &group));
    for name in groups.chain(KeyItemName::of_profile(&id)) {
        if let Some(item) = file.load(&name)? {
            Secrets::of(desktop)?.add(name.as_str(), item.as_bytes())?;
        }
    }
    profile.set_key_store(KeyStoreKind::Keychain)?;
    key_file::remove(&profile.key_file_path())?;
    Ok(device)
}

#[track_caller]
fn assert_whole(kept: &KeptData, device: &Device) -> Result<()> {
    assert_eq!(
        device.run_well(&["check"])?.pop().unwrap_or_default()["type"],
        "checked"
    );
    assert_eq!(texts(device, GROUP)?, kept.contents()?.phone);
    assert_eq!(device.run_well(&["link", "list"])?.len(), 1);
    Ok(())
}

/// Kills a command, or the keychain under it, at `kills` moments that are spread over its run.
fn interrupt(
    desktop: &mut Desktop,
    keychain: Keychain,
    device: &Device,
    run: Duration,
    kills: u32,
) -> Result<()> {
    for kill in 0..kills {
        let mut command = device.start(&["check"])?;
        sleep(run * kill / kills);
        match kill % 2 {
            0 => command.kill(),
            _ => desktop.restart_keychain(keychain)?,
        }
    }
    Ok(())
}

fn migrates(kept: &KeptData, keychain: Keychain, kills: u32) -> Result<()> {
    let mut desktop = Desktop::start(keychain)?;
    if keychain == Keychain::Wallet {
        // KWallet calls a collection locked until a program has asked to unlock it.
        Device::on_desktop(&desktop, "other", "Other")?.run_well(&["group", "new", "Other"])?;
    }
    let began = Instant::now();
    kept.device("phone")?.run_well(&["check"])?;
    let run = began.elapsed();
    let mut device = in_keychain(kept, &desktop)?;
    let old = Secrets::of(&desktop)?.read_all()?;
    let_write(keychain);
    interrupt(&mut desktop, keychain, &device, run, kills)?;
    assert_whole(kept, &device)?;
    assert!(is_pending(&device));
    assert_eq!(
        Secrets::of(&desktop)?.read_all()?.len(),
        old.len() + 1,
        "the old items stay"
    );
    let_write(keychain);
    device.step_clock(kept.minutes()? + 5)?;
    interrupt(&mut desktop, keychain, &device, run, kills)?;
    assert_whole(kept, &device)?;
    assert!(!is_pending(&device));
    if kills == 0 {
        assert_eq!(
            Secrets::of(&desktop)?.read_all()?.len(),
            2,
            "the secret and the markers"
        );
    }
    desktop.restart_keychain(keychain)?;
    assert_whole(kept, &device)
}

#[test]
fn keys_of_every_release_leave_gnome_keyring() -> Result<()> {
    KeptData::all()?
        .iter()
        .try_for_each(|kept| migrates(kept, Keychain::Unlocked, 0))
}

#[test]
fn keys_of_every_release_leave_a_key_file() -> Result<()> {
    for kept in KeptData::all()? {
        let device = kept.device("phone")?;
        let size = || fs::metadata(folder(&device).join("keys")).map(|file| file.len());
        let before = size()?;
        assert_whole(&kept, &device)?;
        assert!(size()? < before / 2 && !is_pending(&device));
        assert_whole(&kept, &device)?;
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn migration_from_gnome_keyring_survives_kills() -> Result<()> {
    KeptData::all()?
        .iter()
        .try_for_each(|kept| migrates(kept, Keychain::Unlocked, 20))
}

#[test]
#[ignore = "slow"]
fn migration_from_kwallet_survives_kills() -> Result<()> {
    KeptData::all()?
        .iter()
        .try_for_each(|kept| migrates(kept, Keychain::Wallet, 12))
}
