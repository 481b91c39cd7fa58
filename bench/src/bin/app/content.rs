//! What the long history consists of: texts, images and reactions.

use anyhow::Context as _;
use image::codecs::jpeg::JpegEncoder;
use image::{Rgb, RgbImage};
use sealpost_bench::system_rng;
use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::conversation::{Action, Attributes, MessageRef};
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::THUMBNAIL_BYTES_MAX;
use sealpost_protocol::transfer::{
    Entry, FileOffer, Listing, Thumbnail, TransferAccess, TransferSeed,
};

/// One message in so many is an image.
const IMAGE_EVERY: u64 = 10;

/// One message in so many has a reaction.
const REACTION_EVERY: u64 = 5;

/// Above the limit for automatic downloads, because only the thumbnail exists.
const IMAGE_BYTES: u64 = 30 * 1024 * 1024;

const WEEK_MS: u64 = 7 * 24 * 60 * 60 * 1_000;

pub(crate) fn text(number: u64) -> String {
    format!("Message {number} of a long history, with a few words")
}

/// The body of a message by `author`, followed by that of its reaction if it has one.
pub(crate) fn bodies(number: u64, author: SigningPublic) -> anyhow::Result<Vec<Vec<u8>>> {
    let new_message = || AppMessage::new(AppMessageKind::Text(text(number)), &mut system_rng());
    let (message, mut bodies) = (new_message(), Vec::new());
    let id = message.id;
    bodies.push(match number % IMAGE_EVERY {
        0 => image(number)?.to_body(id, None),
        _ => message.encode(),
    });
    if number.is_multiple_of(REACTION_EVERY) {
        let reaction = Action::React {
            target: MessageRef { author, id },
            emoji: Some("👍".to_owned()),
        };
        let mut attributes = Attributes::default();
        attributes.version = 1;
        bodies.push(attributes.add_to(&reaction.to_body(new_message().id)));
    }
    Ok(bodies)
}

/// The offer of a photo. Each has its own thumbnail, so that no cache can share them.
fn image(number: u64) -> anyhow::Result<FileOffer> {
    let listing = Listing::new(vec![Entry {
        parent: None,
        name: format!("IMG_{number}.jpg"),
        size: Some(IMAGE_BYTES),
        modified_s: 0,
    }])?;
    let seed = TransferSeed::generate(&mut system_rng());
    let access = TransferAccess::new(&seed, listing.encode().len().try_into()?, IMAGE_BYTES);
    let access = access.context("a transfer that is too large")?;
    let mut offer = FileOffer::new(access, &listing, SystemClock.now_ms() + WEEK_MS);
    let [low, high, ..] = (number / IMAGE_EVERY).to_le_bytes();
    let pixels = RgbImage::from_fn(320, 240, |x, y| {
        let [x, y] = [x, y].map(|at| at.to_le_bytes()[0]);
        Rgb([x.wrapping_add(low), y.wrapping_add(high), (x ^ y) & 0xe0])
    });
    let mut jpeg = Vec::new();
    JpegEncoder::new_with_quality(&mut jpeg, 70).encode_image(&pixels)?;
    anyhow::ensure!(jpeg.len() <= THUMBNAIL_BYTES_MAX, "too large a thumbnail");
    offer.thumbnail = Some(Thumbnail {
        jpeg,
        width: 4032,
        height: 3024,
    });
    Ok(offer)
}
