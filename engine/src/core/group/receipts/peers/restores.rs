//! Notices that a member, or this device, was restored from an older copy and lacks messages.
//!
//! What a store holds of an author only grows, so holdings that shrink reveal a restore. A thief
//! with an old copy looks the same, so no text is resent until the user agrees. If the store that a
//! restore has replaced comes back, two copies are used in turns. The rules are in `docs/wire/gaps.md`.

use std::ops::RangeInclusive;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{Action, Receipt};
use sealpost_protocol::copy_control::{self, Holdings};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::SigningPublic;

use super::{Peer, Peers};
use crate::core::group::context::Context;
use crate::core::group::inbox;
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::receipts::counters::Counters;
use crate::core::group::step::{Change, Effect, Lookup};

/// How many ranges of counters are stored in each set.
const RANGES_MAX: usize = 256;

/// What one member has and lacks of this device's messages.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Losses {
    /// The counters in the member's latest holdings, and in its receipts since.
    #[prost(message, required, tag = "1")]
    held: Counters,
    /// The highest sequence number among its holdings and receipts.
    #[prost(uint64, tag = "2")]
    sequence: u64,
    /// The number of the holdings that last revealed a restore of the member.
    #[prost(uint64, tag = "3")]
    restored_sequence: u64,
    /// The counters that the member lacks, although its receipts have passed them.
    #[prost(message, required, tag = "4")]
    lacking: Counters,
    /// Whether the user has yet to decide about them.
    #[prost(bool, tag = "5")]
    is_asking: bool,
    /// The last restore of this device that the member has reported.
    #[prost(uint64, tag = "6")]
    reported_sequence: u64,
    /// The highest number of the store that the member's last restore replaced.
    #[prost(uint64, tag = "7")]
    replaced_sequence: u64,
    /// The first number that the restored store used. Those in between are the replaced store's.
    #[prost(uint64, tag = "8")]
    resumed_sequence: u64,
    /// The number of the holdings that last revealed two copies of the member.
    #[prost(uint64, tag = "9")]
    copied_sequence: u64,
    /// The last copy of this device that the member has reported.
    #[prost(uint64, tag = "10")]
    reported_copy_sequence: u64,
    /// The number of the member's latest holdings.
    #[prost(uint64, tag = "11")]
    holdings_sequence: u64,
}

impl Losses {
    /// Whether the member sent this envelope before it was restored.
    pub(super) const fn is_void(&self, sequence: u64) -> bool {
        sequence < self.restored_sequence
    }

    /// Records a receipt, and returns the lacking counters that it confirms.
    pub(super) fn handle_receipt(
        &mut self,
        receipt: &Receipt,
        sequence: u64,
    ) -> Vec<RangeInclusive<u64>> {
        self.sequence = self.sequence.max(sequence);
        let mut found = Vec::new();
        for range in &receipt.ranges {
            self.held.insert(range.first..=range.last);
            found.extend(self.lacking.remove(range.first..=range.last));
        }
        self.held.drop_to(RANGES_MAX);
        self.is_asking &= !self.lacking.is_empty();
        found
    }

    pub(super) fn note_lacking(&mut self, counters: RangeInclusive<u64>) {
        self.lacking.insert(counters);
        self.lacking.fill_to(RANGES_MAX);
    }

    /// Applies holdings, and returns the counters that the member has lost if it was restored.
    fn handle_holdings(&mut self, new: &Holdings, sequence: u64) -> Option<Counters> {
        if sequence <= self.sequence {
            return None;
        }
        let (pairs, _) = new.counters.as_chunks();
        let held = Counters::of(pairs.iter().map(|&[first, last]| first..=last));
        let mut lost = std::mem::replace(&mut self.held, held);
        let mut only_replaced = self.lacking.clone();
        lost.ranges()
            .for_each(|range| drop(only_replaced.remove(range)));
        self.held
            .ranges()
            .for_each(|range| drop(lost.remove(range)));
        // A receipt of the restored store may have arrived before its holdings.
        let seen = [&mut self.sequence, &mut self.holdings_sequence];
        let mut seen = seen
            .map(|last| std::mem::replace(last, sequence))
            .into_iter();
        let forgotten = seen.find(|last| new.found_sequence < *last && *last < new.first_sequence);
        if lost.is_empty() && forgotten.is_none() {
            return None;
        }
        // No earlier state of the current store has the replaced one's messages or numbers.
        let mut ranges = self.held.ranges();
        if ranges.any(|range| !only_replaced.remove(range).is_empty())
            || (self.replaced_sequence..self.resumed_sequence).contains(&new.found_sequence)
        {
            self.copied_sequence = sequence;
        }
        (self.replaced_sequence, self.resumed_sequence) =
            forgotten.map_or((0, 0), |last| (last, new.first_sequence.min(sequence)));
        self.restored_sequence = sequence;
        self.is_asking |= !lost.is_empty();
        Some(lost)
    }
}

