//! Folders arrive as they were, and whatever differs is named on both sides.

use std::ffi::OsStr;
use std::io::Write as _;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{PermissionsExt as _, symlink};

use super::*;

impl Pair {
    fn file_with_mode(&self, name: &str, mode: u32) {
        let path = self.file(name, "#!/bin/sh\n");
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    }

    fn mode(&self, name: &str) -> u32 {
        fs::metadata(self.path(name)).unwrap().permissions().mode() & 0o7777
    }

    /// Runs Git without the user's settings and variables, and returns its output.
    fn git(&self, folder: &str, arguments: &[&str]) -> String {
        let mut git = Command::new("git");
        git.env_clear()
            .env("PATH", std::env::var_os("PATH").unwrap());
        git.args(["-c", "user.name=Anna", "-c", "user.email=anna@example.org"]);
        git.args(["-c", "maintenance.auto=false"]);
        git.args(arguments).current_dir(self.path(folder));
        String::from_utf8(stdout(git.output().unwrap())).unwrap()
    }

    /// Sends a folder and saves it in `out`. Returns the changes that each side named.
    fn trip(&self, folder: &str, flags: &[&str]) -> [Vec<String>; 2] {
        let (folder, out) = (self.text(folder), self.text("out"));
        let send = [
            &["send", "--file", folder.as_str(), "--wait", "120"][..],
            flags,
        ]
        .concat();
        let sent = self.run("host", &send);
        [sent, self.run("guest", &["save", "--to", &out])].map(|ended| {
            assert_eq!(ended.exit, 0, "{ended:?}");
            let notes = ended
                .errors
                .iter()
                .filter(|note| note["code"] == "file-differs");
            notes
                .map(|note| note["text"].as_str().unwrap().to_owned())
                .collect()
        })
    }
}

#[test]
fn git_checkout_has_a_clean_status_after_the_trip() {
    let pair = Pair::new();
    for name in [
        "aux.c",
        "17.host:2,S",
        "xt_mark.h",
        "xt_MARK.h",
        "e\u{301}",
        "\u{e9}",
        "etc.",
    ] {
        pair.file(&format!("repo/src/{name}"), name);
    }
    pair.file_with_mode("repo/build.sh", 0o4755);
    pair.file_with_mode("repo/.env", 0o600);
    for (link, target) in [
        ("src/build", "../build.sh"),
        ("include", "./src/"),
        ("mark.h", "include/xt_mark.h"),
        ("latest", "target/not-built"),
    ] {
        symlink(target, pair.path("repo").join(link)).unwrap();
    }
    pair.git("repo", &["init"]);
    pair.git("repo", &["add", "."]);
    pair.git("repo", &["commit", "--message", "Start"]);

    assert_eq!(pair.trip("repo", &[]).concat(), [""; 0]);
    assert_eq!(pair.git("out/repo", &["status", "--porcelain"]), "");
    assert_eq!(pair.mode("out/repo/.env"), 0o600);
    assert_eq!(pair.mode("out/repo/build.sh") & 0o7700, 0o700);
}

#[test]
fn outside_links_of_a_virtual_environment_are_named_on_both_sides() {
    let pair = Pair::new();
    let create = ["-m", "venv", "--without-pip", &pair.text("venv")];
    stdout(Command::new("python3").args(create).output().unwrap());
    let is_link = |name: &String| pair.path("venv/bin").join(name).is_symlink();
    let (links, files): (Vec<_>, Vec<_>) = pair.names("venv/bin").into_iter().partition(is_link);
    assert!(links.len() >= 2, "{links:?}");

    for notes in pair.trip("venv", &[]) {
        assert_eq!(notes.len(), links.len(), "{notes:?}");
        for (note, link) in notes.iter().zip(&links) {
            assert!(
                note.starts_with(&format!("venv/bin/{link}: left out")),
                "{note}"
            );
        }
    }
    assert_eq!(pair.names("out/venv/bin"), files);
    let target = |link: &str| fs::read_link(pair.path(link)).ok();
    assert_eq!(target("out/venv/lib64"), target("venv/lib64"));
}

#[test]
fn one_latin_1_name_among_fifty_is_skipped_by_choice() {
    let pair = Pair::new();
    for index in 0..49 {
        pair.file(&format!("old/{index}.txt"), "text");
    }
    fs::write(pair.path("old").join(OsStr::from_bytes(b"caf\xe9")), "tea").unwrap();
    let error = pair.fail(
        "host",
        &["send", "--file", &pair.text("old")],
        3,
        "file-name-not-unicode",
    );
    assert!(error["what"].as_str().unwrap().contains("old/caf"));
    assert!(
        error["action"]
            .as_str()
            .unwrap()
            .contains("--skip-unreadable")
    );

    for notes in pair.trip("old", &["--skip-unreadable", "--remove-location"]) {
        assert!(
            notes.len() == 1 && notes[0].starts_with("old/caf"),
            "{notes:?}"
        );
    }
    assert_eq!(pair.names("out/old").len(), 49);
}

#[test]
fn automatic_save_creates_no_links_or_executable_files() {
    let pair = Pair::new();
    pair.file_with_mode("tools/run.sh", 0o700);
    symlink("run.sh", pair.path("tools/run")).unwrap();
    pair.succeed("guest", &["group", "save-to", &pair.text("inbox")]);
    let _daemon = pair.daemon("guest");
    pair.send(&pair.text("tools"));
    pair.settle();
    assert_eq!(pair.names("inbox/tools"), ["run.sh"]);
    assert_eq!(pair.mode("inbox/tools/run.sh"), 0o600);
}

#[test]
fn grown_log_arrives_at_its_scanned_length_and_a_rewritten_one_is_named() {
    if !mounts::may_mount() {
        return;
    }
    let mut pair = Pair::new();
    // Only a file without a copy is read again when its upload resumes.
    let _disk = pair.deny_host_large_copies();
    let content = b"a line of a log\n".repeat(LARGE_BYTES / 16);
    let position = pair.queue_large(&content);
    let log = File::options().append(true).open(pair.path("large.bin"));
    log.unwrap().write_all(b"one more\n").unwrap();
    pair.succeed("host", &["files", "resume", &position, "--wait", "120"]);
    pair.succeed("guest", &["save", "--to", &pair.text("out")]);
    assert!(fs::read(pair.path("out/large.bin")).unwrap() == content);

    let position = pair.queue_large(&content);
    let mut rewritten = content;
    rewritten[2 << 20] = b'!';
    rewritten.push(b'\n');
    let path = pair.file("large.bin", rewritten);
    let resume = ["files", "resume", &position, "--wait", "120"];
    let error = pair.fail("host", &resume, 3, "file-changed");
    assert!(error["what"].as_str().unwrap().contains(&path), "{error}");
}
