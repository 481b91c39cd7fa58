//! The mailbox server's list of nameplates (`docs/wire/wormhole.md`), for which the released
//! `ClientFrame` and `ServerFrame` have no variants.

use serde_json::Value;

use crate::wormhole::code::Nameplate;

/// The frame that asks for the list.
pub const REQUEST: &str = r#"{"type":"list"}"#;

/// Whether a server's frame lists `nameplate`. Returns `None` for any frame but the list.
#[must_use]
pub fn contains(frame: &str, nameplate: &Nameplate) -> Option<bool> {
    let frame: Value = serde_json::from_str(frame).ok()?;
    let listed = frame.get("nameplates")?.as_array()?;
    let is_it = |one: &Value| one.get("id").is_some_and(|id| id == nameplate.as_str());
    Some(listed.iter().any(is_it))
}
