//! The app message that offers a transfer to a group.
//!
//! The offer directly follows the message's id, so a store can find offers by one byte. The
//! message also has a text, which is what a device without file support shows.

use prost::Message as _;

use super::{ContentKey, FileAttributes, Listing, TransferAccess, TransferId, safe_name};
use crate::app_message::{AppMessage, AppMessageKind};
use crate::body::Body;
use crate::conversation::hidden_body;
use crate::key::SigningPublic;
use crate::limit::{
    APP_MESSAGE_ID_BYTES, CAPTION_BYTES_MAX, OFFER_ITEMS_MAX, THUMBNAIL_BYTES_MAX,
    TRANSFER_ENTRIES_MAX,
};
use crate::name::DeviceName;

/// The encoded size of the message id field, including its protobuf key and length.
const ID_FIELD_BYTES: usize = 2 + APP_MESSAGE_ID_BYTES;

/// The protobuf key byte of field 4, which holds the offer.
const OFFER_KEY: u8 = 0x22;

/// The maximum number of items listed in the fallback text for devices without file support.
const FALLBACK_ITEMS: usize = 5;

/// A message that describes a transfer's files and gives the recipients the keys to download them.
#[derive(Clone, PartialEq, Eq)]
pub struct FileOffer {
    /// The id, keys and sizes needed to download and decrypt the transfer.
    pub access: TransferAccess,
    /// The top-level files and folders, truncated to [`OFFER_ITEMS_MAX`]. There is at least one.
    pub items: Vec<OfferItem>,
    /// The total number of top-level items, including any that `items` omits.
    pub item_count: u32,
    /// How many files there are, at any depth.
    pub file_count: u32,
    /// The sender's text, of at most [`CAPTION_BYTES_MAX`]. It may be empty.
    pub caption: String,
    /// A preview image of the first item.
    pub thumbnail: Option<Thumbnail>,
    /// When the sender expects the relay to delete the transfer.
    pub expires_at_ms: u64,
    /// The files' permissions and symlinks, and what the sender left out.
    pub attributes: FileAttributes,
}

/// A file or folder at the top level of a transfer.
#[derive(Clone, PartialEq, Eq)]
pub struct OfferItem {
    /// The item's name, sanitised by [`safe_name`].
    pub name: String,
    /// The size of the file, or of all files in the folder.
    pub bytes: u64,
    /// Whether it is a folder.
    pub is_folder: bool,
}

/// A preview image. This crate checks only its length, so treat the data as untrusted.
#[derive(Clone, PartialEq, Eq)]
pub struct Thumbnail {
    /// A JPEG of at most [`THUMBNAIL_BYTES_MAX`].
    pub jpeg: Vec<u8>,
    /// The width of the original, in pixels.
    pub width: u32,
    /// The height of the original, in pixels.
    pub height: u32,
}

redacted_debug!(FileOffer);

redacted_debug!(OfferItem);

redacted_debug!(Thumbnail);

impl FileOffer {
    /// Creates an offer that summarises `listing`, with no caption or thumbnail.
    #[must_use]
    pub fn new(access: TransferAccess, listing: &Listing, expires_at_ms: u64) -> Self {
        let (mut items, mut item_count, mut file_count) = (Vec::new(), 0_u32, 0_u32);
        // For each entry, the number of the top-level item that it belongs to.
        let mut roots: Vec<u32> = Vec::with_capacity(listing.entries().len());
        for entry in listing.entries() {
            let parent = entry.parent.and_then(|parent| roots.get(parent as usize));
            let root = parent.copied().unwrap_or(item_count);
            roots.push(root);
            item_count = item_count.saturating_add(entry.parent.is_none().into());
            file_count = file_count.saturating_add(entry.size.is_some().into());
            if entry.parent.is_none() && items.len() < OFFER_ITEMS_MAX {
                items.push(OfferItem {
                    name: safe_name(&entry.name),
                    bytes: 0,
                    is_folder: entry.size.is_none(),
                });
            }
            if let Some(item) = items.get_mut(root as usize) {
                item.bytes = item.bytes.saturating_add(entry.size.unwrap_or(0));
            }
        }
        Self {
            access,
            items,
            item_count,
            file_count,
            caption: String::new(),
            thumbnail: None,
            expires_at_ms,
            attributes: FileAttributes::default(),
        }
    }

    /// Returns whether `listing` matches this offer's names, sizes and counts. Without this check,
    /// a sender could advertise one file name and make the recipient save another.
    #[must_use]
    pub fn describes(&self, listing: &Listing) -> bool {
        let actual = Self::new(self.access.clone(), listing, 0);
        listing.content_bytes() == self.access.content_bytes()
            && (actual.item_count, actual.file_count) == (self.item_count, self.file_count)
            && actual.items == self.items
    }

    /// The offer as plain text: a line for each item, then the caption.
    #[must_use]
    pub fn summary(&self) -> String {
        self.lines(OFFER_ITEMS_MAX)
    }

    /// Encodes the offer as a message body, with a fallback text for devices without file support.
    #[must_use]
    pub fn to_body(&self, id: [u8; APP_MESSAGE_ID_BYTES], via: Option<DeviceName>) -> Vec<u8> {
        let text = format!(
            "{}\nUpdate Sealpost to receive files.",
            self.lines(FALLBACK_ITEMS)
        );
        let kind = AppMessageKind::Text(text);
        let mut body = AppMessage { id, kind, via }.encode();
        let field = WireBody {
            offer: self.encode(),
        };
        body.splice(ID_FIELD_BYTES..ID_FIELD_BYTES, field.encode_to_vec());
        body
    }

