//! The task that runs one state machine's connection and reports to the actor.
//!
//! Received frames wait in a bounded queue. While it is full, the socket isn't read.

use std::sync::Arc;

use rand_core::OsRng;
use sealpost_protocol::wormhole::frame::ClientFrame;
use tokio::runtime::Handle;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::timeout;

use super::Actor;
use super::call::{Input, Shared, room_of};
use crate::core::discovery::relay_url::RelayUrl;
use crate::net::text_socket::{Incoming, Socket};
use crate::net::timing::WEBSOCKET_CLOSE_TIMEOUT;
use crate::wormhole::socket::{TOO_LARGE, connect};

/// How many frames are written before they are flushed.
const FRAMES_AT_ONCE_MAX: usize = 256;

/// A connection, open or being opened. Dropping it sends what was given to it and then says
/// goodbye.
pub(super) struct Connection {
    out: UnboundedSender<String>,
    frames: u64,
}

impl Connection {
    /// Opens a connection; what becomes of it is reported under `run`.
    pub(super) fn open(runtime: &Handle, url: RelayUrl, run: u64, shared: Arc<Shared>) -> Self {
        let (out, outbox) = unbounded_channel();
        runtime.spawn(keep(url, run, shared, outbox));
        Self { out, frames: 0 }
    }

    /// Sends a frame. If the connection is gone, that is reported.
    pub(super) fn send(&mut self, frame: &ClientFrame) {
        self.frames = self.frames.saturating_add(1);
        drop(self.out.send(frame.encode(self.frames)));
    }
}

async fn keep(url: RelayUrl, run: u64, shared: Arc<Shared>, mut out: UnboundedReceiver<String>) {
    let mut socket = match connect(&url).await {
        Ok(socket) => socket,
        Err(failure) => {
            let failure = Some(failure);
            return shared.input(Input::Lost { run, failure });
        }
    };
    shared.input(Input::Opened { run });
    let mut frames = Vec::new();
    loop {
        tokio::select! {
            heard = socket.next() => match heard {
                Incoming::Text(text) => if !pass_on(text, run, &shared).await {
                    break;
                },
                Incoming::Closed { code: TOO_LARGE, .. } => return too_large(run, &shared),
                Incoming::Closed { .. } | Incoming::Lost => break,
            },
            count = out.recv_many(&mut frames, FRAMES_AT_ONCE_MAX) => {
                if count == 0 {
                    return socket.close().await;
                }
                if !socket.send(frames.drain(..)).await {
                    // What was said before, and perhaps why, is still to be read.
                    let reading = read_until_closed(&mut socket, run, &shared);
                    let end = timeout(WEBSOCKET_CLOSE_TIMEOUT, reading).await;
                    if let Ok(Incoming::Closed { code: TOO_LARGE, .. }) = end {
                        return too_large(run, &shared);
                    }
                    break;
                }
            }
        }
    }
    let failure = None;
    shared.input(Input::Lost { run, failure });
}

async fn read_until_closed(socket: &mut Socket, run: u64, shared: &Shared) -> Incoming {
    loop {
        match socket.next().await {
            Incoming::Text(text) => {
                pass_on(text, run, shared).await;
            }
            end => return end,
        }
    }
}

/// Gives a frame to the thread once there is room for it; false when there never is.
async fn pass_on(text: String, run: u64, shared: &Shared) -> bool {
    let room = u32::try_from(room_of(&text)).unwrap_or(u32::MAX);
    let Ok(room) = shared.room.acquire_many(room).await else {
        return false;
    };
    // The thread gives it back.
    room.forget();
    shared.input(Input::Frame { run, text });
    true
}

fn too_large(run: u64, shared: &Shared) {
    shared.input(Input::Call(Box::new(move |actor| actor.too_large(run))));
}

impl Actor {
    /// The relay has closed a connection because a frame was longer than it takes.
    fn too_large(&mut self, run: u64) {
        self.feed(run, |machine, now_ms| {
            (machine.connection, machine.failure) = (None, None);
            machine.wormhole.handle_too_large(now_ms, &mut OsRng);
        });
    }
}
