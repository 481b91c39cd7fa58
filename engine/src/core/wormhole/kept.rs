//! This side's messages that the peer may not have yet.
//!
//! Tracks them, and whether the server has each. A wormhole by code drops a message when its echo
//! arrives. A lasting one keeps it until `opened` shows that the peer has acknowledged it. If the
//! server lost the mailbox or was restored from an old copy, the message is sent again with the
//! same bytes and number. Only `opened` shows the peer's progress, so the mailbox is reopened
//! periodically while any message is kept.

use std::collections::BTreeMap;

use sealpost_protocol::wormhole::Phase;

use super::connection::ConnectionState;
use super::machine::Wormhole;
use super::step::{WormholeChange, WormholeEffect, WormholeEvent, WormholeMessage};
use super::timing;

/// The own messages that the peer may not have yet, by their number.
#[derive(Default)]
pub(super) struct Kept {
    rows: BTreeMap<u64, Row>,
    bytes: usize,
    unstored: usize,
    /// How many the server has got since it was looked at last.
    stored_since_look: usize,
    look_delay_ms: u64,
    look_at_ms: Option<u64>,
}

struct Row {
    message: WormholeMessage,
    /// The server has it, as far as is known.
    is_stored: bool,
}

impl Kept {
    pub(super) fn new(messages: Vec<WormholeMessage>) -> Self {
        let mut kept = Self {
            look_delay_ms: timing::LOOK_FIRST_MS,
            ..Self::default()
        };
        for message in messages {
            kept.insert(message);
        }
        kept
    }

    pub(super) fn insert(&mut self, message: WormholeMessage) {
        self.bytes = self.bytes.saturating_add(message.body.len());
        self.unstored = self.unstored.saturating_add(1);
        let is_stored = false;
        let row = Row { message, is_stored };
        self.rows.insert(row.message.seqnum, row);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    /// How many the server isn't known to have.
    pub(super) const fn unstored(&self) -> usize {
        self.unstored
    }

    pub(super) fn is_full(&self, is_lasting: bool) -> bool {
        if is_lasting {
            self.rows.len() >= timing::KEPT_ROWS_MAX || self.bytes >= timing::KEPT_BYTES_MAX
        } else {
            self.rows.len() >= timing::OUTBOX_ROWS_MAX
        }
    }

    pub(super) fn find(&self, phase: &Phase) -> Option<u64> {
        let mut rows = self.rows.values();
        rows.find(|row| row.message.phase == *phase)
            .map(|row| row.message.seqnum)
    }

    /// Those that the server hasn't got, from a number on.
    pub(super) fn to_send(&self, from: u64) -> impl Iterator<Item = &WormholeMessage> {
        let rows = self.rows.range(from..).map(|(_, row)| row);
        rows.filter(|row| !row.is_stored).map(|row| &row.message)
    }

    pub(super) fn remove(&mut self, seqnum: u64) -> Option<WormholeMessage> {
        let row = self.rows.remove(&seqnum)?;
        self.bytes = self.bytes.saturating_sub(row.message.body.len());
        if !row.is_stored {
            self.unstored = self.unstored.saturating_sub(1);
        }
        Some(row.message)
    }

    /// The server has one; its phase, if that is news.
    pub(super) fn store(&mut self, seqnum: u64) -> Option<Phase> {
        let row = self.rows.get_mut(&seqnum)?;
        if row.is_stored {
            return None;
        }
        row.is_stored = true;
        self.unstored = self.unstored.saturating_sub(1);
        self.stored_since_look = self.stored_since_look.saturating_add(1);
        Some(row.message.phase.clone())
    }

    /// Drops everything up to a number; the last of it, if there was anything.
    fn retire(&mut self, through: u64) -> Option<WormholeMessage> {
        let mut last = None;
        while let Some((&seqnum, _)) = self.rows.range(..=through).next() {
            last = self.remove(seqnum);
        }
        last
    }

    /// How many of them are more than the greeting, which is the first of a lasting wormhole.
    fn said(&self) -> usize {
        let rows = self.rows.values();
        rows.filter(|row| row.message.phase != Phase::Number(0))
            .count()
    }

    /// What the server has is everything up to this number, and nothing else.
    fn set_stored(&mut self, through: Option<u64>) {
        self.unstored = 0;
        for (seqnum, row) in &mut self.rows {
            row.is_stored = Some(*seqnum) <= through;
            if !row.is_stored {
                self.unstored = self.unstored.saturating_add(1);
            }
        }
    }
}

impl Wormhole {
    /// Whether own messages are kept behind their echo.
    pub(super) fn keeps_own(&mut self) -> bool {
        let is_lasting = self.row.is_lasting;
        let welcome = self.connection().and_then(|open| open.welcome.as_ref());
        is_lasting && welcome.is_some_and(|welcome| welcome.numbers)
    }

