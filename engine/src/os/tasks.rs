//! Tracks background tasks, so that a caller can wait until they have nothing left to do.
//!
//! A tracked task is *busy* unless it is suspended in one of the functions below. It becomes busy
//! inside the call that wakes it, so work that passes from one task to another is never unaccounted
//! for. Outside a tracked task, these functions wait as their counterparts in tokio do.
//!
//! | A task waits for | With | [`Tasks::poke`] |
//! |---|---|---|
//! | its next input | [`idle`] | has no effect |
//! | a deadline | [`sleep`], [`timeout`] | ends the wait if the [`Clock`] has reached it |
//! | its next poll, or the end of a rate limit | [`pause`] | ends the wait |

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Wake, Waker};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::task::{JoinHandle, coop};
use tokio_util::task::TaskTracker;
use tokio_util::task::task_tracker::TaskTrackerToken;

use super::clock::Clock;
use super::mutex::lock;

tokio::task_local! {
    static CURRENT: Arc<Task>;
}

/// The state of something that has finished the work it had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settled {
    /// Grows with every piece of work. If it is the same twice, nothing happened in between.
    pub steps: u64,
    /// The time until the next timer is due.
    pub next_timer_ms: Option<u64>,
}

impl Settled {
    /// Returns the state of both together.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let timers = self.next_timer_ms.into_iter().chain(other.next_timer_ms);
        Self {
            steps: self.steps.wrapping_add(other.steps),
            next_timer_ms: timers.min(),
        }
    }
}

/// The background tasks of a group, of a profile's links or of a client. Cheap to clone.
#[derive(Clone)]
pub struct Tasks(Arc<Shared>);

struct Shared {
    clock: Arc<dyn Clock>,
    busy: TaskTracker,
    steps: AtomicU64,
    pokes: watch::Sender<()>,
    /// The running timers, each as its deadline and a number that is unique among equal deadlines.
    timers: Mutex<BTreeSet<(u64, u64)>>,
}

/// Work outside a tracked task. It ends when this is dropped.
pub(crate) type Busy = TaskTrackerToken;

impl Tasks {
    /// Creates an empty set, whose timers follow `clock`.
    pub fn new(clock: Arc<dyn Clock>) -> Self {
        let busy = TaskTracker::new();
        // An open tracker is never considered empty. A closed one still hands out tokens.
        busy.close();
        Self(Arc::new(Shared {
            clock,
            busy,
            steps: AtomicU64::new(0),
            pokes: watch::Sender::new(()),
            timers: Mutex::default(),
        }))
    }

    /// Spawns a tracked task on the current runtime.
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        tokio::spawn(self.track(future))
    }

    /// Runs `work` on the blocking thread pool. It counts as busy until it returns.
    pub fn spawn_blocking(&self, work: impl FnOnce() + Send + 'static) {
        let busy = self.busy();
        tokio::task::spawn_blocking(move || {
            work();
            drop(busy);
        });
    }

    /// Tracks `future` as a task, which is busy from now on.
    ///
    /// A task is idle as soon as one of its branches is. So track each branch of a `join!` by itself.
    pub fn track<F: Future>(&self, future: F) -> impl Future<Output = F::Output> + use<F> {
        let task = Tracked(Arc::new(Task {
            tasks: self.clone(),
            state: Mutex::new(TaskState {
                busy: Some(self.busy()),
                ..TaskState::default()
            }),
        }));
        // Boxed, because an async block would hold both the future and its pinned copy.
        let mut future = Box::pin(CURRENT.scope(Arc::clone(&task.0), future));
        let waker = Waker::from(Arc::clone(&task.0));
        poll_fn(move |context| {
            task.begin_poll(context.waker());
            let poll = future.as_mut().poll(&mut Context::from_waker(&waker));
            task.end_poll(poll.is_ready());
            poll
        })
    }

    /// Counts a piece of work that didn't begin with [`idle`].
    pub(crate) fn note_step(&self) {
        self.0.steps.fetch_add(1, Ordering::SeqCst);
    }

    /// Ends the pauses, and the timers whose deadline the clock has reached.
    pub fn poke(&self) {
        self.0.pokes.send_replace(());
    }

    /// Waits until no task is busy.
    pub async fn until_idle(&self) -> Settled {
        self.0.busy.wait().await;
        let first = lock(&self.0.timers).first().map(|(due_ms, _)| *due_ms);
        Settled {
            steps: self.0.steps.load(Ordering::SeqCst),
            ..self.timer_at(first)
        }
    }

    /// Returns the state of an actor whose next timer is due at `due_ms` on the clock.
    pub(crate) fn timer_at(&self, due_ms: Option<u64>) -> Settled {
        Settled {
            steps: 0,
            next_timer_ms: due_ms.map(|due_ms| due_ms.saturating_sub(self.0.clock.now_ms())),
        }
    }

    pub(crate) fn busy(&self) -> Busy {
        self.0.busy.token()
    }
}

