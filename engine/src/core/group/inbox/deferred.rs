//! Leaves messages on their relay while their author isn't yet known as a member.
//!
//! On a private relay, members' messages can overtake this device's admission if the admitter has
//! to retry it. With several relays, a newcomer's messages can also overtake the manifests that
//! lead to its admission. Rejecting them would let later messages pass earlier ones. So they stay
//! unacknowledged, and the session is restarted once they can be accepted.

use std::collections::BTreeMap;

use sealpost_protocol::body::BodyKind;
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::HELD_BLOBS_MAX;

use super::Inbox;
use crate::core::group::context::Context;
use crate::core::group::relays::Relays;
use crate::core::group::step::SessionId;
use crate::core::status::Phase;

/// The author of each `Sync` that a session leaves unacknowledged.
#[derive(Default)]
pub(in crate::core) struct Deferred(BTreeMap<SessionId, Vec<SigningPublic>>);

impl Deferred {
    /// Returns whether to leave a `Sync` unacknowledged. A member's first message is an
    /// announcement, so deferring starts with that, and covers the author's later messages.
    pub(crate) fn defers(
        &mut self,
        cx: &Context,
        relays: &Relays,
        session: SessionId,
        author: SigningPublic,
        kind: &BodyKind,
    ) -> bool {
        let is_announcement = matches!(kind, BodyKind::Control(ControlMessage::Announcement(_)));
        let earlier = self.0.get(&session).map_or(&[][..], Vec::as_slice);
        let is_deferred = may_become_member(cx, relays, &author)
            && earlier.len() < HELD_BLOBS_MAX
            && (is_announcement
                || earlier.contains(&author)
                || cx.members.was_ever_member(&author));
        if is_deferred {
            self.0.entry(session).or_default().push(author);
        }
        is_deferred
    }

    /// Restarts the sessions whose deferred messages can now be accepted or rejected. Call this
    /// before taking a blob, which could otherwise overtake them.
    pub(crate) fn redeliver(&mut self, cx: &mut Context, relays: &Relays) {
        self.0.retain(|session, authors| {
            let may_join = |author| may_become_member(cx, relays, author);
            let waits = !cx.is_member() || authors.iter().all(may_join);
            if !waits {
                cx.inbox.restart_session(*session, &mut cx.step);
            }
            waits
        });
    }

    /// Restarts all sessions that have deferred a message, because this device has been admitted.
    pub(crate) fn redeliver_all(&mut self, cx: &mut Context) {
        for session in std::mem::take(&mut self.0).into_keys() {
            cx.inbox.restart_session(session, &mut cx.step);
        }
    }

    pub(crate) fn forget_ended_sessions(&mut self, inbox: &Inbox) {
        self.0.retain(|session, _| inbox.is_up(*session));
    }
}

/// Whether `device` is no member, but a manifest that is still under way could make it one.
fn may_become_member(cx: &Context, relays: &Relays, device: &SigningPublic) -> bool {
    let is_unknown = || !cx.members.contains(device) && !cx.members.is_removed(device);
    match cx.phase() {
        Phase::PendingJoin => true,
        Phase::Member => relays.routes().len() > 1 && is_unknown(),
        _ => false,
    }
}
