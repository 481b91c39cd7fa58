//! Receiving: echoes, and the peer's messages one at a time and in order.
//!
//! Owns the reordering filter. A numbered message is processed once its predecessor is done; an
//! unnumbered one is deduplicated by its phase. Early messages are held. If too much is held, all
//! of it is dropped and the mailbox is reopened, since the server still has it. While a lasting
//! wormhole waits to learn whether anything fills the gap, it drops only the highest message and
//! reopens once it knows; otherwise it would never get the answer.

use std::collections::BTreeMap;

use rand_core::CryptoRng;
use sealpost_protocol::label;
use sealpost_protocol::wormhole::frame::{ClientFrame, MailboxMessage};
use sealpost_protocol::wormhole::{Lasting, Phase, Side, body};

use super::connection::ConnectionState;
use super::machine::Wormhole;
use super::step::{WormholeChange, WormholeEffect, WormholeEnd, WormholeEvent};
use super::timing;

/// The place of a message of the peer: its number, or its phase alone.
pub(super) type Place = (Option<u64>, Phase);

/// Messages of the peer that wait for one before them.
#[derive(Default)]
pub(super) struct Held {
    messages: BTreeMap<Place, MailboxMessage>,
    bytes: usize,
}

impl Held {
    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    /// Takes a message; false when that is too much.
    fn hold(&mut self, message: MailboxMessage) -> bool {
        self.bytes = self.bytes.saturating_add(size(&message));
        if let Some(before) = self.messages.insert(place(&message), message) {
            self.bytes = self.bytes.saturating_sub(size(&before));
        }
        self.fits()
    }

    fn fits(&self) -> bool {
        self.messages.len() <= timing::HELD_MESSAGES_MAX && self.bytes <= timing::HELD_BYTES_MAX
    }

    fn take_if(&mut self, fits: impl Fn(&MailboxMessage) -> bool) -> Option<MailboxMessage> {
        let found = self.messages.iter().find(|(_, message)| fits(message));
        let key = found.map(|(key, _)| key.clone())?;
        let message = self.messages.remove(&key)?;
        self.bytes = self.bytes.saturating_sub(size(&message));
        Some(message)
    }

    /// Drops the highest until the others fit, but never the last one; the lowest of them.
    fn drop_highest(&mut self) -> Option<Place> {
        let mut lowest = None;
        while !self.fits() && self.messages.len() > 1 {
            let (place, message) = self.messages.pop_last()?;
            self.bytes = self.bytes.saturating_sub(size(&message));
            lowest = Some(place);
        }
        lowest
    }

    fn first(&self) -> Option<Place> {
        self.messages.keys().next().cloned()
    }
}

fn place(message: &MailboxMessage) -> Place {
    (message.seqnum, message.phase.clone())
}

fn size(message: &MailboxMessage) -> usize {
    message.body.as_ref().map_or(0, Vec::len)
}

/// What there is to do with a message of the peer now.
#[derive(PartialEq, Eq)]
enum Turn {
    /// It was done before.
    Past,
    /// It is its turn.
    Now,
    /// Another one comes first.
    Later,
}

impl Wormhole {
    pub(super) fn handle_message(
        &mut self,
        message: MailboxMessage,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        if message.side == self.row.side {
            if let Some(connection) = self.connection() {
                connection.has_heard_own = true;
            }
            return self.handle_echo(&message);
        }
        match &self.row.peer {
            // In a lasting one the peer shows by its first message that it has the seed.
            None if self.row.is_lasting => {}
            None => {
                self.row.peer = Some(message.side.clone());
                self.is_row_changed = true;
            }
            Some(peer) if *peer != message.side => return self.end(WormholeEnd::Crowded),
            Some(_) => {}
        }
        if self.row.end.is_some() {
            return;
        }
        match self.turn_of(&message) {
            Turn::Past => self.owe(&message),
            // Not acknowledged: the peer would take that to mean that the message was read.
            _ if !self.is_taking => self.has_passed_over = true,
            Turn::Now => {
                self.row.heard_ms = Some(now_ms);
                self.take_in_turn(message, rng);
            }
            Turn::Later => self.hold(message, now_ms, rng),
        }
    }

