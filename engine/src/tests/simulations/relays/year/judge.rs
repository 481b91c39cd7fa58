//! The rules for the end of a year. They apply to any two up-to-date members that share a relay.
//!
//! - They agree on the members and their names, the group's name, the timer and the relays.
//! - If one of them knows of a removal, neither seals anything but that removal for its device.
//! - Each text that one still has was shown by the other, or its author shows it as failed.
//! - If a restore has taken a text away, its device has an issue, and its author no receipt.
//! - Once they are idle, they push nothing but the renewals of their lists of relays.
//!
//! Besides, no device loses its membership unless a user wanted that, and no text is shown as
//! delivered unless it was. [`super::exceptions`] has the cases that the product doesn't promise.

use std::collections::{BTreeMap, BTreeSet};

use crate::core::group::issue::DeliveryIssue;
use crate::core::group::message::DeliveryState;
use crate::core::group::relays::relay_list::ListedState;
use crate::core::group::step::{Change, Push};
use crate::tests::simulations::relays::judge::{Pair, number_of};
use crate::tests::simulations::relays::scenario::{Node, World};
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::DAY_MS;

/// For how many days an idle group is watched. Whatever is repeated with a backoff shows on each.
const IDLE_DAYS: usize = 6;

/// On how many of them two members may talk, because each renews its list every 25 days.
const RENEWAL_DAYS_MAX: usize = 2;

impl World {
    pub(in crate::tests::simulations::relays) fn record_shown(
        &mut self,
        node: usize,
        change: &Change,
    ) {
        if let Change::MessageStored(row) = change {
            self.ledger.shown.insert((node, number_of(row)));
        }
    }

    pub(in crate::tests::simulations::relays) fn judge_sealing(
        &mut self,
        pair @ (_, to): Pair,
        pushes: &[Push],
    ) -> Verdict {
        self.ledger.pushed.insert(pair);
        if self.ledger.barred.contains(&pair)
            && let Some(push) = pushes.iter().find(|push| !self.is_of_removal(push))
        {
            let what = self.describe(to, &push.envelope);
            return Err(format!("{what} is sealed for a removed device"));
        }
        Ok(())
    }

    pub(super) fn bar_removed_devices(&mut self) {
        let alone = self.survivors().into_iter().map(|node| (node, node));
        for (node, witness) in alone.chain(self.judged_pairs()) {
            for removed in 0..self.nodes.len() {
                if self.nodes[witness].knows_removal_of(&self.nodes[removed]) {
                    self.ledger.barred.insert((node, removed));
                }
            }
        }
    }

    pub(super) fn judge_shared_state(&mut self) -> Verdict {
        let survivors = self.survivors();
        for node in 0..self.nodes.len() {
            if self.is_in_use(node) && !survivors.contains(&node) {
                return Err(format!("d{node} is no member, although nobody removed it"));
            }
        }
        for (a, b) in self.surviving_pairs().into_iter().filter(|(a, b)| a < b) {
            if let Some(exception) = self.exception((a, b)) {
                self.count(exception);
                continue;
            }
            self.count("pairs compared");
            let relays = self.comparable_relays((a, b));
            let [of_a, of_b] = [a, b].map(|node| self.shared_state(node, &relays));
            let mut parts = of_a.into_iter().zip(of_b);
            if let Some(((part, ours), (_, theirs))) = parts.find(|(ours, theirs)| ours != theirs) {
                return Err(format!(
                    "d{a} and d{b} disagree about {part}: {ours} and {theirs}"
                ));
            }
        }
        Ok(())
    }

