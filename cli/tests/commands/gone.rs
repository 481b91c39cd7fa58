//! A member that is gone for good costs the others nothing. Days pass through libfaketime.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::path::PathBuf;
use std::process::Output;

use sealpost_testkit::TestRelay;
use serde_json::Value;

use crate::program::{Running, program, settle};

const MIB: usize = 1 << 20;

/// The profile `laptop` and its guests, on a relay with small limits.
struct Scene {
    relay: TestRelay,
    folder: tempfile::TempDir,
    /// How far the devices' clocks are ahead, as libfaketime reads it.
    later: &'static str,
}

impl Scene {
    async fn new(guests: &[&str]) -> Self {
        let relay = TestRelay::builder()
            .config(|config| config.store.inbox_blobs_max = 40)
            .files(|files| files.bytes_max = Some(3 << 20));
        let scene = Self {
            relay: relay.start().await,
            folder: tempfile::tempdir().unwrap(),
            later: "+0d",
        };
        let all = [&["laptop"], guests].concat();
        for name in &all {
            scene.text(name, &["init", "--key-store", "file", "--name", name]);
        }
        scene.text(
            "laptop",
            &[
                "group",
                "new",
                "Home",
                "--relay",
                &scene.relay.address().to_text(),
            ],
        );
        for guest in guests {
            let mut pair = scene.start("laptop", &["pair", "--accept"]);
            let link = pair.wait_for_type("invitation")["link"].clone();
            scene.text(guest, &["join", link.as_str().unwrap(), "--yes"]);
            assert!(pair.child.wait().unwrap().success());
        }
        for name in all.repeat(2) {
            scene.text(name, &["send", "hello"]);
        }
        scene
    }

    const fn clock(&self) -> [(&str, &str); 3] {
        [
            ("LD_PRELOAD", "/usr/$LIB/faketime/libfaketime.so.1"),
            ("FAKETIME", self.later),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
        ]
    }

    fn start(&self, profile: &str, arguments: &[&str]) -> Running {
        Running::start_with(self.folder.path(), profile, arguments, &self.clock())
    }

    fn run(&self, profile: &str, arguments: &[&str]) -> Output {
        let mut command = program(self.folder.path());
        command.envs(self.clock()).args(["--profile", profile]);
        command.args(arguments).output().unwrap()
    }

    /// Runs a command that must succeed, and returns both of its outputs.
    #[track_caller]
    #[expect(clippy::print_stderr, reason = "it is the test's output")]
    fn text(&self, profile: &str, arguments: &[&str]) -> String {
        let output = self.run(profile, arguments);
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        eprint!("{profile}: {arguments:?}\n{text}");
        assert!(output.status.success());
        text
    }

    /// The laptop's issues, except the one about its own absence.
    fn issues(&self) -> Vec<Value> {
        let text = self.text("laptop", &["--json", "issues"]);
        let issues = text
            .lines()
            .map(|line| serde_json::from_str::<Value>(line).unwrap());
        issues
            .filter(|issue| issue["issue"] != "awayTooLong")
            .collect()
    }

    fn fill_inbox(&self) {
        let mut tail = self.start("laptop", &["tail", "--stdin"]);
        // The inbox also has a share that is reserved for each member.
        tail.queue("anybody there?", 130);
        settle(self.folder.path(), &["laptop"]);
        let status = self.text("laptop", &["--json", "status"]);
        assert!(status.contains("inboxFull"), "{status}");
    }

