//! Runs two sides and a server, and injects the faults.

use std::collections::BTreeMap;

use rand_chacha::ChaCha8Rng;
use sealpost_relay::wormhole::{ABILITIES, MemoryServer, MemoryShelf, Message, Shelf as _};
use serde_json::Value;

use super::Row;
use super::account::History;
use super::side::{Crash, Side, Store};
use crate::core::wormhole::WormholeEnd;
use crate::tests::simulations::link::SeededRng;

/// Steps of a history while things go wrong.
const STEPS: u32 = 500;

/// The most steps until it has to be quiet.
const QUIET_STEPS: u32 = 40_000;

/// Copies of itself that the server, and each side, has: the newest ones.
const COPIES: usize = 4;

/// Longer than the life of a mailbox.
const LONG_MS: u64 = 12 * 60 * 1_000;

/// Bytes that the mailbox may hold where there is no room, and those of the longest text that
/// is said there: a few of them fill it, and one always fits into an empty one.
const NARROW_BYTES: u64 = 4_096;
const LONG_TEXT_BYTES: u64 = 1_500;

/// One history.
pub(super) struct World {
    row: Row,
    rng: SeededRng,
    now_ms: u64,
    server: MemoryServer<ChaCha8Rng>,
    server_copies: Vec<MemoryShelf>,
    sides: [Side; 2],
    side_copies: [Vec<Store>; 2],
    /// The bodies that went under each number of each side.
    bodies: [BTreeMap<u64, String>; 2],
    /// Whether a side was set back: it may use numbers again that nobody has seen.
    was_set_back: bool,
    /// What a side had said when it was set back.
    said_before: [Option<Vec<String>>; 2],
    history: History,
}

impl World {
    pub(super) fn new(row: Row, seed: u64) -> Self {
        let mut rng = SeededRng::new(seed);
        let now_ms = 1_795_000_000_000;
        let mut key = [0; 32];
        key[..8].copy_from_slice(&seed.to_be_bytes());
        let sides = [0, 1].map(|_| Side::new(key, now_ms, &mut rng.0));
        let mut server = MemoryServer::new(rng.0.clone());
        if row.is_full() {
            server.rules.limits.bytes_max = NARROW_BYTES;
        }
        Self {
            row,
            rng,
            now_ms,
            server,
            server_copies: Vec::new(),
            sides,
            side_copies: [Vec::new(), Vec::new()],
            bodies: [BTreeMap::new(), BTreeMap::new()],
            was_set_back: false,
            said_before: [None, None],
            history: History::default(),
        }
    }

    pub(super) fn run(mut self) -> History {
        for _ in 0..STEPS {
            self.go_wrong();
            let at = usize::from(self.rng.happens(500));
            self.step(at, true);
            if self.history.broken.is_some() {
                return self.history;
            }
        }
        for at in 0..2 {
            self.lose(at);
        }
        let mut steps = 0;
        while steps < QUIET_STEPS && !self.is_settled() && self.history.broken.is_none() {
            self.step(usize::try_from(steps % 2).unwrap_or_default(), false);
            steps += 1;
        }
        self.judge()
    }

    /// Nothing waits, and nothing is on its way. A side that stopped is quiet.
    fn is_settled(&self) -> bool {
        let is_idle = |side: &Side| {
            let is_quiet = side.inbox.is_empty() && side.out.is_empty();
            side.machine.is_over()
                || (side.machine.is_open() && side.store.outbox.is_empty() && is_quiet)
        };
        // What waits for a side that stopped waits for ever.
        let has_stopped = self.sides.iter().any(|side| side.machine.is_over());
        has_stopped || self.sides.iter().all(is_idle)
    }

    /// One side does one thing.
    fn step(&mut self, at: usize, is_wild: bool) {
        let crash = self.crash(is_wild);
        let side = &mut self.sides[at];
        if side.wants_line {
            return self.connect(at);
        }
        if let Some(frame) = side.out.pop_front() {
            return self.send(at, &frame);
        }
        if !side.inbox.is_empty() {
            if is_wild {
                self.jumble(at);
            }
            return self.take(at, crash);
        }
        if is_wild && self.rng.happens(250) {
            return self.say(at, crash);
        }
        self.now_ms += if is_wild { self.rng.below(900) } else { 1_500 };
        self.server.now_ms = self.now_ms;
        let side = &mut self.sides[at];
        side.machine.handle_timer(self.now_ms, &mut self.rng.0);
        self.settle(at, None, crash);
    }

    fn crash(&mut self, is_wild: bool) -> Option<Crash> {
        if !is_wild || !self.rng.happens(20) {
            return None;
        }
        self.history.crashes += 1;
        Some(match self.rng.below(3) {
            0 => Crash::BeforeCommit,
            1 => Crash::BehindCommit,
            _ => Crash::Within(usize::try_from(self.rng.below(4)).unwrap_or_default()),
        })
    }

