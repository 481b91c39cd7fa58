//! One attempt to upload a transfer.

use std::sync::Arc;

use futures_util::future::OptionFuture;
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::PayloadKey;

use super::handle::Transfer;
use super::placing::{OpenUpload, UploadSpec};
use super::relay::unexpected;
use super::{TransferError, joined};
use crate::core::transfer::{Fault, Upload};
use crate::group::store::file_requests::ReceivedRequest;
use crate::net::session::extension::ExtensionSession;
use crate::os::mutex::lock;
use crate::os::system_rng;

/// Why chunks are uploaded.
#[derive(Clone, Copy)]
pub(super) enum Purpose<'a> {
    /// The author's upload for all recipients. Chunks that were sealed a moment ago aren't verified.
    First { is_just_sealed: bool },
    /// An upload for one member that has asked for it.
    Requested(&'a ReceivedRequest),
}

impl Transfer {
    pub(super) async fn upload(self: &Arc<Self>) -> Result<(), Fault> {
        let is_just_sealed = lock(&self.group.just_sealed)
            .take_if(|id| *id == *self.offer.access.id())
            .is_some()
            || self.plan().1.kept == 0;
        let _slot = self.slot(self.origin()).await?;
        let spec = self.upload_spec().await?;
        let open = self.group.open_upload(&spec, self.started_on()).await?;
        self.erase_deleted().await?;
        let purpose = Purpose::First { is_just_sealed };
        self.run_upload(&spec, open, purpose).await
    }

    /// The relay that has the beginning of the upload. Without a record of it, that is home.
    fn started_on(&self) -> Option<NoisePublic> {
        let home = self.group.engine.relay().map(|home| *home.public_key());
        let recorded = self.record().relay.map(NoisePublic::from_bytes);
        recorded.or(home.filter(|_| self.live().uploaded > 0))
    }

    async fn record_relay(self: &Arc<Self>, relay: NoisePublic) {
        let relay = Some(*relay.as_bytes());
        if self.group.relays().len() > 1 && self.record().relay != relay {
            let recorded = self.on_disk(move |transfer| {
                let _updating = lock(&transfer.updating);
                transfer.update(|record| record.relay = relay)
            });
            // Without the record, a later attempt may only start again on another relay.
            drop(recorded.await);
        }
    }

    /// Sends the missing chunks. The upload may move, so this returns the relay that has them all.
    pub(super) async fn run_upload(
        self: &Arc<Self>,
        spec: &UploadSpec,
        mut open: OpenUpload,
        purpose: Purpose<'_>,
    ) -> Result<(), Fault> {
        loop {
            if matches!(purpose, Purpose::First { .. }) {
                self.record_relay(open.relay).await;
            }
            let OpenUpload {
                session,
                relay,
                stored,
            } = open;
            let moved = self.group.move_upload(spec, relay, session.activity());
            open = tokio::select! {
                biased;
                sent = self.send_chunks(session, stored, purpose) => return sent,
                moved = moved => moved?,
            };
        }
    }

    /// Sends the chunks that follow the relay's `stored` ones.
    async fn send_chunks(
        self: &Arc<Self>,
        mut session: ExtensionSession,
        stored: u32,
        purpose: Purpose<'_>,
    ) -> Result<(), Fault> {
        let (request, is_just_sealed) = match purpose {
            Purpose::First { is_just_sealed } => (None, is_just_sealed),
            Purpose::Requested(request) => (Some(request), false),
        };
        let first = request.map_or(0, |request| request.first_chunk);
        let chunks = self.offer.access.layout().chunks().saturating_sub(first);
        let mut upload = Upload::new(chunks, stored)?;
        if request.is_none() {
            self.advance(|live| live.uploaded = stored);
        }
        // The next chunk is sealed in the spare buffer while this one is sent.
        let (mut sealing, mut spare) = (None, Vec::new());
        while !upload.is_done() {
            let sealed = OptionFuture::from(sealing.map(joined)).await.transpose()?;
            let next = upload.next_chunk();
            if let (Some(index), None) = (next, request) {
                self.until_copied(index).await;
            }
            sealing = next.map(|index| {
                let buffer = std::mem::take(&mut spare);
                self.spawn(move |transfer| transfer.payload(first, index, buffer, is_just_sealed))
            });
            let mut on_response = |response| {
                let Response::Stored { chunks } = response else {
                    return Err(unexpected(response));
                };
                // The relay repeats its count while a slow chunk arrives, which isn't progress.
                let is_new = chunks > upload.stored();
                upload.handle_stored(chunks)?;
                if request.is_none() {
                    self.set_wait(None);
                    if is_new {
                        self.advance(|live| live.uploaded = chunks);
                    }
                }
                Ok(())
            };
            if let Some((put, payload)) = sealed {
                if let Some(request) = request {
                    self.check_may_serve(request).await?;
                }
                session.send_payload(&put, &payload, on_response).await?;
                spare = payload;
            } else if sealing.is_none() {
                on_response(session.response().await?)?;
            }
        }
        Ok(())
    }

    /// Prepares chunk `index` of an upload that begins with the transfer's chunk `first`.
    fn payload(
        &self,
        first: u32,
        index: u32,
        mut buffer: Vec<u8>,
        is_just_sealed: bool,
    ) -> Result<(Request, Vec<u8>), TransferError> {
        if is_just_sealed {
            self.read_sealed(first + index, &mut buffer)?;
        } else {
            self.read_verified(first + index, &mut buffer)?;
        }
        let key = PayloadKey::seal(&mut buffer, &mut system_rng())?;
        Ok((Request::PutChunk { index, key }, buffer))
    }
}
