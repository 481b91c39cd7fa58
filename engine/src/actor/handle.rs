//! The handle to an actor, shared by groups, links and wormholes.
//!
//! Each actor adds its own calls in an `impl ActorRef<Shared>`.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::oneshot;

use super::thread::ActorThread;
use crate::core::error::StorageFault;
use crate::net::monitor::{self, MonitorGuard, Notice};
use crate::os::clock::Clock;

/// The longest wait for an input. A change of network or clock wakes the thread earlier.
pub(crate) const INPUT_TIMEOUT_MAX: Duration = Duration::from_secs(3_600);

/// How long to wait for an input before the timer at `due_ms`. It is at least `min`, so that a
/// timer that stays due can't make the thread spin.
pub(crate) fn timeout_until(due_ms: Option<u64>, now_ms: u64, min: Duration) -> Duration {
    let wait_ms = due_ms.map_or(u64::MAX, |due_ms| due_ms.saturating_sub(now_ms));
    Duration::from_millis(wait_ms).clamp(min, INPUT_TIMEOUT_MAX)
}

/// The inputs that every actor accepts, through the state that it shares with its handle.
pub(crate) trait Control: Send + Sync + 'static {
    /// Asks the actor to stop. The actor drops `closed` once its store is closed. With `None`, it
    /// stops without committing its current batch of inputs.
    fn stop(&self, closed: Option<oneshot::Sender<()>>);

    /// Reports a change of network or clock.
    fn notify(&self, notice: Notice);

    /// Forwards network and clock changes to the actor until the returned guard is dropped.
    fn monitor(self: &Arc<Self>, clock: &Arc<dyn Clock>) -> MonitorGuard {
        let shared = Arc::downgrade(self);
        monitor::watch(Arc::clone(clock), move |notice| {
            if let Some(shared) = shared.upgrade() {
                shared.notify(notice);
            }
        })
    }
}

/// Owns an actor. Dropping it stops the actor and joins its thread.
pub(crate) struct ActorRef<S: Control> {
    pub(crate) shared: Arc<S>,
    thread: ActorThread,
}

impl<S: Control> ActorRef<S> {
    /// Calls `open` on a new thread, which then runs the actor that `open` returns.
    pub(crate) async fn spawn<Run: FnOnce(), Error: From<StorageFault> + Send + 'static>(
        name: &str,
        open: impl FnOnce() -> Result<(Arc<S>, Run), Error> + Send + 'static,
    ) -> Result<Self, Error> {
        let thread = ActorThread::default();
        let open = || open().map(|(shared, run)| (Self { shared, thread }, run));
        ActorThread::start(name, open).await
    }

    /// Stops the actor. On return its store is closed and its thread is gone.
    pub(crate) async fn close(&self) {
        let (closed, is_closed) = oneshot::channel();
        self.shared.stop(Some(closed));
        drop(is_closed.await);
        self.thread.ended().await;
    }
}

impl<S: Control> AsRef<ActorThread> for ActorRef<S> {
    fn as_ref(&self) -> &ActorThread {
        &self.thread
    }
}

impl<S: Control> Drop for ActorRef<S> {
    fn drop(&mut self) {
        self.shared.stop(None);
    }
}
