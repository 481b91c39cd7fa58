//! Derives authority, removals, the members and the current manifest from the known manifests.
//!
//! [`compute`] is a pure function of the rows and runs after every change. Its steps are numbered
//! in this file. Removals only grow and always win; additions come from the whole member lists of
//! manifests whose issuer has authority. It never writes: it returns the removals that it finds for
//! the caller to store. Internally, keys and manifests are the numbers that `roll` assigns.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::{ManifestHash, Member, SignedManifest};

use super::bound::{LEAVES_PER_KEY_MAX, REMOVALS_PER_KEY_MAX};
use super::known::{Descent, MembershipSnapshot};
use super::roll::{BitSet, Entry, ManifestIndex};

/// The membership state that is derived from the known manifests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Standing {
    /// Manifests taken as part of the group's history; all others are parked.
    pub(super) accepted: BTreeSet<ManifestHash>,
    /// The accepted manifests whose issuer has authority and whose effective list isn't empty.
    pub(super) counting: BTreeSet<ManifestHash>,
    /// The keys with authority, removed ones included.
    pub(super) authority: BTreeSet<SigningPublic>,
    /// The members.
    pub(super) view: BTreeMap<SigningPublic, Member>,
    /// Keys that an accepted manifest lists, but that have no authority and aren't removed.
    pub(super) unconfirmed: BTreeSet<SigningPublic>,
    /// The current manifest: the highest-ranked one in `counting` whose issuer is a member.
    pub(super) winner: Option<ManifestHash>,
    /// The highest-ranked manifest in `counting`.
    pub(super) tip: Option<ManifestHash>,
    /// The highest accepted version.
    pub(super) version: u64,
    /// Whether this device was admitted only by a device that had already been removed.
    pub(super) is_admission_void: bool,
}

/// A key and a manifest that removed it.
pub(super) type Removal = (SigningPublic, ManifestHash);

/// The sort key of manifests: the higher version ranks higher, and on a tie the lower hash.
pub(super) type Rank = (u64, Reverse<ManifestHash>);

type Tombs = BTreeMap<SigningPublic, BTreeSet<ManifestHash>>;

pub(super) fn rank(hash: &ManifestHash, manifest: &SignedManifest) -> Rank {
    (manifest.version(), Reverse(*hash))
}

/// Computes the derived state, and returns it with the removals that aren't stored yet.
pub(super) fn compute(known: &MembershipSnapshot, me: &SigningPublic) -> (Standing, Vec<Removal>) {
    let mut computation = Computation::new(known, *me);
    let mut fresh = Vec::new();
    loop {
        let effective = computation.effective();
        let accepted = computation.accepted(&effective);
        let authority = computation.authority(&accepted, &effective);
        let found = computation.removals(&accepted, &authority.keys);
        if found.is_empty() {
            return (computation.conclude(&accepted, &authority), fresh);
        }
        computation.add_tombstones(&found);
        fresh.extend(found);
    }
}

/// The working state of [`compute`], including the tombstones found so far.
struct Computation<'a> {
    known: &'a MembershipSnapshot,
    me: SigningPublic,
    index: ManifestIndex<'a>,
    tombs: Tombs,
    /// The numbers of the keys in `tombs`. Keys that have no number are omitted.
    removed: BitSet,
}

/// The result of step 2: the accepted manifests, and all keys that they list.
#[derive(Default)]
struct Accepted {
    places: BitSet,
    listed: BitSet,
}

/// The result of step 1: the restricted member lists of removed issuers, by manifest position.
struct Effective {
    cut: BTreeMap<usize, BitSet>,
}

/// The result of step 3: the keys with authority, and the manifests whose admissions count.
struct Authority {
    keys: BitSet,
    counting: BitSet,
}

impl Effective {
    fn is_empty(&self, entry: &Entry<'_>) -> bool {
        self.cut.get(&entry.place).is_some_and(BitSet::is_empty)
    }

    fn members<'m>(&'m self, entry: &'m Entry<'_>) -> &'m BitSet {
        self.cut.get(&entry.place).unwrap_or(&entry.lists)
    }
}

impl<'a> Computation<'a> {
    fn new(known: &'a MembershipSnapshot, me: SigningPublic) -> Self {
        let index = ManifestIndex::new(known);
        let tombs = known.tombs.iter();
        let removed = known.tombs.keys().filter_map(|key| index.number(key));
        Self {
            known,
            me,
            tombs: tombs.map(|(key, t)| (*key, t.removals.clone())).collect(),
            removed: removed.collect(),
            index,
        }
    }

    /// Step 2: accepts the root, trusted history, and each child of an accepted parent that lists
    /// its issuer. Without an accepted parent, any accepted manifest may list the issuer instead.
    fn accepted(&self, effective: &Effective) -> Accepted {
        let mut accepted = Accepted::default();
        loop {
            let mut is_more = false;
            for entry in self.index.ascending() {
                if !accepted.places.contains(entry.place)
                    && self.is_acceptable(entry, &accepted, effective)
                {
                    accepted.places.insert(entry.place);
                    accepted.listed.add_all(&entry.lists);
                    is_more = true;
                }
            }
            if !is_more {
                return accepted;
            }
        }
    }

