//! A group's conversation. This file has its reactions, edits, deletions and timer.
//!
//! These commands publish no events, because the engine reports both local and remote changes.

mod cache;
mod confirmation;
mod forwarding;
mod index;
mod messages;
mod unsent;

use std::sync::{Arc, Mutex};

use sealpost_engine::EngineError;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::{ConversationError, Engine, PAGE_ROWS_MAX};
use sealpost_engine::transfer::TransferError;
use sealpost_protocol::message_id::MessageId;

use self::cache::Cache;
pub(super) use self::messages::max_text_bytes;
pub(crate) use self::messages::message_at;
use self::messages::{ATTRIBUTE_BYTES_MAX, too_large};
use super::files::Files;
use super::scope::Scope;
use crate::error::{Error, ErrorCode};
use crate::view::timeline::provenance;
use crate::view::{EditMessage, FindMessage, MessageView, Provenance, React};

/// One group's messages, and what its view shows of them.
pub(crate) struct Conversation {
    scope: Arc<Scope>,
    files: Arc<Files>,
    cache: Mutex<Cache>,
}

impl Conversation {
    pub(super) fn new(scope: Arc<Scope>, files: Arc<Files>) -> Self {
        let cache = Mutex::default();
        Self {
            scope,
            files,
            cache,
        }
    }

    pub(crate) async fn find(&self, args: FindMessage) -> Result<MessageView, Error> {
        let (engine, wanted) = (&self.scope.engine, args.id.trim());
        let row = match (MessageId::parse(wanted), wanted.parse()) {
            (Some(id), _) => engine.message(id).await?,
            (None, Ok(position)) => Some(message_at(engine, position).await?),
            (None, Err(_)) => None,
        };
        let view = self.views(row).await?.pop();
        Ok(view.ok_or(ErrorCode::MessageUnknown)?)
    }

    pub(crate) async fn provenance(
        &self,
        mut positions: Vec<u64>,
    ) -> Result<Vec<Provenance>, Error> {
        let engine = &self.scope.engine;
        // Most pages quote no messages, so skip the round trip to the engine's thread.
        if positions.is_empty() {
            return Ok(Vec::new());
        }
        positions.truncate(PAGE_ROWS_MAX);
        let details = engine.details(positions).await?;
        Ok(details.into_iter().map(provenance).collect())
    }

    pub(crate) async fn react(&self, args: React) -> Result<(), Error> {
        let emoji = args.emoji.map(|emoji| emoji.trim().to_owned());
        Ok(self.scope.engine.react(args.position, emoji).await?)
    }

    pub(crate) async fn edit(&self, args: EditMessage) -> Result<(), Error> {
        if args.text.trim().is_empty() {
            return Err(ErrorCode::MessageEmpty.into());
        }
        let (engine, size) = (&self.scope.engine, args.text.len());
        check_may_write(engine)?;
        let message = message_at(engine, args.position).await?;
        if message.own && message.content.text() == Some(&args.text) {
            return Ok(());
        }
        let edited = engine.edit(args.position, args.text).await;
        edited.map_err(|error| too_large(error, size, engine, ATTRIBUTE_BYTES_MAX))
    }

    /// Deletes a message and its transfer on this device. Files that the user saved are kept. Fails
    /// with `messages-unsent` while its files have yet to be uploaded.
    pub(crate) async fn delete(&self, position: u64) -> Result<(), Error> {
        let engine = &self.scope.engine;
        let is_given_up = self.is_upload_given_up(position).await?;
        ignore_unknown_transfer(self.files.transfers().delete(position).await)?;
        match is_given_up {
            true => engine.discard_message(position).await?,
            false => engine.delete_message(position).await?,
        }
        self.invalidate_summary();
        Ok(())
    }

    /// Deletes a message that this device wrote from all devices, and its files from the relay.
    pub(crate) async fn delete_for_everyone(&self, position: u64) -> Result<(), Error> {
        let (engine, transfers) = (&self.scope.engine, self.files.transfers());
        // The files are deleted first, so check now that the engine will accept the deletion.
        check_may_write(engine)?;
        if message_at(engine, position).await?.author != engine.me().id {
            return Err(ConversationError::NotAuthor.into());
        }
        ignore_unknown_transfer(transfers.withdraw(position).await)?;
        engine.delete_for_everyone(position).await?;
        self.invalidate_summary();
        Ok(())
    }
}

/// Treats an unknown transfer as success, because it only means that the message has no files.
fn ignore_unknown_transfer(done: Result<(), TransferError>) -> Result<(), Error> {
    match done {
        Ok(()) | Err(TransferError::Unknown) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Fails if this device is not a member. Call this before comparing authors: a former member has
/// new keys, so its own messages would be misreported as another device's.
pub(crate) fn check_may_write(engine: &Engine) -> Result<(), EngineError> {
    match engine.status() {
        Status::Member => Ok(()),
        _ if engine.is_group_of_one() => Ok(()),
        status => Err(EngineError::NotMember { status }),
    }
}
