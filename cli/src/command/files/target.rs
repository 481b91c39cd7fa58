//! Saves one transfer to one destination, while others may be saving it elsewhere.
//!
//! The holder runs one save of a transfer at a time, and a new request replaces the running one.
//! A command therefore waits for its turn, and repeats its request if that was replaced.
//!
//! Invariant: only a save to this folder under this name is reported, and an earlier one only if
//! its files are unchanged.

use std::fs;
use std::path::{Path, PathBuf};

use sealpost_client::rpc::CallerFiles;
use sealpost_client::view::{self, TransferState, TransferView, TransferWait};

use super::follow::is_running;
use super::save::Folder;
use super::{files_of, message_at, unknown};
use crate::failure::Failure;
use crate::open_group::OpenGroup;

pub(super) struct Target<'a> {
    group: &'a OpenGroup<'a>,
    position: u64,
    folder: PathBuf,
    name: Option<String>,
    /// The save to this destination that had finished before the command.
    earlier: Option<Finished>,
    /// The transfer's saved paths when the wait began. They change when any save finishes.
    last_saved: Vec<String>,
    /// Whether the command has yet to make its request, after a save to another folder.
    is_queued: bool,
}

#[derive(PartialEq)]
struct Finished {
    /// `None` for a save by release 0.2, which recorded only the last save's paths.
    id: Option<String>,
    paths: Vec<String>,
}

/// What had been saved to the destination before the command.
pub(super) enum Earlier {
    Nothing,
    Unchanged(Vec<String>),
    Changed,
}

pub(super) enum Step {
    /// The paths of the top-level items.
    Saved(Vec<String>),
    Running,
    /// The save was paused or cancelled, or has failed.
    Stopped,
}

impl<'a> Target<'a> {
    pub(super) fn new(
        group: &'a OpenGroup<'a>,
        position: u64,
        folder: &Folder,
        name: Option<String>,
    ) -> Self {
        Self {
            group,
            position,
            folder: folder.0.clone(),
            name,
            earlier: None,
            last_saved: Vec::new(),
            is_queued: false,
        }
    }

    /// Looks for an earlier save. Call this first.
    pub(super) async fn find_earlier(
        &mut self,
        transfer: &TransferView,
    ) -> Result<Earlier, Failure> {
        self.last_saved.clone_from(&transfer.saved);
        self.earlier = self.find(transfer).await?;
        let Some(save) = &self.earlier else {
            return Ok(Earlier::Nothing);
        };
        Ok(match self.is_unchanged(save).await? {
            true => Earlier::Unchanged(save.paths.clone()),
            false => Earlier::Changed,
        })
    }

    /// Requests the save, unless a running one is to be waited for.
    pub(super) async fn start(&mut self, transfer: &TransferView) -> Result<(), Failure> {
        // If this command holds the profile, a save elsewhere was left by an interrupted command.
        let is_replaceable =
            transfer.wait == Some(TransferWait::DiskFull) || self.group.api.is_holder().await;
        let may_be_same = self.is_folder_of(transfer) && self.name.is_none();
        if is_saving(transfer) && (may_be_same || !is_replaceable) {
            self.is_queued = !self.is_folder_of(transfer);
            return Ok(self.group.receive().await?);
        }
        self.request(transfer).await
    }

    /// Handles a status that was read after the previous call.
    pub(super) async fn advance(&mut self, transfer: &TransferView) -> Result<Step, Failure> {
        if let Some(save) = self.find(transfer).await? {
            // Without an id, a save that has restored deleted files looks like the earlier one.
            let is_ambiguous = save.id.is_none() && transfer.saving_to.is_none();
            if self.earlier.as_ref() != Some(&save)
                || (is_ambiguous && self.is_unchanged(&save).await?)
            {
                return Ok(Step::Saved(save.paths));
            }
        }
        self.is_queued |= transfer.saving_to.is_some() && !self.is_folder_of(transfer);
        if is_saving(transfer) {
            return Ok(Step::Running);
        }
        let is_due = self.is_queued || transfer.saved != self.last_saved;
        if !is_due || transfer.state == TransferState::Paused {
            return Ok(Step::Stopped);
        }
        self.request(transfer).await.map(|()| Step::Running)
    }

    /// Whether an unfinished save writes to this folder. Its name isn't known.
    pub(super) fn is_folder_of(&self, transfer: &TransferView) -> bool {
        transfer.saving_to.as_deref().map(Path::new) == Some(self.folder.as_path())
    }

    async fn request(&mut self, transfer: &TransferView) -> Result<(), Failure> {
        self.last_saved.clone_from(&transfer.saved);
        self.is_queued = false;
        let save = view::SaveFile {
            group: self.group.id.clone(),
            position: self.position,
            folder: self.folder.clone().into(),
            name: self.name.clone(),
            replace: false,
        };
        Ok(CallerFiles(self.group.api).save_by_holder(save).await?)
    }

    /// The latest finished save to this destination.
    async fn find(&self, transfer: &TransferView) -> Result<Option<Finished>, Failure> {
        let (group, folder) = (self.group, self.folder.as_path());
        let saves = group.api.file_saves(group.at(self.position)).await?;
        if saves.is_empty() {
            let paths = transfer.saved.clone();
            let is_here = paths.first().map(Path::new).and_then(Path::parent) == Some(folder);
            return Ok(is_here.then_some(Finished { id: None, paths }));
        }
        let is_here =
            |save: &view::FileSave| Path::new(&save.folder) == folder && save.name == self.name;
        Ok(saves.into_iter().find(is_here).map(|save| Finished {
            id: Some(save.id),
            paths: save.paths,
        }))
    }

    /// For a save without an id, only the name and the sizes can be compared.
    async fn is_unchanged(&self, save: &Finished) -> Result<bool, Failure> {
        if let Some(id) = &save.id {
            let check = view::CheckSave {
                group: self.group.id.clone(),
                position: self.position,
                id: id.clone(),
            };
            return Ok(self.group.api.check_save(check).await?);
        }
        let message = message_at(self.group, self.position).await?;
        let files = message.as_ref().and_then(files_of).ok_or_else(unknown)?;
        let mut items = save.paths.iter().map(Path::new).zip(&files.items);
        Ok(items.all(|(path, item)| {
            self.name.as_ref().is_none_or(|name| path.ends_with(name))
                && total_bytes(path) == Some(item.bytes)
        }))
    }
}

/// Whether a save to any destination is running.
pub(super) const fn is_saving(transfer: &TransferView) -> bool {
    transfer.saving_to.is_some() && is_running(transfer.state)
}

/// The size of a file, or of all files in a folder. `None` if that can't be read.
fn total_bytes(path: &Path) -> Option<u64> {
    let metadata = fs::symlink_metadata(path).ok()?;
    if !metadata.is_dir() {
        return Some(metadata.len());
    }
    let children = fs::read_dir(path).ok()?;
    children.map(|child| total_bytes(&child.ok()?.path())).sum()
}
