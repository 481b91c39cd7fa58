#[cfg(unix)]
mod attributes;
mod saved;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use sealpost_protocol::transfer::{Entry, Listing};
use tempfile::{TempDir, tempdir};

use super::*;
use crate::transfer::file_name::Naming;

const LABEL: &str = "test";
const MODIFIED_S: u64 = 1_000_000_000;
const CONTENT: &[u8] = b"0123456789";

fn listing(entries: &[(Option<u32>, &str, Option<u64>)]) -> Listing {
    let entries = entries.iter().map(|&(parent, name, size)| Entry {
        parent,
        name: name.to_owned(),
        size,
        modified_s: MODIFIED_S,
    });
    Listing::new(entries.collect()).unwrap()
}

fn portable(listing: Listing) -> Arc<UniqueNames> {
    Arc::new(UniqueNames::new(listing, Naming::default()))
}

/// A listing that isn't depth first, with empty entries at its start, middle and end.
fn sample() -> Listing {
    listing(&[
        (None, "top", None),
        (Some(0), "empty", Some(0)),
        (Some(0), "a.txt", Some(3)),
        (Some(0), "sub", None),
        (None, "single", Some(2)),
        (Some(3), "x", Some(4)),
        (Some(0), "A.txt", Some(1)),
        (Some(3), "last", None),
        (Some(7), "empty", Some(0)),
    ])
}

const SAMPLE: [(&str, &str); 9] = [
    ("single", "34"),
    ("top", "folder"),
    ("top/A (2).txt", "9"),
    ("top/a.txt", "012"),
    ("top/empty", ""),
    ("top/sub", "folder"),
    ("top/sub/last", "folder"),
    ("top/sub/last/empty", ""),
    ("top/sub/x", "5678"),
];

fn destination() -> (TempDir, Destination) {
    let root = tempdir().unwrap();
    let destination = Destination {
        folder: root.path().join("target"),
        name: None,
        replace: false,
    };
    fs::create_dir(&destination.folder).unwrap();
    (root, destination)
}

/// Writes the rest of the content, and leaves the result unpublished.
fn write_from(destination: &Destination, listing: &Listing, offset: usize) {
    let mut writer =
        FolderWriter::open(destination, LABEL, portable(listing.clone()), offset as u64).unwrap();
    let end = listing.content_bytes() as usize;
    writer.write(&CONTENT[offset..end]).unwrap();
    writer.complete().unwrap();
    writer.checkpoint().unwrap()().unwrap();
}

fn save_from(destination: &Destination, listing: &Listing, offset: usize) -> Vec<String> {
    write_from(destination, listing, offset);
    let mut names = choose_names(destination, listing).unwrap();
    publish(destination, LABEL, &mut names).unwrap();
    names
}

fn contents(root: &Path) -> BTreeMap<String, String> {
    let mut found = BTreeMap::new();
    for child in fs::read_dir(root).unwrap().map(Result::unwrap) {
        let name = child.file_name().into_string().unwrap();
        // Wine lists an alternate data stream as a file of its own.
        if cfg!(windows) && name.ends_with(":Zone.Identifier") {
            continue;
        }
        let kind = child.file_type().unwrap();
        let content = if kind.is_dir() {
            let below = contents(&child.path()).into_iter();
            found.extend(below.map(|(path, content)| (format!("{name}/{path}"), content)));
            "folder".to_owned()
        } else if kind.is_symlink() {
            "link".to_owned()
        } else {
            fs::read_to_string(child.path()).unwrap()
        };
        found.insert(name, content);
    }
    found
}

#[track_caller]
fn assert_contents(root: &Path, expected: &[(&str, &str)]) {
    let expected = expected
        .iter()
        .map(|&(path, text)| (path.into(), text.into()));
    assert_eq!(contents(root), expected.collect());
}

