//! One side of the wormhole: its state machine, its durable state and its connection.

use std::collections::VecDeque;

use rand_chacha::ChaCha8Rng;
use sealpost_protocol::wormhole::{Application, WormholeKey};

use crate::core::wormhole::{
    Start, Wormhole, WormholeChange, WormholeEffect, WormholeMessage, WormholeRow,
    WormholeSnapshot, WormholeStep,
};

/// What outlives a process.
#[derive(Clone, Default)]
pub(super) struct Store {
    pub(super) row: Option<WormholeRow>,
    pub(super) outbox: Vec<WormholeMessage>,
    /// What was said, in order; as old as the rest when the side is set back.
    pub(super) said: Vec<String>,
    /// What was handled, with its numbers.
    pub(super) handled: Vec<(u64, String)>,
}

/// Where a process ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Crash {
    BeforeCommit,
    BehindCommit,
    /// Behind so many of the effects.
    Within(usize),
}

/// A side and its connection.
pub(super) struct Side {
    pub(super) machine: Wormhole,
    pub(super) store: Store,
    pub(super) line: Option<u32>,
    /// Whether a connection is to be opened.
    pub(super) wants_line: bool,
    /// Frames on their way to the server.
    pub(super) out: VecDeque<String>,
    /// Frames on their way from it.
    pub(super) inbox: VecDeque<String>,
    frames: u64,
    /// What was committed as retired, for the world to look at.
    pub(super) retired: Option<u64>,
}

impl Side {
    pub(super) fn new(seed: [u8; 32], now_ms: u64, rng: &mut ChaCha8Rng) -> Self {
        let start = Start::Seed(WormholeKey::from_bytes(seed));
        let mut machine = Wormhole::new(Application::Lasting, start, None, now_ms, rng);
        let mut store = Store::default();
        store.commit(machine.drain().changes);
        Self {
            machine,
            store,
            line: None,
            wants_line: false,
            out: VecDeque::new(),
            inbox: VecDeque::new(),
            frames: 0,
            retired: None,
        }
    }

    /// Commits what was decided, and carries it out; what was said counts once it is saved.
    pub(super) fn settle(&mut self, said: Option<String>, crash: Option<Crash>, now_ms: u64) {
        let WormholeStep { changes, effects } = self.machine.drain();
        if crash == Some(Crash::BeforeCommit) {
            return self.restart(now_ms);
        }
        for change in &changes {
            if let WormholeChange::Retired { through } = change {
                self.retired = Some(*through);
            }
        }
        self.store.commit(changes);
        self.store.said.extend(said);
        let most = match crash {
            Some(Crash::BehindCommit) => 0,
            Some(Crash::Within(most)) => most,
            _ => usize::MAX,
        };
        for effect in effects.into_iter().take(most) {
            match effect {
                WormholeEffect::Connect => self.wants_line = true,
                // What was given to it still goes; what comes isn't read any more.
                WormholeEffect::Disconnect => {
                    self.wants_line = false;
                    self.inbox.clear();
                }
                WormholeEffect::Send(frame) => {
                    self.frames += 1;
                    self.out.push_back(frame.encode(self.frames));
                }
                WormholeEffect::Tell(_) => {}
            }
        }
        if crash.is_some() {
            self.restart(now_ms);
        }
    }

    /// The process ends and another one begins.
    pub(super) fn restart(&mut self, now_ms: u64) {
        let row = self.store.row.clone().expect("it was saved at first");
        let outbox = self.store.outbox.clone();
        let snapshot = WormholeSnapshot { row, outbox };
        self.machine = Wormhole::restore(snapshot, None, now_ms);
        self.wants_line = false;
        self.inbox.clear();
    }

    /// The highest number of the other side that is saved as done with.
    pub(super) fn done(&self) -> Option<u64> {
        self.store.row.as_ref().and_then(|row| row.done)
    }
}

impl Store {
    fn commit(&mut self, changes: Vec<WormholeChange>) {
        for change in changes {
            match change {
                WormholeChange::Saved(row) => self.row = Some(*row),
                WormholeChange::Queued(message) => self.outbox.push(message),
                WormholeChange::Echoed { seqnum } => self.outbox.retain(|m| m.seqnum != seqnum),
                WormholeChange::Retired { through } => self.outbox.retain(|m| m.seqnum > through),
                WormholeChange::Arrived { number, plaintext } => {
                    let text = String::from_utf8_lossy(&plaintext).into_owned();
                    self.handled.push((number, text));
                }
                WormholeChange::PeerNamed(_)
                | WormholeChange::Untaken { .. }
                | WormholeChange::Missed { .. }
                | WormholeChange::Removed => {}
            }
        }
    }
}
