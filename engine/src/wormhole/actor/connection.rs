//! The task that runs one state machine's connection and reports to the actor.
//!
//! Received frames wait in a bounded queue. While it is full, the socket isn't read.

use std::sync::Arc;

use sealpost_protocol::limit::WORMHOLE_FRAME_BYTES_MAX;
use sealpost_protocol::wormhole::frame::ClientFrame;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::timeout;

use super::Actor;
use super::call::WormholeInput;
use crate::actor::channel::{Input, Shared};
use crate::core::discovery::relay_url::RelayUrl;
use crate::net::text_socket::{Incoming, Socket};
use crate::net::timing::WEBSOCKET_CLOSE_TIMEOUT;
use crate::os::system_rng;
use crate::wormhole::socket::{TOO_LARGE, connect};

/// Frames that came and weren't looked at yet may take so much together.
pub(super) const ROOM_BYTES: usize = 4 * WORMHOLE_FRAME_BYTES_MAX;

/// What a frame takes of it at least, so that small ones are bounded too.
const FRAME_BYTES_MIN: usize = 4_096;

/// How many frames are written before they are flushed.
const FRAMES_AT_ONCE_MAX: usize = 256;

/// A connection, open or being opened. Dropping it sends what was given to it and then says
/// goodbye.
pub(super) struct Connection {
    out: UnboundedSender<String>,
    frames: u64,
}

impl Connection {
    /// Opens a connection; what becomes of it goes to `reporter`.
    pub(super) fn open(runtime: &Handle, url: RelayUrl, reporter: Reporter) -> Self {
        let (out, outbox) = unbounded_channel();
        runtime.spawn(keep(url, reporter, outbox));
        Self { out, frames: 0 }
    }

    /// Sends a frame. If the connection is gone, that is reported.
    pub(super) fn send(&mut self, frame: &ClientFrame) {
        self.frames = self.frames.saturating_add(1);
        drop(self.out.send(frame.encode(self.frames)));
    }
}

async fn keep(url: RelayUrl, reporter: Reporter, mut out: UnboundedReceiver<String>) {
    let (run, shared) = (reporter.run, &reporter.shared);
    let mut socket = match connect(&url).await {
        Ok(socket) => socket,
        Err(failure) => {
            let failure = Some(failure);
            return shared.input(WormholeInput::Lost { run, failure });
        }
    };
    shared.input(WormholeInput::Opened { run });
    let mut frames = Vec::new();
    loop {
        tokio::select! {
            heard = socket.next() => match heard {
                Incoming::Text(text) => if !reporter.pass_on(text).await {
                    break;
                },
                Incoming::Closed { code: TOO_LARGE, .. } => return reporter.too_large(),
                Incoming::Closed { .. } | Incoming::Lost => break,
            },
            count = out.recv_many(&mut frames, FRAMES_AT_ONCE_MAX) => {
                if count == 0 {
                    return socket.close().await;
                }
                if !socket.send(frames.drain(..)).await {
                    // What was said before, and perhaps why, is still to be read.
                    let reading = read_until_closed(&mut socket, &reporter);
                    let end = timeout(WEBSOCKET_CLOSE_TIMEOUT, reading).await;
                    if let Ok(Incoming::Closed { code: TOO_LARGE, .. }) = end {
                        return reporter.too_large();
                    }
                    break;
                }
            }
        }
    }
    let failure = None;
    shared.input(WormholeInput::Lost { run, failure });
}

async fn read_until_closed(socket: &mut Socket, reporter: &Reporter) -> Incoming {
    loop {
        match socket.next().await {
            Incoming::Text(text) => {
                reporter.pass_on(text).await;
            }
            end => return end,
        }
    }
}

/// What a frame takes of the room.
pub(super) fn room_of(text: &str) -> usize {
    text.len().clamp(FRAME_BYTES_MIN, ROOM_BYTES)
}

/// Reports to the actor for the connection with the number `run`.
pub(super) struct Reporter {
    pub(super) run: u64,
    pub(super) shared: Arc<Shared<Actor>>,
    pub(super) room: Arc<Semaphore>,
}

impl Reporter {
    /// Gives a frame to the thread once there is room for it; false when there never is.
    async fn pass_on(&self, text: String) -> bool {
        let room = u32::try_from(room_of(&text)).unwrap_or(u32::MAX);
        let Ok(room) = self.room.acquire_many(room).await else {
            return false;
        };
        // The thread gives it back.
        room.forget();
        let run = self.run;
        self.shared.input(WormholeInput::Frame { run, text });
        true
    }

    fn too_large(&self) {
        let run = self.run;
        let call = move |actor: &mut Actor| actor.too_large(run);
        self.shared.send(Input::Call(Box::new(call)));
    }
}

impl Actor {
    /// The relay has closed a connection because a frame was longer than it takes.
    fn too_large(&mut self, run: u64) {
        self.feed(run, |machine, now_ms| {
            (machine.connection, machine.failure) = (None, None);
            machine.wormhole.handle_too_large(now_ms, &mut system_rng());
        });
    }
}
