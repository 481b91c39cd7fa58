//! Handles received manifests, and introduces this device to members that may not know it.
//!
//! A manifest is judged by its issuer, never by the Envelope's author. The author only shows that
//! the sending device is alive and which manifest it holds.

use std::collections::BTreeSet;

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::{ManifestHash, SignedManifest};

use super::bound::{
    BUFFERED_BY_ADMITTER_MAX, BUFFERED_MANIFESTS_MAX, PARKED_MAX, REMOVED_ISSUER_GRACE_MS,
    VERSION_JUMP_MAX,
};
use super::view::{self, Standing};
use super::{KnownManifest, Membership, MembershipChange};

/// Why a manifest was rejected with a delivery issue. Other unusable ones are dropped silently.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ManifestRefused {
    /// It belongs to another group.
    #[error("the manifest belongs to another group")]
    OtherGroup,
    /// Its version lies too far above the highest accepted one.
    #[error("manifest version {version} lies too far above {accepted}")]
    VersionJump {
        /// The version.
        version: u64,
        /// The highest accepted version.
        accepted: u64,
    },
}

impl Membership {
    /// Accepts, parks or drops a manifest. The caller must acknowledge its envelope in every case.
    ///
    /// # Errors
    ///
    /// If the manifest should be reported as an `unauthorized` issue. The state is then unchanged.
    pub(crate) fn handle_manifest(
        &mut self,
        author: &SigningPublic,
        manifest: SignedManifest,
        now_ms: u64,
    ) -> Result<(), ManifestRefused> {
        self.check_header(&manifest, self.standing.version)?;
        if self.should_store(author, &manifest, now_ms) {
            let hash = manifest.hash();
            let is_news = self.take(author, manifest);
            if is_news {
                self.refresh(now_ms);
            } else {
                // Even a known manifest can show that its sender needs a hello, or is alive.
                let before = self.standing.clone();
                self.greet_newcomers(&before);
                self.update_merge_timer(now_ms);
            }
            self.answer(author, &hash, is_news);
        }
        Ok(())
    }

    /// Checks group and version, the latter against the highest accepted one.
    pub(super) fn check_header(
        &self,
        manifest: &SignedManifest,
        accepted: u64,
    ) -> Result<(), ManifestRefused> {
        if manifest.group_id() != self.group_id() {
            return Err(ManifestRefused::OtherGroup);
        }
        let version = manifest.version();
        if version > accepted.saturating_add(VERSION_JUMP_MAX) {
            return Err(ManifestRefused::VersionJump { version, accepted });
        }
        Ok(())
    }

    fn should_store(&self, author: &SigningPublic, manifest: &SignedManifest, now_ms: u64) -> bool {
        if self.known.manifests.contains_key(&manifest.hash()) {
            return true;
        }
        // An unknown manifest signed with this device's key was either compacted or forged.
        let is_mine = *manifest.issuer() == self.me.signing;
        !is_mine
            && self.is_issuer_unexpired(manifest.issuer(), now_ms)
            && !self.is_flooding(author, manifest)
    }

    /// Whether new manifests by `issuer` are still processed, which ends 30 days after its removal.
    ///
    /// A key without authority expires with the keys that introduced it. Otherwise a removed device
    /// could chain Sybil keys, each able to remove members for another 30 days. A key with no known
    /// introducer is judged by its manifests alone.
    pub(super) fn is_issuer_unexpired(&self, issuer: &SigningPublic, now_ms: u64) -> bool {
        if self.is_expired(issuer, now_ms) {
            return false;
        }
        let authority = &self.standing.authority;
        let (ended, lasting): (Vec<_>, Vec<_>) = authority
            .iter()
            .partition(|key| self.is_expired(key, now_ms));
        authority.contains(issuer)
            || ended.is_empty()
            || self
                .introduced_by(lasting, |key| !self.is_expired(key, now_ms))
                .contains(issuer)
            || !self.introduced_by(ended, |_| true).contains(issuer)
    }

