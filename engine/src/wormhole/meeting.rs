//! An in-memory wormhole, which stays open for as long as the application needs it.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::future::OptionFuture;
use sealpost_protocol::wormhole::transit::TransitKey;
use sealpost_protocol::wormhole::{Application, frame};
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;
use zeroize::Zeroizing;

use super::socket::{TOO_LARGE, connect};
use crate::actor::BoxFuture;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::wormhole::{
    SendError, Start, Wormhole, WormholeEffect, WormholeEnd, WormholeEvent,
};
use crate::net::LinkFailure;
use crate::net::text_socket::{Incoming, Socket};
use crate::os::clock::Clock;
use crate::os::system_rng;

/// How long leaving the mailbox may take.
const LEAVE_MAX: Duration = Duration::from_secs(5);

/// Longer than this the task never sleeps without looking at the clock.
const NAP_MAX_MS: u64 = 60_000;

/// Sleeps until `timer_ms`. It may return early, because the clock can jump meanwhile.
pub(crate) async fn nap(timer_ms: Option<u64>, now_ms: u64) {
    let nap_ms = timer_ms.map_or(NAP_MAX_MS, |at_ms| at_ms.saturating_sub(now_ms));
    sleep(Duration::from_millis(nap_ms.min(NAP_MAX_MS))).await;
}

/// What a transit connection needs from its wormhole.
pub(crate) struct TransitSetup {
    pub(crate) key: TransitKey,
    /// The port of the transit relay that the mailbox server has announced.
    pub(crate) relay_port: Option<u16>,
}

/// What happens at a meeting.
#[derive(Debug, PartialEq, Eq)]
pub enum MeetingEvent {
    /// The wormhole says something.
    Said(WormholeEvent),
    /// There is a connection to the server.
    Reached,
    /// The server can't be reached; it is tried again.
    Unreached(LinkFailure),
}

enum Call {
    Send(Zeroizing<Vec<u8>>, oneshot::Sender<Result<u64, SendError>>),
    Close(WormholeEnd),
}

/// A handle of a running wormhole. Dropping it leaves the mailbox.
pub struct Meeting {
    calls: mpsc::UnboundedSender<Call>,
    events: mpsc::UnboundedReceiver<MeetingEvent>,
    transit: Arc<OnceLock<TransitSetup>>,
    task: tokio::task::JoinHandle<()>,
}

impl Meeting {
    /// Opens a wormhole at a relay's web port. It expires if no peer joins within `life_ms`. Needs
    /// a tokio runtime.
    #[must_use]
    pub fn begin(
        url: RelayUrl,
        app: Application,
        start: Start,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let (calls, inbox) = mpsc::unbounded_channel();
        let (outbox, events) = mpsc::unbounded_channel();
        let now_ms = clock.now_ms();
        let deadline_ms = life_ms.map(|life_ms| now_ms.saturating_add(life_ms));
        let host = Host {
            machine: Wormhole::new(app, start, deadline_ms, now_ms, &mut system_rng()),
            url,
            clock,
            socket: None,
            opening: None,
            outbox,
            frames: 0,
            transit_port: None,
            transit: Arc::default(),
        };
        let transit = Arc::clone(&host.transit);
        let task = tokio::spawn(host.run(inbox));
        Self {
            calls,
            events,
            transit,
            task,
        }
    }

    /// What happens next; nothing once the mailbox is left.
    pub async fn next(&mut self) -> Option<MeetingEvent> {
        self.events.recv().await
    }

    /// Returns `None` until the peer has proved that it has the same code.
    pub(crate) fn transit(&self) -> Option<&TransitSetup> {
        self.transit.get()
    }

    /// Sends a message; its place, from 0.
    ///
    /// # Errors
    ///
    /// See [`SendError`].
    pub async fn send(&self, plaintext: Zeroizing<Vec<u8>>) -> Result<u64, SendError> {
        let (answer, answered) = oneshot::channel();
        self.calls
            .send(Call::Send(plaintext, answer))
            .map_err(|_| SendError::Ended)?;
        answered.await.unwrap_or(Err(SendError::Ended))
    }

    /// Leaves the mailbox, behind what was sent if all is said; waits for that a while.
    pub async fn close(self, end: WormholeEnd) {
        self.leave(end);
        self.wait().await;
    }

    /// Begins to leave the mailbox, behind what was sent if all is said.
    pub(crate) fn leave(&self, end: WormholeEnd) {
        let _ = self.calls.send(Call::Close(end));
    }

    /// Waits a while until the mailbox is left, and gives that up then: the server forgets the
    /// mailbox anyhow.
    pub(crate) async fn wait(mut self) {
        if tokio::time::timeout(LEAVE_MAX, &mut self.task)
            .await
            .is_err()
        {
            self.task.abort();
        }
    }
}

struct Host {
    machine: Wormhole,
    url: RelayUrl,
    clock: Arc<dyn Clock>,
    socket: Option<Socket>,
    opening: Option<BoxFuture<Result<Socket, LinkFailure>>>,
    outbox: mpsc::UnboundedSender<MeetingEvent>,
    frames: u64,
    transit_port: Option<u16>,
    transit: Arc<OnceLock<TransitSetup>>,
}