#[test]
fn resuming_at_any_checkpoint_gives_the_same_files() {
    for checkpoint in 0..=CONTENT.len() {
        for lost in [
            0,
            (CONTENT.len() - checkpoint) / 2,
            CONTENT.len() - checkpoint,
        ] {
            let (_root, destination) = destination();
            let mut writer =
                FolderWriter::open(&destination, LABEL, portable(sample()), 0).unwrap();
            writer.write(&CONTENT[..checkpoint]).unwrap();
            let sync = writer.checkpoint().unwrap();
            writer.write(&b"?".repeat(lost)).unwrap();
            sync().unwrap();
            drop(writer);
            let found = contents(&destination.folder);
            assert!(found.keys().all(|path| path.starts_with(".sealpost-test.")));

            save_from(&destination, &sample(), checkpoint);
            assert_contents(&destination.folder, &SAMPLE);
            for (path, _) in SAMPLE
                .iter()
                .filter(|file| cfg!(unix) || file.1 != "folder")
            {
                let modified = fs::metadata(destination.folder.join(path))
                    .unwrap()
                    .modified();
                let expected = SystemTime::UNIX_EPOCH + Duration::from_secs(MODIFIED_S);
                assert_eq!(modified.unwrap(), expected, "{path}");
            }
        }
    }
}

#[test]
fn resuming_fails_if_earlier_output_is_missing_or_short() {
    let damages: [fn(&Path) -> io::Result<()>; 4] = [
        |partial| fs::remove_dir_all(partial),
        |partial| fs::remove_file(partial.join("0/empty")),
        |partial| fs::write(partial.join("1"), "3"),
        |partial| fs::write(partial.join("0/sub/x"), "5"),
    ];
    for damage in damages {
        let (_root, destination) = destination();
        write_from(&destination, &sample(), 0);
        damage(&destination.folder.join(partial_name(LABEL))).unwrap();
        let error = FolderWriter::open(&destination, LABEL, portable(sample()), 7).err();
        assert_eq!(error.unwrap().kind(), io::ErrorKind::NotFound);
        save_from(&destination, &sample(), 0);
        assert_contents(&destination.folder, &SAMPLE);
    }
}

#[test]
fn too_little_or_too_much_content_is_an_error_and_can_be_discarded() {
    let (_root, destination) = destination();
    for (content, kind) in [
        (&b"012"[..], io::ErrorKind::UnexpectedEof),
        (b"0123456789+", io::ErrorKind::InvalidInput),
    ] {
        let mut writer = FolderWriter::open(&destination, LABEL, portable(sample()), 0).unwrap();
        let result = writer.write(content).and_then(|()| writer.complete());
        assert_eq!(result.unwrap_err().kind(), kind);
    }
    discard(&destination.folder, LABEL).unwrap();
    discard(&destination.folder, LABEL).unwrap();
    assert_contents(&destination.folder, &[]);
}

#[test]
fn hostile_names_stay_inside_the_target() {
    let (root, destination) = destination();
    let absolute = root.path().join("absolute");
    let names = [
        "..",
        ".",
        "../up",
        "..\\up",
        absolute.to_str().unwrap(),
        "NUL",
        "a\0b",
        ".sealpost-test.partial",
        &"é".repeat(500),
    ];
    let mut entries = Vec::new();
    for name in names {
        let folder = Some(entries.len() as u32);
        entries.extend([(None, name, None), (None, name, Some(0))]);
        entries.extend(names.map(|inner| (folder, inner, Some(0))));
    }
    save_from(&destination, &listing(&entries), 0);
    assert_eq!(contents(&destination.folder).len(), entries.len());
    assert_eq!(contents(root.path()).len(), entries.len() + 1);
}

#[cfg(windows)]
#[test]
fn names_that_windows_reserves_are_saved_as_marked_files() {
    let (_root, destination) = destination();
    let names = ["CON", "com1.txt", "a:b", "dot.", "why?", "Case", "case"];
    let listing = listing(&names.map(|name| (None, name, Some(1))));
    let folder = &destination.folder;
    write_from(&destination, &listing, 0);
    // Read here, because Wine doesn't move a stream with its file.
    let mark = folder.join(partial_name(LABEL)).join("0:Zone.Identifier");
    assert!(fs::read_to_string(mark).unwrap().contains("ZoneId=3"));
    let mut saved = choose_names(&destination, &listing).unwrap();
    publish(&destination, LABEL, &mut saved).unwrap();
    let found = contents(folder);
    assert_eq!(found.len(), names.len());
    for (index, name) in saved.iter().enumerate() {
        assert_eq!(found[name], index.to_string(), "{name}");
    }
}

