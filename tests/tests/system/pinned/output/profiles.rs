//! Profiles, bad arguments and backups.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use sealpost_tests::fixtures::device_process::Device;

use super::transcript::Transcript;
use super::{PROFILE, device, profile_file};
use crate::pinned::Relay;

#[test]
#[ignore = "slow"]
fn output_remains() {
    let t = Transcript::default();
    t.play(profiles);
    t.play(bad_arguments);
    t.play(daemon);
    t.play(manuals);
    t.play(backups);
    t.play(stored_files);
    t.assert_includes("profiles.txt");
}

fn profiles(t: &Transcript) {
    let relay = Relay::start();
    let anna = Device::bare(PROFILE).unwrap();
    t.run(&anna, "group list", &[]);
    t.run(&anna, "init --name {} --key-store file", &[" "]);
    t.run(&anna, "init --name Anna --key-store file", &[]);
    t.run(&anna, "init --key-store passphrase", &[]);
    t.run(&anna, "messages", &[]);
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    t.run(&anna, "compare", &[]);
    t.run_with_full_output(&anna, &["group", "list"]);

    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect_where("connection", |line| line["state"] == "connected");
    tail.stop();

    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "messages", &[]);
    t.run(&anna, "messages --group Notes", &[]);
    t.run(&anna, "messages --group 7", &[]);

    let keys = profile_file(&anna, "keys");
    fs::set_permissions(&keys, fs::Permissions::from_mode(0o644)).unwrap();
    t.run(&anna, "messages --group 1", &[]);
    fs::set_permissions(&keys, fs::Permissions::from_mode(0o600)).unwrap();
    // An intact second copy would repair the first.
    fs::remove_file(profile_file(&anna, "keys.copy")).unwrap();
    fs::write(&keys, "not a key file").unwrap();
    t.run(&anna, "messages --group 1", &[]);
    fs::remove_file(&keys).unwrap();
    t.run(&anna, "messages --group 1", &[]);
    for contents in [r#"{"format":9999}"#, "not JSON"] {
        for file in ["profile.json", "profile.json.copy"] {
            fs::write(profile_file(&anna, file), contents).unwrap();
        }
        t.run(&anna, "group list", &[]);
    }
}

fn bad_arguments(t: &Transcript) {
    let anna = device("Anna");
    for line in [
        "no-such-command",
        "pair --cancel",
        "join",
        "join not-an-invitation",
        "join 7-zzzzzz-qqqqqq",
        "group new Home --relay example.invalid",
        "group new Home --relay trueseal://127.0.0.1",
        "group new Home --relay trueseal://zz@127.0.0.1",
        "link new --relay ftp://127.0.0.1",
        "link join http://127.0.0.1/",
        "link send hello",
        "link send hello --link nobody",
        "wormhole receive 7 --relay http://127.0.0.1",
        "wormhole keep send hello",
        "wormhole keep send hello --wormhole nobody",
        "send -",
    ] {
        t.run(&anna, line, &[]);
    }
}

fn daemon(t: &Transcript) {
    let anna = device("Anna");
    let mut daemon = t.start(&anna, "daemon", &[]);
    daemon.expect("daemon_running");
    t.run(&anna, "daemon", &[]);
    daemon.command.terminate().unwrap();
    daemon.expect("daemon_stopped");
    daemon.finish();
}

/// Neither command prints JSON, so only their exit codes are recorded.
fn manuals(t: &Transcript) {
    let anna = Device::bare(PROFILE).unwrap();
    t.start(&anna, "completions bash", &[]).finish();
    t.run(&anna, "man {}", &[anna.folder().to_str().unwrap()]);
}

fn backups(t: &Transcript) {
    let relay = Relay::start();
    let anna = device("Anna");
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [backup, right, wrong, short, missing] =
        ["backup", "right", "wrong", "short", "missing"].map(path);
    fs::write(&right, "the passphrase of this backup").unwrap();
    fs::write(&wrong, "some other long passphrase").unwrap();
    fs::write(&short, "x").unwrap();
    t.run(
        &anna,
        "backup {} --passphrase-file {}",
        &[&backup, &missing],
    );
    t.run(&anna, "backup {} --passphrase-file {}", &[&backup, &short]);
    t.run(&anna, "backup {} --passphrase-file {}", &[&backup, &right]);
    t.run(&anna, "restore {} --passphrase-file {}", &[&backup, &wrong]);
    t.run(
        &anna,
        "restore {} --passphrase-file {}",
        &[&missing, &right],
    );
    t.run(&anna, "restore {} --passphrase-file {}", &[&wrong, &right]);
    t.run(&anna, "restore {} --passphrase-file {}", &[&backup, &right]);
}

fn stored_files(t: &Transcript) {
    let (relay, anna) = (Relay::start(), device("Anna"));
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [small, large, inbox, backup, passphrase] =
        ["small", "large", "inbox", "backup", "passphrase"].map(path);
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "group save-to {}", &[&inbox]);
    t.run(&anna, "group save-to --off", &[]);

    fs::write(&small, "contents").unwrap();
    fs::File::create(&large).unwrap().set_len(26 << 20).unwrap();
    for file in [&small, &large] {
        t.start(&anna, "send --files {} --caption hello", &[file])
            .finish();
    }
    t.run(&anna, "storage", &[]);
    t.run(&anna, "storage --keep-once on", &[]);
    // Without its copy and its original, the backup will lack the file.
    let position = anna.run_well(&["files"]).unwrap()[1]["position"].to_string();
    anna.run_well(&["files", "free", &position, "--yes"])
        .unwrap();
    fs::remove_file(large).unwrap();
    fs::write(&passphrase, "the passphrase of this backup").unwrap();
    let values = [backup.as_str(), &passphrase];
    t.run(
        &anna,
        "backup {} --with-files --passphrase-file {}",
        &values,
    );
    t.run(&anna, "restore {} --passphrase-file {}", &values);
}
