//! Saving on drives that are odd, unmounted or dead.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt as _;
use std::time::{Duration, SystemTime};

use sealpost_testkit::wait::{blocking_until, blocking_until_some};
use serde_json::Value;

use super::mounts::{BARE_DRIVE, BINDFS, Mount, Share, may_mount, may_mount_share, signal};
use super::{LARGE_BYTES, Pair, numbers};
use crate::program::Running;

/// Automatic saving leaves 1 GiB free.
const ROOMY: &str = "size=2g";

impl Pair {
    fn save_automatically(&self, folder: &str) {
        self.succeed("guest", &["group", "save-to", &self.text(folder)]);
    }

    /// The warning about automatic saving, if it has this code and these words.
    fn warning(&self, code: &str, words: &str) -> Option<String> {
        let notes = self.run("guest", &["group", "save-to"]).errors;
        let note = notes.into_iter().find(|note| note["code"] == code)?;
        Some(note.to_string()).filter(|note| note.contains(words))
    }

    /// Checks that the daemon warns of an unmounted drive, and leaves its mount point empty.
    #[track_caller]
    fn assert_waits_for_drive(&self, at: &str) {
        let warning = self.warning("save-folder-missing", "would be hidden");
        assert!(warning.unwrap().contains(&self.text(at)));
        assert!(self.names(at).is_empty());
    }

    /// Sends a file, whose arrival makes the daemon look at its folder without waiting for a retry.
    fn deliver(&self, name: &str, content: &str) {
        self.send(&self.file(name, content));
        self.settle();
    }

    /// Checks that saving the newest transfer fails, and how the error names the file and the cause.
    #[track_caller]
    fn assert_refused(&self, folder: &str, file: &str, cause: &str) {
        let save = ["save", "--to", &self.text(folder), "--wait", "120"];
        let error = self.fail("guest", &save, 6, "save-failed");
        let has = |part: &str, words: &str| error[part].as_str().unwrap().contains(words);
        assert!(
            has("what", &self.text(file)) && has("why", cause),
            "{error}"
        );
    }

    /// Starts the daemon with the relay stopped, so that a large automatic save stays half done.
    fn daemon_with_stalled_save(&self, folder: &str, content: &[u8]) -> Running {
        self.save_automatically(folder);
        self.send(&self.file("large", content));
        // A save to a full drive downloads only the first chunk, and gives way to the automatic one.
        let _full = Mount::tmpfs("size=1m", &self.path("full"));
        blocking_until("the first chunk", || {
            let errors = self
                .run("guest", &["save", "--to", &self.text("full")])
                .errors;
            errors.iter().any(|one| one["code"] == "transfer-disk-full")
        });
        signal(&self.relay.as_ref().unwrap().child, "-STOP");
        let daemon = self.daemon("guest");
        blocking_until("the partial file", || {
            let mut partial = self.names(folder).into_iter();
            partial.any(|name| self.path(folder).join(name).join("0").exists())
        });
        daemon
    }

    fn continue_relay(&self) {
        signal(&self.relay.as_ref().unwrap().child, "-CONT");
    }
}

#[track_caller]
fn quit(daemon: Running) {
    signal(&daemon.child, "-TERM");
    assert_exits_cleanly(daemon);
}

#[track_caller]
fn assert_exits_cleanly(mut daemon: Running) {
    let status = blocking_until_some("the daemon's exit", || daemon.child.try_wait().unwrap());
    assert!(status.success(), "{status}");
}

/// Whether the process has ended, even if the kernel still keeps one of its threads.
fn has_ended(daemon: &Running) -> bool {
    let status = fs::read_to_string(format!("/proc/{}/status", daemon.child.id())).unwrap();
    status.contains("State:\tZ")
}

