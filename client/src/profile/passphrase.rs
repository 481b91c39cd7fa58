//! Normalises passphrases that are typed or read from a file.
//!
//! The same visible text can be different bytes: `é` composed or decomposed, with or without the
//! byte order mark of a file. New secrets use one form. Release 0.1 used the bytes as given, so
//! opening tries those too.

use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use crate::error::{Error, ErrorCode};

const BYTE_ORDER_MARK: char = '\u{feff}';

/// The fewest characters of a new passphrase.
const CHARACTERS_MIN: usize = 8;

/// The form that a new passphrase is used in: NFC, without a byte order mark.
///
/// # Errors
///
/// `passphrase-too-short`, or `passphrase-untypable` if typing what it looks like wouldn't give it.
pub fn prepare(passphrase: &str) -> Result<Zeroizing<String>, Error> {
    let normal = normalize(passphrase);
    if normal.chars().count() < CHARACTERS_MIN {
        return Err(Error::new(ErrorCode::PassphraseTooShort).with_number("min", CHARACTERS_MIN));
    }
    if normal.chars().any(is_invisible) {
        return Err(ErrorCode::PassphraseUntypable.of_kind("invisible"));
    }
    if normal.trim() != normal.as_str() {
        return Err(ErrorCode::PassphraseUntypable.of_kind("edge"));
    }
    Ok(normal)
}

/// Whether a character shows as nothing, or as an ordinary space without being one. The joiners
/// U+200C and U+200D aren't counted, because Persian and emoji keyboards type them.
fn is_invisible(character: char) -> bool {
    character.is_control()
        || (character.is_whitespace() && character != ' ')
        || matches!(character, '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}' | '\u{200e}' | '\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | BYTE_ORDER_MARK
            | char::REPLACEMENT_CHARACTER)
}

/// Calls `open` with each distinct form of a passphrase until it returns something but `wrong`.
pub(crate) fn try_forms<T, E: PartialEq>(
    passphrase: &str,
    wrong: E,
    mut open: impl FnMut(&str) -> Result<T, E>,
) -> Result<T, E> {
    for form in forms(passphrase) {
        match open(&form) {
            Err(error) if error == wrong => {}
            outcome => return outcome,
        }
    }
    Err(wrong)
}

/// The distinct forms of a passphrase, beginning with the one that [`prepare`] returns.
pub(crate) fn forms(passphrase: &str) -> Vec<Zeroizing<String>> {
    let visible = passphrase.trim_start_matches(BYTE_ORDER_MARK);
    // Decoding a file removes its mark, which release 0.1 kept as part of the passphrase.
    let marked = format!("{BYTE_ORDER_MARK}{visible}");
    let mut forms = vec![normalize(visible)];
    for form in [visible.to_owned(), visible.nfd().collect(), marked].map(Zeroizing::new) {
        if !forms.contains(&form) {
            forms.push(form);
        }
    }
    forms
}

fn normalize(passphrase: &str) -> Zeroizing<String> {
    Zeroizing::new(
        passphrase
            .trim_start_matches(BYTE_ORDER_MARK)
            .nfc()
            .collect(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const COMPOSED: &str = "caf\u{e9} au lait";
    const DECOMPOSED: &str = "cafe\u{301} au lait";
    const WITH_BOM: &str = "\u{feff}cafe\u{301} au lait";

    fn opens(given: &str, secret: &str) -> bool {
        try_forms(given, (), |form| (form == secret).then_some(()).ok_or(())).is_ok()
    }

    #[test]
    fn new_secret_opens_with_any_form_of_the_visible_text() {
        for saved in [COMPOSED, DECOMPOSED, WITH_BOM] {
            let secret = prepare(saved).unwrap();
            assert!(
                [COMPOSED, DECOMPOSED, WITH_BOM]
                    .iter()
                    .all(|given| opens(given, &secret))
            );
            assert!(!opens("cafe au lait", &secret));
        }
    }

    #[test]
    fn old_secret_opens_with_its_raw_bytes() {
        assert!(opens(WITH_BOM, WITH_BOM));
        assert!(opens(DECOMPOSED, WITH_BOM));
        assert!(opens(COMPOSED, DECOMPOSED));
    }

    #[test]
    fn plain_passphrase_is_tried_without_and_with_a_mark() {
        let mut tries = 0;
        let outcome = try_forms("plain words", (), |_| {
            tries += 1;
            Err::<(), ()>(())
        });
        assert_eq!((outcome, tries), (Err(()), 2));
    }

    #[test]
    fn new_passphrase_must_be_typable_and_an_old_one_still_opens() {
        for (given, reason) in [
            ("correct horse ", "edge"),
            (" correct horse", "edge"),
            ("correct\u{a0}horse", "invisible"),
            ("correct\u{202f}horse", "invisible"),
            ("correct\thorse", "invisible"),
            ("correct\u{200b}horse", "invisible"),
            ("cor\u{ad}rect horse", "invisible"),
            ("correct horse\r", "invisible"),
        ] {
            assert_eq!(prepare(given).unwrap_err().reason, reason, "{given:?}");
            assert!(opens(given, given), "{given:?}");
        }
        for typable in ["two  spaces", "می\u{200c}خواهم بروم", "正しい馬の電池です"]
        {
            assert_eq!(*prepare(typable).unwrap(), typable);
        }
    }

    #[test]
    fn length_counts_visible_characters() {
        assert!(prepare("\u{feff}1234567").is_err());
        assert!(prepare("123456e\u{301}").is_err());
    }
}
