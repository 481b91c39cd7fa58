//! The rules that every history must keep.
//!
//! At every step:
//! - A device shows each text once, and each author's texts in the order of writing.
//! - A dropped relay gets only manifests and the list that accompanies a removal.
//! - A batch has one recipient, and goes only to a relay that supports batches.
//! - No delivery issue is raised without a cause.
//!
//! Once the faults have stopped:
//! - Two members that share a reliable relay have all of each other's texts.
//! - Any two members share a relay that delivers, unless a relay was dropped.
//! - The members agree on who they are and on their relays, if any two share one.
//! - Kept copies are deleted, and then nothing is pushed any more.
//!
//! [`secrecy`] has the rules for stolen stores, and [`exceptions`] the cases that the product
//! doesn't promise.

mod exceptions;
mod secrecy;

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::limit::{BATCH_COPIES_MAX, BODY_BYTES_LIMIT_MIN};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::wrapper::WHOLE_OVERHEAD_BYTES_MAX;

pub(super) use self::secrecy::Theft;
use super::scenario::World;
use crate::core::group::message::NewMessage;
use crate::core::group::relays::relay_list::{GroupRelay, ListedState, RelayRole};
use crate::core::group::step::{Change, Push};
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::network::Path;

/// A sender and a recipient.
pub(super) type Pair = (usize, usize);

/// What the devices have committed and pushed.
#[derive(Default)]
pub(super) struct Account {
    /// By number, which is the order of writing.
    texts: BTreeMap<u128, Text>,
    /// The numbers of the texts that the recipient has shown.
    shown: BTreeMap<Pair, BTreeSet<u128>>,
    last_push_ms: BTreeMap<Pair, u64>,
    /// Each admitted device, with its admitter.
    admitted: BTreeMap<usize, usize>,
    removed: BTreeSet<usize>,
    /// The relays that some device has ever regarded as retired or dropped.
    ended: BTreeSet<usize>,
    /// Whether any of those was dropped.
    has_dropped: bool,
    restored: BTreeSet<usize>,
}

struct Text {
    id: MessageId,
    author: usize,
    written_ms: u64,
    /// The recipients to which it is promised.
    recipients: Vec<usize>,
    /// The recipients whose restore may have let later texts pass it.
    overtaken: Vec<usize>,
    is_long: bool,
    may_be_split: bool,
}

pub(super) fn number_of(row: &NewMessage) -> u128 {
    u128::from_be_bytes(row.app_id.expect("every text has an id"))
}

/// The rules for every step.
impl World {
    pub(super) fn judge_change(&mut self, node: usize, change: &Change) -> Verdict {
        match change {
            Change::MessageStored(row) if row.own => self.record_text(node, row),
            Change::MessageStored(row) => return self.judge_shown(node, number_of(row)),
            Change::MembershipNoted(note) if note.by_me => {
                let member = self.node_of(note.member.keys.noise);
                if note.is_added {
                    self.account.admitted.insert(member, node);
                } else {
                    self.account.removed.insert(member);
                }
            }
            Change::RelayListSaved(_) => {
                let routes = self.nodes[node].device.relay_routes().iter();
                for route in routes.filter(|route| route.role != RelayRole::Active) {
                    let relay = self.relay_of(route.key);
                    self.scenario.account.ended.insert(relay);
                    self.scenario.account.has_dropped |= route.role == RelayRole::Dropped;
                }
            }
            Change::IssueAdded { issue, .. } if !self.has_cause(node, issue) => {
                return Err(format!("d{node} raises {} wrongly", issue.code()));
            }
            _ => {}
        }
        Ok(())
    }

    fn record_text(&mut self, author: usize, row: &NewMessage) {
        let all = row.recipients.iter().map(|to| self.node_of(to.keys.noise));
        let text = Text {
            id: row.id,
            author,
            written_ms: self.now_ms,
            recipients: all.collect(),
            overtaken: Vec::new(),
            is_long: row.body.len() > BODY_BYTES_LIMIT_MIN,
            may_be_split: row.body.len() + WHOLE_OVERHEAD_BYTES_MAX > BODY_BYTES_LIMIT_MIN,
        };
        self.account.texts.insert(number_of(row), text);
    }

