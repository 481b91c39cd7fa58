//! The sentences of the command line: `locales/cli/en.ftl`, and the window's where that has none.
//!
//! A text's arguments are the fields of a JSON object. Strings are made safe for a terminal here,
//! so that no caller can forget it.

use std::sync::LazyLock;

use fluent_bundle::FluentArgs;
use sealpost_client::texts::{Catalogue, separate_words};
use serde_json::{Map, Value};

use crate::terminal_text::{self, one_line};

pub(crate) const SOURCE: &str = include_str!("../../locales/cli/en.ftl");

static OWN: LazyLock<Catalogue> = LazyLock::new(|| Catalogue::for_terminal(Some(SOURCE)));
static SHARED: LazyLock<Catalogue> = LazyLock::new(|| Catalogue::for_terminal(None));

/// The fields that a text is made from.
pub(crate) type Fields = Map<String, Value>;

/// A text of the command line or one of its attributes, if there is one.
pub(crate) fn find(id: &str, attribute: Option<&str>, fields: &Fields) -> Option<String> {
    OWN.find(id, attribute, &arguments(id, fields))
}

/// The same of the window's texts, with plain quotation marks.
pub(crate) fn find_shared(id: &str, attribute: Option<&str>, fields: &Fields) -> Option<String> {
    let text = SHARED.find(id, attribute, &arguments(id, fields))?;
    Some(text.replace('’', "'").replace(['“', '”'], "\""))
}

/// A text of the command line; `fields` is a JSON object, or null.
pub(crate) fn text(id: &str, fields: &Value) -> String {
    let found = find(id, None, fields.as_object().unwrap_or(&Fields::new()));
    found.unwrap_or_else(|| id.to_owned())
}

/// What happened, why, and what to do about a delivery issue.
pub(crate) fn issue_text(code: &str) -> String {
    let id = format!("issue-{}", separate_words(&code.replace('.', "-"), '-'));
    let part = |attribute| find_shared(&id, attribute, &Fields::new());
    match [None, Some("why"), Some("action")].map(part) {
        [Some(what), Some(why), Some(action)] => format!("{what}. {why} {action}"),
        _ => code.to_owned(),
    }
}

/// Explains a group's junk, given the code of the `newest`.
pub(crate) fn junk_text(newest: &str, count: Option<u64>) -> String {
    let too_old = newest == "unreadable.expired";
    text(
        "junk",
        &serde_json::json!({ "count": count, "too_old": too_old }),
    )
}

/// Each field `name` becomes `$name` and, unless it is null, `$has_name`. A time becomes UTC, a
/// truth `yes` or `no`, and a list its items in a row, with `$name_count`. An object in a list is
/// rendered by the text `ID-name`. A status or reason code also becomes `$name_words`.
fn arguments(id: &str, fields: &Fields) -> FluentArgs<'static> {
    let mut arguments = FluentArgs::new();
    for (name, value) in fields.iter().filter(|(_, value)| !value.is_null()) {
        arguments.set(format!("has_{name}"), "yes");
        if name == "status" || name.ends_with("reason") {
            let words = separate_words(&show(id, name, value), ' ');
            arguments.set(format!("{name}_words"), words);
        }
        match value {
            Value::Number(number) if !is_time(name) => {
                arguments.set(name.clone(), number.as_f64().unwrap_or_default())
            }
            Value::Array(items) => {
                let separator = match items.first() {
                    Some(Value::Object(_)) => "",
                    Some(Value::Number(_)) => ", ",
                    _ => " ",
                };
                let shown: Vec<_> = items.iter().map(|item| show(id, name, item)).collect();
                arguments.set(name.clone(), shown.join(separator));
                arguments.set(format!("{name}_count"), items.len());
            }
            _ => arguments.set(name.clone(), show(id, name, value)),
        }
    }
    arguments
}

fn show(id: &str, name: &str, value: &Value) -> String {
    match value {
        Value::String(text) if name == "text" => terminal_text::lines(text),
        Value::String(text) => one_line(text),
        Value::Bool(truth) => if *truth { "yes" } else { "no" }.to_owned(),
        Value::Number(number) if is_time(name) => {
            sealpost_client::utc::to_text(number.as_u64().unwrap_or_default())
        }
        Value::Object(_) => text(&format!("{id}-{name}"), value),
        _ => value.to_string(),
    }
}

fn is_time(name: &str) -> bool {
    name.ends_with("at_ms") || name == "last_contact_ms"
}