    /// A group whose laptop filled the inbox of `desk` 31 days ago.
    async fn with_expired_texts() -> Self {
        let mut scene = Self::new(&["desk"]).await;
        scene.fill_inbox();
        scene.later = "+31d";
        scene.text("laptop", &["send", "still there?"]);
        scene
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Sends a file that takes most of the quota, and returns whether the relay took it in time.
    fn upload(&self, profile: &str, name: &str, seconds: &str) -> bool {
        self.upload_bytes(profile, name, 2 * MIB, seconds)
    }

    fn upload_bytes(&self, profile: &str, name: &str, bytes: usize, seconds: &str) -> bool {
        let path = self.path(name);
        std::fs::write(&path, vec![7; bytes]).unwrap();
        let wait = format!("--wait={seconds}");
        self.run(profile, &["send", "--file", path.to_str().unwrap(), &wait])
            .status
            .success()
    }

    /// Follows the group until the file `name` has been saved.
    fn save(&self, profile: &str, name: &str) {
        let folder = self.path(&format!("saved by {profile}"));
        let mut tail = self.start(profile, &["tail", "--save-to", folder.to_str().unwrap()]);
        tail.wait_for(|line| line["type"] == "saved" && folder.join(name).exists());
    }

    /// Starts a `tail`, and returns once it holds the profile.
    fn follow(&self, profile: &str) -> Running {
        let mut tail = self.start(profile, &["tail"]);
        tail.wait_for_type("connection");
        tail
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_texts_make_one_issue_that_ends_with_the_removal() {
    let scene = Scene::with_expired_texts().await;
    let issues = scene.issues();
    assert_eq!(issues.len(), 1);
    assert!(issues[0]["count"].as_u64() >= Some(30));
    assert!(
        scene
            .text("laptop", &["issues"])
            .contains("Not heard from desk since 20")
    );
    scene.text(
        "laptop",
        &[
            "remove",
            "--yes",
            "--",
            issues[0]["member"].as_str().unwrap(),
        ],
    );
    assert_eq!(scene.issues().len(), 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn member_that_returns_is_not_silent_but_has_missed_the_expired_texts() {
    let scene = Scene::with_expired_texts().await;
    scene.text("desk", &["send", "back"]);
    scene.text("laptop", &["send", "welcome"]);
    assert!(
        scene
            .text("laptop", &["issues"])
            .contains("desk has missed messages")
    );
    scene.text(
        "laptop",
        &["issues", "dismiss", &scene.issues()[0]["id"].to_string()],
    );
    assert_eq!(scene.issues().len(), 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn leave_finishes_despite_a_full_inbox_and_is_passed_on() {
    let scene = Scene::new(&["desk", "tablet"]).await;
    scene.fill_inbox();
    scene.text("tablet", &["send", "I have room again"]);
    let _tablet = scene.follow("tablet");
    let text = scene.text("laptop", &["leave", "--yes", "--drop-unsent"]);
    assert!(text.contains("has left") && text.contains("desk may not have been told"));
    let _desk = scene.follow("desk");
    scene.text("desk", &["send", "back"]);
    settle(scene.folder.path(), &["desk", "tablet"]);
    assert!(!scene.text("desk", &["members"]).contains("laptop"));
}

#[tokio::test(flavor = "multi_thread")]
async fn members_claims_no_forward_secrecy_for_a_device_that_does_not_answer() {
    let mut scene = Scene::new(&["desk"]).await;
    scene.text("laptop", &["send", "one"]);
    assert!(
        scene
            .text("laptop", &["members"])
            .contains("with forward secrecy")
    );
    scene.later = "+2d";
    scene.text("laptop", &["send", "two"]);
    let text = scene.text("laptop", &["members"]);
    assert!(text.contains("not heard from since") && !text.contains("with forward secrecy"));
}

#[tokio::test(flavor = "multi_thread")]
async fn file_that_only_a_silent_member_lacks_makes_room_and_is_supplied_later() {
    let mut scene = Scene::new(&["desk", "tablet"]).await;
    assert!(scene.upload("laptop", "first", "30"));
    scene.save("tablet", "first");
    scene.later = "+2d";
    let _author = scene.follow("laptop");
    let _other = scene.follow("tablet");
    assert!(scene.upload("tablet", "second", "30"));
    scene.save("desk", "first");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn file_stays_on_the_relay_unless_its_author_can_supply_it() {
    let mut scene = Scene::new(&["desk"]).await;
    assert!(scene.upload("laptop", "first", "30"));
    scene.later = "+2d";
    assert!(scene.upload("laptop", "second", "30"));
    let listed = scene.text("laptop", &["--json", "files"]);
    let second: Value = serde_json::from_str(listed.lines().nth(1).unwrap()).unwrap();
    let position = second["position"].to_string();
    scene.text("laptop", &["files", "free", &position, "--yes"]);
    std::fs::remove_file(scene.path("second")).unwrap();
    assert!(!scene.upload("laptop", "third", "2"));
    scene.save("desk", "second");
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_that_finds_the_relay_full_names_whom_its_files_wait_for() {
    let scene = Scene::new(&["desk"]).await;
    assert!(scene.upload("laptop", "first", "30"));
    let path = scene.path("first");
    let sent = scene.run("laptop", &["send", "--file", path.to_str().unwrap()]);
    assert_eq!(sent.status.code(), Some(10));
    let errors = String::from_utf8(sent.stderr).unwrap();
    for words in [
        "is waiting. The relay is full of files for desk.",
        "It is full of files for desk.",
        "Don't send them again",
    ] {
        assert!(errors.contains(words), "{errors}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn only_as_many_files_leave_the_relay_as_the_new_one_needs() {
    let mut scene = Scene::new(&["desk"]).await;
    for name in ["first", "second"] {
        assert!(scene.upload_bytes("laptop", name, MIB + MIB / 4, "30"));
    }
    scene.later = "+2d";
    assert!(scene.upload_bytes("laptop", "third", MIB, "30"));
    // The author is off, so only the relay can supply the file.
    scene.save("desk", "second");
}
