//! Restarts, kills and damaged files.

use std::fs;
use std::path::Path;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Response::{Done, Rejected};
use sealpost_relay::key_file;

use super::*;
use crate::peer::client::{Said, Session, device};
use crate::wire::program::{Running, run_command};

fn start_program(folder: &Path) -> (Running, RelayAddress) {
    let mut command = run_command(folder);
    command.env("TRUESEAL_RELAY_FILES_MAX_BYTES", "1073741824");
    let running = Running::start(command.env("TRUESEAL_RELAY_FILES_MIN_FREE_BYTES", "0"));
    let key = key_file::load(&folder.join("data/keypair.hex")).unwrap();
    let (receive, push) = (running.receive_port, running.push_port);
    let address = RelayAddress::new(key.public(), "127.0.0.1", receive, push);
    (running, address.unwrap())
}

#[tokio::test]
async fn killed_relay_keeps_every_acknowledged_chunk() {
    let (folder, sample) = (tempfile::tempdir().unwrap(), Sample::new(1, 40 * MIB + 500));
    let (total, mut acknowledged) = (sample.layout.chunks(), 0);
    while acknowledged < total {
        let (_killed_on_drop, address) = start_program(folder.path());
        let mut sender = Extension::open(&address).await;
        let Response::Stored { chunks: first } = sender.begin(sample).await else {
            panic!("the upload resumes");
        };
        assert!(first >= acknowledged, "{first} of {acknowledged} are left");
        acknowledged = first;
        for index in first..total.min(first + 8) {
            sender.put(sample, index).await.unwrap();
        }
        while acknowledged < total.min(first + 4) {
            match sender.next().await.unwrap() {
                Response::Stored { chunks } => acknowledged = chunks,
                other => panic!("{other:?}"),
            }
        }
    }
    let (running, address) = start_program(folder.path());
    assert!(running.banner.contains("Files:        up to 1"));
    download(&address, sample).await;
}

#[tokio::test]
async fn stopping_relay_closes_transfers_which_resume_after_its_restart() {
    let (mut relay, sample) = (TestRelay::start().await, Sample::new(1, 3 * MIB));
    let mut sender = upload(&relay, sample, 2).await;
    sender.announce(sample, 2).await.unwrap();
    relay.restart().await;
    sender.raw.assert_closed().await;
    let mut sender = Extension::open(&relay).await;
    assert_eq!(sender.begin(sample).await, stored(2));
    sender.put_all(sample, 2..3).await;
    download(&relay, sample).await;
}

#[tokio::test]
async fn bytes_beyond_the_recorded_count_are_never_served() {
    let (mut relay, sample) = (TestRelay::start().await, Sample::new(1, 2 * MIB));
    upload(&relay, sample, 1).await;
    relay.stop().await;
    let torn = [sample.chunk(0), vec![0xee; CHUNK_BYTES]].concat();
    fs::write(sample.path(&relay, "chunks"), torn).unwrap();
    relay.resume().await;
    let mut recipient = Extension::open(&relay).await;
    recipient.ask(sample, 1).await;
    assert_eq!(recipient.next().await.unwrap(), Response::Pending);
    let mut sender = Extension::open(&relay).await;
    assert_eq!(sender.begin(sample).await, stored(1));
    sender.put_all(sample, 1..2).await;
    assert_eq!(recipient.take(sample, 1).await, Ok(()));
}

#[tokio::test]
async fn start_removes_damaged_transfers_and_leftovers_and_nothing_else() {
    let mut relay = TestRelay::start().await;
    let samples = [1, 2, 3, 4, 5].map(|number| Sample::new(number, 500));
    for sample in samples {
        upload(&relay, sample, 1).await;
    }
    let [intact, garbled, short, uncreated, ended] = samples;
    assert_eq!(
        Extension::open(&relay).await.send(ended.delete()).await,
        Done
    );
    relay.stop().await;
    let path = |sample: Sample, extension| sample.path(&relay, extension);
    fs::write(path(garbled, "record"), b"SPF1").unwrap();
    fs::write(path(short, "chunks"), [0; 499]).unwrap();
    fs::rename(path(uncreated, "record"), path(uncreated, "draft")).unwrap();
    fs::write(path(ended, "chunks"), b"left").unwrap();
    let folder = relay.store_path().with_extension("files");
    fs::write(folder.join("notes.txt"), b"mine").unwrap();
    let mut kept = vec![path(intact, "record"), path(intact, "chunks")];
    kept.extend([path(ended, "record"), folder.join("notes.txt")]);
    relay.resume().await;
    assert_eq!(folder.read_dir().unwrap().count(), kept.len());
    assert!(kept.iter().all(|path| path.exists()));
    download(&relay, intact).await;
    for sample in [garbled, short, uncreated] {
        upload(&relay, sample, 1).await;
    }
}

