mod logs;

use std::fs;
use std::time::Duration;

use sealpost_protocol::limit::{TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX, TRANSFER_ENTRIES_MAX};
use tempfile::{TempDir, tempdir};

use super::spool::BLOCK_BYTES;
use super::*;
use crate::os::home::MovedHome;

impl Source {
    /// Scans without hashing, so that no file counts as a log.
    fn scan(items: Vec<Item>) -> Result<Self, SourceError> {
        Scan::new(false, 0).run(items).map(|(source, _)| source)
    }
}

fn item(path: impl Into<PathBuf>) -> Item {
    Item::unpatched(path.into())
}

fn read(source: &Source, offset: u64, length: usize) -> Result<Vec<u8>, SourceError> {
    let mut buffer = vec![0; length];
    source.read_at(offset, &mut buffer).map(|()| buffer)
}

/// A folder and a file whose content stream is `0123456789`.
fn sample() -> (TempDir, PathBuf, Source) {
    let folder = tempdir().unwrap();
    let root = folder.path().canonicalize().unwrap();
    fs::create_dir_all(root.join("top/b/empty")).unwrap();
    for (path, content) in [
        ("top/c", "567"),
        ("top/a", "01"),
        ("top/b/nothing", ""),
        ("top/b/x", "234"),
        ("single", "89"),
    ] {
        fs::write(root.join(path), content).unwrap();
    }
    let source = Source::scan(vec![item(root.join("top/b/..")), item(root.join("single"))]);
    (folder, root, source.unwrap())
}

#[test]
fn top_level_name_is_not_reported_for_its_unicode_form_alone() {
    let folder = tempdir().unwrap();
    for (name, count) in [("cafe\u{301}.pdf", 0), (".cafe\u{301}", 1)] {
        let path = folder.path().join(name);
        fs::write(&path, "menu").unwrap();
        assert_eq!(survey(&path, false).unwrap().1.count(), count, "{name}");
    }
}

#[test]
fn every_range_is_read_across_files_also_after_a_restart() {
    let (_folder, _, source) = sample();
    let entries = source.listing().entries().iter();
    let names: Vec<_> = entries.map(|entry| entry.name.as_str()).collect();
    assert_eq!(
        names,
        ["top", "a", "b", "empty", "nothing", "x", "c", "single"]
    );
    let encoded = source.encode().unwrap();
    for source in [
        source,
        Source::decode(&encoded, &MovedHome::default()).unwrap(),
    ] {
        for start in 0..=10 {
            for end in start..=10 {
                let bytes = read(&source, start as u64, end - start).unwrap();
                assert_eq!(bytes, b"0123456789"[start..end]);
            }
        }
        assert_eq!(read(&source, 9, 2), Err(SourceError::TooLarge));
    }
    assert!(
        (0..encoded.len())
            .all(|length| Source::decode(&encoded[..length], &MovedHome::default()).is_none())
    );
}

#[test]
fn read_error_names_the_changed_or_missing_file() {
    let (_folder, root, source) = sample();
    let (touched, grown, removed) = (root.join("top/a"), root.join("single"), root.join("top/c"));
    let open = |path| File::options().write(true).open(path).unwrap();
    let modified = |path| fs::metadata(path).unwrap().modified().unwrap();
    let later = modified(&touched) + Duration::from_millis(1);
    open(&touched).set_modified(later).unwrap();
    let before = modified(&grown);
    fs::write(&grown, "89+").unwrap();
    open(&grown).set_modified(before).unwrap();
    fs::remove_file(&removed).unwrap();

    assert_eq!(read(&source, 0, 1), Err(SourceError::Changed(touched)));
    assert_eq!(read(&source, 8, 1), Err(SourceError::Changed(grown)));
    assert_eq!(read(&source, 5, 1), Err(SourceError::Missing(removed)));
    assert_eq!(read(&source, 2, 3).unwrap(), b"234");
}

