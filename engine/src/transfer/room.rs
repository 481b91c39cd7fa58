//! Frees the relay's quota from uploads that wait only for members that are off.
//!
//! The author releases them on those members' behalf. The relay still waits for every other
//! recipient, and a member that returns asks for the files. See `docs/wire/files-from-members.md`.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use sealpost_protocol::conversation::FileNoticeKind;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::transfer::TransferId;

use super::handle::Transfer;
use super::{Group, TransferError, blocking};
use crate::core::timing::{ABSENT_AFTER_MS, NO_ROOM_NOTICE_INTERVAL_MS};
use crate::core::transfer::{Fault, UploadState};
use crate::group::store::Store;
use crate::os::mutex::lock;

/// The state of a group's attempts to make room.
#[derive(Default)]
pub(super) struct Room {
    /// The positions of the offers whose uploads have found no room since the last attempt began.
    wanted: Mutex<BTreeSet<u64>>,
    /// When this run last told the members that it needs room.
    notified_ms: Mutex<Option<u64>>,
    /// The members for which the relay held files when it last had no room.
    held_for: Mutex<BTreeSet<MemberId>>,
    /// The positions of the uploads that this run has found it can't supply. Held during an attempt.
    unreadable: tokio::sync::Mutex<BTreeSet<u64>>,
}

impl Room {
    pub(super) fn want(&self, position: u64) {
        lock(&self.wanted).insert(position);
    }

    fn take_notice(&self, now_ms: u64) -> bool {
        let mut last_ms = lock(&self.notified_ms);
        last_ms.take_if(|at_ms| at_ms.abs_diff(now_ms) >= NO_ROOM_NOTICE_INTERVAL_MS);
        let is_due = last_ms.is_none();
        last_ms.get_or_insert(now_ms);
        is_due
    }
}

impl Group {
    /// Starts making room in the background, if an upload needs it.
    pub(super) fn start_making_room(self: &Arc<Self>) {
        if lock(&self.room.wanted).is_empty() {
            return;
        }
        let group = Arc::clone(self);
        self.background.spawn(self.tasks().track(async move {
            if let Some(Err(error)) = group.closing.run_until_cancelled(group.make_room()).await {
                tracing::debug!(%error, "no room was made on the relay");
            }
        }));
    }

    /// Releases the oldest uploads, until they add up to the size of those that need room.
    async fn make_room(self: &Arc<Self>) -> Result<(), TransferError> {
        let mut unreadable = self.room.unreadable.lock().await;
        let mut wanted_bytes = self.take_wanted_bytes().await?;
        if wanted_bytes == 0 {
            return Ok(());
        }
        self.engine.wait_for_inbox().await;
        let releasable = self.releasable().await?;
        if releasable.is_empty() {
            return Ok(());
        }
        let since_ms = self.engine.now_ms().saturating_sub(TRANSFER_LIFE_MS_MAX);
        let positions = self.store(move |store| store.lasting_own_offers(since_ms));
        for position in positions.await? {
            let Ok(transfer) = self.read_stored(position).await else {
                continue;
            };
            let id = *transfer.offer.access.id();
            let members = Vec::from_iter(
                releasable
                    .iter()
                    .filter(|(_, of)| *of == id)
                    .map(|(key, _)| *key),
            );
            let is_on_relay =
                transfer.plan().0.upload == UploadState::Done && !transfer.is_expired();
            if members.is_empty() || !is_on_relay || unreadable.contains(&position) {
                continue;
            }
            let bytes = transfer.offer.access.layout().sealed_bytes();
            if !blocking(move || transfer.can_supply()).await {
                unreadable.insert(position);
                continue;
            }
            let released = self.store(move |store| {
                let mut was_awaited = false;
                for key in &members {
                    was_awaited |= !store.has_downloaded(&key.member_id(), position)?;
                    store.release_for(key, &id)?;
                }
                // A member that downloaded the files before it fell silent held no room.
                Ok(if was_awaited { bytes } else { 0 })
            });
            wanted_bytes = wanted_bytes.saturating_sub(released.await?);
            self.start_requests();
            if wanted_bytes == 0 {
                break;
            }
        }
        Ok(())
    }

