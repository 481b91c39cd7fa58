//! One extension session: requests and their responses (`docs/wire/extensions.md`).

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::channel::Opener;
use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::limit::HASH_BYTES;
use tokio::io::AsyncWriteExt as _;
use tokio::time::{Instant, timeout};

use super::SessionFault;
use super::fallback::Port;
use super::handshake::{HandshakeFault, Open, Peer, open_push};
use crate::core::status::ConnectFailure;
use crate::net::dial::{Dialler, Reader, Writer};
use crate::net::timing::Timing;

pub(crate) struct ExtensionSession {
    open: Open<Reader, Writer>,
    opened_at: Instant,
    response_timeout: Duration,
    idle_timeout: Duration,
}

impl ExtensionSession {
    /// Opens a session on the relay's push port. Returns `None` if the relay has no extensions.
    pub(crate) async fn open(
        dialler: &Dialler,
        timing: &Timing,
        relay: &RelayAddress,
    ) -> Result<Option<Self>, SessionFault> {
        let peer = Peer::extension(*relay.public_key());
        let handshake = |reader, writer| open_push(timing, peer, reader, writer);
        match dialler.open(timing, relay, Port::Push, handshake).await {
            Ok((open, _)) => Ok(Some(Self {
                open,
                opened_at: Instant::now(),
                response_timeout: timing.handshake,
                idle_timeout: timing.idle_timeout,
            })),
            Err(HandshakeFault::Known(SessionFault::Unsupported { .. })) => Ok(None),
            Err(fault) => Err(fault.fault()),
        }
    }

    pub(crate) fn age(&self) -> Duration {
        self.opened_at.elapsed()
    }

    pub(crate) const fn handshake_hash(&self) -> &[u8; HASH_BYTES] {
        &self.open.handshake_hash
    }

    /// Sends a request and waits for its response. After an error the session is unusable.
    pub(crate) async fn request(&mut self, request: &Request) -> Result<Response, SessionFault> {
        let Ok(record) = self.open.sealer.seal_bytes(&request.encode()) else {
            // The request is too large for a Noise message. Its envelope may still fit into a plain
            // push, so report a temporary rejection.
            return Ok(Response::Rejected(Rejection::Unavailable));
        };
        let response_timeout = self.response_timeout;
        let exchange = async {
            self.write(&record).await?;
            self.response().await
        };
        let response = timeout(response_timeout, exchange).await;
        Ok(response.unwrap_or(Err(ConnectFailure::NoAnswer))?)
    }

    /// Sends a request without waiting for a response.
    pub(crate) async fn send(&mut self, request: &Request) -> Result<(), ConnectFailure> {
        let record = self.open.sealer.seal_bytes(&request.encode());
        self.write(&record.map_err(|_| ConnectFailure::Lost)?).await
    }

    /// Reads the next response. Cancel safe.
    pub(crate) async fn response(&mut self) -> Result<Response, ConnectFailure> {
        let record = timeout(self.idle_timeout, self.open.records.next()).await;
        let record = record.map_err(|_| ConnectFailure::NoAnswer)??;
        decode(&mut self.open.opener, &record)
    }

    /// Reads the payload that follows a response. The timeout applies to each read, not the total.
    pub(crate) async fn read_payload(
        &mut self,
        mut payload: &mut [u8],
    ) -> Result<(), ConnectFailure> {
        while !payload.is_empty() {
            let read = timeout(self.idle_timeout, self.open.records.read_raw(payload)).await;
            payload = &mut payload[read.map_err(|_| ConnectFailure::NoAnswer)??..];
        }
        Ok(())
    }

    /// Sends a request and its payload, and passes on the responses that arrive meanwhile.
    pub(crate) async fn send_payload<E: From<ConnectFailure>>(
        &mut self,
        request: &Request,
        payload: &[u8],
        mut on_response: impl FnMut(Response) -> Result<(), E>,
    ) -> Result<(), E> {
        self.send(request).await?;
        let open = &mut self.open;
        let mut writing = std::pin::pin!(write(&mut open.writer, payload, self.idle_timeout));
        loop {
            let record = tokio::select! {
                biased;
                record = open.records.next() => record.map_err(ConnectFailure::from)?,
                written = &mut writing => return Ok(written?),
            };
            on_response(decode(&mut open.opener, &record)?)?;
        }
    }

    async fn write(&mut self, bytes: &[u8]) -> Result<(), ConnectFailure> {
        write(&mut self.open.writer, bytes, self.idle_timeout).await
    }

    /// Sends a request that expects [`Response::Done`]. Returns the relay's rejection, if any.
    pub(crate) async fn command(
        &mut self,
        request: &Request,
    ) -> Result<Option<Rejection>, SessionFault> {
        match self.request(request).await? {
            Response::Done => Ok(None),
            Response::Rejected(rejection) => Ok(Some(rejection)),
            _ => Err(ConnectFailure::SomethingElse.into()),
        }
    }
}

fn decode(opener: &mut Opener, record: &[u8]) -> Result<Response, ConnectFailure> {
    let plain = opener.open(record).ok();
    let response = plain.and_then(|plain| Response::decode(&plain));
    response.ok_or(ConnectFailure::SomethingElse)
}

/// Writes all of `bytes`. Fails if the write makes no progress for `idle_timeout`.
async fn write(
    writer: &mut Writer,
    mut bytes: &[u8],
    idle_timeout: Duration,
) -> Result<(), ConnectFailure> {
    while !bytes.is_empty() {
        match timeout(idle_timeout, writer.write(bytes)).await {
            Ok(Ok(count)) if count > 0 => bytes = &bytes[count..],
            Ok(_) => return Err(ConnectFailure::Lost),
            Err(_) => return Err(ConnectFailure::NoAnswer),
        }
    }
    Ok(())
}
