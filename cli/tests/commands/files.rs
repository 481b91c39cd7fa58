//! Sending and saving files.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

mod captions;
#[cfg(target_os = "linux")]
mod confined_daemon;
#[cfg(target_os = "linux")]
mod drives;
#[cfg(target_os = "linux")]
mod folders;
mod last_copy;
#[cfg(target_os = "linux")]
mod mounts;
mod pipes;
mod saving_again;

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::program::{Ended, Running, paired_with_ports, program, relay_on, settle};

/// Above the size up to which files are copied before their upload, and downloaded at once.
const LARGE_BYTES: usize = 26 << 20;

/// The profiles `host` and `guest` in one group.
struct Pair {
    relay: Option<Running>,
    ports: [String; 2],
    folder: TempDir,
}

impl Pair {
    fn new() -> Self {
        Self::in_folder(tempfile::tempdir().unwrap())
    }

    fn in_folder(folder: TempDir) -> Self {
        let (relay, ports) = paired_with_ports(folder.path());
        Self {
            relay: Some(relay),
            ports,
            folder,
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().canonicalize().unwrap().join(name)
    }

    fn text(&self, name: &str) -> String {
        self.path(name).to_str().unwrap().to_owned()
    }

    /// Creates a file, and returns its path.
    fn file(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), content).unwrap();
        self.text(name)
    }

    /// A command for a person, in the test's folder.
    fn command(&self, profile: &str, arguments: &[&str]) -> Command {
        let mut command = program(self.folder.path());
        command.args(["--profile", profile]).args(arguments);
        command.current_dir(self.folder.path());
        command
    }

    fn start(&self, profile: &str, arguments: &[&str]) -> Running {
        Running::start(self.folder.path(), profile, arguments)
    }

    fn daemon(&self, profile: &str) -> Running {
        let mut daemon = self.start(profile, &["daemon"]);
        daemon.wait_for_type("daemon_running");
        daemon
    }

    /// Waits for the guest's daemon.
    fn settle(&self) {
        settle(self.folder.path(), &["guest"]);
    }

    #[cfg(target_os = "linux")]
    #[track_caller]
    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap()
    }

    fn run(&self, profile: &str, arguments: &[&str]) -> Ended {
        Ended::run(self.folder.path(), profile, arguments)
    }

    #[track_caller]
    fn succeed(&self, profile: &str, arguments: &[&str]) -> Vec<Value> {
        let ended = self.run(profile, arguments);
        assert_eq!(ended.exit, 0, "{ended:?}");
        ended.said
    }

    #[track_caller]
    fn fail(&self, profile: &str, arguments: &[&str], exit: i32, code: &str) -> Value {
        let mut ended = self.run(profile, arguments);
        let error = ended.errors.pop().unwrap_or_default();
        let found = (ended.exit, error["code"].as_str());
        assert_eq!(found, (exit, Some(code)), "{arguments:?}: {error}");
        error
    }

    #[track_caller]
    fn send(&self, path: &str) {
        self.succeed("host", &["send", "--file", path, "--wait", "120"]);
    }

    fn names(&self, folder: &str) -> Vec<String> {
        let children = fs::read_dir(self.path(folder)).unwrap();
        let name = |child: fs::DirEntry| child.file_name().into_string().unwrap();
        let mut names: Vec<_> = children.map(Result::unwrap).map(name).collect();
        names.sort();
        names
    }

    /// Puts the host's copies on a disk that is smaller than the reserve which a large one leaves.
    #[cfg(target_os = "linux")]
    fn deny_host_large_copies(&self) -> mounts::Mount {
        mounts::Mount::tmpfs("size=200m,mode=700", &self.path("host/files"))
    }

    /// Leaves a large upload queued and not begun, with the relay running. Returns its position.
    fn queue_large(&mut self, content: &[u8]) -> String {
        let path = self.file("large.bin", content);
        self.relay = None;
        let send = ["send", "--file", &path, "--wait", "0"];
        let error = self.fail("host", &send, 10, "transfer-unfinished");
        let listed = self.succeed("host", &["files"]);
        let position = listed.last().unwrap()["position"].to_string();
        let advice = format!("`sealpost files resume {position}`");
        assert!(error["action"].as_str().unwrap().contains(&advice));
        self.relay = Some(relay_on(self.folder.path(), &self.ports).0);
        position
    }
}

fn numbers(bytes: usize) -> Vec<u8> {
    let block: Vec<u8> = (0..65_521_u32).map(|index| (index % 251) as u8).collect();
    let mut content = block.repeat(bytes.div_ceil(block.len()));
    content.truncate(bytes);
    content
}