    async fn take_wanted_bytes(&self) -> Result<u64, TransferError> {
        let wanted = std::mem::take(&mut *lock(&self.room.wanted));
        self.store(move |store| {
            wanted.iter().try_fold(0_u64, |sum, position| {
                let offer = store.offer(*position)?;
                Ok(sum.saturating_add(offer.map_or(0, |of| of.access.layout().sealed_bytes())))
            })
        })
        .await
    }

    /// Returns the members that have left a message on a relay unconfirmed for a minute.
    async fn absent_members(&self) -> Result<BTreeSet<MemberId>, TransferError> {
        let (backlogs, now_ms) = (self.engine.backlogs(None).await?, self.engine.now_ms());
        self.store(move |store| {
            let mut absent = BTreeSet::new();
            for (member, backlog) in backlogs.into_iter().filter(|(_, of)| of.confirms) {
                let oldest = backlog.elsewhere.iter().chain(&backlog.on_own_relay).min();
                if let Some(&position) = oldest
                    && let Some(stored_at_ms) = store.stored_at_ms(position)?
                    && stored_at_ms.abs_diff(now_ms) >= ABSENT_AFTER_MS
                {
                    absent.insert(member);
                }
            }
            Ok(absent)
        })
        .await
    }

    /// Finds out for whom a full relay holds files, and returns whether that has changed. An absent
    /// member may lack those of other authors.
    async fn note_room_holders(&self) -> Result<bool, TransferError> {
        let mut members = self.absent_members().await?;
        members.extend(self.store(Store::slow_downloaders).await?);
        let before = std::mem::replace(&mut *lock(&self.room.held_for), members.clone());
        Ok(before != members)
    }

    pub(super) fn room_held_for(&self) -> Vec<DeviceName> {
        let members = lock(&self.room.held_for).clone().into_iter();
        members
            .filter_map(|id| Some(self.member(&id)?.name))
            .collect()
    }

    /// Returns the uploads for each member that is off or needs an update. It can ask for them later.
    async fn releasable(&self) -> Result<Vec<(SigningPublic, TransferId)>, TransferError> {
        let mut absent = self.absent_members().await?;
        // If all are off, nobody waits for the room, and one file would only replace another.
        if absent.len() == self.engine.members().len() {
            absent.clear();
        }
        let found = self.engine.actor().query(move |store, device| {
            let mut found = Vec::new();
            absent.extend(device.unanswering_members().into_keys());
            for member in device.members() {
                let key = member.keys.signing;
                if absent.contains(&member.id) || device.is_outdated(&key) {
                    found.extend(store.releasable_for(&key)?.into_iter().map(|id| (key, id)));
                }
            }
            Ok(found)
        });
        Ok(found.await?)
    }
}

impl Transfer {
    /// Makes room, and asks the other members to, if an upload has ended for lack of it.
    pub(super) async fn seek_room_after(&self, outcome: Result<(), Fault>) -> Result<(), Fault> {
        if let Err(Fault::Rejected(Rejection::RelayFull | Rejection::ByteQuota)) = outcome {
            let group = &self.group;
            group.room.want(self.position);
            group.start_making_room();
            if group.note_room_holders().await == Ok(true) {
                self.report();
            }
            if self.message.is_some() && group.room.take_notice(group.engine.now_ms()) {
                // A notice that can't be stored is repeated after the interval.
                drop(self.notify(&self.author, FileNoticeKind::NoRoom).await);
            }
        }
        outcome
    }

    /// Reads and verifies every chunk, because a source may have changed anywhere. An original
    /// counts only if the user knows that it replaces the copy. This blocks.
    fn can_supply(&self) -> bool {
        if !self.plan().1.is_kept() && !self.record().was_copy_dropped {
            return false;
        }
        let mut chunk = Vec::new();
        (0..self.offer.access.layout().chunks()).all(|index| {
            !self.group.closing.is_cancelled() && self.read_verified(index, &mut chunk).is_ok()
        })
    }
}
