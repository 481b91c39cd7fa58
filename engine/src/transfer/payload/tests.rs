//! Sends files from a [`Payload`] to a [`PayloadWriter`].

mod archives;

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use sealpost_protocol::transfer::ChangeKind;
use tempfile::{TempDir, tempdir};

use super::partial::{Partial, SYNC_BYTES};
use super::*;
use crate::transfer::Destination;

const BLOCK_BYTES: usize = 10_000;

fn destination(folder: &Path) -> Destination {
    Destination {
        folder: folder.to_owned(),
        name: None,
        replace: false,
    }
}

/// Creates files that contain their own paths, and a folder for each path that ends with a slash.
fn folder_with(paths: &[&str]) -> TempDir {
    let root = tempdir().unwrap();
    for path in paths {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        fs::create_dir_all(root.path().join(folder)).unwrap();
        if !name.is_empty() {
            fs::write(root.path().join(path), path).unwrap();
        }
    }
    root
}

/// Lists every file as `path=content`, and every empty folder as `path/`.
fn contents(folder: impl AsRef<Path>) -> Vec<String> {
    let mut lines = Vec::new();
    for child in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = child.file_name().into_string().unwrap();
        // Wine lists the stream that marks a download as a file.
        if cfg!(windows) && name.ends_with(":Zone.Identifier") {
            continue;
        }
        assert!(!child.path().is_symlink());
        if child.path().is_dir() {
            let inner = contents(child.path());
            lines.extend(inner.is_empty().then(|| format!("{name}/")));
            lines.extend(inner.iter().map(|line| format!("{name}/{line}")));
        } else {
            let text = fs::read_to_string(child.path()).unwrap();
            lines.push(format!("{name}={text}"));
        }
    }
    lines.sort();
    lines
}

fn scan(root: &TempDir, paths: &[&str]) -> Payload {
    let paths = paths.iter().map(|path| root.path().join(path));
    Payload::scan(paths.map(Item::unpatched).collect(), false).unwrap()
}

fn stream_of(payload: &Payload) -> Vec<u8> {
    let mut stream = Vec::new();
    let streamed = payload.stream(BLOCK_BYTES, |block| {
        assert!(stream.len().is_multiple_of(BLOCK_BYTES));
        assert!((1..=BLOCK_BYTES).contains(&block.len()));
        stream.extend(block);
        true
    });
    streamed.unwrap();
    stream
}

fn save(offer: &Offer, stream: &[u8], to: &TempDir) -> Result<(PathBuf, Changes), TransferError> {
    let mut writer = PayloadWriter::create(offer, destination(to.path()))?;
    for block in stream.chunks(BLOCK_BYTES) {
        writer.write(block)?;
    }
    writer.finish(|| false)
}

fn transfer(payload: &Payload) -> TempDir {
    let target = tempdir().unwrap();
    save(payload.offer(), &stream_of(payload), &target).unwrap();
    target
}

#[track_caller]
fn assert_refused(offer: &Offer, stream: &[u8], failure: Failure) {
    let target = tempdir().unwrap();
    assert_eq!(save(offer, stream, &target), Err(failure.into()));
    assert!(contents(&target).is_empty());
}

fn kinds(changes: &Changes) -> Vec<ChangeKind> {
    changes.named.iter().map(|change| change.kind).collect()
}

#[test]
fn file_of_any_size_arrives_alone_and_in_a_folder() {
    let root = folder_with(&["top/a", "top/z"]);
    let pattern = Vec::from_iter(0..251_u8).repeat(SYNC_BYTES / 250);
    for size in [0, 1, BLOCK_BYTES, COPY_BYTES + 1, SYNC_BYTES + 1] {
        fs::write(root.path().join("top/file"), &pattern[..size]).unwrap();
        for (item, saved) in [("top/file", "file"), ("top", "top/file")] {
            let target = transfer(&scan(&root, &[item]));
            assert!(fs::read(target.path().join(saved)).unwrap() == pattern[..size]);
            assert_eq!(fs::read_dir(&target).unwrap().count(), 1);
        }
    }
}

