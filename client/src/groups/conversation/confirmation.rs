//! Decides who is known to have one of this device's messages.
//!
//! A computer has a text once it has sent a receipt or confirmed its copy, and files once it has
//! reported their download. A phone confirms nothing, and its computer can't do that for it.

use sealpost_engine::core::issue::SendFailure;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::{CopyOutcome, Delivery, DeliveryState};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use super::Conversation;
use crate::error::{Error, ErrorCode};
use crate::view::Confirmation;
use crate::view::timeline::phone_names;

/// What is known about a message's recipients.
#[derive(Default)]
struct Evidence {
    deliveries: Vec<Delivery>,
    holders: Vec<MemberId>,
    phones: Vec<String>,
    is_for_group: bool,
}

impl Conversation {
    /// Fails with `message-unknown` if neither the history nor the outbox knows the Message ID.
    pub(crate) async fn confirmation(&self, id: &str) -> Result<Confirmation, Error> {
        let id = MessageId::parse(id).ok_or(ErrorCode::MessageUnknown)?;
        let engine = &self.scope.engine;
        // In this order, so that a member who confirms and then leaves isn't counted as missed.
        let members = Vec::from_iter(engine.members().into_iter().map(|member| member.id));
        let is_member = engine.status() == Status::Member;
        let mut evidence = self.evidence(id).await?;
        evidence.is_for_group &= is_member;
        Ok(evidence.judge(&members))
    }

    /// Describes the copies of a message that isn't in the history.
    pub(super) fn deliveries_of(&self, copies: &[CopyOutcome]) -> Vec<Delivery> {
        let members = self.scope.engine.members();
        let deliveries = copies.iter().map(|copy| {
            let member = copy.recipient.member_id();
            let listed = members.iter().find(|listed| listed.id == member);
            Delivery {
                name: listed
                    .map_or(member.as_str(), |of| of.name.as_str())
                    .to_owned(),
                member,
                state: copy.state,
            }
        });
        deliveries.collect()
    }

    async fn evidence(&self, id: MessageId) -> Result<Evidence, Error> {
        let engine = &self.scope.engine;
        let copies = engine.copy_outcomes(id).await?;
        let confirmed = copies.iter().filter(|copy| copy.is_confirmed);
        let mut holders = Vec::from_iter(confirmed.map(|copy| copy.recipient.member_id()));
        let Some(row) = engine.message(id).await? else {
            if copies.is_empty() {
                return Err(ErrorCode::MessageUnknown.into());
            }
            let deliveries = self.deliveries_of(&copies);
            return Ok(Evidence {
                deliveries,
                holders,
                ..Evidence::default()
            });
        };
        let at = || vec![row.position];
        let (mut details, offers, mut audiences) = tokio::try_join!(
            engine.details(at()),
            engine.file_offers(at()),
            engine.audiences(at())
        )?;
        let details = details.remove(&row.position).unwrap_or_default();
        match offers.is_empty() {
            true => holders.extend(details.receipts.into_iter().map(|of| of.member)),
            false => holders = Vec::from_iter(details.downloads.into_iter().map(|(by, _)| by)),
        }
        let audience = audiences.remove(&row.position);
        Ok(Evidence {
            deliveries: row.deliveries,
            holders,
            is_for_group: matches!(audience, Some(None)),
            phones: audience
                .flatten()
                .map(|of| phone_names(&of.addressing))
                .unwrap_or_default(),
        })
    }
}

impl Evidence {
    fn judge(self, members: &[MemberId]) -> Confirmation {
        let (mut found, mut departed) = (Confirmation::default(), Vec::new());
        for Delivery {
            member,
            name,
            state,
        } in self.deliveries
        {
            let list = match state {
                // A restore has taken it away, whatever the member confirmed before.
                DeliveryState::Failed(SendFailure::Lost) if members.contains(&member) => {
                    &mut found.awaited
                }
                _ if self.holders.contains(&member) => &mut found.confirmed,
                _ if !members.contains(&member) => &mut departed,
                // An expired copy is resent when its recipient is next heard.
                DeliveryState::Failed(SendFailure::Expired) => &mut found.awaited,
                DeliveryState::Failed(_) | DeliveryState::Withdrawn => &mut found.missed,
                _ => &mut found.awaited,
            };
            list.push(name);
        }
        // A message for the group needs only the remaining members, but at least one.
        if !self.is_for_group || (found.confirmed.is_empty() && found.awaited.is_empty()) {
            found.missed.append(&mut departed);
        }
        found.awaited.extend(self.phones);
        found
    }
}