    fn hold(&mut self, message: MailboxMessage, now_ms: u64, rng: &mut impl CryptoRng) {
        let is_lasting = self.row.is_lasting;
        let Some(connection) = self.connection() else {
            return;
        };
        let dropped_from = connection.dropped_from.as_ref();
        if dropped_from.is_some_and(|from| *from <= place(&message)) {
            return;
        }
        let waits_for_answer = is_lasting && connection.probe.is_some();
        if self.held.hold(message) {
            return self.probe_gap();
        }
        if !waits_for_answer {
            return self.reconnect(now_ms, rng);
        }
        // Each one that is dropped is below those that were dropped before.
        let lowest = self.held.drop_highest();
        if let (Some(lowest), Some(connection)) = (lowest, self.connection()) {
            connection.dropped_from = Some(lowest);
        }
    }

    fn handle_echo(&mut self, message: &MailboxMessage) {
        let seqnum = message.seqnum.or_else(|| self.outbox.find(&message.phase));
        let Some(seqnum) = seqnum else {
            return;
        };
        let phase = if self.keeps_own() {
            self.outbox.store(seqnum)
        } else {
            let row = self.outbox.remove(seqnum);
            if row.is_some() {
                self.is_row_changed = true;
                self.step.changes.push(WormholeChange::Echoed { seqnum });
            }
            row.map(|row| row.phase)
        };
        let Some(phase) = phase else {
            return;
        };
        self.row.echoed = self.row.echoed.max(Some(seqnum));
        (self.refusals, self.trouble) = (0, None);
        if let Phase::Number(number) = phase {
            self.emit(WormholeEvent::Stored { number });
        }
    }

    fn turn_of(&self, message: &MailboxMessage) -> Turn {
        let next = self.row.done.map_or(0, |done| done.saturating_add(1));
        match message.seqnum {
            Some(seqnum) if seqnum < next => return Turn::Past,
            Some(seqnum) if seqnum > next => return Turn::Later,
            Some(_) if self.row.is_lasting => return Turn::Now,
            _ => {}
        }
        match &message.phase {
            Phase::Other(_) => Turn::Now,
            phase if *phase > self.row.expected => Turn::Later,
            // A number that is new with a phase that isn't: done with by doing nothing.
            phase if *phase < self.row.expected && message.seqnum.is_none() => Turn::Past,
            _ => Turn::Now,
        }
    }

    fn take_in_turn(&mut self, message: MailboxMessage, rng: &mut impl CryptoRng) {
        let mut next = Some(message);
        while let Some(message) = next {
            self.take(&message, rng);
            if self.row.end.is_some() {
                return;
            }
            next = self.next_held();
        }
    }

    fn next_held(&mut self) -> Option<MailboxMessage> {
        let mut held = std::mem::take(&mut self.held);
        let found = held.take_if(|message| self.turn_of(message) != Turn::Later);
        self.held = held;
        found
    }

    fn take(&mut self, message: &MailboxMessage, rng: &mut impl CryptoRng) {
        if self.turn_of(message) == Turn::Past {
            return self.owe(message);
        }
        let is_new = message.phase >= self.row.expected;
        let taken = match &message.phase {
            // The number of the mailbox is the server's word; the phase is in the key. Whoever
            // hides a message by giving its number to another one is found out.
            phase if self.row.is_lasting && *phase != self.row.expected => {
                Err(WormholeEnd::Damaged)
            }
            Phase::Pake if is_new => self.take_pake(message, rng),
            Phase::Version if is_new => self.take_version(message),
            Phase::Number(number) if is_new => self.take_number(message, *number),
            _ => Ok(()),
        };
        if let Err(end) = taken {
            return self.end(end);
        }
        if let Some(seqnum) = message.seqnum {
            self.row.done = self.row.done.max(Some(seqnum));
        }
        self.is_row_changed = true;
        self.owe(message);
    }

