//! File transfers (`docs/wire/files.md`).
//!
//! A transfer is one byte stream: a [`Listing`], the concatenated file contents, and padding. The
//! stream is split into chunks, which are sealed (encrypted and signed) individually and stored on
//! a relay once for all recipients. A [`FileOffer`] gives the members the transfer's id and keys.

mod attributes;
mod chunk;
mod file_name;
mod keys;
mod layout;
mod listing;
mod offer;
mod payload;

pub use attributes::{ChangeKind, EntrySet, FileAttributes, Symlink};
pub use chunk::{ChunkError, ChunkSealer, ChunkStamp, TransferAccess};
pub use file_name::{safe_inner_name, safe_item_name, safe_name};
pub use keys::{ContentKey, OfferProof, ReleaseToken, TransferId, TransferSeed, UploadSecret};
pub use layout::{ChunkParts, Layout};
pub use listing::{Entry, Listing, ListingError};
pub use offer::{FileOffer, OfferItem, Thumbnail};
pub use payload::PayloadKey;

#[cfg(test)]
pub(crate) mod tests;
