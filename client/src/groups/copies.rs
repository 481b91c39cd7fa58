//! Keeps each file on the disk once, and reports what takes the space in a profile.
//!
//! The engine's [`CopyPass`] decides which copies can go. This module decides when a pass runs.
//!
//! Invariant: a copy is dropped only on request, or while [`KEEP_ONCE`] is on. Until the user has
//! chosen, the passes only add up what could be freed, so that the window can ask once that is
//! worth it.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::profile::database_path;
use sealpost_engine::tasks::sleep;
use sealpost_engine::transfer::{CopyCursor, CopyPass};

use super::Groups;
use super::files::Files;
use super::scope::Scope;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{COPY_PROGRESS, CopyProgress, KEEP_ONCE};
use crate::runtime::blocking;
use crate::view::{FileSpace, GroupStorage, RemainingCopy, StorageView};

/// The first pass waits this long, so that it doesn't slow down the start.
const START_DELAY: Duration = Duration::from_secs(2 * 60);

/// The time between two passes. One that finds nothing due costs a single query.
const PASS_INTERVAL: Duration = Duration::from_secs(60 * 60);

/// The window asks for the choice once this much could be freed.
const OFFER_BYTES_MIN: u64 = 1 << 30;

/// How many of the copies that couldn't be freed are named.
const NAMED_COPIES_MAX: usize = 100;

/// The passes over one group's copies. Their persistent state is in [`CopyProgress`].
pub(crate) struct Copies {
    scope: Arc<Scope>,
    files: Arc<Files>,
    /// Held while the progress is read, advanced and written back.
    progress_lock: tokio::sync::Mutex<()>,
}

impl Copies {
    pub(super) fn new(scope: Arc<Scope>, files: Arc<Files>) -> Arc<Self> {
        Arc::new(Self {
            scope,
            files,
            progress_lock: tokio::sync::Mutex::default(),
        })
    }

    /// Spawns the task that runs the passes, until the group is closed.
    pub(super) fn start(self: &Arc<Self>) {
        let this = Arc::downgrade(self);
        self.scope.context.tasks.spawn(async move {
            sleep(START_DELAY).await;
            while let Some(copies) = this.upgrade() {
                // After a failure, the next pass starts at the same place.
                let _ = copies.advance().await;
                drop(copies);
                sleep(PASS_INTERVAL).await;
            }
        });
    }

    /// Handles the copies that have become due since the last pass.
    pub(crate) async fn advance(&self) -> Result<(), Error> {
        let _advancing = self.progress_lock.lock().await;
        let Some(is_dropping) = self.is_dropping() else {
            return Ok(());
        };
        // A pass that only counted has left the copies behind its cursor in place.
        let stored = self
            .scope
            .context
            .setting(COPY_PROGRESS)
            .remove(&self.scope.id);
        let progress = stored.filter(|stored| stored.is_dropping == is_dropping);
        let progress = progress.unwrap_or_default();
        match is_dropping {
            true => self.drop_from(progress.cursor).await.map(drop),
            false => self.store(Some(self.count_from(progress).await?)).await,
        }
    }

    /// Makes the next pass count anew, after copies were deleted in another way.
    pub(super) async fn forget_count(&self) {
        if self.is_dropping() == Some(false) {
            // If this can't be stored, the next sweep corrects the count.
            let _ = self.store(None).await;
        }
    }

    /// Drops the copies whose files are in a safe place, whatever their age, and expired parts of
    /// others. Returns the bytes freed.
    async fn free(&self) -> Result<u64, Error> {
        let _advancing = self.progress_lock.lock().await;
        let mut freed_bytes = self.files.transfers().remove_expired_parts().await;
        let mut pass = self.begin(CopyCursor::default()).await.ignoring_age();
        while let Some(duplicate) = pass.next_duplicate().await? {
            if let Some(verified) = duplicate.verify().await {
                freed_bytes += verified.drop_copy().await?;
            }
        }
        self.forget_count().await;
        Ok(freed_bytes)
    }

    /// Returns the largest copies, and how many there are in all.
    async fn remaining(&self) -> Result<(Vec<RemainingCopy>, u64), Error> {
        let mut sizes = self.files.transfers().copy_sizes().await;
        let count = sizes.len() as u64;
        sizes.sort_by_key(|(_, bytes)| Reverse(*bytes));
        let sizes = BTreeMap::from_iter(sizes.into_iter().take(NAMED_COPIES_MAX));
        let offers = self
            .scope
            .engine
            .file_offers(sizes.keys().copied().collect());
        let named = offers
            .await?
            .into_iter()
            .map(|(position, offer)| RemainingCopy {
                group: self.scope.id.clone(),
                group_name: self.scope.engine.group_name().unwrap_or_default(),
                position,
                name: offer
                    .items
                    .into_iter()
                    .next()
                    .map(|item| item.name)
                    .unwrap_or_default(),
                item_count: offer.item_count.into(),
                bytes: sizes[&position],
            });
        Ok((named.collect(), count))
    }

    /// Whether passes drop copies or only count them. `None` if the user wants no passes.
    fn is_dropping(&self) -> Option<bool> {
        match self.scope.context.setting(KEEP_ONCE) {
            Some(on) => on.then_some(true),
            None => Some(false),
        }
    }

