//! Selects the manifests that another member lacks, and applies those that one has sent.
//!
//! A repair adds no authority: its manifests are judged by their issuers, like any others. It is
//! applied in one step, so that a device is never a member between its admission and its removal.
//! The rules are in `docs/wire/repair.md`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::repair::{Repair, Request, short_id};

use super::bound::{KNOWN_KEPT, KNOWN_MAX, PROVEN_KEYS_MAX, UNSENT_ANCESTORS_MAX};
use super::view::{self, Standing};
use super::{Membership, MembershipChange, MembershipSnapshot};

/// Describing this device's state.
impl Membership {
    /// Returns the short ids of the most recently removed keys.
    pub(crate) fn recently_removed(&self) -> Vec<u64> {
        let newest = self.removals_by_age().take(PROVEN_KEYS_MAX);
        newest.map(|(id, _)| id).collect()
    }

    /// Whether the key with this short id is removed.
    pub(crate) fn has_removed(&self, id: u64) -> bool {
        let mut removed = self.known.tombs.keys();
        removed.any(|key| short_id(key.as_bytes()) == id)
    }

    /// Whether `key` has left, and no other device has removed it.
    pub(crate) fn has_left(&self, key: &SigningPublic) -> bool {
        self.known.tombs.get(key).is_some_and(|tomb| {
            let mut removals = tomb.removals.iter().map(|hash| self.known.manifest(hash));
            removals.all(|removal| removal.is_some_and(|removal| removal.issuer() == key))
        })
    }

    /// Whether `member` may have missed or forgotten this device's admission.
    pub(crate) fn may_be_unknown_to(&self, member: &SigningPublic) -> bool {
        self.root.parent().is_some()
            && (self.root.lists(member) || !self.was_admitted_beside_me(member))
    }

    /// Returns a request for the manifests since this device's admission, or for earlier ones too.
    /// It doesn't ask for what compaction would delete again.
    pub(crate) fn request(&self, includes_earlier: bool) -> Request {
        let oldest_wanted = match self.accepted_descending().nth(KNOWN_KEPT / 2) {
            Some(oldest) if !self.known.base.is_empty() => Some(oldest),
            _ => (!includes_earlier).then_some(&self.root),
        };
        let known = self.known.manifests.keys();
        Request {
            manifests: known.map(|hash| short_id(hash.as_bytes())).collect(),
            version_min: oldest_wanted.map_or(0, SignedManifest::version),
            ..Request::default()
        }
    }

    /// Returns the manifests that `request` asks for, as far as they fit into `bytes_max`.
    pub(crate) fn repair_for(&self, request: &Request, bytes_max: usize, now_ms: u64) -> Repair {
        let known = BTreeSet::from_iter(&request.manifests);
        let lacking = self
            .by_urgency(request.version_min)
            .filter(|manifest| !known.contains(&short_id(manifest.hash().as_bytes())));
        self.pack(lacking, bytes_max, now_ms)
    }

    /// Returns a repair that starts with the manifests which lead to this device's admission.
    pub(crate) fn introduction(&self, bytes_max: usize, now_ms: u64) -> Repair {
        let ancestors = self.known.ancestors(&self.root, UNSENT_ANCESTORS_MAX);
        let admission = std::iter::once(&self.root).chain(ancestors);
        Repair {
            is_complete: false,
            ..self.pack(admission.chain(self.by_urgency(0)), bytes_max, now_ms)
        }
    }

    /// The proofs of removals, the current manifest, and the accepted ones from `version_min` on.
    fn by_urgency(&self, version_min: u64) -> impl Iterator<Item = &SignedManifest> {
        let proofs = self.known.proofs(self.view()).into_iter();
        let recent = self
            .accepted_descending()
            .take_while(move |manifest| manifest.version() >= version_min);
        proofs
            .flat_map(|(parent, child)| [child, parent])
            .chain([self.current()])
            .chain(recent)
    }

    fn pack<'a>(
        &self,
        manifests: impl Iterator<Item = &'a SignedManifest>,
        bytes_max: usize,
        now_ms: u64,
    ) -> Repair {
        let removals = self.removals_by_age().take(KNOWN_MAX);
        let ages = removals.map(|(id, since_ms)| (id, now_ms.saturating_sub(since_ms)));
        let mut repair = Repair {
            removal_ages_ms: ages.collect(),
            ..Repair::default()
        };
        let (mut packed, mut bytes) = (BTreeSet::new(), 0);
        for manifest in manifests.filter(|manifest| packed.insert(manifest.hash())) {
            let encoded = manifest.encode();
            bytes += encoded.len();
            if bytes > bytes_max {
                return repair;
            }
            repair.manifests.push(encoded);
        }
        repair.is_complete = true;
        repair
    }

    /// The short ids of the removed keys with the times of their removal, newest first.
    fn removals_by_age(&self) -> impl Iterator<Item = (u64, u64)> {
        let mut tombs = Vec::from_iter(&self.known.tombs);
        tombs.sort_by_key(|(_, tomb)| Reverse(tomb.since_ms));
        let tombs = tombs.into_iter();
        tombs.map(|(key, tomb)| (short_id(key.as_bytes()), tomb.since_ms))
    }
}

