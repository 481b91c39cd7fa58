//! Corrects the messages that this device wrote before it had heard of a new member or a timer.
//!
//! A message that was written after the admission or the timer is sent to that member, or gets that
//! timer. Only the messages since this device last agreed with the member that made the change are
//! in question, and a [`Witness`] dates the change. The rules are in `docs/wire/gaps.md`.

use std::ops::RangeInclusive;

use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::Action;
use sealpost_protocol::copy_control;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest::SignedManifest;

use super::{Peer, Peers};
use crate::core::group::context::Context;
use crate::core::group::conversation::Written;
use crate::core::group::event::Member;
use crate::core::group::membership::Attribution;
use crate::core::group::receipts::counters::Counters;
use crate::core::group::receipts::witness::{Sighting, Span, Witness};
use crate::core::group::step::{Change, Lookup};
use crate::core::timing::RESENDS_AT_ONCE_MAX;

/// If two times that should be equal are further apart, one of the clocks may be wrong.
const CLOCKS_APART_MS_MAX: u64 = 60_000;

/// A message that has left gets a timer only if it was this young when its author learned of that.
/// Otherwise a timer that was set on an offline computer would delete weeks of conversation.
const LEFT_AGE_MS_MAX: u64 = 3_600_000;

/// The last moment at which a member had all of this device's messages and the same member list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub(in crate::core) struct Agreement {
    #[prost(uint64, tag = "1")]
    counter: u64,
    #[prost(uint64, tag = "2")]
    at_ms: u64,
}

/// The messages of which it isn't known whether a member had joined when they were written.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Admission {
    #[prost(message, required, tag = "1")]
    undecided: Counters,
    /// They were written between these two times, unless this device's clock was set back.
    #[prost(uint64, tag = "2")]
    since_ms: u64,
    #[prost(uint64, tag = "3")]
    learned_ms: u64,
    /// The issuer and the version of the manifest that admitted the member.
    #[prost(bytes = "vec", tag = "4")]
    admitter: Vec<u8>,
    #[prost(uint64, tag = "5")]
    version: u64,
    #[prost(message, optional, tag = "6")]
    by_admitter: Option<Witness>,
    #[prost(message, optional, tag = "7")]
    by_newcomer: Option<Witness>,
    /// The user's decision to send them or not.
    #[prost(bool, optional, tag = "8")]
    choice: Option<bool>,
    /// Whether the messages have been looked at since there was news.
    #[prost(bool, tag = "9")]
    is_examined: bool,
}

/// The messages that may have been written after a member set the timer.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct LateTimer {
    #[prost(uint64, tag = "1")]
    first: u64,
    #[prost(uint64, tag = "2")]
    last: u64,
    #[prost(message, optional, tag = "3")]
    witness: Option<Witness>,
    #[prost(uint64, tag = "4")]
    learned_ms: u64,
    #[prost(bool, tag = "5")]
    is_examined: bool,
    /// The longest of the lifetimes that the member has set since.
    #[prost(uint32, tag = "6")]
    lifetime_s: u32,
}

impl Admission {
    /// Returns the place for what `author` testifies, if it is one of the two witnesses.
    fn witness(
        &mut self,
        of: &SigningPublic,
        author: &SigningPublic,
    ) -> Option<&mut Option<Witness>> {
        match author == of {
            true => Some(&mut self.by_newcomer),
            false => (self.admitter == author.as_bytes()).then_some(&mut self.by_admitter),
        }
    }

    /// The newcomer's word counts only beside the admitter's, which could pass the texts on anyway.
    fn span(&self) -> Span {
        let (Some(admitter), Some(newcomer)) = (self.by_admitter, self.by_newcomer) else {
            return self.by_admitter.map_or(Span::UNKNOWN, |of| of.span());
        };
        let (one, other) = (admitter.span(), newcomer.span());
        let both = Span {
            earliest_ms: one.earliest_ms.max(other.earliest_ms),
            latest_ms: one.latest_ms.min(other.latest_ms.max(admitter.stamp_ms)),
        };
        let either = Span {
            earliest_ms: one.earliest_ms.min(other.earliest_ms),
            latest_ms: one.latest_ms.max(other.latest_ms),
        };
        match admitter.stamp_ms.abs_diff(newcomer.stamp_ms) <= CLOCKS_APART_MS_MAX {
            true if one.is_narrow() => one,
            true if both.earliest_ms <= both.latest_ms => both,
            _ => either,
        }
    }

