//! The messages about offered files, and about a history that is passed on to a new member.
//!
//! An admitter tells each author which of its messages it has passed on. The author's store adds
//! the new member to their audience, and lists the edits and deletions that the member has missed.
//! The rules are in `docs/wire/conversation.md` and `docs/wire/files-from-members.md`.

use sealpost_protocol::conversation::{Attributes, FileNotice, FileNoticeKind, HistoryNotice};
use sealpost_protocol::key::{MemberId, SigningPublic};

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::conversation::addressed::{Addressed, may_reach};
use crate::core::group::conversation::{
    HiddenMessage, MissedAction, PassedMessages, Receipts, StoredFileNotice, counted,
};
use crate::core::group::event::Member;
use crate::core::group::step::Change;

/// Passing the history on.
impl Device {
    /// Queues an offer of `messages` earlier messages for `to`. `body` must have no attributes yet.
    ///
    /// # Errors
    ///
    /// `memberNotFound`, or as [`Device::handle_send`].
    pub(crate) fn handle_offer_history(
        &mut self,
        to: &MemberId,
        body: &[u8],
        messages: u32,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        self.cx.lifecycle.require_member()?;
        let member = self.members().into_iter().find(|member| member.id == *to);
        let (member, cx) = (member.ok_or(EngineError::MemberNotFound)?, &mut self.cx);
        cx.identity.next_sequence(now_ms)?;
        let mut attributes = Attributes::default();
        attributes.serial = self.peers.next_serial(cx);
        attributes.history_messages = Some(messages);
        let body = attributes.add_to(body);
        self.peers.count(counted(&body));
        let counter = self.peers.handle_history_offer(&member.keys.signing);
        if !self.exchanges.hold_offer(cx, &member.keys.signing, counter) {
            cx.send(body.clone(), &[member.keys], now_ms);
        }
        cx.save(Change::HistoryOffered(Box::new(HiddenMessage {
            member,
            is_own: true,
            body,
            stored_at_ms: now_ms,
        })));
        Ok(())
    }

    /// Whether the history offer with this counter waits for a prekey, or may have to be resent.
    pub(crate) fn may_send_history_offer(&self, counter: u64) -> bool {
        self.exchanges.holds_offer(counter)
            || self.peers.may_resend_history(&self.cx.members, counter)
    }

    /// Whether the history offer with this counter waits for a prekey.
    pub(crate) fn holds_history_offer(&self, counter: u64) -> bool {
        self.exchanges.holds_offer(counter)
    }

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
                if *author == self.cx.own_key() {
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
        let (cx, member, counter) = (&mut self.cx, missed.member, missed.counter);
        cx.save(Change::MissedActionQueued(member, counter));
        if cx.is_member()
            && let Some((to, body)) = cx.members.get(&member).zip(missed.body)
            && may_reach(&body, &member)
            && let Some(sequence) = cx.send(body, &[to.keys], now_ms)
        {
            self.peers.handle_missed(&member, counter, sequence);
        }
    }

    pub(super) fn store_notice(&mut self, from: SigningPublic, notice: HistoryNotice) {
        if notice.author == self.cx.own_key() {
            self.cx
                .save(Change::HistoryNoticeStored(from, Box::new(notice)));
        }
    }

    /// Queues a history notice for the author that it names, unless that author has left the group.
    fn send_notice(&mut self, notice: &HistoryNotice, now_ms: u64) -> Result<(), EngineError> {
        let cx = &mut self.cx;
        let Some(author) = cx.members.get(&notice.author) else {
            return Ok(());
        };
        let mut attributes = Attributes::default();
        attributes.serial = self.peers.next_serial(cx);
        let body = attributes.add_to(&notice.to_body(cx.identity.next_body_id(now_ms)?));
        self.peers.count(counted(&body));
        cx.send(body.clone(), &[author.keys], now_ms);
        cx.save(Change::HistoryNoticeSent(body));
        Ok(())
    }
}

/// Notices about offered files. The store records them, and [`crate::transfer`] acts on them.
impl Device {
    /// Returns the members that can be asked for the files of an offer. Newcomers come last, because
    /// they may never answer.
    pub(crate) fn file_peers(&self, offer: Option<&Addressed>) -> Vec<Member> {
        let mut peers = self.recipients_of_offer(offer);
        peers.retain(|peer| !self.is_outdated(&peer.keys.signing));
        peers.sort_by_key(|peer| !self.cx.members.has_announced(&peer.keys.signing));
        peers
    }

    fn recipients_of_offer(&self, offer: Option<&Addressed>) -> Vec<Member> {
        let is_reached = |key| offer.is_none_or(|offer| offer.includes(&key));
        let mut members = self.members();
        members.retain(|member| self.cx.is_member() && is_reached(member.keys.signing));
        members
    }

    /// Records a notice for `member`, and queues it if that is one of [`Self::file_peers`]. A
    /// cancellation is queued for every recipient, and a lack of room for the peers that answer.
    /// Returns whether it was queued for anybody.
    pub(crate) fn handle_file_notice(
        &mut self,
        member: MemberId,
        notice: FileNotice,
        offer: Option<&Addressed>,
        now_ms: u64,
    ) -> Result<bool, EngineError> {
        let is_recipient = |peer: &Member| match notice.kind {
            FileNoticeKind::Cancelled => true,
            _ if self.is_outdated(&peer.keys.signing) => false,
            FileNoticeKind::NoRoom => {
                let contact = self.cx.outbox.contact(&peer.keys.noise);
                contact.unheard_since_ms().is_none()
            }
            FileNoticeKind::Downloaded if self.options().receipts == Receipts::Off => false,
            _ => peer.id == member,
        };
        let recipients = self
            .recipients_of_offer(offer)
            .into_iter()
            .filter(is_recipient);
        let recipients = Vec::from_iter(recipients.map(|peer| peer.keys));
        let body = notice.to_body(self.cx.identity.next_body_id(now_ms)?);
        self.cx.send(body, &recipients, now_ms);
        let stored = StoredFileNotice {
            member,
            notice,
            sent_at_ms: now_ms,
        };
        self.cx.save(Change::FileNoticeSent(stored.into()));
        Ok(!recipients.is_empty())
    }
}
