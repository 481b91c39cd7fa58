//! Permissions, symlinks and names in a saved folder.

use std::os::unix::fs::MetadataExt as _;

use proptest::prelude::*;
use sealpost_protocol::transfer::{ChangeKind, Symlink};

use super::*;
use crate::transfer::Changes;
use crate::transfer::records::Record;

fn with_symlinks(symlinks: &[(u32, &str, &str)]) -> Modes {
    let mut modes = Modes {
        is_manual: true,
        ..Modes::default()
    };
    for &(parent, name, target) in symlinks {
        let link = Symlink::new(parent, name.into(), target.into());
        modes.attributes.symlinks.push(link);
    }
    modes
}

/// Saves the sample. The last steps run twice, as they do after a crash.
fn save_with(destination: &Destination, modes: impl Fn() -> Modes) -> Changes {
    let names = portable(sample());
    let mut items = choose_names(destination, &sample()).unwrap();
    let [first, second] = [0_usize, 7].map(|offset| {
        let writer = FolderWriter::open(destination, LABEL, Arc::clone(&names), offset as u64);
        let mut writer = writer.unwrap().with_modes(modes());
        writer.write(&CONTENT[offset..]).unwrap();
        writer.complete().unwrap();
        finish(destination, LABEL, &names, &items, &modes()).unwrap()
    });
    assert_eq!(first, second);
    publish(destination, LABEL, &mut items).unwrap();
    second
}

fn paths(changes: &Changes, kind: ChangeKind) -> Vec<&str> {
    let found = changes.named.iter().filter(|change| change.kind == kind);
    found.map(|change| change.path.as_str()).collect()
}

fn mode(destination: &Destination, path: &str) -> u32 {
    fs::metadata(destination.folder.join(path)).unwrap().mode() & 0o7777
}

#[test]
fn only_a_manual_save_creates_symlinks_and_programs_and_only_inside_folders() {
    for (is_manual, expected) in [(true, 0o700), (false, 0o600)] {
        let (_root, destination) = destination();
        let changes = save_with(&destination, || {
            let mut modes = with_symlinks(&[(0, "link", "a.txt")]);
            for index in [2, 4] {
                modes.attributes.executable.push(index);
                modes.attributes.private.push(index);
            }
            Modes { is_manual, ..modes }
        });
        assert_eq!(mode(&destination, "top/a.txt"), expected);
        assert_eq!(mode(&destination, "single"), 0o600);
        assert_eq!(destination.folder.join("top/link").is_symlink(), is_manual);
        for kind in [ChangeKind::LinkNotCreated, ChangeKind::NotExecutable] {
            assert_eq!(paths(&changes, kind).len(), usize::from(!is_manual));
        }
    }
}

#[test]
fn truncated_attributes_make_every_item_private() {
    let (_root, destination) = destination();
    let changes = save_with(&destination, || {
        let mut modes = Modes::default();
        modes.attributes.is_truncated = true;
        modes
    });
    assert!(changes.is_truncated);
    assert_eq!(mode(&destination, "top") & 0o777, 0o700);
    assert_eq!(mode(&destination, "single"), 0o600);
}

#[test]
fn symlinks_follow_renamed_files_and_unsafe_ones_are_named() {
    let safe = [
        (3, "up", ".."),
        (0, "renamed", "sub/up/A.txt"),
        (3, "dangling", "../build/out"),
    ];
    let refused = [
        (0, "absolute", "/nowhere"),
        (0, "sibling", "../single"),
        (0, "absolute on NTFS", "\\nowhere"),
        (0, "sibling on NTFS", "..\\single"),
        (0, "chain", "sub/up/.."),
        (0, "other case", "sub/UP/.."),
        (0, "indirect", "absolute"),
        (0, "cycle", "cycle"),
        (0, "a.txt", "empty"),
        (0, "../name", "empty"),
        (2, "in a file", "empty"),
        (99, "no parent", "empty"),
    ];
    let (_root, destination) = destination();
    let changes = save_with(&destination, || {
        with_symlinks(&[&safe[..], &refused[..]].concat())
    });
    let created = ["top/sub/up", "top/renamed", "top/sub/dangling"].map(|path| (path, "link"));
    assert_contents(&destination.folder, &[&SAMPLE[..], &created[..]].concat());
    assert_eq!(
        fs::read(destination.folder.join("top/renamed")).unwrap(),
        b"9"
    );
    assert_eq!(
        paths(&changes, ChangeKind::LinkNotCreated).len(),
        refused.len()
    );
    assert_eq!(paths(&changes, ChangeKind::Renamed), ["top/A.txt"]);
    let top = fs::metadata(destination.folder.join("top")).unwrap();
    assert_eq!(top.mtime().cast_unsigned(), MODIFIED_S);
}

