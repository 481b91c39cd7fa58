//! Finds a link in the text that was copied along with it, such as a chat message.

use crate::token::{TEXT_CHARS, TEXT_PREFIX};

const SCHEME: &str = "trueseal://";

/// Returns the first invitation or relay address in `text`, or all of `text` if there is none.
///
/// The result isn't validated. A pairing token has a fixed length, so it may span lines. An
/// address without a token ends at white space, and closing punctuation is not part of it. If it
/// may continue on the next line, the rest of the text is kept, so that the parser refuses it.
#[must_use]
pub fn extract_link(text: &str) -> &str {
    let bytes = text.as_bytes();
    let position = |part: &str| {
        let mut windows = bytes.windows(part.len());
        windows.position(|window| window.eq_ignore_ascii_case(part.as_bytes()))
    };
    let start = position(SCHEME).or_else(|| bare_token_start(text));
    let Some(rest) = start.and_then(|start| text.get(start..)) else {
        return text;
    };
    let end = match token_start(rest) {
        Some(token) => token_end(rest, token),
        None if rest.contains('#') => rest.len(),
        None => address_end(rest),
    };
    rest.get(..end).unwrap_or(rest)
}

/// A token behind `#` belongs to a link with a damaged scheme, which the parser should report.
fn bare_token_start(text: &str) -> Option<usize> {
    let start = text.find(TEXT_PREFIX)?;
    (!text.get(..start)?.contains('#')).then_some(start)
}

fn token_start(link: &str) -> Option<usize> {
    if link.starts_with(TEXT_PREFIX) {
        return Some(0);
    }
    link.find('#')?.checked_add(1)
}

/// Token characters or a query that follow without a break are kept, so that the parser reports
/// them.
fn token_end(link: &str, start: usize) -> usize {
    let characters = link.char_indices().skip_while(|(at, _)| *at < start);
    let mut seen = 0_usize;
    for (at, character) in characters {
        if character.is_ascii_alphanumeric() || matches!(character, '-' | '_') {
            seen = seen.saturating_add(1);
        } else if seen >= TEXT_CHARS && !is_query(link.get(at..).unwrap_or_default()) {
            return at;
        }
    }
    link.len()
}

fn is_query(text: &str) -> bool {
    let rest = text.strip_prefix(['?', '&', '=']);
    rest.is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_alphanumeric()))
}

fn address_end(address: &str) -> usize {
    let word = address.split(char::is_whitespace).next().unwrap_or(address);
    let is_closing = |c: char| !c.is_ascii_alphanumeric() && !matches!(c, ']' | '/');
    let rest = address.get(word.len()..).unwrap_or_default();
    let next_line = rest.strip_prefix("\r\n").or(rest.strip_prefix('\n'));
    let continues = |c: char| c.is_ascii_alphanumeric() || ".:?=-".contains(c);
    // The first line of a wrapped address can be a valid address of another host or port.
    if !word.contains('@') || next_line.is_some_and(|line| line.starts_with(continues)) {
        return address.len();
    }
    word.trim_end_matches(is_closing).len()
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::invitation::Invitation;
    use crate::key::DeviceSecrets;
    use crate::token::{PairingSecret, PairingToken};
    use crate::vectors::system_rng;

    fn address() -> String {
        format!("trueseal://{}@192.0.2.7:7700?push=7701", "38".repeat(32))
    }

    fn token() -> String {
        let keys = DeviceSecrets::generate(&mut system_rng()).keys();
        PairingToken::new(keys, PairingSecret::from_bytes([3; 32])).to_text()
    }

    #[test]
    fn link_is_found_in_surrounding_text() {
        let link = format!("{}#{}", address(), token());
        for wanted in [link, token(), address()] {
            for pattern in [
                "{}",
                "{}.",
                "Is it {}? Yes",
                "`{}`",
                "```\n{}\n```",
                "Hi Bén, here it is: {}, see you!",
                "({})",
                "[Join]({})",
                "“{}”",
                "{}\n\nThanks",
                "加入：{}。",
            ] {
                assert_eq!(extract_link(&pattern.replace("{}", &wanted)), wanted);
            }
        }
    }

    #[test]
    fn wrapped_link_is_found_before_a_signature() {
        let link = format!("{}#{}", address(), token());
        let lines: Vec<_> = link
            .as_bytes()
            .chunks(60)
            .map(String::from_utf8_lossy)
            .collect();
        let mail = format!("Hello,\r\n{}\r\nAnna", lines.join("\r\n"));
        let found = Invitation::parse(extract_link(&mail)).unwrap();
        assert_eq!(found, Invitation::parse(&link).unwrap());
    }

    #[test]
    fn wrapped_address_is_never_read_as_another_one() {
        let address = address();
        for at in 1..address.len() {
            let (first, second) = address.split_at(at);
            let mail = format!("Use {first}\r\n{second}");
            let found = crate::address::RelayAddress::parse(extract_link(&mail));
            assert!(found.is_err(), "{mail}");
        }
    }

    #[test]
    fn damaged_link_is_still_refused() {
        let link = format!("{}#{}", address(), token());
        let cut = link.get(..link.len() - 1).unwrap();
        let wrong_scheme = link.replace("trueseal", "https");
        for damaged in [&format!("{link}x"), &format!("{cut}. Bye"), &wrong_scheme] {
            assert!(Invitation::parse(extract_link(damaged)).is_err());
        }
    }
}
