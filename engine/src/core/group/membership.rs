//! Who belongs to the group: the convergent membership rule (`docs/wire/membership.md`).
//!
//! From a group's known manifests, this state machine derives the members (the *view*), the current
//! manifest (the *winner*) and the manifests to issue and send. It performs no I/O, and leaves
//! envelopes, messages and wiping to its caller.
//!
//! Membership is a two-phase set: removals are permanent and win over additions. A manifest adds
//! every key that it lists if its issuer has *authority*, that is, was validly admitted itself. If
//! the current manifest differs from the view, a member issues a *merge* that lists the view.
//!
//! A device's *anchor* is the manifest that admitted it, which it sends to other members as a
//! *hello*. A manifest is *parked* if it is stored but not accepted. Of two manifests, the
//! *greater* has the higher version or, on a tie, the lower hash.
//!
//! Invariants:
//! - [`Membership::drain`] returns every change to the stored state, and a machine restored from
//!   that state equals the running one, except for the merge timer;
//! - an issued manifest lists the issuer's whole view with the change applied, and is stored in the
//!   same step. The exception is a leave from a view that lacks this device or is too large;
//! - parked manifests never influence view, winner or removals;
//! - nothing is ever sent to a device that no accepted manifest lists.
//!
//! Edge cases:
//! - a manifest that doesn't list its issuer is a leave, whatever its parent;
//! - the removals of one manifest are applied before a greater one is judged;
//! - where manifests differ in a member's noise key or name, the greatest decides;
//! - a member that was never sent a new manifest's parent gets it afterwards, with up to seven
//!   further ancestors that it wasn't sent either, nearest first;
//! - if no manifest lists both devices of a removal, a merge is issued first as its parent;
//! - admitting a member again sends it a manifest by its admitter, newly issued if necessary;
//! - a full table of parked manifests rejects only manifests that would be parked;
//! - no hello is sent to a device known to be removed; one is always sent to a member whose own
//!   anchor, once it arrives, doesn't list this device;
//! - a device that isn't in its own view still announces its leave, for those who count it as a
//!   member. The parent is a manifest that nobody was sent, so the leave removes nobody else, and
//!   its list is the view, so it names no Sybil key;
//! - in an overfull group only leaves and the merge that shrinks it are issued; other changes wait
//!   for that merge;
//! - a newcomer is sent the child of a removal proof before the parent, so that it never treats the
//!   removed device as a member or sends it a hello;
//! - a merge removes (*closes*) unconfirmed keys only if all of them are due, and each device does
//!   so at a different time;
//! - an unconfirmed key is queried first, and answers if it counts the querying device as a member;
//! - a device that is itself unconfirmed leaves after fifteen days;
//! - manifests from a removed admitter are not trusted as history, but the anchor's ancestors are,
//!   whoever sends them;
//! - the removals kept per key, and the keys kept to authorise a Revoke, are capped;
//! - a key's own leaves restrict what it signed just as removals by others do, so a later or
//!   backdated leave adds nobody. They don't count towards the cap on removals.
//!
//! | part | file |
//! |---|---|
//! | the stored data | `known` |
//! | computing the view | `view`, `roll` |
//! | issuing | `issue` |
//! | receiving, hello | `receive`, `anchor` |
//! | manifests that a member lacks | `repair` |
//! | the merge timer | `merge` |
//! | unconfirmed keys | `unconfirmed` |
//! | limits, compaction | `bound`, `compaction` |
//! | what can't be repaired | `cohesion` |

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::{DeviceKeys, SigningPublic, SigningSecret};
use sealpost_protocol::manifest::{GroupId, Manifest, ManifestHash, Member, SignedManifest};
use sealpost_protocol::repair::short_id;

mod anchor;
pub(crate) mod bound;
pub(crate) mod change;
mod cohesion;
mod compaction;
mod history;
mod issue;
mod known;
mod merge;
mod receive;
mod repair;
mod roll;
mod unconfirmed;
mod view;

pub(crate) use anchor::{has_room_before_anchor, is_anchor};
pub(crate) use change::{AdmissionDropReason, Attribution, MembershipChange, MembershipEffect};
pub use cohesion::Cohesion;
pub(crate) use issue::{IssueError, Leave};
pub(crate) use known::{KnownManifest, MembershipSnapshot, Tomb};
use merge::MergeTimer;
use view::Standing;

