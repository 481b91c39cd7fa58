//! Tests of the relay program on a full or failing disk, on Linux only.
//!
//! The disk is a small tmpfs in the program's own user and mount namespaces, so root isn't needed.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoisePublic;
use sealpost_relay::key_file;
use sealpost_testkit::wait::until_async;

use super::program::{Running, run_command};
use crate::peer::client::{Said, Session, device, envelope, number_of};

const TO: u8 = 1;
const ENVELOPE_BYTES: usize = 60_000;
const UNAVAILABLE: Said = Said::Error(Refusal::Unavailable);

/// Bytes that the relay leaves free, and bytes of the disk.
const FLOOR: u64 = 4 << 20;
const DISK: u64 = 24 << 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_loses_nothing_is_drained_and_takes_pushes_again() {
    for floor in [FLOOR, 0] {
        let folder = tempfile::tempdir().unwrap();
        let Some(disk) = SmallDisk::start(folder.path(), floor) else {
            return;
        };
        let stored = disk.fill().await;
        assert!(stored * ENVELOPE_BYTES as u64 > DISK / 4, "{stored} fit");
        // The relay stops at its minimum free space. Fill the rest, as another program might.
        let ballast = disk.folder.join("ballast");
        let taken = take_all_space(&ballast);
        assert!(taken + 65_536 > floor, "{taken} bytes were left");
        assert_eq!(disk.push(stored).await, UNAVAILABLE);
        disk.drain(stored).await;
        fs::remove_file(&ballast).unwrap();
        disk.push_until_stored(0).await;
        assert!(
            disk.fill().await > stored / 2,
            "deleted space is used again"
        );
    }
}

/// A file size limit simulates a read-only disk, as a tmpfs with open files can't be remounted.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_that_takes_no_writes_for_a_while_needs_no_restart() {
    let folder = tempfile::tempdir().unwrap();
    // Ignore `SIGXFSZ`, which would kill the program when it writes beyond the limit.
    let through = ["sh", "-c", "trap '' XFSZ; exec \"$@\"", "sh"];
    let running = Running::start(&mut run_through(folder.path(), 0, &through));
    let disk = SmallDisk::of(running, folder.path().join("data"));
    let limit = |bytes: &str| {
        let limit = format!("--fsize={bytes}:unlimited");
        let pid = disk.running.child.id().to_string();
        let set = Command::new("prlimit")
            .args(["--pid", &pid, &limit])
            .status();
        assert!(set.unwrap().success());
    };
    assert_eq!(disk.push(0).await, Said::Ack);
    limit("0");
    assert_eq!(disk.push(1).await, UNAVAILABLE);
    disk.drain(1).await;
    limit("unlimited");
    disk.push_until_stored(0).await;
    disk.drain(1).await;
}

/// A relay and the disk that it writes to.
pub(crate) struct SmallDisk {
    running: Running,
    pub(crate) folder: PathBuf,
    key: NoisePublic,
}

impl SmallDisk {
    /// Skips the test and returns `None` if the system denies user namespaces.
    pub(crate) fn start(folder: &Path, floor: u64) -> Option<Self> {
        if sealpost_testkit::skip::without_namespaces() {
            return None;
        }
        let namespaces = ["unshare", "--user", "--map-root-user", "--mount"];
        let mount = format!("mount -t tmpfs -o size={DISK},mode=700 tmpfs data && exec \"$@\"");
        fs::create_dir(folder.join("data")).unwrap();
        let through: Vec<&str> = namespaces
            .into_iter()
            .chain(["sh", "-c", &mount, "sh"])
            .collect();
        let running = Running::start(&mut run_through(folder, floor, &through));
        // The mount exists only in the program's namespace, which is reachable through `/proc`.
        let root = PathBuf::from(format!("/proc/{}/root", running.child.id()));
        let data = folder.join("data");
        let data = root.join(data.strip_prefix("/").unwrap());
        Some(Self::of(running, data))
    }

    fn of(running: Running, folder: PathBuf) -> Self {
        let key = key_file::load(&folder.join("keypair.hex"))
            .unwrap()
            .public();
        Self {
            running,
            folder,
            key,
        }
    }

    pub(crate) fn address(&self) -> RelayAddress {
        let (receive, push) = (self.running.receive_port, self.running.push_port);
        RelayAddress::new(self.key, "127.0.0.1", receive, push).unwrap()
    }

    async fn sender(&self) -> Session {
        Session::push_to(self.running.push_port, self.key)
            .await
            .unwrap()
    }

    async fn push(&self, number: u64) -> Said {
        push(&mut self.sender().await, number).await
    }

    /// Pushes until the disk is full, and returns how many blobs were stored.
    async fn fill(&self) -> u64 {
        let mut sender = self.sender().await;
        for number in 0.. {
            match push(&mut sender, number).await {
                Said::Ack => {}
                refused => {
                    assert_eq!(refused, UNAVAILABLE);
                    return number;
                }
            }
        }
        unreachable!("the disk is small")
    }

    async fn push_until_stored(&self, number: u64) {
        until_async("a push is stored again", async || {
            self.push(number).await == Said::Ack
        })
        .await;
    }

    /// Takes and acknowledges everything that was stored.
    async fn drain(&self, stored: u64) {
        let port = self.running.receive_port;
        let mut session = Session::receive_from(port, self.key, &device(TO))
            .await
            .unwrap();
        for number in 0..stored {
            let (id, envelope) = session.hear_blob().await;
            assert_eq!(number_of(&envelope), number);
            session.acknowledge(id).await;
        }
        session.assert_nothing_waits().await;
    }
}

async fn push(sender: &mut Session, number: u64) -> Said {
    let envelope = envelope(number, ENVELOPE_BYTES);
    sender.store(device(TO).public(), &envelope).await
}

/// Returns a command that starts the relay through the wrapper `through`, which must `exec` it.
fn run_through(folder: &Path, floor: u64, through: &[&str]) -> Command {
    let run = run_command(folder);
    let path = std::env::var_os("PATH").unwrap_or_default();
    let [first, rest @ ..] = through else {
        panic!("a program was expected")
    };
    let mut command = Command::new(first);
    command.current_dir(folder).env_clear().env("PATH", path);
    command
        .env("TRUESEAL_RELAY_STORE_MIN_FREE_BYTES", floor.to_string())
        .env("TRUESEAL_RELAY_FILES_MIN_FREE_BYTES", floor.to_string())
        .env("TRUESEAL_RELAY_FILES_MAX_BYTES", DISK.to_string())
        .env("TRUESEAL_RELAY_PUSH_RATE", "1000000")
        .env("TRUESEAL_RELAY_PUSH_BURST", "1000000");
    command.args(rest).arg(run.get_program());
    command.args(run.get_args().collect::<Vec<&OsStr>>());
    command
}

/// Writes a file until the disk is full, and returns its size.
fn take_all_space(file: &Path) -> u64 {
    let mut file = File::create(file).unwrap();
    while file.write_all(&[0x5a; 4_096]).is_ok() {}
    file.metadata().unwrap().len()
}
