//! Erases deleted messages from a history that is prepared but not yet uploaded.
//!
//! The new device accepts only one offer, which fixes the file's keys and size. A deleted message's
//! body is therefore overwritten in place, and the new device skips it as malformed. Resealing uses
//! fresh salts and keeps every offset, so the new chunks fit those already on the relay.

use std::ops::Range;
use std::sync::Arc;

use prost::Message as _;
use sealpost_protocol::body::Body;
use sealpost_protocol::transfer::ChunkSealer;

use super::TransferError;
use super::handle::Transfer;
use super::history::READ_BYTES;
use crate::core::backup_record::MessagePart;
use crate::core::transfer::Failure;
use crate::group::store::Store;
use crate::os::system_rng;

/// The byte that overwrites a deleted body. It is invalid in UTF-8 and can't end a varint, so the
/// body is malformed even if its beginning has already been uploaded.
const FILLER: u8 = 0xff;

/// A message in the history file that hasn't been erased, with the byte range of its body.
struct Located {
    author: String,
    id: [u8; 16],
    body: Range<u64>,
}

impl Transfer {
    /// If this is an outgoing history, erases the messages deleted since the last call from it.
    pub(super) async fn erase_deleted(self: &Arc<Self>) -> Result<(), TransferError> {
        if !self.is_history || !self.plan().1.is_own {
            return Ok(());
        }
        let mut erased = Arc::clone(&self.erased_deletions).lock_owned().await;
        let deletions = self.group.store(Store::deletion_count).await?;
        if deletions == *erased {
            return Ok(());
        }
        let bodies = self.deleted_bodies().await?;
        // The guard moves into the blocking task, which keeps running if this future is dropped.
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
            let deleted = self.group.store(move |store| {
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

    /// Reseals the file with the sorted byte ranges `bodies` overwritten. Blocks on disk I/O.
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
            sealer.seal(index, chunk, &mut system_rng(), read)
        })
    }
}

/// Finds the messages in `bytes`, which were read from the file at `offset`. Also returns the file
/// offset after the last complete record.
fn locate(bytes: &[u8], offset: u64) -> (Vec<Located>, u64) {
    let (mut found, mut rest, mut end) = (Vec::new(), bytes, offset);
    while let Ok(part) = MessagePart::decode_length_delimited(&mut rest) {
        end = offset + (bytes.len() - rest.len()) as u64;
        let Some(id) = Body::decode(&part.body).id else {
            continue;
        };
        let start = end - part.encoded_len() as u64;
        // Protobuf fields are encoded in tag order, so the record starts with these three.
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
