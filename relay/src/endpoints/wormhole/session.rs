//! Serves one connection of the wormhole endpoint.
//!
//! A command is handled only after all output of the previous one has been written. Its `ack` is
//! sent first, then any messages that it causes for this connection, then, after the commit, its
//! reply.
//!
//! Invariants:
//! - outgoing frames are text frames;
//! - the relay closes a connection only when it can't continue: on a frame that isn't a JSON object
//!   (1007) or is too large (1009), on a client that reads too slowly (1013), or at shutdown
//!   (1001);
//! - commands that arrived before a disconnect still run, and at shutdown queued messages are sent
//!   before the close frame;
//! - memory that only a command needs is allocated outside the task, as most connections are idle.

use std::net::IpAddr;
use std::time::Duration;

use axum::extract::ws::{CloseFrame, Message, Utf8Bytes, WebSocket};
use futures_util::stream::{SplitSink, SplitStream};
use futures_util::{SinkExt as _, StreamExt as _};
use tokio::time::{Instant, MissedTickBehavior, interval_at, timeout};
use tokio_util::sync::CancellationToken;

use super::Wormholes;
use super::incoming::{Arrived, Incoming};
use crate::config::WormholeConfig;
use crate::endpoints::web::{Addresses, PeerPlace, is_too_large};
use crate::limits::WormholeTimes;
use crate::store::{Interruption, Live, WormholeClient};
use crate::wormhole::{
    Answer, Connection, Frame, Opening, Outcome, Request, Rules, Then, error_text, message_text,
};

/// What a client is told when the store can't do its part; its own fault it is not.
const UNAVAILABLE: &str = "relay unavailable";

/// What a client is told whose address has asked for too much.
const RATE_LIMITED: &str = "too many requests, try again later";

/// Who is at the other end, as rates and counts know it.
pub(super) struct Caller {
    pub(super) addresses: Addresses,
    pub(super) address: IpAddr,
    /// Its place among the connections of its address.
    pub(super) _place: PeerPlace,
}

/// Why a connection ends.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Ending {
    /// The other side has gone.
    Gone,
    Stopping,
    NotAnObject,
    TooLarge,
    TooSlow,
}

impl Ending {
    fn close(self) -> Option<CloseFrame> {
        let (code, reason) = match self {
            Self::Gone => return None,
            Self::Stopping => (1001, "going away"),
            Self::NotAnObject => (1007, "not a JSON object"),
            Self::TooLarge => (1009, "too large"),
            Self::TooSlow => (1013, "too slow"),
        };
        let reason = Utf8Bytes::from_static(reason);
        Some(CloseFrame { code, reason })
    }
}

impl From<Interruption> for Ending {
    fn from(interruption: Interruption) -> Self {
        match interruption {
            Interruption::QueueFull => Self::TooSlow,
            Interruption::StoreLost => Self::Stopping,
        }
    }
}

/// What serves one connection.
pub(super) struct Session {
    wormholes: Wormholes,
    rules: Rules,
    times: WormholeTimes,
    connection: Connection,
    client: Box<dyn WormholeClient>,
    caller: Caller,
    stopping: CancellationToken,
}

impl Session {
    pub(super) fn new(
        wormholes: Wormholes,
        config: &WormholeConfig,
        (caller, stopping): (Caller, CancellationToken),
    ) -> Self {
        let client = wormholes.store.connect();
        Self {
            wormholes,
            rules: config.rules,
            times: config.times,
            connection: Connection::new(config.listing),
            client,
            caller,
            stopping,
        }
    }

    /// Serves the connection to its end.
    pub(super) async fn serve(mut self: Box<Self>, socket: WebSocket, welcome: String) {
        let (sink, stream) = socket.split();
        let incoming = Incoming::new(self.rules.limits.frame_bytes_max);
        let reading = read_all(stream, &incoming);
        let handling = async {
            let mut outgoing = Outgoing::new(sink, self.times.write_max);
            Box::pin(async {
                outgoing.send_text(welcome).await;
                outgoing.flush().await;
            })
            .await;
            let ending = self.handle_all(&incoming, &mut outgoing).await;
            // Whoever waits for its seat to be free shouldn't wait for the goodbye.
            drop(self);
            if let Some(close) = ending.close() {
                Box::pin(outgoing.close(close, &incoming)).await;
            }
        };
        tokio::select! {
            () = reading => {}
            () = handling => {}
        }
    }

