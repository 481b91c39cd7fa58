//! Removes location data from photos without changing their size or their pixels.
//!
//! It overwrites the EXIF GPS directory, XMP and IPTC coordinates and place names, and the position
//! in a motion photo's video. Proprietary maker notes are not changed.
//!
//! Except in PNG, metadata is found by its signatures instead of by walking the container. That
//! also finds it in the previews, depth maps and videos that cameras embed or append.

mod exif;
mod png;
mod xmp;

use sealpost_engine::transfer::Patch;

/// How many EXIF blocks of one file are edited; a camera writes a handful.
const EXIF_BLOCKS_MAX: usize = 256;

/// Changes that are at most this many bytes apart become one patch.
const PATCH_GAP_MAX: usize = 64;

/// IPTC datasets of record 2 that name a place: content location (code and name), city,
/// sublocation, state, and country (code and name).
const IPTC_PLACES: [u8; 7] = [26, 27, 90, 92, 95, 100, 101];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Container {
    Jpeg,
    Png,
    WebP,
    /// HEIC and AVIF.
    Heif,
    /// Also most raw formats.
    Tiff,
}

impl Container {
    fn of(bytes: &[u8]) -> Option<Self> {
        const HEIF_BRANDS: [&[u8]; 8] = [
            b"heic", b"heix", b"heim", b"heis", b"hevc", b"mif1", b"msf1", b"avif",
        ];
        match (bytes.get(..4)?, bytes.get(4..8)?, bytes.get(8..12)?) {
            ([0xff, 0xd8, 0xff, _], ..) => Some(Self::Jpeg),
            (b"\x89PNG", ..) => Some(Self::Png),
            (b"RIFF", _, b"WEBP") => Some(Self::WebP),
            (b"II*\0" | b"MM\0*", ..) => Some(Self::Tiff),
            (_, b"ftyp", brand) if HEIF_BRANDS.contains(&brand) => Some(Self::Heif),
            _ => None,
        }
    }
}

/// Whether a file that starts so is a photo whose location [`patches`] removes.
pub(super) fn is_photo(start: &[u8]) -> bool {
    Container::of(start).is_some()
}

/// Whether a file that starts so, and is no such photo, is a video or another camera format.
pub(super) fn may_keep_location(start: &[u8]) -> bool {
    const SIGNATURES: [(usize, &[u8]); 12] = [
        // MP4, QuickTime and Canon's CR3, then older QuickTime.
        (4, b"ftyp"),
        (4, b"moov"),
        (4, b"mdat"),
        (4, b"wide"),
        (8, b"AVI "),
        // Matroska and WebM.
        (0, b"\x1a\x45\xdf\xa3"),
        // AVCHD, whose first packet follows a time code.
        (4, b"\x47\x40\0"),
        (4, b"JXL "),
        // The raw formats of Fujifilm, Olympus and Panasonic.
        (0, b"FUJIFILM"),
        (0, b"IIRO"),
        (0, b"IIRS"),
        (0, b"IIU\0"),
    ];
    let has =
        |(at, signature): (usize, &[u8])| start.get(at..at + signature.len()) == Some(signature);
    SIGNATURES.into_iter().any(has) && !has((4, b"ftypM4A")) && !has((4, b"ftypM4B"))
}

/// A copy of a photo without its location. Any other file is copied unchanged.
pub(crate) fn erased(photo: &[u8]) -> Vec<u8> {
    let mut edited = photo.to_vec();
    match Container::of(photo) {
        Some(Container::Png) => png::erase(&mut edited),
        Some(container) => erase_embedded(&mut edited, container),
        None => {}
    }
    edited
}

