//! A byte stream inside a WebSocket (`docs/wire/transport.md`).

use std::pin::pin;
use std::time::Duration;

use axum::RequestPartsExt as _;
use axum::body::Body;
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::http::Response;
use axum::http::request::Parts;
use bytes::BytesMut;
use futures_util::{SinkExt as _, StreamExt as _};
use sealpost_protocol::limit::STREAM_MESSAGE_BYTES_MAX;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};
use tokio::time::timeout;

use super::{Asked, WebEndpoint};
use crate::endpoints::link::Problem;

/// The size of the pipe's buffers and of outgoing messages: one TLS record.
const BUFFER_BYTES: usize = 16 * 1_024;

/// After a session ends, how long to wait for its last bytes to be sent and the client to close.
const CLOSE_GRACE: Duration = Duration::from_secs(5);

/// The retry delay given to a client whose IP address has too many connections.
const CONNECTIONS_PAUSE: Duration = Duration::from_secs(10);

/// Upgrades a request, and runs `serve` on the stream. `serve` must enforce its own deadlines.
pub(super) async fn upgrade<F: Future<Output = ()> + Send>(
    endpoint: &WebEndpoint,
    asked: &Asked,
    mut parts: Parts,
    serve: impl FnOnce(DuplexStream) -> F + Send + 'static,
) -> Result<Response<Body>, Problem> {
    let upgrade = parts.extract::<WebSocketUpgrade>().await;
    let upgrade = upgrade
        .map_err(|_| Problem::UpgradeRequired)?
        .read_buffer_size(BUFFER_BYTES)
        .max_message_size(STREAM_MESSAGE_BYTES_MAX)
        .max_frame_size(STREAM_MESSAGE_BYTES_MAX);
    let place = endpoint.place_of_client(asked);
    let place = place.ok_or(Problem::RateLimited(CONNECTIONS_PAUSE))?;
    asked.deadline.watch();
    Ok(upgrade.on_upgrade(move |socket| async move {
        let _place = place;
        let (stream, pipe) = tokio::io::duplex(BUFFER_BYTES);
        let (mut serving, mut pumping) = (pin!(serve(stream)), pin!(pump(socket, pipe)));
        tokio::select! {
            () = &mut serving => drop(timeout(CLOSE_GRACE, pumping).await),
            () = &mut pumping => serving.await,
        }
    }))
}

/// Copies bytes between the WebSocket and the pipe in both directions, until the client closes.
async fn pump(socket: WebSocket, pipe: DuplexStream) {
    let (mut sink, mut source) = socket.split();
    let (mut reader, mut writer) = tokio::io::split(pipe);
    let inbound = async {
        while let Some(Ok(message)) = source.next().await {
            match message {
                // Once the session has ended, keep reading and discard the input. Closing with
                // unread bytes could make the client lose the last answer.
                Message::Binary(bytes) => drop(writer.write_all(&bytes).await),
                Message::Ping(_) | Message::Pong(_) => {}
                Message::Text(_) | Message::Close(_) => break,
            }
        }
    };
    let outbound = async {
        let mut bytes = BytesMut::with_capacity(BUFFER_BYTES);
        while let Ok(1..) = reader.read_buf(&mut bytes).await {
            if sink
                .send(Message::Binary(bytes.split().freeze()))
                .await
                .is_err()
            {
                return;
            }
            bytes.reserve(BUFFER_BYTES);
        }
        let _ = sink.close().await;
        std::future::pending().await
    };
    tokio::select! {
        () = inbound => {}
        () = outbound => {}
    }
}
