//! One extension session: requests and their responses (`docs/wire/extensions.md`).

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use sealpost_protocol::limit::HASH_BYTES;
use tokio::io::AsyncWriteExt as _;
use tokio::time::{Instant, timeout};

use super::SessionFault;
use super::activity::Activity;
use super::fallback::Port;
use super::handshake::{HandshakeFault, Open, Peer, open_push};
use crate::core::status::ConnectFailure;
use crate::net::dial::{Dialler, IpRoute, Writer};
use crate::net::timing::Timing;

pub(crate) struct ExtensionSession {
    /// The relay's answer to `Info`, if the session's user has cached it.
    pub(crate) info: Option<RelayInfo>,
    pub(super) ip_route: Option<IpRoute>,
    open: Open,
    opened_at: Instant,
    response_timeout: Duration,
    idle_timeout: Duration,
    keepalive_interval: Duration,
    sent_at: Instant,
    /// How many keepalives the relay has yet to answer.
    keepalives: u32,
    is_sender_uploading: bool,
}

impl ExtensionSession {
    /// Opens a session on the relay's push port. Returns `None` if the relay has no extensions.
    pub(crate) async fn open(
        dialler: &Dialler,
        timing: &Timing,
        relay: &RelayAddress,
    ) -> Result<Option<Self>, SessionFault> {
        let peer = Peer::extension(*relay.public_key());
        let handshake = |raw| open_push(timing, peer, raw);
        match dialler.open(timing, relay, Port::Push, handshake).await {
            Ok(open) => Ok(Some(Self {
                info: None,
                ip_route: open.ip_route,
                open,
                opened_at: Instant::now(),
                response_timeout: timing.handshake,
                idle_timeout: timing.idle_timeout,
                keepalive_interval: timing.heartbeat,
                sent_at: Instant::now(),
                keepalives: 0,
                is_sender_uploading: false,
            })),
            Err(HandshakeFault::Known(SessionFault::Unsupported { .. })) => Ok(None),
            Err(fault) => Err(fault.fault()),
        }
    }

    pub(crate) fn activity(&self) -> Activity {
        self.open.records.activity()
    }

    pub(crate) fn age(&self) -> Duration {
        self.opened_at.elapsed()
    }

    pub(crate) const fn handshake_hash(&self) -> &[u8; HASH_BYTES] {
        &self.open.handshake_hash
    }

    /// Whether the last response was a [`Response::Pending`] for an upload that is running.
    pub(crate) const fn is_sender_uploading(&self) -> bool {
        self.is_sender_uploading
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
        loop {
            let record = timeout(self.idle_timeout, self.open.records.next()).await;
            let record = record.map_err(|_| ConnectFailure::NoAnswer)??;
            match self.decode(&record)? {
                Response::Info(_) if self.keepalives > 0 => self.keepalives -= 1,
                response => return Ok(response),
            }
        }
    }

    /// Reads the payload that follows a response. The timeout applies to each read, not the total.
    ///
    /// The relay can't see its bytes leave the buffers on the way, and would take a slow reader for
    /// an idle one. So this sends `Info` as a keepalive, which relays of every version answer.
    pub(crate) async fn read_payload(
        &mut self,
        mut payload: &mut [u8],
    ) -> Result<(), ConnectFailure> {
        while !payload.is_empty() {
            let read = timeout(self.idle_timeout, self.open.records.read_raw(payload)).await;
            payload = &mut payload[read.map_err(|_| ConnectFailure::NoAnswer)??..];
            if self.sent_at.elapsed() >= self.keepalive_interval {
                self.send(&Request::Info { token: None }).await?;
                self.keepalives += 1;
            }
        }
        Ok(())
    }

    /// Sends a request and its payload, and passes on the responses that arrive meanwhile.
    ///
    /// Kernels and proxies accept bytes in bursts that can be minutes apart on a slow line, so a
    /// response restarts the idle timeout too.
    pub(crate) async fn send_payload<E: From<ConnectFailure>>(
        &mut self,
        request: &Request,
        payload: &[u8],
        mut on_response: impl FnMut(Response) -> Result<(), E>,
    ) -> Result<(), E> {
        let header = self.open.sealer.seal_bytes(&request.encode());
        let header = header.map_err(|_| ConnectFailure::Lost)?;
        for mut bytes in [header.as_slice(), payload] {
            while !bytes.is_empty() {
                tokio::select! {
                    biased;
                    record = self.open.records.next() => on_response(self.decode(&record?)?)?,
                    count = write_some(&mut self.open.writer, bytes, self.idle_timeout) => {
                        bytes = &bytes[count?..];
                    }
                }
            }
        }
        Ok(())
    }

    async fn write(&mut self, mut bytes: &[u8]) -> Result<(), ConnectFailure> {
        while !bytes.is_empty() {
            let count = write_some(&mut self.open.writer, bytes, self.idle_timeout).await?;
            bytes = &bytes[count..];
        }
        self.sent_at = Instant::now();
        Ok(())
    }

    fn decode(&mut self, record: &[u8]) -> Result<Response, ConnectFailure> {
        let plain = self.open.opener.open(record);
        let plain = plain.map_err(|_| ConnectFailure::SomethingElse)?;
        self.is_sender_uploading = Response::is_sender_uploading(&plain);
        Response::decode(&plain).ok_or(ConnectFailure::SomethingElse)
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

/// Writes at least one byte within `idle_timeout`, and returns the number written. Cancel safe.
async fn write_some(
    writer: &mut Writer,
    bytes: &[u8],
    idle_timeout: Duration,
) -> Result<usize, ConnectFailure> {
    match timeout(idle_timeout, writer.write(bytes)).await {
        Ok(Ok(count)) if count > 0 => Ok(count),
        Ok(_) => Err(ConnectFailure::Lost),
        Err(_) => Err(ConnectFailure::NoAnswer),
    }
}