/// Waits for the current task's next input, whose arrival counts as a step.
pub async fn idle<F: Future>(input: F) -> F::Output {
    let output = suspend(input).await;
    if let Some(tasks) = current() {
        tasks.note_step();
    }
    output
}

/// Waits until `delay` has passed.
pub async fn sleep(delay: Duration) {
    let Some(tasks) = current() else {
        return tokio::time::sleep(delay).await;
    };
    let (timer, mut pokes) = (Timer::start(&tasks, delay), tasks.0.pokes.subscribe());
    let is_due = pokes.wait_for(|()| tasks.0.clock.now_ms() >= timer.entry.0);
    drop(suspend(tokio::time::timeout(delay, is_due)).await);
}

/// Like [`idle`], but returns `None` once `limit` has passed.
pub async fn timeout<F: Future>(limit: Duration, input: F) -> Option<F::Output> {
    tokio::select! {
        biased;
        output = idle(input) => Some(output),
        () = sleep(limit) => None,
    }
}

/// Waits for up to `interval`, in a loop that is also correct with a shorter one.
pub async fn pause(interval: Duration) {
    let Some(tasks) = current() else {
        return tokio::time::sleep(interval).await;
    };
    let mut pokes = tasks.0.pokes.subscribe();
    drop(suspend(tokio::time::timeout(interval, pokes.changed())).await);
}

fn current() -> Option<Tasks> {
    CURRENT.try_with(|task| task.tasks.clone()).ok()
}

/// Awaits `future`, and marks the current task as idle while that is pending.
async fn suspend<F: Future>(future: F) -> F::Output {
    let mut future = pin!(future);
    poll_fn(|context| {
        let poll = future.as_mut().poll(context);
        // A task that has used up its budget is woken only after this poll, although it has work.
        if poll.is_pending() && coop::has_budget_remaining() {
            let _ = CURRENT.try_with(|task| lock(&task.state).is_suspended = true);
        }
        poll
    })
    .await
}

/// A tracked task, which is also the waker of its future.
struct Task {
    tasks: Tasks,
    state: Mutex<TaskState>,
}

#[derive(Default)]
struct TaskState {
    /// The runtime's waker. `None` before the first poll and after the last.
    waker: Option<Waker>,
    busy: Option<Busy>,
    /// Whether the current poll has reached [`suspend`].
    is_suspended: bool,
    /// Whether the task was woken since the current poll began.
    is_woken: bool,
}

impl Wake for Task {
    fn wake(self: Arc<Self>) {
        let mut state = lock(&self.state);
        let Some(waker) = state.waker.clone() else {
            return;
        };
        state.is_woken = true;
        state.busy.get_or_insert_with(|| self.tasks.busy());
        drop(state);
        waker.wake();
    }
}

/// The future's own reference to its task. Wakers can outlive it, and must then have no effect.
struct Tracked(Arc<Task>);

impl Tracked {
    fn begin_poll(&self, waker: &Waker) {
        let mut state = lock(&self.0.state);
        state.waker = Some(waker.clone());
        state.busy.get_or_insert_with(|| self.0.tasks.busy());
        (state.is_suspended, state.is_woken) = (false, false);
    }

    fn end_poll(&self, is_finished: bool) {
        let mut state = lock(&self.0.state);
        if is_finished {
            *state = TaskState::default();
        } else if state.is_suspended && !state.is_woken {
            state.busy = None;
        }
    }
}

impl Drop for Tracked {
    fn drop(&mut self) {
        self.end_poll(true);
    }
}

/// An entry of [`Shared::timers`], which is removed on drop.
struct Timer<'a> {
    tasks: &'a Tasks,
    entry: (u64, u64),
}

