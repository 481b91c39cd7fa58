//! File transfers (`docs/wire/files.md`).
//!
//! A transfer is one stream: a [`Listing`], the files' contents end to end, and padding. The
//! stream is cut into chunks, which are sealed one by one and stored on a relay once for all
//! recipients. A [`FileOffer`] gives the members what they need to fetch and open them.

mod chunk;
mod file_name;
mod keys;
mod layout;
mod listing;
mod offer;
mod payload;

pub use chunk::{ChunkError, ChunkSealer, TransferAccess};
pub use file_name::{safe_item_name, safe_name};
pub use keys::{ContentKey, ReleaseToken, TransferId, TransferSeed, UploadSecret};
pub use layout::{ChunkParts, Layout};
pub use listing::{Entry, Listing, ListingError};
pub use offer::{FileOffer, OfferItem, Thumbnail};
pub use payload::PayloadKey;

#[cfg(test)]
pub(crate) mod tests;
