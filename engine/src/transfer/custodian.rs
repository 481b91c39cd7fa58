//! Takes the copies that [`Custody`] asks for, and raises an issue if one doesn't fit.
//!
//! The store has a time of review for each transfer, so a round reads only those that are due.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use sealpost_protocol::key::MemberId;

use super::duplicates::SafePlaces;
use super::handle::Transfer;
use super::storage::Reserve;
use super::{TransferError, Transfers, blocking};
use crate::core::group::issue::DeliveryIssue;
use crate::core::timing::{COPY_KEPT_MS, CUSTODY_RETRY_MS};
use crate::core::transfer::{Custody, Fetching, Need, Stage};
use crate::group::store::Store;

/// How many of one author's transfers are copied at a time. A whole history may be due at once, and
/// an author that is off must not hold up the files of the others.
const RUNNING_MAX: usize = 8;

/// One round over the transfers of a group that are due for review.
pub struct Custodian {
    transfers: Transfers,
    places: SafePlaces,
    keeps_once: bool,
    has_withdrawn_issues: bool,
}

impl Custodian {
    /// `profile` is the profile's folder. `keeps_once` is the user's choice to keep files only once.
    #[must_use]
    pub fn new(transfers: &Transfers, profile: PathBuf, keeps_once: bool) -> Self {
        Self {
            transfers: transfers.clone(),
            places: SafePlaces::new(profile),
            keeps_once,
            has_withdrawn_issues: false,
        }
    }

    /// Starts the copies that are due. Returns whether a delivery issue has ended, for which there
    /// is no event. Call it after [`Transfers::refresh`], when a transfer stops, and every few
    /// minutes.
    pub async fn run(mut self) -> bool {
        if let Err(error) = self.try_run().await {
            tracing::debug!(%error, "transfers weren't reviewed");
        }
        self.has_withdrawn_issues
    }

    async fn try_run(&mut self) -> Result<(), TransferError> {
        let group = Arc::clone(&self.transfers.group);
        let mut running = BTreeMap::<MemberId, usize>::new();
        for transfer in self.transfers.cache.all() {
            let (plan, held) = transfer.plan();
            let is_running = plan.wants_unasked_copy() && plan.next_task(held).is_some();
            *running.entry(transfer.author.clone()).or_default() += usize::from(is_running);
        }
        for (position, author) in group.store(Store::transfers_to_review).await? {
            let running = running.entry(author).or_default();
            if *running < RUNNING_MAX {
                let reviewed = self.review(position).await;
                *running += usize::from(reviewed == Ok(true));
                match reviewed {
                    Err(error @ TransferError::Engine(_)) => return Err(error),
                    Err(_) => self.postpone(position).await?,
                    Ok(_) => {}
                }
            }
        }
        Ok(())
    }

    /// Returns whether a copy has begun.
    async fn review(&mut self, position: u64) -> Result<bool, TransferError> {
        let transfer = self.transfers.load(position).await?;
        if transfer.stage() == Stage::Active {
            return Ok(false);
        }
        // Cleared first, so that a change during the review makes the transfer due again.
        self.schedule(position, None).await?;
        self.find_source(&transfer).await?;
        let (custody, now_ms) = (self.custody(&transfer).await?, self.now_ms());
        let need = match custody.need(now_ms) {
            Need::UnlessSafe if self.is_exposed(&transfer).await? => Need::Copy,
            need => need,
        };
        let reserve = Reserve::Unasked(custody.reserved_bytes(now_ms));
        let fits = move |transfer: &Transfer| {
            let chunks = transfer.plan().1.chunks;
            transfer.storage.check_room(chunks, reserve).is_ok()
        };
        let is_refused =
            need == Need::Copy && (custody.was_just_tried(now_ms) || !transfer.on_disk(fits).await);
        self.set_issue(&transfer, is_refused && custody.is_urgent(now_ms))
            .await?;
        match need {
            Need::Copy if is_refused => self.postpone(position).await?,
            Need::Copy => return self.begin_copy(position, custody).await.map(|()| true),
            Need::Later(at_ms) => self.schedule(position, Some(at_ms)).await?,
            Need::None | Need::UnlessSafe => {}
        }
        Ok(false)
    }

