//! The bodies that let a phone send and receive files; `ui/phone/src/files/feed.ts` mirrors them.
//!
//! They only add fields and types, which a page without file support ignores. It shows a file
//! message's text, which lists the names. The chunks travel over HTTP, not over the link.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};

use crate::base64url;
use crate::limit::{CAPTION_BYTES_MAX, THUMBNAIL_BYTES_MAX};
use crate::transfer::{FileOffer, Listing, Thumbnail, TransferAccess, TransferId, TransferSeed};

/// How many top-level items of a transfer a phone is sent. It finds the rest in the listing.
const ITEMS_MAX: usize = 5;

/// What a phone needs to show and download the files of one message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Files {
    /// The position of the message.
    pub position: u64,
    /// The transfer's id, in base64url.
    pub transfer: String,
    /// The content key, in base64url.
    pub key: String,
    /// The key that signs the chunks, in base64url.
    pub signer: String,
    /// The size of the encoded listing.
    pub listing_bytes: u64,
    /// The size of all files together.
    pub content_bytes: u64,
    /// The first top-level items.
    pub items: Vec<FileItem>,
    /// How many top-level items there are.
    pub item_count: u32,
    /// How many files there are, at any depth.
    pub file_count: u32,
    /// The sender's text.
    pub caption: String,
    /// The width and height of the original, if the offer has a thumbnail.
    pub image: Option<(u32, u32)>,
    /// The state of the transfer on the desktop.
    pub state: FileState,
}

/// A file or folder at the top level of a transfer.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileItem {
    /// Its name, safe to show.
    pub name: String,
    /// The size of the file, or of all files in the folder.
    pub bytes: u64,
    /// Whether it is a folder.
    pub is_folder: bool,
}

impl Files {
    /// The details of the offer at `position`.
    #[must_use]
    pub fn new(position: u64, offer: &FileOffer, state: FileState) -> Self {
        let items = offer.items.iter().take(ITEMS_MAX).map(|item| FileItem {
            name: item.name.clone(),
            bytes: item.bytes,
            is_folder: item.is_folder,
        });
        let (access, thumbnail) = (&offer.access, offer.thumbnail.as_ref());
        Self {
            position,
            transfer: base64url::encode(access.id().as_bytes()),
            key: base64url::encode(access.key().as_bytes()),
            signer: base64url::encode(access.signer().as_bytes()),
            listing_bytes: access.listing_bytes(),
            content_bytes: access.content_bytes(),
            items: items.collect(),
            item_count: offer.item_count,
            file_count: offer.file_count,
            caption: offer.caption.clone(),
            image: thumbnail.map(|thumbnail| (thumbnail.width, thumbnail.height)),
            state,
        }
    }
}

/// The state of a transfer on the desktop. It has no progress, so it changes rarely.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FileState {
    /// The desktop has the contents.
    Ready,
    /// The desktop hasn't downloaded it.
    Offered,
    /// The desktop is downloading it.
    Downloading,
    /// The desktop is uploading it.
    Uploading,
    /// A phone is still to upload chunks.
    WaitingForPhone,
    /// The sender is still to upload chunks.
    WaitingForSender,
    /// The group's relay is unreachable, full or doesn't admit the desktop.
    WaitingForRelay,
    /// The desktop's disk is full.
    DiskFull,
    /// It was paused on the desktop.
    Paused,
    /// The relay has deleted it after its lifetime.
    Expired,
    /// The sender cancelled it.
    Cancelled,
    /// Neither the desktop's profile nor the relay has the contents any more.
    Gone,
    /// A chunk or the listing failed verification.
    Damaged,
    /// Any other failure, or a state that this build doesn't know.
    #[serde(other)]
    Failed,
}

impl FileState {
    /// Its name in JSON and in HTTP headers.
    #[must_use]
    pub fn code(self) -> String {
        let name = serde_json::to_value(self).unwrap_or_default();
        name.as_str().unwrap_or_default().to_owned()
    }
}

/// A `msg` from a phone about files.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum FileRequest {
    /// Offers files to a group. The payload's id becomes the id of the app message.
    #[non_exhaustive]
    OfferFiles {
        /// The group.
        group: String,
        /// The files.
        #[serde(flatten)]
        offer: PhoneOffer,
    },
    /// Cancels a transfer that a phone offered.
    #[non_exhaustive]
    CancelFiles {
        /// The group.
        group: String,
        /// The transfer's id; see [`parse_transfer_id`].
        transfer: String,
    },
    /// Asks for a [`ThumbnailAnswer`].
    #[non_exhaustive]
    Thumbnail {
        /// The group.
        group: String,
        /// The position of the message.
        position: u64,
    },
}

/// A phone's offer as it arrives. Bytes are in base64url.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PhoneOffer {
    seed: String,
    listing: String,
    caption: String,
    thumbnail: Option<PhoneThumbnail>,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct PhoneThumbnail {
    jpeg: String,
    width: u32,
    height: u32,
}

impl PhoneOffer {
    /// The seed and the offer, which has no expiry yet; `None` if it is malformed or exceeds a
    /// limit.
    #[must_use]
    pub fn check(&self) -> Option<(TransferSeed, FileOffer)> {
        let seed = TransferSeed::from_bytes(base64url::decode(&self.seed)?);
        let encoded = URL_SAFE_NO_PAD.decode(&self.listing).ok()?;
        let listing = Listing::decode(&encoded).ok()?;
        let access = TransferAccess::new(&seed, encoded.len() as u64, listing.content_bytes())?;
        let mut offer = FileOffer::new(access, &listing, 0);
        offer.caption.clone_from(&self.caption);
        if let Some(thumbnail) = &self.thumbnail {
            let jpeg = URL_SAFE_NO_PAD.decode(&thumbnail.jpeg).ok();
            offer.thumbnail = Some(Thumbnail {
                jpeg: jpeg.filter(|jpeg| jpeg.len() <= THUMBNAIL_BYTES_MAX)?,
                width: thumbnail.width,
                height: thumbnail.height,
            });
        }
        (offer.caption.len() <= CAPTION_BYTES_MAX).then_some((seed, offer))
    }
}

/// A `msg` from the desktop: the thumbnail that a phone asked for.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename = "thumbnail")]
pub struct ThumbnailAnswer {
    /// The group.
    pub group: String,
    /// The transfer's id, in base64url.
    pub transfer: String,
    /// The sender's bytes, in base64url. The phone checks them before it decodes them.
    pub jpeg: String,
}

impl ThumbnailAnswer {
    /// `None` if the offer has no thumbnail.
    #[must_use]
    pub fn new(group: &str, offer: &FileOffer) -> Option<Self> {
        Some(Self {
            group: group.to_owned(),
            transfer: base64url::encode(offer.access.id().as_bytes()),
            jpeg: base64url::encode(&offer.thumbnail.as_ref()?.jpeg),
        })
    }
}

/// Reads a transfer's id as phones write it: 43 characters of base64url.
#[must_use]
pub fn parse_transfer_id(text: &str) -> Option<TransferId> {
    base64url::decode(text).map(TransferId::from_bytes)
}

body!(FileRequest);
body!(ThumbnailAnswer);
redacted_debug!(Files);
redacted_debug!(FileItem);
redacted_debug!(PhoneOffer);

#[cfg(test)]
mod tests;
