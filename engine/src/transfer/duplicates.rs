//! Finds the copies in the profile that only duplicate ordinary files, and drops them.
//!
//! A [`CopyPass`] yields each [`Duplicate`]. Comparing its bytes turns it into a
//! [`VerifiedDuplicate`], and only that can be dropped. `rebuilding.rs` reads the files afterwards.
//! Nothing here writes to a file outside the profile.

mod locations;
mod ordinary_files;

use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use sealpost_protocol::transfer::ChunkStamp;

use self::locations::Locations;
use self::ordinary_files::OrdinaryFiles;
pub(super) use self::ordinary_files::SavePlace;
use super::handle::Transfer;
use super::{TransferError, Transfers, blocking, label_of, storage};
use crate::core::transfer::{CopyCursor, KeptCopy, Visit};
use crate::group::store::Store;
use crate::group::store::offers::OfferRow;
use crate::os::drive_call::{self, DRIVE_TIMEOUT};

/// How many offers are read at a time. Most passes stop at their first.
const PAGE_ROWS: usize = 32;

/// One pass over the copies of a group that have become due. It keeps no transfer in memory.
pub struct CopyPass {
    transfers: Transfers,
    places: SafePlaces,
    cursor: CopyCursor,
    /// For a sweep, the labels of the transfers that have a copy.
    copies: Option<BTreeSet<String>>,
    completes_drops: bool,
    ignores_age: bool,
    rows: VecDeque<OfferRow>,
}

impl CopyPass {
    /// Continues where the pass that returned `cursor` ended. `profile` is the profile's folder.
    pub async fn begin(transfers: &Transfers, profile: PathBuf, mut cursor: CopyCursor) -> Self {
        let mut copies = None;
        if cursor.begin(transfers.group.engine.now_ms()) {
            let folder = transfers.group.folder.clone();
            let list = move || storage::copies(&folder).map(|(label, _)| label).collect();
            copies = Some(blocking(list).await);
        }
        Self {
            transfers: transfers.clone(),
            places: SafePlaces::new(profile),
            cursor,
            copies,
            completes_drops: false,
            ignores_age: false,
            rows: VecDeque::new(),
        }
    }

    /// Lets the pass complete the drops that a crash interrupted. Otherwise it deletes nothing.
    #[must_use]
    pub const fn completing_drops(mut self) -> Self {
        self.completes_drops = true;
        self
    }

    /// Lets the pass yield young copies too, because the user wants their space now.
    #[must_use]
    pub const fn ignoring_age(mut self) -> Self {
        self.ignores_age = true;
        self
    }

    /// Whether this pass looks at all copies, and so yields those of earlier passes again.
    #[must_use]
    pub const fn is_sweep(&self) -> bool {
        self.copies.is_some()
    }

    /// Where the next pass continues.
    #[must_use]
    pub const fn cursor(&self) -> CopyCursor {
        self.cursor
    }

    /// Returns the next duplicate, or `None` at the end of the pass. A drive that doesn't answer
    /// ends the pass early, and the next one continues with the following offer.
    ///
    /// # Errors
    ///
    /// The group is closed, or its store can't be read.
    pub async fn next_duplicate(&mut self) -> Result<Option<Duplicate>, TransferError> {
        while let Some(row) = self.next_old_offer().await? {
            let may_have_copy = |copies: &BTreeSet<String>| copies.contains(&label_of(&row));
            if row.is_history || !self.copies.as_ref().is_none_or(may_have_copy) {
                continue;
            }
            let examined = self.examine(row.position).await;
            if let Err(TransferError::Destination(io::ErrorKind::TimedOut)) = examined {
                break;
            }
            if let Some(duplicate) = unless_skipped(examined)?.flatten() {
                return Ok(Some(duplicate));
            }
        }
        Ok(None)
    }

