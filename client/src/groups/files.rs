//! Starts a group's file transfers, publishes their progress and reports their disk usage.
//!
//! Transfers resume and new files are downloaded only while the group is receiving. Otherwise, a
//! transfer runs only if a command asks for it, so that sending a text never starts a download.

mod changes;
mod reading;
mod saves;
mod sending;
pub(crate) mod spools;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Weak;

use sealpost_engine::group::Engine;
use sealpost_engine::profile::{Profile, files_path};
use sealpost_engine::transfer::{Destination, Transfers};
use sealpost_protocol::limit::TRANSFER_BYTES_MAX;
use tokio::sync::{mpsc, watch};

use self::reading::file_positions;
use super::Groups;
use super::conversation::message_at;
use crate::error::{Error, ErrorCode, destination_not_unicode, no_relay};
use crate::view::event::Event;
use crate::view::{FileSpace, MessageIn, SaveFile, TransferChanged, TransferView};

pub(crate) use self::reading::count_file_messages;
pub(super) use self::reading::file_rows_after;
pub(super) use self::view::{add_files, files_at, transfer_view, upload_state};

/// The maximum number of transfer change notifications that are coalesced into one batch.
const CHANGES_PER_ROUND: usize = 1_024;

pub(super) fn files_folder(profile: &Profile, group: &str) -> PathBuf {
    files_path(profile.directory(), group)
}

impl Groups {
    pub(crate) fn transfers(&self, group: &str) -> Result<Transfers, Error> {
        let state = self.state();
        let group = state.open.get(group).ok_or(ErrorCode::GroupUnknown)?;
        Ok(group.transfers.clone())
    }

    pub(crate) fn all_transfers(&self) -> Vec<(String, Transfers)> {
        let state = self.state();
        let groups = state.open.iter();
        groups
            .map(|(id, group)| (id.clone(), group.transfers.clone()))
            .collect()
    }

    /// Creates a group's [`Transfers`] and a task that publishes changes. No transfer starts yet.
    pub(super) fn open_transfers(
        &self,
        profile: &Profile,
        group: &str,
        engine: &Engine,
    ) -> Transfers {
        let (sender, changes) = mpsc::unbounded_channel();
        tokio::spawn(publish_changes(
            self.this.clone(),
            group.to_owned(),
            changes,
        ));
        let folder = files_folder(profile, group);
        Transfers::new(engine.clone(), folder, move |position| {
            // Fails only when the client is gone.
            let _ = sender.send(position);
        })
    }

    /// Spawns a task that resumes unfinished transfers and fetches new files as the settings allow.
    pub(super) fn start_transfers(&self, group: &str) {
        let (sender, mut requests) = watch::channel(());
        requests.mark_changed();
        self.with(group, |group| group.transfer_refresh = Some(sender));
        let (this, group) = (self.this.clone(), group.to_owned());
        tokio::spawn(async move {
            while requests.changed().await.is_ok()
                && let Some(transfers) = this
                    .upgrade()
                    .and_then(|this| this.with_fetch_limit(&group))
            {
                transfers.refresh().await;
            }
        });
    }

    /// Wakes the tasks that download and auto-save new files, if they are running.
    pub(super) fn refresh_transfers(&self, group: &str) {
        self.with(group, |group| {
            if let Some(requests) = &group.transfer_refresh {
                requests.send_replace(());
            }
            group.auto_save.wake();
        });
    }

    /// Rescans the file offers from `position` on, after they were imported from another member's
    /// history or replaced by their authors' originals.
    pub(super) fn revisit_transfers(&self, group: &str, position: u64) {
        if let Ok(transfers) = self.transfers(group) {
            transfers.revisit(position);
        }
        self.clean_up_transfers(group);
        self.refresh_transfers(group);
    }

    /// Spawns a task that cleans up transfers now and after each [`Self::clean_up_transfers`] call.
    pub(super) fn start_transfer_cleanup(&self, group: &str) {
        let (sender, mut requests) = watch::channel(());
        requests.mark_changed();
        self.with(group, |group| group.transfer_cleanup = Some(sender));
        let (this, group) = (self.this.clone(), group.to_owned());
        tokio::spawn(async move {
            while requests.changed().await.is_ok()
                && let Some(Ok(transfers)) = this.upgrade().map(|this| this.transfers(&group))
            {
                transfers.clean_up().await;
            }
        });
    }

    pub(super) fn clean_up_transfers(&self, group: &str) {
        self.with(group, |group| {
            group
                .transfer_cleanup
                .as_ref()
                .map(|requests| requests.send_replace(()))
        });
    }

    /// Returns a group's transfers after updating their size limit for automatic downloads.
    pub(super) fn with_fetch_limit(&self, group: &str) -> Option<Transfers> {
        let (transfers, engine) = (self.transfers(group).ok()?, self.engine(group).ok()?);
        transfers.set_auto_fetch(match self.with(group, |group| group.fetches_all_files)? {
            _ if engine.relay().is_none() => 0,
            true => u64::MAX,
            false => self.context.preferences().auto_fetch_bytes,
        });
        Some(transfers)
    }