    /// The keys without authority that the issuers in `first` have listed, directly or through a
    /// chain of such keys. A chain continues only through keys that satisfy `may_introduce`.
    fn introduced_by(
        &self,
        first: Vec<&SigningPublic>,
        may_introduce: impl Fn(&SigningPublic) -> bool,
    ) -> BTreeSet<SigningPublic> {
        let mut listing: BTreeSet<_> = first.into_iter().copied().collect();
        let mut brought = BTreeSet::new();
        loop {
            let before = brought.len();
            for known in self.accepted() {
                // Keys in trusted history count as introduced by the admitter, which sent it.
                let is_history = known.trusted && listing.contains(self.root.issuer());
                if is_history || listing.contains(known.manifest.issuer()) {
                    let listed = known.manifest.members().iter().map(|m| m.keys.signing);
                    brought.extend(listed.filter(|key| !self.standing.authority.contains(key)));
                }
            }
            if brought.len() == before {
                return brought;
            }
            listing.extend(brought.iter().filter(|key| may_introduce(key)));
        }
    }

    fn has_tombstone(&self, key: &SigningPublic) -> bool {
        self.known.tombs.contains_key(key)
    }

    /// Whether `key` was removed and its grace period has ended.
    fn is_expired(&self, key: &SigningPublic, now_ms: u64) -> bool {
        let tomb = self.known.tombs.get(key);
        tomb.is_some_and(|tomb| now_ms.saturating_sub(tomb.since_ms) > REMOVED_ISSUER_GRACE_MS)
    }

    fn accepted(&self) -> impl Iterator<Item = &KnownManifest> {
        let accepted = self.standing.accepted.iter();
        accepted.filter_map(|hash| self.known.manifests.get(hash))
    }

    /// Whether a non-member sent a manifest that would be parked, with the limit already reached.
    ///
    /// A manifest that would be accepted is exempt, so that a flood can't block the hello of a
    /// member that this device doesn't know yet.
    fn is_flooding(&self, author: &SigningPublic, manifest: &SignedManifest) -> bool {
        if self.parked() < PARKED_MAX || self.view().contains_key(author) {
            return false;
        }
        let mut trial = self.known.clone();
        trial.apply(&MembershipChange::ManifestStored {
            manifest: manifest.clone(),
            trusted: self.is_history(author, manifest),
        });
        let (standing, _) = view::compute(&trial, &self.me.signing);
        !standing.accepted.contains(&manifest.hash())
    }

    fn parked(&self) -> usize {
        let known = self.known.manifests.len();
        known.saturating_sub(self.standing.accepted.len())
    }

    /// Stores the manifests that were buffered while this device waited for its admission.
    pub(super) fn take_buffered(&mut self, buffered: Vec<(SigningPublic, SignedManifest)>) {
        let accepted = self.root.version();
        let most = BUFFERED_MANIFESTS_MAX.saturating_add(BUFFERED_BY_ADMITTER_MAX);
        for (author, manifest) in buffered.into_iter().take(most) {
            let is_mine = *manifest.issuer() == self.me.signing;
            if !is_mine && self.check_header(&manifest, accepted).is_ok() {
                self.take(&author, manifest);
            }
        }
    }

    /// Stores a manifest and records its sender. Returns whether it is new, or newly trusted.
    fn take(&mut self, author: &SigningPublic, manifest: SignedManifest) -> bool {
        let hash = manifest.hash();
        let trusted = self.is_history(author, &manifest);
        let known = self.known.manifests.get(&hash);
        let is_news = known.is_none_or(|known| trusted && !known.trusted);
        let changes = self.sender_changes(author, &hash, &manifest);
        if is_news {
            self.record(MembershipChange::ManifestStored { manifest, trusted });
        }
        for change in changes {
            self.record(change);
        }
        is_news
    }

