//! Saving files, dropping the profile's copies of them, and moving them away afterwards.

use std::fs;
use std::path::PathBuf;

use sealpost_client::timeline::Content;
use sealpost_client::view::{MessageView, SaveFile, SetKeepOnce, TransferView};
use sealpost_testkit::wait::until_some;

use crate::model::Marker;
use crate::reading::{contents_of, marker_of};
use crate::world::World;

/// More than a copy is kept.
const MONTH_MS: u64 = 31 * 24 * 60 * 60 * 1_000;

/// A file outside the profiles that a device has sent or saved. It holds its marker.
pub(crate) struct OrdinaryFile {
    device: usize,
    marker: Marker,
    path: PathBuf,
    /// Whether it is where its device knows it, and not in the trash.
    is_safe: bool,
    /// Whether its device has dropped the copy in its profile for it.
    pub(crate) has_replaced_copy: bool,
}

impl OrdinaryFile {
    pub(crate) const fn new(device: usize, marker: Marker, path: PathBuf) -> Self {
        Self {
            device,
            marker,
            path,
            is_safe: true,
            has_replaced_copy: false,
        }
    }
}

impl World {
    /// Saves a file that the device has downloaded, and that it has neither sent nor saved.
    pub(crate) async fn save_file(&mut self, actor: usize, is_in_trash: bool) {
        self.catch_up(actor).await;
        let mut kept = self.kept_files(actor).await;
        kept.retain(|message| self.ordinary_file(actor, message).is_none());
        let Some(target) = self.pick(kept) else {
            return;
        };
        let (device, marker) = (&self.devices[actor], marker_of(&target));
        eprintln!("    message {}", marker.message);
        let saving = device.api().save_file(SaveFile {
            group: device.group.clone(),
            position: target.position,
            folder: device
                .path(if is_in_trash { ".Trash" } else { "saved" })
                .into(),
            name: None,
            replace: false,
        });
        saving.await.unwrap();
        let path = until_some("the file is saved", async || {
            let status = device.api().file_status(device.at(target.position)).await;
            status.unwrap().saved.pop()
        });
        self.ordinary_files.push(OrdinaryFile {
            is_safe: !is_in_trash,
            ..OrdinaryFile::new(actor, marker, path.await.into())
        });
    }

    /// The actor agrees to keep files once. A month later, every member drops what is due.
    pub(crate) async fn drop_copies(&mut self, actor: usize) {
        let were_off = self.start_all().await;
        let choice = SetKeepOnce { on: true };
        let api = self.devices[actor].api();
        api.set_keep_once(choice).await.unwrap();
        self.model.keeping_once.insert(actor);
        // What still waited in an outbox or on the relay would expire.
        self.converge().await;
        self.clock.advance(MONTH_MS);
        for member in self.model.members.clone() {
            self.drop_and_check(member).await;
        }
        self.converge().await;
        for member in were_off {
            self.devices[member].stop().await;
        }
    }

    async fn drop_and_check(&mut self, member: usize) {
        let before = self.kept_files(member).await;
        self.devices[member].api().drop_due_copies().await.unwrap();
        let after = self.kept_files(member).await;
        let is_dropped = |one: &&MessageView| after.iter().all(|other| other.id != one.id);
        for message in before.iter().filter(is_dropped) {
            let marker = marker_of(message);
            eprintln!("    device {member} drops message {}", marker.message);
            assert!(self.model.keeping_once.contains(&member), "nobody agreed");
            let contents = contents_of(&self.devices[member], message).await;
            assert_eq!(contents, Some(marker.to_string()));
            let file = self
                .ordinary_file(member, message)
                .filter(|one| one.is_safe);
            file.expect("the only copy was dropped").has_replaced_copy = true;
        }
    }

    /// Moves away a file that the device has sent or saved. Its message stays, and only the copy
    /// in the profile can be read from then on.
    pub(crate) async fn move_file(&mut self, actor: usize) {
        self.catch_up(actor).await;
        let mut files = self.files(actor).await;
        files.retain(|message| self.ordinary_file(actor, message).is_some());
        let Some(target) = self.pick(files) else {
            return;
        };
        eprintln!("    message {}", marker_of(&target).message);
        let file = self.ordinary_file(actor, &target).unwrap();
        let moved = file.path.with_added_extension("moved");
        fs::rename(&file.path, &moved).unwrap();
        (file.path, file.is_safe) = (moved, false);
        let device = &self.devices[actor];
        let was_read = contents_of(device, &target).await.is_some();
        let status = device.api().file_status(device.at(target.position)).await;
        let status = status.unwrap();
        assert!(status.is_kept || !(was_read || status.is_readable));
    }

    /// No deletion, timer or dropped copy has touched a file outside the profiles.
    pub(crate) fn check_ordinary_files(&self) {
        for file in &self.ordinary_files {
            let contents = fs::read_to_string(&file.path).ok();
            assert_eq!(contents, Some(file.marker.to_string()));
        }
    }

    fn ordinary_file(&mut self, device: usize, of: &MessageView) -> Option<&mut OrdinaryFile> {
        let mut all = self.ordinary_files.iter_mut();
        all.find(|file| (file.device, file.marker) == (device, marker_of(of)))
    }

    async fn files(&mut self, device: usize) -> Vec<MessageView> {
        let mut files = self.list(device).await;
        files.retain(|message| transfer_of(message).is_some());
        files.sort_by_key(marker_of);
        files
    }

    async fn kept_files(&mut self, device: usize) -> Vec<MessageView> {
        let mut files = self.files(device).await;
        files.retain(|message| transfer_of(message).is_some_and(|transfer| transfer.is_kept));
        files
    }
}

fn transfer_of(message: &MessageView) -> Option<&TransferView> {
    match &message.content {
        Content::Files(files) => Some(&files.transfer),
        Content::Text { .. } | Content::Unknown => None,
    }
}