/// Wine accepts these paths too, but reports a drive's path for their handles. So only Windows
/// itself shows the fault that the `windows` module avoids.
#[cfg(windows)]
#[test]
fn saving_resuming_and_replacing_work_on_a_network_share() {
    if !Path::new(r"\\localhost\C$\Windows").exists() {
        return sealpost_testkit::skip::because("this user can't open the administrative shares");
    }
    for server in [r"\\localhost", r"\\?\UNC\localhost"] {
        let (_root, mut destination) = destination();
        let local = destination.folder.join("new");
        let shared = local.to_str().unwrap().replacen(':', "$", 1);
        destination.folder = format!(r"{server}\{shared}").into();
        write_from(&destination, &sample(), 0);
        save_from(&destination, &sample(), 1);
        assert_contents(&local, &SAMPLE);

        (destination.name, destination.replace) = (Some("single".to_owned()), true);
        save_from(&destination, &listing(&[(None, "other", Some(3))]), 0);
        assert_eq!(contents(&local)["single"], "012");
    }
}

#[cfg(windows)]
#[test]
fn partial_folder_has_the_hidden_attribute() {
    use std::os::windows::fs::MetadataExt as _;

    let (_root, destination) = destination();
    // Without a leading dot, which Wine would report as hidden anyway.
    create_partial(&destination.open().unwrap(), "partial").unwrap();
    let found = fs::metadata(destination.folder.join("partial")).unwrap();
    let hidden = winsafe::co::FILE_ATTRIBUTE::HIDDEN.raw();
    assert_eq!(found.file_attributes() & hidden, hidden);
}

#[cfg(windows)]
#[test]
fn folder_operations_refuse_paths_that_leave_the_folder() {
    let (root, destination) = destination();
    let (folder, absolute) = (destination.open().unwrap(), root.path().join("up"));
    for name in [
        "",
        ".",
        "..",
        r"..\up",
        "../up",
        "C:up",
        absolute.to_str().unwrap(),
    ] {
        let error = folder.path_of(name).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidInput, "{name}");
    }
}

#[test]
fn publishing_numbers_names_that_are_taken_and_can_be_repeated() {
    let (_root, destination) = destination();
    let folder = &destination.folder;
    let listing = listing(&[
        (None, "a.txt", Some(1)),
        (None, "b.txt", Some(1)),
        (None, "c", None),
        (None, "d", Some(1)),
    ]);
    fs::write(folder.join("a.txt"), "old").unwrap();
    write_from(&destination, &listing, 0);
    let mut names = choose_names(&destination, &listing).unwrap();
    fs::write(folder.join("b.txt"), "meanwhile").unwrap();
    fs::create_dir(folder.join("c")).unwrap();
    // Move one item already, as if a crash had interrupted an earlier `publish`.
    fs::rename(folder.join(partial_name(LABEL)).join("3"), folder.join("d")).unwrap();
    for _ in 0..2 {
        publish(&destination, LABEL, &mut names).unwrap();
        assert_eq!(names, ["a (2).txt", "b (2).txt", "c (2)", "d"]);
    }
    let expected = [
        ("a.txt", "old"),
        ("a (2).txt", "0"),
        ("b.txt", "meanwhile"),
        ("b (2).txt", "1"),
        ("c", "folder"),
        ("c (2)", "folder"),
        ("d", "2"),
    ];
    assert_contents(folder, &expected);
}

