//! Receives uploads. Chunks are written as they arrive, while earlier ones are being synced.

use std::time::Duration;

use sealpost_protocol::access::{InboxProof, TokenHash};
use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{CHUNK_BYTES, CHUNKS_IN_FLIGHT_MAX, TAG_BYTES};
use sealpost_protocol::transfer::{Layout, TransferId};
use tokio::sync::watch;

use super::channel::{Decoded, Incoming, Outgoing};
use super::{Ending, Session};
use crate::endpoints::native::wire;
use crate::files::record::writable_chunks;
use crate::files::{Files, Upload, UploadRequest};

/// After rejecting an upload, the relay reads and discards the chunks that were already in flight,
/// up to this many bytes and for at most `DISCARD_TIMEOUT`.
const DISCARD_BYTES_MAX: usize = (CHUNKS_IN_FLIGHT_MAX as usize + 1) * CHUNK_BYTES;
const DISCARD_TIMEOUT: Duration = Duration::from_secs(10);

/// Why an upload stops before its end.
enum Stop {
    Rejected(Rejection),
    Ended(Ending),
}

impl From<Rejection> for Stop {
    fn from(rejection: Rejection) -> Self {
        Self::Rejected(rejection)
    }
}

impl From<Ending> for Stop {
    fn from(ending: Ending) -> Self {
        Self::Ended(ending)
    }
}

impl Session<'_> {
    /// Checks an `Upload` request, and creates or resumes its transfer.
    pub(super) async fn begin_upload(
        &self,
        id: TransferId,
        sealed_bytes: u64,
        recipients: Vec<TokenHash>,
        sender: Option<(NoisePublic, InboxProof)>,
    ) -> Result<Box<dyn Upload>, Rejection> {
        let (endpoint, files) = (self.endpoint, &self.endpoint.files);
        endpoint.access.refresh().await;
        let registry = endpoint.access.registry();
        let bytes_max = files.config.quota(registry.is_private);
        if bytes_max == 0 {
            return Err(Rejection::FilesDisabled);
        }
        let accounts = registry.is_private.then(|| {
            let hash = &self.handshake_hash;
            let proven = sender.filter(|(key, proof)| proof.is_valid(&endpoint.key, key, hash));
            let tokens = proven.iter().flat_map(|(key, _)| registry.tokens_of(key));
            Vec::from_iter(tokens.map(|token| (token, files.config.token_bytes_max)))
        });
        if accounts.as_ref().is_some_and(Vec::is_empty) {
            return Err(Rejection::NotRegistered);
        }
        if sealed_bytes > Layout::MAX.sealed_bytes() {
            return Err(Rejection::TooLarge);
        }
        let request = UploadRequest {
            id,
            layout: Layout::new(sealed_bytes).ok_or(Rejection::Malformed)?,
            recipients,
            bytes_max,
            accounts,
        };
        let upload = endpoint.transfers.upload(request).await;
        upload.inspect_err(|rejection| files.count_refusal(*rejection))
    }

    /// Receives chunks until the upload is complete or a different request arrives, which is then
    /// returned. Even if receiving fails, the chunks written so far are committed and acknowledged.
    pub(super) async fn upload(
        &mut self,
        upload: Box<dyn Upload>,
    ) -> Result<Option<Decoded>, Ending> {
        self.become_transfer();
        let (chunks, files) = (upload.first(), &self.endpoint.files);
        self.outgoing.response(Response::Stored { chunks }).await?;
        let ((written, to_commit), (stored, acknowledged)) =
            (watch::channel(chunks), watch::channel(chunks));
        let receiving = async {
            let reading = receive(&mut self.incoming, files, &*upload, written, acknowledged);
            tokio::select! {
                biased;
                received = reading => Ok(received),
                rejection = upload.revoked() => Ok(Err(rejection.into())),
            }
        };
        let committing = commit(&mut self.outgoing, &*upload, to_commit, stored);
        let result = tokio::try_join!(receiving, committing);
        drop(upload);
        match result.and_then(|(received, ())| received) {
            Ok(next) => Ok(next),
            Err(Stop::Ended(ending)) => Err(ending),
            Err(Stop::Rejected(rejection)) => Err(self.reject_chunks(rejection).await),
        }
    }

    /// Sends `rejection` and closes the session, because raw payloads that the relay can't skip may
    /// already follow in the stream.
    pub(super) async fn reject_chunks(&mut self, rejection: Rejection) -> Ending {
        self.endpoint.files.count_refusal(rejection);
        if let Err(ending) = self.outgoing.response(Response::Rejected(rejection)).await {
            return ending;
        }
        wire::close_discarding(self.outgoing.stream, DISCARD_BYTES_MAX, DISCARD_TIMEOUT).await;
        match rejection {
            Rejection::Malformed => Ending::Malformed,
            _ => Ending::UploadStopped,
        }
    }
}

/// Reads chunks and writes them to storage in order. It pauses while too many chunks are
/// uncommitted, so the in-flight limit holds even if the device ignores it.
async fn receive(
    incoming: &mut Incoming<'_>,
    files: &Files,
    upload: &dyn Upload,
    written: watch::Sender<u32>,
    mut stored: watch::Receiver<u32>,
) -> Result<Option<Decoded>, Stop> {
    let mut next = upload.first();
    while let Some(length) = upload.layout().chunk_bytes(next) {
        let key = match incoming.request().await? {
            Ok(Request::PutChunk { index, key }) if index == next => key,
            Ok(Request::PutChunk { .. }) | Err(Rejection::Malformed) => {
                return Err(Rejection::Malformed.into());
            }
            other => return Ok(Some(other)),
        };
        let has_room = stored.wait_for(|stored| next < writable_chunks(*stored));
        has_room.await.map_err(|_| Rejection::Unavailable)?;
        let mut payload = files.buffer(length + TAG_BYTES).await?;
        // The device can't see its bytes leave the buffers on the way, so repeat the last `Stored`.
        let repeat_count = || written.send_modify(|_| ());
        incoming.payload(&mut payload, repeat_count).await?;
        upload.write(next, key, payload).await?;
        next += 1;
        written.send_replace(next);
    }
    Ok(None)
}

/// Commits and acknowledges newly written chunks in batches, until [`receive`] has finished.
async fn commit(
    outgoing: &mut Outgoing<'_>,
    upload: &dyn Upload,
    mut written: watch::Receiver<u32>,
    stored: watch::Sender<u32>,
) -> Result<(), Stop> {
    while written.changed().await.is_ok() {
        let chunks = *written.borrow_and_update();
        let is_new = chunks > *stored.borrow();
        if is_new {
            upload.commit(chunks).await?;
            stored.send_replace(chunks);
        }
        outgoing.response(Response::Stored { chunks }).await?;
    }
    Ok(())
}
