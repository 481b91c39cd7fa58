//! A device with its clock and its disk.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use sealpost_client::Mode;
use sealpost_client::view::MessageView;
use sealpost_engine::drive::free_bytes;
use sealpost_testkit::TestClock;
use tempfile::TempDir;
use tokio::time::timeout;

use crate::device::Device;
use crate::reading::marker_of;

/// A download that follows a stalled upload never settles.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Computer {
    pub(super) device: Device,
    pub(super) clock: Arc<TestClock>,
    pub(super) is_removed: bool,
    pub(super) has_wrong_clock: bool,
    pub(super) has_receipts_off: bool,
    /// Whether less than the reserve is free on its disk.
    pub(super) is_low_on_space: bool,
    pub(super) disk: Disk,
}

impl Computer {
    pub(super) async fn new(now_ms: u64, disks: &Path) -> Self {
        let (clock, disk) = (TestClock::running(), Disk::mount(disks));
        clock.set(now_ms);
        let folder = tempfile::tempdir_in(disk.point.path()).unwrap();
        Self {
            device: Device::in_folder(&clock, folder).await,
            clock,
            is_removed: false,
            has_wrong_clock: false,
            has_receipts_off: false,
            is_low_on_space: false,
            disk,
        }
    }

    pub(super) fn is_running(&self) -> bool {
        self.device.mode().is_some()
    }

    pub(super) async fn start(&mut self) {
        self.device.stop().await;
        self.device.start(Mode::Resident).await;
    }

    /// Restarts a running daemon, because the test's timers wait for the time that they were set for.
    pub(super) async fn set_clock(&mut self, now_ms: u64) {
        let was_running = self.is_running();
        self.device.stop().await;
        self.clock.set(now_ms);
        if was_running {
            self.start().await;
        }
    }

    pub(super) fn set_low_on_space(&mut self, is_low: bool) {
        self.is_low_on_space = is_low;
        self.disk
            .leave(if is_low { 512 << 20 } else { Disk::ROOMY });
    }

    /// Does what is due, and returns how many steps the profile has taken so far.
    pub(super) async fn work(&self) -> u64 {
        self.device.approve_relays().await;
        let settled = timeout(SETTLE_TIMEOUT, self.device.api().settle()).await;
        settled.map_or(0, |settled| settled.unwrap().steps)
    }

    /// The command line for this computer's profile.
    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_sealpost"));
        command.arg("--data-dir").arg(self.device.folder());
        command.args(["--profile", "device", "--json"]);
        command.stdin(Stdio::null());
        command
    }

    /// Its messages by their numbers. None may be listed twice.
    pub(super) async fn messages(&self) -> BTreeMap<usize, MessageView> {
        let mut listed = BTreeMap::new();
        for message in self.device.messages().await {
            let marker = marker_of(&message);
            let twin = listed.insert(marker.message, message);
            assert!(twin.is_none(), "{marker} is shown twice");
        }
        listed
    }
}

/// A file system in memory whose size can change.
pub(super) struct Disk {
    point: TempDir,
    size: u64,
}

impl Disk {
    const ROOMY: u64 = 16 << 30;

    fn mount(parent: &Path) -> Self {
        let (point, size) = (tempfile::tempdir_in(parent).unwrap(), Self::ROOMY);
        let disk = Self { point, size };
        disk.run(
            "mount",
            &["-t", "tmpfs", "-o", &format!("size={size}"), "tmpfs"],
        );
        disk
    }

    /// Resizes the disk so that `bytes` are free.
    pub(super) fn leave(&mut self, bytes: u64) {
        // The daemon may write meanwhile, and a disk can't be smaller than its contents.
        while {
            let size = self.size - free_bytes(self.point.path()).unwrap() + bytes;
            let is_resized = self.run("mount", &["-o", &format!("remount,size={size}")]);
            self.size = if is_resized { size } else { self.size };
            assert!(is_resized || bytes < 1 << 20, "the disk can't be resized");
            !is_resized
        } {}
    }

    fn run(&self, program: &str, arguments: &[&str]) -> bool {
        let mut command = Command::new(program);
        let status = command.args(arguments).arg(self.point.path()).status();
        status.unwrap().success()
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.run("umount", &["--lazy"]);
    }
}
