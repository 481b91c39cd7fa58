//! The content of a push, in the declarative form that Safari shows without a service worker.

use serde::Serialize;
use serde_json::json;

use crate::json_string;
use crate::link::code::percent_encoded;

/// Every payload is padded to this size. It is well below RFC 8030's 4096 bytes, because a service
/// that forwards a push through another one encodes it again.
pub(super) const PAYLOAD_BYTES: usize = 2_048;

/// The size of a title as JSON.
const TITLE_BYTES_MAX: usize = 512;

const ELLIPSIS: &str = "…";

/// What a phone shows. A title or body that doesn't fit into a push is cut.
#[derive(Clone, PartialEq, Eq)]
pub struct Notification {
    /// The first line.
    pub title: String,
    /// The text below it.
    pub body: String,
    /// The group that a tap opens. The notification replaces that group's previous one.
    pub group: Option<String>,
}

impl Notification {
    /// Copies the texts.
    #[must_use]
    pub fn new(title: &str, body: &str, group: Option<&str>) -> Self {
        Self {
            title: title.to_owned(),
            body: body.to_owned(),
            group: group.map(str::to_owned),
        }
    }

    pub(super) fn encode(&self, page: &str, language: &str) -> Vec<u8> {
        let mut fields = Fields {
            title: shortened(&self.title, TITLE_BYTES_MAX),
            body: String::new(),
            navigate: match &self.group {
                Some(group) => format!("{page}#group={}", percent_encoded(group)),
                None => page.to_owned(),
            },
            tag: self.group.as_deref(),
            lang: language,
        };
        let room = PAYLOAD_BYTES.saturating_sub(fields.encode().len());
        fields.body = shortened(&self.body, room);
        fields.encode()
    }
}

#[derive(Serialize)]
struct Fields<'a> {
    title: String,
    body: String,
    navigate: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    tag: Option<&'a str>,
    lang: &'a str,
}

impl Fields<'_> {
    fn encode(&self) -> Vec<u8> {
        let payload = json!({ "web_push": 8030, "notification": self });
        payload.to_string().into_bytes()
    }
}

fn shortened(text: &str, bytes: usize) -> String {
    let kept = json_string::prefix(text, bytes.saturating_sub(ELLIPSIS.len()));
    let ellipsis = if kept == text { "" } else { ELLIPSIS };
    format!("{kept}{ellipsis}")
}

redacted_debug!(Notification);
