//! The command-line client and a real Secret Service.

mod migration;

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::{copy, texts};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::secret_service::{Prompter, Secrets};

#[test]
fn keys_are_in_the_keychain_where_there_is_one_and_never_made_anew() {
    let relay = RelayProcess::start().unwrap();
    let address = relay.address().unwrap();
    let desktop = Desktop::start(Keychain::Unlocked).unwrap();
    let mut device = Device::on_desktop(&desktop, "laptop", "Laptop").unwrap();
    assert_eq!(
        device.run_well(&["init"]).unwrap()[0]["key_store"],
        "keychain"
    );
    device
        .run_well(&["group", "new", "Home", "--relay", &address])
        .unwrap();
    let before = device.run_well(&["members"]).unwrap();
    assert!(
        !device.data().join("laptop/keys").exists(),
        "there is a key file as well"
    );

    // Where the keychain can't be reached, the group stays closed: no new identity is made.
    device.leave_desktop();
    let outcome = device.run(&["members"]).unwrap();
    assert_eq!(outcome.status.code(), Some(7));
    assert_eq!(outcome.error.unwrap()["code"], "keychain-missing");

    device.join_desktop(&desktop);
    assert_eq!(device.run_well(&["members"]).unwrap(), before);
}

#[test]
fn without_a_keychain_a_key_file_serves_as_under_cron() {
    let desktop = Desktop::start(Keychain::Missing).unwrap();
    let device = Device::on_desktop(&desktop, "server", "Server").unwrap();
    assert_eq!(
        device.run_well(&["init"]).unwrap()[0]["key_store"],
        "key file"
    );
    let keys = device.data().join("server/keys");
    let mode = std::os::unix::fs::PermissionsExt::mode(&keys.metadata().unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600);

    // One that others may read is refused, with its own text.
    let open = std::os::unix::fs::PermissionsExt::from_mode(0o644);
    fs::set_permissions(&keys, open).unwrap();
    let outcome = device.run(&["group", "list"]).unwrap();
    assert_eq!(outcome.status.code(), Some(7));
    assert_eq!(outcome.error.unwrap()["code"], "key-file-exposed");
}

/// A computer with the group Home, which has one text.
fn with_group(desktop: &Desktop) -> Result<Device> {
    let mut device = Device::on_desktop(desktop, "laptop", "Laptop")?;
    device.set_variable("SEALPOST_BACKUP_PASSPHRASE", "four plain words");
    device.run_well(&["group", "new", "Home"])?;
    device.run_well(&["send", "kept"])?;
    Ok(device)
}

fn folder(device: &Device) -> PathBuf {
    device.data().join(device.profile())
}

fn is_pending(device: &Device) -> bool {
    folder(device).join("secret.pending").exists()
}

/// Starts the device two minutes later, after which only the keychain has its secret.
fn confirm(device: &mut Device) -> Result<()> {
    device.step_clock(2)?;
    assert_eq!(texts(device, "Home")?, ["kept"]);
    assert!(!is_pending(device));
    Ok(())
}

fn refusal(device: &Device, arguments: &[&str]) -> Result<String> {
    let error = device.run(arguments)?.error.context("it has succeeded")?;
    Ok(error["code"].as_str().context("no code")?.to_owned())
}

fn issues(device: &Device) -> Result<Vec<String>> {
    let listed = device.run_well(&["issues"])?;
    Ok(listed
        .iter()
        .filter_map(|issue| Some(issue["issue"].as_str()?.to_owned()))
        .collect())
}

fn keyrings(desktop: &Desktop) -> Result<PathBuf> {
    let data = desktop
        .environment()
        .find(|(name, _)| *name == "XDG_DATA_HOME");
    Ok(PathBuf::from(data.context("no data folder")?.1).join("keyrings"))
}

/// Kills the keychain right after the first group, and again after later runs.
fn survives_lost_writes(keychain: Keychain) -> Result<()> {
    let mut desktop = Desktop::start(keychain)?;
    let mut device = with_group(&desktop)?;
    desktop.restart_keychain(keychain)?;
    if keychain == Keychain::Wallet {
        let found = Secrets::of(&desktop)?.read_all()?;
        assert!(
            found.is_empty(),
            "KWallet has written sooner than this test expects"
        );
    }
    assert_eq!(texts(&device, "Home")?, ["kept"]);
    assert!(is_pending(&device));
    migration::let_write(keychain);
    confirm(&mut device)?;
    device.run_well(&["group", "new", "Work"])?;
    device.run_well(&["send", "new", "--group", "Work"])?;
    desktop.restart_keychain(keychain)?;
    assert_eq!(texts(&device, "Work")?, ["new"]);
    assert!(device.run_well(&["issues", "--group", "Home"])?.is_empty());
    assert_eq!(
        Secrets::of(&desktop)?.read_all()?.len(),
        2,
        "the secret and the markers"
    );
    Ok(())
}

#[test]
fn gnome_keyring_may_be_killed_at_once() -> Result<()> {
    survives_lost_writes(Keychain::Unlocked)
}

#[test]
#[ignore = "slow"]
fn kwallet_may_be_killed_before_it_writes() -> Result<()> {
    survives_lost_writes(Keychain::Wallet)
}

