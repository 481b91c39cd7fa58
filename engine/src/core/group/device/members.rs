//! Removes members, leaves the group, and runs the effects of the membership state machine.
//!
//! The membership rules are in `docs/wire/membership.md`.

use std::collections::BTreeSet;

use rand_core::CryptoRng;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::{self, ManifestHash, SignedManifest};

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::event::{AdmissionDropped, Event, Member};
use crate::core::group::membership::{
    AdmissionDropReason, Attribution, Cohesion, Membership, MembershipEffect,
};
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{Change, MembershipNote, OutboxKind};
use crate::core::status::{Ending, Phase};

/// A manifest and its recipients, which are queued as one outbox message.
struct OutgoingManifest {
    manifest: SignedManifest,
    recipients: Vec<DeviceKeys>,
}

/// Membership.
impl Device {
    /// Removes another member, and drops the relays that it hosts. `servers` says what becomes of
    /// the servers that it added.
    ///
    /// # Errors
    ///
    /// `notMember` outside a group; `memberNotFound` for an unknown id or this device's own.
    pub(crate) fn handle_remove(
        &mut self,
        member: &MemberId,
        servers: AddedServers,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let cx = &mut self.cx;
        cx.lifecycle.require_member()?;
        let found = member.signing_key().zip(cx.members.membership_mut());
        let (key, membership) = found.ok_or(EngineError::MemberNotFound)?;
        membership
            .issue_removal(&key, &cx.identity.secrets().signing, now_ms)
            .map_err(|error| error.to_engine_error())?;
        self.options.timer_source_mut().adopt_from(&key);
        self.naming.source_mut().adopt_from(&key);
        self.relays.remove_member(cx, key, servers, now_ms);
        self.run_membership_effects(None, now_ms);
        Ok(())
    }

    /// Leaves the group. Does nothing while leaving.
    ///
    /// # Errors
    ///
    /// `notMember` outside a group; `manifestAwaited` while every known manifest that lists this
    /// device also lists an unconfirmed member. In that case the request is stored, and the device
    /// leaves automatically once a suitable manifest arrives.
    pub(crate) fn handle_leave(&mut self, now_ms: u64) -> Result<(), EngineError> {
        let cx = &mut self.cx;
        if matches!(cx.phase(), Phase::Ending(ending) if ending != Ending::Destroyed) {
            return Ok(());
        }
        cx.lifecycle.require_member()?;
        if let Some(membership) = cx.members.membership_mut() {
            let issued = membership
                .issue_leave(&cx.identity.secrets().signing, now_ms)
                .map_err(|error| error.to_engine_error());
            let must_wait = issued == Err(EngineError::ManifestAwaited);
            cx.lifecycle.want_leave(must_wait, &mut cx.step);
            issued?;
        }
        // The last member has nobody to notify, so an empty outbox lets this step wipe the group.
        self.begin_ending(Ending::Left);
        self.run_membership_effects(None, now_ms);
        Ok(())
    }

    /// The other members.
    #[must_use]
    pub(crate) fn members(&self) -> Vec<Member> {
        self.cx.members.others().map(Member::of).collect()
    }

    /// The current manifest's version and hash: equal on all devices that agree.
    #[must_use]
    pub(crate) fn manifest(&self) -> Option<(u64, ManifestHash)> {
        let current = self.cx.members.membership()?.current();
        Some((current.version(), current.hash()))
    }

    /// Returns whether the other members appear to share this device's view of the group, or `None`
    /// if it isn't a member. `heard` lists the members from which it has received a message.
    #[must_use]
    pub(crate) fn cohesion(&self, heard: &BTreeSet<SigningPublic>) -> Option<Cohesion> {
        let membership = self.cx.members.membership()?;
        self.cx.is_member().then(|| membership.cohesion(heard))
    }

    /// Runs the membership timer if it is due, or if the inbox has become or ceased to be drained.
    pub(super) fn fire_membership_timer(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        let cx = &mut self.cx;
        let is_drained = self.sessions.is_online(cx) && cx.inbox.waiting() == 0;
        let is_member = cx.is_member();
        let Some(membership) = cx.members.membership_mut().filter(|_| is_member) else {
            return;
        };
        let is_due = membership.next_timer().is_some_and(|due| due <= now_ms);
        if is_due || is_drained != self.was_drained {
            self.was_drained = is_drained;
            membership.handle_timer(now_ms, is_drained, &cx.identity.secrets().signing, rng);
            self.follow_membership(now_ms);
        }
    }

    /// Runs the effects of a received manifest or the timer. They may also allow a request to leave
    /// that failed earlier with `ManifestAwaited`.
    pub(super) fn follow_membership(&mut self, now_ms: u64) {
        self.run_membership_effects(None, now_ms);
        if self.cx.lifecycle.wants_leave() && self.cx.is_member() {
            // If leaving is still impossible, it is retried when the next manifest arrives.
            let _ = self.handle_leave(now_ms);
        }
    }