    fn judge_shown(&mut self, node: usize, number: u128) -> Verdict {
        let text = &self.account.texts[&number];
        let (from, may_be_late) = (text.author, self.may_be_late(text, node));
        let shown = self.account.shown.entry((from, node)).or_default();
        if !shown.insert(number) {
            return Err(format!("d{from}>d{node}: text {number} is shown twice"));
        }
        if shown.last() != Some(&number) && !may_be_late {
            return Err(format!("d{from}>d{node}: text {number} is out of order"));
        }
        Ok(())
    }

    pub(super) fn judge_pushes(&mut self, path: Path, pushes: &[Push]) -> Verdict {
        let recipient = pushes[0].recipient;
        let to = self.node_of(recipient);
        let last_push_ms = &mut self.scenario.account.last_push_ms;
        last_push_ms.insert((path.node, to), self.now_ms);
        let first = self.wiretap.blobs.len();
        for push in pushes {
            self.record_blob((path.node, to), &push.envelope);
        }
        self.judge_wrapping(first)?;
        if self.is_dropped(path)
            && let Some(push) = pushes.iter().find(|push| !self.is_of_removal(push))
        {
            let what = self.describe(to, &push.envelope);
            return Err(format!("{path}: a dropped relay gets {what}"));
        }
        let has_batches = self.relays[path.relay].has_batches;
        let most = if has_batches { BATCH_COPIES_MAX } else { 1 };
        if pushes.len() > most || pushes.iter().any(|push| push.recipient != recipient) {
            return Err(format!("{path}: the relay can't take this batch"));
        }
        Ok(())
    }

    pub(super) fn is_of_removal(&self, push: &Push) -> bool {
        let opened = self.open(push);
        let kind = Body::decode(&opened.body).kind;
        opened.tag == MessageTag::GroupManifest
            || matches!(kind, BodyKind::Control(ControlMessage::Relays(_)))
    }
}

/// The rules for the time after the faults.
impl World {
    pub(super) fn judge_delivery(&mut self, reachable: &[usize]) -> Verdict {
        for pair @ (from, to) in self.pairs() {
            if !self.can_talk(pair, reachable) {
                continue;
            }
            let shown = self.scenario.account.shown.get(&pair);
            for (number, text) in &self.scenario.account.texts {
                if text.author == from && self.is_owed(text, to) {
                    self.history.deliveries += 1;
                    if shown.is_none_or(|shown| !shown.contains(number)) {
                        return Err(format!("d{from}>d{to}: text {number} doesn't arrive"));
                    }
                }
            }
        }
        Ok(())
    }

    pub(super) fn judge_agreement(&self) -> Verdict {
        let (members, pairs) = (self.members(), self.pairs());
        for &pair @ (a, b) in pairs.iter().filter(|_| !self.account.has_dropped) {
            let connects =
                |relay: usize| !self.relays[relay].plan.discards && self.both_use(pair, relay);
            if !(0..self.relays.len()).any(connects) {
                return Err(format!("d{a}>d{b}: they are cut off without a removal"));
            }
        }
        if pairs.iter().any(|pair| self.is_stranded(*pair)) {
            return Ok(());
        }
        if let Some(node) = members.iter().find(|node| self.view_of(**node) != members) {
            return Err(format!("d{node} disagrees about the members {members:?}"));
        }
        match pairs.into_iter().find(|pair| self.lists_differ(*pair)) {
            Some((a, b)) => Err(format!("d{a}>d{b}: their lists of relays differ")),
            None => Ok(()),
        }
    }

    /// Checks that no copy is kept for a member that can confirm it.
    pub(super) fn judge_confirmations(&self) -> Verdict {
        for pair @ (from, to) in self.pairs() {
            if !self.is_stranded(pair) && self.keeps_copy(pair) {
                return Err(format!("d{from}>d{to}: a copy is never confirmed"));
            }
        }
        Ok(())
    }

