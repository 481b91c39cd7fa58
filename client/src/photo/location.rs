//! Removes location data from photos without changing their size or their pixels.
//!
//! Overwritten are the EXIF GPS directory, XMP and IPTC coordinates and place names, and the
//! position in a motion photo's video. Camera makers' private notes are left alone.
//!
//! Except in PNG, metadata is found by its signatures instead of by walking the container. That
//! also finds it in the previews, depth maps and videos that cameras embed or append.

mod exif;
mod png;
mod xmp;

use std::path::Path;
use std::{fs, io};

use sealpost_engine::transfer::Patch;

use super::{open_if, read_if};

/// The largest photo that is searched. It is in memory twice meanwhile.
const PHOTO_BYTES_MAX: u64 = 128 * 1024 * 1024;

/// How many EXIF blocks of one file are edited; a camera writes a handful.
const EXIF_BLOCKS_MAX: usize = 256;

/// Changes that are at most this many bytes apart become one patch.
const PATCH_GAP_MAX: usize = 64;

/// How many photos, and how many entries, of a folder are searched before giving up.
const FOLDER_PHOTOS_MAX: usize = 50;
const FOLDER_ENTRIES_MAX: usize = 20_000;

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

/// The patches that remove a photo's location. Empty if it has none, or is no photo.
///
/// # Errors
///
/// Those of reading the file, and `FileTooLarge` for a photo of more than 128 MiB.
pub(crate) fn location_patches(path: &Path) -> io::Result<Vec<Patch>> {
    Ok(read_photo(path)?.map_or_else(Vec::new, |photo| patches(&photo)))
}

/// Whether a folder holds a video or a photo with a location, or too much to rule that out quickly.
pub(crate) fn may_hold_location(folder: &Path) -> bool {
    let (mut folders, mut photos, mut entries) = (vec![folder.to_owned()], 0, 0);
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            entries += 1;
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => folders.push(entry.path()),
                Ok(kind) if kind.is_file() => match read_photo(&entry.path()) {
                    Ok(None) if !is_video_or_raw(&entry.path()) => {}
                    Ok(Some(photo)) if patches(&photo).is_empty() => photos += 1,
                    _ => return true,
                },
                _ => {}
            }
            if photos > FOLDER_PHOTOS_MAX || entries > FOLDER_ENTRIES_MAX {
                return true;
            }
        }
    }
    false
}

/// Whether a file is a video, or in a camera format whose location [`location_patches`] leaves.
pub(crate) fn is_video_or_raw(path: &Path) -> bool {
    let is_wanted = |start: &[u8]| Container::of(start).is_none() && has_camera_signature(start);
    matches!(open_if(path, u64::MAX, is_wanted), Ok(Some(_)))
}

fn has_camera_signature(start: &[u8]) -> bool {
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

fn read_photo(path: &Path) -> io::Result<Option<Vec<u8>>> {
    read_if(path, PHOTO_BYTES_MAX, |start| {
        Container::of(start).is_some()
    })
}

/// Patches in ascending order that don't overlap.
pub(super) fn patches(photo: &[u8]) -> Vec<Patch> {
    let mut edited = photo.to_vec();
    match Container::of(photo) {
        Some(Container::Png) => png::erase(&mut edited),
        Some(container) => erase_embedded(&mut edited, container),
        None => {}
    }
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
