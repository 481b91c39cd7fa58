//! Sends and saves files for a *caller*: a process that uses a profile through its holder.
//!
//! The holder may be a service with its own `/tmp` or fewer permissions, and so can't reach every
//! path that the caller can. The caller then reads or writes the files itself, with the same code
//! as the holder, and only their contents and a [`Description`] pass between the two.

use std::io;
use std::path::PathBuf;

use prost::Message;
use rand_core::Rng as _;
use sealpost_protocol::limit::LISTING_BYTES_MAX;
use sealpost_protocol::transfer::{FileAttributes, Listing};

use super::folder::Modes;
use super::payload::partial::{Partial, Save};
use super::saving::SaveKind;
use super::source::{Findings, Source};
use super::{
    Changes, Destination, FinishedSave, Item, SaveCause, SaveFault, SendOptions, SourceError,
    Spool, TransferError, Transfers,
};
use crate::os::system_rng;

/// Room for the largest listing, and as much again for attributes and changes.
const DESCRIPTION_BYTES_MAX: u64 = 2 * LISTING_BYTES_MAX as u64;

/// Everything about a transfer's files but their contents.
#[derive(Message)]
#[prost(skip_debug)]
struct Description {
    #[prost(bytes = "vec", tag = "1")]
    listing: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    attributes: Vec<u8>,
    /// The [`Changes`] of a send, as JSON.
    #[prost(bytes = "vec", tag = "3")]
    changes: Vec<u8>,
}

redacted_debug!(Description(..));

/// The holder's side.
pub struct ForCaller(pub Transfers);

impl ForCaller {
    /// Like [`Transfers::save`], but the files are created under the caller's umask.
    ///
    /// # Errors
    ///
    /// As [`Transfers::save`].
    pub async fn save(
        &self,
        position: u64,
        destination: Destination,
        umask: u32,
    ) -> Result<(), TransferError> {
        let kind = SaveKind::Manual { umask: Some(umask) };
        self.0.start_save(position, destination, kind).await
    }

    /// Returns what [`CallerSave::start`] needs.
    ///
    /// # Errors
    ///
    /// As [`Transfers::listing`].
    pub async fn describe(&self, position: u64) -> Result<Vec<u8>, TransferError> {
        let description = Description {
            listing: self.0.listing(position).await?.encode(),
            attributes: self.0.load(position).await?.offer.attributes.encode(),
            changes: Vec::new(),
        };
        Ok(description.encode_to_vec())
    }

    /// Adds a [`CallerSave`] to [`Transfers::finished_saves`]. The holder can't read those files, so
    /// they don't count as a copy of the transfer.
    ///
    /// # Errors
    ///
    /// As [`Transfers::fetch`].
    pub async fn record_save(
        &self,
        position: u64,
        mut save: FinishedSave,
        changes: Changes,
    ) -> Result<(), TransferError> {
        save.leaves_copy = true;
        let recorded = self.0.change(position, |transfer| {
            transfer.update(|record| {
                record.remember(save);
                record.saved_at_ms = transfer.group.engine.now_ms();
                record.changes = Some(changes);
            })
        });
        recorded.await
    }
}

/// Files that a caller sends, as one stream for a spool: the contents, the description, and the
/// description's length in eight bytes.
pub struct Packed {
    source: Source,
    trailer: Vec<u8>,
}

impl Packed {
    /// Lists the items. Blocks on disk I/O.
    ///
    /// # Errors
    ///
    /// The first item that can't be sent, or the first limit that is exceeded.
    pub fn scan(items: Vec<Item>, skips_unreadable: bool) -> Result<Self, SourceError> {
        let (source, findings) = Source::scan_for_sending(items, skips_unreadable)?;
        let description = Description {
            listing: source.listing().encode(),
            attributes: findings.attributes.encode(),
            changes: serde_json::to_vec(&findings.changes).unwrap_or_default(),
        };
        let mut trailer = description.encode_to_vec();
        trailer.extend((trailer.len() as u64).to_be_bytes());
        Ok(Self { source, trailer })
    }

    /// Returns up to `bytes_max` bytes of the stream, or none at its end. Blocks on disk I/O.
    ///
    /// # Errors
    ///
    /// A file is missing, unreadable or changed.
    pub fn read(&self, offset: u64, bytes_max: usize) -> Result<Vec<u8>, SourceError> {
        let content_bytes = self.source.listing().content_bytes();
        if let Some(skipped) = offset.checked_sub(content_bytes) {
            let rest = self.trailer.iter().skip(skipped as usize);
            return Ok(rest.take(bytes_max).copied().collect());
        }
        let mut piece = vec![0; (content_bytes - offset).min(bytes_max as u64) as usize];
        self.source.read_at(offset, &mut piece).map(|()| piece)
    }

    /// The options with which the holder sends the spool, as its only item.
    #[must_use]
    pub const fn options(reply_to: Option<u64>) -> SendOptions {
        SendOptions {
            is_packed: true,
            ..SendOptions::new(reply_to)
        }
    }
}

