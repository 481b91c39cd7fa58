//! Backs up a store while its relay is running.
//!
//! It copies one snapshot with SQLite's backup API, verifies the copy and moves it into place. It
//! never writes to the store, overwrites a file, or leaves a partial copy under the final name.
//!
//! The relay keeps working meanwhile, but the snapshot prevents WAL restarts; `wal` limits the
//! growth.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use rand_core::Rng;
use rusqlite::backup::{Backup, StepResult};
use rusqlite::{Connection, OpenFlags, OptionalExtension as _};

use super::schema::{self, APPLICATION_ID, BUSY_TIMEOUT, PAGE_BYTES, StoreOpenError, wal_path};
use super::spool::{self, SpoolFolder};
use crate::os::folder::{beside, folder_of, private_file_new, sync_folder};
use crate::os::system_rng;

/// Pages that are copied between two reports.
const PAGES_PER_STEP: i32 = 1_024;

/// Why there is no copy. The store is unchanged, and so is every file that was there.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum BackupError {
    /// There is nothing to copy.
    #[error("there is no store yet")]
    Missing,
    /// The copy's name is taken.
    #[error("a file with that name already exists")]
    Exists,
    /// The store can't be read, or isn't one that this release knows.
    #[error("{0}")]
    Store(#[from] StoreOpenError),
    /// The store can't be read at the moment.
    #[error("the store can't be read ({0})")]
    NotReadable(io::ErrorKind),
    /// The copy can't be written.
    #[error("the copy can't be written ({0})")]
    NotWritable(io::ErrorKind),
    /// What was copied isn't a sound store.
    #[error("the store is damaged")]
    Damaged,
}

/// How far a backup is.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct BackupProgress {
    /// Bytes that are copied.
    pub bytes: u64,
    /// Bytes of the whole store.
    pub bytes_total: u64,
}

/// Copies the store of `store` to `copy`, whether its relay runs or not, and tells `progress`
/// now and then. The copy is whole, checked and on the disk when this returns.
///
/// The store's file is opened through SQLite only. On Unix, a process that closes any other
/// descriptor of it loses the locks that all its connections hold.
///
/// # Errors
///
/// Tells what keeps it from that.
pub fn back_up(
    store: &Path,
    copy: &Path,
    progress: impl FnMut(BackupProgress),
) -> Result<BackupProgress, BackupError> {
    if copy.symlink_metadata().is_ok() {
        return Err(BackupError::Exists);
    }
    let source = open_source(store)?;
    let draft = Draft::create(copy)?;
    let (connection, mut copied) = copy_pages(&source, &draft.path, progress)?;
    source.execute_batch("COMMIT").map_err(not_readable)?;
    let spooled_bytes = copy_spool(&source, &SpoolFolder::beside(store), &connection)?;
    copied.bytes += spooled_bytes;
    copied.bytes_total += spooled_bytes;
    drop(source);
    // The draft has the store's journal mode, and closing it would hide a failed checkpoint.
    let checkpoint = connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()));
    checkpoint.map_err(not_writable)?;
    check_copy(&connection)?;
    connection
        .close()
        .map_err(|(_, error)| not_writable(error))?;
    draft.publish(copy)?;
    Ok(copied)
}

/// Opens the store for reading and takes its snapshot.
fn open_source(store: &Path) -> Result<Connection, BackupError> {
    match fs::metadata(store) {
        Ok(file) if file.len() == 0 => return Err(BackupError::Missing),
        Ok(_) => {}
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Err(BackupError::Missing),
        Err(error) => return Err(BackupError::NotReadable(error.kind())),
    }
    let source = schema::open_reader(store).map_err(not_readable)?;
    source.execute_batch("BEGIN").map_err(not_readable)?;
    let number = |pragma: &str| {
        let number = source.query_row(pragma, [], |row| row.get::<_, u32>(0));
        number.map_err(not_readable)
    };
    // A crash between making the file and its tables leaves both numbers at nought.
    let marks = (
        number("PRAGMA application_id")?,
        number("PRAGMA user_version")?,
    );
    if !matches!(marks, (APPLICATION_ID, _) | (0, 0)) {
        return Err(StoreOpenError::Foreign.into());
    }
    match schema::recorded_version(&source).map_err(not_readable)? {
        Some(version) => schema::check_version(version)?,
        // Its first transaction is still to come.
        None => return Err(BackupError::Missing),
    }
    Ok(source)
}

