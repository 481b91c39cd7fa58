//! Receives archives from other programs, and malformed or hostile ones.

use std::io::Write;

use flate2::Compression;
use flate2::write::DeflateEncoder;
use rawzip::path::EntryPath;
use rawzip::{CompressionMethod, ZipArchive, ZipArchiveWriter};
use sealpost_protocol::limit::{LISTING_BYTES_MAX, TRANSFER_DEPTH_MAX};

use super::*;

const FILE: u32 = 0o100_644;

// The offsets of fields in a record of the central directory.
const FLAGS: usize = 8;
const METHOD: usize = 10;
const CHECKSUM: usize = 16;
const PACKED_SIZE: usize = 20;
const SIZE: usize = 24;
const OFFSET: usize = 42;

/// `a/b` and the empty folder `c`, written by zipstream-ng, which Python's `wormhole` uses.
const ZIPSTREAM: &str = "\
    504b0304140008000000963e225e00000000000000000000000003000000612f6268656c6c6f504b070886a61036\
    0500000005000000504b0304140000000000963e225e00000000000000000000000002000000632f504b01021403\
    140008000000963e225e86a610360500000005000000030000000000000000000000800100000000612f62504b01\
    021403140000000000963e225e000000000000000000000000020000000000000000001000fd4136000000632f50\
    4b0506000000000200020061000000560000000000";

/// The same from Python's `zipfile`: deflated, with zip64 fields and 64-bit data descriptors.
const ZIP64: &str = "\
    504b03042d0008000800a43e225e00000000ffffffffffffffff03001400612f6201001000000000000000000000\
    00000000000000cb48cdc9c90700504b070886a6103607000000000000000500000000000000504b030414000800\
    0800a43e225e00000000000000000000000002000000632f0300504b0708000000000200000000000000504b0102\
    2d032d0008000800a43e225e86a61036ffffffffffffffff030014000000000000000000800100000000612f6201\
    00100005000000000000000700000000000000504b01022d032d0008000800a43e225e0000000002000000000000\
    0002000c000000000000001000fd41ffffffff632f010008005400000000000000504b06062c000000000000002d\
    002d0000000000000000000200000000000000020000000000000081000000000000008600000000000000504b06\
    0700000000070100000000000001000000504b0506000000000200020081000000860000000000";

/// Packs paths with their modes and contents as Go does: deflated, and with data descriptors.
fn zip(files: &[(&str, u32, &str)]) -> Vec<u8> {
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for (path, mode, text) in files {
        let file = archive.new_file(EntryPath::verbatim(path.as_bytes()));
        let file = file.compression_method(CompressionMethod::DEFLATE);
        let (file, config) = file.unix_permissions(*mode).start().unwrap();
        let mut content = config.wrap(DeflateEncoder::new(file, Compression::fast()));
        content.write_all(text.as_bytes()).unwrap();
        let (encoder, descriptor) = content.finish().unwrap();
        encoder.finish().unwrap().finish(descriptor).unwrap();
    }
    archive.finish().unwrap()
}

fn zip_of_folders(count: usize, path_of: impl Fn(usize) -> String) -> Vec<u8> {
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for index in 0..count {
        let path = EntryPath::verbatim(path_of(index).into_bytes());
        archive.new_dir(path).create().unwrap();
    }
    archive.finish().unwrap()
}

/// Overwrites the two low bytes of a field in the first record of the central directory.
fn with_field(zip: &[u8], field: usize, value: u16) -> Vec<u8> {
    let directory = ZipArchive::from_slice(zip).unwrap().directory_offset() as usize;
    let mut zip = zip.to_vec();
    zip[directory + field..][..2].copy_from_slice(&value.to_le_bytes());
    zip
}

fn offer_of(zip: &[u8], files: u64, bytes: u64) -> Offer {
    Offer::folder("top".into(), zip.len() as u64, bytes, files)
}

#[test]
fn archives_of_other_writers_are_unpacked() {
    let dotted = zip(&[("./", 0, ""), ("./a//b", FILE, "hello"), ("c/", 0, "")]);
    let [streamed, wide] = [ZIPSTREAM, ZIP64].map(|text| hex::decode(text).unwrap());
    for zip in [streamed, wide, dotted] {
        let target = tempdir().unwrap();
        save(&offer_of(&zip, 1, 5), &zip, &target).unwrap();
        assert_eq!(contents(&target), ["top/a/b=hello", "top/c/"]);
    }
}

#[test]
fn path_that_leads_outside_or_is_empty_is_refused() {
    for path in ["../a", "a/../../b", "/a", "//a/b", "..", "../", "a/..", ""] {
        let refused = unpack_in_memory(&zip(&[(path, FILE, "")]), 1, 0);
        assert_eq!(refused, Err(Failure::Damaged.into()), "{path}");
    }
}