/// The inverse of [`Packed`]. Anything but one spool with such a stream counts as nothing to send.
pub(super) fn unpack(items: Vec<Item>) -> Result<(Source, Findings), SourceError> {
    let Ok([Item::Spooled { spool, .. }]) = <[Item; 1]>::try_from(items) else {
        return Err(SourceError::Empty);
    };
    let (listing, findings) = read_trailer(&spool).ok_or(SourceError::Empty)?;
    Ok((Source::packed(listing, spool), findings))
}

fn read_trailer(spool: &Spool) -> Option<(Listing, Findings)> {
    let mut length = [0; size_of::<u64>()];
    let end = spool.len().checked_sub(length.len() as u64)?;
    spool.read_at(end, &mut length).ok()?;
    let length =
        Some(u64::from_be_bytes(length)).filter(|bytes| *bytes <= DESCRIPTION_BYTES_MAX)?;
    let (content_bytes, mut encoded) = (end.checked_sub(length)?, vec![0; length as usize]);
    spool.read_at(content_bytes, &mut encoded).ok()?;
    let description = Description::decode(&*encoded).ok()?;
    let listing = Listing::decode(&description.listing).ok()?;
    let findings = Findings {
        attributes: FileAttributes::decode(&description.attributes),
        changes: serde_json::from_slice(&description.changes).ok()?,
    };
    (listing.content_bytes() == content_bytes).then_some((listing, findings))
}

/// A save that the caller writes. Dropping it removes the partial files. Every method blocks.
pub struct CallerSave {
    save: Save,
    destination: Destination,
}

impl CallerSave {
    /// Starts to save the files that [`ForCaller::describe`] has described.
    ///
    /// # Errors
    ///
    /// The description is malformed, or the destination can't take the files.
    pub fn start(destination: Destination, description: &[u8]) -> Result<Self, SaveFault> {
        let start = || {
            let description = Description::decode(description).map_err(io::Error::other)?;
            let listing = Listing::decode(&description.listing).map_err(io::Error::other)?;
            let modes = Modes {
                attributes: FileAttributes::decode(&description.attributes),
                is_manual: true,
                umask: None,
            };
            Partial::claim(destination.clone(), listing.content_bytes())?.start_with(listing, modes)
        };
        let save = start().map_err(|error| fault(&error, &destination, None))?;
        Ok(Self { save, destination })
    }

    /// Appends to the content stream.
    ///
    /// # Errors
    ///
    /// A file can't be written.
    pub fn write(&mut self, content: &[u8]) -> Result<(), SaveFault> {
        let written = self.save.write(content);
        written.map_err(|error| fault(&error, &self.destination, self.save.current_path()))
    }

    /// Moves the files to their final names, durably. Returns what [`ForCaller::record_save`] needs.
    ///
    /// # Errors
    ///
    /// Content is missing, or a file can't be written.
    pub fn finish(self) -> Result<(FinishedSave, Changes), SaveFault> {
        let (mut save, destination) = (self.save, self.destination);
        let completed = save.complete();
        completed.map_err(|error| fault(&error, &destination, save.current_path()))?;
        let published = save.publish_all();
        let (names, changes) = published.map_err(|error| fault(&error, &destination, None))?;
        let id = format!("{:016x}", system_rng().next_u64());
        let finished = FinishedSave::new(id, destination, names).with_fingerprint();
        Ok((finished, changes))
    }
}

fn fault(error: &io::Error, destination: &Destination, entry: Option<PathBuf>) -> SaveFault {
    let mut path = destination.folder.clone();
    path.extend(entry);
    SaveCause::of(error, &destination.folder).at(&path)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unpack_bytes(bytes: &[u8]) -> Result<(Source, Findings), SourceError> {
        let folder = tempfile::tempdir().unwrap();
        let (name, mut spool) = (String::new(), Spool::new(folder.path()).unwrap());
        spool.append(bytes).unwrap();
        unpack(vec![Item::Spooled { name, spool }])
    }

    #[test]
    fn only_a_whole_stream_is_unpacked() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("a"), "contents").unwrap();
        let packed = Packed::scan(vec![Item::unpatched(folder.path().into())], false).unwrap();
        let mut stream = Vec::new();
        while let piece @ [_, ..] = &*packed.read(stream.len() as u64, 5).unwrap() {
            stream.extend(piece);
        }
        let ((source, _), mut content) = (unpack_bytes(&stream).unwrap(), [0; 8]);
        source.read_at(0, &mut content).unwrap();
        assert_eq!(&content, b"contents");
        assert!(source.listing() == packed.source.listing() && source.encode().is_none());

        for cut in 1..=stream.len() {
            assert!(unpack_bytes(&stream[cut..]).is_err(), "{cut}");
            assert!(unpack_bytes(&stream[..cut - 1]).is_err(), "{cut}");
        }
    }
}
