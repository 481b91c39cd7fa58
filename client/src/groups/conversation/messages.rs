//! Sends and reads a group's messages, which are ordered by their arrival on this device.

use futures_util::TryFutureExt as _;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::{ConversationError, Engine, StoredMessage};
use sealpost_engine::{EngineError, StorageFault, system_rng};
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::message_id::MessageId;

use super::Conversation;
use crate::error::{Error, ErrorCode, not_sent};
use crate::groups::files::upload_state;
use crate::groups::membership::page_rows;
use crate::groups::relay_state::views_with_rejections;
use crate::media::passive_file::has_passive_name;
use crate::view::timeline::{Content, delivery_view, mark_quotes, quoted_positions};
use crate::view::{
    DeliveryState, DeliveryView, MessagePage, MessageText, MessageView, MessagesAfter, NewText,
    OutboxView, ReadMessages, ReadOutbox, RetryMessage, SendMessage, SentMessage, read_client_id,
};

/// The bytes that the id and the field headers add to a text of 16 KiB or more.
const TEXT_OVERHEAD_BYTES: usize = 22;

/// The maximum number of extra bytes in the body of a reply or an edit.
pub(super) const ATTRIBUTE_BYTES_MAX: usize = 170;

/// How many texts share one commit at most, so that a call neither blocks the group for long nor
/// grows the WAL.
const TEXTS_AT_ONCE_MAX: usize = 256;

/// Adds the size and the limit to the error for a text that is too large. `reserved` is the number
/// of bytes that its body needs for other fields.
pub(super) fn too_large(
    error: ConversationError,
    size: usize,
    engine: &Engine,
    reserved: usize,
) -> Error {
    match error {
        ConversationError::Engine(EngineError::PayloadTooLarge { .. }) => Error::from(error)
            .with_number("size", size)
            .with_number("max", max_text_bytes(engine).saturating_sub(reserved)),
        _ => error.into(),
    }
}

/// The size limit of a text in this group, in bytes of UTF-8.
pub(in crate::groups) fn max_text_bytes(engine: &Engine) -> usize {
    engine
        .max_payload_bytes()
        .saturating_sub(TEXT_OVERHEAD_BYTES)
}

pub(crate) async fn message_at(engine: &Engine, position: u64) -> Result<StoredMessage, Error> {
    let before = Some(position.saturating_add(1));
    let found = engine.messages_before(before, 1).await?;
    let found = found.into_iter().find(|row| row.position == position);
    Ok(found.ok_or(ErrorCode::MessageUnknown)?)
}

/// Builds the message for a text, with the id that the caller chose or else a random one.
fn text_message(text: String, id: Option<&str>) -> Result<AppMessage, Error> {
    if text.trim().is_empty() {
        return Err(ErrorCode::MessageEmpty.into());
    }
    let mut message = AppMessage::new(AppMessageKind::Text(text), &mut system_rng());
    if let Some(id) = id {
        message.id = read_client_id(id)?;
    }
    Ok(message)
}

fn is_openable(content: &Content) -> bool {
    let Content::Files(files) = content else {
        return false;
    };
    let only = files.items.first().filter(|_| files.item_count == 1);
    only.is_some_and(|item| !item.is_folder && has_passive_name(&item.name))
}

impl SendMessage {
    /// Creates the arguments for sending a text that is not a reply.
    pub(crate) fn plain(group: &str, text: String) -> Self {
        Self {
            group: group.to_owned(),
            text,
            id: None,
            reply_to: None,
        }
    }
}

