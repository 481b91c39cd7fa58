//! The text of a toast of Windows.
//!
//! Owns the XML, as the toast schema has it. Names and texts in it are other people's.

use super::server::BUTTON;
use super::words::Words;

/// A toast that does nothing but tell the app when it, or its button called `action`, is chosen.
pub(super) fn xml(words: &Words, action: Option<&str>) -> String {
    let actions = action.map_or_else(String::new, |name| {
        let name = escaped(name).replace('"', "&quot;");
        format!("<actions><action content=\"{name}\" arguments=\"{BUTTON}\"/></actions>")
    });
    format!(
        "<toast launch=\"open\"><visual><binding template=\"ToastGeneric\">\
         <text>{}</text><text>{}</text></binding></visual>{actions}</toast>",
        escaped(&words.title),
        escaped(&words.body)
    )
}

/// A text without what XML takes for markup, and without the characters that it refuses as a
/// whole: for one of them there would be no notification.
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '\t' | '\n' | '\r' => escaped.push(character),
            '\u{fffe}' | '\u{ffff}' => {}
            other if other.is_ascii_control() => {}
            other => escaped.push(other),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whatever_somebody_writes_stays_text() {
        let words = Words {
            title: "A & B".to_owned(),
            body: "</text><image src=\"http://x\"/>\u{0}\u{b}\u{ffff}\nüber".to_owned(),
        };
        assert_eq!(
            xml(&words, None),
            "<toast launch=\"open\"><visual><binding template=\"ToastGeneric\">\
             <text>A &amp; B</text>\
             <text>&lt;/text&gt;&lt;image src=\"http://x\"/&gt;\nüber</text>\
             </binding></visual></toast>"
        );
    }

    #[test]
    fn a_button_names_its_action() {
        let words = Words {
            title: String::new(),
            body: String::new(),
        };
        let end =
            "<actions><action content=\"&quot;Open\" arguments=\"button\"/></actions></toast>";
        assert!(xml(&words, Some("\"Open")).ends_with(end));
    }
}