    async fn custody(&self, transfer: &Transfer) -> Result<Custody, TransferError> {
        let (group, position) = (&self.transfers.group, transfer.position);
        let read = move |store: &Store| {
            let is_downloaded = store.is_downloaded(position)? == Some(true);
            Ok(store.offer_row(position)?.map(|row| (row, is_downloaded)))
        };
        let (row, is_downloaded) = group.store(read).await?.ok_or(TransferError::Unknown)?;
        let ((plan, held), record) = (transfer.plan(), transfer.record());
        let bytes_max = group.auto_fetch_bytes.load(Ordering::Relaxed);
        let is_old = row.stored_at_ms.abs_diff(self.now_ms()) >= COPY_KEPT_MS;
        Ok(Custody {
            plan,
            held,
            stored_at_ms: row.stored_at_ms,
            expires_at_ms: transfer.offer.expires_at_ms,
            is_cancelled: row.is_cancelled,
            has_timer: row.has_timer,
            is_passed_on: row.is_passed_on,
            is_author_gone: row.departure.is_some(),
            is_downloaded,
            is_kept_once: record.was_copy_dropped || (self.keeps_once && is_old),
            fetching: match transfer.fetch_bytes() {
                _ if bytes_max == 0 || group.has_ended() => Fetching::Never,
                bytes if bytes <= bytes_max && transfer.may_auto_fetch() => Fetching::AtOnce,
                _ => Fetching::Late,
            },
        })
    }

    /// Looks for a source that was missing, or whose copy release 0.4 has deleted to free space.
    async fn find_source(&self, transfer: &Arc<Transfer>) -> Result<(), TransferError> {
        let ((plan, held), position) = (transfer.plan(), transfer.position);
        if !held.is_own || plan.is_readable(held) || plan.is_withdrawn() || plan.is_declined {
            return Ok(());
        }
        let read = Arc::clone(transfer);
        let is_intact = move || read.sealing().is_ok_and(|it| it.source.looks_intact());
        if plan.has_source {
            self.transfers.load_rechecked(position).await?;
        } else if blocking(is_intact).await {
            let adopt = |transfer: &Transfer| transfer.update(|it| it.plan.has_source = true);
            self.transfers.change(position, adopt).await?;
        }
        Ok(())
    }

    /// Whether the transfer's ordinary files can be read, but are in no safe place.
    async fn is_exposed(&mut self, transfer: &Arc<Transfer>) -> Result<bool, TransferError> {
        if self.places.hold(transfer).await? {
            return Ok(false);
        }
        let transfer = self.transfers.load_rechecked(transfer.position).await?;
        let (plan, held) = transfer.plan();
        Ok(plan.is_readable(held))
    }

    async fn begin_copy(&self, position: u64, seen: Custody) -> Result<(), TransferError> {
        let begin = move |transfer: &Transfer| match transfer.plan().0 == seen.plan {
            true => transfer.update(|record| record.plan.handle_custody()),
            // The user has acted meanwhile.
            false => Ok(()),
        };
        self.transfers.change(position, begin).await
    }

    /// Raises or withdraws the issue that a copy doesn't fit. It is raised once, so that it stays
    /// dismissed.
    async fn set_issue(&mut self, transfer: &Transfer, is_due: bool) -> Result<(), TransferError> {
        let ((plan, held), position) = (transfer.plan(), transfer.position);
        if plan.is_lack_of_room_reported == is_due {
            return Ok(());
        }
        let group = &self.transfers.group;
        let withdraw = move |store: &Store| store.remove_room_issue(position);
        let message = group.store(withdraw).await?;
        self.has_withdrawn_issues = true;
        if is_due && let Some(message) = message {
            let is_own = held.is_own;
            let issue = DeliveryIssue::NoRoomForFiles { message, is_own };
            group.engine.raise(issue).await?;
        }
        let note = move |transfer: &Transfer| {
            transfer.update(|record| record.plan.is_lack_of_room_reported = is_due)
        };
        self.transfers.change(position, note).await
    }

    async fn postpone(&self, position: u64) -> Result<(), TransferError> {
        let at_ms = self.now_ms() + CUSTODY_RETRY_MS;
        self.schedule(position, Some(at_ms)).await
    }

    async fn schedule(&self, position: u64, at_ms: Option<u64>) -> Result<(), TransferError> {
        let write = move |store: &Store| store.set_transfer_review(position, at_ms);
        self.transfers.group.store_deferred(write).await
    }

    fn now_ms(&self) -> u64 {
        self.transfers.group.engine.now_ms()
    }
}
