use std::cell::RefCell;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use rusqlite::params;
use sealpost_testkit::sqlcipher;

use super::*;
use crate::core::group::message::NewMessage;
use crate::db::{OpenFault, Queries as _, encrypted};
use crate::group::store::erasure::tests::{Author, photo};
use crate::group::store::tests::{Home, KEY};
use crate::group::store::{FLOOR, Store};

const FIRST: IdentityId = IdentityId::from_bytes([1; 16]);

/// The version of a group's database in release 0.3.
const RELEASE_0_3: usize = 16;

/// What a database of release 0.3 has in the unused space of its pages.
const TRACE: &str = "a stray copy";

/// Names the database to the process that is killed while it upgrades it.
const DATABASE: &str = "SEALPOST_TEST_DATABASE";

/// A history with ten texts for each photo.
#[derive(Clone, Copy)]
struct History {
    photos: u64,
}

impl History {
    const SMALL: Self = Self { photos: 150 };
    const YEAR: Self = Self { photos: 5_000 };

    fn messages(self) -> impl Iterator<Item = NewMessage> {
        let (author, photo) = (Author::new(), photo());
        (1..=11 * self.photos).map(move |number| match number % 11 {
            0 => author.files(number, &photo),
            _ => author.text(
                number,
                &format!("This is the message with the number {number}."),
            ),
        })
    }

    /// Writes it in the format of release 0.3.
    fn write(self, path: &Path) {
        let (mut connection, _) = encrypted::open(path, &KEY, &[], FLOOR).unwrap();
        schema::make_earlier(RELEASE_0_3, &mut connection, &FIRST).unwrap();
        while !schema::move_outbox(&mut connection).unwrap() {}
        let transaction = connection.transaction().unwrap();
        let sql = "INSERT INTO message
                       (id, own, author, author_name, app_id, body, sent_at_ms, stored_at_ms)
                   VALUES (?1, 0, ?2, 'Phone', ?3, ?4, 1, 1)";
        for row in self.messages() {
            let values = params![row.id.as_bytes(), row.author.as_str(), row.app_id, row.body];
            transaction.write(sql, values).unwrap();
        }
        // Real stray copies are rare, so put one in the gap of every table leaf that has room.
        let sql = "SELECT pgno, data FROM sqlite_dbpage WHERE substr(data, 1, 1) = x'0d'";
        for (number, mut page) in transaction.tuples::<(u32, Vec<u8>)>(sql).unwrap() {
            let field = |at: usize| usize::from(u16::from_be_bytes([page[at], page[at + 1]]));
            let gap = 8 + 2 * field(3)..field(5);
            if let Some(room) = page[gap].get_mut(..TRACE.len()) {
                room.copy_from_slice(TRACE.as_bytes());
                let sql = "UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1";
                transaction.write(sql, (number, page)).unwrap();
            }
        }
        transaction.commit().unwrap();
        connection.truncate_wal();
        assert!(sqlcipher::contains(path, &KEY, TRACE));
    }

    /// Asserts that the store is sound and has every message after the position `after`.
    fn assert_kept(self, store: &Store, mut after: u64) {
        let mut expected = self.messages().skip(after.try_into().unwrap());
        while let page @ [.., last] = &store.backup_messages(after, u64::MAX).unwrap()[..] {
            for message in page {
                assert!(message.body == expected.next().unwrap().body);
            }
            after = last.position;
        }
        assert!(expected.next().is_none());
        let check = store.connection.value("PRAGMA integrity_check", []);
        assert_eq!(check, Ok("ok".to_owned()));
    }
}

fn open(path: &Path, on_upgrade: OnUpgrade<'_>) -> Result<Store, OpenFault> {
    Store::open_above(FLOOR, path, &KEY, &FIRST, on_upgrade)
}

/// Opens the store, and returns the progress that was reported.
fn open_recording(path: &Path) -> (Store, Vec<u8>) {
    let percents = RefCell::new(Vec::new());
    let store = open(path, &|percent| percents.borrow_mut().push(percent));
    (store.unwrap(), percents.take())
}

fn assert_scrubbed(store: &Store) {
    store.truncate_wal();
    assert!(!sqlcipher::contains(&store.path, &KEY, TRACE));
}

#[test]
fn only_a_store_from_an_earlier_release_reports_progress() {
    assert_eq!(open_recording(&Home::new().path()).1, [0; 0]);
    let home = Home::new();
    History::SMALL.write(&home.path());
    let (store, percents) = open_recording(&home.path());
    assert!(percents.is_sorted_by(|earlier, later| earlier < later));
    assert!(matches!(percents[..], [0, _, .., 90..=100]), "{percents:?}");
    History::SMALL.assert_kept(&store, 0);
    assert_scrubbed(&store);
    drop(store);
    assert_eq!(open_recording(&home.path()).1, [0; 0]);
}