#[test]
fn colliding_and_odd_names_each_get_their_own_file() {
    let paths = [
        "a", "a", "A", "a/b", "A/b", "é", "e\u{301}", "..\\a", "C:a", "NUL", "a\0", ".",
    ];
    let zip = zip(&paths.map(|path| (path, FILE, "x")));
    let target = tempdir().unwrap();
    let (path, changes) = save(&offer_of(&zip, 12, 12), &zip, &target).unwrap();
    let saved = contents(path);
    assert_eq!(saved.len(), paths.len());
    assert!(saved.iter().all(|line| line.ends_with("=x")));
    assert!(kinds(&changes).contains(&ChangeKind::Renamed));
}

#[cfg(unix)]
#[test]
fn no_symlink_executable_or_special_file_is_created() {
    use std::os::unix::fs::MetadataExt;

    let zip = zip(&[
        ("link", 0o120_777, ".."),
        ("link/a", FILE, "a"),
        ("pipe", 0o010_644, ""),
        ("setuid", 0o106_755, "b"),
    ]);
    let target = tempdir().unwrap();
    let (path, changes) = save(&offer_of(&zip, 4, 4), &zip, &target).unwrap();
    for name in ["pipe", "setuid"] {
        let mode = fs::metadata(path.join(name)).unwrap().mode();
        assert_eq!(mode & !0o666, 0o100_000);
    }
    assert_eq!(contents(path), ["link/a=a", "pipe=", "setuid=b"]);
    let expected = [ChangeKind::LinkNotCreated, ChangeKind::NotExecutable];
    assert_eq!(kinds(&changes), expected);
}

#[test]
fn more_files_or_bytes_than_offered_are_refused() {
    let zip = zip(&[("a", FILE, "12"), ("b", FILE, "34")]);
    assert_eq!(unpack_in_memory(&zip, 2, 4).unwrap().1, b"1234");
    assert_refused(&offer_of(&zip, 1, 4), &zip, Failure::Damaged);
    assert_refused(&offer_of(&zip, 2, 3), &zip, Failure::Damaged);
}

#[test]
fn bomb_yields_no_more_than_its_listed_size() {
    let zip = with_field(&zip(&[("a", FILE, &"0".repeat(60_000))]), SIZE, 10);
    let (unpacker, ..) = unpack::Unpacker::open(&zip, &offer_of(&zip, 1, 10)).unwrap();
    let mut written = 0;
    let outcome = unpacker.stream(|content| {
        written += content.len();
        Ok(())
    });
    assert_eq!(outcome, Err(Failure::Damaged.into()));
    assert!(written <= 10);
}

#[test]
fn false_or_unsupported_record_leaves_nothing() {
    let intact = zip(&[("a", FILE, "hello"), ("b", FILE, "world")]);
    for (field, value) in [
        (FLAGS, 1),
        (METHOD, 12),
        (CHECKSUM, 0),
        (PACKED_SIZE, 1),
        (PACKED_SIZE, intact.len() as u16),
        (SIZE, 0),
        (SIZE, 6),
        (OFFSET, u16::MAX),
    ] {
        let zip = with_field(&intact, field, value);
        assert_refused(&offer_of(&zip, 2, 100), &zip, Failure::Damaged);
    }
}

#[test]
fn directory_beyond_the_limits_of_a_listing_is_refused() {
    let (deep, long) = ("a/".repeat(49), "a".repeat(60_000));
    for zip in [
        zip_of_folders(TRANSFER_ENTRIES_MAX + 1, |_| "a/".into()),
        zip_of_folders(TRANSFER_ENTRIES_MAX / 50, |at| format!("{at}/{deep}")),
        zip_of_folders(LISTING_BYTES_MAX / 59_000, |at| format!("{at}{long}/")),
        zip_of_folders(1, |_| "a/".repeat(TRANSFER_DEPTH_MAX)),
    ] {
        assert_eq!(unpack_in_memory(&zip, 0, 0), Err(Failure::TooLarge.into()));
    }
}

#[test]
fn truncated_or_altered_archive_never_yields_other_content() {
    for intact in [ZIPSTREAM, ZIP64].map(|text| hex::decode(text).unwrap()) {
        for index in 0..intact.len() {
            assert!(unpack_in_memory(&intact[..index], 1, 5).is_err());
            let mut zip = intact.clone();
            zip[index] ^= 0xff;
            if let Ok((_, content)) = unpack_in_memory(&zip, 1, 5) {
                assert_eq!(content, b"hello", "byte {index}");
            }
        }
    }
}
