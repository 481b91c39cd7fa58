//! A printed path holds what was sent, whatever has been saved before or is being saved.

use std::fs;
use std::path::{Path, PathBuf};

use sealpost_testkit::wait::blocking_until;

use super::Pair;

/// Runs a command of the guest, and returns each path that it prints with its `already`.
#[track_caller]
fn saved(pair: &Pair, arguments: &[&str]) -> Vec<(PathBuf, bool)> {
    let reports = pair.succeed("guest", arguments).into_iter();
    reports
        .filter(|report| report["type"] == "saved")
        .map(|report| {
            (
                report["path"].as_str().unwrap().into(),
                report["already"] == true,
            )
        })
        .collect()
}

/// Sends the offer of `large.bin`, whose upload waits for `files resume`.
fn offer_only(pair: &mut Pair, content: &[u8]) {
    let position = pair.queue_large(content);
    pair.succeed("host", &["files", "pause", &position]);
    pair.succeed("host", &["send", "sends the offer too", "--wait", "60"]);
}

#[test]
fn any_change_to_saved_files_makes_save_write_them_again() {
    let pair = Pair::new();
    // Wine lists streams as files, and `a:Zone.Identifier` would be a path on drive A.
    pair.file("album/inner/photo", "sent");
    pair.send(&pair.text("album"));
    let changes: [fn(&Path); 5] = [
        |file| fs::write(file, "mine").unwrap(),
        |file| fs::write(file, "").unwrap(),
        |file| fs::remove_file(file).unwrap(),
        |file| fs::rename(file, file.with_file_name("b")).unwrap(),
        |file| fs::write(file.with_file_name("b"), "").unwrap(),
    ];
    for (has_daemon, out) in [(false, "alone"), (true, "served")] {
        let _daemon = has_daemon.then(|| pair.daemon("guest"));
        let save = ["save", "--to", &pair.text(out), "--wait", "120"];
        let mut album = saved(&pair, &save).remove(0).0;
        for (number, change) in (2..).zip(changes) {
            change(&album.join("inner").join("photo"));
            album = pair.path(out).join(format!("album ({number})"));
            assert_eq!(saved(&pair, &save), [(album.clone(), false)]);
            assert_eq!(
                fs::read(album.join("inner").join("photo")).unwrap(),
                b"sent"
            );
        }
        assert_eq!(saved(&pair, &save), [(album, true)]);
    }
}

/// On Windows, a new file inherits the creation time of one that has just been deleted.
#[cfg(unix)]
#[test]
fn file_of_another_transfer_with_the_same_name_size_and_time_is_not_reported() {
    let pair = Pair::new();
    let (out, time) = (pair.text("out"), std::time::SystemTime::now());
    for content in ["one", "two"] {
        let path = pair.file("report", content);
        fs::File::open(&path).unwrap().set_modified(time).unwrap();
        pair.send(&path);
    }
    let save = |position: &str| saved(&pair, &["save", position, "--to", &out]).remove(0).0;
    fs::remove_file(save("1")).unwrap();
    assert_eq!(fs::read(save("2")).unwrap(), b"two");
    assert_eq!(fs::read(save("1")).unwrap(), b"one");
}

#[test]
fn each_folder_and_name_gets_one_copy_also_after_an_automatic_save() {
    let pair = Pair::new();
    let _daemon = pair.daemon("guest");
    pair.succeed("guest", &["group", "save-to", &pair.text("inbox")]);
    pair.send(&pair.file("a", "sent"));
    pair.settle();
    assert_eq!(pair.names("inbox"), ["a"]);
    pair.file("two/b", "mine");
    let (one, two) = (pair.text("one"), pair.text("two"));
    let cases: [(&[&str], &str); 3] = [
        (&["tail", "--save-to", &one, "--count", "1"], "one/a"),
        (&["save", "--to", &two, "--name", "b"], "two/b (2)"),
        (&["save", "--to", &two], "two/a"),
    ];
    for already in [false, true] {
        for (arguments, path) in cases {
            assert_eq!(saved(&pair, arguments), [(pair.path(path), already)]);
            assert_eq!(fs::read(pair.path(path)).unwrap(), b"sent");
        }
    }
}

#[test]
fn concurrent_saves_and_an_automatic_one_each_get_their_own_file() {
    let mut pair = Pair::new();
    pair.succeed("guest", &["group", "save-to", &pair.text("inbox")]);
    offer_only(&mut pair, b"sent");
    let _daemon = pair.daemon("guest");
    blocking_until("the automatic save has begun", || {
        pair.succeed("guest", &["files"])[0]["saving_to"].is_string()
    });
    let saves = [("one", "a"), ("one", "b"), ("two", "a")].map(|(folder, name)| {
        let to = pair.text(folder);
        let running = pair.start(
            "guest",
            &["save", "--to", &to, "--name", name, "--wait", "120"],
        );
        blocking_until("the folder is created", || pair.path(folder).exists());
        (running, pair.text(&format!("{folder}/{name}")))
    });
    pair.succeed("host", &["files", "resume", "--wait", "120"]);
    for (mut running, path) in saves {
        assert_eq!(running.wait_for_type("saved")["path"], path);
        assert!(running.child.wait().unwrap().success());
        assert_eq!(fs::read(path).unwrap(), b"sent");
    }
    assert_eq!(pair.names("one"), ["a", "b"]);
    assert_eq!(pair.names("inbox"), ["large.bin"]);
}

#[test]
fn items_that_the_offer_does_not_name_are_printed_and_checked_too() {
    let pair = Pair::new();
    let paths = Vec::from_iter((0..70).map(|number| pair.file(&format!("in/{number}"), "x")));
    let mut send = vec!["send", "--wait", "120", "--files"];
    send.extend(paths.iter().map(String::as_str));
    pair.succeed("host", &send);
    let save = ["save", "--to", &pair.text("out")];
    for _ in 0..2 {
        let printed = saved(&pair, &save);
        assert_eq!(printed.len(), 70);
        fs::remove_file(&printed[69].0).unwrap();
    }
}

#[cfg(unix)]
#[test]
fn signal_during_a_save_fails_a_tail_with_a_count() {
    use rustix::process::{Pid, Signal, kill_process};
    let mut pair = Pair::new();
    offer_only(&mut pair, b"never uploaded");
    let tail = ["tail", "--save-to", &pair.text("out"), "--count", "1"];
    let mut tail = pair.start("guest", &tail);
    tail.wait_for_type("message");
    kill_process(Pid::from_child(&tail.child), Signal::TERM).unwrap();
    assert_eq!(tail.child.wait().unwrap().code(), Some(130));
}
