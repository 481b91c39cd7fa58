//! Searches for a listed relay other than home, usually one on another member's computer.
//!
//! Unlike home, such a relay may have no known address, and it is normal for it to be off for
//! hours. So the search queries the network only briefly, and then waits for an announcement.

use std::collections::BTreeMap;

use sealpost_protocol::address::RelayAddress;

use super::{Look, search_delay_ms};
use crate::core::backoff::Backoff;
use crate::core::status::Connection;
use crate::core::timing::{
    FINDING_ANY_PAUSE_FIRST_MS, FINDING_ANY_PAUSE_MAX_MS, FINDING_PAUSE_FIRST_MS,
    FINDING_PAUSE_MAX_MS, QUIET_AFTER_MS,
};

/// The search for one relay. Its times come from a monotonic clock.
#[derive(Default)]
pub(crate) struct StandInFinding {
    /// When the search starts or has started; `None` while the relay isn't missing.
    start_ms: Option<u64>,
    /// The addresses to try, best first.
    candidates: Vec<RelayAddress>,
    backoffs: BTreeMap<RelayAddress, Backoff>,
    /// The backoff of all trials together, which a flood of announcements can't reset.
    shared_backoff: Backoff,
    /// Whether the relay is connected, but at an address with an IPv6 zone.
    is_improving: bool,
}

impl StandInFinding {
    /// Takes the state of the connection, which is `None` while the relay has no address. If that
    /// address has a zone, the search goes on for one that an invitation can name.
    pub(crate) fn handle_connection(
        &mut self,
        connection: Option<Connection>,
        has_zone: bool,
        now_ms: u64,
    ) {
        self.is_improving = has_zone && connection == Some(Connection::Connected);
        let improving = self.is_improving.then_some(0);
        let Some(delay_ms) = improving.or(search_delay_ms(connection)) else {
            self.start_ms = None;
            self.backoffs.clear();
            self.shared_backoff.failures = 0;
            return;
        };
        self.start_ms.get_or_insert(now_ms.saturating_add(delay_ms));
    }

    /// Starts a running search afresh, because what has failed may work in the new network.
    pub(crate) fn handle_network_change(&mut self, now_ms: u64) {
        self.start_ms = self.start_ms.map(|_| now_ms);
        self.backoffs.clear();
    }

    /// Replaces the addresses to try. One that was withdrawn and returns has no backoff of its own.
    pub(crate) fn handle_candidates(&mut self, mut candidates: Vec<RelayAddress>) {
        if self.is_improving {
            candidates.retain(|address| !address.has_zone());
        }
        self.backoffs
            .retain(|address, _| candidates.contains(address));
        self.candidates = candidates;
    }

    pub(crate) const fn is_missing(&self) -> bool {
        self.start_ms.is_some()
    }

    /// Returns the address to try now. The trial counts as failed until a session is up.
    pub(crate) fn next_trial(&mut self, now_ms: u64) -> Option<RelayAddress> {
        let (_, address) = self.next().filter(|(due_ms, _)| *due_ms <= now_ms)?;
        let address = address.clone();
        let backoff = self.backoffs.entry(address.clone()).or_default();
        backoff.fail(FINDING_PAUSE_FIRST_MS, FINDING_PAUSE_MAX_MS, now_ms);
        self.shared_backoff
            .fail(FINDING_ANY_PAUSE_FIRST_MS, FINDING_ANY_PAUSE_MAX_MS, now_ms);
        Some(address)
    }

    /// What the search needs of the mDNS browser.
    pub(crate) fn look(&self, now_ms: u64) -> Look {
        match self
            .start_ms
            .and_then(|start_ms| now_ms.checked_sub(start_ms))
        {
            None => Look::Away,
            Some(..QUIET_AFTER_MS) => Look::Ask,
            Some(_) => Look::Listen,
        }
    }

    /// When a trial becomes due or [`Self::look`] changes, if no other input arrives first.
    pub(crate) fn next_wakeup(&self, now_ms: u64) -> Option<u64> {
        let start_ms = self.start_ms?;
        let looks = [start_ms, start_ms.saturating_add(QUIET_AFTER_MS)];
        let trial = self.next().map(|(due_ms, _)| due_ms);
        looks
            .into_iter()
            .filter(|at_ms| *at_ms > now_ms)
            .chain(trial)
            .min()
    }

    /// The next trial and its time. The address that has been due for longest goes first.
    fn next(&self) -> Option<(u64, &RelayAddress)> {
        let earliest_ms = self
            .start_ms?
            .max(self.shared_backoff.until_ms.unwrap_or(0));
        let due_ms = |address| {
            self.backoffs
                .get(address)
                .and_then(|one| one.until_ms)
                .unwrap_or(0)
        };
        let address = self
            .candidates
            .iter()
            .min_by_key(|address| due_ms(*address))?;
        Some((earliest_ms.max(due_ms(address)), address))
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;

    use super::*;

    fn address(port: u16) -> RelayAddress {
        RelayAddress::new(NoisePublic::from_bytes([7; 32]), "192.168.1.7", port, 1).unwrap()
    }

    #[test]
    fn unknown_address_is_queried_at_once_and_then_only_listened_for() {
        let mut finding = StandInFinding::default();
        finding.handle_connection(None, false, 0);
        assert_eq!(
            (finding.look(0), finding.next_wakeup(0)),
            (Look::Ask, Some(QUIET_AFTER_MS))
        );
        let later = QUIET_AFTER_MS;
        assert_eq!(
            (finding.look(later), finding.next_wakeup(later)),
            (Look::Listen, None)
        );
        finding.handle_network_change(later);
        assert_eq!(finding.look(later), Look::Ask);
    }

    #[test]
    fn relay_that_connects_promptly_is_not_searched_for() {
        let mut finding = StandInFinding::default();
        finding.handle_candidates(vec![address(1)]);
        for (connection, now_ms) in [(Connection::Connecting, 0), (Connection::Connected, 9_000)] {
            finding.handle_connection(Some(connection), false, now_ms);
            assert_eq!(
                (finding.look(now_ms), finding.next_trial(now_ms)),
                (Look::Away, None)
            );
        }
    }

    #[test]
    fn connected_address_with_a_zone_gives_way_to_a_local_one_without() {
        let zoned = RelayAddress::new(*address(1).public_key(), "fe80::1%eth0", 1, 1).unwrap();
        let mut finding = StandInFinding::default();
        finding.handle_connection(Some(Connection::Connected), true, 0);
        finding.handle_candidates(vec![zoned.clone()]);
        assert_eq!(finding.next_trial(0), None);
        finding.handle_candidates(vec![zoned, address(1)]);
        assert_eq!(finding.next_trial(0), Some(address(1)));
    }

    #[test]
    fn addresses_take_turns() {
        let mut finding = StandInFinding::default();
        finding.handle_connection(None, false, 0);
        finding.handle_candidates((1..=5).map(address).collect());
        let trials = (0..60).filter_map(|second| finding.next_trial(second * 1_000));
        let ports: Vec<_> = trials.map(|one| one.receive_port()).take(6).collect();
        assert_eq!(ports, [1, 2, 3, 4, 5, 1]);
    }

    #[test]
    fn flood_of_announcements_causes_one_trial_in_five_seconds() {
        let mut finding = StandInFinding::default();
        finding.handle_connection(None, false, 0);
        let trials = (1..=20).filter(|second| {
            finding.handle_candidates(vec![address(*second)]);
            finding.next_trial(u64::from(*second) * 1_000).is_some()
        });
        assert_eq!(trials.collect::<Vec<_>>(), [1, 2, 4, 8, 13, 18]);
    }
}
