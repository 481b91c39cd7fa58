//! One connection with the server: what is sent on it, and in which order.
//!
//! Tracks the commands already sent on this connection. After `welcome` it sends `bind`, obtains
//! the nameplate and the mailbox if they are unknown, and sends `open` and a `ping`. All outgoing
//! messages that the server hasn't echoed follow in order. A wormhole opened by a code sends only
//! the key exchange until its nameplate is released.

use rand_core::CryptoRng;
use sealpost_protocol::wormhole::Phase;
use sealpost_protocol::wormhole::frame::{ClientFrame, Welcome};

use super::lasting::WormholeTrouble;
use super::machine::Wormhole;
use super::receiving::Place;
use super::step::{WormholeChange, WormholeEffect, WormholeEnd};
use super::timing;

/// Where the connection stands.
pub(super) enum ConnectionState {
    /// There is none; the next is opened at this time.
    Down {
        /// When.
        at_ms: u64,
    },
    /// One is being opened.
    Opening,
    /// It is open.
    Up(Box<Connection>),
}

/// An open connection.
#[derive(Default)]
pub(super) struct Connection {
    pub(super) welcome: Option<Welcome>,
    has_asked_nameplate: bool,
    has_claimed: bool,
    pub(super) has_opened: bool,
    /// What the mailbox remembers of numbers was compared.
    pub(super) is_compared: bool,
    has_released: bool,
    has_closed: bool,
    /// The next own number to send.
    pub(super) next_sent: u64,
    /// The number of the last `ping`, and whether something was held when it was sent.
    pub(super) pings: u64,
    pub(super) probe: Option<u64>,
    /// The number of the `ping` that was sent behind `open`.
    pub(super) open_ping: Option<u64>,
    /// An own message came.
    pub(super) has_heard_own: bool,
    /// What is from here on isn't held any more on this connection: there was too much of it.
    pub(super) dropped_from: Option<Place>,
    heard_ms: u64,
    pinged_ms: u64,
}

impl Wormhole {
    /// The connection is open.
    pub(crate) fn handle_connected(&mut self, now_ms: u64) {
        if self.is_over {
            return;
        }
        self.state = ConnectionState::Up(Box::new(Connection {
            heard_ms: now_ms,
            pinged_ms: now_ms,
            ..Connection::default()
        }));
    }

    /// There is no connection, or it is gone.
    pub(crate) fn handle_lost(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        if self.is_over {
            return;
        }
        if self.has_nothing_to_leave() {
            return self.finish();
        }
        let is_ending = self.row.end.is_some() && !self.row.is_lasting;
        let has_closed =
            matches!(&self.state, ConnectionState::Up(connection) if connection.has_closed);
        // Each is an attempt, also where it came to no connection: it is the server that doesn't
        // answer.
        if is_ending || has_closed {
            self.close_attempts = self.close_attempts.saturating_add(1);
        }
        if self.row.end.is_some() && self.close_attempts >= timing::CLOSE_ATTEMPTS_MAX {
            return self.finish();
        }
        self.held.clear();
        let half = self.delay_ms / 2;
        let more = rng.next_u64().checked_rem(half.max(1)).unwrap_or(0);
        let at_ms = now_ms.saturating_add(half).saturating_add(more);
        self.delay_ms = self
            .delay_ms
            .saturating_add(half)
            .min(timing::RECONNECT_MAX_MS);
        self.state = ConnectionState::Down { at_ms };
    }

    /// The server has closed the connection because a frame was longer than it takes. A lasting
    /// wormhole tries it again: the server may be set otherwise, or be another one.
    pub(crate) fn handle_too_large(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        if !self.is_over && self.row.end.is_none() {
            if self.row.is_lasting {
                return self.put_off(self.too_large(), now_ms, rng);
            }
            self.end(WormholeEnd::TooLarge);
        }
        self.handle_lost(now_ms, rng);
    }

