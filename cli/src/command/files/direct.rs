//! Saves one transfer to a folder that the holder can't reach, such as one in a private `/tmp`.
//!
//! The holder downloads the transfer into the profile, and this command then writes the files.

use std::path::PathBuf;

use sealpost_client::rpc::CallerFiles;
use sealpost_client::view::{SaveFile, TransferView};

use super::follow::is_running;
use super::save::Folder;
use super::target::{Earlier, Step};
use crate::command::backup::cancelled;
use crate::failure::Failure;
use crate::interrupt::interrupted;
use crate::open_group::OpenGroup;

pub(super) struct Direct<'a> {
    group: &'a OpenGroup<'a>,
    position: u64,
    folder: PathBuf,
    name: Option<String>,
}

impl<'a> Direct<'a> {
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
        }
    }

    pub(super) async fn find_earlier(&self) -> Result<Earlier, Failure> {
        let files = CallerFiles(self.group.api);
        Ok(match files.earlier_save(self.args()).await? {
            None => Earlier::Nothing,
            Some(save) if save.is_unchanged => Earlier::Unchanged(save.paths),
            Some(_) => Earlier::Changed,
        })
    }

    pub(super) async fn start(&self) -> Result<(), Failure> {
        let group = self.group;
        Ok(group.api.fetch_file(group.at(self.position)).await?)
    }

    /// Writes the files once they are readable.
    pub(super) async fn advance(&self, transfer: &TransferView) -> Result<Step, Failure> {
        if !transfer.is_readable {
            return Ok(match is_running(transfer.state) {
                true => Step::Running,
                false => Step::Stopped,
            });
        }
        let api = self.group.api;
        let error = match CallerFiles(api).save(self.args(), interrupted()).await {
            Ok(paths) => return paths.map(Step::Saved).ok_or_else(cancelled),
            Err(error) => error,
        };
        // Reading may find that the holder's source or saved files have changed.
        let now = api.file_status(self.group.at(self.position)).await?;
        match now.is_readable {
            true => Err(error.into()),
            false => self.start().await.map(|()| Step::Running),
        }
    }

    fn args(&self) -> SaveFile {
        SaveFile {
            group: self.group.id.clone(),
            position: self.position,
            folder: self.folder.clone().into(),
            name: self.name.clone(),
            replace: false,
        }
    }
}
