//! Cuts a text to the size that it has inside a JSON string, where escapes make it longer.

/// The longest beginning of `text` that takes at most `bytes` between the quotes of a JSON string.
pub(crate) fn prefix(text: &str, bytes: usize) -> &str {
    let mut used = 0_usize;
    let excess = text.char_indices().find(|(_, c)| {
        used = used.saturating_add(escaped_bytes(*c));
        used > bytes
    });
    excess.and_then(|(at, _)| text.get(..at)).unwrap_or(text)
}

const fn escaped_bytes(c: char) -> usize {
    match c {
        '"' | '\\' | '\u{8}' | '\u{c}' | '\n' | '\r' | '\t' => 2,
        _ if c < ' ' => 6,
        _ => c.len_utf8(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_character_is_counted_as_the_encoder_writes_it() {
        for c in ('\0'..='\u{100}').chain(['\u{2028}', '🦭']) {
            let bytes = serde_json::to_string(&c).unwrap().len() - 2;
            let text = format!("a{c}");
            assert_eq!(prefix(&text, bytes), "a", "{c:?}");
            assert_eq!(prefix(&text, bytes + 1), text);
        }
    }
}
