//! Searches for a relay that has become unreachable at its current address.
//!
//! Decides which address is tried when, and which is remembered. It is pure: its inputs are the
//! state of the connection, the announcements with the relay's key and the result of each attempt,
//! and its output is the next address to try. It is never given an announcement with another key.
//!
//! A relay has a *given* address, from an invitation or the user, and may have a second one at
//! which it was found. The given address is never forgotten, because it may work again when this
//! computer changes networks or connects to a VPN.
//!
//! A relay in a member's app may also have a public address, which that member has sent. It is
//! tried after the local ones. When the network changes, the given address is preferred again.
//!
//! A flood of announcements can influence which addresses are tried, within the bounds of `near`,
//! but not how often. Services take turns, and each failure backs off both that address and the
//! search as a whole.
//!
//! Invariants:
//! - an address is used only after the relay has proved its key there;
//! - while the current address answers, no other is used, unless the current one is public;
//! - one address is tried at a time, and announcing a failed one again doesn't reset its backoff;
//! - only addresses that were given, sent by a member or announced are tried;
//! - an address with an IPv6 zone is never shared with other devices, and is replaced as soon as
//!   the relay proves its key at an address without one.

mod near;
mod stand_in;
mod stated;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::{is_local, is_loopback_host};

pub(crate) use self::near::{OwnNetwork, is_near, is_outside};
pub(crate) use self::stand_in::StandInFinding;
pub(crate) use self::stated::StatedFinding;
use super::neighbourhood::AnnouncedService;
use crate::core::backoff::Backoff;
use crate::core::status::{ConnectFailure, Connection};
use crate::core::timing::{
    FINDING_AFTER_CHANGE_MS, FINDING_ANY_PAUSE_FIRST_MS, FINDING_ANY_PAUSE_MAX_MS,
    FINDING_CHANGE_LASTS_MS, FINDING_DOUBT_AGAIN_MS, FINDING_DOUBT_TRIALS_MAX, FINDING_DOUBTS,
    FINDING_DOUBTS_APART_MS, FINDING_FAILED_MAX, FINDING_LOCAL_TRIAL_MS, FINDING_PAUSE_FIRST_MS,
    FINDING_PAUSE_MAX_MS, FINDING_PUBLIC_MAX, SILENT_BEFORE_FINDING_MS,
};

/// The addresses of one relay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RelayPlaces {
    /// What an invitation or a person gave.
    pub given: RelayAddress,
    /// Where it was found, if that is elsewhere.
    pub found: Option<RelayAddress>,
}

impl RelayPlaces {
    /// The one in use.
    #[must_use]
    pub fn current(&self) -> &RelayAddress {
        self.found.as_ref().unwrap_or(&self.given)
    }

    /// The one to give to others: one that leads there from everywhere where there is one, and
    /// else the one that was the last to work, if it means anything to others.
    #[must_use]
    pub fn for_others(&self) -> &RelayAddress {
        let current = self.current();
        // As text, a name from a member would lose the mark that keeps it from private hosts.
        let is_guarded_name = current.is_public_only() && current.ip().is_none();
        if is_of_one_network(&self.given) && !current.has_zone() && !is_guarded_name {
            current
        } else {
            &self.given
        }
    }

    /// What is remembered once the relay has proven itself at `address`.
    #[must_use]
    pub(crate) fn moved_to(&self, address: &RelayAddress) -> Self {
        Self {
            given: self.given.clone(),
            found: (*address != self.given).then(|| address.clone()),
        }
    }
}

/// Whether an address means this relay on one network only.
fn is_of_one_network(relay: &RelayAddress) -> bool {
    relay.ip().is_some_and(is_local)
}

/// What the search needs of the network at this moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Look {
    /// Nothing.
    Away,
    /// To hear what is announced; now and then somebody has to ask.
    Listen,
    /// To ask who is there, now.
    Ask,
}

/// How the relay is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reach {
    Unknown,
    Reached,
    Silent { since_ms: u64 },
}

/// The relay seems to be reached, but announces itself elsewhere only.
#[derive(Clone, PartialEq, Eq)]
enum LivenessProbe {
    No,
    /// It is to be asked at its present address, or where others can reach it.
    Due,
    /// It is being asked there, and kept silent so often.
    Asked {
        times: u32,
        again_ms: u64,
    },
    /// It kept silent: these are tried, each once.
    Held(VecDeque<RelayAddress>),
}