#[track_caller]
fn stdout(output: Output) -> Vec<u8> {
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    output.stdout
}

#[test]
fn files_and_folders_arrive_with_their_caption_and_are_saved_once() {
    let pair = Pair::new();
    pair.file("album/2026/ä b.txt", "inner");
    pair.file("note.txt", "");
    // The holder has another working folder.
    let mut daemon = pair.start("host", &["daemon"]);
    daemon.wait_for_type("daemon_running");
    let send = ["send", "--file", "album", "--file", "note.txt", "Holiday"];
    let wait = ["--wait", "120"];
    stdout(pair.command("host", &send).args(wait).output().unwrap());

    let listed = pair.succeed("guest", &["files"]);
    assert_eq!(listed[0]["caption"], "Holiday");
    let album = json!({ "name": "album", "bytes": 5, "is_folder": true });
    assert_eq!(listed[0]["items"][0], album);
    let message = &pair.succeed("guest", &["messages"])[0];
    assert_eq!(message["files"]["file_count"], 2);

    pair.file("out/note.txt", "mine");
    for already in [false, true] {
        let saved = pair.succeed("guest", &["save", "--to", &pair.text("out")]);
        assert_eq!(saved[1]["path"], pair.text("out/note (2).txt"));
        assert_eq!(saved[1]["already"], already);
        assert_eq!(pair.names("out"), ["album", "note (2).txt", "note.txt"]);
    }
    assert_eq!(
        fs::read(pair.path("out/album/2026/ä b.txt")).unwrap(),
        b"inner"
    );
    pair.fail("guest", &["save", "--to", "-"], 3, "save-not-one-file");
    pair.fail("guest", &["save", "--name", "x"], 3, "save-name");
}

#[test]
fn pipe_arrives_byte_for_byte_and_save_takes_the_newest() {
    let pair = Pair::new();
    for bytes in [(2 << 20) + 1, 1 << 20, 0] {
        let content = numbers(bytes);
        let input = File::open(pair.file("input", &content)).unwrap();
        let send = ["send", "--file", "-", "--name", "data", "--wait", "120"];
        stdout(pair.command("host", &send).stdin(input).output().unwrap());
        let saved = pair.command("guest", &["save", "--to", "-"]).output();
        assert!(stdout(saved.unwrap()) == content, "{bytes} bytes");
    }
}

/// The backlog is larger than what the relay writes in one round, and than the engine's queue.
#[test]
fn save_finds_the_newest_files_behind_a_backlog() {
    let pair = Pair::new();
    pair.send(&pair.file("old.txt", "old"));
    let mut tail = pair.start("host", &["tail", "--stdin"]);
    tail.queue(&"x".repeat(2_000), 300);
    pair.send(&pair.file("new.txt", "new"));
    pair.succeed("guest", &["save", "--to", &pair.text("out")]);
    assert_eq!(pair.names("out"), ["new.txt"]);
}

#[test]
fn tail_saves_each_transfer_once_across_kills() {
    let pair = Pair::new();
    let content = numbers(LARGE_BYTES);
    pair.send(&pair.file("a/same.txt", "one"));
    pair.send(&pair.file("large.bin", &content));
    pair.send(&pair.file("b/same.txt", "two"));
    let tail = ["tail", "--save-to", &pair.text("out"), "--count", "3"];
    for kill_at in ["message", "saved"] {
        pair.start("guest", &tail).wait_for_type(kill_at);
    }
    pair.succeed("guest", &tail);
    assert_eq!(pair.names("out"), ["large.bin", "same (2).txt", "same.txt"]);
    assert!(fs::read(pair.path("out/large.bin")).unwrap() == content);

    let printed = pair.succeed("guest", &tail);
    let saved = printed.iter().filter(|report| report["already"] == true);
    assert_eq!(saved.count(), 3);

    // What a script has taken away doesn't come back, and isn't reported as being there.
    fs::remove_dir_all(pair.path("out")).unwrap();
    let ended = pair.run("guest", &tail);
    let is_note = |note: &&Value| note["code"] == "saved-and-changed";
    assert_eq!(
        (ended.exit, ended.errors.iter().filter(is_note).count()),
        (0, 3)
    );
    assert!(ended.said.iter().all(|report| report["type"] != "saved"));
    assert_eq!(pair.names("out"), [""; 0]);
}

