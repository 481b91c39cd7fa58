//! The storage traits for wormholes, and the queues of the connections that have a mailbox open.
//!
//! A connection is subscribed when its `open` commits, and every later commit is queued for it. So
//! no message is lost or repeated between the replay and the first live message.
//!
//! Invariants:
//! - each queue and their total are bounded. A connection whose queue is full is closed, and gets a
//!   full replay when it opens the mailbox again;
//! - when a command is answered, the messages caused by earlier commands are already queued.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use async_trait::async_trait;
use tokio::sync::Notify;

use super::StoreError;
use super::wormhole_table::{Done, Kept, WormholeCommand, WormholeSums};
use super::wormhole_transaction::Replay;
use crate::limits::{BLOB_OVERHEAD_BYTES, WORMHOLE_QUEUE_BYTES_MAX, WORMHOLE_QUEUES_BYTES_MAX};
use crate::os::lock;
use crate::wormhole::{Answer, AppId, Audience, Message, Notice, Outcome, Request, Rules, Side};

/// Stores the nameplates and mailboxes of Magic Wormhole.
#[async_trait]
pub(crate) trait WormholeStore: Send + Sync {
    /// Creates the handle for a new connection, which has no mailbox open yet.
    fn connect(&self) -> Box<dyn WormholeClient>;

    /// Reads the first batch of a mailbox's messages whose arrival numbers are in `range`.
    async fn replay(&self, mailbox: u64, range: (u64, u64)) -> Result<Replay, StoreError>;

    /// Deletes one batch of expired mailboxes, and returns whether more may remain. `moments` holds
    /// the time when the endpoint started and the current time, in Unix milliseconds.
    async fn prune(&self, rules: Rules, moments: (u64, u64)) -> Result<bool, StoreError>;

    /// Returns the storage totals, and how many connections of this process have a mailbox open.
    fn stats(&self) -> (WormholeSums, u64);
}

/// One connection's handle to the wormhole store, which runs commands and queues incoming events.
#[async_trait]
pub(crate) trait WormholeClient: Send + Sync {
    /// Runs a command with the rules and the current time in `under`. When this returns, all events
    /// that this command and earlier ones caused for this connection are queued.
    async fn ask(
        &mut self,
        who: (AppId, Side),
        request: Request,
        under: (Rules, u64),
    ) -> Result<Answer<Outcome>, StoreError>;

    /// Makes a best effort to queue all events that have been committed for this connection.
    async fn catch_up(&mut self) {}

    /// Returns the next queued event, without waiting.
    fn try_next(&mut self) -> Option<Result<Live, Interruption>>;

    /// Waits for the next event. Cancel safe.
    async fn next(&mut self) -> Result<Live, Interruption>;
}

/// Why a connection's event stream broke. Reopening the mailbox replays the messages it missed.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Interruption {
    /// The connection reads too slowly for what it is sent.
    QueueFull,
    StoreLost,
}

/// What comes to a connection because of what others do.
#[derive(Clone, Debug)]
pub(crate) enum Live {
    /// A message.
    Message(Arc<Message>),
    /// A third side has come to the mailbox.
    Crowded,
}

impl Live {
    /// What it counts in a queue.
    fn bytes(&self) -> u64 {
        let bytes = match self {
            Self::Message(message) => message.bytes(),
            Self::Crowded => 0,
        };
        bytes.saturating_add(BLOB_OVERHEAD_BYTES)
    }
}

#[derive(Default)]
struct Queue {
    waiting: VecDeque<Live>,
    bytes: u64,
    /// It was full, and the connection is to be cut.
    is_cut: bool,
}

/// One connection, as the store knows it.
#[derive(Default)]
pub(super) struct Seat {
    queue: Mutex<Queue>,
    notifier: Notify,
    /// The mailbox in which it has a place; nought for none. Changed under the lock of all seats.
    mailbox: AtomicU64,
    /// The connection has ended. Changed under the same lock.
    is_gone: AtomicBool,
    /// Bytes in all queues.
    total: Arc<AtomicU64>,
}

impl Seat {
    fn lock(&self) -> MutexGuard<'_, Queue> {
        lock(&self.queue)
    }

    fn push(&self, live: Live) {
        let bytes = live.bytes();
        let mut queue = self.lock();
        let with_this_one = queue.bytes.saturating_add(bytes);
        let total = self.total.load(Ordering::Relaxed).saturating_add(bytes);
        let is_full = with_this_one > WORMHOLE_QUEUE_BYTES_MAX || total > WORMHOLE_QUEUES_BYTES_MAX;
        // Whoever has read everything so far gets the next one, however large.
        if queue.is_cut || (is_full && !queue.waiting.is_empty()) {
            queue.is_cut = true;
        } else {
            queue.waiting.push_back(live);
            queue.bytes = with_this_one;
            self.total.fetch_add(bytes, Ordering::Relaxed);
        }
        drop(queue);
        self.notifier.notify_one();
    }

    fn pop(&self) -> Option<Result<Live, Interruption>> {
        let mut queue = self.lock();
        if queue.is_cut {
            return Some(Err(Interruption::QueueFull));
        }
        let live = queue.waiting.pop_front()?;
        let bytes = live.bytes();
        if queue.waiting.is_empty() {
            // Most connections are idle for most of their time.
            queue.waiting = VecDeque::new();
        }
        queue.bytes = queue.bytes.saturating_sub(bytes);
        self.total.fetch_sub(bytes, Ordering::Relaxed);
        Some(Ok(live))
    }

    fn clear(&self) {
        let mut queue = self.lock();
        queue.waiting.clear();
        let bytes = std::mem::take(&mut queue.bytes);
        self.total.fetch_sub(bytes, Ordering::Relaxed);
    }
}