/// What is to be done next.
enum Plan {
    /// To try this address.
    Try(RelayAddress),
    /// To wait, until then at most.
    Wait(Option<u64>),
}

/// The search for one relay.
pub(crate) struct Finding {
    places: RelayPlaces,
    reach: Reach,
    is_dropped: bool,
    /// Where the relay's own key is announced; the service whose turn it is comes first.
    announced: Vec<AnnouncedService>,
    /// Where members say that the relay is reached from outside its network.
    public: Vec<RelayAddress>,
    /// Whether the current address is that of a VPN.
    is_by_vpn: bool,
    /// Whether the program has started, or the network changed, since the given address last failed.
    may_be_home: bool,
    failed: BTreeMap<RelayAddress, Backoff>,
    /// Announced addresses, all of them together.
    backoff: Backoff,
    trying: Option<RelayAddress>,
    probe: LivenessProbe,
    /// No liveness probe begins before.
    probe_again_ms: u64,
    /// When the network changed, while that may be why the relay isn't reached.
    changed_ms: Option<u64>,
}

/// When the next trial may follow; a clock that was set back makes that no longer.
fn next_trial_ms(backoff: Backoff, max_ms: u64, now_ms: u64) -> u64 {
    due_ms(backoff.until_ms.unwrap_or(0), max_ms, now_ms)
}

const fn due_ms(again_ms: u64, max_ms: u64, now_ms: u64) -> u64 {
    if again_ms.saturating_sub(now_ms) > max_ms {
        now_ms
    } else {
        again_ms
    }
}

impl Finding {
    /// Begins with these addresses.
    pub(crate) fn new(places: RelayPlaces) -> Self {
        Self {
            places,
            reach: Reach::Unknown,
            is_dropped: false,
            announced: Vec::new(),
            public: Vec::new(),
            is_by_vpn: false,
            may_be_home: true,
            failed: BTreeMap::new(),
            backoff: Backoff::default(),
            trying: None,
            probe: LivenessProbe::No,
            probe_again_ms: 0,
            changed_ms: None,
        }
    }

    /// The addresses were changed by somebody else. What is known of another relay is of no
    /// use for this one.
    pub(crate) fn handle_places(&mut self, places: RelayPlaces) {
        if self.places == places {
            return;
        }
        if self.places.given.public_key() == places.given.public_key() {
            self.places = places;
            self.reach = Reach::Unknown;
            self.probe = LivenessProbe::No;
        } else {
            *self = Self::new(places);
        }
    }

    /// Suspends the search while the relay is dropped, because a removed device runs or chose it.
    pub(crate) const fn set_dropped(&mut self, is_dropped: bool) {
        self.is_dropped = is_dropped;
    }

    /// The Receive Session came up, went away, or changed its reason.
    pub(crate) fn handle_connection(&mut self, connection: Connection, now_ms: u64) {
        match connection {
            Connection::Connected => {
                self.reach = Reach::Reached;
                self.failed.clear();
                self.backoff.failures = 0;
                self.changed_ms = None;
                return;
            }
            Connection::Disconnected(Some(failure)) if is_silence(failure) => {
                if !matches!(self.reach, Reach::Silent { .. }) {
                    let since_ms = self.recent_change(now_ms).unwrap_or(now_ms);
                    self.reach = Reach::Silent { since_ms };
                }
            }
            // A relay that answers is no silent one; between two attempts nothing is known.
            Connection::Disconnected(_) | Connection::RelayVersionUnsupported { .. } => {
                self.reach = Reach::Unknown;
                self.changed_ms = None;
            }
            // The session that was up is gone.
            Connection::Connecting if self.reach == Reach::Reached => self.reach = Reach::Unknown,
            Connection::Connecting => {}
        }
        // Whoever dials the present address finds out what was asked there.
        if matches!(
            self.probe,
            LivenessProbe::Asked { .. } | LivenessProbe::Held(_)
        ) {
            self.probe = LivenessProbe::Due;
        }
    }

    /// This computer is in another network, or in this one again. What is being tried is given
    /// up, and what failed may work now.
    pub(crate) fn handle_network_change(&mut self, now_ms: u64) {
        self.changed_ms = Some(now_ms);
        self.may_be_home = true;
        self.failed.clear();
        if self.trying.take().is_some() {
            self.back_off(now_ms);
        }
        if matches!(
            self.probe,
            LivenessProbe::Asked { .. } | LivenessProbe::Held(_)
        ) {
            self.probe = LivenessProbe::Due;
        }
    }