/// Applying a repair.
impl Membership {
    /// Stores the manifests of a repair whose sender is a member, or becomes one through them.
    pub(crate) fn handle_repair(&mut self, sender: &SigningPublic, repair: &Repair, now_ms: u64) {
        if self.known.tombs.contains_key(sender) {
            return;
        }
        let mut manifests = self.admissible(sender, repair, now_ms);
        let is_member = self.view().contains_key(sender);
        if !is_member && !self.is_admitted_by_others(sender, &manifests) {
            return;
        }
        let ages_ms = &repair.removal_ages_ms;
        let Some(result) = self.leave_out_readmissions(sender, &mut manifests, ages_ms) else {
            return;
        };
        if !is_member {
            if !result.view.contains_key(sender) {
                return;
            }
            manifests.retain(|manifest| result.accepted.contains(&manifest.hash()));
        }
        for change in self.changes_for(sender, &manifests) {
            self.record(change);
        }
        self.refresh_backdated(ages_ms, now_ms);
    }

    /// Decodes the repair's manifests up to the first invalid one, and returns those that are new
    /// and whose issuers still count.
    fn admissible(
        &self,
        sender: &SigningPublic,
        repair: &Repair,
        now_ms: u64,
    ) -> Vec<SignedManifest> {
        let encoded = repair.manifests.iter();
        let mut manifests: Vec<_> = encoded
            .map_while(|bytes| SignedManifest::decode(bytes).ok())
            .take_while(|manifest| self.check_header(manifest, self.standing.version).is_ok())
            .filter(|manifest| self.known.manifest(&manifest.hash()).is_none())
            .collect();
        let all = self.with(sender, &manifests);
        manifests.retain(|manifest| {
            self.is_issuer_unexpired(manifest.issuer(), now_ms)
                || was_known_to_remover(&all, manifest)
        });
        manifests
    }

    /// Whether `sender` is a member without any manifest that this device has issued and forgotten.
    /// It may also have forgotten removing the device that presents one.
    fn is_admitted_by_others(&self, sender: &SigningPublic, manifests: &[SignedManifest]) -> bool {
        let mut of_others = manifests.to_vec();
        of_others.retain(|manifest| *manifest.issuer() != self.me.signing);
        let (result, _) = view::compute(&self.with(sender, &of_others), &self.me.signing);
        result.view.contains_key(sender)
    }

    /// Drops the manifests that would bring in a key which the sender has seen removed. Returns the
    /// state that the remaining ones lead to, if any remain.
    fn leave_out_readmissions(
        &self,
        sender: &SigningPublic,
        manifests: &mut Vec<SignedManifest>,
        removed: &BTreeMap<u64, u64>,
    ) -> Option<Standing> {
        while !manifests.is_empty() {
            let (result, _) = view::compute(&self.with(sender, manifests), &self.me.signing);
            let unconfirmed = result.unconfirmed.difference(&self.standing.unconfirmed);
            let readmitted = result.view.keys().chain(unconfirmed).find(|key| {
                !self.view().contains_key(key) && removed.contains_key(&short_id(key.as_bytes()))
            });
            let Some(key) = readmitted else {
                return Some(result);
            };
            if !manifests.iter().any(|manifest| manifest.lists(key)) {
                return None;
            }
            manifests.retain(|manifest| !manifest.lists(key));
        }
        None
    }

    /// Returns the stored state as it would be with `manifests`, but without their removals.
    fn with(&self, sender: &SigningPublic, manifests: &[SignedManifest]) -> MembershipSnapshot {
        let mut trial = self.known.clone();
        for change in self.changes_for(sender, manifests) {
            trial.apply(&change);
        }
        trial
    }

    fn changes_for(
        &self,
        sender: &SigningPublic,
        manifests: &[SignedManifest],
    ) -> Vec<MembershipChange> {
        let store = |manifest: &SignedManifest| MembershipChange::ManifestStored {
            manifest: manifest.clone(),
            trusted: self.is_history(sender, manifest),
        };
        manifests.iter().map(store).collect()
    }
}

/// Whether another device built on `manifest` when it removed the issuer.
fn was_known_to_remover(known: &MembershipSnapshot, manifest: &SignedManifest) -> bool {
    let tomb = known.tombs.get(manifest.issuer());
    let removals = tomb.into_iter().flat_map(|tomb| &tomb.removals);
    removals
        .filter_map(|hash| known.manifest(hash))
        .filter(|removal| removal.issuer() != manifest.issuer())
        .any(|removal| known.lineage(&removal.hash()).contains(&manifest.hash()))
}
