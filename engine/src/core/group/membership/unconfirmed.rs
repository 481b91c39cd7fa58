//! Handles unconfirmed keys: listed in a manifest, but admitted by nobody with authority.
//!
//! Such a key may be a Sybil key of a removed device, a member whose admission is still in transit,
//! or a device in another part of the group that counts this one as a member and would do so for
//! ever unless notified. So no key is removed merely for being silent:
//!
//! - after half a day it is queried once: it is sent the current manifest, which doesn't list it. A
//!   device that counts the sender as a member answers with the evidence for its own membership;
//! - after a day, if the key was heard from, it is *closed*: removed explicitly by a merge whose
//!   parent lists it;
//! - a device that is itself unconfirmed leaves after fifteen days, once it has been online for
//!   hours with an empty inbox. By then nobody with authority has admitted it, and the devices that
//!   count it as a member may be unable to hear anybody else.
//!
//! Each device queries and closes at a different time within half a day. Otherwise two parts of a
//! group that hold each other unconfirmed would remove each other at once, leaving nobody.
//!
//! Two alternatives fail in the simulation. Sparing a key whose manifests would remove this device
//! leaves two partitions forked (`SEED=s4-20001549`). Closing a key on a new manifest that lists
//! only it and the members gives it authority for long enough to remove somebody.

use std::collections::BTreeSet;

use sealpost_protocol::key::{DeviceKeys, SigningPublic, SigningSecret};
use sealpost_protocol::manifest::{ManifestHash, Member, SignedManifest};

use super::bound::{
    ASK_AFTER_MS, CLOSE_AFTER_MS, CLOSE_SPREAD_MS, CLOSINGS_PER_DAY_MAX, DRAINED_STEP_MS,
    EVIDENCE_MAX, GIVE_UP_AFTER_MS, GIVE_UP_DRAINED_MS, QUESTIONS_PER_DAY_MAX,
};
use super::{IssueError, Leave, Membership, MembershipChange, MembershipEffect};

/// An action on keys that have been unconfirmed for too long.
pub(super) enum UnconfirmedStep {
    /// Remove the unconfirmed keys that `parent` lists, by issuing a child without them.
    Close { parent: SignedManifest },
    /// Query these devices for evidence of their membership.
    Ask { asked: Vec<DeviceKeys> },
}

impl Membership {
    /// Records when keys become unconfirmed, and deletes the record when they no longer are.
    pub(super) fn track_unconfirmed(&mut self, now_ms: u64) {
        let unconfirmed = &self.standing.unconfirmed;
        let known = &self.known.limbo_since;
        let ended: Vec<_> = known
            .keys()
            .filter(|key| !unconfirmed.contains(key))
            .copied()
            .collect();
        let begun: Vec<_> = unconfirmed
            .iter()
            .filter(|key| !known.contains_key(key))
            .copied()
            .collect();
        for key in ended {
            self.record(MembershipChange::LimboEnded { key });
        }
        for key in begun {
            self.record(MembershipChange::LimboStarted {
                key,
                since_ms: now_ms,
            });
        }
    }

    /// Plans a merge that removes the unconfirmed keys that are due, within the daily limit.
    ///
    /// Without the limit, a removed device could cause a merge for every Sybil key that it invents.
    pub(super) fn closing(&self, now_ms: u64) -> Option<UnconfirmedStep> {
        let closed = self.timer.closings.recent(now_ms);
        let room = CLOSINGS_PER_DAY_MAX.saturating_sub(closed);
        let due: BTreeSet<_> = self
            .closable()
            .filter(|(_, due_ms)| now_ms >= *due_ms)
            .map(|(key, _)| key)
            .collect();
        let parents = due.iter().filter_map(|key| self.closing_parent(key, &due));
        // A merge removes all unconfirmed keys in its parent, since listing one would admit it. A
        // parent that exceeds the daily limit is therefore allowed if none were removed that day.
        let mut fitting =
            parents.filter(|parent| closed == 0 || self.unconfirmed_in(parent).count() <= room);
        fitting
            .next()
            .map(|parent| UnconfirmedStep::Close { parent })
    }

    /// Plans queries to the unconfirmed keys that are due, within the daily limit.
    ///
    /// The limit exists because a query takes several blobs, and Sybil keys cost nothing to invent.
    pub(super) fn asking(&self, now_ms: u64) -> Option<UnconfirmedStep> {
        let room = QUESTIONS_PER_DAY_MAX.saturating_sub(self.timer.questions.recent(now_ms));
        let asked: Vec<_> = self
            .unasked()
            .filter(|(_, due_ms)| now_ms >= *due_ms)
            .filter_map(|(key, _)| Some(self.last_record(&key)?.keys))
            .take(room)
            .collect();
        (!asked.is_empty()).then_some(UnconfirmedStep::Ask { asked })
    }