    pub(crate) const fn set_by_vpn(&mut self, is_by_vpn: bool) {
        self.is_by_vpn = is_by_vpn;
    }

    /// These are the public addresses that members have sent, for whichever relay.
    pub(crate) fn handle_public(&mut self, addresses: impl IntoIterator<Item = RelayAddress>) {
        let key = self.places.given.public_key();
        let own = addresses.into_iter().filter(|one| one.public_key() == key);
        self.public = own.take(FINDING_PUBLIC_MAX).collect();
    }

    /// How long the trial of `address` may take, if a public address is waiting for its turn.
    pub(crate) fn trial_limit_ms(&self, address: &RelayAddress) -> Option<u64> {
        (is_of_one_network(address) && !self.public.is_empty()).then_some(FINDING_LOCAL_TRIAL_MS)
    }

    /// This is what is announced with this relay's key now. Others are left out by whoever
    /// calls, and so is what isn't near.
    pub(crate) fn handle_announced(&mut self, announced: Vec<AnnouncedService>) {
        let known: BTreeSet<RelayAddress> = self.announced_addresses().cloned().collect();
        let mut fresh: BTreeMap<String, Vec<RelayAddress>> = BTreeMap::new();
        let mut order = Vec::new();
        for service in announced {
            order.push(service.name.clone());
            fresh.insert(service.name, service.addresses);
        }
        // Those that are known keep their turns.
        let kept = self.announced.iter().map(|service| service.name.clone());
        let order: Vec<String> = kept.chain(order).collect();
        let taken = order.into_iter().filter_map(|name| {
            let addresses = fresh.remove(&name)?;
            Some(AnnouncedService { name, addresses })
        });
        self.announced = taken.collect();
        let now: BTreeSet<RelayAddress> = self.announced_addresses().cloned().collect();
        if known == now {
            return;
        }
        let current = self.places.current();
        let needs_probe = is_of_one_network(current) && !now.is_empty() && !now.contains(current);
        // IPv4 and IPv6 addresses come in separate packets. Hearing one kind first is no sign of
        // a move, and checking it would delay the check of a real one by a minute.
        let is_ipv4 = |address: &RelayAddress| address.ip().is_some_and(|ip| ip.is_ipv4());
        let is_replaced =
            known.contains(current) || now.iter().any(|other| is_ipv4(other) == is_ipv4(current));
        let is_outgrown = self.is_outgrown();
        match &self.probe {
            // Whoever announces anew without end doesn't keep those from their turns.
            LivenessProbe::Held(_) if is_outgrown => {}
            _ if is_outgrown => self.probe = LivenessProbe::Due,
            _ if !needs_probe => self.probe = LivenessProbe::No,
            LivenessProbe::No if is_replaced => self.probe = LivenessProbe::Due,
            LivenessProbe::No
            | LivenessProbe::Due
            | LivenessProbe::Asked { .. }
            | LivenessProbe::Held(_) => {}
        }
    }

    /// What came of the trial that was asked for. Returns the addresses to remember, if the
    /// relay was found elsewhere.
    pub(crate) fn handle_tried(&mut self, answer: Connection, now_ms: u64) -> Option<RelayPlaces> {
        let address = self.trying.take()?;
        if address == *self.places.current() {
            self.handle_asked(answer, now_ms);
            return None;
        }
        let is_given = address == self.places.given || self.public.contains(&address);
        let is_held = matches!(self.probe, LivenessProbe::Held(_));
        if answer != Connection::Connected {
            self.remember_failed(address, now_ms);
            if !is_given || is_held {
                self.back_off(now_ms);
            }
            self.end_exhausted_probe();
            return None;
        }
        if self.reach == Reach::Reached && !is_held {
            // It answers where it was, after all.
            return None;
        }
        let places = self.places.moved_to(&address);
        self.places = places.clone();
        self.reach = Reach::Unknown;
        self.failed.clear();
        self.backoff.failures = 0;
        self.probe = LivenessProbe::No;
        self.changed_ms = None;
        self.may_be_home = false;
        Some(places)
    }