#[tokio::test]
async fn unreadable_record_stops_only_its_transfer_and_is_kept() {
    let mut relay = TestRelay::start().await;
    let [intact, unreadable, new] = [1, 2, 3].map(|number| Sample::new(number, 500));
    upload(&relay, intact, 1).await;
    upload(&relay, unreadable, 1).await;
    relay.stop().await;
    // A folder in place of the file makes it unreadable even for root.
    let [record, aside] = ["record", "aside"].map(|ending| unreadable.path(&relay, ending));
    fs::rename(&record, &aside).unwrap();
    fs::create_dir(&record).unwrap();
    relay.resume().await;
    download(&relay, intact).await;
    upload(&relay, new, 1).await;
    let (mut session, unavailable) = (Extension::open(&relay).await, Rejection::Unavailable);
    assert_eq!(session.get(unreadable, 0).await, Err(unavailable));
    assert_eq!(session.begin(unreadable).await, Rejected(unavailable));
    let health = crate::wire::health::ask(&relay, "GET", "/healthz").await;
    assert!(health.contains("1 of the records"), "{health}");
    fs::remove_dir(&record).unwrap();
    fs::rename(aside, record).unwrap();
    relay.restart().await;
    download(&relay, unreadable).await;
}

#[tokio::test]
async fn unusable_folder_fails_files_but_not_messages() {
    let mut relay = TestRelay::start().await;
    fs::write(relay.store_path().with_extension("files"), b"").unwrap();
    relay.restart().await;
    let (mut session, sample) = (Extension::open(&relay).await, Sample::new(1, 500));
    let unavailable = Rejection::Unavailable;
    assert_eq!(session.begin(sample).await, Rejected(unavailable));
    // Not "unknown": the folder may hold the transfer, so the device has to ask again.
    assert_eq!(session.get(sample, 0).await, Err(unavailable));
    for request in [sample.release(1), sample.delete()] {
        assert_eq!(session.send(request).await, Rejected(unavailable));
    }
    let mut pusher = Session::push(&relay).await;
    assert_eq!(pusher.store(device(1).public(), b"text").await, Said::Ack);
}

#[tokio::test]
async fn repeated_storage_failures_are_logged_less_and_less_often() {
    let folder = tempfile::tempdir().unwrap();
    let (mut running, address) = start_program(folder.path());
    fs::write(folder.path().join("data/inbox.files"), b"").unwrap();
    let (mut session, sample) = (Extension::open(&address).await, Sample::new(1, 500));
    for _ in 0..7 {
        let answer = session.begin(sample).await;
        assert_eq!(answer, Rejected(Rejection::Unavailable));
    }
    running.child.kill().unwrap();
    let log = io::read_to_string(&mut running.output).unwrap();
    assert_eq!(log.matches("file storage failed").count(), 3, "{log}");
    assert!(!log.contains(&hex::encode(sample.secret().id().as_bytes())));
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn full_disk_stops_an_upload_keeps_room_for_messages_and_lets_it_continue() {
    let folder = tempfile::tempdir().unwrap();
    let Some(disk) = crate::wire::full_disk::SmallDisk::start(folder.path(), 4 * MIB) else {
        return;
    };
    let (address, sample) = (disk.address(), Sample::new(1, 12 * MIB));
    let mut sender = upload(&address, sample, 2).await;
    // Leaves a little under 10 MiB. The two floors take 8, so one more chunk fits.
    let ballast = disk.folder.join("ballast");
    fs::write(&ballast, vec![0; 12 * CHUNK_BYTES]).unwrap();
    for index in 2..12 {
        sender.put(sample, index).await.unwrap();
    }
    assert_eq!(sender.rejection().await, Rejection::RelayFull);
    let mut pusher = Session::push(&address).await;
    assert_eq!(pusher.store(device(1).public(), b"text").await, Said::Ack);
    let mut sender = Extension::open(&address).await;
    assert_eq!(sender.begin(sample).await, Rejected(Rejection::RelayFull));
    fs::remove_file(ballast).unwrap();
    assert_eq!(sender.begin(sample).await, stored(3));
    sender.put_all(sample, 3..12).await;
    download(&address, sample).await;
}