impl<'a> Timer<'a> {
    fn start(tasks: &'a Tasks, delay: Duration) -> Self {
        let delay_ms = u64::try_from(delay.as_millis()).unwrap_or(u64::MAX);
        let due_ms = tasks.0.clock.now_ms().saturating_add(delay_ms);
        let mut timers = lock(&tasks.0.timers);
        let last = timers.range((due_ms, 0)..=(due_ms, u64::MAX)).next_back();
        let entry = (due_ms, last.map_or(0, |(_, number)| number + 1));
        timers.insert(entry);
        Self { tasks, entry }
    }
}

impl Drop for Timer<'_> {
    fn drop(&mut self) {
        lock(&self.tasks.0.timers).remove(&self.entry);
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use tokio::sync::{mpsc, oneshot};

    use super::*;
    use crate::os::clock::SteppedClock;

    const HOUR: Duration = Duration::from_hours(1);

    fn tasks() -> (Tasks, Arc<SteppedClock>) {
        let clock = Arc::new(SteppedClock::new(0));
        (Tasks::new(Arc::<SteppedClock>::clone(&clock)), clock)
    }

    fn is_busy(tasks: &Tasks) -> bool {
        tasks.until_idle().now_or_never().is_none()
    }

    #[tokio::test]
    async fn task_is_busy_from_the_send_until_it_waits_for_the_next_input() {
        let (tasks, _) = tasks();
        let (sender, mut inputs) = mpsc::unbounded_channel::<oneshot::Receiver<()>>();
        tasks.spawn(async move {
            while let Some(work) = idle(inputs.recv()).await {
                work.await.unwrap();
            }
        });
        assert!(is_busy(&tasks), "it has yet to start");
        assert_eq!(tasks.until_idle().await.steps, 0);

        let (finish, work) = oneshot::channel();
        sender.send(work).unwrap();
        assert!(is_busy(&tasks), "it has yet to be polled");
        tokio::task::yield_now().await;
        assert!(is_busy(&tasks), "it waits, but not for an input");
        finish.send(()).unwrap();
        assert_eq!(tasks.until_idle().await.steps, 1);
    }

    #[tokio::test]
    async fn task_that_yields_to_the_runtime_with_inputs_left_is_busy() {
        let (tasks, _) = tasks();
        let (sender, mut inputs) = mpsc::unbounded_channel();
        (0..1_000).for_each(|input| sender.send(input).unwrap());
        tasks.spawn(async move { while idle(inputs.recv()).await.is_some() {} });
        assert_eq!(tasks.until_idle().await.steps, 1_000);
    }

    #[tokio::test]
    async fn waker_of_an_aborted_task_has_no_effect() {
        let (tasks, _) = tasks();
        let (sender, leaked) = oneshot::channel();
        let task = tasks.spawn(async move {
            let waker = poll_fn(|context| context.waker().clone().into()).await;
            sender.send(waker).unwrap();
            std::future::pending::<()>().await;
        });
        let waker: Waker = leaked.await.unwrap();
        task.abort();
        task.await.unwrap_err();
        waker.wake_by_ref();
        assert!(!is_busy(&tasks));
    }

    #[tokio::test]
    async fn poke_ends_a_pause_at_once_and_a_sleep_when_the_clock_has_reached_it() {
        let (tasks, clock) = tasks();
        let paused = tasks.spawn(pause(HOUR));
        let [first, second] = [(); 2].map(|()| tasks.spawn(sleep(HOUR)));
        assert_eq!(tasks.until_idle().await.next_timer_ms, Some(3_600_000));
        first.abort();
        first.await.unwrap_err();

        clock.advance(3_599_999);
        tasks.poke();
        assert_eq!(tasks.until_idle().await.next_timer_ms, Some(1));
        assert!(paused.is_finished() && !second.is_finished());

        clock.advance(1);
        tasks.poke();
        assert_eq!(tasks.until_idle().await, Settled::default());
        assert!(second.is_finished());
    }

    #[tokio::test(start_paused = true)]
    async fn timeout_ends_by_itself_while_the_clock_stands_still() {
        let (tasks, _) = tasks();
        let task = tasks.spawn(timeout(HOUR, std::future::pending::<()>()));
        assert_eq!(task.await.unwrap(), None);
    }
}
