//! A device whose disk is full.
//!
//! The disk is a small one in memory, in namespaces of the test's own, so that no rights are
//! needed where the system lets everybody make such. Linux only.

#![cfg(target_os = "linux")]
#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::process::Command;

use serde_json::Value;

use crate::program::{paired, succeed};

/// What happens on the small disk. Each command's output stands behind its name.
const SCRIPT: &str = r#"
mount -t tmpfs -o size=8m,mode=700 tmpfs small || exit 99
cp -r host small || exit 98
run() { name=$1; shift; echo "== $name"; "$SEALPOST" --data-dir small --profile host --json "$@" 2>&1; }
run roomy send before
export SEALPOST_BACKUP_PASSPHRASE='four plain words'
run backup backup small/kept
cp small/kept before
head -c 20000000 /dev/zero > small/ballast 2> /dev/null
run read messages
run no_backup backup small/kept
cmp small/kept before || exit 97
ls small | grep part && exit 96
run no_restore restore before
ls small/host | grep restore && exit 95
TMPDIR=. run exported export
run refused send "$(head -c 60000 /dev/zero | tr '\0' x)"
run read_again messages
truncate -s -40960 small/ballast
run tight_restore restore before
ls small/host | grep restore && exit 95
rm small/ballast
run restored restore before
run sent send --group 1 after
run all messages --group 1
"#;