    /// Checks that members have nothing left to send, not even to removed devices.
    pub(super) fn judge_idleness(&self, since_ms: u64) -> Verdict {
        let members = self.members();
        let is_split = self.pairs().into_iter().any(|pair| self.is_stranded(pair));
        for (&pair @ (from, to), &pushed_ms) in &self.account.last_push_ms {
            let may_go_on = is_split && (!members.contains(&to) || self.is_stranded(pair));
            if !members.contains(&from) || may_go_on {
                continue;
            }
            if pushed_ms >= since_ms {
                return Err(format!("d{from}>d{to}: the traffic never stops"));
            }
            if self.keeps_copy(pair) && !self.may_keep_copy(pair) {
                return Err(format!("d{from}>d{to}: a copy is kept for ever"));
            }
        }
        Ok(())
    }
}

/// The facts that the rules refer to.
impl World {
    /// The founder and the devices that somebody has admitted, unless somebody has removed them.
    pub(super) fn members(&self) -> Vec<usize> {
        (0..self.nodes.len())
            .filter(|node| *node == 0 || self.account.admitted.contains_key(node))
            .filter(|node| !self.account.removed.contains(node))
            .collect()
    }

    /// The members according to one device, including itself.
    pub(super) fn view_of(&self, node: usize) -> Vec<usize> {
        let others = self.nodes[node].device.members();
        let others = others.iter().map(|other| self.node_of(other.keys.noise));
        let view: BTreeSet<usize> = others.chain([node]).collect();
        view.into_iter().collect()
    }

    fn lists_differ(&self, (a, b): Pair) -> bool {
        let state = |node, relay| {
            let state = self.listing(node, relay)?.state;
            (!matches!(state, ListedState::Retired | ListedState::Dropped)).then_some(state)
        };
        (0..self.relays.len())
            .filter(|relay| !self.was_not_told(a, *relay) && !self.was_not_told(b, *relay))
            .any(|relay| state(a, relay) != state(b, relay))
    }

    fn listing(&self, node: usize, relay: usize) -> Option<GroupRelay> {
        let mut relays = self.nodes[node].device.group_relays().relays.into_iter();
        relays.find(|listed| listed.key == self.relays[relay].key())
    }

    fn pairs(&self) -> Vec<Pair> {
        let members = self.members();
        let pairs = (members.iter()).flat_map(|from| members.iter().map(|to| (*from, *to)));
        pairs.filter(|(from, to)| from != to).collect()
    }

    /// Whether the device must regard the relay as dropped: it says so itself, or it knows both who
    /// hosts the relay and that the host was removed.
    pub(super) fn is_dropped(&self, path: Path) -> bool {
        let (node, relay) = (&self.nodes[path.node], &self.relays[path.relay]);
        let other_host = relay.host.filter(|host| *host != path.node);
        let is_host_removed =
            other_host.is_some_and(|host| node.knows_removal_of(&self.nodes[host]));
        node.device.relay_route(relay.key()).is_some_and(|route| {
            route.role == RelayRole::Dropped || (route.host.is_some() && is_host_removed)
        })
    }

    /// Whether the relay works, and both devices know it and haven't dropped it.
    pub(super) fn share(&self, pair: Pair, relay: usize) -> bool {
        self.relays[relay].is_reliable() && self.both_use(pair, relay)
    }

    fn both_use(&self, (a, b): Pair, relay: usize) -> bool {
        let can_use = |node: usize| {
            let route = self.nodes[node]
                .device
                .relay_route(self.relays[relay].key());
            route.is_some_and(|route| route.role != RelayRole::Dropped)
        };
        self.is_serving(relay) && can_use(a) && can_use(b)
    }

    fn is_stranded(&self, pair: Pair) -> bool {
        !self.can_talk(pair, &Vec::from_iter(0..self.relays.len()))
    }

    fn keeps_copy(&self, (from, to): Pair) -> bool {
        let mut copies = self.nodes[from].disk.entries.values();
        copies.any(|recipient| *recipient == self.nodes[to].keys)
    }
}
