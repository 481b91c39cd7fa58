//! Keeps statements from taking away a relay that works.
//!
//! A member can state any number, so these rules rely only on what this device has observed.

use sealpost_protocol::key::NoisePublic;

use super::{Listing, RelayList};
use crate::core::timing::RETIRED_RELAY_MS;

/// How many relays are retained at a time. This bounds the connections.
const RETAINED_MAX: usize = 32;

impl RelayList {
    /// Puts the servers that were activated since `before` behind all others, so that mentioning a
    /// relay early reserves no place.
    pub(crate) fn place_activated(&mut self, before: &Self, home: Option<NoisePublic>) {
        let earlier = Vec::from_iter(before.activated_servers(home));
        let activated = self.activated_servers(home);
        for relay in Vec::from_iter(activated.filter(|relay| !earlier.contains(relay))) {
            let place = self.next_place();
            if let Some(listing) = self.relays.get_mut(&relay) {
                listing.place = place;
            }
        }
    }

    pub(crate) fn is_retained(&self, relay: NoisePublic) -> bool {
        self.relays.get(&relay).is_some_and(|of| of.is_retained)
    }

    /// Whether hearing a member on `relay` would make it a retained relay.
    pub(crate) fn can_retain(&self, relay: NoisePublic, now_ms: u64) -> bool {
        let listing = self.relays.get(&relay);
        listing.is_some_and(|of| !of.is_retained && !of.has_lapsed(now_ms))
            && self.relays.values().filter(|of| of.is_retained).count() < RETAINED_MAX
    }

    /// Returns a retained relay whose time as a fallback is over.
    pub(crate) fn overdue_relay(&self, now_ms: u64) -> Option<NoisePublic> {
        let mut relays = self.relays.iter();
        relays.find_map(|(key, of)| (of.is_retained && of.has_lapsed(now_ms)).then_some(*key))
    }

    pub(crate) fn set_retained(&mut self, relay: NoisePublic, is_retained: bool) {
        if let Some(listing) = self.relays.get_mut(&relay) {
            listing.is_retained = is_retained;
        }
    }

    pub(super) fn next_place(&self) -> u32 {
        let last = self.relays.values().map(|listing| listing.place).max();
        last.map_or(0, |place| place.saturating_add(1))
    }

    fn activated_servers(&self, home: Option<NoisePublic>) -> impl Iterator<Item = NoisePublic> {
        let relays = self.select(home).into_iter();
        relays
            .filter(|relay| !relay.is_owned && !relay.state.has_ended())
            .map(|relay| relay.key)
    }
}

impl Listing {
    /// Whether the relay has been out of use for so long that no copy can be left on it.
    pub(crate) fn has_lapsed(&self, now_ms: u64) -> bool {
        self.ended_ms
            .is_some_and(|at_ms| now_ms.saturating_sub(at_ms) >= RETIRED_RELAY_MS)
    }
}