    /// The mailbox says what it knows: the highest own number, and how far the peer is.
    pub(super) fn reconcile_kept(&mut self, own: Option<u64>, taken: Option<u64>, now_ms: u64) {
        let (before, unstored_before) = (self.outbox.len(), self.outbox.unstored);
        if let Some(through) = taken {
            self.retire_kept(through);
        }
        self.outbox.set_stored(own);
        if self.outbox.unstored < unstored_before {
            // The server stored a message whose echo was lost with the previous connection.
            (self.refusals, self.trouble) = (0, None);
        }
        self.outbox.stored_since_look = 0;
        let doubled = self.outbox.look_delay_ms.saturating_mul(2);
        self.outbox.look_delay_ms = if self.outbox.len() < before {
            timing::LOOK_FIRST_MS
        } else {
            doubled.clamp(timing::LOOK_FIRST_MS, timing::LOOK_MAX_MS)
        };
        let at_ms = now_ms.saturating_add(self.outbox.look_delay_ms);
        self.outbox.look_at_ms = Some(at_ms);
    }

    /// The peer needs nothing any more up to a number.
    pub(super) fn retire_kept(&mut self, through: u64) {
        let Some(last) = self.outbox.retire(through) else {
            return;
        };
        self.step.changes.push(WormholeChange::Retired { through });
        if let Phase::Number(number) = last.phase {
            self.emit(WormholeEvent::Taken { number });
        }
    }

    /// It is over: what the peer isn't known to have goes, and is counted. That it came is said
    /// of none of it.
    pub(super) fn drop_kept(&mut self) {
        let said = u64::try_from(self.outbox.said()).unwrap_or(u64::MAX);
        // The last of them is the end itself.
        let own_end = u64::from(self.row.ending_since_ms.is_some());
        let count = said.saturating_sub(own_end);
        if let Some(last) = self.outbox.retire(u64::MAX) {
            let through = last.seqnum;
            self.step.changes.push(WormholeChange::Retired { through });
        }
        if count > 0 {
            self.step.changes.push(WormholeChange::Untaken { count });
        }
    }

    /// Looks how far the peer is when the server has got much since the last time, and nothing
    /// is on its way.
    pub(super) fn look_when_many(&mut self, now_ms: u64) {
        let is_due = self.outbox.stored_since_look >= timing::LOOK_ROWS;
        if is_due && self.outbox.unstored == 0 && self.is_compared() {
            self.look(now_ms);
        } else if self.outbox.stored_since_look > 0 {
            // Something is new: it is worth asking soon.
            self.outbox.look_delay_ms = timing::LOOK_FIRST_MS;
            let soon_ms = now_ms.saturating_add(timing::LOOK_FIRST_MS);
            let at_ms = self.outbox.look_at_ms.map_or(soon_ms, |at| at.min(soon_ms));
            self.outbox.look_at_ms = Some(at_ms);
        }
    }

    /// Looks how far the peer is when that wasn't asked for long.
    pub(super) fn look_when_late(&mut self, now_ms: u64) {
        if self.next_look().is_some_and(|at_ms| at_ms <= now_ms) {
            self.look(now_ms);
        }
    }

    /// When it is asked how far the peer is.
    pub(super) fn next_look(&self) -> Option<u64> {
        let may_learn = self.is_compared() && !self.outbox.is_empty();
        // A new connection sends again what is under way. On a slow line that would crowd out
        // everything else, so it may be no more than this connection has delivered.
        let is_cheap = self.outbox.unstored <= self.outbox.stored_since_look;
        self.outbox.look_at_ms.filter(|_| may_learn && is_cheap)
    }

    fn is_compared(&self) -> bool {
        matches!(&self.state, ConnectionState::Up(open) if open.is_compared)
            && self.row.end.is_none()
    }

    /// Opens the mailbox again, over a new connection: the only way to be told.
    fn look(&mut self, now_ms: u64) {
        self.acknowledge();
        self.held.clear();
        self.outbox.stored_since_look = 0;
        self.step.effects.push(WormholeEffect::Disconnect);
        self.state = ConnectionState::Down { at_ms: now_ms };
    }
}
