//! Messages and files.

use std::fs;

use sealpost_testkit::wait::blocking_until;
use sealpost_tests::fixtures::settle::settle;

use super::transcript::Transcript;
use super::{group_of_two, profile_file};

#[test]
#[ignore = "slow"]
fn output_remains() {
    let t = Transcript::default();
    t.play(messages);
    t.play(conversation);
    t.play(addressing);
    t.play(files);
    t.play(confirmed_download);
    t.assert_includes("messages.txt");
}

fn messages(t: &Transcript) {
    let (relay, anna, ben) = group_of_two();
    t.run(&anna, "group rename Family", &[]);
    t.run(&anna, "group rename {}", &[" "]);
    t.run(&anna, "send hello --wait 60", &[]);
    t.run(&anna, "send {}", &[&"x".repeat(100_000)]);
    let mut tail = t.start(&ben, "tail --members", &[]);
    tail.expect("membership");
    tail.expect("message");
    tail.stop();
    for line in [
        "messages",
        "members",
        "members --history",
        "compare",
        "status",
        "export",
    ] {
        t.run(&anna, line, &[]);
    }
    t.run(&anna, "group relay {}", &[&relay.address]);

    // A database that is replaced by an earlier copy causes a delivery issue.
    let files = fs::read_dir(profile_file(&anna, "")).unwrap();
    let mut paths = files.map(|entry| entry.unwrap().path());
    let database = paths.find(|path| path.extension().is_some_and(|end| end == "db"));
    let database = database.unwrap();
    let copy = fs::read(&database).unwrap();
    t.run(&anna, "send lost --wait 60", &[]);
    fs::write(&database, copy).unwrap();
    t.run(&anna, "issues", &[]);
    t.run(&anna, "issues dismiss 999", &[]);
    t.run(&anna, "issues dismiss --all", &[]);
    fs::write(&database, [7; 8192]).unwrap();
    t.run(&anna, "messages", &[]);
}

fn conversation(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two();
    let mut tail = t.start(&ben, "tail", &[]);
    t.run(&anna, "send question --wait 60 --delivered", &[]);
    tail.expect("message");
    t.run(&anna, "react 1 👍", &[]);
    tail.expect("message_reacted");
    t.run(&anna, "edit 1 edited", &[]);
    tail.expect("message_edited");
    t.run(&anna, "group timer 1h", &[]);
    t.run(&anna, "send answer --reply 1 --wait 60 --delivered", &[]);
    tail.expect("message");
    for line in ["messages", "export", "react 1 --remove"] {
        t.run(&anna, line, &[]);
    }
    for line in [
        "edit 1 theirs",
        "react 1 word",
        "delete 99",
        "group timer 9999w",
    ] {
        t.run(&ben, line, &[]);
    }
    t.run(&anna, "delete 1", &[]);
    tail.expect("message_deleted");
    tail.stop();
    for line in [
        "messages",
        "delete 2 --local",
        "group timer off",
        "rename Ben",
        "rename Annabel",
        "receipts read",
        "members",
        "members --history",
        "compare",
        "group rename Family",
        "status",
        "issues",
        "group clear",
        "group clear --yes",
        "remove Ben --yes",
        "group destroy --yes",
    ] {
        t.run(&anna, line, &[]);
    }
}

fn addressing(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two();
    let _daemons = [&anna, &ben].map(|device| device.start_daemon().unwrap());
    settle(&[&anna, &ben]).unwrap();
    t.run(&anna, "send hello --to Nobody", &[]);
    t.run(&anna, "send hello --to Ben --wait 60 --left", &[]);
    settle(&[&anna, &ben]).unwrap();
    for line in ["messages", "status", "members --keys", "doctor"] {
        t.run(&anna, line, &[]);
    }
}

fn files(t: &Transcript) {
    let (mut relay, anna, ben) = group_of_two();
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [file, missing, inbox] = ["file", "missing", "inbox"].map(path);
    fs::write(&file, "contents").unwrap();
    t.run(&ben, "save --to {}", &[&inbox]);
    t.run(&anna, "send --file {}", &[&missing]);
    t.run(&anna, "send --file {} caption --wait 60", &[&file]);
    t.run(&ben, "save --to {} --wait 60", &[&inbox]);
    t.run(&ben, "save 1 --to {}", &[&inbox]);
    for line in ["messages", "files", "files pause 99", "files free"] {
        t.run(&ben, line, &[]);
    }
    relay.process.stop().unwrap();
    t.run(&anna, "send --file {} --wait 1", &[&file]);
    t.run(&anna, "files pause 2", &[]);
    relay.process.resume().unwrap();
    t.run(&anna, "files resume 2 --wait 60", &[]);
    t.run(&anna, "files cancel 2", &[]);
}

/// Other scenarios list a download only if its confirmation happens to arrive in time.
fn confirmed_download(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two();
    let file = anna.folder().join("file");
    fs::write(&file, "contents").unwrap();
    anna.run_well(&["send", "--file", file.to_str().unwrap(), "--wait", "60"])
        .unwrap();
    ben.assert_saves(&file).unwrap();
    // Without a daemon, Ben sends the confirmation only while a command runs.
    let _tail = ben.start(&["tail"]).unwrap();
    blocking_until("the confirmation of the download", || {
        anna.run_well(&["files"]).unwrap()[0]["downloaded_by"][0].is_string()
    });
    t.run(&anna, "files", &[]);
}