/// The changes that remove a photo's location, in ascending order and without overlaps.
pub fn patches(photo: &[u8]) -> Vec<Patch> {
    let edited = erased(photo);
    if edited == photo {
        return Vec::new();
    }
    let mut changes: Vec<std::ops::Range<usize>> = Vec::new();
    for at in (0..photo.len()).filter(|&at| photo[at] != edited[at]) {
        match changes.last_mut() {
            Some(last) if at - last.end <= PATCH_GAP_MAX => last.end = at + 1,
            _ => changes.push(at..at + 1),
        }
    }
    let patches = changes.into_iter().map(|range| Patch {
        offset: range.start as u64,
        bytes: edited[range].to_vec(),
    });
    patches.collect()
}

fn erase_embedded(bytes: &mut [u8], container: Container) {
    let (mut at, mut exif_blocks) = (0, 0);
    while at < bytes.len() {
        let (before, rest) = bytes.split_at_mut(at);
        at += match rest {
            [b'I', b'I', b'*', 0, ..] | [b'M', b'M', 0, b'*', ..]
                if exif_blocks < EXIF_BLOCKS_MAX =>
            {
                if let Some(length) = exif_length(before, container) {
                    let length = length.min(rest.len());
                    exif::erase(&mut rest[..length]);
                    exif_blocks += 1;
                }
                1
            }
            [b'<', b'r', b'd', b'f', b':', b'R', b'D', b'F', ..] => xmp::erase(rest),
            // Photoshop's resource for IPTC, with an empty name and its length.
            [b'8', b'B', b'I', b'M', 4, 4, 0, 0, _, _, _, _, iptc @ ..] => 1 + erase_iptc(iptc),
            // QuickTime's position, with its length and language.
            [0xa9, b'x', b'y', b'z', 0, length, _, _, text @ ..] => {
                if let Some(position) = text.get_mut(..usize::from(*length)) {
                    erase_position(position);
                }
                1
            }
            _ => 1,
        };
    }
}

/// How long an EXIF block can be at most, if what precedes a TIFF header announces one.
fn exif_length(before: &[u8], container: Container) -> Option<usize> {
    const PREFIX: &[u8] = b"Exif\0\0";
    let unprefixed = before.strip_suffix(PREFIX);
    let prefix_bytes = unprefixed.map_or(0, |_| PREFIX.len());
    match (unprefixed.unwrap_or(before), container) {
        ([], _) => Some(usize::MAX),
        // A JPEG segment, whose length includes its own two bytes.
        (&[.., 0xff, 0xe1, high, low], _) if unprefixed.is_some() => {
            usize::from(u16::from_be_bytes([high, low])).checked_sub(2 + prefix_bytes)
        }
        (&[.., b'E', b'X', b'I', b'F', a, b, c, d], Container::WebP) => {
            (u32::from_le_bytes([a, b, c, d]) as usize).checked_sub(prefix_bytes)
        }
        // A HEIF item starts with the offset of the TIFF header.
        (&[.., 0, 0, 0, offset], Container::Heif) if usize::from(offset) == prefix_bytes => {
            Some(usize::MAX)
        }
        _ => unprefixed.map(|_| usize::MAX),
    }
}

/// Blanks the place names in the IPTC datasets at the start of `bytes`, and returns their length.
fn erase_iptc(bytes: &mut [u8]) -> usize {
    let mut at = 0;
    while let Some(&[0x1c, record, dataset, high @ ..0x80, low]) = bytes.get(at..at + 5) {
        let end = at + 5 + usize::from(u16::from_be_bytes([high, low]));
        let Some(value) = bytes.get_mut(at + 5..end) else {
            break;
        };
        if record == 2 && IPTC_PLACES.contains(&dataset) {
            value.fill(b' ');
        }
        at = end;
    }
    at
}

/// Zeroes an ISO 6709 position such as `+48.8583+002.2945/`, and leaves anything else.
fn erase_position(text: &mut [u8]) {
    let is_position = matches!(text, [b'+' | b'-', .., b'/'])
        && text.iter().all(|byte| b"0123456789+-./".contains(byte));
    for byte in text.iter_mut().filter(|_| is_position) {
        match byte {
            b'1'..=b'9' => *byte = b'0',
            b'-' => *byte = b'+',
            _ => {}
        }
    }
}
