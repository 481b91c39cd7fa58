//! The connections between devices and relays: Receive Sessions, pushes and mDNS.

use std::fmt;

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::limit::{PUSH_SESSION_MS, RECEIVE_IDLE_MS};
use sealpost_relay::store::BlobId;

use super::clock::Event;
use super::{Scenario, World};
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::group::step::{Push, PushId, PushOutcome, SessionId};
use crate::core::status::{ConnectFailure, Connection};

/// How long dialling a silent relay takes, and the longest delay before a redial.
const DIAL_MS: u64 = 10_000;

/// How many blobs arrive together at most. It is small, so that the relays' blobs interleave.
const BLOBS_AT_ONCE_MAX: usize = 6;

/// A device and a relay, by their numbers.
#[derive(Clone, Copy)]
pub(crate) struct Path {
    pub(crate) node: usize,
    pub(crate) relay: usize,
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "d{} on r{}", self.node, self.relay)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    Up,
    /// Connections are closed and refused.
    Cut,
    /// Connections stay open, but the device receives nothing.
    Silent,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Closed,
    Dialling,
    /// Dialling has failed. The retries are left out until one can succeed.
    Failed,
    Open,
}

/// The state of one [`Path`].
pub(crate) struct Route {
    pub(crate) reach: Reach,
    latency_ms: u64,
    /// The latest session, whose state is `state`.
    pub(crate) session: SessionId,
    state: State,
    /// The last blob that the open session has delivered.
    pub(crate) cursor: BlobId,
    is_drained: bool,
    knows_batch_support: bool,
}

impl Route {
    pub(crate) const fn new(latency_ms: u64) -> Self {
        Self {
            reach: Reach::Up,
            latency_ms,
            session: SessionId(0),
            state: State::Closed,
            cursor: BlobId::START,
            is_drained: false,
            knows_batch_support: false,
        }
    }

    pub(super) const fn close(&mut self) {
        self.state = State::Closed;
        self.knows_batch_support = false;
    }

    pub(crate) fn is_open(&self) -> bool {
        self.state == State::Open
    }

    fn has(&self, session: SessionId, state: State) -> bool {
        self.session == session && self.state == state
    }
}

/// What became of a push.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Report {
    Stored,
    Refused(Refusal),
    /// The push was refused, and so was its repetition in an extension session.
    Rejected(Rejection),
    Unanswered,
    /// An earlier push of the batch wasn't stored.
    Skipped,
}

/// Receive Sessions.
impl<S: Scenario> World<S> {
    pub(crate) fn route(&mut self, path: Path) -> &mut Route {
        &mut self.nodes[path.node].routes[path.relay]
    }

    /// The path from a device to its home.
    pub(crate) fn home(&self, node: usize) -> Path {
        let relay = self.nodes[node].home;
        Path { node, relay }
    }

    /// Whether the relay is a server, or its host is running and has it switched on.
    pub(crate) fn is_serving(&self, relay: usize) -> bool {
        let host = self.relays[relay].host.map(|host| &self.nodes[host]);
        host.is_none_or(|host| host.is_running && host.stands_in)
    }

    fn reach(&self, path: Path) -> Reach {
        match self.relays[path.relay].host {
            _ if !self.is_serving(path.relay) => Reach::Cut,
            Some(host) if host == path.node => Reach::Up,
            _ => self.nodes[path.node].routes[path.relay].reach,
        }
    }

    pub(super) fn path_of(&self, node: usize, session: SessionId) -> Option<Path> {
        let mut routes = self.nodes[node].routes.iter();
        let relay = routes.position(|route| route.has(session, State::Open))?;
        Some(Path { node, relay })
    }

    /// Opens and closes sessions as the machine wishes. Returns whether it got an input.
    pub(super) fn follow_routes(&mut self, node: usize) -> bool {
        // A device that has been wiped takes no further part.
        if self.nodes[node].device.keys() != self.nodes[node].keys {
            return false;
        }
        let mut has_input = false;
        for relay in 0..self.relays.len() {
            let path = Path { node, relay };
            has_input |= self.discover(path) | self.follow_route(path);
        }
        has_input
    }

    /// Reports a hosted relay's address or a relay's support for batches, if the machine needs it.
    fn discover(&mut self, path: Path) -> bool {
        if self.reach(path) != Reach::Up {
            return false;
        }
        let (node, relay) = (&mut self.nodes[path.node], &self.relays[path.relay]);
        let listed = node.device.relay_route(relay.key());
        let is_sought = listed.is_some_and(|listed| {
            listed.address.is_none() && listed.role != RelayRole::Dropped && !listed.is_own
        });
        if is_sought && relay.host.is_some() {
            node.device.handle_relay_found(relay.address.clone());
            return true;
        }
        let route = &mut node.routes[path.relay];
        let asks = !route.knows_batch_support && node.device.has_backlog(relay.key());
        if asks {
            route.knows_batch_support = true;
            node.device
                .handle_batch_support(relay.key(), relay.has_batches);
        }
        asks
    }