    /// Whether it has ended before there was a mailbox.
    const fn has_nothing_to_leave(&self) -> bool {
        self.row.end.is_some() && !self.row.is_lasting && self.row.mailbox.is_none()
    }

    /// Gives the connection up and opens another one.
    pub(super) fn reconnect(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        self.step.effects.push(WormholeEffect::Disconnect);
        self.handle_lost(now_ms, rng);
    }

    pub(super) fn connection(&mut self) -> Option<&mut Connection> {
        match &mut self.state {
            ConnectionState::Up(connection) => Some(connection),
            _ => None,
        }
    }

    /// Something came over the connection.
    pub(super) fn note_heard(&mut self, now_ms: u64) {
        if let Some(connection) = self.connection() {
            connection.heard_ms = now_ms;
        }
    }

    /// The first frame: from now on there is something to say.
    pub(super) fn welcomed(&mut self, welcome: Welcome, now_ms: u64, rng: &mut impl CryptoRng) {
        let is_unwelcome = welcome.error.is_some() || welcome.wants_permission;
        let Some(connection) = self.connection() else {
            return;
        };
        if connection.welcome.is_some() {
            return;
        }
        connection.welcome = Some(welcome);
        self.delay_ms = timing::RECONNECT_FIRST_MS;
        self.send_frame(ClientFrame::Bind {
            app: self.row.app,
            side: self.row.side.clone(),
        });
        match (is_unwelcome, self.row.is_lasting) {
            (true, true) => self.put_off(WormholeTrouble::Unwelcome, now_ms, rng),
            (true, false) => self.end(WormholeEnd::Unwelcome),
            (false, _) => {}
        }
    }

    pub(super) fn send_frame(&mut self, frame: ClientFrame) {
        self.step.effects.push(WormholeEffect::Send(frame));
    }

    /// When the connection has to be looked at.
    pub(super) fn next_connection_timer(&self) -> Option<u64> {
        match &self.state {
            ConnectionState::Down { at_ms } => Some(*at_ms),
            ConnectionState::Opening => None,
            ConnectionState::Up(connection) => {
                let silent_ms = connection.heard_ms.saturating_add(timing::SILENCE_MS);
                let ping_ms = connection
                    .pinged_ms
                    .saturating_add(timing::PING_INTERVAL_MS);
                Some(silent_ms.min(ping_ms))
            }
        }
    }

    /// Opens, pings or gives up a connection whose time it is.
    pub(super) fn check_connection(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        let has_nothing_to_leave = self.has_nothing_to_leave();
        match &mut self.state {
            ConnectionState::Down { .. } if has_nothing_to_leave => self.finish(),
            ConnectionState::Down { at_ms } if *at_ms <= now_ms => {
                self.state = ConnectionState::Opening;
                self.step.effects.push(WormholeEffect::Connect);
            }
            ConnectionState::Up(connection) => {
                if connection.heard_ms.saturating_add(timing::SILENCE_MS) <= now_ms {
                    return self.reconnect(now_ms, rng);
                }
                if connection
                    .pinged_ms
                    .saturating_add(timing::PING_INTERVAL_MS)
                    <= now_ms
                {
                    connection.pinged_ms = now_ms;
                    self.ping();
                }
            }
            _ => {}
        }
    }

    /// Asks for a `pong` behind everything that was sent so far.
    pub(super) fn ping(&mut self) -> u64 {
        let Some(connection) = self.connection() else {
            return 0;
        };
        connection.pings = connection.pings.saturating_add(1);
        let number = connection.pings;
        if connection.welcome.is_some() {
            self.send_frame(ClientFrame::Ping(number));
        }
        number
    }

