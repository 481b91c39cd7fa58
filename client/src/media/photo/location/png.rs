//! Removes the location from a PNG file's chunks, and corrects their checksums.

use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

use super::{Container, erase_embedded, erase_iptc, xmp};

const SIGNATURE_BYTES: usize = 8;

/// The type of a private, ancillary chunk, which decoders skip.
const PADDING_TYPE: &[u8; 4] = b"paDd";

/// How much compressed text is unpacked for one file. Text beyond that is dropped unread.
const INFLATED_BYTES_MAX: usize = 16 * 1024 * 1024;

pub(super) fn erase(bytes: &mut [u8]) {
    let mut rest = bytes.get_mut(SIGNATURE_BYTES..).unwrap_or_default();
    let mut inflate_budget = INFLATED_BYTES_MAX;
    while let Some((length, after)) = rest.split_first_chunk_mut() {
        let length = (u32::from_be_bytes(*length) as usize).saturating_add(4);
        let (chunk, after) = after.split_at_mut(length.min(after.len()));
        let is_changed = erase_chunk(chunk, &mut inflate_budget);
        let Some((checksum, after)) = after.split_first_chunk_mut() else {
            return;
        };
        if is_changed {
            *checksum = crc32fast::hash(chunk).to_be_bytes();
        }
        rest = after;
    }
}

/// Edits a chunk's type and data, and returns whether they changed.
fn erase_chunk(chunk: &mut [u8], inflate_budget: &mut usize) -> bool {
    let Some((kind, data)) = chunk.split_first_chunk_mut::<4>() else {
        return false;
    };
    match &*kind {
        b"eXIf" => erase_metadata(data),
        // Compressed or hexadecimal text can't be edited in place.
        b"tEXt" | b"zTXt" | b"iTXt" if text_has_location(kind, data, inflate_budget) => {
            *kind = *PADDING_TYPE;
            data.fill(0);
            true
        }
        _ => false,
    }
}

/// Edits a block of EXIF, XMP or IPTC data, and returns whether it changed.
fn erase_metadata(block: &mut [u8]) -> bool {
    let before = block.to_vec();
    erase_iptc(block);
    erase_embedded(block, Container::Png);
    before != block
}

fn text_has_location(kind: &[u8; 4], data: &[u8], inflate_budget: &mut usize) -> bool {
    let mut fields = data.splitn(2, |byte| *byte == 0);
    let (keyword, rest) = (fields.next().unwrap_or_default(), fields.next());
    // ImageMagick copies each EXIF and XMP field into a text chunk of its own.
    if xmp::is_location(keyword) {
        return !matches!(keyword, b"exif:GPSInfo" | b"exif:GPSVersionID");
    }
    let is_profile = keyword.starts_with(b"Raw profile type ");
    if !is_profile && keyword != b"XML:com.adobe.xmp" {
        return false;
    }
    let (is_compressed, stored) = match (kind, rest.unwrap_or_default()) {
        (b"zTXt", [_method, stored @ ..]) => (true, stored),
        (b"iTXt", [flag, _method, rest @ ..]) => {
            // The language and the translated keyword come first.
            let stored = rest.splitn(3, |byte| *byte == 0).nth(2);
            (*flag != 0, stored.unwrap_or_default())
        }
        (_, stored) => (false, stored),
    };
    let text = match is_compressed {
        true => decompress_to_vec_zlib_with_limit(stored, *inflate_budget).ok(),
        false => Some(stored.to_vec()),
    };
    let used = text.as_ref().map_or(usize::MAX, Vec::len);
    *inflate_budget = inflate_budget.saturating_sub(used);
    let block = text.and_then(|text| match is_profile {
        true => decode_profile(&text),
        false => Some(text),
    });
    block.is_none_or(|mut block| erase_metadata(&mut block))
}

/// Decodes ImageMagick's and GIMP's "raw profile": a name, a length, then hexadecimal digits.
fn decode_profile(text: &[u8]) -> Option<Vec<u8>> {
    let words = str::from_utf8(text).ok()?.split_ascii_whitespace();
    hex::decode(words.skip(2).collect::<String>()).ok()
}
