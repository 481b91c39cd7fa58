//! Converts stored messages to the views that all front ends display.
//!
//! [`Content`] is exhaustive, and nothing matches it with a wildcard. A new kind of message is
//! therefore a compile error in each place that has to handle it.

use sealpost_engine::core::issue::SendFailure;
use sealpost_engine::group::{
    self, Delivery, DeliveryState as EngineState, Details, Progress, Reaction, StoredMessage,
};
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit;
use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::view::{
    DeliveryState, DeliveryView, FailureReason, FilesView, LastMessage, MessageView, Provenance,
    Quote, ReactionView, RecipientView, WithdrawnCopy,
};

/// The maximum length of a message excerpt, which is enough to fill the group list or a quote.
const EXCERPT_CHARS_MAX: usize = 120;

/// What a message says.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(tag = "kind", rename_all = "camelCase")]
pub enum Content {
    /// A text.
    Text {
        /// The text.
        text: String,
    },
    /// Files and folders.
    Files(Box<FilesView>),
    /// A kind that this version can't show. It is kept.
    Unknown,
}

impl Content {
    /// The text to copy, search in, or show in a notification, if the content has one.
    pub fn plain_text(&self) -> Option<&str> {
        match self {
            Self::Text { text } => Some(text),
            Self::Files(files) => Some(&files.text),
            Self::Unknown => None,
        }
    }
}

impl From<group::Content> for Content {
    fn from(content: group::Content) -> Self {
        match content {
            group::Content::Text(text) => Self::Text { text },
            group::Content::Unknown => Self::Unknown,
        }
    }
}

pub(crate) fn message_view(row: StoredMessage) -> MessageView {
    MessageView {
        position: row.position,
        id: row.id.to_text(),
        own: row.own,
        author_id: row.author.as_str().to_owned(),
        content: row.content.into(),
        withdrawn: row
            .deliveries
            .iter()
            .filter(|copy| copy.state == EngineState::Withdrawn)
            .map(|copy| WithdrawnCopy {
                member: copy.member.as_str().to_owned(),
                name: copy.name.clone(),
            })
            .collect(),
        sent_at_ms: row.sent_at_ms,
        stored_at_ms: row.stored_at_ms,
        delivery: delivery_view(&row.deliveries).filter(|_| row.own),
        author_name: row.author_name,
        via: row.via,
        reply_to: None,
        edited: false,
        reactions: Vec::new(),
        disappears_at_ms: None,
        passed_on_by: None,
        quote_passed_on_by: None,
        is_openable: false,
        continues_album: false,
        downloads: Vec::new(),
        addressed: None,
        waits_here_for: Vec::new(),
    }
}

impl MessageView {
    /// Returns whether the message came from another device, including this device's own phones.
    /// Messages that were imported from another member's history don't count.
    pub const fn is_incoming(&self) -> bool {
        self.passed_on_by.is_none() && (!self.own || self.via.is_some())
    }

    /// Returns the position of the message that this one answers, if this device still has it.
    const fn quoted_position(&self) -> Option<u64> {
        match self.reply_to {
            Some(Quote::Message { position, .. }) => Some(position),
            Some(Quote::Missing) | None => None,
        }
    }

    /// Adds receipts, the quote, reactions and other details. `me` is this device, if a member.
    pub(crate) fn add_details(
        &mut self,
        details: Details,
        me: Option<&MemberId>,
        sends_receipts: impl Fn(&str) -> bool,
    ) {
        if let Some(delivery) = &mut self.delivery {
            for to in &mut delivery.recipients {
                let receipt = details
                    .receipts
                    .iter()
                    .find(|one| one.member.as_str() == to.member);
                to.delivered_at_ms = receipt.map(|receipt| receipt.delivered_at_ms);
                to.read_at_ms = receipt.and_then(|receipt| receipt.read_at_ms);
                to.is_awaited = receipt.is_none()
                    && details.wants_receipt
                    && to.state != DeliveryState::Failed
                    && sends_receipts(&to.member);
                delivery.delivered += u32::from(receipt.is_some());
                delivery.read += u32::from(to.read_at_ms.is_some());
                delivery.awaited += u32::from(to.is_awaited);
            }
        }
        self.reply_to = details
            .is_reply
            .then(|| details.quoted.map_or(Quote::Missing, quote));
        self.edited = details.is_edited;
        self.reactions = reaction_views(details.reactions, me);
        self.disappears_at_ms = details.expires_at_ms;
        self.passed_on_by = details.passed_on_by;
    }
}

