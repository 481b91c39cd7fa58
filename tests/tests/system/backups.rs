//! Backups with files on the command line: in files and pipes, with and without a daemon.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, admit, pair};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::settle::settle;
use serde_json::{Value, json};

const PASSPHRASE_VARIABLE: &str = "SEALPOST_BACKUP_PASSPHRASE";

/// The group Home, in which `old` has sent a photo as the first message.
struct Scene {
    host: Device,
    old: Device,
    photo: PathBuf,
    backup: String,
    relay: RelayProcess,
}

impl Scene {
    fn new(photo_bytes: u64) -> anyhow::Result<Self> {
        let relay = RelayProcess::start_with(&FILES_ON)?;
        let (host, old) = (device("Host")?, device("Old")?);
        pair(&host, &old, "Home", &relay.address()?)?;
        let photo = old.folder().join("photo.raw");
        write_random(&photo, photo_bytes)?;
        old.run_well(&["send", "--file", &photo.to_string_lossy()])?;
        let backup = old.folder().join("backup").display().to_string();
        Ok(Self {
            host,
            old,
            photo,
            backup,
            relay,
        })
    }

    /// Backs `old` up into a file, and restores that on a new device.
    fn restored(&self) -> anyhow::Result<Device> {
        self.old
            .run_well(&["backup", &self.backup, "--with-files"])?;
        let new = device("New")?;
        new.run_well(&["restore", &self.backup])?;
        Ok(new)
    }

    /// Pipes a backup of `old` into `restore SOURCE`. Returns both commands' outputs.
    fn pipe(&self, to: &Device, source: &str) -> anyhow::Result<(Output, Output)> {
        let mut backup = self.old.command(&["backup", "-", "--with-files"]).spawn()?;
        let pipe = backup.stdout.take().context("no output")?;
        let restored = to.command(&["restore", source]).stdin(pipe).output()?;
        Ok((backup.wait_with_output()?, restored))
    }
}

fn device(name: &str) -> anyhow::Result<Device> {
    let mut device = Device::new("cli", name)?;
    device.set_variable(PASSPHRASE_VARIABLE, "four plain words");
    // A log would fill the error pipe of a command that nobody reads yet.
    device.use_default_log();
    Ok(device)
}

/// Saves the file at `position` into a new folder, and compares it with `original`.
fn check_file(device: &Device, position: &str, original: &Path) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    device.run_well(&["save", position, "--to", &folder.path().to_string_lossy()])?;
    let saved = folder.path().join(original.file_name().context("no name")?);
    ensure!(digest(&saved)? == digest(original)?, "the file differs");
    Ok(())
}

/// The values of one field in the objects of one type.
fn fields(said: &[Value], kind: &str, field: &str) -> Value {
    let objects = said.iter().filter(|object| object["type"] == kind);
    objects.map(|object| object[field].clone()).collect()
}

/// Lets `guest` join with further arguments, and passes the whole history on.
fn join_with_history(host: &Device, guest: &Device, arguments: &[&str]) -> anyhow::Result<()> {
    let mut inviting = host.start(&["pair", "--accept", "--history", "all"])?;
    let invitation = inviting.wait_for("invitation")?;
    let mut join = vec![
        "join",
        invitation["link"].as_str().context("no link")?,
        "--yes",
    ];
    join.extend(arguments);
    guest.run_well(&join)?;
    ensure!(inviting.wait()?.success(), "pairing failed");
    Ok(())
}

#[test]
fn restored_group_continues_with_its_files_and_without_deleted_messages() -> anyhow::Result<()> {
    let scene = Scene::new(100_000)?;
    scene.old.run_well(&["send", "deleted"])?;
    scene.old.run_well(&["delete", "2", "--local"])?;
    let new = scene.restored()?;
    check_file(&new, "1", &scene.photo)?;

    scene.host.run_well(&["send", "after the backup"])?;
    let has = |device: &Device, text: &str| {
        let said = device.run_well(&["messages"]).ok()?;
        Some(said.iter().any(|message| message["text"] == text))
    };
    assert_eq!(has(&scene.host, "deleted"), Some(true));
    join_with_history(&scene.host, &new, &[])?;
    new.run_well(&["send", "--group", "Home", "back again"])?;
    let _daemon = new.start_daemon()?;
    settle(&[&new])?;
    assert_eq!(has(&new, "after the backup"), Some(true));
    assert_eq!(has(&new, "deleted"), Some(false));
    check_file(&new, "1", &scene.photo)
}

#[test]
#[ignore = "slow"]
fn invitation_from_an_unknown_device_continues_only_a_named_group() -> anyhow::Result<()> {
    let scene = Scene::new(10)?;
    let (new, stranger, later) = (scene.restored()?, device("Stranger")?, device("Later")?);
    pair(&stranger, &new, "Work", &scene.relay.address()?)?;
    let statuses = || {
        anyhow::Ok(fields(
            &new.run_well(&["group", "list"])?,
            "group",
            "status",
        ))
    };
    assert_eq!(statuses()?, json!(["notJoined", "member"]));

    admit(&scene.host, &later)?;
    join_with_history(&later, &new, &["--group", "Home"])?;
    assert_eq!(statuses()?, json!(["member", "member"]));
    Ok(())
}