/// A seat and whose it is.
type Sitter = (Side, Arc<Seat>);

#[derive(Default)]
struct Shared {
    seats: BTreeMap<u64, Vec<Sitter>>,
    stats: WormholeSums,
}

impl Shared {
    fn stand_up(&mut self, seat: &Arc<Seat>) {
        let mailbox = seat.mailbox.swap(0, Ordering::Relaxed);
        if let Some(sitters) = self.seats.get_mut(&mailbox) {
            sitters.retain(|(_, one)| !Arc::ptr_eq(one, seat));
            if sitters.is_empty() {
                self.seats.remove(&mailbox);
            }
        }
    }
}

/// The seats as connections and the writer share them.
#[derive(Clone, Default)]
pub(super) struct SharedWormholes {
    shared: Arc<Mutex<Shared>>,
    total: Arc<AtomicU64>,
}

impl SharedWormholes {
    pub(super) fn new(stats: WormholeSums) -> Self {
        let shared = Self::default();
        shared.lock().stats = stats;
        shared
    }

    fn lock(&self) -> MutexGuard<'_, Shared> {
        lock(&self.shared)
    }

    /// A connection that has nothing open.
    pub(super) fn subscriber(&self) -> Subscriber {
        let seat = Seat {
            total: Arc::clone(&self.total),
            ..Seat::default()
        };
        Subscriber {
            wormholes: self.clone(),
            seat: Arc::new(seat),
        }
    }

    /// The mailboxes that somebody has open.
    pub(super) fn opened(&self) -> BTreeSet<u64> {
        self.lock().seats.keys().copied().collect()
    }

    /// What is stored, and how many connections have a mailbox open.
    pub(super) fn stats(&self) -> (WormholeSums, u64) {
        let shared = self.lock();
        let sitters = shared.seats.values().map(Vec::len).sum::<usize>();
        (shared.stats, sitters as u64)
    }

    /// Goes through what was committed, in its order: seats are taken and left, messages
    /// queued, and each command answered after that.
    pub(super) fn publish(&self, kept: Vec<Kept>, stats: WormholeSums) {
        let mut shared = self.lock();
        shared.stats = stats;
        for Kept { command, done } in kept {
            match (command, done) {
                (
                    WormholeCommand::Ask {
                        who,
                        request: _,
                        seat,
                        answer,
                    },
                    Done::Asked(outcome, notice),
                ) => {
                    shared.note(&who.1, &seat, &outcome);
                    if let Some(notice) = notice {
                        shared.deliver(notice);
                    }
                    // Whoever asked may have gone; what is done is done all the same.
                    let _ = answer.send(Ok(outcome));
                }
                (WormholeCommand::Prune { answer, .. }, Done::Pruned(may_be_more)) => {
                    let _ = answer.send(Ok(may_be_more));
                }
                // A command is kept with what it came to.
                (command, _) => command.fail(StoreError::Damaged),
            }
        }
    }
}

impl Shared {
    fn note(&mut self, side: &Side, seat: &Arc<Seat>, outcome: &Answer<Outcome>) {
        match outcome {
            Ok(Outcome::Opened(opening)) if !seat.is_gone.load(Ordering::Relaxed) => {
                // In one place at a time, or it would be left behind in the first one.
                self.stand_up(seat);
                seat.mailbox.store(opening.number, Ordering::Relaxed);
                let sitters = self.seats.entry(opening.number).or_default();
                sitters.push((side.clone(), Arc::clone(seat)));
            }
            Ok(Outcome::Closed) => self.stand_up(seat),
            _ => {}
        }
    }

    fn deliver(&self, notice: Notice) {
        let (mailbox, live, author) = match notice {
            Notice::Added(added) => {
                let message = Arc::new(added.message);
                let is_for_all = added.audience == Audience::Everybody;
                let author = (!is_for_all).then(|| message.side.clone());
                (added.mailbox, Live::Message(message), author)
            }
            Notice::Crowded { mailbox } => (mailbox, Live::Crowded, None),
        };
        for (side, seat) in self.seats.get(&mailbox).into_iter().flatten() {
            if author.as_ref().is_none_or(|author| author == side) {
                seat.push(live.clone());
            }
        }
    }
}

/// A connection's end of its seat.
pub(super) struct Subscriber {
    wormholes: SharedWormholes,
    seat: Arc<Seat>,
}

impl Subscriber {
    pub(super) fn seat(&self) -> Arc<Seat> {
        Arc::clone(&self.seat)
    }

    /// The next thing that has come if there is one.
    pub(super) fn try_next(&self) -> Option<Result<Live, Interruption>> {
        self.seat.pop()
    }

    /// Waits for the next thing to come.
    pub(super) async fn next(&self) -> Result<Live, Interruption> {
        loop {
            let notified = self.seat.notifier.notified();
            if let Some(live) = self.seat.pop() {
                return live;
            }
            notified.await;
        }
    }
}

impl Drop for Subscriber {
    fn drop(&mut self) {
        let mut shared = self.wormholes.lock();
        shared.stand_up(&self.seat);
        self.seat.is_gone.store(true, Ordering::Relaxed);
        drop(shared);
        self.seat.clear();
    }
}

redacted_debug!(Subscriber(..));