    /// Encodes the offer as a message body without a fallback text, so other readers ignore it.
    #[must_use]
    pub fn to_hidden_body(&self, id: [u8; APP_MESSAGE_ID_BYTES]) -> Vec<u8> {
        let offer = self.encode();
        hidden_body(id, &WireBody { offer }.encode_to_vec())
    }

    /// Extracts the offer from a message body. Returns `None` if it is absent or malformed.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        Body::decode(body).kind.into_offer()
    }

    pub(crate) fn read_field(body: &[u8]) -> Option<Self> {
        if body.get(ID_FIELD_BYTES) != Some(&OFFER_KEY) {
            return None;
        }
        Self::decode(&WireBody::decode(body).ok()?.offer)
    }

    /// Encodes only the offer, without the enclosing app message.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let items = self.items.iter().map(|item| WireItem {
            name: item.name.clone(),
            bytes: item.bytes,
            is_folder: item.is_folder,
        });
        let thumbnail = self.thumbnail.as_ref().map(|thumbnail| WireThumbnail {
            jpeg: thumbnail.jpeg.clone(),
            width: thumbnail.width,
            height: thumbnail.height,
        });
        let wire = WireOffer {
            id: self.access.id.as_bytes().to_vec(),
            key: self.access.key.as_bytes().to_vec(),
            signer: self.access.signer.as_bytes().to_vec(),
            listing_bytes: self.access.listing_bytes,
            content_bytes: self.access.content_bytes,
            items: items.collect(),
            item_count: self.item_count,
            file_count: self.file_count,
            caption: self.caption.clone(),
            thumbnail,
            expires_at_ms: self.expires_at_ms,
            attributes: self.attributes.encode(),
        };
        wire.encode_to_vec()
    }

    /// Decodes the output of [`Self::encode`]. Returns `None` if it is malformed or over a limit.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let wire = WireOffer::decode(bytes).ok()?;
        let (item_count, file_count) = (wire.item_count as usize, wire.file_count as usize);
        let is_valid = (1..=TRANSFER_ENTRIES_MAX).contains(&item_count)
            && file_count <= TRANSFER_ENTRIES_MAX
            && wire.items.len() == item_count.min(OFFER_ITEMS_MAX)
            && wire.caption.len() <= CAPTION_BYTES_MAX;
        if !is_valid {
            return None;
        }
        let access = TransferAccess {
            id: TransferId::from_bytes(wire.id.try_into().ok()?),
            key: ContentKey::from_bytes(wire.key.try_into().ok()?),
            signer: SigningPublic::from_bytes(wire.signer.try_into().ok()?),
            listing_bytes: wire.listing_bytes,
            content_bytes: wire.content_bytes,
        };
        let items = wire.items.into_iter().map(|item| OfferItem {
            name: safe_name(&item.name),
            bytes: item.bytes,
            is_folder: item.is_folder,
        });
        let thumbnail = wire.thumbnail.map(|thumbnail| Thumbnail {
            jpeg: thumbnail.jpeg,
            width: thumbnail.width,
            height: thumbnail.height,
        });
        Some(Self {
            access: access.checked()?,
            items: items.collect(),
            item_count: wire.item_count,
            file_count: wire.file_count,
            caption: wire.caption,
            thumbnail: thumbnail.filter(|thumbnail| thumbnail.jpeg.len() <= THUMBNAIL_BYTES_MAX),
            expires_at_ms: wire.expires_at_ms,
            attributes: FileAttributes::decode(&wire.attributes),
        })
    }

    fn lines(&self, items_max: usize) -> String {
        let items = self.items.iter().take(items_max).map(|item| {
            let slash = if item.is_folder { "/" } else { "" };
            format!("{}{slash} ({})", item.name, size_text(item.bytes))
        });
        let mut lines: Vec<String> = items.collect();
        let more = (self.item_count as usize).saturating_sub(lines.len());
        if more > 0 {
            let total = size_text(self.access.content_bytes());
            lines.push(format!("+{more} ({total})"));
        }
        if !self.caption.is_empty() {
            lines.push(self.caption.clone());
        }
        lines.join("\n")
    }
}

fn size_text(bytes: u64) -> String {
    let units = [(1_u64 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
    match units.into_iter().find(|(unit, _)| bytes >= *unit) {
        Some((unit, name)) => format!("{:.1} {name}", bytes as f64 / unit as f64),
        None => format!("{bytes} B"),
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireBody {
    #[prost(bytes = "vec", tag = "4")]
    offer: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireOffer {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    signer: Vec<u8>,
    #[prost(uint64, tag = "4")]
    listing_bytes: u64,
    #[prost(uint64, tag = "5")]
    content_bytes: u64,
    #[prost(message, repeated, tag = "6")]
    items: Vec<WireItem>,
    #[prost(uint32, tag = "7")]
    item_count: u32,
    #[prost(uint32, tag = "8")]
    file_count: u32,
    #[prost(string, tag = "9")]
    caption: String,
    #[prost(message, optional, tag = "10")]
    thumbnail: Option<WireThumbnail>,
    #[prost(uint64, tag = "11")]
    expires_at_ms: u64,
    #[prost(bytes = "vec", tag = "12")]
    attributes: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireItem {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(uint64, tag = "2")]
    bytes: u64,
    #[prost(bool, tag = "3")]
    is_folder: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireThumbnail {
    #[prost(bytes = "vec", tag = "1")]
    jpeg: Vec<u8>,
    #[prost(uint32, tag = "2")]
    width: u32,
    #[prost(uint32, tag = "3")]
    height: u32,
}
