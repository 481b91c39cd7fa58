//! The stored membership state, and queries about the ancestry of its manifests. Deciding which
//! manifests to accept is left to `view`.
//!
//! Invariants:
//! - it changes only through [`MembershipSnapshot::apply`], so the machine in memory and a
//!   machine restored from its written changes can't differ;
//! - tombstones, their removals and the keys in `held` are never deleted.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::{ManifestHash, Member, SignedManifest};

use super::bound::PROVEN_KEYS_MAX;
use super::change::MembershipChange;

/// Everything durable about the membership of one group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MembershipSnapshot {
    /// The first manifest held: the genesis, or the anchor of a device that joined.
    pub root: Option<ManifestHash>,
    /// The known manifests, accepted or parked.
    pub manifests: BTreeMap<ManifestHash, KnownManifest>,
    /// The removed keys, for the life of the group.
    pub tombs: BTreeMap<SigningPublic, Tomb>,
    /// For each device, the first manifest that it sent in which another issuer lists it.
    pub hello: BTreeMap<SigningPublic, ManifestHash>,
    /// The last manifest from each device that lists it and this device.
    pub seen: BTreeMap<SigningPublic, ManifestHash>,
    /// When each unconfirmed key became unconfirmed, in Unix ms.
    pub limbo_since: BTreeMap<SigningPublic, u64>,
    /// The members that compaction saved before it deleted old manifests.
    pub base: BTreeMap<SigningPublic, Member>,
    /// The keys to which this device has sent a hello, a query or an answer.
    pub hello_sent: BTreeSet<SigningPublic>,
    /// The keys that an accepted manifest has ever listed.
    pub held: BTreeSet<SigningPublic>,
}

/// One known manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownManifest {
    /// The manifest.
    pub manifest: SignedManifest,
    /// True for history received from the admitter: accepted whatever its parent.
    pub trusted: bool,
}

/// The tombstone of a removed key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tomb {
    /// When this device first saw the key removed, Unix ms.
    pub since_ms: u64,
    /// The manifests that removed it. Invariant: never empty.
    pub removals: BTreeSet<ManifestHash>,
}

/// Whether one manifest descends from another, judging by the known parents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Descent {
    /// The manifest is the other one, or descends from it.
    From,
    NotFrom,
    /// A manifest that is needed to decide is missing.
    Unknown,
}

impl MembershipSnapshot {
    /// Applies one change. The state machine modifies the snapshot only through this method.
    pub(crate) fn apply(&mut self, change: &MembershipChange) {
        match change {
            MembershipChange::RootSet { hash } => self.root = Some(*hash),
            MembershipChange::ManifestStored { manifest, trusted } => {
                let known = KnownManifest {
                    manifest: manifest.clone(),
                    trusted: *trusted,
                };
                self.manifests.insert(manifest.hash(), known);
            }
            MembershipChange::ManifestDeleted { hash } => {
                self.manifests.remove(hash);
            }
            MembershipChange::RemovalStored {
                key,
                removal,
                since_ms,
            } => {
                let tomb = self.tombs.entry(*key).or_insert_with(|| Tomb {
                    since_ms: *since_ms,
                    removals: BTreeSet::new(),
                });
                tomb.removals.insert(*removal);
            }
            MembershipChange::HelloStored { key, manifest } => {
                self.hello.insert(*key, *manifest);
            }
            MembershipChange::HelloDeleted { key } => {
                self.hello.remove(key);
            }
            MembershipChange::SeenStored { key, manifest } => {
                self.seen.insert(*key, *manifest);
            }
            MembershipChange::SeenDeleted { key } => {
                self.seen.remove(key);
            }
            MembershipChange::LimboStarted { key, since_ms } => {
                self.limbo_since.insert(*key, *since_ms);
            }
            MembershipChange::LimboEnded { key } => {
                self.limbo_since.remove(key);
            }
            MembershipChange::BaseMemberStored { member } => {
                self.base.insert(member.keys.signing, member.clone());
            }
            MembershipChange::HelloSent { key } => {
                self.hello_sent.insert(*key);
            }
            MembershipChange::KeyHeld { key } => {
                self.held.insert(*key);
            }
        }
    }