    fn settle(&mut self, at: usize, said: Option<String>, crash: Option<Crash>) {
        self.sides[at].settle(said, crash, self.now_ms);
        if crash.is_some() {
            self.cut(at);
        }
        if let Some(through) = self.sides[at].retired.take()
            && self.sides[1 - at].done() < Some(through)
            && !self.was_set_back
        {
            self.break_with("an own message went before the other side had it");
        }
    }

    fn connect(&mut self, at: usize) {
        self.cut(at);
        let side = &mut self.sides[at];
        side.wants_line = false;
        side.line = Some(self.server.connect());
        side.machine.handle_connected(self.now_ms);
        // The door says it, and not the rules.
        let abilities = serde_json::json!({ "mailbox-abilities": ABILITIES });
        let welcome = serde_json::json!({ "type": "welcome", "welcome": abilities });
        side.inbox.push_back(welcome.to_string());
        self.settle(at, None, None);
        self.fetch();
    }

    /// What the server has sent is on its way.
    fn fetch(&mut self) {
        for side in &mut self.sides {
            if let Some(line) = side.line {
                side.inbox.extend(self.server.take(line));
            }
        }
    }

    /// A frame reaches the server.
    fn send(&mut self, at: usize, frame: &str) {
        self.look_at(at, frame);
        if let Some(line) = self.sides[at].line {
            self.server.handle(line, frame.as_bytes());
            self.fetch();
            self.count_refusals(at);
            self.look_at_server();
        }
    }

    /// Nothing is said that must not be.
    fn look_at(&mut self, at: usize, frame: &str) {
        let frame: Value = serde_json::from_str(frame).unwrap_or_default();
        let number = frame["seqnum"].as_u64();
        match (frame["type"].as_str(), number) {
            (Some("message-ack"), Some(number))
                if self.sides[at].done() < Some(number) && !self.was_set_back =>
            {
                self.break_with("something was acknowledged before it was saved");
            }
            (Some("add"), Some(number)) => {
                let body = frame["body"].as_str().unwrap_or_default().to_owned();
                let before = self.bodies[at].insert(number, body.clone());
                if before.is_some_and(|before| before != body) && !self.was_set_back {
                    self.break_with("a number went with two bodies");
                }
            }
            _ => {}
        }
    }