    fn take_pake(
        &mut self,
        message: &MailboxMessage,
        rng: &mut impl CryptoRng,
    ) -> Result<(), WormholeEnd> {
        let theirs = message.body.as_deref().and_then(body::read_pake);
        let (Some(theirs), Some(code)) = (theirs, &self.row.code) else {
            return Err(WormholeEnd::Damaged);
        };
        let key = self.row.pake.finish(self.row.app, code, &theirs);
        let key = key.map_err(|_| WormholeEnd::Damaged)?;
        let sealed = key.seal(&self.row.side, &Phase::Version, &body::version(), rng);
        self.row.key = Some(key);
        self.row.expected = Phase::Version;
        self.queue(Phase::Version, sealed);
        self.emit(WormholeEvent::PeerFound);
        Ok(())
    }

    fn take_version(&mut self, message: &MailboxMessage) -> Result<(), WormholeEnd> {
        let plaintext = self.unseal(message).ok_or(WormholeEnd::WrongCode)?;
        if !body::is_version(&plaintext) {
            return Err(WormholeEnd::Damaged);
        }
        self.row.is_confirmed = true;
        self.row.expected = Phase::Number(0);
        self.emit(WormholeEvent::Confirmed);
        Ok(())
    }

    fn take_number(&mut self, message: &MailboxMessage, number: u64) -> Result<(), WormholeEnd> {
        let plaintext = self.unseal(message).ok_or(WormholeEnd::Damaged)?;
        self.row.peer.get_or_insert_with(|| message.side.clone());
        self.row.expected = Phase::Number(number.saturating_add(1));
        if !self.row.is_lasting {
            self.arrive(number, plaintext);
            return Ok(());
        }
        match Lasting::decode(&plaintext) {
            // Whoever ends it wants nothing of it any more.
            Lasting::Message(_) if self.row.ending_since_ms.is_some() => {}
            Lasting::Message(body) => self.arrive(number, body),
            Lasting::Hello(name) => {
                let named = WormholeChange::PeerNamed(name.clone());
                self.step.changes.push(named);
                self.emit(WormholeEvent::PeerNamed(name));
            }
            Lasting::End => self.ended_by_peer(),
            Lasting::Other => {}
        }
        Ok(())
    }

    fn arrive(&mut self, number: u64, plaintext: zeroize::Zeroizing<Vec<u8>>) {
        self.step.changes.push(WormholeChange::Arrived {
            number,
            plaintext: plaintext.clone(),
        });
        self.emit(WormholeEvent::Arrived { number, plaintext });
    }

    fn unseal(&self, message: &MailboxMessage) -> Option<zeroize::Zeroizing<Vec<u8>>> {
        let key = self.row.key.as_ref()?;
        let bytes = message.body.as_deref()?;
        key.open(&message.side, &message.phase, bytes).ok()
    }

    /// The server may forget a message, once what is drained now is saved. Whoever ends a
    /// lasting wormhole reads nothing more and acknowledges nothing more: the peer would take
    /// it for read.
    fn owe(&mut self, message: &MailboxMessage) {
        if self.row.ending_since_ms.is_some() {
            return;
        }
        if message.seqnum.is_some() {
            self.owes_number = true;
        } else {
            self.owed_phases.push(message.phase.clone());
        }
    }

    /// Says, behind everything else of the step, what the server may forget.
    pub(super) fn acknowledge(&mut self) {
        let phases = std::mem::take(&mut self.owed_phases);
        let owes_number = std::mem::take(&mut self.owes_number);
        let Some(peer) = self.row.peer.clone() else {
            return;
        };
        let Some(welcome) = self.connection().and_then(|c| c.welcome.clone()) else {
            return;
        };
        if let (true, true, Some(seqnum)) = (owes_number, welcome.numbers, self.row.done) {
            let side = peer.clone();
            self.send_frame(ClientFrame::Acknowledge { side, seqnum });
        }
        if welcome.deletes {
            for phase in phases {
                let side = peer.clone();
                self.send_frame(ClientFrame::Delete { side, phase });
            }
        }
    }

