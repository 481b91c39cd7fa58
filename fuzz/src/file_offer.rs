//! The app message that offers files (`docs/wire/files.md`).

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::limit::{CAPTION_BYTES_MAX, OFFER_ITEMS_MAX, THUMBNAIL_BYTES_MAX};
use sealpost_protocol::transfer::{
    FileOffer, Layout, Listing, Thumbnail, TransferAccess, TransferSeed,
};

use crate::file_name::assert_safe;

/// What is decoded is within the limits, has safe names and sizes that a relay accepts, and
/// survives its own encoding, in which an older device finds a text.
pub(crate) fn run(bytes: &[u8]) {
    let Some(offer) = FileOffer::of_body(bytes).or_else(|| FileOffer::decode(bytes)) else {
        return;
    };
    assert!((1..=OFFER_ITEMS_MAX).contains(&offer.items.len()));
    assert!(offer.caption.len() <= CAPTION_BYTES_MAX);
    let thumbnail = offer.thumbnail.as_ref();
    assert!(thumbnail.is_none_or(|thumbnail| thumbnail.jpeg.len() <= THUMBNAIL_BYTES_MAX));
    let summary = offer.summary();
    for item in &offer.items {
        assert_safe(&item.name);
        assert!(summary.contains(&item.name));
    }
    let (access, layout) = (&offer.access, offer.access.layout());
    assert_eq!(Layout::new(layout.sealed_bytes()), Some(layout));
    let last = access.parts(layout.chunks() - 1);
    assert_eq!(last.listing.end, access.listing_bytes());
    assert_eq!(last.content.end, access.content_bytes());

    let body = offer.to_body([7; _], None);
    let kind = AppMessage::decode(&body).map(|message| message.kind);
    assert!(matches!(kind, Ok(AppMessageKind::Text(_))));
    assert_eq!(FileOffer::of_body(&body), Some(offer));
}

pub(crate) fn offer_of(listing: &Listing) -> Option<FileOffer> {
    let (seed, listing_bytes) = (TransferSeed::from_bytes([1; 32]), listing.encode().len());
    let access = TransferAccess::new(&seed, listing_bytes as u64, listing.content_bytes())?;
    Some(FileOffer::new(access, listing, 1_800_000_000_000))
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for mut offer in crate::listing::examples().iter().filter_map(offer_of) {
        seeds.push(offer.encode());
        offer.caption = "Look 👀".to_owned();
        offer.thumbnail = Some(Thumbnail {
            jpeg: vec![0xff, 0xd8, 0xff, 0xd9],
            width: 4_000,
            height: 3_000,
        });
        seeds.push(offer.to_body([7; _], None));
    }
    seeds
}