fn not_readable(error: rusqlite::Error) -> BackupError {
    match StoreOpenError::from(error) {
        StoreOpenError::NotWritable(kind) => BackupError::NotReadable(kind),
        other => other.into(),
    }
}

fn copy_pages(
    source: &Connection,
    draft: &Path,
    mut progress: impl FnMut(BackupProgress),
) -> Result<(Connection, BackupProgress), BackupError> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let mut copy = Connection::open_with_flags(draft, flags).map_err(not_writable)?;
    // Nobody else opens the draft, and it is synchronised once, when it is whole.
    copy.execute_batch("PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = OFF;")
        .map_err(not_writable)?;
    let copied = {
        let backup = Backup::new(source, &mut copy).map_err(not_writable)?;
        loop {
            let step = backup.step(PAGES_PER_STEP).map_err(not_writable)?;
            let reported = reported(backup.progress());
            progress(reported);
            match step {
                StepResult::Done => break reported,
                // The snapshot is held and the draft is ours, so neither lasts.
                StepResult::Busy | StepResult::Locked => std::thread::sleep(BUSY_TIMEOUT / 100),
                _ => {}
            }
        }
    };
    Ok((copy, copied))
}

/// Moves the spooled envelopes into the copy, which is one file, and returns their bytes. A
/// snapshot doesn't keep segments, so blobs that were delivered since are left out.
fn copy_spool(
    source: &Connection,
    spool: &SpoolFolder,
    copy: &Connection,
) -> Result<u64, BackupError> {
    if !copy.table_exists(None, "spooled").map_err(not_writable)? {
        return Ok(0);
    }
    let next = "DELETE FROM spooled WHERE id = (SELECT min(id) FROM spooled) RETURNING id, bytes";
    let (mut copied, mut has_deleted) = (0, false);
    loop {
        let row = copy.query_row(next, [], |row| row.try_into()).optional();
        let Some((id, bytes)) = row.map_err(not_writable)? else {
            break;
        };
        let saved = match spool.envelope(source, id) {
            Ok(Some(envelope)) => spool::save_inline(copy, id, &envelope).map(|()| bytes),
            Ok(None) => {
                has_deleted = true;
                delete_blob(copy, id, bytes).map(|()| 0)
            }
            Err(_) => return Err(BackupError::Damaged),
        };
        copied += saved.map_err(not_writable)?;
    }
    if has_deleted {
        let statement = "DELETE FROM recipients WHERE id NOT IN (SELECT recipient FROM blobs)";
        copy.execute(statement, []).map_err(not_writable)?;
    }
    Ok(copied)
}

fn delete_blob(copy: &Connection, id: u64, bytes: u64) -> rusqlite::Result<()> {
    copy.execute("DELETE FROM blobs WHERE id = ?1", [id])?;
    let statement = "UPDATE meta SET blobs = blobs - 1, bytes = bytes - ?1";
    copy.execute(statement, [bytes]).map(drop)
}

fn reported(progress: rusqlite::backup::Progress) -> BackupProgress {
    let bytes = |pages: i32| u64::from(pages.unsigned_abs()).saturating_mul(PAGE_BYTES.into());
    BackupProgress {
        bytes: bytes(progress.pagecount.saturating_sub(progress.remaining)),
        bytes_total: bytes(progress.pagecount),
    }
}

/// A backup interface reports what went wrong on either side at the copy.
fn not_writable(error: rusqlite::Error) -> BackupError {
    match StoreOpenError::from(error) {
        StoreOpenError::NotWritable(kind) => BackupError::NotWritable(kind),
        StoreOpenError::Damaged | StoreOpenError::Foreign => BackupError::Damaged,
        other => BackupError::Store(other),
    }
}

/// A copy of a damaged store would be found out only when it is needed.
fn check_copy(copy: &Connection) -> Result<(), BackupError> {
    let checks = || -> rusqlite::Result<bool> {
        let text = |query: &str| copy.query_row(query, [], |row| row.get::<_, String>(0));
        let number = |query: &str| copy.query_row(query, [], |row| row.get::<_, u32>(0));
        Ok(text("PRAGMA quick_check(1)")? == "ok"
            && number("PRAGMA application_id")? == APPLICATION_ID
            && number("PRAGMA user_version")? == number("SELECT store_version FROM meta")?)
    };
    match checks() {
        Ok(true) => Ok(()),
        Ok(false) => Err(BackupError::Damaged),
        Err(error) => Err(not_writable(error)),
    }
}

