//! Reports which members were added or removed, and by whom, for the membership history.

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::GROUP_MEMBERS_MAX;
use sealpost_protocol::manifest::{Member, SignedManifest};

use super::view::{Standing, rank};
use super::{AdmissionDropReason, Attribution, Membership, MembershipEffect};

impl Membership {
    /// Emits effects for the differences between the view in `before` and the current one.
    pub(super) fn report_history(&mut self, before: &Standing, was_removed: bool, now_ms: u64) {
        if before.view == self.standing.view && was_removed == self.is_removed() {
            return;
        }
        self.report_removed(before, now_ms);
        self.report_added(before, now_ms);
        self.effects.push(MembershipEffect::ViewChanged);
        if self.is_removed() && !was_removed && !self.leaves {
            self.effects.push(MembershipEffect::Removed);
        }
    }

    fn report_added(&mut self, before: &Standing, now_ms: u64) {
        let view = self.standing.view.values();
        let mut added: Vec<_> = view
            .filter(|member| !before.view.contains_key(&member.keys.signing))
            .map(|member| (member, self.admitter(&member.keys.signing)))
            .collect();
        // Members of unknown origin come first, and the creator before those whom it admitted.
        added.sort_by_key(|(member, by)| {
            let by = by.as_ref()?;
            Some((by.version, by.issuer != member.keys.signing))
        });
        for (member, by) in added {
            self.effects.push(MembershipEffect::MemberAdded {
                member: member.clone(),
                by,
                seen_ms: now_ms,
            });
        }
    }

    fn report_removed(&mut self, before: &Standing, now_ms: u64) {
        let gone = before.view.values();
        let gone: Vec<_> = gone
            .filter(|member| !self.standing.view.contains_key(&member.keys.signing))
            .collect();
        for member in gone {
            let by = self.remover(&member.keys.signing);
            if self.was_trimmed(&member.keys.signing) {
                self.report_dropped_admission(member);
            }
            self.effects.push(MembershipEffect::MemberRemoved {
                member: member.clone(),
                by,
                seen_ms: now_ms,
            });
        }
    }

    /// Whether this device was removed because concurrent admissions exceeded the member limit.
    #[must_use]
    pub(crate) fn is_admission_dropped(&self) -> bool {
        self.was_trimmed(&self.me.signing)
    }

    /// Whether `key` was removed to trim an overfull group: every manifest that removed it is full
    /// and has another issuer. A user's removal, in contrast, leaves a free slot.
    fn was_trimmed(&self, key: &SigningPublic) -> bool {
        let tomb = self.known.tombs.get(key);
        let removers = tomb.into_iter().flat_map(|tomb| &tomb.removals);
        let known = removers.filter_map(|hash| self.known.manifest(hash));
        let mut known = known.peekable();
        let is_full = |list: &SignedManifest| list.members().len() == GROUP_MEMBERS_MAX;
        known.peek().is_some() && known.all(|list| list.issuer() != key && is_full(list))
    }

    /// Reports a member that was dropped from an overfull group, if this device admitted it.
    fn report_dropped_admission(&mut self, member: &Member) {
        let is_mine = self
            .admissions(&member.keys.signing)
            .any(|(_, manifest)| *manifest.issuer() == self.me.signing);
        if is_mine {
            self.effects.push(MembershipEffect::AdmissionDropped {
                name: member.name.clone(),
                reason: AdmissionDropReason::GroupFull,
            });
        }
    }

    /// The issuer of the earliest manifest that admitted `key`, or of the root for this device.
    fn admitter(&self, key: &SigningPublic) -> Option<Attribution> {
        if *key == self.me.signing {
            return Some(self.attribution(&self.root));
        }
        let counting = self.admissions(key);
        let counting = counting.filter(|(hash, _)| self.standing.counting.contains(hash));
        let first = counting.min_by_key(|(hash, manifest)| rank(hash, manifest));
        first.map(|(_, manifest)| self.attribution(manifest))
    }

    /// The issuer of the earliest stored manifest that removed `key`.
    fn remover(&self, key: &SigningPublic) -> Option<Attribution> {
        let removals = self.known.tombs.get(key)?.removals.iter();
        let known = removals.filter_map(|hash| Some((hash, self.known.manifest(hash)?)));
        let first = known.min_by_key(|(hash, manifest)| rank(hash, manifest));
        first.map(|(_, manifest)| self.attribution(manifest))
    }

    fn attribution(&self, manifest: &SignedManifest) -> Attribution {
        let issuer = *manifest.issuer();
        let listed = self.known.manifests.values();
        let record = self.standing.view.get(&issuer);
        let record = record.or_else(|| {
            let mut listed = listed.filter_map(|known| known.manifest.member(&issuer));
            listed.next()
        });
        Attribution {
            issuer,
            name: record.map(|member| member.name.clone()),
            version: manifest.version(),
        }
    }
}
