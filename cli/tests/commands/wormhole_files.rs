//! Files by a code between two command-line clients, which connect directly.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::fs::{self, File};
use std::io::ErrorKind;
use std::net::TcpListener;
use std::path::Path;

use serde_json::json;

use crate::program::{Ended, Running, program, succeed};
use crate::wormhole::{code, relay};

/// A relay, and a folder with the file `notes.txt` and the empty folder `out`.
struct Scene {
    _relay: Running,
    url: String,
    out: String,
    folder: tempfile::TempDir,
}

impl Scene {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let (_relay, _, url) = relay(folder.path());
        let out = folder.path().join("out").to_str().unwrap().to_owned();
        fs::create_dir(&out).unwrap();
        fs::write(folder.path().join("notes.txt"), "milk").unwrap();
        Self {
            _relay,
            url,
            out,
            folder,
        }
    }

    fn root(&self) -> &Path {
        self.folder.path()
    }

    fn start(&self, arguments: &[&str]) -> Running {
        let all = [&["wormhole"], arguments, &["--relay", &self.url]].concat();
        Running::start(self.root(), "any", &all)
    }

    /// Returns the sender and its code.
    fn offer(&self, name: &str) -> (Running, String) {
        let path = self.root().join(name);
        let mut send = self.start(&["send", "--file", path.to_str().unwrap()]);
        let code = code(&mut send);
        (send, code)
    }

    fn receive(&self, code: &str, options: &[&str]) -> Ended {
        let receive = ["wormhole", "receive", code, "--relay", &self.url];
        Ended::run(self.root(), "any", &[&receive, options].concat())
    }

    /// Counts hidden entries too.
    fn entries(&self) -> usize {
        fs::read_dir(&self.out).unwrap().count()
    }
}

fn exit(mut running: Running) -> i32 {
    // `wait` would close the input, which answers an open question.
    let _input = running.child.stdin.take();
    running.child.wait().unwrap().code().unwrap()
}

#[test]
fn file_is_saved_only_after_the_answer_and_replaces_nothing() {
    let scene = Scene::new();
    let existing = Path::new(&scene.out).join("notes.txt");
    fs::write(&existing, "mine").unwrap();
    let (mut send, code) = scene.offer("notes.txt");
    let mut receive = scene.start(&["receive", &code, "--to", &scene.out]);
    assert_eq!(
        receive.wait_for_type("wormhole_offer"),
        json!({ "type": "wormhole_offer", "name": "notes.txt", "bytes": 4, "is_folder": false, "file_count": 1 })
    );
    assert_eq!(receive.wait_for_type("question")["question"], "files");
    assert_eq!(scene.entries(), 1);
    receive.type_line("yes");
    assert_eq!(receive.wait_for_type("wormhole_connected")["direct"], true);
    let saved = receive.wait_for_type("wormhole_saved");
    assert_eq!(fs::read(saved["path"].as_str().unwrap()).unwrap(), b"milk");
    assert_eq!(fs::read(existing).unwrap(), b"mine");
    send.wait_for_type("wormhole_received");
    assert_eq!((exit(send), exit(receive), scene.entries()), (0, 0, 2));
}

#[test]
fn unattended_job_takes_a_folder_by_link_and_prints_only_its_path() {
    let scene = Scene::new();
    fs::create_dir_all(scene.root().join("trip/day")).unwrap();
    fs::write(scene.root().join("trip/day/a"), "one").unwrap();
    let (send, code) = scene.offer("trip");
    let server = scene.url.replace("http://", "ws%3A%2F%2F");
    let link = format!("wormhole-transfer:{code}?rendezvous={server}%2Fv1");
    let to = Path::new(&scene.out).join("new");
    let mut receive = program(scene.root());
    receive.env("SEALPOST_WEB_DOOR", "not a relay");
    receive.args(["wormhole", "receive", &link, "--accept", "--to"]);
    let output = receive.arg(&to).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(printed, format!("{}\n", to.join("trip").display()));
    assert_eq!(fs::read(to.join("trip/day/a")).unwrap(), b"one");
    assert_eq!(exit(send), 0);
}

#[test]
fn script_that_expects_a_text_saves_nothing_even_if_its_input_says_yes() {
    let scene = Scene::new();
    let (send, code) = scene.offer("notes.txt");
    let input = scene.root().join("input");
    fs::write(&input, "yes\n").unwrap();
    let output = program(scene.root())
        .args(["wormhole", "receive", &code, "--relay", &scene.url])
        .current_dir(&scene.out)
        .stdin(File::open(input).unwrap())
        .output()
        .unwrap();
    assert_eq!((output.status.code(), output.stdout.len()), (Some(3), 0));
    assert!(String::from_utf8_lossy(&output.stderr).contains("(wormhole-no-text)"));
    assert_eq!((exit(send), scene.entries()), (4, 0));
}

#[test]
fn no_and_a_missing_answer_decline_on_both_sides() {
    let scene = Scene::new();
    let (send, code) = scene.offer("notes.txt");
    let ended = scene.receive(&code, &["--to", &scene.out]);
    assert_eq!((ended.exit, ended.only_code()), (4, "files-not-accepted"));
    assert_eq!(exit(send), 4);
    let (send, code) = scene.offer("notes.txt");
    let mut receive = scene.start(&["receive", &code, "--to", &scene.out]);
    receive.type_line("no");
    assert_eq!((exit(send), exit(receive), scene.entries()), (4, 4, 0));
}