    fn follow_route(&mut self, path: Path) -> bool {
        let (node, key) = (&self.nodes[path.node], self.relays[path.relay].key());
        let is_wanted = node.device.listens_on(key);
        match (self.route(path).state, is_wanted) {
            (State::Closed, true) => {
                let delay_ms = match self.reach(path) {
                    Reach::Silent => DIAL_MS,
                    Reach::Up | Reach::Cut => 4 * self.route(path).latency_ms,
                };
                self.dial(path, delay_ms);
                self.report_connection(path, Connection::Connecting);
            }
            (State::Open, false) => self.end_session(path),
            (State::Dialling | State::Failed, false) => {
                self.route(path).state = State::Closed;
                self.report_connection(path, Connection::Disconnected(None));
            }
            _ => return false,
        }
        true
    }

    fn report_connection(&mut self, path: Path, connection: Connection) {
        let key = self.relays[path.relay].key();
        self.nodes[path.node]
            .device
            .handle_connection(key, connection);
    }

    fn dial(&mut self, path: Path, delay_ms: u64) {
        let session = SessionId(self.next_id());
        let route = self.route(path);
        (route.session, route.state) = (session, State::Dialling);
        self.schedule(path.node, delay_ms, Event::Dialled(path, session));
    }

    pub(super) fn finish_dial(&mut self, path: Path, session: SessionId) {
        if !self.route(path).has(session, State::Dialling) {
            return;
        }
        if self.reach(path) != Reach::Up {
            self.route(path).state = State::Failed;
            let failed = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
            return self.report_connection(path, failed);
        }
        self.open_session(path, session);
        self.schedule_delivery(path);
    }

    pub(crate) fn open_session(&mut self, path: Path, session: SessionId) {
        self.note(|_| format!("{path} connects"));
        let route = self.route(path);
        (route.session, route.state) = (session, State::Open);
        (route.cursor, route.is_drained) = (BlobId::START, false);
        let looks_for_copies = S::looks_for_copies(self);
        let device = &mut self.nodes[path.node].device;
        device.handle_session_started(self.relays[path.relay].key(), session);
        if looks_for_copies {
            device.handle_look_for_copy();
        }
    }

    pub(crate) fn end_session(&mut self, path: Path) {
        self.note(|_| format!("{path} disconnects"));
        self.route(path).state = State::Closed;
        let session = self.route(path).session;
        let device = &mut self.nodes[path.node].device;
        device.handle_session_ended(session, Connection::Disconnected(None));
    }

    /// Lets a session notice that the relay may have become reachable or unreachable.
    pub(crate) fn follow_reach(&mut self, path: Path) {
        match (self.route(path).state, self.reach(path)) {
            (State::Open, Reach::Up) => self.schedule_delivery(path),
            (State::Open, Reach::Cut) => self.end_session(path),
            (State::Open, Reach::Silent) => {
                let session = self.route(path).session;
                let delay_ms = self.delay_ms(RECEIVE_IDLE_MS);
                self.schedule(path.node, delay_ms, Event::TimedOut(path, session));
            }
            (State::Failed, Reach::Up) => {
                let delay_ms = self.delay_ms(DIAL_MS);
                self.dial(path, delay_ms);
            }
            _ => {}
        }
    }

    pub(super) fn time_out(&mut self, path: Path, session: SessionId) {
        if self.route(path).has(session, State::Open) && self.reach(path) != Reach::Up {
            self.end_session(path);
        }
    }

    fn schedule_delivery(&mut self, path: Path) {
        let route = self.route(path);
        if route.is_open() {
            let (session, delay_ms) = (route.session, route.latency_ms);
            self.schedule(path.node, delay_ms, Event::Delivered(path, session));
        }
    }

    /// The blob that follows those which the session has delivered.
    pub(crate) fn next_blob(&self, path: Path) -> Option<(BlobId, Vec<u8>)> {
        let node = &self.nodes[path.node];
        let cursor = node.routes[path.relay].cursor;
        self.relays[path.relay].next(node.keys.noise, cursor, self.now_ms)
    }