    pub(super) fn take_unconfirmed_step(
        &mut self,
        step: UnconfirmedStep,
        secret: &SigningSecret,
        now_ms: u64,
    ) -> Result<(), IssueError> {
        match step {
            UnconfirmedStep::Close { parent } => {
                let closed = self.unconfirmed_in(&parent).count();
                self.issue_merge(Some(parent), self.view().clone(), secret, now_ms)?;
                self.timer.closings.remember(closed, now_ms);
            }
            UnconfirmedStep::Ask { asked } => {
                self.timer.questions.remember(asked.len(), now_ms);
                self.ask(asked);
            }
        }
        Ok(())
    }

    /// Sends the current manifest as a query. Devices that regard this one as a member will answer.
    fn ask(&mut self, asked: Vec<DeviceKeys>) {
        let current = self.current().clone();
        for keys in asked {
            let ancestors = self.unsent_ancestors(&current, &keys.signing);
            let anchor = self.root.parent().is_some().then(|| self.root.clone());
            self.send(keys, current.clone());
            for manifest in ancestors.into_iter().chain(anchor) {
                self.send(keys, manifest);
            }
            self.record(MembershipChange::HelloSent { key: keys.signing });
        }
    }

    /// Answers a member's query with evidence of this device's membership: the highest-ranked
    /// manifest of each issuer that lists this device, followed by this device's anchor.
    ///
    /// The anchor goes last, as it shows that this device is alive and so allows its removal. Any
    /// manifest in a query or an answer can look like a query, so an answer is never repeated.
    pub(super) fn answer(&mut self, author: &SigningPublic, hash: &ManifestHash, is_news: bool) {
        let is_greeted = self.known.hello_sent.contains(author);
        let asker = self.view().get(author).map(|member| member.keys);
        let Some(keys) =
            asker.filter(|_| (is_news || !is_greeted) && self.is_question(author, hash))
        else {
            return;
        };
        let mut issuers = BTreeSet::from([self.me.signing]);
        let evidence: Vec<_> = self
            .accepted_descending()
            .filter(|known| known.lists(&self.me.signing) && **known != self.root)
            .filter(|known| issuers.insert(*known.issuer()))
            .take(EVIDENCE_MAX)
            .cloned()
            .collect();
        let answer: Vec<_> = evidence.iter().map(SignedManifest::hash).collect();
        if self.answers.get(author) == Some(&answer) {
            return;
        }
        self.answers.insert(*author, answer);
        for manifest in evidence.into_iter().chain([self.root.clone()]) {
            self.send(keys, manifest);
        }
        if !is_greeted {
            self.record(MembershipChange::HelloSent { key: *author });
        }
    }

    /// Whether a manifest is a query: it is newer than the last one seen from `author`, isn't its
    /// hello, and neither lists nor removes this device. A recognised member is never sent that.
    fn is_question(&self, author: &SigningPublic, hash: &ManifestHash) -> bool {
        let me = &self.me.signing;
        let Some(known) = self
            .known
            .manifests
            .get(hash)
            .filter(|known| !known.trusted)
        else {
            return false;
        };
        let manifest = &known.manifest;
        let last = self.known.seen.get(author);
        let last = last.and_then(|hash| self.known.manifest(hash));
        let last = last.map_or(0, SignedManifest::version);
        let lists_me = |manifest: &SignedManifest| manifest.lists(me);
        let is_greeting = self.known.hello.get(author) == Some(hash);
        manifest.version() > last
            && !is_greeting
            && self.standing.accepted.contains(hash)
            && !lists_me(manifest)
            && !self.known.parent(manifest).is_some_and(lists_me)
            && author != me
            && !self.is_removed()
    }

    /// The unconfirmed keys that may be removed, each with the time at which that is due.
    ///
    /// Only a key that has sent an accepted manifest qualifies, as it is alive and will learn of
    /// its removal. No timeout is safe for a silent key, because its admission may be delayed for
    /// as long as the issuer is offline.
    fn closable(&self) -> impl Iterator<Item = (SigningPublic, u64)> {
        let heard = self.unconfirmed_after(CLOSE_AFTER_MS);
        heard.filter(|(key, _)| self.manifests_sent_by(key).next().is_some())
    }

    /// The unconfirmed keys that this device has never contacted, each with the time to query it.
    fn unasked(&self) -> impl Iterator<Item = (SigningPublic, u64)> {
        let unconfirmed = self.unconfirmed_after(ASK_AFTER_MS);
        unconfirmed.filter(|(key, _)| !self.known.hello_sent.contains(key))
    }