    /// The present address, if it should be tried again before the relay counts as moved to the
    /// one that has just answered. A relay that restarts answers at all of its addresses at once,
    /// and the search may be quicker than the reconnect.
    pub(crate) fn address_to_recheck(&self) -> Option<RelayAddress> {
        let current = self.places.current();
        let is_elsewhere = self.trying.as_ref().is_some_and(|tried| tried != current);
        (is_elsewhere && self.reach != Reach::Reached).then(|| current.clone())
    }

    /// What the relay said at its present address, where a session with it is up.
    fn handle_asked(&mut self, answer: Connection, now_ms: u64) {
        let LivenessProbe::Asked { times, again_ms } = self.probe else {
            return;
        };
        // One that is full, or speaks another version, is there.
        let is_silent =
            matches!(answer, Connection::Disconnected(Some(failure)) if is_silence(failure));
        let times = times.saturating_add(1);
        self.probe = if !is_silent {
            LivenessProbe::No
        } else if times < FINDING_DOUBTS {
            LivenessProbe::Asked { times, again_ms }
        } else {
            LivenessProbe::Held(self.elsewhere(|_| true, now_ms))
        };
        self.end_exhausted_probe();
    }

    /// Nobody proved anything elsewhere, and the session is still up.
    fn end_exhausted_probe(&mut self) {
        if matches!(&self.probe, LivenessProbe::Held(left) if left.is_empty()) {
            self.probe = LivenessProbe::No;
        }
    }

    fn remember_failed(&mut self, address: RelayAddress, now_ms: u64) {
        let (first, max) = (FINDING_PAUSE_FIRST_MS, FINDING_PAUSE_MAX_MS);
        let failed = self.failed.entry(address).or_default();
        failed.fail(first, max, now_ms);
        if self.failed.len() > FINDING_FAILED_MAX {
            let oldest = self.failed.iter().min_by_key(|(_, failed)| failed.until_ms);
            if let Some(oldest) = oldest.map(|(address, _)| address.clone()) {
                self.failed.remove(&oldest);
            }
        }
    }

    fn back_off(&mut self, now_ms: u64) {
        let (first, max) = (FINDING_ANY_PAUSE_FIRST_MS, FINDING_ANY_PAUSE_MAX_MS);
        self.backoff.fail(first, max, now_ms);
    }

    /// The address to try now, if there is one and none is being tried.
    pub(crate) fn next_trial(&mut self, now_ms: u64) -> Option<RelayAddress> {
        if self.trying.is_some() {
            return None;
        }
        self.begin_to_give_way(now_ms);
        self.begin_to_return_home();
        let Plan::Try(address) = self.plan(now_ms) else {
            return None;
        };
        match &mut self.probe {
            probe @ LivenessProbe::Due if self.reach == Reach::Reached => {
                let again_ms = now_ms.saturating_add(FINDING_DOUBTS_APART_MS);
                *probe = LivenessProbe::Asked { times: 0, again_ms };
            }
            // From one beginning to the next: silence takes its time by itself.
            LivenessProbe::Asked { again_ms, .. } => {
                *again_ms = now_ms.saturating_add(FINDING_DOUBTS_APART_MS);
            }
            LivenessProbe::Held(left) => left.retain(|other| *other != address),
            _ => {}
        }
        if address == *self.places.current() {
            // From the last question: the computer may have slept since the first.
            self.probe_again_ms = now_ms.saturating_add(FINDING_DOUBT_AGAIN_MS);
        }
        let has_address = |service: &AnnouncedService| service.addresses.contains(&address);
        if let Some(place) = self.announced.iter().position(has_address) {
            // The others come first now.
            let service = self.announced.remove(place);
            self.announced.push(service);
        }
        self.trying = Some(address.clone());
        Some(address)
    }

    /// An address that only this computer can use is left for one that others can use, however
    /// well it works: it need not be silent before those are tried.
    fn begin_to_give_way(&mut self, now_ms: u64) {
        let is_due = self.probe == LivenessProbe::Due && self.probe_due_ms(now_ms) <= now_ms;
        if is_due && self.reach == Reach::Reached && self.is_outgrown() {
            self.probe_again_ms = now_ms.saturating_add(FINDING_DOUBT_AGAIN_MS);
            self.probe = LivenessProbe::Held(self.elsewhere(|address| !address.has_zone(), now_ms));
            self.end_exhausted_probe();
        }
    }

