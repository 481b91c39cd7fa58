//! Messages as every front end gets them.
//!
//! [`Content`] is exhaustive, and nothing matches it with a wildcard. A new kind of message is
//! therefore a compile error in each place that has to handle it.

use sealpost_engine::core::issue::SendFailure;
use sealpost_engine::core::message::DeliveryState as EngineState;
use sealpost_engine::history::{self, Delivery, Progress, StoredMessage};
use sealpost_protocol::limit;
use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::view::{
    DeliveryState, DeliveryView, FailureReason, FilesView, MessageView, RecipientView,
    WithdrawnCopy,
};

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

impl From<history::Content> for Content {
    fn from(content: history::Content) -> Self {
        match content {
            history::Content::Text(text) => Self::Text { text },
            history::Content::Unknown => Self::Unknown,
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
    }
}

/// What is known about a message on its way, or that it goes to nobody; nothing where all copies
/// were taken back.
fn delivery_view(deliveries: &[Delivery]) -> Option<DeliveryView> {
    if deliveries.is_empty() {
        return Some(DeliveryView {
            state: DeliveryState::Kept,
            on_relay: 0,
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
        total: count(progress.total),
        // The earliest end: none of the copies is promised for longer.
        kept_until_ms: progress
            .on_relay_at_ms
            .map(|at| at.saturating_add(limit::RELAY_LIFE_MS_MAX)),
        reason: progress.failure.map(FailureReason::from),
        recipients: deliveries.iter().filter_map(recipient_view).collect(),
    })
}

/// Nothing of a copy that was taken back.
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
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand_core::OsRng;
    use sealpost_protocol::key::DeviceSecrets;

    fn to(state: EngineState) -> Delivery {
        let member = DeviceSecrets::generate(&mut OsRng)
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
    fn a_message_is_as_far_as_its_least_advanced_recipient() {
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
    fn a_failure_is_shown_before_everything_else() {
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
    fn nothing_is_claimed_of_a_message_to_nobody() {
        let kept = delivery_view(&[]).expect("it is kept");
        assert_eq!((kept.state, kept.total), (DeliveryState::Kept, 0));
        assert_eq!((kept.kept_until_ms, kept.reason), (None, None));
        assert!(delivery_view(&[to(EngineState::Withdrawn)]).is_none());
    }
}
