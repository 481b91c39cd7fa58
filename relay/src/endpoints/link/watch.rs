//! A watch: a WebSocket that notifies a client of changes to a mailbox (`docs/wire/link.md`).
//!
//! Its frames are only hints, and carry no envelopes or acknowledgements. This module also sends
//! heartbeats, pings and close codes. Close code 1000 always means that the mailbox was erased.

use std::time::Duration;

use axum::extract::ws::{CloseFrame, Message, Utf8Bytes, WebSocket};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use crate::endpoints::web::is_too_large;
use crate::store::{MailboxWatch, WatchEnd, WatchFrame};

/// Bytes of a message of the other side, which has nothing to say.
pub(super) const MESSAGE_BYTES_MAX: usize = 1_024;

/// Messages of the other side between two beats.
const MESSAGES_PER_BEAT_MAX: u32 = 64;

/// Pings that may stay unanswered.
const UNANSWERED_PINGS_MAX: u32 = 2;

/// How long one frame may take to be written.
const WRITE_TIME: Duration = Duration::from_secs(10);

/// The code and the reason with which a watch is closed.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) struct Close(u16, &'static str);

impl Close {
    const ERASED: Self = Self(1000, "erased");
    pub(super) const STOPPING: Self = Self(1001, "going away");
    const TOO_LARGE: Self = Self(1009, "too large");
    pub(super) const TOO_MUCH: Self = Self(1013, "over a limit");
    const REPLACED: Self = Self(4409, "replaced");
    const EXPIRED: Self = Self(4410, "expired");
}

impl From<WatchEnd> for Close {
    fn from(end: WatchEnd) -> Self {
        match end {
            WatchEnd::Erased => Self::ERASED,
            WatchEnd::Expired => Self::EXPIRED,
            WatchEnd::Replaced => Self::REPLACED,
            WatchEnd::Stopping => Self::STOPPING,
        }
    }
}

/// The other side is gone, or doesn't read.
struct Gone;

/// Closes a watch that never began.
pub(super) async fn refuse(mut socket: WebSocket, close: Close) {
    let _ = send_close(&mut socket, close).await;
}

/// Serves a watch to its end. `is_over` is asked now and then: a mailbox's time may be over without
/// anybody having removed it.
pub(super) async fn serve<F: Future<Output = bool>>(
    mut socket: WebSocket,
    mut watch: MailboxWatch,
    beat: Duration,
    stopping: CancellationToken,
    is_over: impl Fn() -> F + Send,
) {
    let mut next_beat = Instant::now() + beat;
    let mut peer = Peer::default();
    loop {
        let step = tokio::select! {
            // In this order: where a relay stops just when a mailbox was erased, whoever watched
            // it has to hear of the erase, which it hears of by no other way.
            biased;
            frame = watch.next() => match frame {
                Some(WatchFrame::Ended(end)) => Err(Some(end.into())),
                Some(frame) => send(&mut socket, text_of(&frame)).await.map_err(|Gone| None),
                None => Err(None),
            },
            message = socket.recv() => peer.hear(message),
            () = sleep_until(next_beat) => if is_over().await {
                Err(Some(Close::EXPIRED))
            } else {
                // Counted from this ping, so that the other side has time to answer it even after
                // a slow query or a pause of the whole process.
                next_beat = Instant::now() + beat;
                peer.beat(&mut socket).await
            },
            () = stopping.cancelled() => Err(Some(Close::STOPPING)),
        };
        match step {
            Ok(()) => {}
            Err(Some(close)) => {
                let _ = send_close(&mut socket, close).await;
                return;
            }
            Err(None) => return,
        }
    }
}

/// What the other side has said since the last beat.
#[derive(Default)]
struct Peer {
    unanswered: u32,
    messages: u32,
}

impl Peer {
    fn hear(&mut self, message: Option<Result<Message, axum::Error>>) -> Result<(), Option<Close>> {
        self.messages = self.messages.saturating_add(1);
        match message {
            // The next read sends the reply to a Close, and then ends the stream.
            Some(Ok(Message::Close(_))) => Ok(()),
            None => Err(None),
            Some(Err(error)) if is_too_large(&error) => Err(Some(Close::TOO_LARGE)),
            Some(Err(_)) => Err(None),
            _ if self.messages > MESSAGES_PER_BEAT_MAX => Err(Some(Close::TOO_MUCH)),
            Some(Ok(Message::Pong(_))) => {
                self.unanswered = 0;
                Ok(())
            }
            Some(Ok(_)) => Ok(()),
        }
    }

    /// Shows that the relay lives, and asks whether the other side does.
    async fn beat(&mut self, socket: &mut WebSocket) -> Result<(), Option<Close>> {
        self.messages = 0;
        if self.unanswered >= UNANSWERED_PINGS_MAX {
            return Err(None);
        }
        self.unanswered = self.unanswered.saturating_add(1);
        for message in [
            Message::Text(Utf8Bytes::from_static(r#"{"type":"beat"}"#)),
            Message::Ping(bytes::Bytes::new()),
        ] {
            send(socket, message).await.map_err(|Gone| None)?;
        }
        Ok(())
    }
}

async fn send(socket: &mut WebSocket, message: Message) -> Result<(), Gone> {
    match timeout(WRITE_TIME, socket.send(message)).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) | Err(_) => Err(Gone),
    }
}

async fn send_close(socket: &mut WebSocket, Close(code, reason): Close) -> Result<(), Gone> {
    let reason = Utf8Bytes::from_static(reason);
    send(socket, Message::Close(Some(CloseFrame { code, reason }))).await?;
    // The other side closes the connection, so that it has read the code for certain.
    let rest = async { while let Some(Ok(_)) = socket.recv().await {} };
    let _ = timeout(WRITE_TIME, rest).await;
    Ok(())
}

fn text_of(frame: &WatchFrame) -> Message {
    let value = match *frame {
        WatchFrame::State {
            last,
            count,
            created_ms,
        } => serde_json::json!({
            "type": "state", "last": last, "count": count, "created": created_ms,
        }),
        WatchFrame::Stored { last, count } => {
            serde_json::json!({"type": "stored", "last": last, "count": count})
        }
        WatchFrame::Pruned { count } => serde_json::json!({"type": "pruned", "count": count}),
        // Said with the close code.
        WatchFrame::Ended(_) => serde_json::json!({"type": "ended"}),
    };
    Message::Text(value.to_string().into())
}