#[test]
fn save_that_release_0_2_began_keeps_its_names() {
    let (_root, destination) = destination();
    let top = destination.folder.join(partial_name(LABEL)).join("0");
    fs::create_dir_all(&top).unwrap();
    fs::write(top.join("_aux.c"), "0").unwrap();
    fs::write(top.join("_AUX (2).c"), "1").unwrap();
    let listing = listing(&[
        (None, "top", None),
        (Some(0), "aux.c", Some(1)),
        (Some(0), "AUX.c", Some(2)),
    ]);
    let record: Record = serde_json::from_str(r#"{"partial_label":"test"}"#).unwrap();
    let names = Arc::new(UniqueNames::new(listing, record.naming));
    let mut writer = FolderWriter::open(&destination, LABEL, names, 2).unwrap();
    writer.write(b"2").unwrap();
    writer.complete().unwrap();
    assert_contents(&top, &[("_aux.c", "0"), ("_AUX (2).c", "12")]);
}

#[test]
fn unsafe_names_are_changed_on_every_file_system() {
    let (_root, destination) = destination();
    let naming = probe_naming(&destination, LABEL).unwrap();
    let long = "é".repeat(128);
    for name in [
        "",
        ".",
        "..",
        "../up",
        "a\0b",
        "a\nb",
        "\u{202e}fdp.sh",
        "a.pdf    .sh",
        &long,
    ] {
        assert!(!naming.keeps(name), "{name:?}");
    }
    for name in ["aux.c", "17.host:2,S", "e\u{301}", "etc.", "a\\x2db.mount"] {
        assert!(naming.keeps(name), "{name:?}");
    }
}

#[test]
fn cleaned_name_never_displaces_an_intact_one() {
    let (_root, destination) = destination();
    let listing = listing(&[
        (None, "top", None),
        (Some(0), "a\tb", Some(0)),
        (Some(0), "a b", Some(0)),
        (Some(0), "c\td", Some(0)),
    ]);
    let names = UniqueNames::new(listing, probe_naming(&destination, LABEL).unwrap());
    assert_eq!(
        [1, 2, 3].map(|index| names.get(index)),
        ["a b (2)", "a b", "c d"]
    );
}

fn any_symlink() -> impl Strategy<Value = (u32, &'static str, String)> {
    use proptest::sample::select;

    let component = select(vec!["..", "..", "..", ".", "sub", "last", "p", "q"]);
    let target = proptest::collection::vec(component, 1..4).prop_map(|names| names.join("/"));
    (
        select(vec![0_u32, 3, 7]),
        select(vec!["p", "q", "P", "sub"]),
        target,
    )
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn no_chain_of_symlinks_leads_outside_the_folder(
        symlinks in proptest::collection::vec(any_symlink(), 1..12),
    ) {
        let symlinks = symlinks.iter().map(|(at, name, target)| (*at, *name, target.as_str()));
        let symlinks = Vec::from_iter(symlinks);
        let (_root, destination) = destination();
        save_with(&destination, || with_symlinks(&symlinks));
        let top = destination.folder.join("top").canonicalize().unwrap();
        for path in contents(&top).keys() {
            if let Ok(resolved) = top.join(path).canonicalize() {
                prop_assert!(resolved.starts_with(&top), "{path}");
            }
        }
    }
}