    fn is_acceptable(&self, entry: &Entry<'_>, accepted: &Accepted, effective: &Effective) -> bool {
        if entry.known.trusted || self.known.root == Some(entry.hash) {
            return true;
        }
        match self.accepted_parent(entry, accepted) {
            Some(parent) => {
                let is_later = entry.manifest().version() > parent.manifest().version();
                parent.lists.contains(entry.issuer) && is_later
            }
            None => {
                let stands = !self.removed.contains(entry.issuer) || !effective.is_empty(entry);
                stands && accepted.listed.contains(entry.issuer)
            }
        }
    }

    fn accepted_parent(&self, entry: &Entry<'a>, accepted: &Accepted) -> Option<&Entry<'a>> {
        let parent = self.index.parent(entry);
        parent.filter(|parent| accepted.places.contains(parent.place))
    }

    /// Step 1: restricts the member lists of removed issuers. Unless a manifest is an ancestor of
    /// the removal, it keeps only the keys that the removing manifest lists too.
    fn effective(&self) -> Effective {
        let mut lineages = BTreeMap::new();
        let mut cut = BTreeMap::new();
        for entry in self.index.ascending() {
            if !self.removed.contains(entry.issuer) {
                continue;
            }
            let mut left = entry.lists.clone();
            for removal in self
                .tombs
                .get(entry.manifest().issuer())
                .into_iter()
                .flatten()
            {
                let lineage = lineages
                    .entry(*removal)
                    .or_insert_with(|| self.index.lineage(removal));
                if !lineage.contains(entry.place) {
                    self.keep_confirmed(&mut left, removal);
                }
            }
            cut.insert(entry.place, left);
        }
        Effective { cut }
    }

    /// Keeps only the keys that `removal` lists, or none if compaction has deleted that manifest.
    fn keep_confirmed(&self, left: &mut BitSet, removal: &ManifestHash) {
        match self.index.with_hash(removal) {
            Some(remover) => left.keep_all(&remover.lists),
            None => *left = BitSet::default(),
        }
    }

    /// Step 3: spreads authority from the root's members to all keys that they admit, transitively.
    fn authority(&self, accepted: &Accepted, effective: &Effective) -> Authority {
        let mut keys = self.first_authority();
        let mut counting = BitSet::default();
        loop {
            let mut is_more = false;
            for entry in self.index.among(&accepted.places) {
                let counts = keys.contains(entry.issuer) && !effective.is_empty(entry);
                if counts && counting.insert(entry.place) {
                    keys.add_all(effective.members(entry));
                    is_more = true;
                }
            }
            if !is_more {
                return Authority { keys, counting };
            }
        }
    }

    fn first_authority(&self) -> BitSet {
        let base = self.known.base.keys();
        let mut first: BitSet = base.filter_map(|key| self.index.number(key)).collect();
        if let Some(root) = self.root() {
            first.add_all(&self.standing_members_of_root(root));
        }
        first
    }

    fn root(&self) -> Option<&Entry<'a>> {
        self.index.with_hash(&self.known.root?)
    }

    /// The root's members, except those that its issuer admitted after being removed. No removal
    /// can precede the group's first manifest, so all members of that one count.
    fn standing_members_of_root(&self, root: &Entry<'_>) -> BitSet {
        let mut members = root.lists.clone();
        if root.manifest().parent().is_some() && self.is_root_after_removal(root.manifest()) {
            match self.index.parent(root) {
                Some(parent) => members.keep_all(&parent.lists),
                None => {
                    let me = self.index.number(&self.me);
                    me.into_iter().for_each(|me| members.remove(me));
                }
            }
        }
        members
    }

    /// Only the anchor's issuer is checked. Checking all of the anchor's ancestors made honest
    /// devices consider themselves void in the simulation.
    fn is_root_after_removal(&self, root: &SignedManifest) -> bool {
        let root_hash = root.hash();
        self.tombs.get(root.issuer()).is_some_and(|removals| {
            removals
                .iter()
                .any(|removal| self.known.descent(removal, &root_hash) == Descent::NotFrom)
        })
    }

    /// Step 4: returns the new removals of the lowest-ranked manifest that has any.
    ///
    /// Manifests are applied one at a time, because a removal can invalidate a later manifest.
    fn removals(&self, accepted: &Accepted, authority: &BitSet) -> Vec<Removal> {
        let entries = self.index.among(&accepted.places);
        entries
            .map(|entry| self.removals_by(entry, accepted, authority))
            .find(|removals| !removals.is_empty())
            .unwrap_or_default()
    }