#[test]
fn backup_passes_through_a_pipe_with_and_without_daemons() -> anyhow::Result<()> {
    let scene = Scene::new(1_200_000)?;
    for (has_daemons, source) in [(false, "-"), (true, "/dev/stdin")] {
        let new = device("New")?;
        let _daemons = match has_daemons {
            true => vec![scene.old.start_daemon()?, new.start_daemon()?],
            false => Vec::new(),
        };
        let (backup, restore) = scene.pipe(&new, source)?;
        ensure!(backup.status.success(), "{backup:?}");
        ensure!(restore.status.success(), "{restore:?}");
        assert!(String::from_utf8(backup.stderr)?.contains("backup_files"));
        check_file(&new, "1", &scene.photo)?;
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn broken_pipes_fail_and_leave_the_daemons_usable() -> anyhow::Result<()> {
    // The photo is larger than all buffers between the two jobs.
    let (scene, mut new) = (Scene::new(12 << 20)?, device("New")?);
    let _daemons = [scene.old.start_daemon()?, new.start_daemon()?];
    let check_refused = |restore: Output, code: &str| {
        let has_code = String::from_utf8_lossy(&restore.stderr).contains(code);
        assert!(has_code && !restore.status.success(), "{restore:?}");
    };

    let mut killed = scene
        .old
        .command(&["backup", "-", "--with-files"])
        .spawn()?;
    let mut start = vec![0; 2 << 20];
    killed
        .stdout
        .as_mut()
        .context("no output")?
        .read_exact(&mut start)?;
    killed.kill()?;
    killed.wait()?;
    fs::write(&scene.backup, start)?;
    let input = fs::File::open(&scene.backup)?;
    check_refused(
        new.command(&["restore", "-"]).stdin(input).output()?,
        "backup-cut-off",
    );

    new.set_variable(PASSPHRASE_VARIABLE, "four other words");
    for (to, code) in [(&new, "backup-passphrase"), (&scene.old, "backup-running")] {
        let (backup, restore) = scene.pipe(to, "-")?;
        assert!(!backup.status.success(), "{backup:?}");
        check_refused(restore, code);
    }
    assert!(new.run_well(&["group", "list"])?.is_empty());
    assert!(!new.data().join("cli/restore.new").exists());
    scene.old.run_well(&["backup", &scene.backup]).map(drop)
}

/// Starts a backup, and waits until it reports progress. Nobody reads its output.
fn start_backup(device: &Device, to: &str) -> anyhow::Result<OwnedProcess> {
    let mut command = device.command(&["backup", to, "--with-files"]);
    let mut backup = OwnedProcess::start("backup", &mut command)?;
    let errors = backup.child().stderr.as_mut().context("no error output")?;
    let has_progress = BufReader::new(errors)
        .lines()
        .map_while(Result::ok)
        .any(|line| line.contains("progress"));
    ensure!(has_progress, "the backup ended early");
    Ok(backup)
}

fn succeeds(mut process: OwnedProcess) -> anyhow::Result<bool> {
    Ok(wait_until("the command's end", || process.status())?.success())
}

#[test]
#[ignore = "slow"]
fn piped_backup_that_holds_the_profile_blocks_no_other_command() -> anyhow::Result<()> {
    let scene = Scene::new(6 << 20)?;
    let old = &scene.old;
    let run = |command: &mut Command| succeeds(OwnedProcess::start("command", command)?);
    old.run_well(&["group", "new", "Work", "--relay", &scene.relay.address()?])?;

    let mut backup = start_backup(old, "-")?;
    assert!(run(&mut old.command(&["receipts"]))?);
    assert!(!run(&mut old.command(&["send", "which group?"]))?);
    let mut send = old.command(&["send", "--group", "Work", "--file", "-", "--name", "b"]);
    send.stdin(backup.child().stdout.take().context("no output")?);
    assert!(run(&mut send)?);
    assert!(succeeds(backup)?);

    let mut abandoned = start_backup(old, "-")?;
    let queued = start_backup(old, &scene.backup)?;
    drop(abandoned.child().stdout.take());
    assert!(succeeds(queued)?);
    assert!(!succeeds(abandoned)?);
    Ok(())
}

#[test]
#[ignore = "slow"]
fn saved_files_are_included_unless_they_have_changed_or_are_gone() -> anyhow::Result<()> {
    let scene = Scene::new(10)?;
    let saved = scene.old.folder().join("saved");
    for (position, name) in [("2", "changed"), ("3", "gone"), ("4", "same")] {
        let source = scene.host.folder().join(name);
        write_random(&source, 1_100_000)?;
        scene
            .host
            .run_well(&["send", "--file", &source.to_string_lossy()])?;
        scene
            .old
            .run_well(&["save", position, "--to", &saved.to_string_lossy()])?;
    }
    // The host hasn't downloaded the photo, so its copy goes only by name.
    scene.old.run_well(&["files", "free", "1", "--yes"])?;
    scene.old.run_well(&["files", "free"])?;
    // The change is in the second chunk, so the first is in the backup before it is noticed.
    let mut bytes = fs::read(saved.join("changed"))?;
    bytes[1_099_999] ^= 1;
    fs::write(saved.join("changed"), bytes)?;
    fs::remove_file(saved.join("gone"))?;
    fs::remove_file(&scene.photo)?;

    let said = scene
        .old
        .run_well(&["backup", &scene.backup, "--with-files"])?;
    let missing = fields(&said, "backup_missing", "names");
    assert_eq!(missing, json!([["photo.raw"], ["changed"], ["gone"]]));
    let new = device("New")?;
    new.run_well(&["restore", &scene.backup])?;
    let kept = fields(&new.run_well(&["files"])?, "transfer", "is_kept");
    assert_eq!(kept, json!([false, false, false, true]));
    check_file(&new, "4", &scene.host.folder().join("same"))
}
