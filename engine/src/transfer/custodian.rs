//! Takes the copies that [`Custody`] asks for, and raises an issue if one doesn't fit.
//!
//! The store has a time of review for each transfer, so a round reads only those that are due.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use sealpost_protocol::key::MemberId;

use super::duplicates::{SafePlaces, with_timeout};
use super::handle::Transfer;
use super::storage::Reserve;
use super::{TransferError, Transfers, blocking};
use crate::core::group::issue::DeliveryIssue;
use crate::core::timing::{COPY_KEPT_MS, CUSTODY_RETRY_MS};
use crate::core::transfer::{Custody, Fetching, Need};
use crate::group::store::Store;

/// How many of one author's older transfers are copied at a time. A whole history may be due at
/// once, and an author that is off must not hold up the files of the others.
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
            // A missing source may wait for a member for good, while other sources can be copied.
            let is_running = plan.wants_unasked_copy()
                && plan.next_task(held).is_some()
                && (!held.is_own || plan.is_readable(held));
            *running.entry(transfer.author.clone()).or_default() += usize::from(is_running);
        }
        for due in group.store(Store::transfers_to_review).await? {
            let running = running.entry(due.author).or_default();
            if due.is_recent || *running < RUNNING_MAX {
                match self.review(due.position).await {
                    Err(error @ TransferError::Engine(_)) => return Err(error),
                    reviewed => *running += usize::from(reviewed == Ok(true)),
                }
            }
        }
        Ok(())
    }

    /// Returns whether a copy has begun.
    async fn review(&mut self, position: u64) -> Result<bool, TransferError> {
        // This time stays if the review is interrupted, or has to be repeated.
        let (group, now_ms) = (Arc::clone(&self.transfers.group), self.now_ms());
        let retry_ms = now_ms + CUSTODY_RETRY_MS;
        let postpone = move |store: &Store| store.postpone_review(position, retry_ms);
        group.store_deferred(postpone).await?;
        let transfer = self.transfers.load(position).await?;
        let (plan, held) = transfer.plan();
        if plan.is_busy(held) {
            return Ok(false);
        }
        self.find_source(&transfer).await?;
        let custody = self.custody(&transfer).await?;
        let next_ms = match custody.need(now_ms) {
            Need::Copy => return self.take_copy(&transfer, custody).await,
            Need::UnlessSafe if self.is_exposed(&transfer).await? => {
                return self.take_copy(&transfer, custody).await;
            }
            Need::Later(at_ms) => Some(at_ms),
            Need::None | Need::UnlessSafe => None,
        };
        self.set_issue(&transfer, false).await?;
        let finish = move |store: &Store| store.finish_review(position, retry_ms, next_ms);
        group.store_deferred(finish).await.map(|()| false)
    }

    /// Begins the copy if it fits, and returns whether it has.
    async fn take_copy(
        &mut self,
        transfer: &Arc<Transfer>,
        custody: Custody,
    ) -> Result<bool, TransferError> {
        let now_ms = self.now_ms();
        let reserve = Reserve::Unasked(custody.reserved_bytes(now_ms));
        let fits = move |it: &Transfer| it.storage.check_room(custody.held.chunks, reserve).is_ok();
        if !transfer.on_disk(fits).await {
            self.set_issue(transfer, custody.is_urgent(now_ms)).await?;
            return Ok(false);
        }
        if custody.was_just_tried(now_ms) {
            return Ok(false);
        }
        // The issue ends with the review that follows the copy.
        let begin = move |transfer: &Transfer| match transfer.plan().0 == custody.plan {
            true => transfer.update(|record| record.plan.handle_custody()),
            // The user has acted meanwhile.
            false => Ok(()),
        };
        let begun = self.transfers.change(transfer.position, begin).await;
        begun.map(|()| true)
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
    /// Fails if its drive doesn't answer, because a copy would hang there.
    async fn find_source(&self, transfer: &Arc<Transfer>) -> Result<(), TransferError> {
        let ((plan, held), position) = (transfer.plan(), transfer.position);
        if !held.is_own || held.is_kept() || plan.is_withdrawn() || plan.is_declined {
            return Ok(());
        }
        let read = Arc::clone(transfer);
        let is_intact = blocking(move || match read.sealing() {
            Ok(sealing) => with_timeout(move || Ok(sealing.source.looks_intact())),
            Err(_) => Ok(false),
        });
        if !is_intact.await.map_err(TransferError::destination)? || plan.is_readable(held) {
            return Ok(());
        }
        let adopt = |transfer: &Transfer| transfer.update(|it| it.plan.has_source = true);
        match plan.has_source {
            true => self.transfers.load_rechecked(position).await.map(drop),
            false => self.transfers.change(position, adopt).await,
        }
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

    fn now_ms(&self) -> u64 {
        self.transfers.group.engine.now_ms()
    }
}
