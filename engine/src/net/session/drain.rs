//! Finds out when the relay has delivered all that it holds for this device.
//!
//! The protocol has no frame for this, but the relay echoes each heartbeat and then sends any
//! pending blobs. So the device waits for an echo and sends another heartbeat. If no blob arrives
//! between the two echoes, the inbox is empty.

use tokio::sync::oneshot;

/// How many heartbeat echoes and blobs a session had received as of its latest echo.
#[derive(Clone, Copy, Default)]
pub(super) struct Echo {
    pub(super) echoes: u64,
    pub(super) blobs: u64,
}

#[derive(Default)]
pub(super) struct Drain {
    heartbeats: u64,
    waiters: Vec<oneshot::Sender<()>>,
    /// The blob count at the previous echo. `None` if no echo has counted since a waiter was added.
    blobs: Option<u64>,
}

impl Drain {
    /// Counts a heartbeat. Every heartbeat must be counted, so that echoes can be matched to them.
    pub(super) const fn handle_heartbeat_sent(&mut self) {
        self.heartbeats += 1;
    }

    /// How many heartbeats were sent.
    pub(super) const fn heartbeats(&self) -> u64 {
        self.heartbeats
    }

    /// Adds a waiter to notify once the inbox is empty. The caller must send a heartbeat next.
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
