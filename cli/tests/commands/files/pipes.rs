//! `send --file -` and `save --to -`.

use std::fs::{self, File};
use std::io::Read as _;
use std::process::Stdio;

use super::{LARGE_BYTES, Pair, numbers, stdout};

const SAVE: [&str; 5] = ["save", "--to", "-", "--wait", "120"];

fn send_input(pair: &Pair, content: &[u8]) {
    let input = File::open(pair.file("input", content)).unwrap();
    let send = ["send", "--file", "-", "--name", "data", "--wait", "120"];
    stdout(pair.command("host", &send).stdin(input).output().unwrap());
}

fn assert_arrives_twice(pair: &Pair, bytes: usize) {
    let content = numbers(bytes);
    send_input(pair, &content);
    for _ in 0..2 {
        assert!(stdout(pair.command("guest", &SAVE).output().unwrap()) == content);
    }
}

#[test]
#[ignore = "slow"]
fn large_stream_arrives_twice_without_daemons() {
    assert_arrives_twice(&Pair::new(), LARGE_BYTES);
}

#[test]
fn large_stream_arrives_twice_through_daemons() {
    let pair = Pair::new();
    let _daemons = [pair.daemon("host"), pair.daemon("guest")];
    assert_arrives_twice(&pair, (33 << 20) + 1);
}

#[test]
fn output_continues_at_the_same_byte_after_the_daemon_is_killed() {
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    send_input(&pair, &content);
    let daemon = pair.daemon("guest");
    let mut command = pair.command("guest", &SAVE);
    let mut saving = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut written = vec![0; 1_000];
    let output = saving.stdout.as_mut().unwrap();
    output.read_exact(&mut written).unwrap();
    daemon.kill();
    written.extend(stdout(saving.wait_with_output().unwrap()));
    assert!(written == content);
}

#[test]
fn damaged_copy_fails_and_writes_no_wrong_byte() {
    let (pair, content) = (Pair::new(), numbers(3 << 20));
    send_input(&pair, &content);
    stdout(pair.command("guest", &SAVE).output().unwrap());
    let group = format!("guest/files/{}", pair.names("guest/files")[0]);
    let names = pair.names(&group);
    let copy = names.iter().find(|name| name.ends_with(".chunks"));
    let copy = pair.path(&group).join(copy.unwrap());
    let mut chunks = fs::read(&copy).unwrap();
    chunks[(2 << 20) + 100] ^= 1;
    fs::write(copy, chunks).unwrap();

    let ended = pair.command("guest", &SAVE).output().unwrap();
    assert!(!ended.status.success());
    assert!(content.starts_with(&ended.stdout));
}