    async fn handle_all(&mut self, incoming: &Incoming, outgoing: &mut Outgoing) -> Ending {
        let every = self.times.ping_interval;
        let mut pings = interval_at(Instant::now() + every, every);
        // After a pause of the whole process, pings that were missed must not come all at once.
        pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let stopping = self.stopping.clone();
        loop {
            let step = tokio::select! {
                arrived = incoming.next() => match arrived {
                    Arrived::Frame(frame) => Box::pin(self.handle(&frame, outgoing)).await,
                    Arrived::TooLarge => Err(Ending::TooLarge),
                    Arrived::End => Err(Ending::Gone),
                },
                live = self.client.next() => match live {
                    Ok(live) => {
                        let delivering = async {
                            self.deliver(&live, outgoing).await;
                            self.pass_on(outgoing).await
                        };
                        Box::pin(delivering).await
                    }
                    Err(interruption) => Err(interruption.into()),
                },
                _ = pings.tick() => {
                    if incoming.heard_at().elapsed() >= self.times.silence_max {
                        return Ending::Gone;
                    }
                    outgoing.send(Message::Ping(axum::body::Bytes::new())).await;
                    Ok(())
                }
                () = stopping.cancelled() => {
                    // What others were told that it was stored is still for this one, too.
                    self.client.catch_up().await;
                    let _ = Box::pin(self.pass_on(outgoing)).await;
                    Err(Ending::Stopping)
                }
            };
            if let Err(ending) = step {
                return ending;
            }
            outgoing.flush().await;
            if outgoing.is_broken {
                Box::pin(self.finish(incoming, outgoing)).await;
                return Ending::Gone;
            }
        }
    }

    /// Does what the client has still sent before it went.
    async fn finish(&mut self, incoming: &Incoming, outgoing: &mut Outgoing) {
        while let Ok(Arrived::Frame(frame)) = timeout(GOODBYE_TIME, incoming.next()).await {
            if self.handle(&frame, outgoing).await.is_err() {
                return;
            }
        }
    }

    /// Handles one frame, from its ack to its reply.
    async fn handle(&mut self, frame: &[u8], outgoing: &mut Outgoing) -> Result<(), Ending> {
        let now_ms = self.wall_ms();
        let Ok(frame) = Frame::read(frame) else {
            let error = "a frame must be one JSON object";
            outgoing.send_text(error_text(error, None, now_ms)).await;
            return Err(Ending::NotAnObject);
        };
        let reaction = self.connection.handle(&frame, now_ms);
        if let Some(ack) = reaction.ack {
            outgoing.send_text(ack).await;
        }
        let refusal = match reaction.then {
            Then::Nothing => return Ok(()),
            Then::Say(reply) => {
                outgoing.send_text(reply.text(now_ms)).await;
                return Ok(());
            }
            Then::Refuse(error) => error,
            Then::Ask(request) => match self.ask(request, outgoing).await? {
                Ok(()) => return Ok(()),
                Err(error) => error,
            },
        };
        let text = error_text(&refusal, Some(frame.text()), self.wall_ms());
        outgoing.send_text(text).await;
        Ok(())
    }

    /// Asks the store, then says what has come of it; the words of a refusal if it is one.
    async fn ask(
        &mut self,
        request: Request,
        outgoing: &mut Outgoing,
    ) -> Result<Result<(), String>, Ending> {
        if matches!(request, Request::Bind(_)) && self.rules.usage_blur_ms.is_none() {
            return Ok(self.answer(Ok(Outcome::Done), outgoing).await);
        }
        let Some(bound) = self.connection.bound() else {
            return Ok(Err(UNAVAILABLE.to_owned()));
        };
        if !self.wormholes.clock.is_set() {
            return Ok(Err(UNAVAILABLE.to_owned()));
        }
        let who = (bound.app.clone(), bound.side.clone());
        let (addresses, address) = (&self.caller.addresses, self.caller.address);
        let now_ms = self.wormholes.clock.now_ms();
        if is_claim(&request) && !addresses.take_wormhole_claim(address, now_ms) {
            return Ok(Err(RATE_LIMITED.to_owned()));
        }
        let under = (self.rules, now_ms);
        let Ok(outcome) = self.client.ask(who, request, under).await else {
            return Ok(Err(UNAVAILABLE.to_owned()));
        };
        // What was committed before this command comes before its reply.
        let is_open = matches!(outcome, Ok(Outcome::Opened(_)));
        if !is_open {
            self.pass_on(outgoing).await?;
        }
        let replay = match &outcome {
            Ok(Outcome::Opened(opening)) => Some(opening.clone()),
            _ => None,
        };
        let answered = self.answer(outcome, outgoing).await;
        if let Some(opening) = replay {
            return self.replay(&opening, outgoing).await.map(|()| answered);
        }
        Ok(answered)
    }

    async fn answer(
        &mut self,
        outcome: Answer<Outcome>,
        outgoing: &mut Outgoing,
    ) -> Result<(), String> {
        let reply = self.connection.answered(outcome)?;
        if let Some(reply) = reply {
            outgoing.send_text(reply.text(self.wall_ms())).await;
        }
        Ok(())
    }

