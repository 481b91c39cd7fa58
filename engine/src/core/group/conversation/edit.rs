//! Decides which text a message has after its edits.
//!
//! Edits can arrive in any order, and all devices must end with the same text. The highest version
//! wins, then the greater text. The original has version 0. See `docs/wire/conversation.md`.

use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{is_same_but_for_lifetime, with_text};
use sealpost_protocol::limit::BODY_BYTES_MAX;

use crate::core::group::message::AppMessageId;

/// The version of an edited message in a passed-on history. It is below that of any real edit, so
/// the device that passes a message on can't block its author's edits.
const PASSED_ON_VERSION: u64 = 1;

/// The body that replaces `stored`, or `None` if the edit loses or `stored` isn't a text.
pub(crate) fn apply(stored: &[u8], text: &str, version: u64) -> Option<Vec<u8>> {
    let (stored_version, stored_text) = versioned_text(stored)?;
    let wins = version > 0 && (version, text) > (stored_version, &stored_text);
    with_text(stored, text, version).filter(|_| wins)
}

/// The id and the body to store for a message in a passed-on history, or `None` to skip it.
pub(crate) fn accept_passed_on(bytes: &[u8]) -> Option<(AppMessageId, Vec<u8>)> {
    let body = Body::decode(bytes);
    let stored = match &body.kind {
        kind if !kind.is_shown() || bytes.len() > BODY_BYTES_MAX => return None,
        // An honest admitter passes on no message that is addressed to some devices.
        _ if Addressing::of_body(bytes).is_some() => return None,
        _ if body.attributes.version <= PASSED_ON_VERSION => bytes.to_vec(),
        BodyKind::Text(text) => with_text(bytes, text, PASSED_ON_VERSION)?,
        _ => return None,
    };
    Some((body.id?, stored))
}

/// The body to store when the author's own copy replaces a passed-on one. Of the passed-on copy,
/// only an edit that came directly from the author is kept.
pub(crate) fn replace_passed_on(passed_on: &[u8], authentic: &[u8]) -> Vec<u8> {
    let authentic_version = Body::decode(authentic).attributes.version;
    versioned_text(passed_on)
        .filter(|(version, _)| *version > authentic_version.max(PASSED_ON_VERSION))
        .and_then(|(version, text)| with_text(authentic, &text, version))
        .unwrap_or_else(|| authentic.to_vec())
}

/// Whether two bodies with the same id can be the same message, which may be edited or get a timer.
pub(in crate::core) fn is_same_message(one: &[u8], other: &[u8]) -> bool {
    is_same_but_for_lifetime(one, other) || is_edited(one) || is_edited(other)
}

pub(crate) fn is_edited(bytes: &[u8]) -> bool {
    Body::decode(bytes).attributes.version > 0
}

fn versioned_text(bytes: &[u8]) -> Option<(u64, String)> {
    let body = Body::decode(bytes);
    match body.kind {
        BodyKind::Text(text) => Some((body.attributes.version, text)),
        _ => None,
    }
}