    /// Drops every copy that is due, also those that had to stay earlier. Returns the bytes freed.
    async fn drop_all_due(&self) -> Result<u64, Error> {
        let _advancing = self.progress_lock.lock().await;
        self.drop_from(CopyCursor::default()).await
    }

    async fn drop_from(&self, cursor: CopyCursor) -> Result<u64, Error> {
        let (mut pass, mut freed_bytes) = (self.begin(cursor).await.completing_drops(), 0);
        while let Some(duplicate) = pass.next_duplicate().await? {
            let verified = duplicate.verify().await;
            // Check this last, because verifying a large file takes minutes.
            if self.is_dropping() != Some(true) {
                return Ok(freed_bytes);
            }
            if let Some(verified) = verified {
                freed_bytes += verified.drop_copy().await?;
            }
        }
        let progress = CopyProgress {
            cursor: pass.cursor(),
            is_dropping: true,
            freeable_bytes: 0,
        };
        self.store(Some(progress)).await.map(|()| freed_bytes)
    }

    async fn count_from(&self, mut progress: CopyProgress) -> Result<CopyProgress, Error> {
        let mut pass = self.begin(progress.cursor).await;
        if pass.is_sweep() {
            progress.freeable_bytes = 0;
        }
        while let Some(duplicate) = pass.next_duplicate().await? {
            progress.freeable_bytes += duplicate.bytes();
        }
        progress.cursor = pass.cursor();
        Ok(progress)
    }

    async fn begin(&self, cursor: CopyCursor) -> CopyPass {
        let profile = self.scope.context.setup.directory();
        CopyPass::begin(self.files.transfers(), profile, cursor).await
    }

    async fn store(&self, progress: Option<CopyProgress>) -> Result<(), Error> {
        self.scope.check_open()?;
        let (profile, group) = (self.scope.context.opened()?.0, self.scope.id.clone());
        let before = blocking(move || {
            COPY_PROGRESS.update(&profile, |all| match progress {
                Some(progress) => all.insert(group, progress),
                None => all.remove(&group),
            })
        });
        if before.await?? != progress {
            self.scope.context.changed();
        }
        Ok(())
    }

    async fn storage(&self) -> Result<GroupStorage, Error> {
        let namespace = Namespace::parse(&self.scope.id).map_err(|_| ErrorCode::GroupUnknown)?;
        let database = database_path(&self.scope.context.setup.directory(), &namespace);
        let message_bytes = blocking(move || {
            let files = [database.with_extension("db-wal"), database];
            let found = files.iter().filter_map(|file| file.metadata().ok());
            found.map(|metadata| metadata.len()).sum()
        });
        let counted = self.count_from(CopyProgress::default()).await?;
        Ok(GroupStorage {
            group: self.scope.id.clone(),
            name: self.scope.engine.group_name().unwrap_or_default(),
            message_bytes: message_bytes.await?,
            file_bytes: self.files.transfers().space_used().await,
            freeable_bytes: counted.freeable_bytes,
        })
    }
}

impl Groups {
    pub(crate) async fn storage(&self) -> Result<StorageView, Error> {
        self.ensure_all_open().await?;
        let mut groups = Vec::new();
        for group in self.all() {
            groups.push(group.copies.storage().await?);
        }
        let keep_once = self.context.setting(KEEP_ONCE);
        Ok(StorageView { keep_once, groups })
    }

    /// Returns the disk usage of all groups' files. If `free` is set, first deletes the copies that
    /// only duplicate ordinary files, and names the others.
    pub(crate) async fn file_space(&self, free: bool) -> Result<FileSpace, Error> {
        self.ensure_all_open().await?;
        let mut space = FileSpace::default();
        for group in self.all() {
            if free {
                space.freed_bytes += group.copies.free().await?;
                let (named, count) = group.copies.remaining().await?;
                space.remaining.extend(named);
                space.remaining_count += count;
            }
            space.used_bytes += group.files.transfers().space_used().await;
        }
        space.remaining.sort_by_key(|copy| Reverse(copy.bytes));
        space.remaining.truncate(NAMED_COPIES_MAX);
        Ok(space)
    }

    pub(crate) async fn set_keep_once(&self, on: bool) -> Result<(), Error> {
        let (profile, _) = self.context.opened()?;
        blocking(move || KEEP_ONCE.set(&profile, &Some(on))).await??;
        self.context.changed();
        Ok(())
    }

    /// Returns the bytes freed, which is 0 unless the user has agreed.
    pub(crate) async fn drop_due_copies(&self) -> Result<u64, Error> {
        let mut freed_bytes = 0;
        if self.context.setting(KEEP_ONCE) == Some(true) {
            self.ensure_all_open().await?;
            for group in self.all() {
                freed_bytes += group.copies.drop_all_due().await?;
            }
        }
        Ok(freed_bytes)
    }

    /// Returns how much could be freed, if the user should be asked for the choice.
    pub(crate) fn keep_once_offer(&self) -> Option<u64> {
        if self.context.setting(KEEP_ONCE).is_some() {
            return None;
        }
        let counted = self.context.setting(COPY_PROGRESS).into_values();
        let bytes = counted.fold(0, |sum, group| group.freeable_bytes.saturating_add(sum));
        (bytes >= OFFER_BYTES_MIN).then_some(bytes)
    }
}
