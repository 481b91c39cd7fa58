//! Complete writes to a socket, and a graceful close that doesn't lose the last bytes written.

use std::io;
use std::time::Duration;

use super::socket::Socket;

/// Writes all of `bytes`. There is no timeout, so this waits as long as the device doesn't read.
pub(super) async fn write(stream: &Socket, mut bytes: &[u8]) -> io::Result<()> {
    while !bytes.is_empty() {
        bytes = bytes.get(stream.write(bytes).await?..).unwrap_or_default();
    }
    Ok(())
}

/// The limits on how much input a graceful close discards, and on how long it waits for input.
const DISCARD_BYTES_MAX: usize = 256;

const DISCARD_MAX: Duration = Duration::from_secs(1);

/// Shuts down the write half and briefly drains the input. Closing a socket with unread input sends
/// a TCP reset, which can make the peer lose the last bytes written.
pub(super) async fn close_gracefully(stream: &Socket) {
    close_discarding(stream, DISCARD_BYTES_MAX, DISCARD_MAX).await;
}

/// Like [`close_gracefully`], but discards up to `bytes_max` of input, for at most `limit`.
pub(super) async fn close_discarding(stream: &Socket, bytes_max: usize, limit: Duration) {
    if stream.shut_down().await.is_err() {
        return;
    }
    let discard = async {
        let mut discarded = 0;
        while discarded < bytes_max {
            match stream.read_with(|_| ()).await {
                Ok(0) | Err(_) => return,
                Ok(count) => discarded = discarded.saturating_add(count),
            }
        }
    };
    let _ = tokio::time::timeout(limit, discard).await;
}