    /// Many routers serve their public address to their own network too, but slowly. A VPN's address
    /// also goes on working at home, where it is of no use to a newcomer.
    fn begin_to_return_home(&mut self) {
        let current = self.places.current();
        let is_away = current.is_public_only() || self.public.contains(current) || self.is_by_vpn;
        if self.reach == Reach::Reached
            && self.probe == LivenessProbe::No
            && is_away
            && std::mem::take(&mut self.may_be_home)
            && let Some(given) = self.other_given()
        {
            self.probe = LivenessProbe::Held(VecDeque::from([given.clone()]));
        }
    }

    /// When the next attempt is due, if no other input arrives first.
    pub(crate) fn next_wakeup(&self, now_ms: u64) -> Option<u64> {
        match self.plan(now_ms) {
            Plan::Try(_) => Some(now_ms),
            Plan::Wait(until_ms) => until_ms,
        }
    }

    fn plan(&self, now_ms: u64) -> Plan {
        if self.is_dropped {
            Plan::Wait(None)
        } else if self.reach == Reach::Reached {
            self.plan_probe(now_ms)
        } else {
            self.plan_of_search(now_ms)
        }
    }

    fn plan_probe(&self, now_ms: u64) -> Plan {
        let current = self.places.current();
        let (due, address) = match &self.probe {
            LivenessProbe::No => return Plan::Wait(None),
            LivenessProbe::Due => (self.probe_due_ms(now_ms), current),
            LivenessProbe::Asked { again_ms, .. } => {
                let due = due_ms(*again_ms, FINDING_DOUBTS_APART_MS, now_ms);
                (due, current)
            }
            LivenessProbe::Held(left) => match left.front() {
                Some(first) => (self.backoff_until(now_ms), first),
                None => return Plan::Wait(None),
            },
        };
        if due <= now_ms {
            Plan::Try(address.clone())
        } else {
            Plan::Wait(Some(due))
        }
    }

    fn plan_of_search(&self, now_ms: u64) -> Plan {
        let searching = self.search_begins(now_ms);
        let changed = self.recent_change(now_ms);
        let beside = changed.map(|at| at.saturating_add(FINDING_AFTER_CHANGE_MS));
        let mut wait = searching.filter(|begins| *begins > now_ms);
        let mut later = |due: u64| wait = Some(wait.map_or(due, |wait| wait.min(due)));
        let from = [searching, beside].into_iter().flatten().min();
        let public = self.public.iter().filter(|one| self.is_other(one));
        for address in self.other_given().into_iter().chain(public) {
            let Some(from) = from else { break };
            let due = from.max(self.again_ms(address, now_ms));
            if due <= now_ms {
                return Plan::Try(address.clone());
            }
            later(due);
        }
        if let Some(begins) = searching {
            let begins = begins.max(self.backoff_until(now_ms));
            for service in &self.announced {
                // Those that failed less often first, and else the most likely one.
                let times = |address: &&RelayAddress| {
                    let failed = self.failed.get(*address);
                    failed.map_or(0, |failed| failed.failures)
                };
                let due = |address: &RelayAddress| begins.max(self.again_ms(address, now_ms));
                let others = || service.addresses.iter().filter(|one| self.is_other(one));
                let next = others().filter(|one| due(one) <= now_ms).min_by_key(times);
                if let Some(address) = next {
                    return Plan::Try(address.clone());
                }
                others().map(due).for_each(&mut later);
            }
        }
        Plan::Wait(wait)
    }

    /// What the search needs of the network.
    pub(crate) fn look(&self, now_ms: u64) -> Look {
        if self.is_dropped || is_loopback_host(self.places.current().host()) {
            // No network has anything to say of it.
            Look::Away
        } else if self
            .search_begins(now_ms)
            .is_some_and(|begins| begins <= now_ms)
        {
            Look::Ask
        } else if is_of_one_network(self.places.current()) {
            Look::Listen
        } else {
            Look::Away
        }
    }

    /// The addresses.
    pub(crate) const fn places(&self) -> &RelayPlaces {
        &self.places
    }

    /// When the relay has been silent for long enough, if it is silent. One that isn't reached
    /// after a change of the network is, however long the attempt takes.
    fn search_begins(&self, now_ms: u64) -> Option<u64> {
        let since_ms = match self.reach {
            Reach::Silent { since_ms } if since_ms > now_ms => return Some(now_ms),
            Reach::Silent { since_ms } => since_ms,
            Reach::Unknown => self.recent_change(now_ms)?,
            Reach::Reached => return None,
        };
        Some(since_ms.saturating_add(SILENT_BEFORE_FINDING_MS))
    }