#[test]
fn drive_without_a_size_holds_a_relay_profiles_and_saved_files() {
    if !may_mount() {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let _drive = Mount::new(&["-t", "ramfs", "ramfs"], folder.path());
    let pair = Pair::in_folder(tempfile::tempdir_in(&folder).unwrap());
    let _daemon = pair.daemon("guest");
    pair.save_automatically("automatic");
    pair.deliver("note", "hi");
    assert_eq!(pair.read("automatic/note"), b"hi");
    pair.succeed("guest", &["save", "--to", &pair.text("manual")]);
    assert_eq!(pair.names("manual"), ["note"]);
}

#[test]
fn refusal_names_the_file_and_the_cause() {
    if !may_mount() {
        return;
    }
    let pair = Pair::new();
    for index in 0..20 {
        pair.file(&format!("tree/{index}"), "x");
    }
    pair.send(&pair.text("tree"));
    let _read_only = Mount::tmpfs("ro,size=2g", &pair.path("locked"));
    pair.assert_refused("locked", "locked/tree", "Read-only file system");
    pair.assert_refused("locked/new", "locked/new", "Read-only file system");
    let _few_inodes = Mount::tmpfs("nr_inodes=16", &pair.path("few"));
    pair.assert_refused("few", "few/tree/", "inodes");

    let _daemon = pair.daemon("guest");
    pair.save_automatically("locked");
    pair.deliver("note", "hi");
    let warning = pair.warning("save-folder-unwritable", "Read-only file system");
    let warning = warning.unwrap();
    assert!(warning.contains(&pair.text("locked/note")), "{warning}");
}

#[test]
fn drive_without_permissions_takes_all_but_a_file_above_its_limit() {
    if !may_mount_share() {
        return;
    }
    let pair = Pair::new();
    let server = format!("trap '' XFSZ; ulimit -f 1000; {BINDFS} --chmod-deny --xattr-none");
    let _share = Share::new(&server, &pair.path("fat"));
    pair.file("tree/inner/small", "x");
    pair.send(&pair.text("tree"));
    pair.succeed("guest", &["save", "--to", &pair.text("fat")]);
    assert_eq!(pair.names("fat/tree/inner"), ["small"]);
    pair.file("tree/inner/video", numbers(2 << 20));
    pair.send(&pair.text("tree"));
    pair.assert_refused("fat", "fat/tree/inner/video", "a file of this size");
}

#[test]
fn drive_that_has_no_more_than_cp_needs_takes_a_folder_and_replaces_nothing() {
    if !may_mount_share() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(3 << 20));
    let _share = Share::new(BARE_DRIVE, &pair.path("cloud"));
    pair.file("tree/inner/video", &content);
    let (tree, note) = (pair.text("tree"), pair.file("note", "theirs"));
    pair.succeed("host", &["send", "--files", &tree, &note, "--wait", "120"]);
    pair.file("cloud/note", "mine");
    pair.succeed("guest", &["save", "--to", &pair.text("cloud")]);
    assert_eq!(pair.names("cloud"), ["note", "note (2)", "tree"]);
    assert_eq!(pair.read("cloud/note"), b"mine");
    assert!(pair.read("cloud/tree/inner/video") == content);
}

#[test]
fn files_wait_for_an_unmounted_drive_that_returns_under_another_number() {
    if !may_mount() {
        return;
    }
    let (pair, at) = (Pair::new(), "usb");
    let device = || pair.path(at).metadata().unwrap().dev();
    let drive = Mount::tmpfs(ROOMY, &pair.path(at));
    let first_device = device();
    pair.save_automatically(at);
    // The second mount keeps the first number in use.
    let _elsewhere = Mount::new(&["--bind", &pair.text(at)], &pair.path("elsewhere"));
    drop(drive);
    let _daemon = pair.daemon("guest");
    pair.deliver("photo", "a");
    pair.assert_waits_for_drive(at);

    let _drive = Mount::tmpfs(ROOMY, &pair.path(at));
    assert_ne!(device(), first_device);
    pair.deliver("next", "b");
    assert_eq!(pair.read("usb/photo"), b"a");
}

#[test]
#[ignore = "slow"]
fn interrupted_save_does_not_resume_under_the_empty_mount_point() {
    if !may_mount() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let drive = Mount::tmpfs(ROOMY, &pair.path("usb"));
    let daemon = pair.daemon_with_stalled_save("usb/photos", &content);
    drop((daemon, drive));
    pair.continue_relay();
    let _daemon = pair.daemon("guest");
    pair.settle();
    assert_eq!(pair.succeed("guest", &["files"])[0]["state"], "failed");
    pair.assert_waits_for_drive("usb");

    let _drive = Mount::tmpfs(ROOMY, &pair.path("usb"));
    fs::create_dir(pair.path("usb/photos")).unwrap();
    // A save that failed to write is repeated only by the retry timer.
    let saved = blocking_until_some("the retry", || fs::read(pair.path("usb/photos/large")).ok());
    assert!(saved == content);
}

/// Makes the guest's setting what release 0.3 stored.
fn forget_mount_point(pair: &Pair) {
    let path = pair.path("guest/profile.json");
    let mut profile: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let groups = profile["settings"]["autoSave"].as_object_mut().unwrap();
    for setting in groups.values_mut() {
        let fields = setting.as_object_mut().unwrap();
        fields.remove("mountPoint").unwrap();
    }
    fs::write(path, profile.to_string()).unwrap();
}