impl Conversation {
    pub(crate) async fn views(
        &self,
        rows: impl IntoIterator<Item = StoredMessage>,
    ) -> Result<Vec<MessageView>, Error> {
        let engine = &self.scope.engine;
        let mut views = views_with_rejections(engine, rows);
        let received = views.iter().filter(|view| !view.own);
        let received: Vec<u64> = received.map(|view| view.position).collect();
        if !received.is_empty() {
            // Listing starts the deferred timers of disappearing messages. Ignore a failure, so
            // that messages stay readable on a full disk. A later listing then starts the timers.
            let _ = engine.mark_listed(received).await;
        }
        let positions = views.iter().map(|view| view.position).collect();
        let (mut details, announced) =
            tokio::try_join!(engine.details(positions), engine.capabilities())?;
        // No receipt is expected from a member that hasn't announced its capabilities.
        let sends_receipts = |member: &str| {
            let found = announced.iter().find(|(id, _)| id.as_str() == member);
            found.is_some_and(|(_, one)| one.features & Capabilities::RECEIPTS != 0)
        };
        let me = engine.me().id;
        for view in &mut views {
            let details = details.remove(&view.position).unwrap_or_default();
            view.add_details(details, Some(&me), sends_receipts);
        }
        self.files.add_to(&mut views).await?;
        for view in &mut views {
            view.is_openable = is_openable(&view.content);
        }
        let quoted = self.provenance(quoted_positions(&views)).await?;
        mark_quotes(&mut views, &quoted);
        Ok(views)
    }

    /// Queues a text for the devices in `to`, or for every other member if it names none. It is only
    /// stored if nobody has joined the group yet. Fails with `message-empty`, `message-too-large`,
    /// `member-unknown`, `not-member` or `storage`.
    pub(crate) async fn send(
        &self,
        args: SendMessage,
        to: Addressing,
    ) -> Result<SentMessage, Error> {
        let engine = &self.scope.engine;
        let size = args.text.len();
        let message = text_message(args.text, args.id.as_deref())?;
        let reserved = match (args.reply_to, to.to.is_empty()) {
            (None, true) => 0,
            (_, true) => ATTRIBUTE_BYTES_MAX,
            (_, false) => ATTRIBUTE_BYTES_MAX + to.add_to(&[]).len(),
        };
        let written = engine.write_to(message, args.reply_to, to).await;
        let id = written.map_err(|error| not_sent(too_large(error, size, engine, reserved)))?;
        Ok(SentMessage { id: id.to_text() })
    }

    /// Like [`Self::send`], for several texts that share a commit. Returns the Message IDs of those
    /// that were queued, which may be only the first few.
    pub(crate) async fn queue(&self, texts: Vec<NewText>) -> Result<Vec<String>, Error> {
        let engine = &self.scope.engine;
        let first_size = texts.first().map_or(0, |first| first.text.len());
        let texts = texts.into_iter().take(TEXTS_AT_ONCE_MAX);
        let messages = texts.map(|new| text_message(new.text, Some(&new.id)));
        let written = engine
            .write_batch(messages.collect::<Result<_, _>>()?)
            .await;
        let ids = written.map_err(|error| too_large(error.into(), first_size, engine, 0))?;
        Ok(ids.iter().map(MessageId::to_text).collect())
    }

    /// Returns a page of the messages before a position, oldest first. Fails with `storage`.
    pub(crate) async fn page(&self, args: ReadMessages) -> Result<MessagePage, Error> {
        let limit = page_rows(args.limit);
        let engine = &self.scope.engine;
        // Fetch one extra row to find out whether there is another page.
        let mut rows = engine.messages_before(args.before, limit + 1).await?;
        let more = rows.len() > limit;
        if more {
            rows.remove(0);
        }
        Ok(MessagePage {
            messages: self.views(rows).await?,
            more,
        })
    }

    /// The messages after a position, oldest first.
    pub(crate) async fn after(&self, args: MessagesAfter) -> Result<Vec<MessageView>, Error> {
        let engine = &self.scope.engine;
        let rows = engine
            .messages_after(args.after, page_rows(args.limit))
            .await?;
        self.views(rows).await
    }