    /// Says what can be said now.
    pub(super) fn pump(&mut self) {
        let ConnectionState::Up(connection) = &self.state else {
            return;
        };
        if connection.welcome.is_none() || self.is_over || connection.has_closed {
            return;
        }
        if self.row.end.is_some_and(|end| end != WormholeEnd::Done) {
            if self.row.end == Some(WormholeEnd::WrongCode) {
                self.open_mailbox();
                self.send_outbox();
            }
            return self.leave();
        }
        if self.row.mailbox.is_none() {
            return self.ask_for_mailbox();
        }
        self.open_mailbox();
        self.send_outbox();
        if self.row.peer.is_some() {
            self.release();
        }
        if self.row.end == Some(WormholeEnd::Done) && self.outbox.is_empty() {
            self.leave();
        }
    }

    fn ask_for_mailbox(&mut self) {
        let nameplate = self.row.nameplate.clone();
        let Some(connection) = self.connection() else {
            return;
        };
        match nameplate {
            None if !connection.has_asked_nameplate => {
                connection.has_asked_nameplate = true;
                self.send_frame(ClientFrame::Allocate);
            }
            Some(nameplate) if !connection.has_claimed => {
                connection.has_claimed = true;
                self.send_frame(ClientFrame::Claim(nameplate));
            }
            _ => {}
        }
    }

    pub(super) fn open_mailbox(&mut self) {
        let Some(mailbox) = self.row.mailbox.clone() else {
            return;
        };
        match self.connection() {
            Some(connection) if !connection.has_opened => connection.has_opened = true,
            _ => return,
        }
        self.send_frame(ClientFrame::Open(mailbox));
        let number = self.ping();
        if let Some(connection) = self.connection() {
            connection.open_ping = Some(number);
        }
    }

    /// Behind the key exchange nothing is said while the nameplate is this side's: a third side
    /// that comes while it is leads to `crowded` before anything is handed over, and one that
    /// comes when both sides have released it meets nobody. Only a peer with another code is
    /// shown at once that it has one.
    fn send_outbox(&mut self) {
        let is_wrong = self.row.end == Some(WormholeEnd::WrongCode);
        let may_send_more = self.row.is_released || self.row.nameplate.is_none() || is_wrong;
        let ConnectionState::Up(connection) = &mut self.state else {
            return;
        };
        let numbers = connection.welcome.as_ref().is_some_and(|w| w.numbers);
        // What a server with numbers has already shows before anything is said.
        if self.row.is_lasting && numbers && !connection.is_compared {
            return;
        }
        for message in self.outbox.to_send(connection.next_sent) {
            if !may_send_more && message.phase != Phase::Pake {
                return;
            }
            let seqnum = message.seqnum;
            connection.next_sent = seqnum.saturating_add(1);
            if self.row.sent_below < connection.next_sent {
                self.row.sent_below = connection.next_sent;
                self.is_row_changed = true;
            }
            self.step
                .effects
                .push(WormholeEffect::Send(ClientFrame::Add {
                    phase: message.phase.clone(),
                    body: message.body.clone(),
                    seqnum: numbers.then_some(seqnum),
                }));
        }
    }

    /// The peer is there: the short number can be somebody else's.
    fn release(&mut self) {
        if self.row.is_released {
            return;
        }
        let Some(nameplate) = self.row.nameplate.clone() else {
            return;
        };
        match self.connection() {
            Some(connection) if !connection.has_released => connection.has_released = true,
            _ => return,
        }
        self.send_frame(ClientFrame::Release(nameplate));
    }

    fn leave(&mut self) {
        let (Some(mailbox), Some(end)) = (self.row.mailbox.clone(), self.row.end) else {
            return self.finish();
        };
        self.release();
        if self.row.is_lasting {
            self.acknowledge_all();
        }
        if let Some(connection) = self.connection() {
            connection.has_closed = true;
        }
        let mood = end.mood(self.row.peer.is_some());
        self.send_frame(ClientFrame::Close { mailbox, mood });
    }

    /// The mailbox is left, or it was tried often enough.
    pub(super) fn finish(&mut self) {
        self.is_over = true;
        self.is_row_changed = false;
        self.step.changes.push(WormholeChange::Removed);
        self.step.effects.push(WormholeEffect::Disconnect);
        self.state = ConnectionState::Opening;
    }
}
