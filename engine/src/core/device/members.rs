//! Removes members, leaves the group, and runs the effects of the membership state machine.
//!
//! The membership rules are in `docs/wire/membership.md`.

use rand_core::CryptoRngCore;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::{Member, SignedManifest};

use super::Device;
use crate::core::error::EngineError;
use crate::core::event::{AdmissionDropped, Event};
use crate::core::issue::DeliveryIssue;
use crate::core::membership::{AdmissionDropReason, Attribution, Membership, MembershipEffect};
use crate::core::relay_list::AddedServers;
use crate::core::status::{Ending, Phase};
use crate::core::step::{Change, MembershipNote, OutboxKind};

/// A manifest and its recipients, which are queued as one outbox message.
struct OutgoingManifest {
    manifest: SignedManifest,
    recipients: Vec<DeviceKeys>,
}

impl Device {
    /// Removes another member, and drops the relays that it hosts or added.
    ///
    /// # Errors
    ///
    /// `notMember` outside a group; `memberNotFound` for an unknown id or this device's own.
    pub fn handle_remove(&mut self, member: &MemberId, now_ms: u64) -> Result<(), EngineError> {
        self.handle_remove_with(member, AddedServers::Drop, now_ms)
    }

    /// Like [`Device::handle_remove`], but can keep the servers that the member added.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_remove`].
    pub fn handle_remove_with(
        &mut self,
        member: &MemberId,
        servers: AddedServers,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let Some(membership) = self
            .membership
            .as_mut()
            .filter(|_| self.phase == Phase::Member)
        else {
            return Err(self.not_member());
        };
        let key = member.signing_key().ok_or(EngineError::MemberNotFound)?;
        membership
            .issue_removal(&key, &self.secrets.signing, now_ms)
            .map_err(|error| Self::to_engine_error(&error))?;
        self.repairs.state.timer.adopt_from(&key);
        self.repairs.state.group_name.adopt_from(&key);
        self.remove_relays_of(key, servers, now_ms);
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
    pub fn handle_leave(&mut self, now_ms: u64) -> Result<(), EngineError> {
        match self.phase {
            Phase::Ending(Ending::Left | Ending::Removed | Ending::Void | Ending::Full) => {
                return Ok(());
            }
            Phase::NotJoined | Phase::PendingJoin | Phase::Ending(Ending::Destroyed) => {
                return Err(self.not_member());
            }
            Phase::Member => {}
        }
        if let Some(membership) = &mut self.membership {
            let issued = membership
                .issue_leave(&self.secrets.signing, now_ms)
                .map_err(|error| Self::to_engine_error(&error));
            self.want_leave(issued == Err(EngineError::ManifestAwaited));
            issued?;
        }
        // The last member has nobody to notify, so an empty outbox lets this step wipe the group.
        self.begin_ending(Ending::Left);
        self.run_membership_effects(None, now_ms);
        Ok(())
    }

    /// Saves whether the device should leave as soon as it can issue the manifest for that.
    pub(super) fn want_leave(&mut self, wants_leave: bool) {
        if self.wants_leave != wants_leave {
            self.wants_leave = wants_leave;
            self.step.changes.push(Change::LeaveWanted(wants_leave));
        }
    }

    /// Retries a request to leave that failed earlier with `ManifestAwaited`.
    pub(super) fn retry_leave(&mut self, now_ms: u64) {
        if self.wants_leave && self.phase == Phase::Member {
            // If leaving is still impossible, it is retried when the next manifest arrives.
            let _ = self.handle_leave(now_ms);
        }
    }

    /// Passes a received manifest to the membership state machine and runs the resulting effects.
    pub(super) fn receive_as_member(
        &mut self,
        author: &SigningPublic,
        manifest: SignedManifest,
        now_ms: u64,
    ) -> Result<(), DeliveryIssue> {
        if let Some(membership) = &mut self.membership {
            membership
                .handle_manifest(author, manifest, now_ms)
                .map_err(|_| DeliveryIssue::Unauthorized)?;
        }
        self.run_membership_effects(None, now_ms);
        self.retry_leave(now_ms);
        Ok(())
    }

    /// Runs the membership timer if it is due, or if the inbox has become or ceased to be drained.
    pub(super) fn fire_membership_timer(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        let is_drained = self.is_online() && self.inbox.waiting() == 0;
        let Some(membership) = self
            .membership
            .as_mut()
            .filter(|_| self.phase == Phase::Member)
        else {
            return;
        };
        let is_due = membership.next_timer().is_some_and(|due| due <= now_ms);
        if is_due || is_drained != self.was_drained {
            self.was_drained = is_drained;
            membership.handle_timer(now_ms, is_drained, &self.secrets.signing, rng);
            self.run_membership_effects(None, now_ms);
            self.retry_leave(now_ms);
        }
    }

    /// Records the membership machine's changes and runs its effects. `first` is a newcomer that is
    /// sent its admission before anybody else is.
    pub(super) fn run_membership_effects(&mut self, first: Option<NoisePublic>, now_ms: u64) {
        let Some(membership) = &mut self.membership else {
            return;
        };
        let (changes, effects) = membership.drain();
        self.step
            .changes
            .extend(changes.into_iter().map(Change::Membership));
        let is_view_changed = |effect: &_| matches!(effect, MembershipEffect::ViewChanged);
        if self.follow_manifests(now_ms) && !effects.iter().any(is_view_changed) {
            self.emit(Event::MembersChanged(self.members()));
        }
        let mut outgoing = Vec::new();
        let mut unnamed = Vec::new();
        let mut is_removed = false;
        for effect in effects {
            match effect {
                MembershipEffect::Send { to, manifest } => {
                    add_outgoing(&mut outgoing, to, manifest)
                }
                MembershipEffect::ViewChanged => self.handle_view_changed(),
                MembershipEffect::MemberAdded {
                    member,
                    by,
                    seen_ms,
                } => {
                    if self.must_send_name(&member, by.as_ref()) {
                        unnamed.push(member.keys);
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
                    self.emit(Event::AdmissionDropped { name, reason });
                }
            }
        }
        for entry in outgoing {
            let first = first.filter(|first| entry.recipients.iter().any(|to| to.noise == *first));
            let body = entry.manifest.encode();
            self.queue_control(
                OutboxKind::GroupManifest,
                first,
                body,
                &entry.recipients,
                now_ms,
            );
        }
        self.send_group_name(&unnamed, now_ms);
        self.schedule_passing_on(first);
        if is_removed && self.phase == Phase::Member {
            let ending = self.membership.as_ref().map_or(Ending::Removed, ending_of);
            self.begin_ending(ending);
        }
    }

    fn log_change(
        &mut self,
        is_added: bool,
        member: &Member,
        mut by: Option<Attribution>,
        seen_ms: u64,
    ) {
        let (me, member) = (self.keys.signing, self.pinned(member).clone());
        if let Some(by) = &mut by
            && let Some(pin) = self.pin(&by.issuer)
        {
            by.name = Some(pin.member.name.clone());
        }
        let note = MembershipNote {
            is_added,
            is_me: member.keys.signing == me,
            by_me: by.as_ref().is_some_and(|by| by.issuer == me),
            member,
            by,
            seen_ms,
        };
        self.note_departure(&note);
        if !is_added {
            self.repairs.handle_departure(&note);
        }
        self.step.changes.push(Change::MembershipNoted(note));
    }

    /// Emits `MembersChanged`, and schedules the withdrawal of copies for removed members.
    fn handle_view_changed(&mut self) {
        self.emit(Event::MembersChanged(self.members()));
        self.needs_withdrawal = true;
    }

    /// Withdraws one batch of obsolete `Sync` copies: those for removed members, or all if the
    /// group is ending. [`Device::holds_sync`] keeps the remaining ones from being pushed
    /// meanwhile.
    pub(super) fn withdraw_obsolete_copies(&mut self) {
        let Some(membership) = self.membership.as_ref().filter(|_| self.needs_withdrawal) else {
            self.needs_withdrawal = false;
            return;
        };
        let keeps_marked = self.spreads_before_wipe();
        let keeps_none = matches!(self.phase, Phase::Ending(_)) && !keeps_marked;
        let tombs = &membership.snapshot().tombs;
        let keeps = |to: &DeviceKeys| !keeps_none && !tombs.contains_key(&to.signing);
        self.needs_withdrawal = !self.outbox.withdraw_sync(keeps, &mut self.step)
            || (keeps_marked && !self.outbox.withdraw_unmarked(&mut self.step));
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
