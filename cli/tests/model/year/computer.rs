//! A device with its clock and its system backup, and what the test has seen on it.

use std::collections::BTreeSet;
use std::sync::Arc;

use sealpost_client::Mode;
use sealpost_client::view::{GroupStatus, OpenExport, ReadExport};
use sealpost_testkit::TestClock;
use sealpost_testkit::template::copy_folder;
use tempfile::TempDir;

use crate::device::Device;
use crate::model::Marker;
use crate::reading::marker_of;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    InUse,
    /// It was removed or has left, even if a restore has undone that.
    Dismissed,
    /// It is a member that never returns.
    Gone,
}

pub(super) struct Computer {
    pub(super) device: Device,
    pub(super) clock: Arc<TestClock>,
    pub(super) admitter: Option<usize>,
    pub(super) fate: Fate,
    /// When its absence ends.
    pub(super) return_ms: Option<u64>,
    /// When its wrong clock is corrected.
    pub(super) correction_ms: Option<u64>,
    /// The texts that it has ever shown.
    pub(super) shown: BTreeSet<Marker>,
    pub(super) memory: Memory,
    backup: Option<(TempDir, Memory)>,
}

/// The ids of the members that the profile in the folder has listed.
#[derive(Clone, Default)]
pub(super) struct Memory {
    pub(super) present: BTreeSet<String>,
    pub(super) former: BTreeSet<String>,
}

impl Computer {
    pub(super) async fn new(now_ms: u64, admitter: Option<usize>) -> Self {
        let clock = TestClock::running();
        clock.set(now_ms);
        Self {
            device: Device::new(&clock).await,
            clock,
            admitter,
            fate: Fate::InUse,
            return_ms: None,
            correction_ms: None,
            shown: BTreeSet::new(),
            memory: Memory::default(),
            backup: None,
        }
    }

    pub(super) fn is_running(&self) -> bool {
        self.device.mode().is_some()
    }

    pub(super) fn is_in_use(&self) -> bool {
        self.fate == Fate::InUse
    }

    pub(super) async fn start(&mut self) {
        self.device.stop().await;
        self.device.start(Mode::Resident).await;
    }

    /// Reads the inbox once.
    pub(super) async fn fetch(&self) {
        let (device, api) = (&self.device, self.device.api());
        api.prepare_to_write(device.args()).await.unwrap();
        device.approve_relays().await;
    }

    /// Notes its texts and members. A device whose group has ended is put away.
    pub(super) async fn observe(&mut self) {
        let messages = self.device.messages().await;
        self.shown.extend(messages.iter().map(marker_of));
        let view = self.device.view().await;
        if view.status == GroupStatus::Member {
            let present = view.members.into_iter().map(|member| member.id).collect();
            self.memory.former.extend(&self.memory.present - &present);
            self.memory.present = present;
        } else if view.status == GroupStatus::NotJoined {
            assert!(!self.is_in_use(), "a device that nobody removed is out");
            self.device.stop().await;
        }
    }

    /// Looks at the texts first, because the jump may make some disappear.
    pub(super) async fn set_clock(&mut self, now_ms: u64) {
        if self.is_running() {
            self.observe().await;
        }
        self.clock.set(now_ms);
    }

    /// Stops the daemon, and notes its last texts with an export, which fetches no further ones.
    pub(super) async fn shut_down(&mut self) {
        self.device.stop().await;
        self.device.start(Mode::Command).await;
        let (api, id) = (self.device.api(), self.device.group.clone());
        api.open_export(OpenExport { id }).await.unwrap();
        let exported = api.read_export(ReadExport { after: 0 }).await.unwrap();
        self.shown.extend(exported.iter().map(marker_of));
        self.device.stop().await;
    }

    pub(super) async fn copy_folder(&mut self) {
        self.device.stop().await;
        let copy = tempfile::tempdir().unwrap();
        copy_folder(self.device.folder(), copy.path()).unwrap();
        self.backup = Some((copy, self.memory.clone()));
        self.start().await;
    }

    pub(super) fn memory_in_backup(&self) -> &Memory {
        &self.backup.as_ref().unwrap().1
    }

    pub(super) async fn restore_folder(&mut self) {
        self.shut_down().await;
        let (copy, memory) = self.backup.as_ref().unwrap();
        std::fs::remove_dir_all(self.device.folder()).unwrap();
        copy_folder(copy.path(), self.device.folder()).unwrap();
        self.memory = memory.clone();
        self.start().await;
    }
}
