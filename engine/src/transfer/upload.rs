//! One attempt to upload a transfer.

use std::sync::Arc;

use futures_util::future::OptionFuture;
use rand_core::OsRng;
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::transfer::PayloadKey;

use super::handle::Transfer;
use super::relay::unexpected;
use super::{TransferError, joined};
use crate::core::transfer::{Fault, Upload};
use crate::os::mutex::lock;

impl Transfer {
    pub(super) async fn upload(self: &Arc<Self>) -> Result<(), Fault> {
        let is_just_sealed = lock(&self.group.just_sealed)
            .take_if(|id| *id == *self.offer.access.id())
            .is_some();
        let _slot = self.slot().await?;
        let (mut session, stored) = self.open_upload().await?;
        self.erase_deleted().await?;
        let mut upload = Upload::new(self.offer.access.layout().chunks(), stored)?;
        self.advance(|live| live.uploaded = stored);
        // The next chunk is sealed in the spare buffer while this one is sent.
        let (mut sealing, mut spare) = (None, Vec::new());
        while !upload.is_done() {
            let sealed = OptionFuture::from(sealing.map(joined)).await.transpose()?;
            sealing = upload.next_chunk().map(|index| {
                let buffer = std::mem::take(&mut spare);
                self.spawn(move |transfer| transfer.payload(index, buffer, is_just_sealed))
            });
            if let Some((request, payload)) = sealed {
                let on_response = |response| self.handle_response(&mut upload, response);
                session
                    .send_payload(&request, &payload, on_response)
                    .await?;
                spare = payload;
            } else if sealing.is_none() {
                self.handle_response(&mut upload, session.response().await?)?;
            }
        }
        Ok(())
    }

    fn handle_response(&self, upload: &mut Upload, response: Response) -> Result<(), Fault> {
        let Response::Stored { chunks } = response else {
            return Err(unexpected(response));
        };
        upload.handle_stored(chunks)?;
        self.set_wait(None);
        self.advance(|live| live.uploaded = chunks);
        Ok(())
    }

    fn payload(
        &self,
        index: u32,
        mut buffer: Vec<u8>,
        is_just_sealed: bool,
    ) -> Result<(Request, Vec<u8>), TransferError> {
        if is_just_sealed {
            self.read_sealed(index, &mut buffer)?;
        } else {
            self.read_verified(index, &mut buffer)?;
        }
        let key = PayloadKey::seal(&mut buffer, &mut OsRng)?;
        Ok((Request::PutChunk { index, key }, buffer))
    }
}
