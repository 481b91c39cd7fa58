//! When the network around this computer changed so that connections are to be made anew.
//!
//! Owns one rule: what to do after the list of addresses changed. Pure: it is given the list
//! and the time, and answers. An address that is new may be a way that wasn't there before, and
//! whoever waits tries at once; where one went and something is there again, nobody can tell
//! which connections live, and all are made anew. A network that is gone says nothing: it may
//! come back as it was.
//!
//! Invariant: however fast the network goes to and fro, something is told at most once in
//! [`CHANGES_APART_MS`], and what happened in between isn't forgotten.

use std::collections::BTreeSet;
use std::net::IpAddr;

/// How far apart two changes are told at least.
pub(crate) const CHANGES_APART_MS: u64 = 5_000;

/// What to do about the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NetworkChange {
    /// Whoever waits before trying again tries now.
    Hurry,
    /// Every connection is made anew.
    Renew,
}

/// An address of this computer, with its interface.
pub(crate) type Uplink = (String, IpAddr);

/// The addresses by which this computer is in networks.
#[derive(Debug)]
pub(crate) struct Uplinks {
    seen: BTreeSet<Uplink>,
    has_lost: bool,
    due: Option<NetworkChange>,
    reported_ms: Option<u64>,
}

impl Uplinks {
    /// Begins with these.
    pub(crate) const fn new(seen: BTreeSet<Uplink>) -> Self {
        Self {
            seen,
            has_lost: false,
            due: None,
            reported_ms: None,
        }
    }

    /// The process stood still for a while, as in a sleep of the computer: nobody can tell which
    /// connections live.
    pub(crate) const fn handle_stillness(&mut self) {
        self.has_lost = true;
    }

    /// The addresses as they are now, on a clock that only goes forward.
    pub(crate) fn handle_look(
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

/// For how many looks after a change the routes of connections are looked at: a route follows its
/// address.
const LOOKS_AFTER_CHANGE: u8 = 3;

/// Says when a connection may have to take another route, by what it may go by.
#[derive(Debug)]
pub(crate) struct RouteChanges {
    seen: BTreeSet<Uplink>,
    looks: u8,
}

impl RouteChanges {
    /// Begins with these.
    pub(crate) const fn new(seen: BTreeSet<Uplink>) -> Self {
        Self { seen, looks: 0 }
    }

    /// What there is now; answers whether the ways are to be looked at.
    pub(crate) fn handle_look(&mut self, now: BTreeSet<Uplink>) -> bool {
        if self.seen != now {
            self.seen = now;
            self.looks = LOOKS_AFTER_CHANGE;
        }
        let is_restless = self.looks > 0;
        self.looks = self.looks.saturating_sub(1);
        is_restless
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

    /// What is told of networks as they are at these seconds.
    fn told(looks: &[(u64, &[&str])]) -> Vec<(u64, NetworkChange)> {
        let (first, rest) = looks.split_first().unwrap();
        let mut watch = Uplinks::new(uplinks(first.1));
        rest.iter()
            .filter_map(|(at_s, names)| {
                let change = watch.handle_look(uplinks(names), at_s * 1_000)?;
                Some((*at_s, change))
            })
            .collect()
    }

    #[test]
    fn a_network_that_comes_back_renews_and_one_that_is_gone_says_nothing() {
        use NetworkChange::{Hurry, Renew};
        for (looks, expected) in [
            (&[(0, &["a"][..]), (3, &["a"]), (6, &["a"])][..], &[][..]),
            (&[(0, &["a"]), (3, &[]), (9, &[])], &[]),
            (&[(0, &["a"]), (3, &[]), (60, &["a"])], &[(60, Renew)]),
            // Another address, from one look to the next.
            (&[(0, &["a"]), (3, &["bb"])], &[(3, Renew)]),
            // The cable went, the Wi-Fi stays.
            (&[(0, &["a", "bb"]), (3, &["bb"])], &[(3, Renew)]),
            // A way that wasn't there: what works goes on working.
            (&[(0, &[]), (3, &["a"])], &[(3, Hurry)]),
            (&[(0, &["a"]), (3, &["a", "bb"])], &[(3, Hurry)]),
        ] {
            assert_eq!(told(looks), expected, "{looks:?}");
        }
    }

    #[test]
    fn a_network_that_goes_to_and_fro_makes_no_storm_and_its_last_change_counts() {
        let on: &[&str] = &["a"];
        // The only network, and a tunnel beside one that stays.
        for (on, off) in [(on, &[][..]), (&["a", "tun"], on)] {
            let mut looks: Vec<(u64, &[&str])> = vec![(0, on)];
            for second in 1..=60 {
                looks.push((second, if second % 2 == 0 { on } else { off }));
            }
            let changes = told(&looks);
            assert!((10..=12).contains(&changes.len()), "{changes:?}");
            for pair in changes.windows(2) {
                assert!(pair[1].0 - pair[0].0 >= CHANGES_APART_MS / 1_000);
            }
        }
        // It came back too early after the last one told, and stays: that is told later.
        let late = told(&[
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
    fn a_process_that_stood_still_renews_once_a_network_is_there() {
        let mut watch = Uplinks::new(uplinks(&["a"]));
        watch.handle_stillness();
        assert_eq!(watch.handle_look(uplinks(&[]), 200_000), None);
        let renew = Some(NetworkChange::Renew);
        assert_eq!(watch.handle_look(uplinks(&["a"]), 203_000), renew);
        assert_eq!(watch.handle_look(uplinks(&["a"]), 303_000), None, "once");
    }

    #[test]
    fn ways_are_looked_at_after_a_change_and_not_while_nothing_changes() {
        let mut route_changes = RouteChanges::new(uplinks(&["a"]));
        let mut look = |names: &[&str]| route_changes.handle_look(uplinks(names));
        assert!((0..100).all(|_| !look(&["a"])));
        let looks = [&["a", "bb"][..]; 5].map(&mut look);
        assert_eq!(looks, [true, true, true, false, false]);
        assert!(look(&["bb"]), "one that went is a change, too");
    }
}