/// Runs the current test again as a process that upgrades `path`, and kills it at `percent`.
fn kill_upgrade_at(path: &Path, percent: u8) {
    let thread = std::thread::current();
    let mut child = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", thread.name().unwrap()])
        .args(["--include-ignored", "--nocapture"])
        .env(DATABASE, format!("{percent} {}", path.display()))
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let reports = BufReader::new(child.stderr.take().unwrap()).lines();
    let mut percents = reports.map(|line| line.unwrap().parse::<u8>().unwrap());
    assert!(percents.any(|reported| reported >= percent));
    child.kill().unwrap();
    child.wait().unwrap();
}

/// The other side of [`kill_upgrade_at`]. It works on for a little, so that the kill comes at any
/// point of a step, and then waits for it.
fn upgrade_until_killed(task: &str) {
    let (percent, path) = task.split_once(' ').unwrap();
    let last = percent.parse::<u8>().unwrap() + 8;
    let _ = open(Path::new(path), &|percent| {
        eprintln!("{percent}");
        if percent > last {
            std::thread::sleep(sealpost_testkit::wait::TIMEOUT);
        }
    });
}

fn assert_survives_kills(history: History) {
    if let Ok(task) = std::env::var(DATABASE) {
        return upgrade_until_killed(&task);
    }
    let home = Home::new();
    history.write(&home.path());
    for percent in [0, 15, 30, 45, 60] {
        kill_upgrade_at(&home.path(), percent);
    }
    let (store, percents) = open_recording(&home.path());
    assert!(percents[0] >= 60, "it resumes: {percents:?}");
    history.assert_kept(&store, 0);
    assert_scrubbed(&store);
}

#[test]
fn a_killed_upgrade_resumes_and_loses_nothing() {
    assert_survives_kills(History::SMALL);
}

#[test]
#[ignore = "slow"]
fn a_killed_upgrade_of_a_year_resumes_and_loses_nothing() {
    assert_survives_kills(History::YEAR);
}

#[cfg(target_os = "linux")]
mod full_disk {
    use std::fs;

    use sealpost_testkit::disk;

    use super::*;
    use crate::core::group::step::Change;
    use crate::db::file;

    fn assert_survives(history: History, disk_size: &str) {
        let Some(disk) = disk::small(disk_size, &[]) else {
            return;
        };
        let (original, path, ballast) = (Home::new(), disk.join("group.db"), disk.join("ballast"));
        let leave_free = |bytes: u64| {
            disk::fill(&ballast);
            let file = fs::File::options().write(true).open(&ballast).unwrap();
            file.set_len(file.metadata().unwrap().len() - bytes)
                .unwrap();
        };
        let start_over = || {
            fs::write(&ballast, b"").unwrap();
            file::copy(&original.path(), &path).unwrap();
        };
        history.write(&original.path());
        start_over();

        // Without any room, not even the schema can change.
        leave_free(0);
        let refused = open(&path, &|_| {}).err();
        assert_eq!(refused, Some(StorageFault::Full.into()));

        // The pass leaves the last free space to the pages that the schema has gained. They hold a
        // row for each offer, and need room both in the WAL and in the file.
        leave_free((256 << 10) + 128 * history.photos);
        assert_scrubbed(&open(&path, &|_| {}).unwrap());

        // The disk fills up during the pass, which ends at a later start.
        start_over();
        leave_free(1 << 20);
        let fill_once_begun = |percent| {
            if percent > 0 {
                disk::fill(&ballast);
            }
        };
        let store = open(&path, &fill_once_begun).unwrap();
        history.assert_kept(&store, 0);
        drop(store);
        leave_free(256 << 10);
        let store = open(&path, &|_| {}).unwrap();
        history.assert_kept(&store, 0);
        assert_scrubbed(&store);
        drop(store);

        // With no room for the pass, the store opens all the same.
        start_over();
        let mut migrated = encrypted::connect(&path, &KEY).unwrap();
        schema::migrate(&mut migrated, RELEASE_0_3 as u32, &FIRST).unwrap();
        migrated.truncate_wal();
        drop(migrated);
        leave_free(0);
        let mut store = open(&path, &|_| {}).unwrap();
        assert!(sqlcipher::contains(&path, &KEY, TRACE));
        history.assert_kept(&store, 0);

        // A deletion doesn't wait for the pass, which then ends in place when the group is idle.
        leave_free(256 << 10);
        let deletion = Change::MessageDeleted { position: 1 };
        store.apply(&[deletion], None).unwrap();
        assert!(!sqlcipher::contains(&path, &KEY, "the number 1."));
        while store.connection.pass_percent().unwrap().is_some() {
            store.tidy_step().unwrap();
        }
        assert_scrubbed(&store);
        fs::remove_file(&ballast).unwrap();
        history.assert_kept(&store, 1);
    }

    #[test]
    fn an_upgrade_loses_nothing_and_needs_little_room() {
        assert_survives(History::SMALL, "8m");
    }

    #[test]
    #[ignore = "slow"]
    fn an_upgrade_of_a_year_loses_nothing_and_needs_little_room() {
        assert_survives(History::YEAR, "110m");
    }
}