    async fn next_old_offer(&mut self) -> Result<Option<OfferRow>, TransferError> {
        let group = &self.transfers.group;
        loop {
            group.check_open()?;
            if self.rows.is_empty() {
                let next = self.cursor.next();
                let read = move |store: &Store| store.offer_rows(next, PAGE_ROWS);
                self.rows = group.store(read).await?.into();
            }
            let Some(row) = self.rows.pop_front() else {
                return Ok(None);
            };
            if self.ignores_age {
                self.cursor.pass(row.position);
                return Ok(Some(row));
            }
            let now_ms = group.engine.now_ms();
            match self.cursor.visit(row.position, row.stored_at_ms, now_ms) {
                Visit::Examine => return Ok(Some(row)),
                Visit::Skip => {}
                Visit::Stop => return Ok(None),
            }
        }
    }

    async fn examine(&mut self, position: u64) -> Result<Option<Duplicate>, TransferError> {
        let (transfers, group) = (self.transfers.clone(), Arc::clone(&self.transfers.group));
        let transfer = group.read_stored(position).await?;
        let (plan, held) = transfer.plan();
        if !held.is_kept() {
            // A sweep comes here only if the transfer has chunks.
            if self.completes_drops && self.is_sweep() && is_half_dropped(&transfer) {
                transfers.change(position, remove_leftover_chunks).await?;
            }
            return Ok(None);
        }
        let read =
            move |store: &Store| Ok((store.is_awaited(position)?, store.is_downloaded(position)?));
        let (is_awaited, is_downloaded) = group.store(read).await?;
        // Whoever sends a file may delete it before anybody has downloaded it.
        let is_on_offer = is_downloaded == Some(false) && !transfer.is_expired();
        let copy = KeptCopy {
            plan,
            held,
            stored_at_ms: transfer.stored_at_ms,
            saved_at_ms: transfer.record().saved_at_ms,
            is_awaited: is_awaited || is_on_offer || transfer.is_offered_to_own_phone(),
        };
        if !copy.is_due(group.engine.now_ms()) && !(self.ignores_age && copy.is_unneeded()) {
            return Ok(None);
        }
        let locations = self.places.locations().await?;
        let found = blocking(move || -> io::Result<_> {
            let candidates = OrdinaryFiles::find(&transfer, locations)?;
            Ok((!candidates.is_empty()).then(|| Duplicate {
                bytes: transfer.storage.chunk_bytes(),
                transfers,
                transfer,
                candidates,
            }))
        });
        found.await.map_err(TransferError::destination)
    }
}

/// The places on this computer that may hold the only copy of a file.
pub(super) struct SafePlaces {
    profile: PathBuf,
    /// Read when the first transfer needs it.
    locations: Option<Arc<Locations>>,
}

impl SafePlaces {
    pub(super) const fn new(profile: PathBuf) -> Self {
        Self {
            profile,
            locations: None,
        }
    }

    /// Whether a source or a save of `transfer` is in such a place, and looks unchanged.
    pub(super) async fn hold(&mut self, transfer: &Arc<Transfer>) -> Result<bool, TransferError> {
        let (locations, transfer) = (self.locations().await?, Arc::clone(transfer));
        let found = blocking(move || OrdinaryFiles::find(&transfer, locations)).await;
        Ok(!found.map_err(TransferError::destination)?.is_empty())
    }

    async fn locations(&mut self) -> Result<Arc<Locations>, TransferError> {
        if let Some(locations) = &self.locations {
            return Ok(Arc::clone(locations));
        }
        let profile = self.profile.clone();
        let read = blocking(move || with_timeout(move || Locations::read(&profile))).await;
        let locations = Arc::new(read.map_err(TransferError::destination)?);
        Ok(Arc::clone(self.locations.insert(locations)))
    }
}

/// A copy that is due, and whose files are in a safe place and look unchanged.
pub struct Duplicate {
    transfers: Transfers,
    /// A snapshot that isn't shared, so that comparing holds up no command.
    transfer: Transfer,
    candidates: Vec<OrdinaryFiles>,
    bytes: u64,
}

