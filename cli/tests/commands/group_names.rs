//! A command that names a group opens only that one, and finds it whatever the index says.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::fs;
use std::path::{Path, PathBuf};

use crate::program::{Ended, Running, databases, relay, succeed};

const NAMES: [&str; 3] = ["Family", "Office", "Choir"];

/// Starts a relay, and creates the profile `host` with a group for each of [`NAMES`].
fn create_groups(folder: &Path) -> Running {
    let (relay, address) = relay(folder);
    succeed(folder, "host", &["init", "--key-store", "file"]);
    for name in NAMES {
        succeed(folder, "host", &["group", "new", name, "--relay", &address]);
    }
    relay
}

fn index(folder: &Path) -> PathBuf {
    folder.join("host/names")
}

fn rename(folder: &Path, group: &str, name: &str) {
    succeed(folder, "host", &["group", "rename", name, "--group", group]);
}

/// Sends a text to `group`. Returns the error code, if any, and the numbers of the opened groups.
fn send(folder: &Path, group: &str) -> (Option<String>, Vec<usize>) {
    // Every run writes its marker to the databases that it opens.
    let read = || {
        let databases = databases(folder, "host").into_iter();
        Vec::from_iter(databases.map(|path| fs::read(path).unwrap()))
    };
    let before = read();
    let ended = Ended::run(folder, "host", &["send", "hello", "--group", group]);
    let after = read();
    let opened = (1..=after.len()).filter(|number| before[number - 1] != after[number - 1]);
    let code = (ended.exit != 0).then(|| ended.only_code().to_owned());
    (code, opened.collect())
}

fn code(code: &str) -> Option<String> {
    Some(code.to_owned())
}

#[test]
fn only_the_groups_with_the_name_are_opened() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), create_groups(folder.path()));
    assert_eq!(send(folder, "Office"), (None, vec![2]));
    assert_eq!(send(folder, "Family"), (None, vec![1]));
    succeed(folder, "host", &["group", "list"]);
    assert_eq!(send(folder, "Choir"), (None, vec![3]));

    rename(folder, "2", "Work");
    assert_eq!(send(folder, "Work"), (None, vec![2]));
    assert_eq!(send(folder, "Office"), (code("group-unknown"), vec![]));
    rename(folder, "Choir", "Work");
    assert_eq!(send(folder, "Work"), (code("group-ambiguous"), vec![2, 3]));
}

#[test]
fn an_outdated_or_damaged_index_is_rebuilt() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), create_groups(folder.path()));
    // As if the group had been renamed without updating the index.
    let outdated = fs::read(index(folder)).unwrap();
    rename(folder, "3", "Office");
    fs::write(index(folder), &outdated).unwrap();
    assert_eq!(
        send(folder, "Office"),
        (code("group-ambiguous"), vec![2, 3])
    );

    for length in [0, outdated.len() - 1] {
        fs::write(index(folder), &outdated[..length]).unwrap();
        assert_eq!(send(folder, "Family"), (None, vec![1, 2, 3]));
        assert_eq!(send(folder, "Family"), (None, vec![1]));
    }
}

#[test]
fn a_rename_just_before_a_crash_is_found() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), create_groups(folder.path()));
    let mut daemon = Running::start(folder, "host", &["daemon"]);
    daemon.wait_for_type("daemon_running");
    rename(folder, "Choir", "Band");
    daemon.kill();
    assert_eq!(send(folder, "Band").0, None);
    assert_eq!(send(folder, "Band"), (None, vec![3]));
}

#[test]
fn no_file_holds_a_name() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), create_groups(folder.path()));
    assert!(index(folder).exists());
    for entry in fs::read_dir(folder.join("host")).unwrap() {
        let bytes = fs::read(entry.unwrap().path()).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        assert!(!NAMES.iter().any(|name| text.contains(name)));
    }
}
