//! The rules of forward secrecy, for a thief who has all traffic and a copy of one device's store.
//!
//! - No text leaves unwrapped once its sender has handled an announcement with a prekey.
//! - A store opens nothing under a prekey whose successor is confirmed or whose member is removed.
//! - After a quiet day, a store opens no earlier wrapper from a member that it can reach.
//! - A store from before that day opens none of that member's later texts.
//!
//! What should be erased is derived from the traffic, not from the device's own state.

use super::Pair;
use crate::Protection;
use crate::core::group::prekeys::Exchange;
use crate::core::group::tests::rows::Rows;
use crate::core::status::Phase;
use crate::tests::simulations::relays::scenario::World;
use crate::tests::simulations::relays::wiretap::Recorded;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::key_log::open;

/// A copy of a device's store.
pub(in crate::tests::simulations::relays) struct Theft {
    node: usize,
    rows: Rows,
}

impl World {
    /// Copies every device's store, and checks that none has a secret that it should have erased.
    pub(in crate::tests::simulations::relays) fn steal_stores(&mut self) -> Verdict<Vec<Theft>> {
        self.note(|_| "* the stores are stolen".to_owned());
        let mut thefts = Vec::new();
        for node in 0..self.nodes.len() {
            let rows = Rows::clone(&self.nodes[node].disk);
            let theft = Theft { node, rows };
            for from in 0..self.nodes.len() {
                self.judge_erasure(&theft, from)?;
            }
            thefts.push(theft);
        }
        Ok(thefts)
    }

    fn judge_erasure(&mut self, theft: &Theft, from: usize) -> Verdict {
        let pair @ (_, to) = (from, theft.node);
        let first_kept = self.first_kept_prekey(pair);
        let blobs = self.scenario.wiretap.blobs.iter();
        for blob in blobs.filter(|blob| blob.pair == pair) {
            if blob.prekey.is_some_and(|place| place < first_kept) {
                self.history.locked += 1;
                if self.opens(theft, blob) {
                    return Err(format!("d{from}>d{to}: a replaced prekey isn't erased"));
                }
            }
        }
        Ok(())
    }

    /// The place of the oldest prekey for the sender that the recipient may still have.
    fn first_kept_prekey(&self, pair @ (from, to): Pair) -> usize {
        let owner = &self.nodes[to];
        match owner.disk.phase {
            Phase::NotJoined => usize::MAX,
            Phase::PendingJoin | Phase::Ending(_) => 0,
            Phase::Member if owner.knows_removal_of(&self.nodes[from]) => usize::MAX,
            Phase::Member => {
                let confirmed = self.handled_announcements(pair).flatten();
                // A restored store may lack the prekey that an announcement confirms.
                let held = confirmed.filter(|place| *place >= owner.prekeys_before_restore);
                held.max().unwrap_or(0)
            }
        }
    }

    /// Returns what each announcement with a prekey confirms, if its recipient has handled it.
    fn handled_announcements(&self, pair: Pair) -> impl Iterator<Item = Option<usize>> {
        let rows = &self.nodes[pair.1].disk;
        let announcements = self.wiretap.announcements.get(&pair).into_iter().flatten();
        announcements.filter_map(|(id, confirms)| rows.has_arrived(id).then_some(*confirms))
    }

    /// Checks the blobs from the place `first` on, which have just been pushed.
    pub(super) fn judge_wrapping(&self, first: usize) -> Verdict {
        for blob in &self.wiretap.blobs[first..] {
            let (from, to) = blob.pair;
            if blob.is_text
                && blob.prekey.is_none()
                && self.handled_announcements((to, from)).next().is_some()
            {
                return Err(format!("d{from}>d{to}: a text leaves unwrapped"));
            }
        }
        Ok(())
    }

    /// Checks that the stores open none of the texts from the place `first` on.
    pub(in crate::tests::simulations::relays) fn judge_healing(
        &self,
        thefts: &[Theft],
        first: usize,
    ) -> Verdict {
        let later = self.wiretap.blobs[first..].iter();
        match self.find_exposed(thefts, later.filter(|blob| blob.is_text)) {
            Some((from, to)) => Err(format!("d{from}>d{to}: a thief isn't shut out")),
            None => Ok(()),
        }
    }

    /// Checks that the stores open none of the wrappers before the place `end`.
    pub(in crate::tests::simulations::relays) fn judge_window(
        &self,
        thefts: &[Theft],
        end: usize,
    ) -> Verdict {
        let earlier = self.wiretap.blobs[..end].iter();
        match self.find_exposed(thefts, earlier.filter(|blob| blob.prekey.is_some())) {
            Some((from, to)) => Err(format!("d{from}>d{to}: a prekey outlives its window")),
            None => Ok(()),
        }
    }

    /// Checks that a member within reach is shown as protected exactly if both are up to date.
    pub(in crate::tests::simulations::relays) fn judge_protection(&self) -> Verdict {
        for pair @ (from, to) in self.pairs() {
            let mut all = self.nodes[from].device.protection(self.clock_ms(from));
            if let Some(shown) = all.remove(&self.nodes[to].keys.signing.member_id())
                && !self.is_stranded(pair)
                && (shown == Protection::Protected) != self.can_rotate(pair)
            {
                return Err(format!("d{from}>d{to}: the protection is {shown:?}"));
            }
        }
        Ok(())
    }

    fn find_exposed<'a>(
        &self,
        thefts: &[Theft],
        blobs: impl Iterator<Item = &'a Recorded>,
    ) -> Option<Pair> {
        let mut pairs = self.pairs();
        pairs.retain(|pair| self.can_rotate(*pair));
        let mut protected = blobs.filter(|blob| pairs.contains(&blob.pair));
        let exposed = protected.find(|blob| thefts.iter().any(|theft| self.opens(theft, blob)));
        exposed.map(|blob| blob.pair)
    }

    fn can_rotate(&self, pair @ (a, b): Pair) -> bool {
        let is_ready = |node: usize, other| self.view_of(node).contains(&other);
        is_ready(a, b) && is_ready(b, a) && !self.is_stranded(pair)
    }

    /// Tries the lasting key and every prekey of a store on a blob for its device.
    fn opens(&self, theft: &Theft, blob: &Recorded) -> bool {
        let (from, to) = blob.pair;
        let author = &self.nodes[from].keys.signing;
        let mut secrets = theft.rows.prekeys.values().flat_map(Exchange::secrets);
        to == theft.node
            && (open(&self.nodes[to].secret, &blob.bytes).is_some()
                || secrets
                    .any(|secret| self.open_wrapper(to, &blob.bytes, author, secret).is_some()))
    }
}
