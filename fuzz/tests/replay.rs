//! Everything that a search started from or has found, once more.

#![expect(
    clippy::unwrap_used,
    reason = "a test that can't go on fails where it stands"
)]

use std::path::{Path, PathBuf};

use sealpost_fuzz::{TARGETS, target};

/// All corpora together; a repository is no place for more.
const CORPORA_BYTES_MAX: u64 = 200 * 1_024;

fn replay(name: &str) {
    let target = target(name).unwrap();
    for seed in (target.seeds)() {
        (target.run)(&seed);
    }
    let files = corpus_of(name);
    assert!(!files.is_empty(), "{name} has a corpus");
    for file in files {
        let bytes = std::fs::read(&file).unwrap();
        let name = file.file_name().unwrap().to_owned();
        let ran = std::panic::catch_unwind(|| (target.run)(&bytes));
        assert!(ran.is_ok(), "{} breaks a rule", name.display());
    }
}

#[test]
fn prefixes_are_replayed() {
    replay("prefix");
}

#[test]
fn handshakes_are_replayed() {
    replay("handshake");
}

#[test]
fn announcements_are_replayed() {
    replay("announcement");
}

#[test]
fn frames_are_replayed() {
    replay("frame");
}

#[test]
fn extension_messages_are_replayed() {
    replay("extension");
}

#[test]
fn access_tokens_are_replayed() {
    replay("access_token");
}

#[test]
fn control_messages_are_replayed() {
    replay("control_message");
}

#[test]
fn conversations_are_replayed() {
    replay("conversation");
}

#[test]
fn records_are_replayed() {
    replay("record");
}

#[test]
fn stores_are_replayed() {
    replay("store_opener");
}

#[test]
fn wormholes_are_replayed() {
    replay("wormhole");
}

#[test]
fn what_a_wormhole_reads_is_replayed() {
    replay("wormhole_client");
}

#[test]
fn web_requests_are_replayed() {
    replay("web_request");
}

#[test]
fn what_a_link_reads_is_replayed() {
    replay("link");
}

#[test]
fn transit_handshakes_are_replayed() {
    replay("transit");
}

#[test]
fn file_offers_are_replayed() {
    replay("file_offer");
}

#[test]
fn listings_are_replayed() {
    replay("listing");
}

#[test]
fn chunks_are_replayed() {
    replay("chunk");
}

#[test]
fn file_names_are_replayed() {
    replay("file_name");
}

#[test]
fn histories_are_replayed() {
    replay("history");
}

#[test]
fn backups_are_replayed() {
    replay("backup");
}

#[test]
fn photos_are_replayed() {
    replay("photo");
}

#[test]
fn api_lines_are_replayed() {
    replay("api_line");
}

#[test]
fn phone_file_requests_are_replayed() {
    replay("phone_files");
}

#[test]
fn notifications_are_replayed() {
    replay("notification");
}

#[test]
fn wrappers_are_replayed() {
    replay("wrapper");
}

#[test]
fn wormhole_file_messages_are_replayed() {
    replay("wormhole_files");
}

#[test]
fn zip_archives_are_replayed() {
    replay("zip");
}

#[test]
fn corpora_belong_to_targets_and_are_small() {
    let mut bytes = 0;
    for folder in std::fs::read_dir(corpora()).unwrap() {
        let name = folder.unwrap().file_name().into_string().unwrap();
        assert!(target(&name).is_some(), "{name} is a target");
        for file in corpus_of(&name) {
            bytes += file.metadata().unwrap().len();
        }
    }
    assert!(
        TARGETS
            .iter()
            .all(|target| !corpus_of(target.name).is_empty())
    );
    assert!(bytes <= CORPORA_BYTES_MAX, "{bytes} bytes of corpora");
}

fn corpora() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus")
}

fn corpus_of(name: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(corpora().join(name)).unwrap();
    let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files
}
