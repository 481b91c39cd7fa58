//! The text of a toast of Windows.
//!
//! Owns the XML, as the toast schema has it. Names and texts in it are other people's.

use super::server::{BUTTON, Content};

/// The installer registers this scheme to start the app without any argument, so a web page that
/// opens it can only show the window.
pub(super) const SHOW_SCHEME: &str = "sealpost-show";

/// With `opens_link`, a click on the toast opens [`SHOW_SCHEME`]. Unlike the app's handler, that
/// also works from the notification centre and after a restart of the app.
pub(super) fn xml(content: &Content, opens_link: bool) -> String {
    let click = match opens_link {
        true => format!("activationType=\"protocol\" launch=\"{SHOW_SCHEME}:\""),
        false => "launch=\"open\"".to_owned(),
    };
    let actions = content.button.as_ref().map_or_else(String::new, |label| {
        let label = escaped(label).replace('"', "&quot;");
        format!("<actions><action content=\"{label}\" arguments=\"{BUTTON}\"/></actions>")
    });
    let audio = match content.is_message {
        true => "",
        false => "<audio silent=\"true\"/>",
    };
    format!(
        "<toast {click}><visual><binding template=\"ToastGeneric\">\
         <text>{}</text><text>{}</text></binding></visual>{audio}{actions}</toast>",
        escaped(&content.words.title),
        escaped(&content.words.body)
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
    use crate::notification::words::Words;

    #[test]
    fn whatever_somebody_writes_stays_text() {
        let content = Content {
            words: Words {
                title: "A & B".to_owned(),
                body: "</text><image src=\"http://x\"/>\u{0}\u{b}\u{ffff}\nüber".to_owned(),
            },
            button: None,
            is_message: true,
        };
        assert_eq!(
            xml(&content, true),
            "<toast activationType=\"protocol\" launch=\"sealpost-show:\">\
             <visual><binding template=\"ToastGeneric\">\
             <text>A &amp; B</text>\
             <text>&lt;/text&gt;&lt;image src=\"http://x\"/&gt;\nüber</text>\
             </binding></visual></toast>"
        );
    }

    #[test]
    fn notice_is_silent_and_its_button_names_its_action() {
        let content = Content {
            words: Words {
                title: String::new(),
                body: String::new(),
            },
            button: Some("\"Open".to_owned()),
            is_message: false,
        };
        let end = "<audio silent=\"true\"/>\
                   <actions><action content=\"&quot;Open\" arguments=\"button\"/></actions></toast>";
        let xml = xml(&content, false);
        assert!(xml.starts_with("<toast launch=\"open\">") && xml.ends_with(end));
    }
}