#[test]
fn folder_keeps_its_tree_and_times_and_offers_only_its_leaves() {
    let root = folder_with(&["top/.git/a..b", "top/b/c/日本", "top/b/empty/", "top/z"]);
    let time = UNIX_EPOCH + Duration::from_secs(1_600_000_001);
    let file = File::create(root.path().join("top/z"));
    file.unwrap().set_modified(time).unwrap();
    let payload = scan(&root, &["top"]);
    let target = transfer(&payload);
    assert_eq!(contents(&target), contents(&root));
    let saved = fs::metadata(target.path().join("top/z")).unwrap();
    assert_eq!(saved.modified().unwrap(), time);
    let archive = rawzip::ZipArchive::from_slice(stream_of(&payload)).unwrap();
    assert_eq!(archive.entries_hint(), 4);
    assert_eq!(payload.offer().folder.unwrap().entries, 4);
}

#[test]
fn empty_folder_arrives() {
    let root = folder_with(&["top/"]);
    assert_eq!(contents(transfer(&scan(&root, &["top"])).path()), ["top/"]);
}

#[test]
fn several_items_become_one_folder() {
    let root = folder_with(&["a/x", "b/x", "c/y", ".z"]);
    let payload = scan(&root, &["a/x", "c", "b/x", ".z"]);
    assert_eq!(kinds(payload.changes()), [ChangeKind::Renamed]);
    assert_eq!(
        contents(transfer(&payload).path().join("Files")),
        [".z=.z", "c/y=c/y", "x (2)=b/x", "x=a/x"]
    );
}

#[cfg(unix)]
#[test]
fn reserved_characters_and_symlinks_are_reported_to_the_sender() {
    use ChangeKind::{Omitted, Renamed};

    let root = folder_with(&["top/1:2", "top/1\\2"]);
    std::os::unix::fs::symlink(".", root.path().join("top/link")).unwrap();
    let payload = scan(&root, &["top"]);
    assert_eq!(kinds(payload.changes()), [Renamed, Renamed, Omitted]);
    assert_eq!(
        contents(transfer(&payload).path()),
        ["top/1_2 (2)=top/1\\2", "top/1_2=top/1:2"]
    );
}

#[cfg(unix)]
#[test]
fn file_in_a_private_folder_stays_private() {
    use std::os::unix::fs::PermissionsExt;

    let root = folder_with(&["top/keys/key"]);
    let private = fs::Permissions::from_mode(0o700);
    fs::set_permissions(root.path().join("top/keys"), private).unwrap();
    let target = transfer(&scan(&root, &["top"]));
    let saved = fs::metadata(target.path().join("top/keys/key")).unwrap();
    assert_eq!(saved.permissions().mode() & 0o777, 0o600);
}

#[cfg(unix)]
#[test]
fn offer_includes_the_zip64_records_of_a_large_file() {
    let root = folder_with(&["top/"]);
    let overhead = |size: u64| {
        let file = File::create(root.path().join("top/sparse.bin")).unwrap();
        file.set_len(size).unwrap();
        scan(&root, &["top"]).offer().stream_bytes - size
    };
    // A wider data descriptor, the extra field, the end record and its locator.
    assert_eq!(overhead(5 << 30), overhead(1) + 8 + 20 + 56 + 20);
}

#[test]
fn stream_ends_when_the_consumer_stops_or_the_source_changes() {
    for item in ["top", "top/file"] {
        let root = folder_with(&["top/"]);
        let file = root.path().join("top/file");
        fs::write(&file, vec![0; 2 * COPY_BYTES]).unwrap();
        let (payload, mut blocks) = (scan(&root, &[item]), 0);
        let stopped = payload.stream(BLOCK_BYTES, |_| {
            blocks += 1;
            false
        });
        assert_eq!((stopped, blocks), (Err(Failure::Cancelled.into()), 1));

        let changed = payload.stream(BLOCK_BYTES, |_| fs::write(&file, "other").is_ok());
        let expected = SourceError::Changed(file.canonicalize().unwrap());
        assert_eq!(changed, Err(expected.into()));
    }
}