    /// Records the membership machine's changes and runs its effects. `first` is a newcomer that is
    /// sent its admission before anybody else is.
    pub(super) fn run_membership_effects(&mut self, first: Option<NoisePublic>, now_ms: u64) {
        let Some((changes, effects)) = self.cx.members.membership_mut().map(Membership::drain)
        else {
            return;
        };
        let changes = changes.into_iter().map(Change::Membership);
        self.cx.step.changes.extend(changes);
        let is_view_changed = |effect: &_| matches!(effect, MembershipEffect::ViewChanged);
        let me = self.keys();
        if self.update_pins(now_ms, |update| update.follow_manifests(me))
            && !effects.iter().any(is_view_changed)
        {
            self.cx.emit_members();
        }
        let (mut outgoing, mut unnamed, mut is_removed) = (Vec::new(), Vec::new(), false);
        for effect in effects {
            match effect {
                MembershipEffect::Send { to, manifest } => {
                    add_outgoing(&mut outgoing, to, manifest)
                }
                MembershipEffect::ViewChanged => {
                    self.cx.emit_members();
                    self.needs_withdrawal = true;
                }
                MembershipEffect::MemberAdded {
                    member,
                    by,
                    seen_ms,
                } => {
                    // Another admitter may not have received a name that this device has set.
                    let is_by_other = by.as_ref().is_none_or(|by| by.issuer != me.signing);
                    if self.naming.is_own() && is_by_other && member.keys.signing != me.signing {
                        unnamed.push(member.keys);
                    }
                    if first == Some(member.keys.noise) {
                        self.peers.note_agreement(&member.keys.signing, now_ms);
                    } else {
                        self.peers
                            .handle_admission(&member.keys.signing, by.as_ref(), now_ms);
                    }
                    self.log_change(true, &member, by, seen_ms);
                }
                MembershipEffect::MemberRemoved {
                    member,
                    by,
                    seen_ms,
                } => self.log_change(false, &member, by, seen_ms),
                MembershipEffect::Removed => is_removed = true,
                MembershipEffect::AdmissionDropped { name, reason } => {
                    let reason = match reason {
                        AdmissionDropReason::GroupFull => AdmissionDropped::GroupFull,
                    };
                    self.cx.emit(Event::AdmissionDropped { name, reason });
                }
            }
        }
        let cx = &mut self.cx;
        for entry in outgoing {
            let (body, to) = (entry.manifest.encode(), &entry.recipients);
            let first = first.filter(|first| to.iter().any(|to| to.noise == *first));
            cx.send_as(OutboxKind::GroupManifest, first, body, to, now_ms);
        }
        self.naming.send(cx, &unnamed, now_ms);
        if let Some(newcomer) = first {
            self.relays.schedule_passing_on(newcomer);
        }
        if is_removed && cx.is_member() {
            let ending = cx.members.membership().map_or(Ending::Removed, ending_of);
            self.begin_ending(ending);
        }
    }

    fn log_change(
        &mut self,
        is_added: bool,
        member: &manifest::Member,
        mut by: Option<Attribution>,
        seen_ms: u64,
    ) {
        let (cx, key) = (&mut self.cx, member.keys.signing);
        if let Some(by) = &mut by
            && let Some(pin) = cx.members.pin(&by.issuer)
        {
            by.name = Some(pin.member.name.clone());
        }
        let issuer = by.as_ref().map(|by| by.issuer);
        let note = MembershipNote {
            is_added,
            is_me: key == cx.own_key(),
            by_me: issuer == Some(cx.own_key()),
            member: cx.members.pinned(member).clone(),
            by,
            seen_ms,
        };
        self.relays.note_departure(cx, &note);
        if !is_added {
            self.comparisons.remove(&key);
        }
        // What a former member has set remains valid only if it left by itself.
        if !is_added && issuer != Some(key) {
            cx.records.remove_author(&key);
            self.options.timer_source_mut().handle_removal(&key);
            self.naming.source_mut().handle_removal(&key);
        }
        cx.save(Change::MembershipNoted(note));
    }
}

/// Returns why this device is no longer a member, as far as its manifests show.
fn ending_of(membership: &Membership) -> Ending {
    if membership.gave_up() || membership.is_admission_void() {
        Ending::Void
    } else if membership.is_admission_dropped() {
        Ending::Full
    } else {
        Ending::Removed
    }
}

/// Adds `to` to an existing entry for `manifest`, or appends a new entry. Only entries after the
/// recipient's last one are reused, so that it receives its manifests in the requested order.
fn add_outgoing(outgoing: &mut Vec<OutgoingManifest>, to: DeviceKeys, manifest: SignedManifest) {
    let hash = manifest.hash();
    let since = outgoing
        .iter()
        .rposition(|entry| entry.recipients.contains(&to))
        .map_or(0, |position| position.saturating_add(1));
    let found = outgoing
        .iter_mut()
        .skip(since)
        .find(|entry| entry.manifest.hash() == hash);
    match found {
        Some(entry) => entry.recipients.push(to),
        None => outgoing.push(OutgoingManifest {
            manifest,
            recipients: vec![to],
        }),
    }
}