#[test]
fn patches_overwrite_any_range_without_changing_the_size() {
    let folder = tempdir().unwrap();
    let path = folder.path().join("photo");
    fs::write(&path, "0123456789").unwrap();
    let patches = [(2, "abc"), (8, "xyz"), (u64::MAX, "!")].map(|(offset, text)| Patch {
        offset,
        bytes: text.into(),
    });
    let patches = [(PathBuf::new(), patches.to_vec())].into();
    let source = Source::scan(vec![Item::Path { path, patches }]).unwrap();
    let restarted = Source::decode(&source.encode().unwrap(), &MovedHome::default()).unwrap();
    for source in [source, restarted] {
        for start in 0..10 {
            for end in start..=10 {
                let bytes = read(&source, start as u64, end - start).unwrap();
                assert_eq!(bytes, b"01abc567xy"[start..end]);
            }
        }
    }
}

#[test]
fn a_patch_in_a_folder_applies_to_its_file_alone_also_after_a_restart() {
    let folder = tempdir().unwrap();
    let album = folder.path().join("album");
    fs::create_dir_all(album.join("inner")).unwrap();
    for name in ["a", "album/a", "album/inner/a"] {
        fs::write(folder.path().join(name), "00").unwrap();
    }
    let (offset, bytes) = (1, b"x".to_vec());
    let patches = [("inner/a".into(), vec![Patch { offset, bytes }])].into();
    let path = album;
    let items = vec![item(folder.path().join("a")), Item::Path { path, patches }];
    let source = Source::scan(items).unwrap();
    let restarted = Source::decode(&source.encode().unwrap(), &MovedHome::default()).unwrap();
    for source in [source, restarted] {
        assert_eq!(read(&source, 0, 6).unwrap(), b"00000x");
    }
}

#[test]
fn spooled_bytes_are_read_across_blocks() {
    let folder = tempdir().unwrap();
    for length in [0, 1, BLOCK_BYTES, 2 * BLOCK_BYTES + 5] {
        let content: Vec<u8> = (0..length).map(|index| (index % 251) as u8).collect();
        let mut spool = Spool::new(folder.path()).unwrap();
        for part in content.chunks(300_000) {
            spool.append(part).unwrap();
        }
        let name = "input".to_owned();
        let source = Source::scan(vec![Item::Spooled { name, spool }]).unwrap();
        assert!(source.encode().is_none());
        assert_eq!(source.listing().content_bytes(), length as u64);
        for start in [0, length / 3] {
            assert!(read(&source, start as u64, length - start).unwrap() == content[start..]);
        }
    }
}

#[test]
fn limits_are_exact() {
    assert_eq!(Source::scan(Vec::new()).err(), Some(SourceError::Empty));
    let folder = tempdir().unwrap();
    let deepest = folder.path().join("d/".repeat(TRANSFER_DEPTH_MAX));
    fs::create_dir_all(&deepest).unwrap();
    measure(&folder.path().join("d")).unwrap();
    assert_eq!(measure(folder.path()), Err(SourceError::TooDeep(deepest)));

    let path = folder.path().join("sparse");
    let file = File::create(&path).unwrap();
    if cfg!(unix) {
        file.set_len(TRANSFER_BYTES_MAX).unwrap();
        assert_eq!(measure(&path).unwrap().bytes, TRANSFER_BYTES_MAX);
        file.set_len(TRANSFER_BYTES_MAX + 1).unwrap();
        assert_eq!(measure(&path), Err(SourceError::TooLarge));
    }

    let hundred = folder.path().join("hundred");
    fs::create_dir(&hundred).unwrap();
    for index in 1..100 {
        File::create(hundred.join(index.to_string())).unwrap();
    }
    let items = || (0..TRANSFER_ENTRIES_MAX / 100).map(|_| item(&hundred));
    Source::scan(items().collect()).unwrap();
    let one_more = Source::scan(items().chain([item(hundred.join("1"))]).collect());
    assert_eq!(one_more.err(), Some(SourceError::TooManyEntries));
}

#[cfg(target_os = "linux")]
mod special_files {
    use std::ffi::OsStr;
    use std::os::unix::ffi::OsStrExt;
    use std::os::unix::fs::symlink;

    use super::*;

