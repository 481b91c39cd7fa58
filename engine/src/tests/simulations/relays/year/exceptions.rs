//! Where the rules of a year don't apply. `docs/threat-model-restores.md` states each of these limits.

use std::collections::BTreeSet;
use std::iter::successors;

use crate::core::group::contact::MemberIssue;
use crate::tests::simulations::relays::judge::Pair;
use crate::tests::simulations::relays::scenario::World;

impl World {
    /// Why nothing is promised to these two members, if so.
    pub(super) fn exception(&self, (a, b): Pair) -> Option<&'static str> {
        if !self.share_any((a, b)) {
            Some("pairs without a common relay")
        } else if self.is_forgotten_guest(a, b) || self.is_forgotten_guest(b, a) {
            Some("pairs split by a forgotten admission")
        } else if self.contacts(a, b).is_empty() && self.contacts(b, a).is_empty() {
            Some("pairs that no present member connects")
        } else {
            None
        }
    }

    /// Leaves out the relay of a member that is out of reach, because only its host restates it,
    /// and the servers of a device about whose departure the members may differ.
    pub(super) fn comparable_relays(&mut self, (a, b): Pair) -> Vec<usize> {
        let (pairs, mut comparable) = (self.judged_pairs(), Vec::new());
        for relay in 0..self.relays.len() {
            let misses = |node: usize, host: usize| {
                node != host && self.view_of(node).contains(&host) && !pairs.contains(&(node, host))
            };
            let is_disputed = (self.ledger.choices.iter()).any(|&(by, server)| {
                server == relay
                    && (self.saw_both_departures(a, by) || self.saw_both_departures(b, by))
            });
            match self.relays[relay].host {
                None if is_disputed => self.count("servers of a device that left and was removed"),
                Some(host) if misses(a, host) || misses(b, host) => {
                    self.count("relays whose host is out of reach")
                }
                Some(host)
                    if self.has_missed_host(a, host, relay)
                        || self.has_missed_host(b, host, relay) =>
                {
                    self.count("home relays of a former member that a device never heard")
                }
                _ => comparable.push(relay),
            }
        }
        comparable
    }

    /// Whether `node` takes a former member's relay for a server. It has joined through that relay
    /// without hearing from the host, or has its list from an admitter that did.
    fn has_missed_host(&self, node: usize, host: usize, relay: usize) -> bool {
        let as_server = |node: usize| {
            let mut routes = self.nodes[node].device.relay_routes().iter();
            routes.find(|of| self.relay_of(of.key) == relay && of.host.is_none())
        };
        let admitters = successors(Some(node), |guest| self.ledger.invited.get(guest).copied());
        !self.view_of(node).contains(&host)
            && as_server(node).is_some()
            && admitters.filter_map(as_server).any(|route| route.is_home)
    }

    /// Whether `node` holds both a leave of `former` and its removal by another device.
    fn saw_both_departures(&self, node: usize, former: usize) -> bool {
        let key = &self.nodes[former].keys.signing;
        self.nodes[node]
            .disk
            .membership
            .as_ref()
            .is_some_and(|known| {
                let removals = known
                    .tombs
                    .get(key)
                    .into_iter()
                    .flat_map(|tomb| &tomb.removals);
                let removals = removals.filter_map(|hash| known.manifests.get(hash));
                BTreeSet::from_iter(removals.map(|of| of.manifest.issuer() == key)).len() == 2
            })
    }

    /// Whether each member that `node` could turn to in the circle of `other` has itself issued, and
    /// forgotten, an admission that leads to `node`. It takes its own manifests only from a member.
    fn is_forgotten_guest(&self, node: usize, other: usize) -> bool {
        let admitter_of = |guest: &usize| self.ledger.invited.get(guest).copied();
        let has_forgotten = |contact: &usize| {
            successors(Some(node), admitter_of)
                .any(|guest| admitter_of(&guest) == Some(*contact) && !self.knows(*contact, guest))
        };
        let contacts = self.contacts(node, other);
        !contacts.is_empty() && contacts.iter().all(has_forgotten)
    }

    /// The members in the circle of `other` to which somebody in the circle of `node` writes.
    fn contacts(&self, node: usize, other: usize) -> BTreeSet<usize> {
        let (ours, mut theirs) = (self.circle(node), self.circle(other));
        theirs.retain(|to| ours.iter().any(|from| self.writes_to((*from, *to))));
        theirs
    }

    /// The members that a device compares its state with, directly or through others.
    fn circle(&self, node: usize) -> BTreeSet<usize> {
        let (survivors, mut circle) = (self.survivors(), BTreeSet::from([node]));
        let talk = |a: usize, b: usize| self.writes_to((a, b)) && self.writes_to((b, a));
        while let Some(next) = (survivors.iter())
            .find(|next| !circle.contains(next) && circle.iter().any(|known| talk(*known, **next)))
        {
            circle.insert(*next);
        }
        circle
    }

    fn writes_to(&self, pair @ (from, to): Pair) -> bool {
        let issues = self.nodes[from].device.member_issues();
        let issue = issues.get(&self.nodes[to].keys.signing.member_id());
        // A device that a member has truly reported as gone must be told nothing.
        let is_held = self.ledger.dismissed.contains(&to)
            && matches!(issue, Some(MemberIssue::ReportedRemoved { .. }));
        self.view_of(from).contains(&to) && self.share_any(pair) && !is_held
    }

    fn share_any(&self, pair: Pair) -> bool {
        (0..self.relays.len()).any(|relay| self.share(pair, relay))
    }
}
