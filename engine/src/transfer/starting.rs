//! Finds the transfers that have work to do, and starts it.
//!
//! Each offer is examined once, and the store then knows its [`Stage`]. So a start costs the same
//! however many transfers have finished.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;

use super::handle::Transfer;
use super::{TransferError, Transfers, ignore_unknown};
use crate::core::transfer::Stage;
use crate::group::store::Store;
use crate::group::store::offers::OfferRow;
use crate::group::store::transfers::Examined;

impl Transfers {
    /// Sets the size up to which [`Self::refresh`] downloads offers automatically; 0 disables that.
    pub fn set_auto_fetch(&self, bytes_max: u64) {
        if self
            .group
            .auto_fetch_bytes
            .swap(bytes_max, Ordering::Relaxed)
            < bytes_max
        {
            self.scan_from.store(0, Ordering::Relaxed);
        }
    }

    /// Makes the next [`Self::refresh`] rescan the offers from `position` on. Call it after a
    /// [`PassedOn`](crate::core::group::conversation::ConversationEvent::PassedOn) event.
    pub fn revisit(&self, position: u64) {
        self.scan_from.fetch_min(position, Ordering::Relaxed);
    }

    /// Runs [`Self::clean_up`], then starts the automatic downloads of newly arrived offers and the
    /// uploads that members have requested. The first call also resumes the transfers that an
    /// earlier run left unfinished.
    pub async fn refresh(&self) {
        self.clean_up().await;
        let _guard = self.group.refreshing.lock().await;
        if let Err(error) = self.try_refresh().await {
            tracing::debug!(%error, "transfers weren't refreshed");
        }
    }

    async fn try_refresh(&self) -> Result<(), TransferError> {
        self.serve_requests().await?;
        let from = self.scan_from.load(Ordering::Relaxed);
        if from == 0 {
            let since_ms = self
                .group
                .engine
                .now_ms()
                .saturating_sub(TRANSFER_LIFE_MS_MAX);
            let recent = self.group.store(move |store| store.transfer_ids(since_ms));
            self.cache.note_ids(recent.await?);
        }
        let bytes_max = self.group.auto_fetch_bytes.load(Ordering::Relaxed);
        let read = move |store: &Store| store.transfers_to_start(from, bytes_max);
        let positions = self.group.store(read).await?;
        for &position in &positions {
            ignore_unknown(self.start(position).await)?;
        }
        // If `set_auto_fetch` or `revisit` has rewound the scan meanwhile, keep their position.
        let next = positions.last().map_or(from.max(1), |last| last + 1);
        let _ = self
            .scan_from
            .compare_exchange(from, next, Ordering::Relaxed, Ordering::Relaxed);
        self.spawn_history_tasks().await
    }

    /// Loads a transfer, records its stage and starts its pending work.
    async fn start(&self, position: u64) -> Result<(), TransferError> {
        let row = self.group.store(move |store| store.offer_row(position));
        let row = row.await?.ok_or(TransferError::Unknown)?;
        let transfer = match self.load(position).await {
            Err(TransferError::Unknown) => {
                let note = move |store: &Store| store.note_examined(&row, None);
                return self.group.store_deferred(note).await;
            }
            loaded => loaded?,
        };
        // The files may have been fetched through a passed-on offer before the author's own message
        // arrived. No job would then start the disappearing-message timer.
        let (plan, held) = transfer.plan();
        if row.has_timer && !held.is_own && plan.is_finished(held) {
            transfer.start_timer().await;
        }
        transfer.resume_or_auto_fetch().await;
        transfer.note_examined(row).await;
        Ok(())
    }
}

impl Transfer {
    /// After a failure, the transfer is examined again at the next start.
    async fn note_examined(self: &Arc<Self>, row: OfferRow) {
        // This lock keeps commands out, so only a job can change the stage, and only from `Active`.
        // That job stores the next stage itself, and an outdated `Active` is harmless.
        let _job = self.job.lock().await;
        // A command that was cancelled may still be writing.
        let stage = match self.disk_work.is_empty() {
            true => self.stage(),
            false => Stage::Active,
        };
        let bytes = self.auto_fetch_bytes().filter(|_| stage == Stage::Waiting);
        let found = Examined {
            id: *self.offer.access.id(),
            fetchable: bytes.map(|bytes| (bytes, self.offer.expires_at_ms)),
            stage,
        };
        let note = move |store: &Store| store.note_examined(&row, Some(&found));
        drop(self.group.store_deferred(note).await);
    }
}
