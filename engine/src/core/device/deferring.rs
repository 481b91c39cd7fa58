//! Leaves messages on their relay while their author isn't yet known as a member.
//!
//! On a private relay, members' messages can overtake this device's admission if the admitter has
//! to retry it. With several relays, a newcomer's messages can also overtake the manifests that
//! lead to its admission. Rejecting them would let later messages pass earlier ones. So they stay
//! unacknowledged, and the session is restarted once they can be accepted.

use sealpost_protocol::body::BodyKind;
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::HELD_BLOBS_MAX;

use super::Device;
use crate::core::status::Phase;
use crate::core::step::SessionId;

impl Device {
    /// Returns whether to leave a `Sync` unacknowledged. A member's first message is an
    /// announcement, so deferring starts with that, and covers the author's later messages.
    pub(super) fn defers_sync(
        &mut self,
        session: SessionId,
        author: SigningPublic,
        kind: &BodyKind,
    ) -> bool {
        if self.roster.is_none() || !self.may_become_member(&author) {
            return false;
        }
        let is_announcement = matches!(kind, BodyKind::Control(ControlMessage::Announcement(_)));
        let earlier = self.deferred.get(&session).map_or(&[][..], Vec::as_slice);
        let is_deferred = earlier.len() < HELD_BLOBS_MAX
            && (is_announcement || earlier.contains(&author) || self.was_ever_member(&author));
        if is_deferred {
            self.deferred.entry(session).or_default().push(author);
        }
        is_deferred
    }

    /// Restarts the sessions whose deferred messages can now be accepted or rejected. Call this
    /// before taking a blob, which could otherwise overtake them.
    pub(super) fn redeliver_deferred(&mut self) {
        if self.phase != Phase::Member {
            return;
        }
        for (session, authors) in std::mem::take(&mut self.deferred) {
            if authors.iter().all(|author| self.may_become_member(author)) {
                self.deferred.insert(session, authors);
            } else {
                self.inbox.restart_session(session, &mut self.step);
            }
        }
    }

    pub(super) fn was_ever_member(&self, device: &SigningPublic) -> bool {
        self.membership
            .as_ref()
            .is_some_and(|known| known.has_ever_held(device))
    }

    /// Whether `device` is no member, but a manifest that is still under way could make it one.
    fn may_become_member(&self, device: &SigningPublic) -> bool {
        match (self.phase, &self.membership) {
            (Phase::PendingJoin, _) => true,
            (Phase::Member, Some(known)) => {
                self.session_routes().len() > 1
                    && !known.view().contains_key(device)
                    && !known.snapshot().tombs.contains_key(device)
            }
            _ => false,
        }
    }
}
