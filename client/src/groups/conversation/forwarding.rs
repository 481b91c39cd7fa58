//! Forwards messages to any of this device's groups, as new messages from this device.
//!
//! Files are re-encrypted under a new key, so the other group learns nothing about the original
//! transfer. They are copied through encrypted temporary files (spools), never as plaintext.

use std::ops::Range;

use sealpost_engine::transfer::{Item, Outgoing, SendOptions, Spool, Transfers};
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::transfer::{EntrySet, FileOffer, Listing};

use super::{Conversation, message_at};
use crate::error::{Error, ErrorCode, write_error};
use crate::groups::files::spools::SPOOLS_MAX;
use crate::runtime::blocking;
use crate::view::{PIECE_BYTES_MAX, SendMessage, new_client_id, read_client_id};

impl Conversation {
    /// Forwards the messages at `positions`, oldest first. All are checked before any is sent.
    ///
    /// Fails with `message-unknown`, with any error of sending, or with `file-unavailable` if a
    /// message has a folder, too many files, or files that aren't on this device.
    pub(crate) async fn forward(&self, mut positions: Vec<u64>, to: &Self) -> Result<(), Error> {
        let (engine, transfers) = (&self.scope.engine, self.files.transfers());
        positions.sort_unstable();
        positions.dedup();
        let mut offers = engine.file_offers(positions.clone()).await?;
        let mut texts = Vec::new();
        for &position in &positions {
            let row = message_at(engine, position).await?;
            texts.push(
                row.content
                    .text()
                    .ok_or(ErrorCode::MessageUnknown)?
                    .to_owned(),
            );
            if offers.contains_key(&position) {
                forwardable(transfers, position).await?;
            }
        }
        for (position, text) in positions.into_iter().zip(texts) {
            let everyone = Addressing::default();
            if let Some(offer) = offers.remove(&position) {
                let mut options = SendOptions::default();
                options.is_private = offer.attributes.private != EntrySet::default();
                let outgoing = self.copy_of(transfers, position, offer).await?;
                to.files.send_outgoing(outgoing, options, everyone).await?;
            } else {
                to.send(SendMessage::plain(&to.scope.id, text), everyone)
                    .await?;
            }
        }
        Ok(())
    }

    async fn copy_of(
        &self,
        transfers: &Transfers,
        position: u64,
        offer: FileOffer,
    ) -> Result<Outgoing, Error> {
        let (mut items, mut start) = (Vec::new(), 0);
        for entry in forwardable(transfers, position).await?.entries() {
            let end = start + entry.size.unwrap_or(0);
            let spool = fill(
                self.scope.context.new_spool()?,
                transfers,
                position,
                start..end,
            )
            .await?;
            items.push(Item::Spooled {
                name: entry.name.clone(),
                spool,
            });
            start = end;
        }
        Ok(Outgoing {
            id: read_client_id(&new_client_id())?,
            items,
            caption: offer.caption,
            thumbnail: offer.thumbnail,
        })
    }
}

/// Returns a transfer's listing, or an error if the transfer can't be forwarded.
async fn forwardable(transfers: &Transfers, position: u64) -> Result<Listing, Error> {
    if !transfers.status(position).await?.is_readable {
        return Err(ErrorCode::FileUnavailable.of_kind("forwardNotHere"));
    }
    let listing = transfers.listing(position).await?;
    let entries = listing.entries();
    if entries.len() > SPOOLS_MAX || entries.iter().any(|entry| entry.size.is_none()) {
        return Err(ErrorCode::FileUnavailable
            .of_kind("forwardFolder")
            .with_number("max", SPOOLS_MAX));
    }
    Ok(listing)
}

async fn fill(
    mut spool: Spool,
    transfers: &Transfers,
    position: u64,
    bytes: Range<u64>,
) -> Result<Spool, Error> {
    for start in bytes.clone().step_by(PIECE_BYTES_MAX) {
        let end = bytes.end.min(start + PIECE_BYTES_MAX as u64);
        let piece = transfers.read(position, start..end).await?;
        let appended = blocking(move || spool.append(&piece).map(|()| spool));
        spool = appended.await?.map_err(write_error)?;
    }
    Ok(spool)
}
