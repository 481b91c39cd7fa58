//! Sends edits and deletions to new members that received the original in a passed-on history.
//!
//! An admitter tells each author which of its messages it has passed on. The author's store adds
//! the new member to their audience, and lists the edits and deletions that the member has missed.
//! The rules are in `docs/wire/conversation.md`.

use sealpost_protocol::conversation::{Attributes, HistoryNotice};
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use super::naming::app_id;
use crate::core::conversation::{MissedAction, PassedMessages, counted};
use crate::core::error::EngineError;
use crate::core::status::Phase;
use crate::core::step::{Change, OutboxKind};

impl Device {
    /// Tells the authors which of their messages this device has offered to the member `to`.
    pub(crate) fn handle_passed_on(
        &mut self,
        to: &MemberId,
        passed: &PassedMessages,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let member = to.signing_key().ok_or(EngineError::MemberNotFound)?;
        for (author, messages) in passed.0.iter().filter(|(author, _)| **author != member) {
            for notice in HistoryNotice::listing(*author, member, messages) {
                if *author == self.keys.signing {
                    self.store_notice(*author, notice);
                } else {
                    self.send_notice(&notice, now_ms)?;
                }
            }
        }
        Ok(())
    }

    /// Queues an edit or deletion that was missing from the history passed on to a new member.
    pub(crate) fn handle_missed(&mut self, missed: MissedAction, now_ms: u64) {
        let MissedAction {
            member,
            counter,
            body,
        } = missed;
        self.step
            .changes
            .push(Change::MissedActionQueued(member, counter));
        if self.phase == Phase::Member
            && let Some((to, body)) = self.member(&member).zip(body)
            && let Ok(sequence) = self.next_sequence(now_ms)
        {
            self.take_sequence(sequence);
            let kind = OutboxKind::Sync { sent_at_ms: now_ms };
            self.queue(sequence, kind, None, body, &[to.keys]);
            self.change_peer(&member, |peer| {
                peer.outgoing.handle_missed(counter, sequence)
            });
        }
    }

    pub(super) fn store_notice(&mut self, from: SigningPublic, notice: HistoryNotice) {
        if notice.author == self.keys.signing {
            self.step
                .changes
                .push(Change::HistoryNoticeStored(from, Box::new(notice)));
        }
    }

    /// Queues a history notice for the author that it names, unless that author has left the group.
    fn send_notice(&mut self, notice: &HistoryNotice, now_ms: u64) -> Result<(), EngineError> {
        let Some(author) = self.member(&notice.author) else {
            return Ok(());
        };
        let sequence = self.next_sequence(now_ms)?;
        let mut attributes = Attributes::default();
        attributes.serial = self.next_serial();
        let id = app_id(&MessageId::derive(&self.keys.signing, sequence));
        let body = attributes.add_to(&notice.to_body(id));
        self.count(counted(&body));
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue_control(kind, None, body.clone(), &[author.keys], now_ms);
        self.step.changes.push(Change::HistoryNoticeSent(body));
        Ok(())
    }
}
