//! Joining a group again in the entry that holds its history.

use std::collections::BTreeSet;

use sealpost_engine::core::status::Status;
use sealpost_engine::engine::Engine;
use sealpost_engine::history::PAGE_ROWS_MAX;
use sealpost_protocol::message_id::MessageId;

use super::Controller;
use super::group::GROUPS_ON_RELAY_HERE;
use crate::app_error::{AppError, AppErrorCode};
use crate::settings::Settings as _;
use crate::view::{OpenedGroup, RejoinGroup};

impl Controller {
    /// Asks to join with a new invitation, in a group that has ended here or whose join is pending.
    ///
    /// A restored backup may have left the same history in a second entry. The join then uses the
    /// fullest one, and deletes those that hold no message of their own.
    ///
    /// # Errors
    ///
    /// `group-unknown`, and those of [`Controller::join_group`].
    pub async fn rejoin_group(&self, args: RejoinGroup) -> Result<OpenedGroup, AppError> {
        let _lifecycle = self.shared.lifecycle.lock().await;
        let (relay, token) =
            self.check_invitation(&args.invitation, args.relay_address.as_deref())?;
        let (group, copies) = match self.engine(&args.group)?.status() {
            Status::NotJoined => self.fullest_copy(args.group).await?,
            Status::PendingJoin => (args.group, Vec::new()),
            _ => return Err(AppErrorCode::AlreadyInGroup.into()),
        };
        let engine = self.engine(&group)?;
        if engine
            .relay()
            .is_none_or(|old| old.public_key() != relay.public_key())
        {
            self.opened()?.0.unlist(GROUPS_ON_RELAY_HERE, &group)?;
        }
        engine.set_relay(relay).await?;
        engine.join(token).await?;
        for copy in copies {
            // One that can't be deleted stays in the list, where the person can try again.
            let _ = self.delete_ended_group(copy).await;
        }
        self.changed();
        Ok(OpenedGroup { group })
    }

    /// Among the ended groups named like `chosen`, finds the largest that has all of its messages,
    /// and the others whose messages that one has too.
    async fn fullest_copy(&self, chosen: String) -> Result<(String, Vec<String>), AppError> {
        let engine = self.engine(&chosen)?;
        let (profile, _) = self.opened()?;
        let mut namesakes = self.engines();
        namesakes.retain(|(id, other)| {
            let has_ended = other.status() == Status::NotJoined && profile.group_end(id).is_some();
            has_ended && other.group_name() == engine.group_name()
        });
        if namesakes.iter().all(|(id, _)| *id == chosen) {
            return Ok((chosen, Vec::new()));
        }
        let mut histories = Vec::new();
        for (id, other) in namesakes {
            histories.push((id, message_ids(&other).await?));
        }
        let own = message_ids(&engine).await?;
        // An empty history is part of every other one, and identifies none.
        let contains =
            |all: &BTreeSet<_>, part: &BTreeSet<_>| !part.is_empty() && part.is_subset(all);
        let fuller = histories.iter().filter(|(_, ids)| contains(ids, &own));
        let Some((group, all)) = fuller.max_by_key(|(id, ids)| (ids.len(), *id == chosen)) else {
            return Ok((chosen, Vec::new()));
        };
        let copies = histories
            .iter()
            .filter(|(id, ids)| id != group && contains(all, ids));
        Ok((group.clone(), copies.map(|(id, _)| id.clone()).collect()))
    }
}

async fn message_ids(engine: &Engine) -> Result<BTreeSet<MessageId>, AppError> {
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
