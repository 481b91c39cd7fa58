//! Where the judge's rules don't apply. `docs/wire/several-relays.md`, `docs/wire/relay-list.md`
//! and `docs/wire/prekeys.md` state each of these limits.

use std::collections::BTreeSet;

use sealpost_protocol::limit::OUTBOX_LIFE_MS;

use super::{Pair, Text, number_of};
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::message::DeliveryState;
use crate::tests::simulations::relays::scenario::{Ending, World};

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
            DeliveryIssue::DeviceCopied | DeliveryIssue::StoreRestored => {
                self.account.restored.contains(&node)
            }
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
                SendFailure::Malformed | SendFailure::Lost => false,
            },
            _ => false,
        }
    }

    /// Ends the promise for the texts that a restored device wrote or showed after its backup.
    pub(in crate::tests::simulations::relays) fn excuse_restore(&mut self, node: usize) {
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

    /// A kept copy that has expired is sent again if a receipt lacks it.
    pub(super) fn may_be_late(&self, text: &Text, to: usize) -> bool {
        !self.is_owed(text, to)
            || text.overtaken.contains(&to)
            || self.now_ms >= text.written_ms + OUTBOX_LIFE_MS
    }

    /// Whether they share one of the `reachable` relays.
    pub(super) fn can_talk(&self, pair: Pair, reachable: &[usize]) -> bool {
        reachable.iter().any(|relay| self.share(pair, *relay))
    }

    /// Whether nobody is left to tell the device about the relay. Only an admitter passes on the
    /// original server, and only a relay's host or adder says that a device's home depends on it.
    pub(super) fn was_not_told(&self, node: usize, relay: usize) -> bool {
        let Some(listed) = self.listing(node, relay).filter(|listed| listed.is_home) else {
            let missed_it = |(joiner, admitter): (&usize, &usize)| {
                self.nodes[*joiner].home != relay && self.account.removed.contains(admitter)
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

    /// A copy for a removed device, which confirms nothing, waits for every relay, even one that is off.
    pub(super) fn may_keep_copy(&self, (from, to): Pair) -> bool {
        let is_awaited = |relay: usize| {
            let listed = self.listing(from, relay);
            listed.is_some() && !self.is_serving(relay)
        };
        self.account.removed.contains(&to) && (0..self.relays.len()).any(is_awaited)
    }
}