    /// The known manifest with this hash.
    pub(crate) fn manifest(&self, hash: &ManifestHash) -> Option<&SignedManifest> {
        self.manifests.get(hash).map(|known| &known.manifest)
    }

    /// The first manifest held.
    pub(crate) fn root(&self) -> Option<&SignedManifest> {
        self.manifest(&self.root?)
    }

    pub(super) fn parent(&self, manifest: &SignedManifest) -> Option<&SignedManifest> {
        self.manifest(&manifest.parent()?)
    }

    /// A manifest and its ancestors, as far as the parents are known.
    pub(super) fn lineage(&self, of: &ManifestHash) -> BTreeSet<ManifestHash> {
        let mut lineage = BTreeSet::new();
        let mut next = Some(*of);
        while let Some(hash) = next {
            if !lineage.insert(hash) {
                break;
            }
            next = self.manifest(&hash).and_then(SignedManifest::parent);
        }
        lineage
    }

    /// The known ancestors of a manifest, nearest first.
    pub(super) fn ancestors(&self, manifest: &SignedManifest, most: usize) -> Vec<&SignedManifest> {
        std::iter::successors(self.parent(manifest), |nearer| self.parent(nearer))
            .take(most)
            .collect()
    }

    /// Determines whether `descendant` descends from `ancestor`, by following parent links.
    ///
    /// A parent has a lower version than its child, so the walk stops as soon as the next parent
    /// isn't `ancestor` and can't have a higher version than `ancestor`.
    pub(super) fn descent(&self, descendant: &ManifestHash, ancestor: &ManifestHash) -> Descent {
        let Some(floor) = self.manifest(ancestor).map(SignedManifest::version) else {
            return Descent::Unknown;
        };
        let mut hash = *descendant;
        let mut visited = BTreeSet::new();
        while hash != *ancestor {
            let Some(manifest) = self.manifest(&hash) else {
                return Descent::Unknown;
            };
            let may_descend = manifest.version() > floor.saturating_add(1);
            match manifest.parent() {
                Some(parent) if parent == *ancestor => return Descent::From,
                Some(parent) if may_descend && visited.insert(hash) => hash = parent,
                Some(_) | None => return Descent::NotFrom,
            }
        }
        Descent::From
    }

    /// Proofs of the latest removals, newest first: a parent with the key and a child without it.
    ///
    /// A removal issued by a member is preferred. A newcomer accepts a removed device's admissions
    /// as far as the removing manifest lists them too, and the removed device could have arranged a
    /// leave or a removal that lists any keys it likes.
    pub(super) fn proofs(
        &self,
        members: &BTreeMap<SigningPublic, Member>,
    ) -> Vec<(&SignedManifest, &SignedManifest)> {
        let mut newest: Vec<_> = self.tombs.iter().collect();
        newest.sort_by_key(|(_, tomb)| std::cmp::Reverse(tomb.since_ms));
        newest
            .into_iter()
            .take(PROVEN_KEYS_MAX)
            .filter_map(|(key, tomb)| self.proof(key, tomb, members))
            .collect()
    }

    fn proof(
        &self,
        key: &SigningPublic,
        tomb: &Tomb,
        members: &BTreeMap<SigningPublic, Member>,
    ) -> Option<(&SignedManifest, &SignedManifest)> {
        let proofs = tomb.removals.iter().filter_map(|removal| {
            let child = self.manifest(removal)?;
            let parent = self.parent(child)?;
            parent.lists(key).then_some((parent, child))
        });
        proofs.min_by_key(|(_, child)| {
            let by = child.issuer();
            (!members.contains_key(by), by == key, child.hash())
        })
    }
}