#[test]
#[ignore = "slow"]
fn folder_of_release_0_3_waits_for_its_drive_whether_or_not_that_is_there_at_the_upgrade() {
    if !may_mount() {
        return;
    }
    let pair = Pair::new();
    fs::create_dir(pair.path("usb")).unwrap();
    let earlier = SystemTime::now() - Duration::from_secs(3_600);
    let mount_point = File::open(pair.path("usb")).unwrap();
    mount_point.set_modified(earlier).unwrap();
    let drive = Mount::tmpfs(ROOMY, &pair.path("usb"));
    let daemon = pair.daemon("guest");
    pair.save_automatically("usb");
    pair.deliver("first", "a");
    assert_eq!(pair.names("usb"), ["first"]);
    quit(daemon);
    drop(drive);

    forget_mount_point(&pair);
    let _daemon = pair.daemon("guest");
    pair.deliver("second", "b");
    pair.assert_waits_for_drive("usb");
    let drive = Mount::tmpfs(ROOMY, &pair.path("usb"));
    pair.deliver("third", "c");
    assert_eq!(pair.names("usb"), ["second", "third"]);

    // Now that the drive has been seen, the mount point's age no longer matters.
    drop(drive);
    mount_point.set_modified(SystemTime::now()).unwrap();
    pair.deliver("fourth", "d");
    pair.assert_waits_for_drive("usb");
}

#[test]
fn emptied_folder_of_release_0_3_is_not_taken_for_a_mount_point() {
    let pair = Pair::new();
    pair.save_automatically("inbox");
    pair.send(&pair.file("first", "a"));
    let daemon = pair.daemon("guest");
    pair.settle();
    quit(daemon);
    fs::remove_file(pair.path("inbox/first")).unwrap();
    forget_mount_point(&pair);
    let _daemon = pair.daemon("guest");
    pair.deliver("second", "b");
    assert_eq!(pair.names("inbox"), ["second"]);
}

#[test]
fn folder_that_hangs_is_reported_and_can_be_turned_off() {
    if !may_mount_share() {
        return;
    }
    let pair = Pair::new();
    let share = Share::new(BINDFS, &pair.path("share"));
    let daemon = pair.daemon("guest");
    pair.save_automatically("share");
    share.hang();
    pair.send(&pair.file("first", "a"));
    blocking_until_some("the warning", || {
        pair.warning("save-folder-unwritable", "hangs")
    });
    share.recover();
    blocking_until("the retry", || pair.path("share/first").exists());
    // The save still has files open when its result appears, and the kernel lets no process end
    // before FUSE has closed its files.
    pair.settle();

    share.hang();
    pair.send(&pair.file("second", "b"));
    pair.succeed("guest", &["group", "save-to", "--off"]);
    signal(&daemon.child, "-TERM");
    // The share may have stopped in the middle of answering a probe of the folder. The kernel then
    // withholds the exit status until the answer comes.
    blocking_until("the daemon's end", || has_ended(&daemon));
    share.recover();
    assert_exits_cleanly(daemon);
}

#[test]
#[ignore = "slow"]
fn running_and_waiting_saves_leave_a_folder_that_hangs() {
    if !may_mount_share() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let share = Share::new(BINDFS, &pair.path("share"));
    let _daemon = pair.daemon_with_stalled_save("share", &content);
    share.hang();
    pair.continue_relay();
    pair.send(&pair.file("small", "a"));
    pair.save_automatically("local");
    blocking_until("the saves", || {
        pair.path("local/small").exists() && pair.path("local/large").exists()
    });
    assert_eq!(pair.read("local/small"), b"a");
    assert!(pair.read("local/large") == content);

    share.recover();
    blocking_until("the partial folder's removal", || {
        pair.names("share").is_empty()
    });
}

#[test]
#[ignore = "slow"]
fn daemon_quits_while_a_save_hangs_and_continues_it_later() {
    if !may_mount_share() {
        return;
    }
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let share = Share::new(BINDFS, &pair.path("share"));
    let daemon = pair.daemon_with_stalled_save("share", &content);
    share.hang();
    pair.continue_relay();
    blocking_until_some("the warning", || {
        pair.warning("save-folder-unwritable", "hangs")
    });
    signal(&daemon.child, "-TERM");
    // The kernel lets a process end only once FUSE has closed its files, so look at the profile.
    blocking_until("the profile's release", || {
        !pair.path("guest/api.sock").exists() && pair.run("guest", &["messages"]).exit == 0
    });
    share.recover();
    drop(daemon);
    let _daemon = pair.daemon("guest");
    pair.settle();
    assert!(pair.read("share/large") == content);
}