    pub(super) fn deliver_blobs(&mut self, path: Path, session: SessionId) {
        if !self.route(path).has(session, State::Open) || self.reach(path) != Reach::Up {
            return;
        }
        for _ in 0..=self.below(BLOBS_AT_ONCE_MAX) {
            let Some((blob, envelope)) = self.next_blob(path) else {
                if !std::mem::replace(&mut self.route(path).is_drained, true) {
                    self.nodes[path.node].device.handle_inbox_drained(session);
                }
                return;
            };
            self.route(path).cursor = blob;
            self.note(|world| format!("{path} gets {}", S::describe(world, path.node, &envelope)));
            let device = &mut self.nodes[path.node].device;
            device.handle_deliver(session, blob.as_u64(), envelope);
        }
        self.schedule_delivery(path);
    }

    /// Deletes a blob. The acknowledgement reaches even a silent relay: otherwise a session that
    /// recovers would have lost a frame, which TCP rules out.
    pub(super) fn delete_blob(&self, node: usize, session: SessionId, blob: u64) {
        if let Some(path) = self.path_of(node, session) {
            self.relays[path.relay].delete(self.nodes[node].keys.noise, blob);
        }
    }
}

/// Pushes.
impl<S: Scenario> World<S> {
    pub(crate) fn send_pushes(&mut self, path: Path, pushes: Vec<Push>) {
        let delay_ms = match self.reach(path) {
            // They arrive late, and behind later pushes, if the relay is back by then.
            Reach::Silent => self.delay_ms(PUSH_SESSION_MS),
            Reach::Up | Reach::Cut => self.route(path).latency_ms,
        };
        let device = &self.nodes[path.node].device;
        let listed = device.relay_route(self.relays[path.relay].key());
        let event = if listed.is_some_and(|listed| listed.address.is_some()) {
            Event::Pushed(path, pushes)
        } else {
            Event::Reported(reports(&pushes, 0, Report::Unanswered))
        };
        self.schedule(path.node, delay_ms, event);
    }

    /// Lets the relay store a prefix of the pushes. It answers if the sender `is_waiting` still.
    pub(super) fn receive_pushes(&mut self, path: Path, pushes: &[Push], is_waiting: bool) {
        let reach = self.reach(path);
        let arrived = match reach {
            Reach::Up => pushes.len(),
            Reach::Silent => self.below(pushes.len() + 1),
            Reach::Cut => 0,
        };
        let mut arrived = pushes.iter().take(arrived).enumerate();
        let refused = arrived.find_map(|(at, push)| Some((at, self.store(path, push).err()?)));
        let reports = match (reach, refused) {
            (Reach::Up, None) => reports(pushes, pushes.len(), Report::Stored),
            (Reach::Up, Some((at, why))) => reports(pushes, at, Report::Rejected(why)),
            (Reach::Cut | Reach::Silent, _) => reports(pushes, 0, Report::Unanswered),
        };
        let to = self.node_of(pushes[0].recipient);
        for (push, (_, report)) in pushes.iter().zip(&reports) {
            let what = |world: &Self| S::describe(world, to, &push.envelope);
            self.note(|world| format!("{path} pushes {}: {report:?}", what(world)));
        }
        self.schedule_delivery(Path { node: to, ..path });
        if is_waiting {
            let delay_ms = self.route(path).latency_ms;
            self.schedule(path.node, delay_ms, Event::Reported(reports));
        }
    }

    fn store(&mut self, path: Path, push: &Push) -> Result<(), Rejection> {
        if self.hits(self.relays[path.relay].refusal_percent) {
            return Err(Rejection::Unavailable);
        }
        S::store(self, path, push)
    }

    pub(crate) fn report(&mut self, node: usize, reports: Vec<(PushId, Report)>) {
        let (device, now_ms, rng) = self.machine(node);
        for (push, report) in reports {
            match report {
                Report::Stored => {
                    device.handle_push_outcome(push, PushOutcome::Stored, now_ms, rng)
                }
                Report::Refused(why) => {
                    device.handle_push_outcome(push, PushOutcome::Refused(why), now_ms, rng);
                }
                Report::Rejected(why) => device.handle_push_rejection(push, why, now_ms, rng),
                Report::Unanswered => {
                    device.handle_push_outcome(push, PushOutcome::Unanswered, now_ms, rng);
                }
                Report::Skipped => device.handle_push_skipped(push),
            }
        }
    }
}

/// The reports for a batch whose first `stored` pushes were stored, and whose `next` one wasn't.
pub(crate) fn reports(pushes: &[Push], stored: usize, next: Report) -> Vec<(PushId, Report)> {
    let reports = std::iter::repeat_n(Report::Stored, stored)
        .chain([next])
        .chain(std::iter::repeat(Report::Skipped));
    pushes.iter().map(|push| push.id).zip(reports).collect()
}