/// The membership machine of one group.
///
/// Create it with `genesis`, `anchored` or `restore`. The `handle_*` methods take events, and the
/// `issue_*` methods take the user's commands. After each call, [`drain`](Self::drain) the machine,
/// commit the changes, and then run the effects.
#[derive(Clone, Debug)]
pub(crate) struct Membership {
    me: DeviceKeys,
    /// The first manifest that this device held. It always equals `known.root()`.
    root: SignedManifest,
    known: MembershipSnapshot,
    /// The cached result of `view::compute` for `known`. It is up to date between calls.
    standing: Standing,
    timer: MergeTimer,
    /// The manifests last sent in answer to each member's query, to avoid repeating an answer.
    answers: BTreeMap<SigningPublic, Vec<ManifestHash>>,
    gave_up: bool,
    /// Whether this device chose to leave, in which case no `Removed` effect is emitted.
    leaves: bool,
    changes: Vec<MembershipChange>,
    effects: Vec<MembershipEffect>,
}

/// Why a [`Membership`] can't be restored from a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum RestoreError {
    /// The snapshot lacks its root manifest.
    #[error("the first manifest of the group is missing")]
    RootMissing,
}

impl Membership {
    /// Creates a group: version 1 with this device and the first one it admits.
    ///
    /// # Errors
    ///
    /// If the member list is not a valid one, as when two members share a key.
    pub(crate) fn genesis(
        group_id: GroupId,
        me: Member,
        first: Member,
        secret: &SigningSecret,
        now_ms: u64,
    ) -> Result<Self, IssueError> {
        let my_keys = me.keys;
        let first_keys = first.keys;
        let root = Manifest::new(group_id, 1, None, vec![me, first])?.sign(secret);
        let mut membership = Self::rooted(my_keys, root.clone());
        membership.send(first_keys, root);
        membership.refresh(now_ms);
        Ok(membership)
    }

    /// Enters a group with its anchor, the manifest for which [`is_anchor`] holds.
    ///
    /// `buffered` are the manifests, with their Envelope authors, that arrived before it.
    #[must_use]
    pub(crate) fn anchored(
        me: DeviceKeys,
        anchor: SignedManifest,
        buffered: Vec<(SigningPublic, SignedManifest)>,
        now_ms: u64,
    ) -> Self {
        let mut membership = Self::rooted(me, anchor);
        membership.take_buffered(buffered);
        membership.refresh(now_ms);
        membership
    }

    /// Restores the machine from its stored state. Drain it afterwards, because a newer release may
    /// derive further changes from the same manifests.
    ///
    /// # Errors
    ///
    /// If the snapshot lacks its root manifest.
    pub(crate) fn restore(
        me: DeviceKeys,
        known: MembershipSnapshot,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        let root = known.root().ok_or(RestoreError::RootMissing)?.clone();
        let mut membership = Self::bare(me, root, known);
        let (standing, _) = view::compute(&membership.known, &me.signing);
        membership.standing = standing;
        membership.refresh(now_ms);
        Ok(membership)
    }

    fn rooted(me: DeviceKeys, root: SignedManifest) -> Self {
        let mut membership = Self::bare(me, root.clone(), MembershipSnapshot::default());
        membership.record(MembershipChange::RootSet { hash: root.hash() });
        membership.record(MembershipChange::ManifestStored {
            manifest: root,
            trusted: false,
        });
        membership
    }

    fn bare(me: DeviceKeys, root: SignedManifest, known: MembershipSnapshot) -> Self {
        Self {
            me,
            root,
            known,
            standing: Standing::default(),
            timer: MergeTimer::default(),
            answers: BTreeMap::new(),
            gave_up: false,
            leaves: false,
            changes: Vec::new(),
            effects: Vec::new(),
        }
    }

    /// Returns the pending changes to commit, and the effects to run after the commit.
    #[must_use]
    pub(crate) fn drain(&mut self) -> (Vec<MembershipChange>, Vec<MembershipEffect>) {
        (
            std::mem::take(&mut self.changes),
            std::mem::take(&mut self.effects),
        )
    }

    /// The current members. They include this device unless it is removed or unconfirmed.
    #[must_use]
    pub(crate) const fn view(&self) -> &BTreeMap<SigningPublic, Member> {
        &self.standing.view
    }

    /// Whether this device is a member in its own view.
    ///
    /// An unlisted device that hasn't been removed holds its messages, as others would drop them.
    #[must_use]
    pub(crate) fn is_listed(&self) -> bool {
        self.view().contains_key(&self.me.signing)
    }