impl Duplicate {
    /// The space that the copy takes.
    #[must_use]
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Reads all bytes of the files. Returns `None` unless they are those that the author signed.
    pub async fn verify(mut self) -> Option<VerifiedDuplicate> {
        let stop = self.transfer.group.closing.child_token();
        let _stop_if_cancelled = stop.clone().drop_guard();
        blocking(move || {
            let mut candidates = std::mem::take(&mut self.candidates).into_iter();
            let (fingerprint, stamps, files) = candidates.find_map(|files| {
                let fingerprint = files.fingerprint().ok()?;
                Some((fingerprint, files.compare(&self.transfer, &stop)?, files))
            })?;
            Some(VerifiedDuplicate {
                duplicate: self,
                files,
                fingerprint,
                stamps,
            })
        })
        .await
    }
}

/// A copy whose bytes have just been found in ordinary files.
pub struct VerifiedDuplicate {
    duplicate: Duplicate,
    files: OrdinaryFiles,
    /// The files' metadata from before the comparison.
    fingerprint: String,
    stamps: Vec<ChunkStamp>,
}

impl VerifiedDuplicate {
    /// Drops the copy, and returns the bytes freed. That is 0 if the transfer or its files have
    /// changed since they were examined, or if its state can't be written.
    ///
    /// # Errors
    ///
    /// As [`CopyPass::next_duplicate`].
    pub async fn drop_copy(self) -> Result<u64, TransferError> {
        let Duplicate {
            transfers,
            transfer,
            bytes,
            ..
        } = &self.duplicate;
        let (transfers, position, bytes) = (transfers.clone(), transfer.position, *bytes);
        let dropped = transfers.change(position, move |current| self.replace(current));
        Ok(unless_skipped(dropped.await)?.map_or(0, |()| bytes))
    }

    /// Makes all that is needed to read the files durable before it removes the chunks, so that the
    /// transfer is readable after a crash at any point. Blocks on disk I/O.
    fn replace(self, current: &Transfer) -> Result<(), TransferError> {
        let (examined, storage) = (&self.duplicate.transfer, &current.storage);
        let is_same = storage.label() == examined.storage.label()
            && current.record() == examined.record()
            && current.plan().1.is_kept()
            && self
                .files
                .fingerprint()
                .is_ok_and(|now| now == self.fingerprint);
        if !is_same {
            return Err(TransferError::Unknown);
        }
        storage.set_stamps(&self.stamps)?;
        // Release 0.2 stored no listing with a save.
        if let OrdinaryFiles::Saved(_, files) = &self.files
            && current.saved_files()?.is_none()
        {
            current.set_saved_files(&files.encode())?;
        }
        current.update(|record| {
            match self.files {
                OrdinaryFiles::Saved(place, _) => {
                    (record.only_copy, record.plan.has_saved_files) = (Some(place), true);
                }
                OrdinaryFiles::Source(_) => record.plan.has_source = true,
            }
            (record.was_copy_dropped, record.plan.unreadable_chunk) = (true, None);
            record.plan.handle_copy_removed();
        })?;
        current.drop_readers();
        let removed = current.remove_chunks();
        current.report();
        removed
    }
}

/// Whether any chunks of the transfer are what a crash left of a drop, after their count was removed.
fn is_half_dropped(transfer: &Transfer) -> bool {
    let (plan, held) = transfer.plan();
    let is_wanted = held.is_kept() || plan.wants_copy || plan.needs_copy(held);
    !is_wanted && plan.is_readable(held) && transfer.record().was_copy_dropped
}

fn remove_leftover_chunks(transfer: &Transfer) -> Result<(), TransferError> {
    if is_half_dropped(transfer) {
        transfer.remove_chunks()?;
    }
    Ok(())
}

/// Runs I/O outside the profile, where a dead share may never answer. Blocks.
pub(super) fn with_timeout<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    drive_call::run(|silence| silence >= DRIVE_TIMEOUT, work)
}

/// Turns the errors of one transfer into `None`, because a later sweep tries it again.
fn unless_skipped<T>(result: Result<T, TransferError>) -> Result<Option<T>, TransferError> {
    match result {
        Err(error @ TransferError::Engine(_)) => Err(error),
        other => Ok(other.ok()),
    }
}