#[test]
fn offered_name_becomes_one_visible_name_in_the_target() {
    let (root, long) = (folder_with(&["top/a"]), "x".repeat(4_096));
    let absolute = root.path().join("escaped").display().to_string();
    for name in [
        "", "..", "../a", "..\\a", ".bashrc", "a\0", &absolute, &long,
    ] {
        for item in ["top", "top/a"] {
            let (payload, target) = (scan(&root, &[item]), TempDir::new_in(&root).unwrap());
            let mut offer = payload.offer().clone();
            offer.name = name.to_owned();
            let (path, _) = save(&offer, &stream_of(&payload), &target).unwrap();
            assert_eq!(path.parent(), Some(target.path()));
            assert!(matches!(&contents(&target)[..], [one] if !one.starts_with('.')));
        }
    }
    assert_eq!(contents(&root), ["top/a=top/a"]);
}

#[test]
fn existing_file_and_folder_are_kept() {
    let (root, target) = (folder_with(&["top/a"]), folder_with(&["a", "top/"]));
    for (item, saved) in [("top", "top (2)"), ("top/a", "a (2)")] {
        let payload = scan(&root, &[item]);
        let (path, _) = save(payload.offer(), &stream_of(&payload), &target).unwrap();
        assert_eq!(path, target.path().join(saved));
    }
    let expected = ["a (2)=top/a", "a=a", "top (2)/a=top/a", "top/"];
    assert_eq!(contents(&target), expected);
}

#[test]
fn short_long_or_cancelled_stream_leaves_nothing() {
    let (root, target) = (folder_with(&["top/a"]), tempdir().unwrap());
    for item in ["top", "top/a"] {
        let payload = scan(&root, &[item]);
        let (offer, stream) = (payload.offer(), stream_of(&payload));
        assert_refused(offer, &stream[..stream.len() - 1], Failure::Damaged);
        assert_refused(offer, &stream.repeat(2), Failure::Damaged);

        let mut writer = PayloadWriter::create(offer, destination(target.path())).unwrap();
        writer.write(&stream).unwrap();
        assert_eq!(writer.finish(|| true), Err(Failure::Cancelled.into()));
        assert!(contents(&target).is_empty());
    }
}

#[test]
fn offer_beyond_a_limit_is_refused() {
    for offer in [
        Offer::file("a".into(), TRANSFER_BYTES_MAX + 1),
        Offer::folder("a".into(), 22, TRANSFER_BYTES_MAX + 1, 1),
        Offer::folder("a".into(), 22, 0, TRANSFER_ENTRIES_MAX as u64 + 1),
        Offer::folder("a".into(), 1 << 30, 1, 1),
        Offer::folder("a".into(), u64::MAX, u64::MAX, u64::MAX),
    ] {
        assert_refused(&offer, &[], Failure::TooLarge);
    }
}

#[test]
fn full_or_unusable_destination_fails_before_anything_is_written() {
    let target = folder_with(&["file"]);
    let full = Partial::claim(destination(target.path()), u64::MAX).err();
    let full = full.map(TransferError::destination);
    assert_eq!(full, Some(TransferError::DiskFull));
    let file = destination(&target.path().join("file"));
    let unusable = PayloadWriter::create(&Offer::file("a".into(), 1), file);
    assert!(matches!(unusable, Err(TransferError::Destination(_))));
    assert_eq!(contents(&target), ["file=file"]);
}

#[test]
fn next_save_removes_abandoned_files_but_not_those_of_running_or_group_saves() {
    let target = folder_with(&[
        ".sealpost-killed.receiving",
        ".sealpost-killed.partial/0",
        ".sealpost-group.partial/",
    ]);
    let offer = Offer::file("a".into(), 1);
    let mut running = PayloadWriter::create(&offer, destination(target.path())).unwrap();
    running.write(b"1").unwrap();
    save(&offer, b"2", &target).unwrap();
    running.finish(|| false).unwrap();
    let expected = [".sealpost-group.partial/", "a (2)=1", "a=2"];
    assert_eq!(contents(&target), expected);
}