    /// Whether the member gets a message from `at_ms`, if that is known.
    fn verdict(&self, at_ms: u64) -> Option<bool> {
        let is_plausible = (self.since_ms..=self.learned_ms).contains(&at_ms);
        (self.choice).or_else(|| self.span().precedes(at_ms).filter(|_| is_plausible))
    }
}

impl LateTimer {
    /// Whether the timer applies to a message, if that is known. Sending waits for no member, so a
    /// message that is still here gets the timer unless the timestamps say that it is older.
    fn verdict(&self, written: &Written) -> Option<bool> {
        if !written.is_unsent && self.learned_ms.abs_diff(written.at_ms) > LEFT_AGE_MS_MAX {
            return Some(false);
        }
        let Some(witness) = self.witness else {
            return Some(written.is_unsent);
        };
        let is_plausible = witness.stamp_ms.saturating_sub(self.learned_ms) <= CLOCKS_APART_MS_MAX;
        let seems_older = written.at_ms < witness.stamp_ms && is_plausible;
        let span = witness.span();
        let is_later = span.precedes(written.at_ms);
        match !written.is_unsent || seems_older {
            true => is_later.or_else(|| span.is_narrow().then_some(false)),
            false => Some(true),
        }
    }
}

impl Peer {
    /// A store of an earlier release has only the receipts to go by.
    fn agreement(&self) -> Agreement {
        self.agreement.unwrap_or(Agreement {
            counter: self.outgoing.checked,
            at_ms: 0,
        })
    }

    /// Whether [`Peers::add_newcomer`] or [`Peers::take_untimed`] has work to do.
    pub(super) fn has_unexamined(&self) -> bool {
        self.admission.as_ref().is_some_and(|of| !of.is_examined)
            || self.late_timer.is_some_and(|of| !of.is_examined)
    }
}

/// The evidence.
impl Peers {
    /// Records that a member has every message so far, and so gets all of them before any change
    /// that it makes and this device has yet to hear of.
    pub(crate) fn note_agreement(&mut self, member: &SigningPublic, at_ms: u64) {
        let counter = self.last_counter();
        self.change(member, |peer| {
            peer.agreement = Some(Agreement { counter, at_ms })
        });
    }

    /// Records that this device has learned of a member that it hasn't just admitted itself.
    pub(crate) fn handle_admission(
        &mut self,
        member: &SigningPublic,
        by: Option<&Attribution>,
        now_ms: u64,
    ) {
        let others = self.peers.iter().filter(|(key, _)| *key != member);
        let agreement = (by.and_then(|by| self.peers.get(&by.issuer)))
            .map(Peer::agreement)
            .or_else(|| others.map(|(_, peer)| peer.agreement()).min());
        let (oldest, last) = (self.oldest_resendable(), self.last_counter());
        self.change(member, |peer| {
            let since = *peer
                .agreement
                .insert(agreement.unwrap_or_else(|| peer.agreement()));
            let first = oldest.max(since.counter.saturating_add(1));
            peer.admission = (first <= last).then(|| Admission {
                undecided: Counters::of(Some(first..=last)),
                since_ms: since.at_ms,
                learned_ms: now_ms,
                admitter: by.map_or(Vec::new(), |by| by.issuer.as_bytes().to_vec()),
                version: by.map_or(0, |by| by.version),
                ..Admission::default()
            });
        });
    }

    /// Takes the time of an admission from the envelope in which its issuer or its newcomer sent it.
    pub(crate) fn handle_manifest(
        &mut self,
        opened: &OpenedEnvelope,
        manifest: &SignedManifest,
        now_ms: u64,
    ) {
        // A manifest is stamped at each push, but its number follows the clock when it was queued.
        let stamp_ms = opened.timestamp_ms.min(opened.sequence);
        for (member, peer) in &mut self.peers {
            if let Some(admission) = &mut peer.admission
                && admission.version == manifest.version()
                && admission.admitter == manifest.issuer().as_bytes()
                && let Some(witness @ None) = admission.witness(member, &opened.author)
            {
                *witness = Some(Witness::new(stamp_ms, now_ms));
                admission.is_examined = false;
                self.changed.insert(*member);
            }
        }
    }

