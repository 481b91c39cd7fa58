use super::*;

pub(crate) fn offer_of(entries: Vec<Entry>) -> Option<(FileOffer, Listing)> {
    let listing = Listing::new(entries).ok()?;
    let listing_bytes = listing.encode().len() as u64;
    let access = TransferAccess::new(&seed(1), listing_bytes, listing.content_bytes())?;
    Some((FileOffer::new(access, &listing, 1_791_417_600_000), listing))
}

pub(crate) fn album() -> Vec<Entry> {
    vec![
        entry(None, "Trip", None),
        entry(Some(0), "a.jpg", Some(1 << 20)),
        entry(None, "notes.txt", Some(5)),
        entry(Some(0), "b.jpg", Some(1 << 19)),
    ]
}

#[test]
fn offer_falls_back_to_text_without_file_support() {
    let (mut offer, listing) = offer_of(album()).unwrap();
    offer.caption = "From May".into();
    let body = offer.to_body([3; 16], DeviceName::of_phone("Pixel"));
    let message = AppMessage::decode(&body).unwrap();
    let text = "Trip/ (1.5 MiB)\nnotes.txt (5 B)\nFrom May\nUpdate Sealpost to receive files.";
    assert!(message.kind == AppMessageKind::Text(text.into()));
    assert_eq!(
        (message.id, message.via),
        ([3; 16], DeviceName::of_phone("Pixel"))
    );
    assert_eq!(FileOffer::of_body(&body), Some(offer));
    assert_eq!(Listing::decode(&listing.encode()), Ok(listing));
}

#[test]
fn the_largest_offer_fits_a_message() {
    let entries = vec![entry(None, &"n".repeat(1_020), Some(1 << 20)); 1_000];
    let (mut offer, _) = offer_of(entries).unwrap();
    offer.caption = "c".repeat(CAPTION_BYTES_MAX);
    offer.thumbnail = Some(Thumbnail {
        jpeg: vec![1; THUMBNAIL_BYTES_MAX],
        width: u32::MAX,
        height: u32::MAX,
    });
    offer.attributes.symlinks = vec![Symlink::new(0, "a".into(), "b".into()); 2_000];
    assert!(!offer.attributes.truncate().is_empty());
    let body = offer.to_body([3; 16], DeviceName::of_phone(&"p".repeat(64)));
    // A reply and a timer add their fields later.
    assert!(body.len() + 512 <= BODY_BYTES_MAX);
    assert_eq!(FileOffer::of_body(&body), Some(offer));
}

#[test]
fn offer_does_not_match_a_listing_with_other_names_or_sizes() {
    let (offer, listing) = offer_of(album()).unwrap();
    assert!(offer.describes(&listing));
    let changes: [fn(&mut Vec<Entry>); 4] = [
        |entries| entries[2].name = "notes.exe".into(),
        |entries| entries[1].size = Some(1),
        |entries| entries.push(entry(None, "more", None)),
        |entries| entries.push(entry(Some(0), "more", Some(0))),
    ];
    for change in changes {
        let mut entries = album();
        change(&mut entries);
        assert!(!offer.describes(&Listing::new(entries).unwrap()));
    }
}

#[test]
fn a_received_offer_is_cleaned_or_refused() {
    let (mut offer, _) = offer_of(album()).unwrap();
    offer.items[1].name = "../x\u{202e}txt.exe".into();
    offer.thumbnail = Some(Thumbnail {
        jpeg: vec![1; THUMBNAIL_BYTES_MAX + 1],
        width: 1,
        height: 1,
    });
    let read = FileOffer::decode(&offer.encode()).unwrap();
    assert_eq!(
        (read.items[1].name.as_str(), read.thumbnail),
        (".._xtxt.exe", None)
    );
    let changes: [fn(&mut FileOffer); 4] = [
        |offer| offer.access.content_bytes = TRANSFER_BYTES_MAX + 1,
        |offer| offer.file_count = 100_001,
        |offer| offer.item_count = 3,
        |offer| offer.caption = "c".repeat(CAPTION_BYTES_MAX + 1),
    ];
    for change in changes {
        let mut offer = offer.clone();
        change(&mut offer);
        assert_eq!(FileOffer::decode(&offer.encode()), None);
    }
}
