//! Where the judge's rules don't apply. `docs/wire/several-relays.md`, `docs/wire/relay-list.md`
//! and `docs/wire/prekeys.md` state each of these limits.

use std::collections::BTreeSet;

use sealpost_engine::core::issue::{DeliveryIssue, SendFailure};
use sealpost_engine::core::message::DeliveryState;
use sealpost_engine::core::status::Phase;
use sealpost_protocol::limit::OUTBOX_LIFE_MS;

use super::{Pair, Text, number_of};
use crate::simulations::Mode;
use crate::simulations::relays::scenario::{Ending, World};

impl World {
    pub(super) fn is_owed(&self, text: &Text, to: usize) -> bool {
        text.recipients.contains(&to) && !self.was_too_large(text, to)
    }

    /// Whether something in the history explains the issue. Junk and lost prekeys explain none.
    pub(super) fn has_cause(&self, node: usize, issue: &DeliveryIssue) -> bool {
        match issue {
            // A join request can be repeated, and a message can overtake its author's admission.
            DeliveryIssue::Unauthorized => true,
            // The run that the backup doesn't know may have left a marker on a relay.
            DeliveryIssue::DeviceCopied => self.account.restored.contains(&node),
            DeliveryIssue::AwayTooLong { .. } => {
                matches!(self.ending, Ending::Absence | Ending::IdleWeeks)
            }
            DeliveryIssue::SendFailed { failure, .. } => match failure {
                SendFailure::TooLarge => {
                    let mut texts = self.account.texts.values();
                    texts.any(|text| text.is_long && Some(&text.id) == issue.message())
                }
                // Changes of the members and the relays can leave a recipient out of reach.
                SendFailure::Expired => !self.has_mishaps,
                SendFailure::Malformed => false,
            },
            _ => false,
        }
    }

    /// Ends the promise for the texts that a restored device wrote or showed after its backup.
    pub(in crate::simulations::relays) fn excuse_restore(&mut self, node: usize) {
        let account = &mut self.scenario.account;
        account.restored.insert(node);
        let kept: BTreeSet<u128> = self.nodes[node].disk.rows.values().map(number_of).collect();
        let texts = account.texts.iter_mut();
        for (number, text) in texts.filter(|(number, _)| !kept.contains(number)) {
            let shown = account.shown.get_mut(&(text.author, node));
            if text.author == node {
                text.recipients.clear();
            } else if shown.is_some_and(|shown| shown.remove(number)) {
                text.recipients.retain(|to| *to != node);
            } else if text.may_be_split || account.restored.contains(&text.author) {
                // The backup may lack the first part of a split wrapper. It may also bring back an
                // erased prekey that a restored author uses, after some wrappers were dropped.
                text.overtaken.push(node);
            }
        }
    }

    /// Whether the author of a long text was told that it has failed.
    fn was_too_large(&self, text: &Text, to: usize) -> bool {
        let member = || self.nodes[to].keys.signing.member_id();
        let failed = Some(DeliveryState::Failed(SendFailure::TooLarge));
        text.is_long && self.nodes[text.author].disk.delivery(&text.id, &member()) == failed
    }

    /// Whether a text that is written now is outside the promise: an old device rejects the texts
    /// of authors that it doesn't know yet, and two old devices need the same home.
    pub(super) fn may_be_lost(&self, (from, to): Pair) -> bool {
        let (author, recipient) = (&self.nodes[from], &self.nodes[to]);
        let defers = match recipient.mode {
            Mode::NoRoster => false,
            Mode::OnDemand => recipient.disk.phase == Phase::PendingJoin,
            _ => true,
        };
        let were_both_old = !self.was_never_old(from) && !self.was_never_old(to);
        (!defers && !self.view_of(to).contains(&from))
            || (were_both_old && author.home != recipient.home)
    }

    /// A kept copy that has expired is sent again if a receipt lacks it. A copy from before an
    /// upgrade can be overtaken once its relay is out of use.
    pub(super) fn may_be_late(&self, text: &Text, to: usize) -> bool {
        let mut homes = self.upgraded_homes((text.author, to));
        !self.is_owed(text, to)
            || text.overtaken.contains(&to)
            || self.now_ms >= text.written_ms + OUTBOX_LIFE_MS
            || (text.unkept.contains(&to) && homes.any(|home| self.account.ended.contains(&home)))
    }

    /// Whether they share one of the `reachable` relays, and each upgraded device's home. Its
    /// queues stay there until a query is answered.
    pub(super) fn can_talk(&self, pair: Pair, reachable: &[usize]) -> bool {
        let works = |relay: usize| reachable.contains(&relay) && self.share(pair, relay);
        reachable.iter().copied().any(works) && self.upgraded_homes(pair).all(works)
    }

    fn upgraded_homes(&self, (a, b): Pair) -> impl Iterator<Item = usize> {
        let nodes = [&self.nodes[a], &self.nodes[b]].into_iter();
        nodes.filter(|node| node.was_upgraded).map(|node| node.home)
    }

    /// Whether nobody is left to tell the device about the relay. Only an admitter passes on the
    /// original server, and only a relay's host or adder says that a device's home depends on it.
    pub(super) fn was_not_told(&self, node: usize, relay: usize) -> bool {
        let Some(listed) = self.listing(node, relay).filter(|listed| listed.is_home) else {
            let missed_it = |(joiner, admitter): (&usize, &usize)| {
                self.nodes[*joiner].home != relay
                    && (!self.was_never_old(*joiner) || self.account.removed.contains(admitter))
            };
            return self.is_original_server(relay) && self.account.admitted.iter().any(missed_it);
        };
        listed.member.is_none()
            && !self.is_original_server(relay)
            && !self.account.removed.is_empty()
    }

    fn is_original_server(&self, relay: usize) -> bool {
        relay == 0 && self.relays[relay].host.is_none()
    }

    /// A copy for a device that can't confirm it waits for every relay, even one that is off.
    pub(super) fn may_keep_copy(&self, (from, to): Pair) -> bool {
        let is_awaited = |relay: usize| {
            let listed = self.listing(from, relay);
            listed.is_some() && !self.is_serving(relay)
        };
        let is_mute = self.nodes[to].mode == Mode::NoRoster || self.account.removed.contains(&to);
        is_mute && (0..self.relays.len()).any(is_awaited)
    }

    /// Whether the device has run the current release from the start.
    pub(super) fn was_never_old(&self, node: usize) -> bool {
        self.nodes[node].is_current() && !self.nodes[node].was_upgraded
    }
}
