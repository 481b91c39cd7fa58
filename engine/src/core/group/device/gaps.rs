//! The messages that a member lacks, or that lack the timer, because of a restore or because this
//! device hadn't heard of a change. The rules are in `docs/wire/gaps.md`.

use std::ops::RangeInclusive;

use sealpost_protocol::conversation::with_lifetime;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{MemberId, SigningPublic};

use super::Device;
use crate::core::group::contact::MemberIssue;
use crate::core::group::conversation::Options;
use crate::core::group::outbox::holds::Holds;
use crate::core::group::step::Lookup;

/// The receipt counters about which the user is asked, for one member.
pub(crate) struct Gaps {
    pub(crate) lost: Vec<RangeInclusive<u64>>,
    pub(crate) undecided: Vec<RangeInclusive<u64>>,
}

impl Device {
    pub(crate) fn gaps(&self, member: &SigningPublic) -> Gaps {
        Gaps {
            lost: self.peers.lost_counters(member),
            undecided: self.peers.undecided_counters(member),
        }
    }

    /// Takes the user's decision whether to send a member what its `issue` is about. Returns `false`
    /// if that issue asks no such question.
    pub(crate) fn handle_gap_decided(
        &mut self,
        member: &MemberId,
        issue: MemberIssue,
        sends: bool,
    ) -> bool {
        match (member.signing_key(), issue) {
            (Some(key), MemberIssue::Restored { .. }) => self.peers.decide_lost(&key, sends),
            (Some(key), MemberIssue::JoinedUnnoticed { .. }) => {
                self.peers.decide_undecided(&key, sends);
            }
            _ => return false,
        }
        true
    }

    /// Learns from a member's query or answer whether either device was restored.
    pub(super) fn check_restores(
        &mut self,
        from: &OpenedEnvelope,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        if self.cx.is_member() {
            self.peers.check_own_store(&mut self.cx, from, now_ms);
            self.peers.check_holdings(&mut self.cx, from, lookup);
        }
    }

    /// Follows a member's timer, if it has replaced the one in `before`. `stamp_ms` is when the
    /// member set it, if it did so itself.
    pub(super) fn follow_timer(
        &mut self,
        before: Options,
        from: &SigningPublic,
        stamp_ms: Option<u64>,
        now_ms: u64,
    ) {
        match self.options().lifetime_s {
            lifetime_s if lifetime_s == before.lifetime_s => {}
            Some(seconds) => self.peers.handle_timer(from, seconds, stamp_ms, now_ms),
            None => self.peers.handle_timer_off(),
        }
    }

    /// Corrects the messages that were written in ignorance of a timer or a member. The timer goes
    /// first, so that the new member's copies have it.
    pub(super) fn correct_unnoticed(&mut self, holds: &Holds, now_ms: u64, lookup: &impl Lookup) {
        let mut members = holds.released().to_vec();
        members.retain(|member| self.peers.has_unexamined(&member.signing));
        for setter in &members {
            match self.options().lifetime_s {
                _ if self.cx.step.changes_own_messages() => return,
                None => self.peers.handle_timer_off(),
                Some(seconds) => {
                    for (written, seconds) in
                        self.peers
                            .take_untimed(&mut self.cx, setter, seconds, lookup)
                    {
                        // A copy that a relay already has is corrected by the action.
                        if let (Some(id), cx) = (written.id, &mut self.cx) {
                            let timed = |body: &[u8]| with_lifetime(body, seconds);
                            cx.outbox.rewrite_unsent(id, timed, lookup, &mut cx.step);
                        }
                        self.expire_own(&written.message.body, seconds, now_ms);
                    }
                }
            }
        }
        for to in &members {
            if !self.cx.step.changes_own_messages()
                && let Some(member) = self.cx.members.get(&to.signing)
            {
                self.peers
                    .add_newcomer(&mut self.cx, &member, now_ms, lookup);
            }
        }
    }
}
