//! Serves downloads one chunk at a time. Each chunk is available as soon as it is durable.

use std::time::Duration;

use sealpost_protocol::extension::{Rejection, Response};
use sealpost_protocol::limit::TAG_BYTES;
use sealpost_protocol::transfer::TransferId;
use tokio::time::timeout;

use super::{Ending, Session};

/// How long a session's first request waits for its transfer to be created. An offer can reach a
/// recipient just before the upload reaches the relay.
const CREATION_GRACE: Duration = Duration::from_millis(500);

/// While a device waits for a chunk, it gets a `Pending` keepalive after this delay, and then one
/// per `PENDING_INTERVAL`.
const PENDING_DELAY: Duration = Duration::from_secs(1);
const PENDING_INTERVAL: Duration = Duration::from_secs(10);

impl Session<'_> {
    /// Sends a chunk. An inner error rejects only this request; an outer error ends the session.
    pub(super) async fn download(
        &mut self,
        id: TransferId,
        index: u32,
    ) -> Result<Result<(), Rejection>, Ending> {
        let (endpoint, files) = (self.endpoint, &self.endpoint.files);
        let transfers = &endpoint.transfers;
        let mut found = transfers.find(id).await;
        if found == Err(Rejection::TransferUnknown) {
            endpoint.access.refresh().await;
            if endpoint.file_quota() == 0 {
                return Ok(Err(Rejection::FilesDisabled));
            }
            if std::mem::take(&mut self.has_grace) {
                let _ = timeout(CREATION_GRACE, transfers.created(id)).await;
            }
            found = transfers.find(id).await;
        }
        if found.is_err() {
            return Ok(found);
        }
        self.become_transfer();
        let mut reading = transfers.read(id, index);
        let mut delay = PENDING_DELAY;
        let (key, payload) = loop {
            match timeout(delay, &mut reading).await {
                Ok(Ok(chunk)) => break chunk,
                Ok(Err(rejection)) => return Ok(Err(rejection)),
                Err(_) => {
                    let pending = Response::encode_pending(files.uploads.contains(&id));
                    self.respond(&pending).await?;
                }
            }
            delay = PENDING_INTERVAL;
        };
        let bytes = u32::try_from(payload.len() - TAG_BYTES).unwrap_or(u32::MAX);
        let header = Response::Chunk { key, bytes };
        self.respond(&header.encode()).await?;
        let reader = &mut self.incoming.reader;
        self.outgoing.write(&payload, reader).await?;
        files.counters().sent_bytes += u64::from(bytes);
        Ok(Ok(()))
    }
}
