//! The list of files that starts a transfer (`docs/wire/files.md`).

use sealpost_protocol::limit::{TRANSFER_BYTES_MAX, TRANSFER_DEPTH_MAX};
use sealpost_protocol::transfer::{Entry, FileOffer, Listing};

use crate::file_offer::offer_of;

/// What is decoded has one encoding, is a tree within the limits, and matches its own offer.
pub(crate) fn run(bytes: &[u8]) {
    let Ok(listing) = Listing::decode(bytes) else {
        return;
    };
    assert_eq!(listing.encode(), bytes);
    let (mut depths, mut total) = (Vec::new(), 0_u128);
    for entry in listing.entries() {
        let depth = entry.parent.map_or(1, |parent| {
            assert_eq!(listing.entries()[parent as usize].size, None);
            depths[parent as usize] + 1
        });
        assert!(depth <= TRANSFER_DEPTH_MAX && !entry.name.is_empty());
        depths.push(depth);
        total += u128::from(entry.size.unwrap_or(0));
    }
    assert_eq!(total, listing.content_bytes().into());
    assert!(listing.content_bytes() <= TRANSFER_BYTES_MAX);
    let received = offer_of(&listing).and_then(|offer| FileOffer::decode(&offer.encode()));
    assert!(received.is_some_and(|offer| offer.describes(&listing)));
}

pub(crate) fn examples() -> Vec<Listing> {
    let entry = |parent, name: &str, size| Entry {
        parent,
        name: name.to_owned(),
        size,
        modified_s: 1_800_000_000,
    };
    let deepest =
        (0..TRANSFER_DEPTH_MAX as u32).map(|depth| entry(depth.checked_sub(1), "d", None));
    let trees = [
        vec![entry(None, "photo.jpg", Some(3_000_000))],
        vec![entry(None, "../CON", Some(TRANSFER_BYTES_MAX))],
        vec![
            entry(None, "Grüße", None),
            entry(Some(0), "empty", Some(0)),
            entry(None, "a\u{202e}txt.exe", Some(1)),
            entry(Some(0), "inner", None),
            entry(Some(3), "..", Some(7)),
        ],
        deepest.collect(),
    ];
    trees.into_iter().flat_map(Listing::new).collect()
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    examples().iter().map(Listing::encode).collect()
}
