//! One extension session: requests and their responses (`docs/wire/extensions.md`).

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::limit::HASH_BYTES;
use tokio::io::AsyncWriteExt as _;
use tokio::time::{Instant, timeout};

use super::SessionFault;
use super::dial::{Dialler, Reader, Writer};
use super::handshake::{HandshakeFault, Open, Peer, open_push};
use super::timing::Timing;
use crate::core::status::ConnectFailure;

/// An open extension session.
pub(crate) struct ExtensionSession {
    open: Open<Reader, Writer>,
    opened_at: Instant,
    response_timeout: Duration,
}

impl ExtensionSession {
    /// Returns `None` if the relay has no extensions.
    pub(crate) async fn open(
        dialler: &Dialler,
        timing: &Timing,
        relay: &RelayAddress,
    ) -> Result<Option<Self>, SessionFault> {
        let raw = dialler
            .dial(timing, relay.host(), relay.push_port())
            .await?;
        let peer = Peer::extension(*relay.public_key());
        match open_push(timing, peer, raw.reader, raw.writer).await {
            Ok(open) => Ok(Some(Self {
                open,
                opened_at: Instant::now(),
                response_timeout: timing.handshake,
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
        let open = &mut self.open;
        let Ok(record) = open.sealer.seal_bytes(&request.encode()) else {
            // The envelope may still fit a plain push, so this must not be permanent.
            return Ok(Response::Rejected(Rejection::Unavailable));
        };
        let exchange = async {
            let written = open.writer.write_all(&record).await;
            written.map_err(|_| ConnectFailure::Lost)?;
            let plain = open.opener.open(&open.records.next().await?);
            let response = plain.ok().and_then(|plain| Response::decode(&plain));
            response.ok_or(ConnectFailure::SomethingElse)
        };
        let response = timeout(self.response_timeout, exchange).await;
        Ok(response.unwrap_or(Err(ConnectFailure::NoAnswer))?)
    }

    /// Sends a request that is answered with [`Response::Done`], and returns why it wasn't.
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
