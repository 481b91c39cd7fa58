//! Decides when to reconnect after this computer's IP addresses have changed.
//!
//! A new address may offer a new route, so connections in backoff retry immediately. After an
//! address is lost, any connection may be dead, so all are reopened. Nothing is reported while the
//! computer has no address at all.
//!
//! However fast the network flaps, at most one change is reported per [`CHANGES_APART_MS`]. A
//! change within that interval is reported later, not lost.

use std::collections::BTreeSet;
use std::net::IpAddr;

/// The minimum interval between two reported changes.
pub(crate) const CHANGES_APART_MS: u64 = 5_000;

/// How connections should react to a network change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NetworkChange {
    /// Connections in backoff retry immediately.
    Hurry,
    /// Every connection is closed and reopened.
    Renew,
}

/// An address of this computer, with its interface.
pub(crate) type Uplink = (String, IpAddr);

/// Tracks this computer's addresses from one poll to the next.
#[derive(Debug)]
pub(crate) struct Uplinks {
    seen: BTreeSet<Uplink>,
    has_lost: bool,
    due: Option<NetworkChange>,
    reported_ms: Option<u64>,
}

impl Uplinks {
    pub(crate) const fn new(seen: BTreeSet<Uplink>) -> Self {
        Self {
            seen,
            has_lost: false,
            due: None,
            reported_ms: None,
        }
    }

    /// Records that the process was suspended, as in system sleep, so any connection may be dead.
    pub(crate) const fn handle_suspend(&mut self) {
        self.has_lost = true;
    }

    /// Records the current addresses and returns the change to report, if any. `at_ms` must come
    /// from a monotonic clock.
    pub(crate) fn handle_poll(
        &mut self,
        now: BTreeSet<Uplink>,
        at_ms: u64,
    ) -> Option<NetworkChange> {
        let has_gained = !now.is_subset(&self.seen);
        self.has_lost |= !self.seen.is_subset(&now);
        self.seen = now;
        if self.has_lost && !self.seen.is_empty() {
            self.has_lost = false;
            self.due = Some(NetworkChange::Renew);
        } else if has_gained {
            self.due = self.due.max(Some(NetworkChange::Hurry));
        }
        let is_early = |reported_ms: u64| at_ms.saturating_sub(reported_ms) < CHANGES_APART_MS;
        if self.seen.is_empty() || self.reported_ms.is_some_and(is_early) {
            return None;
        }
        let due = self.due.take()?;
        self.reported_ms = Some(at_ms);
        Some(due)
    }
}

/// For how many polls after an address change routes are checked, as they may be updated later.
const POLLS_AFTER_CHANGE: u8 = 3;

/// Decides when to check whether open connections would now take a different route.
#[derive(Debug)]
pub(crate) struct RouteChanges {
    seen: BTreeSet<Uplink>,
    polls: u8,
}

impl RouteChanges {
    pub(crate) const fn new(seen: BTreeSet<Uplink>) -> Self {
        Self { seen, polls: 0 }
    }

    /// Records the current addresses, and returns whether the routes should be checked now.
    pub(crate) fn handle_poll(&mut self, now: BTreeSet<Uplink>) -> bool {
        if self.seen != now {
            self.seen = now;
            self.polls = POLLS_AFTER_CHANGE;
        }
        let should_check = self.polls > 0;
        self.polls = self.polls.saturating_sub(1);
        should_check
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn uplinks(names: &[&str]) -> BTreeSet<Uplink> {
        let address = |last: usize| IpAddr::from([192, 168, 1, u8::try_from(last).unwrap()]);
        let named = |name: &&str| ((*name).to_owned(), address(name.len()));
        names.iter().map(named).collect()
    }

    /// The changes that are reported for a series of polls, each a time in seconds and interfaces.
    fn reported(polls: &[(u64, &[&str])]) -> Vec<(u64, NetworkChange)> {
        let (first, rest) = polls.split_first().unwrap();
        let mut watch = Uplinks::new(uplinks(first.1));
        rest.iter()
            .filter_map(|(at_s, names)| {
                let change = watch.handle_poll(uplinks(names), at_s * 1_000)?;
                Some((*at_s, change))
            })
            .collect()
    }

    #[test]
    fn lost_address_causes_a_reconnect_only_once_a_network_is_up() {
        use NetworkChange::{Hurry, Renew};
        for (polls, expected) in [
            (&[(0, &["a"][..]), (3, &["a"]), (6, &["a"])][..], &[][..]),
            (&[(0, &["a"]), (3, &[]), (9, &[])], &[]),
            (&[(0, &["a"]), (3, &[]), (60, &["a"])], &[(60, Renew)]),
            // The address is replaced between two polls.
            (&[(0, &["a"]), (3, &["bb"])], &[(3, Renew)]),
            // The cable is unplugged, and Wi-Fi stays up.
            (&[(0, &["a", "bb"]), (3, &["bb"])], &[(3, Renew)]),
            // A new address doesn't disturb working connections.
            (&[(0, &[]), (3, &["a"])], &[(3, Hurry)]),
            (&[(0, &["a"]), (3, &["a", "bb"])], &[(3, Hurry)]),
        ] {
            assert_eq!(reported(polls), expected, "{polls:?}");
        }
    }

    #[test]
    fn flapping_is_rate_limited_and_the_last_change_is_reported() {
        let on: &[&str] = &["a"];
        // First the only network flaps, then a tunnel next to a stable network.
        for (on, off) in [(on, &[][..]), (&["a", "tun"], on)] {
            let mut polls: Vec<(u64, &[&str])> = vec![(0, on)];
            for second in 1..=60 {
                polls.push((second, if second % 2 == 0 { on } else { off }));
            }
            let changes = reported(&polls);
            assert!((10..=12).contains(&changes.len()), "{changes:?}");
            for pair in changes.windows(2) {
                assert!(pair[1].0 - pair[0].0 >= CHANGES_APART_MS / 1_000);
            }
        }
        // A change that comes too soon after the last report is reported later.
        let late = reported(&[
            (0, on),
            (1, &[]),
            (2, on),
            (3, &[]),
            (4, on),
            (5, on),
            (7, on),
        ]);
        assert_eq!(late, [(2, NetworkChange::Renew), (7, NetworkChange::Renew)]);
    }

    #[test]
    fn suspended_process_reconnects_once_a_network_is_up() {
        let mut watch = Uplinks::new(uplinks(&["a"]));
        watch.handle_suspend();
        assert_eq!(watch.handle_poll(uplinks(&[]), 200_000), None);
        let renew = Some(NetworkChange::Renew);
        assert_eq!(watch.handle_poll(uplinks(&["a"]), 203_000), renew);
        assert_eq!(watch.handle_poll(uplinks(&["a"]), 303_000), None, "once");
    }

    #[test]
    fn routes_are_checked_only_after_an_address_change() {
        let mut route_changes = RouteChanges::new(uplinks(&["a"]));
        let mut poll = |names: &[&str]| route_changes.handle_poll(uplinks(names));
        assert!((0..100).all(|_| !poll(&["a"])));
        let polls = [&["a", "bb"][..]; 5].map(&mut poll);
        assert_eq!(polls, [true, true, true, false, false]);
        assert!(poll(&["bb"]), "one that went is a change, too");
    }
}