    /// Sends what was stored before the connection had its seat; the rest is in its queue.
    async fn replay(&self, opening: &Opening, outgoing: &mut Outgoing) -> Result<(), Ending> {
        let mut from = Some(0);
        while let Some(start) = from.filter(|_| !outgoing.is_broken) {
            let range = (start, opening.replay_below);
            let read = self.wormholes.store.replay(opening.number, range);
            // A client that has seen only a part must not believe that it has seen all of it.
            let replay = read.await.map_err(|_| Ending::TooSlow)?;
            for message in &replay.messages {
                outgoing
                    .send_text(message_text(message, self.wall_ms()))
                    .await;
            }
            outgoing.flush().await;
            from = replay.has_more.then_some(replay.next);
        }
        Ok(())
    }

    /// Sends everything that is in the queue now.
    async fn pass_on(&mut self, outgoing: &mut Outgoing) -> Result<(), Ending> {
        while let Some(live) = self.client.try_next() {
            self.deliver(&live?, outgoing).await;
        }
        Ok(())
    }

    async fn deliver(&self, live: &Live, outgoing: &mut Outgoing) {
        let text = match live {
            Live::Message(message) => Some(message_text(message, self.wall_ms())),
            Live::Crowded => self.connection.crowd_text(self.wall_ms()),
        };
        if let Some(text) = text {
            outgoing.send_text(text).await;
        }
    }

    /// The time that frames show.
    fn wall_ms(&self) -> u64 {
        self.wormholes.clock.wall_ms()
    }
}

/// Whether a request asks for a nameplate or a mailbox.
fn is_claim(request: &Request) -> bool {
    match request {
        Request::List | Request::Allocate | Request::Claim(_) | Request::Open(_) => true,
        Request::Close(_, opened, _) => opened.is_none(),
        Request::Bind(_) | Request::Release(_) | Request::Add(..) | Request::Retire(..) => false,
    }
}

/// Reads until the other side ends, then waits to be dropped.
async fn read_all(mut stream: SplitStream<WebSocket>, incoming: &Incoming) {
    loop {
        let arrived = match stream.next().await {
            Some(Ok(Message::Text(text))) => Arrived::Frame(text.into()),
            Some(Ok(Message::Binary(bytes))) => Arrived::Frame(bytes),
            Some(Ok(Message::Ping(_) | Message::Pong(_))) => {
                incoming.hear();
                continue;
            }
            // The next read sends the reply to a Close, and then ends the stream.
            Some(Ok(Message::Close(_))) => continue,
            None => break,
            Some(Err(error)) if is_too_large(&error) => {
                incoming.push(Arrived::TooLarge).await;
                break;
            }
            Some(Err(_)) => break,
        };
        incoming.hear();
        incoming.push(arrived).await;
    }
    incoming.push(Arrived::End).await;
    std::future::pending().await
}

/// The writing half. Once it is broken, nothing is written any more and nothing fails.
struct Outgoing {
    sink: SplitSink<WebSocket, Message>,
    /// How long one frame may take.
    write_max: Duration,
    is_broken: bool,
}

impl Outgoing {
    fn new(sink: SplitSink<WebSocket, Message>, write_max: Duration) -> Self {
        Self {
            sink,
            write_max,
            is_broken: false,
        }
    }

    async fn send_text(&mut self, text: String) {
        self.send(Message::Text(text.into())).await;
    }

    /// Hands a frame to the socket, which may keep it until the next flush.
    async fn send(&mut self, message: Message) {
        if !self.is_broken {
            let sent = timeout(self.write_max, self.sink.feed(message)).await;
            self.is_broken = !matches!(sent, Ok(Ok(())));
        }
    }

    async fn flush(&mut self) {
        if !self.is_broken {
            let flushed = timeout(self.write_max, self.sink.flush()).await;
            self.is_broken = !matches!(flushed, Ok(Ok(())));
        }
    }

    /// Says why the connection ends and lets the other side close it, so that it has read the
    /// reason for certain.
    async fn close(&mut self, close: CloseFrame, incoming: &Incoming) {
        self.send(Message::Close(Some(close))).await;
        self.flush().await;
        let rest = async { while !matches!(incoming.next().await, Arrived::End) {} };
        if !self.is_broken {
            let _ = timeout(GOODBYE_TIME, rest).await;
        }
    }
}

/// How long the other side may take to close.
const GOODBYE_TIME: Duration = Duration::from_secs(2);

#[cfg(test)]
mod tests {
    use super::*;

    /// Bytes of what a function of three arguments is made into.
    fn size_of_future<A, B, C, F>(_: fn(A, B, C) -> F) -> usize {
        size_of::<F>()
    }

    /// Ten thousand connections that say nothing are ten thousand of these; what a command needs
    /// while it is handled is not among it.
    #[test]
    fn the_task_of_an_idle_connection_is_small() {
        let (task, session) = (size_of_future(Session::serve), size_of::<Session>());
        assert!(task <= 1_600, "{task}");
        assert!(session <= 800, "{session}");
    }
}