#[test]
fn publishing_fails_if_the_partial_files_were_deleted() {
    let (_root, destination) = destination();
    let listing = listing(&[(None, "a.txt", Some(1))]);
    let partial = destination.folder.join(partial_name(LABEL));
    write_from(&destination, &listing, 0);
    let mut names = choose_names(&destination, &listing).unwrap();
    let mut failure = || publish(&destination, LABEL, &mut names).unwrap_err().kind();
    fs::remove_file(partial.join("0")).unwrap();
    assert_eq!(failure(), io::ErrorKind::NotFound);
    fs::remove_dir_all(partial).unwrap();
    assert_eq!(failure(), io::ErrorKind::NotFound);
}

#[test]
fn only_a_file_that_the_user_named_is_replaced() {
    let (_root, mut destination) = destination();
    let file = listing(&[(None, "old", Some(2))]);
    fs::write(destination.folder.join("old"), "old").unwrap();
    fs::create_dir(destination.folder.join("folder")).unwrap();
    destination.replace = true;
    assert_eq!(save_from(&destination, &file, 0), ["old (2)"]);
    destination.name = Some("folder".to_owned());
    assert_eq!(save_from(&destination, &file, 0), ["folder (2)"]);
    destination.name = Some("old".to_owned());
    assert_eq!(save_from(&destination, &file, 0), ["old"]);
    assert_eq!(contents(&destination.folder)["old"], "01");

    choose_names(&destination, &sample()).unwrap_err();
    for name in ["", "..", "../up", "a/b", "a/"] {
        destination.name = Some(name.to_owned());
        choose_names(&destination, &file).unwrap_err();
    }
}

#[cfg(unix)]
#[test]
fn links_in_the_target_are_not_followed() {
    use std::os::unix::fs::symlink;

    let (root, destination) = destination();
    let outside = root.path().join("outside");
    fs::create_dir(&outside).unwrap();
    fs::write(outside.join("0"), "kept").unwrap();
    symlink(&outside, destination.folder.join("top")).unwrap();
    symlink(outside.join("new"), destination.folder.join("single")).unwrap();
    symlink(&outside, destination.folder.join(partial_name(LABEL))).unwrap();
    let error = FolderWriter::open(&destination, LABEL, portable(sample()), 1).err();
    assert_eq!(error.unwrap().kind(), io::ErrorKind::NotFound);
    assert_eq!(
        save_from(&destination, &sample(), 0),
        ["top (2)", "single (2)"]
    );
    assert_contents(&outside, &[("0", "kept")]);
}

#[cfg(unix)]
#[test]
fn moving_without_an_exclusive_rename_replaces_nothing() {
    let (root, destination) = destination();
    let (from, to) = (root.path().join("from"), &destination.folder);
    fs::create_dir_all(from.join("folder")).unwrap();
    fs::write(from.join("file"), "new").unwrap();
    fs::write(from.join("linked"), "half moved").unwrap();
    fs::hard_link(from.join("linked"), to.join("linked")).unwrap();
    fs::write(to.join("taken"), "old").unwrap();
    let mover = publish::Mover {
        from: Dir::open_ambient_dir(&from, ambient_authority()).unwrap(),
        to: &destination.open().unwrap(),
    };
    for item in ["file", "folder", "linked"] {
        assert!(!mover.move_by_link(item, "taken").unwrap());
        assert!(mover.move_by_link(item, item).unwrap());
    }
    assert_contents(&from, &[]);
    let expected = [
        ("file", "new"),
        ("folder", "folder"),
        ("linked", "half moved"),
        ("taken", "old"),
    ];
    assert_contents(to, &expected);
}

#[cfg(target_os = "linux")]
#[test]
fn saved_files_are_marked_and_not_executable() {
    use std::os::unix::fs::PermissionsExt;

    let (root, destination) = destination();
    save_from(&destination, &listing(&[(None, "run.sh", Some(3))]), 0);
    let path = destination.folder.join("run.sh");
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o111, 0);
    let flags = rustix::fs::XattrFlags::empty();
    if rustix::fs::setxattr(root.path(), "user.probe", b"1", flags).is_err() {
        return sealpost_testkit::skip::because("the file system has no extended attributes");
    }
    let mut value = [0; 64];
    let length = rustix::fs::getxattr(&path, "user.xdg.origin.url", &mut value).unwrap();
    assert_eq!(&value[..length], b"about:internet");
}
