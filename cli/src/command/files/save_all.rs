//! `tail --save-to`: saves every transfer that arrives, without waiting for any.
//!
//! Invariant: a transfer is saved once. The holder records durably that a save was requested and
//! that it finished, and only a transfer with neither record is requested here.

use std::collections::BTreeMap;
use std::path::Path;

use sealpost_client::ErrorCode;
use sealpost_client::view::{TransferState, TransferView};

use super::follow::{Display, is_running, stopped};
use super::save::{Folder, saved};
use crate::failure::{Exit, Failure};
use crate::open_group::OpenGroup;

pub(in crate::command) struct Saver<'a> {
    group: &'a OpenGroup<'a>,
    folder: Folder,
    /// The unfinished saves, by position.
    pending: BTreeMap<u64, Display>,
    /// The last failure, which has been printed.
    failure: Option<Failure>,
}

impl<'a> Saver<'a> {
    pub(in crate::command) fn new(group: &'a OpenGroup<'a>, path: &Path) -> Result<Self, Failure> {
        Ok(Self {
            group,
            folder: Folder::create(path)?,
            pending: BTreeMap::new(),
            failure: None,
        })
    }

    pub(in crate::command) fn is_idle(&self) -> bool {
        self.pending.is_empty()
    }

    /// Fails if some transfer couldn't be saved.
    pub(in crate::command) fn outcome(&self) -> Result<(), Failure> {
        let exit = self.failure.as_ref().map(|failure| failure.exit);
        exit.map_or(Ok(()), |exit| Err(Failure::new("not-all-saved", exit)))
    }

    /// Begins to save a message's files.
    pub(in crate::command) async fn add(&mut self, position: u64) -> Result<(), Failure> {
        let output = self.group.output;
        let Some(transfer) = self.status(position).await? else {
            return Ok(());
        };
        if !transfer.saved.is_empty() {
            return output.print_all(saved(position, transfer, true));
        }
        // Receiving has restarted a running save, which may finish at any moment.
        let is_requested = self.folder.is_target_of(&transfer)
            && (is_running(transfer.state) || transfer.state == TransferState::Paused);
        if !is_requested && let Err(error) = self.folder.request(self.group, position, None).await {
            self.fail(Failure::from(error).with("position", position));
            return Ok(());
        }
        self.pending
            .insert(position, Display::new(output, position));
        self.update(position).await
    }

    /// Shows how far a save is, and reports its end.
    pub(in crate::command) async fn update(&mut self, position: u64) -> Result<(), Failure> {
        if !self.pending.contains_key(&position) {
            return Ok(());
        }
        let transfer = self.status(position).await?;
        let Some((transfer, mut display)) = transfer.zip(self.pending.remove(&position)) else {
            return Ok(());
        };
        display.show(&transfer);
        if !transfer.saved.is_empty() {
            super::changes::note(self.group, position).await?;
            return (self.group.output).print_all(saved(position, transfer, false));
        } else if is_running(transfer.state) || transfer.state == TransferState::Paused {
            self.pending.insert(position, display);
        } else {
            self.fail(stopped(&transfer, position));
        }
        Ok(())
    }

    /// After events were lost.
    pub(in crate::command) async fn update_all(&mut self) -> Result<(), Failure> {
        for position in self.pending.keys().copied().collect::<Vec<_>>() {
            self.update(position).await?;
        }
        Ok(())
    }

    /// `None` if the message was deleted, which fails its save.
    async fn status(&mut self, position: u64) -> Result<Option<TransferView>, Failure> {
        match self.group.api.file_status(self.group.at(position)).await {
            Err(error) if error.code == ErrorCode::FileUnknown => {
                self.fail(Failure::new("transfer-deleted", Exit::Group).with("position", position));
                Ok(None)
            }
            status => Ok(Some(status?)),
        }
    }

    fn fail(&mut self, failure: Failure) {
        self.group.output.fail(&failure);
        self.failure = Some(failure);
    }
}