    /// Records that a member has switched the timer on or changed it, at `stamp_ms` if that is known.
    pub(crate) fn handle_timer(
        &mut self,
        from: &SigningPublic,
        lifetime_s: u32,
        stamp_ms: Option<u64>,
        now_ms: u64,
    ) {
        let (oldest, last) = (self.oldest_resendable(), self.last_counter());
        self.change(from, |peer| {
            let new = LateTimer {
                first: oldest.max(peer.agreement().counter.saturating_add(1)),
                witness: stamp_ms.map(|stamp_ms| Witness::new(stamp_ms, now_ms)),
                learned_ms: now_ms,
                ..LateTimer::default()
            };
            // A date must never serve a shorter lifetime than the one that was set then.
            let timer = peer.late_timer.filter(|of| !of.is_examined).unwrap_or(new);
            peer.late_timer = (timer.first <= last).then_some(LateTimer {
                last,
                lifetime_s: lifetime_s.max(timer.lifetime_s),
                ..timer
            });
        });
    }

    /// Records that the timer is off, so that no earlier one applies any more.
    pub(crate) fn handle_timer_off(&mut self) {
        for (member, peer) in &mut self.peers {
            self.changed.extend(peer.late_timer.take().map(|_| *member));
        }
    }

    /// Narrows the times of the changes to which the author of an envelope is a witness.
    pub(super) fn hear_witness(&mut self, cx: &Context, opened: &OpenedEnvelope, now_ms: u64) {
        if (self.peers.values()).all(|of| of.admission.is_none() && of.late_timer.is_none()) {
            return;
        }
        // A query or an answer names a number of this device, which follows its clock at a distance.
        let is_control = matches!(Body::decode(&opened.body).kind, BodyKind::Control(_));
        let named = copy_control::highest_sequence(&opened.body);
        let next = cx.identity.next_sequence(now_ms).ok();
        let age_ms = next
            .and_then(|next| next.checked_sub(named))
            .filter(|_| is_control);
        let seen = Sighting {
            stamp_ms: opened.timestamp_ms,
            after_ms: age_ms.map_or(0, |age_ms| now_ms.saturating_sub(age_ms)),
            before_ms: now_ms,
        };
        for (member, peer) in &mut self.peers {
            if let Some(admission) = peer.admission.as_mut().filter(|of| of.learned_ms <= now_ms)
                && let Some(Some(witness)) = admission.witness(member, &opened.author)
                && witness.handle_sighting(seen)
            {
                admission.is_examined = false;
                self.changed.insert(*member);
            }
            if let Some(timer) = peer
                .late_timer
                .as_mut()
                .filter(|of| of.learned_ms <= now_ms)
                && let Some(witness) = timer.witness.as_mut().filter(|_| *member == opened.author)
                && witness.handle_sighting(seen)
            {
                timer.is_examined = false;
                self.changed.insert(*member);
            }
        }
    }
}

/// The corrections.
impl Peers {
    pub(crate) fn has_unexamined(&self, member: &SigningPublic) -> bool {
        self.peers.get(member).is_some_and(Peer::has_unexamined)
    }

    /// Returns the messages that should have had a timer of `setter`, each with its lifetime. That is
    /// no shorter than the group's present `lifetime_s`.
    pub(crate) fn take_untimed(
        &mut self,
        cx: &mut Context,
        setter: &DeviceKeys,
        lifetime_s: u32,
        lookup: &impl Lookup,
    ) -> Vec<(Written, u32)> {
        let (mut untimed, member) = (Vec::new(), setter.signing.member_id());
        self.change(&setter.signing, |peer| {
            let Some(mut timer) = peer.late_timer.take_if(|of| !of.is_examined) else {
                return;
            };
            let lifetime_s = lifetime_s.max(timer.lifetime_s);
            let is_longer = |of: &Written| {
                let own_s = Body::decode(&of.message.body).attributes.lifetime_s;
                of.id.is_some() && own_s.is_none_or(|own_s| own_s > lifetime_s)
            };
            let deleted = cx.outbox.deleted(&cx.me().id, lookup);
            let (mut is_open, mut deleted) = (deleted.is_err(), deleted.unwrap_or_default());
            for counter in timer.first..=timer.last {
                let (written, deleted) =
                    (lookup.written(counter, &member), deleted.remove(&counter));
                match written.map(|of| of.or(deleted).filter(is_longer)) {
                    Ok(Some(written)) => match timer.verdict(&written) {
                        Some(applies) => untimed.extend(applies.then_some((written, lifetime_s))),
                        None => is_open = true,
                    },
                    unread => is_open |= unread.is_err(),
                }
            }
            if is_open {
                timer.is_examined = true;
                peer.late_timer = Some(timer);
                cx.outbox.probe_clock(&setter.noise);
            }
        });
        untimed
    }

