//! Replaces the location properties of an XMP packet with spaces, which keeps the XML well-formed.
//!
//! The other properties stay, because viewers need some of them, such as for HDR and panoramas.

use std::ops::Range;

const PACKET_END: &[u8] = b"</rdf:RDF>";

/// JPEG splits a long packet over segments with this signature after the marker and the length.
const EXTENSION_SIGNATURE: &[u8] = b"http://ns.adobe.com/xmp/extension/\0";

/// Marker and length, signature, digest, total length and offset.
const EXTENSION_HEADER_BYTES: usize = 4 + EXTENSION_SIGNATURE.len() + 32 + 4 + 4;

/// Property names without their prefix, in lower case. "longtitude" is how DJI spells it.
const NAME_PARTS: [&str; 5] = ["gps", "latitude", "longitude", "longtitude", "location"];
const NAMES: [&str; 6] = [
    "city",
    "state",
    "provincestate",
    "country",
    "countrycode",
    "countryname",
];

/// Edits the packet at the start of `bytes`, and returns its length, which is at least one.
pub(super) fn erase(bytes: &mut [u8]) -> usize {
    let pieces = pieces(bytes);
    let mut text = Vec::new();
    for piece in &pieces {
        text.extend_from_slice(&bytes[piece.clone()]);
    }
    blank_properties(&mut text);
    let mut rest = text.as_slice();
    for piece in &pieces {
        let (edited, later) = rest.split_at(piece.len());
        bytes[piece.clone()].copy_from_slice(edited);
        rest = later;
    }
    pieces.last().map_or(0, |piece| piece.end).max(1)
}

/// Where the packet's text is. It ends at the latest with a byte that XML in UTF-8 can't contain.
fn pieces(bytes: &[u8]) -> Vec<Range<usize>> {
    let (mut pieces, mut start, mut at) = (Vec::new(), 0, 0);
    loop {
        match &bytes[at..] {
            [0xff, 0xe1, _, _, segment @ ..]
                if segment.starts_with(EXTENSION_SIGNATURE)
                    && at + EXTENSION_HEADER_BYTES <= bytes.len() =>
            {
                pieces.push(start..at);
                at += EXTENSION_HEADER_BYTES;
                start = at;
            }
            [] | [0 | 0xff, ..] => break,
            rest @ [b'<', ..] if rest.starts_with(PACKET_END) => break,
            _ => at += 1,
        }
    }
    pieces.push(start..at);
    pieces
}

fn blank_properties(text: &mut [u8]) {
    let is_in_name = |byte: &&u8| byte.is_ascii_alphanumeric() || b":-_.".contains(byte);
    let mut at = 0;
    while at < text.len() {
        let name_end = at + text[at..].iter().take_while(is_in_name).count();
        let property = match text[..at].last() {
            _ if !is_location(&text[at..name_end]) => None,
            Some(b'<') => Some(at - 1..element_end(text, at..name_end)),
            Some(byte) if byte.is_ascii_whitespace() => {
                attribute_length(&text[name_end..]).map(|length| at..name_end + length)
            }
            _ => None,
        };
        at = property.as_ref().map_or(name_end + 1, |range| range.end);
        if let Some(property) = property {
            text[property].fill(b' ');
        }
    }
}

/// Whether a name such as `exif:GPSLatitude` is that of a position or a place.
pub(super) fn is_location(name: &[u8]) -> bool {
    let Some(colon) = name.iter().position(|byte| *byte == b':') else {
        return false;
    };
    let local = String::from_utf8_lossy(&name[colon + 1..]).to_ascii_lowercase();
    !name.starts_with(b"xmlns:")
        && (NAMES.contains(&local.as_str()) || NAME_PARTS.iter().any(|part| local.contains(part)))
}

/// Where the element ends whose start tag has its name at `name`; with the text if it never does.
fn element_end(text: &[u8], name: Range<usize>) -> usize {
    let after = |from: usize, needle: &[u8]| {
        let mut windows = text[from..].windows(needle.len());
        let found = windows.position(|window| window == needle);
        found.map_or(text.len(), |at| from + at + needle.len())
    };
    let tag_end = after(name.end, b">");
    if text[..tag_end].ends_with(b"/>") {
        return tag_end;
    }
    after(tag_end, &[b"</", &text[name], b">"].concat())
}

/// The length of `="value"` at the start of `text`; all of it if the value never ends.
fn attribute_length(text: &[u8]) -> Option<usize> {
    let quoted = text.trim_ascii_start().strip_prefix(b"=")?;
    let [quote @ (b'"' | b'\''), value @ ..] = quoted.trim_ascii_start() else {
        return None;
    };
    let end = value.iter().position(|byte| byte == quote);
    Some(end.map_or(text.len(), |end| text.len() - value.len() + end + 1))
}
