//! Schedules connection attempts to the addresses of one host (RFC 8305, "Happy Eyeballs").
//!
//! IPv4 and IPv6 addresses alternate. Each attempt starts a short delay after the previous one and
//! runs in parallel with it, or starts immediately when one fails. The caller opens the sockets.

use std::collections::VecDeque;
use std::net::SocketAddr;

/// The attempts to reach one host.
pub(crate) struct Attempts {
    waiting: VecDeque<SocketAddr>,
    running: usize,
    next_ms: u64,
    stagger_ms: u64,
}

impl Attempts {
    /// Creates the schedule. `addresses` must be in the system's order of preference.
    pub(crate) fn new(addresses: Vec<SocketAddr>, stagger_ms: u64, now_ms: u64) -> Self {
        Self {
            waiting: interleave_families(addresses),
            running: 0,
            next_ms: now_ms,
            stagger_ms,
        }
    }

    /// The address to try now, if it is time for one.
    pub(crate) fn next(&mut self, now_ms: u64) -> Option<SocketAddr> {
        if now_ms < self.next_ms {
            return None;
        }
        let address = self.waiting.pop_front()?;
        self.running = self.running.saturating_add(1);
        self.next_ms = now_ms.saturating_add(self.stagger_ms);
        Some(address)
    }

    /// Records that a running attempt failed, which makes the next attempt due immediately.
    pub(crate) fn handle_failed(&mut self, now_ms: u64) {
        self.running = self.running.saturating_sub(1);
        self.next_ms = now_ms;
    }

    /// When the next attempt is due, or `None` if every address has been tried.
    pub(crate) fn next_wakeup(&self) -> Option<u64> {
        (!self.waiting.is_empty()).then_some(self.next_ms)
    }

    /// Whether the attempts on all addresses have failed.
    pub(crate) fn is_over(&self) -> bool {
        self.running == 0 && self.waiting.is_empty()
    }
}

/// Removes duplicates and alternates IPv4 and IPv6, starting with the first address's family.
fn interleave_families(addresses: Vec<SocketAddr>) -> VecDeque<SocketAddr> {
    let mut once = Vec::with_capacity(addresses.len());
    for address in addresses {
        if !once.contains(&address) {
            once.push(address);
        }
    }
    let v6_first = once.first().is_some_and(SocketAddr::is_ipv6);
    let (first, second): (VecDeque<SocketAddr>, VecDeque<SocketAddr>) = once
        .into_iter()
        .partition(|address| address.is_ipv6() == v6_first);
    let (mut first, mut second) = (first.into_iter(), second.into_iter());
    let mut turns = VecDeque::new();
    loop {
        let pair = [first.next(), second.next()];
        if pair == [None, None] {
            return turns;
        }
        turns.extend(pair.into_iter().flatten());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const STAGGER: u64 = 250;

    fn v4(last: u8) -> SocketAddr {
        ([10, 0, 0, last], 1).into()
    }

    fn v6(last: u16) -> SocketAddr {
        ([0xfd00, 0, 0, 0, 0, 0, 0, last], 1).into()
    }

    #[test]
    fn the_families_take_turns_and_the_preferred_one_begins() {
        let order = interleave_families(vec![v6(1), v6(2), v6(3), v4(1), v6(1), v4(2)]);
        assert_eq!(order, [v6(1), v4(1), v6(2), v4(2), v6(3)]);
        let order = interleave_families(vec![v4(1), v6(1)]);
        assert_eq!(order, [v4(1), v6(1)]);
        assert!(interleave_families(Vec::new()).is_empty());
    }

    #[test]
    fn next_attempt_starts_after_the_stagger_or_right_after_a_failure() {
        let mut attempts = Attempts::new(vec![v4(1), v4(2), v4(3)], STAGGER, 1_000);
        assert_eq!(attempts.next(1_000), Some(v4(1)));
        assert_eq!(attempts.next(1_249), None);
        assert_eq!(attempts.next_wakeup(), Some(1_250));
        assert_eq!(attempts.next(1_250), Some(v4(2)));
        attempts.handle_failed(1_300);
        assert_eq!(attempts.next(1_300), Some(v4(3)), "at once");
        assert_eq!(attempts.next_wakeup(), None);
        attempts.handle_failed(1_400);
        assert!(!attempts.is_over());
        attempts.handle_failed(1_500);
        assert!(attempts.is_over());
    }

    #[test]
    fn host_without_addresses_fails_immediately() {
        assert!(Attempts::new(Vec::new(), STAGGER, 0).is_over());
    }

    proptest! {
        /// Each address is tried once and on schedule, and dialling ends only when all have failed.
        #[test]
        fn every_address_is_tried_once_and_in_time(
            hosts in proptest::collection::vec((any::<bool>(), 0..6_u8), 1..12),
            failures in proptest::collection::vec(any::<bool>(), 200),
        ) {
            let addresses: Vec<_> = hosts
                .iter()
                .map(|(is_v6, last)| if *is_v6 { v6((*last).into()) } else { v4(*last) })
                .collect();
            let expected = interleave_families(addresses.clone());
            let mut attempts = Attempts::new(addresses, STAGGER, 0);
            let (mut tried, mut running, mut failed) = (Vec::new(), 0, 0);
            for (step, fails) in (0_u64..).zip(failures) {
                let now_ms = step * 50;
                while let Some(address) = attempts.next(now_ms) {
                    let place = u64::try_from(tried.len()).unwrap();
                    prop_assert!(now_ms <= place * STAGGER + 50);
                    tried.push(address);
                    running += 1;
                }
                if fails && running > 0 {
                    attempts.handle_failed(now_ms);
                    running -= 1;
                    failed += 1;
                }
                prop_assert_eq!(attempts.is_over(), failed == expected.len());
            }
            prop_assert_eq!(tried, expected.into_iter().collect::<Vec<_>>());
        }
    }
}
