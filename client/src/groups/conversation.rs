//! Reactions, edits, deletions, timers, receipts and the history for a new device.
//!
//! These commands publish no events, because the engine reports both local and remote changes.

mod forwarding;
mod messages;

use sealpost_engine::core::conversation::{ConversationError, ConversationEvent, Receipts};
use sealpost_engine::core::error::EngineError;
use sealpost_engine::core::history::PAGE_ROWS_MAX;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::Engine;
use sealpost_engine::transfer::TransferError;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use self::messages::too_large;
use super::Groups;
use super::files::transfer_view;
use crate::error::{Error, ErrorCode};
use crate::view::event::Event;
use crate::view::timeline::provenance;
use crate::view::{
    Accepted, EditMessage, FindMessage, HistoryChoice, HistoryTransfer, MessageIn, MessageView,
    Provenance, React, ReadProvenance, ReceiptChoice, SetTimer,
};

pub(super) use self::messages::max_text_bytes;
pub(crate) use self::messages::message_at;

const MONTH_MS: u64 = 30 * 24 * 60 * 60 * 1_000;

impl Groups {
    pub(crate) async fn find_message(&self, args: FindMessage) -> Result<MessageView, Error> {
        let (engine, wanted) = (self.engine(&args.group)?, args.id.trim());
        let row = match (MessageId::parse(wanted), wanted.parse()) {
            (Some(id), _) => engine.message(id).await?,
            (None, Ok(position)) => Some(message_at(&engine, position).await?),
            (None, Err(_)) => None,
        };
        let view = self.message_views(&args.group, row).await?.pop();
        Ok(view.ok_or(ErrorCode::MessageUnknown)?)
    }

    pub(crate) async fn provenance(
        &self,
        mut args: ReadProvenance,
    ) -> Result<Vec<Provenance>, Error> {
        let engine = self.engine(&args.group)?;
        // Most pages quote no messages, so skip the round trip to the engine's thread.
        if args.positions.is_empty() {
            return Ok(Vec::new());
        }
        args.positions.truncate(PAGE_ROWS_MAX);
        let details = engine.details(args.positions).await?;
        Ok(details.into_iter().map(provenance).collect())
    }

    pub(crate) async fn react(&self, args: React) -> Result<(), Error> {
        let emoji = args.emoji.map(|emoji| emoji.trim().to_owned());
        Ok(self
            .engine(&args.group)?
            .react(args.position, emoji)
            .await?)
    }

    pub(crate) async fn edit_message(&self, args: EditMessage) -> Result<(), Error> {
        if args.text.trim().is_empty() {
            return Err(ErrorCode::MessageEmpty.into());
        }
        let (engine, size) = (self.engine(&args.group)?, args.text.len());
        check_may_write(&engine)?;
        let message = message_at(&engine, args.position).await?;
        if message.own && message.content.text() == Some(&args.text) {
            return Ok(());
        }
        let edited = engine.edit(args.position, args.text).await;
        edited.map_err(|error| too_large(error, size, &engine, true))
    }

