//! The bodies with which a phone fetches a text that is cut in its list (`docs/wire/phone.md`).

use serde::{Deserialize, Serialize};

use crate::json_string;
use crate::limit::LINK_BODY_BYTES_MAX;

/// The size of a part's text as JSON. The rest of the body is left for the other fields.
const PART_BYTES_MAX: usize = LINK_BODY_BYTES_MAX - 1_024;

/// A `msg` from a phone about a long text.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum TextRequest {
    /// Asks for one [`TextPart`].
    WholeText {
        /// The group.
        group: String,
        /// The position of the message.
        position: u64,
        /// Where the part begins, in UTF-8 bytes.
        offset: u64,
    },
}

/// A `msg` from the desktop that answers [`TextRequest::WholeText`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPart {
    /// This is a field because Serde doesn't check the tag of a struct when it decodes one.
    #[serde(rename = "type")]
    kind: Kind,
    /// The group.
    pub group: String,
    /// The position of the message.
    pub position: u64,
    /// The message's [tag](super::Details::tag). Parts with different tags don't belong together.
    pub tag: u32,
    /// The offset in the request.
    pub offset: u64,
    /// `None` if the message is gone, or if the offset isn't a character boundary of its text.
    pub text: Option<String>,
    /// The offset of the next part, unless this is the last.
    pub next: Option<u64>,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Kind {
    TextPart,
}

impl TextPart {
    /// As much of the text `whole` from `offset` on as fits into a body.
    #[must_use]
    pub fn new(group: &str, position: u64, tag: u32, offset: u64, whole: Option<&str>) -> Self {
        let rest = whole.and_then(|whole| whole.get(usize::try_from(offset).ok()?..));
        let text = rest.map(|rest| json_string::prefix(rest, PART_BYTES_MAX));
        let end = text.map(|text| offset.saturating_add(text.len() as u64));
        Self {
            kind: Kind::TextPart,
            group: group.to_owned(),
            position,
            tag,
            offset,
            text: text.map(str::to_owned),
            next: end.filter(|_| text != rest),
        }
    }
}

body!(TextRequest);
body!(TextPart);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limit::{LINK_COLLAPSE_BYTES_MAX, TEXT_BYTES_MAX};

    #[test]
    fn the_parts_of_the_longest_texts_fit_into_bodies_and_add_up() {
        let group = "g".repeat(LINK_COLLAPSE_BYTES_MAX);
        for unit in ["a", "\"", "\u{1}", "a🦭"] {
            let whole = unit.repeat(TEXT_BYTES_MAX / unit.len());
            let (mut joined, mut next) = (String::new(), Some(0));
            while let Some(offset) = next {
                let part = TextPart::new(&group, u64::MAX, u32::MAX, offset, Some(&whole));
                assert!(part.encode().len() <= LINK_BODY_BYTES_MAX);
                next = part.next;
                joined.push_str(&part.text.unwrap());
            }
            assert_eq!(joined, whole);
        }
    }

    #[test]
    fn a_missing_text_or_a_wrong_offset_gives_no_text() {
        for (offset, whole) in [(0, None), (1, Some("ä")), (u64::MAX, Some("a"))] {
            let part = TextPart::new("home", 7, 0, offset, whole);
            assert_eq!((part.text, part.next), (None, None));
        }
    }
}