/// What woke the task.
enum Woken {
    Called(Option<Call>),
    Opened(Box<Result<Socket, LinkFailure>>),
    Heard(Incoming),
    Late,
}

impl Host {
    async fn run(mut self, mut calls: mpsc::UnboundedReceiver<Call>) {
        let mut is_held = true;
        self.machine
            .handle_timer(self.clock.now_ms(), &mut system_rng());
        self.run_effects().await;
        while !self.machine.is_over() {
            let timer = nap(self.machine.next_timer(), self.clock.now_ms());
            let opening = OptionFuture::from(self.opening.as_mut());
            let hearing = OptionFuture::from(self.socket.as_mut().map(Socket::next));
            let woken = tokio::select! {
                call = calls.recv(), if is_held => Woken::Called(call),
                Some(opened) = opening => Woken::Opened(Box::new(opened)),
                Some(heard) = hearing => Woken::Heard(heard),
                () = timer => Woken::Late,
            };
            is_held &= !matches!(woken, Woken::Called(None));
            self.wake(woken);
            self.run_effects().await;
        }
        if let Some(socket) = self.socket.take() {
            socket.close().await;
        }
    }

    fn wake(&mut self, woken: Woken) {
        let now_ms = self.clock.now_ms();
        match woken {
            Woken::Called(Some(Call::Send(plaintext, answer))) => {
                let _ = answer.send(self.machine.send(&plaintext, &mut system_rng()));
            }
            Woken::Called(Some(Call::Close(end))) => {
                self.machine.close(end, now_ms, &mut system_rng());
            }
            // Nobody is interested any more.
            Woken::Called(None) => {
                self.machine
                    .close(WormholeEnd::Cancelled, now_ms, &mut system_rng());
            }
            Woken::Opened(opened) => self.take_socket(*opened, now_ms),
            Woken::Heard(Incoming::Text(text)) => {
                // Nothing is sent before the welcome.
                if self.frames == 0 {
                    self.transit_port = frame::transit_port(&text);
                }
                self.machine.handle_frame(&text, now_ms, &mut system_rng());
            }
            Woken::Heard(end) => self.lose(&end),
            Woken::Late => self.machine.handle_timer(now_ms, &mut system_rng()),
        }
    }

    fn take_socket(&mut self, opened: Result<Socket, LinkFailure>, now_ms: u64) {
        self.opening = None;
        match opened {
            Ok(socket) => {
                self.socket = Some(socket);
                let _ = self.outbox.send(MeetingEvent::Reached);
                self.machine.handle_connected(now_ms);
            }
            Err(failure) => {
                tracing::debug!(code = failure.code(), "no mailbox server");
                let _ = self.outbox.send(MeetingEvent::Unreached(failure));
                self.machine.handle_lost(now_ms, &mut system_rng());
            }
        }
    }

    /// The connection is gone.
    fn lose(&mut self, end: &Incoming) {
        self.socket = None;
        let now_ms = self.clock.now_ms();
        match end {
            Incoming::Closed {
                code: TOO_LARGE, ..
            } => self.machine.handle_too_large(now_ms, &mut system_rng()),
            _ => self.machine.handle_lost(now_ms, &mut system_rng()),
        }
    }

    /// Runs the effects that the machine asks for. There is nothing to commit.
    async fn run_effects(&mut self) {
        for effect in self.machine.drain().effects {
            match effect {
                WormholeEffect::Connect => {
                    let url = self.url.clone();
                    self.opening = Some(Box::pin(async move { connect(&url).await }));
                }
                WormholeEffect::Disconnect => {
                    self.opening = None;
                    if let Some(socket) = self.socket.take() {
                        socket.close().await;
                    }
                }
                WormholeEffect::Send(frame) => {
                    self.frames = self.frames.saturating_add(1);
                    if let Some(socket) = &mut self.socket
                        && !socket.send([frame.encode(self.frames)]).await
                    {
                        let end = socket.last().await;
                        self.lose(&end);
                    }
                }
                WormholeEffect::Tell(event) => {
                    if let (WormholeEvent::Confirmed, Some(key)) = (&event, &self.machine.row().key)
                    {
                        self.transit.get_or_init(|| TransitSetup {
                            key: TransitKey::of(key),
                            relay_port: self.transit_port,
                        });
                    }
                    let _ = self.outbox.send(MeetingEvent::Said(event));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;
    use crate::os::clock::SystemClock;

    /// Nobody else may dial on for a meeting that is given up, however little the server says.
    #[tokio::test(start_paused = true)]
    async fn a_meeting_that_is_closed_leaves_no_task_behind() {
        // It takes connections and says nothing.
        let silent = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let port = silent.local_addr().unwrap().port();
        let url = RelayUrl::parse(&format!("http://127.0.0.1:{port}")).unwrap();
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let watched = Arc::clone(&clock);
        let meeting = Meeting::begin(url, Application::Transfer, Start::Allocate, None, clock);
        let _held = silent.accept().await.unwrap();
        meeting.close(WormholeEnd::Cancelled).await;
        tokio::task::yield_now().await;
        tokio::task::yield_now().await;
        assert_eq!(Arc::strong_count(&watched), 1);
    }
}
