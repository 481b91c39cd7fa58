//! Drives the profiles of a test until none of them can do anything more.
//!
//! A test acts, calls [`settle`], and then asserts, also that something did *not* happen. Each
//! profile is asked to settle in turn, until a whole round passes without a step. Then the clocks
//! move to the next timer, so that receipts, queries and notifications cost no real time. The test
//! continues once the timers that are due within [`QUIET`] of the last step have caused no other.
//!
//! Profiles in the test's process [`join`] it and take their clocks from [`clock`]. Both are kept
//! for the current thread, which is the one that runs the test's body. For other programs, there is
//! [`settle_programs`].

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
pub use sealpost_engine::tasks::Settled;
use tokio::runtime::{Handle, RuntimeFlavor};

use crate::TestClock;
use crate::wait::{TIMEOUT, within};

/// This is longer than the interval between receipts, and shorter than the delays after which a
/// device concludes that another one doesn't answer.
pub const QUIET: Duration = Duration::from_millis(2_500);

/// A device takes a longer jump of its clock for a suspend, and skips its backoffs.
const SKIP_MAX: Duration = Duration::from_secs(10);

type Peer = Rc<dyn Fn() -> LocalBoxFuture<'static, Settled>>;

#[derive(Default)]
struct World {
    peers: Vec<Peer>,
    clocks: Vec<Weak<TestClock>>,
    /// How far the clocks have been moved together.
    skipped_ms: u64,
}

thread_local! {
    static WORLD: RefCell<World> = RefCell::default();
}

/// Returns a running clock that moves with the test's other clocks. It can also be moved alone.
pub fn clock() -> Arc<TestClock> {
    let clock = TestClock::running();
    WORLD.with_borrow_mut(|world| {
        clock.advance(world.skipped_ms);
        world.clocks.push(Arc::downgrade(&clock));
    });
    clock
}

/// Makes [`settle`] wait for `peer`, for as long as that exists.
pub fn join<T: 'static>(peer: &Arc<T>, settle: impl AsyncFn(&T) -> Settled + Copy + 'static) {
    let peer = Arc::downgrade(peer);
    let step = move || {
        let peer = peer.upgrade();
        let settling = async move {
            match peer {
                Some(peer) => settle(&peer).await,
                None => Settled::default(),
            }
        };
        settling.boxed_local()
    };
    WORLD.with_borrow_mut(|world| world.peers.push(Rc::new(step)));
}

/// Waits until all profiles of the test have settled, and runs the timers that are due soon.
pub async fn settle() {
    within("the profiles settle", drive(round, skip)).await;
}

/// Moves the clocks by `span`, stopping at each timer on the way, and then [settles](settle).
///
/// This is for backoffs, retries and other delays above [`QUIET`]. For days, use
/// [`TestClock::advance`], which is what a computer sees after it has slept.
pub async fn pass(span: Duration) {
    let passing = async {
        let (mut left, mut steps) = (span, None);
        while !left.is_zero() {
            let settled = converge(&mut round, steps).await;
            steps = Some(settled.steps);
            let delay = next_timer(settled).min(left).min(SKIP_MAX);
            skip(delay);
            left -= delay;
        }
    };
    within("the time passes", passing).await;
    settle().await;
}

/// Like [`settle`], for other programs. `round` asks each of them to settle, and combines their
/// answers. They use the system's clock, so their timers are waited out.
pub fn settle_programs(mut round: impl FnMut() -> Settled) {
    let driving = drive(async || round(), std::thread::sleep);
    driving.now_or_never().expect("nothing is awaited");
}

async fn drive(mut round: impl AsyncFnMut() -> Settled, skip: fn(Duration)) {
    let (deadline, mut steps, mut left) = (Instant::now() + TIMEOUT, None, QUIET);
    loop {
        let settled = converge(&mut round, steps).await;
        if steps.replace(settled.steps) != Some(settled.steps) {
            left = QUIET;
        }
        let delay = next_timer(settled);
        if delay > left {
            return;
        }
        assert!(Instant::now() < deadline, "the timers keep causing work");
        skip(delay);
        left -= delay;
    }
}

/// Repeats `round` until one of them finds that nothing has happened since the one before.
/// `steps` is the count of the previous round, if the test hasn't acted since.
async fn converge(round: &mut impl AsyncFnMut() -> Settled, mut steps: Option<u64>) -> Settled {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let settled = round().await;
        if steps.replace(settled.steps) == Some(settled.steps) {
            return settled;
        }
        assert!(Instant::now() < deadline, "the profiles keep working");
    }
}

/// Never less than 100 ms. Timers that are close together then share a round, and one that stays
/// due can't stop the time.
fn next_timer(settled: Settled) -> Duration {
    Duration::from_millis(settled.next_timer_ms.unwrap_or(u64::MAX).max(100))
}

async fn round() -> Settled {
    let mut all = Settled::default();
    for peer in WORLD.with_borrow(|world| world.peers.clone()) {
        all = all.and(peer().await);
    }
    until_runtime_is_idle();
    all
}

fn skip(delay: Duration) {
    let delay_ms = u64::try_from(delay.as_millis()).expect("a test passes less time than that");
    WORLD.with_borrow_mut(|world| {
        world.skipped_ms += delay_ms;
        for clock in world.clocks.iter().filter_map(Weak::upgrade) {
            clock.advance(delay_ms);
        }
    });
}

/// Waits for the tasks that no profile tracks, such as a relay's reaction to a closed connection.
fn until_runtime_is_idle() {
    let runtime = Handle::current();
    assert_eq!(runtime.runtime_flavor(), RuntimeFlavor::MultiThread);
    let (metrics, deadline) = (runtime.metrics(), Instant::now() + TIMEOUT);
    // The count is odd while a worker is parked.
    let is_running = |worker| metrics.worker_park_unpark_count(worker).is_multiple_of(2);
    while metrics.global_queue_depth() > 0 || (0..metrics.num_workers()).any(is_running) {
        assert!(Instant::now() < deadline, "the runtime keeps working");
        std::thread::sleep(Duration::from_micros(200));
    }
}
