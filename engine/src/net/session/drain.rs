//! Finds out when the relay has delivered all that it holds for this device.
//!
//! No frame says so. But the relay follows each echo of a heartbeat with blobs, if it has any. So
//! the inbox was empty if no blob comes between an echo and the echo of a heartbeat sent after it.

use tokio::sync::oneshot;

/// What a session had read at its latest echo.
#[derive(Clone, Copy, Default)]
pub(super) struct Echo {
    pub(super) echoes: u64,
    pub(super) blobs: u64,
}

#[derive(Default)]
pub(super) struct Drain {
    heartbeats: u64,
    waiters: Vec<oneshot::Sender<()>>,
    /// The count of blobs at the previous echo, if that followed the last waiter's request.
    blobs: Option<u64>,
}

impl Drain {
    /// Call it for every heartbeat of the session.
    pub(super) const fn handle_heartbeat_sent(&mut self) {
        self.heartbeats += 1;
    }

    /// A heartbeat must be sent next.
    pub(super) fn add(&mut self, waiter: oneshot::Sender<()>) {
        self.waiters.push(waiter);
        self.blobs = None;
    }

    /// Answers the waiters if the inbox is empty. Returns whether to send another heartbeat.
    pub(super) fn handle_echo(&mut self, echo: Echo) -> bool {
        self.waiters.retain(|waiter| !waiter.is_closed());
        if self.waiters.is_empty() || echo.echoes < self.heartbeats {
            return false;
        }
        if self.blobs.replace(echo.blobs) != Some(echo.blobs) {
            return true;
        }
        for waiter in self.waiters.drain(..) {
            let _ = waiter.send(());
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiter_is_answered_after_two_own_echoes_without_a_blob_between() {
        let (mut drain, (waiter, mut answer)) = (Drain::default(), oneshot::channel());
        drain.handle_heartbeat_sent();
        drain.add(waiter);
        drain.handle_heartbeat_sent();
        for (echoes, blobs, sends) in [(1, 0, false), (2, 0, true), (3, 5, true), (4, 5, false)] {
            answer.try_recv().unwrap_err();
            assert_eq!(drain.handle_echo(Echo { echoes, blobs }), sends);
            if sends {
                drain.handle_heartbeat_sent();
            }
        }
        answer.try_recv().unwrap();
    }
}
