//! Enforces the web endpoint's limits per client IP address.
//!
//! This is the only place where the endpoint keeps client addresses: in memory, as [`AddressKey`],
//! until their token buckets are full again. They are never logged or stored.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use sealpost_protocol::link::key::{Direction, MailboxId};

use crate::limits::occupancy::{Occupancy, Occupant};
use crate::limits::{AddressKey, Rates, WebLimits, WormholeRates};
use crate::os::lock;

struct Used {
    requests: Rates<AddressKey>,
    failures: Rates<AddressKey>,
    creations: Rates<AddressKey>,
    puts: Rates<(MailboxId, Direction)>,
    wormhole_connections: Rates<AddressKey>,
    wormhole_claims: Rates<AddressKey>,
    /// Until when an address is answered with nothing but 429.
    paused: BTreeMap<AddressKey, u64>,
}

/// The rates and counts of all addresses.
#[derive(Clone)]
pub(crate) struct Addresses {
    used: Arc<Mutex<Used>>,
    connections: Occupancy<AddressKey>,
    limits: WebLimits,
}

impl Addresses {
    pub(crate) fn new(limits: WebLimits, wormhole: WormholeRates) -> Self {
        Self {
            used: Arc::new(Mutex::new(Used {
                requests: Rates::new(limits.request_rate),
                failures: Rates::new(limits.failure_rate),
                creations: Rates::new(limits.creation_rate),
                puts: Rates::new(limits.put_rate),
                wormhole_connections: Rates::new(wormhole.connections),
                wormhole_claims: Rates::new(wormhole.claims),
                paused: BTreeMap::new(),
            })),
            connections: Occupancy::new(limits.connections_per_address_max),
            limits,
        }
    }

    fn lock(&self) -> MutexGuard<'_, Used> {
        lock(&self.used)
    }

    /// Counts a connection; none if the address has as many as it may have.
    pub(crate) fn connect(&self, address: IpAddr) -> Option<Occupant<AddressKey>> {
        self.connections.enter(address.into())
    }

    /// Counts a request; how long to wait if it is one too many.
    pub(crate) fn take_request(&self, address: IpAddr, now_ms: u64) -> Result<(), Duration> {
        self.check_pause(address, now_ms)?;
        take(&mut self.lock().requests, address.into(), now_ms)
    }

    /// How long to wait if the address has had too many failures.
    pub(crate) fn check_pause(&self, address: IpAddr, now_ms: u64) -> Result<(), Duration> {
        let key = AddressKey::from(address);
        let mut used = self.lock();
        if let Some(until) = used.paused.get(&key).copied() {
            let remaining_ms = until.saturating_sub(now_ms);
            let pause = self.limits.failure_pause;
            // A clock that was set back mustn't make a pause longer.
            if remaining_ms > 0 && u128::from(remaining_ms) <= pause.as_millis() {
                return Err(Duration::from_millis(remaining_ms));
            }
            used.paused.remove(&key);
        }
        Ok(())
    }

    /// Counts an answer that somebody who guesses would get.
    pub(crate) fn fail(&self, address: IpAddr, now_ms: u64) {
        let key = AddressKey::from(address);
        let mut used = self.lock();
        if !used.failures.take(key, now_ms) {
            let pause_ms = u64::try_from(self.limits.failure_pause.as_millis());
            let until = now_ms.saturating_add(pause_ms.unwrap_or(u64::MAX));
            used.paused.insert(key, until);
        }
    }

    /// Counts a mailbox that an address is about to make.
    pub(crate) fn take_creation(&self, address: IpAddr, now_ms: u64) -> Result<(), Duration> {
        take(&mut self.lock().creations, address.into(), now_ms)
    }

    /// Counts an Envelope on its way into a direction.
    pub(crate) fn take_put(
        &self,
        place: (MailboxId, Direction),
        now_ms: u64,
    ) -> Result<(), Duration> {
        take(&mut self.lock().puts, place, now_ms)
    }

    /// Counts a connection of the wormhole endpoint; how long to wait if it is one too many.
    pub(crate) fn take_wormhole(&self, address: IpAddr, now_ms: u64) -> Result<(), Duration> {
        let rates = &mut self.lock().wormhole_connections;
        take(rates, address.into(), now_ms)
    }

    /// Counts a nameplate or a mailbox that an address asks the wormhole endpoint for.
    pub(crate) fn take_wormhole_claim(&self, address: IpAddr, now_ms: u64) -> bool {
        let mut used = self.lock();
        used.wormhole_claims.take(AddressKey::from(address), now_ms)
    }

    /// Forgets everybody who has been silent for long enough.
    pub(crate) fn sweep(&self, now_ms: u64) {
        let mut used = self.lock();
        used.requests.sweep(now_ms);
        used.failures.sweep(now_ms);
        used.creations.sweep(now_ms);
        used.puts.sweep(now_ms);
        used.wormhole_connections.sweep(now_ms);
        used.wormhole_claims.sweep(now_ms);
        used.paused.retain(|_, until| *until > now_ms);
    }
}

/// Takes a token, or returns how long to wait for one.
fn take<Key: Ord>(rates: &mut Rates<Key>, key: Key, now_ms: u64) -> Result<(), Duration> {
    let is_taken = rates.take(key, now_ms);
    is_taken.then_some(()).ok_or_else(|| rates.rate().pause())
}