/// The daemon starts first, and then outlives a restart of the keychain.
fn daemon_waits(keychain: Keychain) -> Result<()> {
    let mut desktop = Desktop::start(keychain)?;
    let mut device = with_group(&desktop)?;
    migration::let_write(keychain);
    confirm(&mut device)?;
    desktop.restart_keychain(Keychain::Missing)?;
    assert_eq!(refusal(&device, &["check"])?, "keychain-missing");
    let mut daemon = device.start(&["daemon", "--relay-host", "127.0.0.1"])?;
    let has_said = |code| wait_until(code, || daemon.logged().ok()?.contains(code).then_some(()));
    has_said("keychain-missing")?;
    if keychain == Keychain::Unlocked {
        desktop.restart_keychain(Keychain::Locked)?;
        has_said("keychain-locked")?;
        assert_eq!(refusal(&device, &["check"])?, "keychain-locked");
    }
    desktop.restart_keychain(keychain)?;
    daemon.wait_for("daemon_running")?;
    for (name, keychain) in [("Work", keychain), ("Club", Keychain::Missing)] {
        desktop.restart_keychain(keychain)?;
        device.run_well(&["group", "new", name])?;
    }
    assert_eq!(texts(&device, "Home")?, ["kept"]);
    Ok(())
}

#[test]
fn daemon_waits_for_gnome_keyring() -> Result<()> {
    daemon_waits(Keychain::Unlocked)
}

#[test]
#[ignore = "slow"]
fn daemon_waits_for_kwallet() -> Result<()> {
    daemon_waits(Keychain::Wallet)
}

#[test]
fn command_gives_up_on_a_prompt_that_nobody_answers() -> Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let device = with_group(&desktop)?;
    desktop.restart_keychain(Keychain::Locked)?;
    let prompter = Prompter::start(&desktop, std::time::Duration::from_hours(1))?;
    assert_eq!(refusal(&device, &["send", "late"])?, "keychain-locked");
    assert_eq!(prompter.times_asked(), 1);
    Ok(())
}

#[test]
fn copied_keyring_and_one_that_is_not_the_default_open_the_profile() -> Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let mut device = with_group(&desktop)?;
    confirm(&mut device)?;
    let keyrings = keyrings(&desktop)?;
    // The copy stays locked.
    fs::copy(
        keyrings.join("login.keyring"),
        keyrings.join("copy.keyring"),
    )?;
    desktop.restart_keychain(Keychain::Unlocked)?;
    assert_eq!(texts(&device, "Home")?, ["kept"]);
    Secrets::of(&desktop)?.double_all()?;
    assert_eq!(texts(&device, "Home")?, ["kept"]);
    Secrets::of(&desktop)?.unset_default()?;
    assert_eq!(texts(&device, "Home")?, ["kept"]);
    assert_eq!(issues(&device)?, [""; 0]);
    assert_eq!(texts(&with_group(&desktop)?, "Home")?, ["kept"]);
    Ok(())
}

#[test]
fn running_keychain_without_a_keyring_is_not_passed_over_for_a_key_file() -> Result<()> {
    let mut desktop = Desktop::start(Keychain::Missing)?;
    desktop.restart_keychain(Keychain::Locked)?;
    let mut device = Device::bare("laptop")?;
    device.join_desktop(&desktop);
    let code = refusal(&device, &["init"])?;
    // On a slow machine, a prompt that can't be shown looks like a dismissed one.
    assert!(
        ["keychain-locked", "keychain-dismissed"].contains(&code.as_str()),
        "{code}"
    );
    assert!(!folder(&device).join("keys").exists());
    Ok(())
}

#[test]
fn backup_restored_after_a_reset_keyring_works_and_so_does_the_old_keyring() -> Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let mut device = with_group(&desktop)?;
    confirm(&mut device)?;
    let backup = device.folder().join("nightly").display().to_string();
    device.run_well(&["backup", &backup])?;
    let (keyrings, old) = (keyrings(&desktop)?, desktop.folder().join("old keyrings"));
    desktop.restart_keychain(Keychain::Missing)?;
    fs::rename(&keyrings, &old)?;
    desktop.restart_keychain(Keychain::Unlocked)?;
    assert_eq!(refusal(&device, &["messages"])?, "keys-missing");
    assert_eq!(
        device.run_well(&["restore", &backup])?[0]["continued"],
        serde_json::json!([2])
    );
    let mut daemon = device.start(&["daemon", "--relay-host", "127.0.0.1"])?;
    daemon.wait_for("daemon_running")?;
    device.run_well(&["send", "again", "--group", "Home"])?;
    assert_eq!(texts(&device, "Home")?, ["kept", "again"]);
    assert_eq!(
        device.run_well(&["status", "--group", "Home"])?[0]["relay"],
        "answers"
    );

    // The running daemon notices that the old secret is back.
    desktop.restart_keychain(Keychain::Missing)?;
    fs::remove_dir_all(&keyrings)?;
    fs::rename(&old, &keyrings)?;
    desktop.restart_keychain(Keychain::Unlocked)?;
    assert_eq!(
        wait_until("the old group", || texts(&device, "1").ok())?,
        ["kept"]
    );
    Ok(())
}

#[test]
fn restored_folder_is_noticed_and_a_moved_one_is_not() -> Result<()> {
    let desktop = Desktop::start(Keychain::Unlocked)?;
    let mut device = with_group(&desktop)?;
    confirm(&mut device)?;
    let (mut moved, yesterday) = (Device::bare("renamed")?, desktop.folder().join("yesterday"));
    moved.join_desktop(&desktop);
    copy(&folder(&device), &yesterday)?;
    device.run_well(&["send", "later"])?;
    copy(&folder(&device), &folder(&moved))?;
    assert_eq!(texts(&moved, "Home")?, ["kept", "later"]);
    assert_eq!(issues(&moved)?, [""; 0]);
    fs::remove_dir_all(folder(&moved))?;
    fs::rename(yesterday, folder(&moved))?;
    assert_eq!(issues(&moved)?, ["storeRestored"]);
    Ok(())
}
