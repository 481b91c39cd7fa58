//! `tail --save-to`: saves every transfer that arrives, without waiting for any.
//!
//! Invariant: a transfer is saved in the folder once, so what a script takes away doesn't come
//! back. The holder records durably where a save was requested and where saves have finished.

use std::collections::BTreeMap;
use std::path::Path;

use sealpost_client::ErrorCode;
use sealpost_client::view::{TransferState, TransferView};
use serde_json::json;

use super::follow::{Display, stopped};
use super::route::Route;
use super::save::{Folder, saved};
use super::target::{Earlier, Step};
use crate::failure::{Exit, Failure};
use crate::open_group::OpenGroup;

pub(in crate::command) struct Saver<'a> {
    group: &'a OpenGroup<'a>,
    folder: Folder,
    /// The unfinished saves, by position.
    pending: BTreeMap<u64, (Route<'a>, Display)>,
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

    /// Like [`Self::outcome`] after a signal, but also fails if a save is unfinished.
    pub(in crate::command) fn outcome_when_interrupted(&self) -> Result<(), Failure> {
        match self.is_idle() {
            true => self.outcome(),
            false => Err(Failure::new("saves-unfinished", Exit::Interrupted)),
        }
    }

    /// Begins to save a message's files.
    pub(in crate::command) async fn add(&mut self, position: u64) -> Result<(), Failure> {
        let output = self.group.output;
        let Some(transfer) = self.status(position).await? else {
            return Ok(());
        };
        let mut route = Route::choose(self.group, position, &self.folder, None).await?;
        let is_unfinished = route.is_folder_of(&transfer);
        let started = match route.find_earlier(&transfer).await {
            Ok(Earlier::Unchanged(paths)) => return output.print_all(saved(position, paths, true)),
            Ok(Earlier::Changed) if !is_unfinished => {
                output.note("saved-and-changed", &json!({ "position": position }));
                return Ok(());
            }
            Ok(_) if is_unfinished && transfer.state == TransferState::Paused => Ok(()),
            Ok(_) => route.start(&transfer).await,
            Err(failure) => Err(failure),
        };
        if let Err(failure) = started {
            return self.fail_call(failure, position).await;
        }
        self.pending
            .insert(position, (route, Display::new(output, position)));
        self.update(position).await
    }

    /// Shows how far a save is, and reports its end.
    pub(in crate::command) async fn update(&mut self, position: u64) -> Result<(), Failure> {
        if !self.pending.contains_key(&position) {
            return Ok(());
        }
        let transfer = self.status(position).await?;
        let pending = self.pending.remove(&position);
        let Some((transfer, (mut route, mut display))) = transfer.zip(pending) else {
            return Ok(());
        };
        display.show(&transfer);
        match route.advance(&transfer).await {
            Ok(Step::Saved(paths)) => {
                super::changes::note(self.group, position).await?;
                self.group.output.print_all(saved(position, paths, false))?;
            }
            Ok(Step::Stopped) if transfer.state != TransferState::Paused => {
                self.fail(stopped(&transfer, position));
            }
            Ok(_) => drop(self.pending.insert(position, (route, display))),
            Err(failure) => self.fail_call(failure, position).await?,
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

    /// Reports a failed call, or the message's deletion if that was the cause.
    async fn fail_call(&mut self, failure: Failure, position: u64) -> Result<(), Failure> {
        if self.status(position).await?.is_some() {
            self.fail(failure.with("position", position));
        }
        Ok(())
    }

    fn fail(&mut self, failure: Failure) {
        self.group.output.fail(&failure);
        self.failure = Some(failure);
    }
}
