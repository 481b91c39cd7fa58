//! Reports about messages.

use sealpost_client::timeline::Content;
use sealpost_client::view::{
    Confirmation, DeliveryState, ExportedAddressees, FailureReason, MessageView, Quote,
    ReactionView, RelayRejection,
};
use serde::Serialize;

use super::Report;
use super::files::FilesReport;

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct MessageReport {
    position: u64,
    message_id: String,
    own: bool,
    author: String,
    author_name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    via: Option<String>,
    /// Its addressees, if it isn't for the whole group.
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<Vec<AddresseeReport>>,
    /// Null for a kind of message that this version can't show.
    text: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    files: Option<Box<FilesReport>>,
    sent_at_ms: u64,
    stored_at_ms: u64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    deliveries: Vec<DeliveryReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reply_to: Option<ReplyReport>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    edited: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    reactions: Vec<ReactionReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    disappears_at_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    passed_on_by: Option<String>,
}

#[derive(Clone, PartialEq, Serialize)]
struct AddresseeReport {
    name: String,
}

fn addressee_reports(names: Vec<String>) -> Vec<AddresseeReport> {
    names
        .into_iter()
        .map(|name| AddresseeReport { name })
        .collect()
}

impl Report {
    /// Adds the addressees to the report of an exported message, if that is among `addressed`.
    pub(crate) fn with_exported_addressees(mut self, addressed: &[ExportedAddressees]) -> Self {
        if let Self::Message(message) = &mut self {
            let found = addressed
                .iter()
                .find(|one| one.position == message.position);
            message.to = found.map(|one| addressee_reports(one.to.clone()));
        }
        self
    }
}

/// The message that another answers. Both fields are null if this device doesn't have it.
#[derive(Clone, Default, PartialEq, Serialize)]
struct ReplyReport {
    position: Option<u64>,
    message_id: Option<String>,
}

#[derive(Clone, PartialEq, Serialize)]
struct ReactionReport {
    emoji: String,
    name: String,
}

/// Who has confirmed an own message.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct ReceiptReport {
    position: u64,
    message_id: String,
    delivered: u32,
    read: u32,
    of: u32,
    /// The members that are still expected to.
    awaited: Vec<String>,
    /// The members that aren't.
    pub(super) no_receipts: Vec<String>,
}

#[derive(Clone, PartialEq, Serialize)]
struct DeliveryReport {
    member: String,
    name: String,
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<FailureReason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rejection: Option<RelayRejection>,
    #[serde(skip_serializing_if = "Option::is_none")]
    delivered_at_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    read_at_ms: Option<u64>,
}

impl From<MessageView> for MessageReport {
    fn from(message: MessageView) -> Self {
        let recipients = message
            .delivery
            .into_iter()
            .flat_map(|delivery| delivery.recipients);
        let sent = recipients.map(|copy| DeliveryReport {
            member: copy.member,
            name: copy.name,
            state: state_name(copy.state),
            reason: copy.reason,
            rejection: copy.rejection,
            delivered_at_ms: copy.delivered_at_ms,
            read_at_ms: copy.read_at_ms,
        });
        let withdrawn = message.withdrawn.into_iter();
        let withdrawn = withdrawn.map(|copy| DeliveryReport {
            member: copy.member,
            name: copy.name,
            state: "withdrawn",
            reason: None,
            rejection: None,
            delivered_at_ms: None,
            read_at_ms: None,
        });
        Self {
            position: message.position,
            message_id: message.id,
            own: message.own,
            author: message.author_id,
            author_name: message.author_name,
            via: message.via,
            to: message.addressed.map(|one| addressee_reports(one.to)),
            text: message.content.plain_text().map(str::to_owned),
            files: match &message.content {
                Content::Files(files) => Some(Box::new(files.as_ref().into())),
                Content::Text { .. } | Content::Unknown => None,
            },
            sent_at_ms: message.sent_at_ms,
            stored_at_ms: message.stored_at_ms,
            deliveries: sent.chain(withdrawn).collect(),
            reply_to: message.reply_to.map(|quote| match quote {
                Quote::Message { position, id, .. } => ReplyReport {
                    position: Some(position),
                    message_id: Some(id),
                },
                Quote::Missing => ReplyReport::default(),
            }),
            edited: message.edited,
            reactions: message
                .reactions
                .into_iter()
                .flat_map(reaction_reports)
                .collect(),
            disappears_at_ms: message.disappears_at_ms,
            passed_on_by: message.passed_on_by,
        }
    }
}

impl ReceiptReport {
    /// Reports who is known to have a message, with or without a receipt.
    pub(crate) fn confirmed(message: MessageView, found: &Confirmation) -> Self {
        let count = |names: &[String]| u32::try_from(names.len()).unwrap_or(u32::MAX);
        let mut report = Self::from(message);
        report.delivered = count(&found.confirmed);
        report.of = report.delivered + count(&found.awaited) + count(&found.missed);
        report.awaited.clone_from(&found.awaited);
        report
            .no_receipts
            .retain(|name| found.awaited.contains(name));
        report
    }
}

impl From<MessageView> for ReceiptReport {
    fn from(message: MessageView) -> Self {
        let delivery = message.delivery.as_ref();
        let names = |is_awaited: bool| {
            let copies = delivery.iter().flat_map(|all| &all.recipients);
            let open = copies
                .filter(|to| to.delivered_at_ms.is_none() && to.state != DeliveryState::Failed);
            open.filter(|to| to.is_awaited == is_awaited)
                .map(|to| to.name.clone())
                .collect()
        };
        Self {
            position: message.position,
            message_id: message.id,
            delivered: delivery.map_or(0, |all| all.delivered),
            read: delivery.map_or(0, |all| all.read),
            of: delivery.map_or(0, |all| all.total),
            awaited: names(true),
            no_receipts: names(false),
        }
    }
}

fn reaction_reports(view: ReactionView) -> impl Iterator<Item = ReactionReport> {
    let ReactionView { emoji, names, .. } = view;
    names.into_iter().map(move |name| ReactionReport {
        emoji: emoji.clone(),
        name,
    })
}

const fn state_name(state: DeliveryState) -> &'static str {
    match state {
        DeliveryState::Kept | DeliveryState::Waiting => "waiting",
        DeliveryState::Sending => "sending",
        DeliveryState::OnRelay => "on_relay",
        DeliveryState::Failed => "failed",
    }
}