    /// Returns the outbox's size, any reason why it is stalled, and optionally one message's state.
    pub(crate) async fn outbox(&self, args: ReadOutbox) -> Result<OutboxView, Error> {
        let engine = &self.scope.engine;
        let (delivery, copies, awaits_room) = tokio::try_join!(
            self.delivery(args.message.as_deref()),
            engine.outbox_copies().err_into(),
            engine.awaits_room().err_into()
        )?;
        let is_alone = engine.status() == Status::Member && engine.members().is_empty();
        Ok(OutboxView {
            copies,
            is_kept: engine.is_group_of_one() || is_alone,
            is_held: engine.pairing().join.is_some_and(|join| !join.confirmed),
            error: match awaits_room {
                true => Some(EngineError::from(StorageFault::Full).into()),
                false => engine.push_failure().map(Error::from),
            },
            delivery,
        })
    }

    /// Returns how far a message is. It is sent even if the history lacks it, because it has been
    /// deleted here, has disappeared or waits for room on the disk.
    pub(crate) async fn delivery(&self, id: Option<&str>) -> Result<Option<DeliveryView>, Error> {
        let (engine, Some(id)) = (&self.scope.engine, id.and_then(MessageId::parse)) else {
            return Ok(None);
        };
        if let Some(view) = self.views(engine.message(id).await?).await?.pop() {
            return Ok(view.delivery);
        }
        let deliveries = self.deliveries_of(&engine.copy_outcomes(id).await?);
        Ok(delivery_view(&deliveries).filter(|_| !deliveries.is_empty()))
    }

    pub(crate) async fn stalled_copies(&self) -> Result<u64, Error> {
        Ok(self.scope.engine.stalled_copies().await?)
    }

    /// Returns a message's full text, for copying. Fails with `message-unknown` if the message was
    /// deleted or is of an unknown kind, or with `storage`.
    pub(crate) async fn text(&self, position: u64) -> Result<MessageText, Error> {
        let engine = &self.scope.engine;
        let content = Content::from(message_at(engine, position).await?.content);
        let text = content
            .plain_text()
            .ok_or(ErrorCode::MessageUnknown)?
            .to_owned();
        Ok(MessageText { text })
    }

    /// Resends a message to the recipients for which it failed, and retries a failed upload.
    ///
    /// Fails with `message-unknown` if the message was deleted or there is nothing to retry, and
    /// otherwise with `not-member` or `storage`.
    pub(crate) async fn retry(&self, args: RetryMessage) -> Result<(), Error> {
        let id = MessageId::parse(&args.id).ok_or(ErrorCode::MessageUnknown)?;
        let (engine, transfers) = (&self.scope.engine, self.files.transfers());
        let message = engine.message(id).await?;
        let position = message.ok_or(ErrorCode::MessageUnknown)?.position;
        let upload = transfers.status(position).await.ok();
        let has_failed = upload.as_ref().and_then(upload_state) == Some(DeliveryState::Failed);
        if has_failed {
            transfers.resume(position).await?;
        }
        match engine.retry(id).await {
            Err(EngineError::MemberNotFound) if has_failed => {}
            Err(EngineError::MemberNotFound) => return Err(ErrorCode::MessageUnknown.into()),
            retried => drop(retried?),
        }
        self.scope.context.changed();
        Ok(())
    }

    /// The file messages before a position, newest first.
    pub(crate) async fn file_messages(&self, args: ReadMessages) -> Result<MessagePage, Error> {
        let (engine, limit) = (&self.scope.engine, page_rows(args.limit));
        let (mut messages, mut before) = (Vec::new(), args.before);
        // Fetch one extra message to detect another page. Malformed offers are shown as texts and
        // filtered out here, so this may take several queries.
        while messages.len() <= limit {
            let rows = engine.file_messages(before, limit + 1).await?;
            let Some(oldest) = rows.last() else { break };
            before = Some(oldest.position);
            let views = self.views(rows).await?.into_iter();
            messages.extend(views.filter(|view| matches!(view.content, Content::Files(_))));
        }
        let more = messages.len() > limit;
        messages.truncate(limit);
        Ok(MessagePage { messages, more })
    }
}
