//! Handles a phone's replies, reactions, edits, deletions and checks, and its requests for the
//! parts of a text that was cut to fit a page.
//!
//! A request may be redelivered after a crash, so each handler first checks whether it already ran.

use sealpost_engine::group::StoredMessage;
use sealpost_engine::link::phone_feed::{self, Refusal, Standing, Verdict};
use sealpost_engine::link::{LinkName, Links};
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::link::feed::{
    ConversationAction, ConversationAnswer, ConversationRequest, TextPart, is_written_on,
};
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::link::payload::PayloadId;
use sealpost_protocol::name::DeviceName;

use super::Phones;
use super::addressing::Viewer;
use super::feed::Asked;
use crate::error::{Error, ErrorCode};
use crate::groups::message_at;
use crate::view::{EditMessage, React};

impl Phones {
    /// Does or refuses a request; `None` if it has to wait.
    pub(super) async fn act_on_conversation(
        &self,
        asked: &Asked<'_>,
        id: PayloadId,
        request: &ConversationRequest,
        verdict: Verdict,
    ) -> Option<()> {
        let (group, action) = (request.group.as_str(), &request.action);
        let code = match (verdict, action) {
            (Verdict::Do, ConversationAction::Check { revision, held }) => {
                return self.check(asked, id, group, *revision, held).await;
            }
            (Verdict::Do, _) => match self.change(asked, id, group, action.clone()).await {
                Ok(()) => return Some(()),
                Err(error) => refusal(&error)?,
            },
            (Verdict::Refuse(refusal), _) => refusal.code(),
            _ => return None,
        };
        let request = match action {
            ConversationAction::Reply { .. } => return asked.refuse(id, code).await,
            ConversationAction::React { .. } => "react",
            ConversationAction::Edit { .. } => "edit",
            ConversationAction::Delete { .. } => "delete",
            ConversationAction::DeleteForEveryone { .. } => "deleteForEveryone",
            _ => return Some(()),
        };
        let declined = ConversationAnswer::Declined {
            group: group.to_owned(),
            request: request.to_owned(),
            code: code.to_owned(),
        };
        asked.answer(id, declined.encode()).await
    }

    /// The part of a message's text that starts at byte `offset`; `None` if it can't be read now.
    pub(super) async fn text_part(
        &self,
        group: &str,
        viewer: Viewer,
        standing: Standing,
        position: u64,
        offset: u64,
    ) -> Option<TextPart> {
        let gone = TextPart::new(group, position, 0, offset, None);
        let engine = match standing {
            Standing::Shared => self.groups.engine(group).ok()?,
            Standing::Closed => return None,
            Standing::NotShared | Standing::Gone => return Some(gone),
        };
        let visible = viewer.visible_among(&engine, [position]).await.ok()?;
        if visible.is_empty() {
            return Some(gone);
        }
        let row = match message_at(&engine, position).await {
            Ok(row) => row,
            Err(error) => return (error.code == ErrorCode::MessageUnknown).then_some(gone),
        };
        let rows = std::slice::from_ref(&row);
        let annotations = self.annotate(group, viewer, rows).await?;
        let tag = annotations.details.first().map_or(0, |details| details.tag);
        Some(TextPart::new(
            group,
            position,
            tag,
            offset,
            row.content.text(),
        ))
    }

    async fn check(
        &self,
        asked: &Asked<'_>,
        id: PayloadId,
        group: &str,
        revision: Option<u32>,
        held: &[(u64, u32)],
    ) -> Option<()> {
        let Some(revision) = revision else {
            self.state().note_revised(group);
            self.wake_feed();
            return Some(());
        };
        let held = phone_feed::held(held);
        let stored = self.current(group, asked.viewer, &held).await?;
        let checked = phone_feed::checked(group, revision, &held, &stored);
        asked.answer(id, checked.encode()).await
    }

    async fn change(
        &self,
        asked: &Asked<'_>,
        id: PayloadId,
        group: &str,
        action: ConversationAction,
    ) -> Result<(), Error> {
        let (groups, group) = (&self.groups, group.to_owned());
        if let Some(position) = target(&action) {
            let engine = groups.engine(&group)?;
            match (asked.viewer.check(&engine, position).await, &action) {
                (Ok(()), _) => {}
                (
                    hidden,
                    ConversationAction::Delete { .. }
                    | ConversationAction::DeleteForEveryone { .. },
                ) => return unless_gone(hidden),
                (hidden, _) => return hidden,
            }
        }
        match action {
            ConversationAction::Reply { position, text } => {
                self.write(asked, id, &group, text, Some(position)).await
            }
            ConversationAction::React { position, emoji } => {
                self.react(React {
                    group,
                    position,
                    emoji,
                })
                .await
            }
            ConversationAction::Edit { position, text } => {
                self.check_author(asked, &group, position).await?;
                let edit = EditMessage {
                    group,
                    position,
                    text,
                };
                groups.get(&edit.group)?.conversation.edit(edit).await
            }
            ConversationAction::Delete { position } => {
                unless_gone(groups.get(&group)?.conversation.delete(position).await)
            }
            ConversationAction::DeleteForEveryone { position } => {
                let deleted = async {
                    self.check_author(asked, &group, position).await?;
                    groups
                        .get(&group)?
                        .conversation
                        .delete_for_everyone(position)
                        .await
                };
                unless_gone(deleted.await)
            }
            _ => Ok(()),
        }
    }

