//! Decides when the addresses that members have stated for a missing relay are tried.
//!
//! They are tried together, in *rounds*, because most of them lead nowhere from any one network and
//! take seconds to fail.

use sealpost_protocol::address::RelayAddress;

use super::search_delay_ms;
use crate::core::backoff::Backoff;
use crate::core::status::Connection;
use crate::core::timing::{
    FINDING_ANY_PAUSE_FIRST_MS, FINDING_PAUSE_FIRST_MS, FINDING_PAUSE_MAX_MS,
};

/// The rounds for one relay. Its times come from a monotonic clock.
#[derive(Default)]
pub(crate) struct StatedFinding {
    /// When the search starts or has started; `None` while the relay isn't missing.
    start_ms: Option<u64>,
    addresses: Vec<RelayAddress>,
    backoff: Backoff,
    /// No round starts earlier, however often the host changes its addresses.
    earliest_ms: u64,
}

impl StatedFinding {
    /// Takes the state of the connection, which is `None` while the relay has no address.
    pub(crate) fn handle_connection(&mut self, connection: Option<Connection>, now_ms: u64) {
        if let Some(delay_ms) = search_delay_ms(connection) {
            self.start_ms.get_or_insert(now_ms.saturating_add(delay_ms));
        } else {
            (self.start_ms, self.backoff) = (None, Backoff::default());
        }
    }

    /// Replaces the addresses. A new one ends the backoff, because it may just have been approved.
    pub(crate) fn handle_addresses(&mut self, addresses: &[RelayAddress]) {
        if addresses.iter().any(|one| !self.addresses.contains(one)) {
            self.backoff = Backoff::default();
        }
        self.addresses = addresses.to_vec();
    }

    /// Ends the backoff, because what has failed may work in the new network.
    pub(crate) fn handle_network_change(&mut self) {
        self.backoff = Backoff::default();
    }

    /// Returns whether a round starts now. It counts as failed until a session is up.
    pub(crate) fn start_round(&mut self, now_ms: u64) -> bool {
        let is_due = self.next_wakeup().is_some_and(|due_ms| due_ms <= now_ms);
        if is_due {
            self.backoff
                .fail(FINDING_PAUSE_FIRST_MS, FINDING_PAUSE_MAX_MS, now_ms);
            self.earliest_ms = now_ms.saturating_add(FINDING_ANY_PAUSE_FIRST_MS);
        }
        is_due
    }

    /// When the next round is due, if no other input arrives first.
    pub(crate) fn next_wakeup(&self) -> Option<u64> {
        let start_ms = self.start_ms.filter(|_| !self.addresses.is_empty())?;
        Some(
            start_ms
                .max(self.backoff.until_ms.unwrap_or(0))
                .max(self.earliest_ms),
        )
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;

    use super::*;

    fn address(port: u16) -> RelayAddress {
        RelayAddress::new(NoisePublic::from_bytes([7; 32]), "203.0.113.7", port, 1).unwrap()
    }

    fn missing() -> StatedFinding {
        let mut finding = StatedFinding::default();
        finding.handle_connection(None, 0);
        finding.handle_addresses(&[address(1)]);
        finding
    }

    #[test]
    fn rounds_for_a_host_that_is_off_slow_down_to_one_a_minute() {
        let mut finding = missing();
        let rounds = (0..200).filter(|second| finding.start_round(second * 1_000));
        assert_eq!(Vec::from_iter(rounds), [0, 5, 15, 35, 75, 135, 195]);
        finding.handle_network_change();
        assert!(finding.start_round(200_000));
    }

    #[test]
    fn relay_that_is_connected_or_has_no_other_address_gets_no_round() {
        let (mut connected, mut without_addresses) = (missing(), missing());
        connected.handle_connection(Some(Connection::Connected), 0);
        without_addresses.handle_addresses(&[]);
        assert_eq!(connected.next_wakeup(), None);
        assert_eq!(without_addresses.next_wakeup(), None);
    }

    #[test]
    fn flood_of_new_addresses_causes_one_round_a_second() {
        let mut finding = missing();
        let rounds = (0..30).filter(|tenth| {
            finding.handle_addresses(&[address(tenth + 1)]);
            finding.start_round(u64::from(*tenth) * 100)
        });
        assert_eq!(Vec::from_iter(rounds), [0, 10, 20]);
    }
}
