//! The WebSocket connection to a mailbox server.

use std::time::Duration;

use sealpost_protocol::limit::WORMHOLE_FRAME_BYTES_MAX;

use crate::core::discovery::relay_url::RelayUrl;
use crate::net::LinkFailure;
use crate::net::text_socket::{Limits, Socket};

/// The close code for a frame that is longer than the server accepts (RFC 6455, section 7.4.1).
pub(super) const TOO_LARGE: u16 = 1009;

/// The wormhole's state machine detects a silent server itself.
const LIMITS: Limits = Limits {
    frame_bytes: WORMHOLE_FRAME_BYTES_MAX,
    idle: Duration::MAX,
};

/// Connects to the mailbox server on a relay's web port.
pub(super) async fn connect(url: &RelayUrl) -> Result<Socket, LinkFailure> {
    Ok(Socket::open(url, "/v1", None, LIMITS).await?)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    /// What comes of a server that answers the upgrade like this.
    async fn opened(status: &str) -> Option<LinkFailure> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let answer = format!("HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n");
        let serve = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut asked = Vec::new();
            while !asked.ends_with(b"\r\n\r\n") {
                asked.push(stream.read_u8().await.unwrap());
            }
            stream.write_all(answer.as_bytes()).await.unwrap();
            stream
        };
        let url = RelayUrl::parse(&url).unwrap();
        let (opened, _stream) = tokio::join!(connect(&url), serve);
        opened.err()
    }

    #[tokio::test]
    async fn a_relay_that_takes_nobody_more_is_not_taken_for_something_else() {
        for status in ["429 Too Many Requests", "503 Service Unavailable"] {
            assert_eq!(opened(status).await, Some(LinkFailure::Busy));
        }
        for status in ["404 Not Found", "200 OK"] {
            assert_eq!(opened(status).await, Some(LinkFailure::SomethingElse));
        }
    }
}