/// Returns whether a message was written on another device, including this device's own phones.
pub(crate) const fn is_from_elsewhere(row: &StoredMessage) -> bool {
    !row.own || row.via.is_some()
}

/// Returns the sender name to show: the phone's for this device's own phones, or else the author's.
pub(crate) fn sender_name(row: &StoredMessage) -> &str {
    let own_phone = row.via.as_deref().filter(|_| row.own);
    own_phone.unwrap_or(&row.author_name)
}

pub(crate) fn addressee_names(addressing: &Addressing) -> Vec<String> {
    let names = addressing.to.iter().map(|to| to.name.as_str().to_owned());
    names.collect()
}

/// Returns the names of the addressees that are phones.
pub(crate) fn phone_names(addressing: &Addressing) -> Vec<String> {
    let phones = addressing
        .to
        .iter()
        .filter(|to| to.endpoint.phone.is_some());
    phones.map(|to| to.name.as_str().to_owned()).collect()
}

pub(crate) fn provenance((position, details): (u64, Details)) -> Provenance {
    Provenance {
        position,
        passed_on_by: details.passed_on_by,
    }
}

/// Returns the name of the device that passed on the message at `position`, if it is in `found`.
pub(crate) fn passed_on_by(found: &[Provenance], position: u64) -> Option<String> {
    let one = found.iter().find(|one| one.position == position)?;
    one.passed_on_by.clone()
}

/// Returns the positions of those of `views` in which this device offers files.
pub(crate) fn own_offers(views: &[MessageView]) -> Vec<u64> {
    let is_own_offer = |view: &&MessageView| view.own && matches!(view.content, Content::Files(_));
    let offers = views.iter().filter(is_own_offer);
    offers.map(|view| view.position).collect()
}

/// Returns the positions of the messages that `views` quote.
pub(crate) fn quoted_positions(views: &[MessageView]) -> Vec<u64> {
    let quoted = views.iter().filter_map(MessageView::quoted_position);
    quoted.collect()
}

/// Marks the quotes of messages that were passed on. `found` describes [`quoted_positions`].
pub(crate) fn mark_quotes(views: &mut [MessageView], found: &[Provenance]) {
    for view in views {
        let quoted = view.quoted_position();
        view.quote_passed_on_by = quoted.and_then(|position| passed_on_by(found, position));
    }
}

fn quote(row: StoredMessage) -> Quote {
    Quote::Message {
        position: row.position,
        id: row.id.to_text(),
        own: row.own,
        excerpt: row.content.text().map(excerpt),
        author_name: row.author_name,
    }
}

fn reaction_views(reactions: Vec<Reaction>, me: Option<&MemberId>) -> Vec<ReactionView> {
    // Ignore the emoji variation selector when grouping, because only some keyboards add it.
    let plain = |emoji: &str| emoji.replace('\u{fe0f}', "");
    let mut views: Vec<ReactionView> = Vec::new();
    for Reaction {
        member,
        name,
        emoji,
        ..
    } in reactions
    {
        let own = Some(&member) == me;
        match views
            .iter_mut()
            .find(|view| plain(&view.emoji) == plain(&emoji))
        {
            Some(view) => {
                view.names.push(name);
                view.own |= own;
            }
            None => views.push(ReactionView {
                emoji,
                names: vec![name],
                own,
            }),
        }
    }
    views
}

pub(crate) fn last_message(row: StoredMessage) -> LastMessage {
    LastMessage {
        excerpt: row.content.text().map(excerpt),
        author: if row.own {
            row.via
        } else {
            Some(row.author_name)
        },
        stored_at_ms: row.stored_at_ms,
    }
}

fn excerpt(text: &str) -> String {
    let words = text.split_whitespace();
    let characters = words.flat_map(|word| std::iter::once(' ').chain(word.chars()));
    characters.skip(1).take(EXCERPT_CHARS_MAX).collect()
}