    /// When the network changed, if that may still be why the relay isn't reached.
    fn recent_change(&self, now_ms: u64) -> Option<u64> {
        let lasts = |at: &u64| {
            let passed = now_ms.checked_sub(*at);
            passed.is_some_and(|passed| passed <= FINDING_CHANGE_LASTS_MS)
        };
        self.changed_ms.filter(lasts)
    }

    fn probe_due_ms(&self, now_ms: u64) -> u64 {
        due_ms(self.probe_again_ms, FINDING_DOUBT_AGAIN_MS, now_ms)
    }

    fn backoff_until(&self, now_ms: u64) -> u64 {
        next_trial_ms(self.backoff, FINDING_ANY_PAUSE_MAX_MS, now_ms)
    }

    fn again_ms(&self, address: &RelayAddress, now_ms: u64) -> u64 {
        let failed = self.failed.get(address);
        failed.map_or(0, |failed| {
            next_trial_ms(*failed, FINDING_PAUSE_MAX_MS, now_ms)
        })
    }

    /// What was given, where the relay was found elsewhere.
    fn other_given(&self) -> Option<&RelayAddress> {
        self.places.found.as_ref().map(|_| &self.places.given)
    }

    /// Whether only this computer can use the present address, and others are announced.
    fn is_outgrown(&self) -> bool {
        let has_zone = |address: &RelayAddress| address.has_zone();
        has_zone(self.places.current()) && !self.announced_addresses().all(has_zone)
    }

    /// Where else the relay is tried after a liveness probe, as far as it is meant and hasn't just
    /// failed.
    fn elsewhere(
        &self,
        is_meant: impl Fn(&RelayAddress) -> bool,
        now_ms: u64,
    ) -> VecDeque<RelayAddress> {
        let is_due = |address: &RelayAddress| self.again_ms(address, now_ms) <= now_ms;
        let elsewhere = self.other_given().into_iter().chain(self.in_turns());
        let due = elsewhere.filter(|address| is_meant(address) && is_due(address));
        due.take(FINDING_DOUBT_TRIALS_MAX).cloned().collect()
    }

    /// Whether an announced address is none of those that are known.
    fn is_other(&self, address: &RelayAddress) -> bool {
        address != self.places.current() && *address != self.places.given
    }

    fn announced_addresses(&self) -> impl Iterator<Item = &RelayAddress> {
        self.announced.iter().flat_map(|service| &service.addresses)
    }

    /// Where else the relay is announced: the first address of each service, then the second.
    fn in_turns(&self) -> impl Iterator<Item = &RelayAddress> {
        let services = &self.announced;
        let most = services.iter().map(|service| service.addresses.len()).max();
        let places = 0..most.unwrap_or_default();
        let in_turns = places.flat_map(move |place| {
            let at_place = services
                .iter()
                .map(move |service| service.addresses.get(place));
            at_place.flatten()
        });
        in_turns.filter(|address| self.is_other(address))
    }
}

/// How soon a search starts for a relay in this state, or `None` if the relay isn't missing. The
/// connection is `None` while the relay has no address.
const fn search_delay_ms(connection: Option<Connection>) -> Option<u64> {
    match connection {
        // The second case is an address that vetting has refused.
        None | Some(Connection::Disconnected(Some(ConnectFailure::NoRelay))) => Some(0),
        Some(Connection::Disconnected(Some(failure))) if is_silence(failure) => Some(0),
        // Dialling an address that the host has left takes ten seconds to fail.
        Some(Connection::Connecting) => Some(FINDING_AFTER_CHANGE_MS),
        Some(_) => None,
    }
}

/// Whether a failure means that the relay isn't there: nobody answers, or somebody else has its
/// address now.
const fn is_silence(failure: ConnectFailure) -> bool {
    match failure {
        ConnectFailure::NameNotFound
        | ConnectFailure::Refused
        | ConnectFailure::NoAnswer
        | ConnectFailure::SomethingElse
        | ConnectFailure::WrongKey
        | ConnectFailure::Lost => true,
        ConnectFailure::Unavailable | ConnectFailure::NoRelay | ConnectFailure::NoHandler => false,
    }
}

#[cfg(test)]
mod public_tests;
#[cfg(test)]
mod tests;
