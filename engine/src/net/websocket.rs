//! WebSocket connections to a web port, and byte streams inside them (`docs/wire/transport.md`).

use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use hyper::StatusCode;
use hyper::header::{AUTHORIZATION, HeaderValue, USER_AGENT};
use sealpost_protocol::limit::{RECEIVE_IDLE_MS, STREAM_MESSAGE_BYTES_MAX};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{WebSocketStream, client_async_with_config};

use super::dial::{IpRoute, moved};
use super::path::{note_no_response, note_response};
use super::{Connected, LinkFailure, PRODUCT, Stream, web};
use crate::core::discovery::relay_url::RelayUrl;

/// How long the server may take to answer an upgrade.
const UPGRADE_TIMEOUT: Duration = Duration::from_secs(30);

/// How long the server may take to close after the client has.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) type WebSocket = WebSocketStream<Box<dyn Stream>>;

/// Why a WebSocket could not be opened.
pub(crate) enum UpgradeError {
    /// There was no HTTP response.
    Failed(LinkFailure),
    /// The server refused the upgrade with this status.
    Refused(StatusCode),
}

impl From<LinkFailure> for UpgradeError {
    fn from(failure: LinkFailure) -> Self {
        Self::Failed(failure)
    }
}

impl From<UpgradeError> for LinkFailure {
    fn from(error: UpgradeError) -> Self {
        match error {
            UpgradeError::Failed(failure) => failure,
            // The relay has too many connections, in total or from this network.
            UpgradeError::Refused(
                StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE,
            ) => Self::Busy,
            UpgradeError::Refused(_) => Self::SomethingElse,
        }
    }
}

/// Opens a WebSocket at `path` below `url` that takes messages of up to `message_bytes`.
pub(crate) async fn open(
    url: &RelayUrl,
    path: &str,
    authorization: Option<HeaderValue>,
    message_bytes: usize,
) -> Result<(WebSocket, Option<IpRoute>), UpgradeError> {
    let connected = web::open(url).await;
    let Connected { stream, ip_route } = connected.inspect_err(|_| note_no_response(url))?;
    let scheme = if url.is_tls() { "wss" } else { "ws" };
    let mut request = format!("{scheme}://{}{}{path}", url.authority(), url.path())
        .into_client_request()
        .map_err(|_| LinkFailure::SomethingElse)?;
    let product = HeaderValue::from_static(PRODUCT);
    request.headers_mut().insert(USER_AGENT, product);
    if let Some(value) = authorization {
        request.headers_mut().insert(AUTHORIZATION, value);
    }
    let config = WebSocketConfig::default()
        .max_message_size(Some(message_bytes))
        .max_frame_size(Some(message_bytes));
    let upgrade = client_async_with_config(request, stream, Some(config));
    let (opened, response) = match timeout(UPGRADE_TIMEOUT, upgrade).await {
        Ok(Ok((socket, response))) => (Some(socket), response),
        Ok(Err(Error::Http(response))) => (None, *response),
        Ok(Err(Error::Io(_))) => return Err(LinkFailure::Lost.into()),
        Ok(Err(_)) => return Err(LinkFailure::SomethingElse.into()),
        Err(_) => return Err(LinkFailure::NoAnswer.into()),
    };
    let body = response.body().as_deref().unwrap_or_default();
    note_response(url, response.status(), response.headers(), body);
    let socket = opened.ok_or(UpgradeError::Refused(response.status()))?;
    Ok((socket, ip_route))
}

/// Opens a byte stream inside a WebSocket. It needs no flushing, and ends when its route changes.
pub(crate) async fn open_stream(
    url: &RelayUrl,
    path: &str,
    authorization: Option<HeaderValue>,
) -> Result<Connected, UpgradeError> {
    let (socket, ip_route) = open(url, path, authorization, STREAM_MESSAGE_BYTES_MAX).await?;
    let (stream, pipe) = tokio::io::duplex(STREAM_MESSAGE_BYTES_MAX);
    tokio::spawn(async move {
        tokio::select! {
            () = pump(socket, pipe) => {}
            () = moved(ip_route) => {}
        }
    });
    let stream = Box::new(stream);
    Ok(Connected { stream, ip_route })
}

/// Copies bytes between `socket` and `pipe`, in both directions at once, until either one closes.
async fn pump(socket: WebSocket, pipe: DuplexStream) {
    let (mut sink, mut source) = socket.split();
    let (mut reader, mut writer) = tokio::io::split(pipe);
    let delivered = Notify::new();
    let inbound = async {
        while let Some(Ok(message)) = source.next().await {
            match message {
                // After the stream is dropped, the server's last bytes are discarded.
                Message::Binary(bytes) => {
                    let written = writer.write_all(&bytes).await;
                    if written.is_ok() {
                        delivered.notify_waiters();
                    }
                }
                Message::Ping(_) | Message::Pong(_) => {}
                _ => break,
            }
        }
    };
    let outbound = async {
        let mut buffer = vec![0; STREAM_MESSAGE_BYTES_MAX];
        while let Ok(count @ 1..) = reader.read(&mut buffer).await {
            let message = Message::binary(buffer[..count].to_vec());
            let is_sent = tokio::select! {
                biased;
                sent = sink.send(message) => sent.is_ok(),
                () = idle(&delivered) => false,
            };
            if !is_sent {
                break;
            }
        }
        let _ = timeout(CLOSE_TIMEOUT, sink.close()).await;
        sleep(CLOSE_TIMEOUT).await;
    };
    tokio::select! {
        () = inbound => {}
        () = outbound => {}
    }
}

/// Completes once nothing was delivered for a session's idle timeout. A stuck send therefore can't
/// keep [`pump`] alive, while one that waits for a slow line goes on as long as the server answers.
async fn idle(delivered: &Notify) {
    let limit = Duration::from_millis(RECEIVE_IDLE_MS);
    while timeout(limit, delivered.notified()).await.is_ok() {}
}

#[cfg(test)]
mod tests {
    use tokio::io::duplex;
    use tokio_tungstenite::tungstenite::protocol::Role;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn blocked_send_lasts_only_while_the_server_answers() {
        let ((near, far), (mut stream, pipe)) = (duplex(64), duplex(1_024));
        let near: Box<dyn Stream> = Box::new(near);
        let client = WebSocketStream::from_raw_socket(near, Role::Client, None).await;
        let mut server = WebSocketStream::from_raw_socket(far, Role::Server, None).await;
        let pumping = tokio::spawn(pump(client, pipe));
        stream.write_all(&[0; 1_024]).await.unwrap();
        for _ in 0..10 {
            sleep(Duration::from_mins(1)).await;
            server.send(Message::binary(vec![7_u8])).await.unwrap();
            assert_eq!(stream.read_u8().await.unwrap(), 7);
        }
        sleep(Duration::from_mins(2)).await;
        assert!(pumping.is_finished());
    }
}