    /// Sends a member the messages that were written after its admission. Those of which that isn't
    /// known yet are shown as waiting for it.
    pub(crate) fn add_newcomer(
        &mut self,
        cx: &mut Context,
        to: &Member,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        self.change(&to.keys.signing, |peer| {
            let Some(mut admission) = peer.admission.take_if(|of| !of.is_examined) else {
                return;
            };
            let mut room = RESENDS_AT_ONCE_MAX;
            for counter in admission.undecided.clone().from(0) {
                let Ok(written) = lookup.written(counter, &to.id) else {
                    continue;
                };
                let Some(written) = written.filter(is_for_everyone) else {
                    admission.undecided.remove(counter..=counter);
                    continue;
                };
                let verdict = match written.is_in_audience {
                    true => Some(false),
                    false => admission.verdict(written.at_ms),
                };
                let sends = verdict == Some(true) && room > 0;
                if sends || verdict == Some(false) {
                    admission.undecided.remove(counter..=counter);
                }
                cx.step
                    .changes
                    .extend(written.message.position.map(|at| match verdict {
                        Some(false) => Change::RecipientDropped(at, to.id.clone()),
                        _ => Change::RecipientProposed(at, to.clone()),
                    }));
                if sends && let Ok(sequence) = cx.resend(written.message, &[to.keys], now_ms) {
                    room -= 1;
                    peer.outgoing.handle_missed(counter, sequence);
                    peer.losses.note_lacking(counter..=counter);
                }
            }
            admission.is_examined = room > 0;
            if !admission.undecided.is_empty() && !admission.span().is_narrow() {
                for witness in cx.members.other_keys() {
                    if let Some(Some(_)) = admission.witness(&to.keys.signing, &witness.signing) {
                        cx.outbox.probe_clock(&witness.noise);
                    }
                }
            }
            peer.admission = Some(admission).filter(|of| !of.undecided.is_empty());
        });
    }

    /// Returns the counters of which it isn't known whether the member should get them.
    pub(crate) fn undecided_counters(&self, member: &SigningPublic) -> Vec<RangeInclusive<u64>> {
        let admission = self.peers.get(member).and_then(|of| of.admission.as_ref());
        let open = admission.filter(|of| of.choice.is_none());
        Vec::from_iter(open.into_iter().flat_map(|of| of.undecided.ranges()))
    }

    /// Takes the user's decision about the [undecided](Self::undecided_counters) messages.
    pub(crate) fn decide_undecided(&mut self, member: &SigningPublic, sends: bool) {
        self.change(member, |peer| {
            if let Some(admission) = &mut peer.admission {
                (admission.choice, admission.is_examined) = (Some(sends), false);
            }
        });
    }
}

/// Whether a new member would have been a recipient. An edit goes with its message, and deletions
/// and the timer reach a new member anyway.
fn is_for_everyone(written: &Written) -> bool {
    let body = &written.message.body;
    let is_reaction = || {
        matches!(
            Body::decode(body).kind,
            BodyKind::Action(Action::React { .. })
        )
    };
    (written.id.is_some() || is_reaction()) && Addressing::of_body(body).is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timer_from_a_computer_that_was_offline_spares_what_left_long_before_it_arrived() {
        let (set_ms, learned_ms) = (1_000_000, 500 * LEFT_AGE_MS_MAX);
        let mut witness = Witness::new(set_ms, learned_ms);
        witness.handle_sighting(Sighting {
            stamp_ms: learned_ms,
            after_ms: learned_ms,
            before_ms: learned_ms,
        });
        let timer = LateTimer {
            witness: Some(witness),
            learned_ms,
            ..LateTimer::default()
        };
        let verdict = |at_ms, is_unsent| {
            timer.verdict(&Written {
                at_ms,
                is_unsent,
                ..Written::action(Vec::new())
            })
        };
        assert_eq!(verdict(learned_ms / 2, false), Some(false));
        assert_eq!(verdict(learned_ms / 2, true), Some(true));
        assert_eq!(verdict(learned_ms - 1_000, false), Some(true));
    }
}