    fn shared_state(&self, node: usize, relays: &[usize]) -> [(&'static str, String); 5] {
        let device = &self.nodes[node].device;
        let members = device.members().into_iter().chain([device.me()]);
        let names: BTreeMap<usize, String> = members
            .map(|one| (self.node_of(one.keys.noise), one.name.as_str().to_owned()))
            .collect();
        let relays: BTreeMap<usize, ListedState> = (device.group_relays().relays.iter())
            .filter(|relay| !matches!(relay.state, ListedState::Retired | ListedState::Dropped))
            .map(|relay| (self.relay_of(relay.key), relay.state))
            .filter(|(relay, _)| relays.contains(relay))
            .collect();
        [
            ("the members", format!("{:?}", names.keys())),
            ("the members' names", format!("{names:?}")),
            ("the group's name", format!("{:?}", device.group_name())),
            ("the timer", format!("{:?}", device.options().lifetime_s)),
            ("the relays", format!("{relays:?}")),
        ]
    }

    pub(super) fn judge_texts(&mut self) -> Verdict {
        let pairs = self.judged_pairs();
        for from in self.survivors() {
            let rows = self.nodes[from].disk.clone();
            let copies = (rows.rows.iter())
                .flat_map(|(at, row)| row.recipients.iter().map(move |to| (*at, row, to)));
            for (position, row, recipient) in copies {
                let (to, number) = (self.node_of(recipient.keys.noise), number_of(row));
                let copy = (position, recipient.id.clone());
                let lost = |state| format!("d{from}>d{to}: text {number} is lost, but {state}");
                self.count(match rows.deliveries[&copy] {
                    _ if self.ledger.shown.contains(&(to, number)) => "copies that arrived",
                    _ if rows.delivered.contains(&copy) => return Err(lost("delivered")),
                    DeliveryState::Failed(_) => "copies shown as failed",
                    _ if !pairs.contains(&(from, to)) => "copies for devices out of reach",
                    state => return Err(lost(state.code())),
                });
            }
        }
        Ok(())
    }

    /// An author that was restored too uses counters again, which can hide a loss.
    pub(super) fn judge_losses(&mut self) -> Verdict {
        for (from, to) in self.judged_pairs() {
            if self.ledger.restored.contains(&from) {
                continue;
            }
            let (author, member) = (self.nodes[from].disk.clone(), &self.nodes[to]);
            let held = BTreeSet::from_iter(member.disk.rows.values().map(number_of));
            let is_told = member.disk.issues.contains(&DeliveryIssue::StoreRestored);
            let id = member.keys.signing.member_id();
            for (position, row) in author.rows.iter().filter(|(_, row)| row.own) {
                let (number, copy) = (number_of(row), (*position, id.clone()));
                if held.contains(&number) || !self.ledger.shown.contains(&(to, number)) {
                    continue;
                }
                let is_failed = matches!(author.deliveries[&copy], DeliveryState::Failed(_));
                if !is_told || !is_failed || author.delivered.contains(&copy) {
                    return Err(format!(
                        "d{from}>d{to}: a restore took text {number} silently"
                    ));
                }
                self.count("copies that a restore took");
            }
        }
        Ok(())
    }

    pub(super) fn judge_silence(&mut self) -> Verdict {
        self.note(|_| "* the group must be silent".to_owned());
        let mut days: BTreeMap<Pair, usize> = BTreeMap::new();
        for _ in 0..IDLE_DAYS {
            self.ledger.pushed.clear();
            self.pass(DAY_MS + DAY_MS / 4)?;
            for pair in &self.ledger.pushed {
                *days.entry(*pair).or_default() += 1;
            }
        }
        days.retain(|_, days| *days > RENEWAL_DAYS_MAX);
        let pairs = self.judged_pairs();
        for pair @ (from, to) in days.into_keys() {
            if pairs.contains(&pair) {
                return Err(format!("d{from}>d{to}: the traffic never stops"));
            }
            self.count("devices out of reach that are still tried");
        }
        Ok(())
    }

    /// The running, up-to-date members whose removal no running device knows of.
    pub(super) fn survivors(&self) -> Vec<usize> {
        let able = self.able_nodes();
        let is_removed = |node: usize| {
            let mut witnesses = able.iter().map(|witness| &self.nodes[*witness]);
            let other = &self.nodes[node];
            witnesses.any(|witness| witness.knows_removal_of(other) || holds_leave(witness, other))
        };
        let survives = |node: &usize| !is_removed(*node);
        able.iter().copied().filter(survives).collect()
    }

    fn surviving_pairs(&self) -> Vec<Pair> {
        let all = self.survivors();
        let pairs = (all.iter()).flat_map(|from| all.iter().map(|to| (*from, *to)));
        pairs.filter(|(from, to)| from != to).collect()
    }

    pub(super) fn judged_pairs(&self) -> Vec<Pair> {
        let mut pairs = self.surviving_pairs();
        pairs.retain(|pair| self.exception(*pair).is_none());
        pairs
    }
}

/// Whether `witness` has the leave of `other`, which stays parked if it has missed the admission.
fn holds_leave(witness: &Node, other: &Node) -> bool {
    let (key, known) = (&other.keys.signing, witness.disk.membership.iter());
    let mut manifests = known.flat_map(|known| known.manifests.values());
    manifests.any(|of| of.manifest.issuer() == key && !of.manifest.lists(key))
}