    /// Sends a phone's text, once for each `id`.
    pub(super) async fn write(
        &self,
        asked: &Asked<'_>,
        id: PayloadId,
        group: &str,
        text: String,
        reply_to: Option<u64>,
    ) -> Result<(), Error> {
        let message = AppMessage {
            id: *id.as_bytes(),
            kind: AppMessageKind::Text(text),
            via: DeviceName::of_phone(&asked.phone.peer_name),
        };
        let to = self.address(group, asked, reply_to).await?;
        let engine = self.groups.engine(group)?;
        engine.write_to(message, reply_to, to).await?;
        Ok(())
    }

    async fn react(&self, args: React) -> Result<(), Error> {
        let engine = self.groups.engine(&args.group)?;
        let details = engine.details(vec![args.position]).await?;
        let details = details.get(&args.position);
        let mut reactions = details.ok_or(ErrorCode::MessageUnknown)?.reactions.iter();
        let own = reactions.find(|reaction| reaction.member == engine.me().id);
        if own.map(|reaction| &reaction.emoji) == args.emoji.as_ref() {
            return Ok(());
        }
        self.groups.get(&args.group)?.conversation.react(args).await
    }

    /// Fails unless the message was written on the phone that asks, in this or an earlier pairing.
    async fn check_author(
        &self,
        asked: &Asked<'_>,
        group: &str,
        position: u64,
    ) -> Result<(), Error> {
        let row = message_at(&self.groups.engine(group)?, position).await?;
        match self.has_marked(asked.links, &asked.phone.name, &row) {
            true => Ok(()),
            false => Err(ErrorCode::MessageNotOwn.into()),
        }
    }

    /// Whether a message's id has the mark of `phone`, from this or an earlier pairing.
    pub(super) fn has_marked(&self, links: &Links, phone: &LinkName, row: &StoredMessage) -> bool {
        let Some(id) = row.app_id.filter(|_| row.own) else {
            return false;
        };
        let earlier = self.state().record(phone).earlier_mailboxes;
        let earlier = earlier.iter().filter_map(|text| MailboxId::parse(text));
        let mut mailboxes = earlier.chain(links.mailbox(phone));
        mailboxes.any(|mailbox| is_written_on(&id, &mailbox))
    }
}

/// The position of the message that an action concerns.
const fn target(action: &ConversationAction) -> Option<u64> {
    match action {
        ConversationAction::Reply { position, .. }
        | ConversationAction::React { position, .. }
        | ConversationAction::Edit { position, .. }
        | ConversationAction::Delete { position }
        | ConversationAction::DeleteForEveryone { position } => Some(*position),
        _ => None,
    }
}

/// Deleting a message that is gone succeeds.
fn unless_gone(deleted: Result<(), Error>) -> Result<(), Error> {
    match deleted {
        Err(error) if error.code == ErrorCode::MessageUnknown => Ok(()),
        other => other,
    }
}

/// The code that the phone is sent for an error; `None` if trying again may help.
pub(super) fn refusal(error: &Error) -> Option<&'static str> {
    Some(match error.code {
        ErrorCode::MessageUnknown => "messageGone",
        ErrorCode::MessageNotOwn => "notOwn",
        ErrorCode::MessagesUnsent => "uploading",
        ErrorCode::MessageNotText => "notText",
        ErrorCode::ReactionInvalid => "notEmoji",
        ErrorCode::MessageTooLarge => Refusal::TooLarge.code(),
        ErrorCode::NotMember => Refusal::NotMember.code(),
        ErrorCode::MemberUnknown => "deviceGone",
        ErrorCode::InvalidRequest
            if matches!(&*error.reason, "toAmbiguous" | "toCount" | "toItself") =>
        {
            "deviceGone"
        }
        ErrorCode::NotAvailable if error.reason == "toOutdated" => "deviceOutdated",
        _ => return None,
    })
}
