//! Erases deleted messages from a history that is prepared but not yet uploaded.
//!
//! The joiner takes one offer, which fixes the file's keys and size. So a message's body is
//! overwritten in place, and the joiner skips it as malformed. Every sealing has its own salt, and
//! the records keep their lengths, so the new chunks fit those that the relay already has.

use std::ops::Range;
use std::sync::Arc;

use prost::Message as _;
use rand_core::OsRng;
use sealpost_protocol::body::Body;
use sealpost_protocol::transfer::ChunkSealer;

use super::TransferError;
use super::handle::Transfer;
use super::history::READ_BYTES;
use crate::core::backup_record::MessagePart;
use crate::core::transfer::Failure;

/// Neither UTF-8 nor the end of a varint, so a body is malformed even if only its end is erased.
const FILLER: u8 = 0xff;

/// A message in the file that hasn't been erased.
struct Located {
    author: String,
    id: [u8; 16],
    body: Range<u64>,
}

impl Transfer {
    /// Does nothing unless this is an own history and a message was deleted since the last call.
    pub(super) async fn erase_deleted(self: &Arc<Self>) -> Result<(), TransferError> {
        if !self.is_history || !self.plan().1.is_own {
            return Ok(());
        }
        let mut erased = Arc::clone(&self.erased_deletions).lock_owned().await;
        let actor = self.group.engine.actor();
        let deletions = actor.query(|store, _| store.deletion_count()).await?;
        if deletions == *erased {
            return Ok(());
        }
        let bodies = self.deleted_bodies().await?;
        // The lock goes with the disk work, which continues if this call is dropped.
        self.on_disk(move |transfer| {
            if !bodies.is_empty() {
                transfer.overwrite(&bodies)?;
            }
            *erased = deletions;
            Ok(())
        })
        .await
    }

    async fn deleted_bodies(self: &Arc<Self>) -> Result<Vec<Range<u64>>, TransferError> {
        let (mut offset, mut bodies) = (0, Vec::new());
        while offset < self.offer.access.content_bytes() {
            let read = self.on_disk(move |transfer| {
                let bytes = transfer.read_content(offset..offset + READ_BYTES);
                bytes.map(|bytes| locate(&bytes, offset))
            });
            let (messages, end) = read.await?;
            if end == offset {
                return Err(Failure::Damaged.into());
            }
            let deleted = self.group.engine.actor().query(move |store, _| {
                for message in messages {
                    if !store.has_message(&message.author, &message.id)? {
                        bodies.push(message.body);
                    }
                }
                Ok(bodies)
            });
            (offset, bodies) = (end, deleted.await?);
        }
        Ok(bodies)
    }

    /// Seals the file again without `bodies`, which are in order. It blocks.
    fn overwrite(&self, bodies: &[Range<u64>]) -> Result<(), TransferError> {
        let (listing, bytes) = (self.listing()?.encode(), self.offer.access.content_bytes());
        let sealer = ChunkSealer::new(&self.seed()?, listing, bytes).ok_or(Failure::Damaged)?;
        let read = |start: u64, content: &mut [u8]| {
            let end = start + content.len() as u64;
            content.copy_from_slice(&self.read_content(start..end)?);
            let later = &bodies[bodies.partition_point(|body| body.end <= start)..];
            for body in later.iter().take_while(|body| body.start < end) {
                let within = |offset: u64| (offset.clamp(start, end) - start) as usize;
                content[within(body.start)..within(body.end)].fill(FILLER);
            }
            Ok(())
        };
        self.storage.replace_chunks(|index, chunk| {
            self.group.check_open()?;
            sealer.seal(index, chunk, &mut OsRng, read)
        })
    }
}

/// The messages in the whole records of `bytes`, which begin at `offset`, and where those end.
fn locate(bytes: &[u8], offset: u64) -> (Vec<Located>, u64) {
    let (mut found, mut rest, mut end) = (Vec::new(), bytes, offset);
    while let Ok(part) = MessagePart::decode_length_delimited(&mut rest) {
        end = offset + (bytes.len() - rest.len()) as u64;
        let Some(id) = Body::decode(&part.body).id else {
            continue;
        };
        let start = end - part.encoded_len() as u64;
        // Fields are encoded in the order of their numbers, so these three begin the record.
        let head = MessagePart {
            author: part.author,
            author_name: part.author_name,
            body: part.body,
            ..MessagePart::default()
        };
        let body_end = start + head.encoded_len() as u64;
        let (author, body) = (head.author, body_end - head.body.len() as u64..body_end);
        found.push(Located { author, id, body });
    }
    (found, end)
}
