//! Reads and answers the version prefix that precedes every handshake (`docs/wire/transport.md`).
//! Nothing after an unknown prefix is ever decoded.

use sealpost_protocol::version::{PREFIX_ACCEPTED, Prefix, Unsupported};

use super::ending::Ending;
use super::record_reader::RecordReader;
use super::socket::Socket;
use super::wire;

/// Reads one of the `served` prefixes, and returns it with a reader for the bytes after it. Other
/// input is refused at the first mismatch, so that the peer doesn't have to wait for a timeout.
pub(super) async fn read_prefix<'a>(
    stream: &'a Socket,
    served: &[Prefix],
) -> Result<(Prefix, RecordReader<'a>), Ending> {
    let mut bytes = Vec::new();
    let prefix = loop {
        let count = stream
            .read_with(|arrived| bytes.extend_from_slice(arrived))
            .await?;
        match Prefix::find(served, &bytes) {
            Ok(Some(prefix)) => break prefix,
            Ok(None) if count > 0 => {}
            Ok(None) if bytes.is_empty() => return Err(Ending::Closed),
            Ok(None) | Err(_) => return refuse(stream).await,
        }
    };
    if prefix.is_answered() {
        wire::write(stream, &[PREFIX_ACCEPTED]).await?;
    }
    let rest = bytes.get(prefix.bytes().len()..).unwrap_or_default();
    Ok((prefix, RecordReader::new(stream, rest)))
}

async fn refuse<T>(stream: &Socket) -> Result<T, Ending> {
    wire::write(stream, &Unsupported::HERE.encode()).await?;
    wire::close_gracefully(stream).await;
    Err(Ending::Unsupported)
}