    /// What the mailbox remembers of numbers: more than this side does means that this side was
    /// set back, less that the server has forgotten the mailbox.
    pub(super) fn compare(
        &mut self,
        seqnums: &BTreeMap<Side, u64>,
        acked: &BTreeMap<Side, u64>,
        now_ms: u64,
    ) {
        let own = seqnums.get(&self.row.side).copied();
        let is_ahead = own.is_some_and(|own| own >= self.row.sent_below);
        // There are two sides: whoever isn't this one is the peer, known or not yet.
        let mut others = acked.iter().filter(|(side, _)| **side != self.row.side);
        let was_done = others.any(|(_, through)| Some(*through) > self.row.done);
        if is_ahead || was_done {
            return self.end(WormholeEnd::SetBack);
        }
        if let Some(connection) = self.connection() {
            connection.is_compared = true;
        }
        if self.keeps_own() {
            let taken = acked.get(&self.row.side).copied();
            self.reconcile_kept(own, taken, now_ms);
        }
        if own < self.row.echoed {
            if !self.row.is_lasting {
                // Whoever types the code comes to another mailbox, or to none.
                return self.end(WormholeEnd::TimedOut);
            }
            self.row.echoed = own;
            self.is_row_changed = true;
            self.emit(WormholeEvent::Forgotten);
        }
    }

    /// Something is held: whether anything fills the gap is known with the next `pong`.
    fn probe_gap(&mut self) {
        let is_probing = self.connection().is_none_or(|open| open.probe.is_some());
        if is_probing || !self.row.is_lasting {
            return;
        }
        let number = self.ping();
        if let Some(connection) = self.connection() {
            connection.probe = Some(number);
        }
    }

    /// A server that neither counts nor forgets single messages has sent all of them, and none
    /// of this side's: it has forgotten the mailbox.
    fn is_forgotten(&self, number: Option<u64>) -> bool {
        let ConnectionState::Up(connection) = &self.state else {
            return false;
        };
        let mut welcome = connection.welcome.iter();
        let keeps_all = welcome.any(|welcome| !welcome.numbers && !welcome.deletes);
        let is_behind_open = connection.open_ping.is_some() && connection.open_ping == number;
        is_behind_open && keeps_all && !connection.has_heard_own && self.row.echoed.is_some()
    }

    /// Everything that was sent before has come. What a lasting wormhole still lacks now is
    /// lost, and is said; it goes on with what it has.
    pub(super) fn handle_pong(
        &mut self,
        number: Option<u64>,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        if !self.row.is_lasting && self.is_forgotten(number) {
            return self.end(WormholeEnd::TimedOut);
        }
        let Some(connection) = self.connection() else {
            return;
        };
        if connection.probe.is_none() || connection.probe != number {
            return;
        }
        let has_dropped = connection.dropped_from.is_some();
        connection.probe = None;
        if !self.is_taking {
            // What was passed over is no gap.
            self.has_passed_over = true;
            return;
        }
        while let Some(place) = self.held.first() {
            self.pass_gap(place);
            match self.next_held() {
                Some(message) => self.take_in_turn(message, rng),
                None => break,
            }
            if self.row.end.is_some() {
                return;
            }
        }
        if has_dropped {
            self.reconnect(now_ms, rng);
        }
    }

    /// What is before a place is lost.
    ///
    /// Only a server that has forgotten the mailbox leaves such a gap, and waiting for it would
    /// stall a lasting wormhole for good.
    fn pass_gap(&mut self, (seqnum, phase): Place) {
        let next = self.row.done.map_or(0, |done| done.saturating_add(1));
        let count = match (seqnum, &self.row.expected, &phase) {
            (Some(seqnum), _, _) => seqnum.saturating_sub(next),
            (None, Phase::Number(expected), Phase::Number(first)) => {
                first.saturating_sub(*expected)
            }
            _ => 0,
        };
        self.step.changes.push(WormholeChange::Missed { count });
        self.emit(WormholeEvent::Missed { count });
        if let Some(seqnum) = seqnum {
            self.row.done = seqnum.checked_sub(1);
        }
        self.row.expected = self.row.expected.clone().max(phase);
        self.is_row_changed = true;
    }

    pub(super) fn emit(&mut self, event: WormholeEvent) {
        self.step.effects.push(WormholeEffect::Tell(event));
    }

    /// The seed of a lasting wormhole that begins with this one.
    #[must_use]
    pub(crate) fn seed(&self) -> Option<sealpost_protocol::wormhole::WormholeKey> {
        let key = self.row.key.as_ref().filter(|_| self.row.is_confirmed)?;
        Some(key.derive(label::WORMHOLE_SEED))
    }
}
