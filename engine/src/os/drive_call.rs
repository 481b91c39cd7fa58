//! Runs I/O on a drive that may never answer, such as a dead network share.
//!
//! A system call can't be interrupted. Each call therefore gets a thread of its own, which its
//! caller can *abandon*. An abandoned call still runs to its end if the drive comes back, so it must
//! touch nothing but that drive.
//!
//! Calls that work on the same files name the same *queue*. Invariant: a call starts only after the
//! earlier abandoned calls of its queue have ended. The queues belong to the process, because a
//! thread outlives the group that abandoned it.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{io, thread};

use super::mutex::lock;

/// A drive that takes this long over one call counts as not answering.
pub const DRIVE_TIMEOUT: Duration = Duration::from_secs(10);

/// How often a caller considers giving up.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The unfinished calls, oldest first.
static CALLS: Mutex<BTreeMap<u64, Call>> = Mutex::new(BTreeMap::new());
static CALL_ENDED: Condvar = Condvar::new();
static NEXT_ID: AtomicU64 = AtomicU64::new(0);

struct Call {
    queue: String,
    started: Instant,
    is_abandoned: bool,
}

/// A call's entry in [`CALLS`], which is removed when this is dropped.
struct Ticket(u64);

impl Ticket {
    fn new(queue: &str) -> Self {
        let id = NEXT_ID.fetch_add(1, Ordering::Relaxed);
        let call = Call {
            queue: queue.to_owned(),
            started: Instant::now(),
            is_abandoned: false,
        };
        lock(&CALLS).insert(id, call);
        Self(id)
    }

    fn wait_for_turn(&self) {
        let is_blocked = |calls: &mut BTreeMap<u64, Call>| {
            let queue = &calls[&self.0].queue;
            let mut earlier = calls.range(..self.0);
            earlier.any(|(_, call)| call.is_abandoned && call.queue == *queue)
        };
        let waited = CALL_ENDED.wait_while(lock(&CALLS), is_blocked);
        drop(waited.unwrap_or_else(PoisonError::into_inner));
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        lock(&CALLS).remove(&self.0);
        CALL_ENDED.notify_all();
    }
}

/// Runs `work` in a queue. Blocks until it ends, or until `gives_up` accepts the queue's [`silence`].
///
/// # Errors
///
/// That of `work`, or `TimedOut` if it was abandoned.
pub(crate) fn in_queue<T: Send + 'static>(
    queue: &str,
    gives_up: impl Fn(Duration) -> bool,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    let ticket = Ticket::new(queue);
    let id = ticket.0;
    let (sender, receiver) = mpsc::channel();
    thread::Builder::new().spawn(move || {
        ticket.wait_for_turn();
        // An abandoned result may hold open files, which are closed here before the next call starts.
        drop(sender.send(work()));
        drop(ticket);
    })?;
    let Some(outcome) = receive(&receiver, || gives_up(silence(queue))) else {
        if let Some(unfinished) = lock(&CALLS).get_mut(&id) {
            unfinished.is_abandoned = true;
        }
        return Err(io::ErrorKind::TimedOut.into());
    };
    lock(&CALLS).remove(&id);
    outcome
}

/// Returns for how long the oldest unfinished call of a queue has been running.
pub(crate) fn silence(queue: &str) -> Duration {
    let calls = lock(&CALLS);
    let oldest = calls.values().find(|call| call.queue == queue);
    oldest.map_or(Duration::ZERO, |call| call.started.elapsed())
}

/// Runs `work` outside any queue. Blocks until it ends, or until `gives_up` accepts its duration.
///
/// # Errors
///
/// That of `work`, or `TimedOut` if it was abandoned.
pub fn run<T: Send + 'static>(
    gives_up: impl Fn(Duration) -> bool,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    let (started, (sender, receiver)) = (Instant::now(), mpsc::channel());
    thread::Builder::new().spawn(move || drop(sender.send(work())))?;
    let outcome = receive(&receiver, || gives_up(started.elapsed()));
    outcome.unwrap_or_else(|| Err(io::ErrorKind::TimedOut.into()))
}

/// Waits for a call's outcome. Returns `None` if the caller gives up first.
fn receive<T>(
    receiver: &Receiver<io::Result<T>>,
    gives_up: impl Fn() -> bool,
) -> Option<io::Result<T>> {
    loop {
        match receiver.recv_timeout(POLL_INTERVAL) {
            Ok(outcome) => return Some(outcome),
            Err(RecvTimeoutError::Timeout) if gives_up() => return None,
            Err(RecvTimeoutError::Timeout) => {}
            // The thread has panicked.
            Err(RecvTimeoutError::Disconnected) => return Some(Err(io::ErrorKind::Other.into())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn abandoned_call_holds_up_only_its_own_queue() {
        let (release, hang) = mpsc::channel();
        let (log, order) = mpsc::channel();
        let note = |name| {
            let log = log.clone();
            move || log.send(name).map_err(io::Error::other)
        };
        let first = note("first");
        let hung = move || hang.recv().map_err(io::Error::other).and_then(|()| first());
        let abandoned = in_queue("hung", |_| true, hung).unwrap_err();
        assert_eq!(abandoned.kind(), io::ErrorKind::TimedOut);
        in_queue("hung", |_| true, note("second")).unwrap_err();
        in_queue("other", |_| false, note("other")).unwrap();
        assert!(silence("hung") >= 2 * POLL_INTERVAL);

        release.send(()).unwrap();
        in_queue("hung", |_| false, note("third")).unwrap();
        let order = Vec::from_iter(order.try_iter());
        assert_eq!(order, ["other", "first", "second", "third"]);
        assert_eq!(silence("hung"), Duration::ZERO);
    }
}