/// A copy on its way. Dropped before it is published, it leaves nothing.
struct Draft {
    path: PathBuf,
}

impl Draft {
    fn create(copy: &Path) -> Result<Self, BackupError> {
        // Process numbers come again, in a container at every start.
        let path = beside(copy, &format!(".{:016x}.part", system_rng().next_u64()));
        match private_file_new(&path) {
            Ok(_) => Ok(Self { path }),
            Err(error) => Err(BackupError::NotWritable(error.kind())),
        }
    }

    /// Makes it durable and gives it its name, unless somebody took that meanwhile.
    fn publish(self, copy: &Path) -> Result<(), BackupError> {
        let publish = || {
            crate::os::fsync::all(&File::options().write(true).open(&self.path)?)?;
            if let Err(error) = fs::hard_link(&self.path, copy) {
                if error.kind() == io::ErrorKind::AlreadyExists || copy.symlink_metadata().is_ok() {
                    return Err(io::ErrorKind::AlreadyExists.into());
                }
                // A file system without links, such as those of memory sticks.
                rename_to_new(&self.path, copy)?;
            }
            sync_folder(folder_of(copy))
        };
        publish().map_err(|error: io::Error| match error.kind() {
            io::ErrorKind::AlreadyExists => BackupError::Exists,
            kind => BackupError::NotWritable(kind),
        })
    }
}

/// Gives `draft` a name that nobody has. A rename replaces what it finds, so the name is taken
/// first, which only one can.
fn rename_to_new(draft: &Path, copy: &Path) -> io::Result<()> {
    private_file_new(copy)?;
    fs::rename(draft, copy).inspect_err(|_| {
        // Ours, and empty.
        let _ = fs::remove_file(copy);
    })
}

impl Drop for Draft {
    fn drop(&mut self) {
        for file in [
            self.path.clone(),
            wal_path(&self.path),
            beside(&self.path, "-shm"),
            beside(&self.path, "-journal"),
        ] {
            // Most of them don't exist.
            let _ = fs::remove_file(file);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::schema::STORE_VERSION;

    /// A store with some rows, and the folder it lies in.
    fn store() -> (tempfile::TempDir, PathBuf) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let (connection, _lock) = schema::open(&path, false).unwrap();
        schema::enable_checkpoint_on_close(&connection).unwrap();
        let rows = "INSERT INTO recipients VALUES (7, zeroblob(32));
            UPDATE meta SET blobs = 1, bytes = 60000;
            INSERT INTO blobs VALUES (1, 7, 10, randomblob(60000));";
        connection.execute_batch(rows).unwrap();
        (folder, path)
    }

    fn names(folder: &Path) -> Vec<String> {
        let entries = fs::read_dir(folder).unwrap();
        let mut names: Vec<_> = entries
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    }

    fn quiet(store: &Path, copy: &Path) -> Result<BackupProgress, BackupError> {
        back_up(store, copy, |_| {})
    }

    #[test]
    fn a_copy_is_a_store_for_its_owner_only_and_alone_in_its_folder() {
        let (_folder, path) = store();
        let place = tempfile::tempdir().unwrap();
        let copy = place.path().join("copy.db");
        let mut last = None;
        let copied = back_up(&path, &copy, |reported| last = Some(reported)).unwrap();
        assert_eq!(last, Some(copied));
        assert_eq!(copied.bytes, copied.bytes_total);
        assert_eq!(copied.bytes, fs::metadata(&copy).unwrap().len());
        assert_eq!(names(place.path()), ["copy.db"]);
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            let mode = fs::metadata(&copy).unwrap().permissions().mode();
            assert_eq!(mode & 0o777, 0o600);
        }
        let (restored, _lock) = schema::open(&copy, false).unwrap();
        let bytes: u32 = restored
            .query_row("SELECT length(envelope) FROM blobs", [], |row| row.get(0))
            .unwrap();
        assert_eq!(bytes, 60_000);
    }