    fn count_refusals(&mut self, at: usize) {
        let inbox = self.sides[at].inbox.iter();
        let is_refusal = |frame: &&String| frame.contains(r#""error":"mailbox full""#);
        // It is behind its `ack` and nothing else.
        let count = inbox.rev().take(1).filter(is_refusal).count();
        self.history.refused += u64::try_from(count).unwrap_or_default();
    }

    /// What the server was told to forget isn't stored.
    fn look_at_server(&mut self) {
        let shelf = &mut self.server.shelf;
        let Ok(mailboxes) = shelf.untouched_since(u64::MAX, 8);
        let mut is_kept = true;
        for mailbox in mailboxes {
            let Ok(acks) = shelf.acks(mailbox);
            let stored = shelf.messages(mailbox, u64::MAX);
            let is_retired = |message: &Message| {
                let number = message.seqnum;
                number.is_some() && number <= acks.get(&message.side).copied()
            };
            is_kept &= !stored.iter().any(is_retired);
        }
        if !is_kept {
            self.break_with("something is stored that was retired");
        }
    }

    /// A message comes twice, or overtakes the one before it.
    fn jumble(&mut self, at: usize) {
        let inbox = &mut self.sides[at].inbox;
        let is_message = |frame: Option<&String>| {
            frame.is_some_and(|frame| frame.contains(r#""type":"message""#))
        };
        if self.rng.happens(100) && is_message(inbox.front()) {
            let again = inbox.front().cloned().unwrap_or_default();
            inbox.insert(1, again);
        }
        if self.rng.happens(150) && is_message(inbox.front()) && is_message(inbox.get(1)) {
            inbox.swap(0, 1);
        }
    }

    fn take(&mut self, at: usize, crash: Option<Crash>) {
        let side = &mut self.sides[at];
        if let Some(frame) = side.inbox.pop_front() {
            side.machine
                .handle_frame(&frame, self.now_ms, &mut self.rng.0);
            self.settle(at, None, crash);
        }
    }

    fn say(&mut self, at: usize, crash: Option<Crash>) {
        let count = self.rng.below(4) + 1;
        for _ in 0..count {
            let mut text = format!("{at} says {}", self.rng.below(u64::MAX));
            if self.row.is_full() && self.rng.happens(500) {
                let long = usize::try_from(self.rng.below(LONG_TEXT_BYTES)).unwrap_or_default();
                text.extend(std::iter::repeat_n('.', long));
            }
            let said = self.sides[at]
                .machine
                .send(text.as_bytes(), &mut self.rng.0)
                .is_ok();
            let is_saved = said && crash != Some(Crash::BeforeCommit);
            self.history.said += u64::from(is_saved);
            self.settle(at, is_saved.then_some(text), crash);
            if crash.is_some() {
                return;
            }
        }
    }

    /// The connection is gone: what was under way to the server may have arrived.
    fn lose(&mut self, at: usize) {
        if self.sides[at].line.is_none() {
            return;
        }
        self.history.losses += 1;
        self.cut(at);
        let side = &mut self.sides[at];
        side.machine.handle_lost(self.now_ms, &mut self.rng.0);
        self.settle(at, None, None);
    }

    fn cut(&mut self, at: usize) {
        let count = self.sides[at].out.len();
        let arrives = self.rng.below(u64::try_from(count).unwrap_or_default() + 1);
        for _ in 0..arrives {
            if let Some(frame) = self.sides[at].out.pop_front() {
                self.send(at, &frame);
            }
        }
        let side = &mut self.sides[at];
        side.out.clear();
        side.inbox.clear();
        if let Some(line) = side.line.take() {
            self.server.disconnect(line);
        }
    }

    fn go_wrong(&mut self) {
        for at in 0..2 {
            if self.rng.happens(12) {
                self.lose(at);
            }
        }
        if self.rng.happens(4) {
            self.restart_server();
        }
        if self.row.prunes() && self.rng.happens(8) {
            self.restart_server();
            self.now_ms += LONG_MS;
            self.server.now_ms = self.now_ms;
            self.server.prune();
            self.history.forgotten += 1;
        }
        if self.row.restores_relay() {
            self.restore_server();
        }
        if self.row.restores_sides() {
            self.restore_side();
        }
    }

    fn restart_server(&mut self) {
        for at in 0..2 {
            self.lose(at);
        }
        self.server.restart();
    }

    fn restore_server(&mut self) {
        if self.rng.happens(30) {
            self.server_copies.push(self.server.shelf.clone());
            if self.server_copies.len() > COPIES {
                self.server_copies.remove(0);
            }
        }
        if self.rng.happens(8) && !self.server_copies.is_empty() {
            let count = u64::try_from(self.server_copies.len()).unwrap_or(1);
            let at = usize::try_from(self.rng.below(count)).unwrap_or_default();
            let copy = self.server_copies[at].clone();
            self.restart_server();
            self.server.shelf = copy;
            self.history.forgotten += 1;
        }
    }

    fn restore_side(&mut self) {
        for at in 0..2 {
            if self.rng.happens(30) {
                self.side_copies[at].push(self.sides[at].store.clone());
                if self.side_copies[at].len() > COPIES {
                    self.side_copies[at].remove(0);
                }
            }
        }
        if !self.was_set_back && self.rng.happens(4) {
            let at = usize::from(self.rng.happens(500));
            if let Some(copy) = self.side_copies[at].first().cloned() {
                self.cut(at);
                self.was_set_back = true;
                self.said_before[at] = Some(self.sides[at].store.said.clone());
                self.sides[at].store = copy;
                self.sides[at].restart(self.now_ms);
            }
        }
    }

    fn break_with(&mut self, what: &str) {
        self.history.broken.get_or_insert_with(|| what.to_owned());
    }

    /// Each message was handled once, and in order, unless a side stopped.
    fn judge(mut self) -> History {
        let ends: Vec<_> = self.sides.iter().map(|s| s.machine.row().end).collect();
        let stopped = ends.iter().filter(|end| end.is_some()).count();
        self.history.stopped = u64::try_from(stopped).unwrap_or_default();
        let only_set_back = ends
            .iter()
            .flatten()
            .all(|end| *end == WormholeEnd::SetBack);
        if !only_set_back || (stopped > 0 && !self.was_set_back) {
            self.break_with("a side stopped that was never set back");
        }
        for (author, reader) in [(0, 1), (1, 0)] {
            let said = self.sides[author].store.said.clone();
            let handled = self.sides[reader].store.handled.clone();
            self.history.handled += u64::try_from(handled.len()).unwrap_or_default();
            let numbers = handled.iter().map(|(number, _)| *number);
            let is_in_order = (0..).zip(numbers).all(|(place, number)| place == number);
            let texts: Vec<_> = handled.iter().map(|(_, text)| text.clone()).collect();
            let is_whole = if stopped == 0 {
                texts == said
            } else {
                // Nothing of another past has come, and what has come is what was said at first.
                let said = self.said_before[author].as_ref().unwrap_or(&said);
                said.starts_with(&texts)
            };
            if !is_in_order || !is_whole {
                let told = format!(
                    "{} said, {} handled, in order: {is_in_order}",
                    said.len(),
                    texts.len()
                );
                self.break_with(&told);
            }
        }
        self.history
    }
}