#[test]
fn unfinished_upload_holds_back_no_text_and_is_resumed() {
    let mut pair = Pair::new();
    let content = numbers(LARGE_BYTES);
    let position = pair.queue_large(&content);
    let paused = pair.succeed("host", &["files", "pause", &position]);
    assert_eq!(paused[0]["state"], "paused");
    pair.succeed("host", &["send", "after the file", "--wait", "120"]);

    let tail = ["tail", "--save-to", &pair.text("out"), "--count", "2"];
    let mut tail = pair.start("guest", &tail);
    tail.wait_for(|report| report["text"] == "after the file");
    assert!(!pair.path("out/large.bin").exists());

    let resumed = pair.run("host", &["files", "resume", "--wait", "120"]);
    assert_eq!(resumed.exit, 0, "{resumed:?}");
    let last = resumed.errors.last().unwrap();
    assert_eq!(last["type"], "transfer_progress");
    assert_eq!(last["done_bytes"], LARGE_BYTES);
    tail.wait_for_type("saved");
    assert!(tail.child.wait().unwrap().success());
    assert!(fs::read(pair.path("out/large.bin")).unwrap() == content);
}

#[cfg(target_os = "linux")]
#[test]
fn source_without_a_copy_that_vanishes_or_changes_stops_the_upload() {
    if !mounts::may_mount() {
        return;
    }
    let mut pair = Pair::new();
    let _disk = pair.deny_host_large_copies();
    let position = pair.queue_large(&numbers(LARGE_BYTES));
    let resume = ["files", "resume", &position, "--wait", "120"];
    fs::remove_file(pair.path("large.bin")).unwrap();
    pair.fail("host", &resume, 3, "file-missing");
    pair.file("large.bin", "other");
    pair.fail("host", &resume, 3, "file-changed");
}

#[test]
fn cancelled_transfer_fails_at_the_recipient() {
    let pair = Pair::new();
    pair.send(&pair.file("wrong.txt", "oops"));
    let position = pair.succeed("host", &["files"])[0]["position"].to_string();
    pair.succeed("host", &["files", "cancel", &position]);
    let out = pair.text("out");
    pair.fail("guest", &["save", "--to", &out], 9, "transfer-cancelled");
    let tail = ["tail", "--save-to", &out, "--count", "1"];
    pair.fail("guest", &tail, 9, "not-all-saved");
    assert_eq!(pair.names("out"), [""; 0]);
}

#[test]
fn tail_fails_if_a_message_is_deleted_before_its_files_are_saved() {
    let mut pair = Pair::new();
    let position = pair.queue_large(b"never uploaded");
    pair.succeed("host", &["files", "pause", &position]);
    pair.succeed("host", &["send", "sends the offer too", "--wait", "60"]);
    let mut tail = pair.start(
        "guest",
        &["tail", "--save-to", &pair.text("out"), "--count", "1"],
    );
    let position = tail.wait_for_type("message")["position"].to_string();
    pair.succeed("guest", &["delete", &position, "--local"]);
    assert_eq!(tail.child.wait().unwrap().code(), Some(9));
}

#[test]
fn cancelled_save_does_not_report_the_paths_of_an_earlier_one() {
    let mut pair = Pair::new();
    pair.send(&pair.file("a.txt", "a"));
    let position = pair.succeed("guest", &["files"])[0]["position"].to_string();
    let out = pair.text("out");
    let save = ["save", &position, "--to", &out, "--wait", "120"];
    for _ in 0..2 {
        assert_eq!(pair.succeed("guest", &save)[0]["already"], false);
        fs::remove_file(pair.path("out/a.txt")).unwrap();
    }
    pair.succeed("guest", &["files", "free", &position, "--yes"]);
    pair.relay = None;
    let mut saving = pair.command("guest", &save);
    let saving = saving.arg("--json").stdout(Stdio::piped());
    let mut saving = saving.stderr(Stdio::piped()).spawn().unwrap();
    let mut errors = BufReader::new(saving.stderr.take().unwrap()).lines();
    assert!(errors.any(|line| line.unwrap().contains("transfer_progress")));
    pair.succeed("guest", &["files", "cancel", &position]);
    let ended = saving.wait_with_output().unwrap();
    assert_eq!((ended.status.code(), ended.stdout), (Some(9), Vec::new()));
}

#[cfg(unix)]
#[test]
fn folder_that_is_not_unicode_is_refused_before_it_is_created() {
    use std::os::unix::ffi::OsStrExt as _;
    let pair = Pair::new();
    pair.send(&pair.file("a.txt", "a"));
    let folder = pair.path("").join(std::ffi::OsStr::from_bytes(b"\xff"));
    for arguments in [["save", "--to"], ["tail", "--save-to"]] {
        let refused = pair.command("guest", &arguments).arg(&folder).output();
        let errors = String::from_utf8(refused.unwrap().stderr).unwrap();
        assert!(errors.contains("isn't valid Unicode"), "{errors}");
        assert!(!folder.exists());
    }
}