    /// Whether `manifest` is trusted as history from before this device joined. It must be older
    /// than the anchor, and either be sent by the admitter or be an ancestor of the anchor.
    ///
    /// A removed admitter loses this trust, or it could get strangers' manifests accepted for ever.
    /// Being trusted as history never gives a manifest's issuer authority.
    pub(super) fn is_history(&self, author: &SigningPublic, manifest: &SignedManifest) -> bool {
        let is_earlier = manifest.version() < self.root.version();
        let is_from_admitter = author == self.root.issuer() && !self.has_tombstone(author);
        is_earlier && (is_from_admitter || self.is_ancestor_of_root(manifest))
    }

    fn is_ancestor_of_root(&self, manifest: &SignedManifest) -> bool {
        let hash = manifest.hash();
        self.known.lineage(&self.root.hash()).contains(&hash)
    }

    /// The updates to the `hello` and `seen` entries of `author`, which sent `manifest`.
    fn sender_changes(
        &self,
        author: &SigningPublic,
        hash: &ManifestHash,
        manifest: &SignedManifest,
    ) -> Vec<MembershipChange> {
        let mut changes = Vec::new();
        if !manifest.lists(author) || *author == self.me.signing {
            return changes;
        }
        if manifest.issuer() != author && !self.known.hello.contains_key(author) {
            changes.push(MembershipChange::HelloStored {
                key: *author,
                manifest: *hash,
            });
        }
        if manifest.lists(&self.me.signing) && self.known.seen.get(author) != Some(hash) {
            changes.push(MembershipChange::SeenStored {
                key: *author,
                manifest: *hash,
            });
        }
        changes
    }

    /// Sends this device's anchor (its admission) once to each member that may not know it.
    ///
    /// Those are the members that the anchor lists, but for the admitter; later every new
    /// member whose admission didn't list this device, and every member whose own anchor
    /// doesn't. The outbox keeps the order per recipient, so the greeting arrives before any
    /// message.
    pub(super) fn greet_newcomers(&mut self, before: &Standing) {
        if self.root.parent().is_none() || self.is_removed() {
            return;
        }
        let ungreeted = self.view().iter().filter(|(key, _)| {
            **key != self.me.signing
                && *key != self.root.issuer()
                && !self.known.hello_sent.contains(key)
                && (self.is_anchored_without_me(key) || self.is_news_to(key, before))
        });
        let ungreeted: Vec<_> = ungreeted.map(|(_, member)| member.keys).collect();
        for keys in ungreeted {
            self.send(keys, self.root.clone());
            self.record(MembershipChange::HelloSent { key: keys.signing });
        }
    }

    /// Whether `key` has just entered the view, and its admission may not have listed this device.
    fn is_news_to(&self, key: &SigningPublic, before: &Standing) -> bool {
        let is_new = !before.view.contains_key(key);
        is_new && (self.root.lists(key) || !self.was_admitted_beside_me(key))
    }

    /// Whether a member greeted with an anchor that doesn't list this device.
    fn is_anchored_without_me(&self, key: &SigningPublic) -> bool {
        let hello = self.known.hello.get(key);
        let anchor = hello.and_then(|hash| self.known.manifest(hash));
        anchor.is_some_and(|anchor| !anchor.lists(&self.me.signing))
    }

    /// Whether a manifest that admitted `key` also lists this device.
    pub(super) fn was_admitted_beside_me(&self, key: &SigningPublic) -> bool {
        self.admissions(key)
            .any(|(_, manifest)| manifest.lists(&self.me.signing))
    }

    /// The accepted manifests that list `key`, and have either no parent or a known one without it.
    pub(super) fn admissions(
        &self,
        key: &SigningPublic,
    ) -> impl Iterator<Item = (&ManifestHash, &SignedManifest)> {
        let accepted = self.standing.accepted.iter();
        accepted
            .filter_map(|hash| Some((hash, self.known.manifest(hash)?)))
            .filter(|(_, manifest)| manifest.lists(key))
            .filter(|(_, manifest)| match manifest.parent() {
                Some(parent) => self.known.manifest(&parent).is_some_and(|p| !p.lists(key)),
                None => true,
            })
    }
}