    /// The other unconfirmed keys, each with its deadline: `wait_ms` plus this device's offset.
    fn unconfirmed_after(&self, wait_ms: u64) -> impl Iterator<Item = (SigningPublic, u64)> {
        let wait_ms = wait_ms.saturating_add(self.offset_ms());
        let unconfirmed = self.known.limbo_since.iter();
        let others = unconfirmed.filter(|(key, _)| **key != self.me.signing);
        others.map(move |(key, since_ms)| (*key, since_ms.saturating_add(wait_ms)))
    }

    /// A delay of up to 12 hours, derived from this device's key, that staggers the devices.
    fn offset_ms(&self) -> u64 {
        let bytes = self.me.signing.as_bytes().iter().take(8);
        let number = bytes.fold(0_u64, |number, byte| (number << 8) | u64::from(*byte));
        number.checked_rem(CLOSE_SPREAD_MS).unwrap_or(0)
    }

    /// The member entry for `key` in the highest-ranked accepted manifest that lists it.
    pub(super) fn last_record(&self, key: &SigningPublic) -> Option<Member> {
        let mut records = self.accepted_descending();
        records.find_map(|manifest| manifest.member(key)).cloned()
    }

    /// The manifests in the `hello` and `seen` entries of `key`, if they are accepted.
    fn manifests_sent_by(&self, key: &SigningPublic) -> impl Iterator<Item = &SignedManifest> {
        let hashes = [self.known.hello.get(key), self.known.seen.get(key)];
        hashes
            .into_iter()
            .flatten()
            .filter(|hash| self.standing.accepted.contains(hash))
            .filter_map(|hash| self.known.manifest(hash))
    }

    /// Chooses the parent for a merge that removes `key`. It must list this device and `key`, and
    /// all its unconfirmed keys must be `due`, because the merge removes every one of them.
    fn closing_parent(
        &self,
        key: &SigningPublic,
        due: &BTreeSet<SigningPublic>,
    ) -> Option<SignedManifest> {
        self.manifests_sent_by(key)
            .chain(self.accepted_descending())
            .filter(|manifest| manifest.lists(&self.me.signing) && manifest.lists(key))
            .find(|manifest| {
                self.unconfirmed_in(manifest)
                    .all(|unconfirmed| due.contains(&unconfirmed))
            })
            .cloned()
    }

    pub(super) fn unconfirmed_in(
        &self,
        manifest: &SignedManifest,
    ) -> impl Iterator<Item = SigningPublic> {
        let unconfirmed = self.standing.unconfirmed.iter();
        unconfirmed.filter(|key| manifest.lists(key)).copied()
    }

    /// The next future time at which a query, a removal or a check for giving up is due.
    pub(super) fn next_unconfirmed_step(&self) -> Option<u64> {
        let now_ms = self.timer.now_ms;
        if !self.is_listed() {
            return self.next_give_up_check().filter(|due_ms| *due_ms > now_ms);
        }
        let room_ms = self.timer.closings.room_ms();
        let closings = self.closable().map(|(_, due_ms)| due_ms.max(room_ms));
        let room_ms = self.timer.questions.room_ms();
        let questions = self.unasked().map(|(_, due_ms)| due_ms.max(room_ms));
        let steps = closings.chain(questions);
        steps.filter(|due_ms| *due_ms > now_ms).min()
    }

    /// The earliest time at which this device leaves, if it is itself unconfirmed.
    fn gives_up_ms(&self) -> Option<u64> {
        let since_ms = self.known.limbo_since.get(&self.me.signing)?;
        (!self.is_removed()).then(|| since_ms.saturating_add(GIVE_UP_AFTER_MS))
    }

    fn next_give_up_check(&self) -> Option<u64> {
        let check_ms = self.timer.now_ms.saturating_add(DRAINED_STEP_MS);
        self.gives_up_ms().map(|due_ms| due_ms.max(check_ms))
    }

    /// Leaves the group if this device has been unconfirmed for too long, and has read its inbox.
    pub(super) fn give_up_if_due(&mut self, secret: &SigningSecret, now_ms: u64) {
        let is_due = self.gives_up_ms().is_some_and(|due_ms| now_ms >= due_ms);
        if !is_due || self.timer.drained_ms < GIVE_UP_DRAINED_MS {
            return;
        }
        self.gave_up = true;
        // If no leave can be issued, for lack of recipients or a parent, end the group locally.
        if !matches!(
            self.issue_restating_leave(secret, now_ms),
            Ok(Leave::Issued)
        ) {
            self.effects.push(MembershipEffect::Removed);
        }
    }
}