    /// The new removals by one manifest. It removes the keys that only its accepted parent lists,
    /// if its issuer has authority or is itself removed. An issuer that omits itself leaves the
    /// group, whatever the parent.
    ///
    /// A removed issuer counts even if it never had authority here, because devices that saw it as
    /// a member have applied its removals, and all must converge. This grants no extra power: the
    /// device that introduced it could remove the same members, and both expire together.
    fn removals_by(
        &self,
        entry: &Entry<'a>,
        accepted: &Accepted,
        authority: &BitSet,
    ) -> Vec<Removal> {
        let issuer = entry.issuer;
        let may_remove = authority.contains(issuer) || self.removed.contains(issuer);
        let parent = self.accepted_parent(entry, accepted);
        let parent = parent.filter(|parent| may_remove && parent.lists.contains(issuer));
        let mut gone = parent.map_or_else(BitSet::default, |parent| {
            parent.lists.clone().without(&entry.lists)
        });
        if !entry.lists.contains(issuer) {
            gone.insert(issuer);
        }
        self.index
            .keys(&gone)
            .filter(|key| self.is_fresh(key, &entry.hash))
            .map(|key| (key, entry.hash))
            .collect()
    }

    /// Whether `removal` is new for the tombstone of `key`, and within that tombstone's limits.
    ///
    /// Leaves have a separate limit, so that a device can't crowd out its removal by another member
    /// by sending many leaves first.
    fn is_fresh(&self, key: &SigningPublic, removal: &ManifestHash) -> bool {
        let Some(removals) = self.tombs.get(key) else {
            return true;
        };
        if removals.contains(removal) {
            return false;
        }
        let is_own = |removal: &ManifestHash| {
            let manifest = self.known.manifest(removal);
            manifest.is_some_and(|manifest| manifest.issuer() == key)
        };
        let own = removals.iter().filter(|removal| is_own(removal)).count();
        if is_own(removal) {
            own < LEAVES_PER_KEY_MAX
        } else {
            removals.len().saturating_sub(own) < REMOVALS_PER_KEY_MAX
        }
    }

    fn add_tombstones(&mut self, found: &[Removal]) {
        for (key, removal) in found {
            self.tombs.entry(*key).or_default().insert(*removal);
            if let Some(number) = self.index.number(key) {
                self.removed.insert(number);
            }
        }
    }

    /// Step 5: derives the members, the unconfirmed keys, the current manifest and the tip.
    fn conclude(&self, accepted: &Accepted, authority: &Authority) -> Standing {
        let view = self.view(authority);
        let descending = || self.index.among(&authority.counting).rev();
        let tip = descending().next().map(|entry| entry.hash);
        let winner = descending().find(|entry| view.contains_key(entry.manifest().issuer()));
        let winner = winner.map(|entry| entry.hash);
        let last = self.index.among(&accepted.places).next_back();
        let unconfirmed = accepted.listed.clone().without(&authority.keys);
        Standing {
            is_admission_void: self.is_admission_void(authority),
            unconfirmed: self
                .index
                .keys(&unconfirmed.without(&self.removed))
                .collect(),
            version: last.map_or(0, |entry| entry.manifest().version()),
            winner: winner.or(tip).or(self.known.root),
            tip,
            counting: self.hashes(&authority.counting),
            authority: self.index.keys(&authority.keys).collect(),
            accepted: self.hashes(&accepted.places),
            view,
        }
    }

    fn hashes(&self, places: &BitSet) -> BTreeSet<ManifestHash> {
        self.index.among(places).map(|entry| entry.hash).collect()
    }

    /// The members: all keys with authority that haven't been removed.
    ///
    /// If manifests disagree about a member's noise key or name, the highest-ranked one decides, so
    /// that all devices agree. An entry whose noise key is already taken is skipped, because no
    /// valid manifest could list both members.
    fn view(&self, authority: &Authority) -> BTreeMap<SigningPublic, Member> {
        let mut unrecorded = authority.keys.clone().without(&self.removed);
        let mut view = BTreeMap::new();
        let mut noise = BTreeSet::new();
        let counting = self.index.among(&authority.counting).rev();
        let listed = counting.chain(self.root()).flat_map(Entry::members);
        let base = self.known.base.values();
        let base =
            base.filter_map(|member| Some((self.index.number(&member.keys.signing)?, member)));
        for (number, member) in listed.chain(base) {
            if unrecorded.is_empty() {
                break;
            }
            if unrecorded.contains(number) && noise.insert(member.keys.noise) {
                unrecorded.remove(number);
                view.insert(member.keys.signing, member.clone());
            }
        }
        view
    }

    fn is_admission_void(&self, authority: &Authority) -> bool {
        let root = self.known.root().filter(|root| root.parent().is_some());
        let me = self.index.number(&self.me);
        root.is_some_and(|root| self.is_root_after_removal(root))
            && !me.is_some_and(|me| authority.keys.contains(me))
    }
}