#[test]
fn unusable_folder_does_not_spend_the_code_and_a_text_still_arrives() {
    let scene = Scene::new();
    let mut send = scene.start(&["send", "hello"]);
    let (code, file) = (code(&mut send), scene.root().join("notes.txt"));
    let ended = scene.receive(&code, &["--to", file.to_str().unwrap()]);
    assert_eq!((ended.exit, ended.only_code()), (6, "save-failed"));
    let ended = scene.receive(&code, &["--to", &scene.out, "--accept"]);
    assert_eq!(ended.said.last().unwrap()["text"], "hello");
    assert_eq!((exit(send), ended.exit, scene.entries()), (0, 0, 0));
}

#[test]
fn wrong_arguments_fail_before_any_code_is_made() {
    let scene = Scene::new();
    for (line, expected) in [
        ("receive 7-purple-sausages", (2, "usage")),
        ("send hello --file a --relay URL", (2, "usage")),
        ("send --file - --relay URL", (2, "usage")),
        ("receive 7-purple-sausages --to - --relay URL", (2, "usage")),
        ("send --file no-such-file --relay URL", (3, "file-missing")),
        ("send hello --transit nonsense --relay URL", (2, "usage")),
        (
            "receive wormhole-transfer:7-a-b?role=leader --relay URL",
            (3, "code-link"),
        ),
    ] {
        let line = format!("wormhole {}", line.replace("URL", &scene.url));
        let ended = Ended::run(scene.root(), "any", &Vec::from_iter(line.split(' ')));
        assert_eq!((ended.exit, ended.only_code()), expected, "{line}");
        assert!(ended.said.is_empty(), "{line}");
    }
}

/// The proxy would catch any connection, so that none can leave this computer.
#[test]
fn link_does_not_choose_the_public_servers_and_neither_does_accept() {
    let folder = tempfile::tempdir().unwrap();
    let proxy = TcpListener::bind("127.0.0.1:0").unwrap();
    proxy.set_nonblocking(true).unwrap();
    let url = format!("http://{}", proxy.local_addr().unwrap());
    succeed(folder.path(), "any", &["init", "--key-store", "file"]);
    succeed(folder.path(), "any", &["proxy", &url]);
    // If this code were typed, `code_corrected` would precede the question.
    let link = "wormhole-transfer:7-velv-cott-abbe";
    let receive = ["wormhole", "receive", link, "--accept", "--wait", "1"];
    let ended = Ended::run(folder.path(), "any", &receive);
    assert_eq!((ended.exit, ended.only_code()), (4, "public-not-chosen"));
    assert_eq!(ended.said[0]["question"], "public_servers");
    assert_eq!(proxy.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}

#[cfg(unix)]
mod signals {
    use rustix::process::{Pid, Signal, kill_process};

    use super::*;

    fn signal(running: &Running, signal: Signal) {
        kill_process(Pid::from_child(&running.child), signal).unwrap();
    }

    /// Returns a sender that is stopped in mid-transfer, and its recipient.
    fn stalled(scene: &Scene) -> (Running, Running) {
        let file = File::create(scene.root().join("large")).unwrap();
        file.set_len(512 << 20).unwrap();
        let (send, code) = scene.offer("large");
        let mut receive = scene.start(&["receive", &code, "--accept", "--to", &scene.out]);
        receive.wait_for_type("wormhole_connected");
        signal(&send, Signal::STOP);
        assert_eq!(scene.entries(), 2, "the partial folder and its lock");
        (send, receive)
    }

    #[test]
    fn interrupted_recipient_leaves_nothing() {
        let scene = Scene::new();
        let (send, receive) = stalled(&scene);
        signal(&receive, Signal::INT);
        assert_eq!((exit(receive), scene.entries()), (130, 0));
        signal(&send, Signal::CONT);
        assert_eq!(exit(send), 4);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn recipient_whose_terminal_closes_leaves_nothing() {
        let scene = Scene::new();
        let file = File::create(scene.root().join("large")).unwrap();
        file.set_len(512 << 20).unwrap();
        let (mut send, code) = scene.offer("large");
        let mut receive = program(scene.root())
            .args(["--json", "wormhole", "receive", &code, "--accept"])
            .args(["--to", &scene.out, "--relay", &scene.url])
            .stderr(File::options().write(true).open("/dev/ptmx").unwrap())
            .spawn()
            .unwrap();
        send.wait_for_type("wormhole_connected");
        kill_process(Pid::from_child(&receive), Signal::HUP).unwrap();
        assert_eq!(receive.wait().unwrap().code(), Some(130));
        assert_eq!((exit(send), scene.entries()), (4, 0));
    }

    #[test]
    #[ignore = "slow"]
    fn killed_sender_leaves_nothing() {
        let scene = Scene::new();
        let (send, receive) = stalled(&scene);
        drop(send);
        assert_eq!((exit(receive), scene.entries()), (8, 0));
    }

    #[test]
    fn question_ends_when_the_sender_withdraws() {
        let scene = Scene::new();
        let (send, code) = scene.offer("notes.txt");
        let mut receive = scene.start(&["receive", &code, "--to", &scene.out]);
        receive.wait_for_type("question");
        signal(&send, Signal::INT);
        assert_eq!((exit(send), exit(receive)), (130, 4));
    }
}
