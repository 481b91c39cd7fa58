//! Commands beside a daemon that has its own folders and umask, as a service may.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::process::{Command, Stdio};

use serde_json::Value;

use super::mounts::may_mount;
use super::{LARGE_BYTES, Pair, numbers, stdout};
use crate::program::Running;

/// The daemon gets an empty `tmp`, and may only read `home`.
const CONFINEMENT: &str = "mount -t tmpfs tmpfs tmp && mount --bind -o ro home home";

impl Pair {
    /// The program for `profile`, after a shell command in a mount namespace of its own.
    fn after(&self, setup: &str, profile: &str, arguments: &[&str]) -> Command {
        let inner = self.command(profile, arguments);
        let script = format!("{setup} && exec \"$@\"");
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", &script, "sh"]);
        command.arg(inner.get_program()).args(inner.get_args());
        command.env("SEALPOST_DISCOVERY", "off");
        command.env("SEALPOST_BACKUP_PASSPHRASE", "four plain words");
        command.env_remove("DBUS_SESSION_BUS_ADDRESS");
        command.current_dir(self.path(""));
        command
    }

    fn confined_daemon(&self, profile: &str, umask: &str) -> Running {
        for folder in ["tmp", "home"] {
            fs::create_dir_all(self.path(folder)).unwrap();
        }
        let setup = format!("{CONFINEMENT} && umask {umask}");
        let mut daemon = Running::spawn(&mut self.after(&setup, profile, &["--json", "daemon"]));
        daemon.wait_for_type("daemon_running");
        daemon
    }

    /// Creates a folder with a file, a private file, a script and a link.
    fn project(&self, name: &str) -> String {
        for (file, mode) in [("plain", 0o644), ("secret", 0o600), ("script", 0o755)] {
            let path = self.file(&format!("{name}/{file}"), file);
            fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
        }
        symlink("plain", self.path(name).join("link")).unwrap();
        fs::set_permissions(self.path(name), Permissions::from_mode(0o755)).unwrap();
        self.text(name)
    }

    /// The modes of a saved project and its three files, after checking their contents.
    fn modes(&self, name: &str) -> [u32; 4] {
        let folder = self.path(name);
        assert_eq!(fs::read_link(folder.join("link")).unwrap(), *"plain");
        assert_eq!(fs::read(folder.join("script")).unwrap(), b"script");
        let mode = |file| folder.join(file).metadata().unwrap().mode() & 0o777;
        [".", "plain", "secret", "script"].map(mode)
    }
}

#[test]
fn save_lands_in_the_callers_folder_under_the_callers_umask() {
    if !may_mount() {
        return;
    }
    let pair = Pair::new();
    pair.send(&pair.project("project"));
    for (daemons, callers, modes) in [
        ("022", "077", [0o700, 0o600, 0o600, 0o700]),
        ("077", "002", [0o775, 0o664, 0o600, 0o775]),
    ] {
        let _daemon = pair.confined_daemon("guest", daemons);
        for place in ["shared", "tmp", "home"] {
            let folder = format!("{place}/{callers}");
            let save = ["save", "--to", &folder];
            let mut save = pair.after(&format!("umask {callers}"), "guest", &save);
            // The second run finds the first one's files.
            for _ in 0..2 {
                let printed = String::from_utf8(stdout(save.output().unwrap())).unwrap();
                assert_eq!(printed.trim(), pair.text(&format!("{folder}/project")));
            }
            assert_eq!(pair.names(&folder), ["project"]);
            assert_eq!(pair.modes(&format!("{folder}/project")), modes, "{folder}");
        }
    }
}

#[test]
fn tail_saves_a_large_file_in_a_folder_that_the_daemon_does_not_see() {
    if !may_mount() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let _daemon = pair.confined_daemon("guest", "022");
    let mut tail = pair.start("guest", &["tail", "--save-to", &pair.text("tmp")]);
    tail.wait_for_type("connection");
    pair.send(&pair.file("large", &content));
    assert_eq!(tail.wait_for_type("saved")["path"], pair.text("tmp/large"));
    assert!(fs::read(pair.path("tmp/large")).unwrap() == content);
    assert_eq!(pair.names("tmp"), ["large"]);
}

#[test]
fn files_that_the_daemon_does_not_see_are_sent_with_their_attributes() {
    if !may_mount() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let _daemon = pair.confined_daemon("host", "022");
    let (project, large) = (pair.project("tmp/project"), pair.file("large", &content));
    symlink("/etc", pair.path("tmp/project/outside")).unwrap();
    let files = ["--file", &project, "--file", "-", "--file", &large];
    let arguments = [&["send", "--name", "piped", "--wait", "120"][..], &files].concat();
    let input = fs::File::open(pair.file("input", "piped")).unwrap();
    let mut send = pair.command("host", &arguments);
    let sent = send.stdin(Stdio::from(input)).output().unwrap();
    assert!(String::from_utf8_lossy(&sent.stderr).contains("project/outside"));
    stdout(sent);

    let mut save = pair.after("umask 022", "guest", &["save", "--to", "got"]);
    stdout(save.output().unwrap());
    assert_eq!(pair.modes("got/project"), [0o755, 0o644, 0o600, 0o755]);
    assert_eq!(fs::read(pair.path("got/piped")).unwrap(), b"piped");
    assert!(fs::read(pair.path("got/large")).unwrap() == content);
    let missing = ["send", "--file", &pair.text("tmp/missing")];
    pair.fail("host", &missing, 3, "file-missing");
}

#[test]
fn work_that_only_the_daemon_can_do_names_the_folder_that_it_does_not_see() {
    if !may_mount() {
        return;
    }
    let pair = Pair::new();
    let names = |said: &Value, path: &str| said.to_string().contains(&pair.text(path));
    pair.succeed("guest", &["group", "save-to", &pair.text("tmp/early")]);
    let mut backup = pair.after("true", "guest", &["backup", "tmp/earlier"]);
    stdout(backup.output().unwrap());
    let _daemon = pair.confined_daemon("guest", "022");
    pair.send(&pair.file("note", "hi"));
    pair.settle();
    let mut asked = pair.run("guest", &["group", "save-to"]);
    let warning = asked.errors.pop().unwrap();
    assert_eq!(warning["code"], "save-folder-out-of-reach");
    assert!(names(&warning, "tmp/early"), "{warning}");
    for folder in ["tmp", "tmp/late", "home"] {
        let save_to = ["group", "save-to", &pair.text(folder)];
        let error = pair.fail("guest", &save_to, 6, "save-folder-out-of-reach");
        assert!(names(&error, folder), "{error}");
    }

    let mut backup = pair.after("true", "guest", &["--json", "backup", "tmp/later"]);
    let error: Value = serde_json::from_slice(&backup.output().unwrap().stderr).unwrap();
    assert_eq!(error["code"], "backup-out-of-reach");
    assert!(names(&error, "tmp/later"), "{error}");
    let mut restore = pair.after("true", "guest", &["restore", "tmp/earlier"]);
    stdout(restore.output().unwrap());
}
