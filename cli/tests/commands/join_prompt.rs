//! What a person sees while `join` waits for an answer.

use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::Stdio;

use crate::program::{Ended, Running, program, relay};

/// A relay, the host's `pair` and its invitation, with a profile `guest` that has yet to join.
pub(crate) fn invite(folder: &Path) -> (Running, Running, String) {
    let (relay, address) = relay(folder);
    for profile in ["host", "guest"] {
        Ended::run(folder, profile, &["init", "--key-store", "file"]);
    }
    Ended::run(folder, "host", &["group", "new", "A", "--relay", &address]);
    let mut pair = Running::start(folder, "host", &["pair"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    let link = link.as_str().expect("the link is a text");
    (relay, pair, link.to_owned())
}

#[test]
fn status_lines_do_not_share_a_line_with_the_question() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, mut pair, link) = invite(folder);
    Ended::run(folder, "guest", &["join", &link, "--yes", "--no-wait"]);
    let mut join = program(folder);
    join.args(["--profile", "guest", "join"]);
    let join = join.stdin(Stdio::piped()).stderr(Stdio::piped());
    let mut join = join.stdout(Stdio::null()).spawn().unwrap();
    let mut errors = BufReader::new(join.stderr.take().unwrap());
    let mut screen = Vec::new();
    // Only the question has this character.
    errors.read_until(b']', &mut screen).unwrap();
    pair.wait_for_type("question");
    pair.type_line("yes");
    while !String::from_utf8_lossy(&screen).contains("admitted") {
        assert!(errors.read_until(b']', &mut screen).unwrap() > 0);
    }
    writeln!(join.stdin.as_mut().unwrap(), "same").unwrap();
    assert!(join.wait().unwrap().success());

    let screen = String::from_utf8(screen).unwrap();
    let question = "Are these the same four words as on the other screen? [same/different]";
    assert!(screen.ends_with(question), "{screen}");
    for line in screen.lines().filter(|line| line.contains(question)) {
        assert_eq!(line.trim_end(), question);
    }
}

#[test]
fn pipe_without_an_answer_is_not_asked_for_ever() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, _pair, link) = invite(folder);
    let input = folder.join("input");
    let (words, question) = ("3-civil-venture-define", r#""type":"question""#);
    for (target, line, repeated, count, code) in [
        (words, &b"99\n"[..], question, 20, "web-needed"),
        (words, b"\xff\n", "text-not-utf8", 20, "web-needed"),
        (&link, b"\xff\n", "text-not-utf8", 20, "no-answer"),
        // The first line answers the question about the relay.
        (&link, b"y\n", question, 21, "no-answer"),
    ] {
        std::fs::write(&input, line.repeat(1_000)).unwrap();
        let mut join = program(folder);
        join.args(["--json", "--profile", "guest", "join", target]);
        let output = join.stdin(File::open(&input).unwrap()).output().unwrap();
        let screen = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(!output.status.success(), "{screen}");
        assert_eq!(screen.matches(repeated).count(), count, "{screen}");
        assert!(screen.lines().last().unwrap().contains(code), "{screen}");
    }
}