#[test]
fn location_is_removed_only_on_request() {
    const PHOTO: &[u8] = include_bytes!("../../../client/src/media/photo/samples/located.jpg");
    let pair = Pair::new();
    let (photo, album) = (pair.file("photo.jpg", PHOTO), pair.text("album"));
    pair.file("album/2026/inner.jpg", PHOTO);
    let send = ["send", "--file", &photo, "--file", &album, "--wait", "120"];
    for (out, flags) in [("kept", &[][..]), ("removed", &["--remove-location"])] {
        pair.succeed("host", &[&send, flags].concat());
        pair.succeed("guest", &["save", "--to", &pair.text(out)]);
        for name in ["photo.jpg", "album/2026/inner.jpg"] {
            let saved = fs::read(pair.path(out).join(name)).unwrap();
            let has_city = String::from_utf8_lossy(&saved).contains("Secretville");
            assert_eq!((saved.len(), has_city), (PHOTO.len(), flags.is_empty()));
        }
    }
    assert!(fs::read(photo).unwrap() == PHOTO);
}

#[test]
fn bad_arguments_are_refused_before_anything_is_sent() {
    let pair = Pair::new();
    let (file, missing) = (pair.file("file", "x"), pair.text("missing"));
    let error = pair.fail("host", &["send", "--file", &missing], 3, "file-missing");
    assert!(error["what"].as_str().unwrap().contains(&missing));
    let long = "x".repeat(9_000);
    let cases: [(&[&str], _, _); 8] = [
        (&["send", "--file", "-"], 2, "usage"),
        (&["send", "--file", &file, &long], 3, "caption-too-long"),
        (&["save"], 9, "transfer-none"),
        (&["save", "--wait", "0"], 10, "transfer-none"),
        (&["save", "7"], 3, "transfer-unknown"),
        (&["save", "--name", "../up"], 3, "save-name"),
        (&["files", "pause", "7"], 3, "transfer-unknown"),
        (&["tail", "--save-to", &file], 6, "save-failed"),
    ];
    for (arguments, exit, code) in cases {
        pair.fail("host", arguments, exit, code);
    }
    if cfg!(unix) {
        pair.fail(
            "host",
            &["send", "--file", "/dev/stdin"],
            3,
            "file-not-regular",
        );
    }
    assert!(pair.succeed("host", &["messages"]).is_empty());
}

#[cfg(unix)]
#[test]
fn names_and_captions_stay_text() {
    let pair = Pair::new();
    let path = pair.file("a\u{1b}[2J\n\u{202e}gpj.exe", "x");
    pair.succeed("host", &["send", "--file", &path, "\u{1b}[2J\n9  forged"]);
    for arguments in [&["files"][..], &["messages"], &["save", "--to", "out"]] {
        let printed = stdout(pair.command("guest", arguments).output().unwrap());
        let printed = String::from_utf8(printed).unwrap();
        assert!(printed.contains("gpj.exe"), "{printed}");
        assert!(!printed.contains(['\u{1b}', '\u{202e}']), "{printed:?}");
        assert!(!printed.contains("\n9"), "{printed:?}");
    }
}

#[test]
fn long_text_export_and_backup_point_to_files() {
    let pair = Pair::new();
    let input = File::open(pair.file("long", "x".repeat(3_000_000))).unwrap();
    let refused = pair.command("host", &["send", "-"]).stdin(input).output();
    assert!(String::from_utf8_lossy(&refused.unwrap().stderr).contains("--file -"));

    pair.send(&pair.file("a.txt", "x"));
    let passphrase = pair.file("passphrase", "four plain words");
    let backup = [
        "backup",
        &pair.text("b"),
        "--without-files",
        "--passphrase-file",
        &passphrase,
    ];
    for arguments in [&["export"][..], &backup] {
        let notes = pair.run("host", arguments).errors;
        assert!(
            notes
                .iter()
                .any(|note| note["code"] == "files-not-included")
        );
    }
}

