//! One attempt to upload a transfer.

use std::sync::Arc;

use rand_core::OsRng;
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::transfer::PayloadKey;

use super::TransferError;
use super::handle::Transfer;
use super::relay::unexpected;
use crate::core::transfer::{Fault, Upload};

impl Transfer {
    pub(super) async fn upload(self: &Arc<Self>) -> Result<(), Fault> {
        let _slot = self.slot().await?;
        let (mut session, stored) = self.open_upload().await?;
        let mut upload = Upload::new(self.offer.access.layout().chunks(), stored)?;
        self.advance(|live| live.uploaded = stored);
        let mut buffer = Vec::new();
        while !upload.is_done() {
            if let Some(index) = upload.next_chunk() {
                let key;
                (key, buffer) = self
                    .on_disk(move |transfer| transfer.payload(index, buffer))
                    .await?;
                let request = Request::PutChunk { index, key };
                let on_response = |response| self.handle_response(&mut upload, response);
                session
                    .send_listening(&request, &buffer, on_response)
                    .await?;
            } else {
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
    ) -> Result<(PayloadKey, Vec<u8>), TransferError> {
        self.read_verified(index, &mut buffer)?;
        Ok((PayloadKey::seal(&mut buffer, &mut OsRng)?, buffer))
    }
}