impl Peers {
    /// Returns the holdings for a query or an answer to `to`.
    pub(crate) fn holdings_for(&self, cx: &Context, to: &SigningPublic) -> Option<Holdings> {
        let (peer, (found_sequence, first_sequence)) = (self.peers.get(to)?, cx.identity.skipped());
        let ranges = peer.incoming.held.ranges();
        Some(Holdings {
            counters: ranges.flat_map(|of| [*of.start(), *of.end()]).collect(),
            found_sequence,
            first_sequence,
            restored_sequence: peer.losses.restored_sequence,
            copied_sequence: peer.losses.copied_sequence,
        })
    }

    /// Raises `storeRestored` if a member's query or answer shows that this store is an older copy,
    /// and `deviceCopied` if the member has heard from another one in between.
    pub(crate) fn check_own_store(&mut self, cx: &mut Context, from: &OpenedEnvelope, now_ms: u64) {
        let reported = Holdings::of_body(&from.body).unwrap_or_default();
        let is_news =
            |known: &mut u64, number: u64| number > std::mem::replace(known, number.max(*known));
        let news = self.change(&from.author, |Peer { losses, .. }| {
            (
                is_news(&mut losses.reported_sequence, reported.restored_sequence),
                is_news(&mut losses.reported_copy_sequence, reported.copied_sequence),
            )
        });
        let (is_reported, is_copied) = news.unwrap_or_default();
        if is_copied {
            inbox::raise(DeliveryIssue::DeviceCopied, now_ms, &mut cx.step);
        }
        let (seen, (found, first)) = (
            copy_control::highest_sequence(&from.body),
            cx.identity.skipped(),
        );
        let is_foreign = (found < seen && seen < first) || seen > cx.identity.last_sequence();
        if (is_foreign || is_reported) && !self.has_reported_restore {
            self.has_reported_restore = true;
            inbox::raise(DeliveryIssue::StoreRestored, now_ms, &mut cx.step);
        }
    }

    /// Shows the messages as failed that a member's query or answer no longer lists.
    pub(crate) fn check_holdings(
        &mut self,
        cx: &mut Context,
        from: &OpenedEnvelope,
        lookup: &impl Lookup,
    ) {
        let Some(holdings) = Holdings::of_body(&from.body) else {
            return;
        };
        let (member, oldest) = (from.author.member_id(), self.oldest_resendable());
        let unused = self.last_counter().saturating_add(1)..=u64::MAX;
        self.change(&from.author, |peer| {
            let Some(mut lost) = peer.losses.handle_holdings(&holdings, from.sequence) else {
                return;
            };
            lost.remove(unused);
            // The query tells the member, which may have nothing else to hear of.
            peer.clock.request_probe();
            for counters in lost.ranges() {
                peer.losses.note_lacking(counters.clone());
                cx.save(Change::DeliveriesLost(member.clone(), counters));
            }
            let mut first_lost = None;
            for counter in lost.from(oldest) {
                let Ok(Some(written)) = lookup.written(counter, &member) else {
                    continue;
                };
                first_lost = first_lost.or(written.id.filter(|_| written.is_in_audience));
                // These take texts away, and so are of no use to a thief.
                if let BodyKind::Action(Action::Delete { .. } | Action::Expire { .. }) =
                    Body::decode(&written.message.body).kind
                {
                    peer.undelivered.insert(counter);
                    peer.undelivered.is_due = true;
                }
            }
            // The member's issue lists them all, so this one is only an event.
            let failure = SendFailure::Lost;
            let issue = first_lost.map(|message| DeliveryIssue::SendFailed { message, failure });
            cx.step.effects.extend(issue.map(Effect::Raise));
        });
    }

    /// Returns the counters that a member has lost, while the user is asked about them.
    pub(crate) fn lost_counters(&self, member: &SigningPublic) -> Vec<RangeInclusive<u64>> {
        let peer = self.peers.get(member).filter(|peer| peer.losses.is_asking);
        Vec::from_iter(peer.into_iter().flat_map(|of| of.losses.lacking.ranges()))
    }

    /// Takes the user's decision about what a member has lost.
    pub(crate) fn decide_lost(&mut self, member: &SigningPublic, resends: bool) {
        let oldest = self.oldest_resendable();
        self.change(member, |peer| {
            peer.losses.is_asking = false;
            for counter in peer.losses.lacking.from(oldest).filter(|_| resends) {
                peer.undelivered.insert(counter);
                peer.undelivered.is_due = true;
            }
        });
    }
}