    /// Whether a manifest removed this device, its own leave included.
    #[must_use]
    pub(crate) fn is_removed(&self) -> bool {
        self.known.tombs.contains_key(&self.me.signing)
    }

    /// Whether this device left automatically, because it stayed unconfirmed for too long.
    #[must_use]
    pub(crate) const fn gave_up(&self) -> bool {
        self.gave_up
    }

    /// The current manifest: the highest-ranked one whose issuer is still a member.
    #[must_use]
    pub(crate) fn current(&self) -> &SignedManifest {
        let winner = self.standing.winner;
        winner
            .and_then(|hash| self.known.manifest(&hash))
            .unwrap_or(&self.root)
    }

    /// The highest-ranked manifest issued with authority, even if its issuer is no longer a member.
    #[must_use]
    pub(crate) fn tip(&self) -> &SignedManifest {
        let tip = self.standing.tip;
        tip.and_then(|hash| self.known.manifest(&hash))
            .unwrap_or(&self.root)
    }

    /// The group's id.
    #[must_use]
    pub(crate) fn group_id(&self) -> GroupId {
        self.root.group_id()
    }

    /// The unconfirmed keys: those that an accepted manifest lists, but that were neither admitted
    /// by a device with authority nor removed.
    #[cfg(test)]
    pub(crate) const fn limbo(&self) -> &BTreeSet<SigningPublic> {
        &self.standing.unconfirmed
    }

    /// Whether an accepted manifest has ever listed `key`. Such a key may destroy the group.
    #[must_use]
    pub(crate) fn has_ever_held(&self, key: &SigningPublic) -> bool {
        self.known.held.contains(key)
    }

    /// The durable state, with all changes so far applied.
    #[must_use]
    pub(crate) const fn snapshot(&self) -> &MembershipSnapshot {
        &self.known
    }

    pub(crate) const fn own_key(&self) -> SigningPublic {
        self.me.signing
    }

    /// Applies a change and queues it for the store. All changes to `known` must go through here.
    fn record(&mut self, change: MembershipChange) {
        self.known.apply(&change);
        self.changes.push(change);
    }

    fn send(&mut self, to: DeviceKeys, manifest: SignedManifest) {
        self.effects.push(MembershipEffect::Send { to, manifest });
    }

    /// Recomputes the view and everything that depends on it. Call this after storing a manifest.
    fn refresh(&mut self, now_ms: u64) {
        self.refresh_backdated(&BTreeMap::new(), now_ms);
    }

    /// Like [`Self::refresh`], given the ages of removals by their keys' short ids. A removal that
    /// this device learns of late must not start a new grace period.
    fn refresh_backdated(&mut self, ages_ms: &BTreeMap<u64, u64>, now_ms: u64) {
        let before = std::mem::take(&mut self.standing);
        let was_removed = self.is_removed();
        self.recompute(ages_ms, now_ms);
        self.remember_listed(&before);
        if self.compact() {
            self.recompute(ages_ms, now_ms);
        }
        self.track_unconfirmed(now_ms);
        self.report_history(&before, was_removed, now_ms);
        self.greet_newcomers(&before);
        self.update_merge_timer(now_ms);
    }

    fn recompute(&mut self, ages_ms: &BTreeMap<u64, u64>, now_ms: u64) {
        let (standing, removals) = view::compute(&self.known, &self.me.signing);
        for (key, removal) in removals {
            let age_ms = ages_ms.get(&short_id(key.as_bytes())).unwrap_or(&0);
            self.record(MembershipChange::RemovalStored {
                key,
                removal,
                since_ms: now_ms.saturating_sub(*age_ms),
            });
        }
        self.standing = standing;
    }

    /// Records the keys in newly accepted manifests, so that `has_ever_held` survives compaction.
    fn remember_listed(&mut self, before: &Standing) {
        let fresh = self.standing.accepted.difference(&before.accepted);
        let listed: BTreeSet<_> = fresh
            .filter_map(|hash| self.known.manifest(hash))
            .flat_map(|manifest| manifest.members().iter().map(|m| m.keys.signing))
            .filter(|key| !self.known.held.contains(key))
            .collect();
        let room = bound::KEYS_HELD_MAX.saturating_sub(self.known.held.len());
        for key in listed.into_iter().take(room) {
            self.record(MembershipChange::KeyHeld { key });
        }
    }
}

#[cfg(test)]
mod tests;