    pub(crate) async fn set_auto_fetch(&self, bytes: u64) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let mut chosen = self.context.preferences();
        chosen.auto_fetch_bytes = bytes.min(TRANSFER_BYTES_MAX);
        self.context.save_preferences(chosen).await?;
        for group in self.ids() {
            self.refresh_transfers(&group);
        }
        Ok(())
    }

    pub(crate) async fn file_status(&self, args: MessageIn) -> Result<TransferView, Error> {
        let status = self.transfers(&args.group)?.status(args.position).await?;
        Ok(transfer_view(status))
    }

    pub(crate) async fn fetch_file(&self, args: MessageIn) -> Result<(), Error> {
        let transfers = self
            .transfers_for_download(&args.group, args.position)
            .await?;
        Ok(transfers.fetch(args.position).await?)
    }

    /// Starts writing a transfer to a folder, and returns once that request is durable.
    pub(crate) async fn save_file(&self, args: SaveFile) -> Result<(), Error> {
        let destination = Destination {
            folder: absolute(args.folder)?,
            name: args.name,
            replace: args.replace,
        };
        self.save_to(&args.group, args.position, destination).await
    }

    pub(crate) async fn save_to(
        &self,
        group: &str,
        position: u64,
        destination: Destination,
    ) -> Result<(), Error> {
        if destination.folder.to_str().is_none() {
            return Err(destination_not_unicode());
        }
        let transfers = self.transfers_for_download(group, position).await?;
        Ok(transfers.save(position, destination).await?)
    }

    /// Returns the group's transfers, or fails if the files at `position` aren't stored locally and
    /// there is no relay to fetch them from. A group restored from backup has none until rejoined.
    async fn transfers_for_download(&self, group: &str, position: u64) -> Result<Transfers, Error> {
        let transfers = self.transfers(group)?;
        if self.engine(group)?.relay().is_none() && !transfers.status(position).await?.is_readable {
            return Err(no_relay());
        }
        Ok(transfers)
    }

    /// Returns the disk usage of all groups' files. If `free` is set, deletes cached copies first.
    pub(crate) async fn file_space(&self, free: bool) -> Result<FileSpace, Error> {
        self.ensure_all_open().await?;
        let (mut used_bytes, mut freed_bytes) = (0, 0);
        for (_, transfers) in self.all_transfers() {
            if free {
                freed_bytes += transfers.free_space().await;
            }
            used_bytes += transfers.space_used().await;
        }
        Ok(FileSpace {
            used_bytes,
            freed_bytes,
        })
    }
}

/// Cancels unfinished saves, to remove the partial files that they wrote outside the profile.
pub(super) async fn discard_saves(engine: &Engine, transfers: &Transfers) {
    for position in file_positions(engine).await {
        let status = transfers.status(position).await;
        if status.is_ok_and(|status| status.saving_to.is_some()) {
            // Failing to remove a partial file must not prevent deleting the group.
            let _ = transfers.cancel_download(position).await;
        }
    }
}

/// Rejects relative paths, because an API caller may have a different working directory.
pub(crate) fn absolute(path: impl Into<PathBuf>) -> Result<PathBuf, Error> {
    Some(path.into())
        .filter(|path| path.is_absolute())
        .ok_or_else(|| Error::new(ErrorCode::InvalidRequest).with_reason("path"))
}

/// Publishes the status of each transfer that changed, until the group's transfers are dropped.
async fn publish_changes(
    this: Weak<Groups>,
    group: String,
    mut changes: mpsc::UnboundedReceiver<u64>,
) {
    let (mut positions, mut uploads) = (Vec::new(), BTreeMap::new());
    while changes.recv_many(&mut positions, CHANGES_PER_ROUND).await > 0 {
        let Some(this) = this.upgrade() else { return };
        let (Ok(transfers), Ok(engine)) = (this.transfers(&group), this.engine(&group)) else {
            return;
        };
        let mut changed: BTreeSet<u64> = positions.drain(..).collect();
        // A history transfer has no visible message, so its progress is part of the group's view.
        for history in transfers.histories().await.unwrap_or_default() {
            changed.remove(&history.position);
            this.context.changed();
        }
        for position in changed {
            // Skip deleted messages, which have no status and are reported by a separate event.
            let Ok(status) = transfers.status(position).await else {
                continue;
            };
            this.note_transfer_for_auto_save(&group, &status);
            let upload = upload_state(&status);
            let is_delivery_changed =
                status.is_own && uploads.insert(position, upload) != Some(upload);
            this.context.notify(&Event::Transfer(TransferChanged {
                group: group.clone(),
                position,
                transfer: transfer_view(status),
            }));
            if is_delivery_changed && let Ok(message) = message_at(&engine, position).await {
                let (group, id) = (group.clone(), message.id.to_text());
                this.context.publish(&Event::MessageChanged { group, id });
            }
        }
    }
}
