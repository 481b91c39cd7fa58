//! A WebSocket client for text frames, used by link watches and by wormholes.
//!
//! Answers pings, and treats the connection as lost when its network route changes.

use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use hyper::header::HeaderValue;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;

use super::dial::{IpRoute, moved};
use super::timing::{HTTP_REQUEST_TIMEOUT, WEBSOCKET_CLOSE_TIMEOUT};
use crate::core::discovery::relay_url::RelayUrl;
use crate::net::websocket::{self, UpgradeError, WebSocket};

/// What a socket accepts from its server.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    /// The size of the largest frame or message.
    pub(crate) frame_bytes: usize,
    /// How long the server may send nothing; `Duration::MAX` for no limit.
    pub(crate) idle: Duration,
}

/// The result of reading from a socket.
pub(crate) enum Incoming {
    Text(String),
    /// The server closed the connection with a code and a reason.
    Closed {
        code: u16,
        reason: String,
    },
    /// The connection broke or was idle for too long.
    Lost,
}

pub(crate) struct Socket {
    stream: WebSocket,
    ip_route: Option<IpRoute>,
    idle: Duration,
}

impl Socket {
    /// Connects to `path` below `url`.
    pub(crate) async fn open(
        url: &RelayUrl,
        path: &str,
        authorization: Option<HeaderValue>,
        limits: Limits,
    ) -> Result<Self, UpgradeError> {
        let opened = websocket::open(url, path, authorization, limits.frame_bytes).await;
        opened.map(|(stream, ip_route)| Self {
            stream,
            ip_route,
            idle: limits.idle,
        })
    }

    /// Sends text frames and flushes once. Returns `false` if the connection is gone.
    pub(crate) async fn send(&mut self, texts: impl IntoIterator<Item = String>) -> bool {
        let sending = async {
            for text in texts {
                self.stream.feed(Message::text(text)).await?;
            }
            self.stream.flush().await
        };
        matches!(timeout(HTTP_REQUEST_TIMEOUT, sending).await, Ok(Ok(())))
    }

    /// Reads the next text frame or the end of the connection. Cancel safe.
    pub(crate) async fn next(&mut self) -> Incoming {
        let ip_route = self.ip_route;
        tokio::select! {
            incoming = self.read() => incoming,
            () = moved(ip_route) => Incoming::Lost,
        }
    }

    /// Skips the remaining frames after a failed send, to learn why the server closed.
    pub(crate) async fn last(&mut self) -> Incoming {
        let reading = async {
            loop {
                match self.next().await {
                    Incoming::Text(_) => {}
                    end => return end,
                }
            }
        };
        timeout(WEBSOCKET_CLOSE_TIMEOUT, reading)
            .await
            .unwrap_or(Incoming::Lost)
    }

    /// Sends a close frame, waiting only briefly.
    pub(crate) async fn close(mut self) {
        let _ = timeout(WEBSOCKET_CLOSE_TIMEOUT, self.stream.close(None)).await;
    }

    async fn read(&mut self) -> Incoming {
        loop {
            let Ok(Some(Ok(message))) = timeout(self.idle, self.stream.next()).await else {
                return Incoming::Lost;
            };
            match message {
                Message::Text(text) => return Incoming::Text(text.as_str().to_owned()),
                Message::Close(Some(frame)) => {
                    return Incoming::Closed {
                        code: frame.code.into(),
                        reason: frame.reason.as_str().to_owned(),
                    };
                }
                Message::Close(None) => return Incoming::Lost,
                // The stream queues the pong itself, but sends it only on a flush.
                Message::Ping(_) if self.stream.flush().await.is_err() => return Incoming::Lost,
                _ => {}
            }
        }
    }
}

#[cfg(test)]
impl Socket {
    /// A socket over a stream that needs no handshake.
    pub(crate) async fn over(stream: Box<dyn crate::net::Stream>, limits: Limits) -> Self {
        let role = tokio_tungstenite::tungstenite::protocol::Role::Client;
        Self {
            stream: WebSocket::from_raw_socket(stream, role, None).await,
            ip_route: None,
            idle: limits.idle,
        }
    }
}
