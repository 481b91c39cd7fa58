//! What a script relies on: exact data in pipes, honest exit codes, and input as people save it.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Seek as _, Write as _};
use std::path::Path;
use std::process::{Command, Output, Stdio};

use crate::program::{Ended, Running, paired, program};
use crate::wormhole::relay;

fn input(bytes: &[u8]) -> File {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    file.rewind().unwrap();
    file
}

fn seq(last: u32) -> String {
    (1..=last).map(|number| format!("{number}\n")).collect()
}

fn host(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = program(folder);
    command.args(["--profile", "host"]).args(arguments);
    command
}

fn texts(folder: &Path) -> Vec<String> {
    let messages = Ended::run(folder, "host", &["messages"]).said;
    let text = |message: &serde_json::Value| message["text"].as_str().unwrap().to_owned();
    messages.iter().map(text).collect()
}

#[track_caller]
fn assert_fails(output: &Output, exit: i32, code: &str) {
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(exit), "{error}");
    assert!(error.contains(code), "{error}");
}

#[test]
fn a_wormhole_carries_a_pipe_byte_for_byte() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let numbers = seq(200_000);
    for text in [
        "\tone\r\n  two\u{1b}[31m\n\nno line break at the end",
        &numbers,
    ] {
        let mut send = host(folder.path(), &["wormhole", "send", "-", "--relay", &url]);
        send.arg("--json").stdin(input(text.as_bytes()));
        let mut send = send.stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        let mut output = BufReader::new(send.stdout.take().unwrap());
        output.read_line(&mut line).unwrap();
        let printed: serde_json::Value = serde_json::from_str(&line).unwrap();
        let code = printed["code"].as_str().unwrap();
        let mut receive = host(
            folder.path(),
            &["wormhole", "receive", code, "--relay", &url],
        );
        let received = receive.output().unwrap();
        assert!(received.status.success() && send.wait().unwrap().success());
        assert!(
            received.stdout == text.as_bytes(),
            "{} bytes",
            received.stdout.len()
        );
    }
}

#[test]
fn input_that_is_too_long_or_not_text_is_refused_by_name() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let wormhole = ["wormhole", "send", "-", "--relay", "http://127.0.0.1:1"];
    for arguments in [&["send", "-"][..], &wormhole] {
        let run = |bytes: &[u8]| host(folder.path(), arguments).stdin(input(bytes)).output();
        assert_fails(&run(&vec![b'x'; 3_000_000]).unwrap(), 3, "text-too-large");
        // Under the limit for input, but not once its line breaks are escaped.
        assert_fails(&run(seq(300_000).as_bytes()).unwrap(), 3, "text-too-large");
        assert_fails(&run(b"caf\xe9").unwrap(), 3, "text-not-utf8");
    }
    assert_eq!(texts(folder.path()), [""; 0]);
}

#[test]
fn a_stream_goes_on_after_a_bad_line() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let long = |bytes: usize| "x".repeat(bytes) + "\n";
    let lines = [
        "\u{feff}one\r\n".as_bytes(),
        b"caf\xe9\n",
        long(100_000).as_bytes(),
        long(3_000_000).as_bytes(),
        b"two",
    ]
    .concat();
    let mut tail = host(folder.path(), &["--json", "tail", "--stdin"]);
    tail.stdin(input(&lines)).stderr(Stdio::piped());
    let mut tail = tail.stdout(Stdio::piped()).spawn().unwrap();
    let mut output = BufReader::new(tail.stdout.take().unwrap()).lines();
    let queued = output
        .by_ref()
        .filter(|line| line.as_ref().unwrap().contains("\"queued\""));
    assert_eq!(queued.take(2).count(), 2);
    tail.kill().unwrap();
    let errors = String::from_utf8(tail.wait_with_output().unwrap().stderr).unwrap();
    let count = |code: &str| errors.lines().filter(|line| line.contains(code)).count();
    assert_eq!((count("text-not-utf8"), count("text-too-large")), (1, 2));
    assert_eq!(texts(folder.path()), ["one", "two"]);
}

#[test]
fn exit_0_means_that_the_text_is_stored() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let run = |arguments: &[&str]| host(folder.path(), arguments).output().unwrap();
    assert_fails(&run(&["send", "-hello there"]), 2, "'--'");
    assert!(run(&["send", "--", "-hello there"]).status.success());

    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let mut unread = host(folder.path(), &["send", "nobody reads"]);
    assert!(unread.stdout(writer).status().unwrap().success());
    assert_eq!(texts(folder.path()), ["-hello there", "nobody reads"]);
}

#[test]
fn json_escapes_what_a_terminal_would_act_on() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let text = "a\u{9b}31m \u{202e}b \u{7f} \u{e9}";
    assert_eq!(Ended::run(folder.path(), "host", &["send", text]).exit, 0);
    let output = host(folder.path(), &["--json", "messages"]).output();
    let json = String::from_utf8(output.unwrap().stdout).unwrap();
    assert!(
        json.contains("a\\u009b31m \\u202eb \\u007f \u{e9}"),
        "{json:?}"
    );
    let mut tail = Running::start(folder.path(), "guest", &["tail"]);
    assert_eq!(tail.wait_for_type("message")["text"], text);
}

#[test]
fn a_backup_opens_with_the_visible_passphrase_however_it_was_saved() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (backup, file) = (
        folder.path().join("backup"),
        folder.path().join("passphrase"),
    );
    let run = |profile: &str, command: &str, passphrase: &[u8]| {
        fs::write(&file, passphrase).unwrap();
        let (backup, file) = (backup.to_str().unwrap(), file.to_str().unwrap());
        let arguments = [command, backup, "--passphrase-file", file];
        let ended = Ended::run(folder.path(), profile, &arguments);
        assert_eq!(ended.exit, 0, "{ended:?}");
    };
    run(
        "host",
        "backup",
        "\u{feff}cafe\u{301} au lait\r\n".as_bytes(),
    );
    let utf16 = "\u{feff}caf\u{e9} au lait\r\n".encode_utf16();
    let utf16: Vec<u8> = utf16.flat_map(u16::to_le_bytes).collect();
    for (profile, passphrase) in [("a", "caf\u{e9} au lait".as_bytes()), ("b", &utf16)] {
        let init = Ended::run(folder.path(), profile, &["init", "--key-store", "file"]);
        assert_eq!(init.exit, 0);
        run(profile, "restore", passphrase);
    }
}

#[test]
fn no_man_page_has_a_name_of_the_relay_program() {
    let folder = tempfile::tempdir().unwrap();
    let pages = folder.path().join("man1");
    let man = Ended::run(folder.path(), "cli", &["man", pages.to_str().unwrap()]);
    assert_eq!(man.exit, 0, "{man:?}");
    assert!(pages.join("sealpost-cli-relay-run.1").is_file());
    for page in fs::read_dir(pages).unwrap() {
        let name = page.unwrap().file_name().into_string().unwrap();
        assert!(
            name != "sealpost-relay.1" && !name.starts_with("sealpost-relay-"),
            "{name}"
        );
    }
}