/// Summarises a message's delivery to all recipients. A message without recipients is `Kept`.
/// Returns `None` if every recipient's copy was withdrawn.
pub(crate) fn delivery_view(deliveries: &[Delivery]) -> Option<DeliveryView> {
    if deliveries.is_empty() {
        return Some(DeliveryView {
            state: DeliveryState::Kept,
            on_relay: 0,
            delivered: 0,
            read: 0,
            awaited: 0,
            total: 0,
            kept_until_ms: None,
            reason: None,
            recipients: Vec::new(),
        });
    }
    let progress = Progress::of(deliveries)?;
    Some(DeliveryView {
        state: state_view(progress.state)?,
        on_relay: count(progress.on_relay),
        delivered: 0,
        read: 0,
        awaited: 0,
        total: count(progress.total),
        // Report when the first of the recipients' copies expires on the relay.
        kept_until_ms: progress
            .on_relay_at_ms
            .map(|at| at.saturating_add(limit::RELAY_LIFE_MS_MAX)),
        reason: progress.failure.map(FailureReason::from),
        recipients: deliveries.iter().filter_map(recipient_view).collect(),
    })
}

/// Converts one recipient's delivery state. Returns `None` if its copy was withdrawn.
fn state_view(state: EngineState) -> Option<DeliveryState> {
    match state {
        EngineState::Waiting => Some(DeliveryState::Waiting),
        EngineState::Sending => Some(DeliveryState::Sending),
        EngineState::OnRelay { .. } => Some(DeliveryState::OnRelay),
        EngineState::Failed(_) => Some(DeliveryState::Failed),
        EngineState::Withdrawn => None,
    }
}

fn recipient_view(delivery: &Delivery) -> Option<RecipientView> {
    let reason = match delivery.state {
        EngineState::Failed(failure) => Some(failure.into()),
        _ => None,
    };
    Some(RecipientView {
        member: delivery.member.as_str().to_owned(),
        name: delivery.name.clone(),
        state: state_view(delivery.state)?,
        reason,
        rejection: None,
        delivered_at_ms: None,
        read_at_ms: None,
        is_awaited: false,
    })
}

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

impl From<SendFailure> for FailureReason {
    fn from(failure: SendFailure) -> Self {
        match failure {
            SendFailure::TooLarge => Self::TooLarge,
            SendFailure::Malformed => Self::Malformed,
            SendFailure::Expired => Self::Expired,
            SendFailure::Lost => Self::Lost,
        }
    }
}

#[cfg(test)]
mod tests {
    use sealpost_engine::system_rng;
    use sealpost_protocol::key::DeviceSecrets;

    use super::*;

    fn to(state: EngineState) -> Delivery {
        let member = DeviceSecrets::generate(&mut system_rng())
            .keys()
            .signing
            .member_id();
        Delivery {
            member,
            name: "Phone".to_owned(),
            state,
        }
    }

    #[test]
    fn delivery_state_is_that_of_the_least_advanced_recipient() {
        let day = 24 * 60 * 60 * 1000;
        let view = delivery_view(&[
            to(EngineState::OnRelay { at_ms: 2 * day }),
            to(EngineState::OnRelay { at_ms: day }),
            to(EngineState::Waiting),
            to(EngineState::Withdrawn),
        ])
        .expect("there are recipients");
        assert_eq!(view.state, DeliveryState::Waiting);
        assert_eq!((view.on_relay, view.total), (2, 3));
        assert_eq!(view.kept_until_ms, Some(31 * day));
        assert_eq!(view.recipients.len(), 3);
        assert!(view.reason.is_none());
    }

    #[test]
    fn excerpt_is_one_short_line() {
        assert_eq!(excerpt("\n\n  one\r\n\ttwo "), "one two");
        assert_eq!(excerpt(&"東".repeat(500)), "東".repeat(120));
    }

    #[test]
    fn one_failed_copy_marks_the_message_as_failed() {
        let view = delivery_view(&[
            to(EngineState::Waiting),
            to(EngineState::Failed(SendFailure::TooLarge)),
            to(EngineState::OnRelay { at_ms: 0 }),
        ])
        .expect("there are recipients");
        assert_eq!(view.state, DeliveryState::Failed);
        assert_eq!(view.reason, Some(FailureReason::TooLarge));
    }

    #[test]
    fn message_without_recipients_reports_no_delivery_progress() {
        let kept = delivery_view(&[]).expect("it is kept");
        assert_eq!((kept.state, kept.total), (DeliveryState::Kept, 0));
        assert_eq!((kept.kept_until_ms, kept.reason), (None, None));
        assert!(delivery_view(&[to(EngineState::Withdrawn)]).is_none());
    }
}