    #[test]
    fn no_file_is_replaced() {
        let (folder, path) = store();
        let copy = folder.path().join("copy.db");
        fs::write(&copy, b"a letter").unwrap();
        assert_eq!(quiet(&path, &copy), Err(BackupError::Exists));
        assert_eq!(quiet(&path, &path), Err(BackupError::Exists));
        assert_eq!(fs::read(&copy).unwrap(), b"a letter");
        let draft = Draft::create(&folder.path().join("other.db")).unwrap();
        assert_eq!(draft.publish(&copy), Err(BackupError::Exists));
        assert_eq!(fs::read(&copy).unwrap(), b"a letter");
        assert!(
            !names(folder.path())
                .iter()
                .any(|name| name.ends_with(".part"))
        );
    }

    #[test]
    fn no_file_is_replaced_where_there_are_no_links() {
        let folder = tempfile::tempdir().unwrap();
        let (draft, copy) = (folder.path().join("draft"), folder.path().join("copy.db"));
        fs::write(&draft, b"pages").unwrap();
        fs::write(&copy, b"a letter").unwrap();
        let refused = rename_to_new(&draft, &copy).unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&copy).unwrap(), b"a letter");
        fs::remove_file(&copy).unwrap();
        rename_to_new(&draft, &copy).unwrap();
        assert_eq!(fs::read(&copy).unwrap(), b"pages");
        rename_to_new(&draft, &folder.path().join("other.db")).unwrap_err();
        assert_eq!(names(folder.path()), ["copy.db"]);
    }

    /// Of a backup that was killed, with the same process number or another.
    #[test]
    fn a_draft_that_was_left_is_in_nobodys_way() {
        let folder = tempfile::tempdir().unwrap();
        let copy = folder.path().join("copy.db");
        let left = Draft::create(&copy).unwrap();
        let draft = Draft::create(&copy).unwrap();
        assert_ne!(draft.path, left.path);
    }

    /// The system drops them all when a process closes any descriptor of the file.
    #[cfg(target_os = "linux")]
    #[test]
    fn a_backup_in_the_relays_own_process_leaves_it_its_locks() {
        use std::os::unix::fs::MetadataExt;
        let (folder, path) = store();
        let (connection, _lock) = schema::open(&path, false).unwrap();
        connection
            .execute_batch("BEGIN; SELECT * FROM meta")
            .unwrap();
        let inode = format!(":{} ", fs::metadata(&path).unwrap().ino());
        let locks = || {
            let all = sealpost_testkit::locks::held_by(std::process::id());
            all.iter().filter(|lock| lock.contains(&inode)).count()
        };
        let before = locks();
        assert_ne!(before, 0);
        quiet(&path, &folder.path().join("copy.db")).unwrap();
        assert_eq!(locks(), before);
    }

    #[test]
    fn nothing_comes_of_what_is_no_sound_store_of_this_release() {
        let (folder, path) = store();
        let copy = folder.path().join("copy.db");
        let missing = folder.path().join("missing.db");
        assert_eq!(quiet(&missing, &copy), Err(BackupError::Missing));
        assert!(!missing.exists());
        let foreign = folder.path().join("letter");
        fs::write(&foreign, b"hello, this is a letter").unwrap();
        let refused = Err(BackupError::Store(StoreOpenError::Foreign));
        assert_eq!(quiet(&foreign, &copy), refused);
        let newer = folder.path().join("newer.db");
        fs::copy(&path, &newer).unwrap();
        let connection = Connection::open(&newer).unwrap();
        connection.pragma_update(None, "user_version", 9).unwrap();
        drop(connection);
        let (found, supported) = (9, STORE_VERSION);
        let refused = Err(StoreOpenError::Newer { found, supported }.into());
        assert_eq!(quiet(&newer, &copy), refused);
        let mut content = fs::read(&path).unwrap();
        for byte in content.iter_mut().skip(PAGE_BYTES as usize) {
            *byte ^= 0xa5;
        }
        fs::write(&path, content).unwrap();
        // What is damaged may be the rows, or the list of tables already.
        let list_of_tables = StoreOpenError::Damaged.into();
        let damaged = [Err(BackupError::Damaged), Err(list_of_tables)];
        assert!(damaged.contains(&quiet(&path, &copy)));
        assert!(
            !names(folder.path())
                .iter()
                .any(|name| name.starts_with("copy.db"))
        );
    }

    #[test]
    fn missing_folder_is_reported() {
        let (folder, path) = store();
        let copy = folder.path().join("nowhere").join("copy.db");
        let refused = Err(BackupError::NotWritable(io::ErrorKind::NotFound));
        assert_eq!(quiet(&path, &copy), refused);
    }
}
