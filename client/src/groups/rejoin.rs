//! Rejoins a group that this device was in before, reusing the local group that holds its history.
//!
//! Restoring a backup can create a second local group with part of the same history. Such
//! duplicates are detected by their message ids, and only the restored copy is ever deleted.

use std::collections::BTreeSet;

use sealpost_engine::core::status::Status;
use sealpost_engine::group::{Engine, PAGE_ROWS_MAX};
use sealpost_engine::transfer::TransferError;
use sealpost_protocol::message_id::MessageId;

use super::Groups;
use super::files::file_rows_after;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{ENDED_GROUPS, GROUPS_ON_RELAY_HERE};
use crate::view::{OpenedGroup, RejoinGroup, StatusReason};

/// What a local group would lose if it were deleted.
struct Contents {
    messages: BTreeSet<MessageId>,
    /// The messages whose files have a copy in the profile.
    kept_files: BTreeSet<MessageId>,
    /// Those, and the messages whose files are read from a save or from their source.
    readable_files: BTreeSet<MessageId>,
}

/// A group of which this device is no longer a member.
struct EndedHistory {
    group: String,
    is_restored: bool,
    contents: Contents,
}

impl EndedHistory {
    /// Returns whether this history was restored from a backup and is contained in `other`. An
    /// empty history never matches, because it would be a subset of every group's. `files` are
    /// the messages whose files count as present in `other`.
    fn is_restored_copy_of(&self, other: &Contents, files: &BTreeSet<MessageId>) -> bool {
        self.is_restored
            && !self.contents.messages.is_empty()
            && self.contents.messages.is_subset(&other.messages)
            && self.contents.kept_files.is_subset(files)
    }
}

impl Groups {
    /// Sends a join request with a new invitation, for a group that has ended or is still pending.
    /// If the group is a restored duplicate, the local group with the fuller history joins instead.
    /// Fails with `group-unknown` or any error of `join_group`.
    pub(crate) async fn rejoin_group(&self, args: RejoinGroup) -> Result<OpenedGroup, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.load_all().await?;
        let (relay, token) =
            self.check_invitation(&args.invitation, args.relay_address.as_deref())?;
        let group = match self.engine(&args.group)?.status() {
            Status::NotJoined => self.original_of(&args.group).await?.unwrap_or(args.group),
            Status::PendingJoin => args.group,
            _ => return Err(ErrorCode::AlreadyInGroup.into()),
        };
        let engine = self.engine(&group)?;
        if engine
            .relay()
            .is_none_or(|old| old.public_key() != relay.public_key())
        {
            let (profile, _) = self.context.opened()?;
            GROUPS_ON_RELAY_HERE.update(&profile, |all| all.remove(&group))?;
        }
        self.access.move_engine(&engine, relay).await?;
        engine.join(token).await?;
        self.context.changed();
        Ok(OpenedGroup { group })
    }

    /// For each group joined since the last call, spawns a task that deletes any duplicate of that
    /// group that was restored from a backup.
    pub(crate) fn delete_copies_of_joined_groups(&self) {
        for group in std::mem::take(&mut self.state().newly_joined) {
            let Some(this) = self.this.upgrade() else {
                return;
            };
            // A copy that can't be deleted stays in the list, where the user can delete it.
            self.context
                .tasks
                .spawn(async move { this.delete_copies_of(&group).await });
        }
    }

    async fn delete_copies_of(&self, group: &str) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let ended = self.ended_histories().await?;
        if ended.is_empty() {
            return Ok(());
        }
        let contents = self.contents_of(group).await?;
        for copy in ended {
            // Ordinary files may have gone unnoticed, so only copies justify a deletion.
            if copy.group != group && copy.is_restored_copy_of(&contents, &contents.kept_files) {
                self.delete_ended_group(copy.group).await?;
            }
        }
        Ok(())
    }

    /// If `group` was restored from a backup, finds the ended group that best covers its history.
    async fn original_of(&self, group: &str) -> Result<Option<String>, Error> {
        let ended = self.ended_histories().await?;
        let Some(copy) = ended.iter().find(|one| one.group == group) else {
            return Ok(None);
        };
        let original = ended
            .iter()
            .filter(|one| copy.is_restored_copy_of(&one.contents, &one.contents.readable_files))
            .max_by_key(|one| {
                (
                    !one.is_restored,
                    one.contents.messages.len(),
                    one.group == group,
                )
            });
        Ok(original.map(|one| one.group.clone()))
    }

    /// Loads the histories of all ended groups. Returns none if no such group came from a backup.
    async fn ended_histories(&self) -> Result<Vec<EndedHistory>, Error> {
        let (profile, _) = self.context.opened()?;
        let is_restored =
            |group: &str| ENDED_GROUPS.get(&profile).remove(group) == Some(StatusReason::Restored);
        let mut ended = self.engines();
        ended.retain(|(_, engine)| engine.status() == Status::NotJoined);
        let mut histories = Vec::new();
        if ended.iter().any(|(group, _)| is_restored(group)) {
            for (group, _) in ended {
                histories.push(EndedHistory {
                    is_restored: is_restored(&group),
                    contents: self.contents_of(&group).await?,
                    group,
                });
            }
        }
        Ok(histories)
    }

    async fn contents_of(&self, group: &str) -> Result<Contents, Error> {
        let (engine, transfers) = (self.engine(group)?, self.transfers(group)?);
        let (mut kept_files, mut readable_files) = (BTreeSet::new(), BTreeSet::new());
        for row in file_rows_after(&engine, 0).await? {
            match transfers.status(row.position).await {
                Ok(status) => {
                    kept_files.extend(status.is_kept.then_some(row.id));
                    readable_files.extend(status.is_readable.then_some(row.id));
                }
                // The offer is malformed, or has just been deleted.
                Err(TransferError::Unknown) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(Contents {
            messages: message_ids(&engine).await?,
            kept_files,
            readable_files,
        })
    }
}

async fn message_ids(engine: &Engine) -> Result<BTreeSet<MessageId>, Error> {
    let (mut ids, mut after) = (BTreeSet::new(), 0);
    loop {
        let page = engine.messages_after(after, PAGE_ROWS_MAX).await?;
        let Some(last) = page.last() else {
            return Ok(ids);
        };
        after = last.position;
        ids.extend(page.iter().map(|message| message.id));
    }
}
