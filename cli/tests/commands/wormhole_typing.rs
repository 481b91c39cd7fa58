//! What people type by mistake into `wormhole send` and `wormhole receive`.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;

use sealpost_engine::clock::SystemClock;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::wormhole::{Meeting, MeetingEvent, Start, WormholeEvent, has_sender};
use sealpost_protocol::wormhole::body::Transfer;
use sealpost_protocol::wormhole::{Application, WormholeCode};
use serde_json::Value;

use crate::program::{Ended, Running, program};
use crate::wormhole::{code, relay};

/// Offers the text `hello` under a chosen code, as another client does.
fn offer(url: &str, code: &str) {
    let url = RelayUrl::parse(url).unwrap();
    let start = Start::Code(WormholeCode::parse(code).unwrap());
    let offering = async move {
        let clock = Arc::new(SystemClock);
        let mut meeting = Meeting::begin(url, Application::Transfer, start, None, clock);
        while let Some(event) = meeting.next().await {
            if event == MeetingEvent::Said(WormholeEvent::Confirmed) {
                let text = Transfer::Offer("hello".to_owned().into());
                meeting.send(text.encode()).await.unwrap();
            }
        }
    };
    std::thread::spawn(|| tokio::runtime::Runtime::new().unwrap().block_on(offering));
}

/// The first note of a command that keeps running.
fn first_note(folder: &Path, arguments: &[&str]) -> Value {
    let mut command = program(folder);
    command.arg("--json").args(arguments).current_dir(folder);
    let mut running = Running::spawn_with_errors(&mut command, Stdio::piped());
    let mut errors = BufReader::new(running.child.stderr.take().unwrap()).lines();
    serde_json::from_str(&errors.next().unwrap().unwrap()).unwrap()
}

#[test]
fn script_uses_its_code_as_given_unless_it_has_spaces() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    for (chosen, typed, notes) in [
        (
            "1-pioneer-wallet-unicorn",
            "1-pioneer-wallet-unicorn",
            &[][..],
        ),
        ("2-guitarist-revenge", "2 Guitarist revenge.", &[]),
        (
            "3-Guitarist-revenge.",
            "3-Guitarist-revenge.",
            &["code-as-typed"],
        ),
        ("4-Correct.Horse", "4-Correct.Horse", &[]),
    ] {
        offer(&url, chosen);
        let mut receive = vec!["wormhole", "receive", "--relay", &url];
        receive.extend(typed.split(' '));
        let ended = Ended::run(folder.path(), "any", &receive);
        assert_eq!(ended.exit, 0, "{ended:?}");
        assert_eq!(ended.said.last().unwrap()["text"], "hello");
        let printed = ended.errors.iter().map(|note| &note["code"]);
        let printed = Vec::from_iter(printed.filter(|code| *code != "no-sender"));
        assert_eq!(printed, notes, "{typed}");
    }
}

#[tokio::test]
async fn sender_is_found_by_its_number_and_keeps_its_code() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let send = ["wormhole", "send", "hello", "--relay", &url];
    let mut send = Running::start(folder.path(), "any", &send);
    let (code, relay) = (code(&mut send), RelayUrl::parse(&url).unwrap());
    for (typed, expected) in [(code.as_str(), true), ("77-purple-sausages", false)] {
        let typed = WormholeCode::parse(typed).unwrap();
        assert_eq!(has_sender(&relay, typed.nameplate()).await, expected);
    }
    let receive = ["wormhole", "receive", &code, "--relay", &url];
    assert_eq!(Ended::run(folder.path(), "any", &receive).exit, 0);
}

#[test]
#[ignore = "slow"]
fn wrong_number_is_pointed_out() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let receive = ["wormhole", "receive", "8-purple-sausages", "--relay", &url];
    assert_eq!(first_note(folder.path(), &receive)["code"], "no-sender");
}

#[test]
fn script_sends_the_name_of_a_file_with_a_note() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let path = folder.path().join("notes.txt");
    std::fs::write(&path, "milk").unwrap();
    let note = first_note(
        folder.path(),
        &["wormhole", "send", "notes.txt", "--relay", &url],
    );
    assert_eq!(note["code"], "text-is-path");
    let name = path.to_str().unwrap();
    let send = ["wormhole", "send", name, "--relay", &url];
    let mut send = Running::start(folder.path(), "any", &send);
    let receive = ["wormhole", "receive", &code(&mut send), "--relay", &url];
    let ended = Ended::run(folder.path(), "any", &receive);
    assert_eq!(ended.said.last().unwrap()["text"], name);
}

#[cfg(target_os = "linux")]
mod terminal {
    use std::io::Write as _;
    use std::process::{Child, Command};

    use super::*;

    /// Runs `sealpost wormhole ARGUMENTS` in a terminal, in which the user types `answer`.
    fn start(folder: &Path, arguments: &str, answer: &str) -> Child {
        let line = format!("\"$PROGRAM\" --data-dir . wormhole {arguments} --wait 60");
        let mut child = Command::new("script")
            .args(["--quiet", "--return", "--command", &line, "/dev/null"])
            .env("PROGRAM", env!("CARGO_BIN_EXE_sealpost"))
            .env("SHELL", "/bin/sh")
            .env("SEALPOST_DISCOVERY", "off")
            .current_dir(folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        writeln!(child.stdin.as_mut().unwrap(), "{answer}").unwrap();
        child
    }

    #[test]
    fn person_chooses_the_reading_of_a_code() {
        let folder = tempfile::tempdir().unwrap();
        let (_relay, _, url) = relay(folder.path());
        for (chosen, typed, answer) in [
            ("1-guitarist-revenge", "1-Guitarist-revenge", "yes"),
            ("2-guitarist-revenge", "2-guitarist-revenge.", "yes"),
            ("3-Guitarist-revenge", "3-Guitarist-revenge", "no"),
            ("4-velv-cott-abbe", "4-velv-cott-abbe", "no"),
        ] {
            offer(&url, chosen);
            let receive = format!("receive {typed} --relay {url}");
            let output = start(folder.path(), &receive, answer).wait_with_output();
            let screen = String::from_utf8(output.unwrap().stdout).unwrap();
            assert!(
                screen.contains("[yes/no]") && screen.contains("hello"),
                "{screen}"
            );
        }
    }

    #[test]
    fn person_chooses_between_a_file_and_its_name() {
        let folder = tempfile::tempdir().unwrap();
        let (_relay, _, url) = relay(folder.path());
        std::fs::write(folder.path().join("notes.txt"), "milk").unwrap();
        let to = folder.path().join("in");
        for (answer, last) in [("no", "wormhole_text"), ("yes", "wormhole_saved")] {
            let mut send = start(
                folder.path(),
                &format!("send notes.txt --relay {url}"),
                answer,
            );
            let mut screen = BufReader::new(send.stdout.take().unwrap()).lines();
            let code = screen
                .find_map(|line| Some(line.unwrap().split_once("Code: ")?.1.trim().to_owned()))
                .unwrap();
            let receive = ["wormhole", "receive", &code, "--relay", &url, "--accept"];
            let receive = [&receive[..], &["--to", to.to_str().unwrap()]].concat();
            let ended = Ended::run(folder.path(), "any", &receive);
            assert_eq!(ended.said.last().unwrap()["type"], last);
            assert!(send.wait().unwrap().success());
        }
        assert_eq!(std::fs::read(to.join("notes.txt")).unwrap(), b"milk");
    }
}