    /// Deletes a message and its transfer on this device. Files that the user saved are kept.
    pub(crate) async fn delete_message(&self, args: MessageIn) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        ignore_unknown_transfer(self.transfers(&args.group)?.delete(args.position).await)?;
        engine.delete_message(args.position).await?;
        self.invalidate_summary(&args.group);
        Ok(())
    }

    /// Deletes a message that this device wrote from all devices, and its files from the relay.
    pub(crate) async fn delete_for_everyone(&self, args: MessageIn) -> Result<(), Error> {
        let (engine, transfers) = (self.engine(&args.group)?, self.transfers(&args.group)?);
        // The files are deleted first, so check now that the engine will accept the deletion.
        check_may_write(&engine)?;
        if message_at(&engine, args.position).await?.author != engine.me().id {
            return Err(ConversationError::NotAuthor.into());
        }
        ignore_unknown_transfer(transfers.withdraw(args.position).await)?;
        engine.delete_for_everyone(args.position).await?;
        self.invalidate_summary(&args.group);
        Ok(())
    }

    pub(crate) async fn clear_history(&self, group: &str) -> Result<(), Error> {
        self.engine(group)?.clear_history().await?;
        self.transfers(group)?.clean_up().await;
        self.with(group, |group| group.members_are_current = false);
        self.invalidate_summary(group);
        Ok(())
    }

    pub(crate) async fn set_timer(&self, args: SetTimer) -> Result<(), Error> {
        Ok(self.engine(&args.group)?.set_timer(args.seconds).await?)
    }

    pub(crate) async fn set_receipts(&self, receipts: ReceiptChoice) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let mut chosen = self.context.preferences();
        chosen.receipts = receipts;
        self.context.save_preferences(chosen).await?;
        self.load_all().await?;
        for (_, engine) in self.engines() {
            self.apply_receipts(&engine).await?;
        }
        Ok(())
    }

    /// Applies the profile's receipt setting to a group's engine.
    pub(super) async fn apply_receipts(&self, engine: &Engine) -> Result<(), EngineError> {
        let receipts = match self.context.preferences().receipts {
            ReceiptChoice::Off => Receipts::Off,
            ReceiptChoice::Delivery => Receipts::Delivery,
            ReceiptChoice::Read => Receipts::Read,
        };
        if engine.options().receipts != receipts {
            engine.set_receipts(receipts).await?;
        }
        Ok(())
    }

    /// Renames this device in every group. If the name is taken in any group, nothing changes.
    pub(crate) async fn rename_device(&self, name: &str) -> Result<(), Error> {
        self.ensure_all_open().await?;
        for (_, engine) in self.engines() {
            engine.check_device_name(name.to_owned()).await?;
        }
        for (_, engine) in self.engines() {
            engine.rename_device(name.to_owned()).await?;
        }
        Ok(())
    }

    pub(crate) async fn check_history(&self, group: &str) -> Result<(), Error> {
        Ok(self.transfers(group)?.check_history().await?)
    }

    /// Sends earlier messages to a device that this one has just admitted.
    pub(super) async fn send_history(
        &self,
        group: &str,
        to: MemberId,
        choice: HistoryChoice,
    ) -> Accepted {
        let since_ms = match choice {
            HistoryChoice::None => return Accepted::default(),
            HistoryChoice::Month => self.context.now_ms().saturating_sub(MONTH_MS),
            HistoryChoice::All => 0,
        };
        let sent =
            async { Ok::<_, Error>(self.transfers(group)?.send_history(to, since_ms).await?) };
        let sent = sent.await;
        Accepted {
            history_messages: sent.as_ref().copied().unwrap_or(0),
            history_error: sent.err(),
        }
    }

    /// Returns the oldest unfinished transfer of chat history to or from this device.
    pub(super) async fn history_transfer(&self, group: &str) -> Option<HistoryTransfer> {
        let histories = self.transfers(group).ok()?.histories().await.ok()?;
        histories.into_iter().next().map(|history| HistoryTransfer {
            own: history.transfer.is_own,
            name: history.name.as_str().to_owned(),
            messages: history.messages,
            transfer: transfer_view(history.transfer),
        })
    }

    pub(super) fn handle_conversation_event(&self, id: &str, event: ConversationEvent) {
        let group = id.to_owned();
        let event = match event {
            ConversationEvent::Deleted {
                position,
                id: message,
                ..
            } => {
                // Clean up even after deleting a text, because a pending transfer of the chat
                // history to a new member may contain it.
                self.clean_up_transfers(id);
                Event::MessageDeleted {
                    group,
                    position,
                    id: message.to_text(),
                }
            }
            ConversationEvent::Edited(position) => Event::MessageEdited { group, position },
            ConversationEvent::Reacted(position) => Event::MessageReacted { group, position },
            ConversationEvent::Confirmed(position) => {
                return self
                    .context
                    .notify(&Event::MessageConfirmed { group, position });
            }
            ConversationEvent::PassedOn(from) => {
                self.revisit_transfers(id, from);
                Event::HistoryAdded { group, from }
            }
            ConversationEvent::FileRequestsChanged => {
                self.clean_up_transfers(id);
                return self.refresh_transfers(id);
            }
            ConversationEvent::FileRequestAnswered(_) => return,
            _ => {
                self.refresh_transfers(id);
                return self.context.changed();
            }
        };
        self.with(id, |group| group.summary_is_current = false);
        self.context.publish(&event);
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
fn check_may_write(engine: &Engine) -> Result<(), EngineError> {
    match engine.status() {
        Status::Member => Ok(()),
        _ if engine.is_group_of_one() => Ok(()),
        status => Err(EngineError::NotMember { status }),
    }
}