    fn fifo(path: &Path) {
        rustix::fs::mkfifoat(rustix::fs::CWD, path, rustix::fs::Mode::RWXU).unwrap();
    }

    #[test]
    fn links_and_fifos_in_a_folder_are_skipped_but_a_top_level_link_is_followed() {
        let (_folder, root, _) = sample();
        symlink("..", root.join("top/loop")).unwrap();
        symlink("../single", root.join("top/outside")).unwrap();
        fifo(&root.join("top/fifo"));
        symlink("top", root.join("alias")).unwrap();
        let found = measure(&root.join("alias")).unwrap();
        assert_eq!((found.bytes, found.files, found.skipped), (8, 4, 3));
        let source = Source::scan(vec![item(root.join("alias"))]).unwrap();
        assert_eq!(source.listing().entries()[0].name, "alias");
        assert_eq!(read(&source, 0, 8).unwrap(), b"01234567");
    }

    #[test]
    fn symlinks_that_overflow_the_offer_are_named() {
        let (_folder, root, _) = sample();
        for index in 0..500 {
            symlink("a", root.join(format!("top/{index:030}"))).unwrap();
        }
        let (_, found) = Source::scan_for_sending(vec![item(root.join("top"))], false).unwrap();
        assert!(found.attributes.is_truncated && found.changes.is_truncated);
        assert_eq!(
            found.attributes.symlinks.len() + found.changes.named.len(),
            500
        );
    }

    #[test]
    fn unreadable_item_is_skipped_only_by_choice_and_never_as_the_only_one() {
        let (_folder, root, _) = sample();
        // Unlike a file without permissions, this is unreadable for root too.
        symlink("cycle", root.join("cycle")).unwrap();
        let scan = |names: &[&str], skips| {
            let items = names.iter().map(|name| item(root.join(name)));
            Source::scan_for_sending(items.collect(), skips)
        };
        for refused in [scan(&["cycle", "single"], false), scan(&["cycle"], true)] {
            assert!(matches!(refused, Err(SourceError::Unreadable(..))));
        }
        assert!(matches!(
            scan(&["typo", "single"], true),
            Err(SourceError::Missing(_))
        ));
        let (source, found) = scan(&["cycle", "single"], true).unwrap();
        assert_eq!(read(&source, 0, 2).unwrap(), b"89");
        assert_eq!(found.changes.named[0].path, "cycle");
    }

    #[test]
    fn special_files_are_refused_without_blocking() {
        let (_folder, root, source) = sample();
        for (path, offset) in [(root.join("single"), 8), (root.join("top/a"), 0)] {
            fs::remove_file(&path).unwrap();
            fifo(&path);
            assert_eq!(measure(&path), Err(SourceError::NotAFile(path.clone())));
            assert_eq!(read(&source, offset, 1), Err(SourceError::Changed(path)));
        }
        for path in ["/dev/zero", "/proc/self/status"] {
            let refused = Err(SourceError::NotAFile(path.into()));
            assert_eq!(measure(path.as_ref()), refused);
        }
    }

    #[test]
    fn folder_replaced_by_a_link_to_the_outside_is_not_read() {
        let (_folder, root, source) = sample();
        fs::rename(root.join("top/b"), root.join("outside")).unwrap();
        symlink("../outside", root.join("top/b")).unwrap();
        read(&source, 2, 3).unwrap_err();
    }

    #[test]
    fn only_the_names_that_are_sent_must_be_unicode() {
        let folder = tempdir().unwrap();
        let odd = folder.path().join(OsStr::from_bytes(b"caf\xe9"));
        fs::create_dir(&odd).unwrap();
        fs::write(odd.join("menu"), "tea").unwrap();
        let source = Source::scan(vec![item(odd.join("menu"))]).unwrap();
        let source = Source::decode(&source.encode().unwrap(), &MovedHome::default()).unwrap();
        assert_eq!(read(&source, 0, 3).unwrap(), b"tea");
        let refused = Err(SourceError::NameNotUnicode(odd));
        assert_eq!(measure(folder.path()), refused);
    }
}