/// The disk is a small one in memory, in namespaces of the test's own.
#[cfg(target_os = "linux")]
#[test]
fn save_continues_once_a_full_disk_has_room() {
    const SCRIPT: &str = r#"
        mount -t tmpfs -o size=256m tmpfs small || exit 99
        save() { "$SEALPOST" --data-dir . --profile guest --json save --to small "$@"; }
        fallocate -l 255M small/ballast
        save
        echo "exit $? with $(ls small)"
        rm small/ballast
        save --wait 120 && cmp small/data data
    "#;
    if sealpost_testkit::skip::without_namespaces() {
        return;
    }
    let pair = Pair::new();
    pair.send(&pair.file("data", numbers(3 << 20)));
    fs::create_dir(pair.path("small")).unwrap();
    let output = Command::new("unshare")
        .args(["--user", "--map-root-user", "--mount", "sh", "-c", SCRIPT])
        .current_dir(pair.path(""))
        .env_remove("DBUS_SESSION_BUS_ADDRESS")
        .env("SEALPOST_DISCOVERY", "off")
        .env("SEALPOST", env!("CARGO_BIN_EXE_sealpost"))
        .output()
        .unwrap();
    assert!(String::from_utf8_lossy(&output.stderr).contains("transfer-disk-full"));
    assert!(stdout(output).starts_with(b"exit 6 with ballast\n"));
}

#[test]
fn files_in_a_group_of_one_are_not_called_uploaded() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, address) = crate::program::relay(folder);
    Ended::run(folder, "alone", &["init", "--key-store", "file"]);
    Ended::run(folder, "alone", &["group", "new", "A", "--relay", &address]);
    let sent = Ended::run(folder, "alone", &["send", "--file", "-", "--name", "a"]);
    assert_eq!((sent.exit, &sent.said[0]["type"]), (0, &json!("kept_here")));
    let listed = program(folder)
        .args(["--profile", "alone", "files"])
        .output();
    let listed = String::from_utf8(stdout(listed.unwrap())).unwrap();
    assert!(listed.contains("not uploaded"), "{listed}");
}

#[test]
fn daemon_saves_in_the_chosen_folder_also_what_arrived_while_it_was_stopped() {
    let pair = Pair::new();
    let save_to = |arguments: &[&str]| {
        let arguments = [&["group", "save-to"], arguments].concat();
        pair.succeed("guest", &arguments)[0]["folder"].clone()
    };
    assert_eq!(save_to(&[]), Value::Null);
    stdout(
        pair.command("guest", &["group", "save-to", "inbox"])
            .output()
            .unwrap(),
    );
    assert_eq!(save_to(&[]), pair.text("inbox"));
    pair.send(&pair.file("first", "1"));
    assert_eq!(pair.succeed("guest", &["files"]).len(), 1);
    assert_eq!(pair.names("inbox"), [""; 0], "a command saves nothing");

    let daemon = pair.daemon("guest");
    pair.settle();
    let saved = json!([pair.path("inbox").join("first")]);
    assert_eq!(pair.succeed("guest", &["files"])[0]["saved"], saved);
    daemon.kill();
    let _daemon = pair.daemon("guest");
    pair.send(&pair.file("second", "2"));
    pair.settle();
    assert_eq!(save_to(&["--off"]), Value::Null);
    pair.send(&pair.file("third", "3"));
    pair.settle();
    pair.succeed("guest", &["save", "3", "--to", &pair.text("elsewhere")]);
    assert_eq!(pair.names("inbox"), ["first", "second"]);
    assert_eq!(fs::read(pair.path("inbox/second")).unwrap(), b"2");
}

#[test]
fn missing_folder_is_reported_and_its_files_go_to_the_next_one() {
    let pair = Pair::new();
    let _daemon = pair.daemon("guest");
    pair.succeed("guest", &["group", "save-to", &pair.text("drive")]);
    fs::remove_dir(pair.path("drive")).unwrap();
    pair.send(&pair.file("plan", "a"));
    pair.settle();
    let asked = pair.run("guest", &["group", "save-to"]);
    assert_eq!((asked.exit, asked.only_code()), (0, "save-folder-missing"));
    assert_eq!(asked.said[0]["waiting"], 1);
    pair.succeed("guest", &["group", "save-to", &pair.text("other")]);
    pair.settle();
    assert_eq!(pair.names("other"), ["plan"]);
    assert!(!pair.path("drive").exists());
}

#[test]
fn file_can_answer_a_message() {
    let pair = Pair::new();
    pair.succeed("host", &["send", "Which one?", "--wait", "120"]);
    let path = pair.file("plan", "a");
    let reply = |id| ["send", "--file", &path, "--reply", id, "--wait", "120"];
    pair.fail("host", &reply("9"), 3, "message-unknown");
    pair.succeed("host", &reply("1"));
    pair.succeed("guest", &["files"]);
    let rows = pair.succeed("guest", &["messages"]);
    assert_eq!(rows.len(), 2);
    assert_eq!(rows[1]["reply_to"]["message_id"], rows[0]["message_id"]);
    assert_eq!(rows[1]["files"]["file_count"], 1);
}
