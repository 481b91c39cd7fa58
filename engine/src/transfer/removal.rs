//! Stops the unfinished transfers from and to devices that are no longer members.
//!
//! Complete uploads can still be fetched, because they may be the last copies. Those of a removed
//! device are neither downloaded nor saved at once: they wait for the user, or for the `Custodian`.

use std::sync::Arc;

use super::handle::{Live, Transfer};
use super::{Group, TransferError, Transfers, ignore_unknown};
use crate::core::group::members::roster::MemberChangeKind;
use crate::core::status::Status;
use crate::core::transfer::{Failure, UploadState};
use crate::group::store::Store;
use crate::group::store::offers::OfferRow;

impl Transfers {
    /// Ends the unfinished transfers that have lost their sender or all recipients. An upload that
    /// isn't loaded is checked when it resumes, before it sends a chunk.
    pub(super) async fn end_removed(&self) -> Result<(), TransferError> {
        let mut outcome = Ok(());
        for position in self.group.store(Store::unfinished_transfers).await? {
            let read = move |store: &Store| store.offer_row(position);
            let Some(row) = self.group.store(read).await? else {
                continue;
            };
            let is_uploading = self
                .cache
                .get(position)
                .is_some_and(|transfer| transfer.plan().0.upload == UploadState::Pending);
            if is_uploading || row.departure.is_some() || self.group.has_ended() {
                outcome = outcome.and(ignore_unknown(self.end_if_removed(&row).await));
            }
        }
        outcome.and(self.group.store(Store::review_former_members).await)
    }

    async fn end_if_removed(&self, row: &OfferRow) -> Result<(), TransferError> {
        let transfer = self.load(row.position).await?;
        if transfer.is_pending_without_peer().await? {
            let histories = self.history_offers().await?;
            match histories.iter().find(|one| one.position == row.position) {
                Some(history) => {
                    self.finish_history(history, MemberChangeKind::HistoryFailed)
                        .await?
                }
                None => transfer.end_as_removed().await?,
            }
        }
        transfer.stop_unasked().await
    }
}

impl Group {
    /// Whether this device is no longer a member. This is `false` for a group restored from a
    /// backup, whose transfers report the missing relay instead.
    pub(super) fn has_ended(&self) -> bool {
        let engine = &self.engine;
        let is_outside = !matches!(engine.status(), Status::Member | Status::PendingJoin);
        is_outside && !engine.is_group_of_one() && engine.relay().is_some()
    }
}

impl Transfer {
    /// Whether the files can't be had any more, because this device is no longer a member, or
    /// because they are the history of a removed one.
    pub(super) fn is_cut_off(&self, live: &Live) -> bool {
        (self.is_history && live.is_author_removed()) || self.group.has_ended()
    }

    async fn is_pending_without_peer(&self) -> Result<bool, TransferError> {
        let (plan, held) = self.plan();
        if held.is_own {
            return Ok(plan.upload == UploadState::Pending && self.recipients().await?.is_empty());
        }
        let is_pending = self.is_history || !(held.is_kept() || plan.is_finished(held));
        Ok(is_pending && self.is_cut_off(&self.live()))
    }

    /// Stops an automatic download or save of a removed member's files.
    async fn stop_unasked(self: &Arc<Self>) -> Result<(), TransferError> {
        let changed_plan = |transfer: &Self| {
            let ((before, held), record) = (transfer.plan(), transfer.record());
            let mut plan = before;
            plan.handle_author_removed(record.is_manual_save);
            let is_due = transfer.live().is_author_removed() && !before.is_readable(held);
            (is_due && plan != before).then_some(plan)
        };
        if changed_plan(self).is_none() {
            return Ok(());
        }
        let _stopped = self.stop().await?;
        self.on_disk(move |transfer| match changed_plan(transfer) {
            Some(plan) => transfer.update(|record| record.plan = plan),
            None => Ok(()),
        })
        .await
    }

    async fn end_as_removed(self: &Arc<Self>) -> Result<(), TransferError> {
        let _stopped = self.stop().await?;
        // The job may have finished meanwhile.
        if !self.is_pending_without_peer().await? {
            return Ok(());
        }
        self.start_timer().await;
        self.on_disk(|transfer| {
            if transfer.live().record.is_some() {
                return transfer.update(|record| record.plan.handle_failure(Failure::Removed));
            }
            // Without a record there is no plan to fail, but an automatic download may have stored
            // chunks already.
            transfer.report();
            transfer.remove_chunks()
        })
        .await
    }
}