#[test]
fn a_device_on_a_full_disk_opens_shows_what_it_has_and_loses_nothing() {
    if sealpost_testkit::skip::without_namespaces() {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let ran = Command::new("unshare")
        .args(["--user", "--map-root-user", "--mount", "sh", "-c"])
        .arg(format!("mkdir small\n{SCRIPT}"))
        .current_dir(folder.path())
        .env("SEALPOST", env!("CARGO_BIN_EXE_sealpost"))
        .env_remove("DBUS_SESSION_BUS_ADDRESS")
        .output()
        .unwrap();
    let code = ran.status.code();
    assert!(code != Some(97), "the earlier backup is not what it was");
    assert!(code != Some(96), "half a backup is left");
    assert!(code != Some(95), "half a restore is left");
    assert!(ran.status.success(), "{ran:?}");
    let output = String::from_utf8(ran.stdout).unwrap();
    let said = |name: &str| -> Vec<Value> {
        let (_, rest) = output.split_once(&format!("== {name}\n")).expect(&output);
        rest.lines()
            .take_while(|line| !line.starts_with("== "))
            .map(|line| serde_json::from_str::<Value>(line).expect(line))
            // Whether progress is reported depends on how long the command takes.
            .filter(|object| object["type"] != "progress")
            .collect()
    };
    let texts = |name: &str| -> Vec<String> {
        said(name)
            .iter()
            .map(|message| message["text"].as_str().unwrap().to_owned())
            .collect()
    };
    assert_eq!(said("roomy")[0]["type"], "queued");
    assert_eq!(texts("read"), ["before"]);
    assert_eq!(said("backup")[0]["messages"], 1);
    let no_backup = said("no_backup");
    assert_eq!(no_backup.len(), 1, "{no_backup:?}");
    assert_eq!(no_backup[0]["code"], "disk-full");
    // Without any room, and with room for the begin of it.
    for name in ["no_restore", "tight_restore"] {
        let refused = said(name);
        assert_eq!(refused.len(), 1, "{refused:?}");
        assert_eq!(refused[0]["code"], "disk-full", "{name}");
    }
    assert_eq!(said("restored")[0]["messages"], 1);
    assert_eq!(said("exported")[1]["text"], "before");
    let refused = said("refused");
    assert_eq!(refused.len(), 1, "{refused:?}");
    assert_eq!(refused[0]["code"], "data-full");
    assert_eq!(
        texts("read_again"),
        ["before"],
        "what was refused is not there"
    );
    assert_eq!(said("sent")[0]["type"], "queued", "nothing had to be done");
    assert_eq!(texts("all"), ["before", "after"]);
}

/// Runs `$COMMAND` beside a daemon with more and more room, and prints each exit code. At the end,
/// it sends whatever is still queued.
const SWEEP: &str = r#"
mkdir small && mount -t tmpfs -o size=128m,mode=700 tmpfs small && cp -r host small || exit 99
run() { "$SEALPOST" --data-dir small --profile host --json "$@"; }
mkfifo started
for room in 0 $ROOMS 120000; do
    # A file of this size isn't copied into the profile, so only its records need room.
    truncate -s 26M "file-$room"
    id=$(run send "first-$room" --wait | sed -n '1s/.*"message_id":"\([^"]*\)".*/\1/p')
    "$SEALPOST" --data-dir small --profile host --json daemon --relay-host 127.0.0.1 > started &
    exec 3< started
    read -r _ <&3
    run group timer > /dev/null
    fallocate -l 120M small/ballast
    cat /dev/zero >> small/ballast 2> /dev/null
    truncate -s "-${room}K" small/ballast
    eval "run $COMMAND" >&2
    echo "$room $?"
    rm small/ballast
    kill $! && wait $!
    exec 3<&-
done
run files resume >&2
run send last --wait >&2
"#;

/// Runs [`SWEEP`], and checks each exit code against what `has_happened` finds at the other member.
fn sweep(command: &str, rooms_kib: &str, has_happened: impl Fn(&[Value], &str) -> bool) {
    if sealpost_testkit::skip::without_namespaces() {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let ran = Command::new("unshare")
        .args(["--user", "--map-root-user", "--mount", "sh", "-c", SWEEP])
        .current_dir(folder.path())
        .envs([
            ("SEALPOST", env!("CARGO_BIN_EXE_sealpost")),
            ("COMMAND", command),
        ])
        .envs([("ROOMS", rooms_kib), ("SEALPOST_DISCOVERY", "off")])
        .env_remove("DBUS_SESSION_BUS_ADDRESS")
        .output()
        .unwrap();
    let (exits, log) = (
        String::from_utf8(ran.stdout).unwrap(),
        String::from_utf8(ran.stderr).unwrap(),
    );
    assert!(ran.status.success(), "{log}");
    succeed(folder.path(), "guest", &["files"]);
    let messages = succeed(folder.path(), "guest", &["messages"]);
    let exits = Vec::from_iter(exits.lines().map(|line| line.split_once(' ').unwrap()));
    for (room, exit) in &exits {
        let has_happened = has_happened(&messages, room);
        assert_eq!(has_happened, *exit == "0", "{room} KiB, exit {exit}: {log}");
    }
    assert_eq!([exits[0].1, exits[exits.len() - 1].1], ["6", "0"], "{log}");
}

fn find<'a>(messages: &'a [Value], prefix: &str, room: &str) -> Option<&'a Value> {
    let text = format!("{prefix}-{room}");
    messages.iter().find(|message| message["text"] == text)
}

#[test]
fn text_on_a_nearly_full_disk_arrives_exactly_if_send_succeeds() {
    sweep("send text-$room", "8 16 32", |all, room| {
        find(all, "text", room).is_some()
    });
}

#[test]
fn file_on_a_nearly_full_disk_arrives_exactly_if_send_succeeds() {
    sweep("send --file file-$room", "32 48", |all, room| {
        let name = format!("file-{room}");
        all.iter().any(|of| of["files"]["items"][0]["name"] == name)
    });
}

#[test]
#[ignore = "slow"]
fn change_on_a_nearly_full_disk_arrives_exactly_if_its_command_succeeds() {
    sweep("edit -- $id edited-$room", "8 16 32 64", |all, room| {
        find(all, "edited", room).is_some()
    });
    sweep("delete -- $id", "8 16 32 64", |all, room| {
        find(all, "first", room).is_none()
    });
    sweep("react -- $id 👍", "8 16 32 64", |all, room| {
        find(all, "first", room).unwrap()["reactions"].is_array()
    });
}
